// The story of one person's history of secret chats, on the node of secret-losses.test.mjs.

import { checkView } from './layout-checks.mjs';
import { personAt, until, untilDevice } from './person.mjs';

const TITLE = 'Diary';
const PASSPHRASE = 'six cats under a tree';

const press = ({ page }, what) => page.locator(`[data-do=${what}]`).last().click();

/** Fills the topmost dialog, and submits it. */
async function submit({ page }, fields = {}) {
  for (const [name, value] of Object.entries(fields)) await page.locator(`dialog [name=${name}]`).fill(value);
  await page.locator('dialog').last().locator('[type=submit]').click();
}

/** Answers the question whether the history stays: `keep` or `erase`. */
export async function chooseHistory(person, choice) {
  await person.page.locator(`dialog [name=history][value=${choice}]`).check();
  await submit(person);
}

/** On an unlinked device. */
export async function startOver(person) {
  await person.page.locator('[data-note=new] [data-do=own-devices]').click();
  await press(person, 'lost');
  await person.page.locator('dialog').nth(1).locator('button.danger').click();
  await until('it has started over', async () => (await person.page.locator('dialog').count()) === 0);
}

/** All records of a database of the browser, as one text. Null if there is no such database. */
export const stored = ({ page }, wanted) =>
  page.evaluate(async (name) => {
    const database = await new Promise((done, failed) => {
      const request = indexedDB.open(name);
      // A missing one would be made, without tables. `databases()` cannot tell: it lists one that is being deleted.
      request.onupgradeneeded = () => request.transaction.abort();
      request.onerror = () => (request.error.name === 'AbortError' ? done(null) : failed(request.error));
      request.onsuccess = () => done(request.result);
    });
    if (database === null) return null;
    const result = (request) => new Promise((done) => request.addEventListener('success', () => done(request.result)));
    const tables = [...database.objectStoreNames];
    const all = await Promise.all(
      tables.map((table) => result(database.transaction(table).objectStore(table).getAll())),
    );
    database.close();
    return JSON.stringify(all, (_, value) => (value instanceof Map ? [...value] : value));
  }, wanted);

export async function historyStory(t, { browser, url, id }) {
  const yuna = await personAt(browser, url, { phone: true });
  t.after(() => yuna.context.close());
  const { page, context } = yuna;
  const has = async (words) => words.test(await stored(yuna, 'madang.secret'));
  const toList = () => page.goto(`${url}/#`);
  let file;

  await page.evaluate(() => {
    navigator.storage.persist = async () => Object.assign(window, { hasAsked: true });
  });
  await yuna.signUp(id('yuna'), 'Yuna');
  await press(yuna, 'new-room');
  await press(yuna, 'new-secret');
  await page.locator('dialog .secret-differences').waitFor();
  await page.locator('dialog').last().locator('[name=kind][value=group]').check();
  await page.locator('dialog').last().locator('[name=title]').fill(TITLE);
  await submit(yuna);
  await page.locator('[data-do=safety]').waitFor();
  for (const text of ['first quince', 'second quince']) {
    await yuna.say(text);
    await yuna.hears(text);
  }

  await t.test('the first secret chat asks for persistent storage', () => page.waitForFunction(() => window.hasAsked));

  await t.test('a logout asks, saves a file, and keeps the history for this user alone', async () => {
    await toList();
    await press(yuna, 'account');
    await press(yuna, 'log-out');
    await page.locator('dialog [name=history]').first().waitFor();
    await checkView(yuna, 'history-log-out', { phone: true });
    await press(yuna, 'save-history');
    await submit(yuna, { passphrase: 'short', again: 'short' });
    await page.getByText('Use at least 12 characters.').waitFor();
    const saved = page.waitForEvent('download');
    await submit(yuna, { passphrase: PASSPHRASE, again: PASSPHRASE });
    file = await (await saved).path();
    await page.locator('[name=passphrase]').waitFor({ state: 'detached' });
    await chooseHistory(yuna, 'keep');
    await until('the keys are gone', async () => !(await has(/commitSeq|last_resort/)));
    await page.reload();
    await yuna.signUp(id('guest'), 'Guest');
    await yuna.openAccount('security');
    await press(yuna, 'show-history');
    await page.locator('.kept').getByText('0 messages').waitFor();
    await yuna.closeDialogs();
    await press(yuna, 'account');
    await press(yuna, 'log-out');
    await yuna.logIn(id('yuna'));
    await yuna.openRoom(TITLE);
    await yuna.hears('first quince');
  });

  await t.test('a secret chat opens without a connection', async () => {
    await until('the list is stored', async () => {
      await page.evaluate(() => dispatchEvent(new Event('pagehide')));
      return (await stored(yuna, 'madang')).includes(TITLE);
    });
    const address = page.url();
    await page.goto('about:blank');
    const tab = await context.newPage();
    try {
      await tab.routeWebSocket(/./, (socket) => socket.close());
      await tab.goto(address);
      await tab.locator('.connection-status').waitFor();
      await tab.locator('.bubble').getByText('second quince').waitFor();
    } finally {
      await tab.close();
      await page.goto(address);
    }
  });

  await t.test('an eviction is said, what is missing folds into one line, and the file brings it back', async () => {
    await untilDevice(yuna);
    const address = page.url();
    await page.goto(`${url}/icon.svg`);
    await page.evaluate(
      () => new Promise((done) => indexedDB.deleteDatabase('madang.secret').addEventListener('success', () => done())),
    );
    await page.goto(address);
    await page.getByText('This browser has deleted the keys').waitFor();
    await page.locator('.absent').getByText('2 messages aren’t on this device').waitFor();
    await yuna.shot('history-evicted');
    await press(yuna, 'load-history');
    await page.locator('dialog [name=file]').setInputFiles(file);
    await submit(yuna, { passphrase: PASSPHRASE });
    await yuna.hears('first quince');
    await yuna.closeDialogs();
    await startOver(yuna);
  });

  await t.test('a full disk is said at once', async () => {
    await page.evaluate(() => {
      const { put } = IDBObjectStore.prototype;
      window.freeSpace = () => Object.assign(IDBObjectStore.prototype, { put }) && true;
      IDBObjectStore.prototype.put = function (...given) {
        if (this.transaction.db.name === 'madang.secret') throw new DOMException('full', 'QuotaExceededError');
        return put.apply(this, given);
      };
    });
    await yuna.act('second quince', 'delete');
    await page.locator('dialog button.danger').click();
    const note = page.locator('[data-note=history]').getByText('free some space');
    await note.waitFor();
    await page.evaluate(() => window.freeSpace());
    await note.waitFor({ state: 'hidden' });
    await until('the deletion is stored', async () => !(await has(/second quince/)));
  });

  await t.test('a chat that was left can be read in the account', async () => {
    await yuna.roomAction('leave');
    await chooseHistory(yuna, 'keep');
    await page.locator('dialog').waitFor({ state: 'detached' });
    await toList();
    await yuna.openAccount('security');
    await press(yuna, 'show-history');
    await page.locator('.kept').getByText(TITLE).waitFor();
    await checkView(yuna, 'history-rooms', { phone: true });
    await press(yuna, 'read');
    await page.locator('.kept').getByText('first quince').waitFor();
    await yuna.shot('history-messages');
  });

  await t.test('another device wipes this one', async () => {
    const laptop = await personAt(browser, url, { locale: 'ko-KR' });
    t.after(() => laptop.context.close());
    await laptop.logIn(id('yuna'));
    await laptop.openAccount('security');
    await laptop.page.locator('[data-do=revoke]').first().click();
    await laptop.page.locator('dialog [name=history]').first().waitFor();
    await laptop.shot('history-wipe');
    await chooseHistory(laptop, 'erase');
    await until('it is wiped', async () => !(await has(/quince|privateKey/)));
  });
}
