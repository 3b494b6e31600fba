// A browser profile that the page of 0.4.0 has written, with its service worker, opens with today's page.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { signedUp } from '../api.mjs';
import { launch, launchProfile } from '../chromium.mjs';
import { test } from '../harness.mjs';
import { lineTo } from '../line.mjs';
import { startNode } from '../node.mjs';
import { personAt, until, untilDevice } from '../person.mjs';
import { stored } from '../secret-history.mjs';
import { needs } from '../skip.mjs';

const RELEASE = '8dde897d';
const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const BUNDLE = 'node/web/dist';
const MIME = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

/** The line serves the bundled page of this checkout. */
async function serve(line, root) {
  line.answers.clear();
  for (const file of await readdir(path.join(root, BUNDLE), { recursive: true })) {
    if (path.extname(file) === '') continue;
    const type = MIME[path.extname(file)] ?? 'application/octet-stream';
    const headers = { 'content-type': `${type}; charset=utf-8`, 'cache-control': 'no-cache' };
    const body = await readFile(path.join(root, BUNDLE, file));
    line.answers.set(`/${file.replace('index.html', '')}`, () => ({ status: 200, headers, body }));
  }
}

test('a profile of 0.4.0 keeps its history, keys, comparison and outbox, and nobody is warned', async (t) => {
  const archive = spawnSync('git', ['archive', RELEASE, BUNDLE], { cwd: ROOT, maxBuffer: Infinity });
  needs(archive.status === 0, `release ${RELEASE} in this copy of the repository: git fetch --unshallow gets it`);
  const ends = [];
  t.after(async () => {
    for (const end of ends.reverse()) await end();
  });
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-profile-'));
  ends.push(() => rm(folder, { recursive: true }));
  execFileSync('tar', ['-x', '-C', folder], { input: archive.stdout });
  const node = await startNode();
  ends.push(node.stop);
  const [line, oldLine, browser] = [await lineTo(node.url), await lineTo(node.url), await launch()];
  ends.push(line.cut, oldLine.cut, () => browser.close());
  for (const each of [line, oldLine]) await serve(each, folder);

  const [own, friend] = [await signedUp(node.url, 'ann', 'Ann'), await signedUp(node.url, 'bob', 'Bob')];
  const { room } = await own.post('rooms', { kind: 'direct', with: 'bob', secret: true });
  async function openProfile() {
    const context = await launchProfile(path.join(folder, 'profile'));
    ends.push(() => context.close());
    return personAt({ newContext: () => context }, `${line.url}/#${room}`);
  }
  const keys = async () => (await own.get(`rooms/${room}/secret`)).devices;
  const bob = await personAt(browser, `${oldLine.url}/#${room}`, { token: friend.token });
  const old = await openProfile();
  await old.logIn('ann');
  await old.page.locator('.composer').waitFor();
  await Promise.all([old, bob].map(untilDevice));
  await bob.say('before');
  await old.hears('before');
  await old.page.locator('[data-do=safety]').click();
  await old.page.locator('[data-do=matches]').click();
  await old.page.locator('.compared').waitFor();
  await old.closeDialogs();
  await old.page.waitForFunction(() => navigator.serviceWorker.controller);
  const before = await keys();
  // Only today's page gets to send it.
  await line.cut();
  await old.say('unsent');
  await until('it is stored', async () => /"secretOutbox".*"text":"unsent"/.test(await stored(old, 'madang')));
  await old.context.close();
  await bob.say('meanwhile');
  await bob.hears('meanwhile');

  await serve(line, ROOT);
  const ann = await openProfile();
  const script = () => ann.page.evaluate(() => JSON.stringify(document.querySelector('script').dataset));
  const oldScript = await script();
  await ann.page.goto('about:blank');
  await line.mend();
  const asset = await ann.context.newPage();
  await asset.goto(`${line.url}/icon.svg`);
  await asset.evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));
  await until('the new worker is installed', () =>
    asset.evaluate(async () => !(await navigator.serviceWorker.ready).installing),
  );
  await asset.close();
  await until('it has taken over', () =>
    ann.context
      .serviceWorkers()
      .at(-1)
      .evaluate(() => self.serviceWorker.state === 'activated'),
  );
  await ann.page.goto(`${line.url}/#${room}`);
  assert.notEqual(await script(), oldScript);

  for (const person of [ann, bob]) {
    for (const text of ['before', 'meanwhile', 'unsent']) await person.hears(text);
    assert.equal(await person.page.locator('.secret-note.changed').count(), 0);
  }
  await ann.page.locator('[data-do=safety].is-compared').waitFor();
  assert.deepEqual(await keys(), before);
});
