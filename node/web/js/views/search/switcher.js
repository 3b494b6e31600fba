// Goes to a room, also an open one that the user has not joined, or to a person by a few letters of the name: Ctrl+K, or
// Cmd+K on Apple devices.

import { h, searchInput } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { matching } from '../../name-match.js';
import { knownPeople } from '../../state/people.js';
import { allows } from '../../state/permissions.js';
import { presenceOf } from '../../state/presence.js';
import { isSelfChat, roomName, unreadForUser } from '../../state/rooms.js';
import { findKnown, suggestedByServer, withoutRepeats } from '../people/find-users.js';
import { personAvatar } from '../people/person-avatar.js';
import { findRooms, openRoomFinder } from '../rooms/find-rooms.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { roomAvatar } from '../rooms/room-avatar.js';
import { secretMark } from '../rooms/secret-room.js';
import { offersSelfChat } from '../rooms/self-chat.js';
import { unreadActions } from '../rooms/unread-rooms.js';
import { openDialog } from '../shared/dialog.js';
import { partialNote } from '../shared/partial-note.js';
import { suggestions } from '../shared/suggestions.js';
import { toast } from '../shared/toast.js';

const PAUSE_MS = 250;
const SHOWN_MAX = 30;

export function switcherDialog(app, value = '') {
  openDialog(
    t('switcher.title'),
    (close) => {
      const input = searchInput(t('switcher.hint'), {
        value,
        autofocus: true,
        autocapitalize: 'none',
        spellcheck: 'false',
        maxlength: 64,
        oninput: update,
        onkeydown: (key) => list.keydown(key),
      });
      const none = h('p', { class: 'hint', role: 'status' });
      const list = suggestions(input, {
        label: t('switcher.title'),
        row: (item) => (item.room ? roomRow(app, item) : personRow(app, item)),
        pick: (item) => {
          close();
          if (item.room) void app.go(item.room);
          else openDirectRoom(app, item.user).catch((error) => toast(errorText(error)));
        },
      });
      const partial = partialNote();
      let found = { people: [], partial: false };
      const findOpen = openRoomFinder(app);
      let open = [];
      let timer = 0;

      const typed = () => input.value.trim().replace(/^[@#]/, '');

      function update() {
        found = { people: [], partial: false };
        draw();
        clearTimeout(timer);
        if (typed() !== '') timer = setTimeout(search, PAUSE_MS);
      }

      /** Rooms come first. People with whom there is a direct room are among them. */
      function draw() {
        const { state } = app.store;
        const rooms = findRooms(state, typed()).filter((room) => room.room !== state.open);
        const peers = new Set([...state.rooms.values()].filter(({ secret }) => !secret).map((room) => room.peer?.user));
        const people =
          typed() === '' || !allows(state, 'create_rooms')
            ? []
            : withoutRepeats([...findKnown(knownPeople(state), typed()), ...found.people]);
        const lacksOwn =
          typed() !== '' && offersSelfChat(state, typed()) && !rooms.some((room) => isSelfChat(state, room));
        const own = lacksOwn ? [{ user: state.me.user, name: t('self.title') }] : [];
        const others = people.filter(({ user }) => !peers.has(user) && user !== state.me?.user);
        const toJoin = typed() === '' ? [] : matching(open, typed(), ({ title }) => [title]);
        const items = [...rooms, ...others, ...own, ...toJoin].slice(0, SHOWN_MAX);
        const isPartial = found.partial || state.roomsStatus === 'partial';
        partial.show(isPartial);
        none.textContent = items.length === 0 && !isPartial ? t('contacts.nobody') : '';
        list.show(items);
      }

      async function search() {
        const text = typed();
        const [answer, rooms] = await Promise.all([suggestedByServer(app, text), findOpen(text).catch(() => [])]);
        if (typed() !== text || !input.isConnected) return;
        [found, open] = [answer, rooms];
        draw();
      }

      draw();
      return [input, partial.el, none, ...list.el, unreadActions(app, close)];
    },
    'switcher',
  );
}

export function roomRow(app, room) {
  const { state } = app.store;
  const name = roomName(state, room) ?? t('room.untitled');
  const unread = room.my ? unreadForUser(room) : 0;
  return [
    roomAvatar(app, room, name, room.peer && presenceOf(state, room.peer.user)),
    h('strong', {}, name),
    room.secret && secretMark(),
    room.peer && room.closed !== 'deleted' && h('small', {}, `@${room.peer.user}`),
    !room.my && h('small', {}, t('room.notJoined')),
    unread > 0 && h('span', { class: 'badge', 'aria-label': t('rooms.unread', { n: unread }) }, String(unread)),
  ].filter(Boolean);
}

const personRow = (app, { user, name }) => [
  personAvatar(app, user, name),
  h('strong', {}, name),
  h('small', {}, `@${user}`),
];
