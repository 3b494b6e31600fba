// The sidebar: the room list in its groups, with the row of panels and the filters above it.

import { h, icon, reconcile } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { lastInRoom } from '../../sdk.js';
import { inviterOf } from '../../state/contacts.js';
import { presenceOf } from '../../state/presence.js';
import { authorName } from '../../state/profiles.js';
import { hasNoRooms, isSelfChat, mutedUntil, roomName, unreadForUser } from '../../state/rooms.js';
import { mentionedInPlain } from '../../state/secret.js';
import { previewText } from '../messages/message-content.js';
import { askView } from '../notifications/ask.js';
import { pausedView } from '../notifications/pause.js';
import { typingText } from '../people/typing.js';
import { partialNote } from '../shared/partial-note.js';
import { PHONE } from '../shared/screen.js';
import { firstStepsView } from './first-steps.js';
import { frameView } from './frame.js';
import { offerDrags } from './list-drag.js';
import { oneTabStop } from './list-focus.js';
import { roomAvatar } from './room-avatar.js';
import { roomFilter } from './room-filter.js';
import { offerRoomMenus, roomMenuButton } from './room-menu.js';
import { secretMark } from './secret-room.js';
import { groupView } from './sections.js';
import { shortcutsView } from './shortcuts.js';

/** More than a line of the list has room for. */
const DRAFT_CHARS = 200;
/** The order by sections and names needs all rooms. Beyond so many the user asks for more. */
const ROOMS_LOADED_MAX = 500;
/** The parts of the state that the list shows. */
const SHOWN = [
  'rooms',
  'sections',
  'hidden',
  'open',
  'presence',
  'names',
  'nextRooms',
  'me',
  'invitations',
  'typing',
  'drafts',
];

export function roomListView(app) {
  const frame = frameView(app);
  const shortcuts = shortcutsView(app);
  const ask = askView(app);
  const paused = pausedView(app);
  const list = h('div', { class: 'room-groups' });
  offerRoomMenus(app, list);
  offerDrags(app, list);
  const keepingFocus = oneTabStop(list);
  const filter = roomFilter(app, list, redraw);
  const loadMore = () => app.sync.loadRooms(false).catch(() => {});
  const more = h('button', { type: 'button', class: 'quiet', onclick: loadMore }, t('rooms.more'));
  const steps = firstStepsView(app);
  const none = h('div', { class: 'no-rooms', hidden: true }, h('p', {}, t('rooms.none')), steps.el);
  const stale = partialNote({ text: t('rooms.stale') });
  const scroll = h('div', { class: 'rooms-scroll' }, paused.el, stale.el, list, filter.none, none, more, ask.el);
  const el = h('div', { class: 'sidebar-body' }, shortcuts.el, filter.el, scroll, frame.foot);
  let drawn = {};
  let rows = new Map();
  let groups = new Map();
  /** The cursor of the page that the list last asked for by itself. */
  let asked = null;
  /** The room that was last scrolled into sight. */
  let revealed = null;
  PHONE.addEventListener('change', redraw);

  function redraw() {
    drawn = {};
    update(app.store.state);
  }

  function update(state) {
    for (const view of [frame, shortcuts, ask, paused, steps]) view.update(state);
    // Without a connection its status says more.
    stale.show(state.roomsStatus !== 'current' && state.connection.state === 'online');
    none.hidden = !hasNoRooms(state);
    if (SHOWN.every((part) => drawn[part] === state[part])) return;
    drawn = state;
    more.hidden = !state.nextRooms;
    keepingFocus(() => drawGroups(state));
    if (state.open !== revealed && rows.has(state.open) && !PHONE.matches) {
      revealed = state.open;
      rows.get(revealed).el.firstChild.scrollIntoView({ block: 'nearest' });
    }
    const needsAll = !PHONE.matches || state.sections?.sections.length > 0;
    if (needsAll && state.nextRooms && state.nextRooms !== asked && state.rooms.size < ROOMS_LOADED_MAX)
      void loadMore();
    asked = needsAll ? state.nextRooms : null;
  }

  function drawGroups(state) {
    const isCompact = filter.isCompact(state);
    list.classList.toggle('is-compact', isCompact);
    const [nextRows, nextGroups] = [new Map(), new Map()];
    for (const group of filter.groups(state)) {
      const view = groups.get(group.id) ?? groupView(app, group, redraw);
      nextGroups.set(group.id, view);
      view.update(group);
      for (const room of group.rooms) nextRows.set(room.room, row(state, room, isCompact));
      reconcile(
        view.items,
        group.rooms.map(({ room }) => nextRows.get(room).el),
      );
    }
    [rows, groups] = [nextRows, nextGroups];
    reconcile(
      list,
      [...groups.values()].map((view) => view.el),
    );
  }

  /** Opens the room that stands below the open one, or above it if `by` is -1. The list goes round. */
  function step(by) {
    const ids = [...rows.keys()];
    const at = ids.indexOf(app.store.state.open);
    const next = ids.at(at < 0 ? Math.min(by, 0) : (at + by) % ids.length);
    if (next !== undefined) void app.go(next);
  }

  /** Reuses the element of a row that did not change. */
  function row(state, room, isCompact) {
    const here = room.peer && presenceOf(state, room.peer.user);
    const last = lastInRoom(room);
    const signature = [
      isCompact,
      room.my.pinned,
      room.secret,
      mutedUntil(room, Date.now()),
      state.open === room.room,
      here,
      roomName(state, room),
      room.my.state,
      unreadForUser(room),
      room.my.mentions,
      room.picture_path,
      room.peer && state.pictures.get(room.peer.user),
      ...(isCompact
        ? [draftOf(state, room) !== '']
        : [
            room.last?.seq,
            draftOf(state, room),
            last && previewText(last, state),
            last && authorName(state, last),
            inviterOf(state, room.room),
            typingText(state, room.room),
          ]),
    ].join('\n');
    const known = rows.get(room.room);
    return known?.signature === signature ? known : { signature, el: rowElement(app, state, room, here, isCompact) };
  }

  return { head: frame.head, el, update, step, destroy: () => PHONE.removeEventListener('change', redraw) };
}

function rowElement(app, state, room, here, isCompact) {
  const name = roomName(state, room) ?? t('room.untitled');
  const isQuiet = mutedUntil(room, Date.now()) > 0;
  const sign = (name, text) => h('span', { class: 'icon-mark' }, icon(name), h('span', { class: 'sr-only' }, text));
  const open = (press) => {
    press.preventDefault();
    app.go(room.room);
  };
  const isPlain = isCompact && room.kind !== 'direct' && !room.picture_path;
  return h(
    'li',
    {},
    h(
      'a',
      {
        href: `#${room.room}`,
        class: `room-item${unreadForUser(room) > 0 ? ' has-unread' : ''}${isQuiet ? ' is-quiet' : ''}`,
        data: { room: room.room },
        tabindex: -1,
        title: isCompact && name,
        'aria-current': state.open === room.room ? 'page' : null,
        onclick: open,
      },
      isPlain ? icon(room.kind === 'open' ? 'hash' : 'people') : roomAvatar(app, room, name, here),
      h(
        'span',
        { class: 'room-item-name' },
        h('span', {}, name),
        room.secret && secretMark(),
        room.my.pinned && sign('pin', t('rooms.pinned')),
        isQuiet && sign('quiet', t('rooms.dnd')),
        isCompact && draftOf(state, room) !== '' && sign('pen', t('rooms.draft')),
      ),
      !isCompact && h('time', {}, shortTime(room.last?.at_ms ?? room.created_ms)),
      !isCompact && h('span', { class: 'room-item-last' }, preview(app, state, room)),
      badge(room),
    ),
    roomMenuButton(app, room, name),
  );
}

/** The number of mentions after an "@", or else that of unread messages. */
function badge(room) {
  const { mentions = 0, state } = room.my;
  if (state === 'invited') return h('span', { class: 'badge invited' }, t('rooms.invited'));
  const unread = unreadForUser(room);
  const n = mentions || unread;
  const kind = mentions > 0 ? ' mentioned' : room.kind === 'direct' ? ' direct' : '';
  const text = `${mentions > 0 ? '@' : ''}${n > 99 ? '99+' : n}`;
  return unread > 0 && h('span', { class: `badge${kind}`, 'aria-label': badgeText(unread, mentions) }, text);
}

function badgeText(unread, mentions) {
  const text = t('rooms.unread', { n: unread });
  return mentions > 0 ? `${text}, ${t('rooms.mentions', { n: mentions })}` : text;
}

/** What the user has begun to write in a room that is not open: its start, or the name of its first file. */
function draftOf(state, { room }) {
  const draft = room === state.open ? undefined : state.drafts.get(room);
  return draft?.text.trim().slice(0, DRAFT_CHARS) || draft?.files[0]?.name || '';
}

function preview(app, state, room) {
  const inviter = room.my?.state === 'invited' && inviterOf(state, room.room);
  if (inviter) return t('invitation.by', { name: inviter });
  const typing = typingText(state, room.room);
  if (typing) return typing;
  const draft = draftOf(state, room);
  if (draft) return [h('span', { class: 'draft-sign' }, `${t('rooms.draft')}: `), draft];
  const last = lastInRoom(room);
  if (isSelfChat(state, room)) return last ? previewText(last, state) : t('self.text');
  if (!last) return room.topic || t(`kind.${room.kind}`);
  for (const user of mentionedInPlain(state, room.room, last)) app.sync.requestName(user);
  if (last.user === state.me?.user) return `${t('room.you')}: ${previewText(last, state)}`;
  if (room.kind === 'direct') return previewText(last, state);
  app.sync.requestName(last.user);
  return `${authorName(state, last)}: ${previewText(last, state)}`;
}
