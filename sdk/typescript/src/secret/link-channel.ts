// An MLS group of exactly two devices of one user. It has one epoch and is never mended, so no third device gets a key
// of it. These functions change the link in memory. A ciphertext leaves only by `flush`, after the link was stored.

import { newId } from '../new-id.js';
import { joinOnce } from './commits.js';
import { areEqual, has } from './devices.js';
import { newNonce } from './link-code.js';
import { type Channel, type Link, linkBroken, linkCancelled, linkExpired } from './link-store.js';
import {
  decrypt,
  encrypt,
  type Group,
  loadGroup,
  makeCommit,
  newGroup,
  rosterOf,
  saveGroup,
  signersOf,
  usable,
} from './mls.js';
import type { DeviceContext } from './records.js';
import { getCommit, ONCE, postCommit } from './requests.js';
import type { OfKind, SecretFile } from './types.js';

export type LinkMessage =
  | { type: 'link_commit'; hash: string; rank?: number }
  | { type: 'link_nonce' | 'link_reveal'; nonce: string; rank?: number }
  | { type: 'link_grant'; data: string; more: boolean }
  | { type: 'link_ask'; ticket: string }
  | { type: 'link_part'; file?: SecretFile; more: boolean }
  | { type: 'link_confirm' | 'link_done' };

export const otherIsGone = () => linkCancelled('the other device has logged out, or has lost its keys');

const newChannel = (group: Group): Channel => ({
  group: saveGroup(group),
  unsent: [],
  sent: 0,
  received: 0,
  nonce: newNonce(),
  grant: '',
});

export function channelOf({ channel }: Link): Channel {
  if (channel === null) throw linkBroken('a message has come before the welcome');
  return channel;
}

/** Restarts the room with this device and the other. */
export async function startChannel({ client, me }: DeviceContext, link: Link): Promise<void> {
  const { id: room, key } = link.shown;
  const [previous, devices] = [link.commitSeq, { [me.user]: [key ?? ''] }];
  const { packages } = await client.call('claim_key_packages', { room, previous, devices }, ONCE);
  if (packages.length === 0) throw otherIsGone();
  const alone = await newGroup(me, room);
  const add = await usable(
    alone.group,
    packages.filter((each) => has(devices, each)),
  );
  const { group, welcome } = await makeCommit(alone.group, add, {});
  if (welcome === undefined) throw linkBroken("the key package is not the other device's");
  const commit = { cid: newId(), previous, roster: rosterOf(group), group: alone.id, welcome };
  link.channel = { ...newChannel(group), commit };
}

/** Joins by the commit at `seq`. Resolves with the person key that has signed the other device. */
export async function joinChannel({ client, me, records }: DeviceContext, link: Link, seq: number): Promise<string> {
  const body = await getCommit(client, link.shown.id, seq);
  if (body === null) throw linkExpired();
  const put = (key: string, value: unknown) => void link.changes.push([key, value]);
  const change = { room: link.shown.id, get: records.get.bind(records), list: records.list.bind(records), put };
  const { group } = await joinOnce(change, body.welcome ?? '', me);
  const roster = rosterOf(group);
  const other = roster[me.user]?.find((key) => key !== me.key);
  if (other === undefined || !areEqual(roster, { [me.user]: [me.key, other] }))
    throw linkBroken('the group is not one of two devices of this user');
  link.channel = newChannel(group);
  link.commitSeq = seq;
  link.shown.key = other;
  return (await signersOf(group))[other] ?? other;
}

export async function say(link: Link, message: LinkMessage): Promise<void> {
  const channel = channelOf(link);
  const { group, data } = await encrypt(
    loadGroup(channel.group),
    JSON.stringify({ ...message, index: channel.sent++ }),
  );
  const file = 'file' in message ? message.file?.file : undefined;
  channel.group = saveGroup(group);
  channel.unsent.push({ cid: `${link.side ?? link.shown.role}-${newId()}`, data, ...(file && { file }) });
}

/** Sends the oldest of what waits. False if nothing does. */
export async function flush({ client }: DeviceContext, link: Link): Promise<boolean> {
  const { channel, shown } = link;
  if (channel?.commit) {
    link.commitSeq = (await postCommit(client, shown.id, channel.commit)).seq;
    delete channel.commit;
    return true;
  }
  const first = channel?.unsent.shift();
  if (first) await client.call('secret_send', { room: shown.id, ...first }, ONCE);
  return first !== undefined;
}

export const isOwn = ({ side, shown }: Link, { cid }: OfKind<'message'>) => cid.startsWith(`${side ?? shown.role}-`);

/** The other device's next message, which is the one that the link waits for. The caller checks its other fields. */
export async function receive(link: Link, { content }: OfKind<'message'>): Promise<LinkMessage> {
  const channel = channelOf(link);
  const { group, plain, key } = await decrypt(loadGroup(channel.group), content?.type === 'opaque' ? content.data : '');
  channel.group = saveGroup(group);
  const message = objectOf<LinkMessage & { index: number }>(plain);
  if (key !== link.shown.key || message.index !== channel.received++ || message.type !== link.turn)
    throw linkBroken('a message is missing, or out of turn');
  return message;
}

export function objectOf<Fields>(json: string): Fields {
  try {
    return { ...JSON.parse(json) };
  } catch {
    throw linkBroken('a message is not JSON');
  }
}
