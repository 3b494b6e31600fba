// Which rows count their readers, and to which message a date leads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY } from '../../../node/web/js/store.js';
import { firstSince } from '../../../node/web/js/views/messages/go-to-date.js';
import { rowsOf } from '../../../node/web/js/views/messages/rows.js';

const message = (seq, more) => ({ kind: 'message', room: 'R', seq, user: 'ann', text: 'hi', at_ms: seq * 10, ...more });

test('only direct rooms and small groups show how many have not read', () => {
  const shown = (kind, members) => {
    const receipts = new Map([['R', new Map([['bo', { user: 'bo', read_seq: 0, received_seq: 0 }]])]]);
    const state = { ...EMPTY, rooms: new Map([['R', { kind, members }]]), receipts };
    return rowsOf(state, { room: 'R', events: [message(5)], waiting: [], divider: null }).at(-1).notRead ?? 0;
  };
  assert.deepEqual([shown('direct', 2), shown('group', 8), shown('group', 9), shown('open', 3)], [1, 1, 0, 0]);
});

test('a date leads to the first message since, and asks the server only for what is not loaded', async () => {
  const log = [1, 2, 3, 4, 5, 6, 7].map((seq) => message(seq, (seq === 2 || seq === 6) && { thread: 1 }));
  const timelines = new Map([['R', { events: log.slice(3, 5), older: true, newest: false }]]);
  const find = async (at_ms, thread) => {
    let calls = 0;
    const call = async (_, { from_ms = 0, after = 0, seq, limit }) => {
      calls++;
      const events = log.filter((each) => each.at_ms >= from_ms && each.seq > after && (!seq || each.thread === seq));
      return { events: events.slice(0, limit), more: events.length > limit };
    };
    return [await firstSince({ store: { state: { ...EMPTY, timelines } }, call }, { room: 'R', thread }, at_ms), calls];
  };
  assert.deepEqual(await find(50), [5, 0]);
  assert.deepEqual(await find(15), [3, 1]);
  assert.deepEqual(await find(51), [7, 1]);
  assert.deepEqual(await find(71), [undefined, 1]);
  assert.deepEqual(await find(21, 1), [6, 2]);
});

test('secret messages that the device lacks are one line, under the last of their days', () => {
  const on = (day, seq, unreadable) => message(seq, { at_ms: day * 86_400_000, unreadable });
  const events = [on(1, 1, 'earlier'), on(2, 2, 'earlier'), on(2, 3, 'earlier'), on(2, 4), on(2, 5, 'failed')];
  const rows = rowsOf(EMPTY, { room: 'R', events, waiting: [], divider: null });
  assert.deepEqual(
    rows.map(({ type }) => type),
    ['day', 'absent', 'message', 'message'],
  );
  assert.deepEqual([rows[0].at_ms, rows[1].parts.length, rows[2].first], [events[3].at_ms, 3, true]);
});
