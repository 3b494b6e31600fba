//! The counted time by script and as a property: nodes with any clocks, stops and agreements.

use proptest::prelude::*;

use super::counted::{ClockMoment, ClockVotes, SLACK_MS, Timekeeper};
use crate::peers::clocks::{ClocksBefore, CountedTime, RetentionPause};

/// Some time in 2026.
const BEGIN: u64 = 1_797_000_000_000;
const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;
const DAYS: i64 = DAY as i64;
const ALL: ClockVotes = ClockVotes { agreeing: 3, voters: 3 };

struct Machine {
    keeper: Timekeeper,
    disk: Option<CountedTime>,
    started_ms: u64,
}

/// Nodes whose clocks are all wrong by the same.
struct World {
    real_ms: u64,
    ahead_ms: i64,
    votes: ClockVotes,
    nodes: Vec<Machine>,
}

impl World {
    fn formed(nodes: usize, ahead_ms: i64) -> Self {
        let first = CountedTime::beginning(BEGIN.saturating_add_signed(ahead_ms));
        let node = |index| {
            let keeper = Timekeeper::new((index == 0).then(|| first.clone()));
            Machine { keeper, disk: None, started_ms: BEGIN }
        };
        let mut world = Self { real_ms: BEGIN, ahead_ms, votes: ALL, nodes: (0..nodes).map(node).collect() };
        world.pass(0);
        world
    }

    fn at<T>(&mut self, node: usize, work: impl FnOnce(&mut Timekeeper, ClockMoment) -> T) -> T {
        let Machine { keeper, disk, started_ms } = &mut self.nodes[node];
        let clock_ms = self.real_ms.saturating_add_signed(self.ahead_ms);
        let answer = work(keeper, ClockMoment { steady_ms: self.real_ms - *started_ms, clock_ms });
        if let Some(counted) = keeper.take_unstored() {
            *disk = Some(counted.clone());
        }
        answer
    }

    /// Lets time pass. Then the nodes compare until all know the same.
    fn pass(&mut self, for_ms: u64) {
        self.real_ms += for_ms;
        for node in (0..self.nodes.len()).chain(0..self.nodes.len()) {
            let heard = self.nodes.iter().enumerate().filter(|(other, _)| *other != node);
            let (heard, votes) = (heard.filter_map(|(_, other)| other.keeper.told()).collect(), self.votes);
            self.at(node, |keeper, at| keeper.on_comparison(at, votes, heard));
        }
    }

    /// Answers the time that the row gets.
    fn write(&mut self) -> u64 {
        self.at(0, |keeper, at| {
            keeper.on_reading(at);
            at.clock_ms
        })
    }

    fn restart(&mut self, node: usize) {
        let Machine { keeper, disk, started_ms } = &mut self.nodes[node];
        (*keeper, *started_ms) = (Timekeeper::new(disk.clone()), self.real_ms);
    }

    fn stop_all(&mut self, for_ms: u64) {
        self.real_ms += for_ms;
        (0..self.nodes.len()).for_each(|node| self.restart(node));
        self.pass(0);
    }

    fn agree(&mut self, before: ClocksBefore) {
        self.at(0, |keeper, at| keeper.agree(at, before));
        self.pass(0);
    }

    /// On the last node, which knows most things only from the first.
    fn pause(&mut self) -> Option<RetentionPause> {
        self.at(self.nodes.len() - 1, |keeper, at| keeper.pause(at))
    }

    fn age(&mut self, at_ms: u64) -> u64 {
        self.at(self.nodes.len() - 1, |keeper, at| keeper.sure(at).age_ms(at_ms))
    }
}

fn jumped(days: i64) -> Option<RetentionPause> {
    Some(RetentionPause::ClocksJumped { ahead_ms: days * DAYS })
}

#[test]
fn clocks_that_are_ahead_make_nothing_older_and_the_pause_ends_with_them() {
    let mut world = World::formed(1, 0);
    let row = world.write();
    world.ahead_ms = 400 * DAYS;
    assert_eq!((world.pause(), world.age(row)), (jumped(400), 0), "before any comparison");
    world.pass(30 * DAY);
    world.stop_all(0);
    assert_eq!((world.pause(), world.age(row)), (jumped(400), 30 * DAY));
    assert_eq!(world.at(0, |keeper, at| keeper.for_retention(at)), None);
    world.ahead_ms = 0;
    assert_eq!((world.pause(), world.age(row)), (None, 30 * DAY));
}

#[test]
fn what_is_written_while_the_clocks_are_behind_is_as_old_as_it_is() {
    let mut world = World::formed(3, 0);
    world.ahead_ms = -400 * DAYS;
    let row = world.write();
    assert_eq!(world.pause(), jumped(-400));
    world.ahead_ms = 0;
    world.stop_all(0);
    world.pass(365 * DAY);
    assert_eq!((world.pause(), world.age(row)), (None, 365 * DAY));
    assert_eq!(world.age(row - DAY), 766 * DAY, "others of that year are as old as they say");
}

#[test]
fn clocks_that_were_behind_from_the_first_day_make_nothing_older() {
    for (is_stopped, before) in [(false, ClocksBefore::Right), (true, ClocksBefore::Behind)] {
        let mut world = World::formed(3, -400 * DAYS);
        let row = world.write();
        world.pass(2 * DAY);
        world.ahead_ms = 0;
        if !is_stopped {
            world.pass(0);
        }
        world.stop_all(0);
        assert_eq!(world.pause(), jumped(400));
        world.agree(before);
        assert_eq!((world.pause(), world.age(row)), (None, 2 * DAY));
    }
}

#[test]
fn after_a_week_off_one_agreement_is_enough_and_after_a_night_none_is_needed() {
    let mut world = World::formed(3, 0);
    let row = world.write();
    world.stop_all(7 * DAY);
    assert_eq!((world.pause(), world.age(row)), (jumped(7), 0));
    world.agree(ClocksBefore::Right);
    assert_eq!((world.pause(), world.age(row)), (None, 7 * DAY));
    world.stop_all(10 * HOUR);
    world.pass(10 * HOUR);
    assert_eq!((world.pause(), world.age(row)), (None, 7 * DAY + 20 * HOUR));
}

#[test]
fn a_node_that_was_off_takes_the_count_of_the_others() {
    let mut world = World::formed(3, 0);
    let off = world.nodes.pop().unwrap();
    world.pass(7 * DAY);
    world.nodes.push(off);
    world.restart(2);
    world.pass(0);
    assert_eq!((world.pause(), world.age(BEGIN)), (None, 7 * DAY));
}

#[test]
fn an_agreement_takes_back_a_count_that_began_ahead() {
    let mut world = World::formed(3, 400 * DAYS);
    world.ahead_ms = 0;
    let row = world.write();
    world.agree(ClocksBefore::Right);
    world.pass(DAY);
    assert_eq!((world.pause(), world.age(row)), (None, DAY));
    world.ahead_ms = 399 * DAYS;
    assert_eq!(world.pause(), jumped(399));
}

#[test]
fn without_most_clocks_retention_pauses_and_no_agreement_counts() {
    let mut world = World::formed(3, 0);
    for (agreeing, voters) in [(1, 3), (1, 2), (2, 4)] {
        (world.votes, world.ahead_ms) = (ClockVotes { agreeing, voters }, 400 * DAYS);
        world.pass(0);
        world.agree(ClocksBefore::Right);
        assert_eq!(world.pause(), Some(RetentionPause::ClocksDiffer { agreeing, voters }));
        assert_eq!(world.age(BEGIN), 0);
    }
}

#[test]
fn many_wrong_times_take_little_room_and_none_is_forgotten() {
    let mut world = World::formed(1, 0);
    let rows: Vec<u64> = (1..200)
        .map(|days| {
            world.ahead_ms = -days * DAYS;
            world.write()
        })
        .collect();
    world.ahead_ms = 0;
    assert!(world.nodes[0].disk.as_ref().unwrap().early.len() <= 32);
    assert!(rows.into_iter().all(|row| world.age(row) == 0));
}

#[derive(Debug, Clone)]
enum Happening {
    Pass(u64),
    SetClocks(i64),
    Votes(usize),
    Write,
    Restart(usize),
    StopAll(u64),
    /// The clocks are set right, and the operator says so.
    Agree,
}

fn offset() -> impl Strategy<Value = i64> {
    prop_oneof![Just(0), -30..30_i64, -12_000..12_000_i64].prop_map(|hours| hours * HOUR as i64)
}

fn happening() -> impl Strategy<Value = Happening> {
    let length = || prop_oneof![0..10_000_u64, 0..2 * DAY, 0..500 * DAY];
    prop_oneof![
        3 => length().prop_map(Happening::Pass),
        3 => offset().prop_map(Happening::SetClocks),
        1 => (1..=3_usize).prop_map(Happening::Votes),
        3 => Just(Happening::Write),
        1 => (0..3_usize).prop_map(Happening::Restart),
        1 => length().prop_map(Happening::StopAll),
        1 => Just(Happening::Agree),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 2_000,
        rng_seed: proptest::test_runner::RngSeed::Fixed(31),
        ..ProptestConfig::default()
    })]

    #[test]
    fn whatever_the_clocks_show_nothing_counts_as_more_than_twice_as_old_as_it_is(
        (nodes, first) in (1..=3_usize, offset()),
        happenings in prop::collection::vec(happening(), 1..40),
    ) {
        let mut world = World::formed(nodes, first);
        let mut rows: Vec<(u64, u64)> = Vec::new();
        // Whether a node has restarted since a row got too early a time: then only the operator knows.
        let mut before = ClocksBefore::Right;
        for happening in happenings {
            let is_restart = matches!(happening, Happening::Restart(_) | Happening::StopAll(_));
            if is_restart && rows.iter().any(|(at_ms, real_ms)| at_ms < real_ms) {
                before = ClocksBefore::Behind;
            }
            match happening {
                Happening::Pass(for_ms) => world.pass(for_ms),
                Happening::SetClocks(ahead_ms) => world.ahead_ms = ahead_ms,
                Happening::Votes(agreeing) => world.votes.agreeing = agreeing,
                Happening::Write => rows.push((world.write(), world.real_ms)),
                Happening::Restart(node) => world.restart(node % nodes),
                Happening::StopAll(for_ms) => world.stop_all(for_ms),
                Happening::Agree => {
                    (world.ahead_ms, world.votes) = (0, ALL);
                    world.pass(0);
                    world.agree(before);
                    prop_assert_eq!(world.pause(), None);
                }
            }
            world.pass(0);
            for (at_ms, real_ms) in &rows {
                let (counted, real) = (world.age(*at_ms), world.real_ms - real_ms);
                prop_assert!(counted <= 2 * real + SLACK_MS, "{counted} ms instead of {real}");
            }
        }
    }
}
