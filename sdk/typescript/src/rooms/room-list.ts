// The user's rooms, as the server last sent each, with later events applied.

import type { Event, Pushes, ReadMark, Room } from '../api.js';
import { sameOr } from '../snapshot.js';
import { isLinkRoom } from './link-room.js';
import { applyToMessage } from './messages.js';
import { afterMessage, withCounts } from './unread.js';

type Changed = Extract<Event, { kind: 'changed' }>;

/**
 * - `current`: the server has confirmed all rooms
 * - `stale`: the rooms that have `stale` may be outdated
 * - `partial`: in addition, rooms may be missing
 */
export type RoomListStatus = 'current' | 'stale' | 'partial';

export class RoomList {
  readonly #rooms = new Map<string, Room>();
  /** Rooms from before this `connect`. A backup may have made their logs shorter since. */
  readonly #unconfirmed = new Set<string>();
  readonly #onChange: () => void;
  #list: Room[] = [];
  #isListed = true;
  #me = '';
  #status: RoomListStatus = 'partial';

  constructor(onChange: () => void) {
    this.#onChange = () => {
      this.#isListed = false;
      onChange();
    };
  }

  /**
   * It is `partial` until the list was read. The client keeps the rooms that it knows, and reads the list again every 1
   * to 31 s until it is `current`. Then it delivers what it missed. The server does not announce a failed shard, so the
   * status changes only when rooms or unread counts are fetched.
   */
  get status(): RoomListStatus {
    return this.#status;
  }

  get(room: string): Room | undefined {
    return this.#rooms.get(room);
  }

  /** Invitations first, then pinned rooms, then by newest activity. It is the same array until a room changes. */
  list(): Room[] {
    if (this.#isListed) return this.#list;
    const group = ({ my }: Room) => (my?.state === 'invited' ? 0 : my?.pinned ? 1 : 2);
    const at = (room: Room) => Math.max(room.created_ms, room.last?.at_ms ?? 0);
    const chats = [...this.#rooms.values()].filter((room) => !isLinkRoom(room));
    const sorted = chats.sort((a, b) => group(a) - group(b) || at(b) - at(a));
    this.#list = sameOr(this.#list, sorted);
    this.#isListed = true;
    return this.#list;
  }

  /** @internal */
  start(me: string): void {
    this.#me = me;
    if (this.#rooms.size > 0) this.#onChange();
    this.#rooms.clear();
    this.#unconfirmed.clear();
    this.setStatus('partial');
  }

  /** @internal Shows what was known earlier, until the server sends it. */
  restore(rooms: readonly Room[]): void {
    for (const room of rooms) {
      this.#unconfirmed.add(room.room);
      this.#change(room, { stale: true });
    }
  }

  /** @internal */
  setStatus(status: RoomListStatus): void {
    if (status === this.#status) return;
    this.#status = status;
    this.#onChange();
  }

  /** @internal */
  put(room: Room): void {
    const known = !room.stale && this.#unconfirmed.delete(room.room) ? undefined : this.#rooms.get(room.room);
    if (known?.my && room.my && room.last_seq < known.last_seq) {
      // Events came while the answer was on its way. They say nothing of the user's own settings.
      return this.#change(withStaleOf(room, known), { my: withCounts(room.my, known.my) });
    }
    this.#rooms.set(room.room, room);
    this.#onChange();
  }

  /** @internal */
  markStale(id: string): void {
    const room = this.#rooms.get(id);
    if (room && !room.stale) this.#change(room, { stale: true });
  }

  /** @internal */
  remove(room: string): void {
    this.#unconfirmed.delete(room);
    if (this.#rooms.delete(room)) this.#onChange();
  }

  /** @internal */
  apply(event: Event): void {
    const room = this.#rooms.get(event.room);
    if (room !== undefined && event.seq > room.last_seq) this.#change(room, applyToRoom(room, event, this.#me));
  }

  /** @internal */
  count(id: string, counts: ReadMark): void {
    const room = this.#rooms.get(id);
    const my = room?.my && withCounts(room.my, counts);
    if (room && my && my !== room.my) this.#change(room, { my });
  }

  /** @internal */
  prefer({ room: id, ...preferences }: Pushes['my_room']): void {
    const room = this.#rooms.get(id);
    if (!room?.my) return;
    const { notify: _, notify_all: _all, ...my } = room.my;
    this.#change(room, { my: { ...my, ...preferences } });
  }

  /** @internal */
  resize({ room: id, members }: Pushes['size']): void {
    const room = this.#rooms.get(id);
    if (room) this.#change(room, { members });
  }

  #change(room: Room, fields: Partial<Room>): void {
    this.#rooms.set(room.room, { ...room, ...fields });
    this.#onChange();
  }
}

/** The status of a list with these flags. */
export const statusOf = ({ stale, partial }: { stale?: boolean; partial?: boolean }): RoomListStatus =>
  partial ? 'partial' : stale ? 'stale' : 'current';

/** The known room, which is stale if and only if the response is. */
export function withStaleOf({ stale }: Room, { stale: _, ...known }: Room): Room {
  return stale ? { ...known, stale } : known;
}

/**
 * The room to keep when the server has sent one. A stale room replaces neither a known one with newer events, nor the
 * peer's name with the id that is shown while the peer's shard is unavailable.
 */
export function mergeRoom(known: Room | undefined, room: Room): Room {
  if (!room.stale || known === undefined) return room;
  if (room.last_seq < known.last_seq) return withStaleOf(room, known);
  return known.peer && room.peer?.display_name === known.peer.user ? { ...room, peer: known.peer } : room;
}

const standsInRoom = (event: Event) =>
  event.kind === 'message' && (event.thread === undefined || event.reply === event.thread);

/** The line that a list shows of a room: its newest message that does not stand only in a thread. */
export const lastInRoom = ({ last, last_in_room }: Room): Event | null =>
  last && standsInRoom(last) ? last : (last_in_room ?? null);

/** The room after an event that is newer than its `last_seq`. `me` is the user. */
export function applyToRoom(room: Room, event: Event, me: string): Room {
  const { last_in_room: _, ...next } = afterEvent(room, event, me);
  if (event.kind === 'changed' && event.picture !== undefined) {
    delete next.picture_path;
    if (event.picture_path) next.picture_path = event.picture_path;
  }
  const before = lastInRoom(room);
  if (before?.kind !== 'message' || !next.last || standsInRoom(next.last)) return next;
  const line = applyToMessage(before, event, me);
  const hasExpired = event.kind === 'expired' && line.seq < event.before;
  return standsInRoom(line) && !hasExpired ? { ...next, last_in_room: line } : next;
}

function afterEvent(room: Room, event: Event, me: string): Room {
  const last = room.last?.kind === 'message' ? applyToMessage(room.last, event, me) : room.last;
  const next = { ...room, last_seq: event.seq, last };
  const { my } = room;
  switch (event.kind) {
    case 'message':
      return { ...next, last: event, ...(my && { my: withCounts(my, afterMessage(my, event, me)) }) };
    case 'changed':
      return { ...next, ...settingsIn(room, event) };
    case 'expired':
      return last !== null && last.seq < event.before ? { ...next, last: null } : next;
    case 'archived':
    case 'unarchived':
      return { ...next, archived: event.kind === 'archived' };
    case 'muted':
      return my && event.target === me ? { ...next, my: { ...my, muted_until_ms: event.until_ms } } : next;
    case 'unmuted': {
      if (!my || event.target !== me) return next;
      const { muted_until_ms: _, ...rest } = my;
      return { ...next, my: rest };
    }
    case 'named': {
      if (!my || event.target !== me) return next;
      const { nickname: _, ...rest } = my;
      return { ...next, my: event.now?.nickname ? { ...rest, nickname: event.now.name } : rest };
    }
    case 'role':
      if (my && event.target === me) return { ...next, my: { ...my, role: event.role } };
      // There is one owner: a new one makes the old one an admin.
      if (my?.role === 'owner' && event.role === 'owner') return { ...next, my: { ...my, role: 'admin' } };
      return next;
    default:
      return next;
  }
}

function settingsIn(room: Room, event: Changed): Partial<Room> {
  const { title, topic, picture, slow_mode_s, places_max, custom, frozen, signals, retention: own_retention } = event;
  const settings = { title, topic, picture, slow_mode_s, places_max, custom, frozen, signals, own_retention };
  const named = Object.entries(settings).filter(([, value]) => value !== undefined);
  return {
    ...Object.fromEntries(named),
    features: { ...room.features, ...event.features },
    rights: { ...room.rights, ...event.rights },
  };
}
