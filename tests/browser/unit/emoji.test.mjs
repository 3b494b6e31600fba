// The emoji of the picker: search and skin tones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emojiSearch, GROUPS, loadEmoji, readEmoji, TONES, withTone } from '../../../node/web/js/emoji.js';
import text from '../../../node/web/js/emoji-data.js';
import { emojiModule } from '../emoji-data.mjs';

const groups = readEmoji(text);
const search = emojiSearch(groups);
const found = (words) => search(words).map(({ emoji }) => emoji);
const all = new Map(groups.flat().map((each) => [each.emoji, each]));

test('the data file is what its script writes, and has a name in both languages for each emoji', async () => {
  assert.ok((await emojiModule()).includes(text));
  assert.equal(groups.length, GROUPS.length);
  for (const { emoji, en, ko, words } of all.values()) assert.ok(en && ko && words !== undefined, emoji);
});

test('what people type finds emoji, in Korean and English, also half-written', () => {
  assert.ok(found('ㅠㅠ').includes('😭'));
  assert.ok(found('화이팅').includes('💪'));
  assert.ok(found('미안').includes('🙏'));
  assert.ok(found('하ㅌ').includes('❤️'));
  assert.ok(found('red heart').includes('❤️'));
  assert.deepEqual(found('nothing like this'), []);
});

test('a skin tone stands behind the first character', () => {
  assert.equal(withTone(all.get('👍'), TONES[3]), '👍🏽');
  assert.equal(withTone(all.get('☝️'), TONES[5]), '☝🏿');
  assert.equal(withTone(all.get('👩‍🚀'), TONES[1]), '👩🏻‍🚀');
  assert.equal(withTone(all.get('😀'), TONES[3]), '😀');
});

test('the short codes of Slack and GitHub name one emoji, which is also suggested first', async () => {
  const { byCode } = await loadEmoji();
  for (const [code, emoji] of Object.entries({ tada: '🎉', '+1': '👍', white_check_mark: '✅', thinking: '🤔' }))
    assert.deepEqual([byCode(code).emoji, found(code)[0]], [emoji, emoji]);
  assert.equal(byCode('30'), undefined);
});
