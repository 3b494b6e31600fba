// A walk through the states of the cluster page that checks each view. The node's reports are made up.

import assert from 'node:assert/strict';
import { launch } from '../chromium.mjs';
import { busy, moving, noQuorum, well } from '../cluster-reports.mjs';
import { accessible, fits, readable } from '../layout-checks.mjs';
import { folderWithSpace, startNode } from '../node.mjs';
import { personAt } from '../person.mjs';

export let node;
export let browser;

export async function start() {
  node = await startNode({ settings: ['peer.secret=open-sesame'], parent: await folderWithSpace() });
  browser = await launch();
}

export async function stop() {
  await browser?.close();
  await node?.stop();
}

/** Opens the page with `report()` as the node's answer. */
export async function shown(report, look) {
  const person = await personAt(browser, node.url, look);
  await person.page.route('**/v1/cluster', (route) => route.fulfill({ json: report() }));
  await person.page.route('**/v1/cluster/rooms?*', (route) => route.fulfill({ json: busy() }));
  await person.page.goto(`${node.url}/cluster`);
  await person.page.locator('.node-card').first().waitFor();
  return person;
}

/** The page fits, and in the tiles no mark covers a name. */
export async function tilesFit(person) {
  await fits(person);
  const covered = await person.page.evaluate(() =>
    [...document.querySelectorAll('.group-tile')]
      .filter((tile) => {
        const [name, marks] = [tile.querySelector('.group-name'), tile.querySelector('.marks')].map((el) =>
          el.getBoundingClientRect(),
        );
        return name.bottom > marks.top && marks.bottom > name.top && name.right > marks.left;
      })
      .map((tile) => tile.dataset.group),
  );
  assert.deepEqual(covered, [], 'marks stand on names');
}

export async function walk(name, look) {
  let report = well;
  const person = await shown(() => report(), look);
  for (const [state, next] of Object.entries({ well, moving, noQuorum })) {
    report = next;
    await person.page.reload();
    await person.page.locator('.node-card').first().waitFor();
    await tilesFit(person);
    for (const colorScheme of ['light', 'dark']) {
      await person.page.emulateMedia({ colorScheme });
      await readable(person);
      await accessible(person);
      await person.shot(`${name}-cluster-${state}-${colorScheme}`);
    }
  }
  assert.deepEqual(person.problems, []);
  await person.context.close();
}
