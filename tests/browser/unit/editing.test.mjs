// What the composer does with formatting, and `#room`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endsInCode, endsInCodeBlock, toggleStars } from '../../../node/web/js/text/editing.js';
import { ROOM_TAG, roomsTagged, tagOf } from '../../../node/web/js/text/room-tags.js';

test('bold and italic are put where the page formats them, and taken away again', () => {
  for (const [before, stars, after] of [
    ['a ‹b ›c', 2, 'a ‹**b** ›c'],
    ['‹**bc**›', 2, '‹bc›'],
    ['**‹b›**', 1, '‹***b***›'],
    ['‹***b***›', 2, '‹*b*›'],
    ['un‹believ›able', 2, '‹**unbelievable**›'],
    ['정말‹중요›해요', 2, '정말‹**중요**›해요'],
    ['‹- a\n\n> b›', 1, '‹- *a*\n\n> *b*›'],
    ['a ‹›', 2, 'a **‹›**'],
    ['a **‹›**', 2, 'a ‹›'],
    ['**b‹›**', 2, '**b**‹›'],
    ['a word‹›', 2, 'a **word**‹›'],
  ]) {
    const plain = before.replace(/[‹›]/g, '');
    const { range, text, selection } = toggleStars(plain, [before.indexOf('‹'), before.indexOf('›') - 1], stars);
    const next = plain.slice(0, range[0]) + text + plain.slice(range[1]);
    assert.equal(`${next.slice(0, selection[0])}‹${next.slice(...selection)}›${next.slice(selection[1])}`, after);
  }
});

test('code is open from its fence to the next', () => {
  for (const text of ['```', 'a\n```js\nb', '1. ```', '```\na\n```\n```']) assert.ok(endsInCodeBlock(text), text);
  for (const text of ['```a```', '```\na```', 'type ``` first', '`a']) assert.ok(!endsInCodeBlock(text), text);
  assert.deepEqual(['`a', '`a` b', '`a\nb'].map(endsInCode), [true, false, false]);
});

test('the tag of a title leads to its room, also with a particle', () => {
  const rooms = ['🍜 점심 모임', 'Dev & Ops', 'dev', '2026 plan', '영업', '영업과', ''].map((title) => ({ title }));
  const led = (text) => roomsTagged(rooms, ROOM_TAG.exec(text)[1]).map(({ title }) => title);
  for (const { title } of rooms.slice(0, -1)) assert.deepEqual(led(`(#${tagOf(title)}).`), [title]);
  assert.deepEqual(['#점심-모임에서', '#dev_ops', '#devil', '#영업팀'].map(led), [
    ['🍜 점심 모임'],
    ['Dev & Ops'],
    [],
    [],
  ]);
  assert.doesNotMatch('C#7a #12 # a a/#b &#x27;', ROOM_TAG);
});
