// @ts-check
// What stands around the room list: the team with the ways to new rooms, and the user with contacts and keys.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { requestsWaiting } from '../../state/contacts.js';
import { allows } from '../../state/permissions.js';
import { presenceOf, statusOf } from '../../state/presence.js';
import { teamLogo, teamName } from '../../team.js';
import { accountDialog } from '../accounts/account.js';
import { keysDialog } from '../keys.js';
import { contactsDialog } from '../people/contacts.js';
import { personAvatar } from '../people/person-avatar.js';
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
  let drawn = '';

  /** @param {State} state */
  function update(state) {
    browse.hidden = !allows(state, 'find_people');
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
    const signature = JSON.stringify([name, here, status, n, state.pictures.get(user)]);
    if (signature === drawn) return;
    drawn = signature;
    account.replaceChildren(
      personAvatar(app, user, name || ' ', here),
      h('span', { class: 'sr-only' }, `${t('account.title')}: `),
      h('span', { class: 'own-name' }, h('span', { dir: 'auto' }, name), h('small', {}, status)),
    );
    requests.hidden = n === 0;
    requests.textContent = String(n);
    contacts.ariaLabel = n === 0 ? t('contacts.title') : `${t('contacts.title')}, ${t('contacts.waiting', { n })}`;
  }

  return { head, foot, update };
}
