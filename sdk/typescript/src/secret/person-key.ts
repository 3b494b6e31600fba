// The key by which others know a person. It is the key pair of their first device, and signs the key of each later one.
// It outlives sessions, and linking hands it to another storage.

import { refusal } from './errors.js';
import { certify, type Identity, isCertified, type KeyPair, newIdentity } from './mls.js';
import type { Records } from './records.js';

const PERSON_KEY = 'trust/key';
/** The account's `person_since_ms` while this was its key. -1: it never was. Absent: 0. */
export const SINCE = 'trust/since';

export const personOf = ({ key, certificate }: Identity): string => certificate?.person ?? key;

/** `renewed_ms`: when it has replaced another, which no link may bring back. */
type PersonKey = KeyPair & { renewed_ms?: number };

const pairOf = ({ key, privateKey, renewed_ms }: PersonKey) => ({ key, privateKey, ...(renewed_ms && { renewed_ms }) });

/** Undefined in a storage that has never had a device. */
export async function personKey(records: Records): Promise<PersonKey | undefined> {
  const found = (await records.get<PersonKey>(PERSON_KEY)) ?? (await records.get<Identity>('identity'));
  return found && pairOf(found);
}

/** A device of 0.3.0 has its person key only as its identity, which may be deleted. */
export async function keepPersonKey(records: Records): Promise<void> {
  const person = !(await records.get(PERSON_KEY)) && (await personKey(records));
  if (person) await records.write([[PERSON_KEY, person]]);
}

/** The next device of this storage makes a new person key, which is the account's since `sinceMs`. */
export const forgetPersonKey = (records: Records, sinceMs: number): Promise<void> =>
  records.write(Object.entries({ [PERSON_KEY]: null, identity: null, [SINCE]: sinceMs }));

/** It is signed, unless it is the first device of this storage. */
export async function newDevice(records: Records, user: string): Promise<Identity> {
  const device = await newIdentity(user);
  const person = await personKey(records);
  await records.write([[PERSON_KEY, person ?? pairOf(device)]]);
  return person ? { ...device, certificate: await certify(person, device) } : device;
}

/** The server's word only keeps a device out. It deletes no key, and makes nobody accept one. */
export const isUnlinked = async (records: Records, sinceMs = -1) => sinceMs > ((await records.get<number>(SINCE)) ?? 0);

/** Takes the result of `personKey` on another device, or a new pair. */
export async function adoptPersonKey(records: Records, pair: unknown, sinceMs = 0): Promise<void> {
  const person = pairOf((pair ?? {}) as PersonKey);
  const probe = { user: '', key: person.key };
  const isPair = await certify(person, probe)
    .then((certificate) => isCertified(probe, certificate))
    .catch(() => false);
  if (!isPair) throw refusal('bad_request', 'the person key is no Ed25519 key pair');
  await records.lock('device', () => records.write(Object.entries({ [PERSON_KEY]: person, [SINCE]: sinceMs })));
}
