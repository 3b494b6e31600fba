// One device's view of the storage. All keys begin with the user id and a slash:
//
//   device                    the device's public key: the guard of every write
//   identity                  its private key
//   package/REF, publication  key packages with their private keys, and a batch that is on its way
//   joined/REF/HASH           the groups that were entered by a last resort
//   secret/ROOM               `Seen`: the room is secret. It outlives the membership and the device
//   state/ROOM                `RoomState`
//   group/ROOM, next/ROOM     the MLS state, and that after an own commit which is on its way
//   outbox/ROOM/CID           what waits to be sent
//   delivery/ROOM/…           own messages that somebody lacks, and what this device could not read
//   log/ROOM/event/SEQ        what was decrypted
//   log/ROOM/aside/SEQ/…      messages that a restore has taken out of the log
//   log/ROOM/early/SEQ/…      edits and reactions of a message that an archive may still bring
//   log/ROOM/sent/CID         the results of own sends
//   kept/ROOM, checked/ROOM   its title and retention, and how far its history is compared with the log
//   trust/link/ID, link/ID    the progress of a link with another device of the user, and its secrets
//
// lifetime.ts says which of them outlive the device.

import type { BaseClient } from '../base-client.js';
import { erased, errorOf, storageFailed } from './errors.js';
import type { Identity } from './mls.js';
import type { SecretStorage } from './storage.js';

export type Changes = [string, unknown][];

/** What all rooms of a device share. */
export interface DeviceContext {
  client: BaseClient;
  me: Identity;
  records: Records;
  /** Aborts when this device stops. */
  signal: AbortSignal;
}

export interface Guard {
  key: string;
  signal: AbortSignal;
  /** Another tab has erased the device, or replaced it. */
  onLost(): void;
}

export class Records {
  readonly #storage: SecretStorage;
  readonly #prefix: string;
  readonly #guard: Guard | undefined;

  /** Without a guard it is for making and erasing devices. */
  constructor(storage: SecretStorage, user: string, guard?: Guard) {
    this.#storage = storage;
    this.#prefix = `${user}/`;
    this.#guard = guard;
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    this.#guard?.signal.throwIfAborted();
    return ((await this.#storage.get(this.#prefix + key).catch(fail)) ?? undefined) as Value | undefined;
  }

  async list<Value>(prefix: string): Promise<[string, Value][]> {
    this.#guard?.signal.throwIfAborted();
    const found = await this.#storage.list(this.#prefix + prefix).catch(fail);
    return found.map(([key, value]) => [key.slice(this.#prefix.length), value as Value]);
  }

  /** The changes that delete all records with this prefix. */
  async deletions(prefix: string): Promise<Changes> {
    return (await this.list(prefix)).map(([key]) => [key, null]);
  }

  async write(changes: Changes): Promise<void> {
    const guard = this.#guard;
    guard?.signal.throwIfAborted();
    const prefixed: Changes = changes.map(([key, value]) => [this.#prefix + key, value]);
    try {
      await this.#storage.write(prefixed, guard && [`${this.#prefix}device`, guard.key]);
    } catch (thrown) {
      if (guard === undefined || (await this.get('device')) === guard.key) return fail(thrown);
      guard.onLost();
      throw erased();
    }
  }

  lock<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    return this.#storage.lock(this.#prefix + name, work);
  }
}

function fail(thrown: unknown): never {
  throw errorOf(thrown).name === 'storage_in_use' ? thrown : storageFailed(thrown);
}
