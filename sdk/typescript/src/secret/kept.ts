// `SecretRooms.kept`: the history on this device. It needs neither a connection nor keys, but a client that has a user.

import type { BaseClient } from '../base-client.js';
import type { PageQuery } from '../rooms/log-window.js';
import { exportPart, importPart, parsePart } from './archive.js';
import { decryptArchive, encryptArchive } from './archive-file.js';
import { refusal } from './errors.js';
import { type Description, descriptionKey, forgetHistory, historyOf, isExpired, keptRooms } from './kept-room.js';
import type { MessageRecord } from './messages.js';
import { Records } from './records.js';
import { keptMessage } from './reveal.js';
import { RoomStore } from './room-store.js';
import type { SecretStorage } from './storage.js';
import type { KeptRoom, LoadedHistory, SecretMessage } from './types.js';

export type KeptQuery = Omit<PageQuery, 'thread' | 'limit'> & { limit?: number };

const PAGE = 50;
const PART_BYTES = 4 * 2 ** 20;

export class KeptHistory {
  readonly #client: BaseClient;
  readonly #storage: SecretStorage;
  readonly #onChange: (rooms: string[]) => Promise<void>;

  /** @internal */
  constructor(client: BaseClient, storage: SecretStorage, onChange: (rooms: string[]) => Promise<void>) {
    this.#client = client;
    this.#storage = storage;
    this.#onChange = onChange;
  }

  /** The rooms of which this device has messages, also those that the user has left. */
  async rooms(): Promise<KeptRoom[]> {
    const records = this.#records();
    const rooms: KeptRoom[] = [];
    for (const room of await keptRooms(records)) {
      const messages = (await unexpired(records, room)).filter(({ words }) => words).length;
      const description = await records.get<Description>(descriptionKey(room));
      if (messages > 0) rooms.push({ room, title: '', ...description, messages });
    }
    return rooms;
  }

  /** Like `history`, but only messages, and only those that this device has. */
  async page(query: KeptQuery): Promise<{ events: SecretMessage[]; more: boolean }> {
    const { room, before = Infinity, after, around, limit = PAGE } = query;
    const { user } = this.#client;
    const all = await unexpired(this.#records(), room, 'event');
    const below = (end: number) => all.filter(({ seq }) => seq < end).length;
    const end = around === undefined ? below(before) : Math.min(all.length, below(around) + Math.ceil(limit / 2));
    const from = after === undefined ? Math.max(0, end - limit) : below(after + 1);
    const to = after === undefined ? end : from + limit;
    const events = all.slice(from, to).map((record) => keptMessage(room, record, user));
    return { events, more: after === undefined ? from > 0 : to < all.length };
  }

  /** The messages that the server has lost by a restore, oldest first. Their seqs may belong to other events now. */
  async lost(room: string): Promise<SecretMessage[]> {
    const { user } = this.#client;
    const found = (await unexpired(this.#records(), room, 'aside')).filter(({ words }) => words);
    return found.map((record) => keptMessage(room, record, user)).sort((one, other) => one.at_ms - other.at_ms);
  }

  /** Deletes a room's messages from this device. They cannot be decrypted again. */
  async forget(room: string): Promise<void> {
    await forgetHistory(new RoomStore(this.#records(), room));
    await this.#onChange([room]);
  }

  /** All messages as a file, under a passphrase of at least 12 characters. Of attached files it has only the keys. */
  async save(passphrase: string): Promise<Blob> {
    const [{ user }, records] = [this.#client, this.#records()];
    let part = await exportPart(records, null, PART_BYTES);
    const parts = [part.data];
    while (part.next !== null) {
      part = await exportPart(records, part.next, PART_BYTES);
      parts.push(part.data);
    }
    return encryptArchive(user, parts, passphrase);
  }

  /**
   * Adds the messages of a file from `save`, and compares them with the rooms' logs: at once, or else at the next
   * connect. After `wrong_passphrase` (also for a damaged file), `wrong_user` or `bad_archive` it has added none.
   */
  async load(file: Blob, passphrase: string): Promise<LoadedHistory> {
    const [{ user }, records] = [this.#client, this.#records()];
    const parts = await decryptArchive(user, file, passphrase);
    const rooms = [...new Set(parts.flatMap((part) => parsePart(part).map(({ room }) => room)))];
    let messages = 0;
    try {
      for (const part of parts) messages += (await importPart(records, part)).messages;
    } finally {
      await this.#onChange(rooms);
    }
    return { rooms, messages };
  }

  /** Work that a logout overtakes writes no more: the user may have chosen to erase everything. */
  #records(): Records {
    const [{ user }, storage] = [this.#client, this.#storage];
    if (user === '') throw noUser();
    const untilLogOut: SecretStorage = {
      get: (key) => storage.get(key),
      list: (prefix) => storage.list(prefix),
      lock: (name, work) => storage.lock(name, work),
      write: (changes) => (this.#client.user === user ? storage.write(changes) : Promise.reject(noUser())),
    };
    return new Records(untilLogOut, user);
  }
}

/** What is too old by this device's clock is hidden, until the server confirms that it is to be deleted. */
async function unexpired(records: Records, room: string, place?: 'event' | 'aside'): Promise<MessageRecord[]> {
  const days = (await records.get<Description>(descriptionKey(room)))?.days;
  const found = await historyOf(records, room, place);
  return found.map(([, record]) => record).filter((record) => !isExpired(record, days, Date.now()));
}

const noUser = () => refusal('closed', 'the client has no user: log in, or call `connect` with `user`');
