// Secret rooms for one client: follows its connection, makes its session a device, and offers the rooms of that device.

import type { Connected, Event, Operations, Page, Room, Sent } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { ConnectionState } from '../connection/connection.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { Deferred, unlessAborted } from '../deferred.js';
import { Emitter } from '../emitter.js';
import { closed, MadangError } from '../errors.js';
import { erase, eraseIfEnded, knownDevice, openDevice } from './device.js';
import { erased, errorOf } from './errors.js';
import { badField, editOf, messageOf, reactionOf } from './fields.js';
import type { Identity } from './mls.js';
import { discard } from './outbox.js';
import { pause } from './pause.js';
import { type Payload, parsePayload } from './payload.js';
import { Records } from './records.js';
import { reveal } from './reveal.js';
import type { SecretRoom } from './room.js';
import { RoomStore } from './room-store.js';
import { RunningDevice } from './running-device.js';
import type { SecretStorage } from './storage.js';
import { download, upload } from './transfer.js';
import type {
  SecretEvent,
  SecretFile,
  SecretReaction,
  SecretRoomsEvents,
  SecretSendable,
  SecretStatus,
  SecretUploadOptions,
} from './types.js';

/** One try finds its records gone, the next that the device is replaced, and the third has the new one. */
const DEVICE_TRIES = 3;

export class SecretRooms extends Emitter<SecretRoomsEvents> {
  readonly #client: BaseClient;
  readonly #storage: SecretStorage;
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
  constructor(client: BaseClient, { storage }: { storage: SecretStorage }) {
    super();
    this.#client = client;
    this.#storage = storage;
    this.#release = storage.hold?.();
    this.#unsubscribe = [
      client.on('state', (state) => this.#enter(state)),
      client.on('push', (push) => this.#device?.hear(push)),
      client.atLogOut(() => this.erase()),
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
    if (!room.secret) throw new MadangError({ name: 'conflict', message: 'the server has made a plain room' });
    // The room exists, whatever happens to the connection now.
    await this.#in(room.room, (each) => each.resume()).catch(() => {});
    return room;
  }

  /** Resolves once the message is in the log for good. It waits for a connection, and arrives once and in order. */
  async send(room: string, message: string | SecretSendable): Promise<Sent> {
    return this.#send(room, messageOf(message));
  }

  /** Replaces the text of an own message. */
  async edit(room: string, seq: number, text: string): Promise<Sent> {
    return this.#send(room, editOf(seq, text));
  }

  async react(room: string, seq: number, emoji: string, on = true): Promise<Sent> {
    return this.#send(room, reactionOf(seq, emoji, on));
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

  /** Encrypts and uploads a file. A message then has the result as its `file`. */
  async upload(room: string, file: Blob, options: SecretUploadOptions = {}): Promise<SecretFile> {
    if (typeof file?.arrayBuffer !== 'function') throw badField('file', 'expected a Blob');
    await unlessAborted(options.signal ?? new AbortController().signal, () => this.ready());
    if (this.#server && !this.#server.secret_rooms)
      throw new MadangError({ name: 'switched_off', message: 'secret rooms are switched off on this server' });
    if (!(await this.isSecret(room)) && !(await this.#client.call('room', { room })).secret)
      throw new MadangError({ name: 'conflict', message: 'this room is not secret: use `client.upload`' });
    return upload(this.#client, room, file, options);
  }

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

  /** The user has seen whose devices have changed. */
  acknowledge(room: string): Promise<void> {
    return this.#in(room, (each) => each.acknowledge());
  }

  /** Whether this device has ever been in the room as a secret one. A server cannot take that back. */
  async isSecret(room: string): Promise<boolean> {
    return (await this.#records().get(`secret/${room}`)) !== undefined;
  }

  /** Deletes the user's keys and messages from the storage. The next connect makes a new device. */
  erase(): Promise<void> {
    this.#stop(erased());
    return erase(this.#records());
  }

  /** Stops for good. The storage stays as it is, and a later instance sends what is unsent. */
  async close(): Promise<void> {
    for (const end of this.#unsubscribe) end();
    this.#stop(closed());
    await this.#release?.();
  }

  #records(): Records {
    return new Records(this.#storage, this.#client.lastUser);
  }

  /** The sender keeps what receivers will read. */
  #send(room: string, checked: Payload): Promise<Sent> {
    const payload = parsePayload(JSON.stringify(checked)) ?? checked;
    return this.#in(room, (each) => each.send(payload));
  }

  /** Work that a change of the device has cut short is done again by the new one. */
  async #in<Result>(room: string, work: (room: SecretRoom) => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      const device = await (this.#device ?? this.#opened.promise);
      try {
        return await unlessAborted(device.signal, () => work(device.room(room)));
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
    this.#stop(state.error);
    // If that fails, the next login finds a device that is not its own, and erases it.
    eraseIfEnded(this.#records(), state.error, this.#server?.session).catch(() => {});
    this.#server = undefined;
  }

  /** Makes a new device unless the server knows the stored one. */
  #renew(): void {
    const server = this.#server;
    if (server !== undefined) void this.#open(() => openDevice(this.#client, this.#records(), server));
  }

  /** Takes the device that another tab has made. To make one would erase that of a tab with another session, in turns. */
  #follow(): void {
    this.#device?.stop(erased());
    this.#device = undefined;
    // This instance may be the one that is making it.
    if (!this.#isOpening) void this.#open(() => knownDevice(this.#client, this.#records()));
  }

  async #open(find: () => Promise<Identity | undefined>): Promise<void> {
    this.#look.abort();
    this.#look = new AbortController();
    const { signal } = this.#look;
    this.#expect();
    for (let attempt = 0; !signal.aborted; attempt++) {
      try {
        const me = await find();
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
    if (this.#device?.key !== me.key) {
      this.#device?.stop(erased());
      const device: RunningDevice = new RunningDevice(this.#client, this.#storage, me, {
        emit: (name, value) => this.emit(name, value),
        onNoDevice: () => this.#renew(),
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
