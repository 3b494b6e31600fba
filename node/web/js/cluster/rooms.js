// The busiest rooms, with hot rooms first.

import { h } from '../dom.js';
import { t } from '../i18n/index.js';
import { v } from '../vdom.js';

/** The table around `body`, which holds the rows. */
export function roomsTable(body) {
  const names = [
    'cluster.room',
    'cluster.kind',
    'cluster.members',
    'cluster.leader',
    'cluster.sends',
    'cluster.fetches',
    'cluster.joins',
    'cluster.deliveries',
    'cluster.shed',
  ];
  return h(
    'table',
    { class: 'rooms' },
    h(
      'thead',
      {},
      h(
        'tr',
        {},
        names.map((name) => h('th', { scope: 'col' }, t(name))),
      ),
    ),
    body,
  );
}

export function roomRow({ room, kind, members, leader, sends, fetches, joins, deliveries, shed, hot }) {
  const cells = [
    kind && t(`kind.${kind}`),
    count(members),
    leader,
    count(sends),
    count(fetches),
    count(joins),
    count(deliveries),
    shed && t(`shed.${shed}`),
  ];
  return v(
    'tr',
    { key: room, 'data-room': room, 'data-hot': String(hot !== null) },
    v('th', { scope: 'row' }, v('code', {}, room), hot && v('span', { class: 'pill' }, t(hot.key, { n: hot.n }))),
    cells.map((value) => v('td', {}, String(value ?? '–'))),
  );
}

const count = (value) => value?.toLocaleString() ?? null;
