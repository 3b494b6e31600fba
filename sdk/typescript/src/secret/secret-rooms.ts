// Secret rooms for one client: follows its connection, makes its session a device, and offers the rooms of that device.

import type { Connected, Event, Operations, Page, ReadMark, Room, Sent } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { ConnectionState } from '../connection/connection.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { Deferred, unlessAborted } from '../deferred.js';
import { Emitter } from '../emitter.js';
import { closed, type MadangError } from '../errors.js';
import { erase, eraseKeys, knownDevice, openDevice, resetPersonKey, stockOf, wipe } from './device.js';
import { erased, errorOf, refusal } from './errors.js';
import { badField, checkSeq, editOf, messageOf, reactionOf } from './fields.js';
import { readToEnd } from './former-device.js';
import { KeptHistory } from './kept.js';
import { type Identity, newIdentity } from './mls.js';
import { discard } from './outbox.js';
import { pause } from './pause.js';
import { isUser, type Payload, parsePayload } from './payload.js';
import { adoptPersonKey, personOf, SINCE } from './person-key.js';
import { Records } from './records.js';
import { reveal } from './reveal.js';
import { checkWarnings } from './review.js';
import type { SecretRoom } from './room.js';
import { RoomStore } from './room-store.js';
import { RunningDevice } from './running-device.js';
import type { SecretStorage } from './storage.js';
import { download, upload } from './transfer.js';
import { forgetOwnKey, pinPeer } from './trust.js';
import type {
  SecretEvent,
  SecretFile,
  SecretLink,
  SecretReaction,
  SecretRoomsEvents,
  SecretRoomsOptions,
  SecretSendable,
  SecretStatus,
  SecretUploadOptions,
  SecretWarning,
} from './types.js';
import { isWiped } from './wipe.js';

/** One try finds its records gone, the next that the device is replaced, and the third has the new one. */
const DEVICE_TRIES = 3;

export class SecretRooms extends Emitter<SecretRoomsEvents> {
  /** The messages on this device. They outlive its keys, its sessions and the user's memberships. */
  readonly kept: KeptHistory;
  readonly #client: BaseClient;
  readonly #storage: SecretStorage;
  readonly #whenHeld: 'reject' | 'wait';
  readonly #onePersonKey: boolean;
  readonly #unsubscribe: (() => void)[];
  readonly #release: (() => Promise<void>) | undefined;
  #device: RunningDevice | undefined;
  /** The result of the newest look at the server's device. */
  #opened = new Deferred<RunningDevice>();
  #isOpening = true;
  /** Aborts when that look is overtaken, or its connection ends. */
  #look = new AbortController();
  #server: Connected | undefined;

  /** It follows the client's connection and pushes, also if the client is connected already. */
  constructor(client: BaseClient, { storage, whenHeld = 'reject', onePersonKey = false }: SecretRoomsOptions) {
    super();
    if (whenHeld !== 'reject' && whenHeld !== 'wait') throw badField('whenHeld', 'expected `reject` or `wait`');
    this.#whenHeld = whenHeld;
    this.#onePersonKey = onePersonKey;
    this.#client = client;
    this.#storage = storage;
    this.kept = new KeptHistory(client, storage, async (rooms) => {
      await this.#device?.checkHistoryNow(rooms);
      if (this.#device) this.#device.historyAdded(rooms);
      else for (const room of rooms) this.emit('history', { room });
    });
    this.#release = storage.hold?.();
    this.#unsubscribe = [
      client.on('state', (state) => this.#enter(state)),
      client.on('push', (push) => this.#device?.hear(push)),
      client.atLogOut(() => {
        this.#stop(erased());
        return eraseKeys(this.#records());
      }),
    ];
    if (client.state.state === 'online') this.#enter(client.state);
  }

  /** Resolves once the session is a device, so that others can write to it. It waits for the first connection. */
  async ready(): Promise<void> {
    await this.#opened.promise;
  }

  /** Creates a secret direct room or group. */
  async create(fields: Omit<Operations['create_room']['request'], 'secret'>): Promise<Room> {
    await this.ready();
    const room = await this.#client.call('create_room', { ...fields, secret: true });
    if (!room.secret) throw refusal('conflict', 'the server has made a plain room');
    if (fields.kind === 'direct' && fields.with) await this.expectDirect(room.room, fields.with);
    // The room exists, whatever happens to the connection now.
    await this.#in(room.room, (each) => each.resume()).catch(() => {});
    return room;
  }

  /**
   * Resolves once the message is in the log for good. It waits for a connection, and arrives once and in order. A
   * message that is stored is also sent after a reload or a crash. Up to 1,000 can wait for each room. A message can
   * have three quarters of `limits.text_bytes_max`, less about 250 bytes.
   *
   * While it is offline, it does not check a message's `reply` or the right to mention everybody. If a `cid` is used
   * again, it cannot compare the text with one that was edited or deleted since.
   */
  async send(room: string, message: string | SecretSendable): Promise<Sent> {
    return this.#send(room, messageOf(message));
  }

  /** Replaces the text of an own message. With a `cid` it can be repeated, and given up by `discard`. */
  async edit(room: string, seq: number, text: string, cid?: string): Promise<Sent> {
    return this.#send(room, editOf(seq, text, cid));
  }

  async react(room: string, seq: number, emoji: string, on = true): Promise<Sent> {
    return this.#send(room, reactionOf(seq, emoji, on));
  }

  /** Sends an own message again, for those who lack it. All present members can read it then, also newer ones. */
  async resend(room: string, seq: number): Promise<Sent> {
    checkSeq(seq);
    return this.#in(room, (each) => each.resend(seq));
  }

  /**
   * `mark_read` for a secret room. What this device could not decrypt stays unread, and its sender is told. The marker
   * passes such a message only for a later one that this device could decrypt.
   */
  async markRead(room: string, seq: number): Promise<ReadMark> {
    return this.#client.call('mark_read', { room, seq: await this.readThrough(room, seq) });
  }

  /** `markRead` without its last step: resolves with the seq that `mark_read` may be given. */
  async readThrough(room: string, seq: number): Promise<number> {
    checkSeq(seq);
    return this.#in(room, (each) => each.readThrough(seq));
  }

  /** Gives up an unsent message, also without a connection. A try that was made already may still arrive. */
  async discard(room: string, cid: string): Promise<void> {
    if (this.#device) await this.#in(room, (each) => each.discard(cid));
    else await discard(new RoomStore(this.#records(), room), cid);
  }

  /** Who has reacted to a message, oldest first. */
  async reactions(room: string, seq: number): Promise<SecretReaction[]> {
    return (await this.#in(room, (each) => each.message(seq)))?.reactions ?? [];
  }

  /**
   * Encrypts and uploads a file. A message then has the result as its `file`. You may add `width`, `height`,
   * `duration_ms` and `waveform` to the result, or set its `type` to `voice`.
   */
  async upload(room: string, file: Blob, options: SecretUploadOptions = {}): Promise<SecretFile> {
    if (typeof file?.arrayBuffer !== 'function') throw badField('file', 'expected a Blob');
    await unlessAborted(options.signal ?? new AbortController().signal, () => this.ready());
    if (this.#server && !this.#server.secret_rooms)
      throw refusal('switched_off', 'secret rooms are switched off on this server');
    if (!(await this.isSecret(room)) && !(await this.#client.call('room', { room })).secret)
      throw refusal('conflict', 'this room is not secret: use `client.upload`');
    return upload(this.#client, room, file, options);
  }

  /** Returns the decrypted file. Its type is `application/octet-stream` unless it is a raster picture or audio. */
  download(room: string, file: SecretFile): Promise<Blob> {
    return download(this.#client, room, file);
  }

  /** The same events of a secret room, with what this device can read of them. It first decrypts the log up to them. */
  async reveal(room: string, events: (Event | SecretEvent)[]): Promise<SecretEvent[]> {
    try {
      return await this.#in(room, (each) => each.reveal(events));
    } catch (thrown) {
      // The session cannot become a device.
      if (errorOf(thrown).name !== 'switched_off') throw thrown;
      return Promise.all(events.map((event) => reveal(null, room, event, this.#client.user)));
    }
  }

  async history(request: Operations['history']['request']): Promise<Omit<Page, 'events'> & { events: SecretEvent[] }> {
    const page = await this.#client.call('history', request);
    return { ...page, events: await this.reveal(request.room, page.events) };
  }

  status(room: string): Promise<SecretStatus> {
    return this.#in(room, (each) => each.status());
  }

  /**
   * Accepts the keys of the warnings that the user was shown, for all rooms. What has changed since stays a warning.
   * The accepted keys replace the former ones.
   */
  async accept(room: string, warnings: SecretWarning[]): Promise<void> {
    checkWarnings(warnings);
    const { me } = await (this.#device ?? this.#opened.promise);
    if (!me.isUnlinked) return this.#decide(room, (each) => each.accept(warnings));
    if (this.#onePersonKey || !warnings.some(({ user }) => user === me.user)) return;
    await this.#records().write([[SINCE, (await stockOf(this.#client)).person_since_ms ?? 0]]);
    await this.#rekey();
  }

  /** Accepts all warnings that the room has now. */
  async acknowledge(room: string): Promise<void> {
    await this.accept(room, (await this.status(room)).warnings);
  }

  /** Ends the warnings of the kind `wrote`, and deletes what they withhold. */
  dismiss(room: string): Promise<void> {
    return this.#in(room, (each) => each.dismiss());
  }

  /**
   * The user has compared this `safetyNumber` of `status.people` with its person. It confirms only that one. The
   * confirmation holds in all rooms, as `isCompared`. It fails with `conflict` if the number has changed.
   *
   * It also takes `status.safetyNumber`, which is of the whole room. Give that only after a comparison with each
   * member, since it confirms them all.
   */
  markCompared(room: string, safetyNumber: string): Promise<void> {
    return this.#decide(room, (each) => each.markCompared(safetyNumber));
  }

  /**
   * Pins a room that is shown as the direct room with this user, so that nothing in it is encrypted for a third one. It
   * fails with `conflict` if the room is known as another user's.
   */
  async expectDirect(room: string, peer: string): Promise<void> {
    if (!isUser(peer)) throw badField('peer', 'expected a user id');
    const pinned = await pinPeer(this.#records(), room, peer);
    if (pinned !== peer) throw refusal('conflict', `this is the direct room with ${pinned}, not with ${peer}`);
  }

  /** The public keys of this device and of its person. */
  async identity(): Promise<{ device: string; person: string }> {
    const { me } = await (this.#device ?? this.#opened.promise);
    return { device: me.key, person: personOf(me) };
  }

  /**
   * Starts over with a new person key. All contacts get a warning, and the other devices have to be linked again. An
   * unlinked device, or one with `onePersonKey`, needs a fresh proof.
   */
  async renewIdentity(): Promise<void> {
    const { user, isUnlinked } = (await this.#opened.promise).me;
    const sinceMs = await resetPersonKey(this.#client, isUnlinked || this.#onePersonKey ? 'needed' : 'optional');
    await forgetOwnKey(this.#records(), user);
    await adoptPersonKey(this.#records(), { ...(await newIdentity(user)), renewed_ms: Date.now() }, sinceMs);
    await this.#rekey();
  }

  /**
   * Asks the user's other devices to link with this one, whichever of them is new. The event `link` tells how it goes on.
   * Call this and `acceptLink` only at the user's wish: each try is a guess at the code for a hostile server.
   */
  requestLink(): Promise<SecretLink> {
    return this.#onDevice(({ links }) => links.request());
  }

  /** The requests of the user's other devices, and this device's links until they are dismissed or a new one begins. */
  links(): Promise<SecretLink[]> {
    return this.#onDevice(({ links }) => links.list());
  }

  /** Answers a request, so that both devices show a code. It gives nothing away yet. */
  acceptLink(id: string): Promise<void> {
    return this.#onDevice(({ links }) => links.accept(id));
  }

  /** The user has seen the same code on both devices. Once both have said so, the new one is signed. */
  confirmLink(id: string): Promise<void> {
    return this.#onDevice(({ links }) => links.confirm(id));
  }

  /** Declines a request, stops a link, or dismisses one that has ended. It does not take a signature back. */
  cancelLink(id: string): Promise<void> {
    return this.#onDevice(({ links }) => links.cancel(id));
  }

  /** Whether this device has ever been in the room as a secret one. A server cannot take that back. */
  async isSecret(room: string): Promise<boolean> {
    return (await this.#records().get(`secret/${room}`)) !== undefined;
  }

  /** Deletes the user's keys and messages from the storage, also after a logout. The next connect makes a new device. */
  erase(): Promise<void> {
    this.#stop(erased());
    return erase(this.#records());
  }

  /**
   * Stops for good. The storage stays as it is, and a later instance sends what is unsent. Once it resolves, another
   * process can use the folder.
   */
  async close(): Promise<void> {
    for (const end of this.#unsubscribe) end();
    this.#stop(closed());
    await this.#release?.();
  }

  #records(): Records {
    return new Records(this.#storage, this.#client.lastUser);
  }

  #decide(room: string, work: (room: SecretRoom) => Promise<void>): Promise<void> {
    return this.#in(room, async (each) => {
      await work(each);
      await this.#device?.trustChanged();
    });
  }

  /** After a change of the person key: replaces the device by one that this key has signed. */
  #rekey(): Promise<void> {
    this.#device?.stop(erased());
    this.#device = undefined;
    this.#renew();
    return this.ready();
  }

  /** The sender keeps what receivers will read. */
  #send(room: string, checked: Payload): Promise<Sent> {
    const payload = parsePayload(JSON.stringify(checked)) ?? checked;
    return this.#in(room, (each) => each.send(payload));
  }

  #in<Result>(room: string, work: (room: SecretRoom) => Promise<Result>): Promise<Result> {
    return this.#onDevice((device) => work(device.room(room)));
  }

  /** Work that a change of the device has cut short is done again by the new one. */
  async #onDevice<Result>(work: (device: RunningDevice) => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      const device = await (this.#device ?? this.#opened.promise);
      try {
        return await unlessAborted(device.signal, () => work(device));
      } catch (thrown) {
        if (errorOf(thrown).name !== 'erased' || tries === DEVICE_TRIES) throw thrown;
      }
    }
  }

  #enter(state: ConnectionState): void {
    this.#look.abort();
    if (state.state === 'connecting') this.#expect();
    if (state.state === 'online') {
      this.#server = state.server;
      this.#renew();
    }
    if (state.state !== 'closed') return;
    const [records, { name, code }] = [this.#records(), state.error];
    // Only a logout in another tab has no code. All else is the server's word, and leaves the keys to the next login.
    if (name === 'logged_out' && code === 0 && this.#device) eraseKeys(records, this.#device.me.key).catch(() => {});
    this.#stop(state.error);
    isWiped(this.#client, state.error)
      .then((wipes) => (wipes ? wipe(records) : undefined))
      .catch(() => {});
    this.#server = undefined;
  }

  /** Makes a new device unless the server knows the stored one. */
  #renew(): void {
    if (this.#server === undefined) return;
    const [client, records] = [this.#client, this.#records()];
    const onLost = () => this.emit('keys_lost', { user: client.lastUser });
    void this.#open((signal) => {
      const beforeEnd = (me: Identity) => readToEnd({ client, records, me, signal }, (one) => this.emit('event', one));
      return openDevice(client, records, client.lastUser, { onLost, beforeEnd, onePersonKey: this.#onePersonKey });
    });
  }

  /** Takes the device that another tab has made. To make one would erase that of a tab with another session, in turns. */
  #follow(): void {
    this.#device?.stop(erased());
    this.#device = undefined;
    // This instance may be the one that is making it.
    if (this.#isOpening) return;
    void this.#open(async () => {
      const me = await knownDevice(this.#client, this.#records());
      if (!me && !(await this.#records().get('trust/key'))) this.emit('keys_lost', { user: this.#client.lastUser });
      return me;
    });
  }

  async #open(find: (signal: AbortSignal) => Promise<Identity | undefined>): Promise<void> {
    this.#look.abort();
    this.#look = new AbortController();
    const { signal } = this.#look;
    this.#expect();
    for (let attempt = 0; !signal.aborted; attempt++) {
      try {
        const me = await find(signal);
        // The server may call these rooms plain by now.
        for (const [key] of this.#device ? [] : await this.#records().list('secret/'))
          this.#client.markSecret(key.slice('secret/'.length));
        if (signal.aborted) return;
        return me === undefined ? this.#stop(erased()) : this.#run(me, signal);
      } catch (thrown) {
        const error = errorOf(thrown);
        if (signal.aborted) return;
        const isFinal = !error.temporary || (error.name === 'storage_failed' && this.#device === undefined);
        if (isFinal) return this.#stop(error);
        await pause(error.retryAfterMs || reconnectDelayMs(attempt), signal);
      }
    }
  }

  #run(me: Identity, connection: AbortSignal): void {
    if (this.#device?.me.key !== me.key) {
      this.#device?.stop(erased());
      const device: RunningDevice = new RunningDevice(this.#client, this.#storage, me, {
        emit: (name, value) => this.emit(name, value),
        whenHeld: this.#whenHeld,
        onNoDevice: () => this.#renew(),
        onPersonKey: () => void this.#rekey().catch(() => {}),
        onLost: () => device === this.#device && this.#follow(),
      });
      this.#device = device;
    }
    this.#isOpening = false;
    this.#opened.resolve(this.#device);
    void this.#device.resume(connection);
  }

  #expect(): void {
    if (!this.#isOpening) this.#opened = new Deferred();
    this.#isOpening = true;
  }

  #stop(error: MadangError): void {
    this.#look.abort();
    this.#device?.stop(error);
    this.#device = undefined;
    this.#expect();
    this.#isOpening = false;
    this.#opened.reject(error);
  }
}
