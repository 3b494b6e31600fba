// Searches messages while the user types. The state holds the question and the results (state/search.js).

import { namedIn } from '../state/mentions.js';
import { searchFields } from '../state/search.js';
import { matches, readWords, withoutMinus } from './search-words.js';

/** The search waits for a pause in typing, to stay below the server's rate limit. */
const PAUSE_MS = 300;
const PAGE = 20;
/** What is excluded is dropped here, and may be most of a page. */
const PAGE_WITH_EXCLUSIONS = 100;

/** The loaders are those of sync/sync.js: a search may be about rooms and users that are not loaded. */
export function createSearcher(store, call, { loadRoom, loadRooms, requestName }) {
  let timer = 0;

  /** Changes the question. `now` does not wait for a pause. */
  function change(fields, { now = false } = {}) {
    store.dispatch({ type: 'search_changed', fields });
    clearTimeout(timer);
    if (store.state.search.status === 'waiting') timer = setTimeout(() => load(true), now ? 0 : PAUSE_MS);
  }

  /** Loads the next page of results. */
  const more = () => store.state.search?.status === 'done' && store.state.search.next && load(false);

  async function load(first) {
    const { asked, next, meant: before } = store.state.search;
    store.dispatch({ type: 'search_requested' });
    try {
      const meant = first ? await understand(store.state.search) : before;
      if (store.state.search?.asked !== asked) return;
      store.dispatch({ type: 'search_understood', meant });
      const page = await readPage(store.state.search, meant, first ? null : next);
      store.dispatch({ type: 'search_loaded', asked, first, ...page });
    } catch (error) {
      store.dispatch({ type: 'search_failed', asked, error });
    }
  }

  /** Reads the shown pages again. They stay as they are meanwhile, and after a failure. */
  async function refresh() {
    const { search } = store.state;
    if (search?.status !== 'done') return;
    const meant = await understand(search);
    let all = { ...(await readPage(search, meant, null)), pages: 1 };
    while (all.next && all.pages < search.pages) {
      const page = await readPage(search, meant, all.next);
      all = { ...all, ...page, next: page.next, found: [...all.found, ...page.found], pages: all.pages + 1 };
    }
    const now = store.state.search;
    // The user may have asked for something else, or for more.
    if (now?.asked !== search.asked || now.status !== 'done' || now.pages !== search.pages) return;
    store.dispatch({ type: 'search_understood', meant });
    store.dispatch({ type: 'search_loaded', asked: search.asked, first: true, ...all });
  }

  async function understand({ text, plain }) {
    while (/\bin[:：]/i.test(text) && store.state.nextRooms && store.state.connection.state === 'online')
      await loadRooms(false);
    if (plain === 'all') return {};
    return readWords(plain === 'minus' ? withoutMinus(text) : text, store.state, call);
  }

  async function readPage(search, meant, next) {
    const { problem, without = [] } = meant;
    if (problem) return { found: [], problem };
    const question = { ...search, ...meant };
    const fields = {
      // A typed room, or exclusions alone, ask for every message.
      ...(searchFields(question) ?? (question.room ? { room: question.room } : { after_ms: 0 })),
      limit: without.length > 0 ? PAGE_WITH_EXCLUSIONS : PAGE,
      // The cursor keeps `other_forms` for the next pages.
      ...(next ? { next } : { other_forms: true }),
    };
    const page = await call('search', fields);
    page.found = page.found.filter(({ event }) => !without.some((filters) => matches(event, filters)));
    const events = page.found.map(({ event }) => event);
    const unknown = new Set(events.map(({ room }) => room).filter((room) => !store.state.rooms.has(room)));
    await Promise.all([...unknown].map((room) => loadRoom(room).catch(() => {})));
    for (const user of events.flatMap((event) => [event.user, ...namedIn(event)])) requestName(user);
    return page;
  }

  return { change, more, refresh, again: () => more() || change({}, { now: true }) };
}
