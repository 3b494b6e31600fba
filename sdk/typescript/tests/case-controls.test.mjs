// The cases of sdk/client-cases.json can fail: for a careless client, and if they are not true of a node.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from '../../../tests/browser/harness.mjs';
import { binary } from '../../../tests/browser/node.mjs';
import { CASES, play, routesOf } from '../cases/play.mjs';
import { nodeFor } from './people.mjs';

const RUN = join(import.meta.dirname, '../cases/run.mjs');
const DRIVER = [process.execPath, join(import.meta.dirname, 'case-driver.mjs')];
const careless = (trap) => [process.execPath, join(import.meta.dirname, 'careless-driver.mjs'), `${trap}`];

/** Resolves with the exit code of the manual's command, and what it has printed. */
async function run(...words) {
  binary();
  const { code = 0, stdout, stderr } = await promisify(execFile)(process.execPath, [RUN, ...words]).catch((end) => end);
  return { code, said: stdout + stderr };
}

async function optionsFor(t) {
  const { url } = await nodeFor(t);
  return { url, routes: await routesOf(url) };
}

test('the runner fails with a driver that cannot start, and with words that choose no case', async () => {
  const missing = await run('--only', 'a ping', '--', join(import.meta.dirname, 'no-such-driver'));
  assert.equal(missing.code, 1);
  assert.match(missing.said, /the driver cannot be started/);
  const none = await run('--without', 'unraed', '--', ...DRIVER);
  assert.equal(none.code, 2);
  assert.match(none.said, /no case has "unraed"/);
});

test('a case whose events or counts are not those of the node is wrong', async (t) => {
  const options = { ...(await optionsFor(t)), command: DRIVER };
  for (const expect of [{ events: 2 }, { counts: { unread: 1, mentions: 1 } }]) {
    const steps = [{ jun: 'send', with: { text: 'a' } }, { expect }];
    await assert.rejects(play({ steps }, options), /the case is wrong/);
  }
});

test('the errors that the cases make up are those of the protocol', async () => {
  const protocol = await readFile(new URL('../../../docs/protocol.md', import.meta.url), 'utf8');
  const errors = CASES.flatMap(({ steps }) => steps.flatMap(({ error }) => error ?? []));
  assert.ok(errors.length > 0);
  for (const { code, name, status, temporary } of errors)
    assert.ok(protocol.includes(`| ${code} | ${name} | ${status} | ${temporary ? 'yes' : 'no'} |`), name);
});

test('each case of a trap fails a client that falls into it, and passes it otherwise', async (t) => {
  const options = await optionsFor(t);
  const cases = CASES.filter(({ trap }) => trap !== undefined);
  assert.deepEqual(new Set(cases.map(({ trap }) => trap)), new Set([1, 2, 3, 4, 5, 6, 7]));
  for (const each of cases) await play(each, { ...options, command: careless(0) });
  const fails = (each) =>
    assert.rejects(play(each, { ...options, command: careless(each.trap), limitMs: 3_000 }), /expected/, each.name);
  await Promise.all(cases.map(fails));
});
