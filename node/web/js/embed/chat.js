// @ts-check
// Makes the chat page the frame of `<madang-chat>`: it follows the element's settings, and reports to it. This runs before
// the page's own script, which finds it as `host` (host.js). It is bundled alone, so it shares no state with the page.

import { h, isComposing } from '../dom.js';
import { beginView } from './begin.js';
import { followLook, withListeners } from './link.js';
import { NOTHING, watchBand } from './sight.js';
import { showSigns, unreadOf } from './signs.js';
import { keepUnsent } from './unsent.js';

/** @import { ElementLink, Host, Link } from './types.js' */
/** @import { App, TextKey } from '../types.js' */

/** The names that products use, which stay when a key changes. @type {Record<string, TextKey>} */
const TEXT_KEYS = {
  title: 'app.name',
  connecting: 'connection.connecting',
  placeholder: 'composer.placeholder',
  start: 'room.start',
  noRooms: 'start.waitText',
  noAccess: 'room.noAccess',
  pickRoom: 'room.pick',
};
/** Items of menus that need the page's own address, its storage or its notifications. */
const NOT_IN_FRAME = ['copyLink', 'save', 'unsave', 'hide', 'my-room', 'listeners'];
const NOT_IN_ONE_ROOM = ['forward', 'move-room'];
/** Less of the frame shows no more than its header or its composer. */
const IN_SIGHT_PX = 96;

/** `user` is empty for a visitor, for whom the page does not run. @type {(port: ElementLink, user: string, token: string, knownUrls: readonly string[]) => void} */
export function prepare(port, user, token, knownUrls) {
  isolate();
  document.body.append(h('div', { id: 'app' }), h('div', { id: 'toasts', class: 'toasts', role: 'status' }));
  const link = withListeners(port);
  followLook(link);
  const begin = beginView(link, user);
  if (!user) return welcome(link, begin);
  /** @type {Host} */
  const host = {
    user,
    token,
    clientOptions: { knownUrls, renewToken: link.renewToken, shareConnection: false },
    ...wordsOf(link),
    room: null,
    isInSight: false,
    band: NOTHING,
    listFoot: begin.button,
    hides: (name) => NOT_IN_FRAME.includes(name) || (host.room !== null && NOT_IN_ONE_ROOM.includes(name)),
    started(app, client) {
      client.on('state', (state) => link.report(state, client.urls));
      report(link, host, app);
      follow(link, host, app);
      showSigns(link, host, app);
      keepUnsent(link, host, app, begin);
      app.store.subscribe(begin.update);
    },
  };
  Object.assign(globalThis, { MADANG_HOST: host });
}

/** A visitor has only the form for a first message. @type {(link: Link, begin: ReturnType<typeof beginView>) => void} */
function welcome(link, begin) {
  const report = () => link.tell({ unsent: begin.unsent() });
  link.listen(({ settings, unsent }) => {
    if (settings && !settings.mayBegin) link.tell({ wants: 'restart' });
    if (!unsent) return;
    for (const { room, first } of unsent) {
      if (first) begin.restore(first);
      if (!room) continue;
      begin.fail();
      link.tell({ error: { name: 'not_sent', message: 'token() gives null although begin() has made a room' } });
    }
    begin.onChange(report);
    report();
    link.tell({ isDrawn: true });
  });
  link.tell({ claim: { user: '', room: null } });
}

/**
 * Takes away all that this frame could share with the ordinary page, with another frame or with the next user. The page
 * works without these, as in a browser that blocks them.
 */
function isolate() {
  /** @type {(owner: object, name: string, value?: unknown) => void} */
  const replace = (owner, name, value) => void Object.defineProperty(owner, name, { value });
  for (const name of ['localStorage', 'sessionStorage', 'indexedDB', 'caches', 'Notification']) replace(window, name);
  for (const name of ['locks', 'serviceWorker', 'storage', 'setAppBadge', 'clearAppBadge']) replace(navigator, name);
  class Unheard extends EventTarget {
    postMessage() {}
    close() {}
  }
  replace(window, 'BroadcastChannel', Unheard);
  // It would scroll the product's page too.
  const { scrollIntoView } = Element.prototype;
  Element.prototype.scrollIntoView = function (how) {
    scrollIntoView.call(this, Object.assign({ container: 'nearest' }, how));
  };
}

/** @param {Link} link */
const wordsOf = ({ settings: { language, texts } }) => ({
  language,
  texts: Object.fromEntries(Object.entries(TEXT_KEYS).map(([name, key]) => [key, Reflect.get(texts, name)])),
});

/** @type {(link: Link, host: Host, app: App) => void} */
function follow(link, host, app) {
  let onScreen = NOTHING;

  function apply() {
    const { room, isShown } = link.settings;
    const words = wordsOf(link);
    if (words.language !== host.language || JSON.stringify(words.texts) !== JSON.stringify(host.texts))
      app.setLanguage(Object.assign(host, words).language);
    if (room !== host.room) {
      host.room = room;
      show(room);
    }
    const band = isShown ? onScreen : NOTHING;
    if (band === host.band) return;
    host.band = band;
    host.isInSight = band === null || band.bottom - band.top >= IN_SIGHT_PX;
    dispatchEvent(new Event('sight-changed'));
    if (isShown) return;
    app.player.stop();
    // Nobody would see that the microphone is still on.
    for (const cancel of document.querySelectorAll('.recorder:not([hidden]) [data-do=cancel-voice]'))
      if (cancel instanceof HTMLElement) cancel.click();
  }

  /** @param {string | null} room */
  function show(room) {
    void app.go(room);
    dispatchEvent(new Event('sight-changed'));
  }

  link.listen(({ settings, show: room }) => {
    if (settings) apply();
    if (room) show(room);
  });
  watchBand((band) => {
    onScreen = band;
    apply();
  });
  apply();
}

/** @type {(link: Link, host: Host, app: App) => void} */
function report({ tell }, host, app) {
  /** @type {{ count: number, threads: number, room: string | null } | undefined} */
  let told;
  app.store.subscribe((_, { type, room }) => {
    if (type === 'session_ended') tell({ wants: 'end' });
    if (type === 'room_refused') tell({ error: { name: 'no_access', message: `the user is not in the room ${room}` } });
    tellChanges();
  });
  addEventListener('sight-changed', tellChanges);
  function tellChanges() {
    const { state } = app.store;
    // Before that the page does not know what the server allows.
    if (state.me === null) return;
    const { count, threads: places } = unreadOf(state, host.room);
    const [threads, room] = [places.length, state.open];
    if (told === undefined) tell({ isDrawn: true });
    if (count !== told?.count || threads !== told.threads) tell({ unread: { count, threads } });
    if (room !== (told?.room ?? null)) tell({ room: { room } });
    told = { count, threads, room };
  }
  const { press } = app;
  app.press = async (room, seq, button) => {
    const pressed = await press(room, seq, button);
    tell({ press: { room, seq, button } });
    return pressed;
  };
  addEventListener('keydown', (event) => {
    const { key, target, defaultPrevented } = event;
    const isFree = target instanceof Element && target.matches('body, .room-item, .room-column .composer-input');
    if (key === 'Escape' && isFree && !defaultPrevented && !isComposing(event)) tell({ toggle: { open: false } });
  });
}
