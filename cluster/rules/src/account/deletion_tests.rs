//! Deletion of accounts by script: what goes at once, and what goes in steps.

use madang_model::id::{FileId, RoomId, SessionId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{AccountState, Effect, FileHash, MemberState, PictureRow, StoredFile, table};

use crate::command::{AccountOp, AccountSweep, ContactOp, Op, Refusal, SweepOp};
use crate::direct_room::direct_room;
use crate::test_shard::{TestShard, sign_up, user};

const ROOM: RoomId = RoomId([1; 16]);

/// The shard of minji and jun. minji is logged in.
fn two_users() -> TestShard {
    let mut shard = TestShard::with_users(&["minji", "jun"]);
    shard.now = 5;
    let (session, device) = (SessionId([1; 16]), String::new());
    let open =
        AccountOp::OpenSession { session, token_hash: [1; 32], device, sessions_max: 2, checked: None };
    shard.tell("minji", open).unwrap();
    shard
}

impl TestShard {
    fn step(&mut self, step: AccountSweep) {
        self.apply(Op::Sweep(SweepOp::Account { user: user("minji"), step })).unwrap();
    }

    /// Tells minji's shard about a membership.
    fn room(&mut self, state: Option<MemberState>, room_seq: u64) {
        let effect =
            Effect::UserRoom { user: user("minji"), room: ROOM, state, room_seq, by: None, at_ms: 1 };
        self.apply(Op::Effect(effect)).unwrap();
    }

    fn has<K: TableKey, R>(&self, table: Table<K, R>, key: K) -> bool {
        self.base.0.contains_key(&table.row_key(key))
    }

    fn rows_of(&self, name: &str, tables: &[u8]) -> usize {
        let (one, many) = (user(name).key_bytes(), user(name).key_prefix());
        let keys = self.base.0.keys().filter(|(table, _)| tables.contains(table));
        keys.filter(|(_, key)| *key == one || key.starts_with(&many)).count()
    }
}

fn delete(checked: &str) -> AccountOp {
    AccountOp::Delete { checked: Some(checked.to_owned()), by: None }
}

#[test]
fn a_deleted_account_has_no_name_no_session_and_no_successor() {
    let mut shard = two_users();
    let stored = StoredFile { hash: FileHash([5; 32]), bytes: 6 };
    let picture = PictureRow { picture: FileId([4; 16]), mime: "image/png".to_owned(), stored };
    shard.tell("minji", AccountOp::SetPicture(Some(picture))).unwrap();
    assert!(shard.has(table::PICTURE, &user("minji")));
    assert_eq!(shard.tell("minji", delete("another hash")), Err(Refusal::PasswordChanged));
    for _ in 0..2 {
        shard.tell("minji", delete("hash")).unwrap();
    }
    let row = shard.load(table::USER, &user("minji")).unwrap();
    assert_eq!((row.display_name.as_str(), row.password_hash.as_str()), ("", ""));
    assert_eq!((row.state, row.picture), (AccountState::Deleted { at_ms: 5 }, None));
    assert_eq!(shard.rows_of("minji", &[table::id::SESSION, table::id::PRESENCE, table::id::PICTURE]), 0);
    let names = shard.base.0.keys().filter(|(table, _)| *table == table::id::NAME);
    assert!(names.clone().all(|(_, key)| !key.ends_with(b"minji")) && names.count() == 2, "jun is found");
    assert_eq!(shard.tell("minji", sign_up("minji")), Err(Refusal::UserExists));
    let profile = AccountOp::SetProfile { display_name: "M".into(), names: vec!["m".into()] };
    assert_eq!(shard.tell("minji", profile), Err(Refusal::NoUser));
}

#[test]
fn rooms_and_contacts_are_left_in_steps_and_then_nothing_is_left_to_do() {
    let mut shard = two_users();
    shard.room(Some(MemberState::Joined), 1);
    shard.tell("minji", AccountOp::Contact(ContactOp::Request(user("jun")))).unwrap();
    shard.tell("minji", AccountOp::Contact(ContactOp::Block(user("kay")))).unwrap();
    shard.step(AccountSweep::Contacts(vec![user("jun")]));
    assert_eq!(
        shard.rows_of("minji", &[table::id::CONTACT]),
        1,
        "nothing happens to an account that is there"
    );

    shard.tell("minji", delete("hash")).unwrap();
    shard.step(AccountSweep::Done);
    assert!(shard.has(table::DELETED_ACCOUNT, &user("minji")), "contacts are left");
    shard.step(AccountSweep::Contacts(vec![user("jun"), user("kay")]));
    assert_eq!(shard.rows_of("minji", &[table::id::CONTACT, table::id::BLOCK]), 0);
    let ended = |effect: &Effect| matches!(effect, Effect::Contact { to, side, .. } if *to == user("jun") && side.given == 0);
    assert!(shard.effects().iter().any(ended), "jun's list learns of it");
    shard.step(AccountSweep::DirectRoom(user("jun")));
    let room = direct_room(&user("minji"), &user("jun"));
    let closed = |effect: &Effect| matches!(effect, Effect::PairBlock { room: of, version: u64::MAX, .. } if *of == room);
    assert!(shard.effects().iter().any(closed));

    shard.room(None, 2);
    assert_eq!(shard.rows_of("minji", &[table::id::USER_ROOM]), 0);
    shard.step(AccountSweep::Done);
    assert!(!shard.has(table::DELETED_ACCOUNT, &user("minji")));
    assert!(shard.has(table::SWEEP, &user("minji").key_prefix()));
}

#[test]
fn a_room_that_learns_of_the_deletion_late_is_left_too() {
    let mut shard = two_users();
    shard.tell("minji", delete("hash")).unwrap();
    shard.step(AccountSweep::Done);
    shard.room(Some(MemberState::Invited), 3);
    assert!(shard.has(table::DELETED_ACCOUNT, &user("minji")), "it is looked for again");
    shard.step(AccountSweep::FormerRooms(vec![ROOM]));
    let key = (&user("minji"), &ROOM);
    let row = shard.load(table::USER_ROOM, key).unwrap();
    assert_eq!(row.state, Some(MemberState::Invited), "it is forgotten only once it is left");
    shard.room(None, 2);
    assert!(shard.has(table::USER_ROOM, key), "an overtaken update changes nothing");
    shard.room(None, 4);
    assert!(!shard.has(table::USER_ROOM, key));
}

#[test]
fn an_account_is_erased_only_with_its_password_and_only_with_its_deletion() {
    let mut shard = two_users();
    let erase = |checked: &str| AccountOp::Erase { checked: Some(checked.to_owned()), by: None };
    assert_eq!(shard.tell("minji", erase("another hash")), Err(Refusal::PasswordChanged));
    assert!(!shard.has(table::ERASED_ACCOUNT, &user("minji")));
    for _ in 0..2 {
        shard.tell("minji", erase("hash")).unwrap();
    }
    assert!(shard.load(table::USER, &user("minji")).unwrap().is_deleted());
    assert!(shard.has(table::ERASED_ACCOUNT, &user("minji")));
    shard.tell("jun", delete("hash")).unwrap();
    assert_eq!(shard.tell("jun", erase("hash")), Err(Refusal::NoUser));
    assert!(!shard.has(table::ERASED_ACCOUNT, &user("jun")));
}
