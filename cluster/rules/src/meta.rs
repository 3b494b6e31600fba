//! The state machine of META: the identity of the cluster, its nodes, and which nodes hold which shard.
//!
//! `row.rs` holds the state and the queries on it; `cluster_key.rs` and `live_key.rs` are secrets for all nodes, and
//! `shared_certificate.rs` their certificate for clients; `heat.rs`, `shed.rs` and `joins.rs` hold the limits for busy
//! rooms, `retention.rs` those for old messages; `tunable.rs` has names and bounds of all tunable settings, `tuning.rs`
//! who changed them, `first_tunables.rs` their values in a new cluster; `stored_settings.rs` has the settings that nodes name;
//! `node.rs` changes the membership of nodes; `placement.rs` changes the replicas of groups; `growth.rs` adds
//! shards; `gateway_addresses.rs` remembers where gateways were; `origin.rs` and `fork.rs` say what a restored cluster
//! came from. Like every state machine it is pure: the controller computes
//! where a shard *should* be, META only accepts changes that still fit.
//!
//! Invariants: a node id is never given twice; a node that is gone never comes back; the version grows with
//! every change and only then.

mod cluster_key;
mod first_tunables;
mod fork;
mod gateway_addresses;
mod growth;
mod heat;
mod joins;
mod live_key;
mod node;
mod origin;
mod placement;
mod retention;
mod row;
mod shared_certificate;
mod shed;
mod stored_settings;
#[cfg(test)]
mod tests;
mod tunable;
mod tuning;

use madang_model::Since;
use madang_model::StorageError;
use madang_model::row::{CommunityValues, table};

pub use cluster_key::ClusterKey;
pub use fork::{ClusterFork, RestoreSource};
pub use growth::ShardGrowth;
pub use heat::HeatLimits;
pub use joins::JoinLimits;
pub use live_key::LiveKey;
pub use origin::ClusterOrigin;
pub use retention::RetentionLimits;
pub use row::{META_KEY, MetaRow, NodeRow, NodeState, Tunables};
pub use shared_certificate::{CertificateOrder, SharedCertificate};
pub use shed::ShedLimits;
pub use stored_settings::StoredSettings;
pub use tunable::{TUNABLES, Tunable, TunableValues, TuneError};
pub use tuning::TuningChange;

use super::rows::RowSet;
use crate::command::{Command, MetaOp, MetaRefusal, NewNode, Op, Outcome, Refusal, Reply};

/// The format of every new cluster. The node that forms the cluster switches to the newest one right after.
const FIRST_FORMAT: u32 = 1;
/// The most shards of a cluster.
const SHARDS_MAX: u64 = 1_024;
const _: () = assert!(SHARDS_MAX <= crate::slots::SLOTS as u64, "each shard needs a slot");
/// The most replicas of a shard.
const REPLICATION_MAX: u64 = 7;
/// The longest name of the region in which shards are led.
const REGION_BYTES_MAX: u64 = 255;

/// Applies one command to META.
pub fn apply(rows: &mut RowSet<'_>, command: &Command) -> Result<Outcome, StorageError> {
    let Op::Meta(op) = &command.op else {
        return Ok(Err(Refusal::WrongGroup));
    };
    let known: Option<MetaRow> = rows.load(table::shard_rows(), META_KEY)?;
    let before = known.as_ref().map_or(0, |row| row.version);
    let (row, reply) = match decide(known, op, command.at_ms) {
        Ok(decided) => decided,
        Err(refusal) => return Ok(Err(refusal)),
    };
    if row.version != before {
        rows.save(table::shard_rows(), META_KEY, &row)?;
    }
    Ok(Ok(reply))
}

/// Computes the new row and the reply of one command.
fn decide(known: Option<MetaRow>, op: &MetaOp, at_ms: u64) -> Result<(MetaRow, Reply), Refusal> {
    if let MetaOp::Form { .. } = op {
        let row = form(known.as_ref(), op, at_ms)?;
        return Ok((row, done()));
    }
    let before = known.ok_or(MetaRefusal::NotFormed)?;
    let mut row = before.clone();
    let mut reply = done();
    match op {
        MetaOp::Form { .. } => {}
        MetaOp::Join { node } => reply = Reply::Joined { node: node::join(&mut row, node, at_ms)? },
        MetaOp::NodeStarted { node, now } => node::meet(&mut row, *node, now, at_ms)?,
        MetaOp::SetState { node, state } => node::set_state(&mut row, *node, *state, at_ms)?,
        MetaOp::Renew { node } => node::renew(&mut row, *node, at_ms)?,
        MetaOp::Remove { node } => node::remove(&mut row, *node, at_ms)?,
        MetaOp::Place { group, replicas, was } => placement::place(&mut row, *group, replicas, was)?,
        MetaOp::Tune { tunables } => tune(&mut row, tunables)?,
        MetaOp::TuneBy { by, tunables } => {
            tune(&mut row, tunables)?;
            tuning::note(&mut row.tuned, (&before.tunables, tunables), by.as_ref(), at_ms);
        }
        MetaOp::TuneNamed { by, values } => {
            row.tunables = before.tunables.with(values).map_err(TuneError::into_refusal)?;
            tuning::note(&mut row.tuned, (&before.tunables, &row.tunables), by.as_ref(), at_ms);
        }
        MetaOp::RaiseMachineVersion { to } => raise(&mut row, *to)?,
        MetaOp::SwitchFormat { to } => switch_format(&mut row, *to)?,
        MetaOp::SetKey { key } => drop(row.key.get_or_insert_with(|| key.clone())),
        MetaOp::SetLiveKey { key, older_for_ms } => {
            let older_until_ms = if *older_for_ms == 0 { 0 } else { at_ms.saturating_add(*older_for_ms) };
            row.live_key.get_or_insert_with(|| LiveKey { key: key.clone(), older_until_ms });
        }
        MetaOp::RequestCertificate => row.certificate_requests = row.certificate_requests.wrapping_add(1),
        MetaOp::SetCertificate { certificate } => set_certificate(&mut row, certificate)?,
        MetaOp::WantShards { shards } => growth::want(&mut row, *shards)?,
        MetaOp::AutomateShards => row.has_automatic_shards |= row.growth.is_none(),
        MetaOp::GrowShards { shards } => growth::grow(&mut row, *shards)?,
        MetaOp::BeginSplit { child, was } => growth::begin_split(&mut row, *child, was)?,
        MetaOp::EndSplit { child } => growth::end_split(&mut row, *child),
        MetaOp::SetCommunity(change) => row.community = CommunityValues::clone(change).or(row.community),
        MetaOp::LeadIn { region } => lead_in(&mut row, region)?,
        MetaOp::NoteGateways { addresses } => gateway_addresses::note(&mut row, addresses, at_ms),
        MetaOp::SetSettings(settings) => stored_settings::set(&mut row, settings)?,
        MetaOp::NoteBackup => row.backed_up_ms = Some(at_ms),
        MetaOp::ConfirmCredentials => row.unconfirmed_through_ms = None,
    }
    if row != before {
        row.version += 1;
    }
    Ok((row, reply))
}

fn form(known: Option<&MetaRow>, op: &MetaOp, at_ms: u64) -> Result<MetaRow, Refusal> {
    let MetaOp::Form { cluster_id, shards, replication, node } = op else {
        return Err(Refusal::WrongGroup);
    };
    if let Some(known) = known {
        // A retry of the command that formed this cluster.
        return if known.cluster_id == *cluster_id { Ok(known.clone()) } else { Err(Refusal::AlreadyFormed) };
    }
    check("the number of shards", u64::from(*shards), 1, SHARDS_MAX)?;
    check("the number of replicas", u64::from(*replication), 1, REPLICATION_MAX)?;
    let mut row = MetaRow {
        version: 1,
        replication: *replication,
        machine_version: FIRST_FORMAT,
        tunables: first_tunables::formed_by(node.protocol),
        ..MetaRow::empty(*cluster_id, *shards)
    };
    if Since::FirstRun.is_in(node.protocol) {
        row.community.first_look = Some(true);
    }
    let first = node::form(&mut row, node, at_ms)?;
    for group in row.groups() {
        row.set_placed(group, vec![first]);
    }
    Ok(row)
}

/// The state of a new cluster with one node, which goes on with the data, the limits and the secret of another.
pub fn restored(
    before: &MetaRow,
    (cluster_id, format): ([u8; 16], u32),
    node: NewNode,
    at_ms: u64,
) -> Result<MetaRow, Refusal> {
    let (shards, replication) = (before.shards, before.replication);
    let row = form(None, &MetaOp::Form { cluster_id, shards, replication, node }, at_ms)?;
    let (key, tuned) = (before.key.clone(), before.tuned.clone());
    let mut tunables = before.tunables.clone();
    if !Since::AlignedSettings.is_in(before.machine_version) {
        first_tunables::align(&mut tunables);
    }
    let certificate = before.certificate.clone();
    let (origin, predecessors) = (Some(before.first_cluster()), before.predecessors_of_next());
    let growth = before.growth.map(|growth| ShardGrowth { wanted: shards, is_splitting: false, ..growth });
    Ok(MetaRow {
        machine_version: format,
        tunables,
        key,
        certificate,
        tuned,
        origin,
        growth,
        predecessors,
        has_automatic_shards: before.has_automatic_shards,
        community: before.community.clone(),
        lead_region: before.lead_region.clone(),
        settings: before.settings.clone(),
        ..row
    })
}

fn tune(row: &mut MetaRow, tunables: &Tunables) -> Result<(), MetaRefusal> {
    tunable::check_all(tunables)?;
    row.tunables = tunables.clone();
    Ok(())
}

fn set_certificate(row: &mut MetaRow, certificate: &SharedCertificate) -> Result<(), MetaRefusal> {
    let bytes = u64::try_from(certificate.chain.len()).unwrap_or(u64::MAX);
    check("the length of a certificate with its chain", bytes, 1, SharedCertificate::CHAIN_BYTES_MAX)?;
    // Its private key derives from the secret.
    if row.key.is_some() {
        row.certificate = Some(certificate.clone());
    }
    Ok(())
}

fn lead_in(row: &mut MetaRow, region: &str) -> Result<(), MetaRefusal> {
    let bytes = u64::try_from(region.len()).unwrap_or(u64::MAX);
    check("the length of a region's name", bytes, 0, REGION_BYTES_MAX)?;
    region.clone_into(&mut row.lead_region);
    Ok(())
}

fn raise(row: &mut MetaRow, to: u32) -> Result<(), MetaRefusal> {
    if to < row.machine_version {
        return Err(MetaRefusal::VersionBackwards { now: row.machine_version });
    }
    row.machine_version = to;
    Ok(())
}

/// Every node must be able to read the new format, including nodes that are away: they return with their old
/// release.
fn switch_format(row: &mut MetaRow, to: u32) -> Result<(), MetaRefusal> {
    let nodes: Vec<u64> = row.reading_less_than(to).collect();
    if !nodes.is_empty() {
        return Err(MetaRefusal::HeldBack { to, nodes });
    }
    if !Since::AlignedSettings.is_in(row.machine_version) && Since::AlignedSettings.is_in(to) {
        first_tunables::align(&mut row.tunables);
    }
    raise(row, to)
}

/// Refuses a value that is out of bounds.
fn check(what: &str, value: u64, min: u64, max: u64) -> Result<(), MetaRefusal> {
    let fits = (min..=max).contains(&value);
    if fits { Ok(()) } else { Err(MetaRefusal::OutOfBounds { what: what.to_owned(), min, max }) }
}

fn done() -> Reply {
    Reply::Done { outbox: Vec::new() }
}
