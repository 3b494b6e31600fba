// Lists that load page by page. One grows with a button, the other shows a single page at a time.

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { actionButton } from './form.js';
import { pressInView } from './in-view.js';
import { partialNote } from './partial-note.js';
import { toast } from './toast.js';

/** The list keeps this many rows. What grows at the end is cut at the start. */
const ROWS_MAX = 1_000;

/**
 * A list that grows. `load(next)` returns `{ rows, next, partial }`, and `row(value, reload)` draws a row. `reload()`
 * starts again, `drop(isGone)` takes the rows of some values out. With `scrolls` the next page comes by itself when the
 * user nears the end.
 */
export function pagedList({ load, row, none, scrolls = false }) {
  const more = actionButton(t('rooms.more'), () => read(), { class: 'quiet', hidden: true }, toast);
  const look = scrolls ? pressInView(more) : () => {};
  const { partial, list, note, reload, read, drop } = pages({
    load,
    row,
    none,
    keep: true,
    after: (next) => {
      more.hidden = next === null;
      look();
    },
  });
  void reload();
  return { el: h('div', {}, partial.el, list, note, more), reload, drop };
}

/** A list that shows a single page at a time. */
export function pager({ load, row, none }) {
  let page = 1;
  const where = h('span', { class: 'hint', role: 'status' });
  const turn = (name, action) => actionButton(t(`list.${name}`), action, { hidden: true, data: { do: name } }, toast);
  const newest = turn('newest', () => reload());
  const older = turn('older', () => read());
  const { partial, list, note, reload, read } = pages({ load, row, none, keep: false, after: turned });

  function turned(next, first) {
    page = first ? 1 : page + 1;
    where.textContent = t('list.page', { n: page });
    older.hidden = next === null;
    newest.hidden = page === 1;
    where.hidden = older.hidden && newest.hidden;
    if (list.firstElementChild && page > 1) list.firstElementChild.scrollIntoView({ block: 'nearest' });
    // The pressed button vanishes on the first and the last page. Then the other one gets the focus.
    if (document.activeElement?.hidden || document.activeElement === document.body)
      [older, newest].find((button) => !button.hidden)?.focus();
  }

  void reload();
  return {
    el: h(
      'div',
      { class: 'pager' },
      partial.el,
      list,
      note,
      h('div', { class: 'pager-buttons' }, newest, where, older),
    ),
    reload,
  };
}

/** Runs `redraw`. If that takes the row with the focus, the row in its place gets it. */
export function keepingFocus(list, redraw) {
  const at = [...list.children].findIndex((row) => row.contains(document.activeElement));
  redraw();
  if (at < 0 || list.contains(document.activeElement)) return;
  const row = list.children[at] ?? list.lastElementChild ?? list.closest('dialog, .panel');
  row?.querySelector('button')?.focus({ preventScroll: true });
}

function pages({ load, row, none = t('list.none'), keep, after }) {
  const list = h('ul', { class: 'paged' });
  const note = h('p', { class: 'hint', role: 'status' }, t('room.loading'));
  const partial = partialNote({ retry: reload });
  let isPartial = false;
  /** Row → its value. */
  const values = new WeakMap();
  let next = null;
  let reads = 0;
  let shown = 0;

  function draw(value) {
    const el = row(value, reload);
    values.set(el, value);
    return el;
  }

  function sayIfEmpty() {
    note.textContent = list.childElementCount === 0 && next === null && !isPartial ? none : '';
  }

  function drop(isGone) {
    const gone = [...list.children].filter((el) => isGone(values.get(el)));
    if (gone.length === 0) return;
    keepingFocus(list, () => {
      for (const el of gone) el.remove();
    });
    sayIfEmpty();
  }

  async function read(first = false) {
    const own = ++reads;
    const page = await load(first ? null : next);
    // A late answer must not replace that to a newer question.
    if (own < shown) return;
    shown = own;
    const rows = page.rows.map(draw);
    if (first || !keep) keepingFocus(list, () => list.replaceChildren(...rows));
    else list.append(...rows);
    while (list.childElementCount > ROWS_MAX) list.firstElementChild.remove();
    next = page.next ?? null;
    isPartial = page.partial === true || (isPartial && keep && !first);
    partial.show(isPartial);
    sayIfEmpty();
    after(next, first);
  }

  async function reload() {
    try {
      await read(true);
    } catch (error) {
      note.textContent = errorText(error);
    }
  }

  return { partial, list, note, read, reload, drop };
}
