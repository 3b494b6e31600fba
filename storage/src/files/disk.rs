//! Calls of the file system, with errors that name the file.

use std::io;
use std::path::Path;

use madang_model::StorageError;

/// The error of a failed call.
pub(super) fn failed(verb: &str, path: &Path, error: &io::Error) -> StorageError {
    let what = format!("cannot {verb} {}: {error}", path.display());
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StorageError::Full { what },
        _ => StorageError::Io { what },
    }
}

/// `None` if the file does not exist.
pub(super) fn if_exists<T>(
    verb: &str,
    path: &Path,
    result: io::Result<T>,
) -> Result<Option<T>, StorageError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(failed(verb, path, &error)),
    }
}

/// The free space of the disk that holds `path`, in bytes.
pub(super) fn free_bytes(path: &Path) -> Result<u64, StorageError> {
    let disk = rustix::fs::statvfs(path).map_err(|error| failed("examine", path, &error.into()))?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}
