//! What a user has written, in all rooms: also in those that the user's own list lacks.

use std::sync::Arc;

use madang_cluster::DirectoryEntry;
use madang_model::Since;
use madang_model::id::{Cid, Emoji, RoomId, ShardId, UserId};
use madang_model::row::{EventBody, RoomLife};
use madang_protocol::messages::Event;
use madang_protocol::messages::annotations::AtMessage;
use madang_rules::event::RoomEvent;

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses};

/// Rooms in one page of [`AuthorRooms`].
const ROOMS_AT_ONCE: usize = 50;
/// Rooms that all shards together look through for one such page …
const SCANNED_ROOMS: usize = 4_096;
/// … and that each of them does at least.
const SCANNED_ROOMS_MIN: usize = 32;
const _: () = assert!(SCANNED_ROOMS_MIN <= SCANNED_ROOMS);
/// Messages in one page of a user's reactions.
const REACTIONS_AT_ONCE: usize = 200;

/// A page of the rooms in which a user may have written, by id. It may be empty although others follow.
pub(in crate::service) struct AuthorRooms {
    pub(in crate::service) rooms: Vec<RoomId>,
    /// The id from which the next page begins.
    pub(in crate::service) next: Option<RoomId>,
}

/// A user's reactions to one message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnReactions {
    /// The message.
    pub at: AtMessage,
    /// The emojis.
    pub emojis: Vec<Emoji>,
}

lookup!(ROOMS_OF_AUTHOR version 1 (readers, (user, after): (UserId, Option<RoomId>), shard: ShardId) -> (Vec<RoomId>, Option<RoomId>) {
    let limit = SCANNED_ROOMS_MIN.max(SCANNED_ROOMS / usize::from(readers.slots().shards()));
    Ok(readers.of(*shard).await?.rooms_of_author(user, *after, limit).await?)
});

impl Service {
    /// The caller's messages, room by room, and where the next page begins. A page may be empty although others follow.
    pub async fn own_messages(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(Vec<Event>, Option<String>), ServiceError> {
        let (mut after, from) = match page_cursor::parse::<DirectoryEntry>(next)? {
            Some((cid, room)) => (Cid::stored(&cid).ok(), Some(room)),
            None => (None, None),
        };
        let (readers, user) = (self.readers(), &caller.user);
        let page = readers.rooms_of_author(user, from).await?;
        let mut messages = Vec::new();
        let mut next = page.next.map(|room| cursor(&room, None));
        for room in &page.rooms {
            if from != Some(*room) {
                after = None;
            }
            if messages.len() >= limit {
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
        readers.check_current()?;
        Ok((messages, next))
    }

    /// The caller's reactions behind `after`, room by room, and behind what the next page begins. A page may be empty although
    /// others follow.
    pub async fn own_reactions(
        &self,
        caller: &Caller,
        after: Option<AtMessage>,
    ) -> Result<(Vec<OwnReactions>, Option<AtMessage>), ServiceError> {
        let mut reactions = Vec::new();
        if !self.0.cluster.supports(Since::CompleteErasures) {
            return Ok((reactions, None));
        }
        let readers = self.readers();
        let page = readers.rooms_of_author(&caller.user, after.map(|after| after.room)).await?;
        let mut next = page.next.map(|room| AtMessage { room, seq: 0 });
        for room in page.rooms {
            let reader = readers.of_room(&room).await?;
            let behind = after.filter(|after| after.room == room).map_or(0, |after| after.seq);
            let found =
                reader.reactions_of(&room, &caller.user, behind, REACTIONS_AT_ONCE - reactions.len()).await?;
            if found.is_empty() || reader.room(&room).await?.is_none_or(|row| row.life == RoomLife::Deleted) {
                continue;
            }
            reactions.extend(
                found.into_iter().map(|(seq, emojis)| OwnReactions { at: AtMessage { room, seq }, emojis }),
            );
            if reactions.len() >= REACTIONS_AT_ONCE {
                next = reactions.last().map(|last| last.at);
                break;
            }
        }
        readers.check_current()?;
        Ok((reactions, next))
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
    /// The rooms in which a user may have written, from `from` on. Errors: also if any shard is down.
    pub(in crate::service) async fn rooms_of_author(
        &self,
        user: &UserId,
        from: Option<RoomId>,
    ) -> Result<AuthorRooms, ServiceError> {
        if !self.supports(Since::CompleteErasures) {
            let rooms = self.of_user(user).await?.user_room_ids(user, from, ROOMS_AT_ONCE + 1).await?;
            return Ok(AuthorRooms::first_of(rooms, None));
        }
        let after = from.and_then(|from| u128::from_be_bytes(from.0).checked_sub(1));
        let args = (user.clone(), after.map(|id| RoomId(id.to_be_bytes())));
        let of_shards = self.look_up_available(&ROOMS_OF_AUTHOR, &args, self.shards()).await?;
        self.check_current()?;
        Ok(AuthorRooms::merged(of_shards))
    }
}

impl AuthorRooms {
    /// Takes what each shard has found, with the last room that it has looked at unless it has seen all.
    fn merged(of_shards: Vec<(Vec<RoomId>, Option<RoomId>)>) -> Self {
        let complete_to = of_shards.iter().filter_map(|(_, last)| *last).min();
        let mut rooms: Vec<RoomId> = of_shards.into_iter().flat_map(|(rooms, _)| rooms).collect();
        rooms.retain(|room| complete_to.is_none_or(|last| *room <= last));
        rooms.sort_unstable();
        let next = complete_to.and_then(|last| u128::from_be_bytes(last.0).checked_add(1));
        Self::first_of(rooms, next.map(|id| RoomId(id.to_be_bytes())))
    }

    /// Leaves the rooms that do not fit to the next page.
    fn first_of(mut rooms: Vec<RoomId>, next: Option<RoomId>) -> Self {
        let next = rooms.get(ROOMS_AT_ONCE).copied().or(next);
        rooms.truncate(ROOMS_AT_ONCE);
        Self { rooms, next }
    }
}

/// The position behind a send in a room, or before the first.
fn cursor(room: &RoomId, behind: Option<&Cid>) -> String {
    page_cursor::text(&(behind.map(ToString::to_string).unwrap_or_default(), *room))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn room(id: u128) -> RoomId {
        RoomId(id.to_be_bytes())
    }

    #[test]
    fn a_page_of_rooms_ends_where_the_first_shard_has_stopped() {
        let page = AuthorRooms::merged(vec![
            (vec![room(3), room(9)], None),
            (vec![room(1), room(5)], Some(room(5))),
            (vec![room(7)], Some(room(8))),
        ]);
        assert_eq!((page.rooms, page.next), (vec![room(1), room(3), room(5)], Some(room(6))));
        let page = AuthorRooms::merged(vec![((0..60).map(room).collect(), None)]);
        assert_eq!((page.rooms.len(), page.next), (ROOMS_AT_ONCE, Some(room(50))));
    }
}
