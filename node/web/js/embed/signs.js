// @ts-check
// What is unread, and the signs for what the page itself would not show in a frame: messages that are off the screen, and
// replies in threads, since a frame has no list of those.

import { h, icon, plainButton } from '../dom.js';
import { frameWords } from './words.js';

/** @import { Host, Link } from './types.js' */
/** @import { App, State } from '../types.js' */

/**
 * What start.js gets from the server, with the threads themselves.
 * @param {State} state
 * @param {string | null} only
 */
export function unreadOf({ rooms }, only) {
  let count = 0;
  const threads = [];
  for (const { room, my } of rooms.values()) {
    if (my?.state !== 'joined' || (only ?? room) !== room) continue;
    count += my.unread - (my.unread_in_threads ?? 0);
    for (const { thread, unread } of my.threads ?? []) if (unread > 0) threads.push({ room, thread });
  }
  return { count, threads };
}

/** @type {(link: Link, host: Host, app: App) => void} */
export function showSigns(link, host, app) {
  const label = h('span');
  const replies = h(
    'aside',
    { class: 'new-replies', hidden: true },
    plainButton('new-replies', [icon('thread'), label], open),
  );
  // Screen readers have the timeline.
  const offScreen = h('div', { class: 'off-screen', 'aria-hidden': 'true' });
  document.body.prepend(replies, offScreen);

  function nextThread() {
    const { state } = app.store;
    const { threads } = unreadOf(state, host.room);
    return threads.find(({ room, thread }) => room !== state.thread?.room || thread !== state.thread.seq);
  }

  async function open() {
    const next = nextThread();
    if (next === undefined) return;
    await app.go(next.room);
    app.threads.open(next.room, next.thread);
  }

  function draw() {
    const { newMessages, newReplies } = frameWords(link);
    const { band } = host;
    const { count, threads } = unreadOf(app.store.state, app.store.state.open);
    const news = count + threads.length;
    replies.hidden = nextThread() === undefined;
    if (label.textContent !== newReplies) label.textContent = replies.ariaLabel = newReplies;
    offScreen.classList.toggle('is-due', band !== null && news > 0);
    if (band === null || news === 0) return;
    offScreen.textContent = `${newMessages} · ${news}`;
    // It stands at the edge beyond which the frame goes on.
    offScreen.style.top = `${band.top > 0 ? band.top : Math.max(0, band.bottom - offScreen.offsetHeight)}px`;
  }

  app.store.onPaint(draw);
  addEventListener('sight-changed', draw);
  link.listen(draw);
}
