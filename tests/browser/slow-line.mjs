// Measures how soon the page shows something on a slow network, with Chromium's network emulation, and prints the
// figures: MADANG_BIN=$(which madang) node tests/browser/slow-line.mjs
// With several binaries as arguments it measures them in turns, and prints a line for each.

import { setTimeout as sleep } from 'node:timers/promises';
import { fill, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { lineTo } from './line.mjs';
import { startNode } from './node.mjs';
import { personAt, untilDevice } from './person.mjs';

process.env.MADANG_BUNDLE = '1';

const LATENCY_MS = 150;
const BITS_PER_S = 1_600_000;
const MESSAGES = 300;
const RUNS = 5;
/** A visit has loaded all that it loads once the line was quiet for so long. */
const QUIET_MS = 3_000;

const browser = await launch();

async function prepare(binary) {
  process.env.MADANG_BIN = binary;
  const node = await startNode();
  const host = await signedUp(node.url, 'minji', '민지');
  const { room } = await host.post('rooms', { kind: 'group', title: 'Yard', members: [] });
  await fill(host, room, MESSAGES, (n) => `message ${n}`);
  await host.post(`rooms/${room}/read`, { seq: MESSAGES + 1 }).catch(() => {});
  return { node, host, room, times: { visit: [], reload: [], plain: [] } };
}

const NETWORK = {
  offline: false,
  latency: LATENCY_MS,
  downloadThroughput: BITS_PER_S / 8,
  uploadThroughput: BITS_PER_S / 8,
};

async function slow({ context, page }) {
  const cdp = await context.newCDPSession(page);
  await cdp.send('Network.enable');
  await cdp.send('Network.emulateNetworkConditions', NETWORK);
}

/** The time until a selector shows, from the moment the browser began to load the page. */
async function timeTo(page, start, selector) {
  await start();
  return page.evaluate(
    (wanted) =>
      new Promise((done) => {
        const look = () => (document.querySelector(wanted) ? done(performance.now()) : requestAnimationFrame(look));
        look();
      }),
    selector,
  );
}

/** The bodies that the page and its worker load at a first visit with a login, and then at the second. */
async function bytesOfVisits({ node, room }) {
  const line = await lineTo(node.url);
  const loaded = async () => {
    for (let count = -1; count < line.bytes.length; await sleep(QUIET_MS)) count = line.bytes.length;
    return `${Math.round(line.bytes.splice(0).reduce((sum, [, bytes]) => sum + bytes, 0) / 1_000)} KB`;
  };
  const person = await personAt(browser, `${line.url}/#${room}`);
  await person.page.evaluate(async () => void (await navigator.serviceWorker.ready));
  await person.logIn('minji');
  await person.hears(`message ${MESSAGES - 1}`);
  await untilDevice(person);
  const first = await loaded();
  await person.page.reload();
  const second = await loaded();
  await person.context.close();
  await line.cut();
  return `first visit ${first}, second ${second}`;
}

async function measure({ node, host, room, times }) {
  for (const worker of [true, false]) {
    const context = await browser.newContext({ serviceWorkers: worker ? 'allow' : 'block' });
    const page = await context.newPage();
    await slow({ context, page });
    const visit = await timeTo(page, () => page.goto(node.url, { waitUntil: 'commit' }), 'input[name=user]');
    if (worker) times.visit.push(visit);
    await page.evaluate((token) => localStorage.setItem('madang.token', token), host.token);
    await page.goto(`${node.url}/?in#${room}`);
    await page.locator('.message').last().waitFor();
    if (worker) await page.evaluate(async () => void (await navigator.serviceWorker.ready));
    await page.goto(`${node.url}/#${room}`);
    await page.locator('.message').last().waitFor();
    times[worker ? 'reload' : 'plain'].push(await timeTo(page, () => page.reload({ waitUntil: 'commit' }), '.message'));
    await context.close();
  }
}

const builds = [];
for (const binary of process.argv.length > 2 ? process.argv.slice(2) : [process.env.MADANG_BIN ?? ''])
  builds.push(await prepare(binary));
for (let run = 0; run < RUNS; run++) for (const build of builds) await measure(build);

const median = (times) => `${(times.sort((a, b) => a - b)[Math.floor(times.length / 2)] / 1_000).toFixed(2)} s`;
for (const build of builds) {
  const { visit, reload, plain } = build.times;
  const result = `${await bytesOfVisits(build)}; log-in form after ${median(visit)}; messages after a reload ${median(reload)}, without a worker ${median(plain)}`;
  console.log(`page at ${LATENCY_MS} ms and ${BITS_PER_S / 1e6} Mbit/s: ${result}`);
  await build.node.stop();
}
await browser.close();
