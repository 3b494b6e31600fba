// What the page knows of people from their profiles: names, pictures, and who is a bot.

import { t } from '../i18n/index.js';

/** The user under whose name a product's server writes and acts. */
export const SYSTEM = '_server';
/** The name in its profile if the product has given it none. */
const UNNAMED_SYSTEM = 'Server';

/** The name that the product has given the system, or else one in the language of the page. */
export const systemName = ({ productName }) => productName ?? t('server.name');

/** Lists of release 0.6.0 have no field `deleted`. Behind this name only the whole profile tells. */
const isUnsure = ({ display_name, created_ms }) => display_name === 'Deleted user' && created_ms === undefined;

/** A user where the page shows ids, as on the staff page. */
export const handleOf = (user) => (user === SYSTEM ? t('server.name') : `@${user}`);

/**
 * Who wrote a message or did something in a `room`, as readers know them. Each webhook shows a name of its own.
 * @param {import('../types.js').State} state
 * @param {{ user: string, room?: string, sender?: import('../sdk.js').NameInRoom, webhook?: { name: string } }} message
 * @returns {string}
 */
export function authorName(state, { user, room, webhook, sender = senderIn(state, room, user) }) {
  if (user === SYSTEM) return systemName(state);
  if (webhook) return webhook.name;
  return sender?.nickname ? sender.name : (state.names.get(user) ?? sender?.name ?? user);
}

/** How an open room shows a user, as far as its loaded messages and members tell. */
export function senderIn({ rooms, timelines, members }, room, user) {
  if (rooms.get(room)?.kind !== 'open') return undefined;
  const written = timelines.get(room)?.events.findLast((event) => event.user === user && event.sender);
  const name = members.get(room)?.list.find((member) => member.user === user)?.nickname;
  return written?.sender ?? (name && { name, nickname: true });
}

/** The width of a name that shares one line with a text, in Latin letters. Those of East Asia count twice. */
const BRIEF_NAME_WIDTH = 18;

/** @type {typeof authorName} The same, cut so that a line such as “Name: text” has room for its text on a phone. */
export function briefAuthorName(state, message) {
  const letters = [...authorName(state, message)];
  let width = 0;
  const brief = letters.filter((letter) => {
    width += letter < '\u2e80' ? 1 : 2;
    return width <= BRIEF_NAME_WIDTH;
  });
  return brief.length < letters.length ? `${brief.join('').trimEnd()}…` : letters.join('');
}

/**
 * The names, pictures and bots of a state with those in `profiles`. They change together, so whoever draws again when
 * `names` is another map also shows the others. `restoredNames` keeps the users whose profile is still an old one.
 * In a `partial` response, an id in place of a name means that the profile could not be read.
 */
export function withProfiles(state, profiles, { partial = false } = {}) {
  const [names, pictures, bots, restoredNames] = [
    new Map(state.names),
    new Map(state.pictures),
    new Set(state.bots),
    new Set(state.restoredNames),
  ];
  const deletedUsers = new Set(state.deletedUsers);
  let { productName } = state;
  for (const profile of profiles) {
    if (partial && profile.display_name === profile.user) continue;
    if (profile.user === SYSTEM && profile.display_name)
      productName = profile.display_name === UNNAMED_SYSTEM ? null : profile.display_name;
    // A deletion is final, whatever an older response says.
    if (profile.deleted) deletedUsers.add(profile.user);
    const name = deletedUsers.has(profile.user) ? t('delete.user') : profile.display_name;
    names.set(profile.user, profile.user === SYSTEM ? systemName({ productName }) : name);
    if (isUnsure(profile) && !deletedUsers.has(profile.user)) restoredNames.add(profile.user);
    else restoredNames.delete(profile.user);
    if (profile.bot) bots.add(profile.user);
    if (profile.picture) pictures.set(profile.user, profile.picture);
    else pictures.delete(profile.user);
  }
  return { names, pictures, bots, deletedUsers, restoredNames, productName };
}

/** A state whose names are in the current language. */
export function withLanguage(state) {
  const names = new Map(state.names);
  for (const user of state.deletedUsers) names.set(user, t('delete.user'));
  if (names.has(SYSTEM)) names.set(SYSTEM, systemName(state));
  return { ...state, names };
}
