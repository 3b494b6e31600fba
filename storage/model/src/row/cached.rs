//! A stored row that many readers share.

use std::any::Any;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use super::Row;
use crate::error::StorageError;

/// The bytes of a row, and what they decode to. It is made only from bytes, never from the value that a writer has encoded,
/// so a replica that has it cached reads the same as one that has not.
#[derive(Debug)]
pub struct CachedRow {
    bytes: Vec<u8>,
    was_read: AtomicBool,
    decoded: OnceLock<Box<dyn Any + Send + Sync>>,
}

impl CachedRow {
    pub fn new(bytes: Vec<u8>) -> Self {
        Self { bytes, was_read: AtomicBool::new(false), decoded: OnceLock::new() }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Like [`Row::decode`]. Only the second call keeps its result, because many rows change after each read.
    pub fn decode<R: Row>(&self) -> Result<R, StorageError> {
        if let Some(row) = self.decoded.get().and_then(|row| row.downcast_ref::<R>()) {
            return Ok(row.clone());
        }
        let row = R::decode(&self.bytes)?;
        if self.was_read.swap(true, Ordering::Relaxed) {
            // Another thread may have been faster.
            let _ = self.decoded.set(Box::new(row.clone()));
        }
        Ok(row)
    }
}
