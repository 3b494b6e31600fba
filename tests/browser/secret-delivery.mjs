// The story of messages that somebody cannot decrypt at first, on the node of secret-losses.test.mjs.

import assert from 'node:assert/strict';
import { createClient, PASSWORD } from './api.mjs';
import { checkView } from './layout-checks.mjs';
import { personAt, until, untilDevice } from './person.mjs';
import { startOver, stored } from './secret-history.mjs';

const TITLE = 'Picnic';
const PLACE = '37.57N 126.97E';

/** A JPEG of 40 by 20 pixels that its Exif data turn upright. */
async function photo({ page }) {
  const address = await page.evaluate(() =>
    Object.assign(document.createElement('canvas'), { width: 40, height: 20 }).toDataURL('image/jpeg'),
  );
  const exif = `Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0${PLACE}`;
  const head = Buffer.from(`\xff\xd8\xff\xe1\0${String.fromCharCode(exif.length + 2)}${exif}`, 'latin1');
  return {
    name: 'lake.jpg',
    mimeType: 'image/jpeg',
    buffer: Buffer.concat([head, Buffer.from(address.split(',')[1], 'base64').subarray(2)]),
  };
}

async function sendFile({ page }, file) {
  await page.locator('.composer input[type=file]').setInputFiles(file);
  await page.locator('.attachment').waitFor();
  await page.locator('[data-do=send]').click();
}

export async function deliveryStory(t, { browser, url, id }) {
  const [ann, bob] = await Promise.all([personAt(browser, url, { phone: true }), personAt(browser, url)]);
  t.after(() => Promise.all([ann.context.close(), bob.context.close()]));
  await Promise.all([ann.signUp(id('ann'), 'Ann'), bob.signUp(id('bob'), 'Bob')]);
  await Promise.all([ann, bob].map(untilDevice));
  const apiOf = async (name) =>
    createClient(url, (await createClient(url).post('login', { user: id(name), password: PASSWORD })).token);
  const { room } = await (await apiOf('ann')).post('rooms', {
    kind: 'group',
    title: TITLE,
    secret: true,
    members: [id('bob')],
  });
  await ann.openRoom(TITLE);

  await t.test(
    'what is written to invited people waits for them, and a photo arrives without its location',
    async () => {
      await ann.page.locator('.secret-note').getByText('Invited: Bob.').waitFor();
      await ann.say('we meet at nine');
      await sendFile(ann, await photo(ann));
      await ann.page.locator('.message:has(.picture)').getByText('Waiting for Bob').waitFor();
      await bob.page.evaluate(() => {
        const create = URL.createObjectURL;
        URL.createObjectURL = (blob) => create(Object.assign(window, { blob }).blob);
      });
      await bob.openRoom(TITLE);
      await bob.page.locator('[data-do=accept]').click();
      await bob.hears('we meet at nine');
      await bob.page.waitForFunction(() => document.querySelector('.picture img')?.naturalHeight === 40);
      assert.ok(!(await bob.page.evaluate(() => window.blob.text())).includes(PLACE));
      await ann.page.locator('.awaited').waitFor({ state: 'detached' });
      await sendFile(ann, {
        name: 'lake.heic',
        mimeType: 'image/heic',
        buffer: Buffer.from(`\0\0\0\x18ftypheic${PLACE}`),
      });
      await ann.page.getByText('may show where it was taken').waitFor();
      await ann.page.locator('[data-do=discard]').click();
    },
  );

  /** Bob's browser is closed while Ann writes, and its session ends. Resolves with the last message. */
  async function missing(texts, query = '') {
    await bob.page.goto('about:blank');
    for (const text of texts) {
      await ann.say(text);
      await ann.hears(text);
    }
    const api = await apiOf('bob');
    const { last } = await api.get(`rooms/${room}`);
    const { session } = (await api.get('me/sessions')).sessions.find(({ secret_key }) => secret_key);
    await api.delete(`me/sessions/${session}${query}`);
    await ann.rowOf(texts.at(-1)).getByText('May not have reached Bob.').waitFor();
    return last;
  }

  await t.test('what was written to a browser is read there after its session has ended', async () => {
    await bob.say('fine');
    await ann.hears('fine');
    await missing(['bring a blanket']);
    await bob.page.goto(url);
    await bob.logIn(id('bob'));
    await bob.openRoom(TITLE);
    await bob.hears('bring a blanket');
    await ann.rowOf('blanket').getByText('Read by Bob').waitFor();
    assert.equal(await ann.page.locator('.undelivered').count(), 0);
  });

  await t.test('what no device has decrypted is not read, and its sender sends it again', async () => {
    const texts = ['will you bring tea?', 'and cups?', 'and a cake?'];
    const last = await missing(texts, '?wipe=true');
    const marks = [];
    bob.page.on('websocket', (socket) =>
      socket.on(
        'framesent',
        ({ payload }) => /mark_read/.test(payload) && marks.push(Number(/"seq":(\d+)/.exec(payload)[1])),
      ),
    );
    await bob.page.goto(url);
    await until('it is wiped', async () => !/privateKey/.test(await stored(bob, 'madang.secret')));
    await bob.logIn(id('bob'));
    await bob.openRoom(TITLE);
    await until('Bob has looked', () => marks.length > 0);
    assert.ok(Math.max(...marks) < last.seq);
    await startOver(bob);
    await ann.page.locator('[data-do=review]').click();
    await ann.page.locator('[data-do=accept-change]').click();
    await ann.page.locator('dialog').waitFor({ state: 'detached' });
    await checkView(ann, 'secret-undelivered', { phone: true });
    await ann.rowOf('tea').locator('[data-do=resend]').click();
    await bob.hears('will you bring tea?');
    await bob.page.locator('[data-do=to-resent]').waitFor();
    await ann.page.getByRole('button', { name: 'Send all 2 again' }).click();
    for (const text of texts) await bob.hears(text);
    await ann.rowOf('cake').getByText('Read by Bob').waitFor();
  });
}
