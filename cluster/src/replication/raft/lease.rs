//! Decides whether a leader may answer reads without asking its followers. Pure: clock readings and
//! followers' timeouts are passed in.
//!
//! A follower that hears from a leader does not vote for another node for a while. How long is a setting of
//! its own node, which it reports to the others (`peers/settings.rs`). As long as this time runs on
//! a majority of voters, no other leader can be elected, and the leader's applied rows show everything
//! acknowledged. A voter whose setting is unknown does not count towards the majority.
//!
//! The followers' clocks go on while a machine is suspended; the clock that measures here may stop. So
//! acknowledgements from before a suspension do not count. A virtual machine that is paused without any of
//! its clocks noticing cannot be detected; this does not protect against it.
//!
//! Source: Ongaro, "Consensus: Bridging Theory and Practice", 6.4.1.

use std::collections::BTreeSet;
use std::time::Duration;

use openraft_rt::Instant;
use openraft_rt_tokio::TokioInstant;

/// A shorter difference is no suspension, since the two clocks cannot be read at the same moment. Followers
/// wait longer than they report by more than this.
const SLEEP_MIN: Duration = Duration::from_millis(20);

/// One reading of the clocks.
#[derive(Debug, Clone, Copy)]
pub(super) struct ClockLook {
    pub(super) now: TokioInstant,
    /// How long the machine has been suspended since it was booted.
    pub(super) asleep: Duration,
}

impl ClockLook {
    pub(super) fn take() -> Self {
        let asleep = madang_system::suspended();
        Self { now: TokioInstant::now(), asleep }
    }
}

/// Since when the machine has not been suspended, as far as the readings show.
#[derive(Debug, Clone, Copy)]
pub(super) struct AwakeSince {
    since: TokioInstant,
    asleep: Duration,
}

impl AwakeSince {
    pub(super) fn new(look: ClockLook) -> Self {
        Self { since: look.now, asleep: look.asleep }
    }

    /// The start of that period as of this reading.
    pub(super) fn since(&mut self, look: ClockLook) -> TokioInstant {
        if look.asleep > self.asleep + SLEEP_MIN {
            *self = Self::new(look);
        }
        self.asleep = self.asleep.min(look.asleep);
        self.since
    }
}

/// What the leader knows about another voter.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct FollowerLease {
    /// When the latest request was sent that the voter has answered.
    pub(super) heard: Option<TokioInstant>,
    /// How long it votes for no other node after hearing from the leader.
    pub(super) waits: Option<Duration>,
}

impl FollowerLease {
    fn is_bound(self, now: TokioInstant, awake_since: TokioInstant) -> bool {
        let Some((heard, waits)) = self.heard.zip(self.waits) else { return false };
        heard > awake_since && now < heard + waits
    }
}

/// Whether no node but the leader `me` can be elected now. `voters` are the sets whose majorities decide, two
/// of them during joint consensus. A leader without a vote has no lease, since it may be replaced at any
/// time.
pub(super) fn holds(
    me: u64,
    voters: &[BTreeSet<u64>],
    follower: impl Fn(u64) -> FollowerLease,
    now: TokioInstant,
    awake_since: TokioInstant,
) -> bool {
    let is_bound = |voter: u64| voter == me || follower(voter).is_bound(now, awake_since);
    voters.iter().all(|set| set.contains(&me)) && is_majority(voters, is_bound)
}

/// Whether the voters that `count` are a majority of each set.
pub(super) fn is_majority(voters: &[BTreeSet<u64>], count: impl Fn(u64) -> bool) -> bool {
    voters.iter().all(|set| set.iter().filter(|voter| count(**voter)).count() * 2 > set.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// Whether node 1 holds its lease at 1,000 ms. `others`: node, time of its latest answer, its waiting
    /// time.
    fn holds_with(voters: &[&[u64]], others: &[(u64, u64, Option<u64>)], awake_since: u64) -> bool {
        let begin = TokioInstant::now();
        let voters: Vec<BTreeSet<u64>> = voters.iter().map(|set| set.iter().copied().collect()).collect();
        let follower = |voter| {
            let found = others.iter().find(|(node, ..)| *node == voter);
            found.map_or(FollowerLease::default(), |(_, heard, waits)| FollowerLease {
                heard: Some(begin + ms(*heard)),
                waits: waits.map(ms),
            })
        };
        holds(1, &voters, follower, begin + ms(1_000), begin + ms(awake_since))
    }

    #[test]
    fn a_lease_lasts_as_long_as_a_majority_is_bound_each_by_its_own_promise() {
        let three: &[&[u64]] = &[&[1, 2, 3]];
        assert!(holds_with(three, &[(2, 600, Some(500))], 0));
        assert!(!holds_with(three, &[(2, 400, Some(500)), (3, 500, Some(500))], 0), "both are free again");
        assert!(
            holds_with(three, &[(2, 400, Some(500)), (3, 400, Some(2_000))], 0),
            "the third waits longer"
        );
        assert!(!holds_with(three, &[(2, 900, None), (3, 900, None)], 0), "nobody knows how long they wait");
        assert!(holds_with(three, &[(2, 900, None), (3, 900, Some(500))], 0));
        assert!(!holds_with(&[&[1, 2, 3, 4]], &[(2, 900, Some(500))], 0), "two of four are no majority");
        assert!(holds_with(&[&[1]], &[], 0), "there is nobody else");
    }

    #[test]
    fn while_voters_change_both_majorities_must_be_bound() {
        let changing: &[&[u64]] = &[&[1, 2, 3], &[1, 4, 5]];
        assert!(!holds_with(changing, &[(2, 900, Some(500)), (3, 900, Some(500))], 0));
        assert!(holds_with(changing, &[(2, 900, Some(500)), (5, 900, Some(500))], 0));
    }

    #[test]
    fn who_has_no_vote_has_no_lease() {
        let both = [(2, 900, Some(500)), (3, 900, Some(500))];
        assert!(!holds_with(&[&[2, 3]], &both, 0));
        assert!(!holds_with(&[&[1, 2, 3], &[2, 3]], &both, 0));
    }

    #[test]
    fn what_was_heard_before_a_sleep_counts_no_more() {
        let three: &[&[u64]] = &[&[1, 2, 3]];
        let others = [(2, 900, Some(500)), (3, 900, Some(500))];
        assert!(holds_with(three, &others, 800));
        assert!(!holds_with(three, &others, 950));
    }

    #[test]
    fn a_sleep_is_noticed_once_and_a_slow_look_does_not_hide_the_next_one() {
        let begin = TokioInstant::now();
        let look = |at, asleep| ClockLook { now: begin + ms(at), asleep: ms(asleep) };
        let mut awake = AwakeSince::new(look(0, 7_000));
        for (at, asleep, since) in [
            (100, 7_000, 0),
            (200, 7_010, 0),
            // Two seconds of suspension.
            (300, 9_000, 300),
            (400, 9_000, 300),
            // A delay between the two readings is indistinguishable from a suspension.
            (500, 9_300, 500),
            (600, 9_000, 500),
            (700, 9_100, 700),
        ] {
            assert_eq!(awake.since(look(at, asleep)), begin + ms(since), "at {at} ms");
        }
    }

    #[test]
    fn the_clocks_of_this_machine_agree_about_how_long_it_slept() {
        let mut awake = AwakeSince::new(ClockLook::take());
        let mut slept = (0..100).filter(|_| {
            let look = ClockLook::take();
            awake.since(look) == look.now
        });
        assert!(slept.nth(10).is_none());
    }
}
