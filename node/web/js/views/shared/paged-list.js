// Lists that load page by page, and follow their data (follow.js). One grows with a button, the other shows a single page
// at a time.

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { isRemoved } from '../../state/removed.js';
import { byEvent, follow } from './follow.js';
import { actionButton } from './form.js';
import { pressInView } from './in-view.js';
import { drawList, steady, whileShown } from './live-list.js';
import { partialNote } from './partial-note.js';
import { toast } from './toast.js';

/** The list keeps this many rows. What grows at the end is cut at the start. */
const ROWS_MAX = 1_000;
/** These events leave the words of their message as they are. */
const KEEP_WORDS = ['reacted', 'voted', 'pressed', 'pinned'];

/**
 * A list that grows. It takes the rules of follow.js, and:
 * - `load(next, isAsked)` returns `{ rows, next, partial }`, and `row(value, reload)` describes a row with its key.
 * - `messagesOf(value)` lists the messages whose words a row shows. The row follows their edits, and goes with them.
 * - `isShown(value)` sifts the rows at each `draw()`.
 * - With `scrolls` the next page comes by itself when the user nears the end.
 *
 * `reload()` reads the shown pages again, and `restart()` begins anew, after `load` has got another question.
 */
export function pagedList({ scrolls = false, ...rest }) {
  const more = actionButton(t('rooms.more'), () => list.more(), { class: 'quiet', hidden: true }, toast);
  const look = scrolls ? pressInView(more) : () => {};
  const after = (next) => {
    more.hidden = next === null;
    look();
  };
  const list = pages({ ...rest, rowsMax: ROWS_MAX, after });
  list.el.append(more);
  return list;
}

/** A list that shows a single page at a time. */
export function pager(options) {
  let page = 1;
  const where = h('span', { class: 'hint', role: 'status' });
  const button = (name, action) => actionButton(t(`list.${name}`), action, { hidden: true, data: { do: name } }, toast);
  const newest = button('newest', () => turn(list.restart));
  const older = button('older', () => turn(list.more));
  const list = pages({ ...options, rowsMax: 0, after });

  function after(next, number) {
    page = number;
    where.textContent = t('list.page', { n: page });
    older.hidden = next === null;
    newest.hidden = page === 1;
    where.hidden = older.hidden && newest.hidden;
  }

  async function turn(read) {
    await read();
    if (page > 1) list.el.querySelector('li')?.scrollIntoView({ block: 'nearest' });
    // The pressed button vanishes on the first and the last page. Then the other one gets the focus.
    if (document.activeElement?.hidden || document.activeElement === document.body)
      [older, newest].find((each) => !each.hidden)?.focus();
  }

  list.el.className = 'pager';
  list.el.append(h('div', { class: 'pager-buttons' }, newest, where, older));
  return list;
}

function pages({ app, load, row, none = t('list.none'), look = 'paged', rowsMax, after, ...rules }) {
  const { messagesOf = () => [], isShown = () => true, isChangedBy, polls = !isChangedBy } = rules;
  const list = steady(h('ul', { class: look }));
  const note = h('p', { class: 'hint', role: 'status' });
  const partial = partialNote({ retry: () => reload() });
  const el = h('div', { 'data-loading': true }, partial.el, list, note);
  /** The pages, each with its `number` and the cursor `from` which it was read. */
  let shown = [];
  /** Why there are none, or no newer ones. */
  let problem = t('room.loading');
  let lastRead = Promise.resolve();

  const values = () => shown.flatMap(({ rows }) => rows);
  const isGone = (value) => messagesOf(value).some((message) => isRemoved(app.store.state, message));
  /** One read at a time, so that each goes on from what the one before has shown. */
  const inTurn = (read) => {
    lastRead = lastRead.then(read, read);
    return lastRead;
  };

  function draw() {
    // A row that moves between two pages comes twice.
    const described = values()
      .filter(isShown)
      .map((value) => row(value, reload));
    const rows = new Map(described.map((each) => [each.key ?? each, each]));
    drawList([...rows.values()], list);
    const isPartial = shown.some((page) => page.partial);
    partial.show(isPartial);
    const text = problem ?? (rows.size === 0 && shown.at(-1)?.next === null && !isPartial ? none : '');
    if (note.textContent !== text) note.textContent = text;
  }

  /** A message may also go while its page is on the way. */
  function dropGone() {
    const hasGone = values().some(isGone);
    if (hasGone) shown = shown.map((page) => ({ ...page, rows: page.rows.filter((value) => !isGone(value)) }));
    return hasGone;
  }

  function show(all) {
    shown = all;
    problem = null;
    while (shown.length > 1 && (rowsMax === 0 || values().length > rowsMax)) shown = shown.slice(1);
    dropGone();
    draw();
    after(shown.at(-1).next, shown.at(-1).number);
    el.removeAttribute('data-loading');
  }

  async function readPage({ from = null, number = 1 } = {}, isAsked = true) {
    const { rows, next = null, partial } = await load(from, isAsked);
    return { from, number, rows, next, partial };
  }

  const readAfter = ({ next, number }, isAsked) => readPage({ from: next, number: number + 1 }, isAsked);

  async function readAgain(isAsked) {
    const all = [await readPage(shown[0], isAsked)];
    while (all.length < shown.length && all.at(-1).next !== null) all.push(await readAfter(all.at(-1), isAsked));
    show(all);
  }

  async function readMore() {
    if (shown.at(-1)?.next) show([...shown, await readAfter(shown.at(-1))]);
  }

  const changesWords = byEvent(
    ({ room, kind, target }) =>
      target !== undefined &&
      !KEEP_WORDS.includes(kind) &&
      values().some((value) => messagesOf(value).some((message) => message.room === room && message.seq === target)),
  );
  let { removals } = app.store.state;
  /** The words of a message go at once, whenever the next read may be. */
  function losesRows() {
    if (app.store.state.removals === removals) return false;
    ({ removals } = app.store.state);
    return dropGone();
  }

  const reload = follow(app, el, (isAsked) => inTurn(() => readAgain(isAsked)), {
    ...rules,
    polls,
    isChangedBy: (input) => losesRows() || changesWords(input) || input.type === 'block_heard' || isChangedBy?.(input),
    requests: () => shown.length,
    failed(error) {
      problem = errorText(error);
      // The user may have lost the right to see them.
      if (!error.temporary) {
        shown = [];
        after(null, 1);
      }
      draw();
      el.removeAttribute('data-loading');
    },
  });

  function restart() {
    void inTurn(() => {
      shown = shown.slice(0, 1).map((page) => ({ ...page, from: null, number: 1 }));
    });
    return reload();
  }

  whileShown(
    app,
    el,
    ({ names, rooms, blocks, saved, waiting }) => [names, rooms, blocks, saved, waiting, shown],
    draw,
  );
  void reload();
  return { el, reload, restart, draw, values, more: () => inTurn(readMore) };
}
