//! Storing an object: small ones by one request, others in parts.

use bytes::Bytes;
use object_store::path::Path;
use object_store::{MultipartUpload, ObjectStoreExt};

use crate::{Bucket, BucketError};

/// The size of one part, in bytes: the least that every store accepts.
const PART_BYTES: u64 = 5 << 20;
/// The most parts of one object.
const PARTS_MAX: u64 = 10_000;

/// An object that is being stored. To be given all its bytes, then finished; or given up after an error.
pub struct BucketUpload<'a> {
    bucket: &'a Bucket,
    path: Path,
    bytes: u64,
    /// For objects of several parts, once the first one has come.
    parts: Option<Box<dyn MultipartUpload>>,
    /// The only part of a small object.
    whole: Bytes,
}

impl<'a> BucketUpload<'a> {
    pub(crate) fn new(bucket: &'a Bucket, path: Path, bytes: u64) -> Self {
        Self { bucket, path, bytes, parts: None, whole: Bytes::new() }
    }

    /// The size of each part but the last.
    pub fn part_bytes(&self) -> u64 {
        part_bytes(self.bytes)
    }

    /// Stores the next part.
    pub async fn write(&mut self, part: Bytes) -> Result<(), BucketError> {
        if self.bytes <= self.part_bytes() {
            self.whole = part;
            return Ok(());
        }
        if self.parts.is_none() {
            self.parts = Some(self.bucket.uploads.put_multipart(&self.path).await?);
        }
        match &mut self.parts {
            Some(parts) => Ok(parts.put_part(part.into()).await?),
            None => Ok(()),
        }
    }

    /// Ends the object. Once this returns, the store has it.
    pub async fn finish(&mut self) -> Result<(), BucketError> {
        match &mut self.parts {
            Some(parts) => parts.complete().await?,
            None => self.bucket.uploads.put(&self.path, self.whole.clone().into()).await?,
        };
        Ok(())
    }

    /// Removes the parts that have come. What cannot be removed now stays until the store's own rules remove it.
    pub async fn give_up(mut self) {
        if let Some(parts) = &mut self.parts {
            let _ = parts.abort().await;
        }
    }
}

fn part_bytes(bytes: u64) -> u64 {
    PART_BYTES.max(bytes.div_ceil(PARTS_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn even_the_largest_file_has_few_enough_parts() {
        for bytes in [0, 1, PART_BYTES, PART_BYTES * PARTS_MAX, PART_BYTES * PARTS_MAX + 1, 1 << 40] {
            assert!(bytes.div_ceil(part_bytes(bytes)) <= PARTS_MAX, "{bytes}");
        }
        assert_eq!(part_bytes(1 << 30), PART_BYTES);
    }
}
