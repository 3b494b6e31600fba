// The sidebar: the room list in its groups, with the row of panels and the filters above it.

import { h } from '../../dom.js';
import { host } from '../../host.js';
import { shortTime, t } from '../../i18n/index.js';
import { lastInRoom } from '../../sdk.js';
import { inviterOf } from '../../state/contacts.js';
import { presenceOf } from '../../state/presence.js';
import { briefAuthorName } from '../../state/profiles.js';
import { hasNoRooms, isSelfChat, mutedUntil, roomName, unreadForUser } from '../../state/rooms.js';
import { mentionedInPlain } from '../../state/secret.js';
import { withWaitingMark } from '../../state/waiting.js';
import { Hosted, useMemo, v, vIcon } from '../../vdom.js';
import { previewText } from '../messages/message-content.js';
import { askView } from '../notifications/ask.js';
import { pausedView } from '../notifications/pause.js';
import { typingText } from '../people/typing.js';
import { watchSecretStorage } from '../secret/history.js';
import { trustReminder } from '../secret/warnings.js';
import { drawList, onChange, steady, vButton } from '../shared/live-list.js';
import { partialNote } from '../shared/partial-note.js';
import { PHONE } from '../shared/screen.js';
import { firstStepsView } from './first-steps.js';
import { frameView } from './frame.js';
import { announceRemovals } from './leave.js';
import { offerDrags } from './list-drag.js';
import { oneTabStop } from './list-focus.js';
import { outOfSight } from './out-of-sight.js';
import { vRoomAvatar } from './room-avatar.js';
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
const SHOWN = ['rooms', 'sections', 'hidden', 'open', 'presence', 'names', 'nextRooms', 'me', 'invitations', 'typing'];
const inputsOf = (state) => [
  state.waiting,
  ...SHOWN.map((part) => state[part]),
  ...[...state.drafts].flatMap(([key, draft]) => (key === state.open ? [] : draft)),
];

export function roomListView(app) {
  const frame = frameView(app);
  const shortcuts = shortcutsView(app);
  const ask = askView(app);
  const reminder = trustReminder(app);
  const paused = pausedView(app);
  const list = steady(h('div', { class: 'room-groups' }));
  offerRoomMenus(app, list);
  offerDrags(app, list);
  const placeTabStop = oneTabStop(list);
  const filter = roomFilter(app, list, redraw);
  const loadMore = () => app.sync.loadRooms(false).catch(() => {});
  const more = h('button', { type: 'button', class: 'quiet', onclick: loadMore }, t('rooms.more'));
  const steps = firstStepsView(app);
  const none = h('div', { class: 'no-rooms', hidden: true }, h('p', {}, t('rooms.none')), steps.el);
  const stale = partialNote({ text: t('rooms.stale') });
  const scroll = h('div', { class: 'rooms-scroll' }, paused.el, stale.el, list, filter.none, none, more, ask.el);
  const edge = outOfSight(scroll);
  const el = h(
    'div',
    { class: 'sidebar-body' },
    shortcuts.el,
    filter.el,
    scroll,
    edge.el,
    reminder.el,
    frame.foot,
    host?.listFoot,
  );
  const linkOf = (room) => list.querySelector(`[data-room="${CSS.escape(room)}"]`);
  const drawChanges = onChange((state) => [redraws, ...inputsOf(state)], draw);
  let redraws = 0;
  /** The rooms in the list, from the top. */
  let rooms = [];
  /** The cursor of the page that the list last asked for by itself. */
  let asked = null;
  /** The room that was last scrolled into sight. */
  let revealed = null;
  const stopAnnouncing = announceRemovals(app.store);
  const stopWatching = watchSecretStorage(app);
  PHONE.addEventListener('change', redraw);

  function redraw() {
    redraws++;
    update(app.store.state);
  }

  function update(state) {
    for (const view of [frame, shortcuts, ask, paused, steps, reminder]) view.update(state);
    // Without a connection its status says more.
    stale.show(state.roomsStatus !== 'current' && state.connection.state === 'online');
    none.hidden = !hasNoRooms(state);
    drawChanges(state);
  }

  function draw(state) {
    more.hidden = !state.nextRooms;
    drawGroups(state);
    if (state.open !== revealed && !PHONE.matches && linkOf(state.open)) {
      revealed = state.open;
      linkOf(revealed).scrollIntoView({ block: 'nearest' });
    }
    const needsAll = !PHONE.matches || state.sections?.sections.length > 0;
    if (needsAll && state.nextRooms && state.nextRooms !== asked && state.rooms.size < ROOMS_LOADED_MAX)
      void loadMore();
    asked = needsAll ? state.nextRooms : null;
  }

  function drawGroups(state) {
    const isCompact = filter.isCompact(state);
    list.classList.toggle('is-compact', isCompact);
    const groups = filter.groups(state);
    const row = (room) => v(RoomRow, { key: room.room, app, state, room: withWaitingMark(state, room), isCompact });
    const content = groups.map((group) => groupView(app, group, group.rooms.map(row), redraw));
    drawList(content, list);
    placeTabStop();
    rooms = groups.flatMap((group) => group.rooms);
    // A phone has the newest rooms at the top.
    const urgent = PHONE.matches ? [] : rooms.filter((room) => room.room !== state.open && isUrgent(room));
    edge.show(new Map(urgent.map((room) => [linkOf(room.room), edgeRow(app, state, room)])));
  }

  /** Opens the room that stands below the open one, or above it if `by` is -1. The list goes round. */
  function step(by) {
    const ids = rooms.map(({ room }) => room);
    const at = ids.indexOf(app.store.state.open);
    const next = ids.at(at < 0 ? Math.min(by, 0) : (at + by) % ids.length);
    if (next !== undefined) void app.go(next);
  }

  function destroy() {
    stopAnnouncing();
    stopWatching();
    PHONE.removeEventListener('change', redraw);
  }

  return { head: frame.head, el, update, step, destroy };
}

const isUrgent = (room) =>
  room.my.mentions > 0 || (room.kind === 'direct' && unreadForUser(room) > 0 && mutedUntil(room, Date.now()) === 0);

function edgeRow(app, state, room) {
  const name = roomName(state, room) ?? t('room.untitled');
  const label = [vRoomAvatar(app, room, name), v('strong', { dir: 'auto' }, name), badge(room)];
  const button = vButton('to-unread', label, () => app.go(room.room));
  return v('li', { key: room.room }, button);
}

function RoomRow({ app, state, room, isCompact }) {
  const shown = {
    room,
    isCompact,
    name: roomName(state, room) ?? t('room.untitled'),
    here: room.peer && presenceOf(state, room.peer.user),
    isOpen: state.open === room.room,
    isQuiet: mutedUntil(room, Date.now()) > 0,
    draft: draftOf(state, room),
    line: !isCompact && preview(app, state, room),
  };
  return useMemo(() => roomRow(app, shown), [state.pictures, ...Object.values(shown)]);
}

function roomRow(app, { room, isCompact, name, here, isOpen, isQuiet, draft, line }) {
  const sign = (name, text) => v('span', { class: 'icon-mark' }, vIcon(name), v('span', { class: 'sr-only' }, text));
  const open = (press) => {
    press.preventDefault();
    app.go(room.room);
  };
  const isPlain = isCompact && room.kind !== 'direct' && !room.picture_path;
  return v(
    'li',
    {},
    v(
      'a',
      {
        href: `#${room.room}`,
        class: `room-item${unreadForUser(room) > 0 ? ' has-unread' : ''}${isQuiet ? ' is-quiet' : ''}`,
        'data-room': room.room,
        tabindex: -1,
        title: isCompact ? name : null,
        'aria-current': isOpen ? 'page' : null,
        onclick: open,
      },
      isPlain ? vIcon(room.kind === 'open' ? 'hash' : 'people') : vRoomAvatar(app, room, name, here),
      v(
        'span',
        { class: 'room-item-name' },
        v('span', {}, name),
        room.secret && v(Hosted, { build: secretMark }),
        room.archived && v('small', { class: 'archived-mark' }, t('room.archived')),
        room.my.pinned && sign('pin', t('rooms.pinned')),
        isQuiet && sign('quiet', t('rooms.dnd')),
        isCompact && draft !== '' && sign('pen', t('rooms.draft')),
      ),
      !isCompact && v('time', {}, shortTime(room.last?.at_ms ?? room.created_ms)),
      !isCompact && v('span', { class: 'room-item-last' }, line),
      badge(room),
    ),
    roomMenuButton(app, room, name),
  );
}

/** The number of mentions after an "@", or else that of unread messages. */
function badge(room) {
  const { mentions = 0, state } = room.my;
  if (state === 'invited') return v('span', { class: 'badge invited' }, t('rooms.invited'));
  const unread = unreadForUser(room);
  const n = mentions || unread;
  const kind = mentions > 0 ? ' mentioned' : room.kind === 'direct' ? ' direct' : '';
  const text = `${mentions > 0 ? '@' : ''}${n > 99 ? '99+' : n}`;
  return unread > 0 && v('span', { class: `badge${kind}`, 'aria-label': badgeText(unread, mentions) }, text);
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
  if (draft) return [v('span', { class: 'draft-sign' }, `${t('rooms.draft')}: `), draft];
  const last = lastInRoom(room);
  if (isSelfChat(state, room)) return last ? previewText(last, state) : t('self.text');
  if (!last) return room.topic || t(`kind.${room.kind}`);
  for (const user of mentionedInPlain(state, room.room, last)) app.sync.requestName(user);
  if (last.user === state.me?.user) return `${t('room.you')}: ${previewText(last, state)}`;
  if (room.kind === 'direct') return previewText(last, state);
  if (!last.sender) app.sync.requestName(last.user);
  return `${briefAuthorName(state, last)}: ${previewText(last, state)}`;
}
