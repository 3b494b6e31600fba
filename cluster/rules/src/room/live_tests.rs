//! Live messages and buttons by script.

use madang_model::row::{
    Button, Content, CustomData, DefaultRetention, EditedTo, EventBody, Extra, LiveEnd, LiveState, Mentions,
    Retention, RoomKind, ServerAct, Switch, Until, table,
};

use super::OPEN_LIVE_MAX;
use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    LiveOp, MessageOp, ModerationOp, Op, Refusal, Repeat, Reply, RoomOp, StandsIn, SweepOp,
};

/// Seq of the message that the bot is writing, behind the creation, two invitations and two entries.
const LIVE: u64 = 6;

fn room() -> TestRoom {
    let mut room = TestRoom::of(RoomKind::Group, &["bot", "jun"]);
    room.ok("bot", RoomOp::Join);
    room.ok("jun", RoomOp::Join);
    room.ok("bot", open("a", Extra { mentions: naming_jun(), buttons: buttons("yes"), ..Extra::default() }));
    room
}

fn naming_jun() -> Mentions {
    Mentions { users: vec![user("jun")], ..Mentions::default() }
}

fn buttons(id: &str) -> Vec<Button> {
    vec![Button { id: id.into(), label: "Label".into(), style: None, once: false }]
}

fn open(id: &str, extra: Extra) -> RoomOp {
    let extra = Extra { live: Some(LiveState::Writing), ..extra }.boxed();
    RoomOp::Send { cid: cid(id), text: String::new(), after: None, extra, stands_in: StandsIn::Room }
}

fn finish_by(key: Option<&str>, target: u64, text: &str) -> RoomOp {
    let custom = Some(CustomData("{}".into()));
    let end = Box::new(LiveEnd { state: LiveState::Finished, buttons: Vec::new(), custom });
    let (text, key) = (text.to_owned(), key.map(str::to_owned));
    RoomOp::Live(LiveOp::Finish { target, text, mentions: naming_jun(), end, key, removes_buttons: false })
}

fn finish(text: &str) -> RoomOp {
    finish_by(None, LIVE, text)
}

fn close(text: &str) -> RoomOp {
    let state = LiveState::Abandoned;
    RoomOp::Live(LiveOp::Close { target: LIVE, text: text.into(), mentions: naming_jun(), state })
}

fn edit(text: &str) -> RoomOp {
    let to = Box::new(EditedTo {
        text: text.into(),
        data: None,
        mentions: Mentions::default(),
        live: None,
        details: None,
    });
    RoomOp::Message(MessageOp::Edit { target: LIVE, cid: None, to })
}

fn delete() -> RoomOp {
    RoomOp::Message(MessageOp::Delete { target: LIVE })
}

fn press(id: &str, button: &str) -> RoomOp {
    RoomOp::Message(MessageOp::Press { target: LIVE, cid: cid(id), button: button.into() })
}

fn mute(who: &str) -> RoomOp {
    RoomOp::Moderation(ModerationOp::Mute { target: user(who), until: Until::FOREVER, for_ms: None })
}

fn message(room: &TestRoom) -> (String, Extra) {
    let EventBody::Message { text, extra, .. } = room.entry(LIVE).body else { panic!("it is gone") };
    (text, *extra.unwrap())
}

fn open_seqs(room: &TestRoom) -> Option<Vec<u64>> {
    let row = room.load(table::OPEN_LIVE, (&ROOM, &user("bot")))?;
    Some(row.open.iter().map(|open| open.seq).collect())
}

fn again(first: &Reply) -> Reply {
    let Reply::Sent { seq, at_ms, dup: Repeat::First } = *first else { panic!("{first:?}") };
    Reply::Sent { seq, at_ms, dup: Repeat::Again }
}

fn has_text(room: &TestRoom, text: &str) -> bool {
    room.base.0.values().any(|row| row.windows(text.len()).any(|part| part == text.as_bytes()))
}

/// Lets retention remove the live message, and nothing behind it.
fn expire(room: &mut TestRoom) {
    room.now += 23 * 3_600_000;
    let default = DefaultRetention { limits: Retention { days: 1, messages: 0 }, longer: Switch::Off };
    room.apply(Op::Sweep(SweepOp::Expire { room: ROOM, default })).unwrap();
    assert_eq!(room.room_row().retention.expired.through, LIVE);
}

#[test]
fn a_finish_is_one_edit_without_a_mark_and_only_then_mentions_count() {
    let mut room = room();
    assert_eq!((open_seqs(&room), room.mentions("jun")), (Some(vec![LIVE]), 0));
    let first = room.ok("bot", finish("all of it"));
    let (text, extra) = message(&room);
    assert_eq!(
        (text.as_str(), extra.live, extra.live_end_seq),
        ("all of it", Some(LiveState::Finished), LIVE + 1)
    );
    let end = LiveEnd {
        state: LiveState::Finished,
        buttons: buttons("yes"),
        custom: Some(CustomData("{}".into())),
    };
    assert_eq!((&extra.buttons, &extra.custom), (&end.buttons, &end.custom));
    let now =
        Some(Box::new(EditedTo { text, data: None, mentions: naming_jun(), live: Some(end), details: None }));
    assert_eq!(room.entry(LIVE + 1).body, EventBody::Edited { target: LIVE, cid: None, now });
    assert!(room.overlay(LIVE).is_empty());
    assert_eq!((open_seqs(&room), room.mentions("jun"), room.unread("jun")), (None, 1, 1));
    room.ok("owner", mute("bot"));
    assert_eq!(room.ok("bot", finish("all of it")), again(&first));
    assert_eq!(room.run("bot", finish("other")), Err(Refusal::LiveEnded));
    room.ok("bot", close("less"));
    assert_eq!(message(&room).0, "all of it");
}

#[test]
fn only_its_sender_finishes_it_and_nobody_edits_it_before() {
    let mut room = room();
    room.ok("bot", send("b", "plain"));
    for (who, op, refusal) in [
        ("jun", finish("x"), Refusal::Forbidden),
        ("stranger", finish("x"), Refusal::NoRoom),
        ("_server", finish_by(Some("shop"), LIVE, "x"), Refusal::Forbidden),
        ("bot", finish_by(Some("shop"), LIVE, "x"), Refusal::Forbidden),
        ("bot", finish_by(None, LIVE + 1, "x"), Refusal::NotLive),
        ("bot", edit("x"), Refusal::StillWriting),
        ("owner", open("c", Extra { content: Content::System, ..Extra::default() }), Refusal::OtherContent),
    ] {
        assert_eq!(room.run(who, op), Err(refusal));
    }
    room.ok("owner", mute("bot"));
    assert_eq!(room.run("bot", finish("x")), Err(Refusal::Muted { retry_after_ms: None }));
}

#[test]
fn the_leader_closes_it_whatever_became_of_its_sender() {
    for loss in [mute("bot"), RoomOp::Kick(user("bot")), RoomOp::Moderation(ModerationOp::Archive)] {
        let mut room = room();
        room.ok("owner", loss);
        room.ok("bot", close("so far"));
        let (text, extra) = message(&room);
        assert_eq!((text.as_str(), extra.live), ("so far", Some(LiveState::Abandoned)));
        assert_eq!((open_seqs(&room), room.mentions("jun")), (None, 0));
    }
}

#[test]
fn the_system_finishes_its_own_without_being_a_member() {
    let mut room = room();
    room.ok("_server", open("a", Extra { server: Some("shop".into()), ..Extra::default() }));
    room.ok("_server", finish_by(Some("shop"), LIVE + 1, "done"));
    assert_eq!(room.server_acts(), [ServerAct::MessageSent, ServerAct::MessageFinished]);
}

#[test]
fn a_sender_has_only_so_many_open_in_a_room() {
    let mut room = room();
    for number in 1..OPEN_LIVE_MAX {
        room.ok("bot", open(&number.to_string(), Extra::default()));
    }
    let refused = room.run("bot", open("more", Extra::default()));
    assert!(matches!(refused, Err(Refusal::TooMany { max: OPEN_LIVE_MAX, .. })), "{refused:?}");
    room.ok("jun", open("more", Extra::default()));
    room.ok("bot", delete());
    room.ok("bot", open("more", Extra::default()));
}

#[test]
fn no_text_and_no_open_row_outlives_the_message() {
    let deletion: fn(&mut TestRoom) = |room| drop(room.ok("bot", delete()));
    for remove in [deletion, expire] {
        for ops in [vec![], vec![finish("secret words")], vec![finish("secret words"), edit("others")]] {
            let mut room = room();
            room.now += 2 * 3_600_000;
            let is_said = !ops.is_empty();
            for op in ops {
                room.ok("bot", op);
            }
            assert_eq!(has_text(&room, "secret words"), is_said);
            remove(&mut room);
            room.ok("bot", close("secret words"));
            assert!(!has_text(&room, "secret words") && open_seqs(&room).is_none());
        }
    }
}

#[test]
fn a_press_is_logged_once_and_is_no_message() {
    let mut room = room();
    let first = room.ok("jun", press("p", "yes"));
    assert_eq!(room.ok("jun", press("p", "yes")), again(&first));
    let pressed = EventBody::Pressed { target: LIVE, cid: cid("p"), button: "yes".into(), once: false };
    assert_eq!((room.log().pop(), room.entry(LIVE + 1).user), (Some((LIVE + 1, pressed)), user("jun")));
    assert_eq!(room.unread("bot"), 0);
    for (who, op, refusal) in [
        ("jun", press("p", "no"), Refusal::CidConflict),
        ("jun", press("q", "no"), Refusal::NoButton),
        ("stranger", press("q", "yes"), Refusal::NoRoom),
    ] {
        assert_eq!(room.run(who, op), Err(refusal));
    }
}

#[test]
fn a_press_ends_with_the_right_the_room_or_the_message() {
    for (loss, refusal) in [
        (mute("jun"), Refusal::Muted { retry_after_ms: None }),
        (RoomOp::Moderation(ModerationOp::Archive), Refusal::Archived),
        (delete(), Refusal::MessageGone),
    ] {
        let mut room = room();
        room.ok("owner", loss);
        assert_eq!(room.run("jun", press("p", "yes")), Err(refusal));
    }
}

#[test]
fn a_wish_to_stop_holds_for_a_leader_that_has_not_heard_of_it() {
    let mut room = room();
    let stop = || RoomOp::Live(LiveOp::AskToStop { target: LIVE });
    room.ok("jun", stop());
    room.ok("bot", stop());
    room.ok("bot", close("so far"));
    let (_, extra) = message(&room);
    assert_eq!((extra.live, extra.stopped_by), (Some(LiveState::Stopped), Some(user("jun"))));
    assert_eq!(room.run("jun", stop()), Err(Refusal::LiveEnded));
}

#[test]
fn the_end_does_not_bring_back_a_button_that_was_used_up() {
    let once = |id: &str| Button { id: id.into(), label: "Label".into(), style: None, once: true };
    for (at_end, left) in [(vec![once("yes"), once("new")], vec![once("new")]), (vec![once("yes")], vec![])] {
        let mut room = TestRoom::of(RoomKind::Group, &["bot", "jun"]);
        room.ok("bot", RoomOp::Join);
        room.ok("jun", RoomOp::Join);
        room.ok("bot", open("a", Extra { buttons: vec![once("yes"), once("no")], ..Extra::default() }));
        room.ok("jun", press("p", "yes"));
        let end = Box::new(LiveEnd { state: LiveState::Finished, buttons: at_end, custom: None });
        let (text, mentions) = ("done".to_owned(), Mentions::default());
        let op = LiveOp::Finish { target: LIVE, text, mentions, end, key: None, removes_buttons: false };
        room.ok("bot", RoomOp::Live(op));
        assert_eq!(message(&room).1.buttons, left);
        assert_eq!(room.run("jun", press("q", "yes")), Err(Refusal::NoButton));
    }
}
