// <madang-chat> in the page of a shop on another site, against a closed server. The pages are those of docs/embed.md.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { createClient } from './api.mjs';
import { test } from './harness.mjs';
import { accessible } from './layout-checks.mjs';
import { DEFAULT_SHARDS } from './node.mjs';
import { personAt, until } from './person.mjs';
import { drawing } from './samples.mjs';
import {
  agent,
  block,
  browser,
  bundle,
  check,
  folder,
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
  watch,
} from './shop.mjs';

/** With the headers, and as gzip: without https browsers do not accept Brotli. */
const CLOSED_BYTES = 10_000;
const [ORDER, RETURN] = ['Order 7', 'Return of a teapot'];
let order, other, minji;

openShop(async () => {
  order = await roomOf('minji', ORDER);
  other = await roomOf('minji', RETURN);
  await roomOf('haru', 'Order 8');
}, [DEFAULT_SHARDS]);

test('the closed button of the guide loads at most 10 KB, and counts what is unread', async (t) => {
  assert.ok(block('html').trim().split('\n').length <= 10);
  const { seq } = await say(other, 'We have received the teapot.');
  minji = await visitor(shopUrl);
  await minji.part('badge').getByText('1').waitFor();
  await say(order, 'Hello Minji, how can I help?');
  await minji.page.getByRole('button', { name: 'Shop support, 2 unread' }).waitFor();
  assert.equal(await minji.page.title(), 'Shop (2)');
  await createClient(node.url, served['/chat-token']).post(`rooms/${other}/read`, { seq });
  await minji.hears('unread', 'count', 1);
  let bytes = 0;
  for (const request of minji.requests) {
    const { headers } = await fetch(request.url(), { headers: { 'accept-encoding': 'gzip' } });
    bytes += Number(headers.get('content-length') ?? Infinity);
    for (const [name, value] of headers) bytes += `${name}: ${value}\r\n`.length;
  }
  t.diagnostic(`${bytes} bytes`);
  assert.equal(minji.requests.length, 2);
  assert.ok(bytes <= CLOSED_BYTES, `${bytes} bytes`);
  await minji.shot('embed-closed');
  await accessible(minji);
});

test("it opens the user's rooms, with only what a closed server allows, and leaves the page's history alone", async () => {
  const steps = await minji.page.evaluate(() => history.length);
  await minji.part('button').click();
  await minji.part('status').waitFor({ state: 'hidden' });
  const item = minji.chat.locator('.room-item').filter({ hasText: ORDER });
  await item.waitFor();
  assert.equal(await minji.chat.locator('button:visible:not(.room-groups *)').count(), 0);
  const done = await shop.post('server/rooms', { key: 'done', title: 'Order 4', members: ['minji'] });
  const archived = minji.chat.locator(`[data-room="${done.room}"]`);
  await archived.waitFor();
  await shop.post(`rooms/${done.room}/archive`);
  await archived.getByText('Archived').waitFor();
  await check(minji, 'list');
  await item.click();
  await minji.hears('room', 'room', order);
  await minji.hears('unread', 'count', 0);
  await minji.chat.locator('[data-do=room-title]').click();
  const offered = await minji.chat.getByRole('menuitem').evaluateAll((all) => all.map((el) => el.dataset.do));
  assert.deepEqual(offered, ['room-files', 'move-room']);
  await minji.page.keyboard.press('Escape');
  assert.equal(await minji.page.evaluate(() => history.length), steps);
});

test('replies, reactions, receipts and typing', async () => {
  const { chat, row } = minji;
  const menu = () => row('how can I help').locator('.bubble').click({ button: 'right' });
  await menu();
  await chat.locator('dialog [data-emoji]').first().click();
  await row('how can I help').locator('.reactions').waitFor();
  await menu();
  await chat.locator('dialog [data-do=reply]').click();
  await minji.say('Where is my parcel?');
  await row('my parcel').locator('.quote').waitFor();
  await agent.post(`rooms/${order}/read`, { seq: Number(await row('my parcel').getAttribute('data-seq')) });
  await row('my parcel').getByText('Read by Jun').waitFor();
  await agent.post(`rooms/${order}/typing`, { on: true });
  await chat.locator('.typing').getByText('Jun').waitFor();
});

test('a live answer grows, and the page hears of a press', async () => {
  const send = (message) => shop.post(`server/rooms/${order}/messages`, { cid: randomUUID(), ...message });
  const live = `rooms/${order}/messages/${(await send({ text: '', live: true })).seq}`;
  await shop.post(`${live}/parts`, { offset: 0, text: 'It arrives' });
  await minji.row('It arrives').waitFor();
  await shop.post(`${live}/finish`, { offset: 10, text: ' tomorrow.' });
  await minji.row('It arrives tomorrow.').waitFor();
  const { seq } = await send({
    text: 'Anything else?',
    buttons: [{ id: 'track', label: 'Track it', style: 'primary' }],
  });
  await minji.row('Anything else?').waitFor();
  await check(minji, 'room');
  await minji.chat.getByRole('button', { name: 'Track it' }).click();
  await minji.hears('press', 'seq', seq);
  assert.deepEqual(await minji.heard('press'), [{ room: order, seq, button: 'track' }]);
});

test('a picture and a voice message', async () => {
  const { chat } = minji;
  await chat.locator('.composer input[type=file]').setInputFiles(drawing('box.png', { width: 240, height: 120 }));
  await chat.locator('.attachment').waitFor();
  await minji.say('The box');
  await until('it shows', () =>
    minji
      .row('The box')
      .locator('img')
      .last()
      .evaluate((img) => img.naturalWidth > 0),
  );
  await chat.locator('[data-do=record]').click();
  await chat.locator('.recorder-time').getByText(/[1-9]/).waitFor();
  await chat.locator('[data-do=send-voice]').click();
  await chat.locator('.message[data-status=logged] .voice').waitFor();
});

test('Escape closes it, and then nothing is read until it opens again', async () => {
  await minji.chat.locator('.composer-input').press('Escape');
  await minji.hears('toggle', 'open', false);
  await minji.page.locator('[part=button]:focus').waitFor();
  for (const count of [1, 2]) {
    await say(order, `Thank you (${count})`);
    await minji.part('badge').getByText(`${count}`).waitFor();
  }
  await minji.part('button').click();
  await minji.hears('unread', 'count', 0);
});

test('all that used no cookie, no storage, no address with a token, and no message to a window', async () => {
  assert.deepEqual(await minji.frame().evaluate(() => window.heard), []);
  assert.deepEqual(await minji.context.cookies(), []);
  assert.deepEqual(await minji.heard('message'), []);
  const addresses = [...minji.requests, ...minji.sockets, minji.frame()].map((each) => each.url());
  assert.ok(!addresses.join().includes(served['/chat-token'].split('.')[2]));
  assert.deepEqual([...minji.problems, ...(await minji.heard('error'))], []);
});

test('the next user finds nothing of the last, also if only the token has changed', async () => {
  const { chat, element, page } = minji;
  await chat.locator('.composer-input').fill('a private draft');
  const frame = minji.frame();
  await element.evaluate((el) => Object.assign(el, { token: null }));
  await minji.part('button').waitFor({ state: 'hidden' });
  await until('the frame is gone', () => frame.isDetached());
  await minji.hears('room', 'room', null);

  let user = 'jun';
  await page.exposeFunction('currentToken', () => tokenOf(user, 'counter'));
  await element.evaluate((el, room) => Object.assign(el, { token: window.currentToken }).show(room), order);
  await minji.hears('ready', 'user', 'jun');
  assert.equal(await chat.locator('.composer-input').inputValue(), '');
  // Somebody else has logged in to the shop in another tab.
  user = 'haru';
  await createClient(node.url, tokenOf('jun', 'counter')).post('logout');
  await minji.hears('ready', 'user', 'haru');
  await chat.getByText('Order 8').waitFor();
  assert.doesNotMatch(await chat.locator('body').textContent(), /Order 7|parcel/);
});

test('the page hears why it has no chat, and the element tries again', async () => {
  await minji.element.evaluate(
    (el, [once, good]) => {
      const tries = [() => Promise.reject(new Error('down')), () => 'not a token', () => once];
      window.heard.length = 0;
      el.open = false;
      el.token = () => tries.shift()?.() ?? good;
    },
    [tokenOf('minji', 'once'), served['/chat-token']],
  );
  await minji.hears('ready', 'user', 'minji');
  const names = (await minji.heard('error')).map(({ name }) => name);
  assert.deepEqual(names.slice(-2), ['no_token', 'unauthenticated']);
  // The closed button outlives its session and its node.
  await createClient(node.url, tokenOf('minji', 'once')).post('logout');
  await (await node.kill())();
  await say(other, 'The refund is on its way.');
  await minji.hears('unread', 'count', 1);
  // The files of the chat are missing once, as during an upgrade.
  await minji.page.route('**/page/embed-chat-*', (route) => route.abort(), { times: 1 });
  await minji.part('button').click();
  await minji.hears('error', 'name', 'not_loaded');
  await minji.chat.getByText(RETURN).waitFor();
  await minji.context.close();
});

test("one room inline, in the product's look, beside a login on the ordinary page", async () => {
  const haru = await personAt(browser, node.url, { token: tokenOf('haru') });
  await haru.openRoom('Order 8');
  const stored = () => haru.page.evaluate(() => [localStorage['madang.token'], localStorage['madang.language']]);
  const before = await stored();
  // The properties are set before the script has arrived.
  served['/inline'] = pageWith(`<madang-chat room="${order}" theme="dark" font="serif"></madang-chat><script>
    Object.assign(document.querySelector('madang-chat'), { token: () => '${served['/chat-token']}',
      colors: { background: '#101828' }, texts: { placeholder: 'Ask us' } })</script><script src="${node.url}/embed.js"></script>`);
  const page = await haru.context.newPage();
  await page.goto(`${shopUrl}/inline`);
  const chat = page.frameLocator('madang-chat iframe');
  await chat.locator('.message.own').getByText('The box').waitFor();
  await chat.getByPlaceholder('Ask us').waitFor();
  assert.ok(await page.locator('input:focus').isVisible());
  assert.equal(await chat.getByText(RETURN).isVisible(), false);
  const look = await chat
    .locator('.main')
    .evaluate((el) => `${getComputedStyle(el).backgroundColor} ${getComputedStyle(el).fontFamily}`);
  assert.match(look, /^rgb\(16, 24, 40\) emoji, product, serif/);
  await check({ page, frame: () => page.frames()[1], shot: (name) => haru.shot(name, page) }, 'inline');

  const set = (...pair) => page.locator('madang-chat').evaluate((el, pair) => el.setAttribute(...pair), pair);
  served['/font'] = await readFile(
    (await promisify(execFile)('fc-match', ['-f', '%{file}', ':fontformat=TrueType'])).stdout,
  );
  await set('font-src', '/font');
  await page.frames()[1].waitForFunction(() => [...document.fonts].some(({ family }) => family === 'product'));
  await set('room', other);
  await chat.locator('.message').getByText('received the teapot').waitFor();
  await page.evaluate(watch);
  await shop.delete(`server/rooms/${other}/members/minji`);
  await chat.getByText('This conversation is not available.').waitFor();
  await page.waitForFunction(() => window.heard.some(([, { name }]) => name === 'no_access'));
  await set('lang', 'ko');
  await chat
    .locator('.why-empty')
    .getByText(/[가-힣]/)
    .waitFor();
  const start = await node.kill();
  await chat.locator('.connection-status').waitFor().finally(start);
  await page.close();
  assert.deepEqual(await stored(), before);
  await haru.page.reload();
  await haru.say('still me');
  await haru.hears('still me');
  await haru.context.close();
});

test('on a phone, in Korean, the button of one room fills the screen', async () => {
  served['/ko'] = served['/'].replace('lang="en"', 'lang="ko"').replace(' button>', ` button room="${order}">`);
  await say(order, '내일 도착해요.');
  const phone = await visitor(`${shopUrl}/ko`, { phone: true });
  await phone.page.getByRole('button', { name: /개 안 읽음/ }).tap();
  await phone.say('고맙습니다');
  await phone.row('고맙습니다').waitFor();
  assert.equal(await phone.chat.locator('html').getAttribute('lang'), 'ko');
  assert.deepEqual(await phone.part('panel').boundingBox(), { x: 0, y: 0, ...phone.page.viewportSize() });
  await check(phone, 'phone');
  await phone.part('close').tap();
  await phone.part('panel').waitFor({ state: 'hidden' });
  await phone.context.close();
});

test('a foreign origin cannot frame it, and no origin the ordinary page', async () => {
  const foreign = await visitor(shopUrl.replace('localhost', '127.0.0.1'));
  const refused = (who) => until('it is refused', () => foreign.problems.join().includes(`frame-ancestors ${who}`));
  await refused(shopUrl);
  await foreign.hears('error', 'name', 'not_loaded');
  assert.match((await foreign.heard('error'))[0].message, /http.allowed_origins lacks http:..127/);
  assert.deepEqual([...foreign.sockets, ...(await foreign.heard('ready'))], []);
  served['/whole'] = pageWith(`<iframe src="${node.url}/"></iframe>`);
  await foreign.page.goto(`${shopUrl}/whole`);
  await refused("'none'");
  await foreign.context.close();
});

test("a foreign frame in the shop's page cannot give it a token or hear it, even if it is first", async () => {
  const advert = `${shopUrl.replace('localhost', '127.0.0.1')}/advert`;
  served['/both'] = pageWith(`<iframe src="${node.url}/embed"></iframe><iframe src="${advert}"></iframe>`);
  const { page, context } = await visitor(`${shopUrl}/both`);
  const greet = (token) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => {
      window.heard.push(data);
      if (data.wants === 'token') port1.postMessage({ token: { token } });
    };
    top.frames[0].postMessage('madang', '*', [port2]);
    port1.postMessage({ settings: { room: null, isShown: false } });
  };
  const [ours, foreign] = [page.frame({ url: `${node.url}/embed` }), page.frame({ url: advert })];
  await ours.evaluate(() => addEventListener('message', () => window.heard.push('greeted')));
  await foreign.evaluate(greet, tokenOf('haru'));
  await until('the greeting has arrived', () => ours.evaluate(() => window.heard.length));
  await page.evaluate(greet, served['/chat-token']);
  await page.waitForFunction(() => window.heard.some(({ ready }) => ready?.user === 'minji'));
  assert.deepEqual(await foreign.evaluate(() => window.heard), []);
  await context.close();
});

test('the component of the guide renders on a server, keeps its frame over renders, and follows the user', async () => {
  const server = `import { renderToString } from 'react-dom/server';
    export const html = renderToString(<Help userId={null} />);`;
  await writeFile(`${folder}/server.cjs`, await bundle(block('jsx') + server, { platform: 'node' }));
  const { html } = (await import(`${folder}/server.cjs`)).default;
  served['/react'] = pageWith(`<div id="help">${html}</div><script src="/react.js"></script>`);
  served['/react.js'] = await bundle(`${block('jsx')}import { hydrateRoot } from 'react-dom/client';
    const root = hydrateRoot(document.querySelector('#help'), <Help userId={null} />);
    window.show = (id, token, word) =>
      root.render(<Help userId={id} token={() => token} onUnread={() => (document.title = word)} />);`);
  const person = await visitor(`${shopUrl}/react`);
  await person.part('button').waitFor({ state: 'attached' });
  const show = async (user, word) => person.page.evaluate((all) => window.show(...all), [user, tokenOf(user), word]);
  for (const word of ['first', 'second']) {
    await show('minji', word);
    await person.painted();
    await say(order, word);
    await until(word, async () => (await person.page.title()) === word);
  }
  await show('haru');
  await person.hears('ready', 'user', 'haru');
  assert.deepEqual(await person.heard('ready'), [{ user: 'minji' }, { user: 'haru' }]);
  assert.deepEqual(person.problems, []);
});
