// The settings for notifications: those of this device, and those of the user on all devices.

import { notifies } from '../../browser-storage.js';
import { chime } from '../../chime.js';
import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { permission } from '../../sync/push-subscription.js';
import { openDialog } from '../shared/dialog.js';
import { actionButton, choice, field, form, switchRow } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { pauseButton } from './pause.js';

const SHOWN = ['all', 'sender', 'nothing'];
const NIGHT = { from: '22:00', to: '07:00' };

export function notificationSettingsDialog(app) {
  openDialog(t('notifications.title'), () => {
    const account = h('div', { class: 'fields' }, h('p', { class: 'hint', role: 'status' }, t('room.loading')));
    if (app.notifications.isOffered()) void loadAccount(app, account);
    else account.replaceChildren(h('p', { class: 'hint' }, t('notifications.notOffered')));
    return [deviceSection(app), account];
  });
}

function deviceSection(app) {
  const note = h('p', { class: 'hint', role: 'status' });
  const allow = actionButton(t('notifications.allow'), () => set(true), { data: { do: 'allow' } }, toast);
  const draw = () => {
    note.textContent = missing();
    allow.hidden = permission() !== 'default' || !notifies('device');
  };
  const set = async (on) => {
    await app.notifications.setDevice(on);
    draw();
  };
  draw();
  return h(
    'section',
    { class: 'switches' },
    h('h3', {}, t('notifications.device')),
    switchRow(t('notifications.on'), notifies('device'), set, { data: { do: 'notify-device' } }),
    note,
    allow,
    switchRow(
      t('notifications.sound'),
      notifies('sound'),
      async (on) => {
        notifies('sound', on);
        if (on) chime();
      },
      { data: { do: 'notify-sound' } },
    ),
  );
}

/** What keeps this device from ringing while the page is closed, or nothing. */
function missing() {
  if (!globalThis.isSecureContext) return t('notifications.needsHttps');
  const key = { denied: 'denied', default: 'ask', missing: needsInstall() ? 'install' : 'unsupported' }[permission()];
  return key === undefined || !notifies('device') ? '' : t(`notifications.${key}`);
}

/** iPhones have notifications for installed pages only. */
const needsInstall = () =>
  /iP(?:hone|ad)/.test(navigator.userAgent) && !matchMedia('(display-mode: standalone)').matches;

async function loadAccount(app, el) {
  try {
    const settings = await app.notifications.loadSettings(app.call('notification_settings'));
    const noPush = settings.web_push_key === undefined ? [h('p', { class: 'hint' }, t('notifications.noPush'))] : [];
    el.replaceChildren(
      ...noPush,
      h('div', {}, pauseButton(app)),
      shownSection(app, settings),
      quietSection(app, settings),
      roomsHint(),
    );
  } catch {
    el.replaceChildren(h('p', { class: 'problem', role: 'alert' }, t('notifications.notLoaded')));
  }
}

function shownSection(app, { show }) {
  const set = async (value) => {
    try {
      await app.call('set_notification_settings', { show: value });
      toast(t('account.saved'));
    } catch (error) {
      toast(errorText(error));
    }
  };
  // The first row is the chosen one.
  const rows = SHOWN.map((value) => [value, t(`notifications.show.${value}`)]);
  const el = choice(t('notifications.show'), 'show', rows, set);
  el.querySelector(`input[value="${SHOWN.includes(show) ? show : 'all'}"]`).checked = true;
  return h('section', {}, el);
}

function quietSection(app, { quiet_hours = null }) {
  const time_zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const time = (name) =>
    field(t(`notifications.${name}`), { type: 'time', name, required: true, value: (quiet_hours ?? NIGHT)[name] });
  const [from, to] = [time('from'), time('to')];
  const set = (hours) => app.call('set_notification_settings', { quiet_hours: hours });
  const hours = () => ({ from: from.input.value, to: to.input.value, time_zone });
  const times = form({
    fields: h('div', { class: 'time-span' }, from.el, to.el),
    submit: t('action.save'),
    action: async () => {
      await set(hours());
      toast(t('account.saved'));
    },
  });
  times.hidden = quiet_hours === null;
  const turn = async (on) => {
    // Without any field there are none any more.
    await set(on ? hours() : {});
    times.hidden = !on;
  };
  return h(
    'section',
    { class: 'switches' },
    switchRow(
      t('notifications.quiet'),
      quiet_hours !== null,
      turn,
      { data: { do: 'quiet-hours' } },
      t('notifications.quietHint', { zone: quiet_hours?.time_zone ?? time_zone }),
    ),
    times,
  );
}

const roomsHint = () => h('p', { class: 'hint' }, t('notifications.rooms'));
