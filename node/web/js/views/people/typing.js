// The typing notice above the composer. Screen readers announce it.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { typingIn } from '../../state/presence.js';
import { authorName, senderIn } from '../../state/profiles.js';

export function typingText(state, room) {
  const users = typingIn(state, room);
  if (users.length === 0) return '';
  const names = users
    .slice(0, 2)
    .map((user) => authorName(state, { user, room }))
    .join(', ');
  return users.length > 2
    ? t('typing.many', { names, n: users.length - 2 })
    : t('typing.some', { names, n: users.length });
}

export function typingView(app, id) {
  const el = h('p', { class: 'typing', role: 'status' });
  return {
    el,
    update(state) {
      for (const user of typingIn(state, id)) if (!senderIn(state, id, user)) app.sync.requestName(user);
      const text = typingText(state, id);
      if (el.textContent !== text) el.textContent = text;
    },
  };
}
