//! Golden bytes of the commands of secret rooms, checked as in `golden_tests.rs`.

use bytes::Bytes;
use madang_model::id::{Cid, FileId, ReportId, SessionId};
use madang_model::row::{GroupEpoch, Reason, ReportTarget, RoomKind, Roster, SecretDevice};

use super::golden_tests::{check, user};
use super::*;

const USER: &str = "a56d696e6a69";
const SESSION: SessionId = SessionId([1; 16]);
const KEY: DeviceKey = DeviceKey([2; 32]);

fn blob() -> Bytes {
    Bytes::from_static(b"b")
}

/// The bytes of an id of 16 ones, and of the key.
fn id_and_key() -> (String, String) {
    (format!("c410{}", "01".repeat(16)), format!("c420{}", "02".repeat(32)))
}

#[test]
fn commands_on_secret_rooms_keep_their_bytes() {
    let secret = |op, golden: &str| check(RoomOp::Secret(op), &format!("81a3323530{golden}"));
    let ((id, key), cid, at) =
        (id_and_key(), Cid::parse("c").unwrap(), GroupEpoch { group: blob(), epoch: 4 });
    secret(
        SecretOp::Create {
            kind: RoomKind::Group,
            title: "t".into(),
            topic: String::new(),
            members: vec![user()],
        },
        &format!("81a13194a132a174a091{USER}"),
    );
    secret(SecretOp::Turn { session: SESSION, previous: 3 }, &format!("81a13292{id}03"));
    let commit = SecretOp::Commit {
        session: SESSION,
        cid: cid.clone(),
        previous: 3,
        at: at.clone(),
        roster: Roster::from([(user(), [KEY].into())]),
        commit: None,
        welcome: Some(blob()),
    };
    secret(commit, &format!("81a13397{id}a1630392c401620481{USER}91{key}c0c40162"));
    let file = Some(FileId([1; 16]));
    secret(
        SecretOp::Send { session: SESSION, cid, at, data: "d".into(), file, target: Some(5) },
        &format!("81a13496{id}a16392c4016204a164{id}05"),
    );
}

#[test]
fn commands_on_key_packages_and_unverified_reports_keep_their_bytes() {
    let packages = |op, golden: &str| check(AccountOp::KeyPackages(op), &format!("81a3323530{golden}"));
    let ((id, key), device) = (id_and_key(), SecretDevice { session: SESSION, key: KEY, is_unlinked: false });
    packages(
        KeyPackageOp::Publish { device, batch: 3, packages: vec![blob()], last_resort: None },
        &format!("81a1319492{id}{key}0391c40162c0"),
    );
    packages(KeyPackageOp::Claim { by: user(), keys: vec![KEY] }, &format!("81a13292{USER}91{key}"));
    packages(KeyPackageOp::ResetPersonKey, "a133");
    check(Reply::KeyPackages(vec![(KEY, blob())]), &format!("81a33235309192{key}c40162"));
    let report = StaffOp::Report {
        report: ReportId([1; 16]),
        target: ReportTarget::User(user()),
        reason: Reason::Hate,
        note: String::new(),
        context: Vec::new(),
        is_unverified: true,
    };
    check(report, &format!("81a13196{id}81a132{USER}a133a090c3"));
}

#[test]
fn refusals_of_secret_rooms_keep_their_bytes() {
    check(Refusal::StaleEpoch, "a3323530");
    check(Refusal::CommitNeeded, "a3323531");
    check(Refusal::SecretRoom, "a3323532");
    check(Refusal::NoDevice, "a3323533");
    check(Refusal::NotSecret, "a3323534");
    check(Refusal::TurnTaken { retry_after_ms: 3 }, "81a33235359103");
    check(Refusal::bad_secret("w"), "81a332353691a177");
}
