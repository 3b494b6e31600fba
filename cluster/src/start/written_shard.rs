//! A shard of the new cluster, between its copy and its first start.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use madang_model::StorageError;
use madang_rules::reconcile::{OfflineShard, TablePage};
use madang_rules::rows::{Base, RowKey};
use madang_storage::{Direction, KeyRange, ScanLimit, StateBatch, prefix_end};

use crate::replication::raft::GroupState;

const PAGE: ScanLimit = ScanLimit { items: 1_000, bytes: 1 << 20 };

/// Its rows are under a prefix of their own, and what is stored here is durable after the next flush.
pub(super) struct WrittenShard(pub(super) GroupState);

impl Base for WrittenShard {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        self.0.get(table, key)
    }
}

impl OfflineShard for WrittenShard {
    fn page(&self, table: u8, after: &[u8]) -> Result<TablePage, StorageError> {
        let (prefix, mut page) = (self.0.key(table, &[]), Vec::new());
        let range = KeyRange { from: [&prefix, after, &[0]].concat(), to: prefix_end(&prefix) };
        self.0.store().scan(&range, Direction::Ascending, PAGE, &mut |key, row| {
            page.push((key.get(prefix.len()..).unwrap_or_default().to_vec(), row.to_vec()));
            ControlFlow::Continue(())
        })?;
        Ok(page)
    }

    fn store(&mut self, writes: BTreeMap<RowKey, Option<Vec<u8>>>) -> Result<(), StorageError> {
        let mut batch = StateBatch::new();
        for ((table, key), row) in writes {
            match row {
                Some(row) => batch.put(&self.0.key(table, &key), &row),
                None => batch.delete(&self.0.key(table, &key)),
            }
        }
        self.0.store().write(batch)
    }
}
