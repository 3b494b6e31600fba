// Mentions in a text. Messages carry `@user`, and `@all`, `@everyone` or `@모두` for everyone. People write and read
// display names instead.

/** Every character that a user id may contain. Ids may end in punctuation, and so may sentences. */
const MENTION = /(?<![\p{L}\p{N}._-])@([a-z0-9][a-z0-9._-]*|모두)/gu;
const PUNCTUATION = '._-';
const USER_CHARS_MAX = 32;
const EVERYONE = new Set(['all', 'everyone', '모두']);
const USERS_MAX = 50;
/** Where the mention of a name may begin. */
const SIGN = /(?<![\p{L}\p{N}._-])@/gu;
/** These would belong to an id before them. */
const ID_GOES_ON = /^[._-]*[a-z0-9]/i;
/** What may follow a Korean name without a space. */
const PARTICLE =
  /^(?:님|씨|아|야|이|가|은|는|을|를|의|도|만|와|과|랑|에게|께|한테|하고|부터|까지|형|누나|언니|오빠|쌤|선배)/;

/**
 * Splits a text into `{ text }`, `{ text, user }` and `{ text, everyone: true }`. A mention is the longest id in
 * `users` that leaves only punctuation behind it.
 */
export function splitMentions(text, users) {
  const parts = [];
  let at = 0;
  for (const { index, 1: name } of text.matchAll(MENTION)) {
    const mentioned = mentionedBy(name, users);
    if (mentioned === null) continue;
    const end = index + 1 + mentioned.length;
    if (index > at) parts.push({ text: text.slice(at, index) });
    parts.push({ text: text.slice(index, end), ...(users.has(mentioned) ? { user: mentioned } : { everyone: true }) });
    at = end;
  }
  if (at < text.length) parts.push({ text: text.slice(at) });
  return parts;
}

function mentionedBy(name, users) {
  let shortest = name.length;
  while (PUNCTUATION.includes(name[shortest - 1])) shortest--;
  for (let length = Math.min(name.length, USER_CHARS_MAX); length >= shortest; length--) {
    if (users.has(name.slice(0, length))) return name.slice(0, length);
  }
  const word = name.slice(0, shortest);
  return EVERYONE.has(word) ? word : null;
}

/** The `mentions` field of a message with this text, or undefined if it mentions nobody in `users`. */
export function findMentions(text, users, mayMentionEveryone) {
  const parts = splitMentions(text, users);
  const mentioned = [...new Set(parts.filter((part) => part.user).map((part) => part.user))].slice(0, USERS_MAX);
  const room = mayMentionEveryone && parts.some((part) => part.everyone);
  if (mentioned.length === 0 && !room) return undefined;
  return { ...(mentioned.length > 0 && { users: mentioned }), ...(room && { room }) };
}

/**
 * The text as it is sent, with ids for names. `chosen` are the people that the writer picked from a list: `{ name:
 * user }`. `members` is a map from ids to names. A member can also be typed by hand, if no other has the same name.
 */
export function withIds(text, chosen, members) {
  if (!text.includes('@')) return text;
  const users = new Set(members.keys());
  const names = [
    ...Object.entries(chosen).map(([name, user]) => ({ name, user, isChosen: true })),
    ...uniqueNames(members).filter(({ name }) => !Object.hasOwn(chosen, name)),
  ].sort((a, b) => b.name.length - a.name.length);
  let out = '';
  let at = 0;
  for (const { index } of text.matchAll(SIGN)) {
    const rest = text.slice(index + 1);
    const found = names.find((each) => isCalled(each, rest));
    if (found === undefined || (!found.isChosen && idLength(rest, users) >= found.name.length)) continue;
    out += `${text.slice(at, index)}@${found.user}`;
    at = index + 1 + found.name.length;
  }
  return out + text.slice(at);
}

function isCalled({ name, isChosen }, text) {
  if (text.slice(0, name.length).toLowerCase() !== name.toLowerCase()) return false;
  const after = text.slice(name.length);
  if (ID_GOES_ON.test(after)) return false;
  return isChosen || !/^[\p{L}\p{N}]/u.test(after) || PARTICLE.test(after);
}

/** The length of the id with which a text begins, or 0. */
const idLength = (text, users) => splitMentions(`@${text}`, users)[0]?.user?.length ?? 0;

function uniqueNames(members) {
  const byName = new Map();
  for (const [user, name] of members) byName.set(name, byName.has(name) ? null : user);
  return [...byName].filter(([name, user]) => name && user !== null).map(([name, user]) => ({ name, user }));
}

/**
 * The users whose names a message shows. A forward calls nobody and so has no `mentions`, but its text has their ids.
 * @param {{ text?: string, mentions?: import('../sdk.js').Mentions, forward?: object }} message
 */
export function namedIn({ text = '', mentions, forward }) {
  if (!forward) return mentions?.users ?? [];
  const words = [...text.matchAll(MENTION)].map(([, word]) => word.replace(/[._-]+$/, ''));
  return [...new Set(words)].filter((word) => !EVERYONE.has(word)).slice(0, USERS_MAX);
}

/** The text of a message as people read it, with names for ids. `names` is a map from ids to names. */
export function withNames(message, names) {
  const users = namedIn(message);
  if (users.length === 0) return message.text;
  return splitMentions(message.text, new Set(users))
    .map((part) => (part.user === undefined ? part.text : `@${names.get(part.user) ?? part.user}`))
    .join('');
}

/** What `withIds` needs to turn the text of `withNames` back: `{ text, chosen }`. Of two equal names one stays an id. */
export function toEdit({ text, mentions }, names) {
  const chosen = {};
  for (const user of mentions?.users ?? []) {
    const name = names.get(user);
    if (name !== undefined && !Object.hasOwn(chosen, name)) chosen[name] = user;
  }
  const kept = new Map(Object.entries(chosen).map(([name, user]) => [user, name]));
  return { text: withNames({ text, mentions }, kept), chosen };
}
