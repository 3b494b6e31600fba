// The cluster page's model of the node's answers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { present, presentRooms } from '../../../node/web/js/cluster/model.js';
import { busy, moving, noQuorum, well } from '../cluster-reports.mjs';

test('a healthy cluster has no problems, moves or lag', () => {
  const { healthy, ailments, moves, lag, nodes, groups } = present(well());
  assert.deepEqual({ healthy, ailments, moves, lag }, { healthy: true, ailments: [], moves: [], lag: null });
  assert.deepEqual(
    nodes.map(({ condition, here }) => [condition, here]),
    [
      ['up', true],
      ['up', false],
      ['up', false],
    ],
  );
  assert.deepEqual(
    groups[1].replicas.map(({ role }) => role),
    ['leader', 'voter', 'voter'],
  );
});

test('a dead node, a move and a lagging learner are reported', () => {
  const { moves, lag, nodes, groups } = present(moving());
  assert.deepEqual(
    nodes.map(({ condition }) => condition),
    ['up', 'draining', 'away', 'up'],
  );
  assert.deepEqual(moves[0], {
    meta: false,
    shard: '0',
    from: [1, 2, 3],
    to: [1, 2, 4],
    coming: [{ node: 4, behind: 1834 }],
  });
  assert.deepEqual([lag.shard, lag.node, lag.behind], ['0', 4, 1834]);
  assert.deepEqual(
    groups[1].replicas.map(({ role }) => role),
    ['leader', 'voter', 'voter', 'learner'],
  );
});

test('entries in flight are not lag', () => {
  const report = well();
  report.groups[1].behind = { 2: 3, 3: 16 };
  const { lag, groups } = present(report);
  assert.deepEqual([lag, groups[1].behind], [null, 0]);
});

test('without a quorum no group has a leader', () => {
  const { summary, groups } = present(noQuorum());
  assert.equal(summary[0].key, 'cluster.spareNone');
  assert.ok(groups.every(({ leader }) => leader === null));
});

test('every ailment and warning of the node is shown, whatever else is wrong', () => {
  const report = moving();
  const { ailments, warnings, nodes } = present(report);
  assert.deepEqual([ailments, warnings], [report.ailments, report.warnings]);
  assert.deepEqual([nodes[1].disk.free, nodes[1].clockAheadSeconds, nodes[3].filesMissing], [300, -90, 1200]);
});

test('no node is said to be spare if its replicas would not fit on the others', () => {
  const report = well();
  report.health.storage.irreplaceable_nodes = [2];
  assert.deepEqual(
    present(report).summary.map(({ key }) => key),
    ['cluster.irreplaceable', 'cluster.backup'],
  );
});

test('in a large cluster a tile shows only the nodes of its group', () => {
  const report = well();
  for (let node = 4; node <= 9; node += 1) report.nodes.push({ ...report.nodes[2], node });
  assert.deepEqual(
    present(report).groups[1].replicas.map(({ node }) => node),
    [1, 2, 3],
  );
});

test('busy rooms keep their order and show how long they are hot', () => {
  const { rooms, silent } = presentRooms(busy());
  assert.deepEqual(
    rooms.map(({ hot }) => hot),
    [{ key: 'cluster.hotMinutes', n: 2 }, { key: 'cluster.hotSeconds', n: 83 }, null],
  );
  assert.deepEqual(rooms[2], {
    room: '01K9XXXXXXXXXXXXXXXXXXXXXX',
    kind: null,
    members: null,
    leader: null,
    sends: 12,
    fetches: 0,
    joins: 1,
    deliveries: null,
    shed: null,
    hot: null,
  });
  assert.deepEqual(silent, [3]);
});

test('gateways are shown apart from the nodes, and an older node has none', () => {
  assert.deepEqual(present(well()).gateways, []);
  const gateway = (id, more) => ({ gateway: id, clients: 0, clients_max: 10, draining: false, ...more });
  const { nodes, gateways } = present({
    ...well(),
    node: 7,
    regions: { 1: 'seoul' },
    gateways: [gateway(7), gateway(8, { clients_max: 0 }), gateway(9, { draining: true })],
  });
  assert.deepEqual(
    nodes.map(({ region }) => region),
    ['seoul', undefined, undefined],
  );
  assert.deepEqual(
    gateways.map(({ condition, here }) => [condition, here]),
    [
      ['up', true],
      ['joining', false],
      ['draining', false],
    ],
  );
});
