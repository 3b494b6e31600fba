//! Whether the disk has failed, and whether the node may be started again afterwards.
//!
//! After a failed sync the system may have dropped what was written, while its cache still shows it until the machine
//! restarts (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020). A node that starts again
//! would build on data that is not there.

use madang_model::StorageError;
use tokio::sync::watch;

/// The disk did not store what was written.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the disk failed: {0}")]
pub struct DiskFailed(StorageError);

/// The first failure of a node's stores, or the first that forbids a restart. Clones share it.
#[derive(Debug, Clone)]
pub struct DiskWatch(watch::Sender<Option<StorageError>>);

impl Default for DiskWatch {
    fn default() -> Self {
        Self(watch::Sender::new(None))
    }
}

impl DiskWatch {
    /// What a store calls when it fails.
    pub(super) fn listener(&self) -> Box<dyn FnOnce(&StorageError) + Send> {
        let this = self.clone();
        Box::new(move |error| this.fail(error))
    }

    fn fail(&self, error: &StorageError) {
        self.0.send_if_modified(|known| {
            let is_news = known.as_ref().is_none_or(|known| loses_writes(error) && !loses_writes(known));
            if is_news {
                *known = Some(error.clone());
            }
            is_news
        });
    }

    /// Waits until a store has failed. From then on nothing can be acknowledged, and the process must end.
    pub async fn failed(&self) -> StorageError {
        let mut failure = self.0.subscribe();
        match failure.wait_for(Option::is_some).await.map(|error| error.clone()) {
            Ok(Some(error)) => error,
            // This watch is one of the senders, so the channel is open.
            _ => std::future::pending().await,
        }
    }

    /// Whether the node may be started again.
    pub fn check(&self) -> Result<(), DiskFailed> {
        match &*self.0.borrow() {
            Some(error) if loses_writes(error) => Err(DiskFailed(error.clone())),
            _ => Ok(()),
        }
    }
}

/// Whether earlier writes may be lost too. A full disk refuses a write before it takes it.
fn loses_writes(error: &StorageError) -> bool {
    matches!(error, StorageError::Io { .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_full_disk_allows_a_restart_unless_a_sync_failed_too() {
        let io = StorageError::Io { what: "sync the log: Input/output error".to_owned() };
        let full = StorageError::Full { what: "write to the log: No space left on device".to_owned() };
        for (failures, told, may_restart) in
            [([&full, &full], &full, true), ([&io, &full], &io, false), ([&full, &io], &io, false)]
        {
            let disk = DiskWatch::default();
            assert_eq!(disk.check(), Ok(()));
            failures.into_iter().for_each(|error| disk.fail(error));
            assert_eq!(disk.failed().await, *told);
            assert_eq!(disk.check().is_ok(), may_restart);
        }
    }
}
