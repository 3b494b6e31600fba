// Opens dialogs and the parts of the staff page while their requests are held back, and sees what the responses move.

import assert from 'node:assert/strict';
import { personAt } from './person.mjs';

/** In the page: while `late.held` is a list, requests wait in it as functions that resolve with their response. */
function holdRequests() {
  const late = { held: null };
  const [{ send }, { fetch }] = [WebSocket.prototype, globalThis];
  globalThis.late = late;
  WebSocket.prototype.send = function (frame) {
    const { id } = JSON.parse(frame);
    if (late.held === null || id === undefined) return send.call(this, frame);
    const isResponse = (line) => line !== '' && JSON.parse(line).id === id;
    late.held.push(
      () =>
        new Promise((resolve) => {
          this.addEventListener('message', ({ data }) => data.split('\n').some(isResponse) && resolve());
          send.call(this, frame);
        }),
    );
  };
  globalThis.fetch = (...asked) =>
    late.held === null
      ? fetch(...asked)
      : new Promise((resolve) => late.held.push(() => fetch(...asked).then(resolve)));
}

/** In the page: lets the responses arrive, the last first. Returns the controls that were moved or replaced. */
async function respond(view) {
  const { late } = globalThis;
  const places = new Map();
  const moved = new Set();
  const placeOf = (el) => ['x', 'y'].map((axis) => Math.round(el.getBoundingClientRect()[axis])).join();
  for (;;) {
    for (const [el, place] of places) if (placeOf(el) !== place) moved.add(el.ariaLabel || el.name || el.textContent);
    for (const el of view.querySelectorAll('button, a, input, select, summary'))
      if (el.checkVisibility()) places.set(el, placeOf(el));
    if (late.held.length === 0 && !view.querySelector('[data-loading]')) break;
    await late.held.pop()?.();
    await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  }
  late.held = null;
  return [...moved];
}

/** The user of `token` is an admin with two more sessions. The room has a poll, and the `edited` message of another. */
export async function pressWhileLoading(browser, url, { room, edited, ...look }) {
  const person = await personAt(browser, `${url}/icon.svg`, look);
  const { page } = person;
  await page.addInitScript(holdRequests);
  const press = (what) => page.locator(`[data-do=${what}]:visible`).last().click();
  const hold = () =>
    page.evaluate(() => {
      globalThis.late.held = [];
    });
  const view = page.locator('.staff-page, dialog[open]:not(.menu)').last();
  const wrong = [];

  /** The last button is held down meanwhile. Its click is counted, and does nothing. */
  async function check(name, open) {
    await hold();
    await open();
    await person.painted();
    const button = await view.locator('button:visible').last().elementHandle();
    await button.hover();
    await page.mouse.down();
    const moved = await view.evaluate(respond);
    const clicks = await button.evaluateHandle((el) => {
      const seen = { count: 0, until: new AbortController() };
      const count = (click) => {
        if (el.contains(click.target)) seen.count += 1;
        click.preventDefault();
        click.stopImmediatePropagation();
      };
      addEventListener('click', count, { capture: true, signal: seen.until.signal });
      return seen;
    });
    await page.mouse.up();
    const count = await clicks.evaluate((seen) => seen.until.abort() ?? seen.count);
    if (count !== 1 || moved.length > 0) wrong.push(`${name}: ${count} clicks, moved: ${moved}`);
    await person.shot(`late-${look.phone ? 'phone' : 'desktop'}-${name}`);
  }
  async function checkDialog(name, open = () => press(name)) {
    await check(name, open);
    await view.evaluate((el) => el.close());
  }

  await page.goto(url);
  await page.locator('.room-item').first().waitFor();
  for (const name of ['browse', 'contacts']) await checkDialog(name);
  await check('account', () => press('account'));
  for (const tab of ['privacy', 'security', 'staff'])
    await check(tab, () => page.locator(`dialog [data-tab=${tab}]`).click());
  for (const name of ['reports', 'suspensions', 'audit', 'staff', 'notifications']) await checkDialog(name);

  // A part that is loaded again waits for the release.
  await page.locator('dialog [data-tab=security]').click();
  const revoke = page.locator('[data-do=revoke]');
  await hold();
  await revoke.first().click();
  await revoke.last().hover();
  await page.mouse.down();
  if ((await view.evaluate(respond)).length > 0) wrong.push('devices: replaced under the pointer');
  await page.mouse.up();
  if (wrong.length === 0) await revoke.first().waitFor({ state: 'detached' });
  await person.closeDialogs();

  await page.goto(`${url}/#${room}`);
  await person.hears(edited);
  await checkDialog('poll-voters');
  for (const name of ['edits', 'sender', 'forward']) await checkDialog(name, () => person.act(edited, name));
  for (const name of ['settings', 'invite', 'listeners']) await checkDialog(name, () => person.roomAction(name));

  await page.goto(`${url}/staff`);
  const account = await page.locator('.staff-row').first().getAttribute('href');
  const parts = await page.locator('[data-part]').evaluateAll((links) => links.map(({ hash }) => hash));
  for (const part of [account, `#rooms/${room}`, ...parts])
    await check(part.replace(/\W/g, '-'), () => page.goto(`${url}/staff${part}`));
  assert.deepEqual(wrong, []);
  await person.context.close();
}
