// The second factor: setting it up, codes at the login and with a reset link, and a server that demands it.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { appCode, PHONE, startWithAdmin, withFactor } from './account-setup.mjs';
import { PASSWORD } from './api.mjs';
import { after, before, test } from './harness.mjs';

let site;
before(async () => {
  site = await startWithAdmin();
});
after(() => site?.stop());

const shownSecret = (person) => person.page.locator('.wrapped-secret').inputValue();
async function shownCodes({ page }) {
  await page.locator('.recovery-codes').waitFor();
  return page.locator('.recovery-codes li').allTextContents();
}

/** Reads the modules of the QR code from the drawing. */
const drawnQr = ({ page }, size) =>
  page.locator('.qr path').evaluate((path, length) => {
    const row = (_, y) => Array.from({ length }, (_, x) => Number(path.isPointInFill({ x: x + 0.5, y: y + 0.5 })));
    return Array.from({ length }, row).map((modules) => modules.join(''));
  }, size);

test('a user sets it up, saves the recovery codes, renews them and turns it off', async () => {
  const password = PASSWORD;
  const haru = await site.open('/', await site.signUp('haru'));
  await haru.openAccount('security');
  await haru.press('second-factor');
  await haru.enter({ password: 'not my password' });
  await haru.sees('Wrong password.');
  await haru.enter({ password });
  const secret = await shownSecret(haru);
  await haru.check('factor-app');
  const size = haru.page.viewportSize();
  await haru.page.setViewportSize({ width: 360, height: 740 });
  const fits = (el) => el.scrollWidth <= el.clientWidth && el.scrollHeight <= el.clientHeight;
  assert.ok(await haru.page.locator('.wrapped-secret').evaluate(fits), 'the whole key is in view');
  await haru.page.setViewportSize(size);
  await haru.enter({ code: appCode(secret, 20) });
  await haru.sees('This code is wrong');
  await haru.enter({ code: appCode(secret).replace(/^.../, '$& ') });
  const codes = await shownCodes(haru);
  await haru.check('factor-codes');
  const [file] = await Promise.all([haru.page.waitForEvent('download'), haru.press('save-codes')]);
  assert.deepEqual((await readFile(await file.path(), 'utf8')).trim().split('\n'), codes);
  await haru.press('codes-kept');
  await haru.sees('You have 10 recovery codes left');
  await assert.rejects(site.logIn('haru'), /code_required/);

  await haru.press('second-factor');
  await haru.check('factor-renew');
  await haru.enter({ password, code: codes[0] });
  const renewed = await shownCodes(haru);
  await haru.press('codes-kept');
  await haru.press('end-factor');
  await haru.enter({ password, code: codes[1] });
  await haru.sees('This code is wrong');
  await haru.enter({ code: renewed[0] });
  await haru.sees('Off. With it');
  await site.logIn('haru');
  await haru.leave();
});

test('the chat page, the staff page and a reset link ask for a code', async () => {
  const { secret, codes } = await withFactor(await site.signUp('jun'));
  const chat = await site.open('/', null, PHONE);
  await chat.logIn('jun');
  await chat.page.locator('input[name=code]:focus').waitFor();
  await chat.check('login-code');
  await chat.enter({ code: appCode(secret, 1) });
  await chat.isInChat();
  await chat.leave();

  const staff = await site.open('/staff');
  await staff.logIn('jun');
  await staff.enter({ code: codes[0] });
  await staff.sees('Only staff can use this page.');
  await staff.leave();

  const { link } = await site.admin.post('reset-links', { user: 'jun' });
  const reset = await site.open(`/#reset/${link}`);
  await reset.sees('Save and log in');
  await reset.enter({ password: 'a new password' });
  await reset.sees('Enter the code.');
  await reset.enter({ code: codes[0] });
  await reset.sees('This code is wrong');
  await reset.check('reset-code');
  await reset.enter({ code: codes[1] });
  await reset.isInChat();
  await reset.leave();
});

test('who has tried too many codes learns how long to wait, and an admin removes the factor', async () => {
  const { secret } = await withFactor(await site.signUp('yuna'));
  const code = appCode(secret, 20);
  const yuna = await site.open('/');
  await yuna.logIn('yuna');
  await yuna.page.locator('input[name=code]:focus').waitFor();
  for (let n = 0; n < 5; n++) await assert.rejects(site.logIn('yuna', { code }), /wrong_code/);
  await yuna.enter({ code });
  await yuna.sees('Too many attempts. Try again in');
  await yuna.leave();

  const admin = await site.open('/staff#users/yuna', site.admin);
  await admin.press('remove-factor');
  await admin.check('staff-remove-factor');
  await admin.dialog().locator('.danger').click();
  await admin.page.locator('.facts').getByText('Off', { exact: true }).waitFor();
  await site.logIn('yuna');
  await admin.leave();
});

test('where it is demanded, both pages lead through the set-up and then go on', async () => {
  await site.signUp('sora');
  const admin = await site.open('/staff#settings', site.admin);
  const row = admin.page.locator('[data-configured=second_factor]');
  await row.locator('select').selectOption('everybody');
  await row.locator('button').click();
  await admin.sees('Set it up for your own account first');
  await withFactor(site.admin);
  const moderator = await site.signUp('dain');
  await site.admin.post('staff/dain', { role: 'moderator' });
  await row.locator('button').click();
  await admin.dialog().locator('.danger').click();
  await admin.page.locator('dialog').waitFor({ state: 'detached' });
  await admin.page.reload();
  assert.equal(await row.locator('select').inputValue(), 'everybody');
  await admin.leave();

  const dain = await site.open('/staff#users/sora', moderator);
  await dain.sees('This server requires two-factor');
  await dain.enter({ password: PASSWORD });
  await dain.enter({ code: appCode(await shownSecret(dain)) });
  await dain.press('codes-kept');
  await dain.page.locator('.facts').waitFor();
  await dain.leave();

  const sora = await site.open('/', null, PHONE);
  await sora.logIn('sora');
  await sora.sees('설정하면 계속할 수 있어요');
  await sora.check('factor-demanded');
  await sora.press('log-out');
  await sora.page.locator('input[name=user]').waitFor();
  await sora.logIn('sora');
  await sora.sees('설정하면 계속할 수 있어요');
  const begun = sora.page.waitForResponse((response) => response.request().postData()?.includes('password'));
  await sora.enter({ password: PASSWORD });
  const { qr, uri } = await (await begun).json();
  assert.deepEqual(await drawnQr(sora, qr.length), qr);
  assert.equal(await sora.page.locator('.step a').getAttribute('href'), uri);
  await sora.check('factor-demanded-app');
  await sora.enter({ code: appCode(await shownSecret(sora)) });
  await shownCodes(sora);
  await sora.check('factor-demanded-codes');
  await sora.press('codes-kept');
  await sora.openAccount('security');
  await sora.sees('이 서버에서는 필수라서');
  await sora.leave();
});
