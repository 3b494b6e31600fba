// The rows of a timeline as plain values: days, messages grouped by author, and room events. Needs no browser.

import { dayOf, t } from '../../i18n/index.js';
import { isFolded } from '../../state/blocked.js';
import { isPicture, typeOf } from '../../state/files.js';
import { isWriting, newsAt, wasSentBy } from '../../state/messages.js';
import { isMuted, mayStop } from '../../state/permissions.js';
import { notReadIn, receiptsAt } from '../../state/presence.js';
import { authorName, SYSTEM } from '../../state/profiles.js';
import { isOnlyInThread, messageAt } from '../../state/thread.js';
import { makesRow } from '../../state/timeline.js';

/** Messages of one author within this time form a group. */
const GROUP_MS = 5 * 60_000;

/**
 * Turns events and the outbox into rows: plain values that `row-cache.js` draws. In a thread, `root` is the seq of its root
 * message, and `earlier` is true if replies before the first one are not loaded.
 */
export function rowsOf(state, { room, events, waiting, divider, root = null, earlier = false }) {
  const me = state.me?.user;
  const rows = [];
  let day = null;
  let marked = divider === null;
  for (const event of events) {
    if (!makesRow(event) || (root === null && isOnlyInThread(event))) continue;
    if (dayOf(event.at_ms) !== day) {
      day = dayOf(event.at_ms);
      rows.push({ key: `day-${day}`, type: 'day', at_ms: event.at_ms, today: dayOf(Date.now()) });
    }
    if (!marked && newsAt(event) > divider && event.kind === 'message' && event.user !== me) {
      marked = true;
      rows.push({ key: 'divider', type: 'divider' });
    }
    const type = event.kind === 'message' ? 'message' : 'event';
    const key = wasSentBy(event, me) ? event.cid : String(event.seq);
    rows.push({ key, type, event, user: event.user, at_ms: event.at_ms, own: event.user === me, status: 'logged' });
    if (event.seq === root) rows.push({ key: 'replies', type: 'replies', n: event.replies?.count ?? 0, earlier });
  }
  for (const entry of waiting)
    if (root !== null || !isOnlyInThread(entry.extra ?? {})) rows.push(outgoing(entry, room, me));
  addRights(rows, state, room);
  if (root === null) addReceipts(rows, state, room, events);
  return withAlbums(grouped(rows, state));
}

/** Adds to the messages of programs whether the user may stop them and press their buttons. */
function addRights(rows, state, id) {
  const room = state.rooms.get(id);
  for (const row of rows) {
    const { event } = row;
    if (event?.buttons) row.mayPress = !isMuted(room);
    if (isWriting(event))
      row.mayStop = mayStop(room, event, state.me?.user, messageAt(state, id, event.reply ?? event.thread));
  }
}

/** Adds to each message how many have not read it, and to the newest one of the user who has. */
function addReceipts(rows, state, room, events) {
  const counts = notReadIn(state, room, events);
  for (const row of rows) row.notRead = counts.get(row.event?.seq);
  const last = rows.findLast((row) => row.type === 'message' && row.own && row.status === 'logged');
  if (last && !isWriting(last.event)) last.reached = receiptText(state, room, newsAt(last.event));
}

function receiptText(state, room, seq) {
  const { read, received } = receiptsAt(state, room, seq);
  if (read.length === 0) return received.length > 0 ? t('receipt.received', { n: received.length }) : '';
  if (state.rooms.get(room)?.kind === 'direct') return t('receipt.read');
  const names = read
    .slice(0, 3)
    .map((user) => state.names.get(user) ?? user)
    .join(', ');
  return read.length > 3 ? t('receipt.readByMore', { names, n: read.length - 3 }) : t('receipt.readBy', { names });
}

/** A message of the outbox. */
function outgoing({ cid, text, at_ms, status, error, detail, extra, file }, room, me) {
  const event = { room, user: me, at_ms, text, cid, ...extra, ...(file && { content: localContent(cid, file) }) };
  return { key: cid, type: 'message', event, user: me, at_ms, own: true, status, error, detail };
}

/** The content of a message whose file is still here, without what changes during the upload. */
function localContent(cid, { upload: _, slow: __, stored, ...file }) {
  return { type: typeOf(file), ...file, local: cid, uploading: stored === undefined };
}

/** Webhooks are one user, and each shows its own name. */
const isOneAuthor = (a, b) => a.user === b.user && a.event.webhook?.name === b.event.webhook?.name;

function grouped(rows, state) {
  const together = (a, b) =>
    a?.type === 'message' && b?.type === 'message' && isOneAuthor(a, b) && Math.abs(b.at_ms - a.at_ms) < GROUP_MS;
  const direct = state.rooms.get(state.open)?.kind === 'direct';
  const names = direct ? new Map() : countOfNames(state, state.members.get(state.open)?.list);
  rows.forEach((row, index) => {
    if (row.type !== 'message') return;
    row.first = !together(rows[index - 1], row);
    row.last = !together(row, rows[index + 1]);
    row.name = authorName(state, row.event);
    row.folded = isFolded(state, row.event);
    row.program = Boolean(row.event.bot || row.event.webhook) && row.user !== SYSTEM;
    row.picture = row.first && !row.own && state.pictures.get(row.user);
    row.named = row.first && !row.own && (!direct || row.user === SYSTEM);
    row.namesake = row.named && names.get(row.name) > 1;
  });
  return rows;
}

/** Name → how many members have it. */
function countOfNames({ names }, members = []) {
  const count = new Map();
  for (const { user } of members) {
    const name = names.get(user);
    count.set(name, (count.get(name) ?? 0) + 1);
  }
  return count;
}

/** Pictures of one user right after each other become one row of type `album`, with the pictures as `parts`. */
function withAlbums(rows) {
  const out = [];
  for (const row of rows) {
    const before = out.at(-1);
    const parts = before?.parts ?? [before];
    if (isTile(row) && !row.first && row.event.text === '' && !row.event.reply && before && parts.every(isTile))
      out[out.length - 1] = albumOf([...parts, row]);
    else out.push(row);
  }
  return out;
}

const isTile = ({ type, event, status, folded }) =>
  type === 'message' && !folded && isPicture(event) && !event.forward && status !== 'failed';

function albumOf(parts) {
  const [{ key, type: _, event: __, ...first }] = parts;
  const { last, at_ms, status, reached, notRead } = parts.at(-1);
  return { ...first, key: `album ${key}`, type: 'album', parts, last, at_ms, status, reached, notRead };
}
