// When the page stores its lists without waiting for its timer.

import assert from 'node:assert/strict';
import { beforeEach, mock, test } from 'node:test';
import { createLastState } from '../../../node/web/js/last-state.js';
import { LAST_STATE, read } from '../../../node/web/js/shared-storage.js';
import { createStore } from '../../../node/web/js/store.js';

const values = new Map();
const table = {
  get: (key) => ({ result: values.get(key) }),
  put: (value, key) => void values.set(key, value),
  delete: () => values.clear(),
  transaction: {},
};
function firing(handler, target) {
  queueMicrotask(() => target[handler]());
  return target;
}
const database = { transaction: () => firing('oncomplete', { objectStore: () => table }) };
globalThis.indexedDB = { open: () => firing('onsuccess', { result: database }) };
globalThis.IDBKeyRange = { upperBound() {}, lowerBound() {} };
globalThis.document = { hidden: true, documentElement: {} };
mock.timers.enable({ apis: ['setTimeout'] });

let store;
let lastState;
beforeEach(() => {
  values.clear();
  store = createStore();
  lastState = createLastState(store, () => true);
});

const room = (id) => ({ room: id, last_seq: 1, my: { state: 'joined', read_seq: 1, unread: 0 } });
const storedRooms = async () => [...((await read(LAST_STATE))?.rooms.keys() ?? [])].sort();
function connect(user, id) {
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', session: user, user, limits: {} } });
  store.dispatch({ type: 'rooms_loaded', first: true, rooms: [room(id)], next: null });
  store.dispatch({ type: 'me_loaded', profile: { user } });
}

test('the first list of each login is stored at once', async () => {
  for (const user of ['minji', 'haru']) {
    await lastState.open(user);
    connect(user, `of-${user}`);
    assert.deepEqual(await storedRooms(), [`of-${user}`]);
    await lastState.forget();
    store.dispatch({ type: 'session_ended' });
  }
});

test('a list that arrives before the database answers is stored', async () => {
  const opened = lastState.open('minji');
  connect('minji', 'R');
  await opened;
  assert.deepEqual(await storedRooms(), ['R']);
});

test('a room that was just joined is stored when the connection ends', async () => {
  await lastState.open('minji');
  connect('minji', 'R');
  store.dispatch({ type: 'room_loaded', room: room('S') });
  assert.deepEqual(await storedRooms(), ['R']);
  store.dispatch({ type: 'connection_changed', connection: { state: 'waiting' } });
  assert.deepEqual(await storedRooms(), ['R', 'S']);
});
