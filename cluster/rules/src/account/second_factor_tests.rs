//! The second factor, by script.

use madang_model::id::SessionId;
use madang_model::row::{AuthenticatorKey, RecoveryHash, table};

use crate::command::{AccountLinkOp, AccountOp, CodeProof, Outcome, Refusal, Reply, SecondFactorOp};
use crate::test_shard::{TestShard, user};

const RECOVERY: CodeProof = CodeProof::Recovery(RecoveryHash([1; 32]));
const DONE: Outcome = Ok(Reply::Done { outbox: Vec::new() });
const WRONG: Outcome = Ok(Reply::WrongCode);

fn open(number: u8, checked: &str) -> AccountOp {
    let (session, checked) = (SessionId([number; 16]), Some(checked.to_owned()));
    AccountOp::OpenSession { session, token_hash: [1; 32], device: String::new(), sessions_max: 16, checked }
}

fn with(proof: CodeProof, op: AccountOp) -> AccountOp {
    AccountOp::WithCode { proof, op: Box::new(op) }
}

fn app(step: u64) -> CodeProof {
    CodeProof::App { id: 7, step }
}

fn log_in(shard: &mut TestShard, proof: CodeProof) -> Outcome {
    let number = u8::try_from(sessions(shard)).unwrap() + 10;
    shard.tell("minji", with(proof, open(number, "hash")))
}

fn sessions(shard: &TestShard) -> usize {
    shard.load(table::USER, &user("minji")).unwrap().sessions.len()
}

fn begin() -> AccountOp {
    let (key, session) = (AuthenticatorKey([0; 20]), SessionId([1; 16]));
    AccountOp::SecondFactor(SecondFactorOp::Begin { id: 7, key, session, checked: "hash".into() })
}

fn confirm(id: u64) -> AccountOp {
    AccountOp::SecondFactor(SecondFactorOp::Confirm { id, step: 100, recovery: vec![RecoveryHash([1; 32])] })
}

fn begun() -> TestShard {
    let mut shard = TestShard::with_users(&["minji"]);
    for op in [open(1, "hash"), begin(), open(2, "hash")] {
        assert_eq!(shard.tell("minji", op), DONE);
    }
    shard
}

fn enabled() -> TestShard {
    let mut shard = begun();
    assert_eq!(shard.tell("minji", confirm(7)), DONE);
    shard
}

#[test]
fn confirming_needs_the_same_key_and_its_session_and_ends_the_other_sessions() {
    let mut shard = begun();
    assert_eq!(shard.tell("minji", confirm(8)), Err(Refusal::NoSecondFactor));
    shard.tell("minji", AccountOp::CloseSession(SessionId([1; 16]))).unwrap();
    assert_eq!(shard.tell("minji", confirm(7)), Err(Refusal::NoSecondFactor));

    let mut shard = enabled();
    assert_eq!(sessions(&shard), 1);
    assert_eq!(shard.tell("minji", begin()), Err(Refusal::HasSecondFactor));
}

#[test]
fn no_command_without_a_code_opens_a_session_or_changes_the_factor() {
    let mut shard = enabled();
    let own = [SecondFactorOp::End, SecondFactorOp::RenewRecovery(Vec::new())].map(AccountOp::SecondFactor);
    let by_last_use = AccountOp::LogIn { open: Box::new(open(3, "hash")), in_use: Vec::new() };
    let (hash, session, device) = ([1; 32], SessionId([3; 16]), String::new());
    let reset = AccountLinkOp::UseReset { hash, new_hash: "new".into(), session, token_hash: hash, device };
    for op in own.into_iter().chain([open(3, "hash"), by_last_use, AccountOp::Link(reset)]) {
        assert_eq!(shard.tell("minji", op.clone()), Err(Refusal::CodeRequired));
        assert_eq!(shard.tell("minji", with(CodeProof::Wrong, op)), WRONG);
    }
    shard.tell("minji", AccountOp::GivePassword { new_hash: "new".into(), by: user("root") }).unwrap();
    assert_eq!(shard.tell("minji", open(3, "new")), Err(Refusal::CodeRequired));
    assert_eq!(sessions(&shard), 0);
}

#[test]
fn a_code_works_once_and_a_refused_login_does_not_use_it_up() {
    let mut shard = enabled();
    assert_eq!(shard.tell("minji", with(app(101), open(3, "old"))), Err(Refusal::PasswordChanged));
    assert_eq!(shard.tell("minji", with(app(101), AccountOp::SecondFactor(SecondFactorOp::Check))), DONE);
    for (proof, outcome) in [
        (app(100), WRONG),
        (CodeProof::App { id: 8, step: 101 }, WRONG),
        (app(101), DONE),
        (app(101), WRONG),
        (app(99), WRONG),
        (RECOVERY, DONE),
        (RECOVERY, WRONG),
    ] {
        assert_eq!(log_in(&mut shard, proof), outcome, "{proof:?}");
    }
    assert_eq!(sessions(&shard), 3);
}

#[test]
fn after_five_wrong_codes_each_one_doubles_the_wait_and_a_right_one_waits_too() {
    let mut shard = enabled();
    for _ in 0..4 {
        assert_eq!(log_in(&mut shard, CodeProof::Wrong), WRONG);
    }
    for minutes in [1, 2, 4, 8, 16, 32, 64, 128, 240, 240] {
        assert_eq!(log_in(&mut shard, CodeProof::Wrong), WRONG);
        let retry_after_ms = minutes * 60_000;
        for proof in [CodeProof::Wrong, app(101), RECOVERY] {
            assert_eq!(log_in(&mut shard, proof), Err(Refusal::TooManyCodes { retry_after_ms }));
        }
        shard.now += retry_after_ms;
    }
    for (proof, outcome) in [(app(101), DONE), (CodeProof::Wrong, WRONG), (RECOVERY, DONE)] {
        assert_eq!(log_in(&mut shard, proof), outcome);
    }
}

#[test]
fn a_wait_that_began_while_the_clock_was_ahead_is_over() {
    let mut shard = enabled();
    shard.now = 365 * 24 * 3_600_000;
    for _ in 0..5 {
        assert_eq!(log_in(&mut shard, CodeProof::Wrong), WRONG);
    }
    shard.now = 1;
    assert_eq!(log_in(&mut shard, app(101)), DONE);
}

#[test]
fn ending_removing_and_deleting_leave_nothing_of_the_factor() {
    for op in [
        with(RECOVERY, AccountOp::SecondFactor(SecondFactorOp::End)),
        AccountOp::SecondFactor(SecondFactorOp::Remove { by: user("root") }),
        AccountOp::Delete { checked: None, by: None },
    ] {
        let mut shard = enabled();
        shard.tell("minji", op).unwrap();
        assert_eq!(shard.load(table::SECOND_FACTOR, &user("minji")), None);
    }
}
