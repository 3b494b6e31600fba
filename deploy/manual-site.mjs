// @ts-check
// Builds the manual with mdBook into a new folder: node deploy/manual-site.mjs FOLDER
//
// The pages and the files to which they link keep their paths, so each link works in the repository and in the site.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const ROOT = dirname(import.meta.dirname);
const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'madang');
const LINK = /(?<=\]\(|src=")[\w./-]+(?=[#)"])/g;
const env = { ...process.env, PATH: `${process.env.PATH}:${CACHE}/mdbook/bin` };

/** @param {string} path */
const read = (path) => readFileSync(join(ROOT, path), 'utf8');

/**
 * The paths, from the root, to which a page links outside its code.
 * @param {string} page
 */
function linksOf(page) {
  const prose = read(page).replace(/```[\s\S]*?```|`.*?`/g, '');
  return (prose.match(LINK) ?? []).map((link) => join(dirname(page), link));
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exit(1);
}

const folder = process.argv[2];
// mdBook empties the folder.
if (!folder || existsSync(folder)) fail('name a folder that does not exist yet: node deploy/manual-site.mjs FOLDER');
if (spawnSync('mdbook', ['--version'], { env }).error) fail('mdBook is missing: run `cargo install mdbook`');

const work = mkdtempSync(join(tmpdir(), 'madang-manual-'));
try {
  const pages = linksOf('docs/SUMMARY.md');
  for (const path of new Set([...pages, ...pages.flatMap(linksOf)]))
    cpSync(join(ROOT, path), join(work, 'src', path), { recursive: true });
  const summary = read('docs/SUMMARY.md').replace(LINK, (link) => join('docs', link));
  writeFileSync(join(work, 'src/SUMMARY.md'), summary);
  cpSync(join(ROOT, 'book.toml'), join(work, 'book.toml'));
  execFileSync('mdbook', ['build', work, '--dest-dir', resolve(folder)], { env, stdio: 'inherit' });
  // mdBook puts a copy of the first page there, whose links are relative to another folder.
  writeFileSync(
    join(folder, 'index.html'),
    '<!doctype html><title>madang</title><meta http-equiv="refresh" content="0; url=docs/README.html">\n',
  );
} finally {
  rmSync(work, { recursive: true });
}
