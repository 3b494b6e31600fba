//! Golden bytes of every row: a change here changes the format on disk.

use super::*;
use crate::id::{Cid, FileId, IdentityId, RoomId, SessionId, UserId};

pub(super) fn user() -> UserId {
    UserId::parse("minji").unwrap()
}

pub(super) fn check<R: Row + PartialEq + std::fmt::Debug>(row: R, golden: &str) {
    let bytes = row.encode().unwrap();
    let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
    assert_eq!(hex, golden, "{row:?}");
    assert_eq!(R::decode(&bytes).unwrap(), row);
}

#[test]
fn event_rows_keep_their_bytes() {
    let event = |body| EventRow { at_ms: 1, user: user(), pos: 2, messages: 3, body, messages_in_threads: 0 };
    let cid = Cid::parse("c1").unwrap();
    check(
        event(EventBody::Message { cid, text: "hi".into(), extra: None }),
        "9501a56d696e6a69020381a13192a26331a26869",
    );
    check(
        event(EventBody::Created { kind: RoomKind::Open, title: "t".into() }),
        "9501a56d696e6a69020381a13292a133a174",
    );
    check(event(EventBody::Joined), "9501a56d696e6a690203a133");
    let in_threads = EventRow { messages_in_threads: 2, ..event(EventBody::Joined) };
    check(in_threads, "9601a56d696e6a690203a13302");
    check(event(EventBody::Left), "9501a56d696e6a690203a134");
    check(event(EventBody::Invited { target: user() }), "9501a56d696e6a69020381a13591a56d696e6a69");
    check(event(EventBody::Kicked { target: user() }), "9501a56d696e6a69020381a13691a56d696e6a69");
    let role = EventBody::Role { target: user(), role: Role::Admin };
    check(event(role), "9501a56d696e6a69020381a13792a56d696e6a69a132");
    let changed = RoomChange { title: Some("t".into()), ..RoomChange::default() };
    check(event(EventBody::Changed(Box::new(changed))), "9501a56d696e6a69020381a13897a174c0c09090c0c0");
    let retention = Some(Retention { days: 7, messages: 8 });
    let changed = RoomChange { retention, ..RoomChange::default() };
    check(event(EventBody::Changed(Box::new(changed))), "9501a56d696e6a69020381a13898c0c0c09090c0c0920708");
    check(event(EventBody::Expired { after: 4, before: 5 }), "9501a56d696e6a69020381a3313430920405");
}

#[test]
fn room_and_member_rows_keep_their_bytes() {
    let room = RoomRow {
        last_seq: 2,
        last_message_seq: 3,
        last_event_ms: 4,
        messages: 5,
        joined: 6,
        invited: 7,
        pair: Some((user(), user())),
        ..RoomRow::new(RoomKind::Direct, "t".into(), String::new(), 1)
    };
    let bytes =
        "a131a174a00102030405060792a56d696e6a69a56d696e6a6990a131a00096a131a133a131a133a131a133000200a0";
    check(room.clone(), &format!("dc0014{bytes}"));
    check(RoomRow { messages_in_threads: 8, ..room.clone() }, &format!("dc0015{bytes}08"));
    let expired = ExpiredLog { through: 3, told: 4, messages: 5, messages_in_threads: 6 };
    let retention = RoomRetention { own: Retention { days: 1, messages: 2 }, expired };
    check(RoomRow { retention, ..room }, &format!("dc0016{bytes}00929201029403040506"));
    let member = MemberRow::new(MemberState::Invited, Role::Owner, 1, 2);
    check(member.clone(), "99a132a13301029001010000");
    let muted = MemberRow { muted_ms: 3, ..member.clone() };
    check(muted.clone(), "9aa132a1330102900101000003");
    check(MemberRow { read_messages_in_threads: 4, ..muted }, "9ba132a133010290010100000304");
    let threads = vec![super::ThreadMarker { root: 7, read_seq: 8, follows: super::Switch::On }];
    let markers = super::ReadMarkers { version: 5, inexact_through: 6, threads, unfollowed: Vec::new() };
    let unfollowed = super::ReadMarkers { unfollowed: vec![9], ..markers.clone() };
    check(
        MemberRow { markers: unfollowed, ..member.clone() },
        "9ca132a13301029001010000000094050691930708a1319109",
    );
    check(MemberRow { markers, ..member.clone() }, "9ca132a13301029001010000000093050691930708a131");
    check(MemberRow { read_messages_in_threads: 4, ..member }, "9ba132a133010290010100000004");
    check(SentRow { seq: 1, at_ms: 2, hash: Some(3) }, "93010203");
}

#[test]
fn presence_rows_keep_their_bytes() {
    let status = Status { text: "t".into(), emoji: "e".into(), expires_ms: Some(9) };
    let row = PresenceRow {
        visibility: Visibility::Invisible,
        status: Some(status),
        last_active_ms: 7,
        said_ms: 0,
    };
    check(row.clone(), "93a13293a174a1650907");
    check(PresenceRow { said_ms: 8, ..row }, "94a13293a174a165090708");
    check(PresenceRow::default(), "93a131c000");
}

#[test]
fn account_and_outbox_rows_keep_their_bytes() {
    let (state, picture) = (AccountState::Open, None);
    let (display_name, password_hash) = ("M".into(), "h".into());
    let account = UserRow {
        display_name,
        password_hash,
        created_ms: 1,
        sessions: vec![],
        state,
        picture,
        custom: None,
    };
    check(account.clone(), "94a14da1680190");
    let state = AccountState::Deleted { at_ms: 2 };
    check(UserRow { state, ..account.clone() }, "95a14da168019081a1339102");
    let picture = Some(FileId([3; 16]));
    check(UserRow { picture, ..account }, &format!("96a14da1680190a131c410{}", "03".repeat(16)));
    let session = SessionRow {
        token_hash: [9; 32],
        device: "d".into(),
        created_ms: 1,
        seen_ms: 2,
        scopes: None,
        late: None,
        ends_ms: None,
    };
    check(session.clone(), &format!("94c420{}a1640102", "09".repeat(32)));
    let limited = SessionRow { ends_ms: Some(5), ..session.clone() };
    check(limited, &format!("97c420{}a1640102c0c005", "09".repeat(32)));
    let late = Some(LateTokens { newest_issued_ms: 3, behind_ms: 4 });
    check(SessionRow { late, ..session }, &format!("96c420{}a1640102c0920304", "09".repeat(32)));
    let state = Some(MemberState::Joined);
    let (by, quiet) = (Some(user()), Until(4));
    let row = UserRoomRow {
        state,
        room_seq: 1,
        pos: 2,
        by,
        at_ms: 3,
        quiet,
        pinned_ms: 5,
        notify: RoomNotifications::All,
        subscription: None,
        archive: ArchiveMark::default(),
    };
    check(row, "97a1310102a56d696e6a69030405");
    let room = RoomId([1; 16]);
    check(LeftRoomRow { room, pos: 2 }, &format!("92c410{}02", "01".repeat(16)));
    check(LeftRoomsRow { number: 3, forgotten_pos: 4 }, "920304");
    let effect = Effect::UserRoom { user: user(), room, state: None, room_seq: 7, by: None, at_ms: 8 };
    check(OutboxRow { effect }, &format!("9181a13196a56d696e6a69c410{}c007c008", "01".repeat(16)));
}

#[test]
fn identity_rows_keep_their_bytes() {
    check(IdentityRow { user: user(), former: None }, "91a56d696e6a69");
    let former = Some(FormerAccounts { first: user(), tokens_until_ms: 2 });
    check(IdentityRow { user: user(), former }, "92a56d696e6a6992a56d696e6a6902");
    let row = |newest_issued_ms, is_readmitted| AccountIdentityRow {
        identity: IdentityId([1; 32]),
        ended: vec![(SessionId([2; 16]), 3)],
        newest_issued_ms,
        is_readmitted,
        subject: None,
        permits: Vec::new(),
    };
    let golden = format!("c420{}9192c410{}03", "01".repeat(32), "02".repeat(16));
    check(row(None, false), &format!("92{golden}"));
    let permits = vec![super::UserPermit::FindPeople, super::UserPermit::CreateBots];
    check(AccountIdentityRow { permits, ..row(None, false) }, &format!("96{golden}c0c2c092a131a135"));
    check(
        AccountIdentityRow { subject: Some("7".into()), ..row(None, false) },
        &format!("95{golden}c0c2a137"),
    );
    check(row(Some(4), false), &format!("93{golden}04"));
    check(row(None, true), &format!("94{golden}c0c3"));
}
