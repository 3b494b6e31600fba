// Judges the leaves of a room's tree by what the device remembers of people. Any member can put a leaf into the tree, also
// by a restart, so adding one grants nothing: what counts is that nothing is encrypted while a leaf is not accepted.

import { type Device, listOf } from './devices.js';
import { refusal, temporaryError } from './errors.js';
import { type Group, type Identity, outdatedOf, signersOf } from './mls.js';
import { personOf } from './person-key.js';
import type { RoomChange, RoomState } from './room-store.js';
import { safetyNumber } from './safety-number.js';
import { changeTrust, readTrust, type Trust } from './trust.js';
import type { SecretPerson, SecretTrust, SecretWarning } from './types.js';

export type Leaf = Device & { person: string };

export const leafOf = ({ signers }: RoomState, { user, key }: Device): Leaf => ({
  user,
  key,
  person: signers?.[key] ?? key,
});

export const leavesOf = (state: RoomState): Leaf[] => listOf(state.roster).map((device) => leafOf(state, device));

/** Without those that the next commit removes. They are no reason to warn, and `maySeal` does not rely on that commit. */
const stayingLeaves = (state: RoomState): Leaf[] => leavesOf(state).filter(({ key }) => !state.ended?.includes(key));

const distinct = (texts: string[]) => [...new Set(texts)].sort();
const keysOf = (leaves: Leaf[]) => distinct(leaves.map(({ person }) => person));
const byUser = (leaves: Leaf[]): [string, Leaf[]][] =>
  distinct(leaves.map(({ user }) => user)).map((user) => [user, leaves.filter((leaf) => leaf.user === user)]);

/** Each side counts only its own key as its own. So a stranger makes the numbers differ, although both trees have him. */
function numberOf(leaves: Leaf[], me: Identity): Promise<string> {
  const all = byUser(leaves).map(([user, own]) => [user, keysOf(own)]);
  return safetyNumber(Object.fromEntries([...all, [me.user, [personOf(me)]]]));
}

/** One room, as one device trusts it. */
export class RoomTrust {
  readonly #trust: Trust;
  readonly #room: string;
  readonly #me: Identity;

  constructor(trust: Trust, room: string, me: Identity) {
    this.#trust = trust;
    this.#room = room;
    this.#me = me;
  }

  isAccepted(leaf: Leaf): boolean {
    return !this.#me.isUnlinked && !this.isOutsider(leaf.user) && this.#isKnown(leaf);
  }

  /** Whether the user is a third one in a direct room, whatever their keys. */
  isOutsider(user: string): boolean {
    return user !== this.#me.user && user !== (this.#trust.peers.get(this.#room) ?? user);
  }

  /** `writers` have left something that is withheld. */
  async status(state: RoomState, writers: Leaf[]): Promise<SecretTrust> {
    const me = this.#me;
    const leaves = me.isUnlinked ? [{ user: me.user, key: me.key, person: personOf(me) }] : stayingLeaves(state);
    const users = byUser(leaves);
    const holding = users.flatMap(([user, own]) => this.#warningOf(user, own) ?? []);
    const gone = writers.filter(
      (one) => !leaves.some(({ user, person }) => user === one.user && person === one.person),
    );
    const warnings = [...holding, ...byUser(gone).flatMap(([user, own]) => this.#warningOf(user, own, 'wrote') ?? [])];
    const isIn = state.revision !== null;
    const people: [string, SecretPerson][] = [];
    for (const [user, own] of users) {
      const devices = own.map((leaf) => ({ key: leaf.key, person: leaf.person, isAccepted: this.isAccepted(leaf) }));
      const isCompared = this.#wasCompared(user) && devices.every(({ isAccepted }) => isAccepted);
      const number = isIn && user !== me.user ? await numberOf(own, me) : null;
      people.push([user, { keys: keysOf(own), devices, isCompared, safetyNumber: number }]);
    }
    const others = people.filter(([user]) => user !== me.user);
    const unlinked = leaves.filter(({ user, person }) => user === me.user && person !== personOf(me));
    return {
      warnings,
      changed: distinct(warnings.map(({ user }) => user)),
      isHeld: holding.length > 0,
      isUnlinked: me.isUnlinked === true,
      safetyNumber: isIn ? await numberOf(leaves, me) : null,
      deviceNumber: isIn ? await safetyNumber(state.roster) : null,
      isCompared: others.length > 0 && unlinked.length === 0 && others.every(([, { isCompared }]) => isCompared),
      people: Object.fromEntries(people),
      unlinked: unlinked.map(({ key }) => key),
      outdated: distinct(
        leaves.filter(({ key }) => key !== me.key && state.outdated?.includes(key)).map(({ user }) => user),
      ),
    };
  }

  /** The keys replace the user's former ones, so that a key which was lost or stolen does not come back unseen. */
  accept({ user, keys, kind }: SecretWarning): void {
    if (kind === 'wrote' || this.isOutsider(user)) return;
    if (keys.every((key) => this.#isKnown({ user, key, person: key }))) return;
    this.#trust.people.set(user, { keys: keys.filter((key) => key !== personOf(this.#me)), isCompared: false });
  }

  #warningOf(user: string, leaves: Leaf[], given?: 'wrote'): SecretWarning | undefined {
    const devices = distinct(leaves.filter((leaf) => !this.isAccepted(leaf)).map(({ key }) => key));
    if (devices.length === 0) return undefined;
    const isAdded = user === this.#me.user || keysOf(leaves).length > 1 || leaves.some((leaf) => this.#isKnown(leaf));
    const kind = given ?? (this.isOutsider(user) ? 'outsider' : isAdded ? 'added' : 'replaced');
    return { user, kind, keys: keysOf(leaves), devices, wasCompared: this.#wasCompared(user) };
  }

  #isKnown({ user, key, person }: Leaf): boolean {
    if (user === this.#me.user && person === personOf(this.#me)) return true;
    // What was accepted under profile 1 is a device's key.
    return this.#trust.people.get(user)?.keys.some((each) => each === person || each === key) === true;
  }

  #wasCompared(user: string): boolean {
    return this.#trust.people.get(user)?.isCompared === true;
  }
}

/** One change may take a whole page of messages. */
const read = new WeakMap<RoomChange, Trust>();

export async function trustIn(change: RoomChange, me: Identity): Promise<RoomTrust> {
  const trust = read.get(change) ?? (await readTrust(change.records));
  read.set(change, trust);
  return new RoomTrust(trust, change.room, me);
}

/** Reads whose the leaves of `state.roster` are. The first sight of a user, in any room, accepts one key, or none of two. */
export async function meet(change: RoomChange, group: Group, me: Identity): Promise<void> {
  const { state, records } = change;
  read.delete(change);
  state.signers = await signersOf(group, state.signers);
  state.outdated = outdatedOf(group);
  // A path replaces the own leaf by one of this profile.
  if (state.outdated.includes(me.key)) state.pathMs = 0;
  await changeTrust(records, ({ people }) => {
    for (const [user, own] of byUser(leavesOf(state)))
      if (user !== me.user && !people.has(user))
        people.set(user, { keys: keysOf(own).length > 1 ? [] : keysOf(own), isCompared: false });
  });
}

export async function maySeal(change: RoomChange, me: Identity): Promise<boolean> {
  const trust = await trustIn(change, me);
  return !me.isUnlinked && leavesOf(change.state).every((leaf) => trust.isAccepted(leaf));
}

/** From now on exactly the keys of this number are accepted for its person: the server may have hidden others meanwhile. */
export async function markCompared({ state, records }: RoomChange, me: Identity, number: string): Promise<void> {
  const all = stayingLeaves(state);
  // Programs of 0.4.0 give the number of all, once it was compared with each member.
  const choices = [all, ...byUser(all.filter(({ user }) => user !== me.user)).map(([, own]) => own)];
  const compared = choices[(await Promise.all(choices.map((leaves) => numberOf(leaves, me)))).indexOf(number)];
  if (state.revision === null || !compared)
    throw refusal('conflict', 'no member has this safety number now: compare again');
  await changeTrust(records, ({ people }) => {
    for (const [user, own] of byUser(compared)) people.set(user, { keys: keysOf(own), isCompared: true });
    people.delete(me.user);
  });
}

export const notAccepted = (users: string[]) =>
  temporaryError(
    'not_accepted',
    `the message waits, because devices of ${users.join(', ')} are not accepted: see \`warnings\` in \`status\`, and call \`accept\` or \`discard\``,
  );
