// No word of a secret room reaches the server, or anything that the server writes. The same conversation in a plain room is
// the control: it shows that each search can find a word.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { decompress } from 'fzstd';
import { memorySecrets, SecretRooms } from 'madang/secret';
import WebSocket from 'ws';
import { createClient, signedUp } from '../../../tests/browser/api.mjs';
import { test } from '../../../tests/browser/harness.mjs';
import { OWN_NODE } from '../../../tests/browser/node.mjs';
import { needs } from '../../../tests/browser/skip.mjs';
import { clientFor, newUser, nodeFor, until } from './people.mjs';
import { link } from './secret-link.mjs';

const KINDS = ['text', 'reply', 'edit', 'emoji', 'file', 'name'];
const ZSTD_MAGIC = Buffer.from('28b52ffd', 'hex');

/** A random word for each kind of thing that a user can write. */
const newWords = () => Object.fromEntries(KINDS.map((kind) => [kind, `w${randomBytes(9).toString('hex')}`]));

/** The end of a block in RocksDB's log can cut a word, but not both of these. */
const twice = (word) => `${word}-${word}`;

/** A word as it is, in hex, as Rust prints bytes, and in base64 behind 0, 1 and 2 other bytes. */
function spellings(word) {
  const bytes = Buffer.from(word);
  const inBase64 = [0, 1, 2].map((skipped) => {
    const groups = bytes.subarray(skipped, bytes.length - ((bytes.length - skipped) % 3));
    return groups.toString('base64');
  });
  return [bytes, bytes.toString('hex'), bytes.join(', '), ...inBase64];
}

/** The names of those `words` that are in one of the `parts`. */
function found(words, parts) {
  const buffers = parts.map((part) => Buffer.from(part));
  const isThere = (spelling) => buffers.some((buffer) => buffer.includes(spelling));
  return Object.keys(words).filter((name) => spellings(words[name]).some(isThere));
}

/** The paths and contents of all files below a folder. The rows of a backup are decompressed. */
async function contents(folder) {
  const parts = [];
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = path.join(entry.parentPath, entry.name);
    const bytes = await readFile(file);
    parts.push(file, bytes.subarray(0, 4).equals(ZSTD_MAGIC) ? decompress(bytes) : bytes);
  }
  return parts;
}

/** A receiver of webhooks: `{ url, bodies, reach(room, seq) }`. `reach` resolves once it has heard of that event. */
async function receiverFor(t) {
  const bodies = [];
  const server = createServer(async (request, response) => {
    bodies.push(await textOf(request));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const heard = () => bodies.map((body) => JSON.parse(body).data).flatMap((data) => data.events ?? data);
  const reach = (room, seq) =>
    until(
      () => heard().some((event) => event.room === room && event.seq === seq),
      () => `event ${seq} of ${room} in ${bodies}`,
    );
  return { url: `http://127.0.0.1:${server.address().port}/`, bodies, reach };
}

/** Records all that clients send, by HTTP and by the returned class of WebSockets. */
function recordRequests(t) {
  const requests = [];
  const { fetch } = globalThis;
  t.mock.method(globalThis, 'fetch', async (url, options = {}) => {
    requests.push(String(url), JSON.stringify([...new Headers(options.headers)]));
    requests.push(await new Response(options.body).arrayBuffer());
    return fetch(url, options);
  });
  class RecordedSocket extends WebSocket {
    send(frame) {
      requests.push(frame);
      super.send(frame);
    }
  }
  return { requests, RecordedSocket };
}

/** A client's plain rooms, with the methods of `SecretRooms`. */
const plainRooms = (client) => ({
  create: (fields) => client.call('create_room', fields),
  upload: (room, blob, options) => client.upload(room, blob, options),
  send: (room, { file, ...fields }) =>
    client.send(room, { ...fields, ...(file && { content: { type: file.type, file: file.file } }) }),
  edit: (room, seq, text) => client.call('edit', { room, seq, text }),
  react: (room, seq, emoji) => client.call('react', { room, seq, emoji }),
});

/** The sender uses all `words` in a new group of the `readers`. Each message goes out to both receivers before the next. */
async function converse(rooms, readers, words, receivers) {
  const { room } = await rooms.create({ kind: 'group', title: 'madang', members: Object.keys(readers) });
  for (const join of Object.values(readers)) await join(room);
  async function say(message) {
    const { seq } = await rooms.send(room, message);
    for (const receiver of receivers) await receiver.reach(room, seq);
    return seq;
  }
  const first = await say({ text: twice(words.text) });
  await say({ text: twice(words.reply), reply: first });
  await rooms.edit(room, await say({ text: 'draft' }), twice(words.edit));
  await rooms.react(room, first, twice(words.emoji));
  const file = await rooms.upload(room, new Blob([twice(words.file)]), { name: `${twice(words.name)}.txt` });
  await say({ text: '', file });
  return room;
}

test('the search for a word finds it in hex and at each offset in base64', () => {
  const words = newWords();
  for (const encoding of ['utf8', 'hex', 'base64'])
    for (const before of ['', 'a', 'ab'])
      assert.deepEqual(found(words, [Buffer.from(`${before}${words.edit}.`).toString(encoding)]), ['edit']);
});

test('no word of a secret room is in a request, data folder, index, log, backup, export, webhook or push', async (t) => {
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-leaks-'));
  t.after(() => rm(folder, { recursive: true }));
  const [webhook, push] = [await receiverFor(t), await receiverFor(t)];
  const [pushSecret, backups] = [path.join(folder, 'push-secret'), path.join(folder, 'backups')];
  await writeFile(pushSecret, `whsec_${randomBytes(32).toString('base64')}`);
  const node = await nodeFor(t, {
    settings: [
      'log.filter=debug,ractor=warn,openraft=off',
      'safety.private_hosts=["127.0.0.1"]',
      `push.webhook_url=${push.url}`,
      `push.webhook_secret_file=${pushSecret}`,
      'notifications.later_ms=100',
    ],
  });
  needs(node.canRestart, OWN_NODE);
  const { key } = JSON.parse(await node.operate('key', 'create', 'shop', '--scopes', 'webhook', '--json'));
  await createClient(node.url, key).post('me/webhook', { url: webhook.url, unread_after_ms: 1000 });
  // Haru is away, and is notified of each message.
  const haru = await signedUp(node.url, 'haru');
  await haru.post('me/push', { type: 'webhook', address: 'phone' });

  const { requests, RecordedSocket } = recordRequests(t);
  async function device(user, enter = 'signUp') {
    const client = clientFor(t, node.url, { WebSocket: RecordedSocket });
    await client[enter](newUser(user));
    const secrets = new SecretRooms(client, { storage: memorySecrets() });
    t.after(() => secrets.close());
    await secrets.ready();
    return { client, secrets };
  }
  const [minji, jun] = [await device('minji'), await device('jun')];
  const readers = {
    jun: (room) => jun.client.call('join', { room }),
    haru: (room) => haru.post(`rooms/${room}/join`),
  };
  const [secret, plain] = [newWords(), newWords()];
  const room = await converse(minji.secrets, readers, secret, [webhook, push]);
  await converse(plainRooms(minji.client), readers, plain, [webhook, push]);

  // The words did travel: to Jun, and from there to a device that he links afterwards.
  const phone = await device('jun', 'logIn');
  await link(jun.secrets, phone.secrets);
  const { events } = await phone.secrets.history({ room, after: 0 });
  const file = events.find((event) => event.secret_file).secret_file;
  const downloaded = await (await phone.secrets.download(room, file)).text();
  assert.deepEqual(found(secret, [JSON.stringify(events), downloaded]), KINDS);
  const hidden = { ...secret, key: Buffer.from(file.key, 'base64'), keyAsText: file.key };
  function check(place, parts, control) {
    assert.deepEqual(found(hidden, parts), [], `secret words in ${place}`);
    const seen = found(plain, parts);
    for (const kind of control) assert.ok(seen.includes(kind), `the plain ${kind} is not found in ${place}`);
  }

  const exported = await (await minji.client.request('/v1/me/export')).text();
  assert.ok(exported.includes(room));
  check('the export', [exported], ['text', 'reply', 'edit', 'name']);
  await until(() => webhook.bodies.some((body) => body.includes('"room.unread"') && body.includes(room)));
  check('the webhook', webhook.bodies, ['text', 'reply', 'name']);
  check('the pushes', push.bodies, ['text', 'reply']);
  await node.operate('backup', backups);
  check('the backup', await contents(backups), KINDS);
  check('the requests', requests, KINDS);
  // Nothing that users write is logged, in plain rooms either.
  assert.match(node.said(), /DEBUG/);
  check('the log', [node.said()], []);
  // Clients without the SDK send plain words. They are refused before the raft log, and an outsider learns nothing.
  const [refused, messages] = [newWords(), `rooms/${room}/messages`];
  const message = `${messages}/${events.find((event) => event.secret_file).seq}`;
  for (const [person, error] of [
    [haru, /409 .*secret_room/],
    [await signedUp(node.url, 'sora'), /404 .*not_found/],
  ]) {
    await assert.rejects(person.post(messages, { cid: 'plain', text: twice(refused.text) }), error);
    await assert.rejects(person.patch(message, { text: twice(refused.edit) }), error);
    await assert.rejects(person.post(`${message}/reactions`, { emoji: twice(refused.emoji) }), error);
  }
  // No file changes while it is read.
  const thaw = await node.freeze();
  const stored = await contents(node.folder);
  thaw();
  check('the data folder', stored, KINDS);
  assert.deepEqual(found(refused, stored), [], 'refused words in the data folder');

  // The index stores its words in an automaton, so only a search finds them. That sends them to the server, and comes last.
  const hits = async (text) => (await jun.client.call('search', { text })).found.length;
  for (const kind of ['text', 'reply', 'edit', 'name'])
    await until(
      () => hits(plain[kind]),
      () => `the plain ${kind} in the index`,
    );
  for (const kind of KINDS) assert.equal(await hits(secret[kind]), 0, `the secret ${kind} in the index`);
});
