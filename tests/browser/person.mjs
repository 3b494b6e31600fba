// A user with a browser, and what they do on the page.

import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { createClient, PASSWORD } from './api.mjs';

export const LIMIT_MS = 15_000;

/**
 * Opens the page in a new browser profile, logged in if there is a `token`. `person.problems` collects the errors of
 * the page.
 */
export async function personAt(
  browser,
  url,
  { locale = 'en-US', phone = false, colorScheme = 'light', token = null } = {},
) {
  const viewport = phone ? { width: 360, height: 740 } : { width: 1280, height: 800 };
  const context = await browser.newContext({
    locale,
    viewport,
    colorScheme,
    hasTouch: phone,
    isMobile: phone,
    timezoneId: 'Asia/Seoul',
    reducedMotion: 'reduce',
    ...(token && {
      storageState: {
        cookies: [],
        origins: [{ origin: new URL(url).origin, localStorage: [{ name: 'madang.token', value: token }] }],
      },
    }),
  });
  return personIn(context, url);
}

/** The same in a new tab of a profile. */
export async function personIn(context, url) {
  context.setDefaultTimeout(LIMIT_MS);
  if (process.env.MADANG_PAGE) await servePage(context, process.env.MADANG_PAGE);
  const page = await context.newPage();
  const problems = [];
  page.on('pageerror', (error) => problems.push(String(error)));
  // The browser logs failed connections while the node is away.
  page.on(
    'console',
    (line) =>
      line.type() === 'error' &&
      !/ERR_CONNECTION|ERR_NETWORK_CHANGED|ERR_INTERNET_DISCONNECTED|WebSocket connection/.test(line.text()) &&
      problems.push(line.text()),
  );
  await load(page, url);
  return { page, context, problems, ...actions(page) };
}

const MIME = { html: 'text/html', js: 'text/javascript', css: 'text/css', svg: 'image/svg+xml' };

/** Takes the page from a folder, but its security policy from the node. */
export function servePage(context, folder) {
  return context.route(/^https?:\/\/[^/]+\/(?!v1\/)/, async (route) => {
    const { pathname } = new URL(route.request().url());
    const file = { '/': 'index.html', '/cluster': 'cluster.html', '/staff': 'staff.html' }[pathname] ?? pathname;
    try {
      const headers = { 'content-type': `${MIME[path.extname(file).slice(1)]}; charset=utf-8` };
      const policy = 'content-security-policy';
      if (file.endsWith('.html')) headers[policy] = (await route.fetch()).headers()[policy];
      await route.fulfill({ headers, body: await readFile(path.join(folder, file)) });
    } catch {
      // The node is gone, or only the browser knows its name.
      await route.continue().catch(() => {});
    }
  });
}

/** Whether the focused element matches a selector. */
export const focused = ({ page }, selector) =>
  page.evaluate((wanted) => document.activeElement.matches(wanted), selector);

/** Chromium cancels requests when any network of the machine changes, even an unrelated one. */
async function load(page, url) {
  let broken = false;
  const failed = (request) => {
    broken ||= request.failure()?.errorText === 'net::ERR_NETWORK_CHANGED';
  };
  page.on('requestfailed', failed);
  for (let tries = 0; tries < 5; tries++) {
    broken = false;
    // The same address with a fragment would not load again.
    if (tries > 0) await page.goto('about:blank');
    await page.goto(url).catch((error) => {
      if (!/ERR_NETWORK_CHANGED/.test(error.message)) throw error;
    });
    if (!broken) break;
  }
  page.off('requestfailed', failed);
}

/** Opens the panel of the room's members, unless it is open. */
export async function openMembers(page) {
  await page.locator('.composer').first().waitFor();
  const button = page.locator('.room-head [data-do=people]');
  if ((await button.getAttribute('aria-expanded')) === 'false') await button.click();
  await page.locator('.people .members').first().waitFor();
}

function actions(page) {
  const rowOf = (text, within = page.locator('.room-column')) =>
    within.locator('.message[data-status=logged]').filter({ hasText: text }).last();
  async function openActions(text, within) {
    const row = rowOf(text, within);
    await row.hover();
    await row.locator('[data-do=message-actions]').click();
  }
  /** Waits until the page has drawn what it knows. */
  const painted = () =>
    page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  const submit = () => page.locator('form button[type=submit]:visible').last().click();
  return {
    async signUp(user, name) {
      await page.getByRole('tab').nth(1).click();
      await page.locator('input[name=user]').fill(user);
      await page.locator('input[name=display_name]').fill(name);
      await page.locator('input[name=password]').fill(PASSWORD);
      await submit();
      await page.locator('.shell').waitFor();
    },
    async logIn(user, password = PASSWORD) {
      await page.locator('input[name=user]').fill(user);
      await page.locator('input[name=password]').fill(password);
      await submit();
    },
    async createRoom(kind, { title, topic, members, peer } = {}) {
      await page.locator('[data-do=new-room]').click();
      await page.locator(`input[name=kind][value=${kind}]`).check();
      if (title) await page.locator('dialog input[name=title]').fill(title);
      if (topic) await page.locator('dialog input[name=topic]').fill(topic);
      if (members) await page.locator('dialog input[name=members]').fill(members);
      if (peer) await page.locator('dialog input[name=with]').fill(peer);
      await submit();
      await page.locator('dialog').waitFor({ state: 'detached' });
    },
    async joinOpenRoom(title) {
      await page.locator('[data-do=browse]').click();
      await page.locator('dialog input[type=search]').fill(title);
      await page.locator('.open-rooms li').filter({ hasText: title }).getByRole('button').click();
      await page.locator('dialog').waitFor({ state: 'detached' });
    },
    rowOf,
    openActions,
    /** Opens the menu of a message and chooses an action. */
    async act(text, what, within) {
      await openActions(text, within);
      const actions = await page.locator('dialog').last().elementHandle();
      await page.locator(`dialog [data-do=${what}]`).click();
      await actions.waitForElementState('hidden');
      await painted();
    },
    painted,
    /** Closes all dialogs with Escape, and drops what was typed. The browser may ignore the key while a dialog opens or closes. */
    closeDialogs: () =>
      until('all dialogs are closed', async () => {
        if ((await page.locator('dialog').count()) === 0) return true;
        const discard = page.locator('dialog[open] [data-do=discard]');
        if ((await discard.count()) > 0) await discard.click();
        else await page.keyboard.press('Escape');
        await painted();
        return false;
      }),
    async closePanel() {
      await page.locator('[data-do=close-panel]').click();
      await page.locator('.panel').waitFor({ state: 'detached' });
    },
    /** Opens the account at one of its sections. */
    async openAccount(section = 'profile') {
      await page.locator('[data-do=account]').click();
      await page.locator(`dialog [data-tab=${section}]`).click();
    },
    openMembers: () => painted().then(() => openMembers(page)),
    /** Chooses an action from the menu behind the room's title. */
    async roomAction(what) {
      await page.locator('[data-do=room-title]').click();
      const menu = await page.locator('dialog.menu').elementHandle();
      await page.locator(`dialog.menu [data-do=${what}]`).click();
      await page.waitForFunction((el) => !el.isConnected, menu);
    },
    /** Holds a finger on an element until its menu opens. */
    async longPress(locator) {
      await locator.scrollIntoViewIfNeeded();
      const { x, y } = await locator.boundingBox();
      const finger = await page.context().newCDPSession(page);
      await finger.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x: x + 9, y: y + 9 }] });
      await page.getByRole('menu').waitFor();
      await finger.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    },
    /** The room from before stays on the page until the next frame, and its composer would take what is typed. */
    async openRoom(title) {
      await page.locator('.room-item').filter({ hasText: title }).click();
      await painted();
    },
    /** On touch screens Enter starts a new line. */
    async say(text) {
      await page.locator('.composer-input').fill(text);
      const touch = await page.evaluate(() => matchMedia('(hover: none)').matches);
      if (touch) await page.locator('[data-do=send]').last().click();
      else await page.keyboard.press('Enter');
    },
    /** Waits for a logged message with exactly this text. */
    hears: (text) => page.locator('.message[data-status=logged] .bubble').getByText(text, { exact: true }).waitFor(),
    bubbles: () => page.locator('.message .bubble').allTextContents(),
    scrollTo: (top) =>
      page.locator('.scroll').evaluate((el, value) => {
        el.scrollTop = value;
      }, top),
    /** Scrolls near the top and waits for the next page. Returns how far the visible row moved meanwhile. */
    scrollUpAndWatch: () =>
      page.locator('.scroll').evaluate(async (scroll) => {
        const oldest = () => scroll.querySelector('[data-seq]').dataset.seq;
        const before = oldest();
        scroll.scrollTop = 300;
        const edge = scroll.getBoundingClientRect().top;
        const row = [...scroll.querySelectorAll('[data-seq]')].find((el) => el.getBoundingClientRect().bottom > edge);
        const { top } = row.getBoundingClientRect();
        const end = performance.now() + 5_000;
        while (oldest() === before && performance.now() < end) await new Promise(requestAnimationFrame);
        await new Promise(requestAnimationFrame);
        return { moved: Math.abs(row.getBoundingClientRect().top - top), still: row.isConnected };
      }),
    applyLanguage: (tag) => page.locator(`[data-language=${tag}]`).last().click(),
    async shot(name, tab = page) {
      const dir = process.env.MADANG_SCREENSHOTS;
      if (!dir) return;
      await mkdir(dir, { recursive: true });
      await tab.screenshot({ path: path.join(dir, `${name}.png`), animations: 'disabled' });
    },
  };
}

/** Waits until the session of a page has become a device for secret rooms. */
export async function untilDevice({ page }) {
  const token = await page.evaluate(() => localStorage.getItem('madang.token'));
  const client = createClient(new URL(page.url()).origin, token);
  await until('the browser is a device', async () => (await client.get('me/secret-device')).key);
}

/** Waits until `check` returns something truthy. */
export async function until(what, check, limit_ms = LIMIT_MS) {
  const end = Date.now() + limit_ms;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (Date.now() > end) throw new Error(`not within ${limit_ms} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}
