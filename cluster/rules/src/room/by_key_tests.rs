//! Ordinary operations that a server key runs, and the list of its rooms, by script.

use madang_model::row::{CustomData, Extra, Role, RoomKind, table};

use super::test_room::{ROOM, TestRoom, cid, user};
use crate::command::{ModerationOp, Refusal, Repeat, Reply, RoomOp, RoomSetup, ServerRoomOp, StandsIn};

fn by_key(op: RoomOp) -> RoomOp {
    RoomOp::ByKey { key: "shop".into(), op: Box::new(op) }
}

fn send(id: &str) -> RoomOp {
    let extra = Extra { server: Some("shop".into()), ..Extra::default() }.boxed();
    RoomOp::Send { cid: cid(id), text: "paid".into(), after: None, extra, stands_in: StandsIn::Room }
}

fn terms(room: &TestRoom) -> Vec<u8> {
    room.base.0.keys().filter(|(table, _)| *table == table::id::ROOM_TERM).map(|(_, key)| key[7]).collect()
}

#[test]
fn a_key_owns_only_what_a_key_has_made_and_has_no_row_there() {
    let archive = by_key(RoomOp::Moderation(ModerationOp::Archive));
    assert_eq!(TestRoom::of(RoomKind::Group, &[]).run("_server", archive.clone()), Err(Refusal::NoRoom));

    let mut room = TestRoom::default();
    let setup = Some(RoomSetup { terms: vec![0, 1], places_max: None, open_as: None });
    let (title, topic, members) = (String::new(), String::new(), vec![user("jun")]);
    let by_server = |op| RoomOp::ByServer { key: "shop".into(), op };
    room.ok(
        "_server",
        by_server(ServerRoomOp::Create { room_key: None, title, topic, members, custom: None, setup }),
    );
    let (sort_title, custom) = (String::new(), Some(CustomData("{}".into())));
    room.ok(
        "_server",
        by_server(ServerRoomOp::Change { title: None, topic: None, sort_title, custom, terms: vec![0, 2] }),
    );
    assert_eq!(terms(&room), [0, 2]);
    assert_eq!(
        room.run("_server", by_key(RoomOp::SetRole(user("jun"), Role::Owner))),
        Err(Refusal::OwnerFixed)
    );
    assert_eq!(room.run("_server", by_key(RoomOp::MarkRead(1))), Err(Refusal::Forbidden));
    room.ok("_server", by_key(send("a")));
    room.ok("_server", archive);
    assert_eq!((room.role("_server"), room.room_row().joined), (None, 1));
    room.ok("_server", by_key(RoomOp::Moderation(ModerationOp::Delete)));
    assert!(terms(&room).is_empty());
}

#[test]
fn a_send_from_before_format_12_is_still_recognized_when_it_is_repeated() {
    let mut room = TestRoom::of(RoomKind::Group, &[]);
    room.ok("owner", send("a"));
    assert!(matches!(room.run("owner", by_key(send("a"))), Ok(Reply::Sent { dup: Repeat::Again, .. })));
    room.ok("owner", by_key(send("b")));
    assert!(room.load(table::SENT, (&ROOM, &user("owner"), &cid("b"))).is_none());
}
