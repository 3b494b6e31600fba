// The store of events with a scripted server: what it asks for, its budget, and storages that fail.

import assert from 'node:assert/strict';
import { beforeEach, mock, test } from 'node:test';
import { EventStore } from 'madang';
import { mapStorage, readBack } from '../device.mjs';

mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1_000 });
async function advance(ms) {
  await new Promise(setImmediate);
  mock.timers.tick(ms);
  await new Promise(setImmediate);
}

let [logs, storage, asked] = [];
beforeEach(() => {
  [logs, storage, asked] = [{}, mapStorage(), []];
});

function log(room, fields = {}) {
  logs[room] ??= [];
  const seq = logs[room].length + 1;
  const body = fields.kind ? {} : { kind: 'message', cid: `c${seq}`, text: `${room} says ${seq}.` };
  logs[room].push({ room, seq, at_ms: seq, user: 'jun', ...body, ...fields });
  return logs[room].at(-1);
}
const fill = (room, count) => Array.from({ length: count }, () => log(room));
const roomOf = (room) => ({ room, last_seq: logs[room].length, my: { state: 'joined' }, secret: room === 'secret' });

/** A connected client with a store. `hold` delays the responses, and `read` resolves once its page is stored. */
function tab(t, { user = 'minji', ...options } = {}) {
  const handlers = {};
  const client = {
    user,
    state: { state: 'online', server: { cursor: 'cursor' } },
    limits: { history_page_max: 200 },
    on: (name, handler) => Object.assign(handlers, { [name]: handler }),
    atLogOut() {},
    async call(operation, { room, seq, before = Infinity, after, limit }) {
      if (operation === 'room') return roomOf(room);
      asked.push([room, after]);
      const all = logs[room].filter(
        (each) => each.seq < before && each.seq > (after ?? 0) && (!seq || each.thread === seq),
      );
      const events = structuredClone(after === undefined ? all.slice(-limit) : all.slice(0, limit));
      await self.hold;
      return { events, more: all.length > limit };
    },
  };
  const store = new EventStore(client, { storage, ...options });
  const self = {
    store,
    push: (body, name = 'event') => handlers.push({ name, body }),
    read: (room, more) => store.page({ room, limit: 100, ...more }).finally(() => store.flush()),
    shown: (room, more) => readBack((query) => store.stored(query), { room, ...more }),
    close: (name = 'closed') => handlers.state(Object.assign(client.state, { state: 'closed', error: { name } })),
  };
  store.note(Object.keys(logs).map(roomOf));
  t.after(() => self.close());
  return self;
}

test('only what was missed is fetched, and a room that has missed too much is dropped', async (t) => {
  for (const room of 'ABCD') fill(room, 150);
  const first = tab(t);
  for (const room of 'ABC') await first.read(room);
  first.close();
  for (const [room, count] of Object.entries({ B: 250, C: 301, D: 5 })) fill(room, count);
  asked = [];
  const second = tab(t, { missedMax: 300 });
  await advance(1);
  for (const room of 'AB') assert.deepEqual((await second.read(room)).events, logs[room].slice(-100));
  assert.deepEqual([asked.join(' '), storage.events('C')], ['B,150 B,350', []]);
});

for (const [what, overtake] of Object.entries({
  'a deletion': ({ push }) => push(log('A', { kind: 'deleted', target: 7 })),
  'an edit': ({ push }) => push(log('A', { kind: 'edited', target: 7, text: 'better' })),
  retention: ({ push }) => push(log('A', { kind: 'expired', before: 8 })),
  'a kick': ({ push }) => push({ room: 'A' }, 'room_removed'),
  'the end of the session': ({ close }) => close('unauthenticated'),
}))
  test(`a page that ${what} has overtaken does not bring the words back`, async (t) => {
    fill('A', 150);
    const own = tab(t);
    await own.read('A');
    own.hold = new Promise((resolve) => setTimeout(resolve, 100));
    const reading = own.read('A', { before: 51 });
    await advance(1);
    overtake(own);
    await advance(100);
    assert.equal((await reading).events[6].text, 'A says 7.');
    assert.doesNotMatch(storage.text(), /A says 7\./);
  });

test('a thread far before the stored pages is kept whole, and grows', async (t) => {
  const replies = [log('A'), log('A', { thread: 1 }), fill('A', 300)].slice(1, 2);
  const { read, push, shown } = tab(t);
  await read('A', { thread: 1 });
  for (const event of [log('A'), log('A', { thread: 1 })]) push(event);
  assert.deepEqual(await shown('A', { thread: 1 }), [...replies, logs.A.at(-1)]);
  assert.deepEqual([(await read('A', { thread: 1 })).more, asked.length], [false, 1]);
});

test('the budget takes from a busy room first, and then from the one that was read longest ago', async (t) => {
  const rooms = [...'ABCDEFGHIJKL'];
  for (const room of rooms) fill(room, 50);
  const { read, push, shown } = tab(t, { bytesMax: 50_000 });
  for (const room of 'AB') await read(room).then(() => advance(1));
  for (const event of fill('B', 2_000)) push(event);
  const busy = await shown('B');
  assert.deepEqual([await shown('A'), busy], [logs.A, logs.B.slice(-busy.length)]);
  for (const room of rooms.slice(2)) {
    for (const each of ['A', room]) await read(each).then(() => advance(1));
    assert.ok(storage.bytes() <= 50_000);
  }
  assert.deepEqual([await shown('A'), await shown('B'), await shown('L')], [logs.A, [], logs.L]);
});

for (const [what, harm] of Object.entries({
  full: () => Object.assign(storage, { quota: storage.bytes() }),
  evicted: () => storage.records.clear(),
  damaged: () => storage.records.delete('A/4'),
}))
  test(`a storage that is ${what} fails no read, keeps no deleted words, and is used again`, async (t) => {
    fill('A', 300);
    const { read, push, shown } = tab(t);
    await read('A', { limit: 300 });
    harm();
    logs.A[298].text = '';
    push(log('A', { kind: 'deleted', target: 299 }));
    assert.deepEqual((await read('A', { limit: 2 })).events, logs.A.slice(-2));
    assert.doesNotMatch(storage.text(), /says 299/);
    assert.deepEqual((await shown('A')).slice(-2), logs.A.slice(-2));
  });

test('a storage that hangs delays one read', async (t) => {
  fill('A', 3);
  const { store } = tab(t, { storage: { transact: () => new Promise(() => {}) } });
  for (const ms of [2_000, 1]) {
    const [{ events }] = await Promise.all([store.page({ room: 'A', limit: 9 }), advance(ms)]);
    assert.deepEqual(events, logs.A);
  }
});

test('a busy room catches up when it is read or calm, and a log that got shorter is dropped', async (t) => {
  fill('A', 3);
  const { read, push, close } = tab(t);
  await read('A');
  push({ room: 'A', level: 'heads', spread_ms: 0 }, 'shed');
  push({ room: 'A', last_seq: log('A').seq }, 'head');
  await advance(60_000);
  assert.equal(asked.length, 1);
  push({ room: 'A', level: 'none', spread_ms: 0 }, 'shed');
  await advance(1_000);
  assert.deepEqual(storage.events('A'), logs.A);
  close();
  logs.A.pop();
  tab(t);
  await advance(1);
  assert.equal(storage.records.size, 0);
});

test('a secret room is not stored, and another user finds nothing', async (t) => {
  for (const room of ['A', 'secret']) log(room);
  const { read } = tab(t);
  for (const room of ['A', 'secret']) await read(room);
  assert.deepEqual([storage.events('A'), storage.events('secret')], [logs.A, []]);
  assert.deepEqual([await tab(t, { user: 'jun' }).shown('A'), storage.records.size], [[], 0]);
});

test('the search finds words, phrases and senders, page by page', async (t) => {
  for (const text of ['Soup (hot) today', '마당에서 만나요', 'today no soup']) log('A', { text });
  log('B', { text: 'soup', user: 'ara', at_ms: 2 });
  const { read, store } = tab(t);
  for (const room of 'AB') await read(room);
  const { next, found } = await store.search({ text: 'soup', limit: 1 });
  assert.deepEqual(found[0].marks, [[9, 13]]);
  for (const [query, expected] of [
    [{ text: 'soup', next }, 'B1,A1'],
    [{ text: 'TODAY soup' }, 'A3,A1'],
    [{ text: '"no soup"' }, 'A3'],
    [{ text: '(hot' }, 'A1'],
    [{ text: '마당' }, 'A2'],
    [{ from: 'ara' }, 'B1'],
    [{ text: 'soup', room: 'A', before_ms: 3 }, 'A1'],
    [{ has: 'link' }, ''],
  ])
    assert.equal((await store.search(query)).found.map(({ event }) => event.room + event.seq).join(), expected);
});
