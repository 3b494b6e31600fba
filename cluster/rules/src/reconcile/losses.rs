//! The rooms and accounts that damage may have cost rows.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{self, SlotBy};
use serde::{Deserialize, Serialize};

/// What may be missing, by the numbers of tables. It is sent between nodes and stored with a backup.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Losses {
    /// Each with its title, if that can be read.
    pub(super) rooms: BTreeMap<RoomId, (String, BTreeSet<u8>)>,
    /// By text, since JSON takes no id of the server's account.
    pub(super) accounts: BTreeMap<String, BTreeSet<u8>>,
    /// All tables that are concerned.
    tables: BTreeSet<u8>,
}

impl Losses {
    pub fn is_empty(&self) -> bool {
        self.tables.is_empty()
    }

    pub fn has_room(&self, room: &RoomId) -> bool {
        self.rooms.contains_key(room)
    }

    pub fn add_table(&mut self, table: u8) {
        self.tables.insert(table);
    }

    pub fn add_room(&mut self, room: RoomId, title: &str, table: u8) {
        self.rooms.entry(room).or_insert_with(|| (title.to_owned(), BTreeSet::new())).1.insert(table);
        self.add_table(table);
    }

    pub fn add_account(&mut self, user: &UserId, table: u8) {
        self.accounts.entry(user.to_string()).or_default().insert(table);
        self.add_table(table);
    }

    pub fn merge(&mut self, other: Self) {
        for (room, (title, tables)) in other.rooms {
            self.rooms.entry(room).or_insert((title, BTreeSet::new())).1.extend(tables);
        }
        for (user, tables) in other.accounts {
            self.accounts.entry(user).or_default().extend(tables);
        }
        self.tables.extend(other.tables);
    }

    pub(super) fn has_table(&self, table: u8) -> bool {
        self.tables.contains(&table)
    }

    pub(super) fn of_room(&self, room: &RoomId, table: u8) -> bool {
        self.rooms.get(room).is_some_and(|(_, tables)| tables.contains(&table))
    }

    pub(super) fn of_account(&self, user: &UserId, table: u8) -> bool {
        self.accounts.get(user.as_str()).is_some_and(|tables| tables.contains(&table))
    }
}

/// An indented line for each room and account, and one for the rest.
impl fmt::Display for Losses {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (room, (title, tables)) in &self.rooms {
            writeln!(f, "  room {room} {title:?}: {}", contents(tables))?;
        }
        for (user, tables) in &self.accounts {
            writeln!(f, "  account {user}: {}", contents(tables))?;
        }
        let mut rest = self.tables.clone();
        if !self.rooms.is_empty() || !self.accounts.is_empty() {
            rest.retain(|id| !matches!(table::slot_by(*id), Some(SlotBy::Room | SlotBy::User)));
        }
        if rest.is_empty() { Ok(()) } else { writeln!(f, "  the server: {}", contents(&rest)) }
    }
}

/// What these tables hold, in an operator's words.
fn contents(tables: &BTreeSet<u8>) -> String {
    use table::id;
    let words = tables.iter().map(|table| match *table {
        id::ROOM_LOG => "messages",
        id::ROOM | id::CONTACT_SETTINGS | id::NOTIFICATION_SETTINGS => "settings",
        id::MEMBER => "members",
        id::BAN => "bans",
        id::FILE => "files",
        id::USER => "password and profile",
        id::SECOND_FACTOR => "password and second factor",
        id::CONTACT | id::BLOCK => "contacts and blocks",
        id::STAFF => "roles of the staff",
        id::SUSPENSION | id::SUSPENDED => "suspensions",
        id::REPORT | id::REPORT_QUEUE => "reports",
        id::AUDIT => "audit log",
        id::WEBHOOKS | id::WEBHOOK_TARGET | id::OWN_WEBHOOK | id::OWN_WEBHOOKS => "webhooks",
        _ => "other data",
    });
    Vec::from_iter(words.collect::<BTreeSet<_>>()).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn losses_keep_their_bytes() {
        let mut losses = Losses::default();
        losses.add_room(RoomId([b'r'; 16]), "t", table::id::ROOM_LOG);
        losses.add_account(&UserId::of_server(), table::id::USER);
        let bytes = b"\x93\x81\xc4\x10rrrrrrrrrrrrrrrr\x92\xa1t\x91\x04\x81\xa7_server\x91\x07\x92\x04\x07";
        assert_eq!(rmp_serde::to_vec(&losses).unwrap(), bytes);
        assert_eq!(madang_model::msgpack::from_slice::<Losses>(bytes).unwrap(), losses);
    }
}
