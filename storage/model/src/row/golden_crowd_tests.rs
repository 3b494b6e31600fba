//! Golden bytes of the rows and events of rooms with a crowd.

use super::golden_tests::{check, user};
use super::*;
use crate::id::{LinkId, LinkSecret, SessionId};

#[test]
fn a_frozen_room_and_its_signals_keep_their_bytes() {
    let plain = RoomRow::new(RoomKind::Open, "t".into(), String::new(), 1);
    let fields: String = plain.encode().unwrap().iter().skip(3).map(|byte| format!("{byte:02x}")).collect();
    let empty = "00929200009400000000c200c2c2";
    check(RoomRow { is_frozen: true, ..plain.clone() }, &format!("dc001b{fields}{empty}c3"));
    check(RoomRow { signals: vec!["h".into()], ..plain }, &format!("dc001c{fields}{empty}c291a168"));
}

#[test]
fn the_names_of_members_keep_their_bytes() {
    let member = MemberRow::new(MemberState::Invited, Role::Owner, 1, 2);
    let fields = "a132a13301029001010000000093000090";
    check(MemberRow { display_name: "M".into(), ..member.clone() }, &format!("9d{fields}a14d"));
    let nickname = Some(Box::new(Nickname { text: "N".into(), key: 7 }));
    check(MemberRow { nickname, ..member }, &format!("9e{fields}a092a14e07"));
    check(NicknameRow { user: user() }, "91a56d696e6a69");
}

#[test]
fn a_watch_link_keeps_its_bytes() {
    let id = format!("c410{}", "01".repeat(16));
    let link = RoomLink {
        id: LinkId([1; 16]),
        secret: LinkSecret([1; 16]),
        by: user(),
        made_ms: 2,
        until: Until(3),
        uses_max: None,
        uses: 0,
        signs_up: false,
        makes_admin: false,
        watch: Some(WatchTerms { has_files: true, has_signals: false, key: Some(SessionId([1; 16])) }),
    };
    check(LinksRow { links: vec![link] }, &format!("91919a{id}{id}a56d696e6a690203c000c2c293c3c2{id}"));
}

#[test]
fn events_of_a_crowd_keep_their_bytes() {
    let event = |body, golden: &str| {
        let row = EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 };
        check(row, &format!("9501a56d696e6a690203{golden}"));
    };
    event(EventBody::Named { target: user() }, "81a331363191a56d696e6a69");
    let revoked = EventBody::WatchLinkRevoked { link: LinkId([1; 16]) };
    event(revoked, &format!("81a331363291c410{}", "01".repeat(16)));
    let frozen = RoomChange { is_frozen: Some(true), ..RoomChange::default() };
    event(EventBody::Changed(Box::new(frozen)), "81a1389ac0c0c09090c0c0c0c0c3");
    let signals = RoomChange { signals: Some(vec!["h".into()]), ..RoomChange::default() };
    event(EventBody::Changed(Box::new(signals)), "81a1389bc0c0c09090c0c0c0c0c091a168");
}
