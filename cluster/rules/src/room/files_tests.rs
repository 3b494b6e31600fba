//! Tests of the rules for files.

use madang_model::id::FileId;
use madang_model::row::{
    Content, Effect, EventBody, Extra, FileDetails, FileHash, FileKind, FileState, Media, MediaPlace,
    OutboxRow, RoomKind, Row, StoredFile, Switch, table,
};

use super::test_room::{ROOM, TestRoom, cid};
use super::{WAITING_FILE_MS, evidence_room};
use crate::command::{FileOp, MessageOp, ModerationOp, Op, Refusal, Reply, RoomOp, StandsIn, SweepOp};
use crate::rows::RowSet;

const FILE: FileId = FileId([9; 16]);

fn add(file: FileId) -> RoomOp {
    let details = FileDetails {
        name: "cat.png".into(),
        mime: "image/png".into(),
        kind: FileKind::Image,
        original: StoredFile { hash: FileHash([1; 32]), bytes: 100 },
        previews: Vec::new(),
        width: Some(4),
        height: Some(3),
        duration_ms: None,
    };
    RoomOp::File(FileOp::Add { file, details: Box::new(details) })
}

fn media(name: &str, bytes: Option<u64>, width: Option<u32>, height: Option<u32>) -> Media {
    let (place, mime) = (MediaPlace::File(FILE), if bytes.is_some() { "image/png" } else { "" }.to_owned());
    Media { place, name: name.into(), mime, bytes, width, height, duration_ms: None, waveform: Vec::new() }
}

fn send(id: &str) -> RoomOp {
    let content = Content::Image(media("another name", None, Some(1), None));
    let extra = Extra { content, ..Extra::default() }.boxed();
    RoomOp::Send { cid: cid(id), text: String::new(), after: None, extra, stands_in: StandsIn::Room }
}

fn room() -> TestRoom {
    let mut room = TestRoom::of(RoomKind::Group, &["jun"]);
    room.ok("jun", RoomOp::Join);
    room
}

fn state(room: &TestRoom, file: FileId) -> Option<FileState> {
    let row = RowSet::new(&room.base).load(table::FILE, (&ROOM, &file)).unwrap();
    row.map(|row| row.state)
}

/// What the newest effect says of the size of a user's files.
fn told_bytes(room: &TestRoom) -> u64 {
    let effects = room.base.0.iter().filter(|((table, _), _)| *table == table::id::OUTBOX);
    let newest = effects.filter_map(|(_, row)| match OutboxRow::decode(row).unwrap().effect {
        Effect::Files { total, .. } => Some(total),
        _ => None,
    });
    newest.max_by_key(|total| total.version).unwrap().bytes
}

#[test]
fn a_message_names_a_file_once_and_says_what_it_really_is() {
    let mut room = room();
    assert_eq!(room.run("jun", send("a")), Err(Refusal::NoFile));
    room.ok("jun", add(FILE));
    room.ok("jun", add(FILE));
    assert_eq!((state(&room, FILE), told_bytes(&room)), (Some(FileState::Waiting), 100));
    assert_eq!(room.run("owner", add(FILE)), Err(Refusal::NoFile), "the id is taken");
    assert_eq!(room.run("owner", send("b")), Err(Refusal::NoFile), "to know its id is not enough");
    let Reply::Sent { seq, .. } = room.ok("jun", send("a")) else { panic!() };
    assert_eq!(state(&room, FILE), Some(FileState::Sent { seq }));
    let EventBody::Message { extra, .. } = room.entry(seq).body else { panic!() };
    assert_eq!(extra.unwrap().content, Content::Image(media("cat.png", Some(100), Some(4), Some(3))));
    room.ok("jun", send("a"));
    assert_eq!(room.run("jun", send("c")), Err(Refusal::NoFile), "another message names it");
}

#[test]
fn a_file_goes_with_its_message_unless_it_was_reported() {
    let mut room = room();
    let other = FileId([8; 16]);
    room.ok("jun", add(FILE));
    let Reply::Sent { seq, .. } = room.ok("jun", send("a")) else { panic!() };
    room.ok("jun", RoomOp::Message(MessageOp::Delete { target: seq }));
    assert_eq!((state(&room, FILE), told_bytes(&room)), (None, 0));
    room.ok("jun", add(FILE));
    room.ok("jun", add(other));
    let Reply::Sent { seq, .. } = room.ok("jun", send("b")) else { panic!() };
    room.ok("owner", RoomOp::File(FileOp::Report { seq }));
    room.ok("jun", RoomOp::Message(MessageOp::Delete { target: seq }));
    assert_eq!((state(&room, FILE), told_bytes(&room)), (Some(FileState::Evidence), 200));
}

#[test]
fn a_file_that_nobody_sends_is_removed_after_a_day_and_all_with_their_room() {
    let mut room = room();
    let sweep = |files: &[FileId]| Op::Sweep(SweepOp::Files { room: ROOM, files: files.to_vec() });
    let sent = FileId([8; 16]);
    room.ok("jun", add(FILE));
    room.ok("jun", send("a"));
    room.ok("jun", add(sent));
    room.apply(sweep(&[FILE, sent])).unwrap();
    assert!(state(&room, FILE).is_some() && state(&room, sent).is_some());
    room.now += WAITING_FILE_MS;
    room.apply(sweep(&[FILE, sent])).unwrap();
    assert!(state(&room, FILE).is_some() && state(&room, sent).is_none());
    room.ok("owner", RoomOp::Moderation(crate::command::ModerationOp::Delete));
    room.apply(sweep(&[FILE])).unwrap();
    assert_eq!((state(&room, FILE), told_bytes(&room)), (None, 0));
}

#[test]
fn a_reported_file_outlasts_its_message_and_its_room_until_no_report_needs_it() {
    let kept = evidence_room(&ROOM);
    assert_eq!(
        (kept.0, evidence_room(&kept)),
        ([255, 255, 0, 0, 7, 132, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1], kept)
    );
    let is_kept = |room: &TestRoom| room.base.0.contains_key(&table::FILE.row_key((&kept, &FILE)));
    let review = |room: &mut TestRoom, under, needed| {
        room.apply(Op::Sweep(SweepOp::ReportedFile { room: under, file: FILE, needed })).unwrap();
    };
    let (hold, older) = (|seq| FileOp::Hold { seq }, |seq| FileOp::Report { seq });
    for (report, is_deleted) in
        [(hold as fn(u64) -> FileOp, false), (hold, true), (older, false), (older, true)]
    {
        let mut room = room();
        room.ok("jun", add(FILE));
        let Reply::Sent { seq, .. } = room.ok("jun", send("a")) else { panic!() };
        room.ok("owner", RoomOp::File(report(seq)));
        review(&mut room, ROOM, Switch::Off);
        assert_eq!(state(&room, FILE), Some(FileState::Sent { seq }));
        room.ok("owner", RoomOp::File(report(seq)));
        if is_deleted {
            room.ok("jun", RoomOp::Message(MessageOp::Delete { target: seq }));
        }
        if report(seq) == older(seq) {
            review(&mut room, ROOM, Switch::On);
        }
        room.ok("owner", RoomOp::Moderation(ModerationOp::Delete));
        room.apply(Op::Sweep(SweepOp::Files { room: ROOM, files: vec![FILE] })).unwrap();
        review(&mut room, kept, Switch::On);
        assert_eq!((state(&room, FILE), is_kept(&room)), (None, true));
        review(&mut room, kept, Switch::Off);
        assert_eq!((is_kept(&room), told_bytes(&room)), (false, 0));
    }
}
