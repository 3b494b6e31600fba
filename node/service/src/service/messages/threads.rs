//! Lists the threads that a user follows, in all rooms.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_cluster::DirectoryEntry;
use madang_model::Since;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::ThreadCounts;
use madang_protocol::Operation;
use madang_protocol::messages::reading::{FollowedThread, FollowedThreads, FollowedThreadsPage};
use madang_rules::event::RoomEvent;

use super::unread::{CountedRoom, READS_AT_ONCE};
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, page_cursor, responses};

/// A thread's place in the list, which begins with the greatest.
struct ListedThread {
    /// Whether it is unread, the time of its newest reply and that reply's seq, as a text that sorts like these; its room.
    key: (String, RoomId),
    last_seq: u64,
    counts: ThreadCounts,
}

impl Service {
    /// The threads that the caller follows: first those with unread replies, each part by the newest reply.
    pub async fn threads(
        &self,
        caller: &Caller,
        request: FollowedThreadsPage,
    ) -> Result<FollowedThreads, ServiceError> {
        let limit = Operation::Threads.page_items(request.limit);
        self.check_format(Since::ThreadMarkers)?;
        let after = page_cursor::parse::<DirectoryEntry>(request.next.as_deref())?;
        self.check_list_is_short(caller).await?;
        let readers = &self.readers();
        let rooms = readers.rooms_with_threads(&caller.user).await?;
        let rooms = readers.counted_rooms(&caller.user, rooms, |row| !row.markers.threads.is_empty()).await?;
        let listed = rooms.into_iter().map(|room| readers.listed_threads(room));
        let listed: Vec<_> = stream::iter(listed).buffer_unordered(READS_AT_ONCE).try_collect().await?;
        let mut listed: Vec<ListedThread> = listed.into_iter().flatten().collect();
        listed.retain(|thread| after.as_ref().is_none_or(|after| thread.key < *after));
        listed.sort_by(|a, b| b.key.cmp(&a.key));

        let (mut threads, mut bytes, mut next) = (Vec::new(), 0, None);
        for (taken, thread) in (1..).zip(&listed) {
            let (room, counts) = (thread.key.1, thread.counts);
            let seqs = vec![counts.root, thread.last_seq];
            let events = readers.of_room(&room).await?.events_at(&room, seqs, usize::MAX).await?;
            // Retention may have removed the root meanwhile.
            if let Ok([root, last]) = <[Arc<RoomEvent>; 2]>::try_from(events) {
                bytes += json_size::event(&root) + json_size::event(&last);
                let (root, last) = (responses::event(&root), responses::event(&last));
                threads.push(FollowedThread { root, last, unread: counts.unread, mentions: counts.mentions });
            }
            if taken >= limit || bytes >= self.0.options.history_bytes_max {
                next = (taken < listed.len()).then(|| page_cursor::text(&thread.key));
                break;
            }
        }
        let (stale, partial) = readers.stale_and_partial();
        Ok(FollowedThreads { threads, next, stale, partial })
    }
}

impl ShardReaders {
    /// The rooms in which a user may follow threads. It takes one read of each shard.
    async fn rooms_with_threads(&self, user: &UserId) -> Result<Vec<RoomId>, ServiceError> {
        let joined = self.joined_rooms(user).await?;
        if !self.supports(Since::LongRoomLists) {
            return Ok(joined);
        }
        let mut by_shard: BTreeMap<ShardId, Vec<RoomId>> = BTreeMap::new();
        for room in joined {
            by_shard.entry(self.shard_of(&room)).or_default().push(room);
        }
        let mut reads = Vec::new();
        for (shard, rooms) in by_shard {
            let read = async move {
                Ok::<_, ServiceError>(self.of(shard).await?.rooms_with_threads(user, rooms).await?)
            };
            reads.push(self.if_available(shard, read));
        }
        let found: Vec<Option<Vec<RoomId>>> =
            stream::iter(reads).buffered(READS_AT_ONCE).try_collect().await?;
        Ok(found.into_iter().flatten().flatten().collect())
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
