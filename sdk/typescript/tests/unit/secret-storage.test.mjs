// The storages of a device's secrets that Node.js has. The page's tests use the one of browsers.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { folderSecrets } from '../../dist/esm/node.js';
import { indexedDbSecrets } from '../../dist/esm/secret/indexed-db.js';
import { memorySecrets } from '../../dist/esm/secret/storage.js';
import { FakeSecretServer } from './fake-secret-server.mjs';
import { device } from './secret-people.mjs';

async function folderFor(t) {
  const parent = await mkdtemp(path.join(tmpdir(), 'madang-secrets-'));
  t.after(() => rm(parent, { recursive: true }));
  return path.join(parent, 'device');
}

/** Runs code that has `storage` in a process of its own. */
function inProcess(folder, code) {
  const module = new URL('../../dist/esm/node.js', import.meta.url);
  const script = `const storage = (await import('${module}')).folderSecrets(process.argv[1]); ${code}`;
  return new Promise((resolve) => {
    execFile(process.execPath, ['--input-type=module', '-e', script, folder], (error, stdout) =>
      resolve({ signal: error?.signal, said: stdout.trim() }),
    );
  });
}

const write = (storage, records, guard) => storage.write(Object.entries(records), guard);

/** Each gives two ways to one storage. */
const KINDS = {
  memory: async () => Array(2).fill(memorySecrets()),
  folder: (t) => folderFor(t).then((folder) => [folderSecrets(folder), folderSecrets(folder)]),
};

for (const [kind, open] of Object.entries(KINDS)) {
  test(`${kind}: records are copies, listed in order, and deleted by null`, async (t) => {
    const [storage, other] = await open(t);
    const [long, value] = [`a/../${'한'.repeat(300)}`, { list: [1] }];
    await write(storage, { 'a/2': value, 'a/1': false, 'A/1': 0, [long]: '', gone: 1 });
    await write(storage, { gone: null, never: null });
    value.list.push(2);
    (await storage.get('a/2')).list.push(3);
    assert.deepEqual(await other.list('a/'), Object.entries({ [long]: '', 'a/1': false, 'a/2': { list: [1] } }));
    assert.deepEqual([await other.get('gone'), await other.get('A/1')], [undefined, 0]);
  });

  test(`${kind}: a write whose guard fails, or with a value that is no JSON, writes nothing`, async (t) => {
    const [storage] = await open(t);
    await assert.rejects(write(storage, { a: 1 }, ['key', 'old']), { name: 'no_device' });
    await write(storage, { key: 'old' });
    await write(storage, { key: 'new' }, ['key', 'old']);
    await assert.rejects(write(storage, { a: 1 }, ['key', 'old']), { name: 'no_device' });
    await assert.rejects(write(storage, { a: 1, b: 1n }), TypeError);
    assert.deepEqual(await storage.list(''), [['key', 'new']]);
  });

  test(`${kind}: a lock has one holder, is free after a failure, and holds up no other lock`, async (t) => {
    const [storage, other] = await open(t);
    const count = (each) =>
      each.lock('room', async () => {
        const before = (await each.get('count')) ?? 0;
        await each.lock('other', nextTurn);
        await write(each, { count: before + 1 });
      });
    await assert.rejects(storage.lock('room', () => Promise.reject(new Error('failed'))));
    await Promise.all([storage, other, storage, other].map(count));
    assert.equal(await storage.get('count'), 4);
  });
}

test('a folder is private, has no trace of a deleted record, and is refused to a second process', async (t) => {
  const folder = await folderFor(t);
  const storage = folderSecrets(folder);
  await write(storage, { kept: 1, deleted: 'marker' });
  await write(storage, { deleted: null });
  const files = (await readdir(folder)).map((name) => path.join(folder, name));
  for (const file of [folder, ...files]) assert.equal((await stat(file)).mode & 0o077, 0);
  for (const file of files) assert.doesNotMatch(await readFile(file, 'utf8'), /marker|deleted/);
  const { said } = await inProcess(folder, "await storage.get('kept').catch((error) => console.log(error.name));");
  assert.equal(said, 'storage_in_use');
});

test('a folder is free for another process once its last SecretRooms is closed', async (t) => {
  const [folder, server] = [await folderFor(t), new FakeSecretServer()];
  const open = () => device(t, server, 'minji', folderSecrets(folder));
  const [one, other] = [await open(), await open()];
  const read = "console.log(await storage.get('minji/device').catch((error) => error.name));";
  await one.secrets.close();
  await one.secrets.close();
  assert.equal((await inProcess(folder, read)).said, 'storage_in_use');
  await other.secrets.close();
  await other.secrets.isSecret('room');
  assert.equal((await inProcess(folder, read)).said, one.key);
});

test('a process that is killed in a write leaves all of it or nothing', async (t) => {
  const outcomes = [];
  for (let opens = 1, isKilled = true; isKilled; opens += 1) {
    const folder = await folderFor(t);
    // It dies right after it has opened a file, which is empty then.
    const { signal } = await inProcess(
      folder,
      `await storage.write([['a', 1], ['b', 1]]);
       const { default: fs } = await import('node:fs/promises');
       const { open } = fs;
       let left = ${opens};
       fs.open = (...given) => open(...given).finally(() => --left === 0 && process.kill(process.pid, 'SIGKILL'));
       (await import('node:module')).syncBuiltinESMExports();
       await storage.write([['a', 2], ['b', null], ['c', 2]]);`,
    );
    isKilled = signal === 'SIGKILL';
    outcomes.push((await folderSecrets(folder).list('')).flat().join(''));
  }
  assert.deepEqual(outcomes, ['a1b1', ...Array(5).fill('a2c2')]);
});

test('without IndexedDB the storage of browsers says what it needs', () => {
  assert.throws(() => indexedDbSecrets(), { name: 'unsupported', message: /Web Locks/ });
});
