//! Golden bytes of the commands for rooms with a crowd, checked as in `golden_tests.rs`.

use madang_model::id::{LinkSecret, RoomId};
use madang_model::row::{EventBody, EventRow, MemberName, Nickname, Role, UserPermit, WatchTerms};

use super::golden_tests::{ROOM_HEAD, check, room, user};
use super::{CrowdOp, Refusal, RoomOp, RoomSetup};
use crate::event::RoomEvent;

#[test]
fn commands_for_crowds_keep_their_bytes() {
    let run = |op, golden: &str| {
        check(room(RoomOp::Crowd(op)), &format!("{ROOM_HEAD}81a3313731{golden}"));
    };
    run(CrowdOp::SetNickname(Some(Nickname { text: "N".into(), key: 7 })), "81a13192a14e07");
    run(CrowdOp::SetNickname(None), "81a131c0");
    run(CrowdOp::ResetNickname(user()), "81a132a56d696e6a69");
    run(CrowdOp::CopyDisplayName("M".into()), "81a133a14d");
    let terms = WatchTerms { has_files: true, has_signals: false, key: None };
    let link = CrowdOp::MakeWatchLink { secret: LinkSecret([5; 16]), for_ms: 6, terms };
    run(link, &format!("81a13493c410{}0693c3c2c0", "05".repeat(16)));
    run(CrowdOp::Restrain { slow_mode_s: Some(5), is_frozen: Some(true) }, "81a1359205c3");
    run(CrowdOp::TakeOver { owner: user(), terms: vec![7] }, "81a13692a56d696e6a699107");
    check(RoomSetup { terms: vec![0], places_max: None, open_as: Some("t".into()) }, "939100c0a174");
    check(UserPermit::FindRooms, "a23132");
}

#[test]
fn their_refusals_keep_their_bytes() {
    check(Refusal::Frozen, "a23436");
    check(Refusal::NotOpen, "a23437");
    check(Refusal::NicknameTaken, "a23438");
}

#[test]
fn an_event_of_the_feed_is_longer_only_if_it_has_a_name() {
    let row = EventRow {
        at_ms: 1,
        user: user(),
        pos: 2,
        messages: 3,
        body: EventBody::Joined,
        messages_in_threads: 0,
    };
    let mut event = RoomEvent::new(RoomId([1; 16]), 4, row);
    let fields = format!("c410{}049501a56d696e6a690203a133c090", "01".repeat(16));
    check(event.clone(), &format!("95{fields}"));
    event.name = Some(Box::new(MemberName { text: "N".into(), is_nickname: true, role: Role::Moderator }));
    check(event, &format!("96{fields}93a14ec3a134"));
}
