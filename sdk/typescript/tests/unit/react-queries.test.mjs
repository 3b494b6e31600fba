// The hooks that read from the server, with the real React and in simulated time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as hooks from '../../dist/esm/react.js';
import { renderHook } from '../render.mjs';
import { fakeNode } from './fake-node.mjs';

/** `shows(read, expected)` lets time pass until `read` finds that in what the hook returns. */
async function mounted(t, operations, use, before = () => {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const node = fakeNode();
  Object.assign(node.operations, operations);
  const client = await node.connect(node.client(t));
  before(node);
  const seen = renderHook(t, ({ room }) => use(client, room), { room: 'r' });
  const pass = async (ms) => {
    t.mock.timers.tick(ms);
    for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate);
  };
  const shows = async (read, expected) => {
    const isThere = () => seen.now !== undefined && JSON.stringify(read(seen.now)) === JSON.stringify(expected);
    for (let step = 0; step < 200 && !isThere(); step++) await pass(100);
    assert.deepEqual(read(seen.now), expected);
  };
  return { node, client, seen, pass, shows };
}

const member = (user, more) => ({ user, online: false, presence: 'offline', ...more });
const names = ({ members }) => members.map(({ user, online }) => (online ? `${user}*` : user));

test('members are read once for all components, and follow presence, the room and the connection', async (t) => {
  const members = [member('jun', { picture: '/p' })];
  const use = (client, room) => [hooks.useMembers(client, room), hooks.useMembers(client, room)][1];
  const { node, client, seen, pass, shows } = await mounted(t, { members: () => ({ members }) }, use);
  await shows(names, ['jun']);
  assert.deepEqual([seen.all[0].loading, seen.now.members[0].picture], [true, `${client.url}/p`]);
  node.push({ presence: { user: 'jun', state: 'idle' } });
  await shows(names, ['jun*']);
  assert.equal(node.named('members').length, 1);

  members.push(member('haru'));
  for (let n = 0; n < 10; n++) {
    node.log({ kind: 'joined', user: 'haru' });
    await pass(0);
  }
  await shows(names, ['jun', 'haru']);
  assert.ok(node.named('members').length <= 3);
  await pass(2_000);
  members[1].online = true;
  node.hangUp();
  await shows(names, ['jun', 'haru*']);

  await pass(2_000);
  node.asked.length = 0;
  members[0].display_name = 'Jun Lee';
  node.push({ profile_changed: { user: 'sora' } });
  await pass(2_000);
  assert.deepEqual(node.named('members'), []);
  node.push({ profile_changed: { user: 'jun' } });
  await shows((view) => view.members[0].display_name, 'Jun Lee');

  node.refuse = (name) => name === 'members' && 'forbidden';
  node.push({ room_removed: { room: 'r' } });
  await shows((view) => [names(view), view.error?.name], [[], 'forbidden']);
  node.refuse = () => {};
  node.hangUp();
  await shows(names, ['jun', 'haru*']);

  seen.show({ room: null });
  await shows((view) => [names(view), view.loading], [[], false]);
  await pass(0);
  node.asked.length = 0;
  node.log({ kind: 'joined', user: 'sora' });
  await pass(2_000);
  assert.deepEqual(node.named('members'), []);
});

test('a large room is read up to `max`, and again if a page was stale', async (t) => {
  let reads = 0;
  const members = ({ limit }) => ({ members: Array(limit).fill(member(`${++reads}`)), next: 'n', stale: reads === 1 });
  const { shows } = await mounted(t, { members }, (client, room) => hooks.useMembers(client, room, { max: 250 }));
  await shows((view) => [view.members.length, names(view).at(-1), view.hasMore], [250, '4', true]);
});

test('receipts count no bot, miss no push during their read, and are absent while they are shed', async (t) => {
  const members = [member('minji'), member('jun'), member('haru'), member('helper', { bot: true })];
  const receipt = (user, seq, room = 'r') => ({ room, user, read_seq: seq, received_seq: seq });
  const receipts = () => {
    node.push({ receipt: receipt('jun', 2) });
    return { receipts: members.map(({ user }) => receipt(user, 0)) };
  };
  const shed = (node, ...steps) => node.push({ shed: { room: 'r', shed: steps } });
  const events = [{ kind: 'message', user: 'minji', seq: 2 }];
  const use = (client, room) => hooks.useReceipts(client, room, events);
  const operations = { receipts, members: () => ({ members }) };
  const { node, shows } = await mounted(t, operations, use, (node) => shed(node, 'receipts'));
  const counts = ({ notRead }) => [...notRead.values()];
  await shows(({ loading, receipts }) => [loading, receipts], [false, []]);
  shed(node);
  await shows(counts, [1]);
  for (const each of [receipt('haru', 2), receipt('jun', 1), receipt('jun', 9, 's')]) node.push({ receipt: each });
  await shows((view) => [counts(view), view.receipts[1].read_seq], [[0], 2]);
  shed(node, 'typing', 'receipts');
  await shows(counts, []);
});

test('the addresses of files are asked for together, renewed in time, and gone after a logout', async (t) => {
  t.mock.method(globalThis, 'fetch', async () => Response.json({}));
  let sign = 'old';
  const file_addresses = ({ files }) => ({
    addresses: Object.fromEntries(files.map((file) => [file, `/${file}?${sign}`])),
    valid_ms: 100_000,
  });
  const files = Array.from({ length: 101 }, (_, n) => `f${n}`);
  const use = (client, room) =>
    files.map((file) => hooks.useFile(client, { room, content: { type: 'image', file } }, { size: 'small' }).url);
  const { node, client, pass, shows } = await mounted(t, { file_addresses }, use);
  const expected = () => files.map((file) => `${client.url}/${file}?${sign}&size=small`);
  const sizes = () =>
    node
      .named('file_addresses')
      .map(({ files }) => files.length)
      .sort();
  await shows((urls) => urls, expected());
  assert.deepEqual(sizes(), [1, 100]);
  sign = 'new';
  await pass(79_000);
  await shows((urls) => urls, expected());
  assert.deepEqual(sizes(), [1, 1, 100, 100]);
  await client.logOut();
  await shows((urls) => urls.filter(Boolean), []);
});
