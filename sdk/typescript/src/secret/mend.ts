// Brings a room's MLS group in line with its members' devices, by a commit or a restart.

import type { SecretRoomState } from '../api.js';
import { newId } from '../new-id.js';
import { isRestartDue } from './audience.js';
import { leave } from './commits.js';
import { beyond, type Device, devicesOf, has, listOf, nameOf } from './devices.js';
import { errorOf, refusal } from './errors.js';
import { type Claimed, InvalidMls, makeCommit, newGroup, rosterOf, usable } from './mls.js';
import type { DeviceContext } from './records.js';
import type { RoomState, RoomStore } from './room-store.js';

/**
 * - `settled`: nothing is left to do before a send
 * - `open`: something is left that holds no send back. Without a send, look again after `waitMs`, if there is one
 * - `wait`: look again after `waitMs`, or when the room changes
 */
export type Mended = { is: 'settled' } | { is: 'open'; waitMs: number | null } | { is: 'wait'; waitMs: number };

const CLAIM_MAX = 200;
/** A send does not depend on a claim that fails so. */
const NO_CLAIM = ['rate_limited', 'unavailable', 'timeout'];
/** For the devices of a new member, and for another member to add this device. */
const PATIENCE_MS = 5_000;
/** For others' turns, before a message goes without the adds. A turn lasts 10 s. */
const TURNS_MS = 15_000;
const SPREAD_MS_PER_DEVICE = 50;
const SPREAD_MS_MIN = 200;
/** For a device without a good key package, and between two restarts that no send waits for. */
const REST_MS = 600_000;
const EPOCH_MESSAGES_MAX = 500;
const PATH_MS = 7 * 24 * 3_600_000;

const wait = (waitMs: number): Mended => ({ is: 'wait', waitMs });

/** Whether the device replaces its keys before its next message. */
export const isPathDue = ({ encrypted, pathMs }: RoomState) =>
  encrypted >= EPOCH_MESSAGES_MAX || Date.now() - pathMs >= PATH_MS;

export class Mender {
  readonly #device: DeviceContext;
  readonly #store: RoomStore;
  /** Device → until when it is not claimed. */
  readonly #skipped = new Map<string, number>();
  #pendingSinceMs: number | null = null;
  #spread: { commitSeq: number; untilMs: number } | null = null;
  #refusedAt: number | null = null;
  #out: { commitSeq: number; sinceMs: number } | null = null;

  constructor(device: DeviceContext, store: RoomStore) {
    this.#device = device;
    this.#store = store;
  }

  /** The users of whom a device has given no good key package. */
  get skippedUsers(): string[] {
    return [...this.#skipped.keys()].map((name) => name.slice(0, name.indexOf(' ')));
  }

  /** The server has called the epoch after this commit stale. */
  refused(commitSeq: number): void {
    this.#refusedAt = commitSeq;
  }

  /** Stores a pending commit if one is due. `sendMs` is how long a send has waited, or null without one. */
  async mend(view: SecretRoomState, sendMs: number | null): Promise<Mended> {
    if (this.#device.me.isUnlinked) return { is: 'open', waitMs: null };
    await this.#leaveWrongEpoch(view);
    const state = await this.#store.state();
    if (state.pending !== null) return wait(0);
    if (state.commitSeq !== view.commit_seq) return wait(SPREAD_MS_MIN);
    if (!has(view.devices, this.#device.me)) {
      if (sendMs === null) return { is: 'open', waitMs: null };
      throw refusal('no_device', 'the room does not know this device: connect again');
    }
    this.#pendingSinceMs = view.pending.length === 0 ? null : (this.#pendingSinceMs ?? Date.now());
    const pendingMs = (this.#pendingSinceMs ?? -Infinity) + PATIENCE_MS - Date.now();
    if (sendMs !== null && pendingMs > 0) return wait(pendingMs);
    for (const [name, untilMs] of this.#skipped) if (untilMs <= Date.now()) this.#skipped.delete(name);
    if (state.revision === null) return this.#restart(view, state, sendMs);
    const welcomed = sendMs !== null && isRestartDue(state) ? await this.#welcomeAll(view, state, sendMs) : undefined;
    return welcomed ?? this.#update(view, state, sendMs);
  }

  /** A restart by a device that is in. Undefined if the message has to go without it: who misses it will say so. */
  async #welcomeAll(view: SecretRoomState, state: RoomState, sendMs: number): Promise<Mended | undefined> {
    const asked = this.#claimable(beyond(view.devices, devicesOf([this.#device.me])));
    try {
      return await this.#commit(state, asked, await this.#claim(view, asked), 'all');
    } catch (thrown) {
      const { name, retryAfterMs } = errorOf(thrown);
      if (!NO_CLAIM.includes(name)) throw thrown;
      return name === 'rate_limited' && sendMs < TURNS_MS ? wait(retryAfterMs || PATIENCE_MS) : undefined;
    }
  }

  /** A welcome may lead into another epoch than the room's. No commit would ever mend that. */
  async #leaveWrongEpoch({ commit_seq }: SecretRoomState): Promise<void> {
    if (this.#refusedAt === commit_seq)
      await this.#store.change(
        (change) => change.state.commitSeq === commit_seq && leave(change, commit_seq, 'failed'),
      );
    this.#refusedAt = null;
  }

  async #restart(view: SecretRoomState, state: RoomState, sendMs: number | null): Promise<Mended> {
    const { me } = this.#device;
    const isBroken = state.isFailed || has(view.roster, me);
    const canBeAdded = !isBroken && listOf(view.roster).some((device) => has(view.devices, device));
    if (sendMs === null && !isBroken) return { is: 'open', waitMs: null };
    const waitMs =
      sendMs === null
        ? Math.max(state.restartMs + REST_MS - Date.now(), this.#spreadMs(view))
        : (canBeAdded ? PATIENCE_MS : 0) - Math.min(sendMs, this.#outMs(view));
    if (waitMs > 0) return wait(waitMs);
    const asked = this.#claimable(beyond(view.devices, devicesOf([me])));
    try {
      return await this.#commit(state, asked, await this.#claim(view, asked), 'all');
    } catch (thrown) {
      const error = errorOf(thrown);
      if (error.name !== 'rate_limited') throw error;
      return wait(error.retryAfterMs || PATIENCE_MS);
    }
  }

  async #update(view: SecretRoomState, state: RoomState, sendMs: number | null): Promise<Mended> {
    const { me } = this.#device;
    // Who is back is removed now, and added by the next commit.
    const isGone = ({ user }: Device) => user !== me.user && state.gone.includes(user);
    const remove = listOf(state.roster).filter((device) => !has(view.devices, device) || isGone(device));
    const missing = beyond(view.devices, state.roster);
    const asked = this.#claimable(missing);
    const mustCommit = remove.length > 0 || view.commit_needed || isPathDue(state);
    const isDue = sendMs === null ? remove.some((device) => has(view.devices, device)) : mustCommit;
    if (!isDue && asked.length === 0) {
      this.#spread = null;
      if (!mustCommit && missing.length === 0 && view.pending.length === 0) return { is: 'settled' };
      return { is: 'open', waitMs: missing.length > 0 ? REST_MS : null };
    }
    const spreadMs = sendMs === null ? this.#spreadMs(view) : 0;
    if (spreadMs > 0) return wait(spreadMs);
    let claimed: Claimed[];
    try {
      claimed = await this.#claim(view, asked);
    } catch (thrown) {
      const error = errorOf(thrown);
      if (!NO_CLAIM.includes(error.name)) throw error;
      const waitMs = error.retryAfterMs || PATIENCE_MS;
      if (error.name === 'rate_limited' && (sendMs ?? 0) < TURNS_MS) return wait(waitMs);
      return isDue ? this.#commit(state, [], [], remove, true) : { is: 'open', waitMs };
    }
    return this.#commit(state, asked, claimed, remove, isDue);
  }

  /** Each commit renews the patience: a restart of a large room takes several, and two senders would undo each other's. */
  #outMs({ commit_seq }: SecretRoomState): number {
    if (this.#out?.commitSeq !== commit_seq) this.#out = { commitSeq: commit_seq, sinceMs: Date.now() };
    return Date.now() - this.#out.sinceMs;
  }

  /** The rest of a random wait, so that not all devices of the room commit at once. */
  #spreadMs({ commit_seq, devices }: SecretRoomState): number {
    if (this.#spread?.commitSeq !== commit_seq) {
      const spreadMs = Math.max(SPREAD_MS_MIN, SPREAD_MS_PER_DEVICE * listOf(devices).length);
      this.#spread = { commitSeq: commit_seq, untilMs: Date.now() + Math.random() * spreadMs };
    }
    return this.#spread.untilMs - Date.now();
  }

  #claimable(devices: Device[]): Device[] {
    return devices.filter((device) => !this.#skipped.has(nameOf(device))).slice(0, CLAIM_MAX);
  }

  async #claim(view: SecretRoomState, asked: Device[]): Promise<Claimed[]> {
    if (asked.length === 0) return [];
    const devices = devicesOf(asked);
    const request = { room: this.#store.room, previous: view.commit_seq, devices };
    const { packages } = await this.#device.client.call('claim_key_packages', request, { once: true });
    return packages.filter((claimed) => has(devices, claimed));
  }

  /** To remove `all` is a restart. Unless `isDue`, a normal commit is made only if it adds somebody. */
  async #commit(
    seen: RoomState,
    asked: Device[],
    claimed: Claimed[],
    remove: Device[] | 'all',
    isDue = true,
  ): Promise<Mended> {
    await this.#store.change(async (change) => {
      const { state } = change;
      const isSame = state.commitSeq === seen.commitSeq && (state.revision === null) === (seen.revision === null);
      if (!isSame || state.start === null || state.pending !== null) return;
      const present = remove === 'all' ? null : await change.group();
      const { group, id } = present ? { group: present, id: null } : await newGroup(this.#device.me, change.room);
      const add = await usable(group, claimed);
      for (const device of beyond(devicesOf(asked), devicesOf(add)))
        this.#skipped.set(nameOf(device), Date.now() + REST_MS);
      if (add.length === 0 && !isDue) return;
      const made = await makeCommit(group, add, remove === 'all' ? {} : devicesOf(remove)).catch((thrown: unknown) => {
        // A member has put a key into the tree to which nothing can be encrypted.
        if (id === null && thrown instanceof InvalidMls) return null;
        throw thrown;
      });
      if (made === null) return leave(change, state.commitSeq, 'failed');
      const { group: next, commit, welcome } = made;
      const request = {
        cid: newId(),
        previous: state.commitSeq,
        roster: rosterOf(next),
        ...(id === null ? { commit } : { group: id }),
        ...(welcome !== undefined && { welcome }),
      };
      change.setPending({ request, hasPath: id !== null || remove.length > 0 || add.length === 0 }, next);
    });
    return wait(0);
  }
}
