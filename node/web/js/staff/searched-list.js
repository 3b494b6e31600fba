// A list that loads page by page, with a search above it.

import { h, searchInput } from '../dom.js';
import { pagedList } from '../views/shared/paged-list.js';

/** The search waits for a pause in typing, to stay below the server's rate limit. */
const PAUSE_MS = 300;

/** `load({ search?, next? })` returns `{ rows, next, partial }`, and `row(value)` draws a row. */
export function searchedList({ app, label, none, load, row }) {
  const results = h('div', {});
  let shown = null;
  let timer = 0;
  const input = searchInput(label, {
    class: 'search',
    name: 'search',
    autocapitalize: 'none',
    spellcheck: 'false',
    maxlength: 64,
    oninput: () => {
      clearTimeout(timer);
      timer = setTimeout(find, PAUSE_MS);
    },
  });

  /** Each search has a list of its own, so a late answer to the one before shows nowhere. */
  function find() {
    const search = input.value.trim().replace(/^@/, '');
    if (search === shown) return;
    shown = search;
    const list = pagedList({
      app,
      load: (next) => load({ ...(search && { search }), ...(next && { next }) }),
      row,
      none,
    });
    results.replaceChildren(list.el);
  }

  find();
  return [input, results];
}
