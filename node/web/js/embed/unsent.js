// @ts-check
// Gives the element a copy of the drafts and unsent messages, with their files, and takes over what earlier frames of the
// same user have left there. A message that two frames send arrives once, by its cid.

/** @import { beginView } from './begin.js' */
/** @import { Host, Link, RoomUnsent } from './types.js' */
/** @import { App, OutboxEntry, State } from '../types.js' */

const isOnItsWay = (/** @type {OutboxEntry} */ { status }) => status === 'waiting' || status === 'sending';

/** @type {(link: Link, host: Host, app: App, begin: ReturnType<typeof beginView>) => void} */
export function keepUnsent(link, host, app, begin) {
  const { store, files } = app;
  /** @type {string | null | undefined} */
  let claimed;
  /** A report before the element's first answer would replace what it is about to hand over. */
  let isAnswered = false;
  let reports = 0;
  let before = store.state;

  function claim() {
    if (store.state.me === null || claimed === host.room) return;
    claimed = host.room;
    link.tell({ claim: { user: host.user, room: host.room } });
  }

  /** @param {RoomUnsent} unsent */
  function take({ room, first, outbox = [], drafts = [], files: found = [] }) {
    if (first && !room) return begin.restore(first);
    for (const [id, bytes] of found) if (bytes) void files.put(id, bytes);
    store.dispatch({ type: 'unsent_found', outbox: [[room, outbox]], drafts });
    if (!first) return;
    store.dispatch({ type: 'send_queued', room, cid: first.id, text: first.text, at_ms: Date.now() });
    // The user was writing in the frame before this one.
    if (link.settings.isShown && innerHeight > 0) focus();
    void app.go(room);
  }

  async function report() {
    if (!isAnswered) return;
    const own = ++reports;
    const unsent = await Promise.all(unsentOf(store.state, host.user).map(withFiles));
    if (own === reports) link.tell({ unsent: [...unsent, ...begin.unsent()] });
  }

  /** @type {(unsent: ReturnType<typeof unsentOf>[number]) => Promise<RoomUnsent>} */
  async function withFiles(unsent) {
    const sent = unsent.outbox.filter(({ file }) => file).map(({ cid }) => cid);
    const chosen = unsent.drafts.flatMap(([, draft]) => draft.files ?? []).map(({ id }) => id);
    return { ...unsent, files: await Promise.all([...sent, ...chosen].map(async (id) => [id, await files.get(id)])) };
  }

  link.listen(({ unsent }) => {
    claim();
    if (!unsent) return;
    // Later answers also have this frame's own, as they were.
    for (const each of unsent) if (!isAnswered || !each.holder) take(each);
    isAnswered = true;
    void report();
  });
  begin.onChange(report);
  store.subscribe((state, { type, room, error }) => {
    const { outbox, drafts } = before;
    before = state;
    // The element discards it, and says so.
    if (type === 'session_ended') isAnswered = false;
    claim();
    if (state.outbox !== outbox || state.drafts !== drafts) void report();
    const isLost = type === 'send_failed' || (type === 'room_removed' && outbox.get(`${room}`)?.some(isOnItsWay));
    if (isLost && !host.isInSight)
      link.tell({ error: { name: 'not_sent', message: `a message to the room ${room} failed: ${error ?? type}` } });
  });
}

/**
 * @param {State} state
 * @param {string} user
 */
function unsentOf(state, user) {
  const rooms = new Set([...state.outbox.keys(), ...[...state.drafts.values()].map(({ room }) => room)]);
  return [...rooms].flatMap((room) => {
    const outbox = state.outbox.get(room)?.filter(({ status }) => status !== 'sent') ?? [];
    /** @type {NonNullable<RoomUnsent['drafts']>} */
    const drafts = [...state.drafts].filter(([, draft]) => draft.room === room);
    return outbox.length + drafts.length > 0 ? [{ user, room, waits: outbox.some(isOnItsWay), outbox, drafts }] : [];
  });
}
