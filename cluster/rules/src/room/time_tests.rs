//! A clock that was ahead and is set back: its effect on a room's time, mutes, bans and links.

use bytes::Bytes;
use madang_model::id::LinkSecret;
use madang_model::row::table::TableKey;
use madang_model::row::{BanRow, RoomChange, RoomKind, Until, table};

use super::test_room::{ROOM, TestRoom, send, user};
use crate::command::{ModerationOp, Op, Outcome, Refusal, Reply, RoomOp, StampedBy, SweepOp};
use crate::rows::RowSet;
use crate::time::SETTLED_AFTER_MS;

const MINUTE: u64 = 60_000;
const HOUR: u64 = 60 * MINUTE;
/// The time while the clock is right.
const RIGHT: u64 = 1_000 * HOUR;

/// An open room with the member jun, stamped with the cluster's clock.
fn yard() -> TestRoom {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    (yard.by, yard.now) = (StampedBy::Cluster, RIGHT);
    yard.ok("jun", RoomOp::Join);
    yard
}

fn mute(for_ms: u64) -> RoomOp {
    RoomOp::Moderation(ModerationOp::Mute {
        target: user("jun"),
        until: Until::FOREVER,
        for_ms: Some(for_ms),
    })
}

fn sent_at(reply: Reply) -> u64 {
    match reply {
        Reply::Sent { at_ms, .. } => at_ms,
        other => panic!("{other:?}"),
    }
}

fn muted(for_ms: u64) -> Outcome {
    Err(Refusal::Muted { retry_after_ms: Some(for_ms) })
}

#[test]
fn a_mute_counts_from_the_command_whatever_time_the_room_had_before() {
    let mut yard = yard();
    yard.now += 2 * HOUR;
    yard.ok("jun", send("a", "from the future"));
    yard.now = RIGHT + MINUTE;
    yard.ok("owner", mute(10 * MINUTE));
    assert_eq!(yard.run("jun", send("b", "x")), muted(10 * MINUTE - 10));
    yard.now += 10 * MINUTE;
    yard.ok("jun", send("b", "x"));
}

#[test]
fn bans_and_links_count_from_the_command_too() {
    let mut yard = yard();
    yard.now += 2 * HOUR;
    yard.ok("jun", send("a", "from the future"));
    yard.now = RIGHT + MINUTE;
    let (secret, until, for_ms) = (LinkSecret([1; 16]), Until::FOREVER, Some(MINUTE));
    yard.ok("owner", RoomOp::Moderation(ModerationOp::MakeLink { secret, until, uses_max: None, for_ms }));
    yard.ok("sora", RoomOp::JoinByLink(secret));
    let (target, reason) = (user("jun"), String::new());
    yard.ok("owner", RoomOp::Moderation(ModerationOp::Ban { target, until, reason, for_ms }));
    assert!(matches!(yard.run("jun", RoomOp::Join), Err(Refusal::Banned { retry_after_ms: Some(_) })));
    yard.now += MINUTE;
    yard.ok("jun", RoomOp::Join);
    assert_eq!(yard.run("mina", RoomOp::JoinByLink(secret)), Err(Refusal::LinkExpired));
}

#[test]
fn a_rooms_time_is_right_again_with_the_clock_and_stands_still_for_a_moment_only() {
    let mut yard = yard();
    yard.now += 2 * HOUR;
    yard.ok("jun", send("a", "x"));
    yard.now = RIGHT;
    assert_eq!(sent_at(yard.ok("jun", send("b", "x"))), RIGHT + 10);
    assert_eq!(yard.room_row().last_event_ms, RIGHT + 10);
    yard.now = RIGHT - 500;
    assert_eq!(sent_at(yard.ok("jun", send("c", "x"))), RIGHT + 10, "clocks of leaders are not that exact");
}

#[test]
fn commands_by_a_nodes_clock_never_take_a_room_back() {
    let mut yard = yard();
    yard.by = StampedBy::Node;
    yard.now += 2 * HOUR;
    let ahead = sent_at(yard.ok("jun", send("a", "x")));
    yard.now = RIGHT;
    assert_eq!(sent_at(yard.ok("jun", send("b", "x"))), ahead);
}

#[test]
fn slow_mode_does_not_wait_for_a_time_that_was_wrong() {
    let mut yard = yard();
    let slow = RoomChange { slow_mode_s: Some(60), ..RoomChange::default() };
    yard.ok(
        "owner",
        RoomOp::Moderation(ModerationOp::Change { change: Box::new(slow), sort_title: String::new() }),
    );
    yard.now += 2 * HOUR;
    yard.ok("jun", send("a", "x"));
    yard.now = RIGHT + MINUTE;
    yard.ok("jun", send("b", "x"));
    assert_eq!(yard.run("jun", send("c", "x")), Err(Refusal::SlowMode { retry_after_ms: MINUTE - 10 }));
}

fn set_right(yard: &mut TestRoom) {
    let (room, jun) = (Bytes::from(ROOM.key_bytes()), Bytes::from((&ROOM, &user("jun")).key_bytes()));
    let rows = [
        (table::id::ROOM, &room),
        (table::id::LINKS, &room),
        (table::id::MEMBER, &jun),
        (table::id::BAN, &jun),
    ];
    for (table, key) in rows {
        yard.apply(Op::Sweep(SweepOp::CorrectTimes { table, keys: vec![key.clone()] })).unwrap();
    }
}

#[test]
fn what_was_written_while_the_clock_was_ahead_is_set_right_when_it_has_been_right_for_a_while() {
    let mut yard = yard();
    yard.now += 2 * HOUR;
    yard.ok("owner", mute(10 * MINUTE));
    let (secret, until, for_ms) = (LinkSecret([1; 16]), Until::FOREVER, Some(HOUR));
    yard.ok("owner", RoomOp::Moderation(ModerationOp::MakeLink { secret, until, uses_max: None, for_ms }));
    let ahead = yard.room_row();
    yard.now = RIGHT + MINUTE;
    yard.apply(Op::OutboxDone(Vec::new())).unwrap();
    set_right(&mut yard);
    assert_eq!(yard.room_row(), ahead, "it may have been a mistake to set the clock back");

    yard.now += SETTLED_AFTER_MS;
    set_right(&mut yard);
    let back_ms = 2 * HOUR + 30 - MINUTE;
    assert_eq!(yard.room_row().last_event_ms, ahead.last_event_ms - back_ms);
    let (rows, key) = (RowSet::new(&yard.base), (&ROOM, &user("jun")));
    let member = rows.load(table::MEMBER, key).unwrap().unwrap();
    assert_eq!(member.muted, Until(member.muted_ms + 10 * MINUTE));
    assert_eq!(member.muted_ms, RIGHT + MINUTE - 10);
    let links = rows.load(table::LINKS, &ROOM).unwrap().unwrap();
    assert_eq!(links.links[0].until, Until(links.links[0].made_ms + HOUR));
    assert_eq!(links.links[0].made_ms, RIGHT + MINUTE);
    yard.now = RIGHT + 11 * MINUTE;
    yard.ok("jun", send("a", "x"));
}

#[test]
fn a_clock_that_was_set_back_by_mistake_changes_nothing_for_good() {
    let mut yard = yard();
    let (target, until, reason) = (user("jun"), Until::FOREVER, String::new());
    yard.ok(
        "owner",
        RoomOp::Moderation(ModerationOp::Ban { target, until, reason, for_ms: Some(10 * MINUTE) }),
    );
    let ban = |yard: &TestRoom| -> BanRow {
        RowSet::new(&yard.base).load(table::BAN, (&ROOM, &user("jun"))).unwrap().unwrap()
    };
    let before = ban(&yard);
    for now in [RIGHT - 9 * HOUR, RIGHT - 9 * HOUR + MINUTE / 2, RIGHT + MINUTE, RIGHT + 5 * MINUTE] {
        yard.now = now;
        yard.apply(Op::OutboxDone(Vec::new())).unwrap();
        set_right(&mut yard);
        assert_eq!(ban(&yard), before);
    }
}
