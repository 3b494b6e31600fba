//! Search for messages: keeps this node's index in step with its share of the shards that it holds, and answers
//! searches of all nodes from it.
//!
//! The index follows the feeds. A feed never waits for it: an index that is behind, new or damaged reads what
//! it missed from the logs. Never here: who may read a room.
//!
//! Reading order: `share` (which nodes index a shard), `documents` (what the index gets of an event), `in_step`,
//! `inheritance` (what a split hands on), `follower` (feeds one shard), `upkeep`, `wire`,
//! `asking` (asks the nodes), `peer_requests`.

mod asking;
mod documents;
mod follower;
mod in_step;
mod inheritance;
mod peer_requests;
mod share;
mod upkeep;
mod wire;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use madang_cluster::{Cluster, DiskState, ServiceId};
use madang_model::id::ShardId;
use madang_search::{SearchError, SearchIndex};
use madang_supervision::TaskGuard;
use madang_system::WorkClass;
use parking_lot::Mutex;

use crate::work_times::WorkTimes;
use follower::FedShards;
use in_step::ShardsInStep;

pub use asking::MessageHits;
pub(crate) use documents::indexed;
pub use wire::{MessageHit, MessageSearch, SearchedContent, WordOptions};

/// How long a node that stops waits for the index. After an import a commit may take longer than its service manager waits.
const LAST_COMMIT_WITHIN: Duration = Duration::from_secs(10);

/// What the index may cost.
#[derive(Debug, Clone, Copy)]
pub struct SearchBudgets {
    /// After so long a query stops, and says where it goes on.
    pub query_within: Duration,
    /// The pause between two checks of its files. Zero: they are checked only after a start.
    pub check_every: Duration,
    pub check_bytes_per_second: u64,
    /// How fast it reads from the logs what it has missed.
    pub build_bytes_per_second: u64,
}

/// Searches for messages in the whole cluster. Clones share everything.
#[derive(Clone)]
pub struct ClusterSearch(Arc<SearchShared>);

struct SearchShared {
    cluster: Cluster,
    index: Arc<SearchIndex>,
    budgets: SearchBudgets,
    in_step: Mutex<ShardsInStep>,
    /// Held from a look at the index's positions until they are changed.
    feeding: tokio::sync::Mutex<FedShards>,
    /// Interrupts the followers, which subscribe while they hold `feeding`.
    clearing: tokio::sync::watch::Sender<()>,
    /// Starts the followers of new shards.
    new_shards: Mutex<Option<TaskGuard>>,
    /// The bytes of text that were offered to the index since the disk is full.
    bytes_on_full_disk: AtomicUsize,
    counters: SearchCounters,
    /// Since when the index has lacked events, for each shard of which it does.
    work: Arc<WorkTimes>,
}

#[derive(Debug, Default)]
struct SearchCounters {
    searches: AtomicU64,
    indexed: AtomicU64,
    behind: AtomicU64,
    /// The shards that the index reads from their beginning.
    first_builds: AtomicU64,
}

/// A snapshot of the counters.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SearchMetrics {
    /// Searches that this node's index answered.
    pub searches: u64,
    /// Messages, edits and deletions that the index took.
    pub indexed: u64,
    /// Shards that the index is reading from the log now.
    pub behind: u64,
}

impl ClusterSearch {
    /// Serves `index`, also to other nodes, and feeds it. Must be called on a tokio runtime. In the simulator the index
    /// stays empty: its library has threads of its own. So does that of a gateway.
    pub fn start(cluster: Cluster, index: SearchIndex, budgets: SearchBudgets) -> Self {
        let (index, counters) = (Arc::new(index), SearchCounters::default());
        let in_step = Mutex::default();
        let shared = Arc::new(SearchShared {
            cluster: cluster.clone(),
            index,
            budgets,
            in_step,
            clearing: tokio::sync::watch::Sender::new(()),
            feeding: tokio::sync::Mutex::default(),
            new_shards: Mutex::default(),
            bytes_on_full_disk: AtomicUsize::new(0),
            counters,
            work: Arc::default(),
        });
        cluster.serve(ServiceId::SEARCH, Arc::new(peer_requests::SearchForPeers(Arc::downgrade(&shared))));
        if madang_system::is_simulated() || cluster.is_gateway() {
            return Self(shared);
        }
        // All end by themselves once nobody else uses the search.
        let (supervisor, weak) = (cluster.supervisor().clone(), Arc::downgrade(&shared));
        let follow = move |shard| {
            let Some(shared) = weak.upgrade() else { return };
            // Decided now, while it is known how far the index was with the parent.
            shared.is_in_step(shard);
            supervisor
                .start_on("search follower", &shared, move |shared| follower::run(shared, shard))
                .detach();
        };
        WorkClass::Background.start(|| {
            *shared.new_shards.lock() = Some(cluster.known_shards().for_each(cluster.supervisor(), follow));
            cluster.supervisor().start_on("search writer", &shared, upkeep::run).detach();
        });
        Self(shared)
    }

    /// Writes what waits, as the last step before the node stops.
    pub async fn stop(&self) {
        let commit = self.0.on_index(|index| index.commit(Instant::now()));
        let error = match tokio::time::timeout(LAST_COMMIT_WITHIN, commit).await {
            Ok(Ok(())) => return,
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("not written within {LAST_COMMIT_WITHIN:?}"),
        };
        tracing::warn!(error, "the search index reads its last messages again at the next start");
    }

    /// For how long the index has not caught up with the shard that is furthest behind; 0: it has all events.
    pub(crate) fn oldest_work_ms(&self) -> u64 {
        self.0.work.oldest_ms(self.0.cluster.now_ms())
    }

    /// Like [`Self::oldest_work_ms`], but 0 while a shard is read from its beginning. That takes long at any load.
    pub(crate) fn lag_ms(&self) -> u64 {
        if self.0.counters.first_builds.load(Ordering::Relaxed) > 0 { 0 } else { self.oldest_work_ms() }
    }

    /// Takes a snapshot of the counters.
    pub fn metrics(&self) -> SearchMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let SearchCounters { searches, indexed, behind, .. } = &self.0.counters;
        SearchMetrics { searches: read(searches), indexed: read(indexed), behind: read(behind) }
    }
}

impl SearchShared {
    fn is_in_step(&self, shard: ShardId) -> bool {
        self.in_step.lock().has(self.cluster.slots(), shard, Instant::now())
    }

    fn is_disk_full(&self) -> bool {
        self.cluster.disks().get(&self.cluster.node_id()).is_some_and(|disk| disk.state == DiskState::Full)
    }

    /// Runs a call of the index, which blocks.
    async fn on_index<T: Send + 'static>(
        &self,
        call: impl FnOnce(&SearchIndex) -> Result<T, SearchError> + Send + 'static,
    ) -> Result<T, SearchError> {
        let index = Arc::clone(&self.index);
        match madang_system::blocking(move || call(&index)).await {
            Ok(done) => done,
            Err(error) => Err(SearchError::Disk { what: error.to_string() }),
        }
    }
}
