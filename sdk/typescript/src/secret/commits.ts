// Takes a commit of the log: adopts an own one, joins by its welcome, or processes it. A device that cannot follow is out.

import type { LoggedCommit } from '../api.js';
import { toBase64 } from './base64.js';
import type { StoredPackage } from './device.js';
import { areEqual, beyond, type Devices, devicesOf, has } from './devices.js';
import { applyCommit, type Group, type Identity, InvalidMls, join, rosterOf, saveGroup } from './mls.js';
import { eventKey, type RoomChange, type RoomState } from './room-store.js';
import type { OfKind } from './types.js';
import { meet } from './warnings.js';

export interface CommitRecord {
  seq: number;
  added: Devices;
  removed: Devices;
}

type Commit = OfKind<'commit'>;

export const isPending = ({ pending }: RoomState, event: Commit, me: Identity) =>
  event.user === me.user && event.cid === pending?.request.cid;

export async function adoptCommit(change: RoomChange, event: Commit, me: Identity): Promise<void> {
  if (change.state.pending?.hasPath) change.state.pathMs = Date.now();
  if (event.restart) change.state.restartMs = Date.now();
  await enter(change, event, await change.nextGroup(), me);
}

/** `body` is null if the commit has expired. */
export async function takeCommit(change: RoomChange, event: Commit, body: LoggedCommit | null, me: Identity) {
  if (body === null || !has(body.roster, me)) return leave(change, event.seq, 'dropped');
  try {
    const group = await (body.welcome ? joined(change, event, body.welcome, me) : processed(change, event, body));
    if (group !== null && areEqual(rosterOf(group), body.roster)) return await enter(change, event, group, me);
  } catch (thrown) {
    if (!(thrown instanceof InvalidMls)) throw thrown;
  }
  leave(change, event.seq, 'failed');
}

/** The device is out as of this commit. */
export function leave(change: RoomChange, commitSeq: number, why: 'dropped' | 'failed'): void {
  pass(change, commitSeq, null);
  change.state.isFailed = why === 'failed';
}

async function joined(change: RoomChange, event: Commit, welcome: string, me: Identity): Promise<Group | null> {
  const { group, by } = await joinOnce(change, welcome, me);
  change.state.pathMs = Date.now();
  return by === event.user ? group : null;
}

/** Joins, and uses the welcome up. */
export async function joinOnce(
  change: Pick<RoomChange, 'room' | 'get' | 'list' | 'put'>,
  welcome: string,
  me: Identity,
) {
  const own = (await change.list<StoredPackage>('package/')).map(([, each]) => each);
  const { group, used, by } = await join(me, change.room, welcome, own);
  if (own.find(({ ref }) => ref === used)?.kind === 'once') change.put(`package/${used}`, null);
  else {
    // A last resort opens the same welcome again, and the device would then use the keys of its messages twice.
    const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(saveGroup(group)));
    const key = `joined/${used}/${toBase64(new Uint8Array(hash))}`;
    if (await change.get(key)) throw new InvalidMls('the welcome was used before');
    change.put(key, true);
  }
  return { group, by };
}

async function processed(change: RoomChange, event: Commit, { commit }: LoggedCommit): Promise<Group | null> {
  const before = await change.group();
  if (before === null || commit === undefined || event.previous !== change.state.commitSeq) return null;
  const { group, by } = await applyCommit(before, commit);
  return by === event.user ? group : null;
}

async function enter(change: RoomChange, { seq, restart }: Commit, group: Group, me: Identity): Promise<void> {
  const { state } = change;
  const roster = rosterOf(group);
  const isFirst = Object.keys(state.roster).length === 0;
  const gained = isFirst && !restart ? [] : beyond(roster, state.roster);
  const isAdded = state.revision === null && !restart && !has(devicesOf(gained), me);
  const added = isAdded ? [me, ...gained] : gained;
  const removed = beyond(state.roster, roster);
  const record: CommitRecord = { seq, added: devicesOf(added), removed: devicesOf(removed) };
  change.put(eventKey(change.room, seq), record);
  state.roster = roster;
  await meet(change, group, me);
  const keys = new Set(Object.values(roster).flat());
  state.lastCids = Object.fromEntries(Object.entries(state.lastCids).filter(([key]) => keys.has(key)));
  state.isFailed = false;
  pass(change, seq, group);
}

function pass(change: RoomChange, commitSeq: number, group: Group | null): void {
  change.dropPending();
  change.setGroup(group);
  Object.assign(change.state, { commitSeq, gone: [], encrypted: 0 } satisfies Partial<RoomState>);
}
