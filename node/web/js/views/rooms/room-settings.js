// The settings of a room for its moderators: limits, features, permissions, invite links, bans, webhooks, archive
// and deletion.

import { h, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { isMuted, may, RIGHTS, ROLES, rankOf } from '../../state/permissions.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { actionButton, field, form } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { acceptsNumber } from '../shared/whole-number.js';
import { bansSection } from './bans.js';
import { calmSection, slowModeField, watchLinksSection } from './crowd-settings.js';
import { defaultRoomSection } from './default-room.js';
import { linksSection } from './invite-links.js';
import { SIGNS, signOf } from './signals.js';
import { webhooksSection } from './webhooks.js';

const FEATURES = ['typing', 'receipts', 'reactions', 'threads', 'presence'];

/** Whether the dialog has a section for this member. */
export const hasSettings = (room) =>
  ['configure', 'moderate', 'invite', 'archive', 'delete_room'].some((what) => may(room, what));

export function settingsDialog(app, id) {
  const room = app.store.state.rooms.get(id);
  openDialog(t('settings.title'), (close) =>
    [
      may(room, 'moderate') && !room.archived && !isMuted(room) && calmSection(app, room),
      may(room, 'configure') && rulesSection(app, room),
      may(room, 'invite') && linksSection(app, id),
      room.kind === 'open' && may(room, 'links') && watchLinksSection(app, id),
      room.kind !== 'direct' && !room.secret && defaultRoomSection(app, id),
      may(room, 'moderate') && bansSection(app, id),
      may(room, 'configure') && !room.secret && webhooksSection(app, id),
      archiveSection(app, room, close),
    ].filter(Boolean),
  );
}

function rulesSection(app, room) {
  const slow = slowModeField(room);
  const places = field(
    t('settings.places'),
    { type: 'number', name: 'places_max', min: 2, value: String(room.places_max) },
    t('settings.placesHint', { n: room.members }),
  );
  const own = room.own_retention ?? {};
  const kept = ['days', 'messages'].map((name) =>
    field(
      t(`settings.${name}`),
      { type: 'number', name: `retention_${name}`, min: 0, value: String(own[name] ?? 0) },
      t('settings.keepHint'),
    ),
  );
  const features = FEATURES.filter((name) => name !== 'threads' || !room.secret).map((name) =>
    tick(`feature.${name}`, name, room.features?.[name] !== false),
  );
  if (room.kind === 'open') features.push(tick('feature.preview', 'preview', room.features?.preview === true));
  const signals = signalChoices(room);
  const rights = RIGHTS.map((name) => roleChoice(room, name));
  return h(
    'section',
    {},
    form({
      fields: [
        slow.el,
        places.el,
        ...kept.map((each) => each.el),
        h(
          'fieldset',
          { class: 'option-list' },
          h('legend', {}, t('settings.features')),
          features.map((each) => each.el),
        ),
        room.kind === 'open' && signals.el,
        h(
          'fieldset',
          { class: 'option-list' },
          h('legend', {}, t('settings.rights')),
          rights.map((each) => each.el),
        ),
      ],
      submit: t('action.save'),
      action: async (el) => {
        if (![slow, places, ...kept].every(acceptsNumber)) return;
        const submitted = valuesIn(el);
        const shown = { days: 0, messages: 0, ...room.own_retention };
        const changed = {
          ...number('slow_mode_s', slow, room),
          ...number('places_max', places, room),
          ...(await retention(kept, shown, async () => (await app.call('room', { room: room.room })).own_retention)),
          ...part('features', features, { preview: false, ...room.features }),
          ...part('rights', rights, room.rights),
          ...signals.changed(room),
        };
        if (Object.keys(changed).length > 0)
          app.store.dispatch({
            type: 'room_loaded',
            room: await app.call('set_room', { room: room.room, ...changed }),
          });
        room = app.store.state.rooms.get(room.room);
        showSaved(el, submitted, valuesIn(rulesSection(app, room)));
        toast(t('account.saved'));
      },
    }),
  );
}

const controlsIn = (el) => [...el.querySelectorAll('input, select')];
const keyOf = ({ type, name, value }) => (type === 'checkbox' ? `${name} ${value}` : name);
const propertyOf = ({ type }) => (type === 'checkbox' ? 'checked' : 'value');
const valuesIn = (el) => new Map(controlsIn(el).map((control) => [keyOf(control), control[propertyOf(control)]]));

/** Only changes are sent, so the room may have others' changes too. What the user has changed since Save stays. */
function showSaved(el, submitted, saved) {
  for (const control of controlsIn(el)) {
    const [key, property] = [keyOf(control), propertyOf(control)];
    if (control[property] === submitted.get(key)) control[property] = saved.get(key) ?? false;
  }
}

/** Returns a number if it changed. The server validates it. */
function number(name, { input }, room) {
  const value = Number(input.value);
  return value !== (room[name] ?? 0) && { [name]: value };
}

/** @typedef {{ days: number, messages: number }} Limits */

/**
 * @param {{ input: HTMLInputElement }[]} fields
 * @returns {Limits}
 */
function typedRetention([days, messages]) {
  return { days: Number(days.input.value), messages: Number(messages.input.value) };
}

/**
 * Returns both limits if one has changed. The server takes them together, so the other one is the room's current value:
 * somebody may have changed it while the dialog was open.
 * @param {{ input: HTMLInputElement }[]} fields
 * @param {Limits} shown
 * @param {() => Promise<Partial<Limits> | undefined>} read
 */
async function retention(fields, shown, read) {
  const typed = typedRetention(fields);
  if (typed.days === shown.days && typed.messages === shown.messages) return false;
  const current = (await read()) ?? {};
  const days = typed.days === shown.days ? (current.days ?? 0) : typed.days;
  const messages = typed.messages === shown.messages ? (current.messages ?? 0) : typed.messages;
  return { retention: { days, messages } };
}

/** Returns only the changed values, because the server refuses permissions above the user's own role. */
function part(name, controls, known = {}) {
  const changed = controls.filter((each) => each.value() !== known[each.name]).map((each) => [each.name, each.value()]);
  return changed.length > 0 && { [name]: Object.fromEntries(changed) };
}

function tick(key, name, checked) {
  const input = h('input', { type: 'checkbox', name, checked });
  return { name, el: h('label', {}, input, t(key)), value: () => input.checked };
}

/** The kinds that have a sign, and those that a program has given the room. */
function signalChoices({ signals = [] }) {
  const inputs = [...new Set([...signals, ...Object.keys(SIGNS)])].map((kind) =>
    h('input', { type: 'checkbox', name: 'signals', value: kind, checked: signals.includes(kind) }),
  );
  const labels = inputs.map((input) => h('label', {}, input, signOf(input.value)));
  const chosen = () => inputs.filter(({ checked }) => checked).map(({ value }) => value);
  const offered = (kinds) => inputs.map(({ value }) => value).filter((kind) => kinds.includes(kind));
  return {
    el: h('fieldset', { class: 'option-list signal-choices' }, h('legend', {}, t('crowd.signals')), labels),
    changed: (room) => chosen().join() !== offered(room.signals ?? []).join() && { signals: chosen() },
  };
}

function roleChoice(room, name) {
  const now = room.rights?.[name] ?? 'member';
  const mine = rankOf(room.my.role);
  const select = h(
    'select',
    { name, disabled: rankOf(now) > mine },
    ROLES.map((role) =>
      h('option', { value: role, selected: role === now, disabled: rankOf(role) > mine }, t(`role.${role}`)),
    ),
  );
  return {
    name,
    el: h('label', {}, h('span', { class: 'grow' }, t(`right.${name}`)), select),
    value: () => select.value,
  };
}

function archiveSection(app, room, close) {
  const id = room.room;
  const turn = async (op) => {
    app.store.dispatch({ type: 'room_loaded', room: await app.call(op, { room: id }) });
    close();
  };
  const remove = () =>
    confirmDialog(t('settings.delete'), t('settings.deleteText'), t('settings.delete'), async () => {
      await app.call('delete_room', { room: id });
      close();
      app.store.dispatch({ type: 'room_removed', room: id });
    });
  const buttons = [
    may(room, 'archive') &&
      actionButton(
        t(room.archived ? 'settings.unarchive' : 'settings.archive'),
        () => turn(room.archived ? 'unarchive' : 'archive'),
        { data: { do: 'archive' } },
        toast,
      ),
    may(room, 'delete_room') && plainButton('delete-room', t('settings.delete'), remove, { class: 'danger' }),
  ].filter(Boolean);
  return (
    buttons.length > 0 &&
    h('section', {}, h('p', { class: 'hint' }, t('settings.archiveText')), h('div', { class: 'actions' }, buttons))
  );
}
