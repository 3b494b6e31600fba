// @ts-check
// What the user does with sections: their headings, menus and dialogs.

import { roomListChoices } from '../../browser-storage.js';
import { h, icon, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { SECTIONS_MAX, shownSections } from '../../state/sections.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { field, form, refuse } from '../shared/form.js';
import { openMenu, SEPARATOR } from '../shared/menu.js';
import { toast } from '../shared/toast.js';

/** @import { SectionEdit } from '../../state/sections.js' */
/** @import { App } from '../../types.js' */
/** @import { RoomGroup } from './room-groups.js' */

const NAME_LENGTH_MAX = 64;
/** So many edits wait for a connection. */
const EDITS_MAX = 500;

/** @type {(app: App, edit: SectionEdit) => void} */
export function editSections({ store }, edit) {
  if ((store.state.sections?.edits.length ?? 0) >= EDITS_MAX) toast(t('sections.tooManyEdits'));
  else store.dispatch({ type: 'sections_edited', edit });
}

/** @type {(title: string, submit: string, value: string, use: (name: string) => void) => void} */
function nameDialog(title, submit, value, use) {
  const props = { name: 'section', value, maxlength: NAME_LENGTH_MAX, autocomplete: 'off', autofocus: true };
  const { el, input } = field(t('sections.name'), props, t('sections.hint'));
  openDialog(title, (/** @type {() => void} */ close) =>
    form({
      fields: [el],
      submit,
      action() {
        const name = input.value.trim();
        if (name === '') return refuse(input, t('sections.needsName'));
        use(name);
        close();
      },
    }),
  );
  input.select();
}

/**
 * @param {App} app
 * @param {string} [room] Its first room.
 */
export function newSectionDialog(app, room) {
  if (shownSections(app.store.state).length >= SECTIONS_MAX) return toast(t('sections.tooMany', { n: SECTIONS_MAX }));
  nameDialog(t('sections.new'), t('sections.create'), '', (name) => {
    const id = newId();
    editSections(app, { kind: 'create', id, name });
    if (room !== undefined) editSections(app, { kind: 'move', room, to: id, before: null });
  });
}

/**
 * The menu that puts a room into a section, or elsewhere in its own.
 * @type {(app: App, room: string, anchor: Element | { x: number, y: number }) => void}
 */
export function moveRoomMenu(app, room, anchor) {
  const { state } = app.store;
  const all = shownSections(state);
  const own = all.find(({ rooms }) => rooms.includes(room));
  /** @type {(to: string | null, before?: string | null) => void} */
  const move = (to, before = null) => editSections(app, { kind: 'move', room, to, before });
  const beside = own?.rooms.filter((each) => state.rooms.has(each)) ?? [];
  const items = [
    ...all
      .filter((section) => section !== own)
      .map(({ id, name }) => ({ name: 'to-section', icon: 'folder', label: name, run: () => move(id) })),
    { name: 'new-section', icon: 'plus', label: t('sections.new'), run: () => newSectionDialog(app, room) },
    SEPARATOR,
    ...(own ? stepItems(beside, room, (before) => move(own.id, before)) : []),
    own && { name: 'no-section', icon: 'close', label: t('sections.takeOut'), run: () => move(null) },
  ];
  openMenu(anchor, items, { label: t('sections.move') });
}

/**
 * The items that move `id` one place in `ids`.
 * @param {string[]} ids
 * @param {string} id
 * @param {(before: string | null) => void} put
 */
function stepItems(ids, id, put) {
  const at = ids.indexOf(id);
  /** @type {(way: 'up' | 'down', to: number) => object} */
  const item = (way, to) => ({
    name: `move-${way}`,
    icon: way,
    label: t(`sections.${way}`),
    run: () => put(ids[to] ?? null),
  });
  return [at > 0 && item('up', at - 1), at < ids.length - 1 && item('down', at + 2)];
}

/** @type {(app: App, id: string, anchor: Element | { x: number, y: number }) => void} */
export function sectionMenu(app, id, anchor) {
  const all = shownSections(app.store.state);
  const name = all.find((section) => section.id === id)?.name;
  if (name === undefined) return;
  const rename = () =>
    nameDialog(t('sections.rename'), t('action.save'), name, (to) =>
      editSections(app, { kind: 'rename', id, name: to }),
    );
  const remove = () =>
    confirmDialog(t('sections.delete'), t('sections.deleteText', { name }), t('sections.delete'), () =>
      editSections(app, { kind: 'delete', id }),
    );
  const ids = all.map((section) => section.id);
  const items = [
    { name: 'rename-section', icon: 'pen', label: t('sections.rename'), run: rename },
    ...stepItems(ids, id, (before) => editSections(app, { kind: 'reorder', id, before })),
    SEPARATOR,
    { name: 'delete-section', icon: 'bin', label: t('sections.delete'), run: remove, danger: true },
  ];
  openMenu(anchor, items, { label: t('rooms.actions', { name }) });
}

/**
 * The element of a group. The list puts its rows into `items`.
 * @param {App} app
 * @param {RoomGroup} first
 * @param {() => void} changed Redraws the list.
 */
export function groupView(app, { id, isOwn }, changed) {
  const label = h('span', { dir: 'auto' });
  const toggle = h(
    'button',
    { type: 'button', class: 'group-toggle', tabindex: -1, onclick: fold },
    icon('more'),
    label,
  );
  const menu = iconButton('dots', '', () => sectionMenu(app, id, menu), {
    'aria-haspopup': 'menu',
    tabindex: -1,
    data: { do: 'section-menu' },
  });
  const head = h('div', { class: 'group-head', draggable: String(isOwn) }, h('h2', {}, toggle), isOwn && menu);
  const items = h('ul', { class: 'rooms' });
  const empty = h('p', { class: 'group-empty' }, t('sections.empty'));
  const el = h('div', { class: 'room-group', data: isOwn ? { section: id } : {} }, head, items, isOwn && empty);
  let drawn = '';

  function fold() {
    const folded = toggle.getAttribute('aria-expanded') === 'true';
    if (isOwn) editSections(app, { kind: 'fold', id, folded });
    else roomListChoices.set(id, folded);
    changed();
  }

  /** @param {RoomGroup} group */
  function update({ name, folded, rooms }) {
    const signature = JSON.stringify([name, folded, rooms.length === 0]);
    if (signature === drawn) return;
    drawn = signature;
    head.hidden = name === null;
    empty.hidden = folded || rooms.length > 0;
    label.textContent = name;
    toggle.setAttribute('aria-expanded', String(!folded));
    menu.title = menu.ariaLabel = t('rooms.actions', { name });
  }

  return { el, items, update };
}
