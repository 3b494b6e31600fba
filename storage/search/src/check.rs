//! Compares the files of the index with their checksums, a part at a time, in the order of their names.
//!
//! Its place is in a file, so it goes on after a restart. That file is not synced: without it, the round begins again.

use std::fs;
use std::path::{Path, PathBuf};

use crate::damage::{CheckedPart, check_part};
use crate::sealed::{seal, unseal};
use crate::segment::SegmentView;

/// Shape: `name bytes checksum`.
const PLACE_FILE: &str = "checked";

/// What a step of the check has done, in bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct IndexCheckStep {
    /// What this step has read.
    pub read: u64,
    /// What the round has left. At 0, the next step begins another.
    pub left: u64,
    /// The size of the index.
    pub total: u64,
}

/// Where the check is.
pub(crate) struct IndexCheck {
    folder: PathBuf,
    place: Option<(PathBuf, CheckedPart)>,
}

impl IndexCheck {
    pub(crate) fn open(folder: &Path) -> Self {
        let read = |text: String| {
            let mut words = unseal(&text)?.split(' ');
            let file = folder.join(words.next()?);
            Some((file, CheckedPart { bytes: words.next()?.parse().ok()?, crc: words.next()?.parse().ok()? }))
        };
        Self {
            folder: folder.to_owned(),
            place: fs::read_to_string(folder.join(PLACE_FILE)).ok().and_then(read),
        }
    }

    pub(crate) fn step(
        &mut self,
        segments: &[SegmentView],
        bytes_max: u64,
    ) -> tantivy::Result<IndexCheckStep> {
        let (first, begun) = self.place.clone().unwrap_or_default();
        let mut files: Vec<_> =
            segments.iter().flat_map(SegmentView::files).filter(|(file, _)| *file >= first).collect();
        files.sort_unstable();
        let mut step =
            IndexCheckStep { total: segments.iter().map(SegmentView::bytes).sum(), read: 0, left: 0 };
        let mut place = None;
        for (file, bytes) in files {
            let mut part = if *file == first { begun } else { CheckedPart::default() };
            let before = part.bytes;
            if place.is_some() || !check_part(file, &mut part, bytes_max - step.read)? {
                place.get_or_insert_with(|| (file.clone(), part));
                step.left += bytes.saturating_sub(part.bytes);
            }
            step.read += part.bytes - before;
        }
        self.place = place;
        self.save();
        Ok(step)
    }

    /// On a full disk, the check goes on without it.
    fn save(&self) {
        let path = self.folder.join(PLACE_FILE);
        let _ = match &self.place {
            Some((file, CheckedPart { bytes, crc })) => fs::write(
                path,
                seal(&format!("{} {bytes} {crc}", file.file_name().unwrap_or_default().display())),
            ),
            None => fs::remove_file(path),
        };
    }
}
