// What an overloaded server refuses, the page asks for again, and no sooner than it was told.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MadangError } from '../../../node/web/js/sdk.js';
import { createStore } from '../../../node/web/js/store.js';
import { signUp } from '../../../node/web/js/sync/authentication.js';
import { createNameLoader } from '../../../node/web/js/sync/name-loader.js';
import { createSync } from '../../../node/web/js/sync/sync.js';
import { withWaiting } from '../../../node/web/js/sync/waiting.js';
import { advance, until } from './clock.mjs';

globalThis.document ??= { hidden: true };

const OVERLOADED = { name: 'overloaded', temporary: true, retry_after_ms: 8_000 };
const RESPONSE = { user: 'minji', rooms: [], invitations: [], contacts: [], blocks: [], saved: [], next: null };
const connect = (store, call) => createSync(store, call).connected();

const STARTS = {
  rooms: connect,
  blocks: connect,
  saved_messages: connect,
  profile: (store, call) => createNameLoader(store, call)('haru'),
  mark_read: (store, call) => withWaiting(store, call, {})('mark_read', { room: 'R', seq: 1 }),
};

for (const [refused, start] of Object.entries(STARTS))
  test(`${refused} is asked for again`, async () => {
    const store = createStore();
    store.dispatch({ type: 'connection_changed', connection: { state: 'online', user: 'minji' } });
    let asked = 0;
    void start(store, async (operation) => {
      if (operation === refused && ++asked === 1) throw new MadangError(OVERLOADED);
      return RESPONSE;
    });
    await advance(7_999);
    assert.equal(asked, 1);
    await until('the second try', () => asked === 2);
  });

test('a sign-up waits for its turn', async (t) => {
  const responses = [1, 2, 3].map(() => Response.json({ ...OVERLOADED, title: 'overloaded' }, { status: 503 }));
  responses.push(Response.json({ token: 't' }));
  t.mock.method(globalThis, 'fetch', async () => responses.shift());
  const [session] = await Promise.all([signUp({ user: 'haru' }), until('the last try', () => responses.length === 0)]);
  assert.equal(session.token, 't');
});
