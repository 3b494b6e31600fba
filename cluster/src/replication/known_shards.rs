//! How many shards there are, as far as this node knows, and what keeps one value or one task for each.
//!
//! Invariant: the number is raised before this node sees anything of a shard from after a split: an applied entry, a
//! snapshot, or an answer of another node. Each of them proves that META has added the shard.

use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, OnceLock};

use madang_model::id::ShardId;
use madang_rules::slots::{SLOTS, SlotMap};
use madang_supervision::{TaskGuard, TaskSupervisor};
use tokio::sync::watch;

/// The newest map from slots to shards that this node knows. Clones share it.
#[derive(Debug, Clone)]
pub struct KnownShards(Arc<SharedMap>);

#[derive(Debug)]
struct SharedMap {
    first: SlotMap,
    /// Beside `changes`, whose lock every message would take several times.
    shards: AtomicU16,
    changes: watch::Sender<SlotMap>,
}

impl KnownShards {
    /// Begins with this map.
    pub fn new(slots: SlotMap) -> Self {
        let (shards, changes) = (AtomicU16::new(slots.shards()), watch::Sender::new(slots));
        Self(Arc::new(SharedMap { first: slots, shards, changes }))
    }

    /// The map now.
    pub fn now(&self) -> SlotMap {
        match self.0.shards.load(Ordering::SeqCst) {
            shards if shards == self.0.first.shards() => self.0.first,
            shards => self.0.first.with_shards(shards),
        }
    }

    /// The map, and its changes.
    pub fn watch(&self) -> watch::Receiver<SlotMap> {
        self.0.changes.subscribe()
    }

    /// There are at least so many shards.
    pub fn raise(&self, shards: u16) {
        let shards = self.0.first.with_shards(shards).shards();
        if self.0.shards.fetch_max(shards, Ordering::SeqCst) < shards {
            self.0.changes.send_modify(|slots| *slots = self.now());
        }
    }

    /// Calls `start` for each shard, in order: at once for those that there are, and for each new one. What it returns is
    /// dropped with the answer.
    pub fn for_each<T: Send + 'static>(
        &self,
        supervisor: &TaskSupervisor,
        start: impl Fn(ShardId) -> T + Send + 'static,
    ) -> TaskGuard {
        let mut changes = self.watch();
        let slots = *changes.borrow_and_update();
        let mut started: Vec<T> = slots.all().map(&start).collect();
        supervisor.start_vital("new shards", async move {
            while changes.changed().await.is_ok() {
                let new = changes.borrow_and_update().all().skip(started.len());
                started.extend(new.map(&start));
            }
        })
    }
}

/// A value for each shard, or for each group, that is made at its first use and then stays. Reads take no lock.
#[derive(Debug)]
pub struct GrowingTable<T>(Box<[OnceLock<Box<T>>]>);

impl<T> Default for GrowingTable<T> {
    fn default() -> Self {
        Self((0..=SLOTS).map(|_| OnceLock::new()).collect())
    }
}

impl<T> GrowingTable<T> {
    /// The value under a number, if it was made.
    pub fn get(&self, number: u16) -> Option<&T> {
        self.0.get(usize::from(number))?.get().map(|value| &**value)
    }

    /// The value under a number; `None`: no shard or group can have that number.
    pub fn get_or(&self, number: u16, make: impl FnOnce() -> T) -> Option<&T> {
        Some(self.0.get(usize::from(number))?.get_or_init(|| Box::new(make())))
    }
}
