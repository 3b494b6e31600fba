//! Replaces a leader as soon as that is safe, once the link to it has closed.
//!
//! After a leader's last word, openraft waits for its lease (`election_max_ms`) and then for a random timeout. The
//! timeout is for a leader that may only be slow; after a closed link it is left out. The lease is not: a closed link
//! does not prove that the leader is dead. So the followers only ask for pre-votes. openraft sends none and grants none
//! during a lease, and a leader that a majority still hears stays.
//!
//! The followers ask in turns, again and again, since their leases end at different moments. One with a shorter log is
//! refused, which costs one turn.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_model::GroupId;
use madang_rules::replica_id::ReplicaId;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::group::RaftGroup;
use super::types::Vote;
use crate::options::RaftOptions;
use crate::replication::known_leader::Leader;

/// The time for one follower to get its pre-votes before the next one asks.
const TURN: Duration = Duration::from_millis(25);
/// How long a replica leaves the election to one that it has granted a pre-vote.
const GIVES_WAY_FOR: Duration = Duration::from_millis(200);

/// What the early elections of one replica go by.
pub(super) struct EarlyElection {
    group: GroupId,
    /// How long turns are taken. From then on openraft's own timer asks.
    window: Duration,
    link_closed: Notify,
    gave_way_at: Mutex<Option<Instant>>,
}

impl EarlyElection {
    pub(super) fn new(group: GroupId, options: &RaftOptions) -> Self {
        let window = Duration::from_millis(options.election_max_ms + options.election_min_ms);
        Self { group, window, link_closed: Notify::new(), gave_way_at: Mutex::default() }
    }

    /// This replica has granted a pre-vote.
    pub(super) fn give_way(&self) {
        *self.gave_way_at.lock() = Some(Instant::now());
    }
}

/// When one follower asks, counted from the end of the link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ElectionTurns {
    first: Duration,
    every: Duration,
}

impl ElectionTurns {
    /// `None`: `me` is not among the followers that vote. The order differs by group, so that no node wins all.
    fn of(me: ReplicaId, followers: &BTreeSet<ReplicaId>, group: GroupId) -> Option<Self> {
        let count = u32::try_from(followers.len()).ok()?;
        let place = u32::try_from(followers.iter().position(|follower| *follower == me)?).ok()?;
        Some(Self { first: TURN * ((place + u32::from(group.0)) % count), every: TURN * count })
    }
}

impl RaftGroup {
    /// The link to this node has closed.
    pub(crate) fn link_closed(&self, node: u64) {
        if self.leader() == Leader::Node(node) {
            self.early.link_closed.notify_one();
        }
    }

    /// Runs until consensus stops.
    pub(super) async fn elect_early(&self) {
        let mut votes = self.raft.watch_vote_progress();
        loop {
            tokio::select! {
                () = self.early.link_closed.notified() => self.take_turns().await,
                changed = votes.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Asks for pre-votes until an election has begun, or the window is over.
    async fn take_turns(&self) {
        let Some(followed) = self.vote_now().await.filter(|vote| vote.committed) else { return };
        let mut followers = self.members().voters;
        followers.remove(&ReplicaId::from_raw(followed.leader_id.node_id));
        let Some(turns) = ElectionTurns::of(self.replica(), &followers, self.early.group) else { return };
        let mut ticks = interval_at(Instant::now() + turns.first, turns.every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        for _ in 0..=self.early.window.as_millis() / turns.every.as_millis() {
            ticks.tick().await;
            // Another round would disturb the election that has begun.
            if self.vote_now().await != Some(followed) {
                return;
            }
            let _activity = self.activity();
            if self.may_campaign() && self.raft.trigger().elect(true).await.is_err() {
                return;
            }
        }
    }

    /// A candidate votes for itself, so what forbids a vote forbids this too.
    pub(super) fn may_campaign(&self) -> bool {
        let gives_way = self.early.gave_way_at.lock().is_some_and(|at| at.elapsed() < GIVES_WAY_FOR);
        !gives_way && self.may_vote().is_ok()
    }

    /// The metrics show a vote later than this. `None`: consensus has stopped.
    pub(super) async fn vote_now(&self) -> Option<Vote> {
        self.raft.with_raft_state(|state| *state.vote_ref()).await.ok()
    }

    /// Leaves only early elections.
    #[cfg(test)]
    pub(crate) fn stop_election_timer(&self) {
        self.raft.runtime_config().elect(false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_followers_have_the_same_turn_and_the_first_differs_by_group() {
        let replica = |node| ReplicaId::new(node, 0);
        let followers = [2, 3, 5, 7].map(replica).into();
        let turns = |node, group| ElectionTurns::of(replica(node), &followers, GroupId(group));
        let firsts = |group| [2, 3, 5, 7].map(|node| turns(node, group).unwrap().first.as_millis());
        assert_eq!(firsts(0), [0, 25, 50, 75]);
        assert_eq!(firsts(3), [75, 0, 25, 50]);
        assert_eq!(turns(5, 3).unwrap().every, 4 * TURN);
        assert_eq!(turns(4, 0), None, "a learner");
    }
}
