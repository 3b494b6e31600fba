//! The background tasks of a shard's leader: it delivers the outbox, deletes obsolete rows and old messages, bounds the audit log, and
//! corrects timestamps.

pub(crate) mod audit_log;
pub(crate) mod expiry_count;
pub(crate) mod outbox;
mod paced_rows;
pub(crate) mod retention;
pub(crate) mod shard_changes;
pub(crate) mod sweeper;
pub(crate) mod task;
pub(crate) mod time_correction;
