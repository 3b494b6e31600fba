//! Cuts the rows of a group into parts, and reads them again. Whether a part ends after a row depends on that row
//! alone. So a change of other rows moves no end, and equal parts have equal names.

use std::io::{self, Read};
use std::ops::ControlFlow;

use bytes::Bytes;
use madang_model::row::FileHash;
use madang_model::{GroupId, StorageError};
use madang_rules::slots::hash;
use madang_storage::StateView;
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};

use super::kept_rows::kept;
use crate::peers::backup::BackupPart;
use crate::replication::raft::{GroupState, RowLayout};

/// The size of a part on average, before compression, in bytes.
const PART_BYTES: u64 = 256 << 10;
/// A part ends when it has reached this many bytes.
const PART_BYTES_MAX: usize = 1 << 20;
/// Once they have this many bytes together, no further part is read. They wait in memory until they are fetched.
pub(super) const PARTS_AT_ONCE_BYTES: usize = 4 << 20;
/// A part with more bytes is none of ours: one of the largest size and the largest row have less.
const UNPACKED_BYTES_MAX: u64 = 64 << 20;
/// The kind of hash by which parts end.
const END_HASH: u8 = 120;
/// A good ratio at a tenth of the time of the best.
const COMPRESSION: i32 = 3;

/// A row of a backup: table and key, value.
pub type BackupRow = (Bytes, Bytes);

/// A row that has changed; `None`: it was deleted. A [`BackupRow`] has the same bytes as the change that writes it.
pub type BackupChange = (Bytes, Option<Bytes>);

/// A part with its compressed rows.
pub(super) struct PackedPart {
    pub(super) about: BackupPart,
    pub(super) packed: Bytes,
}

/// Packs what a backup keeps of rows, which come in the order of their keys.
pub(super) struct PartWriter {
    parts: Vec<Result<PackedPart, StorageError>>,
    rows: Vec<BackupChange>,
    part_bytes: usize,
    packed_bytes: usize,
    enough_bytes: usize,
}

impl PartWriter {
    pub(super) fn new(enough_bytes: usize) -> Self {
        Self { parts: Vec::new(), rows: Vec::new(), part_bytes: 0, packed_bytes: 0, enough_bytes }
    }

    /// Adds a row. Breaks at the end of a part, once there are enough.
    pub(super) fn row(&mut self, key: &[u8], value: &[u8]) -> ControlFlow<()> {
        if let Some(value) = kept_value(key, value) {
            self.add(key, Some(value));
        }
        if self.packed_bytes >= self.enough_bytes {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    }

    pub(super) fn change(&mut self, key: &[u8], value: Option<&[u8]>) {
        let value = value.and_then(|value| kept_value(key, value));
        // A row that is left out whatever it holds, such as a session, needs no deletion.
        if value.is_some() || kept_value(key, &[]).is_some() {
            self.add(key, value);
        }
    }

    pub(super) fn finish(mut self) -> Result<Vec<PackedPart>, StorageError> {
        if !self.rows.is_empty() {
            self.parts.push(pack(&self.rows));
        }
        self.parts.into_iter().collect()
    }

    fn add(&mut self, key: &[u8], value: Option<Bytes>) {
        let bytes = key.len() + value.as_ref().map_or(0, Bytes::len);
        self.rows.push((Bytes::copy_from_slice(key), value));
        self.part_bytes += bytes;
        if ends_part(key, bytes) || self.part_bytes >= PART_BYTES_MAX.min(self.enough_bytes) {
            self.packed_bytes += std::mem::take(&mut self.part_bytes);
            self.parts.push(pack(&std::mem::take(&mut self.rows)));
        }
    }
}

/// Reads the parts of a group that follow the key `after`; none: that was all. Fails at damage.
pub(super) fn read(
    view: &StateView<'_>,
    group: GroupId,
    after: &[u8],
) -> Result<Vec<PackedPart>, StorageError> {
    let mut writer = PartWriter::new(PARTS_AT_ONCE_BYTES);
    RowLayout::load(group, |key| view.get(key))?
        .scan_all(view, after, &mut |key, value| writer.row(key, value))?;
    writer.finish()
}

fn kept_value(key: &[u8], value: &[u8]) -> Option<Bytes> {
    if GroupState::is_applied_row(key) {
        // It changes with every entry, and the restored group gets its own.
        return None;
    }
    // A row that cannot be read goes in as it is: the rest is worth a backup, and `verify` names it.
    let value = Bytes::copy_from_slice(value);
    kept(key, value.clone()).unwrap_or(Some(value))
}

/// Whether a part ends after this row: one of `PART_BYTES` bytes would always do so.
fn ends_part(key: &[u8], bytes: usize) -> bool {
    hash(END_HASH, key) % PART_BYTES < bytes as u64
}

fn pack(rows: &[BackupChange]) -> Result<PackedPart, StorageError> {
    let odd = |error: &dyn std::fmt::Display| StorageError::Corrupt { what: format!("a part: {error}") };
    let bytes = madang_model::msgpack::to_vec(rows).map_err(|error| odd(&error))?;
    let packed = Bytes::from(zstd::encode_all(bytes.as_slice(), COMPRESSION).map_err(|error| odd(&error))?);
    let about = BackupPart {
        name: FileHash(Sha256::digest(&packed).into()),
        rows: rows.len() as u64,
        bytes: packed.len() as u64,
        last_key: rows.last().map(|(key, _)| key.clone()).unwrap_or_default(),
    };
    Ok(PackedPart { about, packed })
}

/// The rows of a part.
pub fn unpack_part(packed: &[u8]) -> io::Result<Vec<BackupRow>> {
    unpack(packed)
}

/// The changes in a part of changes or of rows.
pub fn unpack_changes(packed: &[u8]) -> io::Result<Vec<BackupChange>> {
    unpack(packed)
}

fn unpack<T: DeserializeOwned>(packed: &[u8]) -> io::Result<T> {
    let mut bytes = Vec::new();
    zstd::Decoder::new(packed)?.take(UNPACKED_BYTES_MAX).read_to_end(&mut bytes)?;
    madang_model::msgpack::from_slice(&bytes)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use madang_model::row::table;
    use madang_storage::{StateBatch, StateOptions, StateStore};

    use super::*;

    /// All parts of a group, as a backup reads them.
    fn parts(store: &StateStore) -> Vec<PackedPart> {
        let (view, mut all, mut after) = (store.view(), Vec::new(), Bytes::new());
        loop {
            let next = read(&view, GroupId(1), &after).unwrap();
            let Some(last) = next.last() else { return all };
            after = last.about.last_key.clone();
            all.extend(next);
        }
    }

    fn names(parts: &[PackedPart]) -> BTreeSet<FileHash> {
        parts.iter().map(|part| part.about.name).collect()
    }

    #[test]
    fn parts_have_every_row_once_and_a_change_renames_only_its_own() {
        let folder = tempfile::tempdir().unwrap();
        let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
        let mut batch = StateBatch::new();
        let key = |number: u32| {
            [[0, 0, 0, 0, 0, 0, table::id::ROOM_LOG].as_slice(), &number.to_be_bytes()].concat()
        };
        for number in 0..20_000 {
            batch.put(&key(number * 2), &[u8::try_from(number % 251).unwrap(); 1_000]);
        }
        batch.put(&[0, 1, 0, 0, 0, 0, table::id::ROOM_LOG], b"of another group");
        store.write(batch).unwrap();
        let before = parts(&store);
        let rows: Vec<BackupRow> =
            before.iter().flat_map(|part| unpack_part(&part.packed).unwrap()).collect();
        assert!(
            rows.iter()
                .map(|(key, _)| key[1..].to_vec())
                .eq((0..20_000_u32).map(|n| (n * 2).to_be_bytes().to_vec()))
        );
        assert_eq!(before.iter().map(|part| part.about.rows).sum::<u64>(), 20_000);
        assert!((50..120).contains(&before.len()), "{} parts of 20 MB", before.len());

        let mut batch = StateBatch::new();
        batch.put(&key(20_001), b"new");
        store.write(batch).unwrap();
        let after = parts(&store);
        assert_eq!(names(&after).difference(&names(&before)).count(), 1);
    }
}
