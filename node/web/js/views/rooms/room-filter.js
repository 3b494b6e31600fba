// The line above the room list: a field that leaves only the rooms with a certain name, a switch that leaves only the
// unread ones, and the options of the list.

import { roomListChoices } from '../../browser-storage.js';
import { h, iconButton, isComposing, plainButton, searchInput } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { unreadForUser } from '../../state/rooms.js';
import { openMenu } from '../shared/menu.js';
import { PHONE } from '../shared/screen.js';
import { findRooms, loadAllRooms } from './find-rooms.js';
import { builtInGroup, roomGroups } from './room-groups.js';
import { newSectionDialog } from './sections.js';
import { readAllDialog } from './unread-rooms.js';

/** Fewer rooms are found at a glance, and fit with their last messages. */
const ROOMS_MIN = 8;

/** `changed` redraws the list. `list` has its links. */
export function roomFilter(app, list, changed) {
  const input = searchInput(t('rooms.filter'), {
    class: 'search room-filter',
    autocapitalize: 'none',
    spellcheck: 'false',
    maxlength: 64,
    oninput: () => {
      if (text() !== '') void loadAllRooms(app);
      changed();
    },
    onkeydown,
  });
  const none = h('p', { class: 'hint room-filter-none', role: 'status' });
  /** The number of unread rooms, which may be out of sight. It has a colour if one has something for the user. */
  const count = h('span', { class: 'badge', hidden: true });
  const unread = plainButton('unread-only', [t('list.unread'), count], toggleUnread, { 'aria-pressed': 'false' });
  const options = iconButton('dots', t('list.options'), openOptions, {
    'aria-haspopup': 'menu',
    data: { do: 'list-options' },
  });
  const el = h('div', { class: 'list-tools', hidden: true }, input, unread, options);
  let isUnreadOnly = false;
  const hasMany = (state) => state.rooms.size >= ROOMS_MIN || Boolean(state.nextRooms);
  const isCompact = (state) =>
    !PHONE.matches && !roomListChoices.has('roomy') && (roomListChoices.has('compact') || hasMany(state));
  const text = () => input.value.trim();

  function onkeydown(key) {
    const first = list.querySelector('a');
    if (isComposing(key)) return;
    if (key.key === 'Escape' && input.value !== '') clear();
    else if (key.key === 'ArrowDown' && first) first.focus();
    else if (key.key === 'Enter' && text() !== '' && first) {
      first.click();
      clear();
    } else return;
    key.preventDefault();
  }

  function clear() {
    input.value = '';
    changed();
  }

  function toggleUnread() {
    isUnreadOnly = !isUnreadOnly;
    unread.setAttribute('aria-pressed', String(isUnreadOnly));
    if (isUnreadOnly) void loadAllRooms(app);
    changed();
  }

  function openOptions() {
    const { state } = app.store;
    const other = isCompact(state) ? 'roomy' : 'compact';
    const choose = () => {
      for (const rows of ['roomy', 'compact']) roomListChoices.set(rows, rows === other);
      changed();
    };
    openMenu(options, [
      state.sections && {
        name: 'new-section',
        icon: 'folder',
        label: t('sections.new'),
        run: () => newSectionDialog(app),
      },
      !PHONE.matches && { name: `${other}-rows`, icon: 'settings', label: t(`list.${other}`), run: choose },
      { name: 'read-all', icon: 'check', label: t('unread.readAll'), run: () => readAllDialog(app) },
    ]);
  }

  /** The groups with the rooms to show. A folded one keeps those that are unread, and the open one. */
  function groups(state) {
    const isTyped = text() !== '';
    input.hidden = !isTyped && !hasMany(state);
    el.hidden = input.hidden && !isUnreadOnly && (PHONE.matches || state.rooms.size === 0);
    const isNew = (room) => unreadForUser(room) > 0 || room.my.state === 'invited';
    const stays = (room) => room.room === state.open || isNew(room);
    const all = roomGroups(state);
    const news = all.flatMap(({ rooms }) => rooms.filter(isNew));
    count.hidden = news.length === 0;
    count.textContent = String(news.length);
    count.classList.toggle(
      'mentioned',
      news.some(({ kind, my }) => kind === 'direct' || my.mentions > 0),
    );
    const shown = isTyped
      ? [builtInGroup('found', null, findRooms(state, text()))]
      : all
          .map((group) => ({ ...group, rooms: group.folded || isUnreadOnly ? group.rooms.filter(stays) : group.rooms }))
          .filter(({ rooms }) => !isUnreadOnly || rooms.length > 0);
    const rooms = shown.flatMap((group) => group.rooms);
    if (isTyped) none.textContent = rooms.length === 0 ? t('rooms.noMatch') : '';
    else none.textContent = isUnreadOnly && news.length === 0 ? t('list.allRead') : '';
    return shown;
  }

  return { el, none, groups, isCompact };
}
