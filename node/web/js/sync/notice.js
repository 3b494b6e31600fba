// Loads the notice of the open room whenever the state says that it is outdated (state/notice.js).

import { notByBlocked } from '../state/blocked.js';

const RETRY_MS = 1_500;
const PINS_MAX = 50;

export function keepNotice(store, call) {
  let loading = false;

  async function load() {
    const { open, rooms, notices, blocks, connection } = store.state;
    const asked = notices.get(open)?.outdated;
    if (loading || !asked || connection.state !== 'online' || rooms.get(open)?.my?.state !== 'joined') return;
    loading = true;
    try {
      const { pins } = await call('pins', { room: open, limit: blocks.size > 0 ? PINS_MAX : 1 });
      const message = pins.find(notByBlocked(store.state))?.event ?? null;
      store.dispatch({ type: 'notice_loaded', room: open, message, pins, asked });
    } catch (error) {
      if (!error.temporary) store.dispatch({ type: 'notice_loaded', room: open, message: null, asked });
      else await new Promise((done) => setTimeout(done, (error.retryAfterMs ?? 0) + RETRY_MS * (0.5 + Math.random())));
    }
    loading = false;
    void load();
  }

  store.subscribe(() => void load());
}
