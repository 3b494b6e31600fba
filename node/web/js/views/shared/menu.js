// A menu of actions: at the button or the pointer, and a sheet at the bottom of a phone. Roles and keys are those of
// WAI-ARIA's menu pattern. It stands in a <dialog>, which keeps it above the page and closes on Escape.

import { h, icon, plainButton } from '../../dom.js';
import { host } from '../../host.js';
import { errorText } from '../../i18n/index.js';
import { closesBeside, openModal } from './dialog.js';
import { PHONE } from './screen.js';
import { toast } from './toast.js';

/** An item that is a line between two groups. */
export const SEPARATOR = Symbol('separator');
/** The distance to the anchor and to the edges of the page. */
const GAP_PX = 6;
const ITEMS = '[role^=menuitem]';

/**
 * `anchor` is an element, or a point `{ x, y }`. An item is `{ name, label, icon, run, danger }`, a `SEPARATOR`, or an
 * element with a row of items; what is false is left out. `run` runs after the menu has closed, and its error is shown.
 * `label` names the menu, by default as its button is named. A sheet shows `about` above the items.
 */
export function openMenu(anchor, items, { label = anchor.getAttribute('aria-label'), about = null } = {}) {
  const close = () => el.close();
  const menu = h(
    'div',
    { role: 'menu', 'aria-label': label, onkeydown: (key) => pressed(key, menu, close) },
    withoutEmptyGroups(items.filter((item) => item && !host?.hides(item.name))).map((item) => itemElement(item, close)),
  );
  const el = h('dialog', { class: 'menu', 'aria-label': label }, about, menu);
  const all = [...menu.querySelectorAll(ITEMS)];
  menu.addEventListener('focusin', ({ target }) => {
    for (const item of all) item.tabIndex = item === target ? 0 : -1;
  });
  menu.addEventListener('pointermove', ({ target }) => target.closest(ITEMS)?.focus({ preventScroll: true }));
  // Some systems send this only when the key or the button that has opened the menu is released.
  el.addEventListener('contextmenu', (request) => request.preventDefault());
  closesBeside(el);
  // The anchor may vanish when it loses the focus.
  const box = anchor instanceof Element ? anchor.getBoundingClientRect() : new DOMRect(anchor.x, anchor.y);
  openModal(el);
  const fit = () => place(el, box);
  fit();
  addEventListener('resize', fit);
  el.addEventListener('close', () => removeEventListener('resize', fit));
  all[0]?.focus();
  return el;
}

function withoutEmptyGroups(items) {
  const single = items.filter((item, at) => item !== SEPARATOR || (at > 0 && items[at - 1] !== SEPARATOR));
  return single.at(-1) === SEPARATOR ? single.slice(0, -1) : single;
}

function itemElement(item, close) {
  if (item === SEPARATOR) return h('hr');
  if (item instanceof Element) return item;
  async function choose() {
    close();
    try {
      await item.run();
    } catch (error) {
      toast(errorText(error));
    }
  }
  return plainButton(item.name, [item.icon ? icon(item.icon) : h('span', { class: 'icon' }), item.label], choose, {
    role: 'menuitem',
    class: item.danger && 'danger',
  });
}

function pressed(key, menu, close) {
  if (key.ctrlKey || key.metaKey || key.altKey || key.key === ' ') return;
  const next = key.key === 'Tab' ? null : nextItem(menu, key);
  if (next === undefined) return;
  key.preventDefault();
  if (next === null) close();
  else next.focus();
}

/** Up and down lead through the rows, left and right along one, a letter to the next row that begins with it. */
function nextItem(menu, { key, target }) {
  const rows = [...menu.children].filter((row) => row.tagName !== 'HR');
  const at = rows.findIndex((row) => row.contains(target));
  const around = (list, index) => list.at(index % list.length);
  if (key === 'ArrowLeft' || key === 'ArrowRight') {
    const beside = [...rows[at].querySelectorAll(ITEMS)];
    return around(beside, beside.indexOf(target) + (key === 'ArrowLeft' ? -1 : 1));
  }
  const index = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[key];
  const begins = (row) => key.length === 1 && row.textContent.toLowerCase().startsWith(key.toLowerCase());
  const row = index === undefined ? [...rows.slice(at + 1), ...rows].find(begins) : around(rows, index);
  return row?.querySelector(ITEMS) ?? row;
}

/** Below the anchor if there is room, otherwise above or beside it, and never outside the page. */
function place(el, { left, right, top, bottom }) {
  el.style.left = el.style.top = '';
  if (PHONE.matches) return;
  const { offsetWidth: width, offsetHeight: height } = el;
  const fits = (from, size, page) => from >= GAP_PX && from + size <= page - GAP_PX;
  const within = (from, size, page) => Math.max(GAP_PX, Math.min(from, page - size - GAP_PX));
  const y = [bottom + GAP_PX, top - height - GAP_PX].find((from) => fits(from, height, innerHeight));
  const sides = y === undefined ? [right + GAP_PX, left - width - GAP_PX] : [left, right - width];
  const x = sides.find((from) => fits(from, width, innerWidth));
  el.style.left = `${within(x ?? left, width, innerWidth)}px`;
  el.style.top = `${within(y ?? top, height, innerHeight)}px`;
}
