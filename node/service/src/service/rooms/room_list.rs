//! A user's room list.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::StreamExt;
use madang_actors::session::views::RoomView;
use madang_cluster::{Cluster, Freshness, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{MemberState, RoomLife, UserRoomRow};
use madang_protocol::Operation;
use madang_protocol::rooms::{Rooms, RoomsPage};

use super::archive::read_list;
use super::list_order::RoomOrderMetrics;
use crate::lookups::lookup;
use crate::service::accounts::sessions::WRONG_TOKEN;
use crate::service::caller::Caller;
use crate::service::page_cursor::{RoomsCursor, ShelfCursor};
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses};

impl Service {
    /// The caller's rooms: first the pinned ones, latest pin first, then the others, newest message first.
    /// All pages show the order as of the first one. Shelved rooms that it lacks follow, by id.
    pub async fn rooms(&self, caller: &Caller, request: RoomsPage) -> Result<Rooms, ServiceError> {
        let limit = Operation::Rooms.page_items(request.limit);
        if let Ok(Some(after)) = page_cursor::parse::<ShelfCursor>(request.next.as_deref()) {
            return self.shelved_page(&caller.user, after, limit).await;
        }
        let with_archived = request.archived != Some(false);
        let after = page_cursor::parse::<RoomsCursor>(request.next.as_deref())?;
        self.check_list_is_short(caller).await?;
        let (readers, user, orders) = (self.readers(), &caller.user, &self.0.room_orders);
        let order = orders.order(&readers, user, after.map(|after| after.as_of_ms)).await?;
        let mut end = order.start(after.as_ref().map(|after| &after.behind));
        let left_out: &[RoomId] = if with_archived { &[] } else { &order.shelved };
        let mut rooms = Vec::new();
        // A page whose rooms were all left meanwhile is skipped.
        while rooms.is_empty() && end < order.keys.len() {
            let (places, mut page) = order.rooms_from(end, limit.max(1) + 1, left_out);
            page.truncate(limit.max(1));
            let (found, taken) = readers.listed_rooms(user, page, self.options().history_bytes_max).await?;
            // Open rooms are visible to all users, including those who have just left.
            rooms.extend(found.into_iter().filter(|room| room.my.is_some()));
            rooms.retain(|room: &RoomView| with_archived || room.head.life == RoomLife::Live);
            end = places.get(taken.max(1)).copied().unwrap_or(order.keys.len());
        }
        let last = end.checked_sub(1).and_then(|last| order.keys.get(last));
        let mut next = last.filter(|_| order.keys.len() > end).map(|behind| {
            self.0.kept_orders.keep(&readers, user, Arc::clone(&order));
            page_cursor::text(&RoomsCursor { behind: *behind, as_of_ms: order.as_of_ms })
        });
        if next.is_none()
            && with_archived
            && let Some(before) = order.rest_before
            && !readers.shelved_rooms(user, None, 1).await?.is_empty()
        {
            let start = ShelfCursor { after: RoomId([0; 16]), before };
            if rooms.is_empty() && !readers.completeness().is_stale() {
                return self.shelved_page(user, start, limit).await;
            }
            next = Some(page_cursor::text(&start));
        }
        let (stale, partial) = readers.stale_and_partial();
        Ok(Rooms { rooms: rooms.into_iter().map(responses::room).collect(), next, stale, partial })
    }

    async fn shelved_page(
        &self,
        user: &UserId,
        ShelfCursor { after, before }: ShelfCursor,
        limit: usize,
    ) -> Result<Rooms, ServiceError> {
        let readers = self.readers();
        let mut ids = readers.shelved_rooms(user, Some(after), limit + 1).await?;
        ids.retain(|room| *room < before);
        let page = ids.iter().take(limit).copied().collect();
        let (found, taken) = readers.listed_rooms(user, page, self.options().history_bytes_max).await?;
        let next = page_cursor::cut(&mut ids, taken, |room| ShelfCursor { after: *room, before });
        let rooms = found.into_iter().filter(|room| room.my.is_some()).map(responses::room).collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(Rooms { rooms, next, stale, partial })
    }

    /// Metrics of the orders of room lists.
    pub fn room_order_metrics(&self) -> RoomOrderMetrics {
        self.0.room_orders.metrics()
    }

    /// Those of these rooms whose shards may have a majority, and those whose shards are known to lack one.
    pub async fn partition_by_majority(&self, rooms: Vec<RoomId>) -> (Vec<RoomId>, Vec<RoomId>) {
        let (cluster, slots) = (&self.0.cluster, self.0.cluster.slots());
        let mut lacking = BTreeSet::new();
        for shard in rooms.iter().map(|room| slots.of_room(room)).collect::<BTreeSet<_>>() {
            if cluster.lacks_majority(shard).await {
                lacking.insert(shard);
            }
        }
        rooms.into_iter().partition(|room| !lacking.contains(&slots.of_room(room)))
    }

    /// A handle with which a session that opens reads the user's room list.
    pub async fn user_room_list(&self, caller: &Caller) -> Result<UserRoomList, ServiceError> {
        self.check_list_is_short(caller).await?;
        let freshness = self.0.cluster.reader_of_user(&caller.user).await?.freshness();
        Ok(UserRoomList { cluster: self.0.cluster.clone(), freshness, caller: caller.clone() })
    }
}

lookup!(LEFT_ROOMS version 1 (readers, user: UserId, (shard, joined): (ShardId, Vec<(RoomId, u64)>)) -> Vec<RoomId> {
    Ok(readers.cluster().reader_now(*shard)?.rooms_left(user, joined.clone()).await?)
});

/// Reads a user's rooms several times while a session opens, each time at least as far as the feeds have come.
pub struct UserRoomList {
    cluster: Cluster,
    freshness: Freshness,
    caller: Caller,
}

impl UserRoomList {
    /// Whether the list may be outdated.
    pub fn freshness(&self) -> Freshness {
        self.freshness
    }

    /// The current list of the user's rooms.
    pub async fn rooms(&self) -> Result<RoomList, ServiceError> {
        // Read first, so that the list is at least as new.
        let pos = self.pos().await?;
        let (mut rooms, _) = read_list(&self.reader()?, &self.caller.user).await?;
        rooms.retain(|(_, row)| row.pos <= pos || row.archive.has_moved());
        Ok(RoomList { pos, rooms, left: Vec::new() })
    }

    /// Whether the list certainly still has the same rooms (the user's own settings for them may have
    /// changed): nothing was applied in the whole shard since it was read. Costs one row, however long the
    /// list is.
    pub async fn is_unchanged(&self, list: &RoomList) -> Result<bool, ServiceError> {
        Ok(self.pos().await? == list.pos)
    }

    /// Takes the rooms out of the list that the user has left already, by their own shards, and returns them like
    /// [`RoomList::joined`]. The user's shard hears of that a moment later, or when a fault is over. Also returns whether
    /// all shards have answered.
    pub async fn take_left(&self, list: &mut RoomList) -> (Vec<(RoomId, u64)>, bool) {
        let mut joined = list.joined();
        let (left, is_complete) = loop {
            let slots = self.cluster.slots();
            let (left, is_complete) = self.left_of(&joined).await;
            if is_complete || self.cluster.slots() == slots {
                break (left, is_complete);
            }
        };
        list.rooms.retain(|(room, _)| !left.contains(room));
        joined.retain(|(room, _)| left.contains(room));
        list.left = left;
        (joined, is_complete)
    }

    async fn left_of(&self, joined: &[(RoomId, u64)]) -> (Vec<RoomId>, bool) {
        let readers = ShardReaders::new(&self.cluster);
        let by_shard = readers.by_shard(joined.iter().copied());
        let responses: Vec<_> = readers.look_up(&LEFT_ROOMS, &self.caller.user, by_shard).collect().await;
        let is_complete = responses.iter().all(|response| matches!(response, Ok((_, Some(_)))));
        (responses.into_iter().flatten().filter_map(|(_, left)| left).flatten().collect(), is_complete)
    }

    /// Whether the session has not been ended.
    pub async fn check_session(&self) -> Result<(), ServiceError> {
        let (user, session) = (&self.caller.user, &self.caller.session);
        let row = match self.reader()?.session(user, session).await? {
            // A replica that was split off a moment ago may be behind the read that knew the session.
            None => self.cluster.reader_of_user(user).await?.session(user, session).await?,
            known => known,
        };
        row.map(|_| ()).ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))
    }

    /// The position of the shard's feed.
    async fn pos(&self) -> Result<u64, ServiceError> {
        loop {
            let slots = self.cluster.slots();
            let ends = self.reader()?.log_ends(Vec::new()).await;
            // Across a split it may be the position of the other half.
            if self.cluster.slots() == slots {
                return Ok(ends?.pos);
            }
        }
    }

    fn reader(&self) -> Result<ShardReader, ServiceError> {
        Ok(self.cluster.reader_now(self.cluster.slots().of_user(&self.caller.user))?)
    }
}

/// The entries of a user's room list that have not changed since a position of the shard's feed. All other changes come
/// behind that position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RoomList {
    pub(crate) pos: u64,
    pub(crate) rooms: Vec<(RoomId, UserRoomRow)>,
    /// The rooms that [`UserRoomList::take_left`] has taken out.
    pub(crate) left: Vec<RoomId>,
}

impl RoomList {
    /// All joined rooms, sorted, each with the seq by which the user entered it. The session listens to these.
    pub fn joined(&self) -> Vec<(RoomId, u64)> {
        let joined = self.rooms.iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let mut joined: Vec<_> = joined.map(|(room, row)| (*room, row.room_seq)).collect();
        joined.sort_unstable();
        joined
    }

    /// That position.
    pub fn pos(&self) -> u64 {
        self.pos
    }
}
