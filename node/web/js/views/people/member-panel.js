// The panel beside a room: its topic, and its members with the actions on them.

import { h, icon, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { membersByPresence } from '../../state/people.js';
import { allows, isMuted, may, mayActOn, mayWriteTo, ROLES, rankOf } from '../../state/permissions.js';
import { presenceOf, statusOf } from '../../state/presence.js';
import { pictureLink } from '../messages/message-content.js';
import { sanctionDialog } from '../rooms/bans.js';
import { inviteDialog, offersInvite } from '../rooms/invite.js';
import { confirmLeaving, hideRoom, mustHandOver } from '../rooms/leave.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { actionButton } from '../shared/form.js';
import { partialNote } from '../shared/partial-note.js';
import { toast } from '../shared/toast.js';
import { confirmHandOver, handOverDialog } from './hand-over.js';
import { personAvatar } from './person-avatar.js';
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
  let drawn = {};
  let expanded = null;

  function update(state) {
    const parts = {
      room: state.rooms.get(id),
      members: state.members.get(id),
      presence: state.presence,
      names: state.names,
      may: state.me?.may,
      isMuted: isMuted(state.rooms.get(id)),
      expanded,
    };
    if (!parts.room?.my || Object.keys(parts).every((part) => parts[part] === drawn[part])) return;
    drawn = parts;
    const focus = el.contains(document.activeElement) ? focusOf(document.activeElement) : undefined;
    about.replaceChildren(...aboutSection(app, parts.room));
    partial.show(parts.members?.partial);
    lists.replaceChildren(...memberLists(state, parts.room));
    foot.replaceChildren(...leaveSection(app, parts.room));
    if (focus) el.querySelector(`[data-focus="${CSS.escape(focus)}"]`)?.focus();
  }

  function memberLists(state, room) {
    const { here, away, invited } = membersByPresence(state, id);
    const part = (key, members) =>
      members.length > 0 && [
        h('h3', {}, t(`people.${key}`), ' ', h('span', { class: 'count' }, String(members.length))),
        h(
          'ul',
          { class: 'members' },
          members.map((member) => memberRow(state, member, room)),
        ),
      ];
    const more =
      state.members.get(id)?.next &&
      actionButton(t('people.more'), () => app.sync.loadMembers(id, true), { class: 'quiet' }, toast);
    return [part('onlineList', here), part('offlineList', away), part('invitedList', invited), more]
      .flat(2)
      .filter(Boolean);
  }

  function memberRow(state, member, room) {
    const name = state.names.get(member.user) ?? member.user;
    const here = presenceOf(state, member.user);
    const status = statusOf(state, member.user, Date.now());
    const own = member.user === state.me?.user;
    const actions = own ? [] : memberActions(app, room, member, name);
    const open = expanded === member.user && actions.length > 0;
    const toggle = () => {
      expanded = open ? null : member.user;
      update(app.store.state);
    };
    const label = [
      personAvatar(app, member.user, name, here),
      h(
        'span',
        { class: 'member-name' },
        h('span', {}, name, own && ` (${t('room.you')})`),
        h('small', {}, status || `@${member.user}`),
      ),
      here !== 'offline' && h('span', { class: 'sr-only' }, t(`presence.${here}`)),
      member.bot && h('span', { class: 'role' }, t('message.program')),
      member.role !== 'member' && h('span', { class: 'role' }, t(`role.${member.role}`)),
      actions.length > 0 && icon('more'),
    ];
    return h(
      'li',
      { data: { user: member.user } },
      actions.length === 0
        ? h('div', { class: 'member' }, label)
        : h(
            'button',
            {
              type: 'button',
              class: 'member',
              'aria-expanded': String(open),
              data: { focus: member.user },
              onclick: toggle,
            },
            label,
          ),
      open && h('div', { class: 'member-actions' }, actions),
    );
  }

  return { el, update, focus: () => closeButton.focus() };
}

/** Identifies the focused element across a redraw, in which it may change or vanish. */
const focusOf = (el) => el.dataset.focus ?? el.closest('li[data-user]')?.dataset.user;

function aboutSection(app, room) {
  return [
    room.topic ? h('p', { class: 'topic' }, room.topic) : null,
    room.kind !== 'direct' && h('p', { class: 'kind' }, t(`kind.${room.kind}`)),
    room.retention?.days && h('p', { class: 'kind' }, t('room.keptDays', { n: room.retention.days })),
    room.retention?.messages && h('p', { class: 'kind' }, t('room.keptMessages', { n: room.retention.messages })),
    room.picture && !room.picture_path && pictureLink(room.picture),
    offersInvite(app.store.state, room) &&
      h(
        'button',
        { type: 'button', data: { do: 'invite', focus: 'invite' }, onclick: () => inviteDialog(app, room) },
        icon('plus'),
        t('room.invite'),
      ),
  ].filter(Boolean);
}

function memberActions(app, about, member, name) {
  const { room, kind } = about;
  const { user, role, state, muted_until_ms } = member;
  const reload = () => app.sync.loadMembers(room);
  const act = (label, op, fields, props = {}) =>
    actionButton(
      label,
      async () => {
        await app.call(op, { room, user, ...fields });
        await reload();
      },
      props,
      toast,
    );
  const joined = state === 'joined';
  const mayModerate = joined && mayActOn(about, 'moderate', role);
  const handOver = () => confirmHandOver(app, room, user, name);
  const sanctionButton = (op) =>
    h(
      'button',
      { type: 'button', class: 'danger', data: { do: op }, onclick: () => sanctionDialog(app, room, user, name, op) },
      t(`moderation.${op}`),
    );
  return [
    h(
      'button',
      { type: 'button', data: { do: 'person', focus: `person-${user}` }, onclick: () => personDialog(app, user) },
      t('person.title'),
    ),
    kind !== 'direct' &&
      mayWriteTo(app.store.state, user) &&
      actionButton(t('people.message'), () => openDirectRoom(app, user), { data: { do: 'message' } }, toast),
    ...(joined && mayActOn(about, 'roles', role)
      ? ROLES.filter((each) => each !== role && rankOf(each) < rankOf(about.my.role)).map((each) =>
          act(t('people.make', { role: t(`role.${each}`) }), 'set_role', { role: each }, { data: { role: each } }),
        )
      : []),
    joined &&
      may(about, 'hand_over') &&
      h('button', { type: 'button', data: { do: 'hand-over' }, onclick: handOver }, t('people.handOver')),
    mayModerate &&
      (muted_until_ms > Date.now()
        ? act(t('moderation.unmute'), 'unmute', {}, { data: { do: 'unmute' } })
        : sanctionButton('mute')),
    mayModerate && act(t('people.kick'), 'kick', {}, { class: 'danger', data: { do: 'kick' } }),
    mayActOn(about, 'moderate', role) && sanctionButton('ban'),
  ].filter(Boolean);
}

function leaveSection(app, about) {
  const { room, kind } = about;
  const hide = () => hideRoom(app, room);
  if (kind === 'direct') return [actionButton(t('room.hide'), hide, { data: { do: 'hide', focus: 'hide' } }, toast)];
  if (!allows(app.store.state, 'leave_rooms')) return [];
  if (mustHandOver(about))
    return [
      h('p', { class: 'hint' }, t('room.ownerLeaves')),
      h(
        'button',
        { type: 'button', data: { do: 'hand-over-to', focus: 'hand-over' }, onclick: () => handOverDialog(app, room) },
        t('people.handOver'),
      ),
    ];
  const ask = () => confirmLeaving(app, room);
  return [
    h(
      'button',
      { type: 'button', class: 'danger', data: { do: 'leave', focus: 'leave' }, onclick: ask },
      t('room.leave'),
    ),
  ];
}
