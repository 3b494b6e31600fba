//! The uploaded files that a replica's newest rows name. With them, the node finds what it lacks without reading all rows.

use std::collections::BTreeMap;

use madang_model::row::{FileRow, PictureRow, Row, StoredFile, table};
use madang_rules::rows::RowKey;
use parking_lot::Mutex;

/// With more, the list is given up.
const FILES_MAX: usize = 65_536;

/// The files that were named since the list was last taken; `None`: not known.
#[derive(Default)]
pub(crate) struct NewFiles(Mutex<Option<Vec<StoredFile>>>);

impl NewFiles {
    pub(super) fn named_by(writes: &BTreeMap<RowKey, Option<Vec<u8>>>) -> Option<Vec<StoredFile>> {
        let mut files = Vec::new();
        for ((table, _), row) in writes {
            match (*table, row) {
                (table::id::FILE, Some(row)) => {
                    files.extend(FileRow::decode(row).ok()?.details.stored().copied())
                }
                (table::id::PICTURE | table::id::ROOM_PICTURE, Some(row)) => {
                    files.push(PictureRow::decode(row).ok()?.stored)
                }
                _ => {}
            }
        }
        Some(files)
    }

    /// Called once the rows can be read. `None`: any rows may have come or gone.
    pub(super) fn add(&self, files: Option<Vec<StoredFile>>) {
        let mut known = self.0.lock();
        match (known.as_mut(), files) {
            (Some(known), Some(files)) if known.len() + files.len() <= FILES_MAX => known.extend(files),
            _ => *known = None,
        }
    }

    /// Begins a new list.
    pub(crate) fn take(&self) -> Option<Vec<StoredFile>> {
        self.0.lock().replace(Vec::new())
    }
}
