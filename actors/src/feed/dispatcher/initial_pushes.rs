//! Reads what a session gets first of a room that its user has entered: the room, and all that was said there since.

use madang_cluster::{ClusterError, LogPage};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, UserRoomRow};

use super::user_events::UserEventParts;
use crate::session::feed_position::FeedPos;
use crate::session::hub::{Begun, InitialPushes};
use crate::session::shed::ShedClass;
use crate::session::views::Unreadable;

/// Events that are pushed at most. For more, the session gets a head.
const EVENTS_MAX: usize = 200;
/// Bytes of these events at most.
const BYTES_MAX: usize = 64 * 1024;

impl UserEventParts {
    /// `None`: the user has left again. The hubs must listen to the room already: what is not read here comes from them.
    pub(super) async fn read_initial_pushes(
        &self,
        user: &UserId,
        room: RoomId,
        entry: &UserRoomRow,
    ) -> Result<Option<InitialPushes>, Unreadable> {
        // What is read here may be ahead of the feed.
        let _ahead = self.dispatchers.cache_validity().note_command(user, Some(room));
        if self.hubs.begun(vec![room]).await == Begun::Unknown {
            return Err(Unreadable("nobody knows yet where its log ends".to_owned()));
        }
        let view = self.viewer.room_view(user, &room).await?;
        let Some(view) =
            view.filter(|view| view.my.as_ref().is_some_and(|my| my.state == MemberState::Joined))
        else {
            return Ok(None);
        };
        let unreadable = |error: ClusterError| Unreadable(error.to_string());
        let shard = self.cluster.slots().of_room(&room);
        let log = self.cluster.reader_now(shard).map_err(unreadable)?;
        let end = log.tails(vec![room]).await.map_err(unreadable)?.rooms.pop();
        let end = end.filter(|end| end.seq >= entry.heard_after());
        let end = end.ok_or_else(|| Unreadable("this node does not have the entering yet".to_owned()))?;

        let count = usize::try_from(end.seq - entry.heard_after()).unwrap_or(usize::MAX);
        let mut events = Vec::new();
        if (1..=EVENTS_MAX).contains(&count) && !self.hubs.levels().sheds(&room, ShedClass::Heads) {
            let page = log.page(&room, LogPage::After(entry.heard_after()), count, BYTES_MAX).await;
            events = page.map_err(unreadable)?.events;
            // Retention may have removed the first ones, so that later ones took their place.
            events.retain(|event| event.seq <= end.seq);
        }
        if events.iter().any(|event| event.row.removed_user() == Some(user)) {
            return Ok(None);
        }
        let through = FeedPos { shard, pos: end.pos };
        let mut frames = vec![(FeedPos { shard: self.shard, pos: entry.pos }, self.encoder.room_added(view))];
        if events.len() == count {
            frames.extend(
                events.iter().map(|event| (FeedPos { shard, pos: event.row.pos }, self.encoder.event(event))),
            );
        } else {
            frames.push((through, self.encoder.head(&room, end.seq)));
        }
        Ok(Some(InitialPushes { frames, through }))
    }
}
