// Starts Chromium. Each of its contexts records a trace, which is saved if a test fails.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { record } from './failures.mjs';
import { needs } from './skip.mjs';

const { CHROMIUM = '/usr/bin/chromium', MADANG_PAGE, MADANG_TRACE } = process.env;
/** The same engine without the windows of a browser. The tests need a quarter less processor time with it. */
const SHELL = `${CHROMIUM}-headless-shell`;

const DISABLE = '--disable-features=';
const DISABLED_FEATURES = [
  // Each context is a window, which would load two pages for its address bar and start a renderer in advance.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'SpareRendererForSitePerProcess',
  // Chromium takes a page from the disk for one from afar, which may not connect to this machine.
  ...(MADANG_PAGE ? ['LocalNetworkAccessChecks'] : []),
  // Chromium heeds only the last `--disable-features`, so Playwright's own (`disabledFeatures`) are repeated here.
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
];

const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Actions and the console are always traced. The DOM at each action and the network cost too much for that. */
const TRACE = { snapshots: MADANG_TRACE === 'full', screenshots: MADANG_TRACE === 'full' };

/** `more` are further flags. `whole`: do not use the headless shell. */
export async function launch(more = [], { whole = false } = {}) {
  const program = !whole && existsSync(SHELL) ? SHELL : CHROMIUM;
  const browser = await (await playwright()).launch(optionsWith(more, program));
  const newContext = browser.newContext.bind(browser);
  // `browser.newPage` calls it too.
  browser.newContext = async (options) => traced(await newContext(options));
  return browser;
}

/** A browser that keeps its profile in `folder`, as the user's own does. */
export async function launchProfile(folder, { locale = 'en-US', flags = [] } = {}) {
  return traced(await (await playwright()).launchPersistentContext(folder, { ...optionsWith(flags), locale }));
}

/** It takes most of a second to load, so files that start no browser do without it. */
async function playwright() {
  needs(existsSync(CHROMIUM), `Chromium at ${CHROMIUM} (deploy/setup.sh test-all, or set CHROMIUM)`);
  return (await import('playwright-core')).chromium;
}

/** Features that `more` disables join the others, in the last flag. */
function optionsWith(more, executablePath = CHROMIUM) {
  const disabled = more.filter((flag) => flag.startsWith(DISABLE)).map((flag) => flag.slice(DISABLE.length));
  const args = [...FLAGS, ...more, DISABLE + [...DISABLED_FEATURES, ...disabled].join(',')];
  return { executablePath, headless: true, args };
}

let contexts = 0;

async function traced(context) {
  const name = `browser-${++contexts}`;
  await context.tracing.start(TRACE);
  const forget = record(async (folder) => {
    await context.tracing.stopChunk({ path: path.join(folder, `${name}-trace.zip`) });
    await context.tracing.startChunk();
    const pictures = context
      .pages()
      .map((page, n) => page.screenshot({ path: path.join(folder, `${name}-tab-${n + 1}.png`) }));
    await Promise.all(pictures);
  });
  context.on('close', forget);
  return context;
}
