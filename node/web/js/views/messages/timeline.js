// The scrolling timeline of a room. The end stays in view for users who are there. Others keep their place.

import { h, icon, reconcile } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { roomReadSeq } from '../../sdk.js';
import { newsAt, readThrough } from '../../state/messages.js';
import { isMuted } from '../../state/permissions.js';
import { unreadInRoom } from '../../state/rooms.js';
import { isOnlyInThread } from '../../state/thread.js';
import { createAnnouncer } from './announcer.js';
import { messageKeyHandler } from './keyboard.js';
import { quickActions } from './quick-actions.js';
import { createRowCache } from './row-cache.js';
import { rowsOf } from './rows.js';
import { createScrollAnchor } from './scroll-anchor.js';

/** The next page is loaded at this distance to an end of the window. Two screens are enough for a fast mouse wheel. */
const NEAR_PX = 1_600;
/** The distance between the upper edge and the line "New messages". It leaves some read messages in view. */
const DIVIDER_PX = 64;
/** A message that the user jumped to stands out for this long. */
const MARKED_MS = 2_500;

export function timelineView(app, id) {
  const list = h('ol', { class: 'messages' });
  quickActions(app, { room: id }, list);
  const note = h('div', { class: 'history-note' });
  const scroll = h(
    'div',
    {
      class: 'scroll',
      tabindex: 0,
      role: 'log',
      'aria-live': 'off',
      'aria-label': t('room.messages'),
      onscroll: onScroll,
      onkeydown: messageKeyHandler(
        app,
        { room: id },
        () => scroll,
        () => el.dispatchEvent(new CustomEvent('leave-messages', { bubbles: true })),
      ),
    },
    note,
    list,
  );
  const unreadCount = h('span', { class: 'jump-count' });
  const jump = h(
    'button',
    {
      type: 'button',
      class: 'jump',
      hidden: true,
      data: { do: 'jump' },
      title: t('room.jump'),
      onclick: () => app.showNewest(id),
    },
    icon('down'),
    h('span', { class: 'sr-only' }, t('room.jump')),
    unreadCount,
  );
  const announcer = createAnnouncer();
  const el = h('div', { class: 'timeline' }, scroll, jump, announcer.el);
  const elements = createRowCache(app, { room: id });
  let drawn = {};
  let announcedSeq = null;
  let positioned = false;
  /** Whether the messages are those of an earlier visit. */
  let restored = false;
  /** The seq of the last message that was in view. */
  let seenSeq = 0;
  let readSeq = 0;
  /** The seq of the message that stands out, or null. */
  let markedSeq = null;
  let marking = 0;

  const timeline = () => app.store.state.timelines.get(id);
  const resized = new ResizeObserver(() => timeline()?.following && timeline().newest && positioned && scrollToEnd());
  resized.observe(scroll);
  resized.observe(list);

  /** Messages and room events. The pictures of an album are messages within one row. */
  const numbered = () => [...list.querySelectorAll('[data-seq]')];
  const anchor = createScrollAnchor(scroll, numbered);

  function update(state) {
    const { names, outbox, rooms, me, receipts, webPreviews } = state;
    const log = state.timelines.get(id);
    if (log === undefined || me === null) return;
    const room = { waiting: outbox.get(id), room: rooms.get(id), receipts: receipts.get(id) };
    const parts = { log, names, webPreviews, saved: state.saved, ...room };
    // A mute ends without an event.
    parts.isMuted = isMuted(parts.room);
    if (Object.keys(parts).every((part) => parts[part] === drawn[part])) return;
    // The server's first page replaces what the browser had kept. The room opens only then, unless the user has scrolled.
    if (drawn.log?.restored && !log.restored && drawn.log.following) positioned = false;
    drawn = parts;
    draw(state, log);
    announce(state, log);
  }

  function draw(state, log) {
    const before = log.following && log.newest ? [] : anchor.visibleRows();
    for (const event of log.events)
      for (const user of [event.user, event.target, event.forward?.user, ...(event.mentions?.users ?? [])])
        if (typeof user === 'string') app.sync.requestName(user);
    reconcile(
      list,
      elements(
        state,
        rowsOf(state, {
          room: id,
          events: log.events,
          divider: log.divider,
          waiting: log.newest ? (state.outbox.get(id) ?? []) : [],
        }),
      ),
    );
    note.textContent =
      log.loading === 'older' || log.loading === 'first'
        ? t('room.loading')
        : log.older || log.through === 0
          ? ''
          : t('room.start');
    position(log, before);
    drawMark();
    drawJump(state, log);
    if (log.through > 0) readMore();
  }

  function position(log, before) {
    // The first page replaces the messages of an earlier visit. With new ones it begins at their line.
    if (restored && !log.restored && log.divider !== null) positioned = false;
    restored = log.restored;
    if (log.events.length === 0) positioned = false;
    else if (!positioned) scrollToStart();
    else if (log.following && log.newest) scrollToEnd();
    else anchor.restorePosition(before);
  }

  /** A room opens at the line "New messages", or at its end. */
  function scrollToStart() {
    positioned = true;
    anchor.toEnd();
    scrollToUnreadLine();
    onScroll();
  }

  /** Follows the end, but not past new messages that nobody has looked at. */
  function scrollToEnd() {
    anchor.toEnd();
    if (timeline().unseen && scrollToUnreadLine()) onScroll();
  }

  /** Scrolls up to the line "New messages" if it is above the view. Returns whether it did. */
  function scrollToUnreadLine() {
    const line = list.querySelector('.divider');
    const above =
      line === null ? 0 : scroll.getBoundingClientRect().top + DIVIDER_PX - line.getBoundingClientRect().top;
    if (above <= 0) return false;
    scroll.scrollTop -= above;
    return true;
  }

  function drawJump(state, log) {
    const unread = unreadInRoom(state.rooms.get(id)?.my);
    jump.hidden = log.following && log.newest;
    unreadCount.textContent = unread > 0 ? String(Math.min(unread, 999)) : '';
  }

  function onScroll() {
    const log = timeline();
    if (!log || !positioned) return;
    app.store.dispatch({ type: 'scrolled', room: id, atEnd: log.newest && anchor.isAtEnd() });
    markSeenRows();
    readMore();
  }

  /** A message counts as read when it is in view, or when the user scrolls past it by less than a screen. */
  function markSeenRows() {
    const log = timeline();
    const my = app.store.state.rooms.get(id)?.my;
    if (!(unreadInRoom(my) > 0)) return;
    // After "Mark as unread" nothing was seen yet.
    if (roomReadSeq(my) < readSeq) seenSeq = 0;
    readSeq = roomReadSeq(my);
    const known = Math.max(seenSeq, readSeq);
    if (log.from > known + 1) return;
    const { top: upper, bottom: lower } = scroll.getBoundingClientRect();
    const { events } = drawn.log;
    const news = new Set(events.filter((event) => newsAt(event) > known).map(({ seq }) => seq));
    const rows = numbered().filter((row) => news.has(Number(row.dataset.seq)));
    const last = rows.findLast((row) => row.getBoundingClientRect().bottom <= lower);
    if (last === undefined || upper - rows[0].getBoundingClientRect().top > scroll.clientHeight) return;
    seenSeq = Math.max(known, readThrough(events, Number(last.dataset.seq)));
    app.sync.readMarks.shown(seenSeq);
  }

  function readMore() {
    const log = timeline();
    if (!log || log.through === 0 || log.loading !== null || app.store.state.connection.state !== 'online') return;
    const below = scroll.scrollHeight - scroll.scrollTop - scroll.clientHeight;
    if (log.older && scroll.scrollTop < NEAR_PX) app.sync.loadPage(id, 'older');
    else if (!log.newest && below < NEAR_PX) app.sync.loadPage(id, 'newer');
  }

  /** Scrolls to a message and focuses it. Returns false if it is not in the window. */
  function reveal(seq) {
    const row = list.querySelector(`.message[data-seq="${Number(seq)}"]`);
    row?.scrollIntoView({ block: 'center' });
    row?.focus({ preventScroll: true });
    // This must come at once: a resize would scroll a window that still follows the end back to it.
    if (row !== null) onScroll();
    return row !== null;
  }

  /** Scrolls to a message that the user looked for, and lets it stand out for a moment. */
  function show(seq) {
    if (!reveal(seq)) return false;
    markedSeq = seq;
    clearTimeout(marking);
    marking = setTimeout(() => {
      markedSeq = null;
      drawMark();
    }, MARKED_MS);
    drawMark();
    return true;
  }

  function drawMark() {
    list.querySelector('.marked')?.classList.remove('marked');
    if (markedSeq !== null) list.querySelector(`.message[data-seq="${Number(markedSeq)}"]`)?.classList.add('marked');
  }

  /** Announces new messages of others to screen readers, but not pages of history. */
  function announce(state, log) {
    const last = log.newest ? log.events.at(-1) : undefined;
    announcer.update(state, log.events, announcedSeq !== null && last?.seq > announcedSeq && last);
    announcedSeq = last?.seq ?? announcedSeq;
  }

  return {
    el,
    update,
    reveal,
    show,
    last: () => reveal(timeline()?.events.findLast((event) => event.kind === 'message' && !isOnlyInThread(event))?.seq),
    destroy: () => resized.disconnect(),
  };
}
