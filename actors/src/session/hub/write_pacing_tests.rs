//! At any write rate, and with members who come and go in the middle of a run, each listener gets all events
//! once and in order, and no cursor covers an event that a listener lacks.

use madang_model::id::ShardId;
use proptest::prelude::*;

use super::delivery_pace_tests::{Bench, ROOM, frames};
use super::mailbox::DeliveryPace;
use super::options::HubOptions;
use super::sessions::SessionKey;
use super::write_pacing::load_of;
use crate::session::feed_position::FeedPos;
use crate::session::outbound::{CoarseTime, Outbound};

const SHARD: ShardId = ShardId(0);
/// Ticks in which all waiting frames are sent: a few runs of a second each at most.
const LONG: u64 = 2_000;

#[derive(Debug, Clone)]
enum Step {
    Say(DeliveryPace),
    Tick,
    /// The thread was busy for so many percent of its time.
    Load(u64),
    /// The hub's thread has a batch of this many writes.
    Batch(u32),
    Come,
    Go(prop::sample::Index),
    /// A mark is set behind the waiting frames.
    Mark,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        4 => Just(Step::Say(DeliveryPace::AtOnce)),
        4 => Just(Step::Say(DeliveryPace::Gathered)),
        6 => Just(Step::Tick),
        1 => (0..=100_u64).prop_map(Step::Load),
        4 => (1..4_u32).prop_map(Step::Batch),
        2 => Just(Step::Come),
        1 => any::<prop::sample::Index>().prop_map(Step::Go),
        2 => Just(Step::Mark),
    ];
    prop::collection::vec(step, 0..150)
}

/// A session that is in the room, or was.
struct Listener {
    key: SessionKey,
    outbound: Outbound,
    /// The last event before the session entered, and before it left.
    came: u64,
    went: Option<u64>,
    received: Vec<u64>,
}

struct World {
    bench: Bench,
    listeners: Vec<Listener>,
    last: u64,
}

impl World {
    fn come(&mut self) {
        // Session ids are numbers of one byte.
        let Ok(number) = u8::try_from(self.listeners.len()) else { return };
        let (key, outbound) = self.bench.session(number);
        self.listeners.push(Listener { key, outbound, came: self.last, went: None, received: Vec::new() });
    }

    fn go(&mut self, which: usize) {
        if let Some(listener) = self.listeners.get_mut(which) {
            self.bench.machine.forget(listener.key, ROOM, 0);
            listener.went.get_or_insert(self.last);
        }
    }

    fn mark(&mut self) {
        self.bench.machine.reached(FeedPos { shard: SHARD, pos: self.last });
        self.bench.machine.sweep(CoarseTime::now());
    }

    /// Checks that each listener gets one event after the other, and has everything that a cursor would
    /// cover.
    fn check(&mut self) {
        let delivered = self.bench.delivered_pos();
        for listener in &mut self.listeners {
            for frame in frames(&listener.outbound) {
                listener.received.extend(frame.split('/').map(|seq| seq.parse::<u64>().unwrap()));
            }
            let received = &listener.received;
            assert!(received.is_sorted_by(|one, next| one < next), "{received:?}");
            // A new listener may get some earlier events that were still being delivered.
            let new = received.iter().copied().filter(|seq| *seq > listener.came);
            assert!(
                new.zip(listener.came + 1..).all(|(seq, due)| seq == due),
                "{received:?} behind {}",
                listener.came
            );
            let covered = delivered.min(listener.went.unwrap_or(u64::MAX));
            let through = received.last().copied().unwrap_or(0).max(listener.came);
            assert!(
                through >= covered,
                "a cursor of {delivered} for somebody who came at {}: {received:?}",
                listener.came
            );
        }
    }
}

proptest! {
    #[test]
    fn everybody_receives_everything_once_in_order(
        steps in steps(),
        room_writes_per_s in prop_oneof![Just(0), Just(200), Just(800), Just(2_400)],
        crowd in 0..12_u8,
    ) {
        let bench = Bench::with(HubOptions { room_writes_per_s, ..HubOptions::default() });
        let mut world = World { bench, listeners: Vec::new(), last: 0 };
        (0..crowd).for_each(|_| world.come());
        for step in steps {
            match step {
                Step::Say(pace) => {
                    world.last += 1;
                    world.bench.put(&world.last.to_string(), Some(world.last), pace);
                }
                Step::Tick => world.bench.machine.tick(),
                Step::Load(percent) => world.bench.machine.measured(load_of(percent)),
                Step::Batch(writes) => drop(world.bench.machine.run_batch(writes)),
                Step::Come => world.come(),
                Step::Go(which) if !world.listeners.is_empty() => {
                    let which = which.index(world.listeners.len());
                    world.go(which);
                }
                Step::Go(_) => {}
                Step::Mark => world.mark(),
            }
            world.check();
        }
        world.bench.work();
        world.mark();
        world.bench.tick(LONG);
        world.mark();
        world.bench.tick(LONG);
        world.check();
        prop_assert!(!world.bench.machine.has_held_rooms(), "all has gone, and nobody waits for a tick");
        prop_assert_eq!((world.bench.backlog.bytes(), world.bench.delivered_pos()), (0, world.last));
        for listener in &world.listeners {
            let through = listener.went.unwrap_or(world.last);
            let due = listener.came + 1..=through;
            prop_assert!(due.clone().all(|seq| listener.received.contains(&seq)), "{due:?} of {:?}", listener.received);
        }
    }
}
