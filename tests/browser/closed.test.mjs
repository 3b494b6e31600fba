// A server that is closed for a product: the page offers only what the user may do.

import assert from 'node:assert/strict';
import { after, before, test } from './harness.mjs';
import { checkView } from './layout-checks.mjs';
import { OWN_NODE } from './node.mjs';
import { personAt } from './person.mjs';
import { openForBoth, startTwoPeople } from './setup.mjs';
import { needs } from './skip.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
const TITLE = `Order ${run}`;
let scene;

before(async () => {
  scene = await startTwoPeople({ id, titles: [TITLE] });
  needs(scene.node.canRestart, OWN_NODE);
  for (const { context } of [scene.minji, scene.haru]) await context.close();
});
after(() => scene?.end());

/**
 * Closes the server, and goes through Haru's page. Resolves with the controls that it offers.
 * @param {string} name Of the screenshot.
 * @param {string[]} settings
 * @returns {Promise<string[]>}
 */
async function offered(name, settings) {
  const start = await scene.node.kill({ settings: ['product.closed=true', ...settings] });
  await start();
  const haru = await personAt(scene.browser, scene.url, { locale: 'en-US', token: scene.guest.token });
  const { page } = haru;
  const found = [];
  const look = async (...names) => {
    for (const each of names) if ((await page.locator(`[data-do=${each}]:visible`).count()) > 0) found.push(each);
  };
  try {
    await openForBoth([haru], TITLE);
    await haru.openMembers();
    await page.locator(`.members li[data-user="${id('minji')}"]`).waitFor();
    await look('browse', 'directory', 'new-room', 'leave', 'invite');
    await page.locator('[data-do=room-title]').click();
    await look('invite');
    await haru.closeDialogs();
    await checkView(haru, name);
    await page.locator('[data-do=account]').click();
    await page.locator('dialog .own-profile').waitFor();
    if (await page.locator('dialog [name=display_name]').isVisible()) found.push('rename');
    await page.locator('dialog [data-tab=security]').click();
    if ((await page.locator('dialog [data-do=create-bot]').count()) > 0) found.push('create-bot');
    return found;
  } finally {
    await haru.context.close();
  }
}

test('a customer is not offered to find or invite people, make rooms or bots, leave, or take another name', async () => {
  assert.deepEqual(await offered('closed-en', []), []);
});

test('what the product allows is offered', async () => {
  const allowed = 'product.users_may=create_rooms,rename,leave_rooms';
  assert.deepEqual(await offered('closed-allowed-en', [allowed]), ['new-room', 'leave', 'rename']);
});

test('who may find people is offered to invite them, beside the members and behind the title', async () => {
  const allowed = 'product.users_may=find_people';
  assert.deepEqual(await offered('closed-finds-en', [allowed]), ['browse', 'directory', 'invite', 'invite']);
});

test('what the product takes away is not offered', async () => {
  const taken = 'delete_account,set_picture,set_status,edit_messages,delete_messages,upload_files';
  const start = await scene.node.kill({ settings: ['product.closed=true', `product.users_may_not=${taken}`] });
  await start();
  const haru = await personAt(scene.browser, scene.url, { token: scene.guest.token });
  const showsOnly = async (shown, hidden) => {
    await haru.page.locator(shown).waitFor();
    assert.equal(await haru.page.locator(`:is(${hidden}):visible`).count(), 0, hidden);
  };
  await openForBoth([haru], TITLE);
  await haru.say('I will pay 500');
  await haru.openActions('I will pay 500');
  await showsOnly('dialog [data-do=reply]', '[data-do=edit], [data-do=delete], [data-do=attach], [data-do=record]');
  await haru.closeDialogs();
  await haru.openAccount();
  await showsOnly('[name=invisible]', '.own-picture, [name=status_text]');
  await haru.page.locator('[data-tab=privacy]').click();
  await showsOnly('[data-tab=privacy][aria-selected=true]', '[data-do=delete-account]');
});
