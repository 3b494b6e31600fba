// A thread beside its room: the root message, the replies and a composer.

import { h, iconButton, reconcile } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { draftKey, draftTarget } from '../../state/drafts.js';
import { readThrough } from '../../state/messages.js';
import { isMuted, may } from '../../state/permissions.js';
import { actionButton } from '../shared/form.js';
import { createAnnouncer } from './announcer.js';
import { composerView } from './composer.js';
import { messageKeyHandler } from './keyboard.js';
import { quickActions } from './quick-actions.js';
import { createRowCache } from './row-cache.js';
import { rowsOf } from './rows.js';
import { createScrollAnchor } from './scroll-anchor.js';

export function threadView(app, id, seq) {
  const place = { room: id, thread: seq };
  const list = h('ol', { class: 'messages' });
  quickActions(app, place, list);
  const scroll = h(
    'div',
    {
      class: 'scroll',
      tabindex: 0,
      role: 'log',
      'aria-live': 'off',
      'aria-label': t('thread.replies'),
      onscroll: noteShown,
      onkeydown: messageKeyHandler(
        app,
        place,
        () => scroll,
        () => composer.focus(),
      ),
    },
    list,
  );
  const announcer = createAnnouncer();
  const note = h('p', { class: 'hint thread-note', role: 'status' });
  const again = actionButton(t('thread.again'), () => app.threads.newest(), { class: 'quiet', hidden: true });
  const newest = actionButton(t('room.jump'), () => app.threads.newest(), { class: 'quiet', hidden: true });
  const alsoInRoom = h('input', { type: 'checkbox', name: 'also-in-room' });
  const alsoLine = h('label', { class: 'also-in-room' }, alsoInRoom, t('thread.alsoInRoom'));
  const composer = composerView(app, id, seq, placeOf);
  const closeButton = iconButton('close', t('thread.close'), () => app.threads.close(), {
    data: { do: 'close-thread' },
  });
  const el = h(
    'aside',
    {
      class: 'thread',
      'aria-label': t('thread.title'),
      onkeydown: (key) => key.key === 'Escape' && app.threads.close(),
    },
    h('header', { class: 'panel-head' }, h('h2', {}, t('thread.title')), closeButton),
    scroll,
    announcer.el,
    note,
    again,
    newest,
    composer.el,
    alsoLine,
  );
  composer.setName(t('thread.title'), t('thread.placeholder'));
  const elements = createRowCache(app, place);
  const anchor = createScrollAnchor(scroll, () => [...list.querySelectorAll('[data-seq]')]);
  const resized = new ResizeObserver(noteShown);
  resized.observe(scroll);
  let drawn = {};
  /** What the user looked for last. */
  let shown = null;

  /** A message that answers the root message stands in the room too (state/thread.js). One at a time. */
  function placeOf() {
    const also = alsoInRoom.checked && !alsoLine.hidden;
    alsoInRoom.checked = false;
    return { thread: seq, ...(also && { reply: seq }) };
  }

  function update(state) {
    composer.update(state);
    // A message answers only one other.
    alsoLine.hidden = draftTarget(state, draftKey(id, seq)) !== null || !may(state.rooms.get(id), 'send');
    const { thread, names, rooms, outbox, webPreviews } = state;
    const parts = { thread, names, webPreviews, saved: state.saved, room: rooms.get(id), waiting: outbox.get(id) };
    // A mute ends without an event.
    parts.isMuted = isMuted(parts.room);
    if (Object.keys(parts).every((part) => parts[part] === drawn[part])) return;
    // The end stays in view for users who are there. Others keep their place.
    const atEnd = drawn.thread === undefined || anchor.isAtEnd();
    const fromEnd = scroll.scrollHeight - scroll.scrollTop;
    const older = thread.events[0]?.seq < drawn.thread?.events[0]?.seq;
    const before = atEnd || older ? [] : anchor.visibleRows();
    announce(state, drawn.thread, thread);
    drawn = parts;
    draw(state, thread);
    if (atEnd) anchor.toEnd();
    else if (older) scroll.scrollTop = scroll.scrollHeight - fromEnd;
    else anchor.restorePosition(before);
    showSought(thread);
    noteShown();
  }

  /** The thread is read up to the last reply that begins above the lower edge. A live one needs its end in view. */
  function noteShown() {
    const { bottom, height } = scroll.getBoundingClientRect();
    const isShown = (row) => Number(row.dataset.seq) > seq && row.getBoundingClientRect().top < bottom;
    const last = [...list.querySelectorAll('[data-seq]')].findLast(isShown);
    if (last === undefined || height === 0) return;
    const [{ events }, at] = [drawn.thread, Number(last.dataset.seq)];
    const reply = events.find((event) => event.seq === at);
    const isWhole = !reply?.live || last.getBoundingClientRect().bottom <= bottom + 1;
    app.sync.readMarks.shown(isWhole ? readThrough(events, at) : at, seq);
  }

  /** Reads out the next reply of somebody else, but not pages of earlier ones. */
  function announce(state, before, { events, newest }) {
    const [known, last] = [before?.events.at(-1), events.at(-1)];
    announcer.update(state, events, newest && last?.seq > known?.seq && last);
  }

  /** Scrolls to the reply that the user looked for, and lets it stand out. */
  function showSought({ sought }) {
    if (sought === shown) return;
    const row = list.querySelector(`.message[data-seq="${Number(sought.seq)}"]`);
    if (row === null) return;
    shown = sought;
    list.querySelector('.marked')?.classList.remove('marked');
    row.classList.add('marked');
    row.scrollIntoView({ block: 'center' });
    row.focus({ preventScroll: true });
  }

  function draw(state, thread) {
    for (const { user, mentions } of thread.events)
      for (const each of [user, ...(mentions?.users ?? [])]) app.sync.requestName(each);
    const waiting = thread.newest ? (state.outbox.get(id) ?? []).filter((entry) => entry.extra?.thread === seq) : [];
    const events = thread.root ? [thread.root, ...thread.events] : thread.events;
    reconcile(
      list,
      elements(state, rowsOf(state, { room: id, events, waiting, divider: null, root: seq, earlier: thread.older })),
    );
    note.textContent = thread.error
      ? errorText(thread.error)
      : thread.loading === 'newest' && thread.events.length === 0
        ? t('room.loading')
        : '';
    again.hidden = !thread.error;
    newest.hidden = thread.newest;
  }

  /** On touch screens the keyboard would cover half of the page, so the composer gets no focus. */
  function focus() {
    if (shown !== null) return;
    if (!matchMedia('(hover: hover)').matches || !composer.focus()) closeButton.focus();
  }

  function destroy() {
    resized.disconnect();
    composer.destroy();
  }

  return { el, composer, update, focus, destroy };
}
