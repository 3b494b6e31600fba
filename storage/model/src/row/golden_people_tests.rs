//! Golden bytes of the rows about contacts and staff, checked as in `golden_tests.rs`.

use super::golden_tests::{check, user};
use super::*;
use crate::id::{LinkId, LinkSecret, ReportId, RoomId};

#[test]
fn rows_about_people_keep_their_bytes() {
    let mine = ContactSide { version: 1, given: 2, cancelled: 3 };
    check(ContactRow { mine, theirs: ContactSide::default(), at_ms: 4 }, "93930102039300000004");
    check(BlockRow { blocked: Blocked::Yes, version: 1, at_ms: 2 }, "93a1320102");
    check(DirectBlocksRow { lesser: (Blocked::No, 1), greater: (Blocked::Yes, 2) }, "9292a1310192a13202");
    let (reading, findable) = (ReadPrivacy::Private, Findable::No);
    let names = vec!["m".to_owned()];
    check(ContactSettingsRow { contacts: 1, blocks: 2, reading, findable, names }, "950102a132a13291a16d");
}

#[test]
fn rows_of_the_desk_keep_their_bytes() {
    let (room, id) = (RoomId([1; 16]), format!("c410{}", "01".repeat(16)));
    let by = "a56d696e6a69";
    let report = ReportRow {
        by: user(),
        at_ms: 1,
        target: ReportTarget::Message { room, seq: 2, user: user() },
        reason: Reason::Other,
        note: "n".into(),
        context: vec![ReportQuote { seq: 2, at_ms: 3, user: user(), text: "x".into() }],
        state: ReportState::Taken,
        steps: vec![ReportStep { at_ms: 4, by: user(), state: ReportState::Taken, note: "s".into() }],
        is_unverified: false,
    };
    let fields = format!("{by}0181a13193{id}02{by}a136a16e91940203{by}a178a132919404{by}a132a173");
    check(report.clone(), &format!("98{fields}"));
    check(ReportRow { is_unverified: true, ..report }, &format!("99{fields}c3"));
    check(StaffRow { role: StaffRole::Admin, at_ms: 1, by: user() }, &format!("93a13201{by}"));
    let audit = |act| AuditRow { by: user(), act };
    let role = Some(StaffRole::Moderator);
    check(audit(AuditAction::Appointed { user: user(), role }), &format!("92{by}81a13192{by}a131"));
    let (until, reason) = (Until(7), "r".to_owned());
    let suspended = AuditAction::Suspended { user: user(), until, reason: reason.clone() };
    check(audit(suspended), &format!("92{by}81a13493{by}07a172"));
    check(audit(AuditAction::Restored { user: user() }), &format!("92{by}81a13591{by}"));
    check(audit(AuditAction::SessionEnded { user: user() }), &format!("92{by}81a2393391{by}"));
    check(audit(AuditAction::PasswordRenewed { user: user() }), &format!("92{by}81a2393491{by}"));
    check(audit(AuditAction::SecondFactorRemoved { user: user() }), &format!("92{by}81a331383091{by}"));
    check(audit(AuditAction::Readmitted { user: user() }), &format!("92{by}81a2393591{by}"));
    check(audit(AuditAction::SubjectGiven { user: user() }), &format!("92{by}81a2393691{by}"));
    check(audit(AuditAction::SubjectRemoved { user: user() }), &format!("92{by}81a2393791{by}"));
    let row = SuspensionRow { by: user(), at_ms: 1, until, reason: reason.clone() };
    check(row, &format!("94{by}0107a172"));
    let suspended = SuspendedRow { until, reason, version: 2, at_ms: 0 };
    check(suspended.clone(), "9307a17202");
    check(SuspendedRow { at_ms: 3, ..suspended }, "9407a1720203");
    let moved =
        AuditAction::Report { report: ReportId([1; 16]), state: ReportState::Open, note: String::new() };
    check(audit(moved), &format!("92{by}81a13293{id}a131a0"));
    let in_room = |act, golden: &str| {
        let act = AuditAction::Room { room, user: Some(user()), act };
        check(audit(act), &format!("92{by}81a13393{id}{by}{golden}"));
    };
    in_room(RoomAuditAction::Kicked, "a131");
    in_room(RoomAuditAction::Role(Role::Admin), "81a132a132");
    in_room(RoomAuditAction::Banned { reason: "r".into() }, "81a13391a172");
    in_room(RoomAuditAction::Unbanned, "a134");
    in_room(RoomAuditAction::Muted, "a135");
    in_room(RoomAuditAction::Unmuted, "a136");
    in_room(RoomAuditAction::Archived, "a137");
    in_room(RoomAuditAction::Unarchived, "a138");
    in_room(RoomAuditAction::Deleted, "a139");
    in_room(RoomAuditAction::MessageDeleted { seq: 7 }, "81a231309107");
    in_room(RoomAuditAction::Configured { seq: 7 }, "81a231319107");
    in_room(RoomAuditAction::LinkRevoked, "a23132");
    in_room(RoomAuditAction::DefaultSet, "a3313332");
    in_room(RoomAuditAction::DefaultUnset, "a3313333");
    in_room(RoomAuditAction::SignUpLinkMade, "a3313334");
}

#[test]
fn rows_for_newcomers_keep_their_bytes() {
    let (id, by) = (format!("c410{}", "01".repeat(16)), "a56d696e6a69");
    let mark = DefaultRoomMark { room: RoomId([1; 16]), by: user(), at_ms: 2 };
    check(DefaultRoomsRow { rooms: vec![mark] }, &format!("919193{id}{by}02"));
    let link = RoomLink {
        id: LinkId([1; 16]),
        secret: LinkSecret([1; 16]),
        by: user(),
        made_ms: 2,
        until: Until(3),
        uses_max: None,
        uses: 4,
        signs_up: true,
        makes_admin: false,
        watch: None,
    };
    let first = RoomLink { signs_up: false, makes_admin: true, ..link.clone() };
    check(LinksRow { links: vec![first] }, &format!("919199{id}{id}{by}0203c004c2c3"));
    check(LinksRow { links: vec![link] }, &format!("919198{id}{id}{by}0203c004c3"));
}

#[test]
fn rows_of_reset_links_keep_their_bytes() {
    let (session, id) = (crate::id::SessionId([1; 16]), format!("c410{}", "01".repeat(16)));
    let link = OneTimeLink { hash: [9; 32], made_ms: 1, for_ms: 2 };
    let (bytes, by) = (format!("93c420{}0102", "09".repeat(32)), "a56d696e6a69");
    for (maker, golden) in [
        (ResetLinkMaker::Device(session), format!("81a131{id}")),
        (ResetLinkMaker::Mail("a".into()), "81a132a161".to_owned()),
        (ResetLinkMaker::Admin { user: user(), password_mark: 3 }, format!("81a13392{by}03")),
        (ResetLinkMaker::Operator(user()), format!("81a134{by}")),
    ] {
        check(ResetLinkRow { link, maker }, &format!("92{bytes}{golden}"));
    }
    check(
        MailRow { address: "a".into(), is_confirmed: false, link: Some(link) },
        &format!("93a161c2{bytes}"),
    );
    check(DisplacedSessionsRow { sessions: vec![session], wiped: vec![] }, &format!("9191{id}"));
    check(DisplacedSessionsRow { sessions: vec![], wiped: vec![session] }, &format!("929091{id}"));
    let made = AuditRow { by: user(), act: AuditAction::ResetLinkMade { user: user() } };
    check(made, &format!("92{by}81a331343091{by}"));
    let (subject, reason) = (NotificationSubject::Login(session, "d".into()), NotificationReason::Login);
    assert_eq!(subject.key(), [[7].as_slice(), session.0.as_slice()].concat());
    let entries = vec![InboxEntry { subject, reason, by: user(), seq: 0, at_ms: 1, unread: Switch::On }];
    let inbox = InboxRow { entries, delivered: Vec::new() }.encode().unwrap();
    let hex: String = inbox.iter().map(|byte| format!("{byte:02x}")).collect();
    assert!(hex.starts_with(&format!("91919681a13792{id}a164a23131{by}0001")), "{hex}");
}
