// The messages of one room that wait to be sent. All tabs send the first of them, and the same ciphertext. It leaves the
// outbox when the walk meets it in the log, or when the server has refused it for good.

import type { Sent } from '../api.js';
import { Deferred } from '../deferred.js';
import { fieldsOf, MadangError } from '../errors.js';
import { withAbsent } from './audience.js';
import { erased, refusal, temporaryError } from './errors.js';
import type { MessageRecord } from './messages.js';
import { encrypt, type Identity } from './mls.js';
import type { Payload } from './payload.js';
import { eventKey, outboxKey, type RoomChange, type RoomStore, sentKey } from './room-store.js';
import { fitted, stamped } from './stamp.js';
import { maySeal } from './warnings.js';

export interface Sealed {
  data: string;
  /** The commit whose epoch it belongs to. */
  commitSeq: number;
}

export interface Unsent {
  order: number;
  payload: Payload;
  about?: string;
  sealed?: Sealed;
  /** What the former device of this storage had sealed (former-device.ts). */
  former?: Sealed;
  /** It is not sent again. Its ciphertext may have arrived, so the words stay until its epoch is over. */
  isDiscarded?: boolean;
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
      const stored = await change.get<Unsent>(outboxKey(change.room, cid));
      const before = known ? await sentAs(change, known, payload) : stored?.payload;
      if (stored?.isDiscarded || (before && JSON.stringify(before) !== JSON.stringify(payload))) throw conflict();
      if (known !== undefined || stored !== undefined) return known;
      const unsent = await this.#list();
      if (unsent.length >= UNSENT_MAX) throw full();
      const { about } = await stamped(change, payload);
      change.put(outboxKey(change.room, cid), {
        order: (unsent.at(-1)?.order ?? 0) + 1,
        ...(about && { about }),
        payload,
      } satisfies Unsent);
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
   * It is `held` while the tree has a leaf that is not accepted.
   */
  seal(cid: string, me: Identity, dataBytesMax?: number): Promise<Sealed | 'held' | null> {
    return this.#store.change(async (change) => {
      const key = outboxKey(change.room, cid);
      const unsent = await change.get<Unsent>(key);
      const before = await change.group();
      const { commitSeq } = change.state;
      if (unsent === undefined || unsent.isDiscarded || before === null) return null;
      if (!(await maySeal(change, me))) return 'held';
      if (unsent.sealed?.commitSeq === commitSeq) return unsent.sealed;
      const plain = withAbsent(change.state, await stamped(change, unsent.payload, unsent.about), dataBytesMax);
      const { group, data } = await encrypt(before, JSON.stringify(fitted(plain, dataBytesMax)));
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
    const wasUnsent = await takeOut(this.#store, cid, error);
    if (wasUnsent) this.#reject(cid, error);
  }

  async discard(cid: string): Promise<void> {
    await discard(this.#store, cid);
    await this.first();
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
    const unsent = records.map(([, each]) => each).filter(({ isDiscarded }) => !isDiscarded);
    return unsent.sort((one, other) => one.order - other.order);
  }
}

/** False if the message was not waiting. */
function takeOut(store: RoomStore, cid: string, error: MadangError): Promise<boolean> {
  return store.change(async (change) => {
    const key = outboxKey(change.room, cid);
    const unsent = await change.get<Unsent>(key);
    if (unsent === undefined || unsent.isDiscarded) return false;
    change.put(key, error.name === 'discarded' && unsent.sealed ? { ...unsent, isDiscarded: true } : null);
    change.state.failures = [...change.state.failures.slice(1 - FAILURES_MAX), [cid, fieldsOf(error)]];
    return true;
  });
}

export const discard = (store: RoomStore, cid: string): Promise<boolean> =>
  takeOut(store, cid, refusal('discarded', 'the message was discarded'));

/** At a commit: no ciphertext from before it can enter the log any more. */
export async function dropDiscarded(change: RoomChange): Promise<void> {
  for (const [key, { isDiscarded }] of await change.list<Unsent>(outboxKey(change.room, '')))
    if (isDiscarded) change.put(key, null);
}

/** What was sent, as far as it is kept. Nothing remains of a deleted message, or of a text that an edit has replaced. */
async function sentAs(change: RoomChange, { seq }: Sent, again: Payload): Promise<Payload | undefined> {
  const record = await change.get<MessageRecord>(eventKey(change.room, seq));
  if (record?.words === undefined || again.type !== 'message') return undefined;
  return { type: 'message', cid: record.cid, ...record.words, ...(record.edited && { text: again.text }) };
}

const conflict = () => refusal('cid_conflict', 'field `cid`: this cid was used for another message');

const full = () => temporaryError('outbox_full', `${UNSENT_MAX} messages wait to be sent to this secret room already`);
