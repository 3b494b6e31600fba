// The page's side of its worker (sw.js): registers it, asks for new versions, and changes to one while nobody looks.
// Browsers look for a new worker when a page is opened, but a chat stays open for weeks.

import { missingIn } from './policy.js';

/** So long a page tries the addresses that its policy allows, before it reloads for another. */
const BLOCKED_MS = 2_000;
/** After a restart of a node all its pages connect at once. They look for a new version within this time. */
const LOOK_WITHIN_MS = 20_000;
/** Null where the browser has no workers: they need https or localhost. */
const container = navigator.serviceWorker ?? null;

/**
 * `mayReload()` tells whether a reload would lose nothing. `onMessage(message)` gets what the worker sends, which is what
 * the user chose in a notification.
 */
export function createPageWorker({ client, mayReload, onMessage }) {
  let registration = null;
  let started = Promise.resolve();
  /** The first worker finds a page of its own version. With each later one this page is outdated until its reload. */
  let hasWorker = container !== null && container.controller !== null;
  const isFirstVisit = !hasWorker;
  let outdated = false;
  let connects = 0;

  container?.addEventListener('controllerchange', () => {
    outdated = hasWorker;
    hasWorker = true;
    changeVersion();
  });
  container?.addEventListener('message', ({ data }) => onMessage(data));
  document.addEventListener('securitypolicyviolation', blocked);

  const start = () => {
    started = register();
    return started;
  };

  async function register() {
    if (container === null) return;
    try {
      // While the page is served from its sources, so is the worker.
      const type = globalThis.MADANG_BUNDLED ? 'classic' : 'module';
      registration = await container.register('sw.js', { type });
      registration.addEventListener('updatefound', () => {
        registration.installing?.addEventListener('statechange', changeVersion);
      });
      changeVersion();
    } catch {
      // The browser blocks workers, or no node has the whole version. The next connect tries again.
      registration = null;
    }
  }

  /** Runs after each change of the version, and when the page is hidden. */
  function changeVersion() {
    if (!document.hidden || !mayReload()) return;
    if (outdated) location.reload();
    else registration?.waiting?.postMessage({ type: 'take_over' });
  }

  /** A first visit has the line to itself: what it has not used is stored when it is hidden, or connects again. */
  const storeRest = () => container?.controller?.postMessage({ type: 'store_rest' });

  function hidden() {
    if (connects > 0) storeRest();
    changeVersion();
  }

  /** The page is connected. `nodes` are the addresses to which it may go on. */
  function connected(nodes) {
    registration?.active?.postMessage({ type: 'connected', nodes });
    if (!isFirstVisit || connects > 0) storeRest();
    // The browser looked for a new version when it opened the page.
    if (connects++ === 0) return;
    setTimeout(
      () => (registration === null ? start() : registration.update().catch(() => {})),
      Math.random() * LOOK_WITHIN_MS,
    );
  }

  /** A node that started after the page was loaded is not in its policy, and only a reload changes a policy. */
  function blocked({ blockedURI, originalPolicy }) {
    const nodes = client.urls;
    const address = `${blockedURI.replace(/^ws/, 'http')}/`;
    const node = missingIn(originalPolicy, nodes).find((each) => address.startsWith(`${each}/`));
    if (node === undefined || node === location.origin) return;
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data: isRenewed }) => {
      port1.close();
      if (isRenewed) setTimeout(reloadFor, BLOCKED_MS, node);
    };
    container?.controller?.postMessage({ type: 'blocked', nodes }, [port2]);
  }

  /** A page that works at another node waits until nobody looks. Another tab may have connected it to this one. */
  function reloadFor(node) {
    outdated = true;
    if (client.state.state === 'online' && client.url !== node) changeVersion();
    else if (mayReload()) location.reload();
  }

  /** Asks the browser to wake the worker when there is a connection, even if the page is closed by then. */
  const sendLater = () => registration?.sync?.register('unsent').catch(() => {});

  return {
    start,
    hidden,
    connected,
    sendLater,
    /** Waits while the worker is being registered. */
    registered: () => started.then(() => registration),
    get registration() {
      return registration;
    },
  };
}
