// <madang-chat> in the page of a shop on another site, against a closed server. The pages are those of docs/embed.md.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { createClient } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { accessible, fits, readable } from './layout-checks.mjs';
import { DEFAULT_SHARDS, OWN_NODE, startNode } from './node.mjs';
import { personAt, until } from './person.mjs';
import { drawing } from './samples.mjs';
import { needs } from './skip.mjs';

const GUIDE = await readFile(new URL('../../docs/embed.md', import.meta.url), 'utf8');
const SDK = fileURLToPath(new URL('../../sdk/typescript', import.meta.url));
const SECRET = 'a secret of the shop, of at least 32 bytes';
/** With the headers, and as gzip: without https browsers do not accept Brotli. */
const CLOSED_BYTES = 10_000;
const [ORDER, RETURN] = ['Order 7', 'Return of a teapot'];
let folder, site, shopUrl, node, browser, shop, agent, order, other, minji;
/** The paths of the shop. */
const served = {};

const block = (language) =>
  GUIDE.split(`\`\`\`${language}\n`)[1].split('```')[0].replaceAll('https://chat.example.org', node.url);
const pageWith = (body) => `<!doctype html><html lang="en"><meta charset="utf-8"><title>Shop</title>
  <meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
  <main><h1>Shop</h1><input aria-label="Search" autofocus>${body}</main>`;
function tokenOf(sub, sid = 'browser') {
  const iat = Math.floor(Date.now() / 1_000);
  const claims = { sub, sid, iss: 'https://shop.example', aud: 'madang', iat, exp: iat + 3_600 };
  const signed = [{ alg: 'HS256' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`;
}
const say = (room, text) => agent.post(`rooms/${room}/messages`, { cid: randomUUID(), text });

before(async () => {
  site = createServer(({ url }, response) => {
    response.setHeader('content-type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
    response.end(served[url]);
  }).listen(0, '127.0.0.1');
  await once(site, 'listening');
  shopUrl = `http://localhost:${site.address().port}`;
  folder = await mkdtemp(path.join(tmpdir(), 'madang-embed-'));
  await writeFile(`${folder}/secret`, SECRET, { mode: 0o600 });
  const jwt = ['jwt.issuer=https://shop.example', 'jwt.audience=madang', `jwt.secret_file=${folder}/secret`];
  const product = ['product.closed=true', 'product.name=Shop', `http.allowed_origins=${shopUrl}`];
  node = await startNode({ settings: [DEFAULT_SHARDS, ...product, ...jwt] });
  needs(node.canRestart, OWN_NODE);
  shop = createClient(
    node.url,
    (await node.operate('key', 'create', 'shop', '--scopes', 'users,rooms,send,moderate')).trim(),
  );
  for (const name of ['Minji', 'Haru', 'Jun'])
    await shop.post('server/users', { subject: name.toLowerCase(), user: name.toLowerCase(), name });
  const room = async (key, title, user) =>
    (await shop.post('server/rooms', { key, title, members: [user, 'jun'] })).room;
  order = await room('order', ORDER, 'minji');
  other = await room('return', RETURN, 'minji');
  await room('haru', 'Order 8', 'haru');
  agent = createClient(node.url, tokenOf('jun'));
  served['/'] = pageWith(block('html'));
  served['/chat-token'] = tokenOf('minji');
  browser = await launch(['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream']);
});

after(async () => {
  await browser?.close();
  await node?.stop();
  site?.close();
  if (folder) await rm(folder, { recursive: true });
});

/** Notes the element's events. In its frame, storage is refused and noted, as is that of a third party in some browsers. */
function watch() {
  window.heard = [];
  for (const name of ['ready', 'unread', 'press', 'room', 'toggle', 'error'])
    addEventListener(`madang-${name}`, ({ detail }) => window.heard.push([name, detail]));
  if (window === parent) return addEventListener('message', ({ data }) => window.heard.push(['message', data]));
  for (const [owner, ...names] of [
    [window, 'localStorage', 'sessionStorage', 'indexedDB', 'caches', 'BroadcastChannel'],
    [navigator, 'locks', 'serviceWorker'],
    [document, 'cookie'],
  ])
    for (const name of names) {
      const refuse = () => {
        window.heard.push(name);
        throw new DOMException(name, 'SecurityError');
      };
      Object.defineProperty(owner, name, { get: refuse, set: refuse, configurable: true });
    }
}

async function visitor(url, options) {
  const person = await personAt(browser, 'about:blank', options);
  const { page } = person;
  const [requests, sockets] = [[], []];
  page.on('request', (request) => request.url().startsWith(node.url) && requests.push(request));
  page.on('websocket', (socket) => sockets.push(socket));
  await page.addInitScript(watch);
  await page.goto(url);
  const chat = page.frameLocator('madang-chat iframe');
  const heard = async (name) =>
    (await page.evaluate(() => window.heard)).flatMap(([n, detail]) => (n === name ? detail : []));
  return {
    ...person,
    requests,
    sockets,
    chat,
    heard,
    frame: () => page.mainFrame().childFrames()[0],
    element: page.locator('madang-chat'),
    part: (name) => page.locator(`madang-chat [part=${name}]`),
    row: (text) => chat.locator('.message[data-status=logged]').filter({ hasText: text }).last(),
    hears: (name, field, value) =>
      until(`${name} with ${value}`, async () => (await heard(name)).at(-1)?.[field] === value),
    async say(text) {
      await chat.locator('.composer-input').fill(text);
      await chat.locator('[data-do=send]').click();
    },
  };
}

async function check(person, name) {
  await person.shot(`embed-${name}`);
  for (const rule of [fits, readable, accessible]) await rule({ page: person.frame() });
  await accessible(person);
}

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
  const bundle = async (code, options) => {
    const stdin = { contents: block('jsx') + code, loader: 'jsx', resolveDir: SDK };
    const alias = { 'madang/react': `${SDK}/src/react.ts` };
    return (await build({ stdin, alias, bundle: true, write: false, jsx: 'automatic', ...options })).outputFiles[0]
      .text;
  };
  const server = `import { renderToString } from 'react-dom/server';
    export const html = renderToString(<Help userId={null} />);`;
  await writeFile(`${folder}/server.cjs`, await bundle(server, { platform: 'node' }));
  const { html } = (await import(`${folder}/server.cjs`)).default;
  served['/react'] = pageWith(`<div id="help">${html}</div><script src="/react.js"></script>`);
  served['/react.js'] = await bundle(`import { hydrateRoot } from 'react-dom/client';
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
