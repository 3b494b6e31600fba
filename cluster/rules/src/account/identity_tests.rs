//! Accounts of identities by script: names, sign-up, and which tokens open a session.

use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{AccountIdentityRow, AuditAction, AuditRow, FormerAccounts, IdentityRow, Row, table};
use proptest::prelude::*;

use super::identity::ENDED_MAX;
use crate::command::{AccountLinkOp, AccountOp, Command, Op, Outcome, Refusal};
use crate::command_scope::ShardCounters;
use crate::rows::{MemoryBase, RowSet};
use crate::shard::apply;

const MINJI: IdentityId = IdentityId([1; 32]);
const OTHER: IdentityId = IdentityId([2; 32]);
const PHONE: SessionId = SessionId([1; 16]);

#[derive(Default)]
struct Shard(MemoryBase);

impl Shard {
    fn run(&mut self, at_ms: u64, op: Op) -> Outcome {
        let mut rows = RowSet::new(&self.0);
        let command = Command::by_cluster(at_ms, op);
        let outcome = apply(&mut rows, &mut ShardCounters::default(), &mut Vec::new(), &command).unwrap();
        let writes = rows.into_writes();
        self.0.write(writes);
        outcome
    }

    fn account(&mut self, at_ms: u64, op: AccountOp) -> Outcome {
        self.run(at_ms, Op::User { user: user("minji"), op })
    }

    fn name_of(&self, identity: IdentityId) -> IdentityRow {
        RowSet::new(&self.0).load(table::IDENTITY, &identity).unwrap().unwrap()
    }

    fn audit(&self) -> Vec<AuditRow> {
        let audit = self.0.0.iter().filter(|((table, _), _)| *table == table::id::AUDIT);
        audit.map(|(_, row)| AuditRow::decode(row).unwrap()).collect()
    }

    fn link(&self) -> AccountIdentityRow {
        RowSet::new(&self.0).load(table::ACCOUNT_IDENTITY, &user("minji")).unwrap().unwrap()
    }

    fn sessions(&self) -> Vec<SessionId> {
        let row = RowSet::new(&self.0).load(table::USER, &user("minji")).unwrap();
        row.unwrap().sessions
    }

    fn opened_by_tokens_of_ms(&self, session: SessionId) -> u64 {
        let row = RowSet::new(&self.0).load(table::SESSION, (&user("minji"), &session)).unwrap();
        row.unwrap().created_ms
    }
}

fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

fn sign_up(identity: IdentityId) -> AccountOp {
    AccountOp::SignUpIdentity { display_name: "M".into(), names: vec!["m".into()], identity }
}

/// A login as formats before 8 have it.
fn open(identity: IdentityId, session: SessionId, issued_ms: u64) -> AccountOp {
    open_as(identity, session, (issued_ms, false))
}

/// A login whose time of issue is kept.
fn token(session: SessionId, issued_ms: u64) -> AccountOp {
    open_as(MINJI, session, (issued_ms, true))
}

fn open_as(identity: IdentityId, session: SessionId, (issued_ms, keeps_time): (u64, bool)) -> AccountOp {
    let (token_hash, device, sessions_max) = ([3; 32], String::new(), 2);
    AccountOp::OpenIdentitySession {
        identity,
        session,
        token_hash,
        device,
        sessions_max,
        issued_ms,
        keeps_time,
    }
}

fn set_identity(identity: IdentityId, subject: Option<&str>) -> AccountOp {
    AccountOp::Link(AccountLinkOp::SetIdentity {
        identity,
        subject: subject.map(str::to_owned),
        by: user("root"),
    })
}

#[test]
fn each_change_of_a_subject_is_audited_once() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    // An account with a password has no such row.
    shard.0.0.retain(|(table, _), _| *table != table::id::ACCOUNT_IDENTITY);
    let (give, take) = (|| set_identity(MINJI, Some("s")), || set_identity(OTHER, None));
    let ops = [give(), take(), give(), AccountOp::Delete { checked: None, by: None }, take()];
    for (at_ms, op) in (2..).step_by(2).zip(ops) {
        shard.account(at_ms, op.clone()).unwrap();
        shard.account(at_ms + 1, op).unwrap();
    }
    let entry = |act| AuditRow { by: user("root"), act };
    let given = entry(AuditAction::SubjectGiven { user: user("minji") });
    let removed = entry(AuditAction::SubjectRemoved { user: user("minji") });
    assert!(given.names(&user("minji")) && removed.names(&user("minji")));
    assert_eq!(shard.audit(), [given.clone(), removed.clone(), given, removed]);
}

#[test]
fn a_new_identity_locks_the_old_one_out() {
    let mut shard = Shard::default();
    let give = || set_identity(OTHER, Some("s"));
    for op in [sign_up(MINJI), token(PHONE, 1), give()] {
        shard.account(1, op).unwrap();
    }
    assert!(shard.sessions().is_empty());
    assert_eq!(shard.account(2, token(PHONE, 2)), Err(Refusal::OtherIdentity));
    shard.account(3, open(OTHER, PHONE, 3)).unwrap();
    shard.account(4, give()).unwrap();
    assert_eq!(shard.sessions(), [PHONE], "a repeat ends nothing");
}

#[test]
fn the_first_name_wins_and_only_who_saw_it_changes_it() {
    let mut shard = Shard::default();
    let mut name = |name: &str, instead_of: Option<&str>| {
        let (user, instead_of) = (user(name), instead_of.map(user));
        shard.run(1, Op::NameIdentity { identity: MINJI, user, instead_of, tokens_until_ms: None }).unwrap();
        shard.name_of(MINJI).user.to_string()
    };
    assert_eq!(name("minji", None), "minji");
    assert_eq!(name("jun", None), "minji", "another login was faster");
    assert_eq!(name("jun", Some("haneul")), "minji");
    assert_eq!(name("minji-2", Some("minji")), "minji-2");
}

#[test]
fn an_account_is_created_once_and_opened_by_its_identity_alone() {
    let mut shard = Shard::default();
    assert_eq!(shard.account(1, open(MINJI, PHONE, 1)), Err(Refusal::NoUser));
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(1, sign_up(MINJI)).unwrap();
    assert_eq!(shard.account(1, sign_up(OTHER)), Err(Refusal::UserExists));
    assert_eq!(shard.account(1, open(OTHER, PHONE, 1)), Err(Refusal::OtherIdentity));
    shard.account(2, open(MINJI, PHONE, 1)).unwrap();
    shard.account(3, open(MINJI, PHONE, 2)).unwrap();
    assert_eq!(shard.sessions(), [PHONE]);
}

#[test]
fn an_account_with_a_password_never_becomes_that_of_an_identity() {
    let mut shard = Shard::default();
    let (display_name, password_hash) = ("M".into(), "hash".into());
    shard.account(1, AccountOp::SignUp { display_name, password_hash, names: vec![] }).unwrap();
    assert_eq!(shard.account(1, sign_up(MINJI)), Err(Refusal::UserExists));
    assert_eq!(shard.account(1, open(MINJI, PHONE, 1)), Err(Refusal::OtherIdentity));
}

#[test]
fn a_deleted_account_stays_so() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(2, AccountOp::Delete { checked: None, by: None }).unwrap();
    shard.account(3, sign_up(MINJI)).unwrap();
    assert_eq!(shard.account(4, open(MINJI, PHONE, 4)), Err(Refusal::NoUser));
}

#[test]
fn only_a_newer_token_opens_a_session_that_was_ended() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(10_000, open(MINJI, PHONE, 9_000)).unwrap();
    shard.account(100_000, AccountOp::CloseSession(PHONE)).unwrap();
    assert_eq!(shard.account(101_000, open(MINJI, PHONE, 50_000)), Err(Refusal::TokenOutdated));
    shard.account(101_000, open(MINJI, SessionId([2; 16]), 50_000)).unwrap();
    // Its issuer's clock may be a little behind.
    shard.account(102_000, open(MINJI, PHONE, 96_000)).unwrap();
    // The cluster's clock was ahead when the session ended.
    shard.account(900_000, AccountOp::CloseSession(PHONE)).unwrap();
    shard.account(200_000, open(MINJI, PHONE, 150_000)).unwrap();
}

#[test]
fn a_token_that_was_logged_out_stays_so_when_a_newer_one_opens_the_session_again() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(50_000, open(MINJI, PHONE, 50_000)).unwrap();
    shard.account(100_000, AccountOp::CloseSession(PHONE)).unwrap();
    shard.account(101_000, open(MINJI, PHONE, 101_000)).unwrap();
    assert_eq!(shard.account(102_000, open(MINJI, PHONE, 50_000)), Err(Refusal::TokenOutdated));
    assert_eq!(shard.opened_by_tokens_of_ms(PHONE), 101_000);
}

#[test]
fn a_session_tells_from_when_on_tokens_open_it() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    // The clock of the issuer is ahead.
    shard.account(50_000, open(MINJI, PHONE, 60_000)).unwrap();
    assert_eq!(shard.opened_by_tokens_of_ms(PHONE), 50_000);
    // Another program on the device still has an older token.
    for issued_ms in [30_000, 40_000] {
        shard.account(70_000, open(MINJI, PHONE, issued_ms)).unwrap();
        assert_eq!(shard.opened_by_tokens_of_ms(PHONE), 30_000);
    }
}

#[test]
fn few_ended_sessions_are_remembered_and_the_others_stay_ended_too() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    let session = |number: u64| SessionId([u8::try_from(number).unwrap(); 16]);
    let at_ms = |number| 10_000 * (number + 1);
    for number in 0..200 {
        shard.account(at_ms(number), open(MINJI, session(number), at_ms(number))).unwrap();
    }
    let ended = shard.link().ended;
    assert_eq!((ended.len(), ended.last().unwrap().0), (ENDED_MAX, session(197)));
    for number in 0..198 {
        let again = open(MINJI, session(number), at_ms(number));
        assert_eq!(shard.account(at_ms(200), again), Err(Refusal::TokenOutdated), "{number}");
    }
    shard.account(at_ms(200), open(MINJI, session(0), at_ms(200))).unwrap();
}

#[test]
fn a_session_ends_in_the_time_of_an_issuer_that_dates_back() {
    // When tokens come and what time they have, the logout, and the newest time that is refused then; in seconds.
    for (tokens, logout_s, refused_s) in [
        (&[(1_000, 700)][..], 1_001, 700),
        // A token that was issued before the logout, and never used.
        (&[(1_000, 700)], 2_000, 1_694),
        // The token that came soonest tells how far the issuer dates back.
        (&[(1_000, 650), (1_500, 1_200), (1_900, 1_550)], 2_000, 1_694),
        (&[(1_000, 650), (1_500, 1_200), (2_000, 1_700)], 2_001, 1_700),
        // This issuer does not: its first token was just used late.
        (&[(1_000, 700), (1_500, 1_499), (1_900, 1_600)], 2_000, 1_994),
        // No issuer dates back by an hour.
        (&[(4_000, 400)], 5_000, 4_634),
    ] {
        let mut shard = Shard::default();
        shard.account(1, sign_up(MINJI)).unwrap();
        for (at_s, issued_s) in tokens {
            shard.account(at_s * 1_000, token(PHONE, issued_s * 1_000)).unwrap();
        }
        shard.account(logout_s * 1_000, AccountOp::CloseSession(PHONE)).unwrap();
        let mut again = |issued_s: u64| shard.account(logout_s * 1_000, token(PHONE, issued_s * 1_000));
        assert_eq!(again(refused_s), Err(Refusal::TokenOutdated), "{tokens:?}");
        assert!(again(refused_s + 1).is_ok(), "{tokens:?}");
        assert_eq!(again(refused_s), Err(Refusal::TokenOutdated), "{tokens:?}");
    }
}

#[test]
fn a_login_of_an_older_format_keeps_no_time() {
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(1_000_000, open(MINJI, PHONE, 700_000)).unwrap();
    assert_eq!(shard.link().newest_issued_ms, None);
    // Which tokens this session has taken is not known, so its end stays where it is.
    shard.account(1_100_000, token(PHONE, 800_000)).unwrap();
    shard.account(1_200_000, AccountOp::CloseSession(PHONE)).unwrap();
    assert_eq!(shard.link().ended, [(PHONE, 1_200_000)]);
    assert_eq!(shard.link().newest_issued_ms, Some(800_000));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    /// There are more devices than ended sessions are remembered, and each new one ends another.
    #[test]
    fn no_token_that_a_session_took_opens_it_after_its_end(
        logins in prop::collection::vec((0..120_u8, 0..3_000_u64, 5_001..500_000_u64), 200..300),
    ) {
        let mut shard = Shard::default();
        shard.account(1, sign_up(MINJI)).unwrap();
        let (mut at_ms, mut taken, mut ended) = (1_000_000, Vec::new(), Vec::new());
        for (device, pause_ms, age_ms) in logins {
            at_ms += pause_ms;
            let (session, issued_ms) = (SessionId([device; 16]), at_ms - age_ms);
            if shard.account(at_ms, token(session, issued_ms)).is_ok() {
                taken.push((session, issued_ms));
            }
            let open = shard.sessions();
            ended.extend(taken.extract_if(.., |(session, _)| !open.contains(session)));
        }
        for (session, issued_ms) in ended {
            prop_assert_eq!(shard.account(at_ms, token(session, issued_ms)), Err(Refusal::TokenOutdated));
        }
    }
}

#[test]
fn an_identity_that_comes_back_keeps_its_first_name_and_the_end_of_its_last_account() {
    let mut shard = Shard::default();
    let mut name = |name: &str, instead_of: Option<&str>, tokens_until_ms| {
        let (user, instead_of) = (user(name), instead_of.map(user));
        shard.run(1, Op::NameIdentity { identity: MINJI, user, instead_of, tokens_until_ms }).unwrap();
        shard.name_of(MINJI).former
    };
    let former = |tokens_until_ms| Some(FormerAccounts { first: user("minji"), tokens_until_ms });
    assert_eq!(name("minji", None, None), None);
    assert_eq!(name("minji-2", Some("minji"), Some(5)), former(5));
    assert_eq!(name("minji-3", Some("minji-2"), None), former(5), "somebody took the name");
    assert_eq!(name("minji-4", Some("minji"), Some(6)), former(5), "another login was faster");
    assert_eq!(name("minji-4", Some("minji-3"), Some(7)), former(7));
}

#[test]
fn only_the_identity_of_a_deleted_account_is_readmitted_and_that_is_audited_once() {
    let readmit = || AccountOp::Readmit { by: user("root") };
    let mut shard = Shard::default();
    shard.account(1, sign_up(MINJI)).unwrap();
    shard.account(2, readmit()).unwrap();
    shard.account(3, AccountOp::Delete { checked: None, by: None }).unwrap();
    assert!(!shard.link().is_readmitted);
    shard.account(4, readmit()).unwrap();
    shard.account(5, readmit()).unwrap();
    assert!(shard.link().is_readmitted);
    assert_eq!(
        shard.audit(),
        [AuditRow { by: user("root"), act: AuditAction::Readmitted { user: user("minji") } }]
    );
    assert_eq!(shard.account(6, token(PHONE, 6)), Err(Refusal::NoUser), "the account itself stays deleted");

    let mut shard = Shard::default();
    let (display_name, password_hash) = ("M".into(), "hash".into());
    shard.account(1, AccountOp::SignUp { display_name, password_hash, names: vec![] }).unwrap();
    shard.account(2, AccountOp::Delete { checked: None, by: None }).unwrap();
    assert_eq!(shard.account(3, readmit()), Err(Refusal::NoUser));
}
