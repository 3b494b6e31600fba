//! Answers searches from this node's index.

use std::collections::BTreeSet;
use std::sync::Weak;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join_all};
use madang_actors::runtime::wire;
use madang_cluster::{Cluster, ClusterError, PeerService};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_search::{
    ContentKind, IndexedMessage, RoomRange, SearchError, SearchHit, SearchHost, SearchQuery,
};

use super::wire::{MessageHit, MessageSearch, SearchReply};
use super::{SearchShared, indexed};
use crate::validity;

/// If the text of a message takes longer, the search uses the index instead.
const READ_WITHIN: Duration = Duration::from_millis(50);
/// How long a search waits for the index to have all that was acknowledged. After that it is partial.
const CAUGHT_UP_WITHIN: Duration = Duration::from_secs(2);
/// How often it looks meanwhile.
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// Answers other nodes. The reference is weak, because the cluster holds this handler and the search holds the
/// cluster.
pub(super) struct SearchForPeers(pub(super) Weak<SearchShared>);

impl PeerService for SearchForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let search = self.0.upgrade();
        async move {
            let search = search.ok_or("this node is stopping")?;
            let asked = wire::read(&payload).map_err(|error| error.to_string())?;
            let reply = search.answer(asked).await.map_err(|error| error.to_string())?;
            wire::write(&reply).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl SearchShared {
    /// Searches this node's index.
    pub(super) async fn answer(&self, asked: MessageSearch) -> Result<SearchReply, SearchError> {
        self.counters.searches.fetch_add(1, Ordering::Relaxed);
        let slots = self.cluster.slots();
        let mut shards = BTreeSet::new();
        shards.extend(asked.rooms.iter().map(|room| slots.of_room(room)));
        let lacks_events =
            join_all(shards.iter().map(|shard| self.lacks_events(*shard))).await.contains(&true);
        // Before, since what the index gets meanwhile is only found in addition. And after, since it may be cleared.
        let is_behind = || shards.iter().any(|shard| !self.is_in_step(*shard));
        let (was_behind, lists_mentioned) = (is_behind(), asked.options.lists_mentioned);
        let until = Instant::now() + self.budgets.query_within;
        let host = RunningSearch { cluster: self.cluster.clone(), until };
        let query = query(asked);
        let page = match self.on_index(move |index| index.search_for(&host, &query)).await {
            Ok(page) => page,
            Err(
                error @ (SearchError::Disk { .. } | SearchError::Damaged { .. } | SearchError::InUse { .. }),
            ) => return Err(error),
            Err(refused) => return Ok(SearchReply::Refused(refused.to_string())),
        };
        tracing::debug!(steps = page.steps, is_stopped = page.is_stopped, "searched the index");
        let hit = |hit: SearchHit| MessageHit { at_ms: hit.at_ms, room: RoomId(hit.room), seq: hit.seq };
        let (hits, more) = (page.hits.into_iter().map(hit).collect(), page.next.is_some());
        let mentioned = page.mentioned.iter().filter_map(|user| UserId::parse(user).ok()).collect();
        let partial = lacks_events || was_behind || is_behind();
        Ok(match page.next.filter(|_| page.is_stopped) {
            Some(at) => SearchReply::Stopped { hits, at: hit(at), partial, mentioned },
            None if lists_mentioned => SearchReply::HitsAndMentioned { hits, more, partial, mentioned },
            None => SearchReply::Hits { hits, more, partial },
        })
    }

    /// Whether the index may lack acknowledged events of a shard although it follows it: the replica may have just started or be
    /// cut off, and the index may be slow. It gets a moment to catch up.
    async fn lacks_events(&self, shard: ShardId) -> bool {
        if !self.in_step.lock().needs_check(shard, Instant::now()) {
            return false;
        }
        if self.cluster.lacks_majority(shard).await {
            return true;
        }
        !matches!(tokio::time::timeout(CAUGHT_UP_WITHIN, self.catch_up(shard)).await, Ok(Ok(())))
    }

    /// Waits until the index has all that was acknowledged before the call.
    async fn catch_up(&self, shard: ShardId) -> Result<(), ClusterError> {
        let read_at = Instant::now();
        let newest = validity::current(&self.cluster, shard).await?.log_ends(Vec::new()).await?.pos;
        while !self.in_step.lock().confirm(shard, newest, read_at) {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Ok(())
    }
}

struct RunningSearch {
    cluster: Cluster,
    until: Instant,
}

impl SearchHost for RunningSearch {
    fn is_late(&self) -> bool {
        Instant::now() >= self.until
    }

    /// Only from this node's rows. The search runs on a thread that may block.
    fn message(&self, hit: &SearchHit) -> Option<IndexedMessage> {
        let room = RoomId(hit.room);
        let shard = Some(self.cluster.slots().of_room(&room)).filter(|shard| self.cluster.votes(*shard))?;
        let reader = self.cluster.reader_now(shard).ok()?;
        let read = async { tokio::time::timeout(READ_WITHIN, reader.event(&room, hit.seq)).await };
        let event = tokio::runtime::Handle::current().block_on(read).ok()?.ok()??;
        indexed(&event)
    }
}

fn query(asked: MessageSearch) -> SearchQuery {
    let MessageSearch { words, rooms, user, has, from_ms, to_ms, limit, before, options } = asked;
    let whole = |room: RoomId| RoomRange { room: room.0, first_seq: None, last_seq: None };
    SearchQuery {
        words,
        reading: options.reading(),
        rooms: rooms.into_iter().map(whole).collect(),
        lists_mentioned: options.lists_mentioned,
        room: None,
        user: user.map(|user| user.to_string()),
        from_ms,
        to_ms,
        has: has.map(ContentKind::from).into_iter().collect(),
        limit: usize::try_from(limit).unwrap_or(usize::MAX),
        next: before.map(|hit| SearchHit { at_ms: hit.at_ms, room: hit.room.0, seq: hit.seq }),
    }
}
