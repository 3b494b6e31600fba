//! Links that sign up, and default rooms, by script.

use madang_model::id::LinkSecret;
use madang_model::row::{Role, RoomChange, RoomKind, Until, table};

use super::links::link_id;
use super::test_room::{ROOM, TestRoom, user};
use crate::command::{ModerationOp, NewcomerOp, Refusal, RoomOp};
use crate::event::ShardEvent;

const SECRET: LinkSecret = LinkSecret([7; 16]);
const TAKE: RoomOp = RoomOp::Newcomer(NewcomerOp::TakeUse(SECRET));

fn with_link(uses_max: u32) -> TestRoom {
    let mut yard = TestRoom::of(RoomKind::Group, &[]);
    let make = NewcomerOp::MakeLink { secret: SECRET, for_ms: Some(1_000), uses_max: Some(uses_max) };
    yard.ok("owner", RoomOp::Newcomer(make));
    yard
}

fn uses(yard: &TestRoom) -> u32 {
    yard.load(table::LINKS, &ROOM).unwrap().links[0].uses
}

fn bring_in(by: &str) -> RoomOp {
    RoomOp::Newcomer(NewcomerOp::BringIn { by: user(by) })
}

fn places(max: u64) -> RoomOp {
    let change = Box::new(RoomChange { places_max: Some(max), ..RoomChange::default() });
    RoomOp::Moderation(ModerationOp::Change { change, sort_title: String::new() })
}

#[test]
fn a_link_has_one_count_for_new_accounts_and_for_members() {
    let mut yard = with_link(2);
    yard.ok("old", RoomOp::JoinByLink(SECRET));
    yard.ok("new", TAKE);
    yard.ok("new", TAKE);
    assert_eq!(yard.run("late", TAKE), Err(Refusal::LinkExpired));
    assert_eq!(yard.run("late", RoomOp::JoinByLink(SECRET)), Err(Refusal::LinkExpired));
    yard.ok("new", RoomOp::JoinByLink(SECRET));
    assert_eq!((uses(&yard), yard.role("new")), (2, Some(Role::Member)));
}

#[test]
fn a_use_comes_back_once_and_only_from_who_is_not_inside() {
    let mut yard = with_link(2);
    let give_back = RoomOp::Newcomer(NewcomerOp::ReturnUse(link_id(&SECRET)));
    yard.ok("old", RoomOp::JoinByLink(SECRET));
    yard.ok("new", TAKE);
    for who in ["new", "new", "old", "stranger"] {
        yard.ok(who, give_back.clone());
        assert_eq!(uses(&yard), 1, "{who}");
    }
}

#[test]
fn no_use_is_taken_of_a_plain_or_expired_link_or_for_a_full_room() {
    let mut yard = with_link(5);
    let secret = LinkSecret([8; 16]);
    let plain = ModerationOp::MakeLink { secret, until: Until::FOREVER, uses_max: None, for_ms: None };
    yard.ok("owner", RoomOp::Moderation(plain));
    assert_eq!(yard.run("new", RoomOp::Newcomer(NewcomerOp::TakeUse(secret))), Err(Refusal::LinkExpired));
    yard.ok("early", TAKE);
    yard.ok("owner", places(1));
    assert_eq!(yard.run("new", TAKE), Err(Refusal::RoomFull { max: 1 }));
    yard.now += 1_000;
    assert_eq!(yard.run("early", TAKE), Err(Refusal::LinkExpired));
    assert_eq!(uses(&yard), 1);
}

#[test]
fn everybody_is_brought_in_once() {
    let mut yard = TestRoom::of(RoomKind::Group, &["invited"]);
    for who in ["new", "invited"] {
        yard.ok(who, bring_in("owner"));
        assert_eq!(yard.room_row().joined, 2);
        yard.ok(who, RoomOp::Leave);
        yard.ok(who, bring_in("owner"));
        assert_eq!(yard.role(who), None);
    }
}

#[test]
fn who_was_refused_is_brought_in_when_the_cause_has_ended() {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    let ban =
        ModerationOp::Ban { target: user("new"), until: Until::FOREVER, reason: String::new(), for_ms: None };
    let moderate = RoomOp::Moderation;
    for (cause, end) in [
        (moderate(ban), moderate(ModerationOp::Unban(user("new")))),
        (moderate(ModerationOp::Archive), moderate(ModerationOp::Unarchive)),
        (places(1), places(2)),
    ] {
        yard.ok("owner", cause.clone());
        assert!(yard.run("new", bring_in("owner")).is_err(), "{cause:?}");
        yard.ok("owner", end);
    }
    assert_eq!(yard.run("new", bring_in("outsider")), Err(Refusal::Forbidden));
    yard.ok("new", bring_in("owner"));
    assert_eq!(yard.role("new"), Some(Role::Member));
}

#[test]
fn who_is_brought_in_quietly_has_no_event_unless_the_seq_is_taken() {
    let quietly = || RoomOp::Newcomer(NewcomerOp::BringInQuietly { by: user("owner") });
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    yard.ok("owner", RoomOp::Invite(user("invited")));
    yard.ok("gone", RoomOp::Join);
    yard.ok("gone", RoomOp::Leave);
    for (who, events) in [("new", 0), ("gone", 1), ("invited", 1), ("other", 0)] {
        let before = yard.room_row();
        yard.ok(who, quietly());
        let after = yard.room_row();
        assert_eq!((after.last_seq, after.joined), (before.last_seq + events, before.joined + 1), "{who}");
        assert_eq!(yard.role(who), Some(Role::Member));
    }
}

#[test]
fn the_event_of_a_quiet_entry_keeps_its_bytes() {
    let bytes = rmp_serde::to_vec(&ShardEvent::Resized(ROOM)).unwrap();
    assert_eq!(bytes, [b"\x81\xa3231\xc4\x10".as_slice(), &ROOM.0].concat());
}
