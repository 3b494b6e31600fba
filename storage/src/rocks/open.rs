//! Opens an instance: creates the directory durably, and names the damaged file when RocksDB refuses.
//!
//! RocksDB takes a folder without the file `CURRENT` for empty, and deletes the tables in it. So an instance is created
//! only where there are no files of one.

use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use madang_model::StorageError;
use rocksdb::{DB, ErrorKind, Options};
use rustix::fs::{FlockOperation, fcntl_lock};

use super::exit::skip_destructors;
use super::failure::failure;

/// How much of the end of RocksDB's info log is searched for the name of a corrupt file.
const INFO_LOG_TAIL_BYTES: u64 = 64 << 10;
/// The file that names the manifest, which names the tables.
const CURRENT: &str = "CURRENT";

/// The names of the files in the folder of an instance.
pub(crate) struct StoreFiles(Vec<String>);

impl StoreFiles {
    /// Lists them, and changes nothing. Errors: `Corrupt` if there are files of an instance without `CURRENT`; `Io`.
    pub(crate) fn of(path: &Path) -> Result<Self, StorageError> {
        let names = fs::read_dir(path).and_then(|files| {
            files.map(|file| Ok(file?.file_name().to_string_lossy().into_owned())).collect()
        });
        let files = match names {
            Ok(names) => Self(names),
            Err(_) if !path.is_dir() => Self(Vec::new()),
            Err(error) => return Err(StorageError::Io { what: format!("list {}: {error}", path.display()) }),
        };
        if let Some(other) = files.0.iter().find(|name| follows_current(name)).filter(|_| !files.is_store()) {
            let what = format!("{} is missing, but {other} is there", path.join(CURRENT).display());
            return Err(StorageError::Corrupt { what });
        }
        Ok(files)
    }

    /// Whether an instance was created here.
    pub(crate) fn is_store(&self) -> bool {
        self.0.iter().any(|name| name == CURRENT)
    }

    /// Whether the name of a file ends like this.
    pub(crate) fn has(&self, ending: &str) -> bool {
        self.0.iter().any(|name| name.ends_with(ending))
    }
}

/// Whether RocksDB writes this file only after `CURRENT`. A creation that was cut short leaves none of them.
fn follows_current(name: &str) -> bool {
    let is_later_manifest = name.starts_with("MANIFEST-") && name != "MANIFEST-000001";
    is_later_manifest || name.starts_with("OPTIONS-") || name.ends_with(".sst") || name.ends_with(".log")
}

/// Opens the instance in `path`, and creates it if the folder has no files of one. Errors: `Locked`, `Corrupt` naming
/// the file, `Full`, `Io`.
pub(crate) fn open(path: &Path, options: &Options) -> Result<DB, StorageError> {
    let mut options = options.clone();
    options.create_if_missing(!StoreFiles::of(path)?.is_store());
    create_directory(path).map_err(|error| directory_failure(path, &error))?;
    let opened = DB::open(&options, path);
    skip_destructors();
    opened.map_err(|error| {
        if is_in_use(error.as_ref()) {
            return StorageError::Locked { path: path.to_owned() };
        }
        let what = format!("open {}", path.display());
        if error.kind() != ErrorKind::Corruption {
            return failure(&what, &error);
        }
        let file = blamed_file(path).unwrap_or_else(|| "RocksDB did not name the file".to_owned());
        StorageError::Corrupt { what: format!("{what}: {error} ({file})") }
    })
}

/// Opens the instance in `path` for reading, and changes nothing there. Takes no lock.
pub(crate) fn open_read_only(path: &Path, options: &Options) -> Result<DB, StorageError> {
    let opened = DB::open_for_read_only(options, path, false);
    skip_destructors();
    opened.map_err(|error| failure(&format!("read {}", path.display()), &error))
}

/// Takes RocksDB's own lock of the instance in `path`, which this process must not have open. Errors: `Locked`, `Io`.
pub(crate) fn lock(path: &Path) -> Result<File, StorageError> {
    let lock = File::options().write(true).create(true).truncate(false).open(path.join("LOCK"));
    let lock = lock.map_err(|error| StorageError::Io {
        what: format!("open the lock of {}: {error}", path.display()),
    })?;
    fcntl_lock(&lock, FlockOperation::NonBlockingLockExclusive)
        .map_err(|_| StorageError::Locked { path: path.to_owned() })?;
    Ok(lock)
}

/// Whether RocksDB says that another instance has the folder. Before it tries the lock, it removes old info logs, which
/// the other one may just have done.
fn is_in_use(error: &str) -> bool {
    let is_locked = error.contains("While lock file") || error.contains("lock hold by current process");
    is_locked || (error.contains("while unlink()") && error.contains("/LOG.old."))
}

/// Creates the directory, for this user only, and syncs its parent. RocksDB syncs the directory that it writes into,
/// but not that directory's entry in its parent.
fn create_directory(path: &Path) -> std::io::Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    if let Some(parent) = path.parent().filter(|parent| !parent.as_os_str().is_empty()) {
        create_directory(parent)?;
        create_private(path).or_else(|error| if path.is_dir() { Ok(()) } else { Err(error) })?;
        return File::open(parent)?.sync_all();
    }
    create_private(path)?;
    File::open(".")?.sync_all()
}

/// What people write is in these files, and the usual umask would let every user of the machine read them.
fn create_private(path: &Path) -> std::io::Result<()> {
    fs::DirBuilder::new().mode(0o700).create(path)
}

fn directory_failure(path: &Path, error: &std::io::Error) -> StorageError {
    let what = format!("create {}: {error}", path.display());
    match error.kind() {
        std::io::ErrorKind::StorageFull => StorageError::Full { what },
        _ => StorageError::Io { what },
    }
}

/// The last message `<file>: dropping <n> bytes; <why>` in the info log: RocksDB names a corrupt write-ahead
/// log there and not in the error.
fn blamed_file(path: &Path) -> Option<String> {
    let mut log = File::open(path.join("LOG")).ok()?;
    let length = log.metadata().ok()?.len();
    log.seek(SeekFrom::Start(length.saturating_sub(INFO_LOG_TAIL_BYTES))).ok()?;
    let mut text = Vec::new();
    log.read_to_end(&mut text).ok()?;
    let text = String::from_utf8_lossy(&text);
    let complaint = text.lines().rfind(|line| line.contains(": dropping "))?;
    let name_end = complaint.find(": dropping ")?;
    let (before, after) = complaint.split_at_checked(name_end)?;
    let name = before.rsplit([' ', ']']).next()?;
    Some(format!("{name}{after}"))
}

#[cfg(test)]
mod tests {
    use super::is_in_use;

    #[test]
    fn another_instance_is_known_by_its_lock_and_by_its_info_logs() {
        for (error, expected) in [
            ("IO error: While lock file: /data/log/LOCK: Resource temporarily unavailable", true),
            (
                "IO error: lock hold by current process, acquire time 1 acquiring thread 2: /data/log/LOCK",
                true,
            ),
            (
                "IO error: No such file or directory: while unlink() file: /data/log/LOG.old.17: No such file",
                true,
            ),
            (
                "IO error: No such file or directory: While open a file for random read: /data/log/000012.sst",
                false,
            ),
        ] {
            assert_eq!(is_in_use(error), expected, "{error}");
        }
    }
}
