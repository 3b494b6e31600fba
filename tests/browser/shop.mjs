// A shop on another site than its closed server, and the people who visit it. Its pages are those of docs/embed.md.

import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { createClient } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before } from './harness.mjs';
import { accessible, fits, readable } from './layout-checks.mjs';
import { OWN_NODE, startNode } from './node.mjs';
import { personAt, until } from './person.mjs';
import { needs } from './skip.mjs';

const GUIDE = await readFile(new URL('../../docs/embed.md', import.meta.url), 'utf8');
const SDK = fileURLToPath(new URL('../../sdk/typescript', import.meta.url));
const SECRET = 'a secret of the shop, of at least 32 bytes';
let site;
/** `shop` calls the node with `key`, and `agent` as Jun. */
export let folder, shopUrl, node, browser, key, shop, agent;
/** The paths of the shop: a text, or a function that responds. */
export const served = {};

/** Opens the shop for the tests of a file, and then runs `prepare`. */
export function openShop(prepare, settings = []) {
  before(async () => {
    site = createServer((request, response) => {
      const { url } = request;
      response.setHeader('content-type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
      if (typeof served[url] === 'function') served[url](request, response);
      else response.end(served[url]);
    }).listen(0, '127.0.0.1');
    await once(site, 'listening');
    shopUrl = `http://localhost:${site.address().port}`;
    folder = await mkdtemp(path.join(tmpdir(), 'madang-embed-'));
    await writeFile(`${folder}/secret`, SECRET, { mode: 0o600 });
    const jwt = ['jwt.issuer=https://shop.example', 'jwt.audience=madang', `jwt.secret_file=${folder}/secret`];
    const product = ['product.closed=true', 'product.name=Shop', `http.allowed_origins=${shopUrl}`];
    node = await startNode({ settings: [...product, ...jwt, ...settings] });
    needs(node.canRestart, OWN_NODE);
    key = (await node.operate('key', 'create', 'shop', '--scopes', 'users,rooms,send,read,moderate,accounts')).trim();
    shop = createClient(node.url, key);
    for (const name of ['Minji', 'Haru', 'Jun'])
      await shop.post('server/users', { subject: name.toLowerCase(), user: name.toLowerCase(), name });
    agent = createClient(node.url, tokenOf('jun'));
    served['/'] = pageWith(block('html'));
    served['/chat-token'] = tokenOf('minji');
    browser = await launch(['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream']);
    await prepare?.();
  });

  after(async () => {
    await browser?.close();
    await node?.stop();
    site?.close();
    if (folder) await rm(folder, { recursive: true });
  });
}

export const block = (language) =>
  GUIDE.split(`\`\`\`${language}\n`)[1].split('```')[0].replaceAll('https://chat.example.org', node.url);
export const pageWith = (body) => `<!doctype html><html lang="en"><meta charset="utf-8"><title>Shop</title>
  <meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
  <main><h1>Shop</h1><input aria-label="Search" autofocus>${body}</main>`;

export function tokenOf(sub, sid = 'browser', lastsS = 3_600) {
  const iat = Math.floor(Date.now() / 1_000);
  const claims = { sub, sid, iss: 'https://shop.example', aud: 'madang', iat, exp: iat + lastsS };
  const signed = [{ alg: 'HS256' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`;
}

export const say = (room, text, more) => agent.post(`rooms/${room}/messages`, { cid: randomUUID(), text, ...more });

/** A room of a user and the agent. */
export const roomOf = async (user, title) => (await shop.post('server/rooms', { title, members: [user, 'jun'] })).room;

export const messagesIn = async (room) =>
  (await shop.get(`rooms/${room}/messages`)).events.filter(({ kind }) => kind === 'message');

/** A script with React and the SDK's sources. */
export async function bundle(contents, options) {
  const stdin = { contents, loader: 'jsx', resolveDir: SDK };
  const alias = { 'madang/react': `${SDK}/src/react.ts` };
  return (await build({ stdin, alias, bundle: true, write: false, jsx: 'automatic', ...options })).outputFiles[0].text;
}

/** Notes the element's events. In its frame, storage is refused and noted, as is that of a third party in some browsers. */
export function watch() {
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

export async function visitor(url, options) {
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

export async function check(person, name) {
  await person.shot(`embed-${name}`);
  for (const rule of [fits, readable, accessible]) await rule({ page: person.frame() });
  await accessible(person);
}
