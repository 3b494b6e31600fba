// Who somebody is: name, id, status, and what can be done with them. Two people may have the same name, but not the same
// id.

import { h } from '../../dom.js';
import { dateText, t } from '../../i18n/index.js';
import { presenceOf, presenceText, statusOf } from '../../state/presence.js';
import { SYSTEM, systemName } from '../../state/profiles.js';
import { Hosted, v, vIconButton } from '../../vdom.js';
import { offersSecretRooms, secretButton, secretChatDialog } from '../rooms/new-room.js';
import { openDialog } from '../shared/dialog.js';
import { follow } from '../shared/follow.js';
import { drawList, whileShown } from '../shared/live-list.js';
import { personActions } from './person-actions.js';
import { vPersonAvatar } from './person-avatar.js';

/** `closeAll` closes the dialog below this one, when a room opens. */
export function personDialog(app, user, closeAll = () => {}) {
  if (user === SYSTEM) return void openDialog(systemName(app.store.state), () => h('p', {}, t('server.about')));
  openDialog(t('person.title'), (close) => {
    const el = h('div', { class: 'person-card' });
    const leave = () => {
      close();
      closeAll();
    };
    let profile = null;
    const draw = (state) => drawList(content(app, user, { state, profile, leave }), el);
    whileShown(
      app,
      el,
      ({ names, presence, contacts, blocks, connection }) => [names, presence, contacts, blocks, connection],
      draw,
    );
    const load = async () => {
      profile = await read(app, user);
      draw(app.store.state);
    };
    // The presence of a stranger is not pushed.
    void follow(app, el, load, {})();
    return el;
  });
}

async function read(app, user) {
  const [profile, presences] = await Promise.all([
    app.call('profile', { user }),
    // `call` would take it for a change.
    app.callWithoutProof('presence', { users: [user] }),
  ]);
  app.store.dispatch({ type: 'names_loaded', profiles: [profile] });
  app.store.dispatch({ type: 'presences_loaded', ...presences });
  return profile;
}

function content(app, user, { state, profile, leave }) {
  const name = state.names.get(user) ?? user;
  if (state.deletedUsers.has(user))
    return v('div', { class: 'person-who' }, vPersonAvatar(app, user, name), v('strong', {}, name));
  const here = presenceOf(state, user);
  const own = user === state.me?.user;
  const status = statusOf(state, user, Date.now());
  // All webhooks together are a user who never signed up.
  const isNobody = profile?.created_ms === 0;
  const { first, more } = isNobody ? { first: [], more: [] } : personActions(app, user, leave);
  if (offersSecretRooms(state) && !own && !isNobody && !state.bots.has(user) && !state.blocks.has(user))
    first.push(v(Hosted, { key: 'secret', build: () => secretButton(() => secretChatDialog(app, user, leave)) }));
  return [
    v(
      'div',
      { class: 'person-who' },
      vPersonAvatar(app, user, name, here),
      v(
        'div',
        {},
        v('strong', { dir: 'auto' }, name, own && ` (${t('room.you')})`),
        v('span', { class: 'person-id' }, `@${user}`),
        v('small', {}, [presenceText(state, user), status].filter(Boolean).join(' · ') || '\u00a0'),
        // The line has its place before the profile is there.
        v('small', {}, origin(profile) || '\u00a0'),
      ),
    ),
    first.length > 0 && v('div', { class: 'person-actions' }, first),
    more.length > 0 && v('div', { class: 'person-actions quiet-actions' }, more),
  ];
}

function origin(profile) {
  const since = profile?.created_ms > 0 && t('person.since', { day: dateText(profile.created_ms) });
  return [profile?.owner && t('person.botOf', { owner: profile.owner }), since].filter(Boolean).join(' · ');
}

/** Opens the card of a user in a list. */
export const personButton = (app, user, name, closeAll) =>
  vIconButton('dots', t('person.about', { name }), () => personDialog(app, user, closeAll), { 'data-do': 'person' });
