// Writes node/web/dist, the page as users get it: few files, named by their content, which browsers keep for good.
// Before that it writes node/web/js/sdk.js, the part of the SDK that the page uses, for the sources of both, and
// node/web/js/sdk-secret.js and sdk-keys.js, for secret rooms, which are loaded on demand, and node/web/js/preact.js.
//
//   node deploy/bundle-page.mjs            write it (`make page`)
//   node deploy/bundle-page.mjs --check    fail if it is not what the sources give (`make lint`)

import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { correctedMls, mlsLicences } from '../sdk/typescript/scripts/mls-plugin.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SOURCES = path.join(ROOT, 'node/web');
const DIST = path.join(SOURCES, 'dist');
const SDK = path.join(ROOT, 'sdk/typescript/src');
/** Where sdk.js leaves its errors for sdk-secret.js. An import would split the page's first file in two. */
const SHARED_ERRORS = "globalThis[Symbol.for('madang.errors')]";
/** Where the page's first file leaves what it shares with the views of the chat. */
const SHARED_CODE = "globalThis[Symbol.for('madang.page')]";
const SDK_EXPORTS = `export { applyToMessage, applyToRoom, BaseClient, countNotRead, lastInRoom, LiveTexts, MadangError, withOwnVote } from './index.js';
export { READS } from './api.js';
export { post, request } from './connection/http.js';
export { reconnectDelayMs } from './connection/reconnect.js';
export { Reread } from './connection/reread.js';
export { mergeRoom, statusOf, withStaleOf } from './rooms/room-list.js';
export { roomReadSeq, UnreadCounter, withCounts } from './rooms/unread.js';
export { EMPTY_WINDOW, isNewest, openWindow, pageAsOf, withNewer, withNext, withOlder } from './rooms/log-window.js';
export { isLinkRoom } from './rooms/link-room.js';
export { applyToRows } from './rooms/messages.js';
export { EventStore, fetchPage } from './store/event-store.js';
export { indexedDbEvents } from './store/indexed-db.js';
export { outlivesKeys, outlivesWipe } from './secret/lifetime.js';
export { isWiped } from './secret/wipe.js';
export { newId } from './new-id.js';
export { sumTaps } from './watch/taps.js';
import * as errors from './errors.js';
${SHARED_ERRORS} = errors;`;
const SECRET_EXPORTS = "export * from './secret.js';";
const KEYS_EXPORTS = `export { eraseKeys, openDevice } from './secret/device.js';
export { indexedDbSecrets } from './secret/indexed-db.js';
export { Records } from './secret/records.js';`;
/** The functions with which ts-mls builds its encoders and decoders. */
const CODEC_BUILDERS = `encode contramapBufferEncoders? (?:optional|varLenType|base64Record|numberRecord|bigintMap)Encoder
mapDecoders?(?:Option)? (?:flatMap|or)Decoder decode(?:Optional|VarLenType|Base64Record|NumberRecord|BigintMap)
enumNumberToKey openEnumNumber(?:ToKey|Encoder)`;
const CODEC_CALLS = new RegExp(`(?<=[=(,[])(?:${CODEC_BUILDERS.replace(/\s/g, '|')})\\(`, 'g');
/**
 * Properties that a closed button of `<madang-chat>` has under short names: of the element's frame, and of the socket in it.
 * None of them may be on an object that goes to another script, or comes from one.
 */
const ELEMENT_NAMES = /^(tell|hear|place|loaded)$/;
const SOCKET_NAMES =
  /^(socket|connection|recount|command|frames|frameBytesMax|silentMs|isIdle|sentAt|movedAt|operation|timer|take|pushed|onOpen|onPush|onClose)$/;
const PREACT = path.join(ROOT, 'tests/browser/node_modules/preact');
const PREACT_EXPORTS = `export { Fragment, h, render } from 'preact';
export { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';`;
/** Files in this folder have their content's hash in the name. The node and the worker rely on that. */
const KEPT = 'page';
const LANGUAGES = ['en', 'ko'];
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
const keptName = (name, bytes, ending) => `${KEPT}/${name}-${hashOf(bytes)}.${ending}`;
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

/**
 * ts-mls builds an encoder and a decoder for each of its types when it loads, and making keys needs few of them. The functions
 * that build them have no effects, and with this mark the page's bundle drops the unused calls.
 */
const withPureCodecs = (code) => Buffer.from(`${code}`.replace(CODEC_CALLS, '/*@__PURE__*/$&'));

/**
 * Making keys takes signatures, a hash and key pairs. ts-mls would also bring encryption and the other cipher suites.
 * tests/browser/unit/sdk-keys.test.mjs uses such keys with the whole of it.
 */
const onlyKeyPairs = {
  name: 'only-key-pairs',
  setup(plugin) {
    const contents = `import { DhkemX25519HkdfSha256 } from '@hpke/core';
import { makeHashImpl } from './implementation/default/makeHashImpl.js';
import { makeNobleSignatureImpl } from './implementation/default/makeNobleSignatureImpl.js';
export async function getCiphersuiteImpl({ name, hash, signature, hpke }) {
  if (hpke.kem !== 'DHKEM-X25519-HKDF-SHA256') throw new Error('not bundled');
  const kem = new DhkemX25519HkdfSha256();
  return {
    name,
    hash: makeHashImpl(crypto.subtle, hash),
    signature: await makeNobleSignatureImpl(signature),
    hpke: {
      generateKeyPair: () => kem.generateKeyPair(),
      exportPublicKey: async (key) => new Uint8Array(await kem.serializePublicKey(key)),
      exportPrivateKey: async (key) => new Uint8Array(await kem.serializePrivateKey(key)),
    },
  };
}`;
    plugin.onLoad({ filter: /\bcrypto.getCiphersuiteImpl\.js$/ }, () => ({ contents }));
  },
};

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
  return [keptName(name, css, 'css'), css];
}

/** The files of a module with all that it imports. */
async function scripts(entry, options = {}) {
  const define = { 'globalThis.MADANG_BUNDLED': 'true' };
  return (await build({ ...OPTIONS, entryPoints: [entry], outdir: DIST, format: 'esm', define, ...options }))
    .outputFiles;
}

/** esbuild makes a chunk of what two modules share. With this import, that chunk is all of main.js. */
const wholeMain = {
  name: 'whole-main',
  setup(plugin) {
    plugin.onLoad({ filter: /\bjs.chat\.js$/ }, async () => ({
      contents: `import './main.js';\n${await read('js/chat.js')}`,
    }));
  },
};

/**
 * Lets `chat` take from `main` without an import. start.js may have loaded `main` at another address after a failure, and
 * an import would then fail too, or run it twice. The values are copied, so no module may export a variable that changes.
 */
function linked(main, chat) {
  const [exports, given] = /export\{([^}]+)\};\s*$/.exec(main);
  const [imports, taken] = /^import\{([^}]+)\}from"[^"]+";/.exec(chat);
  const pairsOf = (list) => list.split(',').map((each) => [each.split(' as ')[0], each.split(' as ').at(-1)]);
  const localNames = new Map(pairsOf(taken));
  // In a list they need no names.
  const shared = pairsOf(given).filter(([, name]) => localNames.has(name));
  return [
    `${SHARED_CODE}=()=>[${shared.map(([value]) => value)}];${main.slice(0, -exports.length)}`,
    `const[${shared.map(([, name]) => localNames.get(name))}]=${SHARED_CODE}();${chat.slice(imports.length)}`,
  ];
}

/**
 * A dictionary without the texts of the other pages. A text stays if a string in `code` begins its key, at least up to the
 * first dot. Each subject is written once, which compresses better.
 */
async function dictionaryFor(code, dictionary) {
  const { default: texts } = await import(`data:text/javascript,${encodeURIComponent(dictionary)}`);
  const named = [...new Set(code.match(/(?<=["'`])\w+\.\w*/g))];
  const subjects = {};
  for (const [key, text] of Object.entries(texts)) {
    if (!named.some((start) => key.startsWith(start))) continue;
    const [subject, ...rest] = key.split('.');
    subjects[subject] = { ...subjects[subject], [rest.join('.')]: text };
  }
  const flatten = 'flatMap(([s,t])=>Object.entries(t).map(([k,v])=>[s+"."+k,v]))';
  return `export default Object.fromEntries(Object.entries(${JSON.stringify(subjects)}).${flatten})`;
}

/** The scripts of the chat page by name, each as `{ file, text }`: `main`, and what that loads on demand. */
async function chatScripts() {
  const options = { splitting: true, chunkNames: `${KEPT}/[name]-[hash]`, plugins: [wholeMain] };
  const parts = {};
  for (const { path: where, text } of await scripts('js/main.js', options)) {
    const file = path.relative(DIST, where);
    // The entry only imports its chunk.
    if (!file.startsWith(KEPT)) continue;
    const name = path
      .basename(file)
      .replace(/-\w+\.js$/, '')
      .replace('chunk', 'main');
    if (name in parts || (name !== 'chat' && text.startsWith('import')))
      throw new Error(`${file}: of the modules that are loaded on demand, only js/chat.js may share code with others`);
    // js/on-demand.js sets the query.
    parts[name] = { file, text: text.replace(/\bimport\(("[^"]+")\)/g, 'import($1+globalThis.MADANG_AGAIN)') };
  }
  const { main, chat } = parts;
  [main.text, chat.text] = linked(main.text, chat.text);
  for (const tag of LANGUAGES) parts[tag].text = await dictionaryFor(main.text + chat.text, parts[tag].text);
  for (const name of [...LANGUAGES, 'chat', 'main']) {
    const file = keptName(name, parts[name].text, 'js');
    main.text = main.text.replaceAll(path.basename(parts[name].file), path.basename(file));
    parts[name].file = file;
  }
  return parts;
}

/** The worker is a plain script. It keeps the files under the name `version` (js/worker/page-files.js). */
async function worker({ first, dictionaries, later }, version) {
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: ['sw.js'],
    outdir: DIST,
    format: 'iife',
    define: {
      'globalThis.MADANG_FILES': JSON.stringify(first),
      'globalThis.MADANG_DICTIONARIES': JSON.stringify(dictionaries),
      'globalThis.MADANG_LATER_FILES': JSON.stringify(later),
      'globalThis.MADANG_VERSION': JSON.stringify(version),
    },
  });
  return outputFiles[0].contents;
}

/** Names the bundled files in place of the sources. `modules` are those that start.js loads. */
function bundledHtml(html, icon, css, modules) {
  const [first, ...others] = html.split(/ *<link rel="stylesheet" href="[^"]+">\n/);
  const links = `  <link rel="stylesheet" href="${css}">\n  <link rel="modulepreload" href="${modules.page}">\n`;
  const data = Object.entries(modules).map(([name, file]) => `data-${name}="${file}"`);
  return [first, links, ...others]
    .join('')
    .replaceAll('"icon.svg"', `"${icon}"`)
    .replace(/data-page="[^"]+"/, data.join(' '));
}

/**
 * The bytes in Brotli, for which the node has no encoder. What was written `before` stays if it has the same content:
 * compressing is slow, and each version of Node.js does it differently.
 */
function compressed(bytes, before) {
  try {
    if (brotliDecompressSync(before).equals(bytes)) return before;
  } catch {
    // It is missing or damaged.
  }
  return brotliCompressSync(bytes);
}

/** The files of `<madang-chat>` by name. Its frame loads the chat `page`'s own. The node knows them by "embed". */
async function embedded(page) {
  const contents = `import { defineMadangChat } from './element.js';
defineMadangChat(document.currentScript ? new URL('.', document.currentScript.src).href : '');`;
  const element = await build({
    ...OPTIONS,
    stdin: { contents, resolveDir: SDK },
    format: 'iife',
    outdir: DIST,
    mangleProps: ELEMENT_NAMES,
  });
  const files = { 'embed.js': element.outputFiles[0].text };
  const add = async (name, source, ending, options) => {
    const [{ text }] = await scripts(source, options);
    files[keptName(name, text, ending)] = text;
    return keptName(name, text, ending);
  };
  // Each name in the frame's page counts for a closed button, so the live chat names its styles itself.
  const define = { 'globalThis.MADANG_STYLE': JSON.stringify(await add('embed-live', 'style/embed-live.css', 'css')) };
  const own = {
    embed: await add('embed-chat', 'js/embed/chat.js', 'js'),
    look: await add('embed', 'style/embed.css', 'css'),
    live: await add('embed-live', 'js/embed/live.js', 'js', { define }),
  };
  const data = Object.entries({ ...page, ...own }).map(([name, file]) => `data-${name}="${file}"`);
  // It stands in the page, which saves a closed button a request. The node's policy allows it by its hash.
  const [{ text: start }] = await scripts('js/embed/start.js', { mangleProps: SOCKET_NAMES });
  files['embed.hash'] = `'sha256-${createHash('sha256').update(start).digest('base64')}'`;
  files['embed.html'] = (await read('embed.html'))
    .toString()
    .replace(' src="js/embed/start.js">', () => `>${start}`)
    .replace('<body>', `<body ${data.join(' ')}>`);
  return files;
}

async function bundle(found) {
  const files = new Map();
  for (const name of COPIED) files.set(name, await read(name));
  // It imports what the page names, so there is nothing to bundle.
  const start = await build({ ...OPTIONS, bundle: false, entryPoints: ['start.js'], outdir: DIST });
  files.set('start.js', start.outputFiles[0].contents);
  const icon = keptName('icon', files.get('icon.svg'), 'svg');
  files.set(icon, files.get('icon.svg'));
  const addPage = async (name, page, modules) => {
    const html = (await read(page)).toString();
    const [css, bytes] = await styles(name, html);
    files.set(css, bytes).set(page, bundledHtml(html, icon, css, modules));
    return css;
  };
  for (const name of ['cluster', 'staff']) {
    const [{ text }] = await scripts(`js/${name}/main.js`);
    const page = keptName(name, text, 'js');
    files.set(page, text);
    await addPage(name, `${name}.html`, { page });
  }
  const parts = await chatScripts();
  for (const { file, text } of Object.values(parts)) files.set(file, text);
  const dictionaries = Object.fromEntries(LANGUAGES.map((tag) => [tag, parts[tag].file]));
  const modules = { page: parts.main.file, chat: parts.chat.file, ...dictionaries };
  const kept = {
    first: [await addPage('main', 'index.html', modules), icon, 'start.js', modules.page, modules.chat],
    dictionaries,
    later: Object.values(parts).flatMap(({ file }) => (Object.values(modules).includes(file) ? [] : file)),
  };
  // The worker names the other files by their content.
  const unnamed = [Buffer.from(files.get('index.html')), files.get('start.js'), await worker(kept, '')];
  files.set('sw.js', await worker(kept, hashOf(Buffer.concat(unnamed))));
  const embed = await embedded({ ...modules, style: kept.first[0] });
  for (const [name, text] of Object.entries(embed)) files.set(name, text);
  for (const [name, bytes] of files) files.set(name, Buffer.from(bytes));
  const live = Object.keys(embed).filter((name) => name.includes('embed-live'));
  for (const name of [...Object.values(kept).flatMap(Object.values), ...live, 'embed.js', 'embed.html', 'sw.js'])
    files.set(`${name}.br`, compressed(files.get(name), found.get(`${name}.br`)));
  return files;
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
  [
    'js/sdk-keys.js',
    withPureCodecs(await sdk(KEYS_EXPORTS, { ...secret, plugins: [...secret.plugins, onlyKeyPairs] })),
  ],
  ['js/preact.js', await preact()],
]) {
  if (!isCheck) await writeFile(path.join(SOURCES, name), bytes);
  else if (!(await read(name).catch(() => null))?.equals(bytes)) {
    console.error(`node/web/${name} is older than its sources: run \`make page\` and commit it`);
    process.exit(1);
  }
}
const found = await written();
const wanted = await bundle(found);
if (isCheck) {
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
