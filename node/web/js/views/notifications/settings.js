// The settings for notifications: those of this device, and those of the user on all devices.

import { notifies } from '../../browser-storage.js';
import { chime } from '../../chime.js';
import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { permission } from '../../sync/push-subscription.js';
import { openDialog } from '../shared/dialog.js';
import { actionButton, choice, field, form, selectField, switchRow } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { toast } from '../shared/toast.js';
import { pauseButton } from './pause.js';

const NOTIFY = ['all', 'default', 'groups', 'mentions', 'nothing'];
const SHOWN = ['all', 'sender', 'nothing'];
const NIGHT = { from: '22:00', to: '07:00' };

export function notificationSettingsDialog(app) {
  openDialog(t('notifications.title'), () => {
    const account = h('div', { class: 'fields' });
    drawLate(account, () => loadAccount(app));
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
    const was = notifies('device');
    try {
      await app.notifications.setDevice(on);
    } catch (error) {
      // The switch goes back.
      notifies('device', was);
      throw error;
    }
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

async function loadAccount(app) {
  const { loadSettings, change } = app.notifications;
  const settings = await loadSettings();
  const levels = NOTIFY.filter((value) => value !== 'default' || value === settings.notify);
  const notifyRows = levels.map((value) => [value, t(`notify.${value}`), t(`notify.${value}.how`)]);
  const showRows = SHOWN.map((value) => [value, t(`notifications.show.${value}`)]);
  return [
    settings.web_push_key === undefined && h('p', { class: 'hint' }, t('notifications.noPush')),
    h('div', {}, pauseButton(app)),
    settings.notify &&
      savedChoice(t('notify.title'), 'notify', notifyRows, settings.notify, (notify) => change({ notify })),
    h('p', { class: 'hint' }, t('notifications.rooms')),
    savedChoice(t('notifications.show'), 'show', showRows, settings.show, (show) => change({ show })),
    quietSection(app, settings),
  ];
}

/** A choice that is saved at once. If that fails, it shows again what holds: `saved`, or else the first row. */
export function savedChoice(legend, name, rows, saved, save) {
  const el = choice(legend, name, rows, async (value) => {
    try {
      await save(value);
      saved = value;
      toast(t('account.saved'));
    } catch (error) {
      showSaved();
      toast(errorText(error));
    }
  });
  function showSaved() {
    (el.querySelector(`input[value="${saved}"]`) ?? el.querySelector('input')).checked = true;
  }
  showSaved();
  return h('section', {}, el);
}

function quietSection(app, { quiet_hours = null }) {
  const own = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const zones = [...new Set([quiet_hours?.time_zone ?? own, own])].map((name) => [name, name]);
  const zone = selectField(t('notifications.zone'), 'time_zone', zones);
  const time = (name) =>
    field(t(`notifications.${name}`), { type: 'time', name, required: true, value: (quiet_hours ?? NIGHT)[name] });
  const [from, to] = [time('from'), time('to')];
  const set = (hours) => app.call('set_notification_settings', { quiet_hours: hours });
  const hours = () => ({ from: from.input.value, to: to.input.value, time_zone: zone.input.value });
  const times = form({
    fields: [h('div', { class: 'time-span' }, from.el, to.el), zone.el],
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
      t('notifications.quietHint'),
    ),
    times,
  );
}
