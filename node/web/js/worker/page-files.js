// The page's files as the worker keeps them. They are stored whole or not at all: while nodes are upgraded one by one,
// a node of another release lacks some, and then the version before stays.

import { missingIn, withNodes } from '../policy.js';
import { read, SESSION } from '../shared-storage.js';

/** The files that this version cannot do without. While the page is served from its sources there are none. */
const FIRST_FILES = globalThis.MADANG_FILES ?? [];
/** What only some visits use. */
const LATER_FILES = globalThis.MADANG_LATER_FILES ?? [];
/** By language. The page needs one of them. */
const DICTIONARIES = globalThis.MADANG_DICTIONARIES ?? {};
const FILES = [...FIRST_FILES, ...Object.values(DICTIONARIES), ...LATER_FILES];
const PREFIX = 'madang-page-';
/** Each version has a cache of its own, because the worker before still serves from the other. */
const CACHE = `${PREFIX}${globalThis.MADANG_VERSION}`;
const PAGE = new URL('./', self.location).href;
const POLICY = 'content-security-policy';
/** A proxy in front of the nodes may choose another one at each try. */
const TRIES = 3;
/** The node that served the page may be gone. */
const POLICY_WITHIN_MS = 3_000;

const cached = (address) =>
  caches.match(address, { cacheName: CACHE, ignoreSearch: true, ignoreVary: true }).catch(() => undefined);

/**
 * Stores this version. Fails if no node has all of it. The browser tries again at the next update. At the first visit the
 * page has just loaded most of it, and the rest can wait.
 */
export async function storePage() {
  if (FILES.length === 0) return;
  const cache = await caches.open(CACHE);
  try {
    const isOurs = (html) => FIRST_FILES.every((file) => html.includes(file));
    await cache.put(PAGE, await find('./', isOurs));
    const dictionary = navigator.languages.map((tag) => DICTIONARIES[tag.slice(0, 2)]).find(Boolean);
    await storeFiles(self.registration.active === null ? [...FIRST_FILES, dictionary ?? DICTIONARIES.en] : FILES);
  } catch (error) {
    await caches.delete(CACHE);
    throw error;
  }
}

async function storeFiles(files) {
  const cache = await caches.open(CACHE);
  await Promise.all(files.map(async (file) => cache.put(PAGE + file, await find(file))));
}

/** Stores what the first visit left out. */
export async function storeRest() {
  const missing = [];
  for (const file of FILES) if (!(await cached(PAGE + file))) missing.push(file);
  if (missing.length > 0) await storeFiles(missing);
}

/** The first node's answer that is a success and `fits`. */
async function find(file, fits = () => true) {
  // The page has just loaded the same files, so the first try usually needs no request. An update needs the newest HTML,
  // which has the same name in all versions.
  const first = file === './' && self.registration.active !== null ? 'no-cache' : 'force-cache';
  const tries = [[PAGE, first], ...Array(TRIES).fill([PAGE, 'no-cache'])];
  const { nodes = [] } = (await read(SESSION)) ?? {};
  for (const [base, cache] of [...tries, ...nodes.map((node) => [new URL('/', node).href, 'no-cache'])]) {
    const response = await fetch(new URL(file, base), { cache }).catch(() => null);
    // The next request for the same file waits until this answer is read.
    const body = await response?.blob().catch(() => null);
    if (response?.ok && body && fits(await body.text())) return copy(response, body);
  }
  throw new Error(`no node has ${file} of this version`);
}

/** An answer without the address that it came from, because the page's policy admits only its own. */
function copy({ headers }, body, changed = {}) {
  const kept = ['content-type', POLICY, 'x-content-type-options', 'referrer-policy', 'cross-origin-opener-policy'];
  const pairs = kept.filter((name) => headers.has(name)).map((name) => [name, headers.get(name)]);
  return new Response(body, { headers: { ...Object.fromEntries(pairs), ...changed } });
}

/** Deletes the versions before this one. */
export async function removeOld() {
  for (const name of await caches.keys()) if (name.startsWith(PREFIX) && name !== CACHE) await caches.delete(name);
}

/** Answers for the page and its files. Everything else goes to the node. */
export function answer(event) {
  const { request } = event;
  if (FILES.length === 0 || request.method !== 'GET') return;
  const address = request.url.split(/[?#]/)[0];
  const isPage = request.mode === 'navigate' && address === PAGE;
  if (!isPage && !FILES.some((file) => address === PAGE + file)) return;
  // The node that served the page may be gone by the time that a part of it is first needed.
  const load = () => (isPage ? fetch(request) : find(address.slice(PAGE.length)));
  event.respondWith(cached(address).then((known) => known ?? load()));
}

/**
 * The page's policy lists the nodes to which it may connect. The stored page keeps the policy of its time, so it gets a
 * new one when a node is missing in it. Resolves with whether a reload finds a stored page that may connect to all.
 */
export async function renewPolicy(nodes) {
  const page = await cached(PAGE);
  const policy = page?.headers.get(POLICY);
  if (!policy) return false;
  if (missingIn(policy, nodes).length === 0) return true;
  const signal = AbortSignal.timeout(POLICY_WITHIN_MS);
  const fresh = await fetch(PAGE, { cache: 'no-cache', signal }).catch(() => null);
  const renewed = withNodes((fresh?.ok && fresh.headers.get(POLICY)) || policy, nodes);
  const cache = await caches.open(CACHE);
  await cache.put(PAGE, copy(page, await page.blob(), { [POLICY]: renewed }));
  return missingIn(renewed, nodes).length === 0;
}
