//! Sends commands to the leader of their group, on whichever node it is.
//!
//! A command is sent again only if certainly nothing was done, or if a repeat is harmless.

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use madang_model::Since;
use madang_model::id::{ShardId, UserId};
use madang_model::row::CommunityValues;
use madang_rules::command::{
    AccountOp, Command, KeyPackageOp, MetaOp, Op, Outcome, PresenceOp, Refusal, RoomOp, SecretOp,
};
use madang_rules::meta::{MetaRow, TunableValues, Tunables};
use madang_rules::ownership::slot_of_op;
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::clock::ClusterClock;
use crate::error::ClusterError;
use crate::peers::Peers;
use crate::peers::message::{PeerAnswer, PeerRequest};
use crate::peers::wanted_topics::WantedTopics;
use crate::replication::batcher::{CommandResponse, OnResponse};
use crate::replication::command_wait::while_committing;
use crate::replication::full_disk::grows_data;
use crate::replication::group_handle::GroupHandle;
use crate::replication::groups::Groups;
use crate::replication::identity::Identity;
use crate::replication::known_leader::Leader;
use crate::replication::known_meta::KnownMeta;

/// How long to wait before a failed command is sent again to the same leader.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(25);
/// The longest time that [`ClusterRouter::settle`] and [`ClusterRouter::tune`] wait. What they wait for is durable anyway.
const SETTLE_WITHIN: Duration = Duration::from_secs(2);

/// What is needed to reach any group: the groups on this node, the other nodes, META's state and the clock.
pub(crate) struct ClusterRouter {
    pub(crate) identity: Identity,
    pub(crate) groups: Arc<Groups>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) meta: KnownMeta,
    pub(crate) clock: ClusterClock,
    pub(crate) topics: parking_lot::Mutex<WantedTopics>,
    pub(crate) stop: CancellationToken,
}

impl ClusterRouter {
    /// Whether rows on this node's disk are damaged and other nodes can have them: it goes on with the replicas that
    /// still work, until the cluster renews it.
    pub(crate) fn awaits_renewal(&self) -> bool {
        self.groups.state().damage().is_some() && self.meta.now().alive().count() > 1
    }

    /// Stamps a command with the current time.
    pub(crate) fn stamped(&self, op: Op) -> Command {
        let at_ms = self.clock.stamp_ms();
        if self.meta.supports(Since::ClusterTime) {
            Command::by_cluster(at_ms, op)
        } else {
            Command::by_node(at_ms, op)
        }
    }

    /// Whether a shard can go on without the `full` nodes: a majority of its voters is linked and has room. Only a replica
    /// that keeps up knows the voters; other nodes go by [`Self::holders_have_room`].
    pub(crate) fn majority_has_room(&self, handle: &GroupHandle, full: &BTreeSet<u64>) -> bool {
        let Some(here) = handle.voter() else { return self.holders_have_room(handle, full) };
        let row = self.meta.now();
        here.group.is_majority(|voter| {
            row.replica(handle.id(), voter.node()) == Some(voter) && self.has_room(voter.node(), full)
        })
    }

    /// The same by META's placement, which every node knows. While a replica moves, it may say yes too early.
    pub(crate) fn holders_have_room(&self, handle: &GroupHandle, full: &BTreeSet<u64>) -> bool {
        let row = self.meta.now();
        let holders = row.holders(handle.id());
        let with_room = holders.iter().filter(|node| self.has_room(**node, full)).count();
        with_room * 2 > holders.len().min(row.replication.into())
    }

    fn has_room(&self, node: u64, full: &BTreeSet<u64>) -> bool {
        !full.contains(&node) && (node == self.identity.node || self.peers.is_linked(node))
    }

    /// Whether the shard's data may grow: not if it needs a full disk for its majority. Errors: `Unavailable`, with the node.
    pub(crate) fn check_space(&self, shard: ShardId) -> Result<(), ClusterError> {
        let (full, group) = (self.peers.disks().full(), MetaRow::shard_group(shard));
        let Some(node) = full.iter().find(|node| self.meta.now().replica(group, **node).is_some()) else {
            return Ok(());
        };
        if self.majority_has_room(self.groups.shard(shard)?, &full) {
            return Ok(());
        }
        let why =
            format!("the disk of node {node} is full: until it has space, people can only read and delete");
        Err(ClusterError::Unavailable { why })
    }

    /// Enqueues a command for a shard that this node leads.
    pub(crate) fn submit(&self, shard: ShardId, op: Op, then: OnResponse) {
        if grows_data(&op)
            && let Err(full) = self.check_space(shard)
        {
            return then(Err(full));
        }
        let here = self.groups.shard(shard).and_then(|handle| handle.here().map_err(|_| not_leader(handle)));
        match here {
            Ok(replica) => replica.batcher.submit(self.stamped(op), then),
            Err(error) => then(Err(error)),
        }
    }

    /// Whether a group makes progress: within the time limit of a command it has committed something, or a majority has
    /// responded to its leader, so that a large entry may be on the line. Other nodes leave that to a leader that is linked.
    pub(crate) fn is_committing(&self, group: u16) -> bool {
        let Ok(handle) = self.groups.get(group) else { return false };
        let limit = Duration::from_millis(self.groups.options().command_timeout_ms);
        match handle.leader_now() {
            Leader::Unknown => false,
            Leader::Node(node) => self.peers.is_linked(node),
            Leader::Here => handle.replica().is_some_and(|here| {
                here.group.applied().changed_at().is_some_and(|at| at.elapsed() < limit)
                    || (here.group.was_followed_within(limit) && here.group.members().voters.len() > 1)
            }),
        }
    }

    /// Waits for the answer to a command that was submitted to `group`.
    pub(crate) async fn answered(
        &self,
        group: u16,
        answer: oneshot::Receiver<CommandResponse>,
    ) -> Result<Outcome, ClusterError> {
        let limit_ms = self.groups.options().command_timeout_ms;
        let answer = while_committing(Instant::now(), limit_ms, || self.is_committing(group), answer).await?;
        answer.unwrap_or_else(|_| Err(ClusterError::Interrupted { why: "the shard is stopping".to_owned() }))
    }

    /// Sends a command to a shard's leader and waits for the answer.
    pub(crate) async fn propose(&self, shard: ShardId, op: Op) -> Result<Outcome, ClusterError> {
        if grows_data(&op) {
            self.check_space(shard)?;
        }
        self.propose_to(MetaRow::shard_group(shard).0, op).await
    }

    /// Sends a command to META's leader and waits for the answer.
    pub(crate) async fn propose_meta(&self, op: MetaOp) -> Result<Outcome, ClusterError> {
        self.propose_to(madang_model::GroupId::META.0, Op::Meta(op)).await
    }

    /// Changes some of the settings that can be tuned, and keeps who did it. Answered when this node has heard of the
    /// change, so that it shows what was answered.
    pub(crate) async fn tune(
        &self,
        by: Option<UserId>,
        values: TunableValues,
    ) -> Result<Outcome, ClusterError> {
        let wanted = self.meta.now().tunables.with(&values);
        let wanted = wanted.map_err(|wrong| ClusterError::Misfit(wrong.to_string()))?;
        if !self.meta.supports(Since::NamedTunables) {
            return self.tune_all(by, wanted).await;
        }
        let mut meta = self.meta.watch();
        let outcome = self.propose_meta(MetaOp::TuneNamed { by, values: values.clone() }).await?;
        if outcome.is_ok() {
            let heard = meta.wait_for(|row| row.tunables.with(&values).as_ref() == Ok(&row.tunables));
            let _ = timeout(SETTLE_WITHIN, heard).await;
        }
        Ok(outcome)
    }

    /// Replaces all these settings, which undoes a change that is made at the same time. Format 15 and the command line
    /// of 0.6.0 know nothing else.
    pub(crate) async fn tune_all(
        &self,
        by: Option<UserId>,
        tunables: Tunables,
    ) -> Result<Outcome, ClusterError> {
        let (mut meta, wanted) = (self.meta.watch(), tunables.clone());
        let outcome = self.propose_meta(MetaOp::TuneBy { by, tunables }).await?;
        if outcome.is_ok() {
            let _ = timeout(SETTLE_WITHIN, meta.wait_for(|row| row.tunables == wanted)).await;
        }
        Ok(outcome)
    }

    /// Changes values of the community. Returns when this node has the change, so that it shows what was stored.
    pub(crate) async fn set_community(&self, change: CommunityValues) -> Result<Outcome, ClusterError> {
        let mut meta = self.meta.watch();
        let outcome = self.propose_meta(MetaOp::SetCommunity(Box::new(change.clone()))).await?;
        if outcome.is_ok() {
            let heard = meta.wait_for(|row| change.clone().or(row.community.clone()) == row.community);
            let _ = timeout(SETTLE_WITHIN, heard).await;
        }
        Ok(outcome)
    }

    async fn propose_to(&self, group: u16, op: Op) -> Result<Outcome, ClusterError> {
        let after_ms = self.groups.options().command_timeout_ms;
        let began = Instant::now();
        let deadline = began + Duration::from_millis(after_ms);
        let (repeatable, mut unsure) = (is_repeatable(&op), None);
        loop {
            debug_assert!(
                repeatable || unsure.is_none(),
                "invariant: a command that may have happened is sent again only if a repeat is harmless"
            );
            let handle = self.groups.get(self.group_of(&op, group)?)?;
            let mut leader = handle.leader();
            let at = *leader.borrow_and_update();
            let attempt = pin!(self.hand_over(handle, at, self.stamped(op.clone())));
            let error = match while_committing(began, after_ms, || self.is_committing(handle.id().0), attempt)
                .await?
            {
                // No shard takes a page whose users a split has divided, so its caller gets the refusal.
                Ok(Err(Refusal::OtherShard)) if !matches!(op, Op::Notifications(_)) => {
                    ClusterError::just_split()
                }
                Ok(outcome) => return Ok(outcome),
                Err(error) => error,
            };
            if error.may_have_happened() {
                if !repeatable {
                    return Err(error);
                }
                unsure = Some(error);
            } else if !error.may_pass() {
                return Err(unsure.unwrap_or(error));
            }
            if self.wait_to_ask_again(&mut leader, deadline).await.is_err() {
                return Err(unsure.unwrap_or_else(|| no_leader(handle)));
            }
        }
    }

    /// The group that takes a command now which was meant for `group`. Errors: it is a sweep, whose rows were found in the
    /// other group; the new shard's leader looks for them itself.
    fn group_of(&self, op: &Op, group: u16) -> Result<u16, ClusterError> {
        let slots = self.groups.slots();
        let slot = slots.has_grown().then(|| slot_of_op(op)).flatten();
        let now = slot.map_or(group, |slot| MetaRow::shard_group(slots.of_slot(slot)).0);
        if now != group && matches!(op, Op::Sweep(_)) { Err(ClusterError::just_split()) } else { Ok(now) }
    }

    /// Sends a command to this leader, once.
    async fn hand_over(
        &self,
        handle: &GroupHandle,
        leader: Leader,
        command: Command,
    ) -> Result<Outcome, ClusterError> {
        match leader {
            Leader::Here => {
                let answer = handle.here()?.batcher.ask(command);
                self.answered(handle.id().0, answer).await
            }
            Leader::Node(node) => {
                let group = handle.id().0;
                match self.peers.ask(node, PeerRequest::Propose { group, command }).await {
                    Ok(PeerAnswer::Proposed(outcome)) => Ok(outcome),
                    Ok(other) => Err(other.misfit()),
                    Err(error) => {
                        match &error {
                            ClusterError::NotLeader { leader: Some(leader) }
                                if *leader != self.identity.node =>
                            {
                                handle.known_leader().hint(*leader);
                            }
                            ClusterError::NotLeader { .. } => handle.known_leader().deny(node),
                            _ => {}
                        }
                        Err(error)
                    }
                }
            }
            Leader::Unknown => Err(not_leader(handle)),
        }
    }

    /// Waits for a change of leader, or for a moment if a leader is known. Errors: the deadline is reached.
    async fn wait_to_ask_again(
        &self,
        leader: &mut watch::Receiver<Leader>,
        deadline: Instant,
    ) -> Result<(), ()> {
        let again = Instant::now() + ASK_AGAIN_AFTER;
        if again >= deadline {
            return Err(());
        }
        if *leader.borrow() == Leader::Unknown {
            return timeout_at(deadline, leader.changed()).await.map(|_| ()).map_err(|_| ());
        }
        let _ = timeout_at(again, leader.changed()).await;
        Ok(())
    }

    /// Waits until every effect in the shard's outbox up to id `through` has reached its target, for two
    /// seconds at most.
    pub(crate) async fn settle(&self, shard: ShardId, through: u64) {
        let Ok(handle) = self.groups.shard(shard) else { return };
        match handle.leader_now() {
            Leader::Here => settle_here(handle, through).await,
            Leader::Node(node) => {
                let request = PeerRequest::Settle { group: handle.id().0, through };
                let _ = timeout(SETTLE_WITHIN, self.peers.ask(node, request)).await;
            }
            Leader::Unknown => {}
        }
    }
}

/// Like [`ClusterRouter::settle`], for a group that this node leads.
pub(crate) async fn settle_here(handle: &GroupHandle, through: u64) {
    let mut delivered = handle.delivered.subscribe();
    // A timeout does no harm: the effects are durable and will be delivered.
    let _ = timeout(SETTLE_WITHIN, delivered.wait_for(|known| *known >= through)).await;
}

/// Whether a command may be sent again although it may have been carried out.
fn is_repeatable(op: &Op) -> bool {
    match op {
        Op::Effect(_)
        | Op::OutboxDone(_)
        | Op::Meta(_)
        | Op::OwnWebhook { .. }
        | Op::Staff { .. }
        | Op::Sweep(_)
        | Op::Reindex(_)
        | Op::NameIdentity { .. }
        | Op::Split(_)
        | Op::Notifications(_)
        | Op::Noticed(_) => true,
        Op::Room { op, .. } => matches!(
            op.without_key(),
            RoomOp::Send { .. }
                | RoomOp::Message(_)
                | RoomOp::File(_)
                | RoomOp::MarkRead(_)
                | RoomOp::MarkReadPrivately(_)
                | RoomOp::MarkReceived(_)
                | RoomOp::Mark(..)
                | RoomOp::LeaveForGood { .. }
                | RoomOp::Webhook(_)
                | RoomOp::Import(_)
                | RoomOp::ByServer { .. }
                | RoomOp::Live(_)
                | RoomOp::Secret(SecretOp::Send { .. } | SecretOp::Commit { .. } | SecretOp::Turn { .. })
        ),
        Op::User { op: AccountOp::LogIn { open, .. }, .. } => {
            matches!(**open, AccountOp::OpenIdentitySession { .. })
        }
        Op::User { op, .. } => {
            matches!(
                op,
                AccountOp::Contact(_)
                    | AccountOp::SessionSeen(_)
                    | AccountOp::Presence(PresenceOp::WentOffline { .. })
                    | AccountOp::Notification(_)
                    | AccountOp::Bot(_)
                    | AccountOp::KeyPackages(KeyPackageOp::Publish { .. })
                    | AccountOp::Server(_)
                    | AccountOp::SignUpIdentity { .. }
                    | AccountOp::OpenIdentitySession { .. }
            )
        }
    }
}

fn not_leader(handle: &GroupHandle) -> ClusterError {
    let leader = match handle.leader_now() {
        Leader::Node(node) => Some(node),
        Leader::Here | Leader::Unknown => None,
    };
    ClusterError::NotLeader { leader }
}

fn no_leader(handle: &GroupHandle) -> ClusterError {
    let who = handle.shard().map_or_else(|| "META".to_owned(), |shard| format!("shard {shard}"));
    ClusterError::Unavailable { why: format!("{who} has no leader that can be reached") }
}
