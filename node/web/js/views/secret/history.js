// @ts-check
// The history of secret chats in this browser: also of chats that the user has left, or that the server has lost.

import { isSharedComputer } from '../../database.js';
import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { isSecretRoom } from '../../state/secret.js';
import { supportsSecretRooms, waitsToBeAsked } from '../../sync/secret-device.js';
import { sectionButton } from '../accounts/security-section.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { drawLate } from '../shared/late.js';
import { toast } from '../shared/toast.js';
import { loadHistoryButton, saveHistoryButton } from './history-file.js';

/** @import { KeptRoom, SecretMessage } from '../../sdk-secret.js' */
/** @import { App, Child, State } from '../../types.js' */

const SHOWN_AT_ONCE = 100;

/** @param {App} app A part of the account dialog. */
export function historySection(app) {
  const { offersSecretRooms, rooms } = app.store.state;
  const isUsed = offersSecretRooms || [...rooms.values()].some(({ secret }) => secret);
  const show = sectionButton('show-history', t('history.show'), () => roomsDialog(app));
  return h(
    'section',
    {
      class: 'security',
      hidden: !isUsed || !supportsSecretRooms() || waitsToBeAsked(app.store.state),
      data: { section: 'history' },
    },
    h('h3', {}, t('history.title')),
    h('p', {}, t(isSharedComputer() ? 'history.shared' : 'history.about')),
    h('div', { class: 'staff-links' }, show, saveHistoryButton(app), loadHistoryButton(app)),
  );
}

/**
 * Asks the browser not to evict the history, and says at once what has happened to it. Returns `stop()`.
 * @param {App} app
 */
export function watchSecretStorage(app) {
  let hasAsked = false;
  let told = app.store.state.secretStorage;
  return app.store.subscribe(({ secretStorage, secrets }) => {
    if (secrets.size === 0 && secretStorage !== 'failed') return;
    if (!hasAsked && !isSharedComputer()) navigator.storage?.persist?.().catch(() => {});
    hasAsked = true;
    if (secretStorage === told) return;
    told = secretStorage;
    if (told === 'failed') toast(t('error.storage_failed'));
    if (told === 'lost' && !isSharedComputer())
      openDialog(t('history.title'), () => [
        h('p', {}, t('history.vanished')),
        h('div', { class: 'actions' }, loadHistoryButton(app)),
      ]);
  });
}

/**
 * Above a secret room: that a shared computer waits to be asked, that its messages cannot be stored, or that this device
 * has some that the server has lost.
 * @param {App} app
 * @param {string} room
 */
export function historyNote(app, room) {
  const text = h('span', { role: 'status' });
  const lost = async () => (await app.secret.kept()).lost(room);
  const show = sectionButton('show-lost', t('history.show'), () => messagesDialog(app, t('history.title'), lost));
  const use = sectionButton('use-secrets', t('secret.useHere'), () => app.store.dispatch({ type: 'secrets_wanted' }));
  const el = h('div', { class: 'secret-note secret-notes', hidden: true, data: { note: 'history' } }, text, show, use);
  /** @param {State} state */
  function update(state) {
    const n = state.lostMessages.get(room) ?? 0;
    const asks = waitsToBeAsked(state) && supportsSecretRooms();
    const shared = isSharedComputer() && t(asks ? 'secret.notHere' : 'history.shared');
    const problem = state.secretStorage === 'failed' ? t('error.storage_failed') : shared;
    const now = isSecretRoom(state, room) ? problem || (n > 0 ? t('history.lost', { n }) : '') : '';
    if (text.textContent === now) return;
    text.textContent = now;
    el.hidden = now === '';
    show.hidden = Boolean(problem);
    use.hidden = !asks;
  }
  return { el, update };
}

/** @type {(title: string, load: (reload: () => Promise<void>) => Promise<Child[]>) => void} */
function lateDialog(title, load) {
  // It may scroll, and have nothing else that takes the focus.
  const el = h('div', { class: 'kept', tabindex: 0, role: 'group', 'aria-label': title });
  drawLate(el, load);
  openDialog(title, () => el);
}

/** @param {App} app */
function roomsDialog(app) {
  lateDialog(t('history.title'), async (reload) => {
    const kept = await app.secret.kept();
    /** @param {KeptRoom} each */
    function row({ room, title, messages }) {
      const name = title || t('secret.mark');
      const all = async () => [...(await kept.page({ room, limit: Infinity })).events, ...(await kept.lost(room))];
      const forget = () =>
        confirmDialog(name, t('history.eraseRoom'), t('history.erase'), () => kept.forget(room).then(reload));
      return h(
        'li',
        { data: { room } },
        h('div', {}, h('strong', { dir: 'auto' }, name), h('small', {}, t('history.count', { n: messages }))),
        sectionButton('read', t('history.show'), () => messagesDialog(app, name, all)),
        sectionButton('forget', t('history.erase'), forget, 'danger'),
      );
    }
    const rooms = await kept.rooms();
    return [
      rooms.length > 0 ? h('ul', { class: 'sessions' }, rooms.map(row)) : h('p', {}, t('history.count', { n: 0 })),
    ];
  });
}

/** @type {(app: App, title: string, load: () => Promise<SecretMessage[]>) => void} The newest come first. */
function messagesDialog({ store }, title, load) {
  /** @param {SecretMessage} message */
  const row = ({ user, at_ms, text, secret_file }) =>
    h(
      'li',
      {},
      h('small', {}, store.state.names.get(user) ?? user, at_ms > 0 && ` · ${fullTime(at_ms)}`),
      h('p', { dir: 'auto' }, secret_file && `[${secret_file.name}] `, text),
    );
  lateDialog(title, async () => {
    const rest = (await load()).filter(({ deleted, unreadable }) => !deleted && !unreadable);
    rest.sort((one, other) => other.at_ms - one.at_ms || other.seq - one.seq);
    const list = h('ol');
    const more = sectionButton('earlier', t('room.earlier'), showMore);
    function showMore() {
      list.append(...rest.splice(0, SHOWN_AT_ONCE).map(row));
      more.hidden = rest.length === 0;
    }
    showMore();
    return [list, more];
  });
}
