// Measures the page's CPU time for a key and for an arriving message, in a room with 400 rows against one with 10, and
// prints both: MADANG_BIN=$(which madang) node tests/browser/timeline-cost.mjs
// The time is that of the page's main thread, as Chromium reports it. The rooms take turns, and the median counts.

import { setTimeout as pause } from 'node:timers/promises';
import { fill, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { startNode } from './node.mjs';
import { personAt, until } from './person.mjs';

const [FEW, MANY] = [10, 400];
const ROUNDS = 7;
const KEYS = 30;
const ARRIVALS = 8;
/** Leaves time for all that a key or a message causes: the frame, the read marker and its response. */
const PAUSE_MS = { key: 40, message: 150, open: 500 };
const RATIO_MAX = 1.3;

const node = await startNode();
const browser = await launch();
const host = await signedUp(node.url, 'minji', 'Minji');
const guest = await signedUp(node.url, 'haru', 'Haru');
const person = await personAt(browser, node.url, { token: guest.token });
const { page } = person;
const cdp = await person.context.newCDPSession(page);
await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
let said = 0;

/** A room that is read to its end. */
async function roomWith(messages) {
  const { room } = await host.post('rooms', { kind: 'open', title: `Room ${++said}` });
  await guest.post(`rooms/${room}/join`);
  await fill(host, room, messages, (n) => `message ${n}`);
  await guest.post(`rooms/${room}/read`, { seq: (await guest.get(`rooms/${room}`)).last_seq });
  return room;
}

/** Opens a room, loads so many of its messages, and goes to its end. */
async function open(room, messages) {
  await page.locator(`.room-item[data-room="${room}"]`).click();
  await person.painted();
  await until(`${messages} messages are loaded`, async () => {
    if ((await page.locator('.rows [data-seq]').count()) >= messages) return true;
    await person.scrollTo(0);
  });
  await until('the end is in view', async () => {
    await person.scrollTo(Number.MAX_SAFE_INTEGER);
    await person.painted();
    return page.locator('[data-do=jump]').isHidden();
  });
  await page.locator('.composer-input').focus();
  await pause(PAUSE_MS.open);
}

async function cpuMs() {
  const { metrics } = await cdp.send('Performance.getMetrics');
  return metrics.find(({ name }) => name === 'ThreadTime').value * 1_000;
}

async function costOf(times, pause_ms, action) {
  const before = await cpuMs();
  for (let n = 0; n < times; n++) {
    await action();
    await pause(pause_ms);
  }
  return ((await cpuMs()) - before) / times;
}

const costs = { key: { [FEW]: [], [MANY]: [] }, message: { [FEW]: [], [MANY]: [] } };
const long = await roomWith(MANY);
for (let round = 0; round < ROUNDS; round++)
  for (const rows of [FEW, MANY]) {
    // The short room has its 10 rows halfway through the arrivals.
    const messages = rows === FEW ? FEW - ARRIVALS / 2 : MANY;
    const room = rows === FEW ? await roomWith(messages) : long;
    await open(room, messages);
    const send = () => host.post(`rooms/${room}/messages`, { cid: `c${++said}`, text: `arrival ${said}` });
    costs.key[rows].push(await costOf(KEYS, PAUSE_MS.key, () => page.keyboard.press('a')));
    await page.locator('.composer-input').fill('');
    costs.message[rows].push(await costOf(ARRIVALS, PAUSE_MS.message, send));
  }
await browser.close();
await node.stop();

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
const results = Object.entries(costs).map(([what, { [FEW]: few, [MANY]: many }]) => {
  const ratio = median(many.map((ms, round) => ms / few[round]));
  if (ratio > RATIO_MAX) process.exitCode = 1;
  return `a ${what} ${ratio.toFixed(2)} times (${median(many).toFixed(1)} ms, ${median(few).toFixed(1)} ms)`;
});
console.log(`page's CPU with ${MANY} rows against ${FEW}: ${results.join('; ')}`);
