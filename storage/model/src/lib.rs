//! The types of what is stored: ids, rows, the envelope of a record, and the errors of the stores. It has no RocksDB, so
//! that the rules and the protocol compile without waiting for it.
//!
//! Reading order: `error`, [`record`], [`id`], [`msgpack`], [`row`].

pub mod disk_space;
mod error;
pub mod folder_stamp;
mod group_id;
pub mod id;
pub mod msgpack;
pub mod record;
pub mod reserved_names;
pub mod row;
mod since;

pub use error::StorageError;
pub use group_id::GroupId;
pub use since::Since;
