// Secret chats lose nothing in silence: neither the history on a device, nor a message on its way.

import { launch } from './chromium.mjs';
import { after, before, test } from './harness.mjs';
import { startNode } from './node.mjs';
import { deliveryStory } from './secret-delivery.mjs';
import { historyStory } from './secret-history.mjs';
import { safetyStory } from './secret-safety.mjs';

const run = Date.now().toString(36);
const id = (name) => `${name}-${run}`;
let node;
let browser;

before(async () => {
  node = await startNode();
  browser = await launch();
});

after(async () => {
  try {
    await browser?.close();
  } finally {
    await node?.stop();
  }
});

test('the history outlives sessions and memberships, until its user deletes it', (t) =>
  historyStory(t, { browser, url: node.url, id }));

test('no message is lost in silence', (t) => deliveryStory(t, { browser, url: node.url, id }));

test('in a group, a safety number confirms one person', (t) => safetyStory(t, { browser, url: node.url, id }));
