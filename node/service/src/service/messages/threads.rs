//! Lists the threads that a user follows, in all rooms. The first page sorts them all. Later ones take that order, and read
//! only the rooms of their own threads.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures_util::TryStreamExt;
use madang_cluster::DirectoryEntry;
use madang_model::Since;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::ThreadCounts;
use madang_protocol::Operation;
use madang_protocol::messages::reading::{FollowedThread, FollowedThreads, FollowedThreadsPage};
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

use super::unread::CountedRoom;
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::kept_orders::ListOrder;
use crate::service::page_cursor::{THREAD_RANK_BYTES, ThreadsCursor};
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, page_cursor, responses};

/// A thread's place in the list, which begins with the greatest.
#[derive(Serialize, Deserialize)]
pub(crate) struct ListedThread {
    /// Whether it is unread, the time of its newest reply and that reply's seq, as a text that sorts like these; its room.
    key: (String, RoomId),
    last_seq: u64,
    counts: ThreadCounts,
}

/// Threads as they are now, by their room and root.
type CurrentThreads = BTreeMap<(RoomId, u64), ListedThread>;

/// The key of a thread when the list was sorted, and its root.
type ThreadPlace = (DirectoryEntry, u64);

/// A user's threads in order, as of a time.
struct ThreadOrder {
    as_of_ms: u64,
    places: Vec<ThreadPlace>,
}

impl Service {
    /// The threads that the caller follows: first those with unread replies, each part by the newest reply.
    pub async fn threads(
        &self,
        caller: &Caller,
        request: FollowedThreadsPage,
    ) -> Result<FollowedThreads, ServiceError> {
        let limit = Operation::Threads.page_items(request.limit);
        let after = page_cursor::parse::<ThreadsCursor>(request.next.as_deref())?;
        let readers = &self.readers();
        let (order, current) = self.thread_order(readers, caller, after.as_ref(), limit).await?;
        let rest = order.behind(after.as_ref());
        let page = rest.get(..limit).unwrap_or(rest);
        let (threads, taken) = self.thread_page(readers, page, &current).await?;

        let last = taken.checked_sub(1).and_then(|last| rest.get(last));
        let next = last.filter(|_| taken < rest.len()).map(|(key, _)| {
            self.0.kept_orders.keep(readers, &caller.user, Arc::clone(&order));
            let as_of_ms = self.0.cluster.supports(Since::ThreadOrders).then_some(order.as_of_ms);
            page_cursor::text(&ThreadsCursor { behind: key.clone(), as_of_ms })
        });
        let (stale, partial) = readers.stale_and_partial();
        Ok(FollowedThreads { threads, next, stale, partial })
    }

    /// The order of the list, and at least the threads of the page behind `after`.
    async fn thread_order(
        &self,
        readers: &ShardReaders,
        caller: &Caller,
        after: Option<&ThreadsCursor>,
        limit: usize,
    ) -> Result<(Arc<ThreadOrder>, CurrentThreads), ServiceError> {
        let user = &caller.user;
        let as_of_ms = after.and_then(|after| after.as_of_ms);
        if let Some(order) =
            as_of_ms.and_then(|as_of_ms| self.0.kept_orders.get::<ThreadOrder>(user, as_of_ms))
        {
            let page = order.behind(after).iter().take(limit);
            let rooms: BTreeSet<RoomId> = page.map(|((_, room), _)| *room).collect();
            let current = readers.followed_threads(user, Vec::from_iter(rooms)).await?;
            return Ok((order, current));
        }
        self.check_list_is_short(caller).await?;
        let current = readers.followed_threads(user, readers.joined_rooms(user).await?).await?;
        Ok((Arc::new(ThreadOrder::new(&current, self.now_ms())), current))
    }

    /// The threads at these places that the user still follows, and how many of the places fit on the page.
    async fn thread_page(
        &self,
        readers: &ShardReaders,
        places: &[ThreadPlace],
        current: &CurrentThreads,
    ) -> Result<(Vec<FollowedThread>, usize), ServiceError> {
        let mut followed = Vec::new();
        for (taken, ((_, room), root)) in (1..).zip(places) {
            followed.extend(current.get(&(*room, *root)).map(|thread| (taken, thread)));
        }
        let ends: Vec<_> = followed
            .iter()
            .map(|(_, thread)| (thread.key.1, [thread.counts.root, thread.last_seq]))
            .collect();
        let mut found = readers.look_up(&THREAD_ENDS, &(), ends);
        let (mut threads, mut bytes) = (Vec::new(), 0);
        for (taken, ListedThread { counts, .. }) in followed {
            let events = found.try_next().await?.and_then(|(_, events)| events).unwrap_or_default();
            // Retention may have removed the root meanwhile.
            if let Ok([root, last]) = <[Arc<RoomEvent>; 2]>::try_from(events) {
                bytes += json_size::event(&root) + json_size::event(&last);
                let (root, last) = (responses::event(&root), responses::event(&last));
                threads.push(FollowedThread { root, last, unread: counts.unread, mentions: counts.mentions });
            }
            if bytes >= self.0.options.history_bytes_max {
                return Ok((threads, taken));
            }
        }
        Ok((threads, places.len()))
    }
}

impl ThreadOrder {
    fn new(threads: &CurrentThreads, as_of_ms: u64) -> Self {
        let mut places: Vec<ThreadPlace> =
            threads.values().map(|thread| (thread.key.clone(), thread.counts.root)).collect();
        places.sort_unstable_by(|a, b| b.cmp(a));
        Self { as_of_ms, places }
    }

    fn behind(&self, cursor: Option<&ThreadsCursor>) -> &[ThreadPlace] {
        let start = cursor.map_or(0, |cursor| self.places.partition_point(|(key, _)| *key >= cursor.behind));
        self.places.get(start..).unwrap_or_default()
    }
}

impl ListOrder for ThreadOrder {
    fn as_of_ms(&self) -> u64 {
        self.as_of_ms
    }

    fn bytes(&self) -> usize {
        self.places.len() * (size_of::<ThreadPlace>() + THREAD_RANK_BYTES)
    }
}

lookup!(FOLLOWED_THREADS version 1 (readers, user: UserId, (shard, rooms): (ShardId, Vec<RoomId>)) -> Vec<ListedThread> {
    let rooms = readers.of(*shard).await?.rooms_with_threads(user, rooms.clone()).await?;
    let mut listed = Vec::new();
    for room in readers.counted_rooms(user, (*shard, &rooms), |row| !row.markers.threads.is_empty()).await? {
        listed.extend(readers.listed_threads(room).await?);
    }
    Ok(listed)
});

lookup!(THREAD_ENDS version 1 (readers, (): (), (room, seqs): (RoomId, [u64; 2])) -> Vec<Arc<RoomEvent>> {
    Ok(readers.of_room(room).await?.events_at(room, seqs.to_vec(), usize::MAX).await?)
});

impl ShardReaders {
    /// The threads that a user follows in those of these rooms that she has joined.
    async fn followed_threads(
        &self,
        user: &UserId,
        rooms: Vec<RoomId>,
    ) -> Result<CurrentThreads, ServiceError> {
        self.share_blocks_of(user).await;
        let listed = self.look_up_available(&FOLLOWED_THREADS, user, self.by_shard(rooms)).await?;
        let by_root = |thread: ListedThread| ((thread.key.1, thread.counts.root), thread);
        Ok(listed.into_iter().flatten().map(by_root).collect())
    }

    async fn listed_threads(&self, counted: CountedRoom) -> Result<Vec<ListedThread>, ServiceError> {
        let (room, threads) = (counted.room, counted.counts.threads);
        let roots = threads.iter().map(|thread| thread.root).collect();
        let newest = self.of_room(&room).await?.newest_replies(&room, roots).await?;
        let listed = newest.into_iter().filter_map(|reply| {
            let counts = *threads.iter().find(|thread| thread.root == reply.root)?;
            let order = format!("{}{:016x}{:016x}", u8::from(counts.unread > 0), reply.at_ms, reply.seq);
            Some(ListedThread { key: (order, room), last_seq: reply.seq, counts })
        });
        Ok(listed.collect())
    }
}
