// Searches messages while the user types. The state holds the question and the results (state/search.js).

import { searchFields } from '../state/search.js';
import { lacksAll, readWords } from './search-words.js';

/** The search waits for a pause in typing, to stay below the server's rate limit. */
const PAUSE_MS = 300;
const PAGE = 20;

/** The loaders are those of sync/sync.js: a search may be about rooms and users that are not loaded. */
export function createSearcher(store, call, { loadRoom, loadRooms, requestName }) {
  let timer = 0;
  /** What the words meant for the first page. The next ones must ask the same. */
  let meant = {};

  /** Changes the question. `now` does not wait for a pause. */
  function change(fields, { now = false } = {}) {
    store.dispatch({ type: 'search_changed', fields });
    clearTimeout(timer);
    if (store.state.search.status === 'waiting') timer = setTimeout(() => load(true), now ? 0 : PAUSE_MS);
  }

  /** Loads the next page of results. */
  const more = () => store.state.search?.status === 'done' && store.state.search.next && load(false);

  async function load(first) {
    const { asked, next, ...question } = store.state.search;
    store.dispatch({ type: 'search_requested' });
    try {
      while (/\bin:/i.test(question.text) && store.state.nextRooms && store.state.connection.state === 'online')
        await loadRooms(false);
      const { problem, ...typed } = first ? await readWords(question.text, store.state, call) : meant;
      if (store.state.search?.asked !== asked) return;
      meant = typed;
      if (problem) return store.dispatch({ type: 'search_loaded', asked, first: true, found: [], problem });
      const fields = { ...searchFields({ ...question, ...typed }), limit: PAGE, ...(!first && { next }) };
      // A node of an older release does not know `other_forms`. The cursor keeps the form for the next pages.
      const page = await call('search', { ...fields, ...(first && { other_forms: true }) }).catch((error) =>
        first && error.name === 'bad_request' ? call('search', fields) : Promise.reject(error),
      );
      page.found = page.found.filter(({ event }) => lacksAll(typed.without, event));
      const events = page.found.map(({ event }) => event);
      const unknown = new Set(events.map(({ room }) => room).filter((room) => !store.state.rooms.has(room)));
      await Promise.all([...unknown].map((room) => loadRoom(room).catch(() => {})));
      for (const user of events.flatMap(({ user, mentions }) => [user, ...(mentions?.users ?? [])])) requestName(user);
      store.dispatch({ type: 'search_loaded', asked, first, ...page });
    } catch (error) {
      store.dispatch({ type: 'search_failed', asked, error });
    }
  }

  return { change, more, again: () => change({}, { now: true }) };
}
