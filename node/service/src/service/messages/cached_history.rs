//! The newest page of a room from a gateway's cache. A miss is answered like any other request, and fills the cache in the
//! background.

use std::sync::Arc;

use madang_actors::feed::cache_validity::{CACHED_EVENTS, EventsLoad, NewestPage, TopicStamp};
use madang_cluster::{EventPage, Freshness, LogPage};
use madang_model::id::{RoomId, UserId};
use madang_protocol::messages::{History, Page};
use madang_rules::event::RoomEvent;

use super::history_page;
use super::live::is_being_written;
use super::send::MyReactions;
use crate::service::Service;
use crate::service::caller::Caller;
use crate::service::gateway_cache::GatewayCache;

impl Service {
    /// The response to `history`, if the request permits a cached page and there is one. The caller has checked that the
    /// token may read, and that its connection listens to the room.
    pub fn cached_history(&self, caller: &Caller, request: &History) -> Option<Page> {
        let cache = self.0.cache.as_ref()?;
        let is_newest = request.before.or(request.after).or(request.around).or(request.from_ms).is_none();
        if request.cached != Some(true) || !is_newest || request.skip_members == Some(true) {
            return None;
        }
        cache.counts.counted(self.page_from(cache, caller, request))
    }

    fn page_from(&self, cache: &GatewayCache, caller: &Caller, request: &History) -> Option<Page> {
        if caller.is_key() || !self.is_known_to_meet_demand(caller) {
            return None;
        }
        let (user, room, limit) = (&caller.user, request.room, self.history_limit(request).ok()?);
        let (page, stamp) =
            match cache.validity.newest_page(user, room, limit, self.0.options.history_bytes_max) {
                NewestPage::Cached(page, stamp) => (page, stamp),
                NewestPage::ToLoad(load) => {
                    cache.fill(self.clone().load_events(user.clone(), room, load));
                    return None;
                }
                NewestPage::Unusable => return None,
            };
        // Only the leader has the text so far.
        if page.events.iter().any(|event| is_being_written(event)) {
            return None;
        }
        let mine = self.cached_reactions(cache, (user, room), &page, stamp)?;
        Some(Page { cached: true, ..history_page::page(&page, &mine, LogPage::Newest, Freshness::Current) })
    }

    fn cached_reactions(
        &self,
        cache: &GatewayCache,
        (user, room): (&UserId, RoomId),
        page: &EventPage,
        stamp: TopicStamp,
    ) -> Option<Arc<MyReactions>> {
        let Some(first) = page.events.iter().find(|event| has_reactions(event)).map(|event| event.seq) else {
            return Some(Arc::default());
        };
        let known = cache.reactions.get(&(room, user.clone()), stamp).filter(|(from, _)| *from <= first);
        if known.is_none() {
            cache.fill(self.clone().load_reactions((user.clone(), room), page.events.clone(), stamp));
        }
        known.map(|(_, mine)| mine)
    }

    async fn load_events(self, user: UserId, room: RoomId, load: EventsLoad) -> Option<()> {
        // More than a page takes, so that the cache can tell where a page of large events ends.
        let (readers, bytes_max) = (self.readers(), self.0.options.history_bytes_max.saturating_mul(2));
        // A deleted room keeps its events and its listeners for a moment.
        readers.joined(&user, &room).await.ok()?;
        let reader = readers.of_room(&room).await.ok()?;
        let page = reader.events(&room, LogPage::Newest, CACHED_EVENTS, bytes_max).await.ok()?;
        if readers.freshness() == Freshness::Current {
            load.finish(page);
        }
        Some(())
    }

    async fn load_reactions(
        self,
        (user, room): (UserId, RoomId),
        events: Vec<Arc<RoomEvent>>,
        stamp: TopicStamp,
    ) -> Option<()> {
        let (readers, from) = (self.readers(), events.first()?.seq);
        let mine = readers.my_reactions(&user, &room, &events).await.ok()?;
        let cache = self.0.cache.as_ref().filter(|_| readers.freshness() == Freshness::Current)?;
        cache.reactions.keep((room, user), stamp, (from, Arc::new(mine)));
        Some(())
    }
}

/// Whether an event may look different to each reader.
fn has_reactions(event: &RoomEvent) -> bool {
    event.overlay.as_deref().is_some_and(|overlay| !overlay.reactions.is_empty() || overlay.poll.is_some())
}
