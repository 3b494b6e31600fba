// The sidebar: the room list, and the buttons for new rooms, open rooms, contacts and the account.

import { h, icon, iconButton, logo, reconcile } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { lastInRoom } from '../../sdk.js';
import { inviterOf, requestsWaiting } from '../../state/contacts.js';
import { allows } from '../../state/permissions.js';
import { presenceOf } from '../../state/presence.js';
import { authorName } from '../../state/profiles.js';
import { hasNoRooms, isSelfChat, mutedUntil, roomName, unreadForUser } from '../../state/rooms.js';
import { accountDialog } from '../accounts/account.js';
import { previewText } from '../messages/message-content.js';
import { askView } from '../notifications/ask.js';
import { pausedView } from '../notifications/pause.js';
import { contactsDialog } from '../people/contacts.js';
import { typingText } from '../people/typing.js';
import { partialNote } from '../shared/partial-note.js';
import { firstStepsView } from './first-steps.js';
import { newRoomDialog } from './new-room.js';
import { browseDialog } from './open-rooms.js';
import { roomAvatar } from './room-avatar.js';
import { roomFilter } from './room-filter.js';
import { offerRoomMenus, roomMenuButton } from './room-menu.js';
import { shortcutsView } from './shortcuts.js';

/** More than a line of the list has room for. */
const DRAFT_CHARS = 200;

export function roomListView(app) {
  const requests = h('span', { class: 'dot-count', hidden: true });
  const contacts = iconButton('people', t('contacts.title'), () => contactsDialog(app), { data: { do: 'contacts' } });
  contacts.append(requests);
  const browse = iconButton('compass', t('rooms.browse'), () => browseDialog(app), { data: { do: 'browse' } });
  const create = iconButton('plus', t('rooms.new'), () => newRoomDialog(app), { data: { do: 'new-room' } });
  const head = h(
    'header',
    { class: 'sidebar-head' },
    h('div', { class: 'brand' }, logo(), h('h1', {}, t('app.name'))),
    browse,
    create,
    contacts,
    iconButton('person', t('account.title'), () => accountDialog(app), { data: { do: 'account' } }),
  );
  const shortcuts = shortcutsView(app);
  const ask = askView(app);
  const paused = pausedView(app);
  const items = h('ul', { class: 'rooms' });
  offerRoomMenus(app, items);
  const filter = roomFilter(app, items, () => {
    drawn = {};
    update(app.store.state);
  });
  const more = h(
    'button',
    { type: 'button', class: 'quiet', onclick: () => app.sync.loadRooms(false).catch(() => {}) },
    t('rooms.more'),
  );
  const steps = firstStepsView(app);
  const none = h('div', { class: 'no-rooms', hidden: true }, h('p', {}, t('rooms.none')), steps.el);
  const stale = partialNote({ text: t('rooms.stale') });
  const el = h(
    'div',
    { class: 'rooms-scroll' },
    shortcuts.el,
    paused.el,
    stale.el,
    ...filter.el,
    items,
    none,
    more,
    ask.el,
  );
  let drawn = {};
  let rows = new Map();

  function update(state) {
    browse.hidden = !allows(state, 'find_people');
    create.hidden = !allows(state, 'create_rooms');
    drawRequests(requestsWaiting(state));
    shortcuts.update(state);
    ask.update(state);
    paused.update(state);
    steps.update(state);
    // Without a connection its status says more.
    stale.show(state.roomsStatus !== 'current' && state.connection.state === 'online');
    none.hidden = !hasNoRooms(state);
    const { rooms, hidden, open, presence, names, nextRooms, me, invitations, typing } = state;
    if (
      drawn.rooms === rooms &&
      drawn.hidden === hidden &&
      drawn.open === open &&
      drawn.presence === presence &&
      drawn.invitations === invitations &&
      drawn.typing === typing &&
      drawn.names === names &&
      drawn.nextRooms === nextRooms &&
      drawn.drafts === state.drafts &&
      drawn.me === me
    )
      return;
    drawn = { drafts: state.drafts, rooms, hidden, open, presence, names, nextRooms, me, invitations, typing };
    more.hidden = !nextRooms;
    const next = new Map();
    for (const room of filter.rooms(state)) next.set(room.room, row(state, room));
    rows = next;
    reconcile(
      items,
      [...next.values()].map((each) => each.el),
    );
  }

  function drawRequests(count) {
    requests.hidden = count === 0;
    requests.textContent = String(count);
    const label = count === 0 ? t('contacts.title') : `${t('contacts.title')}, ${t('contacts.waiting', { n: count })}`;
    if (contacts.getAttribute('aria-label') !== label) contacts.setAttribute('aria-label', label);
  }

  /** Reuses the element of a row that did not change. */
  function row(state, room) {
    const here = room.peer && presenceOf(state, room.peer.user);
    const last = lastInRoom(room);
    const quiet = mutedUntil(room, Date.now());
    const signature = [
      room.my.pinned,
      quiet,
      state.open === room.room,
      here,
      roomName(state, room),
      room.my.state,
      unreadForUser(room),
      room.my.mentions,
      room.last?.seq,
      room.picture_path,
      draftOf(state, room),
      last && previewText(last, state),
      last && authorName(state, last),
      room.peer && state.pictures.get(room.peer.user),
      inviterOf(state, room.room),
      typingText(state, room.room),
    ].join('\n');
    const known = rows.get(room.room);
    if (known?.signature === signature) return known;
    const el = rowElement(app, state, room, here);
    // Keeps the focus when the focused row gets a new element.
    const focused = [...(known?.el.children ?? [])].indexOf(document.activeElement);
    if (focused >= 0) queueMicrotask(() => el.children[focused]?.focus());
    return { signature, el };
  }

  return { head, el, update };
}

function rowElement(app, state, room, here) {
  const name = roomName(state, room) ?? t('room.untitled');
  const { mentions = 0, state: mine } = room.my;
  const unread = unreadForUser(room);
  const badge =
    mine === 'invited'
      ? h('span', { class: 'badge invited' }, t('rooms.invited'))
      : unread > 0 &&
        h(
          'span',
          { class: `badge${mentions > 0 ? ' mentioned' : ''}`, 'aria-label': badgeText(unread, mentions) },
          `${mentions > 0 ? '@' : ''}${unread > 99 ? '99+' : unread}`,
        );
  const sign = (name, text) => h('span', { class: 'icon-mark' }, icon(name), h('span', { class: 'sr-only' }, text));
  const open = (press) => {
    press.preventDefault();
    app.go(room.room);
  };
  return h(
    'li',
    {},
    h(
      'a',
      {
        href: `#${room.room}`,
        class: `room-item${unread > 0 ? ' has-unread' : ''}${mutedUntil(room, Date.now()) > 0 ? ' is-quiet' : ''}`,
        data: { room: room.room },
        'aria-current': state.open === room.room ? 'page' : null,
        onclick: open,
      },
      roomAvatar(app, room, name, here),
      h(
        'span',
        { class: 'room-item-name' },
        h('span', {}, name),
        room.my.pinned && sign('pin', t('rooms.pinned')),
        mutedUntil(room, Date.now()) > 0 && sign('quiet', t('rooms.dnd')),
      ),
      h('time', {}, shortTime(room.last?.at_ms ?? room.created_ms)),
      h('span', { class: 'room-item-last' }, preview(app, state, room)),
      badge,
    ),
    roomMenuButton(app, room, name),
  );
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
  for (const user of last.mentions?.users ?? []) app.sync.requestName(user);
  if (last.user === state.me?.user) return `${t('room.you')}: ${previewText(last, state)}`;
  if (room.kind === 'direct') return previewText(last, state);
  app.sync.requestName(last.user);
  return `${authorName(state, last)}: ${previewText(last, state)}`;
}
