// The timeline of rooms and threads: where it opens, what it reads, and what it leaves unread.

import assert from 'node:assert/strict';
import { fill, signedUp } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until } from './person.mjs';
import { startTwoPeople } from './setup.mjs';

let scene;
let haru;
let page;
let host;
let guest;
let said = 0;

before(async () => {
  scene = await startTwoPeople({ id: (name) => name, titles: ['Hall'] });
  ({ haru, host, guest } = scene);
  ({ page } = haru);
  await scene.minji.context.close();
  await showLastMessages(haru);
});
after(() => scene?.end());

/** Compact rows, which a list of many rooms has, do not show them. */
const showLastMessages = ({ page }) =>
  page.evaluate(() => localStorage.setItem('madang.roomList', 'roomy')).then(() => page.reload());

const MENTION = { mentions: { users: ['haru'] } };
const say = async (room, text, more) =>
  (await host.post(`rooms/${room}/messages`, { cid: `c${++said}`, text, ...more })).seq;
const my = async (room) => (await guest.get(`rooms/${room}`)).my;
const item = (room) => page.locator(`.room-item[data-room="${room}"]`);
const isRead = (room) => until('all is read', async () => (await my(room)).unread === 0);
const inSight = (locator) =>
  until('it is in sight', () =>
    locator.evaluate((el) => {
      const [view, own] = [el.closest('.scroll'), el].map((each) => each.getBoundingClientRect());
      return own.top >= view.top && own.bottom <= view.bottom + 1;
    }),
  );

/** Waits until the browser has stored the open room, which it does only every few seconds. */
const isRemembered = (room) =>
  until('the room is remembered', () =>
    page.evaluate(async (room) => {
      const done = (request) =>
        new Promise((resolve) => request.addEventListener('success', () => resolve(request.result)));
      const database = await done(indexedDB.open('madang'));
      const state = await done(database.transaction('values').objectStore('values').get('state'));
      database.close();
      return state?.open === room;
    }, room),
  );

/** A new room whose last message the list shows. `prepare(room)` writes what comes before. */
async function roomWith(prepare = () => {}) {
  const { room } = await host.post('rooms', { kind: 'open', title: `Room ${++said}` });
  await guest.post(`rooms/${room}/join`);
  await prepare(room);
  await say(room, 'the last word');
  await item(room).getByText('the last word').waitFor();
  return room;
}

async function open(room) {
  await item(room).click();
  await haru.painted();
}

async function readOnServer(room) {
  await guest.post(`rooms/${room}/read`, { seq: (await guest.get(`rooms/${room}`)).last_seq });
  await item(room).locator('.badge').waitFor({ state: 'detached' });
}

test('a thread opens at its first unread reply, and reads only what was shown', async () => {
  let root;
  const room = await roomWith(async (room) => {
    root = await say(room, 'Who has the ladder?');
    await guest.post(`rooms/${room}/messages`, { cid: 'own', text: 'Not me', thread: root });
    for (let n = 1; n <= 71; n++) await say(room, `reply ${n}.`, { thread: root, ...(n % 70 === 1 && MENTION) });
  });
  await open(room);
  await page.locator('.thread-link').getByText('71 new').click();
  await inSight(page.locator('.thread .divider + .message').filter({ hasText: 'reply 1.' }));
  const { unread, mentions } = await until('the first are read', async () => {
    const [thread] = (await my(room)).threads;
    return thread.unread < 71 && thread;
  });
  assert.ok(unread > 40 && mentions === 1, `${unread} unread, ${mentions} mentions`);
  await haru.shot('thread-first-unread');
  await until('scrolling reads the others', async () => {
    await page.locator('.thread .scroll').evaluate((el) => el.scrollBy(0, 400));
    return (await my(room)).unread === 0;
  });
  await inSight(page.locator('.thread .message').filter({ hasText: 'reply 71.' }));
  await page.locator('[data-do=close-thread]').click();
});

test('a link to the newest reply leaves the earlier ones unread, and offers the first', async () => {
  let last;
  const room = await roomWith(async (room) => {
    const thread = await say(room, 'Who has the saw?');
    await guest.post(`rooms/${room}/messages`, { cid: 'own', text: 'Not me', thread });
    for (let n = 1; n <= 71; n++) last = await say(room, `reply ${n}.`, { thread });
  });
  await page.evaluate((address) => location.assign(address), `#${room}/${last}`);
  await inSight(page.locator('.thread .message').filter({ hasText: 'reply 71.' }));
  await page.locator('.thread [data-do=first-unread]').click();
  await inSight(page.locator('.thread .divider + .message'));
  assert.ok((await my(room)).unread > 30);
  await page.locator('.thread [data-do=jump]').click();
  await isRead(room);
  await page.locator('[data-do=close-thread]').click();
});

for (const view of ['.thread', '.room-column'])
  test(`a link leaves earlier messages unread in ${view}, also if responses are faster than frames`, async (t) => {
    let last;
    const room = await roomWith(async (room) => {
      const place = view === '.thread' ? { thread: await say(room, 'Who has the drill?') } : {};
      await guest.post(`rooms/${room}/messages`, { cid: 'own', text: 'Not me', ...place });
      await Promise.all(
        Array.from({ length: 10 }, async () => {
          for (let n = 0; n < 30; n++) await say(room, 'Nor me', place);
        }),
      );
      last = await say(room, 'I have it', place);
    });
    await page.evaluate(() => {
      window.inNextFrame = requestAnimationFrame;
      window.requestAnimationFrame = (paint) => setTimeout(paint, 500);
    });
    t.after(() => page.evaluate(() => void Object.assign(window, { requestAnimationFrame: window.inNextFrame })));
    await page.evaluate((address) => location.assign(address), `#${room}/${last}`);
    await inSight(page.locator(`${view} .message`).filter({ hasText: 'I have it' }));
    await page.locator(`${view} [data-do=first-unread]`).click();
    await inSight(page.locator(`${view} .divider + .message`));
    const { unread } = await my(room);
    // The count of a thread stops at 100.
    assert.ok(view === '.thread' ? unread >= 100 : unread > 200, `${unread} unread`);
    await open(scene.rooms[0]);
    await readOnServer(room);
  });

test('what is marked as unread stays so after a reload, until the user chooses the room', async () => {
  const room = await roomWith();
  await open(room);
  await isRead(room);
  await item(room).locator('.badge').waitFor({ state: 'detached' });
  await haru.act('the last word', 'markUnread');
  await item(room).locator('.badge').waitFor();
  await isRemembered(room);
  for (const [n, load] of [() => page.reload(), () => page.goto(scene.url)].entries()) {
    await load();
    await say(room, `connected ${n}`);
    await haru.hears(`connected ${n}`);
    const seq = await say(room, `later ${n}`);
    await haru.hears(`later ${n}`);
    await page.mouse.move(700 + n, 300);
    // The page says that it has received a message after it would have read it.
    await until('it is received', async () =>
      (await host.get(`rooms/${room}/receipts`)).receipts.some(
        (each) => each.user === 'haru' && each.received_seq >= seq,
      ),
    );
    assert.equal((await my(room)).unread, 2 * n + 3);
  }
  await open(room);
  await isRead(room);
});

test('an answer to the first unread message leaves unread what was not shown', async () => {
  const room = await roomWith(async (room) => {
    await fill(host, room, 124, (n) => `night ${n}`);
    await say(room, 'and you?', MENTION);
  });
  await open(room);
  await inSight(page.locator('.divider'));
  await haru.say('good morning');
  await inSight(haru.rowOf('good morning'));
  const { unread, mentions } = await my(room);
  assert.ok(unread > 100 && mentions === 1, `${unread} unread, ${mentions} mentions`);
  await page.locator('[data-do=first-unread]').waitFor();
  await checkView(haru, 'unread-above');
  await page.locator('[data-do=read-all]').click();
  await isRead(room);
});

test('a quote shows a message that is not loaded, and follows its changes', async () => {
  let seq;
  const room = await roomWith(async (room) => {
    seq = await say(room, 'Who brings the tea?');
    await fill(host, room, 250, (n) => `chatter ${n}`);
    await say(room, 'I do', { reply: seq });
  });
  await readOnServer(room);
  await open(room);
  const quote = haru.rowOf('I do').locator('.quote');
  await quote.getByText('민지: Who brings the tea?').waitFor();
  assert.equal(await page.locator(`.message[data-seq="${seq}"]`).count(), 0);
  await host.delete(`rooms/${room}/messages/${seq}`);
  await quote.getByText('deleted').waitFor();
});

test('a room opens where the user left it', async () => {
  const room = await roomWith((room) => fill(host, room, 90, (n) => `line ${n}`));
  await readOnServer(room);
  await open(room);
  await haru.hears('the last word');
  // With all of the history loaded, nothing moves afterwards.
  await haru.scrollTo(0);
  await page.getByText('This is the start of the conversation.').waitFor();
  await haru.scrollTo(1_000);
  await page.locator('[data-do=jump]').waitFor();
  await haru.painted();
  const firstInView = () =>
    page.locator('.scroll').evaluate((el) => {
      const { top } = el.getBoundingClientRect();
      const row = [...el.querySelectorAll('.message')].find((each) => each.getBoundingClientRect().top >= top);
      return [row.dataset.seq, Math.round(row.getBoundingClientRect().top)];
    });
  const left = await firstInView();
  await open(scene.rooms[0]);
  await open(room);
  assert.deepEqual(await firstInView(), left);
});

test('a message stays in its place when its thread opens and closes, and when the window changes', async (t) => {
  t.after(() => page.setViewportSize({ width: 1280, height: 800 }));
  const room = await roomWith((room) => fill(host, room, 40, (n) => `tale ${n}. ${'and so it went on '.repeat(20)}`));
  await readOnServer(room);
  await open(room);
  const row = haru.rowOf('tale 22.');
  await row.evaluate((el) => el.scrollIntoView({ block: 'center' }));
  await page.locator('[data-do=jump]').waitFor();
  await row.hover();
  const { y } = await row.boundingBox();
  const changes = {
    'the thread opens': () =>
      row
        .locator('[data-do=quick-thread]')
        .click()
        .then(() => page.locator('.thread').waitFor()),
    'the thread closes': () =>
      page
        .locator('[data-do=close-thread]')
        .click()
        .then(() => page.locator('.thread').waitFor({ state: 'detached' })),
    'it gets narrow': () => page.setViewportSize({ width: 800, height: 800 }),
    'it gets wide': () => page.setViewportSize({ width: 1920, height: 800 }),
  };
  for (const [what, change] of Object.entries(changes)) {
    await change();
    await haru.painted();
    const moved = (await row.boundingBox()).y - y;
    assert.ok(Math.abs(moved) <= 3, `${what}: moved by ${moved} px`);
    const isCut = (el) =>
      el.querySelector('.quick-actions')?.getBoundingClientRect().right > el.getBoundingClientRect().right;
    assert.equal(await page.locator('.room-column').evaluate(isCut), false, what);
  }
});

test('the day stays in sight while scrolling, and leads to a date', async (t) => {
  t.after(haru.closeDialogs);
  const room = await roomWith(async (room) => {
    await say(room, 'the first word');
    await fill(host, room, 200, (n) => `talk ${n}`);
  });
  await readOnServer(room);
  await open(room);
  await inSight(haru.rowOf('the last word'));
  await page.locator('.scroll').evaluate((el) => el.scrollBy(0, -300));
  await page.locator('.top-day', { hasText: /Today|Yesterday/ }).click();
  const goTo = async (date) => {
    await page.locator('dialog input').fill(date);
    await page.getByRole('button', { name: 'Go', exact: true }).click();
  };
  await goTo('2999-01-01');
  await page.getByText('There are no messages on or after this date.').waitFor();
  await goTo('2020-01-01');
  await inSight(haru.rowOf('the first word'));
});

test('a wide screen has one column, which code fills, and a phone has room for the title', async (t) => {
  t.after(() => page.setViewportSize({ width: 1280, height: 800 }));
  const room = await roomWith((room) => say(room, `\`\`\`\n${'wide '.repeat(60)}\n\`\`\``));
  await host.patch(`rooms/${room}`, { title: 'engineering' });
  await open(room);
  await page.setViewportSize({ width: 1920, height: 1080 });
  const [code, column] = [await page.locator('.code').boundingBox(), await page.locator('.messages').boundingBox()];
  assert.ok(column.width < 1_000 && code.width > 0.8 * column.width, `${code.width} of ${column.width} px`);
  await page.setViewportSize({ width: 375, height: 740 });
  const title = page.locator('.room-title').getByText('engineering');
  assert.equal(await title.evaluate((el) => el.scrollWidth - el.clientWidth), 0);
});

test('the flat layout shows twelve messages with their names, all on one side', async () => {
  const room = await roomWith(async (room) => {
    for (let n = 0; n < 12; n++)
      await (n % 2 ? guest : host).post(`rooms/${room}/messages`, { cid: `f${n}`, text: `turn ${n}.` });
  });
  await readOnServer(room);
  await open(room);
  const choose = async (name) => {
    await haru.openAccount('settings');
    await page.locator('.layout-switch').getByRole('button', { name }).click();
    await haru.closeDialogs();
  };
  await choose('Flat');
  await page.reload();
  for (const text of ['the last word', 'turn 1.']) await inSight(haru.rowOf(text));
  await haru.rowOf('turn 1.').locator('.sender', { hasText: 'Haru' }).waitFor();
  const lefts = await page.locator('.bubble').evaluateAll((all) => all.map((el) => el.getBoundingClientRect().left));
  assert.equal(new Set(lefts).size, 1);
  await checkView(haru, 'flat');
  await choose('Default');
  await page.locator('.message.own').first().waitFor();
});

test('joins in a row are one line', async () => {
  const room = await roomWith(async (room) => {
    for (let n = 1; n <= 14; n++) await (await signedUp(scene.url, `new${n}`, `New ${n}`)).post(`rooms/${room}/join`);
  });
  await open(room);
  await page.locator('.room-event').getByText('Haru, New 1, New 2 and 12 more joined').waitFor();
  assert.equal(await page.locator('.room-event').filter({ hasText: 'joined' }).count(), 1);
  await haru.shot('joins');
});

test('a key and an arriving message touch no row that is out of sight', async () => {
  const room = await roomWith((room) => fill(host, room, 420, (n) => `row ${n}`));
  await readOnServer(room);
  await open(room);
  // In one step: a scroll after the window has filled would load the room's start, whose first events are no messages.
  await until('the window is full', () =>
    page.locator('.scroll').evaluate((scroll) => {
      const isFull = scroll.querySelectorAll('.message').length >= 400;
      if (!isFull) scroll.scrollTop = 0;
      return isFull;
    }),
  );
  await page.locator('[data-do=jump]').click();
  await inSight(haru.rowOf('the last word'));
  const laidOut = () =>
    page.locator('.message').evaluateAll((rows) => rows.filter((row) => !row.closest('.rows.far')).length);
  await until('the browser lays out only the rows near the view', async () => (await laidOut()) <= 50);
  // Each row that the page makes or compares is asked for its day.
  await page.evaluate(() => {
    const count = (owner, name, what) => {
      const original = owner[name];
      owner[name] = function (...values) {
        window.work[what]++;
        return original.apply(this, values);
      };
    };
    window.work = { rows: 0, measured: 0 };
    count(Date.prototype, 'getDate', 'rows');
    count(Element.prototype, 'getBoundingClientRect', 'measured');
  });
  await page.locator('.composer-input').pressSequentially('abc');
  await say(room, 'one more');
  await haru.hears('one more');
  await isRead(room);
  const { rows, measured } = await page.evaluate(() => window.work);
  assert.ok(rows > 0 && rows < 400 && measured < 50, `${rows} rows made, ${measured} measured`);
  await page.locator('.composer-input').fill('');
});

test('without a connection a room says why it is empty, and what is read there stays read', async (t) => {
  const [known, unknown] = [await roomWith(), await roomWith()];
  await page.goto('about:blank');
  const person = await personAt(scene.browser, scene.url, { token: guest.token });
  t.after(() => person.context.close());
  await showLastMessages(person);
  const enter = (room) => person.page.locator(`.room-item[data-room="${room}"]`).click().then(person.painted);
  await enter(known);
  await isRead(known);
  await enter(scene.rooms[0]);
  await say(known, 'before the tunnel');
  await person.page.locator('.room-item').getByText('before the tunnel').waitFor();
  await person.context.setOffline(true);
  await person.page.locator('.connection-status[data-state=waiting]').waitFor();
  await enter(unknown);
  await person.page.locator('.history-note').getByText('No connection').waitFor();
  await enter(known);
  await person.hears('before the tunnel');
  await enter(unknown);
  assert.equal((await my(known)).unread, 1);
  await person.context.setOffline(false);
  await person.hears('the last word');
  await isRead(known);
});

test('the page logged no error', () => assert.deepEqual(haru.problems, []));
