// The cluster page: its layout, and a real cluster of three nodes of which two are killed.

import assert from 'node:assert/strict';
import { launch } from './chromium.mjs';
import { moving, noQuorum, well } from './cluster-reports.mjs';
import { after, before, test } from './harness.mjs';
import { browser, node, shown, start, stop, tilesFit, walk } from './layouts/cluster.mjs';
import { EVERYDAY_LOOKS } from './layouts/looks.mjs';
import { folderWithSpace, startNodes } from './node.mjs';
import { personAt, until } from './person.mjs';

before(start);
after(stop);

for (const [name, look] of EVERYDAY_LOOKS) test(`the cluster page fits: ${name}`, () => walk(name, look));

test('the page follows the cluster and changes its language', async () => {
  let report = well();
  const person = await shown(() => report, {});
  await person.page.getByText('All is well.').waitFor();
  await person.page.getByText('Any one node may fail. Any one zone may fail. Last backup: 1 h 30 min ago.').waitFor();
  report = { ...well(), warnings: ['the disk of node 1 is nearly full'] };
  await person.page.getByText('the disk of node 1 is nearly full').waitFor();
  assert.equal(await person.page.getByText('All is well.').count(), 0);
  report = moving();
  for (const text of [...report.ailments, ...report.warnings, '300 of 102,400 MiB free', '1,200 to copy']) {
    await person.page.getByText(text.replaceAll('`', '')).waitFor();
  }
  await person.page.getByText('node 4 is 1,834 entries behind').waitFor();
  assert.equal(await person.page.locator('[data-node="3"]').getAttribute('data-condition'), 'away');
  await person.applyLanguage('ko');
  await person.page.getByText('멈추면 안 되는 노드: 1, 2.').waitFor();
  report = noQuorum();
  assert.equal(
    await until(
      'no leader anywhere',
      async () => (await person.page.locator('.group-tile[data-condition=leaderless]').count()) === 17,
    ),
    true,
  );
  await person.context.close();
});

test('a node that does not answer is reported, and its last answer stays visible', async () => {
  const person = await shown(well, {});
  // The newer route comes first. Without any, the node itself would answer.
  await person.page.route('**/v1/cluster', (route) => route.abort());
  await person.page.getByText('This node is not responding.').waitFor();
  assert.equal(await person.page.locator('.node-card').count(), 3);
  await person.context.close();
});

test('under another host name the page asks for the secret', async (t) => {
  const stranger = await launch(['--host-resolver-rules=MAP yard.example 127.0.0.1']);
  t.after(() => stranger.close());
  const person = await personAt(stranger, `http://yard.example:${new URL(node.url).port}/cluster`, {});
  const secret = person.page.locator('input[name=secret]');
  await secret.waitFor();
  await tilesFit(person);
  await person.shot('desktop-cluster-closed');
  await secret.fill('wrong');
  await person.page.getByRole('button', { name: 'Open' }).click();
  await person.page.getByText('Wrong secret.').waitFor();
  await secret.fill('open-sesame');
  await person.page.getByRole('button', { name: 'Open' }).click();
  await person.page.getByText('All is well.').waitFor();
  // META and 8 shards.
  assert.equal(await person.page.locator('.group-tile').count(), 9);
});

test('the page of a cluster shows the nodes that were killed', async () => {
  const nodes = await startNodes(3, { parent: await folderWithSpace() });
  try {
    const person = await personAt(browser, `${nodes.urls[0]}/cluster`, {});
    // A node that does not know the others yet reports that it is healthy on its own.
    await person.page.locator('.node-card[data-condition=up]').nth(2).waitFor({ timeout: 60_000 });
    await person.page.getByText('All is well.').waitFor({ timeout: 60_000 });
    await person.page.getByText('Any one node may fail.').waitFor();
    await person.page.getByText('MiB free').nth(2).waitFor();
    await person.shot('desktop-cluster-three');
    await nodes.kill(2);
    const dead = person.page.locator('.node-card[data-condition=away]');
    // A node that answers late is away too, until the next report.
    await until('one node is away', async () => (await dead.count()) === 1);
    await until(
      'the others lead everything',
      async () => (await person.page.locator('.group-tile[data-condition=leaderless]').count()) === 0,
      30_000,
    );
    await person.shot('desktop-cluster-two');
    await nodes.kill(1);
    await until(
      'nobody leads',
      async () => (await person.page.locator('.group-tile[data-condition=leaderless]').count()) > 0,
      30_000,
    );
    await person.shot('desktop-cluster-one');
    await person.context.close();
  } finally {
    await nodes.stop();
  }
});
