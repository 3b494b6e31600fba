use std::convert::Infallible;
use std::sync::Arc;

use bytes::Bytes;
use madang_model::id::{RoomId, SessionId, ShardId, UserId};

use super::backlog::Backlog;
use super::delivery::OutgoingFrame;
use super::machine::{BatchEnd, HubMachine};
use super::mailbox::{Deliver, DeliveryPace, Logged, Receivers};
use super::options::HubOptions;
use super::sessions::SessionKey;
use crate::session::feed_position::{FeedPos, Positions, SessionStart};
use crate::session::outbound::{Close, CoarseTime, Outbound, frame};
use crate::session::shed::ShedTable;

pub(super) const ROOM: RoomId = RoomId([1; 16]);
pub(super) const OTHER: RoomId = RoomId([2; 16]);

pub(super) struct Bench {
    pub(super) machine: HubMachine,
    pub(super) backlog: Arc<Backlog>,
}

impl Bench {
    pub(super) fn new() -> Self {
        Self::with_backlog(1000)
    }

    fn with_backlog(backlog_bytes_max: usize) -> Self {
        let backlog = Arc::new(Backlog::new(backlog_bytes_max));
        let options = HubOptions {
            ping_ms: 1000,
            quiet_ms: 1000,
            idle_ms: 2500,
            backlog_bytes_max,
            notice_after_ms: 1,
            room_writes_per_s: 0,
        };
        Self {
            machine: HubMachine::new(options, backlog.clone(), Positions::start(1), ShedTable::default()),
            backlog,
        }
    }

    pub(super) fn session(&mut self, user: &str) -> (SessionKey, Outbound) {
        let outbound = Outbound::new(100);
        let id = session_id(self.machine.sessions());
        let key = self.machine.register(outbound.clone(), UserId::parse(user).unwrap(), id).unwrap();
        (key, outbound)
    }

    /// Adds `count` sessions to the room.
    fn crowd(&mut self, room: RoomId, count: usize) -> Vec<(SessionKey, Outbound)> {
        (0..count)
            .map(|n| {
                let session = self.session(&format!("user{n}"));
                self.machine.join(session.0, room, 0);
                session
            })
            .collect()
    }

    pub(super) fn deliver(&mut self, room: RoomId, seq: u64, text: &'static str) {
        assert!(self.backlog.try_add(text.len()));
        self.machine.deliver(to_all(
            room,
            logged(seq),
            Bytes::from_static(text.as_bytes()),
            DeliveryPace::AtOnce,
        ));
    }

    pub(super) fn settle(&mut self) {
        while self.machine.run_batch(64) == BatchEnd::More {}
        assert_eq!(self.backlog.bytes(), 0, "all that was delivered is accounted for");
    }
}

pub(super) fn to_all(room: RoomId, logged: Option<Logged>, frame: Bytes, pace: DeliveryPace) -> Deliver {
    Deliver { room, logged, frame, pace, to: Receivers::All }
}

/// An event of the only shard, which has only one busy room.
fn logged(seq: u64) -> Option<Logged> {
    Some(Logged { seq, at: at(seq) })
}

pub(super) fn at(pos: u64) -> FeedPos {
    FeedPos { shard: ShardId(0), pos }
}

pub(super) fn through(pos: u64) -> Positions {
    let mut positions = Positions::start(1);
    positions.advance(ShardId(0), pos);
    positions
}

/// The id of the `n`-th registered session.
fn session_id(n: usize) -> SessionId {
    SessionId((n as u128).to_be_bytes())
}

/// Everything that waits in a queue, as text.
pub(super) fn received(outbound: &Outbound) -> String {
    String::from_utf8(written(outbound)).unwrap()
}

/// Everything that waits in a queue, in one write.
fn written(outbound: &Outbound) -> Vec<u8> {
    let mut bytes = Vec::new();
    outbound.write_batch(|slices| {
        bytes = slices.iter().flat_map(|slice| slice.iter().copied()).collect();
        Ok::<_, Infallible>(bytes.len())
    });
    bytes
}

#[test]
fn a_frame_reaches_the_rooms_sessions_and_nobody_else() {
    let mut bench = Bench::new();
    let inside = bench.crowd(ROOM, 3);
    let outside = bench.session("other");
    bench.deliver(ROOM, 1, "a");
    bench.deliver(ROOM, 2, "b");
    bench.settle();
    assert!(inside.iter().all(|(_, outbound)| received(outbound) == "ab"));
    assert_eq!(received(&outside.1), "");
}

#[test]
fn repeats_are_dropped_and_what_is_not_logged_passes() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.crowd(ROOM, 1).remove(0);
    for seq in [5, 5, 4, 6] {
        bench.deliver(ROOM, seq, "x");
    }
    bench.backlog.try_add(1);
    bench.machine.deliver(to_all(ROOM, None, Bytes::from_static(b"t"), DeliveryPace::AtOnce));
    bench.deliver(OTHER, 1, "nobody");
    bench.settle();
    assert_eq!(received(&outbound), "xxt");
}

#[test]
fn a_small_room_does_not_wait_for_a_large_one() {
    let mut bench = Bench::new();
    let crowd = bench.crowd(ROOM, 1000);
    let (_, small) = bench.crowd(OTHER, 1).remove(0);
    bench.deliver(ROOM, 1, "a");
    bench.deliver(OTHER, 1, "b");
    assert_eq!(bench.machine.run_batch(64), BatchEnd::More);
    assert_eq!(bench.machine.run_batch(64), BatchEnd::More);
    assert_eq!(received(&small), "b");
    let served = crowd.iter().filter(|(_, outbound)| outbound.waiting_bytes() > 0).count();
    assert!((64..=128).contains(&served), "{served}");
    bench.settle();
    assert!(crowd.iter().all(|(_, outbound)| received(outbound) == "a"));
}

#[test]
fn who_leaves_in_the_middle_of_a_run_gets_what_was_delivered_before_and_nobody_is_passed_over() {
    let mut bench = Bench::new();
    let crowd = bench.crowd(ROOM, 10);
    bench.deliver(ROOM, 1, "a");
    assert_eq!(bench.machine.run_batch(4), BatchEnd::More);
    bench.deliver(ROOM, 2, "b");
    assert!(!bench.machine.forget(crowd[0].0, ROOM, 0), "served already");
    assert!(!bench.machine.forget(crowd[9].0, ROOM, 0), "not served yet");
    assert_eq!(bench.machine.unregister(crowd[5].0), []);
    let (late, late_outbound) = bench.session("late");
    assert!(!bench.machine.join(late, ROOM, 0));
    bench.deliver(ROOM, 3, "c");
    bench.settle();
    for (n, (_, outbound)) in crowd.iter().enumerate() {
        let expected = match n {
            0 | 9 => "ab",
            5 => "",
            _ => "abc",
        };
        assert_eq!(received(outbound), expected, "session {n}");
    }
    assert!(received(&late_outbound).ends_with('c'), "what comes after a join is received");
    bench.deliver(ROOM, 4, "d");
    bench.settle();
    assert_eq!(received(&crowd[1].1), "d");
    assert_eq!(received(&late_outbound), "d");
    assert_eq!(received(&crowd[9].1), "");
}

#[test]
fn first_and_last_of_a_room_are_reported() {
    let mut bench = Bench::new();
    let (a, _) = bench.session("minji");
    let (b, _) = bench.session("minji");
    assert!(bench.machine.join(a, ROOM, 0));
    assert!(!bench.machine.join(a, ROOM, 0), "a repeat");
    assert!(!bench.machine.join(b, ROOM, 0));
    assert!(!bench.machine.forget(a, ROOM, 0));
    assert!(!bench.machine.forget(a, ROOM, 0), "a repeat");
    assert!(bench.machine.join(a, OTHER, 0));
    assert_eq!(bench.machine.unregister(b), [ROOM]);
    assert_eq!(bench.machine.unregister(b), []);
}

#[test]
fn an_old_key_never_reaches_the_session_that_came_after() {
    let mut bench = Bench::new();
    let (old, _) = bench.session("old");
    bench.machine.unregister(old);
    let (_, outbound) = bench.session("new");
    assert!(!bench.machine.join(old, ROOM, 0));
    bench.deliver(ROOM, 1, "secret");
    bench.settle();
    assert_eq!(received(&outbound), "");
}

#[test]
fn a_room_emptied_in_the_middle_of_a_run_starts_anew() {
    let mut bench = Bench::new();
    let crowd = bench.crowd(ROOM, 3);
    bench.deliver(ROOM, 1, "a");
    assert_eq!(bench.machine.run_batch(1), BatchEnd::More);
    for (key, _) in &crowd {
        bench.machine.unregister(*key);
    }
    let (key, outbound) = bench.session("next");
    assert!(bench.machine.join(key, ROOM, 0));
    bench.settle();
    received(&outbound);
    bench.deliver(ROOM, 2, "b");
    bench.settle();
    assert_eq!(received(&outbound), "b");
}

#[test]
fn a_slow_reader_is_closed_and_the_others_receive_on() {
    let mut bench = Bench::new();
    let crowd = bench.crowd(ROOM, 2);
    let mut fast = String::new();
    for seq in 1..=60 {
        bench.deliver(ROOM, seq, "abc");
        bench.settle();
        fast.push_str(&received(&crowd[1].1));
    }
    assert_eq!(crowd[0].1.closing(), Some(Close::SLOW_READER));
    assert_eq!(fast, "abc".repeat(60));
}

#[test]
fn a_burst_of_large_messages_to_a_client_that_reads_does_not_close_it() {
    const MESSAGE: &[u8] = &[b'x'; 16 << 10];
    let mut bench = Bench::with_backlog(16 << 20);
    let outbound = Outbound::new(512 << 10);
    let key = bench.machine.register(outbound.clone(), UserId::parse("minji").unwrap(), session_id(0));
    for room in 0..8 {
        bench.machine.join(key.unwrap(), RoomId([room; 16]), 0);
    }
    for seq in 1..=64 {
        for room in 0..8 {
            assert!(bench.backlog.try_add(MESSAGE.len()));
            bench.machine.deliver(to_all(
                RoomId([room; 16]),
                logged(seq),
                Bytes::from_static(MESSAGE),
                DeliveryPace::AtOnce,
            ));
        }
    }
    let mut bytes = 0;
    loop {
        let batch_end = bench.machine.run_batch(64);
        // Between batches the driver writes what the socket takes.
        while outbound.waiting_bytes() > 0 && outbound.is_open() {
            bytes += written(&outbound).len();
        }
        assert_eq!(outbound.closing(), None);
        if batch_end == BatchEnd::Idle {
            break;
        }
    }
    assert_eq!(bytes, 8 * 64 * MESSAGE.len());
    assert_eq!(bench.backlog.bytes(), 0);
}

#[test]
fn the_sweep_pings_the_silent_once_and_closes_the_dead() {
    let mut bench = Bench::new();
    let (_, quiet) = bench.session("quiet");
    let (_, busy) = bench.session("busy");
    let (_, dead) = bench.session("dead");
    let later = CoarseTime::now().plus_ms(1500);
    busy.mark_alive(later);
    bench.machine.sweep(later);
    bench.settle();
    assert_eq!(written(&quiet), frame::PING);
    assert_eq!(written(&busy), frame::PING, "it was sent nothing either");
    bench.machine.sweep(later.plus_ms(100));
    bench.settle();
    assert_eq!(quiet.waiting_bytes(), 0, "no second ping while the first is unanswered");
    let answered = later.plus_ms(200);
    quiet.mark_alive(answered);
    busy.mark_alive(answered);
    bench.machine.sweep(answered.plus_ms(1000));
    bench.settle();
    assert_eq!(dead.closing(), Some(Close::IDLE));
    assert_eq!(written(&quiet), frame::PING, "an answered ping is followed by the next");
    assert_eq!((quiet.closing(), busy.closing()), (None, None));
}

#[test]
fn a_client_that_only_listens_in_a_busy_room_is_pinged_too() {
    let mut bench = Bench::new();
    let (_, listener) = bench.crowd(ROOM, 1).remove(0);
    let start = CoarseTime::now();
    for (seq, after_ms) in (1..).zip((0..=4000).step_by(100)) {
        let now = start.plus_ms(after_ms);
        bench.deliver(ROOM, seq, "x");
        bench.machine.sweep(now);
        bench.settle();
        // It reads everything at once and answers pings, but sends nothing else.
        if written(&listener).ends_with(&frame::PING) {
            listener.mark_alive(now);
        }
    }
    assert_eq!(listener.closing(), None);
}

#[test]
fn all_of_a_users_sessions_are_reached() {
    let mut bench = Bench::new();
    let (phone, phone_out) = bench.session("minji");
    let (laptop, laptop_out) = bench.session("minji");
    let (joon, joon_out) = bench.session("joon");
    let minji = UserId::parse("minji").unwrap();
    bench.machine.deliver_user(&minji, &OutgoingFrame::one(None, Bytes::from_static(b"m")), &[]);
    bench.settle();
    assert_eq!(
        (received(&phone_out), received(&laptop_out), received(&joon_out)),
        ("m".into(), "m".into(), "".into())
    );
    bench.machine.join(phone, ROOM, 0);
    bench.machine.join(joon, ROOM, 0);
    bench.machine.join(laptop, ROOM, 0);
    bench.deliver(ROOM, 1, "r");
    bench.settle();
    for outbound in [&phone_out, &laptop_out] {
        assert_eq!(received(outbound), "r", "once each");
    }
    assert_eq!(received(&joon_out), "r");
    bench.machine.close_session(session_id(1), Close::REVOKED);
    bench.settle();
    assert_eq!(laptop_out.closing(), Some(Close::REVOKED));
    assert_eq!((phone_out.closing(), joon_out.closing()), (None, None));
}

/// Pushes the next cursor to all sessions that need it, and returns its position.
pub(super) fn cursor_round(bench: &mut Bench) -> Option<u64> {
    bench.machine.sweep(CoarseTime::now());
    bench.settle();
    let positions = bench.machine.next_cursor()?;
    let pos = positions.of(ShardId(0));
    bench.machine.push_cursor(positions, |_| Bytes::from_static(b"#"));
    bench.settle();
    Some(pos)
}

#[test]
fn what_is_on_its_way_through_busy_rooms_is_not_sent_yet() {
    let mut bench = Bench::new();
    let crowd = bench.crowd(ROOM, 200);
    let (_, other) = bench.crowd(OTHER, 1).remove(0);
    bench.deliver(ROOM, 1, "a");
    bench.machine.reached(at(1));
    bench.machine.sweep(CoarseTime::now());
    assert_eq!(bench.machine.run_batch(64), BatchEnd::More);
    assert_eq!(*bench.machine.delivered_positions(), through(0));
    // Frames behind the mark keep the room busy, but do not delay the cursor.
    bench.deliver(ROOM, 2, "b");
    bench.machine.reached(at(2));
    while *bench.machine.delivered_positions() == through(0) {
        assert!(crowd.iter().any(|(_, outbound)| outbound.waiting_bytes() == 0), "all have it by now");
        assert_eq!(bench.machine.run_batch(16), BatchEnd::More);
    }
    assert!(crowd.iter().all(|(_, outbound)| outbound.waiting_bytes() >= 1));
    assert_eq!(*bench.machine.delivered_positions(), through(1));
    bench.settle();
    bench.machine.sweep(CoarseTime::now());
    assert_eq!(*bench.machine.delivered_positions(), through(2));
    assert_eq!(other.waiting_bytes(), 0);
}

#[test]
fn a_cursor_goes_to_those_who_were_given_what_it_covers() {
    let mut bench = Bench::new();
    let (_, inside) = bench.crowd(ROOM, 1).remove(0);
    let (_, outside) = bench.session("other");
    bench.deliver(ROOM, 1, "a");
    bench.machine.reached(at(1));
    bench.deliver(ROOM, 2, "b");
    assert_eq!(cursor_round(&mut bench), Some(1));
    assert_eq!((received(&inside), received(&outside)), ("ab#".into(), String::new()));
    assert_eq!(cursor_round(&mut bench), None);
    bench.machine.reached(at(2));
    assert_eq!(cursor_round(&mut bench), Some(2), "it is still owed for the second");
    assert_eq!(received(&inside), "#");
    bench.machine.reached(at(9));
    assert_eq!(cursor_round(&mut bench), Some(9));
    assert_eq!(received(&inside), "", "it was given nothing since");
}

#[test]
fn what_is_pushed_to_a_session_that_resumes_waits_and_what_it_was_sent_meanwhile_is_dropped() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("minji");
    bench.machine.hold(key);
    bench.machine.join(key, ROOM, 0);
    for (seq, text) in [(1, "a"), (2, "b"), (3, "c")] {
        bench.deliver(ROOM, seq, text);
    }
    bench.settle();
    let minji = UserId::parse("minji").unwrap();
    bench.machine.deliver_user(&minji, &OutgoingFrame::one(None, Bytes::from_static(b"m")), &[]);
    bench.machine.reached(at(3));
    assert_eq!(cursor_round(&mut bench), Some(3));
    assert_eq!(received(&outbound), "", "no cursor either: it was not sent what it missed");
    bench.machine.release(key, SessionStart::Resumed(through(2)));
    assert_eq!(received(&outbound), "cm");
    bench.deliver(ROOM, 4, "d");
    bench.settle();
    assert_eq!(received(&outbound), "d");
}

#[test]
fn what_it_was_sent_is_dropped_also_when_it_comes_after_the_release() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("minji");
    bench.machine.hold(key);
    bench.machine.join(key, ROOM, 0);
    bench.machine.release(key, SessionStart::Resumed(through(2)));
    for (seq, text) in [(1, "a"), (2, "b"), (3, "c")] {
        bench.deliver(ROOM, seq, text);
        bench.machine.reached(at(seq));
        bench.settle();
        bench.machine.sweep(CoarseTime::now());
        bench.settle();
    }
    assert_eq!(received(&outbound), "c");
}

#[test]
fn a_session_that_has_its_fill_while_it_resumes_is_closed() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("minji");
    bench.machine.hold(key);
    bench.machine.join(key, ROOM, 0);
    for seq in 1..=60 {
        bench.deliver(ROOM, seq, "abc");
        bench.settle();
    }
    assert_eq!(outbound.closing(), Some(Close::SLOW_READER));
    bench.machine.release(key, SessionStart::Anew(through(0)));
}

/// The number of pieces in a queue, and their text.
fn pieces(outbound: &Outbound) -> (usize, String) {
    let mut count = 0;
    let _ = outbound.write_batch(|slices| {
        count = slices.len();
        Err::<usize, _>(())
    });
    (count, received(outbound))
}

#[test]
fn frames_that_wait_together_go_in_one_piece_but_to_those_who_were_sent_some_of_them() {
    let mut bench = Bench::new();
    let (_, outbound) = bench.crowd(ROOM, 1).remove(0);
    let (key, resumed) = bench.session("minji");
    bench.machine.hold(key);
    bench.machine.join(key, ROOM, 0);
    bench.machine.release(key, SessionStart::Resumed(through(1)));
    ["a", "b", "c"].into_iter().zip(1..).for_each(|(text, seq)| bench.deliver(ROOM, seq, text));
    bench.settle();
    assert_eq!(pieces(&outbound), (1, "abc".to_owned()));
    assert_eq!(pieces(&resumed), (2, "bc".to_owned()));
}
