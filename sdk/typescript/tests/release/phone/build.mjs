// Installs the packages of a folder with the SDK as its users get it, and bundles the app.

import { execFile } from 'node:child_process';
import { cp, readFile, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const FOLDER = fileURLToPath(new URL('.', import.meta.url));
const SDK = path.join(FOLDER, '../../..');
/** For each system on which Hermes 0.12 runs. */
export const HERMES = { 'linux x64': 'linux64-bin', 'darwin x64': 'osx-bin', 'darwin arm64': 'osx-bin' }[
  `${process.platform} ${process.arch}`
];

export const run = (cwd, program, ...words) =>
  promisify(execFile)(program, words, { cwd }).catch(({ stdout, stderr }) => {
    throw new Error(`${program} ${words.join(' ')}\n${stdout}${stderr}`);
  });

export async function install(folder) {
  const changedAt = (name) =>
    stat(path.join(folder, name)).then(
      ({ mtimeMs }) => mtimeMs,
      () => 0,
    );
  if ((await changedAt('node_modules/.package-lock.json')) < (await changedAt('package-lock.json')))
    await run(folder, 'npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund');
  // A link would bring the SDK's own copy of React.
  const installed = path.join(folder, 'node_modules/madang');
  await rm(installed, { recursive: true, force: true });
  for (const name of ['package.json', 'dist'])
    await cp(path.join(SDK, name), path.join(installed, name), { recursive: true });
}

/** Resolves with `{ hermes, bundle }`: the path of the engine, and the code. */
export async function buildApp() {
  await install(FOLDER);
  const out = path.join(FOLDER, 'node_modules/.cache/app.js');
  const flags = ['--config', 'metro.config.cjs', '--platform', 'android', '--dev', 'false', '--minify', 'false'];
  await run(FOLDER, 'node_modules/.bin/metro', 'build', 'app.cjs', '--out', out, ...flags);
  const hermes = path.join(FOLDER, 'node_modules/hermes-engine-cli', HERMES, 'hermes');
  return { hermes, bundle: await readFile(out, 'utf8') };
}
