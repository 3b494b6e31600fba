// Makes a session a device, keeps its stock of key packages, and erases it. The server is called under the device's
// lock, so that two tabs make one device. These calls do not wait for a connection.

import type { Operations, OwnSecretDevice } from '../api.js';
import type { BaseClient } from '../base-client.js';
import { outlivesKeys, outlivesWipe } from './lifetime.js';
import { type Identity, newPackage, type OwnPackage } from './mls.js';
import type { Unsent } from './outbox.js';
import { forgetPersonKey, isUnlinked, keepPersonKey, newDevice, personKey, personOf, SINCE } from './person-key.js';
import type { Changes, DeviceContext, Records } from './records.js';
import { current, ONCE } from './requests.js';

type Publication = Operations['publish_key_packages']['request'];

export type StoredPackage = OwnPackage & { kind: 'once' | 'last_resort'; batch: number; atMs: number };

const STOCK = 32;
const STOCK_MIN = 16;
const LAST_RESORT_MS = 7 * 24 * 3_600_000;
/** Private keys that wait for a welcome. */
const KEPT = { once: 256, last_resort: 2 };

/** The stored device, if it is the one of this session. */
export const knownDevice = (client: BaseClient, records: Records) =>
  records.lock('device', async () => known(records, await stockOf(client)));

/**
 * The stored device. If it is not the one of this session, a new one takes its place, its history and its unsent messages.
 * `onLost` is called if the session was a device, of which the storage has nothing; `beforeEnd` with an ended device.
 */
export function openDevice(
  client: BaseClient,
  records: Records,
  user: string,
  { onePersonKey = false, onLost = () => {}, beforeEnd = async (_former: Identity) => {} } = {},
): Promise<Identity> {
  return records.lock('device', async () => {
    const stock = await stockOf(client);
    const stored = await known(records, stock);
    if (stored !== undefined) return stored;
    const isNew = (await personKey(records)) === undefined;
    if (isNew) await records.write([[SINCE, await firstSince(client, stock, onePersonKey)]]);
    else if (onePersonKey) await replaceUnusedKey(client, records, stock);
    // The page may send one of these again, which only the outbox tells from a new message.
    const outbox = await records.list<Unsent>('outbox/');
    const former = await records.get<Identity>('identity');
    if (former && former.key !== stock.key && former.key === (await records.get('device'))) await beforeEnd(former);
    const me = await newDevice(records, user);
    if (await isUnlinked(records, stock.person_since_ms)) me.isUnlinked = true;
    const { changes, publication } = await newBatch(me, stock.batch + 1, STOCK, true);
    // From here on the old device writes nothing.
    await records.write([['device', 'replaced']]);
    const old = (await records.deletions('')).filter(([key]) => !outlivesKeys(key));
    for (const [key, { sealed, ...unsent }] of outbox)
      if (!unsent.isDiscarded) changes.push([key, { ...unsent, ...(sealed && { former: sealed }) }]);
    await records.write([...new Map([...old, ...changes, ['identity', me], ['device', me.key]])]);
    if (isNew && stock.key !== undefined) onLost();
    await publish(client, records, publication);
    return me;
  });
}

/** Fills the stock if it is low, and replaces an old last resort. */
export function refill({ client, records, me }: DeviceContext): Promise<void> {
  return records.lock('device', async () => {
    let stock = await stockOf(client);
    if (stock.key !== me.key) return;
    const unfinished = await records.get<Publication>('publication');
    if (unfinished !== undefined) stock = await publish(client, records, unfinished);
    const stored = (await records.list<StoredPackage>('package/')).map(([, each]) => each);
    const isOld = !stored.some(({ kind, atMs }) => kind === 'last_resort' && Date.now() - atMs < LAST_RESORT_MS);
    if (stock.packages >= STOCK_MIN && !isOld) return;
    const count = Math.max(1, STOCK - stock.packages);
    const { changes, publication } = await newBatch(me, stock.batch + 1, count, isOld);
    const unused = [...oldest(stored, 'once', count), ...oldest(stored, 'last_resort', isOld ? 1 : 0)];
    for (const { ref } of unused)
      changes.push([`package/${ref}`, null], ...(await records.deletions(`joined/${ref}/`)));
    await records.write(changes);
    await publish(client, records, publication);
  });
}

export const erase = (records: Records) => records.lock('device', () => eraseBut(records, () => false));

/** With the `key` of a device, a later one stays. */
export const eraseKeys = (records: Records, key?: string) =>
  records.lock('device', async () => {
    if (key === undefined || key === (await records.get('device'))) await eraseBut(records, outlivesKeys);
  });

export const wipe = (records: Records) => records.lock('device', () => eraseBut(records, outlivesWipe));

async function eraseBut(records: Records, stays: (key: string) => boolean): Promise<void> {
  // A full disk must not keep the keys alive.
  if (stays('trust/key')) await keepPersonKey(records).catch(() => {});
  // First the guard, so that no tab adds a record between the listing and the deletion.
  await records.write([['device', null]]);
  await records.write((await records.deletions('')).filter(([key]) => !stays(key)));
}

export const stockOf = async (client: BaseClient) => current(await client.call('secret_device', {}, ONCE));

/** Resolves with the time of the account's next person key. If the proof is `optional`, a second key may result. */
export async function resetPersonKey(client: BaseClient, proof: 'needed' | 'optional'): Promise<number> {
  if ((await stockOf(client)).person_since_ms === undefined) return 0;
  await client.call('reset_person_key', {}, ONCE).catch((error: Error) => {
    if (proof === 'needed' || error.name !== 'reauthentication_required') throw error;
  });
  return (await stockOf(client)).person_since_ms ?? 0;
}

/** `SINCE` of an empty storage. Without another device and without a secret room, there is nothing to ask the user. */
async function firstSince(client: BaseClient, stock: OwnSecretDevice, onePersonKey: boolean): Promise<number> {
  if (stock.person_since_ms === undefined) return 0;
  const { sessions } = current(await client.call('sessions', {}, ONCE));
  if (sessions.some((each) => each.secret_key && !each.current)) return -1;
  if (!onePersonKey) return stock.person_since_ms;
  for await (const page of client.pages('rooms', {})) if (current(page).rooms.some(({ secret }) => secret)) return -1;
  return resetPersonKey(client, 'optional');
}

/**
 * Another login may have reset the person key while this storage was logged out. If the storage has never been in a secret
 * room, it begins like an empty one. Its former key is not used again, since the reset may have followed a theft.
 */
async function replaceUnusedKey(client: BaseClient, records: Records, stock: OwnSecretDevice): Promise<void> {
  if (!(await isUnlinked(records, stock.person_since_ms))) return;
  for (const prefix of ['secret/', 'kept/']) if ((await records.list(prefix)).length > 0) return;
  const sinceMs = await firstSince(client, stock, true);
  if (sinceMs > (stock.person_since_ms ?? 0)) await forgetPersonKey(records, sinceMs);
}

/** A device whose packages name another person key has to be replaced, and so has one that no longer is unlinked. */
async function known(records: Records, { key, person_since_ms }: OwnSecretDevice): Promise<Identity | undefined> {
  if (key === undefined || key !== (await records.get('device'))) return undefined;
  const me = await records.get<Identity>('identity');
  if (me === undefined || (await personKey(records))?.key !== personOf(me)) return undefined;
  await keepPersonKey(records);
  if (!(await isUnlinked(records, person_since_ms))) return me.isUnlinked ? undefined : me;
  // A reset would have ended it, so 0.4.0 has linked it since.
  if (!me.isUnlinked) await records.write([[SINCE, person_since_ms]]);
  return me;
}

async function newBatch(me: Identity, batch: number, count: number, withLastResort: boolean) {
  const changes: Changes = [];
  const make = async (kind: StoredPackage['kind']) => {
    const made: StoredPackage = { ...(await newPackage(me, kind)), kind, batch, atMs: Date.now() };
    changes.push([`package/${made.ref}`, made]);
    return made.package;
  };
  const packages = await Promise.all(Array.from({ length: count }, () => make('once')));
  const publication: Publication = { batch, packages, ...(me.isUnlinked && { unlinked: true }) };
  if (withLastResort) publication.last_resort = await make('last_resort');
  changes.push(['publication', publication]);
  return { changes, publication };
}

async function publish(client: BaseClient, records: Records, publication: Publication): Promise<OwnSecretDevice> {
  const stock = await client.call('publish_key_packages', publication, ONCE);
  await records.write([['publication', null]]);
  return stock;
}

/** The packages that make room for `added` new ones. */
const oldest = (stored: StoredPackage[], kind: StoredPackage['kind'], added: number) =>
  stored
    .filter((each) => each.kind === kind)
    .sort((one, other) => other.batch - one.batch)
    .slice(KEPT[kind] - added);
