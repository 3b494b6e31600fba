// While a shard cannot be read, the page works with the other rooms and says what is missing. It recovers by itself.

import assert from 'node:assert/strict';
import { createClient, signedUp } from './api.mjs';
import { launch } from './chromium.mjs';
import { test } from './harness.mjs';
import { startNodes } from './node.mjs';
import { personAt, until } from './person.mjs';
import { shardOfRoom, shardOfUser } from './shards.mjs';

const SHARDS = 6;
/** The page waits up to 31 s between two reads. */
const RECOVERY = { timeout: 60_000 };

/** Three nodes with one replica of each shard. `isLost(shard)`: it is on the node `victim`, which is not the first. */
async function clusterFor(t) {
  const nodes = await startNodes(3, { settings: ['raft.replication=1', `raft.shards=${SHARDS}`] });
  let browser;
  t.after(async () => {
    await browser?.close();
    await nodes.stop();
  });
  browser = await launch();
  await nodes.isWhole();
  const reports = await Promise.all(nodes.urls.map(async (url) => (await fetch(`${url}/v1/cluster`)).json()));
  const leaders = reports[0].groups.slice(1).map(({ leader }) => leader);
  const victim = reports.findLastIndex(({ node }) => leaders.includes(node));
  assert.ok(victim > 0 && new Set(leaders).size > 1, `the shards are spread: ${leaders}`);
  return { nodes, browser, victim, isLost: (shard) => leaders[shard] === reports[victim].node };
}

test('the other rooms work while a shard is lost, and its rooms come back without a reload', async (t) => {
  const { nodes, browser, victim, isLost } = await clusterFor(t);
  const [url] = nodes.urls;
  async function user(name, lost) {
    let n = 0;
    while (isLost(shardOfUser(`${name.toLowerCase()}${n}`, SHARDS)) !== lost) n++;
    const id = `${name.toLowerCase()}${n}`;
    return { id, ...(await signedUp(url, id, name)) };
  }
  const [minji, haru, jun] = await Promise.all([user('Minji', false), user('Haru', false), user('Jun', true)]);
  async function room(title, lost, members) {
    for (;;) {
      const { room: id } = await minji.post('rooms', { kind: 'open', title });
      if (isLost(shardOfRoom(id, SHARDS)) !== lost) {
        await minji.delete(`rooms/${id}`);
        continue;
      }
      for (const member of members) await member.post(`rooms/${id}/join`);
      await minji.post(`rooms/${id}/messages`, { cid: 'a', text: `welcome to the ${title}` });
      return id;
    }
  }
  await room('Yard', false, [jun]);
  await room('Attic', true, [haru]);

  const known = await personAt(browser, url, { token: minji.token });
  await known.openRoom('Yard');
  await known.openMembers();
  await known.page.locator('.members').getByText('Jun', { exact: true }).waitFor();
  const restart = await nodes.kill(victim);

  // A page that knows the room keeps it, and what is written there.
  const listNote = ({ page }) => page.locator('.sidebar .partial-note');
  const roomNote = known.page.locator('.room-column > .partial-note');
  await known.openRoom('Attic');
  await roomNote.getByText('This room can’t be reached').waitFor(RECOVERY);
  await listNote(known).getByText('Some rooms can’t be reached').waitFor(RECOVERY);
  await known.openRoom('Yard');
  await roomNote.waitFor({ state: 'hidden' });
  await known.say('the yard is open');
  await known.hears('the yard is open');
  await known.openMembers();
  await known.page.locator('.people .partial-note').waitFor();
  assert.equal(await known.page.locator('.members').getByText('Jun', { exact: true }).count(), 1);
  await known.shot('lost-shard');

  // A page that starts now, of a user whose only room is lost.
  const fresh = await personAt(browser, url, { token: haru.token, locale: 'ko-KR' });
  await listNote(fresh).getByText('일부 대화방에 연결할 수 없거나').waitFor(RECOVERY);
  assert.equal(await fresh.page.locator('.first-steps:visible, .no-rooms:visible, .room-item').count(), 0);
  await fresh.page.locator('[data-do=browse]').click();
  const openNote = fresh.page.locator('dialog .partial-note');
  const reload = openNote.locator('[data-do=reload]');
  await reload.click();
  assert.deepEqual(await fresh.page.locator('.open-rooms strong').allTextContents(), ['Yard']);
  await fresh.page.locator('dialog input[type=search]').fill('Attic');
  assert.equal(await fresh.page.locator('dialog .hint:visible').count(), 0, 'it does not say that there is none');
  await known.page.locator('[data-do=threads]').click();
  await known.page.locator('.panel .partial-note').waitFor();
  assert.equal(await known.page.locator('.panel .hint:visible').count(), 0, 'it does not say that there is none');
  await known.closePanel();
  await known.openRoom('Attic');
  await known.say('written meanwhile');
  await known.page.locator('.message').getByText('written meanwhile').waitFor();
  assert.deepEqual([await openNote.isVisible(), await reload.isVisible()], [true, true], 'a press finds no more');

  await restart();
  // The note is also hidden without a connection, and the node ends one that has begun without all rooms.
  const recovered = 'body:has(.connection-status[data-state=online]) .sidebar .partial-note[hidden]';
  for (const { page } of [known, fresh]) await page.locator(recovered).waitFor({ state: 'attached', ...RECOVERY });
  await roomNote.waitFor({ state: 'hidden' });
  await known.hears('welcome to the Attic');
  await known.rowOf('written meanwhile').waitFor(RECOVERY);
  // This list reads all shards. They come back one by one, and for each node at another moment.
  for (const node of nodes.urls)
    await until('all shards are back', () =>
      createClient(node, haru.token)
        .get('open-rooms')
        .then(
          ({ partial }) => !partial,
          () => false,
        ),
    );
  // The list reads itself again, soon if somebody is using the page.
  await fresh.page.locator('dialog input[type=search]').press('End');
  await fresh.page.locator('.open-rooms').getByText('Attic').waitFor(RECOVERY);
  assert.deepEqual([await openNote.isVisible(), await reload.isVisible()], [false, false]);
  await fresh.closeDialogs();
  await fresh.openRoom('Attic');
  await fresh.hears('written meanwhile');
  assert.deepEqual([...known.problems, ...fresh.problems], []);
});
