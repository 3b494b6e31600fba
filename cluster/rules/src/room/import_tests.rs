//! Imports by script: dates, threads, repeats, and who hears of them.

use madang_model::id::Emoji;
use madang_model::row::{EventBody, Role, RoomKind, RoomLife, Switch, table};

use super::test_room::{ROOM, TestRoom, cid, send, user};
use crate::command::{
    ImportOp, ImportedMessage, MessageOp, ModerationOp, Outcome, Refusal, Reply, RoomOp, StampedBy, StandsIn,
};

/// Long after everything that is imported.
const NOW: u64 = 1_700_000_000_000;

fn said(who: &str, id: &str, at_ms: u64) -> ImportedMessage {
    ImportedMessage {
        user: user(who),
        cid: cid(id),
        at_ms,
        text: id.to_owned(),
        root: None,
        stands_in: StandsIn::Room,
        reactions: Vec::new(),
        is_pinned: false,
    }
}

fn reply(who: &str, id: &str, at_ms: u64, root: (&str, &str)) -> ImportedMessage {
    ImportedMessage {
        root: Some((user(root.0), cid(root.1))),
        stands_in: StandsIn::Thread,
        ..said(who, id, at_ms)
    }
}

fn admit(members: &[&str], kind: RoomKind, life: RoomLife) -> ImportOp {
    let members = members.iter().map(|name| user(name)).collect();
    ImportOp::Admit { members, kind, life, sort_title: "s".into() }
}

impl TestRoom {
    fn begun() -> Self {
        let mut room = Self::default();
        (room.now, room.by) = (NOW, StampedBy::Cluster);
        room.import(ImportOp::Begin { title: "t".into(), topic: String::new(), created_ms: 5 }).unwrap();
        room
    }

    fn import(&mut self, op: ImportOp) -> Outcome {
        self.run("operator", RoomOp::Import(op))
    }

    fn add(&mut self, messages: &[ImportedMessage]) -> u64 {
        match self.import(ImportOp::Add(messages.to_vec())).unwrap() {
            Reply::Imported { added } => added,
            other => panic!("{other:?}"),
        }
    }

    fn is_listed(&self) -> bool {
        self.base.0.contains_key(&table::DIRECTORY.row_key(("s", &ROOM)))
    }
}

#[test]
fn messages_keep_their_dates_authors_order_and_threads() {
    let mut room = TestRoom::begun();
    let messages = [
        said("jun", "a", 10),
        said("minji", "b", 20),
        reply("minji", "c", 30, ("jun", "a")),
        reply("jun", "d", 40, ("jun", "gone")),
        said("jun", "e", NOW * 2),
    ];
    assert_eq!(room.add(&messages), 5);
    let log: Vec<_> = (1..=6).map(|seq| room.entry(seq)).collect();
    let times: Vec<u64> = log.iter().map(|row| row.at_ms).collect();
    assert_eq!(times[..5], [5, 10, 20, 30, 40]);
    assert!(times[5] <= room.now, "nobody wrote in the future");
    assert_eq!((log[1].user.as_str(), log[2].user.as_str()), ("jun", "minji"));
    let root = |seq: u64| match &room.entry(seq).body {
        EventBody::Message { extra, .. } => extra.as_ref().unwrap().thread.map(|thread| thread.root),
        other => panic!("{other:?}"),
    };
    assert_eq!((root(4), root(5)), (Some(2), None), "a reply without its root stands alone");
    assert_eq!(room.overlay(2).thread.unwrap().replies, 1);
}

#[test]
fn the_same_import_changes_nothing_and_a_later_one_adds_what_is_new() {
    let mut room = TestRoom::begun();
    let messages = [said("jun", "a", 10), reply("minji", "b", 20, ("jun", "a"))];
    assert_eq!(room.add(&messages[..1]), 1, "it was cut short");
    assert_eq!(room.add(&messages), 1);
    let open = admit(&["jun", "minji", "jun"], RoomKind::Open, RoomLife::Live);
    room.import(open.clone()).unwrap();
    room.ok("minji", RoomOp::Leave);
    let (before, now) = (room.base.clone(), room.now);
    room.import(ImportOp::Begin { title: "other".into(), topic: String::new(), created_ms: 1 }).unwrap();
    assert_eq!(room.add(&messages), 0);
    room.import(open).unwrap();
    room.base.0.retain(|(table, _), _| *table != table::id::SHARD);
    let mut expected = before;
    expected.0.retain(|(table, _), _| *table != table::id::SHARD);
    assert_eq!(room.base, expected, "who has left does not come back either");

    room.ok("jun", send("x", "after the move"));
    assert_eq!(room.add(&[said("minji", "c", 30)]), 1);
    assert_eq!(room.unread("jun"), 0, "imported messages are read");
    assert!(room.room_row().last_event_ms >= now, "an old message does not take the room down in lists");
}

#[test]
fn nobody_finds_a_room_before_its_people_come_in() {
    let mut room = TestRoom::begun();
    room.add(&[said("jun", "a", 10)]);
    assert_eq!(room.run("haru", RoomOp::Join), Err(Refusal::NoRoom));
    assert!(!room.is_listed());
    room.import(admit(&["minji", "jun"], RoomKind::Open, RoomLife::Live)).unwrap();
    assert!(room.is_listed());
    assert_eq!((room.role("minji"), room.role("jun")), (Some(Role::Owner), Some(Role::Member)));
    assert_eq!((room.unread("jun"), room.room_row().joined, room.room_row().last_seq), (0, 2, 2));
    room.ok("haru", RoomOp::Join);
}

#[test]
fn an_archived_room_stays_archived_and_a_deleted_one_deleted() {
    let mut room = TestRoom::begun();
    room.import(admit(&["jun"], RoomKind::Open, RoomLife::Archived)).unwrap();
    assert!(!room.is_listed());
    assert_eq!(room.run("jun", send("x", "hi")), Err(Refusal::Archived));
    room.ok("jun", RoomOp::Moderation(ModerationOp::Unarchive));
    assert!(room.is_listed());
    room.ok("jun", RoomOp::Moderation(ModerationOp::Delete));
    let begin = ImportOp::Begin { title: "t".into(), topic: String::new(), created_ms: 5 };
    assert_eq!(room.import(begin), Err(Refusal::NoRoom));
    assert_eq!(room.import(ImportOp::Add(vec![said("jun", "a", 10)])), Err(Refusal::NoRoom));
}

#[test]
fn reactions_come_with_their_message_and_can_be_taken_back() {
    let mut room = TestRoom::begun();
    let emoji = |text: &str| Emoji::parse(text).unwrap();
    let mut reactions =
        vec![(emoji("👍"), user("jun")), (emoji("👍"), user("jun")), (emoji("👍"), user("minji"))];
    reactions.extend((0..30).map(|number| (emoji(&format!(":{number}:")), user("jun"))));
    let message = [ImportedMessage { reactions, ..said("jun", "a", 10) }];
    room.add(&message);
    let counts = |room: &TestRoom| {
        let reactions = room.overlay(2).reactions;
        (reactions[0].count, reactions.len())
    };
    assert_eq!((counts(&room), room.room_row().last_seq), ((2, super::REACTION_KINDS_MAX), 2));
    room.import(admit(&["jun"], RoomKind::Group, RoomLife::Live)).unwrap();
    room.ok("jun", RoomOp::Message(MessageOp::React { target: 2, emoji: emoji("👍"), to: Switch::Off }));
    room.add(&message);
    assert_eq!(counts(&room).0, 1, "the same import does not bring it back");
}

#[test]
fn later_members_enter_and_change_nobody_who_is_there() {
    let mut room = TestRoom::begun();
    room.import(admit(&["jun"], RoomKind::Group, RoomLife::Live)).unwrap();
    room.ok("jun", send("here", "x"));
    room.import(ImportOp::Enter(vec![user("minji"), user("jun"), user("minji")])).unwrap();
    assert_eq!((room.role("jun"), room.role("minji")), (Some(Role::Owner), Some(Role::Member)));
    assert_eq!((room.room_row().joined, room.unread("minji")), (2, 0));
}

#[test]
fn a_direct_room_is_as_old_as_it_was_and_takes_no_third() {
    let mut room = TestRoom::default();
    (room.now, room.by) = (NOW, StampedBy::Cluster);
    let begin = |with: &str| RoomOp::Import(ImportOp::BeginDirect { with: user(with), created_ms: 5 });
    room.ok("minji", begin("jun"));
    room.ok("jun", begin("minji"));
    room.add(&[said("jun", "a", 10)]);
    assert_eq!((room.room_row().created_ms, room.room_row().last_seq, room.unread("minji")), (5, 2, 0));
    assert_eq!(room.run("minji", begin("haru")), Err(Refusal::RoomExists));
    assert_eq!(room.run("minji", RoomOp::Invite(user("haru"))), Err(Refusal::DirectRoom));
    assert_eq!(room.import(ImportOp::Enter(vec![user("haru")])), Err(Refusal::DirectRoom));
}

#[test]
fn pins_and_admins_come_once_and_without_events() {
    let mut room = TestRoom::begun();
    let pinned = |number: usize| ImportedMessage { is_pinned: true, ..said("jun", &format!("c{number}"), 9) };
    let messages: Vec<_> = (0..=super::PINS_MAX).map(pinned).collect();
    room.add(&messages);
    assert_eq!([51, 52].map(|seq| room.overlay(seq).pinned_ms), [Some(9), None]);
    for admins in [["minji", "jun", "sol"], ["haru"; 3]] {
        let (members, admins) = (["minji", "jun", "haru"].map(user).into(), admins.map(user).into());
        let (kind, life) = (RoomKind::Open, RoomLife::Live);
        room.import(ImportOp::AdmitTeam { members, admins, kind, life, sort_title: "s".into() }).unwrap();
        let roles = ["minji", "jun", "haru", "sol"].map(|who| room.role(who));
        assert_eq!(roles, [Some(Role::Owner), Some(Role::Admin), Some(Role::Member), None]);
    }
    assert_eq!(room.room_row().last_seq, 52);
}
