//! A bot of the product can be in any number of rooms. So what must cover all of them works in pages, and what needs the
//! whole list at once is refused beyond the length that a user's list can have.

use futures_util::future::try_join_all;
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::UserRoomRow;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Entries of a list that are read at once.
const PAGE_ROOMS: usize = 256;

impl Service {
    /// Refuses a bot of the product that is in more rooms than a user may be.
    pub(in crate::service) async fn check_list_is_short(&self, caller: &Caller) -> Result<(), ServiceError> {
        if caller.scopes.is_none() || !self.0.cluster.supports(Since::ClosedServers) {
            return Ok(());
        }
        let (readers, user, limit) = (self.readers(), &caller.user, self.0.options.rooms_per_user_max);
        let reader = readers.of_user(user).await?;
        if !reader.user(user).await?.is_some_and(|row| row.bot_owner().is_some_and(UserId::is_server))
            || reader.user_room_ids(user, None, limit + 1).await?.len() <= limit
        {
            return Ok(());
        }
        // Former rooms, of which a list keeps few, do not count.
        let (mut count, mut from) = (0, None);
        loop {
            let (rooms, next) = readers.page_of_rooms(user, from).await?;
            count += rooms.iter().filter(|(_, row)| row.state.is_some()).count();
            if count > limit {
                return Err(ServiceError::LongRoomList { limit });
            }
            if next.is_none() {
                return Ok(());
            }
            from = next;
        }
    }
}

impl ShardReaders {
    /// The entries of a user's list from `from` on, former rooms included, and where the next page begins.
    pub(in crate::service) async fn page_of_rooms(
        &self,
        user: &UserId,
        from: Option<RoomId>,
    ) -> Result<(Vec<(RoomId, UserRoomRow)>, Option<RoomId>), ServiceError> {
        let reader = self.of_user(user).await?;
        let mut ids = Vec::new();
        if self.supports(Since::LongRoomLists) {
            ids = reader.user_room_ids(user, from, PAGE_ROOMS + 1).await?;
        }
        let next = ids.get(PAGE_ROOMS).copied();
        if from.is_none() && next.is_none() {
            return Ok((reader.user_rooms(user).await?, None));
        }
        ids.truncate(PAGE_ROOMS);
        let mut reads = Vec::new();
        for room in &ids {
            reads.push(reader.user_room(user, room));
        }
        let rows = try_join_all(reads).await?;
        Ok((ids.iter().zip(rows).filter_map(|(room, row)| Some((*room, row?))).collect(), next))
    }
}
