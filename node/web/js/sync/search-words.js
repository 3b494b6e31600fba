// @ts-check
// Parses a search: words, `-word`, and the filters `from:`, `in:`, `has:`, `before:`, `after:` and `on:`, each of which
// a minus negates. A filter holds or is refused by name, and is never searched as a word.

import { t } from '../i18n/index.js';
import { matching } from '../name-match.js';
import { allows } from '../state/permissions.js';
import { roomName } from '../state/rooms.js';
import { dayStart } from '../state/search.js';
import { plainText } from '../text/plain-text.js';
import { tagOf } from '../text/room-tags.js';

/** @import { EventMessage } from '../sdk.js' */
/** @import { Call, State } from '../types.js' */
/** @typedef {Partial<Record<'word' | 'from' | 'room' | 'has' | 'since' | 'until', string>>} Filters */
/** @typedef {{ filters: Filters, opposite?: Filters | undefined, label: string } | { problem: string }} Meaning */
/** @typedef {(value: string, state: State, call: Call) => Meaning | Promise<Meaning>} Reader */

/** As in Slack, `before:` and `after:` leave out their day. @type {Record<string, Reader>} */
const FILTERS = {
  from: senderCalled,
  in: roomCalled,
  has(value) {
    const has = KINDS.find((kind) => kind === value.replace(/s$/, ''));
    return has ? { filters: { has }, label: t(`search.${has}`) } : { problem: t('search.hasWhat') };
  },
  before: days('search.before', (day) => [{ until: day(-1) }, { since: day(0) }]),
  after: days('search.after', (day) => [{ since: day(1) }, { until: day(0) }]),
  on: days('search.on', (day) => [{ since: day(0), until: day(0) }]),
};
const NAMES = Object.keys(FILTERS).join('|');
/** Filters that people know from other chats. */
const FOREIGN = 'is|to|with|during|channel|mentions|ext';
/** A quoted phrase, which has no filters, or an operator with its value. `-5` and `--force` are words. */
const PART = new RegExp(
  String.raw`["“][^"”]*["”]|(?<!\S)(?:-?(${NAMES}|(?:${FOREIGN})(?=.\S))[:：]\s*|-(?=[\p{L}"“]))(?:["“]([^"”]*)["”]?|(\S*))`,
  'giu',
);
const KINDS = /** @type {const} */ (['image', 'file', 'link']);
const ME = new Set(['me', '나']);
const NAMED_MAX = 5;

/**
 * Returns the filters for the server (state/search.js), the other words as `text`, what no result may match as
 * `without`, and a label for each operator. Or else `problem` says which one is not understood.
 * @type {(typed: string, state: State, call: Call) =>
 *   Promise<Filters & { text: string, without: Filters[], labels: string[] } | { problem: string }>}
 */
export async function readWords(typed, state, call) {
  /** @type {[Filters, Filters[], string[]]} */
  const [all, without, labels] = [{}, [], []];
  for (const [word, name, quoted, value = quoted] of typed.matchAll(PART)) {
    if (value === undefined) continue;
    const meaning = await meaningOf(name?.toLowerCase(), value.trim(), state, call);
    if ('problem' in meaning) return meaning;
    const { opposite, label } = meaning;
    const isNegated = word[0] === '-';
    labels.push(isNegated ? t('search.without', { label }) : label);
    const filters = (isNegated && opposite) || meaning.filters;
    if (isNegated && !opposite) without.push(filters);
    // The server takes one value for each filter.
    else if (Object.entries(filters).some(([field, added]) => (Reflect.get(all, field) ?? added) !== added))
      return { problem: t('search.onlyOne', { word }) };
    else Object.assign(all, filters);
  }
  const text = typed.replace(PART, (word) => (/^["“]/.test(word) ? word : ''));
  return { ...all, text: text.replace(/\s+/g, ' ').trim(), without, labels };
}

/** `rm -rf in:ops` becomes `rm rf in:ops`. @param {string} typed */
export const withoutMinus = (typed) => typed.replace(PART, (word, name) => (name ? word : word.replace(/^-/, '')));

/** @type {(name: string | undefined, ...rest: Parameters<Reader>) => ReturnType<Reader>} */
function meaningOf(name, value, state, call) {
  if (value === '' || value === '@') return { problem: t('search.needsValue', { word: name ? `${name}:` : '-' }) };
  if (name === undefined) return { filters: { word: value }, label: `“${value}”` };
  return FILTERS[name]?.(value.toLowerCase(), state, call) ?? { problem: t('search.noFilter', { name }) };
}

/** @type {(...all: Parameters<Reader>) => Promise<Meaning>} */
async function senderCalled(name, state, call) {
  const users = await usersCalled(name, state, call);
  const [from] = users;
  if (from === undefined) return { problem: t('search.fromNobody', { name }) };
  const some = users.slice(0, NAMED_MAX).map((user) => `from:@${user}`);
  if (users.length > 1) return { problem: t('search.fromSeveral', { users: some.join(', ') }) };
  return { filters: { from }, label: t('search.fromOne', { name: state.names.get(from) ?? `@${from}` }) };
}

/**
 * An id counts before a whole name, that before a part of one, and people whom the page knows before others. A name stands
 * for all who have it, also for those whom the page has not shown.
 * @type {(...all: Parameters<Reader>) => Promise<string[]>}
 */
async function usersCalled(name, { names, me }, call) {
  if (name.startsWith('@')) return [name.slice(1)];
  if (me && ME.has(name)) return [me.user];
  /** @typedef {[user: string, name: string]} Person */
  const exactly = (/** @type {Person[]} */ people) => {
    const byId = people.filter(([user]) => user === name);
    return byId.length > 0 ? byId : people.filter(([, shown]) => shown.toLowerCase() === name);
  };
  /** @type {(prefix: string) => Promise<Person[]>} */
  const find = async (prefix) => {
    const found = allows({ me }, 'find_people') ? (await call('find_users', { prefix })).users : [];
    return found.map((each) => [each.user, each.display_name]);
  };
  const known = [...names];
  let people = exactly(known);
  if (people.length === 0) {
    const others = await find(name);
    const partly = matching(known, name, (/** @type {Person} */ person) => person);
    people = [exactly(others), partly, others].find((some) => some.length > 0) ?? [];
  }
  const [first] = people;
  if (first === undefined || first[0] === name) return people.map(([user]) => user);
  const whole = first[1].toLowerCase();
  // Without a connection the search goes on among the messages on the device.
  const namesakes = (await find(whole).catch(() => [])).filter(([, shown]) => shown.toLowerCase() === whole);
  return [...new Set([...people, ...namesakes].map(([user]) => user))];
}

/** A whole name counts before a part of one. `@user` is the direct room. @type {Reader} */
function roomCalled(name, state) {
  const named = [...state.rooms.values()]
    .filter(({ my, secret }) => my?.state === 'joined' && !secret)
    .map((room) => {
      const title = roomName(state, room) ?? '';
      const tag = tagOf(title);
      return { room: room.room, title, tag, id: room.peer ? `@${room.peer.user}` : `#${tag}` };
    });
  const exact = named.filter(({ tag, id }) => (name[0] === '@' ? id === name : tag.toLowerCase() === tagOf(name)));
  /** @type {typeof named} */
  const found =
    exact.length > 0 ? exact : matching(named, tagOf(name), (/** @type {typeof named[0]} */ it) => [it.tag, it.id]);
  if (found[0] && !found[1])
    return { filters: { room: found[0].room }, label: t('search.inOne', { name: found[0].title }) };
  const rooms = found.slice(0, NAMED_MAX).map(({ id }) => `in:${id}`);
  return { problem: found[0] ? t('search.inSeveral', { rooms: rooms.join(', ') }) : t('search.inNone', { name }) };
}

/** @type {(label: Parameters<typeof t>[0], filtersOf: (day: (later: number) => string) => [Filters, Filters?]) => Reader} */
function days(label, filtersOf) {
  return (value) => {
    const [, year = 0, month = 0, date = 0] = /^(\d{4})[-./](\d\d?)[-./](\d\d?)\.?$/.exec(value)?.map(Number) ?? [];
    const at = (later = 0) => new Date(Date.UTC(year, month - 1, date + later));
    if (year <= 1970 || at().getUTCMonth() !== month - 1) return { problem: t('search.whichDay', { value }) };
    const day = (later = 0) => at(later).toISOString().replace(/T.*/, '');
    const [filters, opposite] = filtersOf(day);
    return { filters, opposite, label: t(label, { day: day() }) };
  };
}

/** Each word stands behind a hyphen. In scripts without spaces, each character is a word. @param {string} text */
const comparable = (text) =>
  `-${tagOf(
    text
      .normalize('NFKD')
      .replace(/[\u0300-\u036f]/g, '')
      .normalize('NFC')
      .replace(/[\p{sc=Hangul}\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]/gu, ' $& '),
  ).toLowerCase()}`;

/**
 * Whether a message has what an operator names. The server has no negation, so this repeats its rules.
 * @type {(message: EventMessage, filters: Filters) => boolean}
 */
export function matches(message, { word, from, room, has, since, until }) {
  const { text = '', content, at_ms } = message;
  if (from) return message.user === from;
  if (room) return message.room === room;
  if (has === 'link') return /https?:\/\/|www\./.test(text);
  if (has) return has === (content?.type === 'voice' ? 'file' : content?.type);
  if (word === undefined) return at_ms >= dayStart(since) && at_ms < dayStart(until, 1);
  const beside = content?.type === 'poll' ? content.answers.join(' ') : content && 'name' in content && content.name;
  // Signs alone have no words.
  if (comparable(word) === '-') return text.includes(word);
  return comparable(`${plainText(text)} ${beside || ''}`).includes(comparable(word));
}
