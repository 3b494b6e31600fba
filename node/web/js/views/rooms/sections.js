// @ts-check
// What the user does with sections: their headings, menus and dialogs.

import { roomListChoices } from '../../browser-storage.js';
import { t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { SECTIONS_MAX, shownSections } from '../../state/sections.js';
import { v, vIcon, vIconButton } from '../../vdom.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { field, form, refuse } from '../shared/form.js';
import { steady } from '../shared/live-list.js';
import { openMenu, SEPARATOR } from '../shared/menu.js';
import { toast } from '../shared/toast.js';

/** @import { VNode } from '../../preact.js' */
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
 * A group with its heading. `changed` redraws the list.
 * @type {(app: App, group: RoomGroup, rows: VNode[], changed: () => void) => VNode}
 */
export function groupView(app, { id, isOwn, name, folded }, rows, changed) {
  function fold() {
    if (isOwn) editSections(app, { kind: 'fold', id, folded: !folded });
    else roomListChoices.set(id, !folded);
    changed();
  }
  const toggle = v(
    'button',
    { type: 'button', class: 'group-toggle', tabindex: -1, 'aria-expanded': String(!folded), onclick: fold },
    vIcon('more'),
    v('span', { dir: 'auto' }, name),
  );
  const menu = isOwn && rowMenuButton('section-menu', name, (anchor) => sectionMenu(app, id, anchor));
  return v(
    'div',
    { key: id, class: 'room-group', 'data-section': isOwn ? id : null },
    v(
      'div',
      { class: 'group-head', draggable: isOwn ? 'true' : null, hidden: name === null },
      v('h2', {}, toggle),
      menu,
    ),
    v('ul', { class: 'rooms', ref: steady }, rows),
    isOwn && !folded && rows.length === 0 && v('p', { class: 'group-empty' }, t('sections.empty')),
  );
}

/** @type {(what: string, name: string | null, open: (anchor: Element) => void) => VNode} */
export const rowMenuButton = (what, name, open) =>
  vIconButton('dots', t('rooms.actions', { name }), (click) => open(/** @type {Element} */ (click.currentTarget)), {
    'aria-haspopup': 'menu',
    tabindex: -1,
    'data-do': what,
  });
