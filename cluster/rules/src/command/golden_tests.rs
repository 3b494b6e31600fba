//! Golden bytes of commands and replies: they are in raft logs, and sent between nodes of different versions.

use madang_model::folder_stamp::FolderStamp;
use madang_model::id::{Cid, FileId, IdentityId, LinkId, LinkSecret, ReportId, SessionId};
use madang_model::row::{
    Blocked, ContactSide, FileHash, Findable, PictureRow, ReadPrivacy, Reason, ReportQuote, ReportState,
    ReportTarget, Role, RoomKind, StaffRole, Status, StoredFile, SuspendedRow, Until, Visibility,
};

use super::*;
use crate::meta::{
    CertificateOrder, ClusterKey, HeatLimits, JoinLimits, NodeState, RetentionLimits, SharedCertificate,
    ShedLimits, Tunables,
};

pub(super) fn user() -> UserId {
    UserId::parse("minji").unwrap()
}

pub(super) fn check<T: Serialize + serde::de::DeserializeOwned + PartialEq + fmt::Debug>(
    value: T,
    golden: &str,
) {
    let bytes = rmp_serde::to_vec(&value).unwrap();
    let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
    assert_eq!(hex, golden, "{value:?}");
    assert_eq!(madang_model::msgpack::from_slice::<T>(&bytes).unwrap(), value);
}

pub(super) fn command(op: Op) -> Command {
    Command::by_node(1, op)
}

pub(super) fn room(op: RoomOp) -> Command {
    command(Op::Room { room: RoomId([1; 16]), user: user(), op })
}

pub(super) fn account(op: AccountOp) -> Command {
    command(Op::User { user: user(), op })
}

/// The first bytes of every room command.
pub(super) const ROOM_HEAD: &str = "920181a13193c41001010101010101010101010101010101a56d696e6a69";
/// The first bytes of every account command.
pub(super) const USER_HEAD: &str = "920181a13292a56d696e6a69";

#[test]
fn room_commands_keep_their_bytes() {
    let check = |op, golden: &str| check(room(op), &format!("{ROOM_HEAD}{golden}"));
    let (title, topic, sort_title) = ("t".to_owned(), String::new(), "s".to_owned());
    check(
        RoomOp::Create { kind: RoomKind::Group, title, topic, members: vec![user()], sort_title },
        "81a13195a132a174a091a56d696e6a69a173",
    );
    let cid = Cid::parse("c").unwrap();
    check(
        RoomOp::Send {
            cid: cid.clone(),
            text: "x".into(),
            after: None,
            extra: None,
            stands_in: StandsIn::Room,
        },
        "81a13293a163a178c0",
    );
    let (text, after) = ("x".into(), Some(cid.clone()));
    check(RoomOp::Send { cid, text, after, extra: None, stands_in: StandsIn::Room }, "81a13293a163a178a163");
    check(RoomOp::Join, "a133");
    check(RoomOp::Leave, "a134");
    check(RoomOp::Invite(user()), "81a135a56d696e6a69");
    check(RoomOp::Kick(user()), "81a136a56d696e6a69");
    check(RoomOp::SetRole(user(), Role::Owner), "81a13792a56d696e6a69a133");
    check(RoomOp::MarkRead(7), "81a13907");
    check(RoomOp::MarkReadPrivately(7), "81a2363007");
    check(RoomOp::MarkReceived(7), "81a2363107");
    check(RoomOp::Decline, "a23632");
    check(RoomOp::LeaveForGood { successor: Some(user()) }, "81a2393091a56d696e6a69");
}

#[test]
fn presence_commands_keep_their_bytes() {
    let check =
        |op, golden: &str| check(account(AccountOp::Presence(op)), &format!("{USER_HEAD}81a23930{golden}"));
    let status = Status { text: "t".into(), emoji: "e".into(), expires_ms: Some(9) };
    let (visibility, status) = (Some(Visibility::Invisible), Some(StatusChange::Set(status)));
    check(PresenceOp::Show { visibility, status, status_for_ms: None }, "81a13192a13281a13193a174a16509");
    check(
        PresenceOp::Show { visibility: None, status: Some(StatusChange::Clear), status_for_ms: None },
        "81a13192c0a132",
    );
    check(PresenceOp::WentOffline { last_active_ms: 7 }, "81a1329107");
}

#[test]
fn account_commands_keep_their_bytes() {
    let check = |op, golden: &str| check(account(op), &format!("{USER_HEAD}{golden}"));
    let names = vec!["m".to_owned()];
    let (display_name, password_hash) = ("M".to_owned(), "h".to_owned());
    check(
        AccountOp::SignUp { display_name: display_name.clone(), password_hash, names: names.clone() },
        "81a13193a14da16891a16d",
    );
    let session = SessionId([2; 16]);
    let id = format!("c410{}", "02".repeat(16));
    let (device, checked) = ("d".into(), Some("h".into()));
    let open = AccountOp::OpenSession { session, token_hash: [3; 32], device, sessions_max: 16, checked };
    check(open, &format!("81a13295{id}c420{}a16410a168", "03".repeat(32)));
    check(AccountOp::CloseSession(session), &format!("81a133{id}"));
    let set = AccountOp::SetPassword { old_hash: "o".into(), new_hash: "n".into(), keep: session };
    check(set, &format!("81a13493a16fa16e{id}"));
    check(AccountOp::SetProfile { display_name, names }, "81a13592a14d91a16d");
    check(AccountOp::RenewPassword { old_hash: "o".into(), new_hash: "n".into() }, "81a13692a16fa16e");
    check(AccountOp::EndSession { session, by: user() }, &format!("81a2393392{id}a56d696e6a69"));
    check(AccountOp::GivePassword { new_hash: "n".into(), by: user() }, "81a2393492a16ea56d696e6a69");
    let people = |op, golden: &str| check(AccountOp::Contact(op), &format!("81a23630{golden}"));
    people(ContactOp::Request(user()), "81a131a56d696e6a69");
    people(ContactOp::Accept(user()), "81a132a56d696e6a69");
    people(ContactOp::Decline(user()), "81a133a56d696e6a69");
    people(ContactOp::Remove(user()), "81a134a56d696e6a69");
    people(ContactOp::Block(user()), "81a135a56d696e6a69");
    people(ContactOp::Unblock(user()), "81a136a56d696e6a69");
    let (reading, findable) = (Some(ReadPrivacy::Private), Some(Findable::No));
    people(ContactOp::Show { reading, findable }, "81a13792a132a132");
    check(AccountOp::SessionSeen(session), &format!("81a23631{id}"));
    let delete = AccountOp::Delete { checked: Some("h".into()), by: Some(user()) };
    check(delete, "81a2393292a168a56d696e6a69");
    check(AccountOp::Erase { checked: None, by: Some(user()) }, "81a2393592c0a56d696e6a69");
    let (display_name, password_hash, names) = ("M".to_owned(), "h".to_owned(), vec!["m".to_owned()]);
    let invited =
        AccountOp::SignUpInvited { display_name, password_hash, names, invitation: LinkId([4; 16]) };
    check(invited, &format!("81a2393194a14da16891a16dc410{}", "04".repeat(16)));
    let stored = StoredFile { hash: FileHash([5; 32]), bytes: 6 };
    let picture = PictureRow { picture: FileId([4; 16]), mime: "m".into(), stored };
    let golden = format!("93c410{}a16d92c420{}06", "04".repeat(16), "05".repeat(32));
    check(AccountOp::SetPicture(Some(picture)), &format!("81a23730{golden}"));
    check(AccountOp::SetPicture(None), "81a23730c0");
}

#[test]
fn other_commands_and_answers_keep_their_bytes() {
    let room = RoomId([1; 16]);
    let effect = Effect::UserRoom { user: user(), room, state: None, room_seq: 2, by: None, at_ms: 3 };
    check(
        command(Op::Effect(effect)),
        "920181a13381a13196a56d696e6a69c41001010101010101010101010101010101c002c003",
    );
    check(command(Op::OutboxDone(vec![1, 2])), "920181a134920102");
    let refile = |op, golden: &str| check(command(Op::Reindex(op)), &format!("920181a23431{golden}"));
    let (name, text) = ("M".to_owned(), "m".to_owned());
    refile(
        ReindexOp::User { user: user(), display_name: name.clone(), names: vec![text.clone()] },
        "81a13193a56d696e6a69a14d91a16d",
    );
    refile(
        ReindexOp::Room { room, title: name, sort_title: text },
        &format!("81a13293c410{}a14da16d", "01".repeat(16)),
    );
    check(Reply::Done { outbox: vec![1] }, "81a131919101");
    check(Reply::Sent { seq: 1, at_ms: 2, dup: Repeat::Again }, "81a132930102a132");
    let read = |unread_in_threads| Reply::Read { read_seq: 1, unread: 2, mentions: 3, unread_in_threads };
    check(read(0), "81a13393010203");
    check(read(1), "81a1339401020301");
    check(Reply::Joined { node: 4 }, "81a1349104");
    check(Refusal::NoRoom, "a131");
    check(Refusal::RoomFull { max: 100 }, "81a231319164");
    check(Refusal::OfStaff, "a23730");
    check(Refusal::Suspended { reason: "r".into(), retry_after_ms: Some(7) }, "81a2373192a17207");
}

#[test]
fn commands_to_the_desk_and_effects_on_people_keep_their_bytes() {
    let report = ReportId([5; 16]);
    let id = format!("c410{}", "05".repeat(16));
    let safety = |op, golden: &str| {
        let command = command(Op::Staff { by: user(), standing: Authority::Named, op });
        check(command, &format!("920181a2363093a56d696e6a69a132{golden}"));
    };
    let quoted = ReportQuote { seq: 1, at_ms: 2, user: user(), text: "x".into() };
    let (target, note) = (ReportTarget::User(user()), "n".to_owned());
    safety(
        StaffOp::Report {
            report,
            target,
            reason: Reason::Hate,
            note: note.clone(),
            context: vec![quoted],
            is_unverified: false,
        },
        &format!("81a13195{id}81a132a56d696e6a69a133a16e91940102a56d696e6a69a178"),
    );
    let to = ReportState::Taken;
    safety(StaffOp::Move { report, to, note }, &format!("81a13293{id}a132a16e"));
    let role = Some(StaffRole::Moderator);
    safety(StaffOp::Appoint { user: user(), role }, "81a13392a56d696e6a69a131");
    let (until, reason) = (Until(7), "r".to_owned());
    safety(
        StaffOp::Suspend { user: user(), until, reason: reason.clone(), for_ms: None },
        "81a13493a56d696e6a6907a172",
    );
    safety(StaffOp::Restore(user()), "81a135a56d696e6a69");
    let (secret, link) = (LinkSecret([5; 16]), LinkId([4; 16]));
    let (five, four) = (format!("c410{}", "05".repeat(16)), format!("c410{}", "04".repeat(16)));
    let invite = StaffOp::Invite { secret, for_ms: Some(6), uses_max: Some(7), makes_admin: false };
    safety(invite, &format!("81a2393093{five}0607"));
    let first = StaffOp::Invite { secret, for_ms: Some(6), uses_max: Some(1), makes_admin: true };
    safety(first, &format!("81a2393094{five}0601c3"));
    safety(StaffOp::RevokeInvitation(link), &format!("81a23931{four}"));
    safety(StaffOp::UseInvitation(secret), &format!("81a23932{five}"));
    safety(StaffOp::StepDown { role: None, remaining: user() }, "81a13692c0a56d696e6a69");
    safety(StaffOp::ReturnInvitation(link), &format!("81a23933{four}"));
    let default = StaffOp::SetDefaultRoom(RoomId([4; 16]), madang_model::row::Switch::On);
    safety(default, &format!("81a331313492{four}a131"));

    let effect = |effect, golden: &str| check(command(Op::Effect(effect)), &format!("920181a133{golden}"));
    let now = SuspendedRow { until, reason, version: 2, at_ms: 0 };
    effect(Effect::Suspended { user: user(), now }, "81a2363392a56d696e6a699307a17202");
    let room = RoomId([1; 16]);
    let room_id = format!("c410{}", "01".repeat(16));
    let side = ContactSide { version: 3, given: 2, cancelled: 1 };
    effect(Effect::Contact { from: user(), to: user(), side }, "81a2363093a56d696e6a69a56d696e6a6993030201");
    effect(
        Effect::PairBlock { room, by: user(), other: user(), blocked: Blocked::Yes, version: 4 },
        &format!("81a2363195{room_id}a56d696e6a69a56d696e6a69a13204"),
    );
    effect(
        Effect::Declined { room, user: user(), room_seq: 6 },
        &format!("81a2363293{room_id}a56d696e6a6906"),
    );
}

#[test]
fn commands_to_meta_keep_their_bytes() {
    let check = |op, golden: &str| check(command(Op::Meta(op)), &format!("920181a135{golden}"));
    let (peer, http, zone) = ("p:1".to_owned(), "h:2".to_owned(), "z".to_owned());
    let node = NewNode { incarnation: 9, peer, http, zone, weight: 100, protocol: 1, stamp: None };
    let node_bytes = "9609a3703a31a3683a32a17a6401";
    let form = MetaOp::Form { cluster_id: [4; 16], shards: 16, replication: 3, node: node.clone() };
    check(form, &format!("81a13194c410{}1003{node_bytes}", "04".repeat(16)));
    check(MetaOp::Join { node: node.clone() }, &format!("81a13291{node_bytes}"));
    check(MetaOp::NodeStarted { node: 2, now: node.clone() }, &format!("81a1339202{node_bytes}"));
    let stamp = Some(FolderStamp { count: 3, mark: 4 });
    check(
        MetaOp::NodeStarted { node: 2, now: NewNode { stamp, ..node } },
        "81a13392029709a3703a31a3683a32a17a6401920304",
    );
    for (number, state) in (0x31..).zip([
        NodeState::Joining,
        NodeState::Up,
        NodeState::Draining,
        NodeState::Leaving,
        NodeState::Gone,
        NodeState::Away,
    ]) {
        check(MetaOp::SetState { node: 2, state }, &format!("81a1349202a1{number:x}"));
    }
    check(MetaOp::Remove { node: 2 }, "81a1359102");
    check(MetaOp::Place { group: 3, replicas: vec![1, 2], was: vec![1] }, "81a13693039201029101");
    let tunables = Tunables {
        moves_at_once: 2,
        move_bytes_per_second: 3,
        promote_lag_entries_max: 4,
        substitute_after_ms: 5,
        heat: HeatLimits {
            sends_per_s: 6,
            fetches_per_s: 7,
            joins_per_s: 8,
            hot_after_ms: 9,
            cool_percent: 10,
            cool_after_ms: 11,
        },
        shed: ShedLimits {
            typing: 12,
            presence: 13,
            receipts: 14,
            reactions: 15,
            coalesced: 16,
            heads: 17,
            step_up_ms: 18,
            cool_percent: 19,
            step_down_ms: 20,
            pages_per_s: 21,
        },
        joins: JoinLimits { per_s: 22, burst: 23 },
        retention: RetentionLimits::default(),
    };
    let bytes = "81a13791970203040596060708090a0b9a0c0d0e0f10111213141592 1617".replace(' ', "");
    check(MetaOp::Tune { tunables: tunables.clone() }, &bytes);
    let by_minji = bytes.replace("81a13791", "81a2313192a56d696e6a69");
    check(MetaOp::TuneBy { by: Some(user()), tunables: tunables.clone() }, &by_minji);
    check(
        MetaOp::TuneBy { by: None, tunables: tunables.clone() },
        &bytes.replace("81a13791", "81a2313192c0"),
    );
    let retention = RetentionLimits { days: 24, messages: 25, longer: 1, every_ms: 26, audit_sends_days: 0 };
    let bytes = format!("{}941819011a", bytes.replacen("9197", "9198", 1));
    check(MetaOp::Tune { tunables: Tunables { retention, ..tunables } }, &bytes);
    self::check(RetentionLimits { audit_sends_days: 27, ..retention }, "951819011a1b");
    check(MetaOp::TuneNamed { by: None, values: [("a".into(), 2)].into() }, "81a2333092c081a16102");
    check(MetaOp::RaiseMachineVersion { to: 2 }, "81a1389102");
    check(MetaOp::SwitchFormat { to: 2 }, "81a1399102");
    check(MetaOp::Renew { node: 2 }, "81a231339102");
    check(MetaOp::NoteBackup, "a23138");
    check(MetaOp::ConfirmCredentials, "a23139");
    check(MetaOp::NoteGateways { addresses: vec!["a".into()] }, "81a33234319191a161");
    check(MetaOp::LeadIn { region: "a".into() }, "81a332343091a161");
    let key = ClusterKey::new([5; 32]);
    check(MetaOp::SetKey { key }, &format!("81a2313091c420{}", "05".repeat(32)));
    let certificate = SharedCertificate { names: vec!["a".into()], chain: "b".into(), order: None };
    check(MetaOp::SetCertificate { certificate: certificate.clone() }, "81a23132919291a161a162");
    let order = Some(CertificateOrder { directory: "c".into(), number: 1, requests: 2 });
    let certificate = SharedCertificate { order, ..certificate };
    check(MetaOp::SetCertificate { certificate }, "81a23132919391a161a16293a1630102");
    let key = ClusterKey::new([5; 32]);
    check(MetaOp::SetLiveKey { key, older_for_ms: 7 }, &format!("81a2323392c420{}07", "05".repeat(32)));
    check(MetaOp::RequestCertificate, "a23234");
}

#[test]
fn every_refusal_keeps_its_number() {
    let all = [
        Refusal::NoRoom,
        Refusal::NoUser,
        Refusal::NotMember,
        Refusal::Forbidden,
        Refusal::InviteOnly,
        Refusal::UserExists,
        Refusal::CidConflict,
        Refusal::OutOfOrder,
        Refusal::DirectRoom,
        Refusal::OwnerLeaves,
        Refusal::RoomFull { max: 1 },
        Refusal::RoomExists,
        Refusal::PasswordChanged,
        Refusal::AlreadyFormed,
        Refusal::WrongGroup,
        Refusal::Meta(MetaRefusal::NotFormed),
    ];
    check_numbers(&all);
}

#[test]
fn every_refusal_of_meta_keeps_its_number() {
    let (node, peer, group, last, now) = (1, String::new(), 1, 1, 1);
    check_numbers(&[
        MetaRefusal::NotFormed,
        MetaRefusal::NoNode { node },
        MetaRefusal::NodeGone { node },
        MetaRefusal::OtherData { node },
        MetaRefusal::AddressTaken { node, peer },
        MetaRefusal::ClusterFull { max: 1 },
        MetaRefusal::Transition { node, from: NodeState::Up, to: NodeState::Gone },
        MetaRefusal::LastNode { node },
        MetaRefusal::NoGroup { group, last },
        MetaRefusal::Moved { group },
        MetaRefusal::NoPlacement { group },
        MetaRefusal::OutOfBounds { what: String::new(), min: 1, max: 1 },
        MetaRefusal::VersionBackwards { now },
        MetaRefusal::HeldBack { to: 2, nodes: vec![node] },
        MetaRefusal::OldRelease { reads: 1, needed: 2 },
        MetaRefusal::OldCopy { node },
    ]);
}

#[test]
fn refusals_about_people_keep_their_numbers() {
    let all = [
        Refusal::Private,
        Refusal::ListFull { max: 1 },
        Refusal::NotAsked,
        Refusal::BlockedByYou,
        Refusal::Yourself,
        Refusal::NotStaff,
        Refusal::NoReport,
        Refusal::ReportTaken,
        Refusal::ReportNotTaken,
        Refusal::ReportClosed,
    ];
    for (number, refusal) in (60..).zip(&all) {
        let bytes = rmp_serde::to_vec(refusal).unwrap();
        assert!(String::from_utf8_lossy(&bytes).contains(&number.to_string()), "{refusal:?}");
    }
}

fn check_numbers<R: Serialize + fmt::Debug>(all: &[R]) {
    for (number, refusal) in (1..).zip(all) {
        let bytes = rmp_serde::to_vec(refusal).unwrap();
        let text = String::from_utf8_lossy(&bytes);
        assert!(text.contains(&number.to_string()), "{refusal:?} is {text}");
    }
}

#[test]
fn identity_commands_keep_their_bytes() {
    let (identity, identity_hex) = (IdentityId([1; 32]), format!("c420{}", "01".repeat(32)));
    let name =
        |instead_of| command(Op::NameIdentity { identity, user: user(), instead_of, tokens_until_ms: None });
    let golden = format!("920181a331303093{identity_hex}a56d696e6a69");
    check(name(None), &format!("{golden}c0"));
    check(name(Some(user())), &format!("{golden}a56d696e6a69"));
    let anew =
        Op::NameIdentity { identity, user: user(), instead_of: Some(user()), tokens_until_ms: Some(7) };
    check(anew, &format!("81a331303094{identity_hex}a56d696e6a69a56d696e6a6907"));
    check(AccountOp::Readmit { by: user() }, "81a331313191a56d696e6a69");
    let sign_up = AccountOp::SignUpIdentity { display_name: "M".into(), names: vec!["m".into()], identity };
    check(account(sign_up), &format!("{USER_HEAD}81a331303093a14d91a16d{identity_hex}"));
    let open = |keeps_time| AccountOp::OpenIdentitySession {
        identity,
        session: SessionId([2; 16]),
        token_hash: [3; 32],
        device: "d".into(),
        sessions_max: 16,
        issued_ms: 5,
        keeps_time,
    };
    let golden = format!("{identity_hex}c410{}c420{}a1641005", "02".repeat(16), "03".repeat(32));
    check(account(open(false)), &format!("{USER_HEAD}81a331303196{golden}"));
    check(account(open(true)), &format!("{USER_HEAD}81a331303197{golden}c3"));
    check(Refusal::OtherIdentity, "a3313030");
    check(Refusal::TokenOutdated, "a3313031");
}
