// The threads that the user follows, with their newest replies. Those with unread ones come first.

import { t } from '../../i18n/index.js';
import { briefAuthorName } from '../../state/profiles.js';
import { followedThread, unreadInThread } from '../../state/rooms.js';
import { v } from '../../vdom.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { onRemovals } from '../shared/removed.js';
import { previewText } from './message-content.js';
import { loadRoomsOf, messageLink, roomTitle } from './message-link.js';

/** A burst of replies loads the list once. */
const RELOAD_MS = 400;

export function threadsPanel(app) {
  async function load(next) {
    const page = await app.call('threads', next === null ? {} : { next });
    const roots = page.threads.map(({ root }) => root);
    await loadRoomsOf(app, roots);
    return { ...page, rows: page.threads };
  }

  openPanel('threads', t('threads.title'), (leave) => {
    const row = (thread) => threadRow(app, thread, leave);
    const inputs = (state, threads) => threads.map(({ root }) => unreadInThread(state, root.room, root.seq));
    const list = pagedList({ app, inputs, load, row, none: t('threads.none') });
    keepCurrent(app, list);
    return list.el;
  });
}

/** Rows keep their place when they are read. A new reply, words that are gone, and a change of what is followed load the list again. */
function keepCurrent(app, { el, reload, drop, values }) {
  let isDue = false;
  function reloadSoon() {
    if (isDue) return;
    isDue = true;
    setTimeout(() => {
      isDue = false;
      if (el.isConnected) void reload();
    }, RELOAD_MS);
  }
  onRemovals(app, el, (isGone) => {
    const isOutdated = ({ root, last }) => [root, last].some((message) => !message.deleted && isGone(message));
    if (!values().some(isOutdated)) return;
    drop(isOutdated);
    reloadSoon();
  });
  let { rooms } = app.store.state;
  const stop = app.store.subscribe((state, { type, event }) => {
    if (!el.isConnected) return stop();
    const isFollowed = type === 'event_heard' && followedThread(state.rooms.get(event.room)?.my, event.thread);
    const followsOthers = type === 'read_moved' && (followsMore(rooms, state.rooms) || followsMore(state.rooms, rooms));
    if (isFollowed || followsOthers) reloadSoon();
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
  const n = unreadInThread(state, root.room, root.seq);
  const { count = 0, deleted = 0 } = root.replies ?? {};
  const more = [
    v(
      'span',
      { class: 'thread-last', dir: 'auto' },
      v('strong', {}, briefAuthorName(state, last)),
      ' ',
      previewText(last, state),
    ),
    v(
      'small',
      { class: 'thread-about' },
      `${t('message.replies', { n: count - deleted })} · ${roomTitle(state, root.room)}`,
      v('span', { class: 'badge mentioned', hidden: n === 0 }, t('threads.new', { n })),
    ),
  ];
  const open = async () => {
    leave();
    await app.go(root.room);
    void app.threads.open(root.room, root.seq);
  };
  const props = { class: `message-link${n > 0 ? ' is-unread' : ''}`, onclick: open };
  const link = messageLink(app, root, leave, v('span', { class: 'message-link-text' }, more), undefined, props);
  return v('li', { key: `${root.room}/${root.seq}` }, link);
}
