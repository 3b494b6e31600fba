// The list of people after `@`, also while Korean is being composed.

import assert from 'node:assert/strict';
import { signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}.${run}`;

let people;
let minji;
let haru;

before(async () => {
  people = await startTwoPeople({ id, titles: ['Yard'], locales: ['ko-KR', 'en-US'] });
  ({ minji, haru } = people);
  const { url, host, rooms } = people;
  for (const [user, name] of [
    ['gildong', '홍길동'],
    ['gayeong', '가영'],
    ['jiwoo', '지우 🌸'],
  ]) {
    const other = await signedUp(url, id(user), name);
    await host.post(`rooms/${rooms[0]}/invite`, { user: id(user) });
    await other.post(`rooms/${rooms[0]}/join`);
  }
  // Minji knows her, but she is not in the room.
  await signedUp(url, id('seoyeon'), '서연');
  await host.post('rooms', { kind: 'direct', with: id('seoyeon') });
  await openForBoth([minji, haru], 'Yard');
  await minji.openMembers();
  await minji.page.locator('.member-name').getByText('홍길동').waitFor({ state: 'attached' });
});
after(() => people?.end());

const box = (person) => person.page.locator('.composer-input');
const options = (person) => person.page.locator('.composer [role=option] strong').allTextContents();
async function offers(person, names) {
  let last;
  const same = async () => {
    last = String(await options(person));
    return last === String(names);
  };
  await until(`the list offers ${names}`, same).catch((error) => assert.fail(`${error.message}, but ${last}`));
}

/** Types as an input method does: the field holds each of these texts in turn, and nothing is finished. */
async function compose(person, steps) {
  const keyboard = await person.page.context().newCDPSession(person.page);
  for (const text of steps)
    await keyboard.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
  return keyboard;
}

test('a name is found after each key of a composition, and sent as a mention', async () => {
  await box(minji).pressSequentially('@');
  await offers(minji, ['가영', '지우 🌸', '홍길동', 'Haru', '이 방의 모든 사람']);
  for (const typed of ['ㅎ', '호', '홍', '홍ㄱ', '홍기']) {
    await compose(minji, [typed]);
    await offers(minji, ['홍길동']);
  }
  // A tap on the list during the composition.
  await minji.page.locator('.composer [role=option]').first().click();
  assert.equal(await box(minji).inputValue(), '@홍길동 ');
  await box(minji).pressSequentially('밥 먹자');
  await minji.page.keyboard.press('Enter');
  await haru.page.locator('.mention').getByText('@홍길동', { exact: true }).waitFor();
  assert.equal(await haru.page.locator('.mention').getAttribute('title'), `@${id('gildong')}`);
});

test('keys that end a composition have their effect once, and the text is not sent', async () => {
  await box(minji).pressSequentially('@');
  const count = await haru.page.locator('.message').count();
  await compose(minji, ['ㄱ']);
  await offers(minji, ['가영', '홍길동']);
  // Browsers report such a key twice: as part of the composition, and again after its end.
  const press = (code) =>
    box(minji).evaluate((input, key) => {
      const event = { key, code: key, bubbles: true, cancelable: true };
      input.dispatchEvent(new KeyboardEvent('keydown', { ...event, isComposing: true }));
      input.dispatchEvent(new InputEvent('input', { bubbles: true }));
      input.dispatchEvent(new KeyboardEvent('keydown', event));
      input.dispatchEvent(new KeyboardEvent('keyup', event));
    }, code);
  await press('ArrowDown');
  await press('Enter');
  assert.equal(await box(minji).inputValue(), '@홍길동 ');
  assert.equal(await haru.page.locator('.message').count(), count);
  await box(minji).fill('');
});

test('the keyboard chooses, and Enter sends only when no list is open', async () => {
  await box(haru).pressSequentially('Hi @');
  await offers(haru, ['민지', '가영', '지우 🌸', '홍길동', 'Everyone in this room']);
  await haru.page.keyboard.press('ArrowDown');
  await haru.page.keyboard.press('Enter');
  await haru.page.keyboard.type('and @ㅁㅈ');
  await haru.page.keyboard.press('Tab');
  assert.equal(await box(haru).inputValue(), 'Hi @가영 and @민지 ');
  await haru.page.keyboard.press('Enter');
  await minji.page.locator('.mention.mine').getByText('@민지').waitFor();
});

test('Escape closes the list until the next @', async () => {
  await box(haru).pressSequentially('@mi');
  await offers(haru, ['민지']);
  await haru.page.keyboard.press('Escape');
  await haru.page.keyboard.type('n');
  assert.deepEqual(await options(haru), []);
  await haru.page.keyboard.type(' @min');
  await offers(haru, ['민지']);
  await box(haru).fill('');
});

test('an edit shows names and keeps the mentions', async () => {
  await haru.act('and @민지', 'edit');
  await until('the text has names', async () => (await box(haru).inputValue()) === 'Hi @가영 and @민지');
  await haru.say('Hello @가영 and @민지 ');
  await minji.page.locator('.mention.mine').getByText('@민지').waitFor();
  await minji.hears('Hello @가영 and @민지');
});

test('everyone is called by a word of each language', async () => {
  await box(minji).pressSequentially('@모');
  await offers(minji, ['이 방의 모든 사람']);
  await minji.page.keyboard.press('Enter');
  await minji.page.keyboard.type('점심!');
  await minji.page.keyboard.press('Enter');
  await haru.page.locator('.mention.mine').getByText('@모두').waitFor();
});

test('somebody who is not in the room comes last, and can be invited after the message', async () => {
  await minji.page.reload();
  await minji.openMembers();
  await minji.page.locator('.member-name').getByText('홍길동').waitFor({ state: 'attached' });
  await box(minji).pressSequentially('@서');
  await minji.page.locator('.composer [role=option]').getByText('이 방에 없음').waitFor();
  await minji.page.keyboard.press('Enter');
  await minji.page.keyboard.type('어서 와');
  await minji.page.keyboard.press('Enter');
  await haru.page.locator('.mention').getByText('@서연', { exact: true }).waitFor();
  await minji.page.locator('dialog').getByText('이 방에 없어서 메시지를 받지 못해요: 서연').waitFor();
  await minji.page.locator('dialog button[type=submit]').click();
  await minji.page.locator(`.members li[data-user="${id('seoyeon')}"]`).waitFor();
});

test('the list fits, can be used, and is announced', async () => {
  const phone = await personAt(people.browser, people.url, { phone: true, locale: 'ko-KR', token: people.guest.token });
  await phone.openRoom('Yard');
  for (const [name, person] of Object.entries({ 'mentions-phone': phone, 'mentions-desktop': haru })) {
    await box(person).fill('@');
    await person.page.locator('.composer [role=option]').first().waitFor();
    const active = await box(person).getAttribute('aria-activedescendant');
    assert.equal(await person.page.locator(`#${active}`).getAttribute('aria-selected'), 'true');
    await checkView(person, name, { phone: person === phone });
    await box(person).fill('');
  }
  assert.deepEqual([...phone.problems, ...haru.problems, ...minji.problems], []);
  await phone.context.close();
});
