//! The reads with which a session opens, in two calls, for a node that has them made by the leader of the user's shard. The
//! session subscribes to its rooms in between.
//!
//! They succeed only with current rows of all shards concerned. Otherwise the session's own node reads what it can.

use madang_actors::session::feed_position::Positions;
use madang_cluster::{ClusterError, Freshness, LogEnds};
use madang_model::id::{RoomId, ShardId};
use serde::{Deserialize, Serialize};

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::{ResumeLimits, Resumed, RoomList, Service, ServiceError, UserRoomList};

/// What a session subscribes to. It is sent between nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedRooms {
    /// See [`RoomList::pos`].
    pub pos: u64,
    /// See [`RoomList::joined`].
    pub joined: Vec<(RoomId, u64)>,
    /// The newest seq of each of these rooms.
    pub heads: Vec<(RoomId, u64)>,
}

/// The user's list has the rooms to which the session has subscribed. It is sent between nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmedRooms {
    /// See [`RoomList::pos`].
    pub pos: u64,
    /// See [`UserRoomList::take_left`].
    pub left: Vec<(RoomId, u64)>,
    /// How far the feeds of the rooms' shards have come.
    pub ends: Positions,
}

/// The result of [`Service::open_second`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SecondRead {
    /// The user has entered or left a room: the session subscribes again, and repeats the call.
    Changed(ListedRooms),
    /// With what the session has missed, if it has a cursor.
    Confirmed(ConfirmedRooms, Option<Box<Resumed>>),
}

impl Service {
    /// The caller's rooms.
    pub async fn open_first(&self, caller: &Caller) -> Result<ListedRooms, ServiceError> {
        let list = self.current_room_list(caller).await?.rooms().await?;
        Ok(self.with_log_ends(&list).await?.0)
    }

    /// Checks the list again, and finds what was missed since `cursor`. The session must be registered, and all events of
    /// the `joined` rooms must be pushed to it from before this call on.
    pub async fn open_second(
        &self,
        caller: &Caller,
        joined: &[(RoomId, u64)],
        cursor: Option<&str>,
        limits: ResumeLimits,
    ) -> Result<SecondRead, ServiceError> {
        let since = match cursor {
            Some(cursor) => Some(self.read_cursor(cursor).await),
            None => None,
        };
        let home = self.current_room_list(caller).await?;
        let mut list = home.rooms().await?;
        // Before `take_left`, which passes no barrier: the session's node may have had later events than this one.
        let (listed, ends) = self.with_log_ends(&list).await?;
        if listed.joined != joined {
            return Ok(SecondRead::Changed(listed));
        }
        let (left, true) = home.take_left(&mut list).await else { return Err(not_current()) };
        let resumed = match since {
            None => None,
            Some(None) => Some(Resumed::Reset),
            Some(Some(since)) => Some(self.missed(caller, &since, list, limits, None).await),
        };
        home.check_session().await?;
        Ok(SecondRead::Confirmed(ConfirmedRooms { pos: listed.pos, left, ends }, resumed.map(Box::new)))
    }

    async fn current_room_list(&self, caller: &Caller) -> Result<UserRoomList, ServiceError> {
        let home = self.user_room_list(caller).await?;
        if home.freshness() == Freshness::Current { Ok(home) } else { Err(not_current()) }
    }

    /// The joined rooms with their newest seqs, and the positions of their shards.
    async fn with_log_ends(&self, list: &RoomList) -> Result<(ListedRooms, Positions), ServiceError> {
        let (readers, joined) = (self.readers(), list.joined());
        let by_shard = readers.by_shard(joined.iter().map(|(room, _)| *room));
        let (slots, found) = (readers.slots(), readers.look_up_all(&LOG_ENDS, &(), by_shard).await?);
        // Positions that were read across a split may be of either half.
        if self.0.cluster.slots() != slots {
            return Err(ClusterError::just_split().into());
        }
        let (mut heads, mut positions) = (Vec::with_capacity(joined.len()), Positions::start_of(slots));
        for ((shard, _), ends) in found {
            let ends = ends.ok_or_else(not_current)?;
            positions.advance(shard, ends.pos);
            heads.extend(ends.rooms.iter().map(|end| (end.room, end.seq)));
        }
        Ok((ListedRooms { pos: list.pos(), joined, heads }, positions))
    }
}

lookup!(LOG_ENDS version 1 (readers, (): (), (shard, rooms): (ShardId, Vec<RoomId>)) -> LogEnds {
    let reader = readers.of(*shard).await?;
    match reader.freshness() {
        Freshness::Current => Ok(reader.log_ends(rooms.clone()).await?),
        Freshness::Stale => Err(not_current()),
    }
});

fn not_current() -> ServiceError {
    ServiceError::Unavailable("a shard of the user's rooms has no majority within reach".to_owned())
}
