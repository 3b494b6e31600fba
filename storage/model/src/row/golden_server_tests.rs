//! Golden bytes of the rows of servers, buttons and live messages, checked as in `golden_tests.rs`.

use super::golden_tests::check;
use super::*;
use crate::id::{Cid, RoomId, UserId};

fn event(body: EventBody) -> EventRow {
    EventRow { at_ms: 1, user: UserId::of_server(), pos: 2, messages: 3, body, messages_in_threads: 0 }
}

fn custom() -> Option<CustomData> {
    Some(CustomData("{}".into()))
}

#[test]
fn messages_and_their_events_keep_their_bytes() {
    let cid = Cid::parse("c").unwrap();
    let message =
        |extra: Extra| event(EventBody::Message { cid: cid.clone(), text: "x".into(), extra: extra.boxed() });
    let buttons =
        vec![Button { id: "a".into(), label: "A".into(), style: Some(ButtonStyle::Danger), once: false }];
    let end = LiveEnd { state: LiveState::Stopped, buttons: buttons.clone(), custom: custom() };
    let now = Some(Box::new(EditedTo {
        text: "y".into(),
        data: None,
        mentions: Mentions::default(),
        live: Some(end),
        details: None,
    }));
    check(
        message(Extra { custom: custom(), ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a17897a131c0c09290a131c0c0a27b7d",
    );
    check(
        message(Extra { buttons, ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a17898a131c0c09290a131c0c0c09193a161a141a132",
    );
    check(
        message(Extra { server: Some("k".into()), ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a17899a131c0c09290a131c0c0c090a16b",
    );
    check(
        message(Extra { live: Some(LiveState::Writing), ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a1789ba131c0c09290a131c0c0c090c0a13100",
    );
    check(
        message(Extra { live: Some(LiveState::Abandoned), live_end_seq: 5, ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a1789ba131c0c09290a131c0c0c090c0a13405",
    );
    check(
        event(EventBody::Edited { target: 4, cid: None, now }),
        "9501a75f736572766572020381a232319304c094a179c09290a13193a1339193a161a141a132a27b7d",
    );
    check(
        event(EventBody::Pressed { target: 4, cid, button: "a".into(), once: false }),
        "9501a75f736572766572020381a33136309304a163a161",
    );
    check(
        OpenLiveRow { open: vec![OpenLive { seq: 4, at_ms: 1, stopped_by: None }], spent: vec![] },
        "9191920401",
    );
}

#[test]
fn ends_of_live_messages_and_changing_buttons_keep_their_bytes() {
    let jun = || crate::id::UserId::parse("jun").ok();
    let message = |extra: Extra| {
        event(EventBody::Message { cid: Cid::parse("c").unwrap(), text: "x".into(), extra: extra.boxed() })
    };
    let failed =
        Extra { live: Some(LiveState::Failed), live_end_seq: 5, counts_at_end: true, ..Extra::default() };
    check(
        message(Extra { stop_by: Some(Vec::new()), stopped_by: jun(), ..failed }),
        "9501a75f736572766572020381a13193a163a1789ea131c0c09290a131c0c0c090c0a13505c390a36a756e",
    );
    check(
        message(Extra { keeps_unread: true, ..Extra::default() }),
        "9501a75f736572766572020381a13193a163a1789fa131c0c09290a131c0c0c090c0c000c2c0c0c3",
    );
    let buttons = Some(vec![Button { id: "a".into(), label: "A".into(), style: None, once: true }]);
    let details =
        Some(super::EditDetails { is_without_text: true, buttons, custom: custom(), stopped_by: jun() });
    let now = EditedTo { text: "y".into(), data: None, mentions: Mentions::default(), live: None, details };
    check(
        event(EventBody::Edited { target: 4, cid: None, now: Some(Box::new(now)) }),
        "9501a75f736572766572020381a232319304c095a179c09290a131c094c39194a161a141c0c3a27b7da36a756e",
    );
    check(
        event(EventBody::Pressed {
            target: 4,
            cid: Cid::parse("c").unwrap(),
            button: "a".into(),
            once: true,
        }),
        "9501a75f736572766572020381a33136309404a163a161c3",
    );
    check(
        OpenLiveRow { open: vec![OpenLive { seq: 4, at_ms: 1, stopped_by: jun() }], spent: vec![] },
        "9191930401a36a756e",
    );
    check(OpenLiveRow { open: vec![], spent: vec![(4, "r".into())] }, "9290919204a172");
}

#[test]
fn what_servers_and_bots_store_keeps_its_bytes() {
    let (display_name, password_hash, state) = ("M".to_owned(), String::new(), AccountState::Open);
    let user = UserRow {
        display_name,
        password_hash,
        created_ms: 1,
        sessions: vec![],
        state,
        picture: None,
        custom: custom(),
    };
    let commands = vec![BotCommand { name: "n".into(), description: "d".into(), usage: Some("u".into()) }];
    let (key, room) = ("k".to_owned(), Some(RoomId([1; 16])));
    let act = AuditAction::Server { key, act: ServerAct::MessageSent, room, user: None, seq: Some(4) };
    check(user, "97a14da00190a131c0a27b7d");
    let listed = |terms| ServerRoomRow { key: Some("k".into()), custom: custom(), is_ownerless: true, terms };
    check(listed(Vec::new()), "93a16ba27b7dc3");
    check(listed(vec![0, 7]), "94a16ba27b7dc3920007");
    check(BotCommandsRow { commands }, "919193a16ea164a175");
    check(
        AuditRow { by: UserId::of_server(), act },
        "92a75f73657276657281a331363095a16ba23130c41001010101010101010101010101010101c004",
    );
    let bits = BotScope::OF_KEYS.map(|scope| rmp_serde::to_vec(&BotScopes::from_iter([scope])).unwrap());
    assert_eq!(bits, [[8], [4], [2], [16]]);
}

#[test]
fn what_keys_do_as_members_keeps_its_bytes() {
    let scopes =
        BotScopes::from_iter([BotScope::Read, BotScope::Write, BotScope::Moderate, BotScope::Accounts]);
    assert_eq!(rmp_serde::to_vec(&scopes).unwrap(), [0xcc, 0xe1]);
    let change = super::RoomChange { custom: custom(), ..super::RoomChange::default() };
    assert_eq!(rmp_serde::to_vec(&change).unwrap(), b"\x99\xc0\xc0\xc0\x90\x90\xc0\xc0\xc0\xa2{}");
    let cid = crate::id::Cid::parse("c").unwrap();
    assert_eq!(rmp_serde::to_vec(&cid.of_key()).unwrap(), b"\xa2 c");
    assert_eq!(crate::msgpack::from_slice::<crate::id::Cid>(b"\xa2 c").unwrap().as_written(), cid);
}

#[test]
fn a_room_with_a_server_row_writes_the_empty_fields_before_its_flag() {
    let plain = RoomRow::new(RoomKind::Group, "t".into(), String::new(), 1);
    let fields: String = plain.encode().unwrap().iter().skip(3).map(|byte| format!("{byte:02x}")).collect();
    check(RoomRow { last_live_seq: 4, ..plain.clone() }, &format!("dc0018{fields}00929200009400000000c204"));
    check(RoomRow { has_server_row: true, ..plain }, &format!("dc0017{fields}00929200009400000000c3"));
}
