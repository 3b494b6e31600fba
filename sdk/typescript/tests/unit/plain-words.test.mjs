// Plain words for a secret room do not leave the client.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BaseClient } from '../../dist/esm/index.js';
import { ROOM } from './fake-secret-server.mjs';
import { fakeSockets, turns } from './fake-socket.mjs';
import { device, talking } from './secret-people.mjs';

const room = 'hidden';
const SECRET = { room, secret: true };

async function online(t) {
  const { FakeSocket, last } = fakeSockets();
  const client = new BaseClient('http://a:1', { WebSocket: FakeSocket });
  t.after(() => client.close());
  client.connect({ user: 'minji', token: 'token' }).catch(() => {});
  await last().welcome();
  async function respond(operation, response) {
    const call = client.call(operation, {});
    await turns();
    last().say({ id: last().sent.at(-1).id, [operation]: response });
    await call;
  }
  return { client, socket: last(), respond };
}

for (const [source, show] of Object.entries({
  'a room': ({ respond }) => respond('create_room', SECRET),
  'the list of rooms': ({ respond }) => respond('rooms', { rooms: [{ room: 'plain' }, SECRET] }),
  'an invitation': ({ respond }) => respond('invitations', { invitations: [{ room: SECRET }] }),
  'a pushed room': ({ socket }) => socket.say({ room_added: SECRET }),
  'a pushed commit': ({ socket }) => socket.say({ event: { room, seq: 3, kind: 'commit' } }),
}))
  test(`no plain word leaves for a room that is known as secret from ${source}`, async (t) => {
    const fetch = t.mock.method(globalThis, 'fetch', async () => Response.json({}));
    const connected = await online(t);
    const { client, socket, respond } = connected;
    await show(connected);
    await respond('room', { room });
    const [text, before] = ['1234', socket.sent.length];
    const outcomes = Promise.allSettled([
      client.send(room, text),
      client.upload(room, new Blob([text])),
      client.call('react', { room, seq: 1, emoji: text }),
      ...['send', 'server_send', 'edit', 'append', 'finish'].map((operation) => client.call(operation, { room, text })),
    ]);
    client.send('plain', 'hello').catch(() => {});
    await new Promise(setImmediate);
    assert.deepEqual(
      socket.sent.slice(before).map(({ send }) => send?.text),
      ['hello'],
    );
    assert.equal(fetch.mock.callCount(), 0);
    for (const { reason } of await outcomes) assert.deepEqual([reason.name, reason.code], ['secret_room', 1082]);
  });

test('a message that waits in the outbox stays on the device once its room is known as secret', async (t) => {
  const { client, socket } = await online(t);
  const outcome = Promise.allSettled([client.send(room, '1234')]);
  socket.say({ room_added: SECRET });
  await new Promise(setImmediate);
  assert.doesNotMatch(JSON.stringify(socket.sent), /1234/);
  assert.equal((await outcome)[0].reason.name, 'secret_room');
});

test('a client learns the secret rooms in the storage of its device, whatever the server says', async (t) => {
  const [server, minji] = await talking(t, 'minji');
  const { client } = await device(t, server, 'minji', minji.storage);
  assert.deepEqual([...client.secretRooms], [ROOM]);
});
