//! Computes the median of the nodes' clocks. Pure: times are passed in as numbers.
//!
//! Every clock is stored as what it showed when this node's steady clock was at zero. That number changes
//! only when somebody sets the clock, and the differences between such numbers are those between the clocks.

use std::collections::BTreeMap;
use std::ops::Range;

use super::counted::{SLACK_MS, difference};

/// The years 2020 to 2200. A clock that shows another time was never set: machines without a battery start in
/// 1970.
const SET: Range<u64> = 1_577_836_800_000..7_258_118_400_000;
/// A clock that differs from the agreed time by more than this is reported as wrong.
const ASTRAY_MS: u64 = 5_000;
/// A clock that was reported as wrong counts as right again once it differs by less than this.
const RIGHT_MS: u64 = 2_500;
/// How long the clock of an unreachable node is remembered. So a restart changes nothing, and steady clocks
/// have no time to drift apart.
const REMEMBERED_MS: u64 = 24 * 60 * 60 * 1000;

/// A node's answer to the question what its clock shows.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ClockReading {
    /// What the clock shows, in milliseconds since the epoch.
    pub(crate) shows_ms: u64,
    /// When the question was sent, by this node's steady clock.
    pub(crate) asked_ms: u64,
    /// When the answer arrived, by this node's steady clock.
    pub(crate) heard_ms: u64,
}

/// A change of a node's clock that is logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClockNews {
    /// The clock is wrong: ahead of the agreed time, or behind it if the number is negative.
    Astray { node: u64, ahead_ms: i64 },
    /// The clock is right again.
    Right { node: u64 },
}

/// The clocks of the other nodes.
#[derive(Debug, Default)]
pub(crate) struct ClockAgreement {
    clocks: BTreeMap<u64, KnownClock>,
    astray: BTreeMap<u64, i64>,
}

#[derive(Debug, Clone, Copy)]
struct KnownClock {
    /// What the clock showed when this node's steady clock was at zero.
    zero_ms: u64,
    /// By how much `zero_ms` may be wrong, because the answer took time to arrive.
    unsure_ms: u64,
    heard_ms: u64,
}

impl ClockAgreement {
    /// Records a node's answer. A more exact earlier answer is kept, as long as the new one does not
    /// contradict it.
    pub(crate) fn hear(&mut self, node: u64, answer: ClockReading) {
        let ClockReading { shows_ms, asked_ms, heard_ms } = answer;
        let unsure_ms = heard_ms.saturating_sub(asked_ms).div_ceil(2);
        let zero_ms = shows_ms.saturating_sub(asked_ms.saturating_add(unsure_ms));
        let now = KnownClock { zero_ms, unsure_ms, heard_ms };
        let known = self.clocks.entry(node).or_insert(now);
        let agrees = known.zero_ms.abs_diff(zero_ms) <= known.unsure_ms.saturating_add(unsure_ms);
        *known = if agrees && known.unsure_ms < unsure_ms { KnownClock { heard_ms, ..*known } } else { now };
    }

    /// Forgets nodes that were removed, and the clocks of nodes that have not answered for a day.
    pub(crate) fn tidy(&mut self, now_ms: u64, is_alive: impl Fn(u64) -> bool) {
        self.clocks
            .retain(|node, known| is_alive(*node) && now_ms.saturating_sub(known.heard_ms) < REMEMBERED_MS);
        self.astray.retain(|node, _| is_alive(*node));
    }

    /// The clocks that count, sorted: the input of [`agreed`].
    pub(crate) fn others(&self) -> Vec<u64> {
        let mut others: Vec<u64> =
            self.clocks.values().map(|known| known.zero_ms).filter(|zero_ms| SET.contains(zero_ms)).collect();
        others.sort_unstable();
        others
    }

    /// The nodes whose clocks are wrong, and by how much each is ahead, as of the last [`Self::look`].
    pub(crate) fn wrong(&self) -> BTreeMap<u64, i64> {
        self.astray.clone()
    }

    /// The nodes whose clocks show the agreed time, exactly enough for retention. `own` is the clock of `me`.
    pub(crate) fn agreeing(&self, me: u64, own: u64, counted: Option<u64>) -> impl Iterator<Item = u64> {
        let offsets = self.offsets(me, own, counted).into_iter();
        offsets.filter(|(_, ahead_ms)| ahead_ms.unsigned_abs() <= SLACK_MS).map(|(node, _)| node)
    }

    /// The clocks that have become wrong or right since the last call. `own` is the clock of `me`.
    pub(crate) fn look(&mut self, me: u64, own: u64, counted: Option<u64>) -> Vec<ClockNews> {
        let mut news = Vec::new();
        for (node, ahead_ms) in self.offsets(me, own, counted) {
            let off_ms = ahead_ms.unsigned_abs();
            match self.astray.get_mut(&node) {
                Some(_) if off_ms < RIGHT_MS => {
                    self.astray.remove(&node);
                    news.push(ClockNews::Right { node });
                }
                Some(known_ms) => *known_ms = ahead_ms,
                None if off_ms > ASTRAY_MS => {
                    self.astray.insert(node, ahead_ms);
                    news.push(ClockNews::Astray { node, ahead_ms });
                }
                None => {}
            }
        }
        news
    }

    /// By how much each known clock is ahead of the agreed time.
    fn offsets(&self, me: u64, own: u64, counted: Option<u64>) -> Vec<(u64, i64)> {
        let agreed = agreed(&self.others(), own, counted);
        let clocks = self.clocks.iter().map(|(node, known)| (*node, known.zero_ms)).chain([(me, own)]);
        clocks.map(|(node, zero_ms)| (node, difference(zero_ms, agreed))).collect()
    }
}

/// The median of all clocks: `others`, sorted, and this node's `own`. With an even number it is halfway
/// between the two in the middle, so that every node computes the same time; but if one of these two is wrong, it is
/// the one that is nearer to the `counted` time. If `own` was never set, it counts only on a node that is alone.
pub(crate) fn agreed(others: &[u64], own: u64, counted: Option<u64>) -> u64 {
    let (low, high) = match others.split_first() {
        Some((first, rest)) if !SET.contains(&own) => middle(rest, *first),
        _ => middle(others, own),
    };
    let half_way = low + (high - low) / 2;
    match counted.filter(|_| high - low > 2 * ASTRAY_MS) {
        Some(counted) if counted <= half_way => low,
        Some(_) => high,
        None => half_way,
    }
}

/// The two clocks in the middle; with an odd number, one clock twice.
fn middle(others: &[u64], own: u64) -> (u64, u64) {
    let place = others.partition_point(|other| *other < own);
    let at = |index: usize| match index {
        _ if index < place => others.get(index).copied(),
        _ if index > place => others.get(index - 1).copied(),
        _ => None,
    };
    let (low, high) = (others.len() / 2, others.len().div_ceil(2));
    (at(low).unwrap_or(own), at(high).unwrap_or(own))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Some time in 2026.
    const NOW: u64 = 1_797_000_000_000;
    const MINUTE: u64 = 60_000;

    fn said(shows_ms: u64) -> ClockReading {
        ClockReading { shows_ms, asked_ms: 0, heard_ms: 0 }
    }

    fn hearing(clocks: &[u64]) -> ClockAgreement {
        let mut agreement = ClockAgreement::default();
        for (node, shows_ms) in (2..).zip(clocks) {
            agreement.hear(node, said(*shows_ms));
        }
        agreement
    }

    #[test]
    fn a_node_alone_goes_by_its_own_clock() {
        for own in [0, 7, NOW, u64::MAX] {
            assert_eq!(agreed(&[], own, None), own);
        }
    }

    #[test]
    fn one_wrong_clock_of_three_changes_nothing_on_any_node() {
        let clocks = [NOW, NOW + 3, NOW + 5 * MINUTE];
        for own in 0..3 {
            let mut others = clocks.to_vec();
            let own = others.remove(own);
            assert_eq!(agreed(&hearing(&others).others(), own, None), NOW + 3);
        }
    }

    #[test]
    fn two_nodes_that_have_counted_nothing_meet_half_way() {
        let (one, other) = (NOW, NOW + 5 * MINUTE);
        assert_eq!(agreed(&hearing(&[other]).others(), one, None), NOW + 150_000);
        assert_eq!(agreed(&hearing(&[one]).others(), other, None), NOW + 150_000);
    }

    #[test]
    fn of_two_clocks_the_one_counts_that_is_nearer_to_the_counted_time() {
        let (year, counted) = (525_600 * MINUTE, Some(NOW - 9 * MINUTE));
        for wrong in [NOW + year, NOW - year] {
            assert_eq!((agreed(&[wrong], NOW, counted), agreed(&[NOW], wrong, counted)), (NOW, NOW));
            let mut agreement = hearing(&[wrong]);
            agreement.look(1, NOW, counted);
            assert_eq!(agreement.wrong(), [(2, difference(wrong, NOW))].into());
            assert_eq!(agreement.agreeing(1, NOW, counted).collect::<Vec<_>>(), [1]);
        }
    }

    #[test]
    fn a_clock_that_was_never_set_does_not_count() {
        assert_eq!(agreed(&hearing(&[NOW]).others(), 1_000, None), NOW, "this node's own");
        assert_eq!(agreed(&hearing(&[1_000, u64::MAX]).others(), NOW, None), NOW, "another's");
    }

    #[test]
    fn an_answer_that_was_long_on_its_way_does_not_blur_what_is_known() {
        let mut agreement = ClockAgreement::default();
        agreement.hear(2, ClockReading { shows_ms: NOW + 1_001, asked_ms: 1_000, heard_ms: 1_002 });
        assert_eq!(agreement.others(), [NOW]);
        agreement.hear(2, ClockReading { shows_ms: NOW + 2_900, asked_ms: 2_000, heard_ms: 3_000 });
        assert_eq!(agreement.others(), [NOW]);
        agreement.hear(2, ClockReading { shows_ms: NOW + 4_000 + MINUTE, asked_ms: 4_000, heard_ms: 4_100 });
        assert_eq!(agreement.others(), [NOW + MINUTE - 50], "but a clock that was set is believed");
    }

    #[test]
    fn a_clock_astray_is_worth_one_word_and_another_when_it_is_right() {
        let mut agreement = hearing(&[NOW, NOW + 5 * MINUTE]);
        assert_eq!(agreement.look(1, NOW, None), [ClockNews::Astray { node: 3, ahead_ms: 300_000 }]);
        assert_eq!(agreement.look(1, NOW, None), []);
        assert_eq!(agreement.look(1, NOW - MINUTE, None), [ClockNews::Astray { node: 1, ahead_ms: -60_000 }]);
        agreement.hear(3, said(NOW + 10));
        assert_eq!(
            agreement.look(1, NOW, None),
            [ClockNews::Right { node: 3 }, ClockNews::Right { node: 1 }]
        );
    }

    #[test]
    fn a_node_that_is_away_counts_for_a_day_and_one_that_is_gone_not_at_all() {
        let mut agreement = hearing(&[NOW, NOW + 1]);
        agreement.tidy(REMEMBERED_MS - 1, |_| true);
        assert_eq!(agreement.others(), [NOW, NOW + 1]);
        agreement.tidy(1, |node| node != 2);
        assert_eq!(agreement.others(), [NOW + 1]);
        agreement.tidy(REMEMBERED_MS, |_| true);
        assert!(agreement.others().is_empty());
    }

    proptest! {
        #[test]
        fn every_node_finds_the_same_time_and_a_minority_cannot_move_it(
            right in prop::collection::vec(0..100_u64, 2..6),
            wrong in prop::collection::vec(prop_oneof![SET, any::<u64>()], 0..5),
        ) {
            let wrong = &wrong[..wrong.len().min(right.len() - 1)];
            let clocks: Vec<u64> = right.iter().map(|off| NOW + off).chain(wrong.iter().copied()).collect();
            let found: Vec<u64> = (0..clocks.len())
                .map(|me| {
                    let mut others = clocks.clone();
                    let own = others.remove(me);
                    agreed(&hearing(&others).others(), own, None)
                })
                .collect();
            prop_assert!(found.iter().all(|time| *time == found[0]), "{clocks:?}: {found:?}");
            prop_assert!((NOW..NOW + 100).contains(&found[0]), "{clocks:?}: {}", found[0]);
        }

        #[test]
        fn no_answer_breaks_it(
            answers in prop::collection::vec((0..4_u64, any::<[u64; 3]>()), 0..20), own in any::<u64>(),
        ) {
            let mut agreement = ClockAgreement::default();
            for (node, [shows_ms, asked_ms, heard_ms]) in answers {
                agreement.hear(node, ClockReading { shows_ms, asked_ms, heard_ms });
                agreement.look(9, own, None);
                agreement.tidy(heard_ms, |node| node != 3);
            }
            let others = agreement.others();
            let time = agreed(&others, own, None);
            prop_assert!(others.is_empty() || SET.contains(&time));
        }
    }
}
