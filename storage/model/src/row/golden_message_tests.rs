//! Golden bytes of the rows about messages.

use super::*;
use crate::id::{Cid, Emoji, FileId, RoomId, UserId};

fn user() -> UserId {
    UserId::parse("jun").unwrap()
}

fn cid() -> Cid {
    Cid::parse("c").unwrap()
}

fn check<R: Row + PartialEq + std::fmt::Debug>(row: R, golden: &str) {
    let bytes = row.encode().unwrap();
    let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
    assert_eq!(hex, golden, "{row:?}");
    assert_eq!(R::decode(&bytes).unwrap(), row);
}

fn event(body: EventBody, golden: &str) {
    check(
        EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 },
        &format!("9501a36a756e0203{golden}"),
    );
}

#[test]
fn messages_with_parts_keep_their_bytes() {
    let mentions = Mentions { users: vec![user()], everybody: Everybody::Yes };
    let forward = Some(Forward { room: RoomId([1; 16]), seq: 4, user: user(), at_ms: 5 });
    let media = Media {
        place: MediaPlace::Url("u".into()),
        name: "n".into(),
        mime: "m".into(),
        bytes: Some(1),
        width: Some(2),
        height: None,
        duration_ms: None,
        waveform: Vec::new(),
    };
    let thread = Some(InThread { root: 7, number: 1 });
    let extra = Extra {
        content: Content::Image(media),
        reply: Some(6),
        thread,
        mentions,
        forward,
        ..Extra::default()
    };
    let room = format!("c410{}", "01".repeat(16));
    event(
        EventBody::Message { cid: cid(), text: "x".into(), extra: extra.boxed() },
        &format!(
            "81a13193a163a1789581a1329781a131a175a16ea16d0102c0c00692070192\
             91a36a756ea13294{room}04a36a756e05"
        )
        .replace(' ', ""),
    );
    let opaque = Extra {
        content: Content::Opaque { scheme: "s".into(), data: "d".into(), file: None },
        ..Extra::default()
    };
    event(
        EventBody::Message { cid: cid(), text: String::new(), extra: opaque.boxed() },
        "81a13193a163a09581a13692a173a164c0c09290a131c0",
    );
}

#[test]
fn what_became_of_messages_keeps_its_bytes() {
    let emoji = Emoji::parse("+1").unwrap();
    event(
        EventBody::Tombstone { cid: cid(), thread: Some(7), by: user(), deleted_ms: 9, imported_id: None },
        "81a2323094a16307a36a756e09",
    );
    let now = Box::new(EditedTo {
        text: "y".into(),
        data: None,
        mentions: Mentions::default(),
        live: None,
        details: None,
    });
    event(
        EventBody::Edited { target: 4, cid: Some(cid()), now: Some(now) },
        "81a232319304a16393a179c09290a131",
    );
    event(EventBody::Edited { target: 4, cid: None, now: None }, "81a232319304c0c0");
    event(EventBody::Deleted { target: 4, thread: None }, "81a232329104");
    event(
        EventBody::Deleted { target: 4, thread: Some(DeletedReply { root: 2, deleted: 1 }) },
        "81a232329204920201",
    );
    let reacted = EventBody::Reacted { target: 4, emoji: emoji.clone(), to: Switch::On, count: 2 };
    event(reacted, "81a232339404a22b31a13102");
    event(EventBody::Pinned { target: 4, to: Switch::Off }, "81a232349204a132");
    let overlay = AnnotationsRow {
        edited: Some(EditMark { seq: 5, at_ms: 6, count: 1 }),
        reactions: vec![ReactionCount { emoji: emoji.clone(), count: 2 }],
        thread: Some(ThreadMark { replies: 3, last_seq: 8, live_end_seq: 0, deleted: 0 }),
        pinned_ms: Some(9),
        imported_reactors: Vec::new(),
        poll: None,
        followers: Vec::new(),
    };
    check(overlay.clone(), "94930506019192a22b310292030809");
    let imported = AnnotationsRow { imported_reactors: vec![user()], ..overlay };
    check(imported, "95930506019192a22b31029203080991a36a756e");
    let followed = AnnotationsRow { followers: vec![user()], ..AnnotationsRow::default() };
    check(followed, "97c090c0c090c091a36a756e");
}

#[test]
fn rows_beside_the_log_keep_their_bytes() {
    let emoji = Emoji::parse("+1").unwrap();
    let (text, content) = ("x".to_owned(), Content::Text);
    check(VersionRow { at_ms: 1, text, content, edited_by: Some(cid()) }, "9401a178a131a163");
    check(ReactionRow { at_ms: 1 }, "9101");
    check(MyReactionsRow { emojis: vec![emoji] }, "9191a22b31");
    check(PinsRow { pins: vec![Pin { seq: 1, user: user(), at_ms: 2 }] }, "91919301a36a756e02");
    let room = RoomId([1; 16]);
    let id = format!("c410{}", "01".repeat(16));
    check(MentionRow { room, seq: 2, state: Switch::On, room_seq: 3 }, &format!("94{id}02a13103"));
    check(MentionNumberRow { number: 1 }, "9101");
    let effect = Effect::Mention { user: user(), room, seq: 2, state: Switch::Off, room_seq: 3 };
    check(OutboxRow { effect }, &format!("9181a2323095a36a756e{id}02a13203"));
}

#[test]
fn polls_keep_their_bytes() {
    let answers = vec!["a".to_owned(), "b".to_owned()];
    let poll = Poll { answers, choice: PollChoice::One, ballot: Ballot::Secret, for_ms: Some(9) };
    let extra = Extra { content: Content::Poll(poll), ..Extra::default() }.boxed();
    event(
        EventBody::Message { cid: cid(), text: "x".into(), extra },
        "81a13193a163a1789581a231379492a161a162a131a13209c0c09290a131c0",
    );
    let voted = EventBody::Voted { target: 4, answers: Some([1].into()), counts: vec![0, 2], voters: 2 };
    event(voted, "81a33135329404910192000202");
    event(EventBody::PollEnded { target: 4 }, "81a33135339104");
    let tally = PollTally { counts: vec![0, 2], voters: 2, ended_ms: Some(9), erased_voters: 0 };
    let poll = Some(PollTally { erased_voters: 1, ..tally.clone() });
    check(AnnotationsRow { poll, ..AnnotationsRow::default() }, "96c090c0c09094920002020901");
    let poll = Some(tally);
    check(AnnotationsRow { poll, ..AnnotationsRow::default() }, "96c090c0c090939200020209");
    check(VoteRow { answers: [0, 1].into() }, "91920001");
}

#[test]
fn uploaded_media_keep_their_bytes() {
    let media = Media {
        place: MediaPlace::File(FileId([1; 16])),
        name: "n".into(),
        mime: "m".into(),
        bytes: Some(1),
        width: None,
        height: None,
        duration_ms: Some(2),
        waveform: vec![3, 4],
    };
    let extra = Extra { content: Content::Voice(media), ..Extra::default() };
    let id = format!("c410{}", "01".repeat(16));
    event(
        EventBody::Message { cid: cid(), text: String::new(), extra: extra.boxed() },
        &format!("81a13193a163a09581a1339881a133{id}a16ea16d01c0c002920304c0c09290a131c0"),
    );
    let (total, room) = (FileTotalRow { bytes: 2, version: 3 }, RoomId([1; 16]));
    let effect = Effect::Files { user: user(), room, total };
    check(OutboxRow { effect }, &format!("9181a2323193a36a756e{id}920203"));
}
