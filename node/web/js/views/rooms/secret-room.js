// @ts-check
// What a secret room shows of itself: the lock and its warnings.

import { h, icon, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { isSecretRoom } from '../../state/secret.js';
import { supportsSecretRooms } from '../../sync/secret-device.js';
import { safetyDialog } from '../secret/safety.js';
import { warningsView } from '../secret/warnings.js';

/** @import { SecretStatus } from '../../sdk-secret.js' */
/** @import { App, State } from '../../types.js' */

/** A warning names so many people. The dialog has all. */
const NAMED_MAX = 3;

/** The lock beside the name of a secret room. */
export const secretMark = () =>
  h(
    'span',
    { class: 'icon-mark secret-mark', title: t('secret.mark') },
    icon('lock'),
    h('span', { class: 'sr-only' }, t('secret.mark')),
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
  const warnings = warningsView(app, room);
  const note = h('p', { class: 'secret-note', role: 'status', hidden: true });

  /** @param {State} state */
  function update(state) {
    const isShown = isSecretRoom(state, room) && state.rooms.get(room)?.my?.state === 'joined';
    if (!isShown && button.hidden) return;
    const status = isShown ? state.secrets.get(room) : undefined;
    for (const users of status ? [status.withoutDevice, status.unreached, status.invited] : [])
      for (const user of users.slice(0, NAMED_MAX)) app.sync.requestName(user);
    button.hidden = !isShown;
    button.classList.toggle('is-compared', status?.isCompared === true);
    warnings.update(state);
    setText(note, isShown ? noteOf(state, room, status) : '');
    note.hidden = note.textContent === '';
  }

  return { button, el: h('div', { class: 'secret-notes' }, warnings.el, note), update };
}

/** @type {(el: HTMLElement, text: string) => void} A screen reader would read the same text again. */
function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

/** @type {(state: State, room: string, status: SecretStatus | undefined) => string} */
function noteOf(state, room, status) {
  if (!supportsSecretRooms()) return t('error.secret_unsupported');
  if (!state.offersSecretRooms && state.connection.state === 'online') return t('secret.off');
  const { withoutDevice = [], unreached = [], invited = [] } = status ?? {};
  const others = [...new Set([...withoutDevice, ...unreached])].filter((user) => user !== state.me?.user);
  const absent = [
    others.length > 0 && t('secret.withoutDevice', { names: namesOf(state, others) }),
    invited.length > 0 && t('secret.invited', { names: namesOf(state, invited) }),
  ].filter(Boolean);
  if (absent.length > 0) return absent.join(' ');
  // Nobody has keys before the first message.
  return status?.state === 'waiting' && !status.isUnlinked && state.rooms.get(room)?.last ? t('secret.waiting') : '';
}
