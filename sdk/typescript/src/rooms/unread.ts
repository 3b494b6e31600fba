// Keeps the unread counts of rooms current: the server's newest numbers, with the messages that came after them.
// What no event can tell is asked for again (docs/guides/unread-counts.md).

import type { Event, ReadMark, Room } from '../api.js';
import type { Call } from '../connection/calls.js';
import { asMadangError } from '../errors.js';
import type { MessageEvent } from './messages.js';

type Counted = Pick<MessageEvent, 'seq' | 'user' | 'thread' | 'reply' | 'mentions' | 'live'> & { readsRoom: boolean };

/** Answers and pushes are overtaken by at most this many messages. */
const RECENT_MAX = 50;
/** A room is counted again after this time, once for a burst of changes. */
const RECOUNT_MS = 200;
/** The members of a large room spread their questions over so long for each member, up to a limit. */
const SPREAD_MS = 3;
const SPREAD_MAX_MS = 30_000;
const RETRY_MS = 3_000;
const ROOMS_PAGE = 100;

/** How far the room itself is read. Threads that the user follows may be behind. */
export const roomReadSeq = (mark: ReadMark): number => mark.room_read_seq ?? mark.read_seq;

const isOnlyInThread = ({ thread, reply }: Pick<Counted, 'thread' | 'reply'>) =>
  thread !== undefined && reply !== thread;

function countsIn({ read_seq, room_read_seq, unread, mentions = 0, unread_in_threads = 0, threads }: ReadMark) {
  return {
    read_seq,
    ...(room_read_seq !== undefined && room_read_seq > read_seq && { room_read_seq }),
    unread,
    mentions,
    unread_in_threads,
    ...(threads !== undefined && { threads }),
  };
}

/** A room's `my` with these markers and counts; the same object if it has them. */
export function withCounts<My extends ReadMark>(my: My, mark: ReadMark): My {
  const counts = countsIn(mark);
  if (JSON.stringify(countsIn(my)) === JSON.stringify(counts)) return my;
  const { room_read_seq: _, threads: __, ...rest } = my;
  return { ...rest, ...counts } as My;
}

/** The counts after a message that they do not include. */
export const afterMessage = (mark: ReadMark, event: MessageEvent, me: string): ReadMark =>
  event.imported ? mark : plus(mark, counted(event), me);

/**
 * Whether the sender has read the room up to this message. A forward is sent from elsewhere, and so are an import and what a
 * server sends in a member's name. With `keep_unread` the sender says that not all is read.
 */
export const readsRoom = (event: MessageEvent): boolean =>
  !(isOnlyInThread(event) || event.forward || event.server || event.keep_unread || event.imported || event.imported_id);

function counted(event: MessageEvent): Counted {
  const { seq, user, thread, reply, mentions, live } = event;
  return {
    seq,
    user,
    ...(thread !== undefined && { thread }),
    ...(reply !== undefined && { reply }),
    ...(mentions !== undefined && { mentions }),
    ...(live !== undefined && { live }),
    readsRoom: readsRoom(event),
  };
}

function plus(mark: ReadMark, message: Counted, me: string): ReadMark {
  if (message.seq <= roomReadSeq(mark)) return mark;
  if (message.user === me) return message.readsRoom ? onlyThreads(mark, message.seq) : mark;
  // It is news at its end, when the room is counted again.
  if (message.live === 'writing') return mark;
  const mention = message.mentions?.room || message.mentions?.users?.includes(me) ? 1 : 0;
  const more = (part: { unread: number; mentions: number }) => ({
    unread: part.unread + 1,
    mentions: part.mentions + mention,
  });
  if (!isOnlyInThread(message)) return { ...mark, ...more(mark) };
  const threads = mark.threads?.map((each) => (each.thread === message.thread ? { ...each, ...more(each) } : each));
  return { ...mark, ...more(mark), unread_in_threads: (mark.unread_in_threads ?? 0) + 1, ...(threads && { threads }) };
}

/** The room is read up to `seq`: only followed threads are left. */
function onlyThreads(mark: ReadMark, seq: number): ReadMark {
  const sum = (name: 'unread' | 'mentions') => (mark.threads ?? []).reduce((all, each) => all + each[name], 0);
  const unread = sum('unread');
  const read_seq = unread === 0 ? seq : mark.read_seq;
  return { ...mark, read_seq, room_read_seq: seq, unread, mentions: sum('mentions'), unread_in_threads: unread };
}

export interface UnreadCounterOptions {
  call: Call;
  me(): string;
  isBlocked(user: string): boolean;
  /** The current numbers of a room, after anything was heard of it. */
  onCounts(room: string, counts: ReadMark): void;
  /** A response was stale or partial, so the list of rooms must be read again. */
  onStale?(): void;
  /** A recount has met unread messages in a room that is not loaded. */
  onUnlisted?(room: string): void;
}

interface RoomCounter {
  counts: ReadMark;
  /** What the server told last. */
  told: ReadMark;
  members: number;
  /** Seqs of the newest event that was heard, and of the newest that may have changed older messages. */
  heard: number;
  changed: number;
  /** Seq of the newest end of somebody else's live message, which may be unread though it is before the marker. */
  ended: number;
  recent: Counted[];
  timer?: ReturnType<typeof setTimeout> | undefined;
}

/** @internal */
export class UnreadCounter {
  readonly #options: UnreadCounterOptions;
  readonly #rooms = new Map<string, RoomCounter>();
  /** Room that is not loaded yet → its newest event, which may have overtaken the answer. */
  readonly #early = new Map<string, number>();

  constructor(options: UnreadCounterOptions) {
    this.#options = options;
  }

  /** A room as the server has sent it. */
  loaded({ room: id, my, last_seq, members }: Room): void {
    if (my?.state !== 'joined') return this.forget(id);
    const told = { ...my, last_seq };
    const room = this.#rooms.get(id) ?? { counts: told, told, members, heard: 0, changed: 0, ended: 0, recent: [] };
    room.members = members;
    this.#rooms.set(id, room);
    this.marked(id, told);
    if ((this.#early.get(id) ?? 0) > last_seq) this.#recountSoon(id, room);
    this.#early.delete(id);
  }

  /** The push `read`, or the answer to an operation that changes markers, such as `mark_read`. */
  marked(id: string, mark: ReadMark): void {
    const room = this.#rooms.get(id);
    if (room === undefined) return;
    const { me } = this.#options;
    const { last_seq = 0 } = mark;
    if (!isOlder(mark, room.told)) {
      room.told = mark;
      room.counts = room.recent.filter(({ seq }) => seq > last_seq).reduce((all, one) => plus(all, one, me()), mark);
      const mayBeWrong = room.changed > last_seq && room.counts.unread > 0;
      if (mayBeWrong || room.ended > last_seq) this.#recountSoon(id, room);
    }
    this.#options.onCounts(id, room.counts);
  }

  heard(event: Event): void {
    const room = this.#rooms.get(event.room);
    if (room === undefined) return void this.#early.set(event.room, event.seq);
    if (event.seq <= room.heard) return;
    const me = this.#options.me();
    const isNew = event.seq > (room.told.last_seq ?? 0);
    room.heard = event.seq;
    if (event.kind === 'message' && !event.imported && !this.#options.isBlocked(event.user)) {
      const message = counted(event);
      room.recent = [...room.recent.slice(1 - RECENT_MAX), message];
      if (isNew) room.counts = plus(room.counts, message, me);
    }
    if (event.kind === 'edited' && event.live !== undefined && event.user !== me) {
      room.ended = event.seq;
      if (isNew) this.#recountSoon(event.room, room);
    }
    // What is deleted before the marker may be such a live message.
    const mayBeLive = event.kind === 'deleted' && room.ended > room.counts.read_seq;
    if (isNew && (mayBeLive || mayChange(room.counts, event, me))) {
      room.changed = event.seq;
      if (room.counts.unread > 0) this.#recountSoon(event.room, room);
    }
    this.#options.onCounts(event.room, room.counts);
  }

  /**
   * Counts the rooms again: all of them after a block, and after a break as many as it takes to be sure. Equal totals
   * alone prove nothing, since another device may have read one room and marked another as unread. They do if no
   * marker has changed unheard, or if the rooms that had unread messages are right as well.
   */
  async recountAll(when: 'always' | 'after a break'): Promise<void> {
    const { call, onStale, onUnlisted } = this.#options;
    const totals = when === 'always' ? null : await call('unread', {});
    // Totals that lack a shard prove nothing, whether they differ or not.
    if (totals?.stale) return onStale?.();
    const sum = (of: (room: RoomCounter) => number) => [...this.#rooms.values()].reduce((all, one) => all + of(one), 0);
    const differs = (name: 'unread' | 'mentions') =>
      totals !== null && totals[name] !== sum(({ counts }) => counts[name]);
    const hasAllMarkers = () =>
      totals !== null && (totals.read_version ?? 0) === sum(({ told }) => told.read_version ?? 0);
    const doubted = [...this.#rooms].filter(([, { counts }]) => totals === null || counts.unread > 0);
    const left = new Set(doubted.map(([id]) => id));
    let next: string | null | undefined;
    const isSure = () => !differs('unread') && !differs('mentions') && (left.size === 0 || hasAllMarkers());
    while (!isSure() && next !== null) {
      const page = await call('rooms', { limit: ROOMS_PAGE, ...(next && { next }) });
      for (const room of page.rooms) {
        left.delete(room.room);
        if (this.#rooms.has(room.room)) this.loaded(room);
        else if (room.my?.state === 'joined' && room.my.unread > 0) onUnlisted?.(room.room);
      }
      if (page.stale) onStale?.();
      next = page.next ?? null;
    }
  }

  /** Without a connection nothing is asked. `recountAll` makes up for it. */
  pause(): void {
    for (const room of this.#rooms.values()) {
      clearTimeout(room.timer);
      room.timer = undefined;
    }
  }

  /** One room, or all. */
  forget(id?: string): void {
    if (id === undefined) this.#early.clear();
    else this.#early.delete(id);
    for (const each of id === undefined ? this.#rooms.keys() : [id]) {
      clearTimeout(this.#rooms.get(each)?.timer);
      this.#rooms.delete(each);
    }
  }

  #recountSoon(id: string, room: RoomCounter, after_ms = RECOUNT_MS): void {
    const spread_ms = Math.random() * Math.min(room.members * SPREAD_MS, SPREAD_MAX_MS);
    room.timer ??= setTimeout(async () => {
      room.timer = undefined;
      try {
        const answer = await this.#options.call('room', { room: id }, { once: true });
        if (this.#rooms.get(id) === room) this.loaded(answer);
        if (answer.stale) this.#options.onStale?.();
      } catch (thrown) {
        const { name, temporary } = asMadangError(thrown);
        if (temporary && name !== 'offline' && this.#rooms.get(id) === room) this.#recountSoon(id, room, RETRY_MS);
      }
    }, after_ms + spread_ms);
  }
}

function isOlder(a: ReadMark, b: ReadMark): boolean {
  const difference = (name: 'last_seq' | 'read_version') => (a[name] ?? 0) - (b[name] ?? 0);
  // Without a version no marker has gone back.
  return (difference('last_seq') || difference('read_version') || (a.read_version ? 0 : a.read_seq - b.read_seq)) < 0;
}

/** Whether an event may change the counts in a way that only the server knows. */
function mayChange(counts: ReadMark, event: Event, me: string): boolean {
  switch (event.kind) {
    case 'deleted':
      return event.target > counts.read_seq;
    case 'edited':
      return (
        event.target > counts.read_seq &&
        (counts.mentions > 0 || Boolean(event.mentions?.room || event.mentions?.users?.includes(me)))
      );
    case 'expired':
      return true;
    default:
      return false;
  }
}
