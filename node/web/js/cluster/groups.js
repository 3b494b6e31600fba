// A raft group as a tile. Each node has its mark at the same place in every tile, so that a missing one stands out.

import { h } from '../dom.js';
import { t } from '../i18n/index.js';
import { v } from '../vdom.js';
import { groupName, numbers } from './text.js';

const ROLES = ['leader', 'voter', 'learner', 'wanted'];

export function groupTile(group) {
  const { replicas, leader, settled, behind } = group;
  const condition = leader === null ? 'leaderless' : settled ? 'settled' : 'moving';
  const marks = replicas.map(({ node, role }) => v('span', { class: 'mark', 'data-role': role }, String(node)));
  return v(
    'li',
    {
      key: group.shard,
      class: 'group-tile',
      'data-group': group.shard,
      'data-condition': condition,
      title: description(group),
    },
    v('span', { class: 'group-name' }, groupName(group)),
    v('span', { class: 'marks', 'aria-hidden': 'true' }, marks),
    v('span', { class: 'sr-only' }, description(group)),
    leader === null
      ? v('small', { class: 'group-note' }, t('cluster.leaderless'))
      : behind > 0 && v('small', { class: 'group-note' }, `−${behind.toLocaleString()}`),
  );
}

function description({ replicas, leader }) {
  const of = (role) => replicas.filter((each) => each.role === role).map(({ node }) => node);
  const followers = [...of('voter'), ...of('learner')];
  return leader === null ? t('cluster.leaderless') : t('cluster.replicas', { leader, followers: numbers(followers) });
}

/** The legend of the marks. */
export function legend() {
  return h(
    'p',
    { class: 'legend' },
    ROLES.map((role) =>
      h('span', {}, h('span', { class: 'mark', data: { role }, 'aria-hidden': 'true' }), t(`replica.${role}`)),
    ),
  );
}
