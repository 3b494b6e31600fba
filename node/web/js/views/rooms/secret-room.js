// @ts-check
// What a secret room shows of itself: the lock, its warnings, and the dialog with the safety number.

import { h, icon, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { isSecretRoom } from '../../state/secret.js';
import { supportsSecretRooms } from '../../sync/secret-device.js';
import { openDialog } from '../shared/dialog.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';

/** @import { SecretStatus } from '../../sdk-secret.js' */
/** @import { App, State } from '../../types.js' */

/** A warning names so many people. The dialog has all. */
const NAMED_MAX = 3;
/** The start of a device's key is enough to tell it from the others. The safety number covers all of it. */
const KEY_CHARS = 12;

/** The lock beside the name of a secret room. */
export const secretMark = () =>
  h(
    'span',
    { class: 'icon-mark secret-mark', title: t('secret.mark') },
    icon('lock'),
    h('span', { class: 'sr-only' }, t('secret.mark')),
  );

/** What is different from other rooms. */
export const secretDifferences = () =>
  h(
    'section',
    { class: 'secret-differences' },
    h('p', {}, t('secret.about')),
    h(
      'ul',
      {},
      [
        t('secret.noHistory'),
        t('secret.noFeatures'),
        t('secret.noWords'),
        t('secret.notHidden'),
        t('secret.filesUnchanged'),
      ].map((text) => h('li', {}, text)),
    ),
  );

/** @type {(state: State, users: string[]) => string} */
export function namesOf({ names }, users) {
  const some = users.slice(0, NAMED_MAX).map((user) => names.get(user) ?? user);
  const n = users.length - some.length;
  return n > 0 ? t('secret.andMore', { names: some.join(', '), n }) : some.join(', ');
}

/**
 * The button for the header, and the warnings below it. Both are hidden in a plain room.
 * @param {App} app
 * @param {string} room
 */
export function secretView(app, room) {
  const compare = () => safetyDialog(app, room);
  const button = iconButton('lock', t('secret.safety'), compare, {
    class: 'icon-button secret-mark',
    data: { do: 'safety' },
    hidden: true,
  });
  const changed = h('span', { role: 'status' });
  const warning = h(
    'div',
    { class: 'secret-note changed', hidden: true },
    changed,
    h(
      'div',
      {},
      h('button', { type: 'button', data: { do: 'compare' }, onclick: compare }, t('secret.compare')),
      actionButton(t('secret.acknowledge'), acknowledge, { data: { do: 'acknowledge' } }, toast),
    ),
  );
  const note = h('p', { class: 'secret-note', role: 'status', hidden: true });

  async function acknowledge() {
    await app.secret.acknowledge(room);
    if (warning.contains(document.activeElement)) button.focus();
  }

  /** @param {State} state */
  function update(state) {
    const isShown = isSecretRoom(state, room) && state.rooms.get(room)?.my?.state === 'joined';
    if (!isShown && button.hidden) return;
    const status = isShown ? state.secrets.get(room) : undefined;
    const users = status?.changed ?? [];
    for (const user of [...users, ...(status?.withoutDevice ?? [])].slice(0, 2 * NAMED_MAX)) app.sync.requestName(user);
    button.hidden = !isShown;
    warning.hidden = users.length === 0;
    setText(changed, warning.hidden ? '' : t('secret.changed', { names: namesOf(state, users) }));
    setText(note, isShown ? noteOf(state, room, status) : '');
    note.hidden = note.textContent === '';
  }

  return { button, el: h('div', { class: 'secret-notes' }, warning, note), update };
}

/** @type {(el: HTMLElement, text: string) => void} A screen reader would read the same text again. */
function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

/** @type {(state: State, room: string, status: SecretStatus | undefined) => string} */
function noteOf(state, room, status) {
  if (!supportsSecretRooms()) return t('error.secret_unsupported');
  if (!state.offersSecretRooms && state.connection.state === 'online') return t('secret.off');
  const others = status?.withoutDevice.filter((user) => user !== state.me?.user) ?? [];
  if (others.length > 0) return t('secret.withoutDevice', { names: namesOf(state, others) });
  // Nobody has keys before the first message.
  return status?.state === 'waiting' && state.rooms.get(room)?.last ? t('secret.waiting') : '';
}

/**
 * @param {App} app
 * @param {string} room
 */
function safetyDialog(app, room) {
  openDialog(t('secret.safety'), () => {
    const el = h('div', { class: 'safety' });
    /** @type {unknown[]} */
    let drawn = [];
    /** @param {State} state */
    function draw(state) {
      if (!el.isConnected && drawn.length > 0) return stop();
      const status = state.secrets.get(room);
      if (drawn[0] === status && drawn[1] === state.names) return;
      drawn = [status, state.names];
      el.replaceChildren(...safetyOf(state, status));
    }
    const stop = app.store.onPaint(draw);
    draw(app.store.state);
    // It may scroll, and has nothing else that takes the focus.
    return h(
      'div',
      { class: 'safety', tabindex: 0, role: 'group', 'aria-label': t('secret.safety') },
      el,
      secretDifferences(),
    );
  });
}

/** @type {(state: State, status: SecretStatus | undefined) => HTMLElement[]} */
function safetyOf({ names }, status) {
  const groups = status?.safetyNumber?.match(/\d{5}/g);
  if (!status || !groups) return [h('p', { class: 'hint' }, t('secret.noNumber'))];
  /** @type {(user: string, keys: readonly string[]) => HTMLElement} */
  const member = (user, keys) =>
    h(
      'li',
      { data: { user } },
      h('strong', { dir: 'auto' }, names.get(user) ?? user),
      h('small', {}, `@${user} · ${t('secret.devices', { n: keys.length })}`),
      status.changed.includes(user) && h('span', { class: 'badge' }, t('secret.changedMark')),
      h('code', {}, keys.map((key) => key.slice(0, KEY_CHARS)).join(' ')),
    );
  const members = [
    ...Object.entries(status.roster).map(([user, keys]) => member(user, keys)),
    ...status.withoutDevice.map((user) => member(user, [])),
  ];
  return [
    h(
      'p',
      { class: 'safety-number' },
      groups.map((group) => h('span', {}, `${group} `)),
    ),
    h('p', { class: 'hint' }, t('secret.safetyText')),
    h('ul', { class: 'safety-devices', 'aria-label': t('secret.members') }, members),
  ];
}
