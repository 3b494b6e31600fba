// @ts-check
// Open rooms with a crowd: watching, signals, nicknames and freezing.

export default {
  'browse.order': '정렬',
  'order.title': '이름순',
  'order.busiest': '활발한 순',
  'order.largest': '멤버 많은 순',
  'crowd.watchers': '{n}명이 보는 중',
  'crowd.signals': '실시간 반응',
  'crowd.firstMessage': '보내면 참여해요',
  'crowd.freeze': '얼리기: 진행자만 쓸 수 있어요',
  'crowd.isFrozen': '얼림',
  'crowd.links': '시청 링크',
  'crowd.linksHint':
    '이 코드가 있으면 계정 없이 <madang-chat>에서 이 방을 볼 수 있어요. 참여 전에 읽을 수 있는 방이어야 해요.',
  'crowd.revokeText': '이 링크로는 더 이상 볼 수 없어요. 되돌릴 수 없어요.',
  'nickname.title': '닉네임',
  'nickname.hint': '이 방에서 쓰는 이름이에요. 비워 두면 지워져요. 아이디는 계속 보여요.',
  'nickname.taken': '다른 사람이 쓰는 닉네임이에요.',
  'nickname.reset': '닉네임 지우기',
  'moderation.purge': '보낸 메시지 삭제',
  'purge.none': '삭제 안 함',
  'purge.hour': '최근 1시간',
  'purge.day': '최근 하루',
  'purge.week': '최근 1주일',
  'readonly.frozen': '방이 얼어 있어서 진행자만 쓸 수 있어요.',
  'error.frozen': '방이 얼어 있어서 진행자만 쓸 수 있어요.',
  'event.named': '{user}님이 닉네임을 바꿨어요',
  'event.nameReset': '{user}님이 {target}님의 닉네임을 지웠어요',
  'event.frozen': '{user}님이 방을 얼렸어요',
  'event.thawed': '{user}님이 방을 녹였어요',
};
