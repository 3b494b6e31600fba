//! Gathers the state of the cluster from all nodes that can be reached.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_link::is_gateway;
use madang_rules::meta::{META_KEY, MetaRow, NodeState};
use madang_rules::replica_id::ReplicaId;
use tokio::time::timeout;

use crate::node_parts::NodeParts;
use crate::peers::group_statuses::{self, ANSWERED_WITHIN};
use crate::peers::health::{ClusterHealth, RelayedLink};
use crate::peers::holdings;
use crate::peers::message::{GroupStatus, PeerAnswer, PeerRequest};
use crate::peers::overview::{GroupView, NodeView, Overview};
use crate::placement::controller::{ClusterState, spent_renewals, targets};
use crate::reads::reader::LocalReader;
use crate::replication::group_handle::GroupHandle;
use crate::router::ClusterRouter;

/// How long this node may take to learn what others have applied of META.
const CAUGHT_UP_WITHIN: Duration = Duration::from_secs(1);

/// The state of the cluster, as far as its nodes can be reached.
pub(crate) async fn overview(parts: &NodeParts) -> Overview {
    let router = &parts.router;
    let statuses = group_statuses::of_all_nodes(&router.peers, &router.groups, router.identity.node);
    let holdings = holdings::of_all_nodes(&router.peers, &router.groups, router.identity.node);
    let (mut told, mut holdings, relayed_links) = tokio::join!(statuses, holdings, relayed_links(router));
    let (me, mut regions) = (router.identity.node, router.peers.regions());
    if is_gateway(me) {
        told.remove(&me);
        holdings.remove(&me);
        regions.remove(&me);
    }
    let round_trip = router.peers.round_trips.longest(&router.groups.options().raft);
    let is_behind = timeout(CAUGHT_UP_WITHIN, catch_up(router, &told)).await.is_err();
    let row = router.meta.now();
    let reachable: BTreeSet<u64> = told.keys().copied().collect();
    let wanted = targets(&row);
    let cluster = ClusterState::new(MetaRow::clone(&row), &told, holdings, router.peers.disks().full());
    let health = health(parts, &cluster, relayed_links).await;
    let view = |handle: &GroupHandle| {
        let group = handle.id().0;
        group_view(group, &told, row.placed(group), &wanted)
    };
    // This node may know of a new shard before its copy of META does.
    let groups: Vec<GroupView> = router.groups.all().take(usize::from(row.shards) + 1).map(view).collect();
    let damaged = |id: u64| told.get(&id).is_some_and(|all| all.iter().any(|status| status.damaged));
    let nodes = row.alive().map(|(id, node)| NodeView {
        node: id,
        state: match node.state {
            NodeState::Up if damaged(id) => "damaged".to_owned(),
            NodeState::Up if is_behind && id == router.identity.node => "behind".to_owned(),
            state => state.to_string(),
        },
        reachable: reachable.contains(&id),
        peer: node.peer.clone(),
        http: node.http.clone(),
        zone: node.zone.clone(),
        weight: node.weight,
        leads: groups.iter().filter(|group| group.leader == Some(id)).count(),
        votes: groups.iter().filter(|group| group.voters.contains(&id)).count(),
    });
    Overview {
        cluster: router.identity.cluster_id.iter().map(|byte| format!("{byte:02x}")).collect(),
        node: router.identity.node,
        version: row.version,
        replication: row.replication,
        nodes: nodes.collect(),
        groups,
        tunables: row.tunables.clone(),
        health: Some(health),
        growth: row.growth,
        automatic_shards: cluster
            .automatic_shards(&router.peers.disks().all(), router.groups.options().splits),
        gateways: router.peers.gateways.all().into_values().collect(),
        regions,
        round_trip: round_trip.filter(|_| !is_gateway(me)),
        lead_region: Some(row.lead_region.clone()).filter(|region| !region.is_empty()),
        settings: router.peers.settings_view.read().clone(),
    }
}

/// Waits until this node knows as much of META as any that has answered. With an older copy, as after a pause, it would
/// call a cluster well from which a node is leaving.
async fn catch_up(router: &ClusterRouter, told: &BTreeMap<u64, Vec<GroupStatus>>) {
    let Ok(meta) = router.groups.get(0).and_then(GroupHandle::here) else { return };
    let applied = told.values().flatten().filter(|status| status.group == 0).map(|status| status.applied);
    meta.group.applied().reached(applied.max().unwrap_or(0)).await;
    let stored = LocalReader::new(Arc::clone(meta.group.state())).own::<MetaRow>(META_KEY);
    if let Ok(Some(stored)) = stored {
        let _ = router.meta.watch().wait_for(|known| known.version >= stored.version).await;
    }
}

async fn health(parts: &NodeParts, cluster: &ClusterState, relayed_links: Vec<RelayedLink>) -> ClusterHealth {
    let router = &parts.router;
    let seeds = router.groups.options().peers.seeds.len() as u64;
    let missing_seeds = missing_seeds(router);
    let other_clusters = parts.membership.other_clusters.lock().clone();
    let copy = cluster.clone();
    let spare = madang_system::blocking(move || copy.spare()).await.unwrap_or_else(|_| cluster.spare());
    ClusterHealth {
        storage: Some(cluster.storage_health(&spare)),
        needed_nodes: spare.needed_nodes,
        needed_zones: spare.needed_zones,
        awaits_seeds: !missing_seeds.is_empty() && router.meta.now().next_node <= seeds,
        missing_seeds,
        unrenewed: spent_renewals(router, cluster).await,
        relayed_links,
        other_clusters,
        disks: router.peers.disks().all(),
        clocks: router.clock.report(),
        backup_age_ms: router
            .meta
            .now()
            .backed_up_ms
            .map(|at_ms| router.clock.now_ms().saturating_sub(at_ms)),
    }
}

/// The relayed links of all nodes that can be reached.
async fn relayed_links(router: &ClusterRouter) -> Vec<RelayedLink> {
    let ask = |node: u64| async move {
        match timeout(ANSWERED_WITHIN, router.peers.ask(node, PeerRequest::Relays)).await {
            Ok(Ok(PeerAnswer::Relays(relays))) => Some((node, relays)),
            _ => None,
        }
    };
    let answers = join_all(router.peers.linked().into_iter().map(ask)).await;
    let mut all: BTreeMap<_, _> = answers.into_iter().flatten().collect();
    all.insert(router.identity.node, router.peers.links().relays());
    let links = |(node, relays): (u64, BTreeMap<u64, u64>)| {
        relays.into_iter().map(move |(peer, relay)| RelayedLink { nodes: [node, peer], relay })
    };
    all.into_iter().flat_map(links).collect()
}

/// The seeds of this node that are no nodes of the cluster. None while there are as many nodes as seeds: a seed may be
/// another name of a node.
pub(crate) fn missing_seeds(router: &ClusterRouter) -> Vec<String> {
    let (row, seeds) = (router.meta.now(), &router.groups.options().peers.seeds);
    let seeds: BTreeSet<String> = seeds.iter().map(|seed| seed.trim().to_ascii_lowercase()).collect();
    if row.alive().count() >= seeds.len() {
        return Vec::new();
    }
    let is_missing = |seed: &String| row.alive().all(|(_, node)| !node.peer.eq_ignore_ascii_case(seed));
    seeds.into_iter().filter(is_missing).collect()
}

fn group_view(
    group: u16,
    told: &BTreeMap<u64, Vec<GroupStatus>>,
    placed: &[u64],
    wanted: &BTreeMap<u16, Vec<u64>>,
) -> GroupView {
    let statuses = told.iter().flat_map(|(node, all)| all.iter().map(move |status| (*node, status)));
    let statuses = statuses.filter(|(_, status)| status.group == group);
    let leading = statuses.clone().find(|(_, status)| status.leads);
    let nodes = |replicas: &BTreeSet<ReplicaId>| replicas.iter().map(|replica| replica.node()).collect();
    let name = group.checked_sub(1).map_or_else(|| "meta".to_owned(), |shard| shard.to_string());
    let Some((leader, status)) = leading else {
        let newest = statuses.map(|(_, status)| status).max_by_key(|status| status.applied);
        return GroupView {
            group: name,
            leader: None,
            placed: placed.to_vec(),
            voters: newest.map_or_else(BTreeSet::new, |status| nodes(&status.voters)),
            learners: BTreeSet::new(),
            behind: BTreeMap::new(),
            settled: false,
        };
    };
    let wanted: BTreeSet<u64> = wanted.get(&group).into_iter().flatten().copied().collect();
    let voters: BTreeSet<u64> = nodes(&status.voters);
    GroupView {
        group: name,
        leader: Some(leader),
        placed: placed.to_vec(),
        learners: nodes(&status.learners),
        behind: status.behind.iter().map(|(replica, entries)| (replica.node(), *entries)).collect(),
        settled: !status.joint && (group == 0 || voters == wanted),
        voters,
    }
}
