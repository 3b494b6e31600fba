// Each error that the page can meet has a sentence in both languages, and none shows its message.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { liveWords, problemText } from '../../../node/web/js/embed/live-words.js';
import en from '../../../node/web/js/i18n/en.js';
import { errorText, loadSentences, t, withSentences } from '../../../node/web/js/i18n/index.js';
import ko from '../../../node/web/js/i18n/ko.js';
import finerEn from '../../../node/web/js/i18n/refusals/en.js';
import finerKo from '../../../node/web/js/i18n/refusals/ko.js';
import { sentenceFor } from '../../../node/web/js/i18n/refusals.js';
import { MadangError } from '../../../node/web/js/sdk.js';

const ROOT = new URL('../../../', import.meta.url);
const read = (path) => readFile(new URL(path, ROOT), 'utf8');
const found = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);

/** Errors of parts that the page does not use, or that the SDK handles itself. */
const NOT_MET = [
  'bad_signature',
  'expires',
  'file_unreadable',
  'storage_in_use',
  'timeline_full',
  'wrong_address',
  'wrong_offset',
];

async function sources(folder) {
  const files = await readdir(new URL(folder, ROOT), { recursive: true });
  const own = files.filter((file) => /\.[jt]s$/.test(file) && !file.startsWith('sdk'));
  return (await Promise.all(own.map((file) => read(`${folder}/${file}`)))).join('\n');
}

/** Empty if there is none. */
function sentence(error, language) {
  const texts = { en, ko }[language];
  const general = texts[`error.${error.name}`] ?? texts[`trust.error.${error.name}`] ?? '';
  return sentenceFor(error, general, { language, fullTime: () => 'TIME', sizeText: (bytes) => `${bytes} B` });
}

function assertSentences(errors) {
  for (const [language, script] of Object.entries({ en: /[a-z]/, ko: /[가-힣]/ }))
    assert.deepEqual(
      errors.filter((error) => !script.test(sentence(error, language)) || sentence(error, language).includes('{')),
      [],
    );
}

test('each error of the server has a sentence, also from a node that gives no details', async () => {
  const names = found(await read('node/protocol/src/error.rs'), /= \d{4}, "(\w+)"/g);
  assert.ok(names.length > 30);
  assertSentences(names.filter((name) => !NOT_MET.includes(name)).map((name) => ({ name })));
});

test('each reason of the server has a sentence of its own', async () => {
  const reasons = found(await read('node/protocol/src/error_reason.rs'), /^ +\w+ = "(\w+)";/gm);
  assert.ok(reasons.length > 40);
  assertSentences(reasons.map((reason) => ({ name: 'none', reason, limit: 3, user: 'jun', retryAfterMs: 9_000 })));
});

test('each error of the SDK and of the page has a sentence', async () => {
  const source = (await sources('sdk/typescript/src')) + (await sources('node/web/js'));
  const made = /(?:MadangError\(\{\s*name: |\b(?:refusal|temporaryError|failure|closedBy)\()'([a-z_]+)'/g;
  const names = [...new Set(found(source, made))];
  assert.ok(names.length > 30);
  assertSentences(names.filter((name) => !NOT_MET.includes(name)).map((name) => ({ name, limit: 3 })));
});

test('both languages have the same finer sentences, with the same values', () => {
  const shape = (texts) => Object.entries(texts).map(([key, text]) => [key, found(text, /\{(\w+)\}/g).sort()]);
  assert.deepEqual(shape(finerKo), shape(finerEn));
});

test('the most exact sentence is chosen for which the error has the values', () => {
  const rows = [
    [
      { name: 'suspended', retryAfterMs: 5, note: 'a {until}' },
      'This account is suspended until TIME. Reason: a {until}',
    ],
    [{ name: 'suspended', retryAfterMs: 0 }, en['error.suspended']],
    [{ name: 'conflict', reason: 'room_full', limit: 1_000 }, /places for 1,000 people/],
    [{ name: 'conflict', reason: 'of_a_later_release' }, en['error.conflict']],
    [{ name: 'conflict', reason: 'constructor' }, en['error.conflict']],
    [{ name: 'too_large', reason: 'too_many', limit: 50, operation: 'pin' }, /50 pinned messages/],
    [{ name: 'too_large', reason: 'too_many', limit: 50, operation: 'ban' }, /at most 50/],
    [{ name: 'too_large', field: 'text', limit: 9 }, /up to 9 B/],
    [{ name: 'not_found', reason: 'no_user' }, en['error.not_found']],
    [{ name: 'banned', other: 'jun' }, /^@jun is banned/],
    [{ name: 'banned' }, en['error.banned']],
    [{ name: 'rate_limited', retryAfterMs: 90_000 }, /in 2 minutes/],
    [{ name: 'slow_mode', retryAfterMs: 9_000, at_ms: 1 }, en['error.slow_mode']],
  ];
  for (const [error, expected] of rows)
    (expected instanceof RegExp ? assert.match : assert.equal)(sentence(error, 'en'), expected);
});

test('a message is shown only if it is a text of the page', async () => {
  const message = 'set_profile: field `display_name`: 1 to 64 characters are wanted, not 0';
  const errors = [
    ...['bad_request', 'too_large', 'conflict', 'suspended', 'content_refused', 'of_a_later_release'].map(
      (name) => new MadangError({ name, message }),
    ),
    new TypeError(message),
    new Error(message),
    new DOMException(message, 'QuotaExceededError'),
  ];
  const shown = () => errors.map(errorText).filter((text) => text.includes('wanted'));
  assert.deepEqual(shown(), []);
  await loadSentences(errors[0]);
  assert.deepEqual(shown(), []);
  assert.match(errorText(errors.at(-1)), /no more space/);
  assert.equal(errorText(new Error(t('day.incomplete'))), t('day.incomplete'));
  // With its values filled in, a text would no longer be known as one.
  assert.deepEqual(found(await sources('node/web/js'), /new Error\(t\(('[^']+'),/g), []);
});

test('an error keeps its fields and learns its request', async () => {
  const refusal = new MadangError({ name: 'too_large', message: '', reason: 'too_many', limit: 7 });
  const error = await withSentences(() => Promise.reject(refusal))('pin', {}).catch((thrown) => thrown);
  assert.match(errorText(error), /7 pinned messages/);
});

test('the live chat has words for what can keep somebody from writing', () => {
  const names = ['muted', 'banned', 'frozen', 'archived', 'slow_mode', 'rate_limited', 'suspended', 'offline'];
  const errors = [...names.map((name) => ({ name })), { name: 'conflict', reason: 'room_full' }];
  for (const language of ['en', 'ko']) {
    const words = liveWords({ settings: { language, texts: {} } });
    assert.deepEqual(
      errors.filter((error) => problemText(words, error) === words.failed),
      [],
    );
    assert.equal(problemText(words, { name: 'of_a_later_release' }), words.failed);
  }
});
