// Both languages have every text that the page uses.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import en from '../../../node/web/js/i18n/en.js';
import ko from '../../../node/web/js/i18n/ko.js';

const JS = fileURLToPath(new URL('../../../node/web/js', import.meta.url));
const blanks = (text) => [...new Set((text.other ?? text).match(/\{\w+\}/g) ?? [])].sort();

test('the dictionaries have the same keys and placeholders', () => {
  assert.deepEqual(Object.keys(ko).sort(), Object.keys(en).sort());
  for (const key of Object.keys(en))
    assert.ok(
      blanks(ko[key]).every((blank) => blanks(en[key]).includes(blank)),
      key,
    );
});

test('no key is in two parts of a dictionary, where one would hide the other', async () => {
  const folder = path.join(JS, 'i18n/en');
  const parts = await Promise.all((await readdir(folder)).map((file) => import(path.join(folder, file))));
  const keys = parts.flatMap((part) => Object.keys(part.default));
  assert.deepEqual(
    keys.filter((key, at) => keys.indexOf(key) < at),
    [],
  );
});

test('the page uses every text, and every text it uses exists', async () => {
  const files = (await readdir(JS, { recursive: true })).filter(
    (file) => file.endsWith('.js') && !/i18n.(en|ko)/.test(file),
  );
  const source = (await Promise.all(files.map((file) => readFile(path.join(JS, file), 'utf8')))).join('\n');
  const asked = new Set([...source.matchAll(/'([a-z]+\.[a-zA-Z]+)'/g)].map((match) => match[1]));
  const prefixes = [...source.matchAll(/`([a-z.]+\.)\$\{/g)].map((match) => match[1]);
  for (const [, key] of source.matchAll(/\bt\('([^']+)'/g)) assert.ok(key in en, `no text for ${key}`);
  for (const key of Object.keys(en))
    assert.ok(asked.has(key) || prefixes.some((prefix) => key.startsWith(prefix)), `nobody asks for ${key}`);
});

/** The endings of sentences in a Korean text that are not 해요체. Labels such as `읽음` are no sentences. */
function otherEndings(text) {
  // ㅂ is the 17th of the 28 finals of a syllable.
  const isFormal = ([, before]) => (before.codePointAt(0) - 0xac00) % 28 === 17;
  return [
    ...[...text.matchAll(/([가-힣])(?:니다|니까|시오|시다)(?![가-힣])/g)].filter(isFormal),
    ...text.matchAll(/[가-힣]*(?<![요죠])(?<=[가-힣])[.?!](?=\s|$)/g),
    ...text.matchAll(/[가-힣]+(?<![마보])다$/g),
  ].map(([ending]) => ending);
}

test('Korean is 해요체 throughout, also in the pages, the worker and the notifications of the server', async () => {
  for (const text of ['바꿀 수 없습니다', '지웁니까? 네', '입력하십시오', '방이 없다', '저장됐어. 고마워요.'])
    assert.notDeepEqual(otherEndings(text), [], text);
  const texts = Object.values(ko).flatMap((text) => (typeof text === 'string' ? [text] : Object.values(text)));
  const server = '../../../node/service/src/notifications/content/text.rs';
  for (const file of [
    '../index.html',
    '../staff.html',
    '../cluster.html',
    'worker/notifications.js',
    'i18n/refusals/ko.js',
    'embed/live-words.js',
    server,
  ]) {
    const [source] = (await readFile(path.join(JS, file), 'utf8')).split('#[cfg(test)]');
    const korean = source.match(/[^'"<>\n]*[가-힣][^'"<>\n]*/g);
    assert.ok(korean, `${file} has Korean texts`);
    texts.push(...korean);
  }
  assert.deepEqual(
    texts.filter((text) => otherEndings(text).length > 0),
    [],
  );
});
