// @ts-check
// 계정 되찾기와 보호: 재설정 링크, 메일, 2단계 인증.

export default {
  'auth.displaced':
    '@{user} 계정으로 로그인한 기기가 너무 많아서, 가장 오래 쓰지 않은 이 기기가 로그아웃됐어요. 보내지 않은 글은 다시 로그인하면 그대로 있어요.',

  'password.show': '보기',
  'password.hide': '숨기기',
  'password.wrong': '비밀번호가 맞지 않아요.',

  'forgot.title': '비밀번호를 잊었나요?',
  'forgot.ask':
    '이 서버의 관리자에게 새 비밀번호를 정할 링크를 요청해 주세요. 관리자라면 서버 운영자에게 요청해 주세요.',
  'forgot.device':
    '아직 로그인된 기기가 있다면 그 기기의 내 정보, 보안에서 “비밀번호를 잊었나요?”를 눌러 링크를 만들 수 있어요.',
  'forgot.otherWays': '메일을 받을 수 없다면',
  'forgot.addressHint': '계정에 등록하고 확인한 주소예요.',
  'forgot.send': '링크 보내기',
  'forgot.sent': '{address} 주소를 확인한 계정이 있다면 곧 링크가 도착해요. 스팸함도 확인해 주세요.',

  'reset.link': '비밀번호 재설정 링크',
  'reset.create': '링크 만들기',
  'reset.ownText':
    '예전 비밀번호 없이 새 비밀번호를 정할 수 있는 링크를 만들어요. 이 기기나 다른 기기에서 열 수 있어요.',
  'reset.ownNote': '이 기기가 로그인되어 있는 동안 {time}까지 한 번만 쓸 수 있어요. 다른 사람에게 주지 마세요.',
  'reset.text':
    '@{user}님이 이 링크로 새 비밀번호를 직접 정해요. 링크를 쓰면 모든 기기에서 로그아웃되고 메일 주소가 지워져요. 링크를 만든 일은 운영 기록에 남아요.',
  'reset.note':
    '링크는 지금만 보이고, {time}까지 한 번만 쓸 수 있어요. 다른 사람이 볼 수 없는 방법으로 @{user}님에게 전해 주세요.',
  'reset.useHere': '지금 비밀번호 정하기',
  'reset.title': '새 비밀번호 정하기',
  'reset.submit': '저장하고 로그인',
  'reset.over': '만료됐거나, 이미 썼거나, 새 링크로 바뀐 링크예요. 새 링크가 필요해요.',

  'mail.title': '메일 주소',
  'mail.address': '메일 주소',
  'mail.addressHint': '이 주소로 확인 링크를 보내요. 주소는 다른 사람에게 보이지 않아요.',
  'mail.rule': 'minji@example.org 같은 주소를 입력해 주세요.',
  'mail.none': '주소를 등록해 두면 비밀번호를 잊었을 때 메일로 링크를 받을 수 있어요.',
  'mail.waiting': '{address} 주소는 아직 확인되지 않았어요. 그 주소로 보낸 링크를 열어 주세요.',
  'mail.confirmed': '{address} 주소가 확인됐어요. 비밀번호를 잊으면 이 주소로 링크를 받아요.',
  'mail.off': '지금은 서버가 메일을 보내지 않아서 {address} 주소를 쓰지 않아요.',
  'mail.add': '주소 등록',
  'mail.change': '주소 바꾸기',
  'mail.again': '바꾸거나 다시 보내기',
  'mail.send': '확인 링크 보내기',
  'mail.remove': '주소 삭제',
  'mail.removeText': '{address} 주소로 더는 링크를 보내지 않고, 이미 보낸 링크도 쓸 수 없게 돼요.',
  'mail.confirmTitle': '메일 주소 확인',
  'mail.confirmText': '계정에 이 주소를 직접 등록한 경우에만 확인해 주세요.',
  'mail.confirm': '주소 확인',
  'mail.done': '주소가 확인됐어요. 비밀번호를 잊으면 이 주소로 링크를 받을 수 있어요.',
  'mail.over':
    '만료됐거나, 이미 썼거나, 새 링크로 바뀐 링크예요. 내 정보의 보안에서 주소가 확인됐는지 보고 새 링크를 보낼 수 있어요.',

  'factor.title': '2단계 인증',
  'factor.off': '꺼져 있어요. 켜면 로그인할 때 비밀번호와 함께 휴대폰 앱의 코드가 필요해요.',
  'factor.on': '켜져 있어요. 복구 코드가 {n}개 남았어요.',
  'factor.required': '이 서버에서는 필수라서, 끄면 바로 다시 설정해야 해요.',
  'factor.demanded': '이 서버에서는 계정에 2단계 인증이 필요해요. 설정하면 계속할 수 있어요.',
  'factor.setUp': '설정하기',
  'factor.needs': '인증 앱이나 코드를 만드는 비밀번호 관리자가 필요해요. 켜면 다른 기기에서는 로그아웃돼요.',
  'factor.scan': '앱으로 QR 코드를 찍거나, 앱에 키를 입력해 주세요.',
  'factor.qr': '키가 담긴 QR 코드',
  'factor.openApp': '앱에서 열기',
  'factor.secret': '키',
  'factor.code': '인증 코드',
  'factor.codeOfApp': '앱에 보이는 숫자 여섯 자리예요.',
  'factor.codeHint': '인증 앱의 숫자 여섯 자리나 복구 코드를 입력해 주세요. 둘 다 없다면 관리자에게 문의해 주세요.',
  'factor.turnOn': '켜기',
  'factor.turnOff': '끄기',
  'factor.turnOffText': '비밀번호만으로 로그인할 수 있게 되고, 복구 코드는 쓸 수 없게 돼요.',
  'factor.renew': '새 복구 코드 받기',
  'factor.renewText': '새 복구 코드를 받으면 예전 코드는 쓸 수 없어요.',
  'factor.codes': '복구 코드',
  'factor.keepCodes':
    '앱을 쓸 수 없을 때 이 복구 코드로 한 번씩 로그인할 수 있어요. 지금만 보이니 휴대폰이 아닌 곳에 보관해 주세요.',
  'factor.save': '파일로 저장',
  'factor.kept': '보관했어요',
  'factor.wait': '시도가 너무 많았어요. {n}분 뒤에 다시 시도해 주세요.',

  'error.code_required': '코드를 입력해 주세요.',
  'error.wrong_code': '맞지 않거나 이미 쓴 코드예요. 앱의 다음 코드를 입력해 주세요.',
  'error.second_factor_required': '먼저 2단계 인증을 설정해 주세요.',

  'inbox.login': '“{device}”에서 새로 로그인했어요',
  'inbox.notYou': '본인이 아니라면 그 기기를 로그아웃하고 비밀번호를 바꿔 주세요.',
};
