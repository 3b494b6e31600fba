//! Answers searches from this node's index.

use std::sync::Weak;
use std::sync::atomic::Ordering;
use std::time::Instant;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::wire;
use madang_cluster::PeerService;
use madang_model::id::{RoomId, UserId};
use madang_search::{ContentKind, RoomRange, SearchError, SearchHit, SearchIndex, SearchQuery};

use super::SearchShared;
use super::wire::{MessageHit, MessageSearch, SearchReply};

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
            let (slots, now, mut in_step) = (self.cluster.slots(), Instant::now(), self.in_step.lock());
            asked.rooms.iter().any(|room| !in_step.has(slots, slots.of_room(room), now))
        };
        let listed = asked.options.lists_mentioned.then(|| asked.rooms.iter().map(|room| room.0).collect());
        let query = query(asked);
        let search = move |index: &SearchIndex| {
            Ok((index.search(&query)?, listed.map(|rooms| index.mentioned(rooms)).transpose()?))
        };
        match self.on_index(search).await {
            Ok((page, mentioned)) => {
                let hit =
                    |hit: SearchHit| MessageHit { at_ms: hit.at_ms, room: RoomId(hit.room), seq: hit.seq };
                let (hits, more) = (page.hits.into_iter().map(hit).collect(), page.next.is_some());
                let Some(mentioned) = mentioned else { return Ok(SearchReply::Hits { hits, more, partial }) };
                let mentioned = mentioned.iter().filter_map(|user| UserId::parse(user).ok()).collect();
                Ok(SearchReply::HitsAndMentioned { hits, more, partial, mentioned })
            }
            Err(error @ (SearchError::Disk { .. } | SearchError::InUse { .. })) => Err(error),
            Err(refused) => Ok(SearchReply::Refused(refused.to_string())),
        }
    }
}

fn query(asked: MessageSearch) -> SearchQuery {
    let MessageSearch { words, rooms, user, has, from_ms, to_ms, limit, before, options } = asked;
    let whole = |room: RoomId| RoomRange { room: room.0, first_seq: None, last_seq: None };
    SearchQuery {
        words,
        reading: options.reading(),
        rooms: rooms.into_iter().map(whole).collect(),
        room: None,
        user: user.map(|user| user.to_string()),
        from_ms,
        to_ms,
        has: has.map(ContentKind::from).into_iter().collect(),
        limit: usize::try_from(limit).unwrap_or(usize::MAX),
        next: before.map(|hit| SearchHit { at_ms: hit.at_ms, room: hit.room.0, seq: hit.seq }),
    }
}
