// When a list is read again, and how seldom.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MadangError } from '../../../node/web/js/sdk.js';
import { createStore } from '../../../node/web/js/store.js';
import { follow } from '../../../node/web/js/views/shared/follow.js';
import { advance } from './clock.mjs';

const page = new EventTarget();
globalThis.addEventListener = page.addEventListener.bind(page);
globalThis.document = { hidden: false };
globalThis.requestAnimationFrame = () => {};

const ANNOUNCED = { isChangedBy: ({ type }) => type === 'inbox_changed' };

/** An open list after its first read. `readsIn(ms, each)` counts the reads of that time, with `each()` every 100 ms. */
async function open(t, rules) {
  const store = createStore();
  const connect = () => store.dispatch({ type: 'connection_changed', connection: { state: 'online' } });
  connect();
  const el = { isConnected: true, parentElement: { getClientRects: () => [{}] } };
  const list = { store, el, connect, answers: [], errors: [], change: () => store.dispatch({ type: 'inbox_changed' }) };
  let reads = 0;
  const read = async () => {
    reads += 1;
    await list.answers.shift()?.();
  };
  await follow({ store }, el, read, { ...rules, failed: ({ name }) => list.errors.push(name) })();
  list.readsIn = async (ms, each = () => {}) => {
    const before = reads;
    for (let passed = 0; passed < ms; passed += 100) {
      each();
      await advance(100);
    }
    return reads - before;
  };
  t.after(() => Object.assign(el, { isConnected: false }));
  return list;
}

test('a list whose changes are announced asks for nothing while idle, and once for a burst or a connect', async (t) => {
  const { readsIn, change, connect } = await open(t, ANNOUNCED);
  assert.equal(await readsIn(60_000), 0);
  for (let n = 0; n < 50; n++) change();
  assert.equal(await readsIn(2_000), 1);
  connect();
  assert.equal(await readsIn(2_000), 1);
});

test('changes without an end cost a few reads a minute, and the last one is not missed', async (t) => {
  const { readsIn, change } = await open(t, ANNOUNCED);
  const reads = await readsIn(60_000, change);
  assert.ok(reads >= 5 && reads <= 11, `${reads} reads`);
  change();
  assert.equal(await readsIn(40_000), 1);
});

test('other lists are read ever more seldom, until the user is back or changes something', async (t) => {
  const { readsIn, store } = await open(t, {});
  assert.equal(await readsIn(13_000), 1);
  assert.ok((await readsIn(600_000)) <= 5);
  page.dispatchEvent(new Event('keydown'));
  assert.equal(await readsIn(13_000), 1);
  for (const act of [() => page.dispatchEvent(new Event('focus')), () => store.dispatch({ type: 'change_made' })]) {
    await readsIn(1_000);
    act();
    assert.equal(await readsIn(1_000), 1);
  }
});

test('nothing is read out of sight or after the end, and what was missed is read on the return', async (t) => {
  const { readsIn, change, el } = await open(t, { ...ANNOUNCED, polls: true });
  document.hidden = true;
  assert.equal(await readsIn(2_000, change), 0);
  document.hidden = false;
  assert.equal(await readsIn(2_000), 1);
  el.isConnected = false;
  assert.equal(await readsIn(30_000, change), 0);
});

test('a busy server is asked again after the time that it names, and only a refusal is shown', async (t) => {
  const { readsIn, change, answers, errors } = await open(t, ANNOUNCED);
  const refuse = (fields) => () => Promise.reject(new MadangError({ message: '', ...fields }));
  answers.push(refuse({ name: 'overloaded', temporary: true, retry_after_ms: 20_000 }), refuse({ name: 'forbidden' }));
  change();
  assert.equal(await readsIn(20_000), 1);
  assert.equal(await readsIn(60_000), 1);
  assert.deepEqual(errors, ['forbidden']);
});
