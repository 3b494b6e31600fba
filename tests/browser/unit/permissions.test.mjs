// What the page offers to a muted member and on a closed server, and to whom it offers to stop a live message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allows, may, mayStop, mayWriteTo, messageRights } from '../../../node/web/js/state/permissions.js';

/** @type {(my?: object, more?: object) => object} */
const roomOf = (my, more) => ({ kind: 'group', my: { state: 'joined', role: 'member', ...my }, ...more });
const MUTED = { muted_until_ms: Number.MAX_SAFE_INTEGER };

test('a muted member is offered nothing that others would see, until the mute is over', () => {
  const message = { user: 'minji', text: 'a' };
  const offered = (muted_until_ms) => {
    const room = roomOf({ role: 'admin', muted_until_ms });
    const { reply, react, thread, edit, pin } = messageRights(room, message, 'minji');
    return new Set([
      reply,
      react,
      thread,
      edit,
      pin,
      ...['describe', 'configure', 'invite'].map((what) => may(room, what)),
    ]);
  };
  assert.deepEqual(offered(MUTED.muted_until_ms), new Set([false]));
  assert.deepEqual(offered(1), new Set([true]));
});

test('a live message is stopped by its sender, by moderators, and by those whom it is for', () => {
  const named = { stop_by: ['minji'] };
  const rows = [
    ['a bystander', false, roomOf(), { reply: 1 }, { user: 'haru' }],
    ['if the root is not loaded', false, roomOf(), { thread: 1 }],
    ['anybody, if nobody is answered', true, roomOf(), {}],
    ['who is answered', true, roomOf(), { reply: 1 }, { user: 'minji' }],
    ['in a direct room', true, roomOf({}, { kind: 'direct' }), { reply: 1 }],
    ['who is named', true, roomOf(), named],
    ['who is answered, if others are named', false, roomOf(), { stop_by: ['haru'] }, { user: 'minji' }],
    ['the sender', true, roomOf(), { user: 'minji', stop_by: [] }],
    ['a moderator', true, roomOf({ role: 'moderator' }), { stop_by: [] }],
    ['who is muted', false, roomOf(MUTED), named],
    ['who may not send', false, roomOf({}, { rights: { send: 'moderator' } }), named],
    ['after the end', false, roomOf(), { ...named, live: 'finished' }],
  ];
  for (const [who, wanted, room, more, answered] of rows)
    assert.equal(mayStop(room, { user: 'bot', live: 'writing', ...more }, 'minji', answered), wanted, who);
});

test('a closed server allows what the profile lists, and the direct rooms that are there', () => {
  const rooms = new Map([['R', roomOf({}, { kind: 'direct', peer: { user: 'haru' } })]]);
  const offered = (me) => [
    allows({ me }, 'rename'),
    mayWriteTo({ me, rooms, deletedUsers: new Set() }, 'jun'),
    mayWriteTo({ me, rooms, deletedUsers: new Set() }, 'haru'),
  ];
  assert.deepEqual(offered({}), [true, true, true]);
  assert.deepEqual(offered({ may: [] }), [false, false, true]);
  assert.deepEqual(offered({ may: ['create_rooms'] }), [false, true, true]);
});

test("what a server has sent in a member's name is deleted only by role", () => {
  const mayDelete = (role, server) => messageRights(roomOf({ role }), { user: 'minji', server }, 'minji').delete;
  assert.deepEqual([mayDelete('member'), mayDelete('member', true), mayDelete('moderator', true)], [true, false, true]);
});
