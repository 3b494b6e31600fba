// The worker of the installed page: keeps the page's files (js/worker/page-files.js), so that it opens without a
// connection, and shows notifications while no page is open (js/worker/notifications.js).

import { clicked, received } from './js/worker/notifications.js';
import { answer, removeOld, renewPolicy, storePage, storeRest } from './js/worker/page-files.js';
import { sendOrphans } from './js/worker/send-orphans.js';

/** What a page may ask for, by the `type` of its message. */
const REQUESTS = {
  connected: ({ nodes }) => renewPolicy(nodes),
  store_rest: storeRest,
  /** The page's policy has kept it from one of these. */
  blocked: async ({ nodes }, [port]) => port.postMessage(await renewPolicy(nodes)),
  /** A newer version waits. It takes over when nobody looks at a page of the older one. */
  take_over: async () => {
    const pages = await self.clients.matchAll({ type: 'window', includeUncontrolled: true });
    if (pages.every((page) => page.visibilityState === 'hidden' || page.frameType === 'nested'))
      await self.skipWaiting();
  },
};

self.addEventListener('install', (event) => event.waitUntil(storePage()));
self.addEventListener('activate', (event) => event.waitUntil(removeOld().then(() => self.clients.claim())));
self.addEventListener('fetch', answer);
self.addEventListener('message', (event) => event.waitUntil(REQUESTS[event.data?.type]?.(event.data, event.ports)));
self.addEventListener('push', (event) => event.waitUntil(received(event)));
self.addEventListener('notificationclick', (event) => event.waitUntil(clicked(event)));
self.addEventListener('sync', (event) => event.waitUntil(sendOrphans()));
