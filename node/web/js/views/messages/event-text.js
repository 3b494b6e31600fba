// Room events as sentences.

import { t } from '../../i18n/index.js';
import { authorName } from '../../state/profiles.js';
import { deviceChanges } from '../../state/secret.js';

export function eventText(event, state) {
  if (event.kind === 'commit') return devicesText(event, state);
  const name = (user) => authorName(state, { user, room: event.room });
  const values = {
    user: name(event.user),
    target: name(event.target),
    role: event.role && t(`role.${event.role}`),
    title: event.title,
    name: event.name,
  };
  if (event.kind === 'changed') return t(changedKey(event), values);
  if (event.kind === 'named') return t(event.user === event.target ? 'event.named' : 'event.nameReset', values);
  if (event.kind === 'pinned') return t(event.on ? 'event.pinned' : 'event.unpinned', values);
  return t(`event.${event.kind}`, values);
}

/** So many of those who joined one after the other are named. */
export const JOINS_NAMED = 3;

export function joinsText(events, state) {
  const users = [...new Set(events.map(({ user }) => user))];
  const names = users
    .slice(0, JOINS_NAMED)
    .map((user) => authorName(state, { user, room: events[0].room }))
    .join(', ');
  const n = users.length - JOINS_NAMED;
  return n > 0 ? t('event.joinedMore', { names, n }) : t('event.joined', { user: names });
}

/** Names everybody, since nobody's new device may go unseen. */
function devicesText(event, state) {
  const part = (key, users) =>
    users.length > 0 && t(key, { names: users.map((user) => authorName(state, { user })).join(', ') });
  const { added, removed } = deviceChanges(event);
  // A device gets another key when it is linked.
  const both = added.filter((user) => removed.includes(user));
  const only = (users) => users.filter((user) => !both.includes(user));
  return [part('secret.added', only(added)), part('secret.replaced', both), part('secret.removed', only(removed))]
    .filter(Boolean)
    .join(' · ');
}

function changedKey(event) {
  if (event.title !== undefined) return 'event.title';
  if (event.frozen !== undefined) return event.frozen ? 'event.frozen' : 'event.thawed';
  return event.topic !== undefined ? 'event.topic' : 'event.settings';
}
