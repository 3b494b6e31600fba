//! Reads from the logs of a shard what came after a position of its feed.

use std::collections::VecDeque;

use madang_cluster::{ClusterError, EventPage, LogPage, ShardReader};
use madang_model::id::RoomId;

/// Rooms, and events of one room, that are read at once.
const READ_AT_ONCE: usize = 200;
/// The first page of a room, of which mostly only a few events are new.
const NEWEST_AT_ONCE: usize = 16;
/// Bytes of events that are read at once.
const READ_BYTES_MAX: usize = 1 << 20;

/// The pages that have events after a position. Order: room by room, the newest page of each first. So a caller may store
/// a newer position only after the last page. The oldest page of a room may begin with events up to the position.
pub(crate) struct MissedPages {
    reader: ShardReader,
    pos: u64,
    candidates: CandidateRooms,
    /// The last room that was listed.
    listed: Option<RoomId>,
    /// Listed rooms that have newer events, and are not read yet.
    rooms: VecDeque<RoomId>,
    /// The next page of the current room.
    older: Option<(RoomId, LogPage)>,
}

/// The rooms that may have newer events.
enum CandidateRooms {
    NotAsked,
    /// Those that the replica knows to have changed, by id.
    Changed(Vec<RoomId>),
    All,
}

impl MissedPages {
    pub(crate) fn after(reader: &ShardReader, pos: u64) -> Self {
        let (reader, candidates) = (reader.clone(), CandidateRooms::NotAsked);
        Self { reader, pos, candidates, listed: None, rooms: VecDeque::new(), older: None }
    }

    /// Goes on behind the page that began with this event.
    pub(crate) fn resume(&mut self, room: RoomId, seq: u64) {
        (self.listed, self.older) = (Some(room), Some((room, LogPage::Before(seq))));
    }

    /// `None`: all rooms are read.
    pub(crate) async fn next_page(&mut self) -> Result<Option<EventPage>, ClusterError> {
        loop {
            let next = self.older.take().or_else(|| Some((self.rooms.pop_front()?, LogPage::Newest)));
            if let Some((room, page)) = next {
                let limit = if self.pos > 0 && matches!(page, LogPage::Newest) {
                    NEWEST_AT_ONCE
                } else {
                    READ_AT_ONCE
                };
                let page = self.reader.events(&room, page, limit, READ_BYTES_MAX).await?;
                self.older = page_before(&page, self.pos).map(|older| (room, older));
                return Ok(Some(page));
            }
            if !self.list_more().await? {
                return Ok(None);
            }
        }
    }

    /// The pages of the next rooms, each apart, so that they can be read at the same time. `None`: all rooms are listed.
    pub(crate) async fn next_rooms(&mut self) -> Result<Option<Vec<Self>>, ClusterError> {
        let has_more = self.list_more().await?;
        let alone = |room| Self {
            candidates: CandidateRooms::Changed(Vec::new()),
            rooms: [room].into(),
            ..Self::after(&self.reader, self.pos)
        };
        Ok(has_more.then(|| self.rooms.drain(..).map(alone).collect()))
    }

    /// Returns false if all rooms are listed.
    async fn list_more(&mut self) -> Result<bool, ClusterError> {
        let rooms = self.next_candidates().await?;
        // Also for no rooms: it fails if the shard was split meanwhile.
        let ends = self.reader.log_ends(rooms).await?.rooms;
        let Some(last) = ends.last() else { return Ok(false) };
        self.listed = Some(last.room);
        self.rooms = ends.iter().filter(|end| end.pos > self.pos).map(|end| end.room).collect();
        Ok(true)
    }

    /// Leaves out the older pages of the current room.
    pub(crate) fn skip_room(&mut self) {
        self.older = None;
    }

    async fn next_candidates(&mut self) -> Result<Vec<RoomId>, ClusterError> {
        if matches!(self.candidates, CandidateRooms::NotAsked) {
            let changed = self.reader.rooms_changed_since(self.pos).await;
            // Rooms that have just changed are worth caching, but not a whole shard.
            if changed.is_none() || self.pos == 0 {
                self.reader = self.reader.uncached();
            }
            self.candidates = changed.map_or(CandidateRooms::All, CandidateRooms::Changed);
        }
        let CandidateRooms::Changed(rooms) = &self.candidates else {
            return self.reader.rooms_after(self.listed, READ_AT_ONCE).await;
        };
        let listed = rooms.partition_point(|room| Some(*room) <= self.listed);
        Ok(rooms.iter().skip(listed).take(READ_AT_ONCE).copied().collect())
    }
}

/// The page before this one, if it may have events after `pos`.
fn page_before(page: &EventPage, pos: u64) -> Option<LogPage> {
    let first = page.events.first()?;
    (page.more && first.row.pos > pos).then_some(LogPage::Before(first.seq))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::{event, user};

    #[test]
    fn a_log_is_read_backwards_down_to_the_position_or_to_its_beginning() {
        let events = Vec::from([5, 6].map(|seq| event(RoomId([1; 16]), seq, &user("jun"), "hi")));
        let page = EventPage { events, more: true };
        assert_eq!(page_before(&page, 4), Some(LogPage::Before(5)));
        assert_eq!(page_before(&page, 5), None);
        assert_eq!(page_before(&EventPage { more: false, ..page }, 0), None);
    }
}
