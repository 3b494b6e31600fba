// @ts-check
// The rows of a timeline as plain values: days, messages grouped by author, and room events. Needs no browser.

import { dayOf, t } from '../../i18n/index.js';
import { isPicture, typeOf } from '../../state/files.js';
import { isWriting, newsAt, wasSentBy } from '../../state/messages.js';
import { isFrozen, isMuted, isPreviewed, mayStop } from '../../state/permissions.js';
import { notReadIn, receiptsAt } from '../../state/presence.js';
import { authorName, SYSTEM } from '../../state/profiles.js';
import { isOnlyInThread, messageAt } from '../../state/thread.js';
import { makesRow } from '../../state/timeline.js';
import { withWaitingChanges } from '../../state/waiting.js';
import { isFolded, withoutBlocked } from '../../state/without-blocked.js';

/** @import { OutboxEntry, State } from '../../types.js' */
/** @import { Event, EventMessage } from '../../sdk.js' */

/**
 * What a timeline shows. In a thread, `root` is the seq of its root message.
 * @typedef {{ room: string, events: Event[], waiting: readonly OutboxEntry[], divider: number | null,
 *   root?: number | null, isFlat?: boolean }} Content
 */
/**
 * @typedef {object} Look
 * @property {string} key
 * @property {string} user
 * @property {number} at_ms
 * @property {boolean} own It stands on the user's side, which the flat layout does not have.
 * @property {OutboxEntry['status'] | 'logged'} status
 * @property {string | null} [error]
 * @property {object | undefined} [detail]
 * @property {boolean} [first] Of its group.
 * @property {boolean} [last]
 * @property {string} [name]
 * @property {boolean} [named]
 * @property {boolean} [isTimeAbove]
 * @property {boolean} [namesake]
 * @property {boolean} [folded]
 * @property {boolean} [isHeld] It waits for a change of devices to be accepted.
 * @property {boolean} [program]
 * @property {string | false | undefined} [picture]
 * @property {boolean} [mayPress]
 * @property {boolean} [mayStop]
 * @property {number | undefined} [notRead]
 * @property {string | undefined} [reached]
 * @property {import('../../sdk-secret.js').SecretStatus['undelivered'][number] | undefined} [undelivered]
 */
/**
 * @typedef {Look & { type: 'message', event: EventMessage }} MessageRow
 * @typedef {Look & { type: 'album', parts: MessageRow[] }} AlbumRow
 * @typedef {{ key: string, type: 'event', events: [Event, ...Event[]] }} EventRow Several are joins.
 * @typedef {{ key: string, type: 'absent', parts: MessageRow[] }} AbsentRow Secret messages that this device lacks.
 * @typedef {MessageRow | AlbumRow | AbsentRow | EventRow | { key: string, type: 'day', at_ms: number, today: number }
 *   | { key: string, type: 'divider' } | { key: string, type: 'replies', n: number }} Row
 */

/** Messages of one author within this time form a group. */
const GROUP_MS = 5 * 60_000;
/** In larger groups, as in open rooms, somebody has always not read a message, and the number says nothing. */
const COUNTED_MEMBERS_MAX = 8;

/** @param {Event} event */
const isAbsent = (event) => 'unreadable' in event && event.unreadable === 'earlier' && !('deleted' in event);

/** @type {(a: Event | undefined, b: Event) => boolean} Joins and absent messages become one line, and pictures an album. */
export const mayShareRow = (a, b) =>
  a !== undefined &&
  (b.kind === 'joined'
    ? a.kind === 'joined'
    : (isAbsent(a) && isAbsent(b)) || (isPicture(a) && isPicture(b) && a.user === b.user));

/** @type {(replies?: { count: number, deleted?: number }) => number} */
export const replyCount = (replies) => (replies?.count ?? 0) - (replies?.deleted ?? 0);

/**
 * The rows of the events from index `from` up to `to`, and behind the last event those of the outbox. `withCounts` adds to
 * each message how many have not read it.
 * @param {State} state
 * @param {Content & { from?: number, to?: number, withCounts?: boolean }} content
 * @returns {Row[]}
 */
export function rowsOf(state, content) {
  const { room, events, waiting, divider, root = null, from = 0, to = events.length, withCounts = true } = content;
  const me = state.me?.user ?? '';
  const isNew = (/** @type {Event} */ event) =>
    divider !== null && event.kind === 'message' && event.user !== me && event.seq !== root && newsAt(event) > divider;
  const firstNew = divider === null ? undefined : events.find(isNew);
  /** @type {Row[]} */
  const rows = [];
  /** The neighbours decide on days and groups, but their own rows are left out. */
  let [start, end] = [0, Infinity];
  /** @type {number | null} */
  let day = null;
  for (const event of events.slice(Math.max(0, from - 1), to + 1)) {
    if (event === events[from]) start = rows.length;
    if (event === events[to]) end = rows.length;
    if (!makesRow(event) || (root === null && isOnlyInThread(event))) continue;
    if (dayOf(event.at_ms) !== day) {
      day = dayOf(event.at_ms);
      rows.push({ key: `day-${day}`, type: 'day', at_ms: event.at_ms, today: dayOf(Date.now()) });
    }
    if (event === firstNew) rows.push({ key: 'divider', type: 'divider' });
    addEvent(rows, event.kind === 'message' ? withWaitingChanges(state, withoutBlocked(state, event)) : event, me);
    if (event.seq === root && event.kind === 'message')
      rows.push({ key: 'replies', type: 'replies', n: replyCount(event.replies) });
  }
  for (const entry of to === events.length ? waiting : [])
    if (root === null ? !isOnlyInThread(entry.extra ?? {}) : entry.extra?.thread === root)
      rows.push(outgoing(entry, room, me));
  addLooks(rows, state, content);
  const own = rows.slice(start, end);
  // Without a bubble the number would read as a part of the text.
  if (root === null) addReceipts(own, state, room, events.slice(from), withCounts && !content.isFlat);
  return isPreviewed(state, room) ? own : withAlbums(withAbsentFolded(own));
}

/** @type {(rows: Row[], event: Event, me: string) => void} */
function addEvent(rows, event, me) {
  const before = rows.at(-1);
  const { seq, user, at_ms } = event;
  if (event.kind === 'message') {
    const key = wasSentBy(event, me) ? event.cid : String(seq);
    rows.push({ key, type: 'message', event, user, at_ms, own: user === me, status: 'logged' });
  } else if (before?.type === 'event' && mayShareRow(before.events[0], event)) before.events.push(event);
  else rows.push({ key: String(seq), type: 'event', events: [event] });
}

/**
 * @param {Row | undefined} row
 * @returns {row is MessageRow}
 */
const isMessage = (row) => row?.type === 'message';

/**
 * Adds to each message how many have not read it, and to the newest one of the user who has.
 * @type {(rows: Row[], state: State, room: string, later: Event[], withCounts: boolean) => void}
 */
function addReceipts(rows, state, room, later, withCounts) {
  const { kind, members = 0 } = state.rooms.get(room) ?? {};
  const isCounted = withCounts && kind !== 'open' && members <= COUNTED_MEMBERS_MAX;
  const counts = isCounted ? notReadIn(state, room, later) : new Map();
  const lastOwn = later.findLast((event) => event.kind === 'message' && event.user === state.me?.user);
  const undelivered = new Map(state.secrets.get(room)?.undelivered?.map((each) => [each.seq, each]));
  for (const row of rows.filter(isMessage)) {
    row.notRead = counts.get(row.event.seq);
    row.undelivered = row.event.deleted ? undefined : undelivered.get(row.event.seq);
    const { waiting = [], missed = [] } = row.undelivered ?? {};
    if (lastOwn && row.event.seq === lastOwn.seq && !isWriting(lastOwn))
      row.reached = receiptText(state, room, newsAt(lastOwn), [...waiting, ...missed]);
  }
}

/** @type {(state: State, room: string, seq: number, lacking: string[]) => string} */
function receiptText(state, room, seq, lacking) {
  const copy = state.secrets.get(room)?.lastCopy;
  const past = copy ? receiptsAt(state, room, copy.seq).read : [];
  const behind = copy?.target === seq ? copy.users.filter((user) => !past.includes(user)) : [];
  const { read, received } = receiptsAt(state, room, seq, [...lacking, ...behind]);
  if (read.length === 0) return received.length > 0 ? t('receipt.received', { n: received.length }) : '';
  if (state.rooms.get(room)?.kind === 'direct') return t('receipt.read');
  const names = read
    .slice(0, 3)
    .map((user) => authorName(state, { user, room }))
    .join(', ');
  return read.length > 3 ? t('receipt.readByMore', { names, n: read.length - 3 }) : t('receipt.readBy', { names });
}

/** @type {(entry: OutboxEntry, room: string, me: string) => MessageRow} A message of the outbox. It has no seq yet. */
function outgoing({ cid, text, at_ms, status, error, detail, extra, file }, room, me) {
  const content = file && localContent(cid, file);
  const fields = { room, user: me, at_ms, text, cid, ...extra, ...(content && { content }) };
  const event = /** @type {EventMessage} */ ({ kind: 'message', ...fields });
  return { key: cid, type: 'message', event, user: me, at_ms, own: true, status, error, detail };
}

/** @type {(cid: string, file: NonNullable<OutboxEntry['file']>) => object} Without what changes during the upload. */
function localContent(cid, { upload: _, slow: __, stored, ...file }) {
  return { type: typeOf(file), ...file, local: cid, uploading: stored === undefined };
}

/** @type {(a: Row | undefined, b: Row | undefined) => boolean} Webhooks are one user, and each shows its own name. */
const isOneGroup = (a, b) =>
  isMessage(a) &&
  isMessage(b) &&
  a.user === b.user &&
  isAbsent(a.event) === isAbsent(b.event) &&
  a.event.webhook?.name === b.event.webhook?.name &&
  Math.abs(b.at_ms - a.at_ms) < GROUP_MS;

/** @type {(rows: Row[], state: State, content: Content) => void} Adds groups, names, and what the user may do. */
function addLooks(rows, state, { room: id, isFlat = false }) {
  const room = state.rooms.get(id);
  const direct = room?.kind === 'direct';
  const members = direct ? [] : (state.members.get(id)?.list ?? []);
  rows.forEach((row, index) => {
    if (!isMessage(row)) return;
    const { event } = row;
    row.first = !isOneGroup(rows[index - 1], row);
    row.last = !isOneGroup(row, rows[index + 1]);
    row.own &&= !isFlat;
    row.isTimeAbove = isFlat && row.first;
    row.name = authorName(state, event);
    row.folded = isFolded(state, event);
    if (row.status === 'sending' && state.secrets.get(id)?.isHeld) row.isHeld = true;
    row.program = Boolean(event.bot || event.webhook) && row.user !== SYSTEM;
    row.picture = row.first && !row.own && state.pictures.get(row.user);
    row.named = row.first && !row.own && (isFlat || !direct || row.user === SYSTEM);
    row.namesake =
      row.named &&
      !state.deletedUsers.has(row.user) &&
      members.filter((each) => (each.nickname ?? state.names.get(each.user)) === row.name).length > 1;
    if (event.buttons) row.mayPress = !isMuted(room) && !isFrozen(room) && !isPreviewed(state, id);
    if (isWriting(event) && !row.folded)
      row.mayStop = mayStop(room, event, state.me?.user, messageAt(state, id, event.reply ?? event.thread));
  });
}

/** @type {(rows: Row[]) => Row[]} One line for several days stands under the last of them. */
function withAbsentFolded(rows) {
  /** @type {Row[]} */
  const out = [];
  for (const row of rows) {
    if (!isMessage(row) || !isAbsent(row.event)) {
      out.push(row);
      continue;
    }
    const day = out.at(-1)?.type === 'day' ? out.splice(-1) : [];
    const before = out.at(-1);
    const parts = before?.type === 'absent' ? before.parts : [];
    if (parts.length > 0) out.pop();
    if (day.length > 0 && out.at(-1)?.type === 'day') out.pop();
    out.push(...day, { key: `absent ${row.key}`, type: 'absent', parts: [...parts, row] });
  }
  return out;
}

/** @type {(rows: Row[]) => Row[]} Pictures of one user right after each other become one row of type `album`. */
function withAlbums(rows) {
  /** @type {Row[]} */
  const out = [];
  for (const row of rows) {
    const before = out.at(-1);
    const parts = before?.type === 'album' ? before.parts : isTile(before) ? [before] : [];
    if (parts[0] && isTile(row) && !row.first && row.event.text === '' && !row.event.reply) {
      const { key, event: _, ...first } = parts[0];
      const { last = false, at_ms, status, reached, notRead } = row;
      const end = { last, at_ms, status, reached, notRead };
      out[out.length - 1] = { ...first, key: `album ${key}`, type: 'album', parts: [...parts, row], ...end };
    } else out.push(row);
  }
  return out;
}

/**
 * @param {Row | undefined} row
 * @returns {row is MessageRow & { status: Exclude<Look['status'], 'failed'> }}
 */
const isTile = (row) =>
  isMessage(row) && !row.isHeld && !row.folded && isPicture(row.event) && !row.event.forward && row.status !== 'failed';
