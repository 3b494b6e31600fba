// Messages that are written live, in the page's state and text.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { readThrough } from '../../../node/web/js/state/messages.js';
import { messageRights } from '../../../node/web/js/state/permissions.js';
import { linkIn } from '../../../node/web/js/state/web-previews.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';
import { keepLiveTexts } from '../../../node/web/js/sync/live.js';
import { createReadMarks } from '../../../node/web/js/sync/read-marks.js';
import { parseMarkdown } from '../../../node/web/js/text/markdown.js';
import { plainText } from '../../../node/web/js/text/plain-text.js';
import { shownText } from '../../../node/web/js/text/unfinished.js';
import { rowsOf } from '../../../node/web/js/views/messages/rows.js';

const room = 'R';
const event = (seq, kind, more) => ({ room, seq, at_ms: seq, user: 'bot', kind, ...more });
const message = (seq, more) => event(seq, 'message', { cid: `c${seq}`, text: '', ...more });
const writing = (seq, more) => message(seq, { live: 'writing', ...more });
const page = (where, events) => ({ type: 'page_loaded', room, where, events, more: false, newest: true });
const replies = (events) => ({ type: 'page_loaded', room, thread: 1, asOf: 1, where: 'newest', events, more: false });

/** A page with the room open. Each of `reads` answers one call of `live_text`. */
function opened(events) {
  const listeners = [];
  const store = {
    state: { ...EMPTY, me: { user: 'minji' }, connection: { state: 'online' } },
    subscribe: (listener) => listeners.push(listener),
    dispatch(input) {
      store.state = reduce(store.state, input);
      for (const listener of listeners) listener(store.state, input);
    },
  };
  const reads = [];
  const hear = keepLiveTexts(store, () => new Promise((answer) => reads.push(answer)));
  store.dispatch({ type: 'room_opened', room });
  store.dispatch(page('first', events));
  return {
    store,
    reads,
    part: (seq, offset, text) => hear({ room, seq, offset, text }),
    heard: (each) => store.dispatch({ type: 'event_heard', event: each }),
    last: () => store.state.timelines.get(room).events.at(-1),
  };
}

test('parts join by bytes without a read, and one that comes after the end changes nothing', () => {
  const { reads, part, heard, last } = opened([message(1)]);
  heard(writing(2, { text: '안녕' }));
  for (const _ of ['once', 'again']) part(2, 6, '하세요');
  assert.equal(last().text, '안녕하세요');
  heard(event(3, 'edited', { target: 2, text: '안녕하세요!', live: 'finished' }));
  part(2, 16, ' late');
  assert.deepEqual([last().text, last().live, last().edited, reads], ['안녕하세요!', 'finished', undefined, []]);
});

test('who comes in the middle gets the text so far, and the parts that overtook it', async () => {
  const { reads, part, last } = opened([writing(1)]);
  part(1, 3, ' two');
  reads[0]({ text: 'one', live: 'writing' });
  await settled();
  assert.deepEqual([last().text, reads.length], ['one two', 1]);
});

test('a new connection reads what was written meanwhile', async () => {
  const { store, reads, heard, last } = opened([message(1)]);
  heard(writing(2));
  store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
  reads[0]({ text: 'missed', live: 'writing' });
  await settled();
  assert.equal(last().text, 'missed');
});

test('a reply grows in its thread, and ends there also by a page of the timeline', () => {
  const { store, part, heard } = opened([message(1)]);
  store.dispatch({ type: 'thread_opened', room, seq: 1 });
  store.dispatch(replies([]));
  heard(writing(2, { thread: 1, thread_number: 1 }));
  part(2, 0, 'half');
  assert.equal(store.state.thread.events[0].text, 'half');
  store.dispatch(page('missed', [event(3, 'edited', { target: 2, text: 'half of it', live: 'stopped' })]));
  const [{ text, live }] = store.state.thread.events;
  assert.deepEqual([text, live], ['half of it', 'stopped']);
});

test('no beginning of a text shows what its spoilers hide', () => {
  const texts = [
    'It was ||the XX, and XX\nor XX|| all along, ||XX||.',
    '- ||XX **XX** https://example.org/XX XX||',
    '> 범인은 ||XX || XX||',
    '```\na || b\n```\n||XX||',
  ];
  for (const whole of texts)
    for (const live of ['writing', 'stopped', 'abandoned'])
      for (let length = 0; length <= whole.length; length++) {
        const text = whole.slice(0, length);
        assert.doesNotMatch(plainText(shownText({ text, live })), /X/, text);
      }
});

test('what opens nothing stays as it is, and so does a finished text', () => {
  for (const text of ['a || b', 'a ||', '||a|| b', '||a||', '```\na\n```', '```\na\n```\nb'])
    assert.equal(shownText({ text, live: 'writing' }), text);
  assert.equal(shownText({ text: '||a', live: 'finished' }), '||a');
});

test('code grows as code', () => {
  for (const text of ['```js\nlet a', '```js\nlet a\n', '```js\nlet a\n``']) {
    const [{ language, source }] = parseMarkdown(shownText({ text, live: 'writing' }));
    assert.deepEqual([language, source], ['js', 'let a'], text);
  }
});

test('a message that is being written has no preview, and is neither edited nor forwarded', () => {
  const offered = (live) => {
    const each = message(1, { text: 'https://example.org', live });
    const { edit, forward } = messageRights({ kind: 'group', my: { state: 'joined' } }, each, 'bot');
    return [linkIn(each) !== null, edit, forward];
  };
  assert.deepEqual(offered('writing'), [false, false, false]);
  assert.deepEqual(offered('finished'), [true, true, true]);
});

const ending = (seq, target) => event(seq, 'edited', { target, text: 'Here it is.', live: 'finished' });

test('the end of a live message is marked as read when somebody sees it, although the marker has passed its opening', () => {
  const { store, heard } = opened([writing(1)]);
  const my = { state: 'joined', read_seq: 1, unread: 0 };
  store.state = { ...store.state, rooms: new Map([[room, { room, my, last_seq: 1, last: writing(1) }]]) };
  const marked = [];
  let isSeen = false;
  const call = (op, { seq }) => new Promise(() => op === 'mark_read' && marked.push(seq));
  const { markRead } = createReadMarks(store, call, { isOutdated: () => false, sees: () => isSeen, onStale() {} });
  heard(ending(2, 1));
  markRead();
  assert.deepEqual(marked, []);
  isSeen = true;
  markRead();
  assert.deepEqual(marked, [2]);
});

test('a message that ended after the marker is new, and reading it passes no unseen row', () => {
  const { store } = opened([message(1, { live: 'finished', live_end_seq: 3 }), message(2), ending(3, 1), message(4)]);
  const { events } = store.state.timelines.get(room);
  assert.deepEqual(
    [1, 2, 4].map((seq) => readThrough(events, seq)),
    [1, 3, 4],
  );
  const rows = rowsOf(store.state, { room, events, waiting: [], divider: 2 });
  assert.deepEqual(rows.map(({ key }) => key).slice(1), ['divider', '1', '2', '4']);
});

test('a thread that is opened after the end of its live reply is read past that end', () => {
  const { store } = opened([message(1)]);
  store.dispatch({ type: 'thread_opened', room, seq: 1 });
  store.dispatch(replies([message(2, { thread: 1, live: 'finished', live_end_seq: 3 })]));
  assert.equal(readThrough(store.state.thread.events, 2), 3);
});

test('a message that failed keeps its open spoiler hidden', () =>
  assert.doesNotMatch(plainText(shownText({ live: 'failed', text: '범인은 ||집사' })), /집사/));
