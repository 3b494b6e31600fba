import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UnreadCounter } from '../../dist/esm/rooms/unread.js';

/** A counter for Minji in one room, and a server that answers what `server.my` holds. */
function start(t, my = {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const server = { last_seq: 5, my: { state: 'joined', read_seq: 5, unread: 0, mentions: 0, ...my }, asked: [] };
  const room = () => ({ room: 'r', members: 3, last_seq: server.last_seq, my: server.my });
  const answers = { room, rooms: () => ({ rooms: [room()], next: null }), unread: () => server.my };
  let counts;
  const counter = new UnreadCounter({
    call: async (operation) => server.asked.push(operation) && answers[operation](),
    me: () => 'minji',
    isBlocked: (user) => user === 'troll',
    onCounts: (_, now) => {
      counts = now;
    },
  });
  counter.loaded(room());
  const hear = (more) => counter.heard({ room: 'r', seq: ++server.last_seq, kind: 'message', user: 'jun', ...more });
  const numbers = () => [counts.unread, counts.mentions, counts.threads?.[0].unread];
  async function settle() {
    t.mock.timers.tick(1_000);
    await new Promise(setImmediate);
  }
  return { server, counter, hear, numbers, settle, counts: () => counts };
}

test('writing reads only the room, and blocked people count for nothing', (t) => {
  const { hear, numbers, counts } = start(t, { threads: [{ thread: 2, read_seq: 5, unread: 0, mentions: 0 }] });
  const mentions = { users: ['minji'] };
  for (const [message, expected] of [
    [{ mentions }, [1, 1, 0]],
    [{ thread: 2, mentions }, [2, 2, 1]],
    [{ thread: 2, reply: 2 }, [3, 2, 1]],
    [{ thread: 3 }, [4, 2, 1]],
    [{ user: 'troll', mentions }, [4, 2, 1]],
    [{ user: 'minji', forward: {} }, [4, 2, 1]],
    [{ user: 'minji', thread: 3 }, [4, 2, 1]],
    [{ user: 'minji' }, [1, 1, 1]],
  ]) {
    hear(message);
    assert.deepEqual(numbers(), expected, JSON.stringify(message));
  }
  assert.deepEqual([counts().read_seq, counts().room_read_seq], [5, 13]);
});

test('an own message with keep_unread reads nothing, and is not unread', (t) => {
  const { hear, numbers } = start(t);
  hear({ mentions: { users: ['minji'] } });
  hear({ user: 'minji', keep_unread: true });
  assert.deepEqual(numbers(), [1, 1, undefined]);
});

test('numbers that come late, early or out of order count each message once', (t) => {
  const { counter, hear, counts } = start(t);
  const mark = (read_seq, unread, last_seq, read_version) => {
    counter.marked('r', { read_seq, unread, mentions: 0, last_seq, read_version });
    return [counts().read_seq, counts().unread];
  };
  hear();
  hear();
  assert.deepEqual(mark(6, 0, 6, 1), [6, 1], 'a message has overtaken it');
  assert.deepEqual(mark(7, 1, 8, 2), [7, 1]);
  hear();
  assert.equal(counts().unread, 1, 'it has overtaken a message');
  assert.deepEqual(mark(3, 5, 8, 4), [3, 5], 'marked as unread');
  assert.deepEqual(mark(8, 0, 8, 3), [3, 5], 'an older one');
});

test('the server is asked once after changes of what is unread, and after a break', async (t) => {
  const { server, counter, hear, numbers, settle } = start(t);
  hear();
  hear({ mentions: { room: true } });
  hear({ kind: 'deleted', target: 4 });
  await settle();
  assert.deepEqual(server.asked, [], 'that one was read');
  hear({ kind: 'deleted', target: 6 });
  hear({ kind: 'edited', target: 7 });
  server.my = { ...server.my, unread: 1 };
  await settle();
  assert.deepEqual([server.asked, numbers()], [['room'], [1, 0, undefined]]);

  await counter.recountAll('after a break');
  server.my = { ...server.my, read_seq: 2, unread: 3, read_version: 1 };
  await counter.recountAll('after a break');
  assert.deepEqual([server.asked, numbers()[0]], [['room', 'unread', 'unread', 'rooms'], 3]);
});

test('after a break a long list is read as far as it takes to be sure', async () => {
  // What is unread before and after the break, how many rooms the client has loaded, and the pages that it reads.
  for (const [before, after, loaded, pages] of [
    [{}, {}, 250, 0],
    [{ 240: 2 }, { 240: 2 }, 250, 0],
    [{ 3: 2 }, { 120: 2 }, 250, 2],
    [{ 240: 1 }, { 3: 1 }, 250, 3],
    [{}, { 120: 2 }, 100, 3],
  ]) {
    const changed = Object.keys({ ...before, ...after }).filter((room) => before[room] !== after[room]);
    const rooms = (unread, marked) =>
      Array.from({ length: 250 }, (_, n) => ({
        ...{ room: String(n), members: 2, last_seq: 5 },
        my: {
          state: 'joined',
          read_seq: 5 - (unread[n] ?? 0),
          read_version: marked.includes(String(n)) ? 1 : 0,
          unread: unread[n] ?? 0,
          mentions: 0,
        },
      }));
    const known = {};
    let asked = 0;
    const counter = new UnreadCounter({
      async call(operation, { next = 0, limit }) {
        if (operation === 'unread')
          return { unread: Object.values(after)[0] ?? 0, mentions: 0, read_version: changed.length };
        asked += 1;
        return {
          rooms: rooms(after, changed).slice(next, next + limit),
          next: next + limit < 250 ? next + limit : null,
        };
      },
      me: () => 'minji',
      isBlocked: () => false,
      onCounts: (room, { unread }) => (unread > 0 ? Object.assign(known, { [room]: unread }) : delete known[room]),
      onUnlisted: (room) => Object.assign(known, { [room]: after[room] }),
    });
    for (const room of rooms(before, []).slice(0, loaded)) counter.loaded(room);
    await counter.recountAll('after a break');
    assert.deepEqual([known, asked], [after, pages]);
  }
});

test('a message that overtakes the first answer about its room is counted', async (t) => {
  const { server, counter, hear, numbers, settle } = start(t);
  counter.forget();
  const answer = { room: 'r', members: 3, last_seq: server.last_seq, my: server.my };
  hear();
  server.my = { ...server.my, unread: 1 };
  counter.loaded(answer);
  await settle();
  assert.equal(numbers()[0], 1);
});
