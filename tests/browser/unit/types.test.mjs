// `tsc` checks the files of the page that ask for it. All must, except the older ones of node/web/untyped.txt.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

/** The list only shrinks: lower this number with it, and never raise it. */
const UNTYPED_MAX = 267;

const WEB = new URL('../../../node/web/', import.meta.url);
const read = (name) => readFileSync(new URL(name, WEB), 'utf8');
const sources = readdirSync(new URL('js', WEB), { recursive: true }).filter((name) => name.endsWith('.js'));
const listed = read('untyped.txt').trim().split('\n');
const isChecked = (name) => read(`js/${name}`).startsWith('// @ts-check\n');

test('a file of the page begins with // @ts-check, unless it is on the list of older files', () => {
  const unchecked = sources.filter((name) => !isChecked(name) && !listed.includes(name));
  assert.deepEqual(unchecked, []);
});

test('the list of older files only shrinks, and names no file that is gone or has types', () => {
  assert.ok(listed.length <= UNTYPED_MAX, 'give the new file types instead of listing it');
  const needless = listed.filter((name) => !sources.includes(name) || isChecked(name));
  assert.deepEqual(needless, [], 'remove these from node/web/untyped.txt');
});

test('no file with types switches the check off', () => {
  const evades = /@ts-(ignore|nocheck|expect-error)|@(type|param|returns|typedef|property) \{[^\n]*\bany\b[^\n]*\}/;
  const evading = sources.filter((name) => isChecked(name) && evades.test(read(`js/${name}`)));
  assert.deepEqual(evading, []);
});
