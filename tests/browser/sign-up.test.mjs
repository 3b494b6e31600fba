// Who may sign up, invitations to do so, and the deletion of an account.

import assert from 'node:assert/strict';
import { createClient, PASSWORD, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { startNode } from './node.mjs';
import { personAt } from './person.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let browser;
let node;

before(async () => {
  browser = await launch();
  node = await startNode({ settings: ['auth.sign_up=open', `safety.admins=${id('minji')}`] });
});

after(async () => {
  await browser?.close();
  await node?.stop();
});

/** What a dialog asks for before the page is connected fails. The list of rooms comes over the connection. */
const connected = ({ page }) =>
  page.locator('.room-item, .no-rooms:not([hidden])').first().waitFor({ state: 'attached' });

/** Starts another node on which people need an invitation. Its admin has an account from before. */
async function invitedNode() {
  const open = await startNode({ settings: [`safety.admins=${id('minji')}`] });
  const host = await signedUp(open.url, id('minji'), '민지');
  const restart = await open.kill({ settings: ['auth.sign_up=invited'] });
  await restart();
  return { invited: open, host };
}

test('where people need an invitation, its link opens the sign-up form, and others are told to ask for one', async () => {
  const { invited, host } = await invitedNode();
  try {
    const minji = await personAt(browser, invited.url, { token: host.token });
    await connected(minji);
    await minji.openAccount('staff');
    await minji.page.locator('[data-do=invitations]').click();
    const dialog = minji.page.locator('dialog').last();
    const people = dialog.locator('input[name=uses_max]');
    for (const typed of ['0', '-3', '0.5', '2e']) {
      await people.fill('');
      await people.pressSequentially(typed);
      await dialog.locator('button[type=submit]').click();
      await dialog.locator('input[name=uses_max][aria-invalid]').waitFor();
    }
    assert.deepEqual((await host.get('sign-up/invitations')).invitations, []);
    await people.fill('1');
    await dialog.locator('button[type=submit]').click();
    await dialog.locator('li[data-link]').waitFor();
    await minji.shot('sign-up-invitations-en');
    const [{ code }] = (await host.get('sign-up/invitations')).invitations;

    const stranger = await personAt(browser, invited.url, { locale: 'ko-KR' });
    await stranger.page.getByRole('tab').nth(1).click();
    await stranger.page.locator('input[name=invitation]').fill('00000000000000000000000000');
    await stranger.page.locator('#auth-form button[type=submit]').click();
    await stranger.page.getByText('새 초대를 요청해 주세요').first().waitFor();
    await stranger.shot('sign-up-without-invitation-ko');

    const haru = await personAt(browser, `${invited.url}/#sign-up/${code}`);
    await haru.page.locator('input[name=display_name]').fill('Haru');
    await haru.page.locator('input[name=user]').fill(id('haru'));
    await haru.page.locator('input[name=password]').fill(PASSWORD);
    await haru.shot('sign-up-invited-en');
    await haru.page.locator('#auth-form button[type=submit]').click();
    await haru.page.locator('.shell').waitFor();
    assert.deepEqual(haru.problems, []);

    const late = await personAt(browser, `${invited.url}/#sign-up/${code}`);
    await late.page.getByText('is used up. Ask for a new one.').waitFor();
  } finally {
    await invited.stop();
  }
});

test('where nobody can sign up, there is only the login', async () => {
  const closed = await startNode({ settings: ['auth.sign_up=closed'] });
  try {
    const haru = await personAt(browser, closed.url);
    await haru.page.getByText('You cannot sign up here.').waitFor();
    assert.equal(await haru.page.getByRole('tab').count(), 0);
    await haru.page.locator('input[name=user]').waitFor();
    await haru.shot('sign-up-closed-en');
  } finally {
    await closed.stop();
  }
});

test('a deleted account is logged out everywhere, and its messages stay as those of a deleted user', async () => {
  const [minji, haru] = [await signedUp(node.url, id('minji'), '민지'), await signedUp(node.url, id('haru'), 'Haru')];
  const { room } = await haru.post('rooms', { kind: 'group', title: `Porch ${run}`, members: [id('minji')] });
  await minji.post(`rooms/${room}/join`);
  await haru.post(`rooms/${room}/messages`, { cid: 'one', text: 'so long' });

  const leaving = await personAt(browser, node.url, { token: haru.token });
  await connected(leaving);
  await leaving.openAccount('privacy');
  await leaving.page.locator('[data-do=delete-account] summary').click();
  await leaving.page.locator('input[name=delete_password]').fill('a wrong one');
  const submit = leaving.page.locator('[data-do=delete-account] button[type=submit]');
  await submit.click();
  await leaving.page.locator('[data-do=delete-account] .problem').getByText('Wrong').waitFor();
  await leaving.shot('delete-account-en');
  await leaving.page.locator('input[name=delete_password]').fill(PASSWORD);
  await submit.click();
  await leaving.page.getByText('Your account has been deleted.').waitFor();
  await assert.rejects(createClient(node.url, haru.token).get('me'), /401/);

  const staying = await personAt(browser, node.url, { token: minji.token, locale: 'ko-KR' });
  await staying.openRoom(`Porch ${run}`);
  await staying.hears('so long');
  await staying.page.locator('.message').getByText('탈퇴한 사용자').first().waitFor();
  await staying.shot('deleted-user-ko');
});

test('the only admin appoints somebody first, and then deletes the account with its messages', async () => {
  const own = await startNode({ settings: ['safety.admins=sora'] });
  try {
    const [sora, jun] = [await signedUp(own.url, 'sora', '소라'), await signedUp(own.url, 'jun', 'Jun')];
    const { room } = await jun.post('rooms', { kind: 'open', title: 'Porch' });
    await sora.post(`rooms/${room}/join`);
    await sora.post(`rooms/${room}/messages`, { cid: 'one', text: 'my address' });
    const staying = await personAt(browser, `${own.url}/#${room}`, { token: jun.token });
    await staying.hears('my address');

    const leaving = await personAt(browser, own.url, { token: sora.token, phone: true, locale: 'ko-KR' });
    const form = leaving.page.locator('[data-do=delete-account]');
    await connected(leaving);
    await leaving.openAccount('privacy');
    await form.locator('summary').click();
    await form.locator('input[value=erase]').check();
    await form.locator('input[name=delete_password]').fill(PASSWORD);
    await form.locator('button[type=submit]').click();
    await form.locator('.problem').getByText('먼저 다른 사람을 관리자로').waitFor();
    await leaving.shot('delete-only-admin-ko');
    await sora.post('staff/jun', { role: 'admin' });
    await form.locator('button[type=submit]').click();
    await leaving.page.getByText('계정이 삭제됐어요.').waitFor();
    await staying.page.locator('.bubble.deleted').waitFor();
  } finally {
    await own.stop();
  }
});
