//! Answers requests of programs that have proven the secret but are not peers: nodes that want to join, and
//! operators' command lines.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use madang_link::is_gateway;
use madang_model::Since;
use madang_rules::command::{MetaOp, MetaRefusal, NewNode, Outcome, Reply};
use madang_rules::meta::{MetaRow, NodeState};

use super::overview::overview;
use super::{clocks, gateways, growth, lead_region};
use crate::backup::begin;
use crate::error::ClusterError;
use crate::membership::{format_version, newcomer, old_format, successor};
use crate::node_parts::NodeParts;
use crate::peers::message::{ClusterView, OperatorAnswer, OperatorRequest, Succession, encode_named};
use crate::peers::overview::Overview;
use crate::peers::release::NodeRelease;
use crate::peers::service::ServiceId;
use crate::peers::shard_usage;
use crate::placement::controller::give_up;
use crate::router::ClusterRouter;

/// How the answer to an operator begins while the node starts.
pub const NOT_A_MEMBER: &str = "this node is not part of a cluster yet";

/// The services above the cluster layer that operators may use.
const FOR_OPERATORS: [ServiceId; 9] = [
    ServiceId::HEAT,
    ServiceId::ACCOUNTS,
    ServiceId::STORED_FILES,
    ServiceId::IMPORTS,
    ServiceId::EXPORTS,
    ServiceId::BACKLOGS,
    ServiceId::JOBS,
    ServiceId::OVERLOAD,
    ServiceId::SETTINGS_RECORD,
];

/// How long a removal waits for the groups to have leaders again. Less than an operator's program waits for the answer.
const REMOVED_WITHIN: Duration = Duration::from_secs(5);

/// Answers such a request.
pub(crate) async fn answer(parts: &NodeParts, request: OperatorRequest) -> OperatorAnswer {
    let row = parts.router.meta.now();
    if let Some(why) = why_not(parts, &request) {
        return OperatorAnswer::Failed(why);
    }
    match request {
        OperatorRequest::Who => OperatorAnswer::Member(parts.membership.view()),
        OperatorRequest::Join { cluster_id, node } => join(parts, cluster_id, node).await,
        OperatorRequest::Meta(op) => change_meta(parts, op).await,
        OperatorRequest::Overview => for_every_release(overview(parts).await),
        OperatorRequest::NamedOverview => {
            encode_named(&overview(parts).await).map_or_else(failed, OperatorAnswer::NamedOverview)
        }
        OperatorRequest::ShardUsage => {
            let usage = shard_usage::of_all_nodes(&parts.router.peers, &parts.router.groups).await;
            usage.map_or_else(failed, OperatorAnswer::ShardUsage)
        }
        OperatorRequest::Service { service, payload } => ask_service(parts, service, payload).await,
        OperatorRequest::Format => OperatorAnswer::Format(format_version::view(&parts.membership).await),
        OperatorRequest::BeginBackup { by } => match begin::begin(&parts.router, &parts.backups, by).await {
            Ok(cut) => OperatorAnswer::BackupBegun(cut),
            Err(error) => failed(error),
        },
        OperatorRequest::Backup { node, request } => {
            let response = begin::ask(&parts.router, &parts.backups, node, request).await;
            response.map_or_else(failed, OperatorAnswer::Backup)
        }
        OperatorRequest::CheckFolder { node, stamp } => {
            // Only a node of another cluster asks with this node's own id.
            let is_old = node != parts.router.identity.node && row.is_old_copy(node, stamp);
            checked(is_old.then_some(MetaRefusal::OldCopy { node }))
        }
        OperatorRequest::CheckRemoved { node } => {
            checked((row.state_of(node) == Some(NodeState::Gone)).then_some(MetaRefusal::NodeGone { node }))
        }
        OperatorRequest::CheckSuccession { cluster_id, members } => {
            OperatorAnswer::Succession(succession(parts, cluster_id, members))
        }
        OperatorRequest::Clocks => OperatorAnswer::Clocks(parts.router.clock.report()),
        OperatorRequest::CountExpiring { default, agreed } => {
            clocks::count(&parts.router, default, agreed).await
        }
        OperatorRequest::AgreeToClocks { ahead_ms, before } => clocks::agree(&parts.router, ahead_ms, before),
        OperatorRequest::FormatHere => OperatorAnswer::Format(format_version::view_here(&parts.membership)),
        OperatorRequest::Release => OperatorAnswer::Release(NodeRelease::own()),
        OperatorRequest::Gateway { protocol } => gateways::welcome(parts, protocol),
    }
}

/// Carries out those operations on META that operators may ask for.
async fn change_meta(parts: &NodeParts, op: MetaOp) -> OperatorAnswer {
    let router = &parts.router;
    match op {
        MetaOp::Tune { tunables } => decided(router.tune_all(None, tunables).await),
        MetaOp::TuneNamed { values, .. } => decided(router.tune(None, values).await),
        MetaOp::NoteBackup => decided(router.propose_meta(op).await),
        MetaOp::Remove { .. } => {
            decided(give_up::propose(router, &parts.controller, op, REMOVED_WITHIN).await)
        }
        MetaOp::WantShards { shards } => decided_on_shards(growth::want(router, shards).await),
        MetaOp::LeadIn { region } => decided_on_shards(lead_region::set(router, region).await),
        MetaOp::RequestCertificate if !router.groups.options().peers.orders_certificates => {
            let why = "this node orders no certificates, since it has no http.acme_names";
            OperatorAnswer::ShardsRefused(why.to_owned())
        }
        op if is_for_operators(&op, &parts.router.meta.now()) => match held_back(router, &op) {
            Some(refusal) => OperatorAnswer::Decided(Err(refusal.into())),
            None => decided(router.propose_meta(op).await),
        },
        _ => OperatorAnswer::Failed("only nodes may ask that".to_owned()),
    }
}

fn succession(parts: &NodeParts, cluster_id: [u8; 16], members: Vec<String>) -> Succession {
    if cluster_id != parts.router.identity.cluster_id {
        newcomer::note_rival(&parts.membership, parts.beginning, members);
    }
    successor::succession(&parts.router.meta.now(), cluster_id)
}

/// Why this node cannot respond to a request.
fn why_not(parts: &NodeParts, request: &OperatorRequest) -> Option<String> {
    let (row, me) = (parts.router.meta.now(), parts.router.identity.node);
    if is_gateway(me) {
        let nodes: Vec<&str> = row.alive().map(|(_, node)| node.peer.as_str()).collect();
        return gateways::needs_data_node(request)
            .then(|| format!("this is a gateway: ask a node with data, at {}", nodes.join(" or ")));
    }
    if !row.nodes.contains_key(&me) && !is_from_node(request) {
        return Some(format!("{NOT_A_MEMBER}: it joins, and waits for META's state"));
    }
    if needs_served_format(request) { old_format::waits_for(&row) } else { None }
}

/// Whether a request needs a cluster that serves, or has a command logged that an older format may lack.
fn needs_served_format(request: &OperatorRequest) -> bool {
    match request {
        OperatorRequest::Meta(op) => {
            !matches!(op, MetaOp::Remove { .. } | MetaOp::SetState { .. } | MetaOp::SwitchFormat { .. })
        }
        OperatorRequest::Gateway { .. }
        | OperatorRequest::Service { .. }
        | OperatorRequest::BeginBackup { .. }
        | OperatorRequest::CountExpiring { .. }
        | OperatorRequest::AgreeToClocks { .. } => true,
        _ => false,
    }
}

/// Whether other nodes ask this. They get an answer also from a node that has not received META's state.
fn is_from_node(request: &OperatorRequest) -> bool {
    use OperatorRequest::{CheckFolder, CheckRemoved, FormatHere, Join, Who};
    matches!(request, Who | Join { .. } | CheckFolder { .. } | CheckRemoved { .. } | FormatHere)
}

/// The overview with only the fields that every release reads.
fn for_every_release(overview: Overview) -> OperatorAnswer {
    OperatorAnswer::Overview(Box::new(Overview {
        health: None,
        growth: None,
        automatic_shards: None,
        gateways: Vec::new(),
        regions: BTreeMap::new(),
        round_trip: None,
        lead_region: None,
        settings: None,
        ..overview
    }))
}

fn checked(refusal: Option<MetaRefusal>) -> OperatorAnswer {
    OperatorAnswer::Decided(refusal.map_or(Ok(Reply::Done { outbox: Vec::new() }), |why| Err(why.into())))
}

fn decided(answer: Result<Outcome, ClusterError>) -> OperatorAnswer {
    match answer {
        Ok(outcome) => OperatorAnswer::Decided(outcome),
        Err(error) => failed(error),
    }
}

/// A `Misfit` stays one for the operator's program, which then does not try again.
fn decided_on_shards(answer: Result<Outcome, ClusterError>) -> OperatorAnswer {
    match answer {
        Err(ClusterError::Misfit(why)) => OperatorAnswer::ShardsRefused(why),
        other => decided(other),
    }
}

/// The operator's program makes an `Unavailable` of it again.
fn failed(error: ClusterError) -> OperatorAnswer {
    match error {
        ClusterError::Unavailable { why } => OperatorAnswer::Failed(why),
        other => OperatorAnswer::Failed(other.to_string()),
    }
}

/// The refusal that META would give to a switch of formats now. META's leader is not asked: it may run the
/// older release that delays the switch, and could not read the command.
fn held_back(router: &ClusterRouter, op: &MetaOp) -> Option<MetaRefusal> {
    let MetaOp::SwitchFormat { to } = *op else { return None };
    let nodes: Vec<u64> = router.meta.now().reading_less_than(to).collect();
    (!nodes.is_empty()).then_some(MetaRefusal::HeldBack { to, nodes })
}

/// Passes a request to a service. The service sees this node as the sender.
async fn ask_service(parts: &NodeParts, service: u8, payload: Bytes) -> OperatorAnswer {
    let handler = parts.services.get(service).filter(|_| FOR_OPERATORS.contains(&ServiceId(service)));
    let Some(handler) = handler else {
        return OperatorAnswer::Failed(format!("this node has no service {service} for operators"));
    };
    match handler.request(parts.router.identity.node, payload).await {
        Ok(answer) => OperatorAnswer::Service(answer),
        Err(why) => OperatorAnswer::Failed(why),
    }
}

/// Adds a new node to the cluster.
async fn join(parts: &NodeParts, cluster_id: [u8; 16], node: NewNode) -> OperatorAnswer {
    if cluster_id != parts.router.identity.cluster_id {
        let why = "two clusters never merge: this node is part of another cluster";
        return OperatorAnswer::Failed(why.to_owned());
    }
    if is_address_taken(&parts.router, &node) {
        let why = format!("another node is alive at {}: give this one an address of its own", node.peer);
        return OperatorAnswer::Failed(why);
    }
    let (incarnation, peer) = (node.incarnation, node.peer.clone());
    // The newcomer asks again by itself.
    match give_up::propose(&parts.router, &parts.controller, MetaOp::Join { node }, Duration::ZERO).await {
        Ok(Ok(Reply::Joined { node })) => {
            let mut known: ClusterView = parts.membership.view();
            known.peers.insert(node, (incarnation, peer));
            OperatorAnswer::Joined { node, known }
        }
        Ok(Ok(other)) => OperatorAnswer::Failed(format!("META answers {other:?}")),
        Ok(Err(refusal)) => OperatorAnswer::Failed(refusal.to_string()),
        Err(error) => failed(error),
    }
}

/// Whether another node can be reached at a new node's address. META would take that node for gone, which is
/// final.
fn is_address_taken(router: &ClusterRouter, newcomer: &NewNode) -> bool {
    let (row, linked, me) = (router.meta.now(), router.peers.linked(), router.identity.node);
    row.alive().any(|(id, node)| {
        node.peer == newcomer.peer
            && node.incarnation != newcomer.incarnation
            && (id == me || linked.contains(&id))
    })
}

fn is_for_operators(op: &MetaOp, row: &MetaRow) -> bool {
    matches!(op, MetaOp::SetState { .. } | MetaOp::SwitchFormat { .. } | MetaOp::RequestCertificate)
        || (matches!(op, MetaOp::ConfirmCredentials) && row.supports(Since::GuardedRestores))
}
