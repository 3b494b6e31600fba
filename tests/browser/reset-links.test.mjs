// The ways back into an account: links from an admin, and by mail.

import assert from 'node:assert/strict';
import { PHONE, startWithAdmin } from './account-setup.mjs';
import { PASSWORD } from './api.mjs';
import { after, before, describe, test } from './harness.mjs';
import { startMailbox } from './mailbox.mjs';

const NEW = 'walnut ferry canvas';

describe('without mail', () => {
  let site;
  before(async () => {
    site = await startWithAdmin();
  });
  after(() => site?.stop());

  test('“Forgot your password?” says whom to ask, and a password can be shown in clear', async () => {
    const person = await site.open('/', null, PHONE);
    const password = person.page.locator('input[name=password]');
    await password.waitFor();
    await person.check('login');
    await person.press('forgot');
    await person.sees('이 서버의 관리자에게');
    await person.check('forgot');
    assert.equal(await person.dialog().locator('input').count(), 0);
    await person.closeDialogs();
    await person.page.getByRole('tab').nth(1).click();
    await person.press('show-password');
    assert.equal(await password.getAttribute('type'), 'text');
    await person.enter({ password: 'short' });
    assert.equal(await password.getAttribute('type'), 'password');
    await person.leave();
  });

  test('an admin makes a link for a moderator, which works once and leaves no trace in the browser', async () => {
    const old = await site.signUp('sora');
    await site.admin.post('staff/sora', { role: 'moderator' });
    const admin = await site.open('/staff#users/sora', site.admin);
    await admin.page.locator('[data-do=end-session]').waitFor();
    await admin.press('reset-link');
    await admin.dialog().locator('[type=submit]').click();
    const link = new URL(await admin.dialog().locator('input').inputValue());
    await admin.check('staff-reset-link');
    await admin.closeDialogs();
    await admin.page.locator('[data-part=audit]').click();
    await admin.sees('@minji made a password reset link for @sora');
    await admin.leave();

    const sora = await site.open(link.pathname + link.hash, null, PHONE);
    assert.equal(await sora.page.locator('input[name=user][readonly]').inputValue(), 'sora');
    const kept = await sora.page.evaluate(() =>
      JSON.stringify([navigation.entries().map(({ url }) => url), history.state, localStorage, sessionStorage]),
    );
    assert.ok(!kept.includes(link.hash.split('/')[1]), kept);
    await sora.check('reset');
    await sora.applyLanguage('en');
    await sora.sees('Save and log in');
    await sora.enter({ password: 'qwertyuiop' });
    await sora.page.locator('input[name=password][aria-invalid]').waitFor();
    await sora.enter({ password: NEW });
    await sora.isInChat();
    await assert.rejects(old.get('me'), /unauthenticated/);
    await site.logIn('sora', { password: NEW });

    await sora.page.goto(link.href);
    await sora.sees('You need a new link');
    await sora.check('reset-over');
    await sora.press('leave');
    await sora.isInChat();
    await sora.leave();
  });

  test('a link works in a browser whose session has ended', async () => {
    const jun = await site.signUp('jun');
    await jun.post('logout');
    const { link } = await site.admin.post('reset-links', { user: 'jun' });
    const person = await site.open(`/#reset/${link}`, jun);
    await person.page.waitForFunction(() => localStorage.getItem('madang.token') === null);
    await person.sees('Save and log in');
    await person.enter({ password: NEW });
    await person.isInChat();
    await person.leave();
  });
});

describe('with mail', () => {
  let site;
  let mailbox;
  before(async () => {
    mailbox = await startMailbox();
    site = await startWithAdmin(mailbox.settings);
  });
  after(async () => {
    await site?.stop();
    mailbox?.stop();
  });

  test('an admin sends a test mail and reads the reply, and nobody else may', async () => {
    const address = 'test@example.org';
    const admin = await site.open('/staff#settings', site.admin);
    await admin.page.locator('[data-configured=test_mail] input').fill(address);
    await admin.page.keyboard.press('Enter');
    await admin.sees('accepted it: 250 ok');
    await mailbox.next(address, /can send mail/);
    await admin.leave();
    await assert.rejects((await site.signUp('dora')).post('community/test-mail', { address }), /403/);
  });

  test('an address is added and confirmed, gets a reset link, and is removed', async () => {
    const address = 'haru@example.org';
    const linkInMail = async () => /\/#\S+/.exec(await mailbox.next(address, /\/#(reset|confirm-mail)\//))[0];
    const haru = await site.open('/', await site.signUp('haru'));
    await haru.openAccount('security');
    await haru.press('set-mail');
    await haru.enter({ address: 'haru', password: 'not my password' });
    await haru.sees('Enter an address such as');
    await haru.enter({ address });
    await haru.sees('Wrong password.');
    await haru.check('mail-address');
    await haru.enter({ password: PASSWORD });
    await haru.sees(`${address} is not confirmed yet`);
    await haru.leave();

    const phone = await site.open(await linkInMail(), null, PHONE);
    await phone.sees('직접 등록한 경우에만');
    assert.equal(new URL(phone.page.url()).hash, '');
    await phone.check('confirm-mail');
    await phone.page.locator('[type=submit]').click();
    await phone.sees('주소가 확인됐어요');
    await phone.press('leave');
    await phone.press('forgot');
    await phone.dialog().locator('input').waitFor();
    await phone.check('forgot-mail');
    await phone.enter({ address });
    await phone.sees('곧 링크가 도착해요');
    await phone.page.goto(site.node.url + (await linkInMail()));
    await phone.sees('저장하고 로그인');
    await phone.enter({ password: NEW });
    await phone.openAccount('security');
    await phone.sees(`${address} 주소가 확인됐어요`);
    await phone.press('set-mail');
    await phone.enter({ address: 'new@example.org', password: NEW });
    await phone.sees(/new@example.org 주소는 아직.*그때까지는 haru@example.org/);
    await phone.check('security');
    await phone.press('remove-mail');
    await phone.dialog().locator('.danger').click();
    await phone.sees('주소를 등록해 두면');
    await phone.leave();

    await (await site.logIn('haru', { password: NEW })).put('me/mail', { address, password: NEW });
    const laptop = await site.open('/', await site.logIn('haru', { password: NEW }));
    await laptop.openAccount('security');
    await laptop.sees(`${address} is not confirmed yet`);
    await laptop.dialog().locator('summary', { hasText: 'Change password' }).click();
    await laptop.enter({ old_password: NEW, new_password: PASSWORD });
    await laptop.sees(`${address} was removed`);
    await laptop.leave();
  });
});
