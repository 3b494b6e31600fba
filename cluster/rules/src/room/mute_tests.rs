//! A mute stays with its user: when leaving, through an invitation, and when joining again. Only moderators
//! can shorten it.

use madang_model::id::LinkSecret;
use madang_model::row::{Role, RoomChange, RoomKind, Until, table};
use proptest::prelude::*;

use super::test_room::{ROOM, TestRoom, send, user};
use crate::command::{ModerationOp, Refusal, RoomOp};
use crate::rows::RowSet;

const PEOPLE: [&str; 4] = ["owner", "jun", "sora", "mina"];

fn mute(target: &str, until: Until) -> RoomOp {
    RoomOp::Moderation(ModerationOp::Mute { target: user(target), until, for_ms: None })
}

/// Until when a user is muted, inside the room or not.
fn muted(yard: &TestRoom, who: &str) -> Until {
    let (rows, key) = (RowSet::new(&yard.base), (&ROOM, &user(who)));
    let inside = rows.load(table::MEMBER, key).unwrap();
    let left = rows.load(table::FORMER_MEMBER, key).unwrap();
    let until = inside.map(|row| row.muted).or(left.map(|row| row.muted)).unwrap_or_default();
    if until.holds(yard.now) { until } else { Until::OVER }
}

#[test]
fn a_mute_refuses_an_invitation_only_under_the_condition() {
    let mut yard = TestRoom::of(RoomKind::Group, &["jun"]);
    yard.ok("jun", RoomOp::Join);
    yard.ok("owner", RoomOp::SetRole(user("jun"), Role::Admin));
    let invite = |who: &str| RoomOp::UnlessMuted(Box::new(RoomOp::Invite(user(who))));
    yard.ok("jun", invite("sora"));
    yard.ok("owner", mute("jun", Until::FOREVER));
    assert_eq!(yard.run("jun", invite("mina")), Err(Refusal::Muted { retry_after_ms: None }));
    assert_eq!(yard.run("mina", invite("ara")), Err(Refusal::NoRoom));
    yard.ok("jun", RoomOp::Invite(user("mina")));
}

#[test]
fn who_is_muted_while_invited_is_muted_inside() {
    let mut yard = TestRoom::of(RoomKind::Group, &["jun"]);
    yard.ok("owner", mute("jun", Until::FOREVER));
    yard.ok("jun", RoomOp::Join);
    assert_eq!(yard.run("jun", send("a", "x")), Err(Refusal::Muted { retry_after_ms: None }));
}

#[test]
fn a_mute_that_was_lifted_while_invited_again_does_not_come_back() {
    let mut yard = TestRoom::of(RoomKind::Group, &["jun"]);
    yard.ok("jun", RoomOp::Join);
    yard.ok("owner", mute("jun", Until::FOREVER));
    yard.ok("jun", RoomOp::Leave);
    yard.ok("owner", RoomOp::Invite(user("jun")));
    assert_eq!(muted(&yard, "jun"), Until::FOREVER, "an invitation lifts nothing");
    yard.ok("owner", mute("jun", Until::OVER));
    yard.ok("jun", RoomOp::Join);
    yard.ok("jun", send("a", "x"));
}

#[test]
fn slow_mode_waits_through_an_invitation_too() {
    let mut yard = TestRoom::of(RoomKind::Group, &["jun"]);
    let slow = RoomChange { slow_mode_s: Some(60), ..RoomChange::default() };
    let change = ModerationOp::Change { change: Box::new(slow), sort_title: String::new() };
    yard.ok("owner", RoomOp::Moderation(change));
    yard.ok("jun", RoomOp::Join);
    yard.now += 100_000;
    yard.ok("jun", send("a", "x"));
    yard.ok("jun", RoomOp::Leave);
    yard.ok("owner", RoomOp::Invite(user("jun")));
    yard.ok("jun", RoomOp::Join);
    assert_eq!(yard.run("jun", send("b", "x")), Err(Refusal::SlowMode { retry_after_ms: 59_960 }));
}

#[test]
fn whoever_comes_to_own_an_empty_room_may_speak() {
    let mut yard = TestRoom::of(RoomKind::Open, &[]);
    yard.ok("jun", RoomOp::Join);
    yard.ok("owner", mute("jun", Until::FOREVER));
    yard.ok("jun", RoomOp::Leave);
    yard.ok("owner", RoomOp::Leave);
    yard.ok("jun", RoomOp::Join);
    assert_eq!(yard.role("jun"), Some(Role::Owner));
    yard.ok("jun", send("a", "x"));
}

fn op(number: u8, target: &str, now: u64) -> RoomOp {
    let target = user(target);
    match number {
        0..=2 => RoomOp::Join,
        3 | 4 => RoomOp::Leave,
        5 => RoomOp::Decline,
        6 => RoomOp::JoinByLink(LinkSecret([1; 16])),
        7 | 8 => RoomOp::Invite(target),
        9 => RoomOp::Kick(target),
        10 => RoomOp::SetRole(target, Role::Moderator),
        11 => RoomOp::SetRole(target, Role::Owner),
        12 => RoomOp::Moderation(ModerationOp::Ban {
            target,
            until: Until(now + 30),
            reason: String::new(),
            for_ms: None,
        }),
        13 => RoomOp::Moderation(ModerationOp::Mute { target, until: Until(now + 100), for_ms: None }),
        14 => RoomOp::Moderation(ModerationOp::Mute { target, until: Until::OVER, for_ms: None }),
        _ => RoomOp::Moderation(ModerationOp::Mute { target, until: Until::FOREVER, for_ms: None }),
    }
}

proptest! {
    #[test]
    fn no_command_of_ones_own_shortens_ones_mute_except_coming_to_own_an_empty_room(
        steps in prop::collection::vec((0..PEOPLE.len(), 0..18_u8, 0..PEOPLE.len()), 1..60)
    ) {
        let mut yard = TestRoom::of(RoomKind::Open, &["mina"]);
        let link = ModerationOp::MakeLink { secret: LinkSecret([1; 16]), until: Until::FOREVER, uses_max: None, for_ms: None };
        yard.ok("owner", RoomOp::Moderation(link));
        for (who, number, target) in steps {
            let op = op(number, PEOPLE[target], yard.now);
            // A mute that ends during a step has ended before the step's command.
            yard.now += 10;
            let (before, joined) = (PEOPLE.map(|name| muted(&yard, name)), yard.room_row().joined);
            yard.now -= 10;
            let _ = yard.run(PEOPLE[who], op.clone());
            for (at, name) in PEOPLE.iter().enumerate() {
                let may_end = match &op {
                    RoomOp::Moderation(ModerationOp::Mute { .. }) | RoomOp::SetRole(_, Role::Owner) => {
                        at != who && at == target
                    }
                    _ => joined == 0 && at == who,
                };
                let shortened = muted(&yard, name) < before[at];
                prop_assert!(!shortened || may_end, "{name}: {op:?} by {}", PEOPLE[who]);
                prop_assert!(yard.role(name) != Some(Role::Owner) || muted(&yard, name) == Until::OVER);
            }
        }
    }
}
