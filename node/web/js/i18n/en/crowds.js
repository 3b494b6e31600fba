// @ts-check
// Open rooms with a crowd: watching, signals, nicknames and freezing.

export default {
  'browse.order': 'Sort by',
  'order.title': 'Name',
  'order.busiest': 'Most active',
  'order.largest': 'Most members',
  'crowd.watchers': '{n} watching',
  'crowd.signals': 'Live reactions',
  'crowd.firstMessage': 'Write to join',
  'crowd.freeze': 'Freeze: only moderators can write',
  'crowd.isFrozen': 'Frozen',
  'crowd.links': 'Watch links',
  'crowd.linksHint':
    'With this code, <madang-chat> shows the room without an account, if people can read before they join.',
  'crowd.revokeText': 'No one will be able to watch with this link anymore. This cannot be undone.',
  'nickname.title': 'Nickname',
  'nickname.hint': 'Your name in this room. Leave this empty to remove it. Your username stays visible.',
  'nickname.taken': 'This nickname is taken.',
  'nickname.reset': 'Remove nickname',
  'moderation.purge': 'Delete their messages',
  'purge.none': 'None',
  'purge.hour': 'Last hour',
  'purge.day': 'Last day',
  'purge.week': 'Last week',
  'readonly.frozen': 'This room is frozen: only moderators can write.',
  'error.frozen': 'This room is frozen: only moderators can write.',
  'event.named': '{user} changed their nickname',
  'event.nameReset': '{user} removed {target}’s nickname',
  'event.frozen': '{user} froze the room',
  'event.thawed': '{user} unfroze the room',
};
