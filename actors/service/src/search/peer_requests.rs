//! Answers searches from this node's index.

use std::sync::Weak;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::wire;
use madang_cluster::PeerService;
use madang_model::id::RoomId;
use madang_search::{ContentKind, RoomRange, SearchError, SearchHit, SearchQuery};

use super::SearchShared;
use super::wire::{MessageHit, MessageSearch, SearchReply, SearchedContent};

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
        // Looked at first: what the index gets meanwhile is only found in addition.
        let partial = {
            let (slots, in_step) = (self.cluster.slots(), self.in_step.lock());
            asked.rooms.iter().any(|room| !in_step.contains(&slots.of_room(room)))
        };
        let query = query(asked);
        match self.on_index(move |index| index.search(&query)).await {
            Ok(page) => {
                let hit =
                    |hit: SearchHit| MessageHit { at_ms: hit.at_ms, room: RoomId(hit.room), seq: hit.seq };
                let hits = page.hits.into_iter().map(hit).collect();
                Ok(SearchReply::Hits { hits, more: page.next.is_some(), partial })
            }
            Err(error @ (SearchError::Disk { .. } | SearchError::InUse { .. })) => Err(error),
            Err(refused) => Ok(SearchReply::Refused(refused.to_string())),
        }
    }
}

fn query(asked: MessageSearch) -> SearchQuery {
    let MessageSearch { words, rooms, user, has, from_ms, to_ms, limit, before } = asked;
    let kind = |has| match has {
        SearchedContent::Image => ContentKind::Image,
        SearchedContent::File => ContentKind::File,
        SearchedContent::Link => ContentKind::Link,
    };
    let whole = |room: RoomId| RoomRange { room: room.0, first_seq: None, last_seq: None };
    SearchQuery {
        words,
        rooms: rooms.into_iter().map(whole).collect(),
        room: None,
        user: user.map(|user| user.to_string()),
        from_ms,
        to_ms,
        has: has.map(kind).into_iter().collect(),
        limit: usize::try_from(limit).unwrap_or(usize::MAX),
        next: before.map(|hit| SearchHit { at_ms: hit.at_ms, room: hit.room.0, seq: hit.seq }),
    }
}
