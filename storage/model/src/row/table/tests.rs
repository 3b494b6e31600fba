use super::*;

#[test]
fn each_table_has_rows_of_its_own() {
    let room = RoomRow::new(RoomKind::Open, "yard".into(), String::new(), 1);
    let row = room.encode().unwrap();
    check_row(id::ROOM, &row).unwrap();
    for table in [id::MEMBER, id::USER, id::WEBHOOK_TARGET, 255] {
        assert!(check_row(table, &row).is_err(), "{table}");
    }
}

#[test]
fn golden_bytes_of_keys_stay_as_they_are() {
    let (room, link) = (&RoomId(*b"room-room-room-1"), &LinkId(*b"link-link-link-1"));
    let (file, report) = (&FileId(*b"file-file-file-1"), &ReportId(*b"report-report-01"));
    let (jun, cid) = (&UserId::parse("jun").unwrap(), &Cid::parse("c1").unwrap());
    let check = |(_, key): (u8, Vec<u8>), golden: &str| assert_eq!(key, golden.as_bytes());
    check(USER.row_key(jun), "jun");
    check(MEMBER.row_key((room, jun)), "room-room-room-1jun");
    check(ROOM_LOG.row_key((room, 0x102)), "room-room-room-1\0\0\0\0\0\0\x01\x02");
    check(NICKNAME.row_key((room, 7)), "room-room-room-1\0\0\0\0\0\0\0\x07");
    check(SENT.row_key((room, jun, cid)), "room-room-room-1jun\0c1");
    check(SESSION.row_key((jun, &SessionId(*b"session-session1"))), "jun\0session-session1");
    check(LINK_USE.row_key((room, link, jun)), "room-room-room-1link-link-link-1jun");
    check(SIGN_UP_USE.row_key((SignUpLink(*link), jun)), "link-link-link-1\0jun");
    check(DIRECTORY.row_key(("yard", room)), "yard\0room-room-room-1");
    check(WAITING_FILE.row_key((7, room, file)), "\0\0\0\0\0\0\0\x07room-room-room-1file-file-file-1");
    check(REPORT_QUEUE.row_key((ReportState::Taken, 7, report)), "\x02\0\0\0\0\0\0\0\x07report-report-01");
    check(PUSH_QUEUE.row_key((7, jun, &NotificationSubject::Reports)), "\0\0\0\0\0\0\0\x07jun\0\x06");
    check(IDENTITY.row_key(&IdentityId([b'i'; 32])), &"i".repeat(32));
    check(SIGN_UP_LINKS.row_key(()), "links");
    let emoji = &Emoji::parse("+1").unwrap();
    check(REACTION.row_key((room, 7, emoji, jun)), "room-room-room-1\0\0\0\0\0\0\0\x07+1\0jun");
    assert_eq!(jun.key_prefix(), b"jun\0");
    assert_eq!((room, jun).key_prefix(), b"room-room-room-1jun\0");
    assert_eq!((room, link).key_prefix(), b"room-room-room-1link-link-link-1");
}
