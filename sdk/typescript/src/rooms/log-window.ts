// A window on the log of a room or on one of its threads, as pure functions. Its size is bounded, so what grows at one end
// is cut at the other. It keeps only events that make a row, because thousands of reactions may lie between two messages.

import type { Event, Page } from '../api.js';
import { applyToRows } from './messages.js';

/** A page of `history`, or of the `thread` with this root. At most one of `before`, `after` and `around` is given. */
export interface PageQuery {
  room: string;
  thread?: number;
  before?: number;
  after?: number;
  /** Not in threads. */
  around?: number;
  limit: number;
}

export interface LogPage extends Page {
  /** Set if the page is from the device: its messages show the effects of all events through this one. */
  stored_seq?: number;
}

export interface LogWindow {
  /** All rows from `from` through `through`. Both are 0 before the first page. */
  events: Event[];
  from: number;
  through: number;
  /** The messages show the effects of all events through this one, wherever the window stands. */
  applied: number;
  /** Whether there are rows before the window. */
  older: boolean;
  /** Whether the window is at the end, and takes new rows. */
  newest: boolean;
}

export interface WindowRules {
  me: string;
  isRow(event: Event): boolean;
  rowsMax: number;
  /** A full window leaves the end instead of cutting its first rows. */
  keepsStart?: boolean;
  /** The root, if the window is on a thread. */
  thread?: number | undefined;
}

/** A page whose messages show the effects of all events through `asOf`. */
export type WindowPage = Pick<Page, 'events' | 'more'> & { asOf: number };

export const EMPTY_WINDOW: LogWindow = { events: [], from: 0, through: 0, applied: 0, older: true, newest: true };

const lastSeq = (events: readonly Event[]) => events.at(-1)?.seq ?? 0;

export const isNewest = ({ before, after, around }: Partial<PageQuery>) => (before ?? after ?? around) === undefined;

/** How new a page is at least. `end` is how long the log was known to be before the request. */
export function pageAsOf(query: Partial<PageQuery>, { events, stored_seq }: LogPage, end: number): number {
  if (stored_seq !== undefined) return stored_seq;
  // A gateway's cache may be behind the list of rooms.
  return isNewest(query) && query.thread === undefined ? lastSeq(events) : Math.max(end, lastSeq(events));
}

/** A window that has only this page. `more` says whether there are older rows. */
export function openWindow({ events, more, asOf }: WindowPage, newest: boolean, rules: WindowRules): LogWindow {
  const bounds = { from: events[0]?.seq ?? 0, through: lastSeq(events) };
  return fitted({ events: events.filter(rules.isRow), ...bounds, applied: asOf, older: more, newest }, rules);
}

/** Adds the page before the window. If events have overtaken the page, `applied` goes back, and they are due again. */
export function withOlder(window: LogWindow, { events, more, asOf }: WindowPage, rules: WindowRules): LogWindow {
  const rows = [...events.filter((event) => event.seq < window.from && rules.isRow(event)), ...window.events];
  const from = Math.min(events[0]?.seq ?? window.from, window.from);
  const applied = Math.min(window.applied, asOf);
  return fitted({ ...window, events: rows, from, applied, older: more }, { ...rules, keepsStart: true });
}

/** Adds the page after the window. */
export function withNewer(window: LogWindow, { events, more, asOf }: WindowPage, rules: WindowRules): LogWindow {
  const hasMissed = rules.thread === undefined && window.applied >= window.through;
  const known = hasMissed ? withNext(window, events, rules) : window;
  const applied = Math.min(known.applied, asOf);
  return fitted({ ...extended(known, events, rules), applied, newest: !more }, { ...rules, keepsStart: false });
}

/** Takes events of the room that follow `applied` without a gap: one push, or a page. */
export function withNext(window: LogWindow, events: readonly Event[], rules: WindowRules): LogWindow {
  const fresh = events.filter(({ seq }) => seq > window.applied);
  if (fresh.length === 0) return window;
  const next = { ...window, applied: lastSeq(fresh) };
  for (const event of fresh) {
    next.events = applyToRows(next.events, event, rules.me);
    if (event.kind === 'expired' && next.from <= event.before) [next.from, next.older] = [event.before, false];
  }
  return window.newest ? fitted(extended(next, fresh, rules), rules) : next;
}

function extended(window: LogWindow, events: readonly Event[], rules: WindowRules): LogWindow {
  const known = rules.thread === undefined ? window.through : lastSeq(window.events);
  const added = events.filter((event) => event.seq > known && rules.isRow(event));
  const through = Math.max(window.through, lastSeq(events));
  return { ...window, events: added.length === 0 ? window.events : [...window.events, ...added], through };
}

function fitted(window: LogWindow, { rowsMax, keepsStart, thread }: WindowRules): LogWindow {
  const next = { ...window };
  if (window.events.length > rowsMax) {
    next.events = keepsStart ? window.events.slice(0, rowsMax) : window.events.slice(-rowsMax);
    if (keepsStart) [next.through, next.newest] = [lastSeq(next.events), false];
    else [next.from, next.older] = [next.events[0]?.seq ?? 0, true];
  }
  if (thread !== undefined) {
    // A reply that was written live is read at its end.
    const ends = next.events.map((row) => (next.newest && row.kind === 'message' && row.live_end_seq) || row.seq);
    next.through = Math.max(thread, ...ends);
  } else if (next.newest) next.applied = Math.min(next.applied, next.through);
  return next;
}
