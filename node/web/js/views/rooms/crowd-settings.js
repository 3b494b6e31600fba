// @ts-check
// The settings with which moderators calm a room, and the links with which people watch it without an account.

import { copyText } from '../../clipboard.js';
import { h, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { may } from '../../state/permissions.js';
import { createOnce } from '../shared/create-once.js';
import { openDialog } from '../shared/dialog.js';
import { durationField } from '../shared/durations.js';
import { field, form, switchRow } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { acceptsNumber } from '../shared/whole-number.js';
import { linkList } from './invite-links.js';

/** @import { Room } from '../../sdk.js' */
/** @import { App, RequestOf } from '../../types.js' */

/** @param {Room} room */
export const slowModeField = (room) =>
  field(
    t('settings.slow'),
    { type: 'number', name: 'slow_mode_s', min: 0, max: 86400, value: String(room.slow_mode_s ?? 0) },
    t('settings.slowHint'),
  );

/** Admins have slow mode among their other settings. @type {(app: App, room: Room) => HTMLElement} */
export function calmSection(app, room) {
  /** @param {Omit<RequestOf<'set_room'>, 'room'>} change */
  async function set(change) {
    app.store.dispatch({ type: 'room_loaded', room: await app.call('set_room', { room: room.room, ...change }) });
  }
  const slow = slowModeField(room);
  async function action() {
    if (!acceptsNumber(slow)) return;
    await set({ slow_mode_s: Number(slow.input.value) });
    toast(t('account.saved'));
  }
  const freeze = (/** @type {boolean} */ frozen) => set({ frozen });
  return h(
    'section',
    {},
    switchRow(t('crowd.freeze'), room.frozen, freeze, { name: 'frozen' }),
    !may(room, 'configure') && form({ fields: slow.el, submit: t('action.save'), action }),
  );
}

/** @type {(app: App, room: string) => HTMLElement} */
export function watchLinksSection(app, room) {
  const copy = async (/** @type {string} */ code) =>
    toast(t((await copyText(code)) ? 'secret.copied' : 'links.notCopied'));
  const list = linkList(app, room, { isWatch: true, copy });
  const make = plainButton('create-watch-link', t('links.create'), () => watchLinkDialog(app, room, list.reload));
  return h(
    'section',
    { class: 'watch-links' },
    h('h3', {}, t('crowd.links')),
    h('p', { class: 'hint' }, t('crowd.linksHint')),
    list.el,
    list.show,
    h('div', { class: 'actions' }, make),
  );
}

/** @type {(app: App, room: string, then: () => unknown) => void} */
function watchLinkDialog(app, room, then) {
  const create = createOnce(app, 'create_watch_link');
  openDialog(t('crowd.links'), (/** @type {() => void} */ close) => {
    const span = durationField(t('links.duration'), 'span', ['week', 'day', 'hour']);
    const signals = h('input', { type: 'checkbox', name: 'signals', checked: true });
    async function action() {
      await create({ room, ...span.read(), signals: signals.checked });
      close();
      await then();
    }
    const allowed = h('div', { class: 'option-list' }, h('label', {}, signals, t('crowd.signals')));
    return form({ fields: [span.el, allowed], submit: t('action.create'), action });
  });
}
