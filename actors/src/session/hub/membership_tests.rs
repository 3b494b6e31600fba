//! Sessions enter and leave rooms, in whichever order the hub learns of it. In these tests an event's seq is its position.

use bytes::Bytes;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::slots::SlotMap;
use tokio::time::Instant;

use super::delivery::OutgoingFrame;
use super::machine_tests::{Bench, OTHER, ROOM, at, cursor_round, received, through};
use super::mailbox::{InitialPushes, RoomListEntry, RoomSeat};
use crate::session::feed_position::{Positions, SessionStart};
use crate::session::lease::{SESSION_LEASE, SessionLeases};
use crate::session::outbound::Close;
use crate::tests::fake_cluster::user;

fn jun() -> UserId {
    user("jun")
}

/// The user's list says that jun entered the room by `seq`. Returns whether a session waits.
fn enters(bench: &mut Bench, seq: u64) -> bool {
    let entry = RoomListEntry { room: ROOM, seat: RoomSeat::In, seq, pos: seq };
    !bench.machine.set_rooms(&jun(), &[entry]).changed.is_empty()
}

fn begin_room(bench: &mut Bench, seq: u64, text: &'static str, through: u64) {
    let pushes = InitialPushes { frames: vec![(at(through), Bytes::from(text))], through: at(through) };
    bench.machine.begin_room(&jun(), ROOM, seq, Some(&pushes));
}

fn say(bench: &mut Bench, events: &[(u64, &'static str)]) {
    events.iter().for_each(|(seq, text)| bench.deliver(ROOM, *seq, text));
    bench.settle();
}

#[test]
fn a_room_that_was_entered_comes_with_all_that_was_said_since_once_and_in_order() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    assert!(enters(&mut bench, 2));
    assert!(enters(&mut bench, 2), "it still waits");
    say(&mut bench, &[(1, "early"), (4, "d"), (5, "e")]);
    assert_eq!((received(&outbound), bench.machine.receives_room(key, ROOM)), (String::new(), false));
    begin_room(&mut bench, 2, "+cd", 4);
    begin_room(&mut bench, 2, "again", 4);
    assert!(!enters(&mut bench, 2) && bench.machine.receives_room(key, ROOM));
    say(&mut bench, &[(6, "f")]);
    assert_eq!(received(&outbound), "+cdef");
}

#[test]
fn nothing_is_pushed_behind_the_event_by_which_a_user_left() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    bench.machine.join(key, ROOM, 2);
    bench.deliver(ROOM, 3, "kicked");
    assert_eq!(bench.machine.leave_user(&jun(), ROOM, 3).lost, [ROOM]);
    assert!(enters(&mut bench, 2), "the list is late");
    say(&mut bench, &[(4, "secret")]);
    assert_eq!(bench.machine.begin_room(&jun(), ROOM, 2, None).lost, [ROOM]);
    assert_eq!(received(&outbound), "kicked");
}

#[test]
fn a_feed_that_lags_behind_the_list_pushes_nothing_from_before_the_entering() {
    let mut bench = Bench::new();
    let ((back, of_back), (stays, of_stays)) = (bench.session("jun"), bench.session("minji"));
    bench.machine.join(back, ROOM, 5);
    bench.machine.join(stays, ROOM, 1);
    say(&mut bench, &[(2, "b")]);
    say(&mut bench, &[(3, "c"), (4, "d"), (5, "+"), (6, "f")]);
    say(&mut bench, &[(7, "g")]);
    assert_eq!([received(&of_back), received(&of_stays)], ["+fg", "bcd+fg"]);

    let (late, of_late) = bench.session("jun");
    bench.machine.join(late, ROOM, 9);
    [(8, "h"), (9, "+"), (10, "-")].into_iter().for_each(|(seq, text)| bench.deliver(ROOM, seq, text));
    bench.machine.leave_user(&jun(), ROOM, 10);
    assert_eq!(received(&of_late), "+-");
}

#[test]
fn a_late_leaving_does_not_end_a_later_stay() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    bench.machine.join(key, ROOM, 2);
    assert!(enters(&mut bench, 5));
    begin_room(&mut bench, 5, "+", 5);
    say(&mut bench, &[(3, "left"), (4, "away")]);
    bench.machine.leave_user(&jun(), ROOM, 3);
    bench.machine.set_rooms(&jun(), &[RoomListEntry { room: ROOM, seat: RoomSeat::Out, seq: 3, pos: 3 }]);
    say(&mut bench, &[(5, "joined"), (6, "f")]);
    assert_eq!(received(&outbound), "+f");
}

#[test]
fn a_session_that_has_received_a_part_of_a_stay_that_it_was_not_notified_of_resumes() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    bench.machine.join(key, ROOM, 2);
    say(&mut bench, &[(7, "g")]);
    assert!(!enters(&mut bench, 5));
    assert_eq!(outbound.closing(), Some(Close::INTERNAL));
}

#[test]
fn a_resume_covers_nothing_of_a_room_that_was_not_in_its_list() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    bench.machine.hold(key);
    bench.machine.list_read(key, 1);
    assert!(enters(&mut bench, 2));
    begin_room(&mut bench, 2, "+c", 3);
    say(&mut bench, &[(4, "d")]);
    bench.machine.release(key, SessionStart::Resumed(through(6)));
    bench.machine.reached(at(4));
    cursor_round(&mut bench);
    say(&mut bench, &[(5, "e")]);
    assert_eq!(received(&outbound), "+cd#e");
}

#[test]
fn what_is_in_the_list_of_a_session_that_opens_is_left_to_it() {
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("jun");
    bench.machine.hold(key);
    assert!(!enters(&mut bench, 2), "it has not read its list yet");
    bench.machine.list_read(key, 1);
    assert!(enters(&mut bench, 2));
    begin_room(&mut bench, 2, "+c", 3);
    assert_eq!(bench.machine.list_read(key, 2).lost, [ROOM]);
    assert!(!enters(&mut bench, 2));
    bench.machine.deliver_user(&jun(), &OutgoingFrame::one(Some(at(1)), Bytes::from("old")), &[]);
    bench.machine.join(key, ROOM, 2);
    bench.machine.join(key, OTHER, 1);
    say(&mut bench, &[(4, "d")]);
    bench.deliver(OTHER, 9, "secret");
    bench.settle();
    assert!(bench.machine.forget(key, OTHER, 1));
    bench.machine.release(key, SessionStart::Anew(through(2)));
    assert_eq!(received(&outbound), "d");
}

#[test]
fn without_a_lease_pushes_wait_and_a_session_that_has_ended_never_gets_them() {
    let (mut bench, leases, now) = (Bench::new(), SessionLeases::new(SlotMap::new(1)), Instant::now());
    leases.renew(ShardId(0), now);
    let (stays, stays_out) = bench.session("jun");
    bench.machine.set_expired_leases(leases.expired(now + SESSION_LEASE).0);
    let (ends, ends_out) = bench.session("minji");
    bench.machine.join(stays, ROOM, 0);
    bench.machine.join(ends, ROOM, 0);
    say(&mut bench, &[(1, "a")]);
    bench.machine.reached(at(1));
    cursor_round(&mut bench);
    assert_eq!((received(&stays_out), received(&ends_out)), (String::new(), String::new()));
    ends_out.close_after_queue(Close::REVOKED);
    let closed_bytes = ends_out.waiting_bytes();
    bench.machine.set_expired_leases(leases.expired(now).0);
    assert_eq!((received(&stays_out), ends_out.waiting_bytes()), ("a".to_owned(), closed_bytes));
}

#[test]
fn what_a_resume_brought_from_a_new_shard_is_dropped_when_it_comes_by_the_feed_of_the_parent() {
    let (slots, child) = (SlotMap::new(1).with_shards(2), ShardId(1));
    let room =
        (1..=u8::MAX).map(|byte| RoomId([byte; 16])).find(|room| slots.of_room(room) == child).unwrap();
    let mut bench = Bench::new();
    let (key, outbound) = bench.session("minji");
    bench.machine.hold(key);
    bench.machine.join(key, room, 0);
    for (seq, text) in [(1, "a"), (2, "b"), (3, "c")] {
        bench.deliver(room, seq, text);
    }
    bench.settle();
    let mut resumed_at = Positions::start_of(slots);
    resumed_at.advance(child, 2);
    bench.machine.release(key, SessionStart::Resumed(resumed_at));
    assert_eq!(received(&outbound), "c");
}
