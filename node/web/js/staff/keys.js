// The keys with which the servers of a product act here. Only the operator makes one. Admins see and end them.

import { h } from '../dom.js';
import { dateText, fullTime, knownText, t } from '../i18n/index.js';
import { v } from '../vdom.js';
import { confirmDialog } from '../views/shared/dialog.js';
import { vButton } from '../views/shared/live-list.js';
import { pagedList } from '../views/shared/paged-list.js';

export const keyList = (app) => [
  h('p', { class: 'hint' }, t('keys.hint'), ' ', h('code', {}, 'madang key create NAME --scopes users,rooms,send')),
  pagedList({
    app,
    load: () => app.call('server_keys').then(({ keys }) => ({ rows: keys, next: null })),
    row: (key, reload) => keyRow(app, key, reload),
    none: t('keys.none'),
  }).el,
];

function keyRow(app, { id, name, scopes, created_ms, seen_ms }, reload) {
  const revoke = () =>
    confirmDialog(t('keys.revoke'), t('keys.revokeText', { name }), t('keys.revoke'), async () => {
      await app.call('revoke_server_key', { id });
      await reload();
    });
  const times = [
    t('keys.made', { time: dateText(created_ms) }),
    seen_ms > created_ms && t('keys.used', { time: fullTime(seen_ms) }),
  ];
  return v(
    'li',
    { key: id, 'data-key': id },
    v(
      'div',
      { class: 'grow' },
      v('strong', { dir: 'auto' }, name),
      v('small', {}, scopes.map((scope) => knownText(`keys.scope.${scope}`, scope)).join(', ')),
      v('small', {}, [id, ...times].filter(Boolean).join(' · ')),
    ),
    vButton('revoke-key', t('keys.revoke'), revoke, 'danger'),
  );
}
