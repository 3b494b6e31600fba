// Watching and following, against a real node.

import assert from 'node:assert/strict';
import { test } from '../../../tests/browser/harness.mjs';
import { lineTo } from '../../../tests/browser/line.mjs';
import { clientFor, listen, newUser, nodeFor, numbered, together, until } from './people.mjs';

/** An open room of `host`, and a line to its node that can be cut. */
async function stream(t) {
  const node = await nodeFor(t);
  const line = await lineTo(node.url);
  t.after(() => line.cut().catch(() => {}));
  const person = async (user) => {
    const client = clientFor(t, node.url);
    await client.signUp(newUser(user));
    return client;
  };
  const host = await person('minji');
  const { room } = await host.call('create_room', { kind: 'open', title: 'Stream' });
  await host.call('set_room', { room, features: { preview: true }, signals: ['heart'] });
  return { line, person, host, room };
}

function textsOf(watch) {
  const texts = [];
  watch.on('event', (event) => event.kind === 'message' && texts.push(event.text));
  return texts;
}

const endOf = (watch) => new Promise((resolve) => watch.on('end', ({ name }) => resolve(name)));

test('a guest gets each message across joins and a break, signals, and ends with the link', async (t) => {
  const { line, person, host, room } = await stream(t);
  await host.send(room, 'hello');
  const { code, link } = await host.call('create_watch_link', { room, signals: true });
  const watch = await clientFor(t, line.url).watchAsGuest(code);
  assert.deepEqual(watch.messages[0].sender, { name: 'minji', role: 'owner' });
  const texts = textsOf(watch);
  await (await person('jun')).call('join', { room });
  await host.send(room, '1');
  await until(() => texts.length === 1);
  await line.cut();
  // More than the page of a `watch`.
  await Promise.all(numbered(450, 2).map((text) => host.send(room, text)));
  await line.mend();
  await until(() => texts.length >= 451);
  assert.deepEqual([texts, watch.messages.length], [numbered(451), 200]);

  const own = await host.watch(room);
  let hearts = 0;
  own.on('signals', ({ heart }) => {
    hearts += heart;
  });
  assert.ok(watch.maySignal);
  for (let tap = 0; tap < 4; tap++) watch.signal('heart');
  await until(() => hearts === 4 && watch.watchers === 2);
  await assert.rejects(watch.send('hello'), { name: 'forbidden' });
  const ended = endOf(watch);
  await host.call('revoke_link', { room, link });
  assert.equal(await ended, 'closed');
});

test('a user joins with the first message, is renamed, watches on after a kick, and ends with a ban', async (t) => {
  const { person, host, room } = await stream(t);
  const jun = await person('jun');
  await host.call('set_room', { room, signals: [] });
  const watch = await jun.watch(room);
  const texts = textsOf(watch);
  const asMember = listen(jun, room);
  await host.call('set_room', { room, signals: ['clap'] });
  await host.send(room, 'before');
  await until(() => watch.room.signals?.[0] === 'clap' && watch.maySignal);
  await watch.send('first');
  await watch.setNickname('Star');
  await until(() => watch.messages.at(-1).sender.name === 'Star');
  assert.equal(watch.room.my.nickname, 'Star');
  await host.call('reset_nickname', { room, user: 'jun' });
  await host.call('set_room', { room, frozen: true });
  await host.send(room, 'frozen');
  await until(() => asMember.texts.includes('frozen'));
  assert.deepEqual([watch.messages[1].sender, watch.room.my.nickname], [{ name: 'jun' }, undefined]);
  assert.deepEqual([watch.room.frozen, jun.rooms.get(room).frozen], [true, true]);
  await assert.rejects(watch.send('cold'), { name: 'frozen' });

  await host.call('kick', { room, user: 'jun' });
  await host.send(room, 'after');
  await until(() => texts.includes('after') && watch.room.my === null);
  assert.deepEqual(texts, ['before', 'first', 'frozen', 'after']);
  assert.deepEqual(asMember.texts, ['first', 'frozen']);
  const ended = endOf(watch);
  await host.call('ban', { room, user: 'jun' });
  assert.equal(await ended, 'banned');
});

test('a room that is not followed stays current in the list, and its events wait', async (t) => {
  const node = await nodeFor(t);
  const { room, clients } = await together(t, node.url, ['minji', 'jun']);
  const [minji, jun] = clients;
  const heard = listen(jun, room);
  const pushed = [];
  await minji.send(room, '1');
  await heard.reach(1);
  await jun.follow([]);
  jun.on('push', ({ name }) => pushed.push(name));
  await minji.send(room, '2');
  await until(() => jun.rooms.get(room).my.unread === 2);
  await (await node.kill())();
  await minji.send(room, '3');
  await until(() => jun.rooms.get(room).last.text === '3');
  assert.deepEqual([heard.texts, pushed.includes('event')], [['1'], false]);
  await jun.follow([room]);
  await minji.send(room, '4');
  await heard.reach(4);
  assert.deepEqual([heard.texts, jun.rooms.get(room).my.unread], [numbered(4), 4]);
  await assert.rejects(jun.follow(Array(101).fill(room)), { name: 'bad_request' });
});
