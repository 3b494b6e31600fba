// Pictures and files: chosen, pasted and dropped, sent with a caption, shown, opened and found again.

import assert from 'node:assert/strict';
import { uploaded } from './api.mjs';
import { after, before, test } from './harness.mjs';
import { focused, until } from './person.mjs';
import { drawing, file, picture } from './samples.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const ROOM = `Album ${run}`;
let url;
let host;
let guest;
let roomId;
let minji;
let haru;
let end;

before(async () => {
  ({
    url,
    host,
    guest,
    rooms: [roomId],
    minji,
    haru,
    end,
  } = await startTwoPeople({
    id,
    titles: [ROOM],
    locales: ['ko-KR', 'en-US'],
    settings: ['files.file_bytes_max=2000000'],
  }));
  await openForBoth([minji, haru], ROOM);
});

after(() => end?.());

const input = ({ page }) => page.locator('.room-column .composer-input');
const chosen = ({ page }) => page.locator('.room-column .attachment');
const choose = ({ page }, files) => page.locator('.room-column .composer input[type=file]').setInputFiles(files);
/** A picture that the browser has drawn. */
const seen = (locator) => until('the picture is there', () => locator.evaluate((el) => el.complete && el.naturalWidth));

/** The names of the files in the browser's database. */
const storedFiles = ({ page }) =>
  page.evaluate(async () => {
    const result = (request) =>
      new Promise((done) => {
        request.onsuccess = () => done(request.result);
      });
    const database = await result(indexedDB.open('madang.files'));
    const records = await result(database.transaction('files').objectStore('files').getAll());
    database.close();
    return records.map(({ blob }) => blob.name);
  });

/** The message that the user has gone to stays marked however slow this machine is. */
const keepMarks = ({ page }) =>
  page.evaluate(() => {
    const { setTimeout: later } = window;
    window.setTimeout = (run, delay_ms, ...rest) => (delay_ms === 2_500 ? 0 : later(run, delay_ms, ...rest));
  });

/** Gives files or text to the page, as a paste or as a drop on an element. */
const give = ({ page }, type, selector, { files = [], texts = {} }) =>
  page.evaluate(
    ([event, where, all, words]) => {
      const data = new DataTransfer();
      for (const { name, mimeType, text } of all) data.items.add(new File([text], name, { type: mimeType }));
      for (const [kind, text] of Object.entries(words)) data.setData(kind, text);
      const more = { bubbles: true, cancelable: true };
      const given =
        event === 'paste'
          ? new ClipboardEvent(event, { ...more, clipboardData: data })
          : new DragEvent(event, { ...more, dataTransfer: data });
      document.querySelector(where).dispatchEvent(given);
      return given.defaultPrevented;
    },
    [type, selector, files.map(({ name, mimeType, buffer }) => ({ name, mimeType, text: String(buffer) })), texts],
  );

test('several pictures and a caption arrive as an album', async () => {
  await choose(minji, [
    picture('마당.png', { hue: 0.1 }),
    picture('b.png', { width: 600, height: 900, hue: 0.35 }),
    picture('c.png', { hue: 0.6 }),
    file('계획.hwp'),
  ]);
  await chosen(minji).nth(3).waitFor();
  await minji.shot('files-chosen');
  await chosen(minji).nth(1).locator('[data-do=remove-file]').click();
  await minji.say('어제 마당이에요');
  await until('no file waits', async () => (await chosen(minji).count()) === 0);
  const album = haru.page.locator('.album').last();
  await album.getByText('어제 마당이에요').waitFor();
  await until('two pictures', async () => (await album.locator('.tile').count()) === 2);
  await seen(album.locator('img').first());
  assert.equal(await album.locator('img').first().getAttribute('alt'), '어제 마당이에요');
  await haru.page.locator('.file-card').getByText('계획.hwp').waitFor();
  await minji.page.locator('.album .tile[data-status=logged]').nth(1).waitFor();
  await haru.shot('files-album');
});

test('a picture has its size before it is loaded', async () => {
  await haru.page.route(/size=small/, () => {});
  await choose(minji, [picture('wide.png', { width: 1600, height: 800, hue: 0.8 })]);
  await chosen(minji).waitFor();
  await minji.say('넓은 하늘');
  const shown = haru.rowOf('넓은 하늘').locator('.picture');
  const { width, height } = await shown.boundingBox();
  assert.deepEqual([Math.round(width), Math.round(height)], [320, 160]);
  await haru.page.unroute(/size=small/);
});

test('a pasted picture waits above the composer, and pasted text stays text', async () => {
  const shot = file('image.png', 50, 'image/png');
  await input(haru).focus();
  await give(haru, 'paste', '.composer-input', {
    files: [shot],
    texts: { 'text/plain': 'a table', 'text/rtf': '{\\rtf1}', 'text/html': '<b>a table</b>' },
  });
  assert.equal(await chosen(haru).count(), 0);
  await give(haru, 'paste', 'body', { files: [shot], texts: { 'text/html': '<img src="x">' } });
  await chosen(haru).locator('[data-do=remove-file]').click();
  await chosen(haru).waitFor({ state: 'detached' });
});

test('a dropped file goes to the message, and nowhere else', async () => {
  const files = [file('notes.txt', 50, 'text/plain')];
  assert.equal(await give(haru, 'dragover', '.timeline', { files }), true);
  await haru.page.locator('.drop-zone:visible').waitFor();
  await haru.shot('files-drop');
  assert.equal(await give(haru, 'drop', '.timeline', { files }), true);
  await chosen(haru).getByText('notes.txt').waitFor();
  await haru.page.locator('.drop-zone').waitFor({ state: 'hidden' });
  for (const type of ['dragover', 'drop']) assert.equal(await give(haru, type, '.sidebar', { files }), true);
  assert.equal(await chosen(haru).count(), 1);
  await input(haru).press('Enter');
  await minji.page.locator('.file-card').getByText('notes.txt').waitFor();
});

test('chosen files outlive a reload', async () => {
  await choose(haru, [picture('later.png', { hue: 0.9 })]);
  await chosen(haru).waitFor();
  await until('it is stored', async () => (await storedFiles(haru)).includes('later.png'));
  await haru.page.reload();
  await seen(chosen(haru).locator('img'));
  await haru.say('after the reload');
  await seen(minji.rowOf('after the reload').locator('img'));
});

test('a file that is too large is refused before it is sent', async () => {
  await choose(haru, [file('film.mp4', 2_100_000)]);
  await haru.page.locator('.toast').getByText('film.mp4').waitFor();
  assert.equal(await chosen(haru).count(), 0);
});

test('a picture opens large, the keys lead on, and the focus returns', async () => {
  const tile = haru.page.locator('.album .tile').first();
  await tile.locator('.picture').click();
  const viewer = haru.page.locator('dialog.viewer');
  await viewer.getByText('어제 마당이에요').waitFor();
  await seen(viewer.locator('img').last());
  await haru.shot('viewer');
  await haru.page.keyboard.press('ArrowRight');
  await until(
    'the caption of the next one',
    async () => (await viewer.locator('.viewer-caption').textContent()) === '',
  );
  for (let n = 0; n < 8; n++) {
    await haru.page.keyboard.press('Tab');
    assert.ok(
      await haru.page.evaluate(
        () => document.activeElement.closest('.viewer') !== null || document.activeElement === document.body,
      ),
    );
  }
  const box = await viewer.locator('.viewer-stage').boundingBox();
  await haru.page.mouse.dblclick(box.x + box.width / 2, box.y + box.height / 2);
  await viewer.locator('.viewer-stage.zoomed').waitFor();
  const download = haru.page.waitForEvent('download');
  await viewer.locator('[data-do=download]').click();
  await download;
  await haru.page.keyboard.press('Escape');
  await viewer.waitFor({ state: 'detached' });
  assert.ok(await focused(haru, '.picture'));
});

test('the pictures and files of a room are listed, and lead to their message', async () => {
  const { page } = haru;
  await haru.roomAction('room-files');
  const panel = page.locator('.panel');
  await seen(panel.locator('.picture img').first());
  await haru.shot('room-pictures');
  await page.keyboard.press('Escape');
  await haru.roomAction('room-files');
  await panel.locator('[data-tab=file]').click();
  await keepMarks(haru);
  await panel.locator('li').filter({ hasText: '계획.hwp' }).locator('[data-do=to-message]').click();
  await page.locator('.message.marked').getByText('계획.hwp').waitFor();
  await haru.closePanel();
});

/** Sends a file without a page, and resolves with the seq of its message. */
async function posted(room, cid, sample) {
  const { type, file } = await uploaded(host, url, room, sample);
  return (await host.post(`rooms/${room}/messages`, { cid, text: cid, content: { type, file } })).seq;
}

test('a long drawing has a ground, and is zoomed until its own pixels are seen', async () => {
  const { page } = haru;
  await posted(roomId, 'strip', drawing('strip.png', { width: 300, height: 12_000 }));
  const ground = (image) =>
    until('a ground', () => image.evaluate((el) => getComputedStyle(el).backgroundImage !== 'none'));
  // The test before has gone to an old message, and pictures load when they come into view.
  await haru.rowOf('strip').scrollIntoViewIfNeeded();
  await ground(haru.rowOf('strip').locator('.picture img'));
  await haru.shot('drawing');
  await haru.rowOf('strip').locator('.picture').click();
  const image = page.locator('.viewer-stage img').last();
  await ground(image);
  assert.ok((await image.boundingBox()).width < 30, 'only the picture has the ground');
  await page.locator('.viewer-stage').dblclick();
  await until('its own size', async () => Math.abs((await image.boundingBox()).height - 12_000) < 30);
  await until('its own pixels', () => image.evaluate((el) => el.naturalHeight === 12_000));
  await haru.shot('viewer-zoomed');
  await page.keyboard.press('Escape');
});

test('open dialogs and panels lose what is deleted, and all of a room that is left', async () => {
  const { page } = haru;
  const seqs = [];
  for (const cid of ['first', 'second', 'third']) seqs.push(await posted(roomId, cid, picture('a.png')));
  const remove = (seq) => host.delete(`rooms/${roomId}/messages/${seq}`);
  await until(
    'they are indexed',
    async () => (await host.get(`search?room=${roomId}&has=image`)).found[0].event.seq === seqs[2],
  );
  await haru.roomAction('room-files');
  const tile = (seq) => page.locator(`.room-files li[data-seq="${seq}"]`);
  await tile(seqs[1]).locator('.picture').click();
  const viewer = page.locator('dialog.viewer');
  await viewer.locator('[data-do=next]:enabled').waitFor();
  await remove(seqs[2]);
  await viewer.locator('[data-do=next]:disabled').waitFor({ state: 'attached' });
  await remove(seqs[1]);
  await viewer.waitFor({ state: 'detached' });
  assert.deepEqual(await Promise.all(seqs.map((seq) => tile(seq).count())), [1, 0, 0]);
  await haru.closePanel();

  await haru.act('first', 'forward');
  await page.locator('dialog .search').waitFor();
  await remove(seqs[0]);
  await page.locator('dialog').waitFor({ state: 'detached' });

  await haru.roomAction('room-files');
  await page.locator('.room-files .picture').first().waitFor();
  await guest.post(`rooms/${roomId}/leave`);
  await page.locator('.panel').waitFor({ state: 'detached' });
  await host.post(`rooms/${roomId}/invite`, { user: id('haru') });
  await guest.post(`rooms/${roomId}/join`);
  await haru.openRoom(ROOM);
  await haru.roomAction('room-files');
  await page.locator('.room-files .picture').first().waitFor();
  await haru.closePanel();
});

test('a film that may say where it was taken is sent only if its sender still wants that', async () => {
  const film = (name) => ({ name, mimeType: 'video/x-msvideo', buffer: Buffer.from('RIFF\x24\0\0\0AVI LIST') });
  for (const [person, name, warning, answer] of [
    [minji, 'home.avi', '촬영 위치', 'discard'],
    [haru, 'park.avi', 'where it was taken', 'retry'],
  ]) {
    await choose(person, [film(name)]);
    await chosen(person).waitFor();
    await input(person).press('Enter');
    const note = person.page.locator('.failed-note').filter({ hasText: warning });
    await note.waitFor();
    await person.shot(`location-${answer}`);
    await note.locator(`[data-do=${answer}]`).click();
  }
  await minji.page.locator('.file-card').getByText('park.avi').waitFor();
  assert.equal(await haru.page.getByText('home.avi').count(), 0);
});

test('scrolling back through pictures keeps the place', async () => {
  const { room } = await host.post('rooms', { kind: 'open', title: `Gallery ${run}` });
  for (let n = 0; n < 260; n++) {
    const sample = n % 4 > 0 && n % 60 < 30 ? picture(`${n}.png`, { width: 90, height: 60 + n, hue: n / 260 }) : null;
    const content = sample && { type: 'image', file: (await uploaded(host, url, room, sample)).file };
    const text = sample ? '' : `word ${n}`;
    await host.post(`rooms/${room}/messages`, { cid: `p${n}`, text, ...(content && { content }) });
  }
  await minji.openRoom(`Gallery ${run}`);
  await minji.hears('word 256');
  await until('the first message is in sight', async () => {
    const { moved, still } = await minji.scrollUpAndWatch();
    assert.ok(still && moved <= 2, `the row in sight moved by ${moved} px`);
    return minji.page.locator('.message').getByText('word 0', { exact: true }).isVisible();
  });
});

test('neither page logged an error', () => {
  assert.deepEqual([minji.problems, haru.problems], [[], []]);
});
