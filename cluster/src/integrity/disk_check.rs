//! Reads all rows of this node from the disk, file after file, at a limited rate and again after a stated time: rows
//! that nobody asks for would rot unseen, until the good copies have rotted too.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use madang_model::StorageError;
use madang_storage::{CheckProgress, LogStore, StateStore};
use tokio_util::sync::CancellationToken;

use crate::clock::wall_ms;
use crate::error::ClusterError;
use crate::jobs::{Job, Jobs};
use crate::router::ClusterRouter;

/// The name under which the begin of the last complete check is saved beside the log, in milliseconds since 1970.
const CHECKED: &str = "checked";
/// The name under which an unfinished check is saved: when it began, then its position. Empty: there is none.
const CHECKING: &str = "checking";
/// How many steps a check makes in a second, after which it saves its position.
const STEPS_PER_SECOND: u64 = 4;
/// The longest time until a node looks again whether a check is due.
const LOOK_EVERY: Duration = Duration::from_secs(10);

/// When this node's rows were checked.
#[derive(Debug, Default)]
pub(crate) struct DiskChecks {
    /// When the last complete check began, in milliseconds since 1970; 0: none is known yet.
    begun_ms: AtomicU64,
}

impl DiskChecks {
    /// How long ago the last complete check began, in seconds. A row may have been damaged for so long unseen.
    pub(crate) fn age_s(&self) -> u64 {
        match self.begun_ms.load(Ordering::Relaxed) {
            0 => 0,
            begun_ms => wall_ms().saturating_sub(begun_ms) / 1_000,
        }
    }
}

/// Opens the files. Then checks again and again, unless that is switched off, until the cluster stops or damage is found.
pub(crate) async fn run(router: Weak<ClusterRouter>, checks: Arc<DiskChecks>, stop: CancellationToken) {
    if let Some(state) = router.upgrade().map(|router| router.groups.state().clone()) {
        let _: Option<()> = stop.run_until_cancelled(open_files(state)).await;
    }
    if router.upgrade().is_none_or(|router| router.groups.options().disk_check.every_ms == 0) {
        return;
    }
    let turns = async {
        while let Some(parts) = router.upgrade().map(|router| CheckParts::of(&router)) {
            match parts.look(&checks).await {
                Ok(wait) => tokio::time::sleep(wait).await,
                // The state store has said so, and remembers it.
                Err(ClusterError::Storage(StorageError::Corrupt { .. })) => return,
                Err(error) => {
                    tracing::warn!(%error, "the rows on this node's disk cannot be checked; trying again");
                    tokio::time::sleep(LOOK_EVERY).await;
                }
            }
        }
    };
    let _: Option<()> = stop.run_until_cancelled(turns).await;
}

/// See [`StateStore::keys_to_open`].
async fn open_files(state: StateStore) {
    for key in state.keys_to_open() {
        let state = state.clone();
        let _ = madang_system::blocking(move || state.open_files_at(&key)).await;
    }
}

/// What a check needs, without the parts of the node that would keep it from stopping.
struct CheckParts {
    log: LogStore,
    state: StateStore,
    every_ms: u64,
    bytes_per_second: u64,
    jobs: Jobs,
}

impl CheckParts {
    fn of(router: &ClusterRouter) -> Self {
        let (groups, options) = (&router.groups, &router.groups.options().disk_check);
        Self {
            log: groups.log().clone(),
            state: groups.state().clone(),
            every_ms: options.every_ms,
            bytes_per_second: options.bytes_per_second as u64,
            jobs: groups.options().jobs.clone(),
        }
    }

    /// Checks all rows, if it is time. Answers when to look again.
    async fn look(&self, checks: &DiskChecks) -> Result<Duration, ClusterError> {
        let now_ms = wall_ms();
        let saved = self.log.read_meta(CHECKED)?.and_then(|bytes| bytes.as_ref().try_into().ok());
        // None if the folder is new, or from a release that did not check. The clock may have been set back.
        let begun_ms = saved.map(u64::from_be_bytes).filter(|begun_ms| *begun_ms <= now_ms);
        let begun_ms = begun_ms.unwrap_or_else(|| self.save(now_ms));
        checks.begun_ms.store(begun_ms, Ordering::Relaxed);
        let due_in = Duration::from_millis(begun_ms.saturating_add(self.every_ms).saturating_sub(now_ms));
        if !due_in.is_zero() {
            return Ok(due_in.min(LOOK_EVERY));
        }
        let begun_ms = self.check(now_ms).await?;
        checks.begun_ms.store(self.save(begun_ms), Ordering::Relaxed);
        tracing::debug!(took_ms = wall_ms().saturating_sub(begun_ms), "all rows on the disk are sound");
        Ok(Duration::ZERO)
    }

    /// Completes the check that is saved, or else a new one. Answers when it began.
    async fn check(&self, now_ms: u64) -> Result<u64, ClusterError> {
        let saved = self.log.read_meta(CHECKING)?.unwrap_or_default();
        let saved = saved
            .split_first_chunk()
            .map(|(begun, position)| (u64::from_be_bytes(*begun), position.to_vec()));
        let (begun_ms, position) = saved.unwrap_or((now_ms, Vec::new()));
        let (state, step_bytes) = (self.state.clone(), self.bytes_per_second.div_ceil(STEPS_PER_SECOND));
        let (mut check, run) =
            (off_thread(move || state.check(&position)).await?, self.jobs.start(Job::DiskCheck));
        loop {
            for _ in 0..STEPS_PER_SECOND {
                let step;
                (step, check) = off_thread(move || Ok((check.advance(step_bytes)?, check))).await?;
                let (done, total) = check.progress();
                run.progress(done, total);
                let (CheckProgress::More(bytes) | CheckProgress::Complete(bytes)) = step;
                run.pace(bytes, self.bytes_per_second).await;
                if step == CheckProgress::Complete(bytes) {
                    self.log.put_meta(CHECKING, Bytes::new(), Box::new(drop));
                    return Ok(begun_ms.min(now_ms));
                }
            }
            self.log.put_meta(
                CHECKING,
                [begun_ms.to_be_bytes().to_vec(), check.position()].concat().into(),
                Box::new(drop),
            );
        }
    }

    /// Saves when a check began. If that is lost, the next one comes earlier.
    fn save(&self, begun_ms: u64) -> u64 {
        self.log.put_meta(CHECKED, Bytes::copy_from_slice(&begun_ms.to_be_bytes()), Box::new(drop));
        begun_ms
    }
}

async fn off_thread<T: Send + 'static>(
    job: impl FnOnce() -> Result<T, StorageError> + Send + 'static,
) -> Result<T, ClusterError> {
    let done = madang_system::blocking(job).await;
    Ok(done.map_err(|error| ClusterError::Unavailable { why: error.to_string() })??)
}
