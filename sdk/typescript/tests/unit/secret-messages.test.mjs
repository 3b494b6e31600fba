// What `SecretRooms` sends, shows and keeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyToMessage, BaseClient, MadangError } from '../../dist/esm/index.js';
import { encryptFile } from '../../dist/esm/secret/files.js';
import { parsePayload } from '../../dist/esm/secret/payload.js';
import { memorySecrets, SecretRooms } from '../../dist/esm/secret.js';
import { FakeSecretServer, lost, ROOM, refusal } from './fake-secret-server.mjs';
import { device, next, requests, talking, until } from './secret-people.mjs';

const FILE = { file: 'f1', key: 'k', type: 'image', name: 'cat.png', mime: 'image/png', bytes: 3 };

test('replies, files, edits and reactions have the shapes of a plain room, and no request has a word', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const { seq } = await jun.send({ text: 'tiger', reply: 6, mentions: { users: ['minji'] }, file: FILE });
  await until(() => minji.heard.some((event) => event.seq === seq));
  await jun.secrets.edit(ROOM, seq, 'zebra!');
  await jun.secrets.react(ROOM, seq, '👍');
  await minji.secrets.react(ROOM, seq, '👍');
  const last = await jun.secrets.react(ROOM, seq, '👍', false);
  const message = (await minji.messages())[1];
  const { key: _, ...content } = FILE;
  assert.deepEqual(message, {
    ...{ room: ROOM, seq, at_ms: seq, user: 'jun', kind: 'message', cid: message.cid },
    ...{ text: 'zebra!', reply: 6, mentions: { users: ['minji'] }, content, secret_file: FILE },
    edited: { at_ms: seq + 1, count: 1 },
    reactions: [{ emoji: '👍', count: 1, mine: true }],
  });
  await until(() => minji.heard.at(-1).seq === last.seq);
  const [first, ...changes] = minji.heard.filter((event) => event.seq >= seq);
  assert.deepEqual(
    changes.reduce((known, event) => applyToMessage(known, event, 'minji'), first),
    message,
  );
  assert.deepEqual(await jun.secrets.reactions(ROOM, seq), [{ emoji: '👍', user: 'minji', at_ms: seq + 3 }]);
  assert.doesNotMatch(JSON.stringify(server.requests), /zebra!|👍|cat\.png/);
  assert.doesNotMatch(await minji.stored(), /"tiger"/);
});

test('words that the server has written, moved or ascribed to another are not shown', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun', 'ara');
  const [hello] = await jun.messages();
  jun.offline();
  await minji.send('mine');
  const { cid, content } = server.log.at(-1);
  server.log[server.log.length - 1].user = 'ara';
  server.append('minji', { kind: 'message', cid, text: '', content });
  server.append('minji', { kind: 'message', cid: 'c', text: 'forged', reactions: [{ emoji: 'forged', count: 1 }] });
  server.append('minji', { kind: 'edited', target: hello.seq, text: 'forged' });
  server.append('minji', { kind: 'reacted', target: hello.seq, emoji: 'forged', on: true, count: 1 });
  jun.client.connect();
  assert.deepEqual(await jun.texts(), ['hello', '(failed)', '(failed)', '(failed)']);
  assert.doesNotMatch(JSON.stringify([jun.heard, await jun.secrets.history({ room: ROOM })]), /forged/);
});

test('a message that the server has taken, and refused to get it encrypted again, is read once', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  next(server, 'secret_send', ({ cid, data }) => {
    minji.offline();
    server.append('minji', { kind: 'message', cid, text: '', content: { type: 'opaque', scheme: 'mls', data } });
    server.log[server.log.length - 1] = { ...server.log.at(-1), cid: 'hidden from its sender' };
    minji.client.connect();
    throw refusal('stale_epoch');
  });
  await minji.send('pay 100');
  await jun.texts();
  assert.equal(jun.heard.filter(({ text }) => text === 'pay 100').length, 1);
});

test('an id that is no room deletes nothing of the rooms that begin with it', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  server.intercept = ({ request }, carryOut) =>
    request.room === '01' ? Promise.reject(refusal('not_found')) : carryOut();
  await assert.rejects(minji.secrets.send('01', 'lost'), { name: 'not_found' });
  await minji.send('still');
  assert.deepEqual(await minji.texts(), ['hello', 'still']);
  assert.equal(requests(server, 'commit').filter(({ group, previous }) => group && previous > 0).length, 0);
});

test('only its sender edits a message', async (t) => {
  const [, minji, jun] = await talking(t, 'minji', 'jun');
  const [{ seq }] = await jun.messages();
  await assert.rejects(jun.secrets.edit(ROOM, seq, 'mine'), { name: 'forbidden' });
  // A client that does not know whose message it is sends the edit.
  await jun.storage.write((await jun.storage.list(`jun/log/${ROOM}/event/`)).map(([key]) => [key, null]));
  await jun.secrets.edit(ROOM, seq, 'mine');
  assert.deepEqual(await minji.texts(), ['hello']);
});

test('a file leaves without its name and type, and comes back unchanged, without a type that runs scripts', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  let uploaded;
  minji.client.upload = async (_, blob, options) => {
    uploaded = { blob, options };
    return { file: 'f1' };
  };
  server.file_addresses = () => ({ addresses: { f1: '/f1' } });
  t.mock.method(globalThis, 'fetch', async () => new Response(uploaded.blob));
  const file = await minji.secrets.upload(ROOM, new Blob(['<svg/>'], { type: 'image/svg+xml' }), { name: 'a.svg' });
  assert.deepEqual(uploaded.options, { name: 'secret', type: 'application/octet-stream' });
  assert.doesNotMatch(await uploaded.blob.text(), /<svg/);
  await minji.send({ file });
  const { secret_file } = (await jun.messages())[1];
  const blob = await jun.secrets.download(ROOM, secret_file);
  assert.deepEqual([secret_file.name, blob.type, await blob.text()], ['a.svg', 'application/octet-stream', '<svg/>']);

  // Other bytes of the same length, under the file's key.
  t.mock.method(crypto, 'getRandomValues', () => new Uint8Array(Buffer.from(file.key, 'base64')), { times: 1 });
  uploaded = await encryptFile(new Blob(['<gvs/>']));
  await assert.rejects(jun.secrets.download(ROOM, secret_file), { name: 'bad_file' });
  const { sha256: _, ...ofProfile1 } = secret_file;
  assert.equal(await (await jun.secrets.download(ROOM, ofProfile1)).text(), '<gvs/>');
});

test('a payload is taken only with fields of the right types', () => {
  const bad = ['', 'null', '7', '{"type":"poll","cid":"c"}', '{"type":"message","cid":"c","text":7}'];
  bad.push('{"type":"edit","cid":"c","text":""}', '{"type":"reaction","cid":"c","target":1,"emoji":"","on":true}');
  bad.push('{"type":"copy","cid":"c","target":1,"text":"a"}', '{"type":"missed","cid":"c","target":1,"events":[7]}');
  for (const plain of bad) assert.equal(parsePayload(plain), null, plain);
  const odd = { type: 'message', cid: 'c', text: 'a', reply: '1', mentions: { users: [1, 'jun'] }, user: 'ara' };
  assert.deepEqual(parsePayload(JSON.stringify(odd)), {
    type: 'message',
    cid: 'c',
    text: 'a',
    mentions: { users: ['jun'] },
  });
});

test('what was decrypted follows deletion and retention, and a removal takes the keys', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const { seq } = await minji.send('a tiger');
  await minji.secrets.react(ROOM, seq, '👍');
  const kept = await minji.send('a zebra');
  await jun.texts();
  for (const [word, remove] of [
    [/a tiger|👍/, () => server.delete(seq)],
    [/"hello"/, () => server.expire(kept.seq)],
    [/jun\/group/, () => server.leave('jun')],
  ]) {
    assert.match(await jun.stored(), word);
    remove();
    await until(async () => !word.test(await jun.stored()));
  }
  assert.equal(await jun.secrets.isSecret(ROOM), true);
  assert.equal((await jun.secrets.reveal(ROOM, server.log)).length, server.log.length);
  await assert.rejects(jun.send('late'), { name: 'forbidden' });
});

test('a send without a response is repeated with the same ciphertext, also by the next process', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  next(server, 'secret_send', () => {
    next(server, 'secret_send', () => {
      minji.secrets.close();
      throw lost();
    });
    throw lost();
  });
  await assert.rejects(minji.send({ text: 'once', cid: 'c1' }), { name: 'closed' });
  const reloaded = await device(t, server, 'minji', minji.storage);
  await until(async () => (await jun.texts()).length === 2);
  const tries = requests(server, 'secret_send').filter(({ cid }) => cid === 'c1');
  assert.deepEqual([tries.length, new Set(tries.map(({ data }) => data)).size], [3, 1]);
  assert.deepEqual(await reloaded.texts(), ['hello', 'once']);
  assert.equal((await reloaded.send({ text: 'once', cid: 'c1' })).dup, true);
  assert.deepEqual(await jun.texts(), ['hello', 'once']);
});

test('a crash before or after any write of a first send loses no stored message, and doubles none', async (t) => {
  for (let [point, hasCrashed] = [0, true]; hasCrashed; point++) {
    const [server, first, jun] = await talking(t, 'minji', 'jun');
    first.secrets.close();
    jun.offline();
    server.join('ara');
    const ara = await device(t, server, 'ara');
    server.leave('jun');
    let left = point;
    const mayCrash = () => {
      if (left-- > 0) return;
      dying.secrets.close();
      throw new Error('crash');
    };
    const write = async (...given) => {
      mayCrash();
      await first.storage.write(...given);
      mayCrash();
    };
    const dying = await device(t, server, 'minji', { ...first.storage, write });
    hasCrashed = await dying.send({ text: 'once', cid: 'c1' }).then(
      () => false,
      () => true,
    );
    dying.secrets.close();
    const minji = await device(t, server, 'minji', first.storage);
    await minji.send({ text: 'once', cid: 'c1' });
    await ara.send('back');
    assert.deepEqual(await ara.texts(), ['(earlier)', 'once', 'back'], `point ${point}`);
    assert.deepEqual(await minji.texts(), ['hello', 'once', 'back'], `point ${point}`);
    for (const { secrets } of [minji, ara, jun]) secrets.close();
  }
});

test('two tabs send in order, and each tells of every event once', async (t) => {
  const [server, one, jun] = await talking(t, 'minji', 'jun');
  const other = await device(t, server, 'minji', one.storage);
  await until(
    () => server.requests.filter(({ session, operation }) => session === 'minji' && operation === 'rooms').length === 2,
  );
  const texts = ['a', 'b', 'c', 'd', 'e', 'f'];
  await Promise.all([...texts.map((text, index) => [one, other][index % 2].send(text))]);
  const { seq } = await jun.send('g');
  assert.deepEqual(await jun.texts(), ['hello', ...texts, 'g']);
  for (const { heard } of [one, other]) {
    await until(() => heard.at(-1)?.seq === seq);
    assert.deepEqual(
      heard.filter(({ text }) => text && text !== 'hello').map(({ text }) => text),
      [...texts, 'g'],
    );
  }
});

test('a refused message rejects its send, or is reported, and the next one goes', async (t) => {
  const [server, minji, jun] = await talking(t, 'minji', 'jun');
  const refuse = () => next(server, 'secret_send', () => Promise.reject(refusal('muted')));
  refuse();
  await assert.rejects(minji.send('no'), { name: 'muted' });
  await assert.rejects(minji.send(''), { name: 'bad_request' });
  minji.offline();
  const unsent = minji.send({ text: 'later', cid: 'c1' });
  await until(async () => (await minji.stored()).includes('"later"'));
  minji.secrets.close();
  await assert.rejects(unsent, { name: 'closed' });
  refuse();
  const reloaded = await device(t, server, 'minji', minji.storage);
  const { cid, error } = await new Promise((resolve) => reloaded.secrets.on('send_failed', resolve));
  assert.deepEqual([cid, error.name], ['c1', 'muted']);
  await reloaded.send('yes');
  assert.deepEqual(await jun.texts(), ['hello', 'yes']);
});

test('only a logout erases the keys, also one in another tab, and not those of a later login', async (t) => {
  const [server, minji] = await talking(t, 'minji', 'jun');
  minji.client.request = () => Promise.reject(refusal('unauthenticated'));
  const end = async ({ client, storage, stored }, name, code) => {
    client.enter({ state: 'closed', error: new MadangError({ name, code, message: name }) });
    await storage.lock('minji/device', async () => {});
    return stored();
  };
  const ends = [['closed'], ['unauthenticated', 1001], ['suspended'], ['logged_out', 3500], ['logged_out', 3502]];
  for (const [name, code] of ends) {
    assert.match(await end(minji, name, code), /minji\/group/, `${name} ${code}`);
    minji.client.connect();
    await minji.secrets.ready();
  }
  minji.offline();
  const later = await device(t, server, 'minji2', minji.storage);
  assert.match(await end(minji, 'logged_out'), /minji\/identity/);
  assert.doesNotMatch(await end(later, 'logged_out'), /minji\/(identity|group|package)/);
});

test('after an erase no other tab writes', async (t) => {
  const [server, one, jun] = await talking(t, 'minji', 'jun');
  const other = await device(t, server, 'minji', one.storage);
  await one.secrets.erase();
  await jun.send('late');
  await assert.rejects(other.send('no'), { name: 'erased' });
  assert.equal(await one.stored(), '[]');
});

test('a storage that fails rejects ready, and nothing is published', async (t) => {
  const server = new FakeSecretServer();
  for (const [thrown, name] of [
    [new Error('the disk is full'), 'storage_failed'],
    [refusal('storage_in_use'), 'storage_in_use'],
  ])
    await assert.rejects(device(t, server, 'minji', { ...memorySecrets(), write: () => Promise.reject(thrown) }), {
      name,
    });
  assert.equal(server.devices.size, 0);
});

test('logOut erases the keys, and erase after it the history', async (t) => {
  t.mock.method(globalThis, 'fetch', async () => new Response('{}'));
  class Silent extends EventTarget {
    close() {}
  }
  const client = new BaseClient('http://127.0.0.1:1', { WebSocket: Silent });
  const storage = memorySecrets();
  await storage.write([
    ['minji/identity', {}],
    [`minji/log/${ROOM}/event/1`, 'hello'],
    ['jun/identity', {}],
  ]);
  const secrets = new SecretRooms(client, { storage });
  client.connect({ user: 'minji', token: 't' }).catch(() => {});
  await client.logOut();
  assert.deepEqual([await storage.get('minji/identity'), (await storage.list('minji/log/')).length], [undefined, 1]);
  await assert.rejects(secrets.kept.rooms(), { name: 'closed' });
  await secrets.erase();
  assert.deepEqual(await storage.list(''), [['jun/identity', {}]]);
});
