// Each snippet of the README, against a real node.

import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Client } from 'madang';
import { fileStorage } from 'madang/node';
import { memorySecrets, SecretRooms } from 'madang/secret';
import { test } from '../../../tests/browser/harness.mjs';
import { botOf, clientFor, listen, newUser, nodeFor, together, until } from './people.mjs';
import { render } from './render.mjs';
import { runSnippet, snippets } from './snippets.mjs';

async function* model(question) {
  yield* ['You asked: ', question];
}

/** In place of `Client`: one that knows the test's node, and ends with the test. */
const clientClass = (t, url) => new Proxy(Client, { construct: (_, [, options]) => clientFor(t, url, options) });

/** By the heading above the snippet. Minji and Jun are in `room`. */
const CHECKS = {
  async 'madang for TypeScript and JavaScript'(t, { run, url, room, minji }) {
    const echo = clientFor(t, url);
    await echo.signUp({ user: 'echo', password: 'correct-horse' });
    await minji.call('invite', { room, user: 'echo' });
    await echo.call('join', { room });
    const [heard, said] = [listen(minji, room), []];
    await run({ Client: clientClass(t, url), console: { log: (...words) => said.push(words) } });
    await minji.send(room, 'ping');
    await heard.reach(2);
    assert.deepEqual([said, heard.texts], [[[room, 'madang']], ['ping', 'pong']]);
  },

  async React(t, { run, room, minji, jun }) {
    const { Rooms, Chat } = await run({}, '{ Rooms, Chat }');
    const list = render(t, Rooms, { client: minji });
    await jun.call('set_profile', { display_name: 'Jun' });
    await jun.send(room, 'hello');
    await until(() => list.text() === 'madang (1)', list.text);
    const chat = render(t, Chat, { client: minji, room });
    await until(() => chat.text() === 'Jun: hello', chat.text);
    await until(() => list.text() === 'madang (0)', list.text);
    jun.typing(room);
    await until(() => chat.text().endsWith('jun typing'), chat.text);
    chat
      .root()
      .findByType('form')
      .props.action(new Map([['text', '안녕']]));
    await until(() => chat.text().includes('minji: 안녕'), chat.text);
    assert.doesNotMatch(chat.text(), /✓/);
    await jun.call('mark_read', { room, seq: (await jun.call('room', { room })).last_seq });
    await until(() => chat.text().includes('안녕 ✓'), chat.text);
    const { file } = await jun.upload(room, new Blob(['paid']), { name: 'receipt.txt' });
    await jun.send(room, { content: { type: 'file', file } });
    await until(() => chat.text().includes('receipt.txt'), chat.text);
    assert.equal(await (await fetch(chat.root().findByType('a').props.href)).text(), 'paid');
    await jun.call('set_profile', { display_name: 'Jun Lee' });
    await until(() => chat.text().startsWith('Jun Lee: hello'), chat.text);
  },

  async Polls(_, { run, room, minji }) {
    await run({ client: minji, room });
    assert.deepEqual((await minji.open(room)).messages[0].poll.mine, [1]);
  },

  async 'Live messages'(t, { run, url, minji }) {
    const { bot, session } = await botOf(t, url, minji);
    const { room } = await minji.call('create_room', { kind: 'direct', with: session.user });
    await bot.connect(session);
    const text = await run({ client: bot, room, model, question: 'why' }, 'text');
    const timeline = await minji.open(room);
    const [{ seq, live, custom, buttons }] = timeline.messages;
    assert.deepEqual([text, live, custom], ['You asked: why', 'finished', { characters: 14 }]);
    await minji.press(room, seq, buttons[0].id);
    await until(() => timeline.messages[0].buttons === undefined);
  },

  async Watching(_, { run, minji, jun }) {
    const { room } = await jun.call('create_room', { kind: 'open', title: 'Stream' });
    await jun.call('set_room', { room, features: { preview: true }, signals: ['heart'] });
    await jun.send(room, 'hello');
    const said = [];
    await run({ client: minji, room, console: { log: (...words) => said.push(words.join(' ')) } });
    await until(() => said.length === 3);
    assert.deepEqual(said.sort(), ['1 hearts from 1', 'jun hello', '별빛 안녕']);
  },

  async 'An assistant'(t, { run, url, room, minji }) {
    for (const name of ['helper', 'other']) {
      const { bot, session } = await botOf(t, url, minji, { name });
      await run({ client: bot, model, ...session });
      await minji.call('invite', { room, user: name });
      await bot.call('join', { room });
    }
    const timeline = await minji.open(room);
    const finished = () => timeline.messages.filter(({ live }) => live === 'finished');
    for (const [n, question] of ['one', 'two'].entries()) {
      await minji.send(room, question);
      await until(() => finished().length >= 2 * (n + 1));
    }
    const shown = timeline.messages.map(({ text }) => text.replace('You asked: ', '='));
    assert.deepEqual(shown, ['one', '=one', '=one', 'two', '=two', '=two']);
  },

  async 'Secret rooms'(t, { run, minji, jun }) {
    const juns = new SecretRooms(jun, { storage: memorySecrets() });
    t.after(() => juns.close());
    await juns.ready();
    const said = [];
    const given = { client: minji, folderSecrets: memorySecrets, console: { log: (...words) => said.push(words) } };
    const { secrets, room } = await run(given, '{ secrets, room }');
    t.after(() => secrets.close());
    const message = (await juns.history({ room })).events.find(({ kind }) => kind === 'message');
    assert.deepEqual([message.text, said], ['For your eyes only', [['minji', 'For your eyes only']]]);
    assert.equal(await (await juns.download(room, message.secret_file)).text(), '1234');
  },

  async 'After a restart'(t, { run, url, room, minji, jun }) {
    const folder = await mkdtemp(path.join(tmpdir(), 'madang-readme-'));
    const storage = fileStorage(path.join(folder, 'bot.storage'));
    const session = await jun.logIn(newUser('jun'));
    const start = () => run({ Client: clientClass(t, url), fileStorage: () => storage, url, ...session }, 'client');
    const heard = listen(minji, room);
    (await start()).close();
    await minji.send(room, 'ping');
    const second = await start();
    await heard.reach(2);
    assert.deepEqual(heard.texts, ['ping', 'pong']);
    await second.logOut();
    await rm(folder, { recursive: true, maxRetries: 3 });
  },

  async 'When a shard is unavailable'(_, { run, room, minji, jun }) {
    const warning = { hidden: false };
    await run({ client: minji, warning });
    await jun.send(room, 'hello');
    await until(() => warning.hidden);
  },
};

test('each snippet has a check', () => {
  assert.deepEqual(
    snippets.map(({ heading }) => heading),
    Object.keys(CHECKS),
  );
});

for (const snippet of snippets)
  test(`the snippet of "${snippet.heading}" works as it stands`, async (t) => {
    const { url } = await nodeFor(t);
    const { room, clients } = await together(t, url, ['minji', 'jun']);
    const [minji, jun] = clients;
    await CHECKS[snippet.heading](t, { run: (...given) => runSnippet(snippet, ...given), url, room, minji, jun });
  });
