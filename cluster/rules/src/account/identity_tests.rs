//! Accounts of identities by script: names, sign-up, and which tokens open a session.

use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::row::{AccountIdentityRow, IdentityRow, SessionRow, UserRow, table};

use super::identity::ENDED_MAX;
use crate::command::{AccountOp, Command, Op, Outcome, Refusal};
use crate::command_scope::ShardCounters;
use crate::rows::{MemoryBase, RowSet, identity_key, session_key, user_key};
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

    fn name_of(&self, identity: IdentityId) -> Option<UserId> {
        let row: Option<IdentityRow> =
            RowSet::new(&self.0).load(table::IDENTITY, &identity_key(&identity)).unwrap();
        row.map(|row| row.user)
    }

    fn sessions(&self) -> Vec<SessionId> {
        let row: Option<UserRow> = RowSet::new(&self.0).load(table::USER, &user_key(&user("minji"))).unwrap();
        row.unwrap().sessions
    }

    fn opened_by_tokens_of_ms(&self, session: SessionId) -> u64 {
        let row: Option<SessionRow> =
            RowSet::new(&self.0).load(table::SESSION, &session_key(&user("minji"), &session)).unwrap();
        row.unwrap().created_ms
    }
}

fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

fn sign_up(identity: IdentityId) -> AccountOp {
    AccountOp::SignUpIdentity { display_name: "M".into(), names: vec!["m".into()], identity }
}

fn open(identity: IdentityId, session: SessionId, issued_ms: u64) -> AccountOp {
    let (token_hash, device, sessions_max) = ([3; 32], String::new(), 2);
    AccountOp::OpenIdentitySession { identity, session, token_hash, device, sessions_max, issued_ms }
}

#[test]
fn the_first_name_wins_and_only_who_saw_it_changes_it() {
    let mut shard = Shard::default();
    let mut name = |name: &str, instead_of: Option<&str>| {
        let (user, instead_of) = (user(name), instead_of.map(user));
        shard.run(1, Op::NameIdentity { identity: MINJI, user, instead_of }).unwrap();
        shard.name_of(MINJI).unwrap().to_string()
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
    let row: Option<AccountIdentityRow> =
        RowSet::new(&shard.0).load(table::ACCOUNT_IDENTITY, &user_key(&user("minji"))).unwrap();
    let ended = row.unwrap().ended;
    assert_eq!((ended.len(), ended.last().unwrap().0), (ENDED_MAX, session(197)));
    for number in 0..198 {
        let again = open(MINJI, session(number), at_ms(number));
        assert_eq!(shard.account(at_ms(200), again), Err(Refusal::TokenOutdated), "{number}");
    }
    shard.account(at_ms(200), open(MINJI, session(0), at_ms(200))).unwrap();
}
