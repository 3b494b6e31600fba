// The store of events against a real node: whatever has happened, the device shows what `history` returns, and its storage
// has nothing else. MADANG_STORE_SEEDS=3,4 runs other seeds.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { test } from '../../../tests/browser/harness.mjs';
import { binary } from '../../../tests/browser/node.mjs';
import { mapStorage, readBack } from './device.mjs';
import { clientFor, newUser, nodeFor, together, until } from './people.mjs';
import { seeded } from './seeded.mjs';

const SEEDS = process.env.MADANG_STORE_SEEDS?.split(',') ?? ['1'];
const DAY_MS = 86_400_000;
const OLD_DAYS = 100;
const ROUNDS = 5;
const STEPS = 40;

/** A message whose last reaction was taken back has an empty list. */
const plain = ({ reactions = [], ...event }) => ({ ...event, reactions });
const isMessage = ({ kind }) => kind === 'message';

/** Retention keeps the last hour, so only imported messages can expire. This room has one for each day. */
async function oldRoom(node, host) {
  const file = path.join(node.folder, '..', `${host.user}.csv`);
  const line = (_, n) => {
    const at = new Date(Date.now() - (OLD_DAYS - n - 0.5) * DAY_MS).toISOString();
    return `${at.slice(0, 10)} ${at.slice(11, 19)},"회원님","old ${host.user} ${n}"\n`;
  };
  await writeFile(file, `Date,User,Message\n${Array.from({ length: OLD_DAYS }, line).join('')}`);
  await node.operate('import', file, '--time-zone', 'UTC', '--user', `회원님=${host.user}`);
  return (await host.call('rooms', {})).rooms[0].room;
}

async function play(t, node, seed) {
  const draw = seeded(seed);
  const pick = (list) => list[draw(list.length)];
  const storage = mapStorage();
  const [host, phone] = [clientFor(t, node.url), clientFor(t, node.url)];
  await host.signUp(newUser(`host-${seed}`));
  const session = await phone.signUp(newUser(`reader-${seed}`));
  const { user } = session;
  const old = await oldRoom(node, host);
  const rooms = [old, (await host.call('create_room', { kind: 'group', title: 'new' })).room];
  const joined = new Set();
  const history = (room) => readBack((query) => phone.call('history', query), { room, limit: 200 });
  /** Room → the messages that are not deleted. */
  const sent = new Map(rooms.map((room) => [room, []]));
  let [tabs, reads, days, texts] = [[], [], OLD_DAYS, 0];

  async function enter(room) {
    await host.call('invite', { room, user });
    await phone.call('join', { room });
    joined.add(room);
  }
  async function send(room, more = {}) {
    sent.get(room).push({ ...more, seq: (await host.send(room, { text: `text ${++texts}`, ...more })).seq });
  }
  async function openTabs() {
    tabs = [0, 1].map(() => clientFor(t, node.url, { store: { storage } }));
    await Promise.all(tabs.map((tab) => tab.connect(session)));
  }
  async function closeTabs() {
    await Promise.all(reads);
    for (const tab of tabs.splice(0)) tab.close();
  }
  /** It is not awaited, so the next changes overtake it. */
  function read(room, { seq, thread = seq }) {
    const where = pick([{}, { around: 1 + draw(seq) }, { before: seq }, { after: draw(seq) }, { thread }]);
    if (tabs.length > 0 && joined.has(room)) reads.push(pick(tabs).store.page({ room, limit: 5 + draw(20), ...where }));
  }
  const steps = [
    read,
    read,
    (room) => send(room),
    (room, { seq, thread = seq }) => sent.get(room).some((root) => root.seq === thread) && send(room, { thread }),
    async (room, { seq }) => {
      for (let left = draw(3); left >= 0; left--)
        await host.call('edit', { room, seq, text: `text ${++texts}`, ...pick([{}, { custom: { texts } }]) });
    },
    (room, { seq }) => host.call('pin', { room, seq, on: draw(2) === 0 }),
    (room, { seq }) =>
      (joined.has(room) ? pick([host, phone]) : host).call('react', { room, seq, emoji: '👍', on: draw(3) > 0 }),
    (room, message) => {
      sent.get(room).splice(sent.get(room).indexOf(message), 1);
      return host.call('delete', { room, seq: message.seq });
    },
  ];

  /** Nobody reads meanwhile: the store has to catch up by itself. */
  async function checkStorage(room) {
    const logged = new Map((joined.has(room) ? await history(room) : []).map((event) => [event.seq, plain(event)]));
    const check = () => {
      if (!joined.has(room)) assert.ok(!storage.text().includes(room), 'a room that was left is stored');
      for (const event of storage.events(room)) assert.deepEqual(plain(event), logged.get(event.seq));
      return true;
    };
    await until(() =>
      tabs[0].store
        .flush()
        .then(check)
        .catch(() => false),
    ).catch(check);
  }

  for (const room of rooms) await enter(room);
  await openTabs();
  for (let round = 0; round < ROUNDS; round++) {
    for (const room of joined) await pick(tabs).store.page({ room, limit: 40 });
    const away = draw(round % 3 === 0 ? STEPS : STEPS * 2);
    for (let step = 0; step < STEPS; step++) {
      if (step === away) await closeTabs();
      const room = pick(rooms);
      await (sent.get(room).length === 0 ? send(room) : pick(steps)(room, pick(sent.get(room))));
    }
    await Promise.all(reads);
    if (round % 2 === 1) {
      days -= 1 + draw(30);
      await host.call('set_room', { room: old, retention: { days } });
      const first = async () => (await host.call('history', { room: old, after: 0, limit: 1 })).events[0];
      await until(
        async () => (await first()).text === `old ${host.user} ${OLD_DAYS - days}`,
        () => 'retention',
      );
    }
    const room = pick(rooms);
    if (!joined.has(room)) await enter(room);
    else if (round === 0 || draw(2) === 0) {
      joined.delete(room);
      await host.call('kick', { room, user });
      if (round > 0 && draw(2) === 0) await enter(room);
    }
    if (tabs.length === 0) await openTabs();
    for (const each of rooms) await checkStorage(each);
  }

  for (const room of rooms) if (!joined.has(room)) await enter(room);
  await closeTabs();
  await openTabs();
  for (const room of rooms) await readBack((query) => tabs[0].store.page(query), { room });
  await tabs[0].store.flush();
  await closeTabs();

  // This client never gets a connection.
  class Silent extends EventTarget {
    close() {}
  }
  const offline = clientFor(t, node.url, { store: { storage }, WebSocket: Silent });
  offline.connect(session).catch(() => {});
  const shown = async (query) => (await readBack((each) => offline.store.stored(each), query)).map(plain);
  for (const room of rooms) {
    const logged = (await history(room)).map(plain);
    assert.deepEqual(await shown({ room }), logged);
    for (const { seq } of logged.filter(({ replies }) => replies))
      assert.deepEqual(
        await shown({ room, thread: seq }),
        (await phone.call('thread', { room, seq })).events.map(plain),
      );
    const timeline = await offline.open(room);
    while (await timeline.older());
    assert.deepEqual(timeline.messages.map(plain), logged.filter(isMessage));
  }

  const later = Date.now() + 10 * DAY_MS;
  const clock = t.mock.method(Date, 'now', () => later);
  await offline.store.flush();
  clock.mock.restore();
  assert.equal(storage.events(old).filter(({ imported }) => imported).length, days - 10, 'after ten days offline');
  offline.close();
}

test('the device has what history returns, and nothing else', async (t) => {
  const node = await nodeFor(t, { settings: ['raft.shards=2'] });
  await node.operate('tune', 'retention.every_ms=1000');
  for (const seed of SEEDS) await t.test(`seed ${seed}`, (t) => play(t, node, seed));

  await t.test('also after a restore has given a seq to another message, and after a logout', async (t) => {
    const storage = mapStorage();
    const { room, clients } = await together(t, node.url, ['minji'], { store: { storage } });
    const [minji] = clients;
    const backups = path.join(node.folder, '..', 'backups');
    await node.operate('backup', backups);
    const { seq } = await minji.send(room, 'lost words');
    await minji.open(room);
    await until(() => storage.text().includes('lost words'));
    minji.close();
    const start = await node.kill();
    await promisify(execFile)(binary(), ['restore', backups, '--set-aside', '--data-dir', node.folder]);
    await start();
    const phone = clientFor(t, node.url);
    await phone.logIn(newUser('minji'));
    assert.equal((await phone.send(room, 'other words')).seq, seq);
    await minji.logIn(newUser('minji'));
    const timeline = await minji.open(room);
    assert.equal(timeline.messages[0].text, 'other words');
    await until(() => storage.text().includes('other words'));
    await minji.logOut();
    assert.deepEqual([storage.records.size, timeline.events], [0, []]);
  });
});
