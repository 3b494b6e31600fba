//! Names the rooms and accounts that may have had rows in the lost parts of a shard's full copy, so that a restore rebuilds
//! them and lets nobody in by a missing row. All keys here begin with the table. Pure.

use std::collections::{BTreeMap, BTreeSet};

use madang_cluster::{BackupChange, PROBE_ROOM};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::table::{self, SlotBy, TableKey, id};
use madang_model::row::{RoomRow, Row};
use madang_rules::reconcile::Losses;
use madang_rules::slots::SlotMap;
use madang_storage::{KeyRange, prefix_end};

use crate::cli::output::printable;

/// Takes the parts of the full copy in their order, and then the changes.
pub(super) struct ShardHoles {
    slots: SlotMap,
    shard: ShardId,
    holes: Vec<KeyRange>,
    /// The last key of the full copy so far.
    last: Vec<u8>,
    /// Keys whose rows are known: those of rooms and accounts, and those in or next to a hole.
    known: BTreeSet<Vec<u8>>,
    /// With their titles.
    rooms: BTreeMap<RoomId, String>,
    users: BTreeSet<UserId>,
}

impl ShardHoles {
    pub(super) fn new(slots: SlotMap, shard: ShardId) -> Self {
        let (known, rooms, users) = (BTreeSet::new(), BTreeMap::new(), BTreeSet::new());
        Self { slots, shard, holes: Vec::new(), last: Vec::new(), known, rooms, users }
    }

    pub(super) fn add_lost_part(&mut self) {
        if self.holes.last().is_none_or(|hole| !hole.to.is_empty()) {
            self.holes.push(KeyRange { from: [self.last.as_slice(), &[0]].concat(), to: Vec::new() });
            self.known.insert(self.last.clone());
        }
    }

    pub(super) fn add_rows(&mut self, rows: &[BackupChange]) {
        let (Some((first, _)), Some((last, _))) = (rows.first(), rows.last()) else { return };
        if let Some(hole) = self.holes.last_mut().filter(|hole| hole.to.is_empty()) {
            hole.to = first.to_vec();
            self.known.insert(first.to_vec());
        }
        self.last = last.to_vec();
        self.add_changes(rows);
    }

    pub(super) fn add_changes(&mut self, rows: &[BackupChange]) {
        for (key, value) in rows {
            let Some((&table, rest)) = key.split_first() else { continue };
            if [id::ROOM, id::USER].contains(&table) || self.holes.iter().any(|hole| hole.contains(key)) {
                self.known.insert(key.to_vec());
            }
            // The user of a node's probe has no account that could be lost.
            let is_of_probe = rest.starts_with(&PROBE_ROOM.0) || rest.ends_with(&PROBE_ROOM.0);
            if let Some(value) = value
                && !is_of_probe
                && ![id::LEFT_ROOM, id::LEFT_ROOMS].contains(&table)
            {
                self.add_owner(table, rest, value);
            }
        }
    }

    pub(super) fn losses(&self) -> Losses {
        let mut losses = Losses::default();
        let tables: Vec<u8> = table::ALL
            .iter()
            .map(|table| table.id)
            .filter(|id| self.meets(&KeyRange::prefix(&[*id])))
            .collect();
        tables.iter().for_each(|table| losses.add_table(*table));
        let of =
            |slot: SlotBy| tables.iter().copied().filter(move |table| table::slot_by(*table) == Some(slot));
        for (room, title) in self.rooms.iter().filter(|(room, _)| self.may_have(id::ROOM, &room.0)) {
            let lost = of(SlotBy::Room).filter(|table| self.may_lack(*table, &room.0, &room.0));
            lost.for_each(|table| losses.add_room(*room, title, table));
        }
        for user in &self.users {
            let (key, prefix) = (user.key_bytes(), user.key_prefix());
            // Somebody may be invited who has never signed up.
            if self.may_have(id::USER, &key) {
                let lost = of(SlotBy::User).chain([id::SUSPENSION]);
                let lost = lost.filter(|table| self.may_lack(*table, &key, &prefix));
                lost.for_each(|table| losses.add_account(user, table));
            }
        }
        losses
    }

    fn add_owner(&mut self, table: u8, key: &[u8], value: &[u8]) {
        let name = match (table::slot_by(table), key.split_first_chunk()) {
            (Some(SlotBy::Room), Some((room, rest))) => {
                let title = self.rooms.entry(RoomId(*room)).or_default();
                if table == id::ROOM {
                    *title = RoomRow::decode(value).map(|row| printable(&row.title)).unwrap_or_default();
                }
                (table == id::MEMBER).then_some(rest)
            }
            (Some(SlotBy::User), _) => key.split(|byte| *byte == 0).next(),
            _ => None,
        };
        let user = name.and_then(|name| UserId::stored(str::from_utf8(name).ok()?).ok());
        if let Some(user) = user.filter(|user| self.slots.of_user(user) == self.shard) {
            self.users.insert(user);
        }
    }

    /// Whether the row of a room or an account is there, or may be lost.
    fn may_have(&self, table: u8, key: &[u8]) -> bool {
        let key = [&[table], key].concat();
        self.known.contains(&key) || self.holes.iter().any(|hole| hole.contains(&key))
    }

    /// Whether the row under an owner's `key`, or one under its `prefix`, may be missing.
    fn may_lack(&self, table: u8, key: &[u8], prefix: &[u8]) -> bool {
        let from = [&[table], key].concat();
        !self.known.contains(&from)
            && self.meets(&KeyRange { from, to: prefix_end(&[&[table], prefix].concat()) })
    }

    fn meets(&self, range: &KeyRange) -> bool {
        self.holes.iter().any(|hole| hole.contains(&range.from) || range.contains(&hole.from))
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    fn row(table: u8, key: &[u8]) -> BackupChange {
        ([&[table], key].concat().into(), Some(Bytes::new()))
    }

    #[test]
    fn a_hole_costs_the_owners_between_its_neighbours_unless_a_change_has_their_row() {
        let (one, two) = (RoomId([1; 16]), RoomId([2; 16]));
        let event = |room: &RoomId| row(id::ROOM_LOG, &(room, 1_u64).key_bytes());
        let mut holes = ShardHoles::new(SlotMap::new(1), ShardId(0));
        holes.add_rows(&[row(id::ROOM, &one.0), row(id::ROOM, &two.0), event(&one), event(&two)]);
        holes.add_lost_part();
        holes.add_lost_part();
        holes.add_rows(&[
            row(id::USER, b"minji"),
            row(id::USER_ROOM, b"hana\0r"),
            row(id::USER_ROOM, b"jun\0r"),
        ]);
        holes.add_changes(&[row(id::USER, b"jun")]);
        let mut expected = Losses::default();
        expected.add_room(one, "", id::SENT);
        expected.add_room(two, "", id::SENT);
        expected.add_room(two, "", id::ROOM_LOG);
        expected.add_account(&UserId::parse("hana").unwrap(), id::USER);
        assert_eq!(holes.losses(), expected);
    }
}
