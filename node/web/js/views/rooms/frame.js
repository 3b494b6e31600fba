// @ts-check
// What stands around the room list: the team with the ways to new rooms, and the user with contacts and keys.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { requestsWaiting } from '../../state/contacts.js';
import { allows, findsRooms } from '../../state/permissions.js';
import { presenceOf, statusOf } from '../../state/presence.js';
import { teamLogo, teamName } from '../../team.js';
import { render, v } from '../../vdom.js';
import { accountDialog } from '../accounts/account.js';
import { keysDialog } from '../keys.js';
import { contactsDialog } from '../people/contacts.js';
import { vPersonAvatar } from '../people/person-avatar.js';
import { onChange } from '../shared/live-list.js';
import { PHONE } from '../shared/screen.js';
import { newRoomDialog } from './new-room.js';
import { browseDialog } from './open-rooms.js';

/** @import { App, State } from '../../types.js' */

/** @param {App} app */
export function frameView(app) {
  const browse = iconButton('compass', t('rooms.browse'), () => browseDialog(app), { data: { do: 'browse' } });
  const create = iconButton('plus', t('rooms.new'), () => newRoomDialog(app), { data: { do: 'new-room' } });
  const brand = h('div', { class: 'brand' }, teamLogo(), teamName('h1'));
  const head = h('header', { class: 'sidebar-head' }, brand, browse, create);
  const requests = h('span', { class: 'dot-count', hidden: true });
  const contacts = iconButton('contacts', t('contacts.title'), () => contactsDialog(app), { data: { do: 'contacts' } });
  contacts.append(requests);
  const account = h('button', {
    type: 'button',
    class: 'own-account',
    title: t('account.title'),
    data: { do: 'account' },
    onclick: () => accountDialog(app),
  });
  const keys = iconButton('keyboard', t('keyboard.title'), keysDialog, { data: { do: 'keys' } });
  const foot = h('div', { class: 'sidebar-foot' }, account, contacts, keys);

  /** @param {State} state */
  function draw(state) {
    browse.hidden = !findsRooms(state);
    create.hidden = !allows(state, 'create_rooms');
    // A phone has no room for a foot.
    if (PHONE.matches && !foot.hidden) head.append(contacts, account);
    if (!PHONE.matches && foot.hidden) foot.prepend(account, contacts);
    foot.hidden = PHONE.matches;

    const user = state.me?.user ?? '';
    const name = state.names.get(user) ?? '';
    const here = state.connection.state === 'online' ? presenceOf(state, user) : 'offline';
    const status = statusOf(state, user, Date.now()) || (user && `@${user}`);
    const n = requestsWaiting(state);
    const label = [
      vPersonAvatar(app, user, name || ' ', here),
      v('span', { class: 'sr-only' }, `${t('account.title')}: `),
      v('span', { class: 'own-name' }, v('span', { dir: 'auto' }, name), v('small', {}, status)),
    ];
    render(label, account);
    requests.hidden = n === 0;
    render(n, requests);
    contacts.ariaLabel = n === 0 ? t('contacts.title') : `${t('contacts.title')}, ${t('contacts.waiting', { n })}`;
  }

  /** @param {State} state */
  const inputs = ({ me, names, connection, presence, contacts }) => [me, names, connection, presence, contacts];
  const update = onChange(
    (state) => [...inputs(state), PHONE.matches, statusOf(state, state.me?.user, Date.now())],
    draw,
  );
  return { head, foot, update };
}
