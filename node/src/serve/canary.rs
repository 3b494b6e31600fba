//! The canary: regularly writes to the shards and waits for the write to appear in the shard's feed. `/readyz`
//! reports the result, so "ready" means that the real path works now. For a shard without a voter on this node,
//! it reads the row back instead, because that shard's feed is only subscribed to while somebody listens.
//!
//! Many shards take turns, or the writes would grow with nodes times shards and no shard would ever be quiet. The others get
//! a current read, which needs their leader and a majority too.
//!
//! A shard that has no majority fails on every node, so it does not count against one that reaches most other nodes.
//!
//! A gateway only reads, or the writes would grow with the gateways. It is ready while it has the session leases, without
//! which it takes no command. So it is probed again as soon as it loses or gains one.
//!
//! It writes one row per shard, which says that a reserved user is not in a reserved room. Each write replaces
//! the row, so nothing grows.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_actors::session::lease::SessionLeases;
use madang_cluster::{Cluster, ClusterError, Freshness, Leader, PROBE_ROOM};
use madang_model::id::{ShardId, UserId};
use madang_model::row::Effect;
use madang_rules::command::Op;
use madang_rules::event::ShardEvent;
use madang_rules::slots::SlotMap;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio_util::sync::CancellationToken;

use super::unready::cut_off_from;
use crate::telemetry::{Finding, Readiness, Ready};

/// The time between two rounds over all shards.
const EVERY: Duration = Duration::from_secs(5);
/// The first pause after a failure; it doubles up to [`EVERY`]. Right after the start some shards take a moment
/// longer, and the node should not stay unready for five seconds because of that.
const AGAIN_AFTER: Duration = Duration::from_millis(100);
/// After this time without a successful round, failures are logged as warnings.
const WARN_AFTER: Duration = Duration::from_secs(5);
/// A node that starts may need this long to link to all others. Until then it cannot tell whose failure a shard's is.
const LINKED_WITHIN: Duration = Duration::from_secs(5);
/// A new cluster that still lacks voters after this time serves without them: a node has failed, or has no room for replicas.
const FIRST_VOTERS_WITHIN: Duration = Duration::from_secs(30);
/// The time limit of one probe.
const WITHIN: Duration = Duration::from_secs(3);
/// Up to so many shards, each round writes to all of them …
const ALL_WRITTEN_MAX: usize = 8;
/// … and above that to so many working ones at most: each write keeps its shard awake for seconds.
const WRITTEN_IN_TURNS_MAX: usize = 2;
/// A shard whose feed was confirmed so recently needs no barrier of its own.
const CONFIRMED_WITHIN: Duration = Duration::from_secs(1);
/// A gateway is not ready once a lease has been missing for so long, which is before commands give up waiting for it.
const LEASE_WITHIN: Duration = Duration::from_secs(1);
/// How often a gateway looks at its leases between two rounds.
const LEASES_EVERY: Duration = Duration::from_millis(250);
/// How many names are tried to find a user id for each shard: far more than there are shards.
const NAMES_MAX: u32 = 1 << 20;

/// Why a probe failed.
#[derive(Debug, thiserror::Error)]
pub enum ProbeError {
    /// The write failed.
    #[error(transparent)]
    Write(#[from] ClusterError),
    /// The shard's feed ended.
    #[error("its feed ended")]
    Feed,
    /// Another node acknowledged the write, but it cannot be read.
    #[error("what was written does not show")]
    NotVisible,
    /// No leader has confirmed a read.
    #[error("no leader confirms what is read")]
    Stale,
    /// A gateway does not know which sessions have ended.
    #[error("its sessions are not confirmed, so this gateway takes no command: check the line to the nodes")]
    NoLease,
    /// The probe exceeded its time limit.
    #[error("nothing came back within {} ms", WITHIN.as_millis())]
    Late,
}

/// What a round does with a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ProbeKind {
    Write,
    Read,
}

impl ProbeKind {
    /// `working`: the shards whose last probe succeeded. Only a write makes a shard one of them.
    fn of(shard: ShardId, shards: usize, round: usize, working: &BTreeSet<u16>) -> Self {
        let turns = if shards <= ALL_WRITTEN_MAX { 1 } else { shards.div_ceil(WRITTEN_IN_TURNS_MAX) };
        let has_turn = usize::from(shard.0) % turns == round % turns;
        if has_turn || !working.contains(&shard.0) { Self::Write } else { Self::Read }
    }
}

/// Probes all shards until `stop` and reports the results to `readiness`.
pub async fn run(cluster: Cluster, leases: SessionLeases, readiness: Readiness, stop: CancellationToken) {
    // Also stops in the middle of a round: results from a stopping node mean nothing.
    let probing = async {
        wait_for_first_voters(&cluster, &readiness).await;
        probe_repeatedly(&cluster, &leases, &readiness).await;
    };
    let _: Option<()> = stop.run_until_cancelled(probing).await;
}

/// A new cluster is ready only when it would survive the failure of a node.
async fn wait_for_first_voters(cluster: &Cluster, readiness: &Readiness) {
    let began = Instant::now();
    while let Err(missing) = cluster.check_first_voters().await {
        if began.elapsed() >= FIRST_VOTERS_WITHIN {
            return tracing::warn!("serving, although {missing}: `madang status` says what is missing");
        }
        readiness.set(Ready::Failing(missing));
        tokio::time::sleep(AGAIN_AFTER).await;
    }
}

async fn probe_repeatedly(cluster: &Cluster, leases: &SessionLeases, readiness: &Readiness) {
    let mut names: Vec<(ShardId, UserId)> = Vec::new();
    let (mut again_after, mut sick_since) = (AGAIN_AFTER, None);
    let (started, mut working, mut without_majority) = (Instant::now(), BTreeSet::new(), Vec::new());
    // Each node begins with other shards.
    for round in usize::try_from(cluster.node_id()).unwrap_or_default().. {
        let slots = cluster.slots();
        let new = slots.all().skip(names.len());
        names.extend(new.filter_map(|shard| probe_user(slots, shard, 0)));
        let (began, count) = (Instant::now(), names.len());
        let kind = |shard| ProbeKind::of(shard, count, round, &working);
        let looks =
            names.iter_mut().map(|(shard, user)| probe_shard(cluster, leases, *shard, user, kind(*shard)));
        let mut findings = join_all(looks).await;
        if started.elapsed() >= LINKED_WITHIN && cut_off_from(cluster).is_none() {
            for finding in findings.iter_mut().filter(|finding| finding.took.is_err()) {
                finding.fails_everywhere = cluster.lacks_majority(ShardId(finding.shard)).await;
            }
        }
        let shards: Vec<u16> = findings.iter().filter(|it| it.fails_everywhere).map(|it| it.shard).collect();
        if std::mem::replace(&mut without_majority, shards) != without_majority
            && !without_majority.is_empty()
        {
            tracing::warn!(shards = ?without_majority, "shards have no majority: `madang status` says what to do");
        }
        working =
            findings.iter().filter(|finding| finding.took.is_ok()).map(|finding| finding.shard).collect();
        let pause = match Finding::obstacle(&findings) {
            Some(sick) => {
                // Leaders are elected shortly after a node starts, and change whenever another node restarts.
                if sick_since.get_or_insert(began).elapsed() < WARN_AFTER {
                    tracing::debug!(why = %sick, "the canary failed");
                } else {
                    tracing::warn!(why = %sick, "the canary failed");
                }
                let pause = again_after;
                again_after = EVERY.min(2 * pause);
                pause
            }
            None => {
                tracing::debug!(took_ms = began.elapsed().as_millis(), "the canary sings");
                (again_after, sick_since) = (AGAIN_AFTER, None);
                EVERY
            }
        };
        readiness.found(findings);
        let lease_changes = async {
            tokio::time::sleep(LEASES_EVERY).await;
            while names.iter().all(|(shard, user)| leases.holds(user) == working.contains(&shard.0)) {
                tokio::time::sleep(LEASES_EVERY).await;
            }
        };
        tokio::select! {
            biased;
            () = tokio::time::sleep(pause) => {}
            () = lease_changes, if cluster.is_gateway() => {}
        }
    }
}

/// Probes one shard and describes the result.
async fn probe_shard(
    cluster: &Cluster,
    leases: &SessionLeases,
    shard: ShardId,
    user: &mut UserId,
    kind: ProbeKind,
) -> Finding {
    let began = Instant::now();
    let probed = match kind {
        _ if cluster.is_gateway() => wait_for_lease(cluster, leases, shard, user).await,
        ProbeKind::Write => probe(cluster, shard, user).await,
        ProbeKind::Read => read_current(cluster, shard, user).await,
    };
    let took = probed.map(|()| began.elapsed()).map_err(|sick| sick.to_string());
    let leader = match cluster.leader(shard).map(|leader| *leader.borrow()) {
        Ok(Leader::Here) => Some(cluster.node_id()),
        Ok(Leader::Node(node)) => Some(node),
        Ok(Leader::Unknown) | Err(_) => None,
    };
    Finding { shard: shard.0, leader, took, fails_everywhere: false }
}

/// Writes to one shard and waits until the write shows.
async fn probe(cluster: &Cluster, shard: ShardId, user: &mut UserId) -> Result<(), ProbeError> {
    let (is_here, feed) = (cluster.votes(shard), cluster.feed(shard)?);
    let reader = cluster.reader(shard).await?;
    // Anybody may sign up under this name and delete the account, which then takes no write. The next name cannot be guessed.
    if reader.user(user).await?.is_some()
        && let Some((_, unused)) = probe_user(cluster.slots(), shard, rand::random())
    {
        *user = unused;
    }
    let known = reader.user_room(user, &PROBE_ROOM).await?;
    drop(reader);
    let room_seq = known.map_or(0, |row| row.room_seq) + 1;
    let effect =
        Effect::UserRoom { user: user.clone(), room: PROBE_ROOM, state: None, room_seq, by: None, at_ms: 0 };
    let there_and_back = async {
        // The effect cannot be refused: it is applied, or dropped as a repeat.
        let _ = cluster.propose(shard, Op::Effect(effect)).await?;
        if is_here {
            wait_for_event(feed, user).await
        } else {
            read_back(cluster, shard, user, room_seq).await
        }
    };
    tokio::time::timeout(WITHIN, there_and_back).await.unwrap_or(Err(ProbeError::Late))
}

/// Reads the row, with everything that was acknowledged, unless the feed has just passed such a barrier.
async fn read_current(cluster: &Cluster, shard: ShardId, user: &UserId) -> Result<(), ProbeError> {
    let complete_at = *cluster.feed_complete_at(shard)?.borrow();
    if complete_at.is_some_and(|at| at.elapsed() < CONFIRMED_WITHIN) {
        return Ok(());
    }
    let reader = cluster.reader(shard).await?;
    reader.user_room(user, &PROBE_ROOM).await?;
    if reader.freshness() == Freshness::Current { Ok(()) } else { Err(ProbeError::Stale) }
}

/// Waits for the shard's lease. The read beside that finds out whether the shard has a majority.
async fn wait_for_lease(
    cluster: &Cluster,
    leases: &SessionLeases,
    shard: ShardId,
    user: &UserId,
) -> Result<(), ProbeError> {
    if leases.holds(user) {
        return Ok(());
    }
    let read = tokio::time::timeout(LEASE_WITHIN, read_current(cluster, shard, user));
    match tokio::join!(tokio::time::timeout(LEASE_WITHIN, leases.wait(user)), read) {
        (Ok(true), _) => Ok(()),
        (_, Ok(Err(error))) => Err(error),
        _ => Err(ProbeError::NoLease),
    }
}

/// Reads the row that was just written.
async fn read_back(
    cluster: &Cluster,
    shard: ShardId,
    user: &UserId,
    room_seq: u64,
) -> Result<(), ProbeError> {
    let row = cluster.reader(shard).await?.user_room(user, &PROBE_ROOM).await?;
    if row.is_some_and(|row| row.room_seq >= room_seq) { Ok(()) } else { Err(ProbeError::NotVisible) }
}

/// Waits for the canary's own event.
async fn wait_for_event(
    mut feed: Receiver<madang_rules::event::FeedBatch>,
    user: &UserId,
) -> Result<(), ProbeError> {
    let mine = |event: &ShardEvent| matches!(event, ShardEvent::UserRoom { user: who, .. } if who == user);
    loop {
        match feed.recv().await {
            Ok(batch) if batch.events.iter().any(mine) => return Ok(()),
            // The feed has another source now, as when this node's disk has become full.
            Ok(batch) if batch.events.contains(&ShardEvent::Skipped) => return Ok(()),
            Ok(_) => {}
            // The receiver fell behind because the feed is busy, so it is alive.
            Err(RecvError::Lagged(_)) => return Ok(()),
            Err(RecvError::Closed) => return Err(ProbeError::Feed),
        }
    }
}

/// A user id that no person would choose, and that stays in the shard however often that is split.
fn probe_user(slots: SlotMap, shard: ShardId, first: u32) -> Option<(ShardId, UserId)> {
    let last = slots.with_shards(slots.shards_max());
    let numbers = (0..NAMES_MAX).map(|number| first.wrapping_add(number));
    let names = numbers.filter_map(|number| UserId::parse(&format!("0-madang-canary.{number}")).ok());
    let mut names = names.filter(|user| last.of_user(user) == shard);
    names.next().map(|user| (shard, user))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_shards_are_all_written_to_and_many_in_turns_unless_they_have_failed() {
        let written = |shards: u16, round, failed: &[u16]| -> Vec<u16> {
            let working = (0..shards).filter(|shard| !failed.contains(shard)).collect();
            let kind = |shard| ProbeKind::of(ShardId(shard), shards.into(), round, &working);
            (0..shards).filter(|shard| kind(*shard) == ProbeKind::Write).collect()
        };
        assert_eq!(written(8, 5, &[]), [0, 1, 2, 3, 4, 5, 6, 7]);
        assert_eq!(written(17, 3, &[]), [3, 12]);
        assert_eq!(written(17, 4, &[]), [4, 13]);
        assert_eq!(written(17, 5, &[3]), [3, 5, 14]);
    }

    #[test]
    fn no_split_takes_the_probe_of_a_shard_away() {
        let slots = SlotMap::new(3).with_shards(7);
        for shard in slots.all() {
            let (_, user) = probe_user(slots, shard, 0).unwrap();
            assert!((7..=slots.shards_max()).all(|shards| slots.with_shards(shards).of_user(&user) == shard));
        }
    }
}
