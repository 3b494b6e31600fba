// <madang-chat> reads only what was on the screen, and what is unseen has a sign.

import assert from 'node:assert/strict';
import { createClient } from './api.mjs';
import { test } from './harness.mjs';
import { until } from './person.mjs';
import { check, node, openShop, pageWith, roomOf, say, served, shopUrl, tokenOf, visitor } from './shop.mjs';

openShop();

const unreadIn = async (room) => (await createClient(node.url, tokenOf('minji')).get(`rooms/${room}`)).my.unread;

/** The page of an order, whose chat begins 12 pixels above the screen's lower edge. */
async function orderPage(t, room, { height = 512, ...options } = {}) {
  served['/order'] = served['/'].replace(
    '<madang-chat button></madang-chat>',
    `<madang-chat room="${room}" style="position:absolute;top:calc(100vh - 12px);left:8px;right:8px;height:${height}px">
    </madang-chat><div style="height:${height + 2_000}px"></div>`,
  );
  const person = await visitor(`${shopUrl}/order`, options);
  t.after(() => person.context.close());
  const { page } = person;
  return {
    ...person,
    sign: person.chat.locator('.off-screen'),
    /** Scrolls the page until this height in the chat is at the screen's `top` or `bottom`. */
    scroll: (edge, y) =>
      page.evaluate(([edge, y]) => scrollTo(0, y + (edge === 'top' ? innerHeight : 0) - 12), [edge, y]),
    /** The connection keeps the order, so a marker that was due has moved by then. */
    async staysUnread(count) {
      await person
        .frame()
        .evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
      await person.chat.locator('.off-screen').getByText(`New messages · ${count}`).waitFor();
      assert.equal(await unreadIn(room), count);
      await person.hears('unread', 'count', count);
    },
  };
}

for (const phone of [false, true])
  test(`a message below the edge of a ${phone ? 'phone' : 'screen'} is unread until the user scrolls to it`, async (t) => {
    const room = await roomOf('minji', 'Order 1');
    await say(room, 'Your payment has failed');
    const minji = await orderPage(t, room, { phone });
    await minji.row('Your payment has failed').waitFor();
    await minji.staysUnread(1);
    await minji.shot(`embed-12-pixels-${phone}`);
    const { y, height } = await minji.row('Your payment').evaluate((el) => el.getBoundingClientRect().toJSON());
    await minji.scroll('bottom', y);
    await minji.staysUnread(1);
    await minji.shot(`embed-half-${phone}`);
    await minji.scroll('bottom', y + height + 16);
    await minji.hears('unread', 'count', 0);
    await minji.sign.waitFor({ state: 'hidden' });
    assert.deepEqual(minji.problems, []);
  });

test('messages that arrive above the edge stay unread, also when the user writes', async (t) => {
  const room = await roomOf('minji', 'Order 2');
  await say(room, 'Hello');
  const minji = await orderPage(t, room);
  await minji.row('Hello').waitFor();
  await minji.scroll('top', 0);
  await until('it is read', async () => (await unreadIn(room)) === 0);
  await minji.scroll('top', 512 - 104);
  await minji.frame().waitForFunction(() => globalThis.MADANG_HOST.band?.top > 0);
  await say(room, 'Your payment has failed.\nPlease choose\nanother card.');
  await say(room, 'Thank you');
  await minji.staysUnread(2);
  await minji.shot('embed-composer-only');
  await minji.chat.locator('.composer-input').fill('Any news?');
  await minji.page.keyboard.press('Enter');
  await minji.row('Any news?').waitFor();
  await minji.staysUnread(2);
  await minji.scroll('top', 0);
  await minji.hears('unread', 'count', 0);
});

test('a chat with the attribute hidden reads nothing', async (t) => {
  const room = await roomOf('minji', 'Order 5');
  await say(room, 'Hello');
  const minji = await orderPage(t, room);
  await minji.scroll('top', 0);
  await until('it is read', async () => (await unreadIn(room)) === 0);
  await minji.element.evaluate((el) => el.toggleAttribute('hidden'));
  await until('the frame knows', () => minji.frame().evaluate(() => !globalThis.MADANG_HOST.isInSight));
  await say(room, 'Your payment has failed');
  await minji.hears('unread', 'count', 1);
  assert.equal(await unreadIn(room), 1);
  await minji.element.evaluate((el) => el.toggleAttribute('hidden'));
  await minji.hears('unread', 'count', 0);
});

test('a chat that is higher than the screen is read as far as it was scrolled through', async (t) => {
  const room = await roomOf('minji', 'Order 3');
  for (let n = 1; n <= 12; n++) await say(room, `Step ${n}${'\nand on'.repeat(5)}`);
  const minji = await orderPage(t, room, { height: 2_400 });
  const endOf = (n) => minji.row(`Step ${n}`).evaluate((el) => el.getBoundingClientRect().bottom);
  // The second and the third step leave as much of the frame on the screen as the first.
  for (const n of [4, 8, 12]) {
    await minji.scroll('bottom', (await endOf(n)) + 60);
    await minji.hears('unread', 'count', 12 - n);
  }
});

test('a reply in a thread has a sign on the button, and one in the chat that leads to it', async (t) => {
  const room = await roomOf('haru', 'Order 4');
  const haru = createClient(node.url, tokenOf('haru'));
  const { seq } = await haru.post(`rooms/${room}/messages`, { cid: 'question', text: 'Is it in stock?' });
  await say(room, 'Only in green.', { thread: seq });
  for (const attribute of ['', `room="${room}"`]) {
    served['/button'] =
      pageWith(`<script src="${node.url}/embed.js"></script><madang-chat button ${attribute}></madang-chat>
      <script>document.querySelector('madang-chat').token = () => '${tokenOf('haru')}'</script>`);
    const person = await visitor(`${shopUrl}/button`, { phone: true });
    t.after(() => person.context.close());
    await person.page.getByRole('button', { name: 'Chat, 1 unread' }).tap();
    assert.deepEqual(await person.heard('unread'), [{ count: 0, threads: 1 }]);
    const sign = person.chat.getByRole('button', { name: 'New replies in a thread' });
    await sign.waitFor();
    if (!attribute) continue;
    await person.row('Is it in stock?').waitFor();
    await check(person, 'new-replies');
    await sign.tap();
    await person.row('Only in green.').waitFor();
    await person.hears('unread', 'threads', 0);
    await sign.waitFor({ state: 'hidden' });
  }
});
