// Several tabs of the page in one browser: they share one connection.

import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createClient, PASSWORD, signedUp } from './api.mjs';
import { launch, launchProfile } from './chromium.mjs';
import { test } from './harness.mjs';
import { lineTo } from './line.mjs';
import { startNode } from './node.mjs';
import { personAt, servePage, until } from './person.mjs';

/** Minji with one tab that shows a room. `open()` adds a tab, `connections()` counts what they have dialled. */
async function minjisTabs(t) {
  const node = await startNode();
  t.after(() => node.stop());
  const line = await lineTo(node.url);
  t.after(() => line.cut().catch(() => {}));
  const [minji, haru] = [await signedUp(node.url, 'minji', '민지'), await signedUp(node.url, 'haru', 'Haru')];
  const { room } = await minji.post('rooms', { kind: 'group', title: 'Yard', members: ['haru'] });
  await haru.post(`rooms/${room}/join`);
  const browser = await launch();
  t.after(() => browser.close());
  const first = await personAt(browser, `${line.url}/#${room}`, { token: minji.token });
  await first.page.locator('.composer-input').waitFor();
  const open = async () => {
    const page = await first.context.newPage();
    await page.goto(`${line.url}/#${room}`);
    await page.locator('.composer-input').waitFor();
    return page;
  };
  const connections = () => line.requests.filter((path) => path === '/v1/ws').length;
  const isNow = async () => (await haru.post('presence', { users: ['minji'] })).users[0].state;
  return { first, open, connections, line, room, minji, haru, isNow };
}

const heard = (page, text) =>
  page.locator('.message[data-status=logged] .bubble').getByText(text, { exact: true }).waitFor();
async function say(page, text) {
  await page.locator('.composer-input').fill(text);
  await page.keyboard.press('Enter');
}

async function logIn(page) {
  await page.locator('input[name=user]').fill('minji');
  await page.locator('input[name=password]').fill(PASSWORD);
  await page.keyboard.press('Enter');
}

/** Hides a tab, or brings it in sight. */
const show = (page, state) =>
  page.evaluate((visibility) => {
    Object.defineProperty(document, 'visibilityState', { value: visibility, configurable: true });
    Object.defineProperty(document, 'hidden', { value: visibility === 'hidden', configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, state);

/** Waits until both tabs know that they are in sight. Each says `idle` for a moment when it connects, before that. */
async function bothInSight({ page }, isNow) {
  await until('both tabs are in sight', () =>
    page.evaluate(
      async () => (await navigator.locks.query()).held.filter(({ name }) => name === 'madang.inSight').length === 2,
    ),
  );
  await until('she is online', async () => (await isNow()) === 'online');
}

const hasEnded = ({ get }) =>
  get('me').then(
    () => false,
    ({ message }) => / 401 /.test(message),
  );
const stored = (page) => page.evaluate(() => Object.keys(localStorage));

test('all tabs use one connection, and go on when the tab that has it is closed', async (t) => {
  const { first, open, connections, room, haru } = await minjisTabs(t);
  const others = [await open(), await open()];
  assert.equal(connections(), 1);
  await say(others[0], 'from another tab');
  await heard(others[0], 'from another tab');
  await haru.post(`rooms/${room}/messages`, { cid: 'a', text: 'hello' });
  for (const page of [first.page, ...others]) {
    await heard(page, 'from another tab');
    await heard(page, 'hello');
  }
  await first.page.close();
  await haru.post(`rooms/${room}/messages`, { cid: 'b', text: 'still there?' });
  await say(others[1], 'yes');
  for (const page of others) {
    await heard(page, 'still there?');
    await heard(page, 'yes');
    assert.deepEqual(await page.locator('.message .bubble').allTextContents(), [
      'from another tab',
      'hello',
      'still there?',
      'yes',
    ]);
  }
  assert.equal(connections(), 2);
  assert.deepEqual(first.problems, []);
});

/** Makes every write to `sessionStorage` ('Storage') or to the database ('IDBObjectStore') fail. */
const fillUp = (page, kind) =>
  page.evaluate((name) => {
    const { prototype } = globalThis[name];
    const { setItem } = prototype;
    prototype[name === 'Storage' ? 'setItem' : 'put'] = function (key, value) {
      if (this === localStorage || value === '') return setItem.call(this, key, value);
      throw new DOMException('full', 'QuotaExceededError');
    };
  }, kind);

/** Calls `getAll` or `delete` for the copies of what tabs have not sent. */
const onCopies = (page, method) =>
  page.evaluate(async (name) => {
    const done = (request) =>
      new Promise((resolve) => request.addEventListener('success', () => resolve(request.result)));
    const database = await done(indexedDB.open('madang'));
    const values = database.transaction('values', 'readwrite').objectStore('values');
    database.close();
    return JSON.stringify(await done(values[name](IDBKeyRange.bound('unsent.', 'unsent/'))));
  }, method);

/** Keeps the database busy, as a slow disk does. Resolves with a function that ends this. */
async function stallDatabase(page) {
  await page.evaluate(async () => {
    const request = indexedDB.open('madang');
    await new Promise((resolve) => request.addEventListener('success', resolve));
    const values = request.result.transaction('values', 'readwrite').objectStore('values');
    request.result.close();
    const stall = () => globalThis.isStallOver || values.count().addEventListener('success', stall);
    stall();
  });
  return () => page.evaluate(() => void Object.assign(globalThis, { isStallOver: true }));
}

test('no unsent message is lost in silence', async (t) => {
  const { first, open, line, room, minji, haru } = await minjisTabs(t);
  const [closed, full, reloaded] = [await open(), await open(), await open()];
  const { page } = first;
  const copied = (text) => until(`"${text}" has a copy`, async () => (await onCopies(page, 'getAll')).includes(text));
  await line.cut();
  for (const tab of [page, closed, full, reloaded]) await tab.locator('.connection-status').waitFor();

  await t.test('an open tab takes over from a closed one, in the order of writing', async () => {
    await say(page, 'first');
    await say(closed, 'second');
    await say(page, 'third');
    await copied('second');
    // Any open tab may take them, so the others are kept from it.
    for (const tab of [full, reloaded])
      await tab.evaluate(() => {
        navigator.locks.query = () => Promise.reject(new DOMException('', 'SecurityError'));
      });
    await closed.close();
    await page.locator('.bubble').getByText('second').waitFor();
    assert.deepEqual(await first.bubbles(), ['first', 'second', 'third']);
  });

  await t.test('an evicted copy is written again', async () => {
    await onCopies(page, 'delete');
    await show(page, 'hidden');
    await copied('third');
    await show(page, 'visible');
  });

  await t.test('a full database is reported, closing asks first, and the loss is told', async () => {
    await fillUp(full, 'IDBObjectStore');
    // A hidden tab saves its empty outbox. That succeeds only after saving the message has failed.
    const resume = await stallDatabase(page);
    await show(full, 'hidden');
    await show(full, 'visible');
    await Promise.all([full.getByText('Keep this page open').waitFor(), say(full, 'lost')]);
    await resume();
    assert.doesNotMatch(await onCopies(full, 'getAll'), /lost/);
    const [question] = await Promise.all([full.waitForEvent('dialog'), full.close({ runBeforeUnload: true })]);
    await question.accept();
    await page.getByRole('dialog', { name: 'Unsent messages' }).waitFor();
  });

  await t.test('a tab whose own storage is full finds its message after a reload', async () => {
    await fillUp(reloaded, 'Storage');
    await say(reloaded, 'fourth');
    await copied('fourth');
    await page.close();
    await reloaded.goto('about:blank');
    await line.mend();
    await reloaded.goto(`${line.url}/#${room}`);
    for (const text of ['fourth', 'third']) await heard(reloaded, text);
    const { events } = await haru.get(`rooms/${room}/messages`);
    assert.deepEqual(events.flatMap(({ text }) => text ?? []).sort(), ['first', 'fourth', 'second', 'third']);
  });

  await t.test('a logout asks first, and a message whose room has gone is handed back', async () => {
    await line.cut();
    await reloaded.locator('.connection-status').waitFor();
    await say(reloaded, 'too late');
    await reloaded.locator('[data-do=account]').click();
    await reloaded.locator('[data-do=log-out]').click();
    await reloaded.getByRole('button', { name: 'Cancel' }).click();
    await reloaded.goto('about:blank');
    await minji.delete(`rooms/${room}`);
    await line.mend();
    await reloaded.goto(line.url);
    assert.equal(await reloaded.locator('dialog textarea').inputValue(), 'too late');
    await reloaded.getByRole('dialog').getByRole('button', { name: 'Close' }).click();
    await until('it is deleted', async () => !(await onCopies(reloaded, 'getAll')).includes('too late'));
  });
});

test('a log-out in one tab logs out the others', async (t) => {
  const { first, open, minji } = await minjisTabs(t);
  const other = await open();
  await other.locator('[data-do=account]').click();
  await other.locator('dialog [data-do=log-out]').click();
  await other.locator('input[name=password]').waitFor();
  await first.page.locator('input[name=password]').waitFor();
  await until('the session has ended', () => hasEnded(minji));
  assert.deepEqual(await stored(first.page), []);
});

test('a log-out also ends the sessions of tabs that were logged in separately', async (t) => {
  const { first, line, minji } = await minjisTabs(t);
  await first.page.evaluate(() => localStorage.clear());
  const other = await first.context.newPage();
  await other.goto(line.url);
  await other.locator('input[name=user]').waitFor();
  // The first tab connects again, and leaves the browser without a session.
  await line.cut();
  await line.mend();
  await say(first.page, 'back');
  await heard(first.page, 'back');
  assert.deepEqual(await stored(first.page), []);

  await logIn(other);
  // A tab finds the others only once its connection has said who the user is.
  await other.locator('.room-item').waitFor();
  await other.locator('[data-do=account]').click();
  const token = await other.evaluate(() => localStorage.getItem('madang.token'));
  await other.locator('dialog [data-do=log-out]').click();
  await first.page.locator('input[name=password]').waitFor();
  for (const session of [minji, createClient(line.url, token)])
    await until('the session has ended', () => hasEnded(session));
  assert.deepEqual(await stored(first.page), ['madang.deviceKeys']);
  assert.doesNotMatch(await first.page.evaluate(() => localStorage.getItem('madang.deviceKeys')), /minji/);
});

test('somebody is online as long as one of the tabs is in sight', async (t) => {
  const { first, open, isNow } = await minjisTabs(t);
  const other = await open();
  await bothInSight(first, isNow);
  await show(first.page, 'hidden');
  // What this tab says comes after what the hidden one says, if it says anything.
  await say(first.page, 'hidden');
  await heard(other, 'hidden');
  assert.equal(await isNow(), 'online');
  await show(other, 'hidden');
  await until('she is idle', async () => (await isNow()) === 'idle');
  await show(first.page, 'visible');
  await until('she is online again', async () => (await isNow()) === 'online');
});

test('somebody who closes the tab in sight is idle, also if a hidden one has the connection', async (t) => {
  const { first, open, isNow } = await minjisTabs(t);
  await first.page.evaluate(() => {
    const { setTimeout } = globalThis;
    globalThis.setTimeout = (work, delayMs) => setTimeout(work, delayMs === 60_000 ? 100 : delayMs);
  });
  const other = await open();
  await bothInSight(first, isNow);
  await show(first.page, 'hidden');
  await say(first.page, 'hidden');
  await heard(other, 'hidden');
  assert.equal(await isNow(), 'online');
  await other.close();
  await until('she is idle', async () => (await isNow()) === 'idle');
});

test('where the user blocks site data, and so locks, each tab has a connection of its own', async (t) => {
  const node = await startNode();
  t.after(() => node.stop());
  await signedUp(node.url, 'minji', '민지');
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-blocked-'));
  await mkdir(path.join(folder, 'Default'));
  const blocked = { profile: { default_content_setting_values: { cookies: 2 } } };
  await writeFile(path.join(folder, 'Default/Preferences'), JSON.stringify(blocked));
  const context = await launchProfile(folder);
  t.after(async () => {
    // An open browser still writes into its folder.
    await context.close();
    await rm(folder, { recursive: true, force: true });
  });
  if (process.env.MADANG_PAGE) await servePage(context, process.env.MADANG_PAGE);
  const problems = [];
  for (let n = 0; n < 2; n++) {
    const page = await context.newPage();
    page.on('pageerror', (error) => problems.push(String(error)));
    await page.goto(node.url);
    const denied = await page.evaluate(() => navigator.locks.query().catch(({ name }) => name));
    assert.equal(denied, 'SecurityError');
    await logIn(page);
    await page.locator('[data-do=account]').click();
    // The devices come over the connection.
    await page.locator('dialog [data-tab=security]').click();
    await until('both devices are there', async () => (await page.locator('dialog .device-dot.online').count()) > n);
  }
  assert.deepEqual(problems, []);
});
