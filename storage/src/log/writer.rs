//! The writer thread: it takes all queued operations, writes them as one batch, syncs once, and calls the
//! callbacks in order.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, OnceLock};
use std::task::{Poll, Waker, ready};
use std::time::{Duration, Instant};

use madang_model::StorageError;
use parking_lot::{Condvar, Mutex, MutexGuard};

use super::group_logs::LogGroups;
use super::journal::{Journal, Synced, Written};
use super::metrics::LogCounters;
use super::operation::Queued;
use crate::fence::Fence;
use crate::rocks::passes_with_space;
use crate::space::DataDisk;

/// How often a writer that waits for space looks for it.
const LOOK_FOR_SPACE_EVERY: Duration = Duration::from_millis(100);

/// State shared by the handles and the writer thread.
pub(super) struct WriterShared {
    pub(super) logs: Mutex<LogGroups>,
    /// Signalled when operations are queued, and when the store closes.
    pub(super) work_ready: Condvar,
    /// Woken too, if a task runs the writer.
    pub(super) task: OnceLock<Waker>,
    pub(super) fence: Fence,
    pub(super) counters: LogCounters,
    pub(super) disk: DataDisk,
}

impl WriterShared {
    /// Operations were queued, or the store closes.
    pub(super) fn wake(&self) {
        self.work_ready.notify_one();
        self.task.get().into_iter().for_each(Waker::wake_by_ref);
    }
}

/// The writer of one log.
pub struct LogWriter {
    pub(super) shared: Arc<WriterShared>,
    pub(super) journal: Box<dyn Journal>,
}

/// Operations that the writer has taken from the queue.
pub struct LogBatch(Vec<Queued>);

impl LogWriter {
    /// Runs on this thread; returns when the store is closing and the queue is drained.
    pub(super) fn run(mut self) {
        while let Poll::Ready(Some(batch)) = self.take(|ledger| {
            self.shared.work_ready.wait(ledger);
            Poll::Ready(())
        }) {
            self.write(batch);
        }
    }

    /// The next batch, for a task that runs the writer; always the same task. `None`: the store is closing and the
    /// queue is drained.
    pub fn poll_batch(&self, task: &Waker) -> Poll<Option<LogBatch>> {
        self.shared.task.get_or_init(|| task.clone());
        self.take(|_| Poll::Pending)
    }

    /// Writes and syncs a batch, then calls its callbacks.
    pub fn write(&mut self, LogBatch(batch): LogBatch) {
        // A panic here, for example in a callback of another crate, must not leave the waiters without an
        // answer.
        if catch_unwind(AssertUnwindSafe(|| process(&self.shared, self.journal.as_mut(), batch))).is_err() {
            self.shared.fence.activate(&StorageError::Panicked);
        }
    }

    /// Takes operations. While there are none it calls `wait`.
    fn take(&self, wait: impl Fn(&mut MutexGuard<'_, LogGroups>) -> Poll<()>) -> Poll<Option<LogBatch>> {
        let (batch, waiting) = {
            let mut ledger = self.shared.logs.lock();
            loop {
                let batch = ledger.take_batch();
                if !batch.is_empty() {
                    break (batch, ledger.take_waiting());
                }
                if ledger.closing {
                    return Poll::Ready(None);
                }
                ready!(wait(&mut ledger));
            }
        };
        if catch_unwind(AssertUnwindSafe(|| waiting.into_iter().for_each(|listener| listener()))).is_err() {
            self.shared.fence.activate(&StorageError::Panicked);
        }
        Poll::Ready(Some(LogBatch(batch)))
    }
}

fn process(shared: &WriterShared, journal: &mut dyn Journal, batch: Vec<Queued>) {
    match persist(shared, journal, &batch) {
        Ok((written, sync)) => {
            // Only the writer activates the fence of a log.
            debug_assert!(
                shared.fence.cause().is_none(),
                "invariant: nothing counts as durable after a failed sync"
            );
            if let Some(last) = batch.last() {
                shared.logs.lock().mark_durable(last.number);
            }
            shared.counters.batch(batch.len(), written.entries, written.bytes, sync);
            for queued in batch {
                (queued.done)(Ok(()));
            }
        }
        Err(error) => {
            // The fence comes first: a caller that learns of the failure must find the store refusing writes.
            shared.fence.activate(&error);
            for queued in batch {
                (queued.done)(Err(error.clone()));
            }
        }
    }
}

fn persist(
    shared: &WriterShared,
    journal: &mut dyn Journal,
    batch: &[Queued],
) -> Result<(Written, Option<Duration>), StorageError> {
    shared.fence.check()?;
    let written = write_when_it_fits(shared, journal, batch)?;
    let started = Instant::now();
    let synced = journal.sync()?;
    Ok((written, (synced == Synced::Disk).then(|| started.elapsed())))
}

/// Waits for space as long as the store is open. To callers that is a slow disk.
fn write_when_it_fits(
    shared: &WriterShared,
    journal: &mut dyn Journal,
    batch: &[Queued],
) -> Result<Written, StorageError> {
    let bytes = batch.iter().map(|queued| queued.operation.cost_bytes() as u64).sum();
    let mut has_waited = false;
    loop {
        let full = match shared.disk.check_room(bytes).map(|()| journal.write(batch)) {
            Err(full) => full,
            Ok(Err(full)) if passes_with_space(&full) => {
                shared.disk.make_room_for_recovery();
                full
            }
            Ok(written) => {
                if has_waited {
                    tracing::info!("this node writes again");
                }
                return written;
            }
        };
        if shared.logs.lock().closing {
            return Err(full);
        }
        if !std::mem::replace(&mut has_waited, true) {
            tracing::error!(%full, "this node writes nothing, not even deletions, until the disk has space");
        }
        std::thread::sleep(LOOK_FOR_SPACE_EVERY);
    }
}
