// The manual as a site, opened from its files in a browser: its links, its width, and what its search finds.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { launch } from '../../browser/chromium.mjs';
import { after, before, test } from '../../browser/harness.mjs';
import { needs } from '../../browser/skip.mjs';
import { ROOT } from '../programs.mjs';

/** A newcomer's words, and the pages that answer them. */
const QUESTIONS = {
  'rate limit': /docs\/(operating|madang\.toml)\.html/,
  'restore a backup': /operating\/backup/,
  'React Native': /guides\/phones/,
  docker: /operating\/install/,
  'helm chart': /operating\/kubernetes/,
  'add a node': /operating\/cluster/,
  'https certificate': /operating\/tls/,
  nginx: /operating\/tls/,
  'prometheus metrics': /operating\/monitoring/,
  'migrate from Slack': /operating\/import/,
  'OIDC login': /single-sign-on/,
  'forgot password': /operating\/accounts/,
  'end-to-end encryption': /guides\/secret-rooms/,
  'disk full': /operating\/disks/,
  'delete old messages': /operating\/retention/,
  'S3 storage': /operating\/files/,
  'write a bot': /bots-and-webhooks|python\/README/,
  'chat widget': /docs\/embed/,
  reconnect: /docs\/protocol/,
  'stress test': /docs\/loadtest/,
  'delete my message': /guides\/chat-page/,
  'mute notifications': /guides\/chat-page/,
  'send a picture': /guides\/chat-page/,
  'block someone': /guides\/chat-page/,
  'http.connections_max': /madang\.toml/,
};

const folder = mkdtempSync(join(tmpdir(), 'madang-site-'));
const site = join(folder, 'site');

before(() => {
  const built = spawnSync(process.execPath, [join(ROOT, 'deploy/manual-site.mjs'), site], { encoding: 'utf8' });
  needs(!built.stderr.includes('mdBook is missing'), 'mdBook (deploy/setup.sh test-release)');
  assert.equal(built.status, 0, built.stderr);
  assert.doesNotMatch(built.stderr, /WARN/);
});
after(() => rmSync(folder, { recursive: true }));

const htmlFiles = () => readdirSync(site, { recursive: true }).filter((file) => /(?<!404)\.html$/.test(file));

test('each link of the site leads to a page or a picture, and to its anchor', () => {
  const pages = new Map(htmlFiles().map((file) => [file, readFileSync(join(site, file), 'utf8')]));
  assert.ok(pages.has('sdk/python/README.html'));
  const dead = [];
  for (const [file, html] of pages) {
    for (const [, path, anchor] of html.matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^":#]*)(?:#([^"]*))?"/g)) {
      const target = path ? join(dirname(file), path) : file;
      const isThere = anchor ? pages.get(target)?.includes(`id="${anchor}"`) : existsSync(join(site, target));
      if (!isThere || !/\.(html|png|svg)$/.test(target)) dead.push(`${file}: ${path}#${anchor ?? ''}`);
    }
  }
  assert.deepEqual(dead, []);
});

test('each setting has its place on the page of the settings', () => {
  const page = readFileSync(join(site, 'docs/madang.toml.html'), 'utf8');
  const names = readFileSync(join(ROOT, 'docs/madang.toml'), 'utf8').match(/(?<=^(# )?)\w+\.\w+(?= = )/gm);
  assert.ok(names.includes('http.listen') && names.includes('limits.sends_per_second'));
  const lacking = names.filter((name) => !page.includes(`<h4 id="${name.replace('.', '')}"`));
  assert.deepEqual(lacking, []);
});

for (const [screen, width] of Object.entries({ desktop: 1280, phone: 390 })) {
  test(`on a ${screen}, no table or command is wider than its page`, async (t) => {
    const browser = await launch();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    const wide = [];
    for (const file of htmlFiles().filter((file) => readFileSync(join(site, file), 'utf8').includes('<table>'))) {
      await page.goto(`file://${join(site, file)}`);
      const isWide = (parts) => parts.some((part) => part.scrollWidth > part.clientWidth + 1);
      if (await page.$$eval('.table-wrapper, pre > code', isWide)) wide.push(file);
    }
    assert.deepEqual(wide, []);
  });

  test(`on a ${screen}, the search has the right page among its first three results`, async (t) => {
    const browser = await launch();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    const shots = process.env.MADANG_SCREENSHOTS;
    await page.goto(`file://${site}/index.html`);
    await page.waitForURL(/README/);
    if (shots) await page.screenshot({ path: join(shots, `manual-${screen}.png`) });
    await page.click('#mdbook-search-toggle');
    await page.waitForFunction(() => window.search.index);
    const missed = [];
    for (const [question, answer] of Object.entries(QUESTIONS)) {
      await page.fill('#mdbook-searchbar', question);
      await page.keyboard.press('End');
      await page.locator('#mdbook-searchresults-header', { hasText: `'${question}'` }).waitFor();
      const found = await page.$$eval('#mdbook-searchresults a', (links) =>
        links.slice(0, 3).map((link) => link.pathname),
      );
      if (!found.some((path) => answer.test(path))) missed.push(`${question}: ${found.join(' ').replaceAll(site, '')}`);
    }
    if (shots) await page.screenshot({ path: join(shots, `manual-search-${screen}.png`) });
    t.diagnostic(`missed: ${missed.join('; ') || 'none'}`);
    assert.ok(missed.length <= 2, missed.join('\n'));
  });
}
