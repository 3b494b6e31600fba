//! The order of a user's room list. It is fixed when the first page is requested and cached for a while for
//! further pages, because computing it costs two rows for each of the user's rooms, however short the page
//! is.
//!
//! Invariant: all pages of a list come from one order, so that events between two pages move no room from one
//! page to the other. If the order is not cached (on another node, after a restart, after an eviction), it is
//! computed again for the same time. The result is the same to within the difference of the nodes' clocks.
//! Only a room that is unpinned meanwhile may appear on two pages.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use madang_cluster::ShardReader;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{EventRow, UserRoomRow};
use madang_rules::event::RoomEvent;
use tokio::task::coop;

use crate::lookups::lookup;
use crate::service::ServiceError;
use crate::service::kept_orders::{KeptOrders, ListOrder};
use crate::service::page_cursor::RoomKey;
use crate::service::readers::ShardReaders;

/// Rooms with messages since the first page that are put back to their earlier position at most. Any more come
/// at the end: they may appear twice, but none is missing.
const PUT_BACK_MAX: usize = 128;

/// Metrics of the orders.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RoomOrderMetrics {
    /// Bytes of the cached orders.
    pub kept_bytes: u64,
    /// Orders that were computed for a first page.
    pub made: u64,
    /// Orders that were computed again for a later page, because none was cached.
    pub made_again: u64,
    /// Rows that were read for both.
    pub rows_read: u64,
}

/// A user's rooms in order, as of a time.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RoomOrder {
    /// Milliseconds since the epoch.
    pub(crate) as_of_ms: u64,
    pub(crate) keys: Vec<RoomKey>,
    /// The shelved ones among them, by id. A list without archived rooms does not read them.
    pub(crate) shelved: Vec<RoomId>,
    /// Shelved rooms before this id are not among them.
    pub(crate) rest_before: Option<RoomId>,
}

/// Makes the orders, and counts that work.
pub(crate) struct RoomOrders {
    kept: KeptOrders,
    made: AtomicU64,
    made_again: AtomicU64,
    rows_read: AtomicU64,
}

impl RoomOrder {
    /// The index of the first room behind this key.
    pub(crate) fn start(&self, behind: Option<&RoomKey>) -> usize {
        behind.map_or(0, |behind| self.keys.partition_point(|key| key >= behind))
    }

    /// The indexes and ids of up to `limit` rooms from an index on. `left_out` is sorted.
    pub(crate) fn rooms_from(
        &self,
        start: usize,
        limit: usize,
        left_out: &[RoomId],
    ) -> (Vec<usize>, Vec<RoomId>) {
        let rooms = self.keys.iter().map(|key| key.room).enumerate().skip(start);
        rooms.filter(|(_, room)| left_out.binary_search(room).is_err()).take(limit).unzip()
    }
}

impl ListOrder for RoomOrder {
    fn as_of_ms(&self) -> u64 {
        self.as_of_ms
    }

    fn bytes(&self) -> usize {
        size_of_val(self.keys.as_slice()) + size_of_val(self.shelved.as_slice())
    }
}

impl RoomOrders {
    pub(crate) fn new(kept: KeptOrders) -> Self {
        Self { kept, made: AtomicU64::new(0), made_again: AtomicU64::new(0), rows_read: AtomicU64::new(0) }
    }

    /// The order as of now, or as of an earlier time.
    pub(crate) async fn order(
        &self,
        readers: &ShardReaders,
        user: &UserId,
        as_of_ms: Option<u64>,
    ) -> Result<Arc<RoomOrder>, ServiceError> {
        if let Some(as_of_ms) = as_of_ms
            && let Some(kept) = self.kept.get(user, as_of_ms)
        {
            return Ok(kept);
        }
        let counter = if as_of_ms.is_some() { &self.made_again } else { &self.made };
        counter.fetch_add(1, Ordering::Relaxed);
        Ok(Arc::new(self.make(readers, user, as_of_ms).await?))
    }

    pub(crate) fn metrics(&self) -> RoomOrderMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        RoomOrderMetrics {
            kept_bytes: self.kept.bytes(),
            made: read(&self.made),
            made_again: read(&self.made_again),
            rows_read: read(&self.rows_read),
        }
    }

    async fn make(
        &self,
        readers: &ShardReaders,
        user: &UserId,
        as_of_ms: Option<u64>,
    ) -> Result<RoomOrder, ServiceError> {
        let (rooms, rest_before) = readers.room_list(user).await?;
        let shelved = rooms.iter().filter(|(_, row)| row.is_shelved()).map(|(room, _)| *room).collect();
        let mut keys = self.keys(readers, rooms).await?;
        let newest_ms = keys.iter().map(|key| key.last_message_ms).max().unwrap_or_default();
        if let Some(as_of_ms) = as_of_ms {
            keys = self.put_back(readers, keys, as_of_ms).await?;
        }
        // The id decides between rooms with the same millisecond, so that the order is total.
        keys.sort_unstable_by(|a, b| b.cmp(a));
        // Before all later events, but not before events that are in the list: other nodes' clocks may be
        // ahead.
        let now = || newest_ms.max(readers.now_ms().saturating_sub(1));
        Ok(RoomOrder { as_of_ms: as_of_ms.unwrap_or_else(now), keys, shelved, rest_before })
    }

    /// The current sort keys of the user's rooms.
    async fn keys(
        &self,
        readers: &ShardReaders,
        rooms: Vec<(RoomId, UserRoomRow)>,
    ) -> Result<Vec<RoomKey>, ServiceError> {
        self.count(rooms.len());
        let listed = rooms.into_iter().filter(|(_, row)| row.state.is_some());
        let pinned: BTreeMap<RoomId, u64> = listed.map(|(room, row)| (room, row.pinned_ms)).collect();
        self.count(pinned.len());
        let looked =
            readers.look_up_available(&ACTIVITY, &(), readers.by_shard(pinned.keys().copied())).await?;
        let key = |(room, last_message_ms)| {
            let pinned_ms = pinned.get(&room).copied().unwrap_or_default();
            RoomKey { pinned_ms, last_message_ms, room }
        };
        Ok(looked.into_iter().flatten().map(key).collect())
    }

    /// Puts rooms back to where they were at an earlier time.
    async fn put_back(
        &self,
        readers: &ShardReaders,
        keys: Vec<RoomKey>,
        as_of_ms: u64,
    ) -> Result<Vec<RoomKey>, ServiceError> {
        let (moved, mut rest): (Vec<_>, Vec<_>) =
            keys.into_iter().partition(|key| key.last_message_ms > as_of_ms);
        let rooms = moved.iter().take(PUT_BACK_MAX).map(|key| key.room);
        let mut found = readers.look_up_all(&LAST_MESSAGES, &as_of_ms, rooms).await?.into_iter();
        for key in moved {
            let (last_message_ms, rows) = found.next().and_then(|(_, found)| found).unwrap_or_default();
            self.count(rows);
            rest.push(RoomKey { last_message_ms, ..key });
        }
        for key in rest.iter_mut().filter(|key| key.pinned_ms > as_of_ms) {
            key.pinned_ms = 0;
        }
        Ok(rest)
    }

    fn count(&self, rows: usize) {
        self.rows_read.fetch_add(u64::try_from(rows).unwrap_or(u64::MAX), Ordering::Relaxed);
    }
}

lookup!(ACTIVITY version 1 (readers, (): (), (shard, rooms): (ShardId, Vec<RoomId>)) -> Vec<(RoomId, u64)> {
    Ok(readers.of(*shard).await?.activity(rooms.clone()).await?)
});

lookup!(LAST_MESSAGES version 1 (readers, as_of_ms: u64, room: RoomId) -> (u64, usize) {
    let mut search = LogBisection { reader: readers.of_room(room).await?, room, rows_read: 0 };
    Ok((search.last_message_until(*as_of_ms).await?, search.rows_read))
});

struct LogBisection<'a> {
    reader: &'a ShardReader,
    room: &'a RoomId,
    rows_read: usize,
}

impl LogBisection<'_> {
    /// The time of the room's last message up to `as_of_ms`, or else of its creation.
    async fn last_message_until(&mut self, as_of_ms: u64) -> Result<u64, ServiceError> {
        let Some(head) = self.reader.room(self.room).await? else { return Ok(0) };
        // Retention may have removed the beginning.
        let first = head.retention.expired.through;
        let is_early = |row: &EventRow| row.at_ms <= as_of_ms;
        let Some(mut last) = self.last_event((first, head.last_seq), is_early).await? else { return Ok(0) };
        if !last.row.body.is_message() {
            // The last message is the first event that counts as many messages.
            let messages = last.row.messages;
            let has_fewer = |row: &EventRow| row.messages < messages;
            let before = self.last_event((first, last.seq), has_fewer).await?;
            let seq = before.map_or(first, |event| event.seq) + 1;
            last = self.reader.event(self.room, seq).await?.unwrap_or(last);
        }
        let at_ms = if last.row.body.is_message() { last.row.at_ms } else { 0 };
        Ok(at_ms.max(head.created_ms))
    }

    /// The last event behind `after` and up to `through` that fits, if none that fits follows one that does not.
    async fn last_event(
        &mut self,
        (after, through): (u64, u64),
        fits: impl Fn(&EventRow) -> bool,
    ) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
        let (mut until, mut behind, mut found) = (after, through + 1, None);
        while behind - until > 1 {
            let middle = until + (behind - until) / 2;
            coop::consume_budget().await;
            self.rows_read += 1;
            match self.reader.event(self.room, middle).await? {
                Some(event) if fits(&event.row) => (until, found) = (middle, Some(event)),
                _ => behind = middle,
            }
        }
        Ok(found)
    }
}
