//! Carries out the steps of the planner. Every node runs this task, but only META's leader acts. A step that
//! fails is planned again in the next round, since no state is kept between rounds.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Weak;
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_link::{Lane, LinkError};
use madang_model::GroupId;
use madang_rules::command::MetaOp;
use madang_rules::meta::{MetaRow, NodeState};
use madang_rules::replica_id::{NODE_MAX, ReplicaId};
use tokio_util::sync::CancellationToken;

use super::absent_nodes::Absences;
use super::damaged_nodes::{leading_nothing, renewal};
use super::plan::{LeaderReport, PlacementStep, plan};
use crate::error::ClusterError;
use crate::peers::group_statuses;
use crate::peers::message::{GroupStatus, PeerAnswer, PeerRequest};
use crate::peers::service::ServiceId;
use crate::replication::raft::MembershipChange;
use crate::router::ClusterRouter;

/// The interval between rounds while there is something to do.
const LOOK_SOON: Duration = Duration::from_millis(100);
/// The interval between rounds otherwise.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How long a node that leaves may take to ask the others what they lack.
const FAREWELL_WITHIN: Duration = Duration::from_secs(10);
/// What it answers if it may go.
const MAY_GO: &[u8] = &[1];

/// Runs rounds until the cluster stops.
pub(crate) async fn run(router: Weak<ClusterRouter>, stop: CancellationToken) {
    let (mut wait, mut absences) = (LOOK_EVERY, Absences::default());
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(wait) => {}
        }
        let Some(router) = router.upgrade() else { return };
        if !router.groups.leads_meta() {
            absences.forget();
            wait = LOOK_EVERY;
            continue;
        }
        wait = if look(&router, &mut absences).await { LOOK_SOON } else { LOOK_EVERY };
    }
}

/// One round: reads the cluster's state, plans, and carries out the steps. Answers whether there were any.
async fn look(router: &ClusterRouter, absences: &mut Absences) -> bool {
    let told = group_statuses::of_all_nodes(&router.peers, &router.groups, router.identity.node).await;
    let reachable: BTreeSet<u64> = told.keys().copied().collect();
    let row = router.meta.now();
    let has_damage = |(node, statuses): (&u64, &Vec<GroupStatus>)| {
        statuses.iter().any(|status| status.damaged).then_some(*node)
    };
    let damaged: BTreeSet<u64> = told.iter().filter_map(has_damage).collect();
    let reports = reports(&row, told);
    let mut steps = absences.on_look(&row, &reachable, Instant::now());
    steps.extend(plan(&leading_nothing(&row, &damaged), &reachable, &reports));
    steps.extend(renewal(&row, &reachable, &reports, &damaged));
    let mut leaving: Vec<u64> = Vec::new();
    for step in &steps {
        if let PlacementStep::Remove { node } = step
            && reachable.contains(node)
            && !may_go(router, *node, row.version).await
        {
            leaving.push(*node);
        }
    }
    steps.retain(|step| !matches!(step, PlacementStep::Remove { node } if leaving.contains(node)));
    let busy = !steps.is_empty();
    for step in steps {
        tracing::info!(?step, "moving");
        if let Err(error) = carry_out(router, &step).await {
            tracing::debug!(?step, %error, "a step was not taken; looking again");
        }
    }
    busy
}

/// Whether others have all that a node alone would take with it, such as uploaded files. It judges by where everything
/// stood in this version of META.
async fn may_go(router: &ClusterRouter, node: u64, version: u64) -> bool {
    let question = Bytes::copy_from_slice(&version.to_be_bytes());
    let links = router.peers.links();
    match links.request(node, Lane::Bulk, ServiceId::FAREWELL.0, question, FAREWELL_WITHIN).await {
        Ok(answer) => answer.as_ref() == MAY_GO,
        // The release before has no such service.
        Err(error) => matches!(error, LinkError::Remote { .. }),
    }
}

/// The leaders' reports, with node ids in place of replica ids. A replica id that META does not know, because
/// the node has a newer replica by now, is kept as a raw number: no node has that id, so the planner treats
/// it as gone.
fn reports(row: &MetaRow, told: BTreeMap<u64, Vec<GroupStatus>>) -> BTreeMap<u16, LeaderReport> {
    let leading = told.into_iter().flat_map(|(node, statuses)| {
        statuses.into_iter().filter(|status| status.leads).map(move |status| (node, status))
    });
    leading
        .map(|(leader, status)| {
            let GroupStatus { group, voters, learners, joint, behind, .. } = status;
            let known = |replica: ReplicaId| {
                let current = row.replica(GroupId(group), replica.node()) == Some(replica);
                if current { replica.node() } else { replica.raw() }
            };
            let (voters, learners) =
                [voters, learners].map(|all| all.into_iter().map(known).collect()).into();
            let behind = behind.into_iter().map(|(replica, entries)| (known(replica), entries)).collect();
            (group, LeaderReport { group, leader, voters, learners, joint, behind })
        })
        .collect()
}

async fn carry_out(router: &ClusterRouter, step: &PlacementStep) -> Result<(), ClusterError> {
    let row = router.meta.now();
    let replica = |group: u16, node: u64| {
        if node > NODE_MAX {
            return Ok(ReplicaId::from_raw(node));
        }
        let missing =
            || ClusterError::Unavailable { why: format!("node {node} has no replica of group {group}") };
        row.replica(GroupId(group), node).ok_or_else(missing)
    };
    match step.clone() {
        PlacementStep::Place { group, replicas, was } => {
            decide(router, MetaOp::Place { group, replicas, was }).await
        }
        PlacementStep::Renew { node } => decide(router, MetaOp::Renew { node }).await,
        PlacementStep::Remove { node } => decide(router, MetaOp::Remove { node }).await,
        PlacementStep::MarkAway { node } => {
            decide(router, MetaOp::SetState { node, state: NodeState::Away }).await
        }
        PlacementStep::MarkUp { node } => {
            decide(router, MetaOp::SetState { node, state: NodeState::Up }).await
        }
        PlacementStep::AddLearner { group, leader, node } => {
            change(router, group, leader, MembershipChange::AddLearner(replica(group, node)?)).await
        }
        PlacementStep::RemoveLearner { group, leader, node } => {
            change(router, group, leader, MembershipChange::RemoveLearner(replica(group, node)?)).await
        }
        PlacementStep::SetVoters { group, leader, voters } => {
            let voters = voters.into_iter().map(|node| replica(group, node)).collect::<Result<_, _>>()?;
            change(router, group, leader, MembershipChange::SetVoters(voters)).await
        }
        PlacementStep::Finish { group, leader } => {
            change(router, group, leader, MembershipChange::Finish).await
        }
        PlacementStep::TransferLeadership { group, from, to } => {
            change(router, group, from, MembershipChange::HandOver(replica(group, to)?)).await
        }
    }
}

async fn decide(router: &ClusterRouter, op: MetaOp) -> Result<(), ClusterError> {
    if let Err(refusal) = router.propose_meta(op).await? {
        tracing::debug!(%refusal, "META saw something else meanwhile");
    }
    Ok(())
}

/// Asks a group's leader for a membership change.
async fn change(
    router: &ClusterRouter,
    group: u16,
    leader: u64,
    change: MembershipChange,
) -> Result<(), ClusterError> {
    if leader == router.identity.node {
        return router.groups.get(group)?.here()?.group.change(change).await;
    }
    match router.peers.ask(leader, PeerRequest::Change { group, change }).await? {
        PeerAnswer::Changed => Ok(()),
        other => Err(other.misfit()),
    }
}
