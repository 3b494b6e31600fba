// @ts-check
// The frame of `<madang-chat>` as a live chat: one watched room. A crowd loads it, so it has nothing of the chat page.

import { BaseClient, isGuest } from '../../../../sdk/typescript/src/base-client.js';
import { WatchedRoom } from '../../../../sdk/typescript/src/watch/watch.js';
import { h } from '../dom.js';
import { signalsView } from '../views/rooms/signals.js';
import { followLook, withListeners } from './link.js';
import { liveBlocks } from './live-blocks.js';
import { liveComposer } from './live-composer.js';
import { liveMessages } from './live-messages.js';
import { liveWords, setText, withNumber } from './live-words.js';

/** @import { ElementLink, Link, RenewToken } from './types.js' */
/** @import { MadangError } from '../sdk.js' */

/** The code of a link begins with the id of its room. */
const ROOM_ID_CHARS = 26;
const MESSAGES_MAX = 150;
const TOKEN_AGAIN_MS = 3_000;

/** @param {ElementLink} port */
export async function showLive(port) {
  const link = withListeners(port);
  const [token] = await Promise.all([firstToken(link), loadStyle()]);
  followLook(link);
  const room = roomOf(link);
  if (!room) return link.tell({ wants: 'end', error: { name: 'no_room', message: 'a live chat needs room or code' } });
  link.listen(() => roomOf(link) !== room && link.tell({ wants: 'restart' }));
  const client = connect(link, token);
  show(link, client, new WatchedRoom(client, room, { messagesMax: MESSAGES_MAX }));
}

const roomOf = (/** @type {Link} */ { settings }) => settings.code?.slice(0, ROOM_ID_CHARS) || settings.room;

const loadStyle = () =>
  new Promise((onload, onerror) => {
    // `make page` puts the name of the file here.
    const href = /** @type {{ MADANG_STYLE?: string }} */ (globalThis).MADANG_STYLE;
    document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href, onload, onerror }));
  });

/** @param {Link} link */
async function firstToken(link) {
  for (;;) {
    const response = await link.renewToken(/** @type {MadangError} */ ({ name: '' }));
    if (typeof response === 'object') return response.token;
    await new Promise((resolve) => setTimeout(resolve, TOKEN_AGAIN_MS));
  }
}

/** @type {(link: Link, firstToken: string) => BaseClient} */
function connect(link, firstToken) {
  let token = firstToken;
  /** @type {RenewToken} */
  async function renewToken(error) {
    // The element would give the same code again.
    if (token === link.settings.code) return 'logged_out';
    const response = await link.renewToken(error);
    if (typeof response === 'object') token = response.token;
    return response;
  }
  const client = new BaseClient(new URL('.', location.href).href, { knownUrls: link.urls, renewToken });
  client.on('state', (now) => {
    if (now.state !== 'online') return;
    // The name of a guest may differ at the next node, which is no change of user.
    const user = isGuest(now.server.user) ? '_guest' : now.server.user;
    link.report({ ...now, server: { ...now.server, user } }, client.urls);
  });
  // The watch ends with the same error.
  client.connect({ token }).catch(() => {});
  return client;
}

/** @type {(link: Link, client: BaseClient, watch: WatchedRoom) => void} */
function show(link, client, watch) {
  const title = h('h1', { dir: 'auto' });
  const watchers = h('span', { class: 'watchers' });
  const messages = liveMessages();
  const isShown = liveBlocks(client, drawSoon);
  const signals = signalsView((kind) => watch.signal(kind));
  const composer = liveComposer(watch, drawSoon, () => client.state.state === 'online');
  const foot = h('footer', {}, signals.el, composer.el);
  document.body.append(h('main', { id: 'app', class: 'live' }, h('header', {}, title, watchers), messages.el, foot));
  /** @type {'ended' | 'noAccess' | 'banned' | null} */
  let end = null;
  let isDue = false;

  function drawSoon() {
    if (!isDue) requestAnimationFrame(draw);
    isDue = true;
  }

  function draw() {
    isDue = false;
    const words = liveWords(link);
    const { room } = watch;
    const isOnline = client.state.state === 'online' && room !== undefined;
    document.title = room?.title || words.title;
    setText(title, document.title);
    // The sum of all nodes may lack this connection so far.
    const crowd = isOnline ? withNumber(words.watchers, Math.max(1, watch.watchers)) : words.connecting;
    setText(watchers, end ? '' : crowd);
    signals.update(end ? [] : (room?.signals ?? []), watch.maySignal, words.signals);
    composer.update(words, end ?? (isGuest(client.user) ? 'guest' : null));
    messages.update(watch.messages.filter(isShown), words, room !== undefined);
  }

  watch.on('change', drawSoon);
  watch.on('signals', signals.hear);
  client.on('state', drawSoon);
  link.listen(drawSoon);
  /** @param {MadangError} error */
  function ended({ name, message }) {
    if (end !== null) return;
    end = watch.room === undefined ? 'noAccess' : 'ended';
    if (name === 'banned') end = name;
    link.tell({ error: { name: watch.room === undefined ? 'no_access' : 'ended', message: `${name}: ${message}` } });
    client.close();
    drawSoon();
  }
  watch.on('end', ended);
  watch.ready.catch(ended);
  // A frame that is out of sight gets no animation frames.
  draw();
  link.tell({ isDrawn: true });
}
