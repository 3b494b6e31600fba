// Writes dist: the package as ES modules and as CommonJS, each with types of its own kind.

import { spawnSync } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { correctedMls, mlsLicences } from './mls-plugin.mjs';

const FOLDER = fileURLToPath(new URL('..', import.meta.url));
const TSC = fileURLToPath(new URL('../node_modules/.bin/tsc', import.meta.url));
const COMMONJS = ['--module', 'commonjs', '--moduleResolution', 'bundler', '--verbatimModuleSyntax', 'false'];

function compile(...flags) {
  const { status } = spawnSync(TSC, ['-p', FOLDER, ...flags], { stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

/** Users of the package get ts-mls inside this module, corrected, and install nothing else. */
async function bundleMls(format) {
  await build({
    absWorkingDir: FOLDER,
    entryPoints: ['src/secret/mls.ts'],
    outfile: `dist/${format}/secret/mls.js`,
    bundle: true,
    format,
    target: 'es2022',
    plugins: [correctedMls],
    banner: { js: await mlsLicences() },
    logLevel: 'warning',
  });
}

await rm(`${FOLDER}dist`, { recursive: true, force: true });
compile();
compile(...COMMONJS, '--outDir', `${FOLDER}dist/cjs`);
await Promise.all(['esm', 'cjs'].map(bundleMls));
// The files end in .js, which means ES modules in the rest of the package.
await writeFile(`${FOLDER}dist/cjs/package.json`, '{ "type": "commonjs" }\n');
