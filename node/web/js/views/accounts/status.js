// The user's own status and visibility.

import { h } from '../../dom.js';
import { dayEnd, fullTime, t } from '../../i18n/index.js';
import { lacks } from '../../state/permissions.js';
import { ownStatus } from '../../state/presence.js';
import { untilText } from '../shared/durations.js';
import { actionButton, field, form, selectField, switchRow } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { toast } from '../shared/toast.js';

const MINUTE_MS = 60_000;
/** How long a status lasts. These are durations, because the clock of a device may be wrong. */
const DURATIONS = {
  open: () => undefined,
  half: () => 30 * MINUTE_MS,
  hour: () => 60 * MINUTE_MS,
  four: () => 240 * MINUTE_MS,
  today: (now_ms) => dayEnd(now_ms) - now_ms,
  week: () => 7 * 24 * 60 * MINUTE_MS,
};

export function statusSection(app) {
  const el = h('section');
  drawLate(el, () => app.activity.loadOwnPresence().then(() => [h('h3', {}, t('status.title')), ...controls(app)]));
  return el;
}

function controls(app) {
  const { ownPresence } = app.store.state;
  const current = ownStatus(app.store.state, Date.now()) ?? {};
  const emoji = field(t('status.emoji'), { name: 'status_emoji', maxlength: 16, value: current.emoji ?? '' });
  const text = field(t('status.text'), {
    name: 'status_text',
    maxlength: 128,
    value: current.text ?? '',
    placeholder: t('status.example'),
  });
  const { expires_ms } = current;
  const ends = Object.keys(DURATIONS).map((key) => [key, t(`until.${key}`)]);
  if (expires_ms) ends.unshift(['keep', untilText(expires_ms)]);
  const end = selectField(t('status.until'), 'status_until', ends);
  const now = h('p', { class: 'hint', role: 'status' });
  const showCurrent = () => {
    now.textContent = statusText(ownStatus(app.store.state, Date.now()));
  };
  const clear = actionButton(
    t('status.clear'),
    async () => {
      await app.activity.setPresence({ status: {} });
      emoji.input.value = text.input.value = '';
      showCurrent();
    },
    { data: { do: 'clear-status' } },
    toast,
  );
  showCurrent();
  return [
    now,
    !lacks(app.store.state, 'set_status') &&
      form({
        fields: [h('div', { class: 'status-words' }, emoji.el, text.el), end.el],
        submit: t('status.save'),
        beside: clear,
        action: async () => {
          const until =
            end.input.value === 'keep' ? { expires_ms } : { for_ms: DURATIONS[end.input.value](Date.now()) };
          const words = { emoji: emoji.input.value.trim(), text: text.input.value.trim() };
          const status = Object.fromEntries(Object.entries(words).filter(([, value]) => value !== ''));
          await app.activity.setPresence({
            status: Object.keys(status).length > 0 ? { ...status, ...until } : {},
          });
          showCurrent();
          toast(t('account.saved'));
        },
      }),
    switchRow(
      t('status.invisible'),
      ownPresence.invisible,
      (on) => (on ? app.activity.setPresence({ state: 'invisible' }) : becomeVisible(app)),
      { name: 'invisible' },
      t('status.invisibleHint'),
    ),
  ];
}

/** The page reported no use while its user was invisible. A node of 0.6.0 refuses `visible`, and needs only `online`. */
async function becomeVisible(app) {
  await app.activity.setPresence({ state: 'visible' }).catch((error) => {
    if (error.name !== 'bad_request') throw error;
  });
  await app.activity.setPresence({ state: 'online' });
}

function statusText(status) {
  if (status === null) return t('status.none');
  const words = [status.emoji, status.text].filter(Boolean).join(' ');
  return status.expires_ms
    ? t('status.nowUntil', { words, time: fullTime(status.expires_ms) })
    : t('status.now', { words });
}
