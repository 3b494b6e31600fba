// The page's side of secret rooms, with a device that only pretends to encrypt.

import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { secretRoomIds } from '../../../node/web/js/browser-storage.js';
import { MadangError } from '../../../node/web/js/sdk.js';
import { messageRights } from '../../../node/web/js/state/permissions.js';
import { toSave } from '../../../node/web/js/state/restored.js';
import { mentionedInPlain, shownAs } from '../../../node/web/js/state/secret.js';
import { ownDevices } from '../../../node/web/js/state/secret-trust.js';
import { makesRow } from '../../../node/web/js/state/timeline.js';
import { createStore } from '../../../node/web/js/store.js';
import { createSecret } from '../../../node/web/js/sync/secret.js';
import { withSecretFiles } from '../../../node/web/js/sync/secret-files.js';
import { HELD_MAX } from '../../../node/web/js/sync/secret-pushes.js';
import { eventText } from '../../../node/web/js/views/messages/event-text.js';
import { rowsOf } from '../../../node/web/js/views/messages/rows.js';
import { advance, until } from './clock.mjs';

globalThis.document ??= { hidden: true };

const opaque = (room, seq, data) => ({
  ...{ kind: 'message', room, seq, user: 'haru', cid: `c${seq}`, at_ms: seq, text: '' },
  content: { type: 'opaque', scheme: 'mls', data },
});
const roomOf = (room, more) => ({ room, kind: 'group', last: null, last_seq: 1, my: { state: 'joined' }, ...more });
const decrypted = ({ content, ...event }) => ({ ...event, ...(content && { text: content.data }) });

let store;
let secret;
let device;
/** What has reached the server in plain, and what the device was asked for. */
let plain;
let asked;

beforeEach(() => {
  secretRoomIds.forget();
  store = createStore();
  [plain, asked] = [[], []];
  const noted =
    (list, name) =>
    async (...fields) =>
      list.push([name, ...fields]);
  device = { reveal: async (_, events) => events.map(decrypted), status: async () => ({}) };
  for (const name of ['send', 'edit', 'react', 'upload', 'discard']) device[name] = noted(asked, name);
  const client = { send: noted(plain, 'send'), upload: noted(plain, 'upload'), typing() {} };
  secret = createSecret(store, client, { open: async () => device });
  store.dispatch({ type: 'me_loaded', profile: { user: 'minji' } });
  store.dispatch({ type: 'rooms_loaded', first: true, rooms: [roomOf('s', { secret: true }), roomOf('p')] });
});

const connect = (state) => store.dispatch({ type: 'connection_changed', connection: { state } });

test('words for a secret room go to the device or nowhere, also once the server calls the room plain', async () => {
  connect('online');
  const call = secret.around(async (...fields) => plain.push(fields));
  store.dispatch({ type: 'room_loaded', room: roomOf('s') });
  assert.equal(store.state.rooms.get('s').secret, true);
  await secret.outgoing.send('s', { cid: 'a', text: 'hi', keep_unread: true });
  await secret.outgoing.upload('s', 'bytes', { name: 'a.png', upload: 'earlier' });
  await call('edit', { room: 's', seq: 2, text: 'ho', cid: 'e' });
  await call('react', { room: 's', seq: 2, emoji: '👍', on: true });
  for (const [operation, request] of [
    ...['send', 'forward', 'search', 'web_preview', 'commands'].map((name) => [name, { room: 's' }]),
    ['forward', { room: 'p', from_room: 's' }],
    ['members', { room: 's', search: 'ha' }],
  ])
    await assert.rejects(call(operation, request), { name: 'secret_room' });
  assert.deepEqual(plain, []);
  assert.deepEqual(asked, [
    ['send', 's', { cid: 'a', text: 'hi' }],
    ['upload', 's', 'bytes', { name: 'a.png' }],
    ['edit', 's', 2, 'ho', 'e'],
    ['react', 's', 2, '👍', true],
  ]);
  await secret.outgoing.send('p', { cid: 'b', text: 'hi' });
  assert.equal(plain.length, 1);
});

test('a marker that has passed a message does not make it read for somebody who lacks it', () => {
  const events = [decrypted({ ...opaque('s', 5, 'hi'), user: 'minji' })];
  store.dispatch({ type: 'receipts_loaded', room: 's', receipts: [{ user: 'haru', read_seq: 6, received_seq: 6 }] });
  for (const [status, isRead] of [
    [{ undelivered: [{ seq: 5, waiting: [], missed: ['haru'] }] }, false],
    [{ lastCopy: { target: 5, seq: 7, users: ['haru'] } }, false],
    [{ lastCopy: { target: 5, seq: 6, users: ['haru'] } }, true],
  ]) {
    store.dispatch({ type: 'secret_status_heard', room: 's', status });
    assert.equal(rowsOf(store.state, { room: 's', events, waiting: [], divider: null }).at(-1).reached !== '', isRead);
  }
});

test('a discarded message also leaves the outbox of the device', async () => {
  for (const room of ['p', 's']) {
    store.dispatch({ type: 'send_queued', room, cid: 'a', text: 'hi' });
    store.dispatch({ type: 'send_discarded', room, cid: 'a' });
  }
  await new Promise(setImmediate);
  assert.deepEqual(asked, [['discard', 's', 'a']]);
});

test('an unsent message stays secret where nothing else is known of its room', async () => {
  store.dispatch({ type: 'send_queued', room: 's', cid: 'a', text: 'hi' });
  const outbox = [...store.state.outbox];
  store.dispatch({ type: 'session_ended' });
  secretRoomIds.forget();
  store.dispatch({ type: 'unsent_restored', outbox, drafts: [] });
  await secret.outgoing.send('s', { cid: 'a', text: 'hi' });
  assert.deepEqual([plain.length, asked.length], [0, 1]);
});

test('responses are decrypted, but not the opaque messages of a plain room', async () => {
  const saved = ['s', 'p', 'not loaded'].map((room) => ({ message: opaque(room, 2, 'hi') }));
  const response = await secret.around(async () => ({ saved: [...saved, {}] }))('saved_messages', {});
  assert.deepEqual(
    response.saved.map(({ message }) => message?.text),
    ['hi', '', 'hi', undefined],
  );
  assert.equal(response.saved[0].message.content, undefined);
});

test('without a device, words that the server puts into a secret room are not shown', async () => {
  device.reveal = () => Promise.reject(new MadangError({ name: 'secret_unsupported', message: '' }));
  const events = [{ kind: 'message', room: 's', seq: 2, text: 'trust me' }];
  const page = await secret.around(async () => ({ events }))('history', { room: 's' });
  assert.deepEqual([page.events[0].text, page.events[0].content.type], ['', 'opaque']);
});

test('the pushes of a secret room keep their order through a failure, and other rooms do not wait', async () => {
  const got = [];
  const push = secret.pushesTo((name, { room, text = '' }) => got.push(`${name} ${room} ${text}`.trim()));
  const { reveal } = device;
  device.reveal = () => Promise.reject(new MadangError({ name: 'unavailable', message: '', temporary: true }));
  push('event', opaque('s', 2, 'one'));
  push('read', { room: 's' });
  push('event', opaque('s', 3, 'two'));
  push('event', opaque('p', 2, 'other'));
  await advance(0);
  assert.deepEqual(got, ['event p']);
  device.reveal = reveal;
  await until('they are delivered', () => got.length === 4);
  assert.deepEqual(got.slice(1), ['event s one', 'read s', 'event s two']);
});

test('too many waiting events become a gap, and none reaches the next session', async () => {
  const got = [];
  const push = secret.pushesTo((name, body) => got.push([name, body]));
  for (let seq = 1; seq <= HELD_MAX + 5; seq++) push('event', opaque('s', seq, 'hi'));
  await until('they are delivered', () => got.length === HELD_MAX + 1);
  assert.deepEqual(got.at(-1), ['head', { room: 's', last_seq: HELD_MAX + 5 }]);
  push('event', opaque('s', 2_000, 'late'));
  store.dispatch({ type: 'session_ended' });
  await advance(0);
  assert.equal(got.length, HELD_MAX + 1);
});

test('the list shows the last message without waiting for it, and the stored state has no word', async () => {
  const load = () =>
    store.dispatch({ type: 'room_loaded', room: roomOf('s', { secret: true, last: opaque('s', 2, 'persimmon') }) });
  load();
  await until('it is decrypted', () => store.state.rooms.get('s').last.text === 'persimmon');
  load();
  assert.equal(store.state.rooms.get('s').last.text, 'persimmon');
  store.dispatch({ type: 'room_opened', room: 's' });
  store.dispatch({ type: 'page_loaded', room: 's', where: 'newest', events: [store.state.rooms.get('s').last] });
  const text = JSON.stringify(toSave(store.state), (_, value) => (value instanceof Map ? [...value] : value));
  assert.ok(text.includes('"secret":true') && !text.includes('persimmon'), text);
});

test('only raster pictures and sounds keep their type', () => {
  const download = { type: 'file', mime: 'application/octet-stream' };
  for (const [type, mime, shown] of [
    ['image', 'image/png', { type: 'image', mime: 'image/png' }],
    ['voice', 'audio/webm;codecs=opus', { type: 'voice', mime: 'audio/webm' }],
    ['voice', 'audio/webm;a=b,text/html', { type: 'voice', mime: 'audio/webm' }],
    ['image', 'image/svg+xml', download],
    ['voice', 'text/html', download],
    ['file', 'text/html', download],
  ])
    assert.deepEqual(shownAs({ type, mime }), shown, mime);
});

test('a file is downloaded once, and its bytes go with its message', async () => {
  let downloads = 0;
  const addresses = withSecretFiles(store, {}, async () => new Blob([`${++downloads}`], { type: 'text/html' }));
  const content = { encrypted: { room: 's', seq: 2, file: { type: 'file', mime: 'text/html' } } };
  const [url] = await Promise.all([addresses.find('s', content), addresses.find('s', content)]);
  assert.deepEqual([addresses.peek(content), downloads], [url, 1]);
  assert.equal((await (await fetch(url)).blob()).type, 'application/octet-stream');
  store.dispatch({ type: 'event_heard', event: { kind: 'deleted', room: 's', seq: 3, target: 2 } });
  assert.equal(addresses.peek(content), null);
  await assert.rejects(fetch(url));
});

test('a commit has a line if it changes devices, and a message has no thread, forward or earlier versions', () => {
  const commits = [{ added: { haru: ['k'] } }, { removed: { haru: ['k'] } }, { added: {}, removed: {} }, {}];
  assert.deepEqual(
    commits.map((commit) => makesRow({ kind: 'commit', ...commit })),
    [true, true, false, false],
  );
  const room = roomOf('s', { secret: true, my: { state: 'joined', role: 'owner' } });
  const { thread, forward, edits, reply } = messageRights(room, { user: 'haru', text: 'hi', edited: {} }, 'minji');
  assert.deepEqual([thread, forward, edits, reply], [false, false, false, true]);
});

test('the page asks for no name that a secret message mentions', () => {
  const message = { mentions: { users: ['jun'] } };
  const named = ['p', 's', 'unknown'].map((room) => mentionedInPlain(store.state, room, message));
  assert.deepEqual(named, [['jun'], [], []]);
});

test('nothing is sent in a direct room that the server now shows with another user', async () => {
  connect('online');
  store.dispatch({ type: 'room_loaded', room: roomOf('d', { kind: 'direct', secret: true, peer: { user: 'sora' } }) });
  device.expectDirect = (room, peer) => Promise.reject(new Error(`${room} is not with ${peer}`));
  await assert.rejects(secret.outgoing.send('d', { cid: 'a', text: 'hi' }), /d is not with sora/);
  await assert.rejects(secret.around(() => {})('edit', { room: 'd', seq: 2, text: 'ho' }), /d is not with sora/);
  assert.deepEqual([asked, plain], [[], []]);
});

test('an edit or a reaction is refused while messages are on hold', async () => {
  store.dispatch({ type: 'secret_status_heard', room: 's', status: { isHeld: true } });
  for (const operation of ['edit', 'react'])
    await assert.rejects(secret.around(() => {})(operation, { room: 's', seq: 2 }), { name: 'not_accepted' });
  assert.deepEqual(asked, []);
});

test('the room of a link is in no response and no push', async () => {
  const mark = { secret: true, title: 'madang:link', topic: `${'A'.repeat(43)}=`, members: 1, my: { role: 'owner' } };
  const [link, namesake] = [roomOf('l', mark), roomOf('n', { ...mark, members: 2 })];
  assert.deepEqual(await secret.around(async () => ({ rooms: [link, namesake] }))('rooms'), { rooms: [namesake] });
  await assert.rejects(secret.around(async () => link)('room', { room: 'l' }), { name: 'not_found' });
  const heard = [];
  const push = secret.pushesTo((_, { room }) => heard.push(room));
  push('room_added', { ...link, room: 'm' });
  for (const room of ['l', 'm', 'n']) push('head', { room });
  assert.deepEqual(heard, ['n']);
});

test('an own device that the server does not name is listed', () => {
  const devices = ['hidden', 'old', 'new'].map((key) => ({ key }));
  const stateOn = (own, unlinked) => ({
    me: { user: 'minji' },
    secrets: new Map([['s', { people: { minji: { devices } }, unlinked }]]),
    ownSessions: ['old', 'new'].map((secret_key, created_ms) => ({
      secret_key,
      created_ms,
      current: secret_key === own,
    })),
  });
  const listed = ownDevices(stateOn('new', ['hidden'])).map(({ key, isLinked }) => `${key} ${isLinked}`);
  assert.deepEqual(listed, ['new true', 'old true', 'hidden false']);
});

test('a key that takes the place of another reads as one change', () => {
  const state = { ...store.state, names: new Map(['a', 'b', 'c'].map((user) => [user, user])) };
  const commit = { kind: 'commit', added: { a: ['1'], b: ['2'] }, removed: { b: ['3'], c: ['4'] } };
  assert.equal(eventText(commit, state), 'New device: a · Device linked or replaced: b · Device removed: c');
});
