// What a device keeps of one room. Each change takes the room's lock, reads what is stored, and is one atomic write: so
// tabs take turns, and a crash never separates the MLS state from what was decrypted or encrypted with it.

import type { Sent } from '../api.js';
import type { ErrorFields } from '../errors.js';
import { newId } from '../new-id.js';
import type { Audience } from './audience.js';
import type { Devices } from './devices.js';
import { outlivesKeys } from './lifetime.js';
import { type Group, loadGroup, saveGroup } from './mls.js';
import type { Records } from './records.js';
import type { CommitRequest } from './requests.js';

export interface PendingCommit {
  request: CommitRequest;
  /** It replaces this device's keys. */
  hasPath: boolean;
}

export interface RoomState {
  /** The walk has begun behind this seq. Null: the server has not yet said where to begin. */
  start: number | null;
  /** The log is walked through this seq. */
  through: number;
  /** The last commit seen. */
  commitSeq: number;
  /** `first_seq` of the membership that these records belong to, or 0. */
  firstSeq: number;
  /** Changes with the stored MLS state. Null: the device is out. */
  revision: string | null;
  /** It is out because of a bad commit, so nobody may be going to add it. */
  isFailed: boolean;
  /** An own commit that is not yet in the log. */
  pending: PendingCommit | null;
  /** The leaves of the last tree seen. */
  roster: Devices;
  /** Users who have left since the last commit. Their devices have deleted the group, even if they are back. */
  gone: string[];
  /** Open warnings that a client of profile 1 has stored. They are read once, by trust.ts. */
  changed: string[];
  /** The person key of each signed leaf of `roster`, by the device's key. */
  signers?: Record<string, string>;
  /** The keys of its leaves of profile 1, and of those that the server no longer lists. */
  outdated?: string[];
  ended?: string[];
  withoutDevice: string[];
  audience?: Audience;
  /** The room's reactions are switched off behind this seq. Null: they are on. */
  reactionsOffSeq: number | null;
  /** Own messages in this epoch. */
  encrypted: number;
  /** The cid last read from each device of the tree, by its key. */
  lastCids: Record<string, string>;
  /** When this device last got new keys in the tree, and when it last restarted the group. */
  pathMs: number;
  restartMs: number;
  /** The newest refused sends, for the tab that waits for one. */
  failures: [cid: string, error: ErrorFields][];
}

/** Kept when a room's other records go, so that the next commit shows whom it has added. */
export type Seen = Pick<RoomState, 'roster' | 'changed' | 'signers'>;

const seenOf = ({ start, roster, changed, signers }: RoomState): Seen | null =>
  start === null ? null : { roster, changed, ...(signers && { signers }) };

const newState = (): RoomState => ({
  start: null,
  through: 0,
  commitSeq: 0,
  firstSeq: 0,
  revision: null,
  isFailed: false,
  pending: null,
  roster: {},
  gone: [],
  changed: [],
  withoutDevice: [],
  reactionsOffSeq: null,
  encrypted: 0,
  lastCids: {},
  pathMs: 0,
  restartMs: 0,
  failures: [],
});

/** Decoding a large group takes tens of milliseconds. */
type Cache = { revision: string; group: Group } | null;

export const eventKey = (room: string, seq: number) => `log/${room}/event/${String(seq).padStart(16, '0')}`;
export const sentKey = (room: string, cid: string) => `log/${room}/sent/${cid}`;
export const outboxKey = (room: string, cid: string) => `outbox/${room}/${cid}`;

export class RoomStore {
  readonly room: string;
  readonly records: Records;
  #cache: Cache = null;

  constructor(records: Records, room: string) {
    this.records = records;
    this.room = room;
  }

  async state(): Promise<RoomState> {
    return (await this.records.get<RoomState>(`state/${this.room}`)) ?? newState();
  }

  /** Nothing is written if `work` throws. */
  change<Result>(work: (change: RoomChange) => Promise<Result> | Result): Promise<Result> {
    return this.records.lock(`room/${this.room}`, async () => {
      const before = JSON.stringify(await this.state());
      const change = new RoomChange(this, JSON.parse(before), this.#cache);
      const result = await work(change);
      this.#cache = await change.write(before);
      return result;
    });
  }

  /** The membership has ended. The history stays. */
  forget(): Promise<void> {
    const { room, records } = this;
    return records.lock(`room/${room}`, async () => {
      const prefixes = ['state', 'group', 'next', 'outbox', 'checked', 'delivery', 'log'].map(
        (kind) => `${kind}/${room}`,
      );
      const found = (await Promise.all(prefixes.map((prefix) => records.deletions(prefix)))).flat();
      // A wrong id may be the beginning of others.
      const changes = found.filter(([key]) => key.split('/')[1] === room && !outlivesKeys(key));
      if (changes.length > 0) await records.write(changes);
      this.#cache = null;
    });
  }
}

/** A change in the making. It reads its own writes. */
export class RoomChange {
  readonly room: string;
  readonly state: RoomState;
  readonly records: Records;
  readonly #writes = new Map<string, unknown>();
  #cache: Cache;
  #hasNewGroup = false;

  constructor({ room, records }: RoomStore, state: RoomState, cache: Cache) {
    this.room = room;
    this.state = state;
    this.records = records;
    this.#cache = cache;
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    return this.#writes.has(key) ? ((this.#writes.get(key) ?? undefined) as Value | undefined) : this.records.get(key);
  }

  async list<Value>(prefix: string): Promise<[string, Value][]> {
    const own = [...this.#writes].filter(([key]) => key.startsWith(prefix)) as [string, Value | null][];
    const all = new Map([...(await this.records.list<Value>(prefix)), ...own]);
    return [...all].filter((record): record is [string, Value] => record[1] !== null);
  }

  /** Null deletes. */
  put(key: string, value: unknown): void {
    this.#writes.set(key, value);
  }

  /** Null while the device is out. */
  async group(): Promise<Group | null> {
    const { revision } = this.state;
    if (revision === null) return null;
    if (this.#cache?.revision !== revision)
      this.#cache = { revision, group: loadGroup((await this.get<string>(`group/${this.room}`)) ?? '') };
    return this.#cache.group;
  }

  /** Null deletes the keys. */
  setGroup(group: Group | null): void {
    this.#cache = group && { revision: newId(), group };
    this.state.revision = this.#cache?.revision ?? null;
    this.#hasNewGroup = true;
  }

  setPending(pending: PendingCommit, next: Group): void {
    this.state.pending = pending;
    this.put(`next/${this.room}`, saveGroup(next));
  }

  async nextGroup(): Promise<Group> {
    return loadGroup((await this.get<string>(`next/${this.room}`)) ?? '');
  }

  dropPending(): void {
    if (this.state.pending !== null) this.put(`next/${this.room}`, null);
    this.state.pending = null;
  }

  /** An own send is in the log. */
  markSent(cid: string, sent: Sent): void {
    this.put(outboxKey(this.room, cid), null);
    this.put(sentKey(this.room, cid), sent);
  }

  /** `before` is the JSON of the state as it was read. */
  async write(before: string): Promise<Cache> {
    if (this.#hasNewGroup) this.put(`group/${this.room}`, this.#cache && saveGroup(this.#cache.group));
    if (JSON.stringify(this.state) !== before) this.put(`state/${this.room}`, this.state);
    const seen = seenOf(this.state);
    if (JSON.stringify(seen) !== JSON.stringify(seenOf(JSON.parse(before)))) this.put(`secret/${this.room}`, seen);
    if (this.#writes.size > 0) await this.records.write([...this.#writes]);
    return this.#cache;
  }
}
