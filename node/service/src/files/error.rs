//! The errors of files, split by what the caller can do.

use madang_bucket::BucketError;
use madang_cluster::ClusterError;
use madang_media::MediaError;
use madang_model::StorageError;

/// Why something could not be done with a file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FilesError {
    /// Too few nodes of the room can be reached, or their disks failed. A later try may succeed.
    #[error("the file cannot be kept or read now: {why}")]
    Unavailable {
        /// The reason.
        why: String,
    },
    /// The store of the bucket failed. A later try may succeed.
    #[error("the file cannot be kept or read now: {why}")]
    Store {
        /// The reason.
        why: String,
    },
    /// The disk of this node has no space for files.
    #[error("there is no space left for files: {why}")]
    Full {
        /// How much there is.
        why: String,
    },
    /// There is no such upload (any more).
    #[error("there is no such upload (any more)")]
    NoUpload,
    /// The upload cannot be shown as the picture of a person. Has what it is, and what to do.
    #[error("{0}")]
    NoPicture(&'static str),
    /// A newer request continues the upload.
    #[error("another request continues this upload")]
    Superseded,
}

impl From<StorageError> for FilesError {
    fn from(error: StorageError) -> Self {
        match error {
            StorageError::Full { what } => Self::Full { why: what },
            error => Self::Unavailable { why: error.to_string() },
        }
    }
}

impl From<ClusterError> for FilesError {
    fn from(error: ClusterError) -> Self {
        Self::Unavailable { why: error.to_string() }
    }
}

impl From<MediaError> for FilesError {
    fn from(error: MediaError) -> Self {
        Self::Unavailable { why: error.to_string() }
    }
}

impl From<BucketError> for FilesError {
    fn from(error: BucketError) -> Self {
        Self::Store { why: error.to_string() }
    }
}
