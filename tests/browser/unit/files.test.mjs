// Files in messages: their size on the page, albums, recordings and the zoom of a picture.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boxOf, endingOf, refusalOf } from '../../../node/web/js/state/files.js';
import { toSend } from '../../../node/web/js/state/outbox.js';
import { isRemoved, REMOVALS_MAX } from '../../../node/web/js/state/removed.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';
import { recordingName, waveformOf } from '../../../node/web/js/views/files/recording.js';
import { movedBy, scaledAt, swipeOf, tapScale, WHOLE } from '../../../node/web/js/views/files/zoom.js';
import { rowsOf } from '../../../node/web/js/views/messages/rows.js';

test('pictures keep their shape, and strips are cut', () => {
  const cases = [
    [{ width: 4000, height: 3000 }, [320, 240]],
    [{ width: 3000, height: 4000 }, [270, 360]],
    [{ width: 200, height: 100 }, [200, 100]],
    [{ width: 16, height: 16 }, [72, 72]],
    [{ width: 10_000, height: 100 }, [320, 128]],
    [{ width: 100, height: 10_000 }, [100, 250]],
    [{}, [240, 180]],
  ];
  for (const [size, [width, height]] of cases) assert.deepEqual(boxOf(size), { width, height });
});

test('a file shows its ending, and the limit is checked before anything is sent', () => {
  assert.equal(endingOf({ name: '계약서.hwp', mime: 'application/octet-stream' }), 'HWP');
  assert.equal(endingOf({ name: 'notes', mime: 'text/plain;charset=utf-8' }), 'PLAIN');
  assert.equal(refusalOf({ size: 5 }, { file_bytes_max: 5 }), null);
  assert.equal(refusalOf({ size: 6 }, { file_bytes_max: 5 }), 'files.tooLarge');
  assert.equal(refusalOf({ size: 6 }, { file_bytes_max: 0 }), 'files.off');
  assert.equal(refusalOf({ size: 6 }, null), 'files.off');
});

const picture = (seq, more = {}) => ({
  room: 'R',
  seq,
  at_ms: seq,
  user: 'haru',
  kind: 'message',
  cid: `c${seq}`,
  text: '',
  content: { type: 'image', file: `f${seq}` },
  ...more,
});
const shape = (events, waiting = []) =>
  rowsOf({ ...EMPTY, me: { user: 'minji' } }, { room: 'R', events, waiting, divider: null })
    .filter(({ type }) => type !== 'day')
    .map((row) => row.parts?.map(({ event }) => event.seq ?? event.cid) ?? row.event.seq ?? row.key);

test('pictures of one user right after each other are an album', () => {
  assert.deepEqual(shape([picture(1, { text: 'our garden' }), picture(2), picture(3)]), [[1, 2, 3]]);
  assert.deepEqual(shape([picture(1), picture(2, { text: 'another' }), picture(3)]), [1, [2, 3]]);
  assert.deepEqual(shape([picture(1), picture(2, { user: 'tomas' }), picture(3, { reply: 1 })]), [1, 2, 3]);
  assert.deepEqual(shape([picture(1), picture(2, { at_ms: 3_600_000 })]), [1, 2]);
  assert.deepEqual(shape([picture(1), picture(2, { content: undefined, deleted: {} }), picture(3)]), [1, 2, 3]);
});

test('pictures on their way join the album, and failed ones leave it', () => {
  const file = { name: 'a.png', mime: 'image/png', bytes: 1 };
  const waiting = ['x', 'y', 'z'].map((cid) => ({ cid, text: '', at_ms: 2, status: 'waiting', file }));
  assert.deepEqual(shape([picture(1, { user: 'minji' })], waiting), [[1, 'x', 'y', 'z']]);
  waiting[1].status = 'failed';
  assert.deepEqual(shape([], waiting), ['x', 'y', 'z']);
});

test('files belong to a draft and leave with it', () => {
  const file = { id: 'x', name: 'a.png', mime: 'image/png', bytes: 1 };
  const chosen = reduce(EMPTY, { type: 'files_chosen', room: 'R', key: 'R', files: [file, { ...file, id: 'y' }] });
  assert.deepEqual(
    reduce(chosen, { type: 'file_removed', key: 'R', id: 'x' })
      .drafts.get('R')
      .files.map(({ id }) => id),
    ['y'],
  );
  assert.equal(reduce(chosen, { type: 'draft_sent', key: 'R' }).drafts.size, 0);
});

test('a waveform has at most 64 levels, the loudest is 100', () => {
  assert.deepEqual(waveformOf([5, 50, 25]), [10, 100, 50]);
  assert.deepEqual(waveformOf([]), []);
  const long = waveformOf(Array.from({ length: 1_000 }, (_, n) => n % 80));
  assert.deepEqual([long.length, Math.max(...long)], [64, 100]);
});

test('a recording is named after its time', () => {
  assert.equal(recordingName('audio/mp4', new Date(2026, 0, 2, 3, 4)), 'voice-2026-01-02-0304.m4a');
});

test('a picture is zoomed around the fingers and stays on the stage', () => {
  const stage = { width: 400, height: 200 };
  const zoomed = scaledAt(WHOLE, 2, { x: 100, y: 0 }, stage);
  assert.deepEqual(zoomed, { scale: 2, x: -100, y: 0 });
  assert.deepEqual(movedBy(zoomed, -500, 500, stage), { scale: 2, x: -200, y: 100 });
  assert.deepEqual(scaledAt(zoomed, 0.1, { x: 0, y: 0 }, stage), WHOLE);
});

test('a tall picture is zoomed to its own pixels, and cannot be pushed aside', () => {
  const stage = { width: 400, height: 200, pixels: { width: 100, height: 6_000 } };
  const zoomed = scaledAt(WHOLE, 1_000, { x: 0, y: 0 }, stage);
  assert.deepEqual(movedBy(zoomed, 500, 9_000, stage), { scale: 30, x: 0, y: 2_900 });
  assert.deepEqual([tapScale(stage), tapScale({ ...stage, pixels: { width: 4_000, height: 3_000 } })], [30, 2.5]);
});

test('a file that may have a location waits until its own message is retried', () => {
  const file = { name: 'a.avi', mime: 'video/x-msvideo', bytes: 1 };
  const stored = { type: 'file', file: 'f', may_have_location: true };
  const after = (state, ...inputs) => inputs.reduce((next, input) => reduce(next, { room: 'R', ...input }), state);
  const held = after(
    EMPTY,
    { type: 'send_queued', cid: 'a', text: 'hi' },
    { type: 'send_failed', cid: 'a', error: 'internal' },
    ...['b', 'c'].flatMap((cid) => [
      { type: 'send_queued', cid, text: '', file },
      { type: 'upload_finished', cid, stored },
    ]),
  );
  const sent = (cid) => toSend(after(held, { type: 'send_retried', cid }).outbox.get('R')).map((each) => each.cid);
  assert.deepEqual([toSend(held.outbox.get('R')), sent('a'), sent('b')], [[], ['a'], ['b']]);
});

test('each way in which a message goes takes it out of lists, the search and the thread', () => {
  const events = [picture(4), picture(9), picture(4, { room: 'S' })];
  const search = { found: events.map((event) => ({ event })) };
  const start = { ...EMPTY, search, thread: { room: 'R', seq: 4, root: events[0], events: [], through: 0 } };
  const [deleted, expired] = [
    { kind: 'deleted', target: 4 },
    { kind: 'expired', before: 9 },
  ].map((event) => ({ room: 'R', seq: 10, ...event }));
  for (const [input, left] of [
    [{ type: 'event_heard', event: deleted }, events.slice(1)],
    [{ type: 'event_heard', event: expired }, events.slice(1)],
    [{ type: 'page_loaded', room: 'R', where: 'missed', events: [deleted] }, events.slice(1)],
    [{ type: 'page_loaded', room: 'R', where: 'missed', events: [expired] }, events.slice(1)],
    [{ type: 'room_removed', room: 'R' }, events.slice(2)],
  ]) {
    const state = reduce(start, input);
    assert.deepEqual(
      events.filter((event) => !isRemoved(state, event)),
      left,
    );
    assert.deepEqual(
      state.search.found.map(({ event }) => event),
      left,
    );
    assert.equal(state.thread?.root?.content, undefined);
  }
  const many = Array.from({ length: REMOVALS_MAX + 1 }, (_, seq) => picture(seq, { deleted: {} }));
  assert.equal(reduce(EMPTY, { type: 'page_loaded', room: 'R', events: many }).removals.length, REMOVALS_MAX);
});

test('a swipe has a direction', () => {
  assert.deepEqual(
    [swipeOf(-90, 10), swipeOf(90, -10), swipeOf(5, 120), swipeOf(70, 60), swipeOf(10, 10)],
    ['next', 'previous', 'close', null, null],
  );
});
