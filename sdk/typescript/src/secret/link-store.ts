// What a device keeps of a link. Its progress outlives the device's keys, which the new device replaces halfway. Its
// channel has the secrets, and ends with those keys.

import type { MadangError } from '../errors.js';
import { newId } from '../new-id.js';
import { refusal } from './errors.js';
import type { Changes, Records } from './records.js';
import type { CommitRequest } from './requests.js';
import type { SecretLink } from './types.js';

/** What this device does next, or the message that it waits for. link.ts has their order. */
export type Turn =
  | ('start' | 'welcome' | 'user' | 'adopt' | 'rooms' | 'export' | 'close' | 'over')
  | `link_${'commit' | 'nonce' | 'reveal' | 'confirm' | 'grant' | 'ask' | 'part' | 'done'}`;

export interface Progress {
  shown: SecretLink;
  turn: Turn;
  /** The role with which this device began. Absent if the other has named no rank, as 0.4.0, which takes no history. */
  side?: SecretLink['role'];
  /** Changes with each write. Absent before the first. */
  revision?: string;
  /** The key of this device. */
  own: string;
  beganMs: number;
  /** The room's log is read through this seq. */
  through: number;
  commitSeq: number;
  /** The person key that was handed over, and the nonce by which the new device is known under its next key. */
  granted?: { person: string; ticket: string };
  /** Where the next part of the history begins. */
  cursor: string | null;
  isDismissed?: boolean;
}

export interface Channel {
  group: string;
  /** The commit that makes the group, until the server has it. */
  commit?: CommitRequest;
  unsent: { cid: string; data: string; file?: string }[];
  /** How many messages this device has encrypted, and decrypted. */
  sent: number;
  received: number;
  nonce: string;
  rank?: number;
  /** Of the known device's nonce. */
  commitment?: string;
  /** The pieces of the grant so far. */
  grant: string;
}

/** `changes` are written together with it. */
export type Link = Progress & { channel: Channel | null; changes: Changes };

const PROGRESS = 'trust/link/';

export const linkCancelled = (why: string) => refusal('link_cancelled', why);

export const linkExpired = () =>
  refusal('link_expired', 'the link has taken too long: start again with both devices online');

export const linkBroken = (why: string) => refusal('link_broken', `somebody may have interfered with the link: ${why}`);

export const notAChat = () => refusal('conflict', 'this room only serves to link two devices');

export const requestOf = (id: string, role: SecretLink['role'], key: string | null): SecretLink => ({
  id,
  role,
  state: 'requested',
  key,
  code: null,
  signed: false,
  messages: 0,
});

export const hasEnded = ({ state }: SecretLink) => state === 'done' || state === 'failed';

export const failedBy = (shown: SecretLink, { name, message }: MadangError): SecretLink => ({
  ...shown,
  state: 'failed',
  code: null,
  error: { name, message },
});

/** Deletes its secrets. Its room is deleted next. */
export function endLink(link: Link, error: MadangError): void {
  if (!hasEnded(link.shown)) link.shown = failedBy(link.shown, error);
  link.turn = 'close';
  link.channel = null;
}

export class LinkStore {
  readonly #records: Records;

  constructor(records: Records) {
    this.#records = records;
  }

  async list(): Promise<Progress[]> {
    return (await this.#records.list<Progress>(PROGRESS)).map(([, progress]) => progress);
  }

  /** It takes the place of the links that are over. */
  async add(shown: SecretLink, own: string): Promise<void> {
    const over = (await this.list()).filter((each) => each.turn === 'over' && each.shown.id !== shown.id);
    const changes: Changes = over.map((each) => [PROGRESS + each.shown.id, null]);
    const turn = shown.role === 'new' ? 'welcome' : 'start';
    await this.save({
      shown,
      turn,
      own,
      beganMs: Date.now(),
      through: 0,
      commitSeq: 0,
      cursor: null,
      channel: null,
      changes,
    });
  }

  load(id: string): Promise<Link | undefined> {
    return this.#records.lock('link', async () => {
      const progress = await this.#records.get<Progress>(PROGRESS + id);
      return (
        progress && { ...progress, channel: (await this.#records.get<Channel>(`link/${id}`)) ?? null, changes: [] }
      );
    });
  }

  /** False, and nothing is written, if the link has changed since it was loaded. So the user never waits for a request. */
  save({ channel, changes, ...progress }: Link): Promise<boolean> {
    const { id } = progress.shown;
    return this.#records.lock('link', async () => {
      if ((await this.#records.get<Progress>(PROGRESS + id))?.revision !== progress.revision) return false;
      await this.#records.write([
        ...changes,
        [PROGRESS + id, { ...progress, revision: newId() }],
        [`link/${id}`, channel],
      ]);
      return true;
    });
  }

  /** Undefined if there is no such link. */
  async change(id: string, work: (link: Link) => void): Promise<Link | undefined> {
    for (;;) {
      const link = await this.load(id);
      if (link === undefined) return undefined;
      const before = JSON.stringify(link);
      work(link);
      // A write makes a step that is under way begin again.
      if (JSON.stringify(link) === before || (await this.save(link))) return link;
    }
  }
}
