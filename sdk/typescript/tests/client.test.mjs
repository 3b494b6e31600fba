// The client against a real node, without faults.

import assert from 'node:assert/strict';
import { after, before, test } from '../../../tests/browser/harness.mjs';
import { lineTo } from '../../../tests/browser/line.mjs';
import { startNode } from '../../../tests/browser/node.mjs';
import { clientFor, listen, newUser, together, until } from './people.mjs';

let node;
before(async () => {
  node = await startNode();
});
after(() => node?.stop());

test('a timeline shows messages as they are now, and opens again without a request', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.t', 'jun.t']);
  const [minji, jun] = clients;
  const { seq } = await minji.send(room, 'hello');
  const timeline = await jun.open(room);
  const first = () => timeline.messages[0];
  await minji.call('edit', { room, seq, text: 'hello all' });
  await minji.call('react', { room, seq, emoji: '👋' });
  await until(() => first().reactions?.length === 1);
  assert.equal(first().text, 'hello all');
  await minji.call('delete', { room, seq });
  await until(() => first().deleted);
  assert.deepEqual([first().text, first().reactions], ['', undefined]);
  const { events } = await jun.call('history', { room });
  assert.deepEqual(
    first(),
    events.find((event) => event.seq === seq),
  );
  assert.equal(await jun.open(room), timeline);
});

test('a timeline has the result of a poll and the own vote, and the newest pin is the notice', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.v', 'jun.v']);
  const [minji, jun] = clients;
  const timelines = [await minji.open(room), await jun.open(room)];
  for (const secret of [false, true]) {
    const { seq } = await minji.send(room, { text: 'Lunch?', content: { type: 'poll', answers: ['a', 'b'], secret } });
    const polls = () => timelines.map(({ messages }) => messages.find((message) => message.seq === seq)?.poll);
    await until(() => polls().every(Boolean));
    await jun.call('vote', { room, seq, answers: [1] });
    const { at_ms: ended_ms } = await minji.call('end_poll', { room, seq });
    await until(() => polls().every((poll) => poll.ended_ms));
    const result = { counts: [0, 1], voters: 1, ended_ms };
    assert.deepEqual(polls(), [result, { ...result, mine: [1] }]);
    await minji.call('pin', { room, seq });
    assert.equal((await jun.notice(room)).seq, seq);
  }
  assert.ok(!timelines[0].events.some(({ kind }) => kind === 'voted'));
  for (const { seq } of timelines[0].messages) await minji.call('delete', { room, seq });
  assert.equal(await jun.notice(room), null);
});

test('a timeline pages back to the beginning of the room', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.p']);
  const [minji] = clients;
  await Promise.all(Array.from({ length: 450 }, (_, n) => minji.send(room, `${n}`)));
  const timeline = await minji.open(room);
  while (await timeline.older());
  assert.deepEqual(
    timeline.events.map(({ seq }) => seq),
    Array.from({ length: 451 }, (_, n) => n + 1),
  );
});

test('the list of rooms counts what is unread, and follows other devices', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.r', 'jun.r']);
  const [minji, jun] = clients;
  const phone = clientFor(t, node.url);
  await phone.logIn(newUser('jun.r'));
  const { seq } = await minji.send(room, { text: 'jun!', mentions: { users: ['jun.r'] } });
  const mine = (client) => client.rooms.get(room)?.my;
  await until(() => mine(jun)?.unread === 1 && mine(phone)?.unread === 1);
  assert.equal(mine(jun).mentions, 1);
  await jun.call('mark_read', { room, seq });
  assert.deepEqual([mine(jun).unread, mine(jun).mentions, mine(jun).state], [0, 0, 'joined']);
  await until(() => mine(phone).unread === 0);
  const counts = (unread, mentions) => until(() => mine(phone).unread === unread && mine(phone).mentions === mentions);
  await jun.call('mark_unread', { room, seq });
  await counts(1, 1);
  await jun.call('block', { user: 'minji.r' });
  await counts(0, 0);
  await jun.call('unblock', { user: 'minji.r' });
  await counts(1, 1);
  await jun.call('follow_thread', { room, seq });
  assert.equal(mine(jun).threads[0].thread, seq);
  await until(() => mine(phone).threads?.length === 1);
  await jun.call('unfollow_thread', { room, seq });
  assert.equal(mine(jun).threads, undefined);
  await until(() => mine(phone).threads === undefined);
  await minji.call('delete', { room, seq });
  await counts(0, 0);
  await minji.call('set_room', { room, title: 'yard' });
  await until(() => jun.rooms.get(room).title === 'yard');
  await jun.call('leave', { room });
  await until(() => phone.rooms.get(room) === undefined);
  assert.equal(jun.rooms.get(room), undefined);
});

test('typing is told once for many keys', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.k', 'jun.k']);
  const [minji, jun] = clients;
  // The room's pushes begin a moment after the answer to `join`, and a notice is not repeated.
  const messages = listen(jun, room);
  await minji.send(room, 'hello');
  await messages.reach(1);
  const heard = [];
  jun.on('typing', ({ user, on }) => heard.push([user, on]));
  for (let key = 0; key < 30; key++) minji.typing(room);
  await until(() => heard.length > 0);
  minji.typing(room, false);
  await until(() => heard.length > 1);
  assert.deepEqual(heard, [
    ['minji.k', true],
    ['minji.k', false],
  ]);
});

test('files arrive whole: small ones, and large ones over a line that breaks', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.f']);
  const [minji] = clients;
  const small = await minji.upload(room, new Blob(['마당'], { type: 'text/plain' }), { name: '마당.txt' });
  assert.deepEqual([small.name, small.bytes, small.type], ['마당.txt', 6, 'file']);

  const line = await lineTo(node.url);
  t.after(() => line.cut().catch(() => {}));
  const far = clientFor(t, line.url);
  await far.logIn(newUser('minji.f'));
  const bytes = Uint8Array.from({ length: 11_000_000 }, (_, n) => n % 251);
  let broken = false;
  const onProgress = async (sent) => {
    if (broken || sent === 0) return;
    broken = true;
    await line.cut();
    await line.mend();
  };
  const large = await far.upload(room, new Blob([bytes]), { name: 'large.bin', onProgress });
  assert.ok(broken);
  await minji.send(room, { content: { type: large.type, file: large.file } });
  const { addresses } = await minji.call('file_addresses', { room, files: [large.file] });
  const back = new Uint8Array(await (await fetch(node.url + addresses[large.file])).arrayBuffer());
  assert.ok(Buffer.from(back).equals(Buffer.from(bytes)));
});

test('a refusal has the name, number and sentence of the server, and hurts no later message', async (t) => {
  const { room, clients } = await together(t, node.url, ['minji.e', 'jun.e']);
  const [minji, jun] = clients;
  await assert.rejects(jun.call('delete_room', { room }), (error) => {
    assert.deepEqual([error.name, error.code, error.temporary], ['forbidden', 1002, false]);
    assert.ok(error.message.length > 0);
    return true;
  });
  const sends = ['a', '', 'b'].map((text) => minji.send(room, text));
  const outcomes = await Promise.allSettled(sends);
  assert.deepEqual(
    outcomes.map(({ status, reason }) => reason?.name ?? status),
    ['fulfilled', 'bad_request', 'fulfilled'],
  );
  await assert.rejects(clientFor(t, node.url).logIn({ user: 'minji.e', password: 'wrong' }), {
    name: 'unauthenticated',
  });
});

test('what is over a limit of the client is refused by name', async (t) => {
  const client = clientFor(t, node.url, { outboxMax: 2, callsMax: 2 });
  await client.signUp(newUser('minji.l'));
  const { room } = await client.call('create_room', { kind: 'group' });
  const sends = await Promise.allSettled(['1', '2', '3'].map((text) => client.send(room, text)));
  assert.equal(sends[2].reason.name, 'outbox_full');
  const calls = await Promise.allSettled([1, 2, 3].map(() => client.call('me', {})));
  assert.equal(calls[2].reason.name, 'too_many_calls');
});

test('a session that was ended elsewhere closes the client, or gets a new token', async (t) => {
  const client = clientFor(t, node.url);
  const { user } = await client.signUp(newUser('minji.s'));
  const renewed = clientFor(t, node.url, {
    renewToken: async () => {
      const answer = await fetch(`${node.url}/v1/login`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(newUser(user)),
      });
      return { token: (await answer.json()).token };
    },
  });
  await renewed.logIn(newUser(user));
  const { sessions } = await client.call('sessions', {});
  const own = sessions.find(({ current }) => current).session;
  // It may be online again before anybody looks.
  const states = [];
  renewed.on('state', ({ state }) => states.push(state));
  for (const { session } of sessions) if (session !== own) await client.call('revoke', { session });
  await until(() => states.some((state) => state !== 'online'));
  await until(() => renewed.state.state === 'online');
  const others = (await renewed.call('sessions', {})).sessions.filter(({ current }) => !current);
  for (const { session } of others) await renewed.call('revoke', { session });
  await until(() => client.state.state === 'closed');
  assert.equal(client.state.error.name, 'logged_out');
  await assert.rejects(client.call('me', {}), { name: 'logged_out' });
});

test('logging out ends the session even if the storage fails, and clears it after `close` too', async (t) => {
  const stored = [{ room: 'yard', cid: 'c1', text: 'unsent' }];
  let works = false;
  const storage = {
    read: async () => {
      if (!works) throw new Error('the disk is away');
      return [...stored];
    },
    add: async () => {},
    remove: async () => void stored.pop(),
  };
  const client = clientFor(t, node.url, { storage });
  const session = await client.signUp(newUser('minji.o'));
  await assert.rejects(client.logOut(), { name: 'storage_failed' });
  const answer = await fetch(`${node.url}/v1/logout`, {
    method: 'POST',
    headers: { authorization: `Bearer ${session.token}` },
  });
  assert.equal(answer.status, 401);

  await client.logIn(newUser('minji.o'));
  client.close();
  works = true;
  await client.logOut();
  assert.deepEqual(stored, []);
  // To repeat it is harmless.
  await client.logOut();
});
