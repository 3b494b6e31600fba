//! What a product's server does to rooms, by script.

use madang_model::row::{
    CustomData, EditedTo, EventBody, Extra, Mentions, Role, RoomKind, ServerAct, ServerRoomRow, Until, table,
};

use super::keyed_room;
use super::test_room::{ROOM, TestRoom, cid, user};
use crate::command::{
    MessageOp, ModerationOp, Outcome, Refusal, Repeat, Reply, RoomOp, ServerRoomOp, StaffRoomOp, StandsIn,
};

fn serve(room: &mut TestRoom, op: ServerRoomOp) -> Outcome {
    room.run("_server", RoomOp::ByServer { key: "shop".into(), op })
}

fn create(members: &[&str]) -> ServerRoomOp {
    let members = members.iter().map(|name| user(name)).collect();
    let (title, topic) = ("Order 7".to_owned(), String::new());
    ServerRoomOp::Create {
        room_key: Some("order-7".into()),
        title,
        topic,
        members,
        custom: None,
        setup: None,
    }
}

fn add(who: &str, role: Option<Role>) -> ServerRoomOp {
    ServerRoomOp::AddMember { user: user(who), role, bot_owner: None, notify: false }
}

fn send_by(key: &str) -> RoomOp {
    let extra = Extra { server: Some(key.into()), ..Extra::default() }.boxed();
    RoomOp::Send { cid: cid("c"), text: "paid".into(), after: None, extra, stands_in: StandsIn::Room }
}

fn order() -> TestRoom {
    let mut room = TestRoom::default();
    serve(&mut room, create(&["jun", "minji", "jun"])).unwrap();
    room
}

#[test]
fn the_id_of_a_keyed_room_never_changes() {
    assert_eq!(u128::from_be_bytes(keyed_room("order-7", 0).0), 0x213f_9940_26ba_3435_0e86_4bf8_1273_2431);
    assert_eq!(u128::from_be_bytes(keyed_room("order-7", 1).0), 0xb66c_9f9b_5040_6c53_7e6e_f927_c57b_7b60);
}

#[test]
fn a_room_is_made_once_and_nobody_owns_it() {
    let mut room = order();
    assert_eq!((room.role("jun"), room.role("minji")), (Some(Role::Member), Some(Role::Member)));
    assert_eq!((room.room_row().joined, room.effects().len()), (2, 2));
    let before = room.base.clone();
    serve(&mut room, create(&["sora"])).unwrap();
    assert_eq!(room.base, before);
    assert_eq!(room.run("jun", RoomOp::Invite(user("sora"))), Err(Refusal::Forbidden));
    room.ok("jun", RoomOp::Leave);
    room.ok("minji", RoomOp::Leave);
    serve(&mut room, add("sora", None)).unwrap();
    assert_eq!(room.role("sora"), Some(Role::Member));
    room.ok("admin", RoomOp::ByStaff(StaffRoomOp::Delete));
    assert_eq!(serve(&mut room, create(&[])), Err(Refusal::NoRoom));
}

#[test]
fn too_many_members_make_no_room() {
    let names: Vec<String> = (0..101).map(|number| format!("u{number}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    assert_eq!(serve(&mut TestRoom::default(), create(&names)), Err(Refusal::RoomFull { max: 100 }));
}

#[test]
fn each_change_is_audited_once_and_a_repeat_is_not() {
    let mut room = order();
    let custom = Some(CustomData("{}".into()));
    let change = ServerRoomOp::Change {
        title: None,
        topic: None,
        sort_title: String::new(),
        custom: custom.clone(),
        terms: Vec::new(),
    };
    let remove = ServerRoomOp::RemoveMember(user("jun"));
    for op in [
        add("sora", Some(Role::Moderator)),
        add("sora", Some(Role::Admin)),
        add("sora", None),
        remove,
        change,
    ] {
        serve(&mut room, op.clone()).unwrap();
        let before = room.base.clone();
        serve(&mut room, op).unwrap();
        assert_eq!(room.base, before);
    }
    assert_eq!((room.role("sora"), room.role("jun")), (Some(Role::Admin), None));
    assert_eq!(room.log().pop().unwrap().1, EventBody::Kicked { target: user("jun") });
    let row = ServerRoomRow { key: Some("order-7".into()), custom, is_ownerless: true, terms: Vec::new() };
    assert_eq!(room.load(table::SERVER_ROOM, &ROOM), Some(row));
    let [made, added, changed] = [ServerAct::RoomCreated, ServerAct::MemberAdded, ServerAct::RoomChanged];
    assert_eq!(room.server_acts(), [made, added, ServerAct::RoleChanged, ServerAct::MemberRemoved, changed]);
}

#[test]
fn bans_owners_and_direct_rooms_hold_against_a_server() {
    let mut room = TestRoom::of(RoomKind::Group, &["jun"]);
    serve(&mut room, add("jun", None)).unwrap();
    assert_eq!((room.room_row().joined, room.room_row().invited), (2, 0));
    let (target, reason) = (user("sora"), String::new());
    room.ok(
        "owner",
        RoomOp::Moderation(ModerationOp::Ban { target, until: Until::FOREVER, reason, for_ms: None }),
    );
    let bot = ServerRoomOp::AddMember {
        user: user("bot"),
        role: None,
        bot_owner: Some(user("sora")),
        notify: false,
    };
    for (op, refusal) in [
        (add("sora", None), Refusal::Banned { retry_after_ms: None }),
        (bot, Refusal::Banned { retry_after_ms: None }),
        (add("jun", Some(Role::Owner)), Refusal::OwnerFixed),
        (add("owner", Some(Role::Member)), Refusal::OwnerFixed),
        (ServerRoomOp::RemoveMember(user("owner")), Refusal::OwnerFixed),
        (create(&[]), Refusal::RoomExists),
    ] {
        assert_eq!(serve(&mut room, op), Err(refusal));
    }
    let forged = RoomOp::ByServer { key: "shop".into(), op: add("minji", None) };
    assert_eq!(room.run("owner", forged), Err(Refusal::Forbidden));
    assert_eq!(
        serve(&mut TestRoom::of(RoomKind::Direct, &["jun"]), add("sora", None)),
        Err(Refusal::DirectRoom)
    );
}

#[test]
fn a_server_sends_once_also_with_its_next_key() {
    for who in ["jun", "_server"] {
        let mut room = order();
        let Reply::Sent { seq, at_ms, .. } = room.ok(who, send_by("shop")) else { panic!("no message") };
        assert_eq!(room.ok(who, send_by("next")), Reply::Sent { seq, at_ms, dup: Repeat::Again });
        assert_eq!((room.entry(seq).user, room.unread("minji")), (user(who), 1));
        assert_eq!(room.server_acts(), [ServerAct::RoomCreated, ServerAct::MessageSent]);
        let to = Box::new(EditedTo {
            text: "unpaid".into(),
            data: None,
            mentions: Mentions::default(),
            live: None,
            details: None,
        });
        let edit = RoomOp::Message(MessageOp::Edit { target: seq, cid: None, to });
        assert_eq!(room.run("jun", edit), Err(Refusal::Forbidden));
    }
}

#[test]
fn a_server_sends_only_where_its_user_could() {
    let mut room = order();
    assert_eq!(room.run("sora", send_by("shop")), Err(Refusal::NoRoom));
    room.ok("admin", RoomOp::ByStaff(StaffRoomOp::Archive));
    for who in ["jun", "_server"] {
        assert_eq!(room.run(who, send_by("shop")), Err(Refusal::Archived));
    }
}
