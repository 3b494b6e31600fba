//! What a user has said, in all rooms where the user is or was.

use std::sync::Arc;

use madang_cluster::DirectoryEntry;
use madang_model::Since;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{EventBody, RoomLife};
use madang_protocol::messages::Event;
use madang_rules::event::RoomEvent;

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses};

/// Rooms that one page looks at: most have nothing of a user.
pub(super) const ROOMS_AT_ONCE: usize = 50;

impl Service {
    /// The caller's messages, room by room, and where the next page begins. A page may be empty although others follow.
    pub async fn own_messages(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(Vec<Event>, Option<String>), ServiceError> {
        self.check_format(Since::ManagedAccounts)?;
        let (mut after, from) = match page_cursor::parse::<DirectoryEntry>(next)? {
            Some((cid, room)) => (Cid::stored(&cid).ok(), Some(room)),
            None => (None, None),
        };
        let (readers, user) = (self.readers(), &caller.user);
        let rooms = readers.rooms_ever(user, from).await?;
        let (mut messages, mut next) = (Vec::new(), None);
        for (number, room) in rooms.iter().enumerate() {
            if from != Some(*room) {
                after = None;
            }
            if messages.len() >= limit || number == ROOMS_AT_ONCE {
                next = Some(cursor(room, None));
                break;
            }
            let (found, last) =
                self.own_in_room(&readers, user, room, after.take(), limit - messages.len()).await?;
            messages.extend(found.iter().map(|event| responses::event(event)));
            if last.is_some() {
                next = Some(cursor(room, last.as_ref()));
                break;
            }
        }
        Ok((messages, next))
    }

    /// Messages of a user in one room after a send, and the last send that was looked at, if there may be more.
    async fn own_in_room(
        &self,
        readers: &ShardReaders,
        user: &UserId,
        room: &RoomId,
        after: Option<Cid>,
        limit: usize,
    ) -> Result<(Vec<Arc<RoomEvent>>, Option<Cid>), ServiceError> {
        let reader = readers.of_room(room).await?;
        let sent = reader.sends(room, user, after, limit).await?;
        if sent.is_empty() || reader.room(room).await?.is_none_or(|row| row.life == RoomLife::Deleted) {
            return Ok((Vec::new(), None));
        }
        let seqs = sent.iter().map(|(_, seq)| *seq).collect();
        let events = reader.events_at(room, seqs, self.0.options.history_bytes_max).await?;
        // The page may be full before all sends were read.
        let read = events.last().and_then(|last| sent.iter().rposition(|(_, seq)| *seq == last.seq));
        let is_cut = events.len() < sent.len();
        let last = match read.filter(|_| is_cut) {
            Some(read) => sent.get(read),
            None => sent.last().filter(|_| sent.len() == limit),
        };
        let last = last.map(|(cid, _)| cid.clone());
        let is_own = |event: &Arc<RoomEvent>| {
            event.row.user == *user
                && matches!(event.row.body, EventBody::Message { .. } | EventBody::SecretChange { .. })
        };
        Ok((events.into_iter().filter(is_own).collect(), last))
    }
}

impl ShardReaders {
    /// The rooms where a user is or was, by id, from `from` on: those of one page and the first of the next, or more.
    pub(super) async fn rooms_ever(
        &self,
        user: &UserId,
        from: Option<RoomId>,
    ) -> Result<Vec<RoomId>, ServiceError> {
        let reader = self.of_user(user).await?;
        if self.supports(Since::LongRoomLists) {
            return Ok(reader.user_room_ids(user, from, ROOMS_AT_ONCE + 1).await?);
        }
        let rooms = reader.user_rooms(user).await?;
        let mut rooms: Vec<RoomId> = rooms.into_iter().map(|(room, _)| room).collect();
        rooms.sort_unstable();
        rooms.retain(|room| from.is_none_or(|from| *room >= from));
        Ok(rooms)
    }
}

/// The position behind a send in a room, or before the first.
fn cursor(room: &RoomId, behind: Option<&Cid>) -> String {
    page_cursor::text(&(behind.map(ToString::to_string).unwrap_or_default(), *room))
}
