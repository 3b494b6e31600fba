// Drafts outlive reloads and edits, and the next user of the browser does not see them.

import assert from 'node:assert/strict';
import { PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { personAt, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Desk ${run}`;
const OTHER = `Shelf ${run}`;
let node;
let browser;
let minji;
let haru;
let end;

before(async () => {
  ({ node, browser, minji, haru, end } = await startTwoPeople({ id, titles: [ROOM, OTHER] }));
  await openForBoth([minji, haru], ROOM);
});

after(() => end?.());

const input = (person) => person.page.locator('.room-column .composer-input');
const reads = (person, text) =>
  until(`there stands "${text}"`, async () => (await input(person).inputValue()) === text);
/** What the browser stores for this tab. */
const kept = (person) => person.page.evaluate(() => Object.values(sessionStorage).join());
/** What it stores for all tabs. */
const copies = (person) =>
  person.page.evaluate(async () => {
    const database = await new Promise((done) => {
      const request = indexedDB.open('madang');
      request.onsuccess = () => done(request.result);
    });
    const all = database.transaction('values').objectStore('values').getAll();
    await new Promise((done) => {
      all.onsuccess = done;
    });
    database.close();
    return JSON.stringify(all.result);
  });

/** Resolves with the id of the tab's page, once the other tab can tell that it is closed. */
async function close(tab, other) {
  const page = await tab.evaluate(() => sessionStorage.getItem('madang.tab'));
  await tab.close();
  await other.evaluate((name) => navigator.locks.request(name, () => {}), `madang.tab.${page}`);
  return page;
}

test('a draft and its reply target outlive a reload', async () => {
  await minji.say('Where is the ladder?');
  await haru.hears('Where is the ladder?');
  await haru.act('ladder', 'reply');
  await input(haru).fill('Behind the');
  await haru.openRoom(OTHER);
  await reads(haru, '');
  await input(haru).fill('두 번째 글');
  await haru.page.reload();
  await reads(haru, '두 번째 글');
  await haru.openRoom(ROOM);
  await reads(haru, 'Behind the');
  await haru.page.locator('.draft-target').getByText('ladder').waitFor();
  await haru.shot('draft-en');
  await haru.say('Behind the house');
  await minji.rowOf('Behind the house').locator('.quote').getByText('ladder').waitFor();
  await haru.page.reload();
  await haru.hears('Behind the house');
  await reads(haru, '');
});

test('after an edit the earlier draft returns, and an edit outlives a reload', async () => {
  await input(haru).fill('I was about to say');
  await haru.act('Behind the house', 'edit');
  await reads(haru, 'Behind the house');
  await input(haru).press('Escape');
  await reads(haru, 'I was about to say');
  await haru.act('Behind the house', 'edit');
  await input(haru).fill('Behind the shed');
  await haru.page.reload();
  await reads(haru, 'Behind the shed');
  // An edit needs a connection. The draft is shown before there is one, the members are not.
  await haru.openMembers();
  await input(haru).press('Enter');
  await minji.hears('Behind the shed');
  await reads(haru, 'I was about to say');
});

test('a draft of a closed tab waits until the open tab has sent its own for the same room', async () => {
  await input(haru).fill('from the open tab');
  const tab = await haru.context.newPage();
  await tab.goto(haru.page.url());
  await tab.locator('.message').getByText('Behind the shed').waitFor();
  await tab.locator('.room-column .composer-input').fill('from the closed tab');
  await until('it is stored', async () => (await copies(haru)).includes('from the closed tab'));
  await tab.close();
  await haru.page.reload();
  await reads(haru, 'from the open tab');
  await haru.say('from the open tab');
  await minji.hears('from the open tab');
  await haru.page.reload();
  await reads(haru, 'from the closed tab');
  await input(haru).fill('');
});

test('a draft that was sent does not come back after reloads that left no time to delete its copy', async () => {
  await input(haru).fill('sent between two reloads');
  await until('it is stored', async () => (await copies(haru)).includes('sent between two reloads'));
  // No page looks at the copies while this lock is held.
  const holder = await haru.context.newPage();
  await holder.goto(`${node.url}/cluster`);
  await holder.evaluate(() => new Promise((held) => navigator.locks.request('madang.unsent', () => new Promise(held))));
  await haru.page.reload();
  await reads(haru, 'sent between two reloads');
  await input(haru).press('Enter');
  await minji.hears('sent between two reloads');
  await haru.page.reload();
  await haru.hears('sent between two reloads');
  await holder.close();
  await until('no copy has it', async () => !(await copies(haru)).includes('sent between two reloads'));
  assert.equal(await input(haru).inputValue(), '');
});

test('a draft of a closed tab is taken once, even if a reload came before its copy was deleted', async () => {
  const tab = await haru.context.newPage();
  await tab.goto(haru.page.url());
  await tab.locator('.message').getByText('Behind the shed').waitFor();
  await input({ page: tab }).fill('taken once');
  await until('it is stored', async () => (await copies(haru)).includes('taken once'));
  const copy = JSON.parse(await copies(haru)).find((each) => JSON.stringify(each).includes('taken once'));
  const closed = await close(tab, haru.page);
  await haru.page.reload();
  await reads(haru, 'taken once');
  await input(haru).fill('');
  await until('no copy has it', async () => !(await copies(haru)).includes('taken once'));
  await haru.page.evaluate(
    (row) =>
      new Promise((done) => {
        indexedDB.open('madang').onsuccess = ({ target: { result: database } }) => {
          const change = database.transaction('values', 'readwrite');
          change.objectStore('values').put(...row);
          change.oncomplete = () => done(database.close());
        };
      }),
    [copy, `unsent.${closed}`],
  );
  await haru.page.reload();
  await until('no copy has it', async () => !(await copies(haru)).includes('taken once'));
  assert.equal(await input(haru).inputValue(), '');
});

test('what a tab writes after it was duplicated outlives it', async () => {
  const duplicate = async (page) =>
    (await Promise.all([page.waitForEvent('popup'), page.evaluate(() => void open(location.href))]))[0];
  const first = await duplicate(haru.page);
  await first.locator('.message').getByText('Behind the shed').waitFor();
  const second = await duplicate(first);
  await second.locator('.message').getByText('Behind the shed').waitFor();
  await input({ page: first }).fill('only in the first');
  await until('it is stored', async () => (await copies(haru)).includes('only in the first'));
  await close(first, second);
  await second.reload();
  await reads({ page: second }, 'only in the first');
  await input({ page: second }).fill('');
  await until('no copy has it', async () => !(await copies(haru)).includes('only in the first'));
  await second.close();
});

test('the next user of the browser finds no drafts', async () => {
  await haru.page.locator('[data-do=account]').click();
  await haru.page.locator('[data-do=log-out]').click();
  await haru.page.locator('.auth').waitFor();
  assert.equal(await kept(haru), '');
  await haru.logIn(id('minji'));
  await haru.openRoom(ROOM);
  await haru.hears('Behind the shed');
  await reads(haru, '');
  await haru.page.locator('[data-do=account]').click();
  await haru.page.locator('[data-do=log-out]').click();
  await haru.logIn(id('haru'));
  await haru.openRoom(ROOM);
  await reads(haru, '');
});

test('a session that ends from elsewhere shows no drafts and no dialogs', async () => {
  const lost = await personAt(browser, node.url);
  await lost.logIn(id('haru'));
  await lost.openRoom(ROOM);
  await input(lost).fill('nobody else should read this');
  await lost.openAccount('security');
  await lost.page.locator('dialog .sessions').getByText('This device').waitFor();
  await haru.openAccount('security');
  await haru.page.locator('.sessions').getByRole('button', { name: 'Log out' }).first().click();
  await lost.page.locator('.auth').waitFor();
  assert.equal(await lost.page.locator('dialog, .composer-input').count(), 0);
  await haru.page.keyboard.press('Escape');
  await lost.context.close();
});

test('the page works in a browser that blocks storage', async () => {
  const context = await browser.newContext({ locale: 'en-US' });
  const page = await context.newPage();
  const problems = [];
  page.on('pageerror', (error) => problems.push(String(error)));
  await page.addInitScript(() => {
    for (const name of ['localStorage', 'sessionStorage']) {
      Object.defineProperty(window, name, {
        get() {
          throw new DOMException('The user blocks site data', 'SecurityError');
        },
      });
    }
  });
  for (const path of ['/cluster', '/']) {
    await page.goto(node.url + path);
    await page.locator('.language-switch').waitFor();
  }
  await page.locator('input[name=user]').fill(id('haru'));
  await page.locator('input[name=password]').fill(PASSWORD);
  await page.locator('form button[type=submit]').click();
  await page.locator('.room-item').filter({ hasText: ROOM }).click();
  await page.locator('.composer-input').fill('still here');
  await page.keyboard.press('Enter');
  await minji.hears('still here');
  assert.deepEqual(problems, []);
  await context.close();
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
