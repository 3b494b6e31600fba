// The key by which others know a person. It is the key pair of their first device, and signs the key of each later one.
// It outlives sessions, and linking hands it to another storage.

import { MadangError } from '../errors.js';
import { certify, type Identity, isCertified, type KeyPair, newIdentity } from './mls.js';
import type { Records } from './records.js';

const PERSON_KEY = 'trust/key';

export const personOf = ({ key, certificate }: Identity): string => certificate?.person ?? key;

/** Undefined in a storage that has never had a device. */
export async function personKey(records: Records): Promise<KeyPair | undefined> {
  const found = (await records.get<KeyPair>(PERSON_KEY)) ?? (await records.get<Identity>('identity'));
  return found && { key: found.key, privateKey: found.privateKey };
}

/** A device of 0.3.0 has its person key only as its identity, which may be deleted. */
export async function keepPersonKey(records: Records): Promise<void> {
  const person = !(await records.get(PERSON_KEY)) && (await personKey(records));
  if (person) await records.write([[PERSON_KEY, person]]);
}

/** It is signed, unless it is the first device of this storage. */
export async function newDevice(records: Records, user: string): Promise<Identity> {
  const device = await newIdentity(user);
  const person = await personKey(records);
  await records.write([[PERSON_KEY, person ?? { key: device.key, privateKey: device.privateKey }]]);
  return person ? { ...device, certificate: await certify(person, device) } : device;
}

/** If not, the device has to be replaced: its leaves and published packages name another person key. */
export async function isOfPerson(records: Records, me: Identity): Promise<boolean> {
  return (await personKey(records))?.key === personOf(me);
}

/** Takes the result of `personKey` on another device, or a new pair. */
export async function adoptPersonKey(records: Records, pair: unknown): Promise<void> {
  const { key, privateKey } = (pair ?? {}) as KeyPair;
  const probe = { user: '', key };
  const isPair = await certify({ key, privateKey }, probe)
    .then((certificate) => isCertified(probe, certificate))
    .catch(() => false);
  if (!isPair) throw new MadangError({ name: 'bad_request', message: 'the person key is no Ed25519 key pair' });
  await records.lock('device', () => records.write([[PERSON_KEY, { key, privateKey }]]));
}
