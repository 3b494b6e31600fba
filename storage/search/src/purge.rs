//! When the words of deleted and edited messages leave the disk.
//!
//! A deletion only hides a document. Its words go when its segment is merged, which may never happen by itself. So each
//! segment with deletions is written anew some time after the first of them: the oldest first, and only so many bytes in
//! any 24 hours. A file keeps the ages and what was written, so a restart changes neither.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use tantivy::index::SegmentId;

use crate::options::IndexOptions;
use crate::sealed::{seal, unseal};
use crate::segment::SegmentView;

/// The wait after a start, and after a merge that failed, such as on a full disk.
const RETRY_AFTER: Duration = Duration::from_secs(60);
const DAY_MS: u64 = 24 * 60 * 60 * 1000;
/// Shape: lines `deleted TIME SEGMENT` and `written TIME BYTES`, with milliseconds since 1970.
const PURGE_FILE: &str = "purge";

/// How far purging is, in bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct IndexPurgeStep {
    /// What it has begun to write since the last report.
    pub written: u64,
    /// What is due: it is being written, or waits for the budget.
    pub left: u64,
}

/// When to write which segments anew.
pub(crate) struct Purge {
    file: PathBuf,
    after: Duration,
    bytes_per_day: u64,
    /// A moment, and its time since 1970.
    opened: (Instant, Duration),
    not_before: Instant,
    /// The time of the oldest deletion in each segment; 0 if nobody knows it.
    deleted: BTreeMap<SegmentId, u64>,
    /// When, and how many bytes.
    written: Vec<(u64, u64)>,
    is_saved: bool,
    unreported: u64,
}

impl Purge {
    pub(crate) fn open(
        folder: &Path,
        options: &IndexOptions,
        segments: &[SegmentView],
        now: Instant,
    ) -> Self {
        let since_1970 = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default()
            + now.saturating_duration_since(Instant::now());
        let mut purge = Self {
            file: folder.join(PURGE_FILE),
            after: options.purge_after,
            bytes_per_day: options.purge_bytes_per_day,
            opened: (now, since_1970.saturating_sub(now.elapsed())),
            not_before: now + RETRY_AFTER.min(options.purge_after),
            deleted: with_deletions(segments).map(|segment| (segment.id(), 0)).collect(),
            written: Vec::new(),
            is_saved: true,
            unreported: 0,
        };
        let text = fs::read_to_string(&purge.file).unwrap_or_default();
        for line in unseal(&text).unwrap_or_default().lines() {
            purge.read_line(line, now);
        }
        purge
    }

    fn read_line(&mut self, line: &str, now: Instant) -> Option<()> {
        let mut words = line.split(' ');
        let (kind, stored_ms, what) = (words.next()?, words.next()?.parse().ok()?, words.next()?);
        // The clock may have been set back.
        let at_ms = self.ms(now).min(stored_ms);
        self.is_saved &= at_ms == stored_ms;
        match kind {
            "deleted" => *self.deleted.get_mut(&what.parse::<SegmentId>().ok()?)? = at_ms,
            _ => self.written.push((at_ms, what.parse().ok()?)),
        }
        Some(())
    }

    pub(crate) fn pause(&mut self, now: Instant) {
        self.not_before = now + RETRY_AFTER;
    }

    /// Takes the segments of the index. Their new deletions were made at `since` or later.
    pub(crate) fn note(&mut self, segments: &[SegmentView], since: Instant) {
        let oldest = |id| (id, self.deleted.get(&id).copied().unwrap_or(self.ms(since)));
        let deleted: BTreeMap<_, _> = with_deletions(segments).map(SegmentView::id).map(oldest).collect();
        self.is_saved &= deleted == self.deleted;
        self.deleted = deleted;
    }

    /// The segment to write anew now, if there is one. It is taken from the budget, also if the merge fails.
    pub(crate) fn take_next(
        &mut self,
        segments: &[SegmentView],
        now: Instant,
    ) -> io::Result<Option<SegmentId>> {
        let now_ms = self.ms(now);
        let oldest = self.due(segments, now).min().filter(|_| now >= self.not_before);
        let Some((_, bytes, segment)) = oldest else { return Ok(None) };
        self.written.retain(|(at_ms, _)| now_ms < at_ms + DAY_MS);
        let spent: u64 = self.written.iter().map(|(_, bytes)| bytes).sum();
        // A segment that is larger than the budget has a day to itself.
        if spent > 0 && spent + bytes > self.bytes_per_day {
            return Ok(None);
        }
        self.written.push((now_ms, bytes));
        self.is_saved = false;
        self.save().inspect_err(|_| _ = self.written.pop())?;
        self.unreported += bytes;
        Ok(Some(segment))
    }

    pub(crate) fn report(&mut self, segments: &[SegmentView], now: Instant) -> IndexPurgeStep {
        let left = self.due(segments, now).map(|(_, bytes, _)| bytes).sum();
        IndexPurgeStep { written: std::mem::take(&mut self.unreported), left }
    }

    pub(crate) fn save(&mut self) -> io::Result<()> {
        if self.is_saved {
            return Ok(());
        }
        let deleted =
            self.deleted.iter().map(|(id, at_ms)| format!("deleted {at_ms} {}\n", id.uuid_string()));
        let written = self.written.iter().map(|(at_ms, bytes)| format!("written {at_ms} {bytes}\n"));
        let new = self.file.with_extension("new");
        let mut file = File::create(&new)?;
        file.write_all(seal(&deleted.chain(written).collect::<String>()).as_bytes())?;
        file.sync_data()?;
        fs::rename(new, &self.file)?;
        self.is_saved = true;
        Ok(())
    }

    /// The segments that have waited long enough, each behind the time of its oldest deletion and its size.
    fn due(&self, segments: &[SegmentView], now: Instant) -> impl Iterator<Item = (u64, u64, SegmentId)> {
        let all = segments.iter().filter_map(|it| Some((*self.deleted.get(&it.id())?, it.bytes(), it.id())));
        all.filter(move |(at_ms, ..)| {
            Duration::from_millis(self.ms(now).saturating_sub(*at_ms)) >= self.after
        })
    }

    fn ms(&self, at: Instant) -> u64 {
        let (opened, since_1970) = self.opened;
        u64::try_from((since_1970 + at.saturating_duration_since(opened)).as_millis()).unwrap_or(u64::MAX)
    }
}

fn with_deletions(segments: &[SegmentView]) -> impl Iterator<Item = &SegmentView> {
    segments.iter().filter(|segment| segment.reader.has_deletes())
}
