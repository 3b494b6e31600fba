// @ts-check
// What the lists share that change while the user works in them. Their rows have keys, and are patched in place.

import { render, v } from '../../vdom.js';
import { runOnce } from './form.js';
import { inPage } from './moved-clicks.js';
import { toast } from './toast.js';

/** @import { ComponentChildren, VNode } from '../../preact.js' */
/** @import { App, State } from '../../types.js' */

/**
 * Prepares a list whose order changes, also as its `ref`. A node that is moved loses the selection, and in some browsers
 * the focus and the press. So a row that is in use stays, and the others move around it. Preact calls `moveBefore`.
 * @param {HTMLElement | null} list
 */
export const steady = (list) => list && Object.assign(list, { moveBefore });

/** @type {(this: HTMLElement, row: HTMLElement, next: Element | null) => void} */
function moveBefore(row, next) {
  const move = (Reflect.get(Element.prototype, 'moveBefore') ?? this.insertBefore).bind(this);
  if (!row.matches(':active, :focus-within') && !getSelection()?.containsNode(row, true)) return void move(row, next);
  // The browser would scroll after the one row that has stayed.
  row.style.overflowAnchor = 'none';
  const rows = [...this.children];
  const [from, to] = [rows.indexOf(row), next ? rows.indexOf(next) : rows.length];
  for (const other of rows.slice(from + 1, to)) move(other, row);
  for (const other of rows.slice(to, from).reverse()) move(other, row.nextSibling);
}

/**
 * Draws into `el`. If the focused element is no longer there, its row gets the focus, or the row in its place.
 * @type {(content: ComponentChildren, el: HTMLElement) => void}
 */
export function drawList(content, el) {
  const focused = document.activeElement;
  if (focused === null || !el.contains(focused)) return render(content, el);
  const stops = () => [...el.querySelectorAll('li')].flatMap((row) => row.querySelector('a, button') ?? []);
  const row = focused.closest('li') ?? el;
  const first = row.querySelector('a, button') ?? focused;
  const at = stops().indexOf(first);
  render(content, el);
  if (document.activeElement === focused) return;
  const own = inPage(focused) ?? (row.isConnected ? row.querySelector('a, button') : inPage(first));
  const heir = own ?? stops()[at] ?? stops().at(-1) ?? el.closest('dialog, .panel, aside')?.querySelector('button');
  if (heir instanceof HTMLElement) heir.focus({ preventScroll: true });
}

/**
 * Returns `update(state)`, which draws only if one of the `inputs` has changed.
 * @type {(inputs: (state: State) => unknown[], draw: (state: State) => void) => (state: State) => void}
 */
export function onChange(inputs, draw) {
  let drawn = /** @type {unknown[]} */ ([]);
  return (state) => {
    const before = drawn;
    drawn = inputs(state);
    if (drawn.length !== before.length || drawn.some((input, at) => input !== before[at])) draw(state);
  };
}

/**
 * Draws now, and after each change of the inputs until `el` leaves the page.
 * @type {(app: App, el: Element, ...how: Parameters<typeof onChange>) => void}
 */
export function whileShown({ store }, el, inputs, draw) {
  const update = onChange(inputs, draw);
  const stop = store.onPaint((state) => void (el.isConnected ? update(state) : stop()));
  update(store.state);
}

/**
 * Rows below their heading. All parts stand in one list, since a row keeps its element only within its parent.
 * @type {(title: string, rows: VNode[]) => VNode[]}
 */
export function headedRows(title, rows) {
  const heading = v('h3', {}, title, ' ', v('span', { class: 'count' }, rows.length));
  return rows.length === 0 ? [] : [v('li', { key: `:${title}` }, heading), ...rows];
}

/**
 * A button in a row, which shows errors as a toast. Its name is its key, so it never turns into another under a press.
 * @type {(name: string, label: ComponentChildren, action: () => unknown, look?: string | null, props?: object) => VNode}
 */
export function vButton(name, label, action, look, props) {
  const onclick = (/** @type {Event} */ click) => runOnce(click.currentTarget, action, toast);
  return v('button', { key: name, type: 'button', class: look, 'data-do': name, onclick, ...props }, label);
}
