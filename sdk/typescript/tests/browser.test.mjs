// The package in a real browser: examples/message-list.html, with its outbox in IndexedDB, and the hooks.

import assert from 'node:assert/strict';
import { build } from 'esbuild';
import { indexedDbEvents, indexedDbStorage } from 'madang';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { test } from '../../../tests/browser/harness.mjs';
import { AllHooks } from './all-hooks.mjs';
import { browserFor } from './browser-tabs.mjs';
import { clientFor, textsOf, until } from './people.mjs';

const EXAMPLE = 'examples/message-list.html';

const say = async (page, text) => {
  await page.locator('input').fill(text);
  await page.locator('input').press('Enter');
};
const shown = (page) => page.locator('li').allTextContents();

test('a page keeps what it could not send, and after a reload one of its tabs sends it once', async (t) => {
  const { minji, room, line, open, problems } = await browserFor(t, EXAMPLE);
  const tabs = [await open(), await open()];
  for (const tab of tabs) await until(async () => (await tab.locator('input').count()) === 1);
  await say(tabs[0], 'one');
  for (const tab of tabs) await until(async () => (await shown(tab)).includes('minji: one'));

  await line.cut();
  await say(tabs[0], 'two');
  // It is shown once it is stored, and the order of storing is that of sending.
  await until(async () => (await shown(tabs[0])).includes('… two'));
  await say(tabs[1], 'three');
  await until(async () => (await shown(tabs[1])).includes('… three'));
  const [sending, other] = tabs;
  await sending.close();
  await other.reload();
  await line.mend();
  await until(async () => (await textsOf(minji, room)).length === 3);
  await until(async () => (await shown(other)).at(-1) === 'minji: three');

  // Without a reload the other tab takes over, too.
  const last = await open();
  await until(async () => (await shown(last)).length === 3);
  await line.cut();
  await say(last, 'four');
  await until(async () => (await shown(last)).includes('… four'));
  await other.close();
  await line.mend();
  await until(async () => (await shown(last)).at(-1) === 'minji: four');
  assert.deepEqual(await textsOf(minji, room), ['one', 'two', 'three', 'four']);
  assert.deepEqual(problems, []);
});

test('tabs send on after the browser has cut their connections to the database', async (t) => {
  const { minji, room, context, open, problems } = await browserFor(t, EXAMPLE);
  await context.addInitScript(() => {
    const { open } = IDBFactory.prototype;
    globalThis.databases = [];
    IDBFactory.prototype.open = function (...names) {
      const request = open.apply(this, names);
      request.addEventListener('success', () => globalThis.databases.push(request.result));
      return request;
    };
  });
  const tabs = [await open(), await open()];
  for (const tab of tabs) await until(async () => (await tab.locator('input').count()) === 1);
  for (const [n, tab] of tabs.entries()) {
    await say(tab, `before ${n}`);
    await until(async () => (await shown(tab)).includes(`minji: before ${n}`));
  }
  // What Safari does to pages in the background: the handle stays, and all that uses it fails.
  const cut = () => globalThis.databases.map((database) => database.close()).length;
  for (const tab of tabs) assert.equal(await tab.evaluate(cut), 1);
  for (const [n, tab] of tabs.entries()) {
    await say(tab, `after ${n}`);
    await until(async () => (await shown(tab)).includes(`minji: after ${n}`));
  }
  assert.deepEqual(await textsOf(minji, room), ['before 0', 'before 1', 'after 0', 'after 1']);
  assert.deepEqual(problems, []);
});

test('a page from a server hydrates with a client that is connected already', async (t) => {
  const { node, minji, room, open, problems } = await browserFor(t, 'tests/tab.html');
  await minji.send(room, 'hello');
  const options = { shareConnection: true, storage: indexedDbStorage(), store: { storage: indexedDbEvents() } };
  const html = renderToString(createElement(AllHooks, { client: clientFor(t, node.url, options), room }));
  const contents = `
    import { createElement } from 'react';
    import { hydrateRoot } from 'react-dom/client';
    import { AllHooks } from './all-hooks.mjs';
    const root = document.body.appendChild(document.createElement('main'));
    root.innerHTML = ${JSON.stringify(html)};
    hydrateRoot(root, createElement(AllHooks, { client, room }));`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    write: false,
  });
  const page = await open();
  await page.waitForFunction(() => globalThis.isReady);
  await page.addScriptTag({ content: outputFiles[0].text });
  const values = async () => JSON.parse(await page.locator('output').textContent());
  await until(async () => Object.values(await values()).every(({ loading }) => !loading));
  assert.deepEqual(problems, []);
  const { useTimeline, useMembers, useProfile } = await values();
  assert.deepEqual(
    [useTimeline.messages[0].text, useMembers.members[0].user, useProfile.profile.user],
    ['hello', 'minji', 'minji'],
  );
});
