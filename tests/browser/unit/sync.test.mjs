// Synchronisation with a server that drops pushes, is busy, or does not answer. The state ends up complete.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { MadangError } from '../../../node/web/js/sdk.js';
import { toSave } from '../../../node/web/js/state/restored.js';
import { WINDOW } from '../../../node/web/js/state/timeline.js';
import { createStore } from '../../../node/web/js/store.js';
import { createSync } from '../../../node/web/js/sync/sync.js';
import { advance, until } from './clock.mjs';

globalThis.document ??= { hidden: true };

const event = (seq) => ({
  room: 'R',
  seq,
  at_ms: seq,
  user: 'haru',
  kind: 'message',
  cid: `c${seq}`,
  text: `text ${seq}`,
});
let store;
let sync;
let log;
let refusals;
let asked;
let askedHistory;

/** A server with one room. `refusals` holds errors for the next calls of an operation. */
const answers = {
  me: () => ({ user: 'minji', display_name: 'Minji', created_ms: 1 }),
  rooms: () => ({ rooms: [answers.room()], next: null }),
  room: () => ({
    room: 'R',
    kind: 'group',
    title: 'Yard',
    created_ms: 1,
    members: 2,
    last_seq: log.length,
    last: log.at(-1) ?? null,
    my: { state: 'joined', role: 'member', read_seq: 0, unread: log.length },
  }),
  members: () => ({ members: [], next: null }),
  profile: ({ user }) => ({ user, display_name: user.toUpperCase(), created_ms: 1 }),
  thread: ({ seq }) => ({ events: log.filter(({ thread }) => thread === seq), more: false }),
  history: ({ before, around, after = around, limit }) => {
    const end = before === undefined ? log.length : before - 1;
    const start = after ?? Math.max(0, end - limit);
    return {
      events: log.slice(start, Math.min(end, start + limit)),
      more: after === undefined ? start > 0 : start + limit < log.length,
    };
  },
};

async function call(op, fields) {
  asked.push(op);
  if (op === 'history') askedHistory = fields;
  const refusal = refusals[op]?.shift();
  if (refusal) throw new MadangError({ name: refusal, temporary: true });
  return structuredClone(answers[op](fields));
}

beforeEach(async () => {
  log = Array.from({ length: 10 }, (_, n) => event(n + 1));
  refusals = {};
  asked = [];
  store = createStore();
  sync = createSync(store, call);
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
});

const push = (seq) => sync.receivePush('event', log[seq - 1]);
const grow = (to) => {
  while (log.length < to) log.push(event(log.length + 1));
};
const seqs = () => store.state.timelines.get('R')?.events.map(({ seq }) => seq) ?? [];
const whole = () => seqs().at(-1) === log.length && seqs().every((seq, n, all) => n === 0 || seq === all[n - 1] + 1);
async function open() {
  await sync.connected();
  store.dispatch({ type: 'room_opened', room: 'R' });
  await sync.openRoom('R');
}

test('a missing push is loaded from the history', async () => {
  await open();
  grow(13);
  push(11);
  push(13);
  await until('the hole is filled', whole);
  assert.deepEqual(seqs().slice(-3), [11, 12, 13]);
});

test('after a reconnect missed events are loaded page by page', async () => {
  await open();
  grow(260);
  await sync.connected();
  await until('it is read', whole);
  assert.equal(seqs()[0], 1);
});

test('after a resume neither the list nor a page is loaded', async () => {
  await open();
  store.dispatch({ type: 'connection_changed', connection: { state: 'waiting' } });
  grow(13);
  [11, 12, 13].forEach(push);
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  asked = [];
  await sync.connected('ok');
  assert.ok(whole());
  assert.deepEqual(
    asked.filter((op) => op === 'rooms' || op === 'history' || op === 'me'),
    [],
  );
});

test('a resume does not replace an interrupted reload', async () => {
  refusals.rooms = ['offline'];
  await sync.connected();
  assert.equal(store.state.rooms.size, 0);
  await sync.connected('ok');
  assert.ok(store.state.rooms.has('R'));
});

test('an unlisted room with new messages is loaded after a resume', async () => {
  await sync.connected();
  store.dispatch({ type: 'connection_changed', connection: { state: 'connecting' } });
  sync.receivePush('event', { ...event(1), room: 'S' });
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  asked = [];
  await sync.connected('ok');
  assert.ok(asked.filter((op) => op === 'room').length >= 1);
});

test('a gap larger than the window restarts at the newest page', async () => {
  await open();
  store.dispatch({ type: 'end_seen', place: { room: 'R' } });
  grow(2_000);
  await sync.connected();
  await until('it is read', whole);
  assert.ok(seqs()[0] > 1_000);
});

test('after a long absence the room opens at the read mark', async () => {
  await open();
  store.dispatch({ type: 'end_seen', place: { room: 'R' } });
  store.dispatch({ type: 'connection_lost' });
  grow(2_000);
  await sync.connected();
  await until('the window is full', () => seqs().length === WINDOW);
  const { divider, newest } = store.state.timelines.get('R');
  assert.deepEqual([seqs()[0], divider, newest], [1, 10, false]);
});

test('messages of a room joined just before a break are loaded after the resume', async () => {
  await open();
  store.dispatch({ type: 'connection_changed', connection: { state: 'waiting' } });
  grow(14);
  sync.receivePush('room_added', answers.room());
  assert.ok(!whole());
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  await sync.connected('ok');
  await until('it is read', whole);
});

test('a room that failed to load is retried', async () => {
  refusals.history = ['overloaded'];
  await open();
  assert.deepEqual(seqs(), []);
  await until('it is read', whole);
});

test('a room list that failed to load is retried', async () => {
  refusals.rooms = ['unavailable', 'unavailable'];
  await sync.connected();
  await until('the room is there', () => store.state.rooms.has('R'));
});

test('a refused page is not requested again at once', async () => {
  grow(300);
  await open();
  refusals.history = ['overloaded'];
  asked = [];
  await sync.load({ room: 'R' }, 'older');
  await sync.load({ room: 'R' }, 'older');
  assert.equal(asked.length, 1);
  await until('it may be asked for again', () => store.state.timelines.get('R').loading === null);
});

test('the client waits for the time that the server names', async () => {
  await open();
  grow(25);
  refusals.history = ['overloaded'];
  asked = [];
  for (let n = 0; n < 5; n++) {
    sync.receivePush('head', { room: 'R', last_seq: 25 });
    await advance(1);
  }
  assert.equal(asked.filter((op) => op === 'history').length, 1);
  await until('all is read', whole);
});

test('a name is requested once', async () => {
  await open();
  for (let n = 0; n < 5; n++) sync.requestName('tomas');
  await until('it is there', () => store.state.names.get('tomas') === 'TOMAS');
  sync.requestName('tomas');
  assert.equal(asked.filter((op) => op === 'profile').length, 1);
});

test('a room that does not exist is closed', async () => {
  await sync.connected();
  store.dispatch({ type: 'room_opened', room: 'X' });
  const missing = createSync(store, async () => {
    throw new MadangError({ name: 'not_found' });
  });
  await missing.openRoom('X');
  assert.equal(store.state.open, null);
});

test('a pushed log head is followed to the end of the log', async () => {
  await open();
  grow(25);
  sync.receivePush('head', { room: 'R', last_seq: 25 });
  await until('all is read', whole);
  assert.equal(store.state.rooms.get('R').last_seq, 25);
});

test('the number of members is the last one pushed', async () => {
  await open();
  sync.receivePush('size', { room: 'R', members: 4_000 });
  assert.equal(store.state.rooms.get('R').members, 4_000);
  asked.length = 0;
  sync.receivePush('event', { ...event(11), kind: 'joined' });
  log.push({ ...event(11), kind: 'joined' });
  await advance(200);
  assert.deepEqual(
    asked.filter((op) => op === 'members' || op === 'room'),
    [],
    'who comes into a large room costs nobody a look',
  );
});

test('a shed room is loaded once after a delay, and at once when the shedding ends', async () => {
  await open();
  asked.length = 0;
  sync.receivePush('shed', { room: 'R', level: 'heads', shed: ['heads'], spread_ms: 60_000 });
  grow(25);
  for (const last_seq of [18, 25]) sync.receivePush('head', { room: 'R', last_seq });
  push(25);
  assert.deepEqual([asked, whole()], [[], false]);
  sync.receivePush('shed', { room: 'R', level: 'none', shed: [], spread_ms: 1_000 });
  await until('all is read', whole);
});

test('scrolling in the messages of an earlier visit does not keep the room from opening at its first page', async () => {
  grow(80);
  await open();
  const saved = { ...structuredClone(toSave(store.state)), at_ms: 1 };
  grow(90);
  store = createStore();
  sync = createSync(store, call);
  store.dispatch({ type: 'state_restored', saved });
  store.dispatch({ type: 'room_opened', room: 'R' });
  store.dispatch({
    type: 'page_loaded',
    room: 'R',
    where: 'first',
    events: log.slice(20, 80),
    more: true,
    restored: true,
  });
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  await sync.load({ room: 'R' }, 'older');
  await sync.connected();
  await until('the first page is there', whole);
  assert.equal(store.state.timelines.get('R').restored, false);
  assert.deepEqual(askedHistory, { room: 'R', limit: 100, cached: true });
});

for (const [what, read] of [
  ['the list', () => sync.loadRooms(true)],
  ['a room', () => sync.loadRoom('R')],
])
  test(`a message that overtakes the read of ${what} stays the room's last, and counts once`, async () => {
    await sync.connected();
    const reading = read();
    grow(11);
    push(11);
    await reading;
    const { last, last_seq, my } = store.state.rooms.get('R');
    assert.deepEqual([last.seq, last_seq, my.unread], [11, 11, 11]);
  });

test('a room that is added during the first read of the list stays', async () => {
  const reading = sync.connected();
  sync.receivePush('room_added', { ...answers.room(), room: 'N' });
  await reading;
  assert.deepEqual([...store.state.rooms.keys()], ['R', 'N']);
});

test('a room that is removed during the first read of the list does not come back', async () => {
  const reading = sync.connected();
  sync.receivePush('room_removed', { room: 'R' });
  await reading;
  assert.equal(store.state.rooms.size, 0);
});

const add = (fields) => log.push({ ...event(log.length + 1), ...fields });
const replies = () => store.state.thread.events.map(({ seq }) => seq).join();

test('a thread gets what has overtaken its page, what was not pushed, and what came during a break', async () => {
  add({ thread: 1, live: 'writing' });
  await open();
  const opening = sync.openThread('R', 1);
  push(add({ kind: 'edited', target: 11, text: 'all', live: 'finished' }));
  push(add({ thread: 1 }));
  await opening;
  await until('it has both', () => replies() === '11,13');
  assert.equal(store.state.thread.events[0].live, 'finished');
  add({ thread: 1 });
  push(add({ thread: 1 }));
  await until('the hole is filled', () => replies() === '11,13,14,15');
  grow(2_000);
  add({ thread: 1 });
  await sync.connected();
  await until('the hidden page keeps its place', () => !store.state.thread.newest);
  await sync.load({ room: 'R', thread: 1 }, 'newer');
  assert.equal(replies(), '11,13,14,15,2001');
});

test('a thread that is refused says so, and is loaded again when the user asks', async () => {
  await open();
  refusals.thread = ['overloaded'];
  await sync.openThread('R', 1);
  push(add({ thread: 1 }));
  await advance(10_000);
  assert.deepEqual([store.state.thread.error.name, replies()], ['overloaded', '']);
  await sync.load({ room: 'R', thread: 1 }, 'again');
  assert.deepEqual([store.state.thread.error, replies()], [null, '11']);
});

for (const missed of [5, 5_000])
  test(`a window amid the log stays, and shows the present after ${missed} missed events, with one request`, async () => {
    grow(500);
    await open();
    await sync.loadAround('R', 200);
    log[200].text = 'better';
    add({ kind: 'edited', target: 201, text: 'better' });
    grow(500 + missed);
    asked = [];
    sync.receivePush('head', { room: 'R', last_seq: log.length });
    await until('it is shown', () => store.state.timelines.get('R').events[0].text === 'better');
    assert.deepEqual([seqs().length, asked], [100, ['history']]);
  });
