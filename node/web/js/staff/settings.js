// The server's settings: first what a community needs, then the rest, and who changed them.

import { h } from '../dom.js';
import { fullTime, knownText, t } from '../i18n/index.js';
import { render, v } from '../vdom.js';
import { confirmDialog } from '../views/shared/dialog.js';
import { follow } from '../views/shared/follow.js';
import { field, form, refuse } from '../views/shared/form.js';
import { drawLate } from '../views/shared/late.js';
import { toast } from '../views/shared/toast.js';
import { communityList } from './community.js';

/** These come first. A change of them may remove messages. */
const RETENTION = ['retention.days', 'retention.messages', 'retention.longer'];

/** The end of a setting's name → the unit in which people read it, and how many of the server's that is. */
const UNITS = [
  ['_ms', 'seconds', 1_000],
  ['_bytes_per_second', 'megabytes', 2 ** 20],
  ['_percent', 'percent', 1],
  ['per_s', 'perSecond', 1],
  ['.days', 'days', 1],
];

function unitOf(name) {
  const [, unit, size = 1] = UNITS.find(([end]) => name.endsWith(end)) ?? [];
  return { size, text: (value) => (unit ? t(`unit.${unit}`, { n: value / size }) : String(value)) };
}

export function settingsView(app) {
  const el = h('div', { class: 'staff-one' });
  const changes = h('ul', { class: 'paged changes' });

  function show(settings) {
    const list = (rows) => h('ul', { class: 'settings' }, rows);
    const tunables = (isWanted) =>
      list(settings.tunables.filter(({ name }) => isWanted(name)).map((each) => settingRow(app, each, showChanges)));
    showChanges(settings);
    return [
      h('h2', {}, t('configured.title')),
      h('p', { class: 'hint' }, t('configured.hint')),
      communityList(app, settings.configured),
      h('h2', {}, t('tunables.retention')),
      h('p', { class: 'hint' }, t('tunables.hint')),
      tunables((name) => RETENTION.includes(name)),
      h(
        'details',
        { class: 'advanced' },
        h('summary', {}, t('tunables.advanced')),
        h('p', { class: 'hint' }, t('tunables.hint')),
        tunables((name) => !RETENTION.includes(name)),
      ),
      h('h2', {}, t('tunables.changes')),
      changes,
    ];
  }

  function showChanges(settings) {
    const rows = settings.changes.map(changeRow);
    render(rows.length > 0 ? rows : v('li', {}, t('tunables.unchanged')), changes);
  }

  drawLate(el, () => app.call('tunables').then(show));
  // The forms keep what is typed.
  follow(app, el, () => app.call('tunables').then(showChanges), {});
  return [el];
}

/** A setting with its own form. Its description is in the page's language if this version knows the setting. */
function settingRow(app, { name, value, default: usual, min, max, what }, changed) {
  const { size, text } = unitOf(name);
  const bounds = t('tunables.bounds', { name, usual: text(usual), min: min / size, max: text(max) });
  const number = field(
    knownText(`tunable.${name}`, what),
    {
      name: 'value',
      type: 'number',
      min: min / size,
      max: max / size,
      step: size === 1 ? 1 : 'any',
      value: String(value / size),
      inputmode: size === 1 ? 'numeric' : 'decimal',
    },
    bounds,
  );
  const save = async () => {
    const typed = number.input.valueAsNumber;
    const value = size === 1 ? typed : Math.round(typed * size);
    // The server would name the bounds in its own unit.
    if (!Number.isInteger(value) || value < min || value > max)
      return refuse(number.input, t('tunables.outside', { min: min / size, max: text(max) }));
    const tune = async () => {
      changed(await app.call('tune', { name, value }));
      toast(t('tunables.saved', { name }));
    };
    if (name === 'retention.audit_sends_days' && value > 0)
      return void confirmDialog(t('tunables.forgets'), t('tunables.forgetsText', { value }), t('action.save'), tune);
    if (!RETENTION.includes(name)) return tune();
    confirmDialog(t('tunables.removes'), t('tunables.removesText', { name, value }), t('action.save'), tune);
  };
  return h('li', { data: { setting: name } }, form({ fields: [number.el], submit: t('action.save'), action: save }));
}

function changeRow({ at_ms, by, name, from, to }) {
  const { text } = unitOf(name);
  return v(
    'li',
    { class: 'entry' },
    v('span', {}, t('tunables.change', { by: `@${by}`, name, from: text(from), to: text(to) })),
    v('small', {}, fullTime(at_ms)),
  );
}
