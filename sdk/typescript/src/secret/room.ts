// One secret room of a device: a loop that mends the group and sends the outbox, beside the walk.

import type { Event, SecretRoomState, Sent } from '../api.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { unlessAborted } from '../deferred.js';
import type { MadangError } from '../errors.js';
import { admit } from './admit.js';
import { isRestartDue } from './audience.js';
import { Delivery, deliveryOf } from './delivery.js';
import { errorOf, isNoMember } from './errors.js';
import { settleFormerSend } from './former-device.js';
import { isSameMessage } from './kept-room.js';
import { isPathDue, Mender } from './mend.js';
import { deleteMessage, type MessageRecord } from './messages.js';
import { Outbox } from './outbox.js';
import { pause } from './pause.js';
import type { Payload } from './payload.js';
import type { DeviceContext } from './records.js';
import { postCommit } from './requests.js';
import { resend } from './resend.js';
import { reveal } from './reveal.js';
import { dismiss, review } from './review.js';
import { eventKey, type PendingCommit, RoomStore } from './room-store.js';
import { localLocks } from './storage.js';
import type { SecretEvent, SecretRoomsEvents, SecretStatus, SecretWarning } from './types.js';
import { leaverOf, Walk } from './walk.js';
import { markCompared, maySeal, notAccepted } from './warnings.js';

export interface RoomObserver {
  whenHeld: 'reject' | 'wait';
  emit<Name extends keyof SecretRoomsEvents>(name: Name, value: SecretRoomsEvents[Name]): void;
  /** A commit may have used a key package of this device. */
  onAdded(): void;
  /** The walk has got to the end of this room's log. */
  onCaughtUp(room: string): void;
  /** The room still does not know this device. */
  onNoDevice(): void;
}

/** The first message of the outbox. */
interface Attempt {
  payload: Payload;
  sinceMs: number;
  noDeviceMs?: number;
  heldMs?: number;
  /** The next mend looks whether a direct room has to be opened again. */
  mayBeClosed: boolean;
}

/** Failures in a row, after which sends reject. Waiting for a connection, a rate limit or an overload does not count. */
const FAILURES_MAX = 10;
const WAITS = new Set(['offline', 'overloaded', 'rate_limited', 'slow_mode']);
const NO_DEVICE_MS = 10_000;
const AGAIN_MS = 200;
/** A held send looks this often whether another tab has accepted. It rejects no sooner, so that a listener can accept. */
const HELD_MS = 2_000;
/** A new connection ends this wait. */
const OFFLINE_MS = 30_000;

export class SecretRoom {
  readonly #device: DeviceContext;
  readonly #observer: RoomObserver;
  readonly #store: RoomStore;
  readonly #walk: Walk;
  readonly #mender: Mender;
  readonly #outbox: Outbox;
  readonly #delivery: Delivery;
  /** Messages enter the outbox in the order of the calls, however long their checks take. */
  readonly #inTurn = localLocks();
  /** The group has to be compared with the room: because somebody said so, or because of an event after `#mendedSeq`. */
  #isDue = false;
  #changedSeq = 0;
  #mendedSeq = 0;
  #isSettled = false;
  /** The cids of sends since the last read of the log began. Pushes lag, and who has joined before must be able to read them. */
  readonly #newerThanLog = new Set<string>();
  #attempt: Attempt | undefined;
  /** Since when an errand has waited for a mend. */
  #errandMs: number | null = null;
  #failures = 0;
  #isRunning = false;
  #woken = new AbortController();
  #connected = new AbortController();
  #status = '';

  constructor(device: DeviceContext, room: string, observer: RoomObserver) {
    this.#device = device;
    this.#observer = observer;
    this.#store = new RoomStore(device.records, room);
    this.#walk = new Walk(device, this.#store, (events) => this.#walked(events));
    this.#mender = new Mender(device, this.#store);
    this.#delivery = new Delivery(device, this.#store, this.#walk, (commitSeq) => this.#mender.refused(commitSeq));
    this.#outbox = new Outbox(this.#store, (cid, error) => observer.emit('send_failed', { room, cid, error }));
  }

  /** Catches up with the server, and mends the group. */
  check(): void {
    this.#isDue = true;
    this.#wake();
  }

  /** After a connect. Resolves when the log is walked, or left to the loop. */
  async resume(): Promise<void> {
    this.#attempt = undefined;
    this.#failures = 0;
    this.#connected.abort();
    await this.#walk.catchUp().catch(() => {});
    this.check();
  }

  hear(event: Event): void {
    this.#walk.hear(event);
    this.reach(event.seq);
  }

  reach(seq: number): void {
    this.#walk.to(seq).catch(() => this.check());
  }

  async send(payload: Payload): Promise<Sent> {
    const { result } = await this.#inTurn('', async () => {
      await admit(this.#device, this.#store, this.#walk, payload);
      this.#newerThanLog.add(payload.cid);
      return this.#outbox.add(payload);
    });
    this.#wake();
    return unlessAborted(this.#device.signal, () => result);
  }

  async resend(seq: number): Promise<Sent> {
    return resend(this.#device, this.#store, seq, (payload) => this.send(payload)).finally(() =>
      this.#followDelivery(),
    );
  }

  async readThrough(seq: number): Promise<number> {
    await this.#walkTo(seq);
    return this.#delivery.readThrough(seq).finally(() => this.#followDelivery());
  }

  /** Own messages may have come or gone without an event. */
  historyChanged(): void {
    this.#delivery.historyChanged();
    this.check();
  }

  /** The user's read marker has moved, which may show that nothing was lost with their last device. */
  async markerMoved(user: string): Promise<void> {
    const state = await this.#store.state().catch(() => undefined);
    if (state?.audience?.unsure.includes(user)) this.historyChanged();
  }

  async discard(cid: string): Promise<void> {
    await this.#inTurn('', () => this.#outbox.discard(cid));
    this.#wake();
  }

  async reveal(events: Event[]): Promise<SecretEvent[]> {
    const { records, me } = this.#device;
    await this.#walkTo(events.reduce((end, { seq }) => Math.max(end, seq), 0));
    for (const event of events) {
      const deleted = event.kind === 'message' && event.deleted;
      const known = deleted && (await this.message(event.seq));
      if (deleted && known && !known.deleted && isSameMessage(known, event))
        await this.#store.change((change) => deleteMessage(change, event.seq, deleted));
    }
    return Promise.all(events.map((event) => reveal(records, this.#store.room, event, me.user)));
  }

  message(seq: number): Promise<MessageRecord | undefined> {
    return this.#device.records.get(eventKey(this.#store.room, seq));
  }

  async status(): Promise<SecretStatus> {
    await this.#walkTo(0);
    return this.#tellStatus();
  }

  /** Without warnings, it follows what was decided in another room. */
  async accept(warnings: SecretWarning[]): Promise<void> {
    await this.#tellStatus(warnings);
  }

  async dismiss(): Promise<void> {
    const { warnings } = await this.status();
    await this.#store.change((change) => dismiss(change, warnings));
    this.#observer.emit('history', { room: this.#store.room });
    await this.#tellStatus();
  }

  markCompared(number: string): Promise<void> {
    return this.#store.change((change) => markCompared(change, this.#device.me, number));
  }

  /** What is stored needs no connection. */
  async #walkTo(seq: number): Promise<void> {
    const { start, through } = await this.#store.state();
    if (start !== null && seq <= through) return;
    await this.#walk.to(seq).catch((thrown: unknown) => {
      this.check();
      if (!isNoMember(errorOf(thrown))) throw thrown;
    });
  }

  #walked(events: SecretEvent[]): void {
    const { me } = this.#device;
    for (const event of events) {
      if (['invited', 'joined', 'devices', 'commit'].includes(event.kind) || leaverOf(event))
        this.#changedSeq = event.seq;
      if (event.kind === 'commit' && (event.restart || event.added?.[me.user])) this.#observer.onAdded();
      this.#observer.emit('event', event);
    }
    if (this.#changedSeq > this.#mendedSeq || this.#outbox.isAwaited) this.#wake();
    this.#followDelivery();
  }

  #followDelivery(): void {
    const follow = async () => {
      const { lookSeq, errand, status } = await this.#delivery.due();
      const isNews = lookSeq > Math.max(this.#changedSeq, this.#mendedSeq);
      if (isNews) this.#changedSeq = lookSeq;
      if (errand || isNews) this.#wake();
      if (status) await this.#tellStatus();
    };
    follow().catch(() => this.#device.signal.aborted || this.#wake());
  }

  #wake(): void {
    this.#woken.abort();
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    const { signal } = this.#device;
    this.#isRunning = true;
    while (!signal.aborted) {
      this.#woken = new AbortController();
      this.#connected = new AbortController();
      const waitMs = await this.#step().catch((thrown: unknown) => this.#failed(errorOf(thrown)));
      if (waitMs === null && !this.#woken.signal.aborted) break;
      if (waitMs) await pause(waitMs, signal, this.#woken.signal);
    }
    this.#isRunning = false;
  }

  /** Resolves with the time until the next step, or null if none is due. */
  async #step(): Promise<number | null> {
    let attempt = await this.#nextAttempt();
    if (attempt && this.#newerThanLog.has(attempt.payload.cid) && this.#isSettled) return this.#readToEnd();
    const state = await this.#store.state();
    if (state.pending !== null) return this.#submit(state.pending);
    const isReady = this.#isSettled && state.revision !== null && !isPathDue(state) && !isRestartDue(state);
    if (this.#isDue || this.#changedSeq > this.#mendedSeq || (!isReady && (await this.#waitedMs(attempt)) !== null)) {
      this.#isDue = false;
      this.#isSettled = false;
      this.#newerThanLog.clear();
      const view = await this.#catchUp();
      if (view === null) return null;
      attempt = await this.#nextAttempt();
      if (attempt && (await this.#reopen(view, attempt))) return 0;
      await this.#delivery.look(view);
      const waitedMs = await this.#waitedMs(attempt);
      const mended = await this.#mender.mend(view, waitedMs);
      await this.#tellStatus();
      this.#isSettled = mended.is === 'settled';
      if (mended.is !== 'settled') {
        this.#isDue ||= mended.waitMs !== null;
        if (mended.is === 'wait' || waitedMs === null) return mended.waitMs;
      }
    }
    if (attempt && this.#newerThanLog.has(attempt.payload.cid)) return 0;
    if (attempt?.payload.type === 'message') await this.#delivery.passing(Infinity);
    const isSent = await this.#delivery.sendErrand(attempt ? 'reports' : 'all');
    if (attempt !== undefined && !isSent) return this.#send(attempt.payload);
    this.#errandMs = null;
    this.#failures = 0;
    return isSent ? 0 : null;
  }

  /** How long a message or an errand has waited. Null if there is none. */
  async #waitedMs(attempt: Attempt | undefined): Promise<number | null> {
    if (attempt) return Date.now() - attempt.sinceMs;
    this.#errandMs = (await this.#delivery.hasErrand()) ? (this.#errandMs ?? Date.now()) : null;
    return this.#errandMs === null ? null : Date.now() - this.#errandMs;
  }

  /** It costs less than `#catchUp`, whose response has all devices of the room. */
  async #readToEnd(): Promise<number> {
    this.#newerThanLog.clear();
    await this.#walk.to(Infinity).catch(() => this.check());
    return 0;
  }

  async #nextAttempt(): Promise<Attempt | undefined> {
    const payload = await this.#outbox.first();
    if (payload?.cid !== this.#attempt?.payload.cid) {
      this.#attempt = payload && { payload, sinceMs: Date.now(), mayBeClosed: true };
      this.#failures = 0;
    }
    return this.#attempt;
  }

  /** Null if the user is not in the room: its keys are deleted then. */
  async #catchUp(): Promise<SecretRoomState | null> {
    try {
      const view = await this.#walk.catchUp();
      this.#mendedSeq = view.last_seq;
      this.#observer.onCaughtUp(this.#store.room);
      return view;
    } catch (thrown) {
      const error = errorOf(thrown);
      // Without a code it is a proxy that says so.
      if (!isNoMember(error) || error.code === 0) throw error;
      this.#mendedSeq = this.#changedSeq;
      await this.#outbox.first();
      await this.#outbox.refuseAll(error);
      await this.#store.forget();
      return null;
    }
  }

  /** A message brings back the other user of a direct room, and this one needs keys before it is encrypted. */
  async #reopen({ devices }: SecretRoomState, attempt: Attempt): Promise<boolean> {
    if (!attempt.mayBeClosed || Object.keys(devices).length > 1) return false;
    const { client } = this.#device;
    const { kind, peer } = await client.call('room', { room: this.#store.room });
    if (kind === 'direct' && peer) await client.call('create_room', { kind, with: peer.user, secret: true });
    attempt.mayBeClosed = false;
    return kind === 'direct';
  }

  /** The same request is repeated until it has a final response. Its state is adopted only by the walk. */
  async #submit({ request }: PendingCommit): Promise<number> {
    const drop = (through = 0) =>
      this.#store.change((change) => {
        if (change.state.pending?.request.cid === request.cid && change.state.through >= through) change.dropPending();
      });
    this.#isDue = true;
    const { seq } = await postCommit(this.#device.client, this.#store.room, request).catch(async (thrown: unknown) => {
      const { temporary, name } = errorOf(thrown);
      if (!temporary) await drop();
      if (name === 'stale_epoch') this.#mender.refused(request.previous);
      throw thrown;
    });
    await this.#walk.to(seq);
    // It has expired, if the walk has passed it and it is still pending.
    await drop(seq);
    return (await this.#store.state()).through < seq ? AGAIN_MS : 0;
  }

  async #send(payload: Payload): Promise<number> {
    const { cid } = payload;
    if (this.#device.me.isUnlinked) return this.#hold(cid);
    await settleFormerSend(this.#device, this.#store, cid);
    const sealed = await this.#outbox.seal(cid, this.#device.me, this.#device.client.limits?.text_bytes_max);
    if (sealed === null) return 0;
    if (sealed === 'held') return this.#hold(cid);
    const about = payload.type === 'message' ? payload.file && { file: payload.file.file } : { target: payload.target };
    const request = { room: this.#store.room, cid, data: sealed.data, ...about };
    const sent = await this.#device.client.call('secret_send', request, { once: true }).catch((thrown: unknown) => {
      if (errorOf(thrown).name === 'stale_epoch') this.#mender.refused(sealed.commitSeq);
      throw thrown;
    });
    try {
      await this.#walk.to(sent.seq);
      if ((await this.#store.state()).through < sent.seq) return AGAIN_MS;
    } catch (thrown) {
      // The message was sent, even if the user was removed a moment later.
      if (!isNoMember(errorOf(thrown))) throw thrown;
      this.#isDue = true;
    }
    await this.#outbox.acknowledge(cid, sent);
    return 0;
  }

  /** Waits, without a request to the server, until the room changes or the message need not wait any more. */
  async #hold(cid: string): Promise<number> {
    const { me, signal } = this.#device;
    const attempt = this.#attempt;
    const { isHeld, changed } = await this.#tellStatus();
    // Others may join meanwhile. And without a warning, the leaf is one that a commit has to remove.
    this.#isDue = true;
    if (!isHeld || attempt === undefined) return AGAIN_MS;
    attempt.heldMs ??= Date.now();
    while ((await this.#outbox.first())?.cid === cid && !(await this.#store.change((change) => maySeal(change, me)))) {
      const restMs = attempt.heldMs + HELD_MS - Date.now();
      if (this.#observer.whenHeld === 'reject' && restMs <= 0) this.#outbox.rejectAll(notAccepted(changed));
      if (this.#woken.signal.aborted) break;
      await pause(restMs > 0 ? restMs : HELD_MS, signal, this.#woken.signal);
    }
    attempt.sinceMs = Date.now();
    return 0;
  }

  /** Resolves when the next step may begin, or with null if there is no use in one. */
  async #failed(error: MadangError): Promise<number | null> {
    const { signal } = this.#device;
    const attempt = this.#attempt;
    if (signal.aborted) return null;
    this.#isDue ||= !this.#isSettled || !error.temporary;
    const isRace = error.name === 'stale_epoch' || error.name === 'commit_needed';
    if (!WAITS.has(error.name)) this.#failures += 1;
    let delayMs = error.retryAfterMs || reconnectDelayMs(this.#failures);
    if (error.temporary) {
      if (this.#device.client.state.state !== 'online') delayMs = OFFLINE_MS;
      if (this.#failures >= FAILURES_MAX) this.#outbox.rejectAll(error);
    } else if (isRace && this.#failures < 3 * FAILURES_MAX) {
      if (attempt) attempt.mayBeClosed = true;
      delayMs = Math.random() * AGAIN_MS * (this.#failures - 1);
    } else if (attempt === undefined) {
      // The user may have been removed, which the next step finds out.
      if (!isNoMember(error) || this.#failures > 1) return null;
    } else if (error.name !== 'no_device' || !this.#mayWaitForDevice(attempt)) {
      await this.#outbox.refuse(attempt.payload.cid, error).catch(() => pause(delayMs, signal));
      return 0;
    } else delayMs = AGAIN_MS;
    await pause(delayMs, signal, this.#connected.signal);
    return 0;
  }

  /** A room learns of a new device a moment after it was published. */
  #mayWaitForDevice(attempt: Attempt): boolean {
    attempt.noDeviceMs ??= Date.now();
    this.#failures = 0;
    if (Date.now() - attempt.noDeviceMs < NO_DEVICE_MS) return true;
    this.#observer.onNoDevice();
    return false;
  }

  async #tellStatus(accepted: SecretWarning[] = []): Promise<SecretStatus> {
    const { records, me } = this.#device;
    const { room } = this.#store;
    return this.#inTurn('status', async () => {
      const { events, trust, state, delivery } = await this.#store.change(async (change) => ({
        ...(await review(change, me, accepted)),
        state: change.state,
        delivery: await deliveryOf(change, this.#mender.skippedUsers),
      }));
      const revealed = await Promise.all(events.map((event) => reveal(records, room, event, me.user)));
      if (revealed.length > 0) this.#observer.emit('revealed', { room, events: revealed });
      const { revision, roster, withoutDevice } = state;
      const status: SecretStatus = { state: revision ? 'in' : 'waiting', roster, withoutDevice, ...trust, ...delivery };
      if (state.start === null || JSON.stringify(status) === this.#status) return status;
      if (this.#attempt?.heldMs !== undefined && !status.isHeld) this.#wake();
      this.#status = JSON.stringify(status);
      // An acceptance may have freed an errand.
      this.#followDelivery();
      this.#observer.emit('status', { room, status });
      return status;
    });
  }
}
