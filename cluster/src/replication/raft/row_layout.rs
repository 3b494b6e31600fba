//! Where the rows of a group are in the node's state store.
//!
//! Keys are `[shard u16][generation u32][table u8][key]`, big-endian; META uses the highest shard number. A split copies no
//! row: on each node both halves go on under the prefix of the old shard, each with the rows of its slots. Only the few
//! rows of the group itself are under a prefix of its own. A snapshot gives a replica all its rows under one prefix again.

mod damage;

use std::ops::{ControlFlow, RangeInclusive};

use madang_model::id::ShardId;
use madang_model::row::table;
use madang_model::{GroupId, StorageError};
use madang_rules::ownership::{GROUP_TABLES, is_keyed_by_room, slot_of_row};
use madang_rules::slots::{Slot, SlotRange};
use madang_storage::{
    Direction, KeyBuilder, KeyChoice, KeyRange, RowVisitor, ScanEnd, ScanLimit, StateStore, StateView,
    prefix_end,
};
use serde::{Deserialize, Serialize};

/// The shard number of META's rows.
pub(super) const META_SHARD: u16 = u16::MAX;
/// The generation that holds the layout of a group.
pub(super) const POINTER_GENERATION: u32 = u32::MAX;
/// The length of a prefix.
const PREFIX_BYTES: usize = size_of::<u16>() + size_of::<u32>();
/// The length of a room's id.
const ROOM_BYTES: usize = 16;

/// What keys begin with.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyPrefix {
    pub(crate) shard: u16,
    pub(crate) generation: u32,
}

/// The rows of some slots under a prefix that may have rows of other slots too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SharedRows {
    pub(super) prefix: KeyPrefix,
    pub(super) slots: SlotRange,
}

/// Where the rows of one replica are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RowLayout {
    pub(super) own: KeyPrefix,
    /// `None`: all rows are under its own prefix, and no others.
    pub(super) shared: Option<SharedRows>,
}

impl KeyPrefix {
    pub(super) fn bytes(self) -> Vec<u8> {
        KeyBuilder::shard_prefix(ShardId(self.shard), self.generation)
    }

    pub(super) fn key(self, table: u8, key: &[u8]) -> Vec<u8> {
        // The bytes of a `KeyBuilder`, without spare capacity: the key may wait in memory as it is.
        let mut full = Vec::with_capacity(PREFIX_BYTES + 1 + key.len());
        full.extend_from_slice(&self.shard.to_be_bytes());
        full.extend_from_slice(&self.generation.to_be_bytes());
        full.push(table);
        full.extend_from_slice(key);
        full
    }
}

impl RowLayout {
    /// The stored layout of a group; `get` reads a key.
    pub(crate) fn load(
        group: GroupId,
        get: impl FnOnce(&[u8]) -> Result<Option<Vec<u8>>, StorageError>,
    ) -> Result<Self, StorageError> {
        let shard = group.0.checked_sub(1).unwrap_or(META_SHARD);
        let pointer = get(&pointer_key(shard))?.unwrap_or_default();
        let (generation, rest) = pointer.split_first_chunk().unwrap_or((&[0; 4], &[]));
        let corrupt = |error| StorageError::Corrupt { what: format!("the layout of group {group}: {error}") };
        let shared = (!rest.is_empty())
            .then(|| madang_model::msgpack::from_slice(rest))
            .transpose()
            .map_err(corrupt)?;
        Ok(Self { own: KeyPrefix { shard, generation: u32::from_be_bytes(*generation) }, shared })
    }

    /// The row that stores it: the generation, then what is shared.
    pub(super) fn pointer(&self) -> Result<(Vec<u8>, Vec<u8>), StorageError> {
        let mut pointer = self.own.generation.to_be_bytes().to_vec();
        if let Some(shared) = &self.shared {
            let corrupt = |error| StorageError::Corrupt { what: format!("the layout of a group: {error}") };
            rmp_serde::encode::write(&mut pointer, shared).map_err(corrupt)?;
        }
        Ok((pointer_key(self.own.shard), pointer))
    }

    /// The prefix of a table's keys.
    pub(crate) fn prefix_of(&self, table: u8) -> KeyPrefix {
        self.shared.filter(|_| !GROUP_TABLES.contains(&table)).map_or(self.own, |shared| shared.prefix)
    }

    /// The slots whose rows are this replica's; `None`: all that it finds.
    pub(crate) fn slots(&self) -> Option<SlotRange> {
        self.shared.map(|shared| shared.slots)
    }

    /// About how many bytes its rows take on the disk. What is under a shared prefix is divided by their slots among the
    /// replicas of this node, which are `all`.
    pub(crate) fn approximate_bytes(&self, store: &StateStore, all: &[Self]) -> u64 {
        let bytes = store.approximate_bytes(&KeyRange::prefix(&self.prefix_of(table::id::ROOM).bytes()));
        let Some(own) = self.shared else { return bytes };
        let slots = |shared: SharedRows| u64::from(shared.slots.to - shared.slots.from);
        let sharing =
            all.iter().filter_map(|layout| layout.shared).filter(|shared| shared.prefix == own.prefix);
        bytes * slots(own) / sharing.map(slots).sum::<u64>().max(1)
    }

    /// Visits all rows behind the key `after`, in order. These keys begin with the table.
    pub(crate) fn scan_all(
        &self,
        view: &StateView<'_>,
        after: &[u8],
        visit: &mut RowVisitor<'_>,
    ) -> Result<(), StorageError> {
        let filter = |key: &[u8]| choose_within(self.slots(), key);
        let mut visit = |key: &[u8], value: &[u8]| -> ControlFlow<()> {
            visit(key.get(PREFIX_BYTES..).unwrap_or_default(), value)
        };
        for tables in table_runs() {
            let prefix = self.prefix_of(*tables.start());
            let from = prefix.key(*tables.start(), &[]).max([&prefix.bytes(), after, &[0]].concat());
            let range = KeyRange { from, to: prefix_end(&prefix.key(*tables.end(), &[])) };
            if range.from < range.to
                && view.scan_where(&range, Direction::Ascending, ScanLimit::NONE, &filter, &mut visit)?
                    == ScanEnd::Stopped
            {
                break;
            }
        }
        Ok(())
    }
}

/// Chooses the rows of the group itself, and those of these slots.
pub(crate) fn choose_within(slots: Option<SlotRange>, key: &[u8]) -> KeyChoice {
    slots.map_or(KeyChoice::Visit, |slots| choose(key, |slot| slot.is_none_or(|slot| slots.contains(slot))))
}

/// Chooses rows by their slot. All rows of a room in one table are skipped at once.
pub(super) fn choose(key: &[u8], is_wanted: impl FnOnce(Option<Slot>) -> bool) -> KeyChoice {
    let Some((table, rest)) = key.get(PREFIX_BYTES..).and_then(<[u8]>::split_first) else {
        return KeyChoice::Skip;
    };
    match is_wanted(slot_of_row(*table, rest)) {
        true => KeyChoice::Visit,
        false if is_keyed_by_room(*table) && rest.len() > ROOM_BYTES => {
            KeyChoice::SkipPrefix(PREFIX_BYTES + 1 + ROOM_BYTES)
        }
        false => KeyChoice::Skip,
    }
}

/// All tables in order, in runs that have one prefix.
fn table_runs() -> impl Iterator<Item = RangeInclusive<u8>> {
    let next = GROUP_TABLES.into_iter().skip(1).map(|next| next - 1).chain([u8::MAX]);
    GROUP_TABLES.into_iter().zip(next).flat_map(|(own, last)| [own..=own, own + 1..=last])
}

fn pointer_key(shard: u16) -> Vec<u8> {
    KeyPrefix { shard, generation: POINTER_GENERATION }.key(table::id::SHARD, b"generation")
}

#[cfg(test)]
mod tests {
    use madang_storage::{StateBatch, StateOptions};

    use super::*;

    #[test]
    fn replicas_that_share_a_prefix_divide_its_size_by_their_slots() {
        let folder = tempfile::tempdir().unwrap();
        let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
        let (prefix, mut batch) = (KeyPrefix { shard: 0, generation: 0 }, StateBatch::new());
        for number in 0..1_000_u128 {
            let noise: Vec<u8> = (0..1_000).map(|_| rand::random::<u8>()).collect();
            batch.put(&prefix.key(table::id::ROOM_LOG, &number.to_be_bytes()), &noise);
        }
        store.write(batch).unwrap();
        store.flush().unwrap();
        let whole = RowLayout { own: prefix, shared: None }.approximate_bytes(&store, &[]);
        assert!((900_000..1_200_000).contains(&whole), "{whole}");
        let parts = [(0, 0, 256), (1, 512, 1_024), (2, 256, 512)].map(|(shard, from, to)| RowLayout {
            own: KeyPrefix { shard, generation: 0 },
            shared: Some(SharedRows { prefix, slots: SlotRange { from, to } }),
        });
        assert_eq!(
            parts.map(|part| part.approximate_bytes(&store, &parts)),
            [whole / 4, whole / 2, whole / 4]
        );
    }
}
