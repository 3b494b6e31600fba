// What the user is told when a room leaves their list.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { t } from '../../../node/web/js/i18n/index.js';
import { createStore } from '../../../node/web/js/store.js';
import { announceRemovals } from '../../../node/web/js/views/rooms/leave.js';

globalThis.document = { hidden: false };
globalThis.requestAnimationFrame = () => {};

const my = { state: 'joined', role: 'member', read_seq: 0, unread: 0, mentions: 0 };
const room = { room: 'R', kind: 'group', title: 'general', members: 3, last_seq: 5, last: null, my };
const heard = (kind, more) => ({ type: 'event_heard', event: { room: 'R', seq: 6, kind, user: 'haru', ...more } });
const open = { type: 'room_opened', room: 'R' };
const gone = { type: 'room_removed', room: 'R' };

for (const [name, inputs, keys] of [
  ['a kick is told once', [open, heard('kicked', { target: 'minji' }), gone], ['room.youWereRemoved']],
  ['a ban is told in any room', [heard('banned', { target: 'minji' }), gone], ['room.youWereRemoved']],
  ['the open room never goes in silence', [open, gone], ['room.youAreOut']],
  ["somebody else's kick is not told", [open, heard('kicked', { target: 'jun' })], []],
  ['a kick of the past is not told', [open, heard('kicked', { target: 'minji', seq: 3 })], []],
  ['leaving is not told', [open, heard('left', { user: 'minji' }), gone], []],
])
  test(name, () => {
    const store = createStore();
    const told = [];
    announceRemovals(store, (text) => told.push(text));
    store.dispatch({ type: 'me_loaded', profile: { user: 'minji', display_name: 'Minji' } });
    for (const input of [{ type: 'room_loaded', room }, ...inputs]) store.dispatch(input);
    assert.deepEqual(
      told,
      keys.map((key) => t(key, { name: 'general' })),
    );
  });
