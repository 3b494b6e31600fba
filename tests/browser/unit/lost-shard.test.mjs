// The state of the page while one shard cannot be read, and after it is back.

import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { MadangError } from '../../../node/web/js/sdk.js';
import { toSave } from '../../../node/web/js/state/restored.js';
import { hasNoRooms, isRoomStale, roomName } from '../../../node/web/js/state/rooms.js';
import { createStore } from '../../../node/web/js/store.js';
import { createSync } from '../../../node/web/js/sync/sync.js';
import { advance, until } from './clock.mjs';

globalThis.document ??= { hidden: true };

const event = (room, seq) => ({ room, seq, at_ms: seq, user: 'haru', kind: 'message', cid: `c${seq}`, text: 'hi' });
let store;
let sync;
/** Whether the shard of the room `far`, of the invitation and of the user `jun` is lost. */
let isLost;
/** Room → its last seq. */
let ends;
let lists;
/** Runs after a list of rooms was read, before its response arrives. */
let meanwhile;

const flags = () => isLost && { stale: true, partial: true };
const jun = () => (isLost ? { user: 'jun', display_name: 'jun' } : { user: 'jun', display_name: 'Jun', picture: '/j' });

function reach(room) {
  if (isLost && room === 'far') throw new MadangError({ name: 'unavailable', temporary: true });
}

const operations = {
  me: () => ({ user: 'minji', display_name: 'Minji' }),
  rooms() {
    lists += 1;
    const rooms = Object.keys(ends).filter((room) => !isLost || room !== 'far');
    return { rooms: rooms.map((room) => operations.room({ room })), next: null, ...flags() };
  },
  room({ room }) {
    reach(room);
    const my = { state: 'joined', role: 'member', read_seq: 0, unread: ends[room], mentions: 0 };
    const direct = room === 'direct' && { kind: 'direct', peer: jun(), ...(isLost && { stale: true }) };
    return { room, kind: 'group', created_ms: 1, members: 2, last_seq: ends[room], last: null, my, ...direct };
  },
  history({ room, after = 0 }) {
    reach(room);
    return { events: Array.from({ length: ends[room] - after }, (_, n) => event(room, after + n + 1)), more: false };
  },
  members({ room }) {
    reach(room);
    return { members: [{ ...jun(), state: 'joined' }], next: null, ...flags() };
  },
  // The same as the page counts, so that only the flags tell it anything.
  unread: () => ({ unread: ends.near + ends.direct, mentions: 0, ...flags() }),
  invitations: () => ({ invitations: isLost ? [] : [{ room: { room: 'asked' }, by: 'minji' }], ...flags() }),
  contacts: () => ({ contacts: [{ ...jun(), state: 'asking' }], next: null, ...flags() }),
  blocks: () => ({ blocks: [], next: null }),
};

async function call(operation, fields) {
  const response = structuredClone(operations[operation](fields));
  if (operation === 'rooms') await Promise.resolve().then(meanwhile);
  return response;
}

function newPage(saved, device) {
  sync?.disconnected();
  store = createStore();
  sync = createSync(store, call, undefined, undefined, call, device);
  if (saved) store.dispatch({ type: 'state_restored', saved });
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
}

beforeEach(() => {
  [isLost, ends, lists, meanwhile] = [false, { near: 3, far: 5, direct: 1 }, 0, () => {}];
  newPage();
});
afterEach(() => store.dispatch({ type: 'connection_changed', connection: { state: 'waiting' } }));

async function connect(resume) {
  sync.disconnected();
  await sync.connected(resume);
  await advance(1);
}

async function open(room) {
  store.dispatch({ type: 'room_opened', room });
  await sync.openRoom(room);
}

async function recover() {
  isLost = false;
  await until('the list is current', () => store.state.roomsStatus === 'current');
  await advance(40_000);
}

const listed = () => [...store.state.rooms.values()].map(({ room, stale }) => room + (stale ? ' stale' : '')).sort();
const through = (room) => store.state.timelines.get(room)?.through;

test('a partial list keeps known rooms and unsent messages, and is read again until it is current', async () => {
  await connect();
  await open('far');
  store.dispatch({ type: 'send_queued', room: 'far', cid: 'a', text: 'later', at_ms: 1 });
  await open('near');
  [isLost, ends.far] = [true, 8];
  await connect('limited');
  assert.deepEqual([store.state.roomsStatus, listed()], ['partial', ['direct stale', 'far stale', 'near']]);
  assert.equal(store.state.outbox.get('far').length, 1);
  await recover();
  assert.deepEqual([listed(), through('far')], [['direct', 'far', 'near'], 8]);
  lists = 0;
  await advance(60_000);
  assert.equal(lists, 0);
});

test('a user whose only room is missing is not taken for a new one', async () => {
  [isLost, ends] = [true, { far: 5 }];
  await connect();
  assert.deepEqual([hasNoRooms(store.state), isRoomStale(store.state, 'far')], [false, true]);
  ends = {};
  await recover();
  assert.equal(hasNoRooms(store.state), true);
});

test('ids do not replace known names and pictures, and invitations stay', async () => {
  await connect();
  isLost = true;
  await connect('limited');
  await open('near');
  const { state } = store;
  assert.deepEqual([roomName(state, state.rooms.get('direct')), state.pictures.get('jun')], ['Jun', '/j']);
  assert.deepEqual([...state.invitations.keys()], ['asked']);
});

test('members, contacts and invitations that were partial are read again', async () => {
  isLost = true;
  await connect();
  await open('near');
  const partial = () => [store.state.members.get('near').partial, store.state.contactsPartial];
  assert.deepEqual(partial(), [true, true]);
  await recover();
  assert.deepEqual([partial(), store.state.names.get('jun'), store.state.invitations.size], [[false, false], 'Jun', 1]);
});

test('a shard that fails while the page is connected is noticed when one of its rooms is opened', async () => {
  await connect();
  isLost = true;
  await open('far');
  assert.equal(isRoomStale(store.state, 'far'), true);
  await until('the list says so', () => store.state.roomsStatus === 'partial');
  await recover();
  assert.deepEqual([isRoomStale(store.state, 'far'), through('far')], [false, 5]);
});

test('a resume does not end the reading of a partial list', async () => {
  isLost = true;
  await connect();
  isLost = false;
  await connect('ok');
  await recover();
  assert.ok(store.state.rooms.has('far'));
});

test('what is pushed while the list is read again is not undone', async () => {
  isLost = true;
  await connect();
  meanwhile = () => {
    sync.receivePush('event', event('near', ++ends.near));
    sync.receivePush('room_removed', { room: 'direct' });
    ends.added = 1;
    sync.receivePush('room_added', operations.room({ room: 'added' }));
  };
  isLost = false;
  await until('the list is current', () => store.state.roomsStatus === 'current');
  assert.deepEqual([listed(), store.state.rooms.get('near').last_seq], [['added', 'far', 'near'], 4]);
});

test('a page that is opened again shows what the browser kept of a missing room', async () => {
  await connect();
  await open('far');
  const kept = await call('history', { room: 'far', limit: 100 });
  newPage(
    { ...structuredClone(toSave(store.state)), at_ms: 1 },
    { page: (query) => call('history', query), stored: async () => kept },
  );
  isLost = true;
  await connect();
  await open('far');
  assert.deepEqual([isRoomStale(store.state, 'far'), through('far')], [true, 5]);
});
