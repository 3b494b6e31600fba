// The panel beside a room: its topic, and its members with the actions on them.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { membersByPresence } from '../../state/people.js';
import { allows, isMuted, may, mayActOn, mayWriteTo, ROLES, rankOf } from '../../state/permissions.js';
import { presenceOf, statusOf } from '../../state/presence.js';
import { RECEIPTS_MEMBERS_MAX } from '../../sync/receipts.js';
import { MEMBERSHIP } from '../../sync/sync.js';
import { v, vIcon } from '../../vdom.js';
import { sanctionDialog } from '../rooms/bans.js';
import { inviteDialog, offersInvite } from '../rooms/invite.js';
import { confirmLeaving, hideRoom, mustHandOver } from '../rooms/leave.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { confirmDialog } from '../shared/dialog.js';
import { byEvent, follow } from '../shared/follow.js';
import { drawList, headedRows, onChange, steady, vButton } from '../shared/live-list.js';
import { partialNote } from '../shared/partial-note.js';
import { confirmHandOver, handOverDialog } from './hand-over.js';
import { vPersonAvatar } from './person-avatar.js';
import { personDialog } from './person-card.js';

export function peopleView(app, id, close) {
  const about = h('div', { class: 'about' });
  const lists = h('div', { class: 'people-lists' });
  const partial = partialNote();
  const foot = h('div', { class: 'people-foot' });
  const closeButton = iconButton('close', t('action.close'), close);
  const el = h(
    'aside',
    { class: 'people', 'aria-label': t('people.title') },
    h('header', { class: 'panel-head' }, h('h2', {}, t('people.title')), closeButton),
    h('div', { class: 'people-scroll' }, about, partial.el, lists, foot),
  );
  // Of a small room, sync/sync.js keeps the members current.
  const isLarge = () => app.store.state.rooms.get(id)?.members > RECEIPTS_MEMBERS_MAX;
  const changesMembers = byEvent(({ room, kind }) => room === id && MEMBERSHIP.has(kind) && isLarge());
  follow(app, lists, async () => isLarge() && app.sync.loadMembers(id), {
    isChangedBy: (input) => changesMembers(input) || (input.type === 'size_heard' && input.room === id && isLarge()),
  });
  let expanded = null;
  const update = onChange(({ rooms, members, presence, names, me }) => {
    const room = rooms.get(id);
    return [room, isMuted(room), members.get(id), presence, names, me?.may, expanded];
  }, draw);

  function draw(state) {
    const room = state.rooms.get(id);
    if (!room?.my) return;
    drawList(aboutSection(app, room), about);
    partial.show(state.members.get(id)?.partial);
    drawList(memberList(state, room), lists);
    drawList(leaveSection(app, room), foot);
  }

  function memberList(state, room) {
    const { here, away, invited } = membersByPresence(state, id);
    const row = (member) => memberRow(state, member, room);
    const part = (key, members) => headedRows(t(`people.${key}`), members.map(row));
    const rows = [...part('onlineList', here), ...part('offlineList', away), ...part('invitedList', invited)];
    const loadMore = () => app.sync.loadMembers(id, true);
    return [
      rows.length > 0 && v('ul', { class: 'members', ref: steady }, rows),
      state.members.get(id)?.next && vButton('more-members', t('people.more'), loadMore, 'quiet'),
    ];
  }

  function memberRow(state, member, room) {
    const name = member.nickname ?? state.names.get(member.user) ?? member.user;
    const here = presenceOf(state, member.user);
    const status = statusOf(state, member.user, Date.now());
    const own = member.user === state.me?.user;
    const open = expanded === member.user;
    const toggle = () => {
      expanded = open ? null : member.user;
      update(app.store.state);
    };
    const label = [
      vPersonAvatar(app, member.user, name, here),
      v(
        'span',
        { class: 'member-name' },
        v('span', {}, name, own && ` (${t('room.you')})`),
        v('small', {}, status || (!state.deletedUsers.has(member.user) && `@${member.user}`)),
      ),
      here !== 'offline' && v('span', { class: 'sr-only' }, t(`presence.${here}`)),
      member.bot && v('span', { class: 'role' }, t('message.program')),
      member.role !== 'member' && v('span', { class: 'role' }, t(`role.${member.role}`)),
      !own && vIcon('more'),
    ];
    return v(
      'li',
      { key: member.user, 'data-user': member.user },
      own
        ? v('div', { class: 'member' }, label)
        : v('button', { type: 'button', class: 'member', 'aria-expanded': String(open), onclick: toggle }, label),
      open && v('div', { class: 'member-actions' }, memberActions(app, room, member, name)),
    );
  }

  return { el, update, focus: () => closeButton.focus() };
}

/** A picture at another host is never loaded: it would tell that host who looks. */
function pictureLink(picture) {
  if (!/^https?:\/\//.test(picture)) return v('p', { class: 'kind' }, `${t('room.picture')}: ${picture}`);
  return v('a', { class: 'kind', href: picture, target: '_blank', rel: 'noopener noreferrer' }, t('room.picture'));
}

function aboutSection(app, room) {
  return [
    room.topic ? v('p', { class: 'topic' }, room.topic) : null,
    room.kind !== 'direct' && v('p', { class: 'kind' }, t(`kind.${room.kind}`)),
    room.retention?.days > 0 && v('p', { class: 'kind' }, t('room.keptDays', { n: room.retention.days })),
    room.retention?.messages > 0 && v('p', { class: 'kind' }, t('room.keptMessages', { n: room.retention.messages })),
    Boolean(room.picture) && !room.picture_path && pictureLink(room.picture),
    offersInvite(app.store.state, room) &&
      vButton('invite', [vIcon('plus'), t('room.invite')], () => inviteDialog(app, room)),
  ];
}

function memberActions(app, about, member, name) {
  const { room, kind } = about;
  const { user, role, state, muted_until_ms } = member;
  const act = (op, fields) => async () => {
    await app.call(op, { room, user, ...fields });
    await app.sync.loadMembers(room);
  };
  const kick = () => confirmDialog(t('people.kick'), t('people.kickText', { name }), t('people.kick'), act('kick'));
  const roleButton = (to) =>
    vButton(`make-${to}`, t('people.make', { role: t(`role.${to}`) }), act('set_role', { role: to }), null, {
      'data-role': to,
    });
  const joined = state === 'joined';
  const mayModerate = joined && mayActOn(about, 'moderate', role);
  const handOver = () => confirmHandOver(app, room, user, name);
  const sanctionButton = (op) =>
    vButton(op, t(`moderation.${op}`), () => sanctionDialog(app, room, user, name, op), 'danger');
  return [
    vButton('person', t('person.title'), () => personDialog(app, user)),
    kind !== 'direct' &&
      mayWriteTo(app.store.state, user) &&
      vButton('message', t('people.message'), () => openDirectRoom(app, user)),
    joined &&
      mayActOn(about, 'roles', role) &&
      ROLES.filter((each) => each !== role && rankOf(each) < rankOf(about.my.role)).map(roleButton),
    joined && may(about, 'hand_over') && vButton('hand-over', t('people.handOver'), handOver),
    mayModerate && member.nickname && vButton('reset-nickname', t('nickname.reset'), act('reset_nickname')),
    mayModerate &&
      (muted_until_ms > Date.now() ? vButton('unmute', t('moderation.unmute'), act('unmute')) : sanctionButton('mute')),
    mayModerate && vButton('kick', t('people.kick'), kick, 'danger'),
    mayActOn(about, 'moderate', role) && sanctionButton('ban'),
  ];
}

function leaveSection(app, about) {
  const { room, kind } = about;
  const hide = () => hideRoom(app, room);
  if (kind === 'direct') return [vButton('hide', t('room.hide'), hide)];
  if (!allows(app.store.state, 'leave_rooms')) return [];
  if (mustHandOver(about))
    return [
      v('p', { class: 'hint' }, t('room.ownerLeaves')),
      vButton('hand-over-to', t('people.handOver'), () => handOverDialog(app, room)),
    ];
  const ask = () => confirmLeaving(app, room);
  return [vButton('leave', t('room.leave'), ask, 'danger')];
}
