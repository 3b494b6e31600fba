//! Finds the next step of one sweep. Pure.
//!
//! A scan walks over deleted rows until the disk is compacted, so each read begins after the last key of the one before.
//! Invariant: a sweep ends only after a pass from the beginning that finds nothing. So a row that was written behind the
//! position, or whose deletion was refused, is deleted too, and a position may be dropped at any time.

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::table;
use madang_rules::command::SweepOp;
use madang_rules::sweep::Swept;

use crate::error::ClusterError;

/// How far a sweep is.
#[derive(Debug, Default)]
pub(super) struct SweepPosition {
    /// How many of its parts this pass has completed.
    parts_done: usize,
    /// The last key that was deleted in the current part.
    after: Option<Bytes>,
    /// Whether this pass has found rows.
    has_found: bool,
}

/// What a sweep may delete now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SweepReach {
    /// Only the members of a room: its log stays for a while.
    Members,
    Everything,
}

/// The rows of a sweep in one table.
#[derive(Clone, Copy)]
enum SweepPart {
    Members(RoomId),
    Files(RoomId),
    Rows(u8),
}

impl SweepPosition {
    /// Whether it is worth keeping.
    pub(super) fn has_moved(&self) -> bool {
        self.has_found
    }

    /// The next step of the sweep of `under`; `None`: the rest is out of reach. `keys` reads keys under that prefix: of a
    /// table, after a key, up to a limit.
    pub(super) fn next_step(
        &mut self,
        under: &Bytes,
        reach: SweepReach,
        mut keys: impl FnMut(u8, Option<&[u8]>, usize) -> Result<Vec<Bytes>, ClusterError>,
    ) -> Result<Option<SweepOp>, ClusterError> {
        let parts = SweepPart::all(under);
        loop {
            let Some(part) = parts.get(self.parts_done).copied() else {
                if std::mem::take(self).has_found {
                    continue;
                }
                return Ok(Some(SweepOp::Done { under: under.clone() }));
            };
            if reach == SweepReach::Members && !matches!(part, SweepPart::Members(_)) {
                return Ok(None);
            }
            let (table, limit) = part.table_and_limit();
            let found = keys(table, self.after.as_deref(), limit)?;
            self.after = found.last().cloned();
            if !found.is_empty() {
                self.has_found = true;
                return Ok(Some(part.step(under, found)?));
            }
            self.parts_done += 1;
        }
    }
}

impl SweepPart {
    /// In the order in which they are deleted.
    fn all(under: &[u8]) -> Vec<Self> {
        let swept = Swept::under(under);
        let mut parts = match swept {
            Swept::Room(room) => vec![Self::Members(room), Self::Files(room)],
            _ => Vec::new(),
        };
        parts.extend(swept.tables().into_iter().map(Self::Rows));
        parts
    }

    fn table_and_limit(self) -> (u8, usize) {
        match self {
            Self::Members(_) => (table::id::MEMBER, SweepOp::MEMBERS_MAX),
            Self::Files(_) => (table::id::FILE, SweepOp::FILES_MAX),
            Self::Rows(table) => (table, SweepOp::ROWS_MAX),
        }
    }

    fn step(self, under: &Bytes, keys: Vec<Bytes>) -> Result<SweepOp, StorageError> {
        Ok(match self {
            Self::Members(room) => {
                let users = ids(&keys, |key| UserId::parse(std::str::from_utf8(key).ok()?).ok())?;
                SweepOp::Members { room, users }
            }
            Self::Files(room) => {
                SweepOp::Files { room, files: ids(&keys, |key| key.try_into().ok().map(FileId))? }
            }
            Self::Rows(table) => SweepOp::Rows { under: under.clone(), table, keys },
        })
    }
}

fn ids<T>(keys: &[Bytes], parse: impl Fn(&[u8]) -> Option<T>) -> Result<Vec<T>, StorageError> {
    let corrupt = |key: &[u8]| StorageError::Corrupt { what: format!("a key that no row has: {key:02x?}") };
    keys.iter().map(|key| parse(key.as_ref()).ok_or_else(|| corrupt(key.as_ref()))).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::ops::Bound;

    use super::*;

    static ROOM: Bytes = Bytes::from_static(&[1; 16]);

    /// The rows of a deleted room. As in RocksDB, a scan walks over the deleted ones too.
    #[derive(Default)]
    struct DeletedRoom {
        is_alive: BTreeMap<(u8, Vec<u8>), bool>,
        walked: usize,
        position: SweepPosition,
    }

    impl DeletedRoom {
        fn with(messages: u64) -> Self {
            let mut room = Self::default();
            for number in 0..messages {
                room.is_alive.insert((table::id::ROOM_LOG, number.to_be_bytes().to_vec()), true);
                room.is_alive.insert((table::id::MEMBER, format!("member{number}").into_bytes()), true);
            }
            room.is_alive.insert((table::id::FILE, vec![7; size_of::<FileId>()]), true);
            // Its key is the prefix itself.
            room.is_alive.insert((table::id::PINS, Vec::new()), true);
            room
        }

        /// Returns false if the sweep is done or waits.
        fn step(&mut self, reach: SweepReach) -> bool {
            let (rows, walked) = (&self.is_alive, &mut self.walked);
            let step = self.position.next_step(&ROOM, reach, |table, after, limit| {
                let first = Bound::Included((table, Vec::new()));
                let from = after.map_or(first, |after| Bound::Excluded((table, after.to_vec())));
                let all = rows.range((from, Bound::Unbounded)).take_while(|(key, _)| key.0 == table);
                let alive = all.inspect(|_| *walked += 1).filter(|(_, is_alive)| **is_alive);
                Ok(alive.take(limit).map(|(key, _)| Bytes::from(key.1.clone())).collect())
            });
            let (table, keys): (u8, Vec<Vec<u8>>) = match step.unwrap() {
                Some(SweepOp::Members { users, .. }) => {
                    (table::id::MEMBER, users.iter().map(|user| user.as_str().as_bytes().to_vec()).collect())
                }
                Some(SweepOp::Files { files, .. }) => {
                    (table::id::FILE, files.iter().map(|file| file.0.to_vec()).collect())
                }
                Some(SweepOp::Rows { table, keys, .. }) => {
                    (table, keys.iter().map(|key| key.to_vec()).collect())
                }
                _ => return false,
            };
            self.is_alive.extend(keys.into_iter().map(|key| ((table, key), false)));
            true
        }

        fn left(&self) -> usize {
            self.is_alive.values().filter(|is_alive| **is_alive).count()
        }
    }

    #[test]
    fn a_sweep_walks_over_each_row_twice_however_large_the_room_is() {
        for messages in [2_100, 21_000] {
            let mut room = DeletedRoom::with(messages);
            while room.step(SweepReach::Everything) {}
            assert_eq!((room.left(), room.walked), (0, 2 * room.is_alive.len()));
        }
    }

    #[test]
    fn a_row_that_is_written_behind_the_position_is_swept_too() {
        let mut room = DeletedRoom::with(1_000);
        assert!(room.step(SweepReach::Everything));
        room.is_alive.insert((table::id::MEMBER, b"aaron".to_vec()), true);
        while room.step(SweepReach::Everything) {}
        assert_eq!(room.left(), 0);
    }

    #[test]
    fn while_the_log_stays_only_members_are_swept_and_waiting_reads_nothing() {
        let mut room = DeletedRoom::with(1_000);
        while room.step(SweepReach::Members) {}
        assert!(!room.step(SweepReach::Members));
        assert_eq!((room.left(), room.walked), (1_002, 1_000));
    }
}
