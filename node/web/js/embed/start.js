// @ts-check
// The first script of the frame of `<madang-chat>`. It connects and counts unread messages, and loads the chat page only
// when that is to be shown: a closed button may cost 10 KB in all.

import { pause, stayConnected } from './connection.js';

/** @import { ElementLink, RenewToken, ToFrame } from './types.js' */
/** @import { Room, Unread } from '../sdk.js' */

/** The server adds up all rooms for a count, so it is asked at most this often. */
const COUNT_EVERY_MS = 1_000;
const WAIT_MAX_MS = 30_000;
const CHANGES_COUNT = ['event', 'head', 'shed', 'read', 'room_added', 'room_removed', 'block'];
/** The addresses of the chat's files. */
const files = /** @type {Record<'embed' | 'page' | 'chat' | 'en' | 'ko' | 'style' | 'look' | 'live', string>} */ (
  document.body.dataset
);

// The browser lets only the origins in `frame-ancestors` be the parent. A window that another page has opened has none.
addEventListener('message', function greeted({ source, data, ports: [port] }) {
  if (source !== parent || parent === window || data !== 'madang' || !port) return;
  removeEventListener('message', greeted);
  port.onmessage = (first) => {
    const link = linkTo(port, first.data.settings);
    // The node has gone, or has another release by now.
    (link.settings.isLive ? runLive : run)(link).catch(() => link.tell({ wants: 'reload' }));
  };
});

/** @type {(port: MessagePort, settings: ElementLink['settings']) => ElementLink} */
function linkTo(port, settings) {
  /** @type {(response: Awaited<ReturnType<RenewToken>>) => void} */
  let tokenCame = () => {};
  let user = '';
  /** Whether no connection has accepted a token since the last request for one. */
  let isUnproven = false;
  /** @type {ElementLink['tell']} */
  const tell = (message) => port.postMessage(message);
  /** @type {ElementLink} */
  const link = {
    settings,
    urls: [],
    tell,
    hear() {},
    renewToken: ({ name, message }) =>
      new Promise((resolve) => {
        tell({ wants: 'token', ...(isUnproven && name && name !== 'expires' && { error: { name, message } }) });
        isUnproven = name !== 'expires';
        tokenCame = resolve;
        setTimeout(resolve, WAIT_MAX_MS, 'later');
      }),
    report(now, urls) {
      if (now.state === 'online') {
        if (user && user !== now.server.user) return tell({ wants: 'restart' });
        tell({ urls, ...(!user && { ready: { user: now.server.user } }) });
        [user, isUnproven] = [now.server.user, false];
      } else if (now.state === 'closed') {
        const { name, message } = now.error;
        if (name === 'wrong_user') tell({ wants: 'restart' });
        else if (name !== 'closed') tell({ wants: 'end', error: { name, message } });
      }
    },
  };
  port.onmessage = (/** @type {MessageEvent<ToFrame>} */ { data }) => {
    link.settings = data.settings ?? link.settings;
    link.urls = data.urls ?? link.urls;
    const { mayBegin } = link.settings;
    if (data.token === 'logged_out' && (user || !mayBegin)) tell({ wants: mayBegin ? 'restart' : 'end' });
    else if (data.token) tokenCame(data.token);
    else link.hear(data);
  };
  return link;
}

const evaluate = (/** @type {string} */ file) => import(new URL(file, location.href).href);

/** @param {ElementLink} link */
async function runLive(link) {
  // The element gives up a frame that stays silent.
  link.tell({});
  await (await evaluate(files.live)).showLive(link);
}

/** @param {ElementLink} link */
async function run(link) {
  const { connection, user, recount } = countUnread(link);
  while (!link.settings.isShown && !link.settings.mustSend) {
    const { room } = link.settings;
    await new Promise((resolve) => {
      link.hear = resolve;
    });
    if (room !== link.settings.room) void recount();
  }
  /** @type {(rel: string, href: string) => Promise<unknown>} */
  const load = (rel, href) =>
    new Promise((onload, onerror) => {
      document.head.append(Object.assign(document.createElement('link'), { rel, href, onload, onerror }));
    });
  for (const file of [files.page, files.chat, files[link.settings.language]])
    load('modulepreload', file).catch(() => {});
  const styles = [files.style, files.look].map((file) => load('stylesheet', file));
  const [{ prepare }] = await Promise.all([evaluate(files.embed), user, ...styles]);
  connection.stop();
  prepare(link, await user, connection.token, connection.urls);
  if (await user) await evaluate(files.page);
}

/** @param {ElementLink} link */
function countUnread(link) {
  let isDue = false;
  let isCounting = false;
  /** @type {(user: string) => void} */
  let userKnown;
  const user = new Promise((resolve) => {
    userKnown = resolve;
  });
  const online = (/** @type {string} */ name) => {
    userKnown(name);
    void recount();
  };
  const connection = stayConnected(link, online, (name) => void (CHANGES_COUNT.includes(name) && recount()));

  /** Resolves with whether the count is current. */
  async function count() {
    const { room } = link.settings;
    const response = /** @type {Partial<Room & Unread>} */ (
      await connection.socket
        ?.command(room ? 'room' : 'unread', room ? { room } : {}, WAIT_MAX_MS)
        .catch((error) => (error.temporary ? null : {}))
    );
    if (!response) return false;
    const { unread = 0, unread_in_threads = 0 } = response.my ?? response;
    const threads = response.my?.threads?.filter((thread) => thread.unread).length ?? response.threads ?? 0;
    link.tell({ unread: { count: unread - unread_in_threads, threads } });
    return !response.stale;
  }

  async function recount() {
    isDue = true;
    if (isCounting) return;
    isCounting = true;
    for (let waitMs = COUNT_EVERY_MS; isDue && connection.socket && !link.settings.isShown;) {
      isDue = false;
      const isCurrent = await count();
      isDue ||= !isCurrent;
      waitMs = isCurrent ? COUNT_EVERY_MS : Math.min(WAIT_MAX_MS, waitMs * 2);
      await pause(waitMs);
    }
    isCounting = false;
  }

  return { connection, user, recount };
}
