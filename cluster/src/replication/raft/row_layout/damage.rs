//! Reads a replica's rows past damage, and names the rooms and accounts that it has cost rows. All keys here begin with the
//! table.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::ControlFlow;

use madang_model::id::{RoomId, UserId};
use madang_model::row::table::{self, SlotBy, TableKey, id};
use madang_model::row::{RoomRow, Row};
use madang_model::{GroupId, StorageError};
use madang_rules::reconcile::Losses;
use madang_rules::slots::SlotMap;
use madang_storage::{KeyChoice, KeyRange, KeyReader, RowVisitor, ScanEnd, StateView, is_damage, prefix_end};

use super::{KeyPrefix, POINTER_GENERATION, PREFIX_BYTES, ROOM_BYTES, RowLayout, choose_within, table_runs};
use crate::replication::metrics::PROBE_ROOM;

/// Tables with one row for a room or a user whose loss has consequences. A look-up tells more exactly than a hole.
const LOOKED_UP: [u8; 9] = [
    id::ROOM,
    id::SECRET_ROOM,
    id::USER,
    id::SECOND_FACTOR,
    id::SUSPENDED,
    id::SUSPENSION,
    id::CONTACT_SETTINGS,
    id::PRESENCE,
    id::ACCOUNT_IDENTITY,
];

impl RowLayout {
    /// The stored layout of a shard. If that is damaged and no shard was ever split, the rows are those of the oldest
    /// generation: a newer one is an unfinished snapshot.
    pub(crate) fn find(view: &StateView<'_>, group: GroupId, slots: SlotMap) -> Result<Self, StorageError> {
        let error = match Self::load(group, |key| view.get(key)) {
            Err(error) if is_damage(&error) && !slots.has_grown() => error,
            loaded => return loaded,
        };
        let (shard, mut own) = (group.0.wrapping_sub(1), None);
        let [from, to] = [0, POINTER_GENERATION].map(|generation| KeyPrefix { shard, generation }.bytes());
        let mut first = |key: &[u8], _: &[u8]| {
            own = KeyReader::new(key).ok().map(|(_, _, generation, _)| KeyPrefix { shard, generation });
            ControlFlow::Break(())
        };
        view.scan_past_damage(&KeyRange { from, to }, &|_| KeyChoice::Visit, &mut first, &mut Vec::new())?;
        Ok(Self { own: own.ok_or(error)?, shared: None })
    }

    /// Visits the rows of `range` that can be read, in order. Adds the ranges in which rows may be missing to `holes`.
    pub(crate) fn scan_readable(
        &self,
        view: &StateView<'_>,
        range: &KeyRange,
        visit: &mut RowVisitor<'_>,
        holes: &mut Vec<KeyRange>,
    ) -> Result<ScanEnd, StorageError> {
        let filter = |key: &[u8]| choose_within(self.slots(), key);
        let mut visit = |key: &[u8], row: &[u8]| visit(key.get(PREFIX_BYTES..).unwrap_or_default(), row);
        for tables in table_runs() {
            let run =
                range.within(&KeyRange { from: vec![*tables.start()], to: prefix_end(&[*tables.end()]) });
            if !run.contains(&run.from) {
                continue;
            }
            let (prefix, mut found) = (self.prefix_of(*tables.start()).bytes(), Vec::new());
            let full = |key: &[u8]| [prefix.as_slice(), key].concat();
            let to = if run.to.is_empty() { prefix_end(&prefix) } else { full(&run.to) };
            let end = view.scan_past_damage(
                &KeyRange { from: full(&run.from), to },
                &filter,
                &mut visit,
                &mut found,
            )?;
            let short = |key: &[u8]| key.strip_prefix(prefix.as_slice()).unwrap_or_default().to_vec();
            holes.extend(found.iter().map(|hole| KeyRange { from: short(&hole.from), to: short(&hole.to) }));
            if end == ScanEnd::Stopped {
                return Ok(end);
            }
        }
        Ok(ScanEnd::Exhausted)
    }

    /// The rooms and accounts that may have had rows in these holes, of those that have any row left.
    pub(crate) fn losses(&self, view: &StateView<'_>, holes: &[KeyRange]) -> Result<Losses, StorageError> {
        let rows = DamagedRows { layout: self, view, holes };
        let mut losses = Losses::default();
        let tables = Vec::from_iter(
            table::ALL.iter().map(|table| table.id).filter(|table| rows.meets(&KeyRange::prefix(&[*table]))),
        );
        tables.iter().for_each(|table| losses.add_table(*table));
        let of = |slot| {
            Vec::from_iter(tables.iter().copied().filter(|table| table::slot_by(*table) == Some(slot)))
        };
        let (of_rooms, of_users) = (of(SlotBy::Room), of(SlotBy::User));
        if !of_rooms.is_empty() {
            for room in rows.owners(SlotBy::Room)?.iter().filter_map(|id| id.first_chunk()) {
                rows.name_room(RoomId(*room), &of_rooms, &mut losses)?;
            }
        }
        if !of_users.is_empty() {
            let mut names = rows.owners(SlotBy::User)?;
            if of_users.contains(&id::USER) {
                names.append(&mut rows.lost_members()?);
            }
            for user in names.iter().filter_map(|name| UserId::stored(str::from_utf8(name).ok()?).ok()) {
                let (key, prefix) = (user.key_bytes(), user.key_prefix());
                // Somebody may be invited who has never signed up.
                if rows.get(id::USER, &key) == Ok(None) {
                    continue;
                }
                let lost = of_users
                    .iter()
                    .chain(&[id::SUSPENSION])
                    .filter(|table| rows.may_lack(**table, &key, &prefix));
                lost.for_each(|table| losses.add_account(&user, *table));
            }
        }
        Ok(losses)
    }
}

/// Whether a node's probe writes such rows; `key` has its prefix. The probe's user has no account that could be lost.
fn may_be_of_probe(key: &[u8]) -> bool {
    match key.get(PREFIX_BYTES) {
        Some(&id::USER_ROOM) => key.ends_with(&PROBE_ROOM.0),
        table => matches!(table, Some(&(id::LEFT_ROOM | id::LEFT_ROOMS))),
    }
}

struct DamagedRows<'a> {
    layout: &'a RowLayout,
    view: &'a StateView<'a>,
    holes: &'a [KeyRange],
}

impl DamagedRows<'_> {
    fn name_room(&self, room: RoomId, tables: &[u8], losses: &mut Losses) -> Result<(), StorageError> {
        for table in tables.iter().copied().filter(|table| self.may_lack(*table, &room.0, &room.0)) {
            let row = match self.get(id::ROOM, &room.0) {
                Ok(Some(row)) => Some(RoomRow::decode(&row)?),
                Ok(None) => return Ok(()),
                Err(error) if is_damage(&error) => None,
                Err(error) => return Err(error),
            };
            let lacks_event = |row: &RoomRow| {
                (row.retention.expired.through + 1..=row.last_seq)
                    .any(|seq| self.is_lost(table, &(&room, seq).key_bytes()))
            };
            if table != id::ROOM_LOG || row.as_ref().is_none_or(lacks_event) {
                losses.add_room(room, row.as_ref().map_or("", |row| &row.title), table);
            }
        }
        Ok(())
    }

    /// The ids of all rooms, or the names of all users, with which a key begins. Takes a seek for each in each table.
    fn owners(&self, slot: SlotBy) -> Result<BTreeSet<Vec<u8>>, StorageError> {
        let owners = RefCell::new(BTreeSet::new());
        let filter = |key: &[u8]| {
            let rest = key.get(PREFIX_BYTES + 1..).unwrap_or_default();
            let (owner, separator) = match slot {
                SlotBy::Room => (rest.get(..ROOM_BYTES).unwrap_or(rest), 0),
                _ => (rest.split(|byte| *byte == 0).next().unwrap_or(rest), 1),
            };
            if choose_within(self.layout.slots(), key) == KeyChoice::Visit && !may_be_of_probe(key) {
                owners.borrow_mut().insert(owner.to_vec());
            }
            if owner == rest {
                KeyChoice::Skip
            } else {
                KeyChoice::SkipPrefix(PREFIX_BYTES + 1 + owner.len() + separator)
            }
        };
        for table in
            table::ALL.iter().map(|table| table.id).filter(|table| table::slot_by(*table) == Some(slot))
        {
            let range = KeyRange::prefix(&self.layout.prefix_of(table).key(table, &[]));
            self.view.scan_past_damage(
                &range,
                &filter,
                &mut |_, _| ControlFlow::Continue(()),
                &mut Vec::new(),
            )?;
        }
        Ok(owners.into_inner())
    }

    /// The members whose accounts are lost here. A small server may have all other rows of an account in the same block.
    fn lost_members(&self) -> Result<BTreeSet<Vec<u8>>, StorageError> {
        let mut names = BTreeSet::new();
        let mut visit = |key: &[u8], _: &[u8]| {
            let name = key.get(1 + ROOM_BYTES..).unwrap_or_default();
            let is_own =
                choose_within(self.layout.slots(), &self.layout.own.key(id::USER, name)) == KeyChoice::Visit;
            if is_own && !names.contains(name) && self.is_lost(id::USER, name) {
                names.insert(name.to_vec());
            }
            ControlFlow::Continue(())
        };
        self.layout.scan_readable(
            self.view,
            &KeyRange::prefix(&[id::MEMBER]),
            &mut visit,
            &mut Vec::new(),
        )?;
        Ok(names)
    }

    /// Whether the row under an owner's `key`, or one under its `prefix`, may be missing.
    fn may_lack(&self, table: u8, key: &[u8], prefix: &[u8]) -> bool {
        if LOOKED_UP.contains(&table) {
            return self.is_lost(table, key);
        }
        self.meets(&KeyRange { from: [&[table], key].concat(), to: prefix_end(&[&[table], prefix].concat()) })
    }

    fn is_lost(&self, table: u8, key: &[u8]) -> bool {
        let with_table = [&[table], key].concat();
        self.holes.iter().any(|hole| hole.contains(&with_table)) && self.get(table, key).is_err()
    }

    fn meets(&self, range: &KeyRange) -> bool {
        self.holes.iter().any(|hole| hole.contains(&range.from) || range.contains(&hole.from))
    }

    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.view.get(&self.layout.prefix_of(table).key(table, key))
    }
}
