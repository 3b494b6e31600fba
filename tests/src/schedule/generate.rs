//! Makes schedules from seeds. It avoids what the promises do not cover: at most one fault of a schedule destroys a
//! copy of data, and none happens at the same time. At most one node joins and one leaves, each while nothing else
//! begins. Even seeds ask for more shards, right before a fault.

use std::ops::RangeInclusive;

use super::fault::{Fault, Kind};
use super::seeded_random::Dice;
use super::{Episode, Schedule};

/// Quiet before the first episode, so that there is something to lose.
const LEAD_MS: u64 = 1_000;
/// Keeps the dice of the gateways apart from those of the nodes.
const GATEWAY_STREAM: u64 = u64::from_be_bytes(*b"gateways");

/// What a schedule is to be like.
#[derive(Clone, Debug)]
pub struct Terms {
    /// How many nodes there are, at the beginning and after a join or a leave.
    pub nodes: RangeInclusive<usize>,
    /// After this no episode begins.
    pub lasts_ms: u64,
    /// What may happen.
    pub kinds: Vec<Kind>,
}

/// The schedule of a seed.
pub fn generate(seed: u64, terms: &Terms) -> Schedule {
    let mut dice = Dice::new(seed);
    let mut episodes: Vec<Episode> = Vec::new();
    let nodes = dice.pick(&Vec::from_iter(terms.nodes.clone()));
    let mut inside = Vec::from_iter(0..nodes);
    let mut at_ms = LEAD_MS;
    // The episodes before which all is repaired.
    let mut firsts = Vec::new();
    while at_ms < terms.lasts_ms {
        let kinds = possible(terms, &episodes, inside.len());
        let mut first = episode(&mut dice, at_ms, &kinds, &inside);
        match first.fault {
            Fault::Node(Kind::Join, _) => {
                first.fault = Fault::Node(Kind::Join, nodes);
                inside.push(nodes);
            }
            Fault::Node(Kind::Leave, leaves) => inside.retain(|node| *node != leaves),
            _ => {}
        }
        firsts.push(episodes.len());
        episodes.push(first);
        let mut end_ms = at_ms + first.lasts_ms;
        if dice.between(1, 3) == 1
            && let Some(second) = companion(&mut dice, &first, &kinds, &inside)
        {
            episodes.push(second);
            end_ms = end_ms.max(second.at_ms + second.lasts_ms);
        }
        at_ms = end_ms + dice.between(500, 2_500);
    }
    if terms.kinds.contains(&Kind::MoreShards) && seed.is_multiple_of(2) && !firsts.is_empty() {
        let (next, fault) = (dice.pick(&firsts), Fault::MoreShards(dice.pick(&[2, 4, 8])));
        episodes.insert(next, Episode { at_ms: episodes[next].at_ms, lasts_ms: 0, fault });
    }
    Schedule { nodes, gateways: 0, episodes }
}

/// Adds so many gateways, and faults that strike one of them at a time. The faults of the nodes stay as they are.
pub fn with_gateways(mut schedule: Schedule, gateways: usize, seed: u64, terms: &Terms) -> Schedule {
    let (mut dice, mut at_ms) = (Dice::new(seed ^ GATEWAY_STREAM), LEAD_MS);
    while gateways > 0 && at_ms < terms.lasts_ms {
        // Within a lease, beyond it, and until the gateway has sent its clients away.
        let lasts_ms = dice.pick(&[500, 2_500, 5_000]);
        // Two faults of the network would repair each other.
        let is_network_taken = schedule.episodes.iter().any(|other| {
            other.fault.kind().needs_network()
                && other.at_ms <= at_ms + lasts_ms
                && at_ms <= other.at_ms + other.lasts_ms
        });
        let is_possible =
            |kind: &Kind| terms.kinds.contains(kind) && !(is_network_taken && kind.needs_network());
        let kinds: Vec<Kind> = Kind::OF_GATEWAYS.into_iter().filter(is_possible).collect();
        if !kinds.is_empty() {
            let fault = Fault::Gateway(dice.pick(&kinds), dice.pick(&Vec::from_iter(0..gateways)));
            schedule.episodes.push(Episode { at_ms, lasts_ms, fault });
        }
        at_ms += lasts_ms + dice.between(2_000, 5_000);
    }
    schedule.episodes.sort_by_key(|episode| episode.at_ms);
    Schedule { gateways, ..schedule }
}

/// What may happen next. A kind that stands there twice is twice as likely.
fn possible(terms: &Terms, before: &[Episode], nodes: usize) -> Vec<Kind> {
    let before = || before.iter().map(|episode| episode.fault.kind());
    let times = |kind: Kind| match kind {
        _ if kind.is_destructive() => usize::from(!before().any(Kind::is_destructive)),
        _ if kind.changes_nodes() && before().any(|earlier| earlier == kind) => 0,
        Kind::Join => 2 * usize::from(terms.nodes.contains(&(nodes + 1))),
        Kind::Leave => 2 * usize::from(terms.nodes.contains(&(nodes - 1))),
        Kind::CutLink => 2,
        Kind::MoreShards => 0,
        _ => 1,
    };
    terms.kinds.iter().flat_map(|kind| std::iter::repeat_n(*kind, times(*kind))).collect()
}

fn episode(dice: &mut Dice, at_ms: u64, kinds: &[Kind], nodes: &[usize]) -> Episode {
    let kind = dice.pick(kinds);
    let lasts_ms = match kind {
        // Short of an election, about one, and long after.
        Kind::Pause | Kind::CutOneWay => dice.pick(&[200, 1_000, 3_000]),
        Kind::Isolate => dice.pick(&[200, 1_000, 3_000, 5_000]),
        // Well beyond the time for which an ended session may still work.
        Kind::CutLink => dice.between(3_000, 6_000),
        Kind::Join | Kind::Leave => 2_000,
        Kind::Flap | Kind::SlowLink | Kind::SlowFsync => dice.between(1_500, 3_000),
        _ => dice.pick(&[0, 500, 2_000]),
    };
    let node = dice.pick(nodes);
    let others: Vec<usize> = nodes.iter().copied().filter(|other| *other != node).collect();
    let fault = match kind {
        _ if kind.is_for_all() => Fault::All(kind),
        Kind::CutOneWay => Fault::CutOneWay { from: node, to: dice.pick(&others) },
        Kind::CutLink => Fault::CutLink { one: node, other: dice.pick(&others) },
        _ => Fault::Node(kind, node),
    };
    Episode { at_ms, lasts_ms, fault }
}

/// A second episode that overlaps the first, on another node: then a majority is gone for a while. Two that
/// happen to the network would repair each other, and what destroys data or changes the nodes is left alone.
fn companion(dice: &mut Dice, first: &Episode, kinds: &[Kind], nodes: &[usize]) -> Option<Episode> {
    let alone = |kind: Kind| kind.is_destructive() || kind.is_for_all() || kind.changes_nodes();
    if alone(first.fault.kind()) {
        return None;
    }
    let network_is_taken = first.fault.kind().needs_network();
    let kinds: Vec<Kind> = kinds
        .iter()
        .copied()
        .filter(|kind| !(alone(*kind) || network_is_taken && kind.needs_network()))
        .collect();
    if kinds.is_empty() {
        return None;
    }
    let at_ms = first.at_ms + dice.between(0, first.lasts_ms);
    let second = episode(dice, at_ms, &kinds, nodes);
    let collides = nodes.iter().any(|node| first.fault.touches(*node) && second.fault.touches(*node));
    (!collides).then_some(second)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn terms() -> Terms {
        Terms { nodes: 3..=5, lasts_ms: 30_000, kinds: Kind::ALL.to_vec() }
    }

    #[test]
    fn equal_seeds_give_equal_schedules_and_different_ones_different() {
        assert_eq!(generate(7, &terms()), generate(7, &terms()));
        assert_ne!(generate(7, &terms()), generate(8, &terms()));
    }

    #[test]
    fn every_kind_happens_in_some_schedule() {
        let schedules: Vec<Schedule> = (0..200).map(|seed| generate(seed, &terms())).collect();
        for kind in Kind::ALL {
            let happens =
                |schedule: &Schedule| schedule.episodes.iter().any(|episode| episode.fault.kind() == kind);
            assert!(schedules.iter().any(happens), "{kind:?}");
        }
    }

    #[test]
    fn more_shards_change_nothing_else_of_a_schedule() {
        let mut without = terms();
        without.kinds.retain(|kind| *kind != Kind::MoreShards);
        for seed in 0..50 {
            let mut schedule = generate(seed, &terms());
            schedule.episodes.retain(|episode| episode.fault.kind() != Kind::MoreShards);
            assert_eq!(schedule, generate(seed, &without));
        }
    }

    #[test]
    fn gateways_meet_each_of_their_faults_and_change_nothing_else_of_a_schedule() {
        let mut struck = Vec::new();
        for seed in 0..50 {
            let schedule = generate(seed, &terms());
            assert_eq!(with_gateways(schedule.clone(), 0, seed, &terms()), schedule);
            let all = with_gateways(schedule.clone(), 2, seed, &terms()).episodes.into_iter();
            let (own, others): (Vec<Episode>, Vec<Episode>) =
                all.partition(|episode| matches!(episode.fault, Fault::Gateway(..)));
            assert_eq!(others, schedule.episodes);
            struck.extend(own.iter().map(|episode| episode.fault.kind()));
        }
        assert!(Kind::OF_GATEWAYS.iter().all(|kind| struck.contains(kind)), "{struck:?}");
    }

    #[test]
    fn there_are_always_three_to_five_nodes_and_only_these_are_struck() {
        let mut sizes = std::collections::BTreeSet::new();
        for seed in 0..500 {
            let Schedule { nodes, episodes, .. } = generate(seed, &terms());
            let mut inside = Vec::from_iter(0..nodes);
            for Episode { fault, .. } in episodes {
                if let Fault::Node(Kind::Join, node) = fault {
                    assert_eq!(node, nodes, "seed {seed}");
                    inside.push(node);
                }
                let strikes_outside = (0..6).any(|node| fault.touches(node) && !inside.contains(&node));
                assert!(fault.kind().is_for_all() || !strikes_outside, "seed {seed}: {fault}");
                inside.retain(|node| fault != Fault::Node(Kind::Leave, *node));
                sizes.insert(inside.len());
            }
        }
        assert_eq!(Vec::from_iter(sizes), [3, 4, 5]);
    }

    #[test]
    fn at_most_one_copy_of_data_is_destroyed_and_nothing_happens_beside_it() {
        for seed in 0..500 {
            let Schedule { episodes, .. } = generate(seed, &terms());
            let destructive: Vec<&Episode> =
                episodes.iter().filter(|episode| episode.fault.kind().is_destructive()).collect();
            assert!(destructive.len() <= 1, "seed {seed}");
            for one in destructive {
                let overlaps = |other: &&Episode| {
                    other.fault.kind() != Kind::MoreShards
                        && one.at_ms <= other.at_ms + other.lasts_ms
                        && other.at_ms <= one.at_ms + one.lasts_ms
                };
                assert_eq!(episodes.iter().filter(overlaps).count(), 1, "seed {seed}");
            }
        }
    }

    #[test]
    fn episodes_that_overlap_touch_different_nodes_and_only_one_the_network() {
        for seed in 0..500 {
            let Schedule { episodes, .. } = generate(seed, &terms());
            for (number, one) in episodes.iter().enumerate() {
                for other in &episodes[number + 1..] {
                    if other.at_ms > one.at_ms + one.lasts_ms {
                        continue;
                    }
                    let both = (0..6).any(|node| one.fault.touches(node) && other.fault.touches(node));
                    assert!(!both, "seed {seed}: {one:?} and {other:?}");
                    let network = [one, other].map(|episode| episode.fault.kind().needs_network());
                    assert_ne!(network, [true, true], "seed {seed}");
                }
            }
        }
    }
}
