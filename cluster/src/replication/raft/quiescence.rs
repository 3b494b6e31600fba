//! Leaves openraft out of the heartbeats of a group in which nothing happens. The heartbeats themselves go on, as often and
//! with the same promise: `peers/quiet_heartbeats.rs` sends those of all quiet groups in one request to each node.
//!
//! A follower hands the first one to openraft. If that accepts it, and nothing else has reached openraft since, the same
//! request would get the same answer, and only renew two timers. So the follower answers from memory and keeps these timers
//! here: it gives no vote during the lease, and openraft's election timer is off until the lease and a random timeout are over.
//!
//! A leader whose heartbeat all other members have accepted stops openraft's own. That heartbeat counts for its lease, during
//! which it gives no vote either. If one answer is missing, openraft takes over again.
//!
//! Invariant: whatever may change the vote or the log holds a [`GroupActivity`] from before it looks at the lease until
//! openraft has it. That ends quiescence, and no heartbeat that overlaps it begins a new one.
//!
//! Source: quiescent ranges in CockroachDB, hibernating regions in TiKV.
//!
//! Without this, and without the common tick of 100 ms on which raft's timers fire, hundreds of shards would wake the
//! processor thousands of times a second. The price: an election by timeout begins up to 100 ms later, and a quiet
//! group's next write takes one more round trip. A group with an unreachable member never becomes quiet.

use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;
use madang_rules::replica_id::ReplicaId;
use openraft::RaftMetrics;
use openraft::raft::AppendEntriesRequest;
use openraft_rt::{Instant, WatchReceiver};
use openraft_rt_tokio::TokioInstant;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::entry::{decode, encode};
use super::group::RaftGroup;
use super::runtime::sleep_or_wake_on_tick;
use super::types::TypeConfig;
use crate::options::RaftOptions;

/// A group is quiet after so many heartbeats without activity. The next write waits for a round trip.
pub(super) const QUIET_AFTER_BEATS: u32 = 10;

/// The quiescence of one replica.
pub(super) struct Quiescence {
    /// As long as openraft's.
    lease: Duration,
    election_timeout_ms: Range<u64>,
    /// Notified when openraft's election timer is switched off.
    timer_off: Notify,
    state: Mutex<QuietState>,
}

#[derive(Default)]
struct QuietState {
    role: QuietRole,
    /// How many activities have begun, and how many of them have not ended.
    begun: u64,
    running: usize,
    /// Heartbeats since the last activity.
    beats: u32,
    /// When the lease ends of which openraft does not know.
    promised_until: Option<TokioInstant>,
    /// The newest of this leader that all have accepted.
    accepted: Option<QuietHeartbeat>,
}

#[derive(Default, PartialEq, Eq)]
enum QuietRole {
    /// openraft's timers run.
    #[default]
    Awake,
    /// This request is answered from memory.
    Follower(Bytes),
    Leader,
}

/// One heartbeat of a quiet leader.
pub(crate) struct QuietHeartbeat {
    /// All other members.
    pub(crate) to: Vec<ReplicaId>,
    pub(crate) request: Bytes,
    from: u64,
    term: u64,
    sent_at: TokioInstant,
    /// [`QuietState::begun`] at that time.
    begun: u64,
}

/// Keeps a replica awake.
pub(super) struct GroupActivity<'a> {
    quiescence: &'a Quiescence,
    /// [`QuietState::begun`] with this one. `None`: another was running.
    alone_as: Option<u64>,
}

impl Drop for GroupActivity<'_> {
    fn drop(&mut self) {
        self.quiescence.state.lock().running -= 1;
    }
}

impl Quiescence {
    pub(super) fn new(options: &RaftOptions) -> Self {
        Self {
            lease: Duration::from_millis(options.election_max_ms),
            election_timeout_ms: options.election_min_ms..options.election_max_ms,
            timer_off: Notify::new(),
            state: Mutex::default(),
        }
    }

    /// Whether a lease forbids this replica to vote.
    pub(super) fn has_promised(&self) -> bool {
        self.state.lock().promised_until.is_some_and(|until| TokioInstant::now() <= until)
    }

    /// When this leader sent the newest quiet heartbeat of this term that all have accepted, `member` among them.
    pub(super) fn accepted_at(&self, term: u64, member: u64) -> Option<TokioInstant> {
        let state = self.state.lock();
        let accepted = state.accepted.as_ref().filter(|accepted| accepted.term == term)?;
        (member == accepted.from || accepted.to.contains(&ReplicaId::from_raw(member)))
            .then_some(accepted.sent_at)
    }
}

/// Any replica.
impl RaftGroup {
    /// Ends quiescence. The leases that were given in it go on.
    pub(super) fn activity(&self) -> GroupActivity<'_> {
        let mut state = self.quiescence.state.lock();
        self.wake(&mut state);
        state.running += 1;
        GroupActivity { quiescence: &self.quiescence, alone_as: (state.running == 1).then_some(state.begun) }
    }

    #[cfg(test)]
    pub(super) fn is_quiescent(&self) -> bool {
        self.quiescence.state.lock().role != QuietRole::Awake
    }

    fn wake(&self, state: &mut QuietState) {
        (state.begun, state.beats) = (state.begun + 1, 0);
        if std::mem::take(&mut state.role) == QuietRole::Leader {
            self.raft.runtime_config().tick(true);
        }
    }
}

/// A follower.
impl RaftGroup {
    /// Accepts a heartbeat from memory, if that is possible.
    pub(crate) fn accepts_again(&self, request: &Bytes) -> bool {
        let is_running = self.raft.metrics().borrow_watched().running_state.is_ok();
        let mut state = self.quiescence.state.lock();
        let is_repeat = is_running && matches!(&state.role, QuietRole::Follower(known) if known == request);
        if is_repeat {
            state.promised_until = Some(TokioInstant::now() + self.quiescence.lease);
        }
        is_repeat
    }

    /// Whether openraft accepts a heartbeat. Then it is remembered.
    pub(crate) async fn accepts(&self, request: &Bytes) -> bool {
        let (activity, began) = (self.activity(), TokioInstant::now());
        let Ok(append) = decode("a heartbeat", request) else { return false };
        if !matches!(self.raft.append_entries(append).await, Ok(Ok(_))) {
            return false;
        }
        let mut state = self.quiescence.state.lock();
        let now = TokioInstant::now();
        // After a longer time openraft's timer may have begun an election.
        if activity.alone_as == Some(state.begun) && now < began + self.vote_delay {
            // A copy, or the whole frame would stay in memory.
            state.role = QuietRole::Follower(Bytes::copy_from_slice(request));
            state.promised_until = Some(now + self.quiescence.lease);
            self.raft.runtime_config().elect(false);
            self.quiescence.timer_off.notify_one();
        }
        true
    }

    /// Switches openraft's election timer on again when it would have expired. Never returns.
    pub(super) async fn resume_elections(&self) {
        loop {
            self.quiescence.timer_off.notified().await;
            let timeout =
                Duration::from_millis(rand::random_range(self.quiescence.election_timeout_ms.clone()));
            while let Some(left) = self.resume_elections_after(timeout) {
                sleep_or_wake_on_tick(left).await;
            }
        }
    }

    /// Returns how long it is too early.
    fn resume_elections_after(&self, timeout: Duration) -> Option<Duration> {
        let (mut state, now) = (self.quiescence.state.lock(), TokioInstant::now());
        let due = state.promised_until.map(|until| until + timeout).filter(|due| now < *due);
        if due.is_none() {
            self.wake(&mut state);
            self.raft.runtime_config().elect(true);
        }
        due.map(|due| due - now)
    }
}

/// A leader.
impl RaftGroup {
    /// Called once in each heartbeat interval. What to send, if this replica leads a quiet group.
    pub(crate) fn quiet_heartbeat(&self) -> Option<QuietHeartbeat> {
        let begun = {
            let mut state = self.quiescence.state.lock();
            state.beats = state.beats.saturating_add(1);
            let is_follower = matches!(state.role, QuietRole::Follower(_));
            (!is_follower && state.beats >= QUIET_AFTER_BEATS && state.running == 0).then_some(state.begun)?
        };
        let heartbeat = self.heartbeat_if_settled(begun);
        if heartbeat.is_none() {
            self.not_accepted();
        }
        heartbeat
    }

    /// All other members have accepted the heartbeat.
    pub(crate) fn accepted(&self, heartbeat: QuietHeartbeat) {
        let mut state = self.quiescence.state.lock();
        if heartbeat.from != self.me || heartbeat.begun != state.begun {
            return;
        }
        state.promised_until = state.promised_until.max(Some(heartbeat.sent_at + self.quiescence.lease));
        state.accepted = Some(heartbeat);
        if std::mem::replace(&mut state.role, QuietRole::Leader) != QuietRole::Leader {
            self.raft.runtime_config().tick(false);
        }
    }

    /// A member has not: openraft sends the heartbeats again, the first one at once.
    pub(crate) fn not_accepted(&self) {
        let mut state = self.quiescence.state.lock();
        state.beats = 0;
        if state.role == QuietRole::Leader {
            self.wake(&mut state);
        }
    }

    /// Like [`Self::activity`], before an entry is proposed. openraft refuses that unless it has heard from a majority itself
    /// during its lease, so this waits for one heartbeat, until the lease ends at most.
    pub(super) async fn activity_of_leader(&self) -> GroupActivity<'_> {
        let activity = self.activity();
        let sent_at = self.quiescence.state.lock().accepted.as_ref().map(|accepted| accepted.sent_at);
        let (now, lease) = (TokioInstant::now(), self.quiescence.lease);
        let Some(sent_at) = sent_at.filter(|at| now < *at + lease) else { return activity };
        let is_behind = |metrics: &RaftMetrics<TypeConfig>| {
            let has_others = metrics.membership_config.membership().voter_ids().any(|voter| voter != self.me);
            let has_heard = metrics.last_quorum_acked.is_some_and(|acked| acked.into_inner() >= sent_at);
            metrics.state.is_leader() && has_others && !has_heard
        };
        let mut metrics = self.raft.metrics();
        let heard = async {
            let mut waits = is_behind(&metrics.borrow_watched());
            waits = waits && self.raft.trigger().heartbeat().await.is_ok();
            while waits && metrics.changed().await.is_ok() {
                waits = is_behind(&metrics.borrow_watched());
            }
        };
        let _ = timeout((sent_at + lease) - now, heard).await;
        activity
    }

    /// `None`, unless this replica leads and votes, and all members have the whole log, which is applied.
    fn heartbeat_if_settled(&self, begun: u64) -> Option<QuietHeartbeat> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let (vote, last, matched) = (metrics.vote, metrics.last_applied?, metrics.replication.as_ref()?);
        let membership = metrics.membership_config.membership();
        let others = membership.nodes().map(|(member, _)| *member).filter(|member| *member != self.me);
        let to: Vec<ReplicaId> = others.map(ReplicaId::from_raw).collect();
        let is_settled = metrics.running_state.is_ok()
            && vote.committed
            && self.leads(&metrics)
            && matches!(membership.get_joint_config().as_slice(), [voters] if voters.contains(&self.me))
            && metrics.last_log_index == Some(last.index)
            && to.iter().all(|member| matched.get(&member.raw()) == Some(&Some(last)));
        let request = is_settled.then(|| AppendEntriesRequest::<TypeConfig> {
            vote,
            prev_log_id: Some(last),
            entries: Vec::new(),
            leader_commit: Some(last),
        })?;
        let (request, term) = (encode(&request).ok()?, vote.leader_id.term);
        Some(QuietHeartbeat { to, request, from: self.me, term, sent_at: TokioInstant::now(), begun })
    }
}
