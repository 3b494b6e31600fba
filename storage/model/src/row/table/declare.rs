//! What the declaration of a table consists of, and the macro that expands the list of tables.

use std::marker::PhantomData;

use super::TableKey;
use crate::error::StorageError;
use crate::row::Row;

/// A table with keys of type `K` and rows of type `R`.
pub struct Table<K, R> {
    id: u8,
    only_key: &'static str,
    types: PhantomData<(K, R)>,
}

impl<K: TableKey, R> Table<K, R> {
    pub(super) const fn new(id: u8, only_key: &'static str) -> Self {
        Self { id, only_key, types: PhantomData }
    }

    /// The table's number, and a key as it is stored.
    pub fn row_key(self, key: K) -> (u8, Vec<u8>) {
        (self.id, if self.only_key.is_empty() { key.key_bytes() } else { self.only_key.into() })
    }

    /// The same table for keys that are already encoded, such as those that a scan has found.
    pub const fn by_bytes<'k>(self) -> Table<&'k [u8], R> {
        Table::new(self.id, "")
    }
}

// Deriving these would require `R: Copy`.
impl<K, R> Copy for Table<K, R> {}

impl<K, R> Clone for Table<K, R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K, R> From<Table<K, R>> for u8 {
    fn from(table: Table<K, R>) -> Self {
        table.id
    }
}

/// A table without its types, for code that visits all tables.
pub struct TableInfo {
    pub name: &'static str,
    pub id: u8,
    pub deleted_with: &'static [DeletedWith],
    /// Empty if the table has many rows.
    pub only_key: &'static str,
}

/// What decides the slot of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SlotBy {
    /// Nothing: the row belongs to the raft group, and stays with a shard that is split.
    Group,
    /// The room with which the key begins.
    Room,
    RoomAfterTime,
    RoomAtEnd,
    /// The user with whom the key begins.
    User,
    UserAfterTime,
    UserAtEnd,
    Identity,
    /// All rows are in the staff's slot.
    Staff,
    /// The key is a prefix of other rows' keys, and has their slot.
    SweptPrefix,
}

/// A deletion that leaves rows to be swept in the background.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeletedWith {
    Room,
    /// After the account has left its rooms and contacts.
    Account,
    /// An invitation to sign up.
    Invitation,
    RoomLink,
    Poll,
}

/// In place of a row type: each key of the table has its own. See [`shard_rows`](super::shard_rows).
pub enum TypeByKey {}

/// What may be declared as the row type of a table.
pub(super) trait TableValue {
    fn check(_bytes: &[u8]) -> Result<(), StorageError> {
        Ok(())
    }
}

impl TableValue for () {}

impl TableValue for TypeByKey {}

impl<R: Row> TableValue for R {
    fn check(bytes: &[u8]) -> Result<(), StorageError> {
        R::decode(bytes).map(drop)
    }
}

/// Expands the list of tables. A number that is used twice is an unreachable pattern in `check_row`.
macro_rules! tables {
    (
        $(
            $(#[doc = $doc:literal])*
            $name:ident = $id:literal: $key:ty => $row:ty, slot: $slot:ident
            $(, deleted_with: $($deletion:ident)|+)? $(, only_key: $only_key:literal)?;
        )+
        [retired: $($retired:literal),+]
    ) => {
        $(
            $(#[doc = $doc])*
            pub const $name: Table<$key, $row> = Table::new($id, concat!($($only_key)?));
        )+

        /// The numbers of the tables, for code that handles rows as bytes.
        pub mod id {
            $(pub const $name: u8 = $id;)+
        }

        pub static ALL: &[TableInfo] = &[$(TableInfo {
            name: stringify!($name),
            id: $id,
            deleted_with: &[$($(DeletedWith::$deletion),+)?],
            only_key: concat!($($only_key)?),
        }),+];

        /// `None`: this release has no such table.
        pub fn slot_by(table: u8) -> Option<SlotBy> {
            match table {
                $($id => Some(SlotBy::$slot),)+
                _ => None,
            }
        }

        /// Whether stored bytes are a row of their table. Errors: [`StorageError::Corrupt`] names the row, or the table
        /// if this release does not know it.
        pub fn check_row(table: u8, bytes: &[u8]) -> Result<(), StorageError> {
            match table {
                $($id => <$row as TableValue>::check(bytes),)+
                $($retired)|+ => Ok(()),
                unknown => Err(StorageError::Corrupt { what: format!("this release knows no table {unknown}") }),
            }
        }
    };
}

pub(super) use tables;
