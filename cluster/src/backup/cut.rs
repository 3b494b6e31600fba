//! Keeps the rows of a node as they were at one moment, until the backup has them.

use std::collections::BTreeSet;
use std::io;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_model::GroupId;
use madang_model::row::FileHash;
use madang_rules::fault_switch::FaultSwitch;
use madang_storage::{StateStore, StateView};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::parts::{self, PackedPart};
use crate::error::ClusterError;
use crate::peers::backup::BackupPart;

/// After this time without a request the rows are given up. While they are kept, RocksDB cannot remove old versions.
const KEPT_FOR: Duration = Duration::from_secs(300);
/// The most bytes of a part in one answer: an operator's program takes a megabyte.
const ANSWER_BYTES_MAX: usize = 960 * 1024;

type CutJob = Box<dyn FnOnce(&StateView<'_>) + Send>;

/// The rows of some groups as they were at one moment.
pub(super) struct NodeCut {
    pub(super) id: u64,
    /// The place that the backup is for.
    pub(super) by: u64,
    groups: BTreeSet<u16>,
    jobs: Sender<CutJob>,
    used: Mutex<Instant>,
    /// The parts that were answered last, to be fetched.
    read: Mutex<Vec<PackedPart>>,
}

impl NodeCut {
    /// Marks the rows as they are now.
    pub(super) async fn mark(
        (id, by): (u64, u64),
        store: StateStore,
        groups: BTreeSet<u16>,
        fault: FaultSwitch,
    ) -> Result<Self, ClusterError> {
        let (jobs, waiting) = channel();
        let (marked, is_marked) = oneshot::channel();
        let thread = std::thread::Builder::new().name("backup".to_owned());
        let spawned = thread.spawn(move || serve(&store, &waiting, marked, fault));
        let failed = |error: io::Error| ClusterError::Unavailable { why: format!("a thread: {error}") };
        spawned.map_err(failed)?;
        is_marked.await.map_err(|_| gone())?;
        Ok(Self { id, by, groups, jobs, used: Mutex::new(Instant::now()), read: Mutex::default() })
    }

    /// How long nobody has needed it.
    pub(super) fn unused_for(&self) -> Duration {
        self.used.lock().elapsed()
    }

    /// Keeps the rows for longer.
    pub(super) fn keep(&self) -> Result<(), ClusterError> {
        *self.used.lock() = Instant::now();
        self.jobs.send(Box::new(|_| ())).map_err(|_| gone())
    }

    /// The parts of a group that follow the key `after`.
    pub(super) async fn parts(&self, group: u16, after: Bytes) -> Result<Vec<BackupPart>, ClusterError> {
        let why = || ClusterError::Misfit(format!("the backup has no group {group} on this node"));
        let group = GroupId(*self.groups.get(&group).ok_or_else(why)?);
        let (done, read) = oneshot::channel();
        let job = move |view: &StateView<'_>| drop(done.send(parts::read(view, group, &after)));
        self.jobs.send(Box::new(job)).map_err(|_| gone())?;
        let parts = read.await.map_err(|_| gone())??;
        *self.used.lock() = Instant::now();
        let about = parts.iter().map(|part| part.about.clone()).collect();
        *self.read.lock() = parts;
        Ok(about)
    }

    /// The bytes from `at` on of a part that was answered last.
    pub(super) fn part(&self, name: &FileHash, at: u64) -> Result<Bytes, ClusterError> {
        *self.used.lock() = Instant::now();
        let read = self.read.lock();
        let part = read.iter().find(|part| part.about.name == *name);
        let part = part.ok_or_else(|| ClusterError::Misfit(format!("part {name} was not asked for")))?;
        let from = usize::try_from(at).unwrap_or(usize::MAX).min(part.packed.len());
        Ok(part.packed.slice(from..part.packed.len().min(from.saturating_add(ANSWER_BYTES_MAX))))
    }
}

/// Holds the snapshot, which cannot leave this thread, and does what needs it.
fn serve(store: &StateStore, jobs: &Receiver<CutJob>, marked: oneshot::Sender<()>, fault: FaultSwitch) {
    let view = store.view();
    let _ = marked.send(());
    while let Ok(job) = jobs.recv_timeout(KEPT_FOR) {
        match fault {
            FaultSwitch::BackupWithoutCut => job(&store.view()),
            _ => job(&view),
        }
    }
}

fn gone() -> ClusterError {
    ClusterError::Misfit("the node does not keep the rows of this backup any more: begin it again".to_owned())
}
