// The secret and the authority of a running cluster are replaced, as docs/operating/tls.md says.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { signedUp } from '../api.mjs';
import { test } from '../harness.mjs';
import { binary, end, freeAddresses, spawnNode } from '../node.mjs';
import { until } from '../person.mjs';

const HOST = '127.0.0.1';
const FAILOVER_MS = 3_000;
const LIMIT_MS = 60_000;
/** Has two lines, as `openssl rand -base64 64` prints it. */
const OLD = 'the old\nsecret';
const NEW = 'the new secret';
const FILES = ['secret_file', 'tls_ca', 'tls_certificate', 'tls_key'];
/** A busy machine must not end links or leaderships. */
const SETTINGS = [
  'raft.shards=3',
  'peer.heartbeat_ms=1000',
  'raft.election_min_ms=3000',
  'raft.election_max_ms=4000',
  'limits.sends_per_second=1000',
  'limits.sends_burst=1000',
  'auth.argon2_memory_kib=8',
];
const set = (pairs) => pairs.flatMap((pair) => ['--set', pair]);

test('the secret and the authority are replaced under traffic, and a gateway that is left out loses its links', async (t) => {
  const cwd = await mkdtemp(join(tmpdir(), 'madang-trust-'));
  const machines = ['a', 'b', 'c', 'gateway', 'stolen'].map((name) => ({ name, dir: join(cwd, name) }));
  const [a, b, c, gateway, stolen] = machines;
  const ours = [a, b, c, gateway];
  let isSending = true;
  t.after(async () => {
    isSending = false;
    await Promise.all(machines.map(({ child }) => child && end(child, 'SIGKILL')));
    await rm(cwd, { recursive: true });
  });
  const run = async (...words) => {
    const { stdout, stderr } = await promisify(execFile)(binary(), words, { cwd }).catch((error) => error);
    return stdout + stderr;
  };
  const flags = ({ dir }) => set(FILES.map((file) => `peer.${file}=${join(dir, file)}`));
  async function give({ name, dir }, secret, issuer, ...others) {
    const read = (folder, file) => readFile(join(cwd, folder, file), 'utf8');
    const trusted = await Promise.all([issuer, ...others].map((folder) => read(folder, 'ca.pem')));
    const texts = [
      `${secret}\n`,
      trusted.join(''),
      await read(issuer, `${name}.pem`),
      await read(issuer, `${name}.key`),
    ];
    await mkdir(dir, { recursive: true });
    for (const [index, file] of FILES.entries()) {
      await writeFile(join(dir, 'next'), texts[index]);
      await rename(join(dir, 'next'), join(dir, file));
    }
  }
  const names = machines.map(({ name }) => `${name},${HOST}`);
  assert.match(await run('certificates', 'old', '--days', '30', ...names), /keep ca.key/);
  // One at a time, so that the authority is read again.
  for (const name of names) assert.match(await run('certificates', 'new', name), /keep ca.key/);

  const [peers, listens] = [await freeAddresses(3), await freeAddresses(5)];
  async function start(machine) {
    const index = machines.indexOf(machine);
    const role = index < 3 ? ['--peer-listen', peers[index]] : ['--gateway'];
    const words = [...role, '--seeds', peers.join(), ...flags(machine), ...set(SETTINGS)];
    Object.assign(machine, await spawnNode(binary(), machine.dir, listens[index], words));
  }
  for (const machine of machines) await give(machine, OLD, 'old');
  assert.match(await run('config', 'check', ...flags(a), '--peer-advertise', 'a:1'), /are good/);
  assert.match(await run('config', 'check', ...flags(a), '--peer-advertise', 'b:1'), /not valid for name/);
  assert.match(await run('config', 'check', ...flags(a), '--set', 'peer.tls_ca=new/ca.pem'), /must be signed by/);
  await Promise.all([a, b, c].map(start));
  await Promise.all([gateway, stolen].map(start));
  const status = (machine, ...more) => run('status', '--node', peers[0], ...flags(machine), ...more);
  const shows = (pattern) => until(pattern, async () => pattern.test(await status(a)), LIMIT_MS);
  await status(a, '--exit-when-healthy');
  async function daysLeft({ url }, setting) {
    const metrics = await (await fetch(`${url}/metrics`)).text();
    const [, rest] = metrics.split(`madang_certificate_end_timestamp_seconds{setting="${setting}"} `);
    return Math.round((Number.parseInt(rest, 10) - Date.now() / 1000) / 86_400);
  }
  assert.deepEqual([await daysLeft(a, 'peer.tls_certificate'), await daysLeft(a, 'peer.tls_ca')], [30, 3650]);

  const minji = await signedUp(a.url, 'minji');
  const headers = { authorization: `Bearer ${minji.token}`, 'content-type': 'application/json' };
  const { room } = await minji.post('rooms', { kind: 'group', title: 'Traffic' });
  const sends = [];
  async function send({ url, name }) {
    const body = JSON.stringify({ cid: `${name}-${sends.length}`, text: 'hello' });
    const began = Date.now();
    const response = await fetch(`${url}/v1/rooms/${room}/messages`, { method: 'POST', headers, body });
    sends.push({ name, ok: response.ok, text: await response.text(), ms: Date.now() - began });
  }
  const traffic = Promise.all(
    ours.map(async (machine) => {
      for (; isSending; await sleep(25)) await send(machine);
    }),
  );
  const count = (machine, words) => machine.said().split(words).length - 1;
  const lostBefore = ours.map((machine) => count(machine, 'link lost'));

  /** The gateway gets no signal. */
  async function step(...files) {
    for (const machine of ours) {
      const before = count(machine, 'secret has changed');
      await give(machine, ...files);
      if (machine !== gateway) machine.child.kill('SIGHUP');
      await until(`${machine.name} follows`, () => count(machine, 'secret has changed') > before, LIMIT_MS);
    }
  }
  const onAll = /on node 1 \+ node 2 \+ node 3 \+ gateway \d+, the secret is being changed/;
  await step(`${OLD}\naccept ${NEW}`, 'old', 'new');
  await shows(onAll);
  await step(`${NEW}\naccept ${OLD}`, 'new', 'old');
  await shows(onAll);
  assert.match(await status(stolen, '--set', 'peer.tls_ca=a/tls_ca'), onAll);
  await step(NEW, 'new');
  await until(
    'each node cuts two lanes',
    () => [a, b, c].every((node) => count(node, 'not know the new secret') >= 2),
    LIMIT_MS,
  );
  await until('no warning', async () => !/, the (secret|old|certificate)/.test(await status(a)), LIMIT_MS);
  await until('the gateway is out', async () => !(await fetch(`${stolen.url}/readyz`)).ok, LIMIT_MS);
  isSending = false;
  await traffic;
  t.diagnostic(`${sends.length} sends, the slowest ${Math.max(...sends.map(({ ms }) => ms))} ms`);
  assert.deepEqual(
    sends.filter(({ ok, ms }) => !ok || ms > FAILOVER_MS),
    [],
  );
  assert.deepEqual(
    ours.map((machine, index) => count(machine, 'link lost') - lostBefore[index]),
    [2, 2, 2, 0],
  );

  assert.equal(await daysLeft(gateway, 'peer.tls_certificate'), 730);
  assert.ok((await fetch(`${b.url}/v1/cluster`, { headers: { authorization: `Bearer ${NEW}` } })).ok);
  assert.match(await status(stolen), /A certificate is refused/);
  assert.match(
    await status(stolen, ...set(['peer.tls_ca=a/tls_ca', 'peer.secret_file=a/secret_file'])),
    /no node answers/,
  );
  assert.match(await status(a, '--set', 'peer.secret_file=stolen/secret_file'), /secrets differ/);

  // One that has never had the old secret is linked to those that began with it.
  await end(gateway.child, 'SIGKILL');
  await start(gateway);
  await send(gateway);
  assert.ok(sends.at(-1).ok);

  await give(c, 'a mistake', 'new');
  await writeFile(join(c.dir, 'tls_key'), 'no key');
  await shows(/certificates between nodes stay in force.*waits for SIGHUP/s);
  c.child.kill('SIGHUP');
  await shows(/Not well:\n {2}- node \d is running, so do not replace it: the cluster secrets differ/);
});
