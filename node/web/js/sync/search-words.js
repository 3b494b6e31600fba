// @ts-check
// Filters among the words of a search: `in:room`, `has:link`, `before:`, `after:` and `on:` with a day, and `-word`.

import { t } from '../i18n/index.js';
import { matching } from '../name-match.js';
import { roomName } from '../state/rooms.js';
import { plainText } from '../text/plain-text.js';
import { tagOf } from '../text/room-tags.js';
import { senderIn } from './search-sender.js';

/** @import { Call, State } from '../types.js' */
/** @typedef {Partial<Record<'text' | 'from' | 'room' | 'has' | 'since' | 'until' | 'problem', string>>} Filters */

/** A quoted phrase, which has no filters, or a filter with its value. `-5` and `--force` are words. */
const PART = /["“][^"”]*["”]|(?<!\S)(?:(in|has|before|after|on):|-(?=[\p{L}"“]))(?:["“]([^"”]*)["”]?|(\S+))/giu;
const NAMED_MAX = 5;

/** As in Slack, `before:` and `after:` leave out their day. @type {Record<string, (value: string, state: State) => Filters>} */
const FILTERS = {
  in: roomCalled,
  has: (value) =>
    /^(?:image|file|link)s?$/.test(value) ? { has: value.replace(/s$/, '') } : { problem: t('search.hasWhat') },
  before: (value) => day('until', value, -1),
  after: (value) => day('since', value, 1),
  on: (value) => ({ ...day('since', value, 0), ...day('until', value, 0) }),
};

/**
 * Returns the filters (state/search.js), the other words as `text`, and what no result may have as `without`. If the
 * words are no question, `problem` says why.
 * @param {string} typed
 * @param {State} state
 * @param {Call} call
 * @returns {Promise<Filters & { without?: string[] }>}
 */
export async function readWords(typed, state, call) {
  /** @type {Filters & { without?: string[] }} */
  const filters = {};
  const rest = typed.replace(PART, (whole, name, quoted, value = quoted) => {
    if (value === undefined) return whole;
    if (name) addFilter(filters, FILTERS[name.toLowerCase()]?.(value.toLowerCase(), state) ?? {}, whole);
    else filters.without = [...(filters.without ?? []), value];
    return '';
  });
  const read = { ...filters, ...(await senderIn(rest, state, call)) };
  const { text, from, has, problem } = { .../** @type {Filters} */ (state.search), ...read };
  return problem || text?.trim() || from || has ? read : { problem: t('search.needsWords') };
}

/** The server takes one value for each filter. @type {(filters: Filters, added: Filters, word: string) => void} */
function addFilter(filters, added, word) {
  const clashes = Object.entries(added).some(([field, value]) => (Reflect.get(filters, field) ?? value) !== value);
  Object.assign(filters, clashes && { problem: t('search.onlyOne', { word }) }, added);
}

/** A whole name counts before a part of one. `@user` is the direct room. @param {string} name @param {State} state */
function roomCalled(name, state) {
  const named = [...state.rooms.values()]
    .filter(({ my, secret }) => my?.state === 'joined' && !secret)
    .map((room) => {
      const tag = tagOf(roomName(state, room) ?? '');
      return { room: room.room, tag, id: room.peer ? `@${room.peer.user}` : `#${tag}` };
    });
  const exact = named.filter(({ tag, id }) => (name[0] === '@' ? id === name : tag.toLowerCase() === tagOf(name)));
  /** @type {typeof named} */
  const found =
    exact.length > 0 ? exact : matching(named, tagOf(name), (/** @type {typeof named[0]} */ it) => [it.tag, it.id]);
  if (found[0] && !found[1]) return { room: found[0].room };
  const rooms = found.slice(0, NAMED_MAX).map(({ id }) => `in:${id}`);
  return { problem: found[0] ? t('search.inSeveral', { rooms: rooms.join(', ') }) : t('search.inNone', { name }) };
}

/** @param {'since' | 'until'} field @param {string} value @param {number} later Days. */
function day(field, value, later) {
  const [, year = 0, month = 0, date = 0] = /^(\d{4})[-./](\d\d?)[-./](\d\d?)\.?$/.exec(value)?.map(Number) ?? [];
  const at = (days = 0) => new Date(Date.UTC(year, month - 1, date + days));
  const exists = year > 1970 && at().getUTCMonth() === month - 1;
  return exists ? { [field]: at(later).toISOString().slice(0, 10) } : { problem: t('search.whichDay') };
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
 * Whether no word of a message, or of its file's name, begins with one of these.
 * @param {string[] | undefined} without
 * @param {{ text?: string, content?: { name?: string } }} message
 */
export function lacksAll(without, { text = '', content }) {
  const words = without && comparable(`${plainText(text)} ${content?.name ?? ''}`);
  return !without?.map(comparable).some((word) => word !== '-' && words?.includes(word));
}
