// Uploads that are slow, break off, are refused or have to wait. What the user has chosen arrives once, in its place.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { personAt, until } from './person.mjs';
import { file, picture } from './samples.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Parcels ${run}`;
let browser;
let url;
let guest;
let minji;
let haru;
let end;

before(async () => {
  ({ browser, url, guest, minji, haru, end } = await startTwoPeople({ id, titles: [ROOM] }));
  await openForBoth([minji, haru], ROOM);
});

after(() => end?.());

const chosen = ({ page }) => page.locator('.room-column .attachment');
const choose = ({ page }, files) => page.locator('.room-column .composer input[type=file]').setInputFiles(files);
async function sendWith(person, text, ...files) {
  await choose(person, files);
  await chosen(person).first().waitFor();
  await person.say(text);
}
const waiting = ({ page }, text) => page.locator('.message:not([data-status=logged])').filter({ hasText: text });
/** Whether the browser's database has a file, which the page puts there without waiting. */
const isKept = ({ page }, name) =>
  page.evaluate(async (wanted) => {
    const answer = (request) =>
      new Promise((done, failed) => {
        request.onsuccess = () => done(request.result);
        request.onerror = () => failed(request.error);
      });
    const database = await answer(indexedDB.open('madang.files'));
    const records = await answer(database.transaction('files').objectStore('files').getAll());
    database.close();
    return records.some(({ blob }) => blob.name === wanted);
  }, name);

test('a large upload shows its progress and can be cancelled', async () => {
  await haru.page.route(/uploads\/\w/, () => {});
  await sendWith(haru, 'one moment', file('slow.zip', 6_000_000));
  const row = waiting(haru, 'one moment');
  await row.locator('progress').waitFor();
  await haru.shot('files-uploading');
  await row.locator('[data-do=cancel-upload]').click();
  await row.waitFor({ state: 'detached' });
  await haru.page.unroute(/uploads\/\w/);
});

test('files chosen without a connection go out later, in their place', async () => {
  await haru.context.setOffline(true);
  await haru.say('first');
  await sendWith(haru, 'second', file('second.zip', 6_000_000));
  await haru.say('third');
  await haru.context.setOffline(false);
  await minji.hears('third');
  const texts = await minji.page.locator('.message[data-status=logged] .bubble').allTextContents();
  assert.deepEqual(
    texts.slice(-3).map((text) => /first|second$|third/.exec(text)?.[0]),
    ['first', 'second', 'third'],
  );
});

test('an upload goes on after a reload', async () => {
  const asked = [];
  haru.page.on('request', (request) => /uploads/.test(request.url()) && asked.push(request.method()));
  const held = [];
  let isHolding = true;
  await haru.page.route(/uploads\/\w/, (route) => (isHolding ? held.push(route.request().method()) : route.continue()));
  await sendWith(haru, 'a long film', file('film.zip', 6_000_000));
  await until('it has begun', () => held.includes('PATCH'));
  await until('the file is kept', () => isKept(haru, 'film.zip'));
  await haru.page.reload();
  await waiting(haru, 'a long film').locator('progress').waitFor();
  // A slice that the reload cuts off could still be at the node, and be in conflict with the next.
  await until('the page asks how far it is', () => held.includes('HEAD'));
  isHolding = false;
  await haru.page.reload();
  await minji.rowOf('a long film').waitFor();
  await haru.page.unroute(/uploads\/\w/);
  assert.equal(asked.filter((method) => method === 'POST').length, 1, 'it is still the same upload');
});

test('a refused file says why and can be tried again', async () => {
  const problem = { title: 'content_refused', detail: 'refused', note: 'no programs, please', temporary: false };
  const answer = { status: 422, contentType: 'application/problem+json', body: JSON.stringify(problem) };
  await haru.page.route(/files\?name/, (route) => route.fulfill(answer));
  await sendWith(haru, 'look at this', picture('a.png'));
  await haru.say('or not');
  await minji.hears('or not');
  const row = waiting(haru, 'look at this');
  await row.getByText('no programs, please').waitFor();
  await haru.shot('files-refused');
  await haru.page.unroute(/files\?name/);
  await row.locator('[data-do=retry]').click();
  await minji.rowOf('look at this').waitFor();
});

test('a browser that cannot keep files says so', async () => {
  const person = await personAt(browser, url, { token: guest.token });
  await person.page.addInitScript(() => {
    IDBFactory.prototype.open = () => {
      throw new DOMException('no', 'SecurityError');
    };
  });
  await person.page.reload();
  await person.openRoom(ROOM);
  await choose(person, [picture('a.png')]);
  await person.page.getByText('Keep this page open until the files are sent.').waitFor();
  await person.say('without a shelf');
  await minji.rowOf('without a shelf').locator('img').waitFor();
  await person.context.close();
});

test('neither page logged an error', () => {
  const expected = /status of 422/;
  assert.deepEqual([minji.problems, haru.problems.filter((problem) => !expected.test(problem))], [[], []]);
});
