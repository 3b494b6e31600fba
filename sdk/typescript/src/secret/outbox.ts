// The messages of one room that wait to be sent. All tabs send the first of them, and the same ciphertext. It leaves the
// outbox when the walk meets it in the log, or when the server has refused it for good.

import type { Sent } from '../api.js';
import { Deferred } from '../deferred.js';
import { MadangError } from '../errors.js';
import { erased } from './errors.js';
import { encrypt } from './mls.js';
import type { Payload } from './payload.js';
import { outboxKey, type RoomStore, sentKey } from './room-store.js';

export interface Sealed {
  data: string;
  /** The commit whose epoch it belongs to. */
  commitSeq: number;
}

export interface Unsent {
  order: number;
  payload: Payload;
  sealed?: Sealed;
}

const UNSENT_MAX = 1_000;
const FAILURES_MAX = 50;

export class Outbox {
  readonly #store: RoomStore;
  readonly #onFailure: (cid: string, error: MadangError) => void;
  /** The sends of this instance, by cid. */
  readonly #waiting = new Map<string, Deferred<Sent>>();

  /** `onFailure` is called for refused messages that no send of this instance waits for. */
  constructor(store: RoomStore, onFailure: (cid: string, error: MadangError) => void) {
    this.#store = store;
    this.#onFailure = onFailure;
  }

  get isAwaited(): boolean {
    return this.#waiting.size > 0;
  }

  /** Resolves once the message is stored. Its `result` is settled by `first` or `rejectAll`. */
  async add(payload: Payload): Promise<{ result: Promise<Sent> }> {
    const { cid } = payload;
    const sent = await this.#store.change(async (change) => {
      const known = await change.get<Sent>(sentKey(change.room, cid));
      const unsent = await this.#list();
      if (known !== undefined || unsent.some((each) => each.payload.cid === cid)) return known;
      if (unsent.length >= UNSENT_MAX) throw full();
      change.put(outboxKey(change.room, cid), { order: (unsent.at(-1)?.order ?? 0) + 1, payload } satisfies Unsent);
      change.state.failures = change.state.failures.filter(([failed]) => failed !== cid);
      return undefined;
    });
    if (sent !== undefined) return { result: Promise.resolve({ ...sent, dup: true }) };
    const waiting = this.#waiting.get(cid) ?? new Deferred<Sent>();
    this.#waiting.set(cid, waiting);
    return { result: waiting.promise };
  }

  /** The message whose turn it is. Settles the sends whose messages have left the outbox. */
  async first(): Promise<Payload | undefined> {
    const { room, records } = this.#store;
    const left = new Map(this.#waiting);
    const unsent = await this.#list();
    for (const { payload } of unsent) left.delete(payload.cid);
    for (const [cid, waiting] of left) {
      const sent = await records.get<Sent>(sentKey(room, cid));
      const failure = sent ? undefined : (await this.#store.state()).failures.find(([failed]) => failed === cid);
      this.#waiting.delete(cid);
      if (sent) waiting.resolve(sent);
      else waiting.reject(failure ? new MadangError(failure[1]) : erased());
    }
    return unsent[0]?.payload;
  }

  /**
   * The ciphertext to send, which is stored with the advanced MLS state. Null if the message is gone or the device is out.
   * It is encrypted again only when the walk has passed a newer commit: the old ciphertext can then never enter the log.
   */
  seal(cid: string): Promise<Sealed | null> {
    return this.#store.change(async (change) => {
      const key = outboxKey(change.room, cid);
      const unsent = await change.get<Unsent>(key);
      const before = await change.group();
      const { commitSeq } = change.state;
      if (unsent === undefined || before === null) return null;
      if (unsent.sealed?.commitSeq === commitSeq) return unsent.sealed;
      const { group, data } = await encrypt(before, JSON.stringify(unsent.payload));
      const sealed = { data, commitSeq };
      change.setGroup(group);
      change.state.encrypted += 1;
      change.put(key, { ...unsent, sealed });
      return sealed;
    });
  }

  /** For a message that the server has, and that the walk will not meet. */
  acknowledge(cid: string, sent: Sent): Promise<void> {
    return this.#store.change(async (change) => {
      if (await change.get(outboxKey(change.room, cid))) change.markSent(cid, sent);
    });
  }

  async refuse(cid: string, error: MadangError): Promise<void> {
    const wasUnsent = await this.#store.change(async (change) => {
      const key = outboxKey(change.room, cid);
      if ((await change.get(key)) === undefined) return false;
      change.put(key, null);
      change.state.failures = [...change.state.failures.slice(1 - FAILURES_MAX), [cid, error.fields]];
      return true;
    });
    if (wasUnsent) this.#reject(cid, error);
  }

  /** The user is not in the room. The caller deletes the records. */
  async refuseAll(error: MadangError): Promise<void> {
    for (const { payload } of await this.#list()) await this.refuse(payload.cid, error);
  }

  /** The messages stay in the outbox. */
  rejectAll(error: MadangError): void {
    for (const cid of this.#waiting.keys()) this.#reject(cid, error);
  }

  #reject(cid: string, error: MadangError): void {
    const waiting = this.#waiting.get(cid);
    this.#waiting.delete(cid);
    if (waiting) waiting.reject(error);
    else this.#onFailure(cid, error);
  }

  async #list(): Promise<Unsent[]> {
    const records = await this.#store.records.list<Unsent>(outboxKey(this.#store.room, ''));
    return records.map(([, unsent]) => unsent).sort((one, other) => one.order - other.order);
  }
}

const full = () =>
  new MadangError({
    name: 'outbox_full',
    message: `${UNSENT_MAX} messages wait to be sent to this secret room already`,
    temporary: true,
  });
