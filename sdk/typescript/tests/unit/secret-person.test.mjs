// An account has one person key, and a login without it is in no room.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { link, showCodes } from '../secret-link.mjs';
import { FakeLinkServer } from './fake-link-server.mjs';
import { ROOM, refusal } from './fake-secret-server.mjs';
import { device, next, unlinked, until } from './secret-people.mjs';

const login = (t, server, name, storage) => device(t, server, name, storage, { linked: false, onePersonKey: true });
const personOf = async ({ secrets }) => (await secrets.identity()).person;
const isUnlinked = async ({ status }) => (await status()).isUnlinked;
const compare = async ({ secrets, status }) => secrets.markCompared(ROOM, (await status()).safetyNumber);
const warned = async ({ status }) => (await status()).warnings.map(({ user, kind }) => `${user} ${kind}`).join();

async function annAndBob(t) {
  const server = new FakeLinkServer();
  const [ann, bob] = [await login(t, server, 'ann'), await login(t, server, 'bob')];
  for (const user of ['ann', 'bob']) server.join(user);
  await ann.send('hello');
  assert.deepEqual(await bob.texts(), ['hello']);
  return { server, ann, bob };
}

async function expire(server, { secrets, client }) {
  await secrets.close();
  server.endDevice(client.session);
}

test('an unlinked login holds only its own messages, and reads no word, not even of a newcomer', async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  const [other, cy] = [await login(t, server, 'bob2'), await login(t, server, 'cy')];
  server.join('cy');
  for (const each of [cy, ann, bob]) await each.send('quince');
  await other.secrets.acknowledge(ROOM);
  await assert.rejects(other.send('from the phone'), { name: 'not_accepted' });
  assert.deepEqual(await other.texts(), Array(4).fill('(earlier)'));
  assert.deepEqual(await Promise.all([ann, bob, cy, other].map(warned)), ['', '', '', 'bob added']);
  await link(bob.secrets, other.secrets);
  await until(async () => (await cy.texts()).includes('from the phone'));
  assert.deepEqual(await other.texts(), await bob.texts());
});

test('a first sight accepts neither of two person keys', async (t) => {
  const { server } = await annAndBob(t);
  const [other, cy] = [await unlinked(t, server, 'bob2'), await login(t, server, 'cy')];
  server.join('cy');
  await assert.rejects(cy.send('quince'), { name: 'not_accepted' });
  assert.equal(await warned(cy), 'bob added');
  await cy.secrets.acknowledge(ROOM);
  await until(async () => (await other.texts()).includes('quince'));
});

test('the established key stays if its device asks for the link, also with the younger session', async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  const person = await personOf(bob);
  await expire(server, bob);
  const phone = await login(t, server, 'bob2');
  const desktop = await login(t, server, 'bob3', bob.storage);
  await link(phone.secrets, desktop.secrets);
  assert.deepEqual([await personOf(phone), await personOf(desktop)], [person, person]);
  await ann.send('again');
  assert.deepEqual(await phone.texts(), ['hello', 'again']);
});

test('of two keys in the rooms the compared one stays, and the history goes both ways', async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  const person = await personOf(bob);
  await compare(bob);
  await expire(server, bob);
  const phone = await unlinked(t, server, 'bob2');
  await phone.send('from the phone');
  const desktop = await login(t, server, 'bob3', bob.storage);
  await link(phone.secrets, desktop.secrets);
  for (const each of [phone, desktop])
    assert.deepEqual([await personOf(each), await each.texts()], [person, ['hello', 'from the phone']]);
  await ann.send('not held');
});

test('starting over needs a fresh proof, and the former key then waits outside until it is linked', async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  await compare(bob);
  await expire(server, bob);
  const phone = await login(t, server, 'bob2');
  next(server, 'reset_person_key', () => Promise.reject(refusal('reauthentication_required')));
  await assert.rejects(phone.secrets.renewIdentity(), { name: 'reauthentication_required' });
  assert.equal(await isUnlinked(phone), true);
  await phone.secrets.renewIdentity();
  await until(async () => (await warned(ann)) === 'bob replaced');
  await ann.secrets.acknowledge(ROOM);

  const desktop = await login(t, server, 'bob3', bob.storage);
  await ann.send('again');
  assert.deepEqual(await desktop.texts(), ['hello', '(earlier)']);
  await link(desktop.secrets, phone.secrets);
  await ann.send('to both');
  for (const each of [phone, desktop])
    assert.deepEqual([await each.texts(), (await each.status()).isCompared], [['hello', 'again', 'to both'], false]);
});

test('no link brings back a key that was renewed without the server', async (t) => {
  const { server, bob } = await annAndBob(t);
  await compare(bob);
  const program = await device(t, server, 'bob2');
  next(server, 'reset_person_key', () => Promise.reject(refusal('reauthentication_required')));
  await program.secrets.renewIdentity();
  const renewed = await personOf(program);
  await link(bob.secrets, program.secrets);
  assert.deepEqual([await personOf(bob), await personOf(program)], [renewed, renewed]);
});

test('two unlinked logins cannot link each other in', async (t) => {
  const { server } = await annAndBob(t);
  const [one, other] = [await login(t, server, 'bob2'), await login(t, server, 'bob3')];
  await assert.rejects(showCodes(one.secrets, other.secrets), /link_cancelled/);
});

test('without a secret room or another device, a login starts over unasked', async (t) => {
  const server = new FakeLinkServer();
  const first = await login(t, server, 'bob');
  await expire(server, first);
  const both = [await login(t, server, 'bob2'), await login(t, server, 'bob3', first.storage)];
  server.join('bob');
  assert.deepEqual(await Promise.all(both.map(isUnlinked)), [false, true]);
});

test('a program of 0.4.0 enters as the only device, or by accepting its own warning', async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  await expire(server, bob);
  await device(t, server, 'bob2', undefined, { linked: false });
  await until(async () => (await warned(ann)) === 'bob replaced');
  const second = await device(t, server, 'bob3', undefined, { linked: false });
  assert.equal(await isUnlinked(second), true);
  await second.secrets.acknowledge(ROOM);
  await until(async () => (await warned(ann)) === 'bob added');
});
