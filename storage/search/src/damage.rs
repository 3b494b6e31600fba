//! Tells damage from a disk that refuses, and compares files with their checksums.
//!
//! The library trusts its files, so it may panic on one that has not been checked yet. Whatever it copies is checked
//! first, because the copy would get a valid checksum.

use std::fs::File;
use std::io::{self, ErrorKind, Read, Seek, SeekFrom};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use tantivy::directory::FileSlice;
use tantivy::directory::error::{OpenDirectoryError, OpenReadError, OpenWriteError};
use tantivy::directory::footer::Footer;
use tantivy::error::DataCorruption;
use tantivy::{HasLen, TantivyError};

/// The footer of a file has about 100 bytes.
const FOOTER_BYTES_MAX: u64 = 512;
const READ_BYTES: usize = 64 << 10;
/// `EIO`: the disk cannot read a block.
const UNREADABLE: i32 = 5;

/// How much of a file was read, and the checksum of that part.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct CheckedPart {
    pub(crate) bytes: u64,
    pub(crate) crc: u32,
}

pub(crate) fn damaged(what: impl ToString) -> TantivyError {
    DataCorruption::comment_only(what).into()
}

pub(crate) fn is_damage(error: &TantivyError) -> bool {
    matches!(error, TantivyError::DataCorruption(_))
}

/// Reads files of the index. A panic becomes damage, and so does each error but a refusal of the system.
pub(crate) fn guarded<T>(read: impl FnOnce() -> tantivy::Result<T>) -> tantivy::Result<T> {
    match catch_unwind(AssertUnwindSafe(read)) {
        Ok(Err(error)) if !is_refused(&error) && !is_damage(&error) => Err(damaged(error)),
        Ok(read) => read,
        Err(_) => Err(damaged("a file cannot be decoded")),
    }
}

pub(crate) fn check_file(path: &Path) -> tantivy::Result<()> {
    check_part(path, &mut CheckedPart::default(), u64::MAX).map(drop)
}

/// Reads up to `bytes_max` more of a file. Returns whether it is done, which it also is if a merge has removed it.
pub(crate) fn check_part(path: &Path, part: &mut CheckedPart, bytes_max: u64) -> tantivy::Result<bool> {
    guarded(|| match read_part(path, part, bytes_max) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(true),
        Err(error) if error.raw_os_error().is_none_or(|code| code == UNREADABLE) => {
            Err(DataCorruption::new(path.to_owned(), error.to_string()).into())
        }
        read => Ok(read?),
    })
}

/// The file is not mapped, since an unreadable block would then end the process.
fn read_part(path: &Path, part: &mut CheckedPart, bytes_max: u64) -> io::Result<bool> {
    let (mut file, mut tail) = (File::open(path)?, Vec::new());
    let before_tail = file.metadata()?.len().saturating_sub(FOOTER_BYTES_MAX);
    file.seek(SeekFrom::Start(before_tail))?;
    file.read_to_end(&mut tail)?;
    let (footer, before_footer) = Footer::extract_footer(FileSlice::from(tail))?;
    let end = before_tail + before_footer.len() as u64;

    file.seek(SeekFrom::Start(part.bytes))?;
    let mut rest = file.take(end.saturating_sub(part.bytes).min(bytes_max));
    let (mut hasher, mut buffer, mut bytes) =
        (crc32fast::Hasher::new_with_initial(part.crc), vec![0; READ_BYTES], part.bytes);
    while let read @ 1.. = rest.read(&mut buffer)? {
        hasher.update(buffer.get(..read).unwrap_or_default());
        bytes += read as u64;
    }
    let crc = hasher.finalize();
    if bytes >= end && crc != footer.crc {
        return Err(io::Error::other("wrong checksum"));
    }
    *part = CheckedPart { bytes, crc };
    Ok(bytes >= end)
}

/// Whether the system refused to read or write.
fn is_refused(error: &TantivyError) -> bool {
    let error = match error {
        TantivyError::LockFailure(..) => return true,
        TantivyError::IoError(error)
        | TantivyError::OpenDirectoryError(OpenDirectoryError::IoError { io_error: error, .. })
        | TantivyError::OpenReadError(OpenReadError::IoError { io_error: error, .. })
        | TantivyError::OpenWriteError(OpenWriteError::IoError { io_error: error, .. }) => error,
        _ => return false,
    };
    error.raw_os_error().is_some() && error.kind() != ErrorKind::NotFound
}
