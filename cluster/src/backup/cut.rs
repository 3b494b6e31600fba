//! Keeps the rows of a node as they were at one moment, until the backup has them.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_model::row::FileHash;
use madang_model::{GroupId, StorageError};
use madang_rules::fault_switch::FaultSwitch;
use madang_storage::{KeyRange, StateStore, StateView};
use madang_system::WorkClass;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::parts::{self, PARTS_AT_ONCE_BYTES, PackedPart};
use super::step::GroupInCut;
use crate::error::ClusterError;
use crate::jobs::{Job, JobRun, Jobs};
use crate::options::ClusterOptions;
use crate::peers::backup::{BackupContent, BackupPart, BackupPosition, BackupStep};
use crate::replication::raft::RowLayout;

/// After this time without a request the rows are given up. While they are kept, RocksDB cannot remove old versions.
const KEPT_FOR: Duration = Duration::from_secs(300);
/// After this time without a request the backup is not shown as running: its command may have been killed.
const SHOWN_FOR: Duration = Duration::from_secs(20);
/// The most bytes of a part in one answer: an operator's program takes a megabyte.
const ANSWER_BYTES_MAX: usize = 960 * 1024;

/// A step that takes longer is answered as an empty one, and its repeat gets the result. Naming losses can take minutes.
const STEP_ANSWERED_WITHIN: Duration = Duration::from_secs(3);

/// An answer that the thread is reading, with its parts.
type PartsToCome<T> = oneshot::Receiver<Result<(T, Vec<PackedPart>), StorageError>>;
/// A group, and what its copy has.
type AskedStep = (u16, Option<BackupPosition>);
type CutJob = Box<dyn FnOnce(&StateView<'_>, &mut CutThread) + Send>;

/// What the thread has beside the snapshot.
struct CutThread {
    store: StateStore,
    shown: Jobs,
    run: Option<JobRun>,
    /// By group.
    progress: BTreeMap<u16, u64>,
    holes: BTreeMap<u16, Vec<KeyRange>>,
}

/// The rows of some groups as they were at one moment.
pub(super) struct NodeCut {
    pub(super) id: u64,
    /// The place that the backup is for.
    pub(super) by: u64,
    groups: BTreeMap<u16, RowLayout>,
    jobs: Sender<CutJob>,
    used: Mutex<Instant>,
    /// The parts that were answered last, to be fetched.
    read: Mutex<Vec<PackedPart>>,
    slow_step: Mutex<Option<(AskedStep, PartsToCome<BackupStep>)>>,
}

impl NodeCut {
    /// Marks the rows as they are now.
    pub(super) async fn mark(
        (id, by): (u64, u64),
        store: StateStore,
        groups: BTreeMap<u16, RowLayout>,
        options: &ClusterOptions,
    ) -> Result<Self, ClusterError> {
        let (jobs, waiting) = channel();
        let (marked, is_marked) = oneshot::channel();
        let (shown, fault) = (options.jobs.clone(), options.fault_switch);
        let progress =
            groups.keys().filter(|group| **group != GroupId::META.0).map(|group| (*group, 0)).collect();
        let _ends_with_the_cut = WorkClass::Background.blocking(move || {
            serve(
                CutThread { store, shown, run: None, progress, holes: BTreeMap::new() },
                &waiting,
                marked,
                fault,
            )
        });
        is_marked.await.map_err(|_| gone())?;
        Ok(Self {
            id,
            by,
            groups,
            jobs,
            used: Mutex::new(Instant::now()),
            read: Mutex::default(),
            slow_step: Mutex::default(),
        })
    }

    /// How long nobody has needed it.
    pub(super) fn unused_for(&self) -> Duration {
        self.used.lock().elapsed()
    }

    /// Keeps the rows for longer.
    pub(super) fn keep(&self) -> Result<(), ClusterError> {
        *self.used.lock() = Instant::now();
        self.jobs.send(Box::new(|_, _| ())).map_err(|_| gone())
    }

    /// The parts of a group that follow the key `after`.
    pub(super) async fn parts(&self, group: u16, after: Bytes) -> Result<Vec<BackupPart>, ClusterError> {
        self.layout(group)?;
        let mut parts = self.read(move |view, _| {
            let parts = parts::read(view, GroupId(group), &after)?;
            Ok((parts.iter().map(|part| part.about.clone()).collect(), parts))
        })?;
        self.receive(&mut parts).await
    }

    /// What a copy of a group needs next.
    pub(super) async fn step(
        &self,
        group: u16,
        from: Option<BackupPosition>,
    ) -> Result<BackupStep, ClusterError> {
        let asked = (group, from);
        let slow = self.slow_step.lock().take().filter(|(earlier, _)| *earlier == asked);
        let mut step = slow.map_or_else(|| self.read_step(asked.clone()), |(_, step)| Ok(step))?;
        if let Ok(step) = tokio::time::timeout(STEP_ANSWERED_WITHIN, self.receive(&mut step)).await {
            return step;
        }
        let position = asked.1.clone();
        *self.slow_step.lock() = Some((asked, step));
        *self.used.lock() = Instant::now();
        Ok(BackupStep { content: BackupContent::FurtherRows, position, ..BackupStep::default() })
    }

    fn read_step(&self, (group, from): AskedStep) -> Result<PartsToCome<BackupStep>, ClusterError> {
        let (cut, in_memory, group) = (self.id, self.layout(group)?, GroupId(group));
        self.read(move |view, CutThread { store, shown, run, progress, holes }| {
            let run = run.get_or_insert_with(|| shown.start(Job::Backup));
            let layout = RowLayout::load(group, |key| view.get(key)).unwrap_or(in_memory);
            let rows = GroupInCut { store, view, cut, group, layout, step_bytes: PARTS_AT_ONCE_BYTES };
            let (step, parts) = rows.step(from, holes.entry(group.0).or_default())?;
            progress.entry(group.0).and_modify(|done| *done = step.progress(*done));
            run.progress(progress.values().sum(), progress.len() as u64 * BackupStep::WHOLE);
            Ok((step, parts))
        })
    }

    fn layout(&self, group: u16) -> Result<RowLayout, ClusterError> {
        let why = || ClusterError::Misfit(format!("the backup has no group {group} on this node"));
        self.groups.get(&group).copied().ok_or_else(why)
    }

    /// Has the thread read parts.
    fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&StateView<'_>, &mut CutThread) -> Result<(T, Vec<PackedPart>), StorageError>
        + Send
        + 'static,
    ) -> Result<PartsToCome<T>, ClusterError> {
        let (done, is_done) = oneshot::channel();
        let job = move |view: &StateView<'_>, thread: &mut CutThread| {
            let read = read(view, thread);
            thread.shown.count(
                Job::Backup,
                read.iter().flat_map(|(_, parts)| parts).map(|part| part.about.bytes).sum(),
            );
            drop(done.send(read));
        };
        self.jobs.send(Box::new(job)).map_err(|_| gone())?;
        Ok(is_done)
    }

    /// Waits for them, and keeps them until they are fetched.
    async fn receive<T>(&self, read: &mut PartsToCome<T>) -> Result<T, ClusterError> {
        let (answer, parts) = read.await.map_err(|_| gone())??;
        *self.used.lock() = Instant::now();
        *self.read.lock() = parts;
        Ok(answer)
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
fn serve(mut thread: CutThread, jobs: &Receiver<CutJob>, marked: oneshot::Sender<()>, fault: FaultSwitch) {
    let store = thread.store.clone();
    let view = store.view();
    let _ = marked.send(());
    while let Ok(job) = jobs.recv_timeout(SHOWN_FOR).or_else(|_| {
        thread.run = None;
        jobs.recv_timeout(KEPT_FOR.saturating_sub(SHOWN_FOR))
    }) {
        match fault {
            FaultSwitch::BackupWithoutCut => job(&store.view(), &mut thread),
            _ => job(&view, &mut thread),
        }
    }
}

fn gone() -> ClusterError {
    ClusterError::Misfit("the node does not keep the rows of this backup any more: begin it again".to_owned())
}
