// Turns the answers of `GET /v1/cluster` and `GET /v1/cluster/rooms` into what the page shows. Pure: texts are i18n
// keys, except for ailments and warnings, which are the sentences of `madang status`.

const META = 'meta';
/** This many entries are always in flight, so they do not count as lag. */
const ON_THEIR_WAY_MAX = 16;
/** In clusters with more nodes than this, a tile shows only the nodes that belong to its group. */
const NODES_IN_ROW_MAX = 7;

/** Returns `{ healthy, ailments, warnings, summary, nodes, gateways, groups, moves, lag }`, ready to be drawn. */
export function present(report) {
  return {
    healthy: report.healthy,
    ailments: report.ailments,
    warnings: report.warnings ?? [],
    summary: report.health ? [...spare(report), backup(report.health)] : [],
    nodes: report.nodes.map((node) => presentNode(node, report)),
    gateways: (report.gateways ?? []).map((gateway) => presentGateway(gateway, report)),
    groups: report.groups.map((group) => presentGroup(group, report.nodes)),
    moves: report.groups.filter((group) => group.leader !== null && !group.settled).map(presentMove),
    lag: largestLag(report.groups),
  };
}

const isLag = (behind) => behind > ON_THEIR_WAY_MAX;

/** `up`, `away`, or the state of a node that is joining or leaving. */
const condition = (node) => (node.reachable ? node.state : 'away');

const nameOf = (group) => ({ meta: group.group === META, shard: group.group });

function presentNode(node, { node: asked, health, regions }) {
  const disk = health?.disks[node.node];
  const aheadMs = health?.clocks.wrong[node.node];
  return {
    ...node,
    condition: condition(node),
    here: node.node === asked,
    region: regions?.[node.node],
    disk: disk && { free: mebibytes(disk.free_bytes), total: mebibytes(disk.total_bytes) },
    filesMissing: health?.storage?.copying[node.node]?.missing,
    clockAheadSeconds: aheadMs && Math.round(aheadMs / 1000),
  };
}

function presentGateway(gateway, { node: asked }) {
  const serving = gateway.clients_max > 0 ? 'up' : 'joining';
  return { ...gateway, condition: gateway.draining ? 'draining' : serving, here: gateway.gateway === asked };
}

const mebibytes = (bytes) => Math.floor(bytes / 2 ** 20);

/** Which nodes and zones may fail. */
function spare({ groups, health: { needed_nodes: nodes, needed_zones: zones, storage } }) {
  if (groups.some(({ leader }) => leader === null)) return [{ key: 'cluster.spareNone' }];
  const naming = (key, all) => (all?.length > 0 ? { key, values: { all: all.join(', ') } } : null);
  const cramped = naming('cluster.irreplaceable', storage?.irreplaceable_nodes);
  const anyZone = zones && !cramped && { key: 'cluster.spareZone' };
  return [
    naming('cluster.neededNodes', nodes) ?? cramped ?? { key: 'cluster.spareNode' },
    naming('cluster.neededZones', zones) ?? anyZone,
  ].filter(Boolean);
}

function backup({ backup_age_ms: ageMs }) {
  if (ageMs === null) return { key: 'cluster.noBackup' };
  const minutes = Math.floor(ageMs / 60_000);
  return { key: 'cluster.backup', values: { hours: Math.floor(minutes / 60), minutes: minutes % 60 } };
}

function presentGroup(group, nodes) {
  const roles = nodes.map(({ node }) => ({ node, role: roleOf(group, node), behind: group.behind[node] ?? 0 }));
  const isCrowded = nodes.length > NODES_IN_ROW_MAX;
  return {
    ...nameOf(group),
    leader: group.leader,
    settled: group.settled,
    replicas: isCrowded ? roles.filter(({ role }) => role !== 'none') : roles,
    behind: Object.values(group.behind)
      .filter(isLag)
      .reduce((most, behind) => Math.max(most, behind), 0),
  };
}

function roleOf(group, node) {
  if (group.leader === node) return 'leader';
  if (group.voters.includes(node)) return 'voter';
  if (group.learners.includes(node)) return 'learner';
  return group.placed.includes(node) ? 'wanted' : 'none';
}

function presentMove(group) {
  return {
    ...nameOf(group),
    from: group.voters,
    to: group.group === META ? null : [...group.placed].sort((a, b) => a - b),
    coming: group.learners.map((node) => ({ node, behind: group.behind[node] ?? null })),
  };
}

function largestLag(groups) {
  const all = groups.flatMap((group) =>
    Object.entries(group.behind).map(([node, behind]) => ({ ...nameOf(group), node: Number(node), behind })),
  );
  return all
    .filter(({ behind }) => isLag(behind))
    .reduce((most, each) => (each.behind > (most?.behind ?? 0) ? each : most), null);
}

/** Takes the answer of `GET /v1/cluster/rooms`: `{ rooms, silent }`. */
export function presentRooms({ rooms, silent }) {
  const row = ({
    room,
    kind,
    members,
    leader,
    sends_per_s: sends,
    fetches_per_s: fetches,
    joins_per_s: joins,
    hot_for_ms,
    deliveries_per_s: deliveries,
    shed,
  }) => ({
    room,
    kind,
    members,
    leader,
    sends,
    fetches,
    joins,
    deliveries: deliveries ?? null,
    shed: shed ?? null,
    hot: hot_for_ms === null ? null : lasting(hot_for_ms),
  });
  return { rooms: rooms.map(row), silent };
}

function lasting(ms) {
  const s = Math.floor(ms / 1000);
  return s < 120 ? { key: 'cluster.hotSeconds', n: s } : { key: 'cluster.hotMinutes', n: Math.floor(s / 60) };
}
