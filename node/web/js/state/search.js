// The search in messages: what is asked, and what was found. It stays when its panel closes.

import { isRemoved } from './removed.js';

/** What the user can ask for. `from` is a user id, `has` is `image`, `file` or `link`, `since` and `until` are days. */
export const NO_FILTERS = { room: '', from: '', has: '', since: '', until: '' };

const START = {
  text: '',
  ...NO_FILTERS,
  /** What the user wants searched as words, until the text changes: each `minus` word, or `all` operators. */
  plain: null,
  /** How the text was understood (sync/search-words.js). The next pages must ask the same. */
  meant: null,
  found: [],
  /** How many pages `found` has. */
  pages: 0,
  next: null,
  partial: false,
  /** The words that the server has searched for instead, since those that were typed found nothing. */
  searchedFor: null,
  error: null,
  /** Why the words are no question, such as a `from:` that names nobody. */
  problem: null,
  /** `waiting` until the user stops typing, `loading`, or `done`. Null if nothing is asked. */
  status: null,
  /** The number of the last request. Answers to earlier ones are dropped. */
  asked: 0,
};

const changed = (state, fields) => ({ ...state, search: { ...START, ...state.search, ...fields } });

/** The fields of the operation `search`, or null if nothing is asked. */
export function searchFields({ text, room, from, has, since, until }) {
  const fields = {
    ...(text.trim() && { text: text.trim() }),
    ...(from && { from }),
    ...(has && { has }),
    ...(since && { after_ms: dayStart(since) }),
    ...(until && { before_ms: dayStart(until, 1) }),
  };
  return Object.keys(fields).length === 0 ? null : { ...fields, ...(room && { room }) };
}

/** The start of a day such as `2026-12-22`, where the user is. */
export function dayStart(day, later = 0) {
  const [year, month, date] = day.split('-').map(Number);
  return new Date(year, month - 1, date + later).getTime();
}

export const search = {
  /** Nothing that was found before fits the new question, but it stays until the answer comes. */
  search_changed(state, { fields }) {
    const isOtherText = 'text' in fields && fields.text !== state.search?.text;
    const next = changed(state, { ...(isOtherText && { plain: null }), ...fields });
    const asks = searchFields(next.search) !== null;
    const reset = asks ? { status: 'waiting' } : { status: null, found: [], meant: null };
    return changed(next, { ...reset, next: null, error: null, problem: null, asked: next.search.asked + 1 });
  },
  search_understood: (state, { meant }) => changed(state, { meant }),
  search_requested: (state) => changed(state, { status: 'loading', error: null }),

  search_loaded(
    state,
    { asked, first, found, next = null, partial = false, searched_for = null, problem = null, onDevice, pages = 1 },
  ) {
    if (state.search?.asked !== asked) return state;
    return changed(state, {
      status: 'done',
      // A message may go while its page is on the way.
      found: [...(first ? [] : state.search.found), ...found.filter(({ event }) => !isRemoved(state, event))],
      pages: first ? pages : state.search.pages + 1,
      error: null,
      next,
      partial,
      onDevice,
      searchedFor: searched_for,
      problem,
    });
  },
  search_failed: (state, { asked, error }) =>
    state.search?.asked === asked ? changed(state, { status: 'done', error }) : state,
};

/** A result shows this much of the text before the first match. */
const BEFORE_CHARS = 40;

/**
 * Splits a text at the matches that the server found, into `{ text, marked }`. `marks` are ranges of UTF-16 units in
 * order. A long text begins shortly before its first match.
 */
export function markedParts(text, marks = []) {
  const start = excerptStart(text, marks[0]?.[0] ?? 0);
  const parts = start > 0 ? [{ text: '…', marked: false }] : [];
  let at = start;
  for (const [from, to] of marks) {
    if (from < at || to <= from || to > text.length) continue;
    if (from > at) parts.push({ text: text.slice(at, from), marked: false });
    parts.push({ text: text.slice(from, to), marked: true });
    at = to;
  }
  if (at < text.length) parts.push({ text: text.slice(at), marked: false });
  return parts;
}

/** Begins at a word where there is one, and never within a character. */
function excerptStart(text, first) {
  if (first <= BEFORE_CHARS * 2) return 0;
  const start = first - BEFORE_CHARS;
  const space = text.slice(start, first).search(/\s/);
  if (space >= 0) return start + space + 1;
  return /[\uDC00-\uDFFF]/.test(text[start]) ? start - 1 : start;
}
