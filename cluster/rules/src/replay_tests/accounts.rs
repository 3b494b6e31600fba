//! The invariants of accounts.

use std::collections::BTreeSet;

use madang_model::id::UserId;
use madang_model::row::table::{self, TableKey};

use super::invariants::{count, rows};
use super::notifications;
use crate::rows::MemoryBase;

/// Every session row belongs to a session in the account's list, and the other way round. The picture of an account is
/// the one in its own table.
pub(super) fn check(base: &MemoryBase) {
    notifications::check(base);
    let mut pictures = rows(base, table::PICTURE);
    for (key, row) in rows(base, table::USER) {
        assert_eq!(pictures.remove(&key).map(|picture| picture.picture), row.picture, "{row:?}");
        let user = UserId::stored(std::str::from_utf8(&key).unwrap()).unwrap();
        for session in &row.sessions {
            assert!(base.0.contains_key(&table::SESSION.row_key((&user, session))), "{user}: {row:?}");
        }
        assert_eq!(count(base, table::id::SESSION, &user.key_prefix()), row.sessions.len() as u64, "{user}");
    }
    assert!(pictures.is_empty(), "pictures of nobody: {pictures:?}");
    let accounts = rows(base, table::USER);
    let mails = rows(base, table::MAIL);
    for key in mails
        .keys()
        .chain(rows(base, table::RESET_LINK).keys())
        .chain(rows(base, table::ACCOUNT_GUARD).keys())
    {
        assert!(!accounts[key].is_deleted(), "a deleted account has an address or a link");
    }
    let confirmed = mails.values().filter(|mail| mail.is_confirmed).count();
    assert_eq!(count(base, table::id::MAIL_ADDRESS, &[]), confirmed as u64, "{mails:?}");
    for (key, row) in rows(base, table::ACCOUNT_IDENTITY) {
        assert!(accounts.contains_key(&key), "{row:?} has no account");
        let ended: BTreeSet<_> = row.ended.iter().map(|(session, _)| session).collect();
        assert_eq!(ended.len(), row.ended.len(), "{row:?}");
    }
}
