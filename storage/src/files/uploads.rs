//! Uploads that are still coming in. Each has a file with its bytes so far, and one that says what it is.

use std::fs::{self, File, OpenOptions};
use std::io::{Seek, SeekFrom, Write};
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use madang_model::StorageError;
use madang_model::id::FileId;

use super::FileStore;
use super::complete::read_part;
use super::disk::{failed, if_exists};

/// An upload is written to the disk whenever it has grown by so much.
const SYNCED_EVERY_BYTES: u64 = 1 << 20;

/// An upload that is still coming in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartialUpload {
    /// What [`FileStore::begin_upload`] was given.
    pub about: Vec<u8>,
    /// How many bytes have arrived.
    pub bytes: u64,
}

impl FileStore {
    /// Begins an upload. A repeat changes nothing.
    pub fn begin_upload(&self, file: &FileId, about: &[u8]) -> Result<(), StorageError> {
        let (part, told) = (self.upload_path(file), self.about_path(file));
        if part.exists() {
            return Ok(());
        }
        // Written first: an upload exists once its bytes have a file.
        fs::write(&told, about).map_err(|error| failed("write", &told, &error))?;
        File::create(&part).map_err(|error| failed("create", &part, &error))?;
        Ok(())
    }

    /// An upload; `None`: there is none.
    pub fn upload(&self, file: &FileId) -> Result<Option<PartialUpload>, StorageError> {
        let (part, told) = (self.upload_path(file), self.about_path(file));
        let Some(found) = if_exists("examine", &part, fs::metadata(&part))? else { return Ok(None) };
        let about = if_exists("read", &told, fs::read(&told))?;
        Ok(about.map(|about| PartialUpload { about, bytes: found.len() }))
    }

    /// Writes the next bytes of an upload at `at`; what was there from `at` on is replaced. Answers how many
    /// bytes the upload has; fewer than `at`, with nothing written, if some before are missing. `None`: there
    /// is no such upload.
    pub fn append(&self, file: &FileId, at: u64, bytes: &[u8]) -> Result<Option<u64>, StorageError> {
        self.check_space(bytes.len() as u64)?;
        let path = self.upload_path(file);
        let opened = OpenOptions::new().write(true).open(&path);
        let Some(mut part) = if_exists("open", &path, opened)? else { return Ok(None) };
        let written = part.metadata().and_then(|found| {
            // Once it is stored as a complete file, its bytes never change.
            if found.len() < at || found.nlink() > 1 {
                return Ok(found.len());
            }
            if found.len() > at {
                part.set_len(at)?;
            }
            part.seek(SeekFrom::Start(at))?;
            part.write_all(bytes)?;
            Ok(at + bytes.len() as u64)
        });
        let end = written.map_err(|error| failed("write", &path, &error))?;
        // What waits for the disk would delay the message log.
        if at / SYNCED_EVERY_BYTES != end / SYNCED_EVERY_BYTES {
            self.sync(&path, part.sync_data())?;
        }
        Ok(Some(end))
    }

    /// Up to `max` bytes of an upload from `at` on. `None`: there is no such upload.
    pub fn read_upload(&self, file: &FileId, at: u64, max: usize) -> Result<Option<Vec<u8>>, StorageError> {
        read_part(&self.upload_path(file), at, max)
    }

    /// Removes an upload.
    pub fn remove_upload(&self, file: &FileId) -> Result<(), StorageError> {
        for path in [self.upload_path(file), self.about_path(file)] {
            if_exists("remove", &path, fs::remove_file(&path))?;
        }
        Ok(())
    }

    /// Removes uploads to which nothing was added for `idle`. The times of files tell that, so that restarts do not
    /// prolong it; since the clock may be wrong, every call of the last `watched` must have found the same.
    pub fn remove_old_uploads(&self, idle: Duration, watched: Duration) -> Result<(), StorageError> {
        let (folder, mut old) = (&self.0.uploads, Vec::new());
        for entry in fs::read_dir(folder).map_err(|error| failed("list", folder, &error))?.flatten() {
            let changed = entry.metadata().and_then(|about| about.modified());
            let is_old = changed.is_ok_and(|at| at.elapsed().is_ok_and(|age| age > idle));
            let name = entry.file_name();
            let id = name.to_str().and_then(|name| FileId::parse(name.trim_end_matches(".about")).ok());
            // The file with the bytes decides; the other one never changes.
            old.extend(id.filter(|id| {
                is_old && (entry.path() == self.upload_path(id) || !self.upload_path(id).exists())
            }));
        }
        let (mut idle_uploads, now) = (self.0.idle_uploads.lock(), Instant::now());
        idle_uploads.look(&old, now);
        old.iter()
            .filter(|id| idle_uploads.is_due(id, now, watched))
            .try_for_each(|id| self.remove_upload(id))
    }

    /// Where the bytes of an upload are.
    pub fn upload_path(&self, file: &FileId) -> PathBuf {
        self.0.uploads.join(file.to_string())
    }

    fn about_path(&self, file: &FileId) -> PathBuf {
        self.0.uploads.join(format!("{file}.about"))
    }
}
