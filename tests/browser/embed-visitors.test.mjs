// <madang-chat> for those who are not logged in: a token route that fails, and the guests of docs/product.md.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { json } from 'node:stream/consumers';
import { createClient } from './api.mjs';
import { test } from './harness.mjs';
import { until } from './person.mjs';
import {
  block,
  bundle,
  check,
  key,
  messagesIn,
  node,
  openShop,
  pageWith,
  roomOf,
  say,
  served,
  shop,
  shopUrl,
  tokenOf,
  visitor,
} from './shop.mjs';

const QUESTION = 'Do you ship to Jeju?';
/** A node takes a token for so long after its end. */
const LEEWAY_S = 60;
/** The functions of the manual, and the session of the one browser that visits at a time. */
let manual, session;

const respond = (status, text) => (_, response) => response.writeHead(status).end(text);
const accounts = async () => (await shop.get('accounts')).accounts.length;

openShop(async () => {
  const page = await readFile(new URL('../../docs/product.md', import.meta.url), 'utf8');
  const code = /## Guests.*?```js\n(.*?)```/s.exec(page)[1].replace('http://127.0.0.1:7300', node.url);
  process.env.MADANG_KEY = key;
  manual = await import(`data:text/javascript,${encodeURIComponent(code.replace("'helper'", "'jun'"))}`);
  served['/ask'] = `${served['/']}<script>${block('js')}</script>`;
});

function tokenRoute(request, response) {
  const subject = manual.subjectOf(session);
  (subject ? respond(200, `${tokenOf(subject)}\n`) : respond(401, 'Unauthorized'))(request, response);
}
const beginRoute = async (request, response) => response.end(await manual.begin(session, await json(request)));

async function arrival(t, path, options, own = {}) {
  session = own;
  Object.assign(served, { '/chat-token': tokenRoute, '/chat-begin': beginRoute });
  const person = await visitor(shopUrl + path, options);
  t.after(() => person.context.close());
  const field = person.chat.locator('.begin textarea');
  return {
    ...person,
    field,
    async ask(text) {
      await field.fill(text);
      await person.chat.locator('[data-do=send-first]').click();
    },
    /** What a page does at a login or a logout. */
    changed: () => person.element.evaluate((el) => Object.assign(el, { token: el.token }) && null),
    errors: async () => (await person.heard('error')).map(({ name }) => name),
    async room() {
      await person.row(QUESTION).waitFor();
      return (await person.heard('room')).at(-1).room;
    },
  };
}

test('with the ten lines, a 401 leaves a visitor without a button and without a connection', async (t) => {
  const person = await arrival(t, '/');
  await person.page.waitForFunction(() => document.querySelector('madang-chat').token === null);
  assert.equal(await person.part('button').isVisible(), false);
  assert.deepEqual([...person.sockets, ...(await person.errors())], []);
});

test('a failing token route leaves the chat in place, and a 401 takes it away', async (t) => {
  await say(await roomOf('haru', 'Order 8'), 'It is on its way.');
  const haru = await arrival(t, '/', {}, { customer: { subject: 'haru' } });
  await haru.hears('ready', 'user', 'haru');
  served['/chat-token'] = (_, response) => response.end(tokenOf('haru', 'short', 4 - LEEWAY_S));
  await haru.changed();
  await haru.part('button').click();
  await haru.chat.getByText('It is on its way.').waitFor();
  const frame = haru.frame();
  const page = `<!doctype html>${'<p>Sorry</p>'.repeat(7_500)}`;
  const failures = [respond(502, page), respond(200, '<!doctype html><title>Log in</title>'), respond(503, 'Busy')];
  served['/chat-token'] = (...both) => (failures.shift() ?? respond(200, tokenOf('haru', 'short')))(...both);
  await until(
    'each failure is reported',
    async () => (await haru.errors()).filter((name) => name === 'no_token').length === 3,
  );
  await say(await roomOf('haru', 'Order 9'), 'So is this one.');
  await haru.chat.getByText('So is this one.').waitFor();
  assert.equal(frame.isDetached(), false);

  served['/chat-token'] = respond(401, 'Unauthorized');
  await createClient(node.url, tokenOf('haru', 'short')).post('logout');
  await until('her conversation is gone', () => frame.isDetached());
  await haru.part('button').waitFor({ state: 'hidden' });
});

test('a function that returns a long error page as text does not end the chat', async (t) => {
  const person = await arrival(t, '/', {}, { customer: { subject: 'jun' } });
  await person.hears('ready', 'user', 'jun');
  await person.element.evaluate((el, token) => {
    const results = ['x'.repeat(90_000)];
    el.token = () => results.shift() ?? token;
  }, tokenOf('minji'));
  await person.hears('ready', 'user', 'minji');
  assert.deepEqual(await person.errors(), ['no_token']);
});

test('a visitor becomes a guest with her first message, and it is her own after she has signed up', async (t) => {
  const before = await accounts();
  const sora = await arrival(t, '/ask', { phone: true });
  await sora.part('button').tap();
  await sora.field.fill(QUESTION);
  await check(sora, 'visitor');
  assert.deepEqual([await accounts(), sora.sockets.length], [before, 0]);

  // The room is made, but the response is lost.
  served['/chat-begin'] = async (request, response) => {
    await manual.begin(session, await json(request));
    response.writeHead(504).end();
  };
  await sora.ask(QUESTION);
  await sora.chat.getByText('Your message wasn’t sent.').waitFor();
  await check(sora, 'not-begun');
  served['/chat-begin'] = beginRoute;
  await sora.chat.locator('[data-do=send-first]').tap();
  const room = await sora.room();
  await say(room, 'Yes, in two days.');
  await sora.row('in two days').waitFor();
  await check(sora, 'guest');
  assert.deepEqual(await sora.errors(), ['not_begun']);

  const customer = { name: 'Sora', guests: [] };
  await manual.logIn(session, customer);
  await sora.page.reload();
  await sora.part('button').tap();
  await sora.chat.locator('.room-item').waitFor();
  await check(sora, 'list-with-begin');
  await sora.chat.locator('.room-item').tap();
  await sora.chat.locator('.message.own').getByText(QUESTION).waitFor();
  const [{ user }] = await sora.heard('ready');
  const headers = { authorization: `Bearer ${key}`, 'madang-user': user };
  assert.ok((await (await fetch(`${node.url}/v1/me/export`, { headers })).text()).includes(QUESTION));
  assert.deepEqual([await accounts(), (await messagesIn(room)).length], [before + 1, 2]);

  session = {};
  await sora.changed();
  await sora.field.waitFor();
  assert.doesNotMatch(await sora.chat.locator('body').textContent(), /Jeju/);
});

test('a first message whose room does not come can be changed and sent again', async (t) => {
  const sora = await arrival(t, '/ask');
  await sora.page.clock.install();
  await sora.part('button').click();
  const hanging = Promise.withResolvers();
  served['/chat-begin'] = async (request, response) => {
    const room = await manual.begin(session, await json(request));
    hanging.resolve(() => response.end(room));
  };
  await sora.ask(QUESTION);
  const respondLate = await hanging.promise;
  await sora.page.clock.fastForward(15_000);
  await sora.chat.getByText('Your message wasn’t sent.').waitFor();
  await Promise.all([sora.page.waitForEvent('requestfinished'), respondLate()]);
  served['/chat-begin'] = beginRoute;
  await sora.ask('Do you ship to Busan?');
  await sora.row('Busan').waitFor();
  const { room } = (await sora.heard('room')).at(-1);
  assert.deepEqual(
    (await messagesIn(room)).map(({ text }) => text),
    ['Do you ship to Busan?'],
  );
  assert.deepEqual(await sora.errors(), ['not_begun']);
});

test('a customer with an account gets the rooms that she began as a guest, and can begin another', async (t) => {
  const order = await roomOf('minji', 'Order 7');
  const minji = await arrival(t, '/ask');
  await minji.part('button').click();
  await minji.field.fill(QUESTION);
  await minji.field.press('Enter');
  const room = await minji.room();
  await minji.chat.locator('.composer-input:focus').waitFor();
  const done = await manual.begin(session, { id: randomUUID(), text: 'An earlier\nquestion' });
  await shop.post(`rooms/${done}/archive`);
  await minji.part('close').click();
  await say(room, 'Yes, in two days.');
  await minji.hears('unread', 'count', 1);

  const { guest } = session;
  const customer = { subject: 'minji', name: 'Minji', guests: [] };
  await manual.logIn(session, customer);
  assert.deepEqual([customer.guests, session.guest], [[guest], undefined]);
  await minji.changed();
  await minji.hears('ready', 'user', 'minji');
  await minji.page.getByRole('button', { name: 'Shop support, 1 unread' }).click();
  await minji.chat.locator(`[data-room="${done}"]`).getByText('Archived').waitFor();
  await minji.chat.locator(`[data-room="${room}"]`).click();
  await minji.row(QUESTION).getByText('Minji (guest)', { exact: true }).waitFor();
  await minji.shot('embed-guest-joined');

  await minji.chat.getByRole('button', { name: 'Back' }).click();
  await minji.chat.getByRole('button', { name: 'New conversation' }).click();
  await minji.ask('And to Ulleungdo?');
  await minji.row('And to Ulleungdo?').waitFor();
  const third = (await minji.heard('room')).at(-1).room;
  assert.ok(![order, room, done].includes(third));
  assert.deepEqual(
    (await messagesIn(third)).map(({ user }) => user),
    ['minji'],
  );
  assert.deepEqual(await minji.errors(), []);
});

test('a room behind the form for a new conversation is not read', async (t) => {
  await shop.post('server/users', { subject: 'duri', user: 'duri' });
  const room = await roomOf('duri', 'Order 10');
  served['/wide'] = served['/ask'].replace('<madang-chat button>', '<madang-chat>');
  const duri = await arrival(t, '/wide', {}, { customer: { subject: 'duri', name: 'Duri' } });
  await duri.chat.locator(`[data-room="${room}"]`).click();
  await duri.chat.locator('.composer-input:focus').waitFor();
  await duri.shot('embed-wide-begin');
  await duri.chat.getByRole('button', { name: 'New conversation' }).click();
  await duri.frame().waitForFunction(() => !globalThis.MADANG_HOST.isInSight);
  await say(room, 'Your payment has failed');
  await duri.chat.getByText('New messages · 1').waitFor();
  await duri.chat.locator('[data-do=cancel-begin]').click();
  await duri.hears('unread', 'count', 0);
});

test("in React, a visitor's draft and her first message outlive a change of route", async (t) => {
  served['/react'] = pageWith('<div id="shop"></div><script src="/react.js"></script>').replace('"en"', '"ko"');
  served['/react.js'] = await bundle(`import { createRoot } from 'react-dom/client';
    import { MadangChat } from 'madang/react';
    const chat = {};
    ${block('js')}
    const root = createRoot(document.querySelector('#shop'));
    window.go = (isHelp) => root.render(isHelp &&
      <MadangChat server="${node.url}" user={null} token={() => fetch('/chat-token')} begin={chat.begin} />);
    window.go(true);`);
  const person = await arrival(t, '/react', { phone: true });
  const go = async (isHelp) => {
    await person.page.evaluate((is) => window.go(is), isHelp);
    await person.element.waitFor({ state: isHelp ? 'attached' : 'detached' });
  };
  await person.field.fill('제주도');
  await check(person, 'visitor-ko');
  await go(false);
  await go(true);
  await until('the draft is back', async () => (await person.field.inputValue()) === '제주도');

  const asked = new Promise((resolve) => {
    served['/chat-begin'] = (...both) => resolve(both);
  });
  await person.ask('제주도에도 배송되나요?');
  const [request, response] = await asked;
  await go(false);
  const room = await manual.begin(session, await json(request));
  response.end(room);
  await until('it has arrived', async () => (await messagesIn(room))[0]?.text === '제주도에도 배송되나요?');
  await go(true);
  await person.chat.locator('.room-item').waitFor();
  assert.deepEqual(await person.errors(), []);
});

test('a first message for which no token comes goes back into its field', async (t) => {
  const person = await arrival(t, '/ask');
  served['/chat-token'] = respond(401, 'Unauthorized');
  await person.part('button').click();
  await person.ask(QUESTION);
  await person.chat.getByText('Your message wasn’t sent.').waitFor();
  assert.equal(await person.field.inputValue(), QUESTION);
  await person.hears('error', 'name', 'not_sent');
});
