// @ts-check
// Korean: the history of secret rooms.

export default {
  'history.title': '비밀 대화 기록',
  'history.about': '서버는 기록을 되살릴 수 없어요. 브라우저 데이터를 지우면 함께 삭제되니 파일로 저장해 두세요.',
  'history.shared': '공용 컴퓨터에서는 로그아웃하거나, 새로 고치거나, 탭을 닫으면 비밀 메시지가 삭제돼요.',
  'history.stays':
    '비밀 대화 기록은 그 기기에 남아요. 잃어버린 기기의 기록을 지우려면 먼저 기기 목록에서 로그아웃해 주세요.',
  'history.goes': '로그인되어 있는 모든 기기에서 비밀 대화 기록이 삭제돼요.',
  'history.keep': '남기기',
  'history.erase': '삭제',
  'history.keepHere': '여기서 다시 로그인하면 볼 수 있어요. 이 브라우저를 쓰는 사람이 마음먹으면 꺼내 볼 수도 있어요.',
  'history.eraseHere':
    '다른 기기나 저장한 파일로만 되살릴 수 있어요. 암호 키도 삭제돼서 이 기기를 다시 연결하거나 새로 시작해야 해요.',
  'history.keepThere': '그 기기에 남아요. 나중에는 여기서 삭제할 수 없어요.',
  'history.eraseThere': '기기를 잃어버렸을 때 선택하세요. 그 기기가 다음에 접속하면 보내지 않은 글과 함께 삭제돼요.',
  'history.keepRoom': '내 정보의 보안 탭에서 읽을 수 있어요.',
  'history.eraseRoom': '이 대화의 메시지를 이 기기에서 삭제해요. 서버는 되살릴 수 없어요.',
  'history.notErased': '기록을 삭제하지 못했어요. 브라우저에서 이 사이트의 데이터를 지워 주세요.',
  'history.vanished':
    '브라우저가 비밀 대화의 암호 키와 메시지를 삭제했어요. 되살리려면 이 기기를 다시 연결하거나 저장한 파일을 불러오세요.',
  'history.lost': '서버에서 사라진 메시지 {n}개가 이 기기에 있어요.',
  'history.folded': '이 기기에 없는 메시지 {n}개',
  'history.count': '메시지 {n}개',
  'history.show': '보기',
  'history.save': '파일로 저장',
  'history.saveText': '이 기기에 있는 메시지를 저장해요. 사진과 첨부 파일은 서버에 남아요.',
  'history.passphrase': '암호 문구',
  'history.passphraseHint': '비밀번호 말고, 서로 상관없는 단어 여러 개를 쓰세요. 잊으면 아무도 찾아 줄 수 없어요.',
  'history.again': '암호 문구 확인',
  'history.short': '12자 이상 입력해 주세요.',
  'history.differs': '암호 문구가 서로 달라요.',
  'history.load': '파일 불러오기',
  'history.ownFile': '직접 저장한 파일만 불러오세요.',
  'history.loaded': '메시지 {n}개를 불러왔어요',
  'error.bad_archive': '대화 기록을 저장한 파일을 선택해 주세요.',
  'error.wrong_passphrase': '암호 문구가 틀렸거나 파일이 손상됐어요.',
  'error.wrong_user': '다른 계정의 파일이에요.',
};
