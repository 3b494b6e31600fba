// Saved messages, and the chat with oneself.

export default {
  'message.save': '보관',
  'message.unsave': '보관 취소',
  'saved.title': '보관한 메시지',
  'saved.short': '보관함',
  'saved.mark': '보관함에 있어요',
  'saved.none': '보관한 메시지가 없어요. 메시지 메뉴에서 ‘보관’을 누르면 여기에 모여요. 나만 볼 수 있어요.',
  'saved.gone': '삭제됐거나, 지금은 참여하지 않는 대화방의 메시지예요.',
  'saved.dropped': '보관했어요. 보관함이 가득 차서 더는 볼 수 없는 메시지 하나를 뺐어요.',
  'self.title': '나와의 채팅',
  'self.text': '나만 볼 수 있는 메모와 파일',
};
