// Makes events of every kind happen on a node.

import { existsSync, readdirSync } from 'node:fs';
import { needs } from '../../browser/skip.mjs';
import * as mls from '../reference/fake-mls.mjs';

export const PASSWORD = 'correct horse';
const HOUR_MS = 3_600_000;

/** Takes the `call` of a recorder. Resolves with a `reader`, her `rooms`, and the push `roomDeleted`. */
export async function everyEvent(node, call, site) {
  const signUp = (user) => call(null, 'sign_up', { user, password: PASSWORD });
  const story = { node, call, site, minji: await signUp('minji'), jun: await signUp('jun') };
  const rooms = [];
  for (const part of [expiry, messages, members, openRoom, secretRoom]) rooms.push(await part(story));
  return { reader: story.minji, rooms, roomDeleted: await roomDeleted(story) };
}

/** This event is in no history: only a client that is connected receives it. */
async function roomDeleted({ node, call, minji }) {
  const { room } = await call(minji, 'create_room', { kind: 'group', title: 'Brief' });
  await call(minji, 'rooms', {}, ({ rooms }) => rooms.some((listed) => listed.room === room));
  const headers = { authorization: `Bearer ${minji.token}` };
  const { body } = await fetch(`${node.url}/v1/stream`, { headers, signal: AbortSignal.timeout(30_000) });
  let unread = '';
  for await (const text of body.pipeThrough(new TextDecoderStream())) {
    const lines = (unread + text).split('\n');
    unread = lines.pop();
    for (const line of lines.filter((line) => line.startsWith('data: '))) {
      const push = JSON.parse(line.slice('data: '.length));
      if (push.connect) await call(minji, 'delete_room', { room });
      if (push.event?.kind === 'room_deleted') return push;
    }
  }
  throw new Error('the stream has ended without `room_deleted`');
}

/** Starts the node again two days later. */
async function expiry({ node, call, minji }) {
  const faketime = readdirSync('/usr/lib')
    .map((folder) => `/usr/lib/${folder}/faketime/libfaketime.so.1`)
    .find((path) => existsSync(path));
  needs(faketime, 'libfaketime (deploy/setup.sh test-all)');
  const { room } = await call(minji, 'create_room', { kind: 'group', title: 'Today' });
  await call(minji, 'send', { room, cid: 'old', text: 'Old words' });
  await call(minji, 'set_room', { room, retention: { days: 1 } });
  await node.operate('tune', 'retention.every_ms=1000', '--yes');
  const env = { LD_PRELOAD: faketime, FAKETIME: '+2d', FAKETIME_DONT_FAKE_MONOTONIC: '1', NO_FAKE_STAT: '1' };
  const start = await node.kill({ env });
  await start();
  await call(minji, 'send', { room, cid: 'new', text: 'New words' });
  await node.operate('clock', '--agree', '--yes');
  await call(minji, 'history', { room }, ({ events }) => events.some(({ kind }) => kind === 'expired'));
  await call(minji, 'reauthenticate', { password: PASSWORD });
  return room;
}

async function messages({ call, site, minji }) {
  const { room } = await call(minji, 'create_room', { kind: 'group', title: 'Lunch' });
  const custom = { order: 7, dishes: ['rice'] };
  const { seq } = await call(minji, 'send', { room, cid: 'm1', text: 'Noodles?', custom });
  await call(minji, 'edit', { room, seq, text: 'Rice?' });
  await call(minji, 'react', { room, seq, emoji: '👍' });
  await call(minji, 'pin', { room, seq });
  const reply = await call(minji, 'send', { room, cid: 'm2', text: 'Or not', thread: seq });
  await call(minji, 'delete', { room, seq: reply.seq });

  const content = { type: 'poll', answers: ['Noodles', 'Rice'] };
  const poll = await call(minji, 'send', { room, cid: 'm3', text: 'Lunch?', content });
  await call(minji, 'vote', { room, seq: poll.seq, answers: [1] });
  await call(minji, 'end_poll', { room, seq: poll.seq });

  await call(minji, 'create_bot', { bot: 'chef', display_name: 'Chef' });
  const chef = await call(minji, 'create_bot_token', { bot: 'chef', scopes: ['read', 'send'] });
  await call(minji, 'invite', { room, user: 'chef' });
  await call(chef, 'room', { room }, ({ my }) => my.state === 'joined');
  const offer = await call(chef, 'send', { room, cid: 'c1', text: 'Rice', buttons: [{ id: 'order', label: 'Order' }] });
  await call(minji, 'press', { room, seq: offer.seq, cid: 'm4', button: 'order' });
  await call(minji, 'create_webhook', { room, name: 'CI', address: `${site}/events` });
  return room;
}

async function members({ call, minji, jun }) {
  const { room } = await call(minji, 'create_room', { kind: 'group', title: 'Book club' });
  const user = 'jun';
  await call(minji, 'invite', { room, user });
  await call(jun, 'join', { room });
  await call(minji, 'mute', { room, user, for_ms: HOUR_MS });
  await call(minji, 'unmute', { room, user });
  await call(minji, 'set_role', { room, user, role: 'moderator' });
  await call(minji, 'kick', { room, user });
  await call(minji, 'ban', { room, user, for_ms: HOUR_MS, reason: 'Spoilers' });
  await call(minji, 'unban', { room, user });
  await call(minji, 'archive', { room });
  await call(minji, 'unarchive', { room });
  return room;
}

async function openRoom({ call, minji, jun }) {
  const { room } = await call(minji, 'create_room', { kind: 'open', title: 'Evening show' });
  await call(minji, 'set_room', { room, features: { preview: true }, signals: ['heart'] });
  const { link } = await call(minji, 'create_watch_link', { room, for_ms: HOUR_MS });
  await call(minji, 'revoke_link', { room, link });
  await call(jun, 'join', { room });
  await call(jun, 'set_nickname', { room, nickname: 'Night owl' });
  await call(minji, 'reset_nickname', { room, user: 'jun' });
  await call(jun, 'leave', { room });
  return room;
}

async function secretRoom({ call, minji, jun }) {
  for (const caller of [minji, jun]) {
    const [first, last_resort] = [1, 2].map((serial) => mls.keyPackage(caller.user, serial));
    await call(caller, 'publish_key_packages', { batch: 1, packages: [first], last_resort });
  }
  const { room } = await call(minji, 'create_room', { kind: 'direct', with: 'jun', secret: true });
  const { devices } = await call(minji, 'secret_room', { room }, ({ pending }) => pending.length === 0);
  await call(minji, 'claim_key_packages', { room, previous: 0, devices: { jun: devices.jun } });
  const restart = { roster: devices, group: mls.groupId(room), welcome: mls.WELCOME };
  await call(minji, 'commit', { room, cid: 'k1', previous: 0, ...restart });
  const { seq } = await call(minji, 'secret_send', { room, cid: 's1', data: mls.message(room) });
  await call(minji, 'secret_send', { room, cid: 's2', data: mls.message(room), target: seq });
  return room;
}
