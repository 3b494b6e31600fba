//! Makes shards of different ages agree, after a recovery has taken each from another folder. It runs once, before the new
//! cluster starts, and is in no log.
//!
//! What is stored in two shards is rebuilt from the side that decides it. Where the copy is newer than that side, it is
//! the only record of a later decision: a departure from a room, a change of a contact and a suspension are then kept.
//!
//! Rows that damage has cost are rebuilt first, from logs and copies. Where these do not tell, access is refused.
//!
//! Memory is bounded: one page of one table, the names that were checked last, and the members of damaged rooms.

mod accounts;
mod contacts;
mod damaged_accounts;
mod damaged_rooms;
mod losses;
mod references;
mod room_history;
mod rooms;
mod secret;

use std::collections::{BTreeMap, BTreeSet};

use madang_model::StorageError;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{Effect, EffectTarget, OutboxRow, RoomRow, Row, UserRow, table};

pub use self::losses::Losses;
use crate::command::StampedBy;
use crate::command_scope::{COUNTERS_KEY, CommandScope, CommandStop, ShardCounters};
use crate::ownership::slot_of_row;
use crate::rows::{Base, RowKey, RowSet};
use crate::slots::SlotMap;
use crate::split::HeldSlots;

/// Rows of one table: key and value.
pub type TablePage = Vec<(Vec<u8>, Vec<u8>)>;

/// The rows of a shard that does not run.
pub trait OfflineShard: Base {
    /// A bounded number of the rows of `table` whose keys are greater than `after`, in order. Empty at the end.
    fn page(&self, table: u8, after: &[u8]) -> Result<TablePage, StorageError>;

    /// Stores rows; `None` removes one.
    fn store(&mut self, writes: BTreeMap<RowKey, Option<Vec<u8>>>) -> Result<(), StorageError>;
}

/// A kind of change that makes shards agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Repair {
    /// A name whose account is lost got a deleted account.
    ReservedName,
    /// A member was removed whose own list shows a departure that the room has lost.
    Departure,
    /// An entry of a user's list of rooms was added, changed or removed.
    RoomList,
    /// A user's row about a contact was changed.
    Contact,
    /// The blocks of a direct room were changed.
    Block,
    /// A bot was deleted with its owner, or its owner's list was changed.
    Bot,
    /// An identity was linked to its newest account.
    Identity,
    /// A suspension was changed, or a deleted account was taken off the staff.
    Staff,
    /// A mention, notification, saved message or report was changed because of what its room has.
    Reference,
    /// The size of a user's files in a room was changed.
    FileTotal,
    /// An event that damage has cost was replaced with a deleted message.
    LostEvent,
    /// The row of a room, a member, a ban or an account was rebuilt.
    Rebuilt,
    /// A room was archived, since its bans or its settings are unknown.
    ArchivedRoom,
    /// An account lost its password, since that or its second factor is unknown.
    LockedAccount,
}

/// How often each kind of change was made.
pub type Repairs = BTreeMap<Repair, u64>;

/// Makes `shards`, which are all those of `slots` in order, agree. Afterwards their outboxes are empty.
pub fn reconcile<S: OfflineShard>(
    shards: &mut [S],
    slots: SlotMap,
    losses: &Losses,
    now_ms: u64,
) -> Result<Repairs, StorageError> {
    let shards = shards.iter_mut().map(|shard| shard as &mut dyn OfflineShard).collect();
    let mut all = Reconciler { shards, slots, now_ms, repairs: Repairs::new(), checked: BTreeSet::new() };
    if losses.has_table(table::id::SHARD) {
        slots.all().try_for_each(|shard| all.renew_counters(shard))?;
    }
    rooms::unshelve(&mut all)?;
    damaged_accounts::rebuild(&mut all, losses)?;
    // Until all that names a lost event is gone, no room may log an event: it would take the lost one's seq.
    all.deliver(|effect| {
        !matches!(effect, Effect::Accepted { .. } | Effect::Declined { .. } | Effect::SecretDevices { .. })
    })?;
    // Again, for what those effects have archived.
    rooms::unshelve(&mut all)?;
    damaged_rooms::rebuild(&mut all, losses)?;
    damaged_accounts::keep_restrictions(&mut all, losses)?;
    accounts::reconcile(&mut all)?;
    contacts::reconcile(&mut all)?;
    references::reconcile(&mut all)?;
    rooms::reconcile(&mut all)?;
    secret::reconcile(&mut all)?;
    all.deliver(|_| true)?;
    rooms::copy_subscribers(&mut all)?;
    rooms::free_places(&mut all)?;
    all.deliver(|_| true)?;
    Ok(all.repairs)
}

/// Reads and writes the rows of all shards, each in the shard to which its key belongs.
struct Reconciler<'s> {
    shards: Vec<&'s mut dyn OfflineShard>,
    slots: SlotMap,
    now_ms: u64,
    repairs: Repairs,
    /// Names that are known to have an account.
    checked: BTreeSet<UserId>,
}

impl Reconciler<'_> {
    fn count(&mut self, repair: Repair) {
        *self.repairs.entry(repair).or_default() += 1;
    }

    fn load<K: TableKey, R: Row>(&self, table: Table<K, R>, key: K) -> Result<Option<R>, StorageError> {
        let (table, key) = table.row_key(key);
        self.shard(self.shard_of(table, &key)?)?.get(table, &key)?.map(|row| R::decode(&row)).transpose()
    }

    fn account(&self, user: &UserId) -> Result<Option<UserRow>, StorageError> {
        self.load(table::USER, user)
    }

    fn is_deleted(&self, user: &UserId) -> Result<bool, StorageError> {
        Ok(self.account(user)?.is_some_and(|row| row.is_deleted()))
    }

    fn room(&self, room: &RoomId) -> Result<Option<RoomRow>, StorageError> {
        self.load(table::ROOM, room)
    }

    fn counters(&self, shard: ShardId) -> Result<ShardCounters, StorageError> {
        let row = self.shard(shard)?.get(table::id::SHARD, COUNTERS_KEY)?;
        Ok(row.map(|row| ShardCounters::decode(&row)).transpose()?.unwrap_or_default())
    }

    /// Lets lost counters go on at the time in milliseconds, which is above any number that they have reached.
    fn renew_counters(&mut self, shard: ShardId) -> Result<(), StorageError> {
        let (slots, above) = (self.slots, self.now_ms);
        self.change(shard, |scope| {
            let counters = &mut *scope.counters;
            if (counters.pos, counters.outbox, counters.audit) != (0, 0, 0) {
                return Ok(());
            }
            (counters.pos, counters.outbox, counters.audit) = (above, above, above);
            if slots.has_grown() {
                counters.time.get_or_insert_default();
                counters.held = Some(HeldSlots { shards: slots.shards(), slots: slots.range(shard) });
            }
            Ok(crate::notice::save_position(scope, above)?)
        })
    }

    fn has<K: TableKey, R>(&self, table: Table<K, R>, key: K) -> Result<bool, StorageError> {
        let (table, key) = table.row_key(key);
        Ok(self.shard(self.shard_of(table, &key)?)?.get(table, &key)?.is_some())
    }

    fn save<K: TableKey, R: Row>(&mut self, table: Table<K, R>, key: K, row: &R) -> Result<(), StorageError> {
        self.write(table.row_key(key), Some(row.encode()?))
    }

    fn remove<K: TableKey, R>(&mut self, table: Table<K, R>, key: K) -> Result<(), StorageError> {
        self.write(table.row_key(key), None)
    }

    fn write(&mut self, (table, key): RowKey, row: Option<Vec<u8>>) -> Result<(), StorageError> {
        self.store(self.shard_of(table, &key)?, [((table, key), row)].into())
    }

    /// Runs a part of a state machine in a shard, as a command would. A refusal changes nothing.
    fn change(
        &mut self,
        shard: ShardId,
        run: impl FnOnce(&mut CommandScope<'_, '_>) -> Result<(), CommandStop>,
    ) -> Result<(), StorageError> {
        let (mut counters, mut rows) = (self.counters(shard)?, RowSet::new(self.shard(shard)?));
        let mut scope = CommandScope {
            rows: &mut rows,
            at_ms: self.now_ms,
            by: StampedBy::Node,
            counters: &mut counters,
            events: &mut Vec::new(),
            outbox: Vec::new(),
            key: None,
            is_key_owner: false,
            is_backdated: false,
        };
        match run(&mut scope) {
            Ok(()) => rows.save(table::shard_rows(), COUNTERS_KEY, &counters)?,
            Err(CommandStop::Refused(_)) => return Ok(()),
            Err(CommandStop::Failed(error)) => return Err(error),
        }
        let writes = rows.into_writes();
        self.store(shard, writes)
    }

    /// Applies an effect in its target shard.
    fn apply(&mut self, effect: Effect) -> Result<(), StorageError> {
        let shard = match effect.target() {
            EffectTarget::Room(room) => self.slots.of_room(room),
            EffectTarget::User(user) => self.slots.of_user(user),
        };
        self.change(shard, |scope| crate::effect::apply_effect(scope, &effect))
    }

    /// Delivers the waiting effects that are due, and those that they cause.
    fn deliver(&mut self, is_due: fn(&Effect) -> bool) -> Result<(), StorageError> {
        let mut has_delivered = true;
        while std::mem::take(&mut has_delivered) {
            for shard in self.slots.all() {
                self.each_in(shard, table::id::OUTBOX, &mut |all, key, row| {
                    let OutboxRow { effect } = OutboxRow::decode(row)?;
                    if !is_due(&effect) {
                        return Ok(());
                    }
                    has_delivered = true;
                    all.apply(effect)?;
                    all.store(shard, [((table::id::OUTBOX, key.to_vec()), None)].into())
                })?;
            }
        }
        Ok(())
    }

    /// Visits the rows of a table in all shards: key and value. The value is as old as its page.
    fn each(
        &mut self,
        table: u8,
        mut visit: impl FnMut(&mut Self, &[u8], &[u8]) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        self.slots.all().try_for_each(|shard| self.each_in(shard, table, &mut visit))
    }

    /// Visits the rows of one room or user in a table: the rest of the key, and the row.
    fn each_of<K, R: Row>(
        &mut self,
        table: Table<K, R>,
        owner: impl TableKey,
        mut visit: impl FnMut(&mut Self, &[u8], R) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        let (table, prefix) = (u8::from(table), owner.key_prefix());
        let (shard, mut after) = (self.shard_of(table, &prefix)?, prefix.clone());
        loop {
            let mut page = self.shard(shard)?.page(table, &after)?;
            for (key, row) in &page {
                let Some(rest) = key.strip_prefix(prefix.as_slice()) else { return Ok(()) };
                visit(self, rest, R::decode(row)?)?;
            }
            let Some((last, _)) = page.pop() else { return Ok(()) };
            after = last;
        }
    }

    fn each_in(
        &mut self,
        shard: ShardId,
        table: u8,
        visit: &mut impl FnMut(&mut Self, &[u8], &[u8]) -> Result<(), StorageError>,
    ) -> Result<(), StorageError> {
        let mut after = Vec::new();
        loop {
            let mut page = self.shard(shard)?.page(table, &after)?;
            page.iter().try_for_each(|(key, row)| visit(self, key, row))?;
            let Some((last, _)) = page.pop() else { return Ok(()) };
            after = last;
        }
    }

    fn shard_of(&self, table: u8, key: &[u8]) -> Result<ShardId, StorageError> {
        Ok(self.slots.of_slot(slot_of_row(table, key).ok_or_else(|| unreadable(key))?))
    }

    fn shard(&self, shard: ShardId) -> Result<&dyn OfflineShard, StorageError> {
        Ok(&**self.shards.get(usize::from(shard.0)).ok_or_else(|| missing(shard))?)
    }

    fn store(
        &mut self,
        shard: ShardId,
        writes: BTreeMap<RowKey, Option<Vec<u8>>>,
    ) -> Result<(), StorageError> {
        self.shards.get_mut(usize::from(shard.0)).ok_or_else(|| missing(shard))?.store(writes)
    }
}

/// The user with whom `key` begins, and what follows the byte 0 behind the name.
fn split_user(key: &[u8]) -> Result<(UserId, &[u8]), StorageError> {
    let mut parts = key.splitn(2, |byte| *byte == 0);
    let name = parts.next().and_then(|name| UserId::stored(str::from_utf8(name).ok()?).ok());
    Ok((name.ok_or_else(|| unreadable(key))?, parts.next().unwrap_or_default()))
}

/// The room with which `key` begins, and the rest.
fn split_room(key: &[u8]) -> Result<(RoomId, &[u8]), StorageError> {
    key.split_first_chunk().map(|(room, rest)| (RoomId(*room), rest)).ok_or_else(|| unreadable(key))
}

fn unreadable(key: &[u8]) -> StorageError {
    StorageError::Corrupt { what: format!("a row has a key of no known shape: {key:02x?}") }
}

fn missing(shard: ShardId) -> StorageError {
    StorageError::Corrupt { what: format!("shard {shard} is missing") }
}
