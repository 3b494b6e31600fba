// Keeps the state in step with the server: loads rooms, history, members and names, and handles what the server pushes.

import { fetchPage, lastInRoom, Reread, reconnectDelayMs } from '../sdk.js';
import { isPreviewed, mayRead } from '../state/permissions.js';
import { isBehind } from '../state/timeline.js';
import { createNameLoader } from './name-loader.js';
import { createOvertaking } from './overtaking.js';
import { createReadMarks } from './read-marks.js';
import { createReceipts, RECEIPTS_MEMBERS_MAX } from './receipts.js';
import { createSavedMarks } from './saved.js';
import { loadUnreadPages } from './unread-pages.js';
import { waitsForConnection } from './waiting.js';
import { createWindows } from './windows.js';

const ROOMS_PAGE = 100;
const MEMBERS_PAGE = 200;
/** The page asks for the presence of the peer in this many direct rooms at the top of the list. */
const PEERS_LOADED = 20;
const RETRY_MS = 1_500;
export const MEMBERSHIP = new Set([
  'joined',
  'left',
  'kicked',
  'invited',
  'role',
  'named',
  'banned',
  'muted',
  'unmuted',
]);

/**
 * `sees(part)` tells whether somebody sees the open 'room' or 'thread' now. `userCall` reads what the next connection
 * would not read again (sync/client.js).
 */
export function createSync(
  store,
  call,
  activity = NO_ACTIVITY,
  sees = () => false,
  userCall = call,
  device = noDevice(call),
) {
  const refreshing = new Set();
  /** Whether the state is older than the cursor of the connection. */
  let outdated = true;
  /** Room id → the time over which clients spread their reads, for rooms whose pushes the server sheds. */
  const spreads = new Map();
  const scheduled = new Set();
  /** Rooms in which something happened that the list lacks, before the page could ask for them. */
  const missedRooms = new Set();

  /** What was stale or partial is read again until it is current. */
  const rereads = {
    rooms: new Reread(rereadRooms),
    relations: new Reread(loadRelations),
    members: new Reread(async () => store.state.open !== null && loadMembers(store.state.open)),
  };

  const ifOverloaded = (reread) => (error) => error.name === 'overloaded' && reread.schedule(error.retryAfterMs);
  const onStale = () => rereads.rooms.schedule();
  const markCall = (operation, fields) => (waitsForConnection(operation) ? userCall : call)(operation, fields);
  const readMarks = createReadMarks(store, markCall, {
    isOutdated: () => outdated,
    sees,
    onStale,
    onUnlisted: loadMissedRoom,
  });
  const requestName = createNameLoader(store, call);
  const overtaking = createOvertaking();
  /** Of `[room, isAdded]`. */
  const listChanges = createOvertaking();
  const savedMarks = createSavedMarks(store, call);
  const receipts = createReceipts(store, call, requestName);
  const windows = createWindows(store, { device, call, userCall, foundStale, retryLater });
  const { fillGap } = windows;

  /** The connection is lost. The next one reports again which rooms are shed. */
  function disconnected() {
    for (const reread of Object.values(rereads)) reread.stop();
    spreads.clear();
    receipts.disconnected();
  }

  /**
   * Runs after each connect. `resume` is 'ok' if the server pushed all missed events. A server that is still starting
   * may refuse, so this retries while connected.
   */
  async function connected(resume, attempt = 0) {
    if (resume !== 'ok') outdated = true;
    readMarks.connected(!outdated);
    if (attempt === 0) void savedMarks.load();
    try {
      if (outdated) await reloadAll();
      else catchUp();
    } catch (error) {
      if (error.name === 'offline') return;
      if (!error.temporary) throw error;
      setTimeout(
        () => store.state.connection.state === 'online' && connected(resume, attempt + 1),
        error.retryAfterMs || reconnectDelayMs(attempt),
      );
    }
  }

  async function reloadAll() {
    const blocks = loadBlocks();
    // Nothing is drawn before it is known whose messages are folded. A failure is that of `loadRelations`.
    const [profile] = await Promise.all([call('me'), loadRooms(true, undefined, blocks.catch(ignore))]);
    store.dispatch({ type: 'me_loaded', profile });
    outdated = false;
    if (store.state.open !== null) void openRoom(store.state.open, true);
    for (const room of store.state.timelines.keys()) void fillGap(room);
    loadPeers();
    loadRelations(blocks).catch(ifOverloaded(rereads.relations));
  }

  /** Also loads what has happened in rooms that are back: the cursor may have passed it. */
  async function rereadRooms() {
    const before = store.state.rooms;
    await loadRooms(true, before);
    const { open, rooms, roomsStatus, timelines } = store.state;
    const isBack = (room) => rooms.has(room) && !rooms.get(room).stale && before.get(room)?.stale;
    for (const room of timelines.keys()) if (!rooms.get(room)?.stale) void fillGap(room);
    if (isBack(open)) void openRoom(open);
    // It is not on the first page.
    else if (roomsStatus === 'current' && rooms.get(open)?.stale) void openRoom(open, true);
  }

  /** The next read of the list confirms it, or takes it back. */
  function foundStale(room) {
    if (!store.state.rooms.get(room)?.my) return;
    store.dispatch({ type: 'room_found_stale', room });
    onStale();
  }

  /** Loads invitations, blocks, and the first page of contacts. */
  async function loadRelations(blocks = loadBlocks()) {
    const [waiting, known] = await Promise.all([call('invitations'), call('contacts', { limit: 200 }), blocks]);
    store.dispatch({ type: 'invitations_loaded', ...waiting });
    store.dispatch({ type: 'contacts_loaded', first: true, ...known });
    rereads.relations.after({ stale: waiting.stale || known.stale });
    for (const { by } of waiting.invitations) requestName(by);
    const users = known.contacts
      .filter((contact) => contact.state === 'contact')
      .map(({ user }) => user)
      .slice(0, 100);
    if (users.length > 0) store.dispatch({ type: 'presences_loaded', ...(await call('presence', { users })) });
  }

  /** All of them, since their messages are folded. */
  async function loadBlocks() {
    const blocks = [];
    let next = null;
    do {
      const page = await call('blocks', { limit: 200, ...(next && { next }) });
      blocks.push(...page.blocks);
      next = page.next;
    } while (next);
    store.dispatch({ type: 'blocks_loaded', first: true, blocks });
  }

  /** After a resume all events are there. Only presence and the read marks of other devices are missing. */
  function catchUp() {
    const { open, rooms, roomsStatus, timelines } = store.state;
    // A resume does not bring what a stale list has lacked.
    if (roomsStatus !== 'current' || [...rooms.values()].some(({ stale }) => stale)) onStale();
    if (open !== null) void openRoom(open);
    for (const room of timelines.keys()) void fillGap(room);
    for (const room of missedRooms) loadRoom(room).catch(ifOverloaded(rereads.rooms));
    missedRooms.clear();
    loadPeers();
    loadRelations().catch(ifOverloaded(rereads.relations));
  }

  function loadPeers() {
    const { open, rooms } = store.state;
    const direct = [...rooms.values()].filter((room) => room.kind === 'direct' && room.room !== open);
    for (const { room } of direct.slice(0, PEERS_LOADED)) loadMembers(room).catch(ignore);
  }

  async function loadRooms(first, before, ready) {
    const next = first ? {} : { next: store.state.nextRooms };
    const read = (first ? call : userCall)('rooms', { limit: ROOMS_PAGE, ...next });
    const [[[answer], events], changes] = await listChanges.during(overtaking.during(Promise.all([read, ready])));
    const isAdded = new Map(changes);
    const rooms = answer.rooms.filter(({ room }) => isAdded.get(room) !== false);
    if (changes.length > 0) before ??= new Map([...store.state.rooms].filter(([room]) => !isAdded.get(room)));
    store.dispatch({ type: 'rooms_loaded', first, before, ...answer, rooms });
    if (events.length > 0) store.dispatch({ type: 'rooms_overtaken', events });
    if (first || answer.stale) rereads.rooms.after(answer);
    if (first)
      loadUnreadPages(store, call, () => loadRooms(false)).catch(
        (error) => error.temporary && error.name !== 'offline' && onStale(),
      );
  }

  async function loadRoom(room) {
    const [answer, events] = await overtaking.during(call('room', { room }));
    store.dispatch({ type: 'room_loaded', room: answer });
    if (events.length > 0) store.dispatch({ type: 'rooms_overtaken', events });
    if (answer.stale) foundStale(room);
  }

  /** Missed events arrive before the page may send commands. */
  function loadMissedRoom(room) {
    if (store.state.connection.state === 'online') loadRoom(room).catch(ifOverloaded(rereads.rooms));
    else missedRooms.add(room);
  }

  /** Loads what the open room lacks: the room, its first page, its members and receipts. */
  async function openRoom(room, reload = false) {
    if (store.state.connection.state !== 'online') return windows.restore({ room });
    if (store.state.savedAt_ms !== null) void windows.restore({ room });
    try {
      if (reload || !store.state.rooms.has(room)) await loadRoom(room);
      else if (isPreviewed(store.state, room)) await reloadPreview(room);
      if (!mayRead(store.state, room)) return;
      if (store.state.thread?.room === room) void windows.openThread(room, store.state.thread.seq);
      await windows.open({ room });
      if (document.hidden) store.dispatch({ type: 'page_hidden' });
      void fillGap(room);
      if (isPreviewed(store.state, room)) return;
      await loadMembers(room);
      void receipts.load(room);
    } catch (error) {
      if (error.name === 'offline') return;
      if (error.temporary) retryLater(error, () => store.state.open === room && openRoom(room));
      else if (error.name === 'not_found' || !store.state.rooms.has(room))
        store.dispatch({ type: 'room_removed', room, isRefused: true });
    }
  }

  async function reloadPreview(room) {
    const answer = await call('room', { room });
    // A join may have overtaken the response.
    if (isPreviewed(store.state, room)) store.dispatch({ type: 'room_loaded', room: answer });
  }

  /** Loads a page at one end of a window, the `newest`, the `first` with an unread message, or what has failed `again`. */
  async function load(place, where) {
    if (where === 'older' || where === 'newer') return windows.extend(place, where);
    if (where !== 'again')
      store.dispatch({ type: where === 'first' ? 'first_unread_requested' : 'newest_requested', place });
    if (place.thread !== undefined) await windows.openThread(place.room, place.thread);
    else if (store.state.timelines.get(place.room)?.through === 0) await openRoom(place.room);
  }

  /** Retries later what a busy server refused, if the connection is still there. */
  function retryLater(error, action, first = () => {}) {
    const later = () => {
      first();
      if (store.state.connection.state === 'online') action();
    };
    setTimeout(later, error.retryAfterMs + RETRY_MS * (0.5 + Math.random()));
  }

  /** Spreads the reads of a shed room, so that not all of its members ask at once. */
  function fillGapSoon(room) {
    const spread_ms = spreads.get(room) ?? 0;
    if (spread_ms === 0) {
      void fillGap(room);
      return;
    }
    if (scheduled.has(room)) return;
    scheduled.add(room);
    setTimeout(() => {
      scheduled.delete(room);
      if (store.state.connection.state !== 'online') return;
      void fillGap(room);
      loadRoom(room).catch(ifOverloaded(rereads.rooms));
    }, spread_ms * Math.random());
  }

  async function loadMembers(room, more = false) {
    const next = more ? { next: store.state.members.get(room)?.next } : {};
    const answer = await (more ? userCall : call)('members', { room, limit: MEMBERS_PAGE, ...next });
    // An open panel keeps the pages that its user has asked for.
    const shown = !more && store.state.peopleShown && room === store.state.open && store.state.members.get(room);
    while (answer.next && answer.members.length + MEMBERS_PAGE / 2 < shown?.list?.length) {
      const page = await call('members', { room, limit: MEMBERS_PAGE, next: answer.next });
      Object.assign(answer, page, { members: [...answer.members, ...page.members], next: page.next });
    }
    store.dispatch({ type: 'members_loaded', room, first: !more, ...answer });
    if (room === store.state.open && (!more || answer.stale)) rereads.members.after(answer);
  }

  /** A membership changed. Loads the room and its members again, once for a burst of changes. */
  function refreshSoon(room) {
    if (refreshing.has(room)) return;
    refreshing.add(room);
    setTimeout(() => {
      refreshing.delete(room);
      loadRoom(room).catch(ifOverloaded(rereads.rooms));
      if (store.state.open === room && !isPreviewed(store.state, room)) loadMembers(room).catch(ignore);
    }, 150);
  }

  /** Handlers of pushes, by name. Names that are missing here belong to a later version of the protocol. */
  const PUSHES = {
    event(event) {
      store.dispatch({ type: 'event_heard', event });
      readMarks.counter.heard(event);
      overtaking.heard(event);
      if (!store.state.rooms.has(event.room)) loadMissedRoom(event.room);
      else if ((MEMBERSHIP.has(event.kind) && concernsUser(event)) || leavesGap(event)) refreshSoon(event.room);
      // Its shard takes writes again.
      else if (event.room === store.state.open && store.state.rooms.get(event.room).stale) refreshSoon(event.room);
      if (isBehind(store.state, event.room)) fillGapSoon(event.room);
      activity.acknowledge(event);
    },
    room_added(room) {
      listChanges.heard([room.room, true]);
      if (store.state.rooms.get(room.room)?.last_seq > room.last_seq) refreshSoon(room.room);
      store.dispatch({ type: 'room_loaded', room });
      if (room.stale) foundStale(room.room);
      if (store.state.open === room.room) void openRoom(room.room);
      if (room.my?.state === 'invited' && store.state.connection.state === 'online')
        loadRelations().catch(ifOverloaded(rereads.relations));
    },
    room_removed({ room }) {
      listChanges.heard([room, false]);
      store.dispatch({ type: 'room_removed', room });
    },
    my_room: (body) => store.dispatch({ type: 'my_room_heard', ...body }),
    read(body) {
      readMarks.counter.marked(body.room, body);
      // Another device has marked a room as unread that is on a later page of the list.
      if (body.unread > 0 && !store.state.rooms.has(body.room)) loadMissedRoom(body.room);
    },
    head(body) {
      store.dispatch({ type: 'head_heard', ...body });
      // A resume has left out its events, so the list lacks its last message and its counts.
      if (store.state.connection.state !== 'online') missedRooms.add(body.room);
      fillGapSoon(body.room);
    },
    skip({ room, after, through }) {
      store.dispatch({ type: 'events_skipped', room, after, through });
      store.dispatch({ type: 'head_heard', room, last_seq: through });
      if (isBehind(store.state, room)) fillGapSoon(room);
    },
    shed({ room, level, spread_ms }) {
      if (level !== 'none') {
        spreads.set(room, spread_ms);
        return;
      }
      spreads.delete(room);
      if (!store.state.rooms.has(room)) return;
      // A shed room gets no unread counts, and small rooms no presence either.
      refreshSoon(room);
      if (isBehind(store.state, room)) void fillGap(room);
    },
    size(body) {
      // People enter a default room without an event.
      const known = store.state.rooms.get(body.room)?.members;
      if (known !== undefined && known !== body.members && body.members <= RECEIPTS_MEMBERS_MAX) refreshSoon(body.room);
      store.dispatch({ type: 'size_heard', ...body });
    },
    contact: (body) => store.dispatch({ type: 'contact_heard', ...body }),
    block: (body) => store.dispatch({ type: 'block_heard', ...body }),
    saved: savedMarks.receive,
    sections: (body) => store.dispatch({ type: 'sections_heard', ...body }),
    presence: (body) => store.dispatch({ type: 'presence_heard', ...body }),
    my_presence: activity.receiveOwnPresence,
    typing: activity.receiveTyping,
  };

  /** Whether the list lacks something of the room after an event: the names of its members, or its last line. */
  function leavesGap({ room, kind, title }) {
    return kind === 'changed' ? title === '' : kind === 'deleted' && lastInRoom(store.state.rooms.get(room)) === null;
  }

  /** In a large room only the user's own changes matter. The server pushes the number of members. */
  function concernsUser(event) {
    const { rooms, me } = store.state;
    const small = (rooms.get(event.room)?.members ?? 0) <= RECEIPTS_MEMBERS_MAX;
    return small || event.user === me?.user || event.target === me?.user;
  }

  function receivePush(name, body) {
    if (Object.hasOwn(PUSHES, name)) PUSHES[name](body);
    receipts.receivePush(name, body);
  }

  return {
    connected,
    disconnected,
    loadRelations,
    loadRooms,
    loadRoom,
    openRoom,
    load,
    restore: windows.restore,
    openThread: windows.openThread,
    loadAround: windows.loadAround,
    fillGap,
    loadMembers,
    receivePush,
    readMarks,
    requestName,
  };
}

function ignore() {}

/** For tests that only read. */
const NO_ACTIVITY = { receiveTyping: ignore, acknowledge: ignore, receiveOwnPresence: ignore };
const noDevice = (call) => ({ page: (query) => fetchPage(call, query), stored: () => Promise.reject() });
