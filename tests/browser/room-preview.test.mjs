// An open room before joining: the ordinary timeline, read-only.

import assert from 'node:assert/strict';
import { fill, uploaded } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { picture } from './samples.mjs';
import { startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
let url, browser, host, guest, haru, end, room, old, reply;
let sent = 0;
const say = (text, more) => host.post(`rooms/${room}/messages`, { cid: `c${sent++}`, text, ...more });
const allow = (preview) => host.patch(`rooms/${room}`, { features: { preview } });
const inView = (person, text) =>
  until(`"${text}" is in view`, async () => {
    const box = await person.rowOf(text).boundingBox();
    return box?.y > 0 && box.y < person.page.viewportSize().height;
  });

before(async () => {
  const people = await startTwoPeople({
    id: (name) => `${name}-${run}`,
    titles: ['Books'],
    kind: 'open',
    joins: false,
  });
  ({ url, browser, host, guest, haru, end } = people);
  [room] = people.rooms;
  await people.minji.context.close();
  await allow(true);
  old = await say('We began with Pachinko');
  reply = await say('A good choice', { thread: old.seq });
  await host.post(`rooms/${room}/messages/${old.seq}/reactions`, { emoji: '👍' });
  for (const text of ['The cover', '']) {
    const { file } = await uploaded(host, url, room, picture('cover.png', { width: 80, height: 60 }));
    await say(text, { content: { type: 'image', file } });
  }
  await say('Again?', { content: { type: 'poll', answers: ['Yes', 'No'] } });
  await fill(host, room, 130, (n) => `page ${n}`);
});

after(() => end?.());

test('a link leads to an older message, where nothing can be changed', async (t) => {
  const phone = await personAt(browser, url, { phone: true, locale: 'ko-KR', token: guest.token });
  t.after(() => phone.context.close());
  for (const person of [phone, haru]) {
    await person.page.goto(`${url}/#${room}/${old.seq}`);
    await inView(person, 'Pachinko');
    await checkView(person, `preview-${person === phone ? 'phone-ko' : 'desktop-en'}`, { phone: person === phone });
  }
  const { page } = haru;
  const forMembers = '.composer-input, .bubble img, .album, .reaction:enabled, .poll-answer[aria-disabled=false]';
  assert.equal(await page.locator(forMembers).count(), 0);
  await haru.rowOf('Pachinko').press('Enter');
  const offered = await page.locator('[role^=menuitem]').evaluateAll((all) => all.map(({ dataset }) => dataset.do));
  assert.deepEqual(offered, ['thread', 'copyText', 'copyLink', 'sender']);
  await page.keyboard.press('Escape');
});

test('a link to a reply opens its thread', async () => {
  await haru.page.goto(`${url}/#${room}/${reply.seq}`);
  await haru.page.locator('.thread .bubble').getByText('A good choice').waitFor();
  assert.equal(await haru.page.locator('.composer-input').count(), 0);
  await haru.shot('preview-thread');
  await haru.page.locator('[data-do=close-thread]').click();
});

test('new messages appear, until the admins end the preview', async () => {
  await haru.page.locator('.room-column [data-do=jump]').click();
  await inView(haru, 'page 130');
  await say('Just in');
  await inView(haru, 'Just in');
  await allow(false);
  await haru.page.locator('.join-view h2').waitFor();
  assert.equal(await haru.page.locator('.timeline').count(), 0);
});

test('who joins stays at their place, and gets the pictures', async () => {
  await allow(true);
  await haru.page.reload();
  await haru.page.goto(`${url}/#${room}/${old.seq}`);
  await inView(haru, 'Pachinko');
  await haru.page.locator('[data-do=accept]').click();
  await haru.page.locator('.album img').first().waitFor();
  await inView(haru, 'Pachinko');
  await haru.page.locator('.reaction').click();
  await haru.page.locator('.reaction.mine').waitFor();
  assert.deepEqual(haru.problems, []);
});
