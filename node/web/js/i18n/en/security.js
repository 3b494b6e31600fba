// @ts-check
// Getting back into an account, and keeping others out: reset links, mail and the second factor.

export default {
  'auth.displaced':
    'You were logged out because @{user} logged in on too many devices, and this one was unused longest. What you have not sent is kept until you log in again.',

  'password.show': 'Show',
  'password.hide': 'Hide',
  'password.wrong': 'Wrong password.',

  'forgot.title': 'Forgot your password?',
  'forgot.ask':
    'Ask an admin of this server for a link with which you choose a new password. Admins ask whoever runs the server.',
  'forgot.device':
    'Still logged in on another device? Make the link there: Account, Security, “Forgot your password?”.',
  'forgot.otherWays': 'Without mail',
  'forgot.addressHint': 'The address that you have confirmed for your account.',
  'forgot.send': 'Send link',
  'forgot.sent': 'If an account has confirmed {address}, a link is on its way there. Look in your spam folder too.',

  'reset.link': 'Password reset link',
  'reset.create': 'Create link',
  'reset.ownText':
    'You get a link with which you choose a new password without the old one, here or on another device.',
  'reset.ownNote': 'The link works once, until {time}, while this device is logged in. Give it to nobody else.',
  'reset.text':
    'With this link @{user} chooses a new password, which you don’t learn. Using it logs them out everywhere and removes their mail address. The audit log shows that you made it.',
  'reset.note':
    'The link is shown only now, and works once, until {time}. Give it to @{user} in a way that nobody else can read.',
  'reset.useHere': 'Choose a password now',
  'reset.title': 'Choose a new password',
  'reset.submit': 'Save and log in',
  'reset.over': 'This link has expired, was used, or was replaced by a newer one. You need a new link.',

  'mail.title': 'Mail address',
  'mail.address': 'Mail address',
  'mail.addressHint': 'We send a link there that confirms it. Nobody else sees the address.',
  'mail.rule': 'Enter an address such as minji@example.org.',
  'mail.none': 'Add one to get a link by mail if you forget your password.',
  'mail.waiting': '{address} is not confirmed yet. Open the link that we sent there.',
  'mail.confirmed': '{address} is confirmed, and gets a link if you forget your password.',
  'mail.off': 'This server sends no mail now, so {address} is not used.',
  'mail.add': 'Add address',
  'mail.change': 'Change address',
  'mail.again': 'Change or send again',
  'mail.send': 'Send confirmation link',
  'mail.remove': 'Remove address',
  'mail.removeText': '{address} gets no more links, and those that were sent there stop working.',
  'mail.confirmTitle': 'Confirm your mail address',
  'mail.confirmText': 'Confirm it only if you have added this address to your account yourself.',
  'mail.confirm': 'Confirm address',
  'mail.done': 'Your address is confirmed. If you forget your password, you can get a link there.',
  'mail.over':
    'This link has expired, was used, or was replaced. Your account shows under Security whether the address is confirmed, and can send a new link.',

  'factor.title': 'Two-factor authentication',
  'factor.off': 'Off. With it, a login needs a code from an app on your phone as well as your password.',
  'factor.on': { one: 'On. You have {n} recovery code left.', other: 'On. You have {n} recovery codes left.' },
  'factor.required': 'This server requires it: if you turn it off, you set it up anew at once.',
  'factor.demanded': 'This server requires two-factor authentication for your account. Set it up to continue.',
  'factor.setUp': 'Set up',
  'factor.needs':
    'You need an authenticator app, or a password manager that makes codes. Turning it on logs you out on your other devices.',
  'factor.scan': 'Scan this with the app, or enter the key there.',
  'factor.qr': 'QR code with the key',
  'factor.openApp': 'Open in the app',
  'factor.secret': 'Key',
  'factor.code': 'Code',
  'factor.codeOfApp': 'The six digits that the app shows.',
  'factor.codeHint':
    'The six digits from your authenticator app, or a recovery code. If you have lost both, ask an admin.',
  'factor.turnOn': 'Turn on',
  'factor.turnOff': 'Turn off',
  'factor.turnOffText': 'Your password alone will be enough to log in, and your recovery codes stop working.',
  'factor.renew': 'New recovery codes',
  'factor.renewText': 'You get new recovery codes, and the old ones stop working.',
  'factor.codes': 'Recovery codes',
  'factor.keepCodes':
    'If you lose the app, each of these recovery codes lets you in once. They are shown only now. Keep them away from your phone.',
  'factor.save': 'Save as file',
  'factor.kept': 'I have saved them',
  'factor.wait': {
    one: 'Too many attempts. Try again in a minute.',
    other: 'Too many attempts. Try again in {n} minutes.',
  },

  'error.code_required': 'Enter the code.',
  'error.wrong_code': 'This code is wrong, or was used already. Wait for the app’s next one.',
  'error.second_factor_required': 'Set up two-factor authentication first.',

  'inbox.login': 'New login on “{device}”',
  'inbox.notYou': 'Not you? Log it out and change your password.',
};
