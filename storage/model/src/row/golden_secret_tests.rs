//! Golden bytes of the rows of secret rooms, checked as in `golden_tests.rs`.

use bytes::Bytes;

use super::golden_tests::{check, user};
use super::*;
use crate::id::{Cid, DeviceKey, FileId, RoomId, SessionId};

const USER: &str = "a56d696e6a69";
const DEVICE: SecretDevice =
    SecretDevice { session: SessionId([1; 16]), key: DeviceKey([2; 32]), is_unlinked: false };

/// The bytes of an id of 16 ones, and of the device's key.
fn id_and_key() -> (String, String) {
    (format!("c410{}", "01".repeat(16)), format!("c420{}", "02".repeat(32)))
}

#[test]
fn rows_of_secret_rooms_and_devices_keep_their_bytes() {
    let ((id, key), blob) = (id_and_key(), || Bytes::from_static(b"b"));
    let roster = Roster::from([(user(), [DEVICE.key].into())]);
    let member = SecretMember { joined_seq: 3, version: 4, devices: vec![(DEVICE, 5)] };
    let room = SecretRoomRow {
        commit_seq: 1,
        at: Some(GroupEpoch { group: blob(), epoch: 2 }),
        commit_needed: true,
        roster: roster.clone(),
        members: [(user(), member)].into(),
        turn: Some((DEVICE.session, 6)),
    };
    check(room, &format!("960192c4016202c381{USER}91{key}81{USER}930304919292{id}{key}0592{id}06"));
    let commit = SecretCommitRow { roster, added: Roster::new(), commit: Some(blob()), welcome: None };
    check(commit, &format!("9481{USER}91{key}80c40162c0"));
    let of_user = SecretUserRow {
        version: 1,
        devices: vec![DEVICE],
        rooms: [(RoomId([1; 16]), 2)].into(),
        reset_ms: None,
    };
    let devices = vec![SecretDevice { is_unlinked: true, ..DEVICE }];
    let reset = SecretUserRow { devices, reset_ms: Some(7), ..of_user.clone() };
    check(reset, &format!("94019193{id}{key}c381{id}0207"));
    check(of_user, &format!("93019192{id}{key}81{id}02"));
    let stock =
        KeyPackagesRow { batch: 1, packages: vec![blob()], last_resort: blob(), claims: vec![(user(), 2)] };
    check(stock, &format!("940191c40162c401629192{USER}02"));
    let plain = RoomRow::new(RoomKind::Group, "t".into(), String::new(), 1);
    let fields: String = plain.encode().unwrap().iter().skip(3).map(|byte| format!("{byte:02x}")).collect();
    check(RoomRow { is_secret: true, ..plain }, &format!("dc0019{fields}00929200009400000000c200c3"));
}

#[test]
fn events_of_secret_rooms_keep_their_bytes() {
    let event = |body, golden: &str| {
        let row = EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 };
        check(row, &format!("9501{USER}0203{golden}"));
    };
    let cid = || Cid::parse("c").unwrap();
    event(EventBody::Commit { cid: cid(), previous: 4, is_restart: true }, "81a332353093a16304c3");
    event(EventBody::Devices, "a3323531");
    event(EventBody::SecretChange { cid: cid(), target: 4, data: "d".into() }, "81a332353293a16304a164");
    let content = Content::Opaque { scheme: "s".into(), data: "d".into(), file: Some(FileId([1; 16])) };
    let extra = Extra { content, ..Extra::default() }.boxed();
    event(
        EventBody::Message { cid: cid(), text: String::new(), extra },
        &format!("81a13193a163a09581a13693a173a164{}c0c09290a131c0", id_and_key().0),
    );
}

#[test]
fn effects_of_secret_rooms_keep_their_bytes() {
    let ((id, key), room) = (id_and_key(), RoomId([1; 16]));
    let effect = Effect::SecretJoined { user: user(), room, joined_seq: 3 };
    check(OutboxRow { effect }, &format!("9181a332353093{USER}{id}03"));
    let effect =
        Effect::SecretDevices { room, user: user(), joined_seq: 3, version: 4, devices: vec![DEVICE] };
    check(OutboxRow { effect }, &format!("9181a332353195{id}{USER}03049192{id}{key}"));
}
