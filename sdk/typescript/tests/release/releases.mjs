// The files of earlier releases, from git.

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { needs } from '../../../../tests/browser/skip.mjs';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const PYTHON = path.join(process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'), 'madang/python');
const LISTED = readFileSync(path.join(ROOT, 'tests/src/release.rs'), 'utf8').matchAll(
  /pub const (\w+): &str = "(\w+)"/g,
);

/** The commit of each release, by its name in tests/src/release.rs, oldest first. */
export const RELEASES = Object.fromEntries(Array.from(LISTED, ([, name, commit]) => [name, commit]));

const folders = new Map();

/** A folder with the files of a commit, today's packages, and its SDK built. It ends with the process. */
export function checkout(commit) {
  if (folders.has(commit)) return folders.get(commit);
  const archive = spawnSync('git', ['archive', commit], { cwd: ROOT, maxBuffer: Infinity });
  needs(archive.status === 0, `release ${commit} in this copy of the repository: git fetch --unshallow gets it`);
  const folder = mkdtempSync(path.join(tmpdir(), 'madang-release-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  execFileSync('tar', ['-x', '-C', folder], { input: archive.stdout });
  for (const part of ['sdk/typescript', 'tests/browser', 'tests/generated']) {
    if (existsSync(path.join(folder, part)))
      symlinkSync(path.join(ROOT, part, 'node_modules'), path.join(folder, part, 'node_modules'));
  }
  // Today's Python tools, under each name by which a release looks for them.
  mkdirSync(path.join(folder, 'cache/madang'), { recursive: true });
  for (const name of ['python', 'openapi-python-client']) symlinkSync(PYTHON, path.join(folder, 'cache/madang', name));
  const build = path.join(folder, 'sdk/typescript/scripts/build.mjs');
  if (existsSync(build)) execFileSync(process.execPath, [build], { encoding: 'utf8' });
  folders.set(commit, folder);
  return folder;
}

export const importFrom = (commit, file) => import(pathToFileURL(path.join(checkout(commit), file)).href);

export const releasedSdk = (commit) => importFrom(commit, 'sdk/typescript/dist/esm/index.js');
