// Room events as sentences.

import { t } from '../../i18n/index.js';
import { authorName } from '../../state/profiles.js';

export function eventText(event, state) {
  const name = (user) => authorName(state, { user });
  const values = {
    user: name(event.user),
    target: name(event.target),
    role: event.role && t(`role.${event.role}`),
    title: event.title,
    name: event.name,
  };
  if (event.kind === 'changed') return t(changedKey(event), values);
  if (event.kind === 'pinned') return t(event.on ? 'event.pinned' : 'event.unpinned', values);
  return t(`event.${event.kind}`, values);
}

function changedKey(event) {
  if (event.title !== undefined) return 'event.title';
  return event.topic !== undefined ? 'event.topic' : 'event.settings';
}
