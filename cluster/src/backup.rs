//! Backups of a running cluster: the rows of META and of all shards as of one moment.
//!
//! A node asks the leaders of all groups to pause (`begin`). Once no entry is on its way anywhere, each leader marks
//! its rows and goes on (`node_backups`). So an effect on another shard is in the outbox, or it was applied there: it is
//! never lost between two shards, and no shard has an effect of a decision that the backup lacks. The marked rows are a
//! snapshot of RocksDB, which a thread keeps (`cut`). They are read in parts (`parts`): all of them, or only those
//! that were written since an earlier backup (`step`). For that every node keeps a journal of changed keys while backups
//! are made (`tracking`). Sessions are left out (`kept_rows`). `row_check` finds rows that cannot be right.
//!
//! Never here: where parts are kept, and the bytes of uploaded files.

pub(crate) mod begin;
mod cut;
pub(crate) mod kept_rows;
pub(crate) mod node_backups;
pub(crate) mod parts;
pub(crate) mod row_check;
mod step;
#[cfg(test)]
mod step_tests;
pub(crate) mod tracking;
