//! Commands on accounts, by script.

use madang_model::id::{FileId, SessionId, UserId};
use madang_model::row::{AuditAction, AuditRow, FileHash, PictureRow, Row, StoredFile, UserRow, table};

use crate::command::{AccountOp, Command, Op, Outcome, Refusal};
use crate::command_scope::ShardCounters;
use crate::event::ShardEvent;
use crate::rows::{MemoryBase, RowSet};
use crate::shard::apply;

#[derive(Default)]
struct Account {
    base: MemoryBase,
    ended: Vec<SessionId>,
}

impl Account {
    fn signed_up() -> Self {
        let mut account = Self::default();
        account.run(sign_up()).unwrap();
        account
    }

    fn run(&mut self, op: AccountOp) -> Outcome {
        let command = Command::by_node(1, Op::User { user: minji(), op });
        let mut rows = RowSet::new(&self.base);
        let mut events = Vec::new();
        let outcome = apply(&mut rows, &mut ShardCounters::default(), &mut events, &command).unwrap();
        let writes = rows.into_writes();
        self.base.write(writes);
        self.ended.extend(events.iter().filter_map(|event| match event {
            ShardEvent::SessionEnded { session, .. } => Some(*session),
            _ => None,
        }));
        outcome
    }

    fn row(&self) -> UserRow {
        RowSet::new(&self.base).load(table::USER, &minji()).unwrap().unwrap()
    }

    /// Takes the entries out of the audit log.
    fn take_acts(&mut self) -> Vec<AuditAction> {
        let of_audit = self.base.0.extract_if(.., |(table, _), _| *table == table::id::AUDIT);
        of_audit.map(|(_, row)| AuditRow::decode(&row).unwrap().act).collect()
    }

    fn has_session(&self, session: SessionId) -> bool {
        let key = (&minji(), &session);
        RowSet::new(&self.base).load(table::SESSION, key).unwrap().is_some()
    }
}

fn minji() -> UserId {
    UserId::parse("minji").unwrap()
}

fn id(n: u8) -> SessionId {
    SessionId([n; 16])
}

fn sign_up() -> AccountOp {
    AccountOp::SignUp { display_name: "Minji".into(), password_hash: "old".into(), names: Vec::new() }
}

fn open(n: u8) -> AccountOp {
    let (device, checked) = ("d".into(), Some("old".into()));
    AccountOp::OpenSession { session: id(n), token_hash: [n; 32], device, sessions_max: 2, checked }
}

#[test]
fn a_name_is_given_once() {
    let mut account = Account::signed_up();
    assert_eq!(account.run(sign_up()), Err(Refusal::UserExists));
    assert_eq!(Account::default().run(open(1)), Err(Refusal::NoUser));
}

#[test]
fn one_login_too_many_ends_the_oldest_session() {
    let mut account = Account::signed_up();
    for n in [1, 2, 2, 3] {
        account.run(open(n)).unwrap();
    }
    assert_eq!((account.row().sessions, account.ended.clone()), (vec![id(2), id(3)], vec![id(1)]));
    assert!(!account.has_session(id(1)) && account.has_session(id(3)));
}

#[test]
fn a_new_picture_takes_the_place_of_the_old_one() {
    let mut account = Account::signed_up();
    let picture = |n: u8| {
        let stored = StoredFile { hash: FileHash([n; 32]), bytes: 1 };
        PictureRow { picture: FileId([n; 16]), mime: "image/png".into(), stored }
    };
    let stored = |account: &Account| {
        let row = RowSet::new(&account.base).load(table::PICTURE, &minji()).unwrap();
        assert_eq!(account.row().picture, row.as_ref().map(|row| row.picture), "both rows tell the same");
        row
    };
    for wanted in [Some(picture(1)), Some(picture(2)), None, None] {
        account.run(AccountOp::SetPicture(wanted.clone())).unwrap();
        assert_eq!(stored(&account), wanted);
    }
    assert_eq!(Account::default().run(AccountOp::SetPicture(Some(picture(1)))), Err(Refusal::NoUser));
}

#[test]
fn a_session_ends_once() {
    let mut account = Account::signed_up();
    account.run(open(1)).unwrap();
    account.run(AccountOp::CloseSession(id(1))).unwrap();
    account.run(AccountOp::CloseSession(id(1))).unwrap();
    assert_eq!(account.ended, [id(1)]);
}

#[test]
fn a_new_password_ends_the_other_sessions_and_a_stale_one_is_refused() {
    let mut account = Account::signed_up();
    account.run(open(1)).unwrap();
    account.run(open(2)).unwrap();
    let set =
        |old: &str| AccountOp::SetPassword { old_hash: old.into(), new_hash: "new".into(), keep: id(2) };
    assert_eq!(account.run(set("guess")), Err(Refusal::PasswordChanged));
    account.run(set("old")).unwrap();
    assert_eq!(account.row().sessions, [id(2)]);
    assert_eq!((account.ended.as_slice(), account.row().password_hash.as_str()), (&[id(1)][..], "new"));
    // A new hash of the same password ends no session, and is accepted only if the old hash still matches.
    let renew = |old: &str| AccountOp::RenewPassword { old_hash: old.into(), new_hash: "harder".into() };
    assert_eq!(account.run(renew("old")), Err(Refusal::PasswordChanged));
    account.run(renew("new")).unwrap();
    account.run(renew("new")).unwrap();
    assert_eq!((account.row().sessions, account.row().password_hash.as_str()), (vec![id(2)], "harder"));
    // A login whose password was checked before the change.
    assert_eq!(account.run(open(3)), Err(Refusal::PasswordChanged));
    assert!(!account.has_session(id(3)));
}

#[test]
fn what_the_staff_does_to_an_account_happens_and_is_audited_once() {
    let mut account = Account::signed_up();
    account.run(open(1)).unwrap();
    account.run(open(2)).unwrap();
    let by = UserId::parse("mod").unwrap();
    let end = || AccountOp::EndSession { session: id(1), by: by.clone() };
    account.run(end()).unwrap();
    assert_eq!(account.take_acts(), [AuditAction::SessionEnded { user: minji() }]);
    account.run(end()).unwrap();
    assert_eq!((account.take_acts(), account.row().sessions), (vec![], vec![id(2)]));
    let give = || AccountOp::GivePassword { new_hash: "given".into(), by: by.clone() };
    account.run(give()).unwrap();
    assert_eq!(account.take_acts(), [AuditAction::PasswordRenewed { user: minji() }]);
    assert_eq!((account.row().sessions, account.ended.as_slice()), (vec![], &[id(1), id(2)][..]));
    account.run(give()).unwrap();
    assert_eq!((account.take_acts(), account.row().password_hash.as_str()), (vec![], "given"));
}
