//! Golden bytes of the operations on messages.

use madang_model::id::{Cid, Emoji, FileId};
use madang_model::row::{
    Content, EditedTo, Everybody, Extra, FileDetails, FileHash, FileKind, InThread, Mentions, StoredFile,
    Switch,
};

use super::{FileOp, MessageOp, RoomOp, StandsIn};

fn check(op: RoomOp, golden: &str) {
    let bytes = rmp_serde::to_vec(&op).unwrap();
    let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
    assert_eq!(hex, golden, "{op:?}");
    assert_eq!(madang_model::msgpack::from_slice::<RoomOp>(&bytes).unwrap(), op);
}

#[test]
fn commands_about_messages_keep_their_bytes() {
    let cid = Cid::parse("c").unwrap();
    let mentions = Mentions { users: vec![], everybody: Everybody::Yes };
    let extra =
        Extra { content: Content::System, reply: Some(3), mentions: mentions.clone(), ..Extra::default() };
    check(
        RoomOp::Send {
            cid: cid.clone(),
            text: "x".into(),
            after: None,
            extra: extra.boxed(),
            stands_in: StandsIn::Room,
        },
        "81a13294a163a178c095a13503c09290a132c0",
    );
    let thread = Some(InThread { root: 3, number: 0 });
    let extra = Extra { thread, ..Extra::default() }.boxed();
    let (text, stands_in) = ("x".to_owned(), StandsIn::Thread);
    check(
        RoomOp::Send { cid: cid.clone(), text, after: None, extra, stands_in },
        "81a13295a163a178c095a131c09203009290a131c0a132",
    );
    let to =
        Box::new(EditedTo { text: "y".into(), data: Some("d".into()), mentions, live: None, details: None });
    check(
        RoomOp::Message(MessageOp::Edit { target: 4, cid: Some(cid), to }),
        "81a2323081a1319304a16393a179a1649290a132",
    );
    check(RoomOp::Message(MessageOp::Delete { target: 4 }), "81a2323081a1329104");
    check(RoomOp::Message(MessageOp::DeleteCounted { target: 4 }), "81a2323081a231389104");
    let emoji = Emoji::parse("+1").unwrap();
    check(
        RoomOp::Message(MessageOp::React { target: 4, emoji, to: Switch::On }),
        "81a2323081a1339304a22b31a131",
    );
    check(RoomOp::Message(MessageOp::Pin { target: 4, to: Switch::Off }), "81a2323081a1349204a132");
    let vote = MessageOp::Vote { target: 4, answers: [0, 2].into() };
    check(RoomOp::Message(vote), "81a2323081a231359204920002");
    check(RoomOp::Message(MessageOp::EndPoll { target: 4 }), "81a2323081a231369104");
}

#[test]
fn commands_about_files_keep_their_bytes() {
    let details = FileDetails {
        name: "n".into(),
        mime: "m".into(),
        kind: FileKind::File,
        original: StoredFile { hash: FileHash([1; 32]), bytes: 2 },
        previews: Vec::new(),
        width: None,
        height: None,
        duration_ms: None,
    };
    let add = FileOp::Add { file: FileId([3; 16]), details: Box::new(details) };
    let (id, hash) = (format!("c410{}", "03".repeat(16)), format!("92c420{}02", "01".repeat(32)));
    check(RoomOp::File(add), &format!("81a2323181a13192{id}98a16ea16da133{hash}90c0c0c0"));
    check(RoomOp::File(FileOp::Report { seq: 4 }), "81a2323181a1329104");
}
