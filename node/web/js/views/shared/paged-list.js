// Lists that load page by page. One grows with a button, the other shows a single page at a time.

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { actionButton } from './form.js';
import { pressInView } from './in-view.js';
import { drawList, steady, whileShown } from './live-list.js';
import { partialNote } from './partial-note.js';
import { toast } from './toast.js';

/** The list keeps this many rows. What grows at the end is cut at the start. */
const ROWS_MAX = 1_000;
const NO_PAGES = { rows: [], next: null, partial: false, count: 0 };

const withPage = (before, { rows, next = null, partial = false }) => ({
  rows: [...before.rows, ...rows].slice(-ROWS_MAX),
  next,
  partial: before.partial || partial,
  count: before.count + 1,
});

/**
 * A list that grows. `load(next)` returns `{ rows, next, partial }`, and `row(value, reload)` describes a row with its
 * key. `reload()` reads the shown pages again, `drop(isGone)` takes the rows of some values out, and `loaded` resolves
 * after the first page. With `scrolls` the next page comes by itself when the user nears the end. With `app` the rows
 * follow people's names, and what `inputs(state, values)` lists. `isShown(value)` sifts what was loaded.
 */
export function pagedList({ scrolls = false, app = null, inputs = () => [], ...rest }) {
  const more = actionButton(t('rooms.more'), () => read(), { class: 'quiet', hidden: true }, toast);
  const look = scrolls ? pressInView(more) : () => {};
  const after = (next) => {
    more.hidden = next === null;
    look();
  };
  const { parts, reload, read, drop, draw, values } = pages({ ...rest, keep: true, after });
  const el = h('div', { 'data-loading': true }, parts, more);
  if (app) whileShown(app, el, (state) => [state.names, values(), ...inputs(state, values())], draw);
  return { el, reload, drop, values, loaded: reload().then(() => el.removeAttribute('data-loading')) };
}

/** A list that shows a single page at a time. */
export function pager({ load, row, none }) {
  let page = 1;
  const where = h('span', { class: 'hint', role: 'status' });
  const turn = (name, action) => actionButton(t(`list.${name}`), action, { hidden: true, data: { do: name } }, toast);
  const newest = turn('newest', () => reload());
  const older = turn('older', () => read());
  const { parts, list, reload, read } = pages({ load, row, none, keep: false, after: turned });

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

  const buttons = h('div', { class: 'pager-buttons' }, newest, where, older);
  const el = h('div', { class: 'pager', 'data-loading': true }, parts, buttons);
  void reload().then(() => el.removeAttribute('data-loading'));
  return { el };
}

function pages({ load, row, none = t('list.none'), isShown = () => true, keep, after }) {
  const list = steady(h('ul', { class: 'paged' }));
  const note = h('p', { class: 'hint', role: 'status' }, t('room.loading'));
  const partial = partialNote({ retry: reload });
  let shown = NO_PAGES;
  let reads = 0;
  let answered = 0;

  function draw() {
    // A row that moves between two pages comes twice.
    const rows = new Map(shown.rows.map((value) => row(value, reload)).map((each) => [each.key ?? each, each]));
    drawList([...rows.values()], list);
  }

  function show(pages) {
    shown = pages;
    draw();
    partial.show(shown.partial);
    note.textContent = shown.rows.length === 0 && shown.next === null && !shown.partial ? none : '';
  }

  function drop(isGone) {
    const rows = shown.rows.filter((value) => !isGone(value));
    if (rows.length < shown.rows.length) show({ ...shown, rows });
  }

  async function read(first = false) {
    const own = ++reads;
    const page = await load(first ? null : shown.next);
    let all = withPage(first || !keep ? NO_PAGES : shown, page);
    while (all.count < shown.count && all.next !== null && all.rows.length < ROWS_MAX)
      all = withPage(all, await load(all.next));
    // A late answer must not replace that to a newer question.
    if (own < answered) return;
    answered = own;
    show({ ...all, rows: all.rows.filter(isShown) });
    after(all.next, first);
  }

  async function reload() {
    try {
      await read(true);
    } catch (error) {
      note.textContent = errorText(error);
    }
  }

  return { parts: [partial.el, list, note], list, read, reload, drop, draw, values: () => shown.rows };
}
