// @ts-check
// The scrolling timeline of a room or a thread. It opens at the first unread message. The end stays in view for users who
// are there, and others keep their place. It tells sync/read-marks.js what it shows.

import { h, icon, iconButton } from '../../dom.js';
import { host } from '../../host.js';
import { dayText, errorText, t } from '../../i18n/index.js';
import { newsAt, readThrough } from '../../state/messages.js';
import { isMuted } from '../../state/permissions.js';
import { unreadAt, windowOf } from '../../state/reading.js';
import { mentionedInPlain } from '../../state/secret.js';
import { PAGE, WINDOW } from '../../state/timeline.js';
import { shownEvents } from '../../state/without-blocked.js';
import { createQuoteLoader } from '../../sync/quotes.js';
import { createReactorLoader } from '../../sync/reactors.js';
import { createAnnouncer } from './announcer.js';
import { JOINS_NAMED } from './event-text.js';
import { dateDialog } from './go-to-date.js';
import { messageKeyHandler } from './keyboard.js';
import { isFlat, onLayout } from './layout.js';
import { quickActions } from './quick-actions.js';
import { createRowBlocks, isSameList } from './row-blocks.js';
import { createScrollAnchor } from './scroll-anchor.js';

/** @import { App, Place, State, Thread, Timeline } from '../../types.js' */

/** The next page is loaded at this distance to an end of the window. Two screens are enough for a fast mouse wheel. */
const NEAR_PX = 1_600;
/** The distance between the upper edge and the line "New messages". It leaves some read messages in view. */
const DIVIDER_PX = 64;
/** The end of a row that the screen's upper edge cuts shows no line of text within this height. */
const SLIVER_PX = 32;
/** A message that the user jumped to stands out for this long. */
const MARKED_MS = 2_500;
/** @type {never[]} */
const NONE = [];

/**
 * Why there are no rows, or none before the first.
 * @param {State} state
 * @param {Timeline | Thread} log
 */
function noteOf({ connection }, log) {
  const isWhole = log.through > 0 && !log.older;
  if (!isWhole && (connection.state === 'waiting' || connection.state === 'stopped')) return t('room.offline');
  if ('error' in log && log.error !== null && connection.state === 'online') return errorText(log.error);
  if (log.through === 0 || log.loading === 'older') return t('room.loading');
  return isWhole && !('root' in log) ? t('room.start') : '';
}

/**
 * @param {App} app
 * @param {string} room
 * @param {number} [thread] The seq of a thread's root.
 */
export function timelineView(app, room, thread) {
  /** @type {Place} */
  const place = thread === undefined ? { room } : { room, thread };
  const { store } = app;
  const { readMarks } = app.sync;
  /** @type {(name: string, onclick: () => unknown, label?: string) => HTMLButtonElement} */
  const button = (name, onclick, label = '') => h('button', { type: 'button', data: { do: name }, onclick }, label);
  const noteText = h('span', { role: 'status' });
  const earlier = button('earlier', () => app.sync.load(place, 'older'), t('room.earlier'));
  const again = button('again', () => app.sync.load(place, 'again'), t('thread.again'));
  const leave = () => el.dispatchEvent(new CustomEvent('leave-messages', { bubbles: true }));
  const scroll = h('div', {
    class: 'scroll',
    tabindex: 0,
    role: 'log',
    'aria-live': 'off',
    'aria-label': t(thread === undefined ? 'room.messages' : 'thread.replies'),
    onscroll: onScrollEvent,
  });
  scroll.addEventListener(
    'keydown',
    messageKeyHandler(app, place, () => scroll, leave),
  );
  // A view that follows the end would scroll past the rest of the message.
  scroll.addEventListener('unfolded', () => store.dispatch({ type: 'scrolled', place, atEnd: false }));
  const rows = createRowBlocks(app, place, scroll, () => {
    // Between two frames the event of a scroll may still be due. A view that follows the end would undo that scroll.
    if (isFollowing() && anchor.hasScrolled()) onScroll();
    draw(store.state);
  });
  scroll.append(h('div', { class: 'history-note' }, noteText, earlier, again), rows.el);
  const updateActions = quickActions(app, place, rows.el);
  const unreadCount = h('span', { class: 'jump-count' });
  const jump = h(
    'button',
    { type: 'button', class: 'jump', hidden: true, data: { do: 'jump' }, title: t('room.jump'), onclick: readAll },
    icon('down'),
    h('span', { class: 'sr-only' }, t('room.jump')),
    unreadCount,
  );
  const toFirst = button('first-unread', showFirstUnread);
  const markRead = iconButton('check', t('room.markRead'), readAll, { data: { do: 'read-all' } });
  const skippedBar = h('div', { class: 'skipped', hidden: true }, toFirst, markRead);
  const toDate = () => dateDialog(app, place, topEvent()?.at_ms ?? Date.now());
  const day = h('button', { type: 'button', class: 'top-day', hidden: true, title: t('day.goTo'), onclick: toDate });
  const announcer = createAnnouncer();
  const el = h('div', { class: 'timeline' }, skippedBar, day, scroll, jump, announcer.el);
  const anchor = createScrollAnchor(scroll, rows.rowsBetween, rows.rowAt);
  const requestQuote = createQuoteLoader(store, app.call, room);
  const requestReactors = createReactorLoader(store, app.call);
  /** @type {unknown[]} */
  let drawnFrom = [];
  /** @type {Timeline | Thread | undefined} */
  let drawn;
  let positioned = false;
  /** The last message of others that has passed the upper edge. */
  let above = 0;
  /** @type {number | null} */
  let announcedSeq = null;
  /** @type {number | null} The message that stands out. */
  let markedSeq = null;
  let marking = 0;

  const isFollowing = () => Boolean(drawn?.newest && windowOf(store.state, place)?.following);
  const stopLayout = onLayout(() => drawn && isFlat() !== el.classList.contains('flat') && draw(store.state));
  const resized = new ResizeObserver(() => {
    if (positioned) keepPlace();
    updateActions();
    noteSight();
  });
  resized.observe(scroll);
  resized.observe(rows.el);
  addEventListener('sight-changed', noteSight);

  /** @type {(state: State) => unknown[]} What rows show beside their messages. A mute ends without an event. */
  function sharedOf(state) {
    const { receipts, webPreviews, saved, quoted, pictures, uploads, waiting } = state;
    const shown = state.rooms.get(room);
    return [
      shown,
      isMuted(shown),
      state.secrets.get(room),
      receipts.get(room),
      webPreviews,
      saved,
      quoted,
      pictures,
      uploads,
      waiting,
      state.blockedReactions,
      state.blockedPins,
    ];
  }

  /** @param {State} state */
  function update(state) {
    const from = [windowOf(state, place), state.names, state.outbox.get(room), state.connection, ...sharedOf(state)];
    if (state.me === null || isSameList(from, drawnFrom)) return;
    drawnFrom = from;
    draw(state);
  }

  /** @param {State} state */
  function draw(state) {
    const log = windowOf(state, place);
    if (log === undefined) return;
    if (positioned && !(log.following && log.newest)) anchor.keep();
    const focused = scroll.contains(document.activeElement) ? document.activeElement?.closest('.message') : null;
    // The server's first page replaces what the browser had kept. The room opens only then, unless the user has scrolled.
    if (drawn?.restored && !log.restored && (drawn.following || log.divider !== null)) positioned = false;
    drawn = log;
    const all = 'root' in log && log.root !== null && !log.older ? [log.root, ...log.events] : log.events;
    const events = shownEvents(state, all);
    const waiting = log.newest ? (state.outbox.get(room) ?? NONE) : NONE;
    const content = { room, root: thread ?? null, events, waiting, divider: log.divider, isFlat: isFlat() };
    el.classList.toggle('flat', content.isFlat);
    rows.draw(state, content, sharedOf(state));
    drawNote(state, log);
    if (log.through === 0) positioned = false;
    else if (!positioned) scrollToStart(log);
    else keepPlace();
    updateActions();
    // A button that is gone leaves the focus to its message.
    if (focused && document.activeElement === document.body)
      rows.rowAt(Number(focused.getAttribute('data-seq')))?.focus({ preventScroll: true });
    if (markedSeq !== null) rows.rowAt(markedSeq)?.classList.add('marked');
    requestMissing();
    announce(state, log);
    noteSight();
    loadMore();
  }

  /** @type {(state: State, log: Timeline | Thread) => void} */
  function drawNote(state, log) {
    const note = noteOf(state, log);
    setText(noteText, note);
    setHidden(earlier, note !== '' || !log.older);
    setHidden(again, !('error' in log) || log.error === null || state.connection.state !== 'online');
  }

  /** Asks for the names, the quoted messages and the reactions of the rows near the view. */
  function requestMissing() {
    let joins = 0;
    for (const event of rows.nearEvents()) {
      joins = event.kind === 'joined' ? joins + 1 : 0;
      // A crowd must not cost a request for each stranger.
      if (joins > JOINS_NAMED) continue;
      const users = [!('sender' in event) && event.user, 'target' in event && event.target];
      if (event.kind === 'message')
        users.push(event.forward?.user ?? false, ...mentionedInPlain(store.state, room, event));
      for (const user of users) if (typeof user === 'string') app.sync.requestName(user);
      if (event.kind === 'message' && event.reply !== undefined && !event.deleted) requestQuote(event.reply);
      if (event.kind === 'message') requestReactors(event);
    }
  }

  /**
   * A place opens where the user left it, at the line "New messages", or at its end.
   * @param {Timeline | Thread} log
   */
  function scrollToStart({ position, following }) {
    positioned = true;
    if (following || position === null || !anchor.restore([position])) {
      anchor.toEnd();
      scrollToDivider();
    }
    onScroll();
  }

  /** Stays with the rows in view, or follows the end, but not past new messages that wait for the user. */
  function keepPlace() {
    if (!isFollowing()) return anchor.keep();
    anchor.toEnd();
    if (windowOf(store.state, place)?.unseen && scrollToDivider()) onScroll();
  }

  /** Scrolls up to the line "New messages" if it is above the view. Returns whether it did. */
  function scrollToDivider() {
    const line = rows.el.querySelector('.divider');
    const up = line === null ? 0 : scroll.getBoundingClientRect().top + DIVIDER_PX - line.getBoundingClientRect().top;
    if (up > 0) scroll.scrollTop -= up;
    return up > 0;
  }

  function showFirstUnread() {
    const divider = readMarks.readSeq(place);
    readMarks.release(place);
    scroll.focus({ preventScroll: true });
    if (drawn?.older && drawn.from > divider + 1) {
      void app.sync.load(place, 'first');
      // The page may arrive before the next frame, and the view opens anew only after it has drawn the empty window.
      return draw(store.state);
    }
    store.dispatch({ type: 'unread_marked', place, divider });
    draw(store.state);
    scrollToDivider();
    onScroll();
  }

  function readAll() {
    readMarks.readAll(place);
    showNewest();
    if (skippedBar.contains(document.activeElement)) scroll.focus({ preventScroll: true });
  }

  function showNewest() {
    if (windowOf(store.state, place)?.newest) store.dispatch({ type: 'scrolled', place, atEnd: true });
    else void app.sync.load(place, 'newest');
  }

  /** The event comes a frame late, also for the page's own scrolling. That must not undo a jump to the end in between. */
  function onScrollEvent() {
    if (!isFollowing()) anchor.keep();
    if (!isFollowing() || anchor.hasScrolled()) return onScroll();
    noteSight();
    loadMore();
  }

  function onScroll() {
    // What the state says of the end is newer than these rows.
    if (!positioned || drawn === undefined || windowOf(store.state, place)?.through === 0) return;
    store.dispatch({ type: 'scrolled', place, atEnd: drawn.newest && anchor.isAtEnd() });
    if (!isFollowing()) anchor.hold();
    noteSight();
    loadMore();
  }

  /** Tells what is in view, and offers the ways to what is unread above and below it. */
  function noteSight() {
    const log = windowOf(store.state, place);
    if (log === undefined || drawn === undefined) return;
    const followsEnd = log.following && log.newest;
    const unread = unreadAt(store.state, place);
    // At the end all is read, and nothing needs to be measured, unless a part of the page is off the screen.
    const needsSight = positioned && (!followsEnd || log.skipped || log.unseen || host?.band);
    const sight = needsSight ? sightOf(drawn, log.skipped) : null;
    above = sight?.above ?? 0;
    readMarks.shown(place, sight);
    setHidden(jump, followsEnd);
    // At the top the first day has its own line.
    const top = followsEnd || scroll.scrollTop < DIVIDER_PX ? undefined : topEvent();
    setHidden(day, top === undefined);
    if (top) setText(day, dayText(top.at_ms));
    setText(unreadCount, unread > 0 && !followsEnd ? String(Math.min(unread, 999)) : '');
    const isPassed = (log.skipped && above > readMarks.readSeq(place)) || readMarks.isHeld(place);
    setHidden(skippedBar, unread === 0 || !isPassed);
    if (!skippedBar.hidden) setText(toFirst, t('room.toFirstNew', { n: unread }));
  }

  function topEvent() {
    const seq = anchor.held()[0]?.seq;
    return drawn?.events.find((event) => event.seq === seq);
  }

  /**
   * A row is shown when its end is in view. One who scrolls may pass rows by up to a screen, but the page may not.
   * @type {(log: Timeline | Thread, isSkipped: boolean) => import('../../sync/read-marks.js').Sight | null}
   */
  function sightOf({ events, older, from, newest, through }, isSkipped) {
    const box = scroll.getBoundingClientRect();
    const band = host?.band ?? box;
    const top = band.top > box.top ? band.top + SLIVER_PX : box.top;
    const bottom = Math.min(box.bottom, band.bottom);
    if (bottom <= top) return null;
    const inView = rows.rowsBetween(isSkipped || top > box.top ? top : top - box.height, bottom);
    const last = Number(inView.findLast((row) => row.getBoundingClientRect().bottom <= bottom + 1)?.dataset.seq);
    if (Number.isNaN(last)) return null;
    const first = Number(inView[0]?.dataset.seq);
    const me = store.state.me?.user;
    const passed = events.findLast((event) => event.seq < first && event.kind === 'message' && event.user !== me);
    const isEnd = newest && last >= (events.at(-1)?.seq ?? 0);
    return {
      above: passed ? Math.min(newsAt(passed), first - 1) : older ? from - 1 : 0,
      through: isEnd ? through : readThrough(events, last),
      isEnd,
    };
  }

  function loadMore() {
    const log = windowOf(store.state, place);
    if (!log?.through || log !== drawn || log.loading !== null) return;
    if (('error' in log && log.error !== null) || scroll.clientHeight === 0) return;
    const [nearStart, nearEnd] = [scroll.scrollTop < NEAR_PX, anchor.below() < NEAR_PX];
    // Folded joins can fill the window and not the screen. A page at one end would then drop what the other needs.
    if (nearStart && nearEnd && log.events.length + PAGE > WINDOW) return;
    if (log.older && nearStart) void app.sync.load(place, 'older');
    else if (!log.newest && nearEnd) void app.sync.load(place, 'newer');
  }

  /**
   * Focuses a message, and scrolls to it if it is marked or out of view. Returns false if it is not in the window.
   * @param {number | undefined} seq
   */
  function reveal(seq) {
    const row = seq === undefined ? null : rows.rowAt(seq);
    if (row === null) return false;
    keepPlace();
    const { scrollTop } = scroll;
    const isInView = anchor.positions().some((each) => each.seq === seq && each.top >= 0);
    if (seq === markedSeq || !isInView) row.scrollIntoView({ block: 'center' });
    row.focus({ preventScroll: true });
    if (scroll.scrollTop !== scrollTop) readMarks.skip(place);
    // This must come at once: a resize would scroll a window that still follows the end back to it.
    onScroll();
    return true;
  }

  /**
   * Scrolls to a message that the user looked for, and lets it stand out for a moment.
   * @param {number} seq
   */
  function show(seq) {
    if (rows.rowAt(seq) === null) return false;
    const unmark = () => {
      clearTimeout(marking);
      rows.el.querySelector('.marked')?.classList.remove('marked');
      markedSeq = null;
    };
    unmark();
    markedSeq = seq;
    rows.rowAt(seq)?.classList.add('marked');
    marking = setTimeout(unmark, MARKED_MS);
    return reveal(seq);
  }

  /** @type {(state: State, log: Timeline | Thread) => void} Reads out new messages of others, but not pages of history. */
  function announce(state, { events, newest, through }) {
    const last = newest ? events.at(-1) : undefined;
    announcer.update(state, events, announcedSeq !== null && last !== undefined && last.seq > announcedSeq && last);
    if (newest && through > 0) announcedSeq = last?.seq ?? 0;
  }

  function destroy() {
    const isAway = positioned && windowOf(store.state, place)?.following === false;
    const row = isAway && anchor.positions()[0];
    const position = row ? { ...row, readSeq: app.sync.readMarks.readSeq(place) } : null;
    store.dispatch({ type: 'place_left', place, position });
    resized.disconnect();
    removeEventListener('sight-changed', noteSight);
    stopLayout();
    rows.destroy();
  }

  const last = () => reveal(drawn?.events.findLast(({ kind }) => kind === 'message')?.seq);
  return { el, update, reveal, show, last, showNewest, destroy };
}

/** @type {(el: HTMLElement, text: string) => void} A write costs a layout even if it changes nothing. */
function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}

/** @type {(el: HTMLElement, hidden: boolean) => void} */
function setHidden(el, hidden) {
  if (el.hidden !== hidden) el.hidden = hidden;
}
