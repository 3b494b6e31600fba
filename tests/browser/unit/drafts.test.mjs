// Drafts in the state and in the browser's storage.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forgetUnsent, token, unsentStore } from '../../../node/web/js/browser-storage.js';
import { sessionEnded } from '../../../node/web/js/session-end.js';
import { CHARS_MAX, DRAFTS_MAX, draftTarget, draftText } from '../../../node/web/js/state/drafts.js';
import { createStore, EMPTY, reduce } from '../../../node/web/js/store.js';
import { createUnsentStorage } from '../../../node/web/js/unsent-storage.js';

globalThis.document ??= { hidden: true };

const write = (text, room = 'R', key = room) => ({ type: 'draft_changed', room, key, text });
const play = (...inputs) => inputs.reduce(reduce, EMPTY);
const here = (state, key = 'R') => [draftText(state, key), draftTarget(state, key)];

test('an edit has its own text, and the draft returns with its reply target', () => {
  const editing = play(
    { type: 'reply_started', room: 'R', seq: 3 },
    write('because'),
    { type: 'edit_started', room: 'R', seq: 7 },
    write('other words'),
  );
  assert.deepEqual(here(editing), ['other words', { mode: 'edit', seq: 7 }]);
  const after = reduce(editing, { type: 'draft_target_removed', key: 'R' });
  assert.deepEqual(here(after), ['because', { mode: 'reply', seq: 3 }]);
  assert.deepEqual(here(reduce(after, { type: 'draft_target_removed', key: 'R' })), ['because', null]);
});

test('a closed thread keeps its draft, a room that was left does not', () => {
  const state = play(
    write('in the thread', 'R', 'R/5'),
    { type: 'reply_started', room: 'R', seq: 6, key: 'R/5' },
    write('in the room'),
    { type: 'thread_closed' },
  );
  assert.deepEqual(
    [here(state, 'R/5'), here(state)],
    [
      ['in the thread', { mode: 'reply', seq: 6 }],
      ['in the room', null],
    ],
  );
  assert.equal(reduce(state, { type: 'room_removed', room: 'R' }).drafts.size, 0);
});

test('old drafts are dropped first, and the newest stays whatever its length', () => {
  const many = play(...Array.from({ length: DRAFTS_MAX + 2 }, (_, n) => write('x', `room ${n}`)));
  assert.deepEqual([many.drafts.size, draftText(many, 'room 1'), draftText(many, 'room 2')], [DRAFTS_MAX, '', 'x']);
  const long = reduce(many, write('y'.repeat(CHARS_MAX + 1)));
  assert.deepEqual([...long.drafts.keys()], ['R']);
});

/** A browser storage with a maximum length for values. */
class Storage {
  constructor(room) {
    Object.defineProperties(this, { room: { value: room } });
  }
  getItem(key) {
    return Object.hasOwn(this, key) ? this[key] : null;
  }
  removeItem(key) {
    delete this[key];
  }
  setItem(key, value) {
    if (value.length > this.room) throw new Error('QuotaExceededError');
    this[key] = value;
  }
}

test('a tab stores drafts for one user until a logout', () => {
  globalThis.sessionStorage = new Storage(Infinity);
  const store = createStore();
  const ignore = () => {};
  const files = { open: ignore, keepOnly: ignore };
  const backup = { change: ignore, save: ignore, takeOver: ignore, end: ignore };
  const unsent = createUnsentStorage(store, files, backup);
  unsent.restore('minji');
  store.dispatch(write('half a'));
  unsent.restore('haru');
  assert.deepEqual([draftText(store.state, 'R'), Object.keys(sessionStorage)], ['', []]);
  store.dispatch(write('mine'));
  const reloaded = createStore();
  createUnsentStorage(reloaded, files, backup).restore('haru');
  assert.equal(draftText(reloaded.state, 'R'), 'mine');
  const end = (how) => {
    void unsent.end({ isLogout: how === 'logout' });
    sessionEnded(how, { ownToken: null, user: 'haru', place: '' });
  };
  end('ended');
  unsent.restore('minji');
  assert.equal(draftText(store.state, 'R'), '');
  unsent.restore('haru');
  assert.equal(draftText(store.state, 'R'), 'mine');
  end('logout');
  assert.deepEqual(Object.keys(sessionStorage), []);
});

test('a value that does not fit stays in memory, and the old one is removed', () => {
  globalThis.sessionStorage = new Storage(10);
  const writing = unsentStore('minji', 'drafts');
  writing.write(['short']);
  writing.write(['much too long']);
  assert.deepEqual([writing.read(), Object.keys(sessionStorage)], [['much too long'], []]);
  forgetUnsent(() => false);
  assert.deepEqual(writing.read(), []);
});

test('a browser without storage causes no error', () => {
  Object.defineProperty(globalThis, 'localStorage', {
    configurable: true,
    get() {
      throw new Error('SecurityError');
    },
  });
  assert.equal(token.read(), null);
  token.write('T');
  assert.equal(token.read(), 'T');
  token.forget();
  assert.equal(token.read(), null);
});
