import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyToRoom, lastInRoom, RoomList } from '../../dist/esm/rooms/room-list.js';

const message = (seq, more) => ({
  room: 'r',
  seq,
  kind: 'message',
  user: 'jun',
  at_ms: seq,
  cid: `c${seq}`,
  text: 'hi',
  ...more,
});

test('what was imported is never unread, nor does it read what is', () => {
  const rooms = new RoomList(() => {});
  rooms.start('minji');
  rooms.put({
    room: 'r',
    kind: 'group',
    created_ms: 1,
    last_seq: 5,
    my: { state: 'joined', read_seq: 5, unread: 0, mentions: 0 },
  });
  const unread = () => rooms.get('r').my.unread;
  rooms.apply(message(6));
  assert.equal(unread(), 1);
  rooms.apply(message(7, { imported: true }));
  rooms.apply(message(8, { imported: true, user: 'minji' }));
  assert.equal(unread(), 1);
  assert.equal(rooms.get('r').last_seq, 8);
  rooms.apply(message(9));
  assert.equal(unread(), 2);
  rooms.apply(message(10, { imported_id: 'a' }));
  rooms.apply(message(11, { imported_id: 'b', user: 'minji' }));
  assert.equal(unread(), 3, 'one that came with read markers counts, and only these markers read');
});

test('the last line of a room is no reply that stands only in a thread, and follows what becomes of it', () => {
  let room = { room: 'r', last_seq: 5, last: message(5), my: null };
  const reply = { thread: 2 };
  for (const [fields, expected] of [
    [reply, '5 hi'],
    [reply, '5 hi'],
    [{ kind: 'edited', target: 5, text: 'ho' }, '5 ho'],
    [{ kind: 'deleted', target: 7 }, '5 ho'],
    [{ kind: 'deleted', target: 5 }, '5 '],
    [{ kind: 'expired', before: 6 }, null],
    [{ thread: 6, reply: 6 }, '12 hi'],
    [{ kind: 'deleted', target: 12 }, null],
    [{}, '14 hi'],
  ]) {
    room = applyToRoom(room, message(room.last_seq + 1, fields), 'minji');
    const line = lastInRoom(room);
    assert.equal(line && `${line.seq} ${line.text}`, expected, `after ${room.last_seq}`);
  }
});

test('the path of an uploaded picture lasts until the picture changes', () => {
  let room = { room: 'r', last_seq: 1, last: null, my: null };
  for (const [fields, expected] of [
    [{ picture: 'uploaded-A', picture_path: '/a' }, '/a'],
    [{ topic: 'new' }, '/a'],
    [{ picture: '' }, undefined],
  ]) {
    room = applyToRoom(room, { kind: 'changed', seq: room.last_seq + 1, ...fields }, 'minji');
    assert.equal(room.picture_path, expected);
  }
});
