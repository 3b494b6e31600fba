//! The format version of a whole store, written when it is created and checked whenever it is opened.

use madang_model::{StorageError, record};
use rocksdb::{DB, WriteOptions};

use super::failure::failure;

/// The version written into a new store: every release reads it.
const FIRST: u8 = 1;

/// Checks that the version stored under `key` is `supported` or older; writes the first version durably into
/// a new store.
pub(crate) fn check_format(db: &DB, key: &[u8], what: &str, supported: u8) -> Result<(), StorageError> {
    match stored(db, key, what)? {
        None => write(db, key, what, FIRST),
        Some(found) if found <= supported => Ok(()),
        Some(found) => Err(StorageError::Unsupported { what: what.to_owned(), found, supported }),
    }
}

/// Raises the stored version to `version`, if it is lower: releases that do not know it refuse to open the
/// store. Waits for the disk; durable when it returns.
pub(crate) fn raise_format(db: &DB, key: &[u8], what: &str, version: u8) -> Result<(), StorageError> {
    let found = stored(db, key, what)?;
    if found.is_some_and(|found| found >= version) { Ok(()) } else { write(db, key, what, version) }
}

fn stored(db: &DB, key: &[u8], what: &str) -> Result<Option<u8>, StorageError> {
    let Some(stored) = db.get_pinned(key).map_err(|error| failure(what, &error))? else { return Ok(None) };
    match record::open(&stored, &|| format!("format of the {what}"))? {
        [found] => Ok(Some(*found)),
        other => {
            Err(StorageError::Corrupt { what: format!("format of the {what} has {} bytes", other.len()) })
        }
    }
}

/// Bypasses the write-ahead log and flushes instead, so that it works the same for a store without one.
fn write(db: &DB, key: &[u8], what: &str, version: u8) -> Result<(), StorageError> {
    let mut options = WriteOptions::default();
    options.disable_wal(true);
    db.put_opt(key, record::encode(record::RECORD_VERSION, &[version]), &options)
        .and_then(|()| db.flush())
        .map_err(|error| failure(what, &error))
}
