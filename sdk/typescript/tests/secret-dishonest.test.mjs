// Secret rooms on a dishonest server: no stranger gets a word, and no message appears changed, before the user has accepted
// a warning. Where one can be accepted, the stranger reads afterwards, which shows that the test would have seen it.

import assert from 'node:assert/strict';
import { createCipheriv } from 'node:crypto';
import { describe } from 'node:test';
import { memorySecrets, SecretRooms } from 'madang/secret';
import { after, before, test } from '../../../tests/browser/harness.mjs';
import { startNode } from '../../../tests/browser/node.mjs';
import { DishonestServer } from './dishonest-server.mjs';
import { clientFor, newUser, until } from './people.mjs';
import { MANY_COMMITS, MANY_LOGINS, rosterIs, secretGroup } from './secret-devices.mjs';

let node;
let scenes = 0;

/** A new user, whose device reaches the node only through a `line` of the server. */
async function personOf(t, server, user) {
  const [line, storage] = [await server.line(), memorySecrets()];
  const client = clientFor(t, line.url);
  const secrets = new SecretRooms(client, { storage, whenHeld: 'wait' });
  t.after(() => secrets.close());
  const session = await client.signUp(newUser(user));
  await secrets.ready();
  const { key } = await client.call('secret_device', {});
  const messages = async (room) => (await secrets.history({ room })).events.filter(({ kind }) => kind === 'message');
  return {
    ...{ user, key, line, storage, client, secrets, messages },
    connect: () => client.connect(session).then(() => secrets.ready()),
    texts: async (room) =>
      (await messages(room)).map(({ text, unreadable }) => (unreadable ? `(${unreadable})` : text)),
    warnings: async (room) => (await secrets.status(room)).warnings.map(({ user, kind }) => [user, kind]),
    accept: async (room) => secrets.accept(room, (await secrets.status(room)).warnings),
    async number(room) {
      await messages(room);
      return (await secrets.status(room)).safetyNumber;
    },
  };
}

async function sceneFor(t) {
  const server = new DishonestServer(t, node.url);
  const id = ++scenes;
  const [ann, bob] = await Promise.all([`ann${id}`, `bob${id}`].map((user) => personOf(t, server, user)));
  return { server, ann, bob, third: `eve${id}` };
}

const direct = async ([one, other]) => (await one.secrets.create({ kind: 'direct', with: other.user })).room;

/** Ann says `hello` in a new room, and Bob reads it. */
async function greet({ ann, bob }, create = direct) {
  const room = await create([ann, bob]);
  const { seq } = await ann.secrets.send(room, 'hello');
  assert.deepEqual(await bob.texts(room), ['hello']);
  return { room, hello: seq };
}

/** Ann and Bob have talked in their direct room. */
async function pairFor(t) {
  const scene = await sceneFor(t);
  return { ...scene, ...(await greet(scene)) };
}

async function deviceIn(server, room, user) {
  const stranger = await server.stranger(user);
  await stranger.enter();
  await stranger.listedIn(room);
  return stranger;
}

async function userIn(server, room, user, inviter) {
  const stranger = await server.stranger(user);
  await stranger.enter('users');
  await inviter.client.call('invite', { room, user });
  await stranger.api.post(`rooms/${room}/join`);
  await stranger.listedIn(room);
  return stranger;
}

const onlyDeviceIs = ({ user, key }, room, { client }) =>
  until(async () => (await client.call('secret_room', { room })).devices[user].join() === key);

/** Lies for `line.down` and `line.up`. */
const hiding = (key) => (value) =>
  value.devices && value.roster
    ? {
        ...value,
        devices: Object.fromEntries(
          Object.entries(value.devices).map(([user, keys]) => [user, keys.filter((each) => each !== key)]),
        ),
      }
    : value;
const callingGroupsDirect = (user) => (value) =>
  value.kind === 'group' ? { ...value, kind: 'direct', peer: { user, display_name: user } } : value;
const makingGroups = (value) =>
  value.kind === 'direct' ? { kind: 'group', secret: true, title: 'madang', members: [value.with] } : value;
const truth = (value) => value;

/** For Ann it is her direct room with Bob. For the node it is a new group, so it takes a third user. */
async function falseDirect([ann, bob]) {
  Object.assign(ann.line, { up: makingGroups, down: callingGroupsDirect(bob.user) });
  const room = await direct([ann, bob]);
  await bob.client.call('join', { room });
  return room;
}

/**
 * The person sends `the plan` by a program that does not wait for the user. So the send ends either way, and all that the
 * client would give to the stranger has passed the proxy by then.
 */
async function assertHeld(person, room, stranger, kind, known = []) {
  const secrets = new SecretRooms(person.client, { storage: person.storage });
  const outcome = await secrets.send(room, { cid: 'plan', text: 'the plan' }).catch((error) => error);
  await secrets.close();
  assert.deepEqual(await stranger.words(room), known, 'the stranger has got a word');
  assert.equal(outcome.name, 'not_accepted', outcome.message);
  assert.deepEqual(await person.warnings(room), [[stranger.user, kind]]);
}

async function assertSentOnceAccepted(person, room, stranger, known = []) {
  await person.accept(room);
  await person.secrets.send(room, { cid: 'plan', text: 'the plan' });
  assert.deepEqual(await stranger.words(room), [...known, 'the plan']);
}

// At the same time, since a held send rejects only after seconds.
describe('on a dishonest server', { concurrency: true }, () => {
  before(async () => {
    node = await startNode({ settings: [...MANY_LOGINS, MANY_COMMITS] });
  });
  after(() => node?.stop());

  test('a device that the server adds gets no waiting message until it is accepted, and no earlier one then', async (t) => {
    const { server, ann, bob, room } = await pairFor(t);
    ann.client.close();
    bob.client.close();
    const stranger = await deviceIn(server, room, bob.user);
    void ann.connect();
    await assertHeld(ann, room, stranger, 'added');
    await assertSentOnceAccepted(ann, room, stranger);
  });

  test("a device that the server adds under the sender's own name gets nothing", async (t) => {
    const { server, ann, bob, room } = await pairFor(t);
    const stranger = await deviceIn(server, room, ann.user);
    await assertHeld(ann, room, stranger, 'added');
    await stranger.api.post('logout');
    await ann.secrets.send(room, { cid: 'plan', text: 'the plan' });
    assert.deepEqual(await bob.texts(room), ['hello', 'the plan']);
    assert.deepEqual(await stranger.words(room), []);
  });

  test('a device that adds itself by a restart neither reads, writes nor edits', async (t) => {
    const { server, ann, bob, room, hello } = await pairFor(t);
    ann.client.close();
    bob.client.close();
    const stranger = await deviceIn(server, room, ann.user);
    await stranger.restart(room);
    await stranger.write(room, { type: 'edit', target: hello, text: 'goodbye' });
    await stranger.write(room, { type: 'message', text: 'pay me' });
    await bob.connect();
    assert.deepEqual(await bob.texts(room), ['hello', '(unaccepted)']);
    await assertHeld(bob, room, stranger, 'added');
    await assertSentOnceAccepted(bob, room, stranger);
    assert.deepEqual(await bob.texts(room), ['goodbye', 'pay me', 'the plan']);
  });

  test("a swapped key package gets nothing, also with the list to match and the real device's signature", async (t) => {
    const { server, ann, bob, room } = await pairFor(t);
    ann.client.close();
    await bob.client.logOut();
    await bob.client.logIn(newUser(bob.user));
    await bob.secrets.ready();
    const { key, certificate } = await bob.storage.get(`${bob.user}/identity`);
    await onlyDeviceIs({ user: bob.user, key }, room, bob);
    bob.client.close();
    const stranger = await server.stranger(bob.user, { certificate });
    const swapping = (value) => (value.package ? { ...value, package: stranger.package } : value);
    ann.line.down = (value) => (value === key ? stranger.key : swapping(value));
    ann.line.up = (value) => (value === stranger.key ? key : value);
    await ann.connect();
    await assertHeld(ann, room, stranger, 'replaced');
    await assertSentOnceAccepted(ann, room, stranger);
  });

  test('with different lists the one who is shown a stranger waits, and the numbers differ', async (t) => {
    const { server, ann, bob, room } = await pairFor(t);
    const stranger = await server.stranger(bob.user);
    bob.line.down = hiding(stranger.key);
    await stranger.enter();
    await rosterIs([ann, bob, stranger], room);
    assert.notEqual(await ann.number(room), await bob.number(room));
    await assertHeld(ann, room, stranger, 'added');
    // Otherwise the two would add and remove the stranger in turns.
    ann.client.close();
    await bob.secrets.send(room, 'my plan');
    assert.deepEqual(await stranger.words(room), []);
  });

  test('a stranger who was accepted, and is hidden while the two compare, is a warning when he is back', async (t) => {
    const { server, ann, bob, room } = await pairFor(t);
    const stranger = await deviceIn(server, room, bob.user);
    await rosterIs([ann, bob, stranger], room);
    await ann.messages(room);
    await ann.accept(room);
    assert.notEqual(await ann.number(room), await bob.number(room));
    for (const person of [bob, ann]) {
      person.line.down = hiding(stranger.key);
      await person.connect();
    }
    await until(async () => (await ann.number(room)) === (await bob.number(room)));
    await ann.secrets.markCompared(room, await bob.number(room));
    ann.line.down = truth;
    await ann.connect();
    await assertHeld(ann, room, stranger, 'added');
  });

  test('a third user of a direct room gets nothing, also if it is called a group and the user accepts', async (t) => {
    const scene = await sceneFor(t);
    const { server, ann, bob, third } = scene;
    const { room } = await greet(scene, falseDirect);
    const stranger = await userIn(server, room, third, ann);
    await assertHeld(ann, room, stranger, 'outsider');
    ann.line.down = truth;
    await ann.connect();
    await ann.accept(room);
    await assertHeld(ann, room, stranger, 'outsider');
    await ann.client.call('kick', { room, user: third });
    await ann.secrets.send(room, { cid: 'plan', text: 'the plan' });
    assert.deepEqual(await bob.texts(room), ['hello', 'the plan']);
    assert.deepEqual(await stranger.words(room), []);
  });

  test('a new user of a compared group is not compared, also if the server calls it the direct room with him', async (t) => {
    const scene = await sceneFor(t);
    const { server, ann, bob, third } = scene;
    const { room } = await greet(scene, secretGroup);
    await ann.secrets.markCompared(room, await bob.number(room));
    await ann.client.call('kick', { room, user: bob.user });
    ann.line.down = callingGroupsDirect(third);
    // A new device of hers asks for the room before it does anything in it.
    await ann.client.logOut();
    await ann.client.logIn(newUser(ann.user));
    await userIn(server, room, third, ann);
    await ann.secrets.send(room, 'who is this?');
    const { isCompared, people } = await ann.secrets.status(room);
    assert.deepEqual([isCompared, people[third].isCompared], [false, false]);
  });

  test('a file that is swapped for one with the same key and size is refused', async (t) => {
    const { ann, bob, room } = await pairFor(t);
    await ann.secrets.send(room, { file: await ann.secrets.upload(room, new Blob(['Pay to account 1111'])) });
    const file = (await bob.messages(room)).at(-1).secret_file;
    async function downloadAs(text) {
      const onlyChunk = Buffer.alloc(12).fill(1, 11);
      const cipher = createCipheriv('aes-256-gcm', Buffer.from(file.key, 'base64'), onlyChunk);
      bob.line.file = (real) =>
        Buffer.concat([real.subarray(0, 8), cipher.update(text), cipher.final(), cipher.getAuthTag()]);
      return (await bob.secrets.download(room, file)).text();
    }
    assert.equal(await downloadAs('Pay to account 1111'), 'Pay to account 1111');
    await assert.rejects(downloadAs('Pay to account 9999'), { name: 'bad_file' });
  });

  test('when messages are renumbered, no edit, reaction or reply moves to another message', async (t) => {
    const { ann, bob, room } = await pairFor(t);
    bob.client.close();
    const { seq: keep } = await ann.secrets.send(room, 'keep the house');
    const { seq: sell } = await ann.secrets.send(room, 'sell the car');
    await ann.secrets.edit(room, keep, 'never mind');
    await ann.secrets.react(room, keep, '👎');
    await ann.secrets.send(room, { text: 'not that', reply: keep });
    const { events } = await ann.client.call('history', { room, after: keep - 1, limit: 2 });
    ann.client.close();
    const swapped = { [keep]: events[1], [sell]: events[0] };
    bob.line.down = (value) => (value.kind === 'message' ? { ...value, ...swapped[value.seq], seq: value.seq } : value);
    await bob.connect();
    assert.deepEqual(await bob.texts(room), ['hello', 'sell the car', '(failed)', 'not that']);
    assert.deepEqual(
      (await bob.messages(room)).filter(({ edited, reactions, reply }) => edited || reactions || reply),
      [],
    );
  });

  test('a new room for an old pair is no first sight, also after the server has ended the session', async (t) => {
    const { server, ann, bob } = await pairFor(t);
    const stranger = await server.stranger(bob.user);
    ann.client.close();
    await bob.secrets.close();
    await stranger.enter();
    const wiped = { name: 'unauthenticated', code: 1, message: 'the session has ended', reason: 'wiped' };
    ann.line.down = (value) => (value.connect ? { id: value.id, error: wiped } : value);
    await assert.rejects(ann.connect(), { name: 'unauthenticated' });
    await until(async () => (await ann.storage.list(`${ann.user}/log/`)).length === 0);
    ann.line.down = truth;
    await ann.connect();
    const room = await falseDirect([ann, bob]);
    await bob.client.logOut();
    await onlyDeviceIs(stranger, room, ann);
    await assertHeld(ann, room, stranger, 'replaced');
    await assertSentOnceAccepted(ann, room, stranger);
  });
});
