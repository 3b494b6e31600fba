//! Finds rows of a backup that cannot be right, META's row, and the files that rows name.

use std::collections::BTreeMap;

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{
    FileRow, MemberRow, MemberState, PictureRow, RoomLife, RoomRow, Row, StoredFile, check_row, table,
};
use madang_rules::command_scope::{COUNTERS_KEY, ShardCounters};
use madang_rules::meta::{META_KEY, MetaRow};
use madang_rules::reconcile::Losses;
use madang_rules::slots::hash;

use super::parts::BackupRow;

/// Checks the rows of one group, and then its changes.
#[derive(Default)]
pub struct BackupCheck {
    rooms: BTreeMap<RoomId, CheckedRoom>,
}

#[derive(Default)]
struct CheckedRoom {
    /// What the room says of itself.
    said: Option<RoomCounts>,
    /// By the hash of the user.
    members: BTreeMap<u64, MemberState>,
    /// Runs of seqs: the first, and the one behind the last.
    events: BTreeMap<u64, u64>,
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
        self.change(key, Some(value))
    }

    /// The same for a row that may replace another; `None` deletes it.
    pub fn change(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), StorageError> {
        let Some((&table, key)) = key.split_first() else {
            return Err(StorageError::Corrupt { what: "a row without a key".to_owned() });
        };
        match (table, value) {
            (table::id::SHARD, Some(value)) if key == COUNTERS_KEY => {
                ShardCounters::decode(value).map(drop)?
            }
            (table::id::SHARD, Some(value)) if key == META_KEY => MetaRow::decode(value).map(drop)?,
            (_, Some(value)) => check_row(table, value)?,
            (_, None) => {}
        }
        let is_counted = [table::id::ROOM, table::id::MEMBER, table::id::ROOM_LOG].contains(&table);
        let Some((room, rest)) = key.split_first_chunk().filter(|_| is_counted) else { return Ok(()) };
        let room = self.rooms.entry(RoomId(*room)).or_default();
        let seq = rest.first_chunk().map_or(0, |seq| u64::from_be_bytes(*seq));
        match (table, value) {
            (table::id::ROOM, _) => {
                // The rows of a deleted room are removed in any order.
                let row = value.map(RoomRow::decode).transpose()?.filter(|row| row.life != RoomLife::Deleted);
                room.said = row.map(|row| {
                    let events = row.last_seq.saturating_sub(row.retention.expired.through);
                    RoomCounts { joined: row.joined, invited: row.invited, events }
                });
            }
            (table::id::MEMBER, Some(value)) => {
                room.members.insert(hash(table, rest), MemberRow::decode(value)?.state);
            }
            (table::id::MEMBER, None) => {
                room.members.remove(&hash(table, rest));
            }
            (_, Some(_)) => room.add_event(seq),
            (_, None) => room.remove_event(seq),
        }
        Ok(())
    }

    /// Leaves out the rooms that are known to have lost rows.
    #[must_use]
    pub fn without(mut self, losses: &Losses) -> Self {
        self.rooms.retain(|room, _| !losses.has_room(room));
        self
    }

    /// After the last row: a sentence for each room whose rows do not agree with it.
    pub fn finish(self) -> Vec<String> {
        let sentence = |(id, room): (RoomId, CheckedRoom)| {
            let found = room.found();
            let said = room.said.filter(|said| *said != found)?;
            let id: String = id.0.iter().map(|byte| format!("{byte:02x}")).collect();
            Some(format!("room {id} says {said:?}, and has {found:?}"))
        };
        self.rooms.into_iter().filter_map(sentence).collect()
    }
}

impl CheckedRoom {
    fn add_event(&mut self, seq: u64) {
        let behind = seq.saturating_add(1);
        if let Some((_, end)) = self.events.range_mut(..=seq).next_back().filter(|(_, end)| **end >= seq) {
            *end = behind.max(*end);
        } else {
            self.events.insert(seq, behind);
        }
    }

    fn remove_event(&mut self, seq: u64) {
        if let Some((&first, &end)) = self.events.range(..=seq).next_back().filter(|(_, end)| **end > seq) {
            self.events.remove(&first);
            self.events.extend([(first, seq), (seq + 1, end)].into_iter().filter(|(first, end)| first < end));
        }
    }

    fn found(&self) -> RoomCounts {
        let count = |state| self.members.values().filter(|found| **found == state).count() as u64;
        let events = self.events.iter().map(|(first, end)| end - first).sum();
        RoomCounts { joined: count(MemberState::Joined), invited: count(MemberState::Invited), events }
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
