//! Translates errors of RocksDB into errors of this crate.

use madang_model::StorageError;
use rocksdb::ErrorKind;

/// Translates `error`, which happened during `what`. RocksDB passes on the system's error text but not its
/// number.
pub(crate) fn failure(what: &str, error: &rocksdb::Error) -> StorageError {
    let text = format!("{what}: {error}");
    if error.as_ref().contains("No space left on device") {
        return StorageError::Full { what: text };
    }
    match error.kind() {
        ErrorKind::Corruption => StorageError::Corrupt { what: text },
        // Only reads that are not to use the disk end like this.
        ErrorKind::Incomplete => StorageError::NotInMemory,
        _ => StorageError::Io { what: text },
    }
}
