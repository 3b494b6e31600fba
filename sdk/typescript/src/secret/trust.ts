// What a device remembers of people, across all rooms: their accepted person keys, and whose each direct room is.
// The server's word adds to it only at first sight. Its lock may be taken under a room's, never the other way round.

import { refusal } from './errors.js';
import { isText } from './payload.js';
import type { Records } from './records.js';
import type { Seen } from './room-store.js';

export interface Person {
  keys: string[];
  isCompared: boolean;
}

export interface Trust {
  /** By user. The own entry has the unlinked devices that the user has accepted. */
  people: Map<string, Person>;
  /** The other user of each direct room. */
  peers: Map<string, string>;
}

export interface StoredTrust {
  people: [string, Person][];
  circles: [string, { peer?: string }][];
}

const TRUST = 'trust/people';

const circlesOf = (peers: Trust['peers']): StoredTrust['circles'] => [...peers].map(([room, peer]) => [room, { peer }]);
const storedOf = ({ people, peers }: Trust): StoredTrust => ({ people: [...people], circles: circlesOf(peers) });
const peersOf = (circles: StoredTrust['circles']) =>
  new Map(circles.flatMap(([room, { peer }]) => (peer ? [[room, peer]] : [])));

export async function readTrust(records: Records): Promise<Trust> {
  const stored = await records.get<StoredTrust>(TRUST);
  if (stored) return { people: new Map(stored.people), peers: peersOf(stored.circles) };
  const people = await peopleOfRosters(records);
  // Another room may have stored the record meanwhile, and then a roster that nobody has accepted.
  return (await records.get(TRUST)) ? readTrust(records) : { people, peers: new Map() };
}

export function changeTrust<Result>(records: Records, work: (trust: Trust) => Result): Promise<Result> {
  return records.lock('trust', async () => {
    const before = JSON.stringify(await records.get(TRUST));
    const trust = await readTrust(records);
    const result = work(trust);
    if (JSON.stringify(storedOf(trust)) !== before) await records.write([[TRUST, storedOf(trust)]]);
    return result;
  });
}

/** Resolves with the user to whom the direct room is pinned: the first that was ever named. */
export const pinPeer = (records: Records, room: string, named: string): Promise<string> =>
  changeTrust(records, ({ peers }) => peers.get(room) ?? (peers.set(room, named) && named));

/** Before the own person key changes, and with it every safety number. */
export const forgetOwnKey = (records: Records, me: string): Promise<void> =>
  changeTrust(records, ({ people }) => {
    people.delete(me);
    for (const person of people.values()) person.isCompared = false;
  });

export const exportTrust = async (records: Records): Promise<StoredTrust> => storedOf(await readTrust(records));

/** Takes the result of `exportTrust` on a linked device. Its entries win, unless only this device has compared a person. */
export async function importTrust(records: Records, data: unknown): Promise<void> {
  const { people, circles } = (data ?? {}) as StoredTrust;
  const isValid =
    areEntries(
      people,
      (one) => Array.isArray(one.keys) && one.keys.every(isText) && typeof one.isCompared === 'boolean',
    ) && areEntries(circles, ({ peer = '' }) => isText(peer));
  if (!isValid) throw refusal('bad_request', 'the list of known people is malformed');
  await changeTrust(records, (trust) => {
    for (const [user, person] of people)
      if (person.isCompared || !trust.people.get(user)?.isCompared) trust.people.set(user, person);
    for (const [room, peer] of peersOf(circles)) trust.peers.set(room, peer);
  });
}

const areEntries = <Value>(list: [string, Value][], isValue: (value: Value) => boolean) =>
  Array.isArray(list) &&
  list.every((entry) => Array.isArray(entry) && isText(entry[0]) && entry[1] && isValue(entry[1]));

/** A storage of profile 1 knows devices by room. They count as accepted, unless their warning is still open. */
async function peopleOfRosters(records: Records): Promise<Trust['people']> {
  const people: Trust['people'] = new Map();
  for (const [, { roster = {}, changed = [] }] of await records.list<Partial<Seen>>('secret/'))
    for (const [user, seen] of Object.entries(roster)) {
      const keys = new Set([...(people.get(user)?.keys ?? []), ...(changed.includes(user) ? [] : seen)]);
      people.set(user, { keys: [...keys], isCompared: false });
    }
  return people;
}
