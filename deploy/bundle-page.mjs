// Writes node/web/dist, the page as users get it: few files, named by their content, which browsers keep for good.
// Before that it writes node/web/js/sdk.js, the part of the SDK that the page uses, for the sources of both, and
// node/web/js/sdk-secret.js, the SDK's secret rooms, which the page loads on demand, and node/web/js/preact.js.
//
//   node deploy/bundle-page.mjs            write it (`make page`)
//   node deploy/bundle-page.mjs --check    fail if it is not what the sources give (`make lint`)

import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { correctedMls, mlsLicences } from '../sdk/typescript/scripts/mls-plugin.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SOURCES = path.join(ROOT, 'node/web');
const DIST = path.join(SOURCES, 'dist');
const SDK = path.join(ROOT, 'sdk/typescript/src');
/** Where sdk.js leaves its errors for sdk-secret.js. An import would split the page's first file in two. */
const SHARED_ERRORS = "globalThis[Symbol.for('madang.errors')]";
const SDK_EXPORTS = `export { applyToMessage, applyToRoom, BaseClient, countNotRead, lastInRoom, LiveTexts, MadangError, withOwnVote } from './index.js';
export { READS } from './api.js';
export { post, request } from './connection/http.js';
export { reconnectDelayMs } from './connection/reconnect.js';
export { Reread } from './connection/reread.js';
export { mergeRoom, statusOf, withStaleOf } from './rooms/room-list.js';
export { roomReadSeq, UnreadCounter, withCounts } from './rooms/unread.js';
export { newId } from './new-id.js';
import * as errors from './errors.js';
${SHARED_ERRORS} = errors;`;
const SECRET_EXPORTS = "export * from './secret.js';";
const PREACT = path.join(ROOT, 'tests/browser/node_modules/preact');
const PREACT_EXPORTS = `export { Fragment, h, render } from 'preact';
export { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';`;
/** Files in this folder have their content's hash in the name. The node and the worker rely on that. */
const KEPT = 'page';
/** These keep their name, because others know it. */
const COPIED = ['icon.svg', 'icon-192.png', 'icon-512.png', 'icon-maskable.png', 'manifest.webmanifest'];

const { build } = createRequire(path.join(ROOT, 'tests/browser/package.json'))('esbuild');
const OPTIONS = {
  absWorkingDir: SOURCES,
  bundle: true,
  write: false,
  minify: true,
  charset: 'utf8',
  target: ['es2022', 'safari16.4'],
  // The emoji data carries its licence.
  legalComments: 'inline',
  logLevel: 'warning',
};

const hashOf = (bytes) => createHash('sha256').update(bytes).digest('hex').slice(0, 10);
const read = (name) => readFile(path.join(SOURCES, name));

/** Both modules of the SDK must have the same `MadangError`. */
const sharedErrors = {
  name: 'shared-errors',
  setup(plugin) {
    const contents = `module.exports = ${SHARED_ERRORS};`;
    plugin.onResolve({ filter: /errors\.js$/ }, ({ resolveDir, path: name }) =>
      path.resolve(resolveDir, name) === path.join(SDK, 'errors.js')
        ? { path: 'errors', namespace: 'shared' }
        : undefined,
    );
    plugin.onLoad({ filter: /./, namespace: 'shared' }, () => ({ contents }));
  },
};

/** A part of the SDK as one module. It is written in TypeScript, which browsers do not run. */
async function sdk(contents, options = {}) {
  const { outputFiles } = await build({
    ...OPTIONS,
    stdin: { contents, resolveDir: SDK, loader: 'ts' },
    // Names stay, so that the page can be debugged.
    minifyIdentifiers: false,
    minify: false,
    minifyWhitespace: true,
    format: 'esm',
    outdir: DIST,
    ...options,
  });
  return Buffer.from(`// \`make page\` writes this file from sdk/typescript.\n${outputFiles[0].text}`);
}

/** Preact as one module, with its licence. Browsers find no package by its name. */
async function preact() {
  const { version } = JSON.parse(await readFile(path.join(PREACT, 'package.json'), 'utf8'));
  const licence = await readFile(path.join(PREACT, 'LICENSE'), 'utf8');
  const stdin = { contents: PREACT_EXPORTS, resolveDir: PREACT };
  const { outputFiles } = await build({ ...OPTIONS, stdin, format: 'esm', outdir: DIST });
  const banner = `/*! Preact ${version}. ${licence.trim().replace(/\s+/g, ' ')} */`;
  return Buffer.from(`// \`make page\` writes this file.\n${banner}\n${outputFiles[0].text}`);
}

/** The styles of an HTML file in their order, as one file. */
async function styles(name, html) {
  const links = [...html.matchAll(/<link rel="stylesheet" href="([^"]+)">/g)].map(([, href]) => href);
  const contents = links.map((href) => `@import "./${href}";`).join('\n');
  const stdin = { contents, resolveDir: SOURCES, loader: 'css' };
  const { outputFiles } = await build({ ...OPTIONS, stdin, outdir: 'dist' });
  const [{ contents: css }] = outputFiles;
  return [`${KEPT}/${name}-${hashOf(css)}.css`, css];
}

/** A module with all that it imports. What it imports on demand stays in files of its own. */
async function scripts(name, entry) {
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: [{ in: entry, out: name }],
    outdir: DIST,
    format: 'esm',
    splitting: true,
    entryNames: `${KEPT}/[name]-[hash]`,
    chunkNames: `${KEPT}/[name]-[hash]`,
    define: { 'globalThis.MADANG_BUNDLED': 'true' },
  });
  const files = outputFiles.map((file) => [path.relative(DIST, file.path), file.contents]);
  // The entry comes first.
  return files.sort(([a], [b]) => Number(b.startsWith(`${KEPT}/${name}-`)) - Number(a.startsWith(`${KEPT}/${name}-`)));
}

/**
 * The worker is a plain script. `first` are the files that the page starts with, `later` those it loads on demand. The
 * worker keeps them under the name `version`.
 */
async function worker(first, later, version) {
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: ['sw.js'],
    outdir: DIST,
    format: 'iife',
    define: {
      'globalThis.MADANG_FILES': JSON.stringify(first),
      'globalThis.MADANG_LATER_FILES': JSON.stringify(later),
      'globalThis.MADANG_VERSION': JSON.stringify(version),
    },
  });
  return outputFiles[0].contents;
}

/** Names the bundled files in place of the sources. */
function bundledHtml(html, icon, css, [js]) {
  const [first, ...others] = html.split(/ *<link rel="stylesheet" href="[^"]+">\n/);
  return `${first.replace('href="icon.svg"', `href="${icon}"`)}  <link rel="stylesheet" href="${css}">\n  <link rel="modulepreload" href="${js}">\n${others.join('')}`.replace(
    /data-page="[^"]+"/,
    `data-page="${js}"`,
  );
}

async function bundle() {
  const files = new Map();
  for (const name of COPIED) files.set(name, await read(name));
  // It imports what the page names, so there is nothing to bundle.
  const start = await build({ ...OPTIONS, bundle: false, entryPoints: ['start.js'], outdir: DIST });
  files.set('start.js', start.outputFiles[0].contents);
  const icon = `${KEPT}/icon-${hashOf(files.get('icon.svg'))}.svg`;
  files.set(icon, files.get('icon.svg'));
  let kept = [];
  for (const [name, page, entry] of [
    ['cluster', 'cluster.html', 'js/cluster/main.js'],
    ['staff', 'staff.html', 'js/staff/main.js'],
    ['main', 'index.html', 'js/main.js'],
  ]) {
    const html = (await read(page)).toString();
    const [css, modules] = await Promise.all([styles(name, html), scripts(name, entry)]);
    for (const [file, bytes] of [css, ...modules]) files.set(file, bytes);
    files.set(page, Buffer.from(bundledHtml(html, icon, css[0], modules[0])));
    const [main, ...later] = modules.map(([file]) => file);
    kept = [[css[0], main, 'start.js'], later];
  }
  // The worker names the other files by their content.
  const unnamed = [files.get('index.html'), files.get('start.js'), await worker(...kept, '')];
  files.set('sw.js', await worker(...kept, hashOf(Buffer.concat(unnamed))));
  return new Map([...files].map(([name, bytes]) => [name, Buffer.from(bytes)]));
}

/** The files in the folder, or none if it does not exist. */
async function written() {
  const entries = await readdir(DIST, { recursive: true, withFileTypes: true }).catch(() => []);
  const names = entries.filter((entry) => entry.isFile()).map((entry) => path.join(entry.parentPath, entry.name));
  return new Map(await Promise.all(names.map(async (name) => [path.relative(DIST, name), await readFile(name)])));
}

const isCheck = process.argv.includes('--check');
const secret = { plugins: [sharedErrors, correctedMls], banner: { js: await mlsLicences() } };
for (const [name, bytes] of [
  ['js/sdk.js', await sdk(SDK_EXPORTS)],
  ['js/sdk-secret.js', await sdk(SECRET_EXPORTS, secret)],
  ['js/preact.js', await preact()],
]) {
  if (!isCheck) await writeFile(path.join(SOURCES, name), bytes);
  else if (!(await read(name).catch(() => null))?.equals(bytes)) {
    console.error(`node/web/${name} is older than its sources: run \`make page\` and commit it`);
    process.exit(1);
  }
}
const wanted = await bundle();
if (isCheck) {
  const found = await written();
  const same = found.size === wanted.size && [...wanted].every(([name, bytes]) => found.get(name)?.equals(bytes));
  if (!same) {
    console.error('node/web/dist is older than its sources in node/web: run `make page` and commit it');
    process.exit(1);
  }
} else {
  await rm(DIST, { recursive: true, force: true });
  for (const [name, bytes] of wanted) {
    await mkdir(path.dirname(path.join(DIST, name)), { recursive: true });
    await writeFile(path.join(DIST, name), bytes);
  }
  console.log([...wanted].map(([name, { length }]) => `${String(length).padStart(8)} ${name}`).join('\n'));
}
