//! Tracks up to which position of the shard's feed everything was delivered to the hubs. Clients' cursors go
//! no further. Pure.
//!
//! The feed is received in order, so this is the position of the newest item, with two exceptions: while a
//! room is being healed its events come later, and after a skip it is unknown what was missed until all rooms
//! were looked up. In both cases the position stays where it was.

use madang_rules::event::ShardEvent;

/// How far the feed of one shard was delivered.
#[derive(Debug, Default)]
pub(super) struct FeedProgress {
    /// The newest position received.
    heard: u64,
    /// Positions above this one do not count yet: older events are still to come.
    limit: Option<u64>,
    look: Option<ReachLook>,
    looks: u64,
}

/// A look-up of all rooms in progress.
#[derive(Debug)]
struct ReachLook {
    id: LookId,
    /// The feed's position before the rooms were counted, once it was read. A hub that begins to listen to a
    /// room later needs no event before it.
    through: Option<u64>,
    /// Chunks of rooms that were not looked up yet.
    missing: usize,
}

/// Identifies one look-up of all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LookId(u64);

/// The next step of a look-up of all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Looked {
    /// Count the rooms, call [`FeedProgress::counted`], and look them up.
    Begun,
    /// This was the last chunk.
    All,
    /// Other chunks are missing, or a later look-up has replaced this one.
    Part,
}

impl FeedProgress {
    /// The feed brought an item at this position.
    pub(super) fn heard(&mut self, pos: u64) {
        self.heard = self.heard.max(pos.min(self.limit.unwrap_or(pos)));
    }

    /// The next items are those of this batch.
    pub(super) fn begin_batch(&mut self, events: &[ShardEvent]) {
        self.limit = match events.last() {
            Some(ShardEvent::Incomplete { pos }) => Some(*pos),
            _ => None,
        };
    }

    /// The newest position received.
    pub(super) fn heard_pos(&self) -> u64 {
        self.heard
    }

    /// The feed skipped, or the actor is new: starts a look-up of all rooms, which first reads the feed's
    /// position. It replaces a look-up in progress.
    pub(super) fn skipped(&mut self) -> LookId {
        self.looks += 1;
        let id = LookId(self.looks);
        self.look = Some(ReachLook { id, through: None, missing: 0 });
        id
    }

    /// The rooms are looked up in this many chunks.
    pub(super) fn counted(&mut self, id: LookId, parts: usize) {
        if let Some(look) = self.look.as_mut().filter(|look| look.id == id) {
            look.missing = parts;
        }
    }

    /// One read of a look-up is done and handled; the feed's position was `pos`.
    pub(super) fn looked(&mut self, id: LookId, pos: u64) -> Looked {
        let Some(look) = self.look.as_mut().filter(|look| look.id == id) else { return Looked::Part };
        let Some(through) = look.through else {
            look.through = Some(pos);
            return Looked::Begun;
        };
        look.missing = look.missing.saturating_sub(1);
        if look.missing > 0 {
            return Looked::Part;
        }
        self.look = None;
        self.heard = self.heard.max(through);
        Looked::All
    }

    /// Up to which position everything was delivered, if that is known now. `healing` is the number of rooms
    /// that are being healed.
    pub(super) fn through(&self, healing: usize) -> Option<u64> {
        (self.look.is_none() && healing == 0).then_some(self.heard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_follows_the_feed() {
        let mut reach = FeedProgress::default();
        assert_eq!(reach.through(0), Some(0));
        for pos in [1, 2, 7] {
            reach.heard(pos);
        }
        assert_eq!(reach.through(0), Some(7));
    }

    #[test]
    fn an_incomplete_batch_counts_only_as_far_as_it_says() {
        let mut reach = FeedProgress::default();
        reach.begin_batch(&[ShardEvent::Incomplete { pos: 3 }]);
        reach.heard(7);
        assert_eq!(reach.through(0), Some(3));
        reach.begin_batch(&[ShardEvent::LeftOut { pos: 7 }]);
        reach.heard(7);
        assert_eq!(reach.through(0), Some(7));
    }

    #[test]
    fn it_stays_while_a_room_is_healed() {
        let mut reach = FeedProgress::default();
        reach.heard(7);
        assert_eq!(reach.through(1), None);
        reach.heard(8);
        assert_eq!(reach.through(2), None);
        assert_eq!(reach.through(0), Some(8));
    }

    #[test]
    fn after_a_skip_it_stays_until_all_rooms_were_looked_up() {
        let mut reach = FeedProgress::default();
        reach.heard(7);
        let look = reach.skipped();
        reach.heard(20);
        assert_eq!(reach.through(0), None);
        assert_eq!(reach.looked(look, 30), Looked::Begun);
        reach.counted(look, 2);
        assert_eq!(reach.looked(look, 31), Looked::Part);
        assert_eq!(reach.through(0), None);
        assert_eq!(reach.looked(look, 33), Looked::All);
        assert_eq!(reach.through(1), None, "what was found is being healed");
        assert_eq!(reach.through(0), Some(30), "who began to listen later is owed nothing through there");
    }

    #[test]
    fn a_skip_during_a_look_begins_another() {
        let mut reach = FeedProgress::default();
        let first = reach.skipped();
        assert_eq!(reach.looked(first, 8), Looked::Begun);
        reach.counted(first, 1);
        let second = reach.skipped();
        assert_eq!(reach.looked(first, 9), Looked::Part);
        reach.counted(first, 7);
        assert_eq!(reach.through(0), None);
        assert_eq!(reach.looked(second, 12), Looked::Begun);
        reach.counted(second, 1);
        assert_eq!(reach.looked(second, 13), Looked::All);
        assert_eq!(reach.through(0), Some(12));
    }

    #[test]
    fn a_look_that_shows_less_than_was_heard_takes_nothing_back() {
        let mut reach = FeedProgress::default();
        let look = reach.skipped();
        reach.heard(40);
        reach.looked(look, 30);
        reach.counted(look, 1);
        reach.looked(look, 30);
        assert_eq!(reach.through(0), Some(40));
    }
}
