// A walk through pictures, files and voice messages that checks each view, and the room that has them.

import assert from 'node:assert/strict';
import { uploaded } from '../api.mjs';
import { checkView } from '../layout-checks.mjs';
import { personAt, until } from '../person.mjs';
import { file, picture, sound } from '../samples.mjs';
import { startTwoPeople } from '../setup.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
export const ROOM = `봄 소풍 ${run}`;
const WAVE = Array.from({ length: 64 }, (_, n) => Math.round(50 + 45 * Math.sin(n / 3) * Math.cos(n / 11)));
let browser;
let url;
let host;
let end;

export async function start() {
  let guest;
  let room;
  const flags = ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream'];
  ({
    browser,
    url,
    host,
    guest,
    rooms: [room],
    end,
  } = await startTwoPeople({ id, titles: [ROOM], flags }));
  const send = async (client, cid, sample, text = '', more = {}) => {
    const stored = await uploaded(client, url, room, sample);
    const content = { type: more.waveform ? 'voice' : stored.type, file: stored.file, ...more };
    await client.post(`rooms/${room}/messages`, { cid, text, content });
  };
  await send(guest, 'a1', picture('1.png', { hue: 0.1 }), '어제 찍은 사진이에요. 날씨가 참 좋았어요!');
  for (let n = 2; n <= 5; n++) await send(guest, `a${n}`, picture(`${n}.png`, { hue: n / 5, height: 300 * n }));
  await send(host, 'b', picture('tall.png', { width: 500, height: 1400, hue: 0.3 }), 'A tall one');
  await send(guest, 'c', file('2026년 봄 소풍 준비물과 장소 안내 최종본 (수정).hwp', 1_500_000));
  await send(host, 'd', sound('voice.wav'), '', { duration_ms: 67_000, waveform: WAVE });
}

export const stop = () => end?.();

/** Opens the page as the user who has made the room. */
export const openPage = (look = {}) => personAt(browser, url, { ...look, token: host.token });

export async function walk(name, look) {
  const person = await openPage(look);
  const { page } = person;
  if (look.phone) await page.setViewportSize({ width: 375, height: 740 });
  const see = (view) => checkView(person, `${name}-${view}`, look);
  await person.openRoom(ROOM);
  await page.locator('.voice').waitFor();
  await see('files-end');
  await page.locator('.album').scrollIntoViewIfNeeded();
  await until('the album is there', () =>
    page.locator('.album img').evaluateAll((all) => all.every((image) => image.naturalWidth > 0)),
  );
  await see('files-album');
  if (look.phone) {
    await page.locator('[data-do=attach]').click();
    await page.locator('dialog [data-do=camera]').waitFor();
    await see('files-sources');
    await person.closeDialogs();
  }
  await page.locator('.composer input[type=file]').setInputFiles([picture('x.png'), file('notes.txt')]);
  await page.locator('.attachment').nth(1).waitFor();
  await see('files-chosen');
  for (let n = 0; n < 2; n++) await page.locator('[data-do=remove-file]').first().click();
  await page.locator('[data-do=record]').click();
  // The clock runs on, and a busy machine may not look during a certain second.
  await page.locator('.recorder-time', { hasNotText: '0:00' }).waitFor();
  await see('recording');
  await page.locator('[data-do=cancel-voice]').click();
  await person.roomAction('room-files');
  await page.locator('.panel .picture').nth(5).waitFor();
  await see('room-pictures');
  await page.locator('.panel [data-tab=file]').click();
  await page.locator('.panel .file-card').waitFor();
  await see('room-files');
  await page.locator('.panel [data-tab=image]').click();
  await page.locator('.panel .picture').nth(2).click();
  await page.locator('.viewer-stage img').first().waitFor();
  await see('viewer');
  assert.deepEqual(person.problems, []);
  await person.context.close();
}
