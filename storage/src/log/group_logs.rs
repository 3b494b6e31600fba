//! The logs of all groups and the queue to the writer. One lock covers both, so that reads and the disk see
//! changes in the same order.

use std::collections::{HashMap, VecDeque};

use bytes::Bytes;
use madang_model::{GroupId, StorageError};

use super::entry::LogEntry;
use super::group_log::LogGroup;
use super::operation::{LogOperation, OnDurable, Queued};
use super::options::LogOptions;

/// Called when the queue has room again.
pub(super) type CapacityListener = Box<dyn FnOnce() + Send>;

/// The most appends whose entries are kept in memory; limits the length of that list when entries are tiny.
const TAIL_APPENDS_MAX: usize = 64 << 10;

/// A named value that is accepted but not yet durable.
struct PendingMeta {
    number: u64,
    value: Bytes,
}

/// The state behind the store's lock.
pub(super) struct LogGroups {
    pub(super) groups: HashMap<GroupId, LogGroup>,
    pending_meta: HashMap<String, PendingMeta>,
    queue: VecDeque<Queued>,
    queue_bytes: usize,
    last_number: u64,
    durable_number: u64,
    /// The group of each append, oldest first: the order in which entries are dropped from memory.
    appended: VecDeque<(u64, GroupId)>,
    tail_bytes: usize,
    waiting: Vec<CapacityListener>,
    pub(super) closing: bool,
    queue_items_max: usize,
    queue_bytes_max: usize,
    batch_bytes_max: usize,
    tail_bytes_max: usize,
}

impl LogGroups {
    pub(super) fn new(groups: HashMap<GroupId, LogGroup>, options: &LogOptions) -> Self {
        Self {
            groups,
            pending_meta: HashMap::new(),
            queue: VecDeque::new(),
            queue_bytes: 0,
            last_number: 0,
            durable_number: 0,
            appended: VecDeque::new(),
            tail_bytes: 0,
            waiting: Vec::new(),
            closing: false,
            queue_items_max: options.queue_items_max,
            queue_bytes_max: options.queue_bytes_max,
            batch_bytes_max: options.batch_bytes_max,
            tail_bytes_max: options.tail_bytes_max,
        }
    }

    /// Whether appends are accepted.
    pub(super) fn has_capacity(&self) -> bool {
        self.queue.len() < self.queue_items_max && self.queue_bytes < self.queue_bytes_max
    }

    pub(super) fn queue_items(&self) -> usize {
        self.queue.len()
    }

    pub(super) fn queue_bytes(&self) -> usize {
        self.queue_bytes
    }

    pub(super) fn tail_bytes(&self) -> usize {
        self.tail_bytes
    }

    /// Accepts an append. Errors: `Overloaded`, `OutOfOrder`; then nothing has changed.
    pub(super) fn append(
        &mut self,
        group: GroupId,
        entries: Vec<LogEntry>,
        done: OnDurable,
    ) -> Result<(), StorageError> {
        if !self.has_capacity() {
            return Err(StorageError::Overloaded { limit_bytes: self.queue_bytes_max });
        }
        let state = self.groups.entry(group).or_default();
        state.check_append(group, &entries)?;
        let number = self.last_number + 1;
        self.tail_bytes += state.append(number, &entries);
        if !entries.is_empty() {
            self.appended.push_back((number, group));
        }
        self.enqueue(LogOperation::Append { group, entries }, done);
        Ok(())
    }

    pub(super) fn save_vote(&mut self, group: GroupId, vote: Bytes, done: OnDurable) {
        self.groups.entry(group).or_default().vote = Some(vote.clone());
        self.enqueue(LogOperation::Vote { group, vote }, done);
    }

    pub(super) fn truncate(&mut self, group: GroupId, first_removed: u64, done: OnDurable) {
        self.tail_bytes -= self.groups.entry(group).or_default().truncate(first_removed);
        self.enqueue(LogOperation::Truncate { group, first_removed }, done);
    }

    pub(super) fn purge(&mut self, group: GroupId, through: u64, mark: Bytes, done: OnDurable) {
        let (purged, from, freed) = self.groups.entry(group).or_default().purge(through, mark);
        self.tail_bytes -= freed;
        self.enqueue(LogOperation::Purge { group, from, through: purged.through, mark: purged.mark }, done);
    }

    pub(super) fn forget(&mut self, group: GroupId, done: OnDurable) {
        self.tail_bytes -= self.groups.entry(group).or_default().forget();
        self.enqueue(LogOperation::Forget { group }, done);
    }

    pub(super) fn put_meta(&mut self, name: &str, value: Bytes, done: OnDurable) {
        let pending = PendingMeta { number: self.last_number + 1, value: value.clone() };
        self.pending_meta.insert(name.to_owned(), pending);
        self.enqueue(LogOperation::Meta { name: name.to_owned(), value }, done);
    }

    pub(super) fn pending_meta(&self, name: &str) -> Option<Bytes> {
        self.pending_meta.get(name).map(|pending| pending.value.clone())
    }

    /// Registers `listener` to be called when there is room; returns it if there already is.
    pub(super) fn wait_for_capacity(&mut self, listener: CapacityListener) -> Option<CapacityListener> {
        if self.has_capacity() || self.closing {
            return Some(listener);
        }
        self.waiting.push(listener);
        None
    }

    /// Takes the oldest operations, up to one batch; at least one if any waits.
    pub(super) fn take_batch(&mut self) -> Vec<Queued> {
        let mut batch = Vec::new();
        let mut bytes = 0;
        while let Some(queued) = self.queue.front() {
            let cost = queued.operation.cost_bytes();
            if !batch.is_empty() && bytes + cost > self.batch_bytes_max {
                break;
            }
            bytes += cost;
            batch.extend(self.queue.pop_front());
        }
        self.queue_bytes -= bytes;
        debug_assert!(
            !self.queue.is_empty() || self.queue_bytes == 0,
            "invariant: the count of bytes matches the queue"
        );
        batch
    }

    /// The listeners to call, if there is room or the store is closing.
    pub(super) fn take_waiting(&mut self) -> Vec<CapacityListener> {
        if self.has_capacity() || self.closing { std::mem::take(&mut self.waiting) } else { Vec::new() }
    }

    /// Operations up to `number` are on stable storage, so their entries may be dropped from memory.
    pub(super) fn mark_durable(&mut self, number: u64) {
        debug_assert!(
            self.durable_number < number && number <= self.last_number,
            "invariant: operations become durable in the order in which they were accepted"
        );
        self.durable_number = number;
        self.pending_meta.retain(|_, pending| pending.number > number);
        while self.tail_bytes > self.tail_bytes_max || self.appended.len() > TAIL_APPENDS_MAX {
            let Some(&(oldest, group)) = self.appended.front() else { return };
            if oldest > self.durable_number {
                return;
            }
            self.appended.pop_front();
            if let Some(group) = self.groups.get_mut(&group) {
                self.tail_bytes -= group.trim(oldest);
            }
        }
    }

    fn enqueue(&mut self, operation: LogOperation, done: OnDurable) {
        self.last_number += 1;
        self.queue_bytes += operation.cost_bytes();
        self.queue.push_back(Queued { number: self.last_number, operation, done });
    }
}
