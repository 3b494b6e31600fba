//! Cuts off the record that a power cut left unfinished, so that RocksDB opens the log again. RocksDB itself
//! tolerates a last record whose end is missing, but not one with a missing page: it assumes that earlier
//! writes reach the disk first, which no page cache guarantees.
//!
//! Safe to interrupt: either the file is already cut, or the next start finds the same damage and repeats the
//! step.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use madang_model::StorageError;

use super::wal::{WalEnd, end_of};

/// Cuts the newest write-ahead log in `path` before its last record, if that record was never written whole.
/// Does nothing if the log ends with a whole record. Called right after RocksDB has refused to open the
/// store, so no process has it open. Errors: `Corrupt` with an explanation if anything else is damaged;
/// `Locked`, `Io`.
pub(super) fn cut_off(path: &Path) -> Result<(), StorageError> {
    // Takes RocksDB's own lock: if another process runs the same repair now, what it writes afterwards must
    // not be cut off.
    let _lock = crate::rocks::lock(path)?;
    let Some(file) = newest_log(path).map_err(|error| failure("look into", path, &error))? else {
        return Ok(());
    };
    let log = fs::read(&file).map_err(|error| failure("read", &file, &error))?;
    match end_of(&log) {
        WalEnd::Whole => Ok(()),
        WalEnd::Damaged { at, why } => Err(StorageError::Corrupt {
            what: format!("{} is damaged at byte {at}, and {why}", file.display()),
        }),
        WalEnd::Torn { at } => {
            let cut = File::options().write(true).open(&file).and_then(|file| {
                file.set_len(at as u64)?;
                file.sync_all()
            });
            cut.map_err(|error| failure("cut off the unfinished end of", &file, &error))?;
            tracing::warn!(
                file = %file.display(),
                at,
                bytes = log.len() - at,
                "cut off the last record of the log: it was being written when the machine stopped, and was never \
                 acknowledged"
            );
            Ok(())
        }
    }
}

/// The write-ahead log with the highest number that is not empty: an interrupted start may have left an empty
/// newer one.
fn newest_log(path: &Path) -> std::io::Result<Option<PathBuf>> {
    let mut newest = None;
    for file in fs::read_dir(path)? {
        let file = file?;
        let name = file.file_name();
        let number = name.to_str().and_then(|name| name.strip_suffix(".log")?.parse::<u64>().ok());
        if let Some(number) = number.filter(|_| file.metadata().is_ok_and(|data| data.len() > 0)) {
            newest = newest.max(Some((number, file.path())));
        }
    }
    Ok(newest.map(|(_, path)| path))
}

fn failure(what: &str, path: &Path, error: &std::io::Error) -> StorageError {
    StorageError::Io { what: format!("{what} {}: {error}", path.display()) }
}
