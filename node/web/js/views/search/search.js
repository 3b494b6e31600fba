// The search in messages: one field, its filters, and the results, newest first. A click on one shows it in its room.

import { h, isComposing, searchInput } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { render, v } from '../../vdom.js';
import { byEvent, follow, INDEX_LAG_MS } from '../shared/follow.js';
import { actionButton } from '../shared/form.js';
import { pressInView } from '../shared/in-view.js';
import { drawList, onChange, whileShown } from '../shared/live-list.js';
import { openPanel } from '../shared/panel.js';
import { searchFilters } from './filters.js';
import { searchResult } from './result.js';

/** Searches all rooms, or only `room`. The last search is still there, and is made again. */
export function searchPanel(app, room = null) {
  const { search } = app.store.state;
  const where = room ?? '';
  if (search?.room !== where) app.searcher.change({ room: where }, { now: true });
  openPanel('search', t('search.title'), (leave) => searchView(app, leave), 'search-panel');
}

function searchView(app, leave) {
  const input = searchInput(t('search.words'), {
    class: 'search',
    autofocus: true,
    maxlength: 200,
    enterkeyhint: 'search',
    value: app.store.state.search.text,
    'aria-controls': 'search-results',
    oninput: typed,
    onkeydown: pressed,
  });
  input.addEventListener('compositionend', () => typed({ isComposing: false }));
  // Typing replaces the words of the last search.
  input.addEventListener('focus', () => input.select(), { once: true });
  const filters = searchFilters(app);
  const meaning = h('ul', { class: 'search-meaning', 'aria-label': t('search.meaning') });
  const plain = h('button', { type: 'button', hidden: true, onclick: searchPlain }, t('search.plain'));
  const count = h('p', { class: 'hint', role: 'status' });
  const list = h('ol', { class: 'paged messages-found', id: 'search-results', 'aria-label': t('search.results') });
  const more = actionButton(t('rooms.more'), () => app.searcher.more(), { class: 'quiet', hidden: true });
  const again = actionButton(t('thread.again'), () => app.searcher.again(), { class: 'quiet', hidden: true });
  const look = pressInView(more);
  const drawResults = onChange(
    ({ search, names }) => [search.found, names],
    ({ search }) =>
      drawList(
        search.found.map((each) => searchResult(app, each, leave)),
        list,
      ),
  );

  /**
   * The search goes on while a Hangul syllable is unfinished, because the last one of a word stays so until the next key.
   * A single letter at the end is not yet a syllable: it would find `ㅋㅋ` and the like, and not what is meant.
   */
  function typed(event) {
    const text = event.isComposing ? input.value.replace(/[\u3131-\u318E]$/u, '') : input.value;
    if (text !== app.store.state.search.text) app.searcher.change({ text });
  }

  function searchPlain() {
    app.searcher.change({ plain: excludesWords(app.store.state.search.meant) ? 'minus' : 'all' }, { now: true });
    input.focus();
  }

  function pressed(key) {
    if (isComposing(key)) return;
    if (key.key === 'Enter') app.searcher.change({ text: input.value }, { now: true });
    if (key.key !== 'ArrowDown' || list.firstElementChild === null) return;
    key.preventDefault();
    list.querySelector('button').focus();
  }

  function walk(key) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[key.key];
    const row = key.target.closest('li');
    if (by === undefined || row === null) return;
    key.preventDefault();
    const next = by > 0 ? row.nextElementSibling : row.previousElementSibling;
    (next?.querySelector('button') ?? (by < 0 ? input : key.target)).focus();
  }
  list.addEventListener('keydown', walk);

  function draw(state) {
    const { search } = state;
    if (search === null) return;
    filters.update(state);
    drawResults(state);
    const { text, labels = [] } = search.meant ?? {};
    const parts = text ? [t('search.withWords', { text }), ...labels] : labels;
    render(
      parts.map((label) => v('li', { dir: 'auto' }, label)),
      meaning,
    );
    meaning.hidden = labels.length === 0;
    plain.hidden = !offersPlain(search);
    more.hidden = search.next === null || search.status !== 'done' || search.error !== null;
    again.hidden = search.error === null;
    list.setAttribute('aria-busy', String(search.status === 'waiting' || search.status === 'loading'));
    const words = [describe(search), leavesOutSecrets(state) && t('search.noSecrets')].filter(Boolean).join(' ');
    if (count.textContent !== words) count.textContent = words;
    look();
  }

  const reload = follow(app, list, app.searcher.refresh, {
    isChangedBy: byEvent((event) => mayChangeResults(app.store.state.search, event)),
    lag_ms: INDEX_LAG_MS,
    requests: () => app.store.state.search?.pages ?? 1,
  });
  void reload();
  whileShown(app, list, ({ search, rooms, names, members }) => [search, rooms, names, members], draw);
  return [
    h('div', { class: 'search-form', role: 'search' }, input, meaning, filters.el),
    count,
    plain,
    list,
    more,
    again,
  ];
}

function mayChangeResults(search, { kind, room }) {
  const where = search?.meant?.room || search?.room || room;
  return search?.status && room === where && (kind === 'message' || kind === 'edited');
}

const excludesWords = (meant) => meant?.without?.some(({ word }) => word);

/** `rm -rf` may find other messages, and still exclude the one that is meant. */
function offersPlain({ status, found, next, meant, problem }) {
  const isEmpty = status === 'done' && found.length === 0 && next === null;
  return problem !== null || (isEmpty && meant?.labels?.length > 0) || excludesWords(meant);
}

/** Said before a search of all rooms and with its results, to a user who has a secret chat. */
const leavesOutSecrets = ({ rooms, search: { room, meant, status, problem, error } }) =>
  !(room || meant?.room || problem || error) &&
  (status === null || status === 'done') &&
  [...rooms.values()].some(({ secret }) => secret);

/** What a screen reader says about the results. */
function describe({ status, found, next, partial, onDevice, searchedFor, error, problem }) {
  if (problem !== null) return problem;
  if (error !== null) return errorText(error);
  if (status === null) return t('search.hint');
  // The server may look through many messages page by page before it finds one.
  if (status !== 'done' || (found.length === 0 && next !== null)) return found.length > 0 ? '' : t('search.searching');
  const words =
    found.length === 0 ? t('search.none') : t(next ? 'search.foundMore' : 'search.found', { n: found.length });
  const instead = searchedFor && found.length > 0 && t('search.instead', { words: searchedFor });
  return [onDevice && t('search.onDevice'), instead, words, partial && t('search.partial')].filter(Boolean).join(' ');
}
