//! A group's rows in a backup are a *chain*: a full copy, and the changes that later backups have put on top. Each manifest
//! lists the whole chain, so no backup needs another one. Pure.

use std::collections::BTreeSet;

use madang_cluster::BackupPosition;
use madang_rules::reconcile::Losses;
use serde::{Deserialize, Serialize};

use super::manifest::BackupObject;

/// A smaller full copy is made anew each time.
const FULL_BYTES_MIN: u64 = 16 << 10;
/// More than a month of hourly backups. It ends a chain whatever the clocks show.
const BACKUPS_MAX: u32 = 1_000;

/// What a manifest has of a group, beside the parts of its full copy.
#[derive(Debug, Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BackupChain {
    /// `None`: it cannot be continued.
    pub(super) position: Option<BackupPosition>,
    /// When the full copy began.
    pub(super) full_ms: u64,
    /// How many runs have continued it.
    pub(super) continued: u32,
    /// Oldest first.
    pub(super) changes: Vec<BackupObject>,
    /// The indexes of the parts of the full copy with rows of uploaded files.
    pub(super) rows_with_files: BTreeSet<usize>,
    pub(super) changes_with_files: BTreeSet<usize>,
    /// What the cluster could not read.
    #[serde(default, skip_serializing_if = "Losses::is_empty")]
    pub(super) losses: Losses,
}

impl BackupChain {
    /// Whether a backup at `now_ms` builds on it.
    pub(super) fn goes_on(&self, full: &[BackupObject], now_ms: u64, age_ms_max: u64) -> bool {
        let Some(position) = &self.position else { return false };
        let bytes = |parts: &[BackupObject]| parts.iter().map(|part| part.bytes).sum::<u64>();
        (position.unread.is_some() || bytes(full) >= FULL_BYTES_MIN.max(bytes(&self.changes)))
            && self.full_ms.abs_diff(now_ms) < age_ms_max
            && self.continued < BACKUPS_MAX
            && self.losses.is_empty()
    }

    /// The parts with rows of uploaded files, oldest first.
    pub(super) fn with_files<'c>(
        &'c self,
        full: &'c [BackupObject],
    ) -> impl Iterator<Item = &'c BackupObject> {
        let changes = self.changes_with_files.iter().filter_map(|index| self.changes.get(*index));
        self.rows_with_files.iter().filter_map(|index| full.get(*index)).chain(changes)
    }
}

#[cfg(test)]
mod tests {
    use madang_model::row::FileHash;

    use super::*;

    #[test]
    fn a_chain_is_read_by_later_releases_and_ends_by_age_size_and_length() {
        let json = r#"{"position":{"cut":1,"entries":2,"held":null,"release":"0.4.0","unread":null},"full_ms":50,"continued":3,"changes":[],"rows_with_files":[0],"changes_with_files":[]}"#;
        let chain: BackupChain = serde_json::from_str(json).unwrap();
        assert_eq!(serde_json::to_string(&chain).unwrap(), json);
        let parts = |bytes| vec![BackupObject { sha256: FileHash([1; 32]), bytes, rows: None }];
        for (full, changes, continued, now_ms, goes_on) in [
            (20_000, 20_000, 999, 59, true),
            (20_000, 20_001, 0, 50, false),
            (20_000, 0, 1_000, 50, false),
            (20_000, 0, 0, 60, false),
            (20_000, 0, 0, 40, false),
            (1_000, 0, 0, 50, false),
        ] {
            let chain = BackupChain { changes: parts(changes), continued, ..chain.clone() };
            assert_eq!(chain.goes_on(&parts(full), now_ms, 10), goes_on, "{chain:?} at {now_ms}");
        }
    }
}
