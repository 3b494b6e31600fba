//! Which commands wait for a turn, and for how long, in simulated time.

use std::collections::BTreeSet;
use std::time::Duration;

use proptest::prelude::*;
use tokio::time::Instant;

use super::gathering::{COMMANDS_ENOUGH, Gathering, TurnStep};

const WAIT_US: u64 = 10_000;
/// From the begin of a turn to its answers.
const COMMIT_US: u64 = 2_000;
/// From one burst of requests to the next.
const BURST_US: u64 = 20_000;

/// What happens at a time, in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Happens {
    Burst,
    Answer,
    Command,
}

/// Submits commands at these microseconds; each answer leads to another command, until there were `total`. Returns for
/// each turn how long its commands have waited.
fn turns(wait_us: u64, first: impl IntoIterator<Item = u64>, total: usize) -> Vec<Vec<u64>> {
    turns_of_shards(8, wait_us, first, total)
}

fn turns_of_shards(
    shards: u16,
    wait_us: u64,
    first: impl IntoIterator<Item = u64>,
    total: usize,
) -> Vec<Vec<u64>> {
    turns_with_bursts(0, shards, wait_us, first, total)
}

/// The node also takes so many bursts of requests, from the beginning on.
fn turns_with_bursts(
    bursts: u64,
    shards: u16,
    wait_us: u64,
    first: impl IntoIterator<Item = u64>,
    total: usize,
) -> Vec<Vec<u64>> {
    let (zero, mut gathering) = (Instant::now(), Gathering::new(Duration::from_micros(wait_us)));
    let mut due: BTreeSet<_> =
        first.into_iter().zip(0..).map(|(us, id)| (us, Happens::Command, id)).collect();
    let (mut sent, mut turns, mut waiting, mut open) = (due.len(), Vec::new(), Vec::new(), None);
    due.extend(each(BURST_US, bursts).map(|us| (us, Happens::Burst, 0)));
    loop {
        let ends = open.map(|turn| {
            (turn, u64::try_from((gathering.begins_at(turn).unwrap() - zero).as_micros()).unwrap())
        });
        let begins_us = match (ends, due.first().copied()) {
            (Some((turn, us)), next) if next.is_none_or(|(next_us, ..)| us <= next_us) => {
                assert!(gathering.time_is_up(turn));
                assert!(!gathering.time_is_up(turn));
                us
            }
            (_, None) => return turns,
            (_, Some((us, Happens::Burst, _))) => {
                due.pop_first();
                gathering.burst_begins(zero + Duration::from_micros(us), Duration::from_micros(BURST_US));
                continue;
            }
            (_, Some((us, Happens::Answer, id))) => {
                due.pop_first();
                gathering.answered();
                if sent < total {
                    sent += 1;
                    due.insert((us + 100, Happens::Command, id));
                }
                continue;
            }
            (_, Some((us, Happens::Command, id))) => {
                due.pop_first();
                waiting.push((us, id));
                let step = gathering.submitted(zero + Duration::from_micros(us), shards);
                if let TurnStep::Waits(turn) = step {
                    open = Some(turn);
                    continue;
                }
                assert_eq!(step == TurnStep::Begins, open.is_some(), "whoever waits is woken");
                us
            }
        };
        open = None;
        due.extend(waiting.iter().map(|(_, id)| (begins_us + COMMIT_US, Happens::Answer, *id)));
        turns.push(waiting.drain(..).map(|(us, _)| begins_us - us).collect());
    }
}

fn each(us: u64, count: u64) -> impl Iterator<Item = u64> {
    (0..count).map(move |number| number * us)
}

#[test]
fn a_single_shard_waits_the_whole_time_only_while_commands_come_fast() {
    let longest_wait = |shards, every_us| {
        turns_of_shards(shards, WAIT_US, each(every_us, 2_000), 0).into_iter().flatten().max().unwrap()
    };
    assert_eq!(longest_wait(8, 1_000), WAIT_US);
    assert_eq!(longest_wait(1, 1_000), WAIT_US / 4);
    assert_eq!(longest_wait(1, 200), WAIT_US);
}

#[test]
fn a_single_shard_does_not_wait_the_whole_time_after_a_short_burst() {
    let bursts = each(20_000, 100).flat_map(|us| each(100, 20).chain([8_000]).map(move |later| us + later));
    let waits = turns_of_shards(1, WAIT_US, bursts, 0).concat();
    assert_eq!(waits.into_iter().max(), Some(WAIT_US / 4));
}

#[test]
fn a_burst_of_requests_takes_one_turn() {
    // Those of three nodes, of which one is early.
    let of_burst = |us| {
        [19_500, 21_000, 25_000]
            .into_iter()
            .flat_map(move |node| each(50, 7).map(move |later| us + node + later))
    };
    let turns = |bursts| {
        turns_with_bursts(bursts, 1, WAIT_US, each(BURST_US, 100).flat_map(of_burst), 0).split_off(40)
    };
    assert!(turns(101).iter().all(|waits| waits.len() == 21 && waits[0] == 8_000), "{:?}", turns(101));
    assert!(turns(3).concat().iter().all(|us| *us <= WAIT_US / 4), "after the bursts");
}

#[test]
fn a_lone_command_between_two_bursts_does_not_wait() {
    let commands =
        each(BURST_US, 100).flat_map(|us| each(100, 20).chain([12_000]).map(move |later| us + later));
    let turns = turns_with_bursts(100, 1, WAIT_US, commands, 0);
    assert_eq!(turns.last().unwrap(), &[0]);
}

#[test]
fn nothing_waits_where_it_would_not_pay() {
    let after_a_rush = each(500, 1_000).chain([700_000]);
    assert_eq!(turns(WAIT_US, after_a_rush, 0).last().unwrap(), &[0]);
    for (what, turns) in [
        ("a quiet node", turns(WAIT_US, each(20_000, 500), 0)),
        ("one client that waits for each answer", turns(WAIT_US, [0], 500)),
        ("a short burst", turns(WAIT_US, each(10, 30), 0)),
        ("switched off", turns(0, each(500, 500), 0)),
    ] {
        assert!(turns.iter().all(|waits| waits == &[0]), "{what}");
    }
}

#[test]
fn a_steady_flow_is_gathered_for_the_whole_time() {
    let turns = turns(WAIT_US, each(1_000, 1_000), 0);
    assert!(turns[50..turns.len() - 1].iter().all(|waits| waits.len() == 10), "{turns:?}");
}

#[test]
fn clients_that_wait_for_their_answers_share_turns_and_wait_only_for_each_other() {
    let turns = turns(WAIT_US, each(150, 12), 1_200);
    assert!(turns[50..turns.len() - 1].iter().all(|waits| waits == &[0; 12]), "{turns:?}");
}

#[test]
fn a_rush_does_not_wait_for_the_time() {
    let turns = turns(WAIT_US, each(5, 3_000), 0);
    assert_eq!(turns.iter().map(Vec::len).max(), Some(COMMANDS_ENOUGH));
}

#[test]
fn a_node_stops_to_gather_when_commands_wait_alone() {
    let pairs = each(30_000, 300).flat_map(|us| [100_000 + us, 100_500 + us, 115_000 + us]);
    let in_vain = turns(WAIT_US, each(500, 200).chain(pairs), 0);
    let in_vain = in_vain.iter().filter(|waits| *waits == &[WAIT_US]).count();
    assert!(in_vain < 40, "{in_vain} of 900");
}

proptest! {
    #[test]
    fn every_command_gets_its_turn_in_time(
        gaps in prop::collection::vec(prop_oneof![9 => 0..3_000_u64, 1 => 0..30_000_u64], 1..400),
        more in 0..400_usize,
        bursts in 0..50_u64,
        shards in 1..3_u16,
    ) {
        let times = gaps.iter().scan(0, |us, gap| {
            *us += gap;
            Some(*us)
        });
        let waits = turns_with_bursts(bursts, shards, WAIT_US, times, gaps.len() + more).concat();
        prop_assert_eq!(waits.len(), gaps.len() + more);
        prop_assert!(waits.iter().all(|us| *us <= WAIT_US));
    }
}
