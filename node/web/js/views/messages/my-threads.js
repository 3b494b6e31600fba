// The threads that the user follows, with their newest replies. Those with unread ones come first.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { authorName } from '../../state/profiles.js';
import { followedThread, unreadInThread } from '../../state/rooms.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { onRemovals } from '../shared/removed.js';
import { previewText } from './message-content.js';
import { messageLink, roomTitle } from './message-link.js';

/** A burst of replies loads the list once. */
const RELOAD_MS = 400;

const keyOf = ({ root }) => `${root.room}/${root.seq}`;

export function threadsPanel(app) {
  /** Key → `{ root, last, el }` of the rows. A thread that is read between two pages would come twice. */
  const listed = new Map();

  async function load(next) {
    const page = await app.call('threads', next === null ? {} : { next });
    const unknown = new Set(
      page.threads.map(({ root }) => root.room).filter((room) => !app.store.state.rooms.has(room)),
    );
    for (const room of unknown) await app.sync.loadRoom(room).catch(() => {});
    if (next === null) listed.clear();
    return { ...page, rows: page.threads.filter((thread) => !listed.has(keyOf(thread))) };
  }

  openPanel('threads', t('threads.title'), (leave) => {
    function row(thread) {
      const el = threadRow(app, thread, leave);
      listed.set(keyOf(thread), { ...thread, el });
      return el;
    }
    const list = pagedList({ load, row, none: t('threads.none') });
    keepCurrent(app, list, listed);
    return list.el;
  });
}

/** Rows keep their place when they are read. A new reply, and words that are gone, load the list again. */
function keepCurrent(app, { el, reload, drop }, listed) {
  let isDue = false;
  function reloadSoon() {
    if (isDue) return;
    isDue = true;
    setTimeout(async () => {
      isDue = false;
      if (!el.isConnected) return;
      const focused = [...listed].find(([, row]) => row.el.contains(document.activeElement))?.[0];
      await reload();
      if (document.activeElement === document.body) listed.get(focused)?.el.querySelector('button').focus();
    }, RELOAD_MS);
  }
  onRemovals(app, el, (isGone) => {
    const isOutdated = ({ root, last }) => [root, last].some((message) => !message.deleted && isGone(message));
    if (![...listed.values()].some(isOutdated)) return;
    drop(isOutdated);
    reloadSoon();
  });
  let { rooms } = app.store.state;
  const stop = app.store.subscribe((state, { type, event }) => {
    if (!el.isConnected) return stop();
    const isFollowed = type === 'event_heard' && followedThread(state.rooms.get(event.room)?.my, event.thread);
    if (isFollowed || (type === 'read_moved' && followsMore(rooms, state.rooms))) reloadSoon();
    if (rooms !== state.rooms) for (const row of listed.values()) drawUnread(state, row);
    rooms = state.rooms;
  });
}

const followsMore = (before, now) =>
  [...now].some(([id, room]) => {
    const known = before.get(id);
    return room !== known && room.my?.threads?.some(({ thread }) => !followedThread(known?.my, thread));
  });

function threadRow(app, { root, last }, leave) {
  const { state } = app.store;
  app.sync.requestName(last.user);
  const more = [
    h(
      'span',
      { class: 'thread-last', dir: 'auto' },
      h('strong', {}, authorName(state, last)),
      ' ',
      previewText(last, state),
    ),
    h(
      'small',
      { class: 'thread-about' },
      `${t('message.replies', { n: root.replies?.count ?? 0 })} · ${roomTitle(state, root.room)}`,
      h('span', { class: 'badge mentioned' }),
    ),
  ];
  const open = async () => {
    leave();
    await app.go(root.room);
    void app.threads.open(root.room, root.seq);
  };
  const el = h(
    'li',
    {},
    messageLink(app, root, leave, h('span', { class: 'message-link-text' }, more), undefined, open),
  );
  drawUnread(state, { root, el });
  return el;
}

function drawUnread(state, { root, el }) {
  const n = unreadInThread(state, root.room, root.seq);
  const badge = el.querySelector('.thread-about .badge');
  badge.hidden = n === 0;
  badge.textContent = t('threads.new', { n });
  el.firstElementChild.classList.toggle('is-unread', n > 0);
}
