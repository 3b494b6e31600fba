//! Opens both stores of a data folder, if they belong together. Neither is created beside another that needs its old
//! contents: a node would take itself for new, or its log for a leftover.

use std::path::Path;

use madang_model::StorageError;

use crate::flipped_bits::check_manifest;
use crate::log::{LogOptions, LogStore, was_purged};
use crate::rocks::StoreFiles;
use crate::state::{StateOptions, StateStore};

const IF_BROKEN: &str = "If the folder is a copy, copy it again with all its files. Otherwise, with other nodes: \
    remove `log`, `state` and `search` from it and start again. Without any: restore a backup, or save what \
    is left with `madang recover`";
const IF_FULL: &str =
    "Make room on the disk, or enlarge it, and start again. Remove nothing in `log` or `state`";

/// Opens the log and the state in `folder`; creates both in one that has neither. Errors: those of the stores, with what
/// to do.
pub fn open_data_folder(
    folder: &Path,
    log: &LogOptions,
    state: &StateOptions,
) -> Result<(LogStore, StateStore), StorageError> {
    let (log_path, state_path) = (folder.join("log"), folder.join("state"));
    let opened = check(&log_path, &state_path, log).and_then(|()| {
        log.disk.make_room_for_recovery();
        Ok((LogStore::open(&log_path, log)?, StateStore::open(&state_path, state)?))
    });
    opened.map_err(|error| match error {
        StorageError::Corrupt { what } => StorageError::Corrupt { what: format!("{what}. {IF_BROKEN}") },
        StorageError::Io { what } if what.contains("No such file") && what.contains("MANIFEST") => {
            StorageError::Corrupt { what: format!("{what}. {IF_BROKEN}") }
        }
        StorageError::Full { what } => StorageError::Full { what: format!("{what}. {IF_FULL}") },
        other => other,
    })
}

fn check(log: &Path, state: &Path, options: &LogOptions) -> Result<(), StorageError> {
    [log, state].into_iter().try_for_each(check_manifest)?;
    let (missing, there) = match (StoreFiles::of(log)?.is_store(), StoreFiles::of(state)?.is_store()) {
        // The log is created first.
        (false, true) => (log, state),
        // A whole log gives the rows again. That includes a first start that was cut short.
        (true, false) if was_purged(log, options)? => (state, log),
        _ => return Ok(()),
    };
    let what = format!("{} is missing or empty, and {} needs it", missing.display(), there.display());
    Err(StorageError::Corrupt { what })
}

#[cfg(test)]
mod tests;
