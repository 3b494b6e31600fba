// The threads that the user follows, with their newest replies. Those with unread ones come first.

import { t } from '../../i18n/index.js';
import { briefAuthorName } from '../../state/profiles.js';
import { followedThread, unreadInThread } from '../../state/rooms.js';
import { v } from '../../vdom.js';
import { byEvent } from '../shared/follow.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { previewText } from './message-content.js';
import { loadRoomsOf, messageLink, roomTitle } from './message-link.js';

export function threadsPanel(app) {
  async function load(next) {
    const page = await app.call('threads', next === null ? {} : { next });
    const roots = page.threads.map(({ root }) => root);
    await loadRoomsOf(app, roots);
    return { ...page, rows: page.threads };
  }

  openPanel('threads', t('threads.title'), (leave) => {
    const row = (thread) => threadRow(app, thread, leave);
    const messagesOf = ({ root, last }) => [root, last].filter(({ deleted }) => !deleted);
    return pagedList({ app, load, row, messagesOf, isChangedBy: changesThreads(app.store), none: t('threads.none') })
      .el;
  });
}

/** Rows keep their place when they are read. A reply and a change of what is followed load the list again. */
function changesThreads(store) {
  const isReply = byEvent(({ room, thread }) => followedThread(store.state.rooms.get(room)?.my, thread));
  let followed = followedIn(store.state);
  return (input) => {
    const before = followed;
    if (input.type === 'read_moved') followed = followedIn(store.state);
    return followed !== before || isReply(input);
  };
}

const followedIn = ({ rooms }) =>
  [...rooms.values()]
    .flatMap(({ room, my }) => my?.threads?.map(({ thread }) => `${room}/${thread}`) ?? [])
    .sort()
    .join();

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
