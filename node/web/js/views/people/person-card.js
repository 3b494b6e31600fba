// Who somebody is: name, id, status, and what can be done with them. Two people may have the same name, but not the same
// id.

import { h, iconButton } from '../../dom.js';
import { dateText, t } from '../../i18n/index.js';
import { presenceOf, statusOf } from '../../state/presence.js';
import { SYSTEM, systemName } from '../../state/profiles.js';
import { offersSecretRooms, secretButton, secretChatDialog } from '../rooms/new-room.js';
import { openDialog } from '../shared/dialog.js';
import { personActions } from './person-actions.js';
import { personAvatar } from './person-avatar.js';

/** `closeAll` closes the dialog below this one, when a room opens. */
export function personDialog(app, user, closeAll = () => {}) {
  if (user === SYSTEM) return void openDialog(systemName(app.store.state), () => h('p', {}, t('server.about')));
  openDialog(t('person.title'), (close) => {
    const el = h('div', { class: 'person-card' });
    const leave = () => {
      close();
      closeAll();
    };
    let drawn = {};
    let profile = null;

    function draw(state) {
      if (!el.isConnected && drawn.names !== undefined) return stop();
      const { names, presence, contacts, blocks } = state;
      const parts = { names, presence, contacts, blocks, profile };
      if (Object.keys(parts).every((part) => parts[part] === drawn[part])) return;
      drawn = parts;
      const focus = el.contains(document.activeElement) && document.activeElement.dataset.focus;
      el.replaceChildren(...content(app, user, { state, profile, leave }));
      if (focus) (el.querySelector(`[data-focus="${CSS.escape(focus)}"]`) ?? el.querySelector('button'))?.focus();
    }

    const stop = app.store.onPaint(draw);
    draw(app.store.state);
    read(app, user)
      .then((answer) => {
        // The paint that `read` has caused shows it. Drawing at once could replace a pressed button.
        profile = answer;
      })
      .catch(() => {});
    return el;
  });
}

async function read(app, user) {
  const [profile, presences] = await Promise.all([
    app.call('profile', { user }),
    app.call('presence', { users: [user] }),
  ]);
  app.store.dispatch({ type: 'names_loaded', profiles: [profile] });
  app.store.dispatch({ type: 'presences_loaded', ...presences });
  return profile;
}

function content(app, user, { state, profile, leave }) {
  const name = state.names.get(user) ?? user;
  const here = presenceOf(state, user);
  const own = user === state.me?.user;
  const status = statusOf(state, user, Date.now());
  // All webhooks together are a user who never signed up.
  const isNobody = profile?.created_ms === 0;
  const { first, more } = isNobody ? { first: [], more: [] } : personActions(app, user, leave);
  if (offersSecretRooms(state) && !own && !isNobody && !state.bots.has(user) && !state.blocks.has(user))
    first.push(secretButton(() => secretChatDialog(app, user, leave)));
  return [
    h(
      'div',
      { class: 'person-who' },
      personAvatar(app, user, name, here),
      h(
        'div',
        {},
        h('strong', { dir: 'auto' }, name, own && ` (${t('room.you')})`),
        h('span', { class: 'person-id' }, `@${user}`),
        h('small', {}, [t(`presence.${here}`), status].filter(Boolean).join(' · ')),
        profile?.owner && h('small', {}, t('person.botOf', { owner: profile.owner })),
        profile?.created_ms > 0 && h('small', {}, t('person.since', { day: dateText(profile.created_ms) })),
      ),
    ),
    first.length > 0 && h('div', { class: 'person-actions' }, first),
    more.length > 0 && h('div', { class: 'person-actions quiet-actions' }, more),
  ].filter(Boolean);
}

/** Opens the card of a user in a list. */
export const personButton = (app, user, name, closeAll) =>
  iconButton('dots', t('person.about', { name }), () => personDialog(app, user, closeAll), {
    data: { do: 'person', focus: `person-${user}` },
  });
