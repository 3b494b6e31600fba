//! What a gateway remembers, so that it answers without a round trip: the newest pages of rooms, the bytes of files, and the
//! rows that say who may read them. [`madang_actors::feed::cache_validity`] says for how long a row may be used.
//!
//! Only `history` with `cached`, and downloads, use it. Refusals are never cached.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use madang_actors::feed::cache_validity::{CacheValidity, CommandGuard, TopicStamp};
use madang_cluster::Cluster;
use madang_model::id::{FileId, RoomId, SessionId, UserId};
use madang_model::row::{FileRow, PictureRow, SessionRow};
use moka::policy::EvictionPolicy;
use moka::sync::Cache;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::messages::send::MyReactions;
use super::{PictureOwner, Service};
use crate::files::{HitCounts, PartCache};

/// The memory is divided into so many shares: one for each of the five kinds of rows, and the rest for events and files.
const SHARES: usize = 32;
const EVENT_SHARES: usize = 11;
const FILE_SHARES: usize = 16;
/// The approximate memory of a row with its key.
const ROW_BYTES: usize = 768;
/// What each own reaction or vote adds to that.
const REACTION_BYTES: usize = 128;
/// Reads that fill the cache in the background. A miss beyond that fills nothing.
const LOADS_AT_ONCE: usize = 64;

/// The cache of one gateway.
pub(super) struct GatewayCache {
    pub(super) validity: CacheValidity,
    pub(super) parts: PartCache,
    /// Under the user's stamp.
    pub(super) sessions: StampedRows<(UserId, SessionId), SessionRow>,
    /// Those who have joined. Like the next two, under the room's stamp.
    pub(super) members: StampedRows<(RoomId, UserId), ()>,
    /// Only files that a message refers to, and that nobody has reported.
    pub(super) files: StampedRows<(RoomId, FileId), FileRow>,
    /// A user's reactions to the events from a seq on.
    pub(super) reactions: StampedRows<(RoomId, UserId), (u64, Arc<MyReactions>)>,
    /// With the time at which the read began: the feed does not tell of new pictures.
    pub(super) pictures: BoundedRows<(PictureOwner, FileId), (Instant, PictureRow)>,
    pub(super) counts: Arc<HitCounts>,
    loads: Arc<Semaphore>,
}

/// Results of current reads, each with the stamp that was taken before its read.
pub(super) struct StampedRows<K, V>(BoundedRows<K, (TopicStamp, V)>);

/// A cache of one kind of rows. All kinds have the same types inside, since moka is compiled again for each pair of them.
pub(super) struct BoundedRows<K, V> {
    /// Each with its weight.
    rows: Cache<GatewayRowKey, (u32, Arc<dyn Any + Send + Sync>)>,
    key: fn(K) -> GatewayRowKey,
    /// What a row takes beyond [`ROW_BYTES`].
    more_bytes: fn(&V) -> usize,
}

#[derive(PartialEq, Eq, Hash)]
enum GatewayRowKey {
    Session((UserId, SessionId)),
    Member((RoomId, UserId)),
    File((RoomId, FileId)),
    Picture((PictureOwner, FileId)),
}

/// A snapshot of the cache's counters. All are 0 on a node without one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GatewayCacheMetrics {
    /// Pages and parts of files that came from the cache.
    pub hits: u64,
    /// Those that it lacked, or could not use.
    pub misses: u64,
    /// Its approximate memory.
    pub bytes: u64,
}

impl GatewayCache {
    /// `None`: this node is no gateway, or has no memory for a cache.
    pub(super) fn start(cluster: &Cluster, validity: CacheValidity, bytes_max: usize) -> Option<Self> {
        if !cluster.is_gateway() || bytes_max == 0 {
            return None;
        }
        let (share, counts) = (bytes_max / SHARES, Arc::new(HitCounts::default()));
        validity.start(EVENT_SHARES * share, cluster.fault_switch());
        Some(Self {
            validity,
            parts: PartCache::new(FILE_SHARES * share, Arc::clone(&counts)),
            sessions: StampedRows(BoundedRows::new(share, GatewayRowKey::Session, |_| 0)),
            members: StampedRows(BoundedRows::new(share, GatewayRowKey::Member, |_| 0)),
            files: StampedRows(BoundedRows::new(share, GatewayRowKey::File, |_| 0)),
            reactions: StampedRows(BoundedRows::new(share, GatewayRowKey::Member, reaction_bytes)),
            pictures: BoundedRows::new(share, GatewayRowKey::Picture, |_| 0),
            counts,
            loads: Arc::new(Semaphore::new(LOADS_AT_ONCE)),
        })
    }

    /// Runs a read that fills the cache, unless too many are running.
    pub(super) fn fill(&self, read: impl Future<Output = Option<()>> + Send + 'static) {
        let Ok(permit) = Arc::clone(&self.loads).try_acquire_owned() else { return };
        tokio::spawn(async move {
            let _permit = permit;
            read.await
        });
    }

    fn metrics(&self) -> GatewayCacheMetrics {
        let rows = self.sessions.0.used_bytes()
            + self.members.0.used_bytes()
            + self.files.0.used_bytes()
            + self.reactions.0.used_bytes()
            + self.pictures.used_bytes();
        GatewayCacheMetrics {
            hits: self.counts.hits.load(Ordering::Relaxed),
            misses: self.counts.misses.load(Ordering::Relaxed),
            bytes: rows + self.parts.used_bytes() + self.validity.used_bytes() as u64,
        }
    }
}

impl<K: Clone, V: Clone + Send + Sync + 'static> StampedRows<K, V> {
    /// The row, if it was read under this stamp.
    pub(super) fn get(&self, key: &K, stamp: TopicStamp) -> Option<V> {
        self.0.get(key).filter(|(known, _)| *known == stamp).map(|(_, row)| row)
    }

    pub(super) fn keep(&self, key: K, stamp: TopicStamp, row: V) {
        self.0.insert(key, (stamp, row));
    }
}

impl Service {
    /// Whether this node is a gateway with a cache.
    pub fn has_cache(&self) -> bool {
        self.0.cache.is_some()
    }

    /// Notes a user's command to a room, so that no cached page lacks its result; `None`: it may be to any room. Drop the
    /// guard at the response.
    pub fn note_command(&self, user: &UserId, room: Option<RoomId>) -> CommandGuard {
        self.0.cache.as_ref().map(|cache| cache.validity.note_command(user, room)).unwrap_or_default()
    }

    /// The same for a connection that opens, since it is sent events from the rooms' logs. The hubs must know of the user.
    pub fn note_opening(&self, user: &UserId) -> CommandGuard {
        self.note_command(user, None)
    }

    /// Counters of a gateway's cache.
    pub fn cache_metrics(&self) -> GatewayCacheMetrics {
        self.0.cache.as_ref().map(GatewayCache::metrics).unwrap_or_default()
    }

    /// Where the bytes of files are cached.
    pub(super) fn part_cache(&self) -> Option<PartCache> {
        self.0.cache.as_ref().map(|cache| cache.parts.clone())
    }
}

impl<K: Clone, V: Clone + Send + Sync + 'static> BoundedRows<K, V> {
    fn new(bytes_max: usize, key: fn(K) -> GatewayRowKey, more_bytes: fn(&V) -> usize) -> Self {
        let rows = Cache::builder()
            .max_capacity(bytes_max as u64)
            .weigher(|_, (weight, _): &(u32, _)| *weight)
            .eviction_policy(EvictionPolicy::lru())
            .build();
        Self { rows, key, more_bytes }
    }

    pub(super) fn get(&self, key: &K) -> Option<V> {
        let (_, row) = self.rows.get(&(self.key)(key.clone()))?;
        row.downcast_ref().cloned()
    }

    pub(super) fn insert(&self, key: K, row: V) {
        let weight = u32::try_from(ROW_BYTES + (self.more_bytes)(&row)).unwrap_or(u32::MAX);
        self.rows.insert((self.key)(key), (weight, Arc::new(row)));
    }

    fn used_bytes(&self) -> u64 {
        self.rows.run_pending_tasks();
        self.rows.weighted_size()
    }
}

fn reaction_bytes((_, (_, mine)): &(TopicStamp, (u64, Arc<MyReactions>))) -> usize {
    mine.values().map(|own| REACTION_BYTES * (1 + own.emojis.len())).sum()
}
