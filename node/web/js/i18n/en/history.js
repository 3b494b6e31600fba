// @ts-check
// English: the history of secret rooms.

export default {
  'history.title': 'History of secret chats',
  'history.about': 'The server can’t bring it back. Clearing this browser’s data deletes it, so save a copy.',
  'history.shared': 'On a shared computer, secret messages are deleted when you log out, reload or close this tab.',
  'history.stays': 'Secret chats stay on them. To wipe a lost device, first log it out in the list of your devices.',
  'history.goes': 'The history of your secret chats is deleted from all devices that are logged in.',
  'history.keep': 'Keep',
  'history.erase': 'Delete',
  'history.keepHere': 'It’s back when you log in here again. Whoever can use this browser could dig it out.',
  'history.eraseHere':
    'Only another device or a saved file can bring it back. Your key goes too: you’ll have to link this device again, or start over.',
  'history.keepThere': 'It stays on that device. You can’t delete it from here later.',
  'history.eraseThere': 'For a lost device. It’s deleted, with all unsent messages, when that device next connects.',
  'history.keepRoom': 'You can read it in your account, under Security.',
  'history.eraseRoom': 'This deletes the chat’s messages from this device. The server can’t bring them back.',
  'history.notErased': 'The history couldn’t be deleted. Clear this site’s data in the browser.',
  'history.vanished':
    'This browser has deleted the keys and messages of your secret chats. To get them back, link this device again or load a saved file.',
  'history.lost': {
    one: 'This device has 1 message that the server has lost.',
    other: 'This device has {n} messages that the server has lost.',
  },
  'history.folded': { one: '1 message isn’t on this device', other: '{n} messages aren’t on this device' },
  'history.count': { one: '1 message', other: '{n} messages' },
  'history.show': 'Show',
  'history.save': 'Save to a file',
  'history.saveText': 'The file has the messages on this device. Photos and other files stay on the server.',
  'history.passphrase': 'Passphrase',
  'history.passphraseHint': 'Use several random words, not your password. Nobody can reset it.',
  'history.again': 'Passphrase again',
  'history.short': 'Use at least 12 characters.',
  'history.differs': 'The passphrases are different.',
  'history.load': 'Load a file',
  'history.ownFile': 'Only load a file that you saved yourself.',
  'history.loaded': { one: '1 message loaded', other: '{n} messages loaded' },
  'error.bad_archive': 'Choose a file with a saved history.',
  'error.wrong_passphrase': 'The passphrase is wrong, or the file is damaged.',
  'error.wrong_user': 'This file belongs to another account.',
};
