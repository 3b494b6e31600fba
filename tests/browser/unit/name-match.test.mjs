// Finding names while they are typed, key by key.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matching, nameMatcher, serverPrefixes } from '../../../node/web/js/name-match.js';

const finds = (typed, name) => nameMatcher(typed)(name) !== null;

/** What a field holds after each key on the way to a word, with the keyboard of two sets that most people use. */
const WAYS = {
  가고: ['ㄱ', '가', '각', '가고'],
  민지: ['ㅁ', '미', '민', '민ㅈ', '민지'],
  과일: ['ㄱ', '고', '과', '광', '과이', '과일'],
  닭갈비: ['ㄷ', '다', '달', '닭', '닭ㄱ', '닭가', '닭갈', '닭갈ㅂ', '닭갈비'],
  달걀: ['ㄷ', '다', '달', '닭', '달갸', '달걀'],
  의정: ['ㅇ', '으', '의', '읮', '의저', '의정'],
};

test('a name is found after every key on the way to it', () => {
  for (const [name, ways] of Object.entries(WAYS))
    for (const typed of ways) assert.ok(finds(typed, name), `${typed} on the way to ${name}`);
});

test('initials find a name, also mixed with syllables and where the keyboard joins them', () => {
  for (const typed of ['ㅁㅈ', 'ㄱㅁㅈ', '김ㅁㅈ', '김미ㅈ', 'ㅈ']) assert.ok(finds(typed, '김민지'), typed);
  assert.ok(finds('ㄳ', '강산'), 'ㄱ and ㅅ become one letter');
  for (const typed of ['ㅈㅁ', 'ㅁㄱ', '민ㅁ', '김ㅈㅁ']) assert.ok(!finds(typed, '김민지'), typed);
});

test('a name of one repeated consonant is compared as fast as others', () => {
  const name = 'ㅋ'.repeat(64);
  assert.ok(finds('ㅋ'.repeat(32), name));
  assert.ok(!finds(`${'ㅋ'.repeat(32)}ㅎ`, name));
});

test('another vowel or final is another name', () => {
  for (const typed of ['만지', '민자', '밍', '민지수']) assert.ok(!finds(typed, '민지'), typed);
});

test('case, accents and spaces do not matter, and words are found by their beginning', () => {
  assert.ok(finds('jose', 'José'));
  assert.ok(finds('KIM', 'Minji Kim'));
  assert.ok(finds('점심모임', '점심 모임'));
  assert.ok(finds('Ｍin', 'minji'));
  assert.ok(!finds('inji', 'Minji Kim'));
  assert.ok(finds('팀', 'Design팀'));
});

test('better matches come first, and equal ones keep their order', () => {
  const people = ['김민지', '이 민지', '민지', '민지수', '하루'];
  assert.deepEqual(
    matching(people, '민지', (name) => [name]),
    ['민지', '민지수', '이 민지', '김민지'],
  );
  assert.deepEqual(
    matching(people, '', (name) => [name]),
    people,
  );
  assert.deepEqual(
    matching([{ id: 'minji' }, { id: 'haru', name: '민지' }], 'minji', ({ id, name }) => [id, name]),
    [{ id: 'minji' }],
  );
});

test('a server is asked for whole syllables', () => {
  assert.deepEqual(serverPrefixes('각'), ['각', '가']);
  assert.deepEqual(serverPrefixes('닭'), ['닭', '달']);
  assert.deepEqual(serverPrefixes('민ㅈ'), ['민']);
  assert.deepEqual(serverPrefixes('가'), ['가']);
  assert.deepEqual(serverPrefixes('ㅁㅈ'), []);
  assert.deepEqual(serverPrefixes(' min'), ['min']);
});

test('a name is found as the server finds it, also by letters that have a stroke or stand for two', () => {
  const pairs = {
    jose: 'José Núñez',
    민수: '김민수',
    soren: 'Søren',
    duc: 'Nguyễn Đức',
    isik: 'Işık',
    strauss: 'Strauß',
  };
  for (const [typed, name] of Object.entries(pairs)) assert.ok(finds(typed, name), typed);
});
