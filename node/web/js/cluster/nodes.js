// Nodes and gateways as cards: number, condition, addresses, and what each one holds.

import { t } from '../i18n/index.js';
import { v } from '../vdom.js';

/** A gateway's id has 16 random digits, and the last ones tell it from the others. */
const ID_DIGITS_SHOWN = 6;

export function nodeCard(node) {
  const { http, peer, zone, region, leads, votes, weight, disk, filesMissing, clockAheadSeconds } = node;
  const rows = [
    [t('cluster.clientsAt'), http && link(http)],
    [t('cluster.nodesAt'), peer],
    [t('cluster.region'), region],
    [t('cluster.zone'), zone],
    [t('cluster.weight'), weight !== 100 && String(weight)],
    [
      t('cluster.disk'),
      disk && t('cluster.diskFree', { free: disk.free.toLocaleString(), total: disk.total.toLocaleString() }),
    ],
    [t('cluster.files'), filesMissing && t('cluster.filesMissing', { count: filesMissing.toLocaleString() })],
    [t('cluster.clock'), clockAheadSeconds && t('cluster.clockOff', { seconds: Math.abs(clockAheadSeconds) })],
  ];
  const figures = [figure(leads, t('cluster.leads')), figure(votes, t('cluster.votes'))];
  return card(node, { node: node.node }, t('cluster.node', { node: node.node }), figures, rows);
}

export function gatewayCard(gateway) {
  const { gateway: id, http, region, release, clients, clients_max: most } = gateway;
  const rows = [
    [t('cluster.clientsAt'), http && link(http)],
    [t('cluster.region'), region],
    [t('cluster.release'), release],
  ];
  const figures = [
    figure(clients.toLocaleString(), t('cluster.connections', { n: clients })),
    figure(most.toLocaleString(), t('cluster.connectionsMax')),
  ];
  return card(gateway, { gateway: id }, `…${String(id).slice(-ID_DIGITS_SHOWN)}`, figures, rows);
}

function card({ condition, here }, { node, gateway }, title, figures, rows) {
  return v(
    'li',
    {
      key: node ?? gateway,
      class: 'node-card',
      'data-node': node,
      'data-gateway': gateway,
      'data-condition': condition,
    },
    v(
      'div',
      { class: 'node-head' },
      v('strong', {}, title),
      here && v('small', {}, t(gateway ? 'cluster.hereGateway' : 'cluster.here')),
      v('span', { class: 'pill' }, t(`state.${condition}`)),
    ),
    v('div', { class: 'node-figures' }, figures),
    v(
      'dl',
      {},
      rows.filter(([, value]) => value).flatMap(([name, value]) => [v('dt', {}, name), v('dd', {}, value)]),
    ),
  );
}

const link = (http) =>
  v('a', { href: `${http.includes('://') ? http : `${location.protocol}//${http}`}/cluster`, rel: 'noopener' }, http);

const figure = (value, name) => v('div', {}, v('strong', {}, String(value)), v('small', {}, name));
