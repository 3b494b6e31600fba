// The page of a logged-in user: the room list, the open room and a panel, or as many of them as the screen has room for.

import { h } from '../dom.js';
import { host } from '../host.js';
import { t } from '../i18n/index.js';
import { buildPanel } from '../routing/panels.js';
import { isSecretRoom } from '../state/secret.js';
import { watchTrust } from '../sync/secret-trust.js';
import { listenForKeys } from './keys.js';
import { noRoomView } from './rooms/first-steps.js';
import { roomView } from './rooms/room.js';
import { roomListView } from './rooms/room-list.js';
import { unreadKeyPressed } from './rooms/unread-rooms.js';
import { searchPanel } from './search/search.js';
import { switcherDialog } from './search/switcher.js';
import { connectionStatusView } from './shared/connection-status.js';
import { hasOpenDialog } from './shared/dialog.js';
import { hostPanels, panelTitle } from './shared/panel.js';
import { FOUR_COLUMNS, PHONE, THREE_COLUMNS } from './shared/screen.js';

const WIDTHS = [PHONE, THREE_COLUMNS, FOUR_COLUMNS];

export function shellView(app) {
  const list = roomListView(app);
  const status = connectionStatusView(app);
  const main = h('main', { class: 'main' });
  const sidebar = h('section', { class: 'sidebar', 'aria-label': t('rooms.title') }, list.head, list.el);
  const el = h('div', { class: 'shell' }, sidebar, main);
  const noRoom = noRoomView(app);
  let room = null;
  let shown;
  const panels = hostPanels(el, {
    router: app.router,
    build: (name) => buildPanel(app, name),
    changed: () => draw(app.store.state),
  });
  document.addEventListener('keydown', pressed);
  // It comes first, because Escape alone means something else in many places.
  const unreadKeys = (key) => host?.room || unreadKeyPressed(app, key);
  document.addEventListener('keydown', unreadKeys, { capture: true });
  const stopTrust = watchTrust(app);
  const stopKeys = listenForKeys(list.step);
  for (const width of WIDTHS) width.addEventListener('change', fit);

  /**
   * The list gives way where a panel would leave the room too narrow. On a phone it is the page's main part until a room
   * is open. The connection status stands in the list, or above all where that may be out of sight.
   */
  function fit() {
    const hasPanel = panelTitle() !== null;
    const fitsAll = app.store.state.thread === null ? THREE_COLUMNS : FOUR_COLUMNS;
    const withoutList = hasPanel && !PHONE.matches && !fitsAll.matches;
    el.classList.toggle('with-panel', hasPanel && !PHONE.matches);
    el.classList.toggle('without-list', withoutList);
    sidebar.inert = main.inert = hasPanel && PHONE.matches;
    sidebar.setAttribute('role', PHONE.matches ? 'main' : 'navigation');
    const isAbove = PHONE.matches || withoutList || host?.room;
    if (status.el.parentElement === (isAbove ? el : sidebar)) return;
    if (isAbove) el.prepend(status.el);
    else list.head.after(status.el);
  }

  /**
   * Ctrl+K leads to another room. In a room, Ctrl+F searches all of its messages. Pressed again it is the browser's own
   * search, as it always is in a secret room.
   */
  function pressed(key) {
    if (hasOpenDialog() || host?.room) return;
    const isSearchable = shown !== null && !isSecretRoom(app.store.state, shown);
    if (isShortcut(key, 'k')) switcherDialog(app);
    else if (isShortcut(key, 'f') && isSearchable && !key.target.closest('.search-panel')) searchPanel(app, shown);
    else return;
    key.preventDefault();
  }

  function show(id) {
    shown = id;
    room?.destroy();
    room = id === null ? null : roomView(app, id);
    main.replaceChildren((room ?? noRoom).el);
    el.classList.toggle('in-room', id !== null);
  }

  function update(state) {
    panels.update(state);
    draw(state);
  }

  function draw(state) {
    fit();
    if (state.open !== shown) show(state.open);
    list.update(state);
    status.update(state);
    (room ?? noRoom).update(state);
  }

  function destroy() {
    for (const width of WIDTHS) width.removeEventListener('change', fit);
    panels.destroy();
    document.removeEventListener('keydown', pressed);
    document.removeEventListener('keydown', unreadKeys, { capture: true });
    room?.destroy();
    status.destroy();
    list.destroy();
    stopKeys();
    stopTrust();
  }

  return { el, update, reveal: (seq) => room?.reveal(seq), seek: (seq) => room?.seek(seq), destroy };
}

/** A letter with Ctrl, or with Cmd on Apple devices. With a Korean keyboard its key types another letter. */
function isShortcut({ key, code, ctrlKey, metaKey, altKey, shiftKey }, letter) {
  const wanted = /Mac|iP(?:hone|ad)/.test(navigator.platform) ? metaKey && !ctrlKey : ctrlKey && !metaKey;
  return (
    wanted &&
    !altKey &&
    !shiftKey &&
    (/^[a-z]$/i.test(key) ? key.toLowerCase() === letter : code === `Key${letter.toUpperCase()}`)
  );
}
