//! Merges by script: what a first run brings, what a later one changes, and what it leaves alone.

use madang_model::id::Emoji;
use madang_model::row::{
    BanRow, Content, EventBody, MemberRow, Role, RoomChange, RoomKind, RoomLife, Switch, Until, table,
};

use crate::command::{
    ImportItem, ImportKey, ImportOp, MergeCounts, MergedMember, MergedMessage, MessageOp, ModerationOp,
    ReadPoint, Refusal, Reply, RoomFinish, RoomOp, RoomStart, StampedBy,
};
use crate::room::test_room::{ROOM, TestRoom, send, user};

/// Long after everything that is imported.
const NOW: u64 = 1_700_000_000_000;

fn key(id: &str) -> ImportKey {
    ImportKey::Id(id.to_owned())
}

fn said(who: &str, id: &str, at_ms: u64) -> MergedMessage {
    MergedMessage::plain(key(id), user(who), at_ms, id.to_owned())
}

fn message(message: MergedMessage) -> ImportItem {
    ImportItem::Message(Box::new(message))
}

fn member(who: &str, role: Role, read: Option<&str>, at_ms: Option<u64>) -> ImportItem {
    let read = ReadPoint { message: read.map(key), at_ms };
    ImportItem::Member(Box::new(MergedMember { read, ..MergedMember::plain(user(who), role) }))
}

fn start(kind: RoomKind) -> ImportItem {
    ImportItem::Start(Box::new(RoomStart {
        kind,
        pair: None,
        creator: user("owner"),
        title: "t".into(),
        topic: String::new(),
        created_ms: 5,
        server: None,
    }))
}

fn finish(kind: RoomKind) -> ImportItem {
    ImportItem::Finish(Box::new(RoomFinish {
        kind,
        life: RoomLife::Live,
        change: RoomChange::default(),
        sort_title: "s".into(),
        terms: Vec::new(),
        is_update: true,
    }))
}

/// The messages `a`, `b` and `c` have the seqs 2 to 4.
fn first_run() -> Vec<ImportItem> {
    vec![
        start(RoomKind::Group),
        message(said("owner", "a", 10)),
        message(said("owner", "b", 20)),
        message(said("owner", "c", 30)),
        member("owner", Role::Owner, None, None),
        member("jun", Role::Admin, Some("a"), None),
        member("ara", Role::Member, Some("gone"), Some(25)),
        member("bora", Role::Member, None, Some(0)),
        finish(RoomKind::Group),
    ]
}

impl TestRoom {
    fn merged(items: Vec<ImportItem>) -> Self {
        let mut room = Self::default();
        (room.now, room.by) = (NOW, StampedBy::Cluster);
        room.merge(items);
        room
    }

    fn merge(&mut self, items: Vec<ImportItem>) -> MergeCounts {
        match self.ok("operator", RoomOp::Import(ImportOp::Merge(items))) {
            Reply::Merged(counts, _) => counts,
            other => panic!("{other:?}"),
        }
    }

    fn text_at(&self, seq: u64) -> Option<String> {
        match self.entry(seq).body {
            EventBody::Message { text, .. } => Some(text),
            _ => None,
        }
    }
}

#[test]
fn each_member_has_unread_what_came_after_the_marker() {
    let mut room = TestRoom::merged(first_run());
    assert_eq!(["owner", "jun", "ara", "bora"].map(|who| room.unread(who)), [0, 2, 1, 3]);
    assert_eq!(["owner", "jun"].map(|who| room.role(who)), [Some(Role::Owner), Some(Role::Admin)]);
    assert_eq!(room.room_row().last_seq, 4, "members come without events");
}

#[test]
fn a_repeat_changes_no_row() {
    let mut room = TestRoom::merged(first_run());
    let before = room.base.0.clone();
    assert_eq!(room.merge(first_run()), MergeCounts::default());
    let changed =
        room.base.0.iter().filter(|(key, row)| key.0 != table::id::SHARD && before.get(*key) != Some(*row));
    assert_eq!(changed.count(), 0);
}

#[test]
fn a_later_run_adds_edits_and_deletes_at_the_time_of_the_room() {
    let mut room = TestRoom::merged(first_run());
    let edited = MergedMessage { text: "new".into(), edited_ms: Some(35), ..said("owner", "a", 10) };
    let deleted = MergedMessage { is_deleted: true, ..said("owner", "b", 20) };
    let reacted = MergedMessage {
        reactions: vec![(Emoji::parse("x").unwrap(), user("jun"))],
        ..said("owner", "c", 30)
    };
    let counts = room.merge(vec![
        message(edited),
        message(deleted),
        message(reacted),
        message(said("owner", "d", 40)),
        member("bora", Role::Member, None, Some(35)),
    ]);
    assert_eq!(counts, MergeCounts { added: 1, edited: 1, deleted: 1, ..MergeCounts::default() });
    assert_eq!([2, 3].map(|seq| room.text_at(seq)), [Some("new".to_owned()), None]);
    assert_eq!(room.entry(3).body.imported_id(), Some("b"));
    assert_eq!(
        (room.overlay(4).reactions.len(), room.room_row().last_event_ms, room.unread("bora")),
        (1, 40, 1)
    );

    room.merge(first_run());
    assert_eq!(
        [2, 3].map(|seq| room.text_at(seq)),
        [Some("new".to_owned()), None],
        "an older file undoes no edit or deletion"
    );
    assert_eq!((room.overlay(4).reactions.len(), room.unread("bora")), (0, 1));
}

#[test]
fn what_people_have_done_here_stays() {
    let mut room = TestRoom::merged(first_run());
    room.ok("owner", RoomOp::Message(MessageOp::DeleteCounted { target: 2 }));
    room.ok("owner", RoomOp::Kick(user("ara")));
    room.ok("owner", RoomOp::Message(MessageOp::Pin { target: 3, to: Switch::On }));
    let reacted = MergedMessage {
        reactions: vec![(Emoji::parse("x").unwrap(), user("jun"))],
        ..said("owner", "c", 30)
    };
    room.merge(vec![message(reacted)]);
    room.ok(
        "jun",
        RoomOp::Message(MessageOp::React { target: 4, emoji: Emoji::parse("y").unwrap(), to: Switch::On }),
    );
    let ban = ModerationOp::Ban {
        target: user("spam"),
        until: Until::FOREVER,
        reason: String::new(),
        for_ms: None,
    };
    room.ok("owner", RoomOp::Moderation(ban));
    room.ok("owner", RoomOp::Invite(user("guest")));
    let mut again = first_run();
    again.extend([
        ImportItem::Ban(user("spam"), None),
        member("spam", Role::Member, None, None),
        ImportItem::Departure(user("guest")),
    ]);
    assert_eq!(room.merge(again).kept_out, 2);
    assert_eq!(room.text_at(2), None);
    assert!(room.overlay(3).pinned_ms.is_some());
    assert_eq!(Vec::from_iter(room.overlay(4).reactions.iter().map(|kind| kind.emoji.to_string())), ["y"]);
    assert_eq!(["ara", "spam", "guest"].map(|who| room.role(who)), [None, None, Some(Role::Member)]);
}

#[test]
fn whoever_an_import_has_removed_can_come_back_with_a_later_seq() {
    let mut room = TestRoom::merged(first_run());
    let ban = BanRow { by: user("owner"), at_ms: 1, until: Until::FOREVER, reason: String::new() };
    room.merge(vec![
        ImportItem::Departure(user("owner")),
        ImportItem::Ban(user("jun"), Some(ban)),
        ImportItem::Departure(user("ara")),
    ]);
    assert_eq!(["owner", "jun", "ara"].map(|who| room.role(who)), [Some(Role::Owner), None, None]);
    room.merge(vec![member("ara", Role::Member, None, None)]);
    assert_eq!(room.entry(room.room_row().last_seq).body, EventBody::Joined);
}

#[test]
fn an_open_room_is_listed_only_when_it_is_finished_and_never_takes_a_private_one() {
    let is_listed = |room: &TestRoom| room.base.0.contains_key(&table::DIRECTORY.row_key(("s", &ROOM)));
    let mut room = TestRoom::merged(vec![start(RoomKind::Open), member("owner", Role::Owner, None, None)]);
    assert!(!is_listed(&room) && room.run("jun", RoomOp::Join).is_err());
    room.merge(vec![start(RoomKind::Open), finish(RoomKind::Open)]);
    assert!(is_listed(&room));
    assert_eq!(room.run("operator", RoomOp::Import(ImportOp::Merge(first_run()))), Err(Refusal::RoomExists));
}

#[test]
fn a_room_that_an_import_fills_has_places_left() {
    let mut items = vec![start(RoomKind::Group)];
    items.extend((0..120).map(|number| member(&format!("u{number}"), Role::Member, None, None)));
    items.push(finish(RoomKind::Group));
    let mut room = TestRoom::merged(items);
    room.ok("u0", RoomOp::Invite(user("one-more")));
}

#[test]
fn an_old_id_is_no_cid_and_a_message_of_this_room_does_not_come_back_twice() {
    let mut room = TestRoom::merged(first_run());
    let Reply::Sent { seq, at_ms, .. } = room.ok("owner", send("a", "here")) else { panic!() };
    assert_eq!(seq, 5);
    assert_eq!(room.merge(vec![message(said("owner", &ImportKey::own_id(seq, at_ms), at_ms))]).added, 0);
    assert_eq!(room.text_at(seq).as_deref(), Some("here"));
}

#[test]
fn a_mention_is_unread_for_a_member_who_comes_after_it() {
    let jun = MergedMember {
        read: ReadPoint { message: Some(key("a")), at_ms: None },
        mentions: vec![key("a"), key("c")],
        ..MergedMember::plain(user("haru"), Role::Member)
    };
    let mut room = TestRoom::merged(first_run());
    room.merge(vec![ImportItem::Member(Box::new(jun))]);
    let row: MemberRow = room.load(table::MEMBER, (&ROOM, &user("haru"))).unwrap();
    assert_eq!(row.mentions, [4]);
}

#[test]
fn a_deletion_needs_no_kind_and_takes_the_id_of_a_room_that_was_never_here() {
    let mut open = TestRoom::merged(vec![start(RoomKind::Open), finish(RoomKind::Open)]);
    assert_eq!(open.merge(vec![ImportItem::Delete]).rooms, 0);
    for room in [open, TestRoom::merged(vec![ImportItem::Delete])] {
        assert_eq!(room.room_row().life, RoomLife::Deleted);
    }
}

#[test]
fn a_direct_room_without_member_lines_is_read_only_by_its_first_import() {
    let ImportItem::Start(group) = start(RoomKind::Direct) else { panic!() };
    let start = ImportItem::Start(Box::new(RoomStart { pair: Some((user("jun"), user("owner"))), ..*group }));
    let assumed = ImportItem::Member(Box::new(MergedMember {
        is_assumed: true,
        ..MergedMember::plain(user("jun"), Role::Member)
    }));
    let run = |id, at_ms| {
        vec![start.clone(), message(said("owner", id, at_ms)), assumed.clone(), finish(RoomKind::Direct)]
    };
    let mut room = TestRoom::merged(run("a", 10));
    assert_eq!(room.unread("jun"), 0);
    room.merge(run("b", 20));
    assert_eq!(room.unread("jun"), 1);
}

#[test]
fn encrypted_data_is_edited_too() {
    let opaque = |data: &str| MergedMessage {
        content: Content::Opaque { scheme: "s".into(), data: data.into(), file: None },
        ..said("owner", "a", 10)
    };
    let mut room = TestRoom::merged(vec![start(RoomKind::Group), message(opaque("AAAA"))]);
    assert_eq!(room.merge(vec![message(opaque("BBBB"))]).edited, 1);
    assert!(
        matches!(room.entry(2).body, EventBody::Message { extra: Some(extra), .. } if extra.content == opaque("BBBB").content)
    );
}

#[test]
fn a_line_that_has_not_changed_undoes_no_moderation() {
    let ban = BanRow { by: user("owner"), at_ms: 1, until: Until::FOREVER, reason: String::new() };
    let lines = [first_run(), vec![ImportItem::Ban(user("spam"), Some(ban))]].concat();
    let mut room = TestRoom::merged(lines.clone());
    room.ok("owner", RoomOp::SetRole(user("jun"), Role::Member));
    let mute = ModerationOp::Mute { target: user("ara"), until: Until::FOREVER, for_ms: None };
    for op in [mute, ModerationOp::Unban(user("spam")), ModerationOp::Archive] {
        room.ok("owner", RoomOp::Moderation(op));
    }
    let before = room.base.0.clone();
    room.merge(lines);
    let changed =
        room.base.0.iter().filter(|(key, row)| key.0 != table::id::SHARD && before.get(*key) != Some(*row));
    assert_eq!(changed.count(), 0);

    room.merge(vec![member("jun", Role::Moderator, None, None)]);
    assert_eq!(room.role("jun"), Some(Role::Moderator));
}

#[test]
fn a_later_run_does_not_mark_as_read_what_was_written_here() {
    let mut room = TestRoom::merged(first_run());
    room.ok("jun", send("here", "hello"));
    room.merge(first_run());
    assert_eq!(room.unread("owner"), 1);

    room.merge(vec![message(said("jun", "d", 40)), member("owner", Role::Owner, None, None)]);
    assert_eq!(room.unread("owner"), 0);
}
