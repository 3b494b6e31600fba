// The names of people that the page shows: which are loaded, and when.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseLanguage } from '../../../node/web/js/i18n/index.js';
import { EMPTY, reduce } from '../../../node/web/js/store.js';
import { createNameLoader } from '../../../node/web/js/sync/name-loader.js';
import { advance } from './clock.mjs';

/** A page that showed Haru and Jun at an earlier visit. `answer` is what the server says about a user. */
function visitedBefore(answer = (user) => ({ user, display_name: `${user} now` })) {
  const names = new Map([
    ['haru', 'Haru'],
    ['jun', 'Jun'],
  ]);
  const store = { state: { ...EMPTY, names, restoredNames: new Set(names.keys()) } };
  store.dispatch = (input) => {
    store.state = reduce(store.state, input);
  };
  const asked = [];
  const request = createNameLoader(store, async (_, { user }) => {
    asked.push(user);
    return answer(user);
  });
  return { store, asked, request };
}

test('an unknown name is loaded at once, and only once', async () => {
  const { store, asked, request } = visitedBefore();
  request('minji');
  request('minji');
  await advance(0);
  request('minji');
  await advance(10_000);
  assert.deepEqual([asked, store.state.names.get('minji')], [['minji'], 'minji now']);
});

test('a name from an earlier visit is loaded again, unless a list has brought it', async () => {
  const { store, asked, request } = visitedBefore();
  request('haru');
  request('jun');
  await advance(100);
  assert.deepEqual(asked, []);
  store.dispatch({ type: 'names_loaded', profiles: [{ user: 'jun', display_name: 'Jun Kim' }] });
  await advance(10_000);
  assert.deepEqual(asked, ['haru']);
  assert.deepEqual([store.state.names.get('haru'), store.state.names.get('jun')], ['haru now', 'Jun Kim']);
});

test('a name that failed for a moment is loaded when it is shown again', async () => {
  let fails = true;
  const { store, request } = visitedBefore((user) => {
    if (fails) throw Object.assign(new Error('offline'), { temporary: true });
    return { user, display_name: 'Minji' };
  });
  request('minji');
  await advance(0);
  fails = false;
  request('minji');
  await advance(0);
  assert.equal(store.state.names.get('minji'), 'Minji');
});

test('a deleted user is known by the flag, and a list that lacks the flag has the profile read', async () => {
  const { store } = visitedBefore();
  const load = (profile) =>
    store.dispatch({ type: 'names_loaded', profiles: [{ user: 'haru', display_name: 'Deleted user', ...profile }] });
  const known = () => [store.state.names.get('haru'), store.state.restoredNames.has('haru')];
  await chooseLanguage('ko');
  try {
    load({ created_ms: 1 });
    assert.deepEqual(known(), ['Deleted user', false]);
    load({});
    assert.deepEqual(known(), ['Deleted user', true]);
    load({ deleted: true });
    load({});
    assert.deepEqual(known(), ['탈퇴한 사용자', false]);
  } finally {
    await chooseLanguage('en');
  }
});
