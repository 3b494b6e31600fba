//! Frames that go at once, frames that are gathered, and heads that replace other frames.

use std::convert::Infallible;
use std::sync::Arc;

use madang_model::id::{RoomId, SessionId, ShardId, UserId};

use super::backlog::Backlog;
use super::machine::{BatchEnd, HubMachine};
use super::machine_tests::to_all;
use super::mailbox::{DeliveryPace, Logged};
use super::options::HubOptions;
use super::sessions::SessionKey;
use super::write_pacing::{GATHER_TICKS, HEAD_TICKS, load_of};
use crate::session::feed_position::{FeedPos, Positions, SessionStart};
use crate::session::outbound::{Close, Outbound, frame};
use crate::session::shed::{Demand, ShedTable};

pub(super) const ROOM: RoomId = RoomId([1; 16]);

pub(super) struct Bench {
    pub(super) machine: HubMachine,
    pub(super) backlog: Arc<Backlog>,
}

impl Bench {
    fn new() -> Self {
        Self::with(HubOptions::default())
    }

    pub(super) fn with(options: HubOptions) -> Self {
        let backlog = Arc::new(Backlog::new(1 << 20));
        let machine = HubMachine::new(options, backlog.clone(), Positions::start(1), ShedTable::default());
        let mut bench = Self { machine, backlog };
        // From now on others wait for the thread.
        (0..4).for_each(|_| bench.machine.measured(load_of(100)));
        bench
    }

    pub(super) fn session(&mut self, number: u8) -> (SessionKey, Outbound) {
        let outbound = Outbound::new(1 << 20);
        let user = UserId::parse(&format!("user{number}")).unwrap();
        let key = self.machine.register(outbound.clone(), user, SessionId([number; 16])).unwrap();
        self.machine.join(key, ROOM, 0);
        (key, outbound)
    }

    fn event(&mut self, seq: u64, pace: DeliveryPace) {
        self.say(
            &if pace == DeliveryPace::Head { format!("head {seq}") } else { format!("{seq}") },
            Some(seq),
            pace,
        );
    }

    fn say(&mut self, text: &str, seq: Option<u64>, pace: DeliveryPace) {
        self.put(text, seq, pace);
        self.work();
    }

    /// Delivers a frame without running a batch.
    pub(super) fn put(&mut self, text: &str, seq: Option<u64>, pace: DeliveryPace) {
        let logged = seq.map(|seq| Logged { seq, at: FeedPos { shard: ShardId(0), pos: seq } });
        let frame = frame::text(text.as_bytes());
        assert!(self.backlog.try_add(frame.len()));
        self.machine.deliver(to_all(ROOM, logged, frame, pace));
    }

    pub(super) fn work(&mut self) {
        while self.machine.run_batch(64) == BatchEnd::More {}
    }

    pub(super) fn tick(&mut self, times: u64) {
        for _ in 0..times {
            self.machine.tick();
            self.work();
        }
    }

    pub(super) fn delivered_pos(&self) -> u64 {
        self.machine.delivered_positions().of(ShardId(0))
    }
}

/// The frames that were written since the last call. All are short, except merged ones; the lines of one
/// frame are separated by a slash.
pub(super) fn frames(outbound: &Outbound) -> Vec<String> {
    let mut written = Vec::new();
    outbound.write_batch(|slices| {
        written = slices.iter().flat_map(|slice| slice.to_vec()).collect();
        Ok::<_, Infallible>(written.len())
    });
    let mut frames = Vec::new();
    while !written.is_empty() {
        let (begin, bytes) = match written[1] {
            126 => (4, u16::from_be_bytes([written[2], written[3]])),
            short => (2, u16::from(short)),
        };
        let end = begin + usize::from(bytes);
        frames.push(String::from_utf8(written[begin..end].to_vec()).unwrap().replace('\n', "/"));
        written.drain(..end);
    }
    frames
}

#[test]
fn gathered_frames_go_with_the_tick_as_one() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    (1..=3).for_each(|seq| bench.event(seq, DeliveryPace::Gathered));
    assert!(bench.machine.has_held_rooms() && frames(&outbound).is_empty());
    bench.tick(GATHER_TICKS);
    assert_eq!(frames(&outbound), ["1/2/3"]);
    bench.event(4, DeliveryPace::Gathered);
    bench.tick(GATHER_TICKS);
    assert_eq!(frames(&outbound), ["4"]);
    assert!(!bench.machine.has_held_rooms() && bench.backlog.bytes() == 0);
}

#[test]
fn a_thread_that_nobody_waits_for_gathers_for_one_tick() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    (0..20).for_each(|_| bench.machine.measured(load_of(0)));
    bench.event(1, DeliveryPace::Gathered);
    assert_eq!(frames(&outbound), [""; 0]);
    bench.tick(1);
    assert_eq!(frames(&outbound), ["1"]);
}

#[test]
fn what_goes_at_once_takes_what_waits_along_in_order() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    bench.event(1, DeliveryPace::Gathered);
    bench.event(2, DeliveryPace::AtOnce);
    assert_eq!(frames(&outbound), ["1", "2"]);
    assert!(!bench.machine.has_held_rooms());
    bench.tick(GATHER_TICKS);
    assert_eq!((frames(&outbound), bench.backlog.bytes()), (vec![], 0));
}

#[test]
fn the_newest_head_stands_for_all_and_makes_way_for_an_event() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    bench.event(1, DeliveryPace::AtOnce);
    (2..=9).for_each(|seq| bench.event(seq, DeliveryPace::Head));
    bench.tick(HEAD_TICKS - 1);
    assert_eq!(frames(&outbound), ["1"]);
    bench.tick(1);
    assert_eq!(frames(&outbound), ["head 9"]);
    bench.event(10, DeliveryPace::Head);
    bench.event(11, DeliveryPace::Gathered);
    bench.tick(2 * HEAD_TICKS);
    assert_eq!(frames(&outbound), ["11"], "the hole shows by itself");
    assert!(!bench.machine.has_held_rooms() && bench.backlog.bytes() == 0);
}

#[test]
fn what_is_not_logged_passes_a_head_that_waits() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    bench.event(1, DeliveryPace::Head);
    bench.say("shed", None, DeliveryPace::AtOnce);
    assert_eq!(frames(&outbound), ["shed"]);
    assert!(bench.machine.has_held_rooms());
    bench.tick(HEAD_TICKS);
    assert_eq!(frames(&outbound), ["head 1"]);
}

#[test]
fn no_cursor_covers_what_waits_and_who_waits_for_one_waits_for_a_tick() {
    let mut bench = Bench::new();
    let _session = bench.session(1);
    for pace in [DeliveryPace::Gathered, DeliveryPace::Head] {
        let seq = bench.delivered_pos() + 1;
        bench.event(seq, pace);
        bench.machine.reached(FeedPos { shard: ShardId(0), pos: seq });
        bench.machine.sweep(crate::session::outbound::CoarseTime::now());
        bench.work();
        assert_eq!(bench.delivered_pos(), seq - 1, "{pace:?}");
        bench.tick(GATHER_TICKS);
        assert_eq!(bench.delivered_pos(), seq, "{pace:?}");
    }
}

#[test]
fn who_resumes_gets_of_a_gathered_frame_what_was_not_sent() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session(1);
    bench.machine.hold(key);
    (1..=4).for_each(|seq| bench.event(seq, DeliveryPace::Gathered));
    bench.tick(GATHER_TICKS);
    let mut resumed_at = Positions::start(1);
    resumed_at.advance(ShardId(0), 2);
    bench.machine.release(key, SessionStart::Resumed(resumed_at));
    assert_eq!(frames(&outbound), ["3", "4"]);
}

#[test]
fn who_leaves_gets_what_was_delivered_before() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session(1);
    let (_, other) = bench.session(2);
    bench.event(1, DeliveryPace::Gathered);
    bench.event(2, DeliveryPace::Gathered);
    bench.machine.forget(key, ROOM, 0);
    assert_eq!(frames(&outbound), ["1", "2"]);
    bench.tick(GATHER_TICKS);
    assert_eq!((frames(&outbound), frames(&other)), (vec![], vec!["1/2".to_owned()]));
}

#[test]
fn a_room_that_all_have_left_holds_nothing() {
    let mut bench = Bench::new();
    let (key, _) = bench.session(1);
    bench.event(1, DeliveryPace::Head);
    bench.machine.unregister(key);
    bench.tick(HEAD_TICKS);
    assert!(!bench.machine.has_held_rooms() && bench.backlog.bytes() == 0);
    let (_, outbound) = bench.session(2);
    bench.event(2, DeliveryPace::AtOnce);
    assert_eq!(frames(&outbound), ["2"]);
}

#[test]
fn what_is_delivered_is_counted_whatever_its_pace() {
    let mut bench = Bench::new();
    let _sessions: Vec<_> = (0..20).map(|number| bench.session(number)).collect();
    for (seq, pace) in [
        (1, DeliveryPace::AtOnce),
        (2, DeliveryPace::Gathered),
        (3, DeliveryPace::Head),
        (3, DeliveryPace::AtOnce),
    ] {
        bench.event(seq, pace);
    }
    bench.say("typing", None, DeliveryPace::AtOnce);
    let counted: Vec<_> = bench.machine.take_demands().collect();
    assert_eq!(counted, [(ROOM, Demand { deliveries: 60, listeners: 20 })]);
    assert!(!bench.machine.has_deliveries());
}

#[test]
fn more_than_one_run_takes_goes_with_one_tick() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    (1..=150).for_each(|seq| bench.event(seq, DeliveryPace::Gathered));
    bench.tick(GATHER_TICKS);
    assert_eq!(frames(&outbound).len(), 3);
    assert!(!bench.machine.has_held_rooms() && bench.backlog.bytes() == 0);
}

#[test]
fn no_cursor_covers_a_head_that_something_else_would_pass() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.session(1);
    bench.event(1, DeliveryPace::Head);
    bench.machine.reached(FeedPos { shard: ShardId(0), pos: 1 });
    bench.machine.sweep(crate::session::outbound::CoarseTime::now());
    bench.say("shed", None, DeliveryPace::AtOnce);
    assert_eq!((frames(&outbound), bench.delivered_pos()), (vec!["head 1".to_owned(), "shed".to_owned()], 1));
}

#[test]
fn a_room_gets_writes_at_a_rate_and_what_comes_meanwhile_goes_together() {
    let mut bench = Bench::with(HubOptions { room_writes_per_s: 200 * 12, ..HubOptions::default() });
    let outbounds: Vec<Outbound> = (0..36).map(|number| bench.session(number).1).collect();
    let count_receivers = |text: &str| {
        outbounds.iter().filter(|outbound| frames(outbound) == text.split(' ').collect::<Vec<_>>()).count()
    };
    bench.event(1, DeliveryPace::AtOnce);
    assert_eq!(count_receivers("1"), 36, "after a pause all hear at once");
    bench.event(2, DeliveryPace::AtOnce);
    bench.event(3, DeliveryPace::AtOnce);
    assert_eq!(count_receivers("2 3"), 0);
    for _ in 0..3 {
        bench.tick(1);
        assert_eq!(count_receivers("2 3"), 12);
    }
    bench.tick(3);
    assert!(!bench.machine.has_held_rooms(), "as after a pause");
    bench.event(4, DeliveryPace::AtOnce);
    assert_eq!(count_receivers("4"), 36);
    bench.tick(3);
    (5..=6).for_each(|seq| bench.event(seq, DeliveryPace::Gathered));
    bench.tick(GATHER_TICKS - 1);
    assert_eq!(count_receivers("5/6"), 0);
    bench.tick(1);
    assert_eq!(count_receivers("5/6"), 3, "a quarter of the writes");
    bench.event(7, DeliveryPace::Gathered);
    bench.tick(11);
    assert_eq!(count_receivers("5/6"), 33);
    bench.tick(GATHER_TICKS);
    assert_eq!((count_receivers("7"), bench.backlog.bytes()), (36, 0));
    bench.tick(1);
    assert!(!bench.machine.has_held_rooms());
}

#[test]
fn a_frame_joins_a_run_at_the_next_member_and_reaches_all_in_one_round() {
    let mut bench = Bench::with(HubOptions { room_writes_per_s: 200, ..HubOptions::default() });
    let outbounds: Vec<Outbound> = (0..4).map(|number| bench.session(number).1).collect();
    let received = || outbounds.iter().map(|outbound| frames(outbound).join(" ")).collect::<Vec<_>>();
    bench.event(1, DeliveryPace::AtOnce);
    assert_eq!(received(), ["1"; 4]);
    bench.event(2, DeliveryPace::AtOnce);
    bench.tick(2);
    bench.event(3, DeliveryPace::AtOnce);
    bench.tick(2);
    assert_eq!(received(), ["2", "2", "2 3", "2 3"]);
    assert!(bench.machine.is_through(ROOM, 2) && !bench.machine.is_through(ROOM, 3));
    bench.event(4, DeliveryPace::AtOnce);
    bench.tick(2);
    assert_eq!(received(), ["3 4", "3 4", "", ""]);
    assert!(bench.machine.is_through(ROOM, 3) && !bench.machine.is_through(ROOM, 4));
    bench.tick(2);
    assert_eq!(received(), ["", "", "4", "4"]);
    assert_eq!(bench.backlog.bytes(), 0);
}

#[test]
fn a_room_that_falls_behind_writes_on_and_a_mark_waits_only_for_what_is_on_its_way() {
    let mut bench = Bench::with(HubOptions { room_writes_per_s: 200, ..HubOptions::default() });
    let outbounds: Vec<Outbound> = (0..39).map(|number| bench.session(number).1).collect();
    bench.event(1, DeliveryPace::AtOnce);
    (2..=150).for_each(|seq| bench.event(seq, DeliveryPace::AtOnce));
    let reach = |bench: &mut Bench, pos| {
        bench.machine.reached(FeedPos { shard: ShardId(0), pos });
        bench.machine.sweep(crate::session::outbound::CoarseTime::now());
        bench.work();
    };
    reach(&mut bench, 150);
    bench.tick(1);
    assert_eq!((frames(&outbounds[38]).len(), bench.delivered_pos()), (65, 0), "a whole run with one tick");
    bench.tick(80);
    assert_eq!((frames(&outbounds[38]).len(), bench.delivered_pos()), (85, 150));
    bench.tick(39);
    assert!(!bench.machine.has_held_rooms() && bench.backlog.bytes() == 0);
    bench.event(151, DeliveryPace::AtOnce);
    assert!(bench.machine.has_held_rooms(), "its writes are used up");
    reach(&mut bench, 151);
    assert_eq!(bench.delivered_pos(), 151, "nothing of the room is on its way");
}

#[test]
fn who_leaves_and_who_comes_while_a_run_waits_for_a_tick() {
    let mut bench = Bench::with(HubOptions { room_writes_per_s: 200, ..HubOptions::default() });
    let sessions: Vec<_> = (0..3).map(|number| bench.session(number)).collect();
    bench.event(1, DeliveryPace::AtOnce);
    bench.event(2, DeliveryPace::AtOnce);
    bench.tick(1);
    bench.machine.forget(sessions[2].0, ROOM, 0);
    let (_, late) = bench.session(9);
    bench.tick(3);
    for (_, outbound) in &sessions {
        assert_eq!(frames(outbound), ["1", "2"]);
    }
    assert_eq!(frames(&late), ["2"], "in the room before the run was over");
    bench.event(3, DeliveryPace::AtOnce);
    bench.tick(3);
    assert_eq!((frames(&sessions[2].1), frames(&late)), (vec![], vec!["3".to_owned()]));
}

#[test]
fn the_first_event_of_a_room_that_had_not_begun_closes_the_session_instead_of_leaving_a_hole() {
    let mut bench = Bench::new();
    let ((unsure_key, unsure), (other_key, other)) = (bench.session(1), bench.session(2));
    bench.machine.set_not_begun(unsure_key, vec![RoomId([9; 16]), ROOM]);
    bench.machine.set_not_begun(other_key, vec![RoomId([9; 16])]);
    bench.say("not logged", None, DeliveryPace::Gathered);
    bench.tick(GATHER_TICKS);
    assert_eq!((frames(&unsure), unsure.closing()), (vec!["not logged".to_owned()], None));

    bench.event(73, DeliveryPace::Gathered);
    bench.tick(GATHER_TICKS);
    assert_eq!(unsure.closing(), Some(Close::INTERNAL));
    let goodbye = frame::close(Close::INTERNAL.code, Close::INTERNAL.reason);
    assert_eq!(unsure.waiting_bytes(), goodbye.len(), "nothing else is pushed");
    assert_eq!((frames(&other), other.closing()), (vec!["not logged".to_owned(), "73".to_owned()], None));
}
