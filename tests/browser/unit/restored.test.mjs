// The page as it was last shown, and what closed tabs have not sent.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddress } from '../../../node/web/js/address.js';
import { stillKept, toSave } from '../../../node/web/js/state/restored.js';
import { lacksFirstPage } from '../../../node/web/js/state/timeline.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';

const message = (seq, room = 'R') => ({ kind: 'message', room, seq, user: 'haru', text: `m${seq}`, at_ms: seq });
const room = (id, last_seq) => ({ room: id, last_seq, my: { state: 'joined', read_seq: last_seq, unread: 0 } });
const page = (count) => Array.from({ length: count }, (_, n) => message(n + 1));

const shown = [
  { type: 'connection_changed', connection: { state: 'online', session: 'S', user: 'minji', limits: {} } },
  { type: 'rooms_loaded', first: true, rooms: [room('R', 80), room('Q', 5)], next: null },
  { type: 'me_loaded', profile: { user: 'minji', display_name: '민지' } },
  { type: 'room_opened', room: 'R' },
  { type: 'page_loaded', room: 'R', where: 'first', events: page(80), more: false },
].reduce(reduce, EMPTY);
const saved = { ...structuredClone(toSave(shown)), at_ms: 1_000 };
const again = [
  { type: 'room_opened', room: 'R' },
  { type: 'state_restored', saved },
  { type: 'page_loaded', room: 'R', where: 'first', events: page(80), more: false, restored: true },
].reduce(reduce, EMPTY);
const listed = (last_seq) =>
  [
    { type: 'rooms_loaded', first: true, rooms: [room('R', last_seq)], next: null },
    { type: 'window_checked', place: { room: 'R' } },
  ].reduce(reduce, again);

test('the saved lists lose what has expired, and the messages that release 0.3.0 kept with them', () => {
  const rooms = new Map([1, 3].map((days) => [days, { last: message(days), retention: { days } }]));
  const kept = stillKept({ rooms, timelines: new Map([['R', { events: page(3) }]]) }, 2 * 86_400_000);
  assert.deepEqual([kept.timelines, kept.rooms.get(1).last, kept.rooms.get(3).last], [[], null, message(3)]);
});

test('a page shows its rooms again, and when that was', () => {
  assert.deepEqual([again.rooms.size, again.me.display_name, again.savedAt_ms], [2, '민지', 1_000]);
  assert.equal(toSave(again), null, 'what is old is not stored as new');
});

test('the open room keeps its messages until the server has sent the first page', () => {
  const online = listed(81);
  assert.deepEqual([online.savedAt_ms, lacksFirstPage(online.timelines.get('R'))], [null, true]);
  const loaded = reduce(online, { type: 'page_loaded', room: 'R', where: 'first', events: [message(81)], more: true });
  const timeline = loaded.timelines.get('R');
  assert.deepEqual([timeline.events.map(({ seq }) => seq), lacksFirstPage(timeline)], [[81], false]);
});

test('a room in which nothing has happened since is not loaded again', () => {
  const online = listed(80);
  assert.equal(lacksFirstPage(online.timelines.get('R')), false);
});

test('what the server has sent is not replaced by what was stored', () => {
  assert.equal(reduce(shown, { type: 'state_restored', saved }), shown);
});

test('messages of a closed tab come before newer ones, and each once', () => {
  const entry = (cid, status = 'waiting') => ({ cid, text: cid, status });
  const own = { ...EMPTY, outbox: new Map([['R', [entry('b')]]]), drafts: new Map([['R', { text: 'mine' }]]) };
  const left = {
    outbox: [['R', [entry('a', 'sending'), entry('b')]]],
    drafts: [
      ['R', { text: 'old' }],
      ['Q', { text: 'q' }],
    ],
  };
  const { outbox, drafts } = reduce(own, { type: 'unsent_found', ...left });
  assert.deepEqual(outbox.get('R'), [entry('a'), entry('b')]);
  assert.deepEqual([drafts.get('R').text, drafts.get('Q').text], ['mine', 'q']);
});

test('an address names a room, a message, the inbox or an invite link', () => {
  const named = (text) => Object.entries(parseAddress(text)).filter(([, value]) => value);
  for (const [text, expected] of [
    ['', []],
    ['#01KB', [['room', '01KB']]],
    [
      '#01KB/12',
      [
        ['room', '01KB'],
        ['seq', 12],
      ],
    ],
    ['#01KB/x', [['room', '01KB']]],
    ['#inbox', [['inbox', true]]],
    ['#join/abc/d', [['code', 'abc/d']]],
  ])
    assert.deepEqual(named(text), expected, text);
});
