//! Finds rows of a backup that cannot be right, META's row, and the files that rows name.

use std::collections::BTreeMap;

use madang_model::StorageError;
use madang_model::row::{
    FileRow, MemberRow, MemberState, PictureRow, RoomLife, RoomRow, Row, StoredFile, check_row, table,
};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::meta::{META_KEY, MetaRow};

use super::parts::BackupRow;

/// The length of a room's id, with which keys begin.
const ROOM_BYTES: usize = 16;

/// Checks the rows of one group, in the order of their keys.
#[derive(Default)]
pub struct BackupCheck {
    /// What the rooms say of themselves, and what was found.
    rooms: BTreeMap<Vec<u8>, (RoomCounts, RoomCounts)>,
}

/// How many rows belong to a room.
#[derive(Debug, Default, PartialEq, Eq)]
struct RoomCounts {
    joined: u64,
    invited: u64,
    events: u64,
}

impl BackupCheck {
    /// Checks the next row. Errors: it cannot be decoded.
    pub fn row(&mut self, (key, value): &BackupRow) -> Result<(), StorageError> {
        let Some((&table, key)) = key.split_first() else {
            return Err(StorageError::Corrupt { what: "a row without a key".to_owned() });
        };
        check_row(table, value)?;
        let room = key.get(..ROOM_BYTES).unwrap_or_default();
        match table {
            table::id::SHARD if key == COUNTERS_KEY => {
                ShardCounters::decode(value)?;
            }
            table::id::SHARD if key == META_KEY => {
                MetaRow::decode(value)?;
            }
            table::id::ROOM => {
                let row = RoomRow::decode(value)?;
                // The rows of a deleted room are removed in any order.
                if row.life != RoomLife::Deleted {
                    let events = row.last_seq.saturating_sub(row.retention.expired.through);
                    let counts = RoomCounts { joined: row.joined, invited: row.invited, events };
                    self.rooms.insert(key.to_vec(), (counts, RoomCounts::default()));
                }
            }
            table::id::MEMBER => {
                let state = MemberRow::decode(value)?.state;
                if let Some((_, found)) = self.rooms.get_mut(room) {
                    match state {
                        MemberState::Joined => found.joined += 1,
                        MemberState::Invited => found.invited += 1,
                    }
                }
            }
            table::id::ROOM_LOG => {
                if let Some((_, found)) = self.rooms.get_mut(room) {
                    found.events += 1;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// After the last row: a sentence for each room whose rows do not agree with it.
    pub fn finish(self) -> Vec<String> {
        let wrong = self.rooms.into_iter().filter(|(_, (said, found))| said != found);
        let sentence = |(room, (said, found)): (Vec<u8>, (RoomCounts, RoomCounts))| {
            let room: String = room.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("room {room} says {said:?}, and has {found:?}")
        };
        wrong.map(sentence).collect()
    }
}

/// META's state, from the rows of its group.
pub fn meta_row(rows: &[BackupRow]) -> Result<MetaRow, StorageError> {
    let is_meta = |(key, _): &&BackupRow| key.split_first() == Some((&table::id::SHARD, META_KEY));
    let missing = || StorageError::Corrupt { what: "the backup has no row of META".to_owned() };
    MetaRow::decode(&rows.iter().find(is_meta).ok_or_else(missing)?.1)
}

/// The uploaded files that rows name.
pub fn stored_files(rows: &[BackupRow]) -> Result<Vec<StoredFile>, StorageError> {
    let mut files = Vec::new();
    for (key, value) in rows {
        match key.first() {
            Some(&table::id::FILE) => files.extend(FileRow::decode(value)?.details.stored().copied()),
            Some(&(table::id::PICTURE | table::id::ROOM_PICTURE)) => {
                files.push(PictureRow::decode(value)?.stored)
            }
            _ => {}
        }
    }
    Ok(files)
}
