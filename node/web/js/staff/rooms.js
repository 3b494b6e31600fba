// The rooms of the whole cluster: title, owner, size and members. What is said there is not for the staff to read, unless
// somebody reports it.

import { h, plainButton } from '../dom.js';
import { dateText, fullTime, t } from '../i18n/index.js';
import { v } from '../vdom.js';
import { defaultRoomSection, defaultRoomText } from '../views/rooms/default-room.js';
import { confirmDialog } from '../views/shared/dialog.js';
import { actionButton } from '../views/shared/form.js';
import { drawLate } from '../views/shared/late.js';
import { pagedList } from '../views/shared/paged-list.js';
import { toast } from '../views/shared/toast.js';
import { factList } from './facts.js';
import { searchedList } from './searched-list.js';
import { addressOf } from './state.js';

export const roomList = (app) => [
  h('p', { class: 'hint' }, t('allrooms.hint')),
  defaultRoomList(app),
  ...searchedList({
    app,
    label: t('allrooms.search'),
    none: t('allrooms.none'),
    load: (fields) => app.call('all_rooms', fields).then((page) => ({ ...page, rows: page.rooms })),
    row: (room) => roomRow(app, room),
  }),
];

/** It appears if there are default rooms. */
function defaultRoomList(app) {
  const el = h('section', { class: 'default-rooms', hidden: true });
  const row = (mark) =>
    h(
      'li',
      {},
      h(
        'a',
        { class: 'staff-row', href: app.addressOfRoom(mark.room) },
        h(
          'span',
          { class: 'grow' },
          h('strong', {}, mark.title || t('room.untitled')),
          h('small', {}, defaultRoomText(mark)),
        ),
      ),
    );
  drawLate(
    el,
    async () => {
      const { rooms = [] } = await app
        .call('default_rooms')
        .catch((error) => (error.temporary ? Promise.reject(error) : {}));
      return rooms.length > 0 ? [h('h2', {}, t('everybody.list')), h('ul', { class: 'paged' }, rooms.map(row))] : null;
    },
    app,
  );
  return el;
}

const roomRow = (app, { room, title, kind, owner, members, seq, archived, last_event_ms }) =>
  v(
    'li',
    { key: room, 'data-room': room },
    v(
      'a',
      { class: 'staff-row', href: app.addressOfRoom(room) },
      v(
        'span',
        { class: 'grow' },
        v('strong', {}, title || t('room.untitled')),
        v(
          'small',
          {},
          [
            owner && `@${owner}`,
            t('allrooms.members', { n: members }),
            t('allrooms.entries', { n: seq }),
            dateText(last_event_ms),
          ]
            .filter(Boolean)
            .join(' · '),
        ),
      ),
      archived && v('span', { class: 'pill' }, t('allrooms.archived')),
      v('span', { class: 'pill' }, t(`allrooms.${kind}`)),
    ),
  );

export function roomView(app, id) {
  const facts = h('div', { class: 'staff-one' });
  drawLate(
    facts,
    async (reload) => {
      const { room } = await app.call('inspect_room', { room: id, limit: 1 });
      return [...drawRoom(app, room), roomActions(app, room, reload)];
    },
    app,
  );
  const list = pagedList({
    app,
    load: async (next) => {
      const { members, next: more } = await app.call('inspect_room', { room: id, ...(next && { next }) });
      return { rows: members, next: more };
    },
    row: (member) => memberRow(app, member),
  });
  return h(
    'div',
    { class: 'staff-one' },
    facts,
    defaultRoomSection(app, id),
    h('h3', {}, t('allrooms.people')),
    list.el,
  );
}

const drawRoom = (app, { room, title, kind, owner, created_ms, last_event_ms, seq, members, invited, archived }) => [
  h('h2', {}, title || t('room.untitled')),
  factList([
    [t('allrooms.kind'), t(`allrooms.${kind}`) + (archived ? ` · ${t('allrooms.archived')}` : '')],
    [t('allrooms.owner'), ownerOf(app, owner)],
    [t('allrooms.people'), t('allrooms.members', { n: members })],
    [t('allrooms.waiting'), invited > 0 && String(invited)],
    [t('allrooms.size'), t('allrooms.entries', { n: seq })],
    [t('allrooms.created'), fullTime(created_ms)],
    [t('allrooms.last'), fullTime(last_event_ms)],
    [t('allrooms.id'), h('code', {}, room)],
  ]),
];

/** A room that a server has made has no owner. */
function ownerOf(app, owner) {
  if (owner) return h('a', { href: app.addressOfUser(owner) }, `@${owner}`);
  return t('allrooms.nobody');
}

function roomActions(app, { room, title, archived }, reload) {
  const archive = async () => {
    await app.call(archived ? 'unarchive_any_room' : 'archive_any_room', { room });
    await reload();
  };
  const text = t('allrooms.deleteText', { title: title || t('room.untitled') });
  const remove = () =>
    confirmDialog(t('allrooms.delete'), text, t('allrooms.delete'), async () => {
      await app.call('delete_any_room', { room });
      location.hash = addressOf('rooms');
    });
  return h(
    'div',
    { class: 'staff-actions' },
    actionButton(t(archived ? 'allrooms.unarchive' : 'allrooms.archive'), archive, { data: { do: 'archive' } }, toast),
    app.store.state.role === 'admin' && plainButton('delete-room', t('allrooms.delete'), remove, { class: 'danger' }),
  );
}

const memberRow = (app, { user, role, state }) =>
  v(
    'li',
    { key: user, 'data-user': user },
    v(
      'a',
      { class: 'staff-row', href: app.addressOfUser(user) },
      v('span', { class: 'grow' }, v('strong', {}, `@${user}`)),
      v('span', { class: 'pill' }, state === 'invited' ? t('allrooms.invited') : t(`role.${role}`)),
    ),
  );
