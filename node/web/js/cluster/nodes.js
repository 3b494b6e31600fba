// A node as a card: number, condition, addresses, disk, and how many groups it leads.

import { h } from '../dom.js';
import { t } from '../i18n/index.js';

export function nodeCard(node) {
  const { condition, http, peer, zone, leads, votes, here, weight, disk, filesMissing, clockAheadSeconds } = node;
  const rows = [
    [
      t('cluster.clientsAt'),
      http &&
        h(
          'a',
          { href: `${http.includes('://') ? http : `${location.protocol}//${http}`}/cluster`, rel: 'noopener' },
          http,
        ),
    ],
    [t('cluster.nodesAt'), peer],
    [t('cluster.zone'), zone],
    [t('cluster.weight'), weight !== 100 && String(weight)],
    [
      t('cluster.disk'),
      disk && t('cluster.diskFree', { free: disk.free.toLocaleString(), total: disk.total.toLocaleString() }),
    ],
    [t('cluster.files'), filesMissing && t('cluster.filesMissing', { count: filesMissing.toLocaleString() })],
    [t('cluster.clock'), clockAheadSeconds && t('cluster.clockOff', { seconds: Math.abs(clockAheadSeconds) })],
  ];
  return h(
    'li',
    { class: 'node-card', data: { node: node.node, condition } },
    h(
      'div',
      { class: 'node-head' },
      h('strong', {}, t('cluster.node', { node: node.node })),
      here && h('small', {}, t('cluster.here')),
      h('span', { class: 'pill' }, t(`state.${condition}`)),
    ),
    h('div', { class: 'node-figures' }, figure(leads, t('cluster.leads')), figure(votes, t('cluster.votes'))),
    h(
      'dl',
      {},
      rows.filter(([, value]) => value).flatMap(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]),
    ),
  );
}

const figure = (value, name) => h('div', {}, h('strong', {}, String(value)), h('small', {}, name));
