// Hangul by the events of an input method: a key that ends a syllable does nothing else, in any field.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { focused } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
/** With this many, the list has a filter. */
const TITLES = ['마당', '부엌', ...Array.from({ length: 10 }, (_, n) => `Room ${n}`)];
/** What the field holds after each key. A syllable is finished once the next one has a vowel. */
const TYPED = {
  부엌: [
    ['ㅂ', '부', '붕', '부'],
    ['어', '엌'],
  ],
  하트: [['ㅎ', '하', '핱', '하'], ['트']],
  민지: [
    ['ㅁ', '미', '민'],
    ['ㅈ', '지'],
  ],
};
let people;
let haru;
let page;
let keyboard;

before(async () => {
  people = await startTwoPeople({ id, titles: TITLES });
  ({ haru } = people);
  ({ page } = haru);
  await people.minji.context.close();
  await people.host.post(`rooms/${people.rooms[0]}/messages`, { cid: 'first', text: '부엌에서 만나요' });
  keyboard = await haru.context.newCDPSession(page);
});

after(() => people?.end());

/** Chromium reports the key before the end of the composition. Safari reports it after, with only the code 229. */
const ORDERS = {
  async Chromium(key, finish) {
    await pressed({ key, isComposing: true });
    await finish();
  },
  async Safari(key, finish) {
    await finish();
    await pressed({ key, isComposing: false });
  },
};

const pressed = (fields) =>
  page.evaluate(({ key, isComposing }) => {
    const event = { key, code: key, keyCode: 229, isComposing, bubbles: true, cancelable: true };
    document.activeElement.dispatchEvent(new KeyboardEvent('keydown', event));
  }, fields);

for (const [browser, order] of Object.entries(ORDERS)) {
  /** Types a word into what has the focus, and ends its last syllable with `key`. */
  async function write(word, key) {
    for (const steps of TYPED[word]) {
      for (const text of steps)
        await keyboard.send('Input.imeSetComposition', { text, selectionStart: 1, selectionEnd: 1 });
      const finish = () => keyboard.send('Input.insertText', { text: steps.at(-1) });
      await (steps === TYPED[word].at(-1) ? order(key, finish) : finish());
    }
    await page.keyboard.up(key);
    await haru.painted();
  }

  /** Each test begins on a new page, in the first room. */
  const check = (name, steps) =>
    test(`${browser}: ${name}`, async () => {
      await page.goto('about:blank');
      await page.goto(`${people.url}/#${people.rooms[0]}`);
      await haru.hears('부엌에서 만나요');
      await page.locator('.composer-input').fill('');
      await steps();
      assert.deepEqual(haru.problems, []);
    });
  const value = () => page.evaluate(() => document.activeElement.value);

  check('the composer sends whole words, by the Enter after the syllable, and its list takes a name', async () => {
    await write('부엌', 'Enter');
    assert.equal(await value(), '부엌');
    await page.keyboard.type(` ${browser} @`);
    await page.locator('.composer [role=option]').first().waitFor();
    await write('민지', 'Enter');
    assert.equal(await value(), `부엌 ${browser} @민지 `);
    await page.keyboard.type('!');
    await page.keyboard.press('Enter');
    await haru.rowOf(`부엌 ${browser} @민지 !`).locator('.mention').waitFor();
    assert.equal(await value(), '');
  });

  check('Escape closes neither a thread nor the search', async () => {
    await haru.act('만나요', 'thread');
    await page.locator('.thread .composer-input').fill('');
    await write('부엌', 'Escape');
    assert.ok(await focused(haru, '.thread .composer-input'));
    await page.keyboard.press('Escape');
    await page.locator('.thread').waitFor({ state: 'detached' });
    await page.keyboard.press('Control+f');
    await page.locator('.panel input[type=search]:focus').waitFor();
    await write('부엌', 'Escape');
    assert.equal(await value(), '부엌');
    await page.locator('#search-results').getByText('만나요').waitFor();
  });

  check('Enter opens no room from the filter, picks no emoji, and stays in the field of a dialog', async () => {
    await page.locator('.sidebar input[type=search]').focus();
    await write('부엌', 'Enter');
    assert.deepEqual([await value(), new URL(page.url()).hash], ['부엌', `#${people.rooms[0]}`]);

    await page.locator('[data-do=emoji]').click();
    await page.locator('dialog [data-emoji]').first().waitFor();
    await page.locator('dialog input[type=search]').focus();
    await write('하트', 'Enter');
    assert.equal(await value(), '하트');
    await haru.closeDialogs();

    await page.locator('[data-do=new-poll]').click();
    await page.locator('dialog [name=question]').focus();
    await write('부엌', 'Enter');
    assert.equal(await value(), '부엌');
    await page.keyboard.press('Enter');
    assert.ok(await focused(haru, '[name=answer]'));
  });
}
