// The list of the user's sessions, with a button that ends each of them.

import { h } from '../../dom.js';
import { fullTime, shortTime, t } from '../../i18n/index.js';
import { WITH_INBOX } from '../shared/follow.js';
import { drawLate } from '../shared/late.js';
import { revokeButton } from './log-out.js';

export function devicesSection(app) {
  const el = h('section');
  const load = drawLate(
    el,
    async () => {
      const { sessions } = await app.call('sessions');
      sessions.sort((a, b) => b.current - a.current || b.online - a.online || b.seen_ms - a.seen_ms);
      return [h('h3', {}, t('account.sessions')), h('ul', { class: 'sessions' }, sessions.map(row))];
    },
    app,
    WITH_INBOX,
  );
  const row = ({ session, device, created_ms, seen_ms, online, current, expired, secret_key }) =>
    h(
      'li',
      { data: { session } },
      h('span', { class: `device-dot${online ? ' online' : ''}`, 'aria-hidden': 'true' }),
      h(
        'div',
        {},
        h('strong', {}, device || t('account.unknownDevice')),
        h(
          'small',
          {},
          [
            current
              ? t('account.thisDevice')
              : online
                ? t('account.online')
                : t('account.seen', { time: shortTime(seen_ms || created_ms) }),
            t('account.since', { time: fullTime(created_ms) }),
            ...(expired ? [t('account.expired')] : []),
          ].join(' · '),
        ),
      ),
      !current && revokeButton(app, session, load, secret_key),
    );
  return el;
}
