// @ts-check
// Dragging in the room list: a room into a section or out of it, and a section to another place.

import { editSections } from './sections.js';

/** @import { SectionEdit } from '../../state/sections.js' */
/** @import { App } from '../../types.js' */

/** @typedef {{ edit: SectionEdit, el: HTMLElement, mark: 'before' | 'after' | 'into' }} Drop */

/** @type {(target: EventTarget | null, selector: string) => HTMLElement | null} */
const around = (target, selector) => (target instanceof Element ? target.closest(selector) : null);
/** @type {(row: Element | null) => string | null} */
const roomOf = (row) => row?.querySelector('a')?.dataset.room ?? null;
/** @type {(group: Element | null) => string | null} */
const sectionOf = (group) => group?.getAttribute('data-section') ?? null;

/** @type {(el: HTMLElement, drag: DragEvent) => boolean} */
function isInUpperHalf(el, { clientY }) {
  const { top, height } = el.getBoundingClientRect();
  return clientY < top + height / 2;
}

/** @type {(room: string, drag: DragEvent) => Drop | null} */
function dropOfRoom(room, drag) {
  const group = around(drag.target, '.room-group');
  if (group === null) return null;
  const to = sectionOf(group);
  const row = around(drag.target, 'li');
  if (to === null || row === null) return { edit: { kind: 'move', room, to, before: null }, el: group, mark: 'into' };
  const isAbove = isInUpperHalf(row, drag);
  const before = roomOf(isAbove ? row : row.nextElementSibling);
  return { edit: { kind: 'move', room, to, before }, el: row, mark: isAbove ? 'before' : 'after' };
}

/** @type {(id: string, drag: DragEvent) => Drop | null} */
function dropOfSection(id, drag) {
  const el = around(drag.target, '[data-section]');
  if (el === null) return null;
  const isAbove = around(drag.target, '.group-head') !== null || isInUpperHalf(el, drag);
  const before = sectionOf(isAbove ? el : el.nextElementSibling);
  return { edit: { kind: 'reorder', id, before }, el, mark: isAbove ? 'before' : 'after' };
}

/** @type {(app: App, list: HTMLElement) => void} */
export function offerDrags(app, list) {
  /** What a drop at the pointer would do. Null unless something of the list is dragged. */
  let dropAt = /** @type {((drag: DragEvent) => Drop | null) | null} */ (null);
  const unmark = () => list.querySelector('[data-drop]')?.removeAttribute('data-drop');

  function end() {
    dropAt = null;
    unmark();
  }

  list.addEventListener('dragstart', (start) => {
    if (app.store.state.sections === null) return;
    const room = roomOf(around(start.target, 'li'));
    const section = sectionOf(around(start.target, '.room-group'));
    if (room !== null) dropAt = (drag) => dropOfRoom(room, drag);
    else if (section !== null) dropAt = (drag) => dropOfSection(section, drag);
    start.dataTransfer?.setData('application/x-madang-list', '1');
    if (start.dataTransfer) start.dataTransfer.effectAllowed = 'all';
    // The row may leave the list meanwhile, which then does not get this event.
    start.target?.addEventListener('dragend', end, { once: true });
  });
  list.addEventListener('dragenter', (drag) => dropAt && drag.preventDefault());
  list.addEventListener('dragover', (drag) => {
    unmark();
    const drop = dropAt?.(drag);
    if (!drop) return;
    drag.preventDefault();
    if (drag.dataTransfer) drag.dataTransfer.dropEffect = 'move';
    drop.el.dataset.drop = drop.mark;
  });
  list.addEventListener('dragleave', (drag) => around(drag.relatedTarget, '.room-groups') === null && unmark());
  list.addEventListener('drop', (drag) => {
    const drop = dropAt?.(drag);
    end();
    if (!drop) return;
    drag.preventDefault();
    editSections(app, drop.edit);
  });
}
