//! What guarded operations announce, and what ends with a password.

use madang_model::id::SessionId;
use madang_model::row::AccountChange::{self, *};
use madang_model::row::{AuthenticatorKey, RecoveryHash, ResetLinkMaker, WrongPasswords as Wrong, table};

use super::guard::password_wait_ms;
use crate::command::{AccountLinkOp, AccountOp, CodeProof, GuardOp, Reply, SecondFactorOp};
use crate::test_shard::{TestShard, user};

const OWNER: SessionId = SessionId([1; 16]);
const OTHER: SessionId = SessionId([2; 16]);

#[track_caller]
fn check(shard: &mut TestShard, session: SessionId, op: AccountOp, expected: &[AccountChange]) {
    let reply = shard.tell("minji", AccountOp::Guarded { session: Some(session), op: Box::new(op) }).unwrap();
    let changes = if let Reply::Announced(announced) = reply { announced.changes } else { Vec::new() };
    assert_eq!(changes, expected);
}

fn set_mail(address: &str) -> AccountOp {
    AccountOp::Link(AccountLinkOp::SetMail {
        address: address.into(),
        hash: [7; 32],
        for_ms: 100,
        checked: "hash".into(),
    })
}

fn confirm_mail() -> AccountOp {
    AccountOp::Link(AccountLinkOp::ConfirmMail { hash: [7; 32] })
}

fn set_password(keep: SessionId) -> AccountOp {
    AccountOp::SetPassword { old_hash: "hash".into(), new_hash: "new".into(), keep }
}

/// An account with two sessions, and an address that the owner has set.
fn minji() -> TestShard {
    let mut shard = TestShard::with_users(&["minji"]);
    for session in [OWNER, OTHER] {
        let open = AccountOp::OpenSession {
            session,
            token_hash: [1; 32],
            device: String::new(),
            sessions_max: 3,
            checked: None,
        };
        shard.tell("minji", open).unwrap();
    }
    check(&mut shard, OWNER, set_mail("own@a"), &[MailSet]);
    check(&mut shard, OWNER, confirm_mail(), &[MailConfirmed]);
    shard
}

#[test]
fn an_address_outlives_a_password_only_with_its_session_or_if_it_has_got_the_link() {
    check(&mut minji(), OWNER, set_password(OWNER), &[PasswordChanged]);
    check(&mut minji(), OTHER, set_password(OTHER), &[PasswordChanged, MailRemoved]);
    for (maker, made, used) in [
        (ResetLinkMaker::Mail("own@a".into()), &[][..], &[PasswordReset][..]),
        (ResetLinkMaker::Device(OWNER), &[ResetLinkMade], &[PasswordReset]),
        (ResetLinkMaker::Device(OTHER), &[ResetLinkMade], &[PasswordReset, MailRemoved]),
        (ResetLinkMaker::Operator(user("root")), &[ResetLinkMade], &[PasswordReset, MailRemoved]),
    ] {
        let (mut shard, hash, session) = (minji(), [3; 32], SessionId([3; 16]));
        check(
            &mut shard,
            OWNER,
            AccountOp::Link(AccountLinkOp::MakeReset { hash, for_ms: 100, maker }),
            made,
        );
        let op = AccountLinkOp::UseReset {
            hash,
            new_hash: "new".into(),
            session,
            token_hash: hash,
            device: String::new(),
        };
        check(&mut shard, OWNER, AccountOp::Link(op), used);
    }
}

#[test]
fn a_pending_address_ends_with_the_password_the_confirmed_address_and_the_account() {
    let (remove, delete) =
        (AccountOp::Link(AccountLinkOp::RemoveMail), AccountOp::Delete { checked: None, by: None });
    for (op, change) in [(set_password(OWNER), PasswordChanged), (remove, MailRemoved), (delete, Deleted)] {
        let mut shard = minji();
        check(&mut shard, OTHER, set_mail("other@a"), &[MailSet]);
        check(&mut shard, OWNER, op, &[change]);
        assert_eq!(
            shard.load(table::ACCOUNT_GUARD, &user("minji")).and_then(|guard| guard.pending_mail),
            None
        );
    }
}

#[test]
fn the_fifth_wrong_code_is_announced_and_a_new_password_ends_the_wait() {
    let (mut shard, factor) = (minji(), AccountOp::SecondFactor);
    let with = |proof, op| AccountOp::WithCode { proof, op: Box::new(factor(op)) };
    let begin = SecondFactorOp::Begin {
        id: 1,
        key: AuthenticatorKey([1; 20]),
        session: OWNER,
        checked: "hash".into(),
    };
    check(&mut shard, OWNER, factor(begin), &[]);
    check(
        &mut shard,
        OWNER,
        factor(SecondFactorOp::Confirm { id: 1, step: 1, recovery: Vec::new() }),
        &[FactorAdded],
    );
    for _ in 0..4 {
        check(&mut shard, OWNER, with(CodeProof::Wrong, SecondFactorOp::End), &[]);
    }
    check(&mut shard, OWNER, with(CodeProof::Wrong, SecondFactorOp::End), &[WrongCodes]);
    check(&mut shard, OWNER, set_password(OWNER), &[PasswordChanged]);
    let renew = SecondFactorOp::RenewRecovery(vec![RecoveryHash([1; 32])]);
    check(&mut shard, OWNER, with(CodeProof::App { id: 1, step: 2 }, renew), &[RecoveryCodesRenewed]);
    check(&mut shard, OWNER, factor(SecondFactorOp::Remove { by: user("root") }), &[FactorRemoved]);
    let inbox = shard.load(table::INBOX, &user("minji")).unwrap();
    assert_eq!((&inbox.entries.last().unwrap().by, inbox.unread()), (&user("root"), 0));
}

#[test]
fn the_wait_after_wrong_passwords_doubles_up_to_a_quarter_of_an_hour_and_the_counts_are_bounded() {
    let wait_s = |count| password_wait_ms(&Wrong { from: None, count, at_ms: 5 }, 5) / 1_000;
    assert_eq!([9, 10, 11, 15, u32::MAX].map(wait_s), [0, 30, 60, 900, 900]);
    let mut shard = minji();
    for n in 0..50 {
        check(&mut shard, OWNER, AccountOp::Guard(GuardOp::WrongPassword(Some(SessionId([n; 16])))), &[]);
    }
    assert_eq!(shard.load(table::ACCOUNT_GUARD, &user("minji")).unwrap().wrong.len(), 32);
}
