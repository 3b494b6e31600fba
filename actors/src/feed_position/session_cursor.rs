//! Decides which cursor a session gets, and when. Pure.
//!
//! Invariant: a cursor covers only what the session was given, and is nowhere behind the one before it. A hub's positions
//! hold for all its sessions, but the answer to `connect` may be ahead of them: until they have caught up, a session gets
//! the greater of both.

use madang_model::id::RoomId;

use super::{FeedPos, Positions};

/// What `connect` has answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionStart {
    /// The client reads what is before these positions by itself.
    Anew(Positions),
    /// It was given everything up to these positions. Pushes at or before them are repeats.
    Resumed(Positions),
    /// It is unknown whether all its rooms are pushed, so it keeps the cursor of the answer.
    Incomplete,
}

/// The cursor that a session is owed.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NextCursor {
    /// None: it was given nothing new.
    None,
    /// That of all the hub's sessions.
    Shared,
    /// One of its own.
    Own(Positions),
}

/// What a session's cursors have covered so far.
#[derive(Debug, Default)]
pub(crate) struct SessionCursor {
    /// Kept until the hub's positions cover it.
    start: Option<Box<SessionStart>>,
    /// The first and the last push since the last cursor that covered everything.
    uncovered: Option<(FeedPos, FeedPos)>,
}

impl SessionCursor {
    /// `connect` is answered.
    pub(crate) fn begin(&mut self, start: SessionStart) {
        self.start = Some(Box::new(start));
    }

    /// Whether the session got this when it resumed.
    pub(crate) fn is_repeat(&self, at: FeedPos) -> bool {
        matches!(self.start.as_deref(), Some(SessionStart::Resumed(through)) if through.has(at))
    }

    /// The same for an event of a room. It may come by the feed of a shard that has given the room to a new one since.
    pub(crate) fn is_repeat_in(&self, room: &RoomId, pos: u64) -> bool {
        matches!(self.start.as_deref(), Some(SessionStart::Resumed(through)) if through.of_room(room) >= pos)
    }

    /// The session was given pushes from `first` to `last`.
    pub(crate) fn pushed(&mut self, first: FeedPos, last: FeedPos) {
        self.uncovered = Some((self.uncovered.map_or(first, |(first, _)| first), last));
    }

    /// All sessions of the hub have everything up to `delivered`, which never goes back.
    pub(crate) fn next(&mut self, delivered: &Positions) -> NextCursor {
        let ahead = match self.start.as_deref() {
            Some(SessionStart::Incomplete) => return NextCursor::None,
            Some(SessionStart::Anew(start) | SessionStart::Resumed(start)) => {
                Some(start).filter(|start| !delivered.covers(start))
            }
            None => None,
        };
        let next = match (self.uncovered.filter(|(first, _)| delivered.has(*first)), ahead) {
            (None, _) => NextCursor::None,
            (Some(_), None) => NextCursor::Shared,
            (Some(_), Some(start)) => {
                let mut own = start.clone();
                own.advance_all(delivered);
                NextCursor::Own(own)
            }
        };
        if ahead.is_none() {
            self.start = None;
        }
        if next != NextCursor::None {
            self.uncovered =
                self.uncovered.filter(|(_, last)| !delivered.has(*last)).map(|(_, last)| (last, last));
        }
        next
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::ShardId;
    use proptest::prelude::*;

    use super::*;

    fn positions(numbers: [u64; 2]) -> Positions {
        Positions { by_shard: numbers.into(), ..Positions::start(2) }
    }

    fn at(shard: u16, pos: u64) -> FeedPos {
        FeedPos { shard: ShardId(shard), pos }
    }

    #[test]
    fn a_session_gets_the_greater_of_its_start_and_the_hubs_positions() {
        let mut cursor = SessionCursor::default();
        cursor.begin(SessionStart::Resumed(positions([41, 5])));
        assert!(cursor.is_repeat(at(1, 5)) && !cursor.is_repeat(at(1, 6)));
        cursor.pushed(at(1, 6), at(1, 6));
        assert_eq!(cursor.next(&positions([1, 5])), NextCursor::None);
        assert_eq!(cursor.next(&positions([1, 6])), NextCursor::Own(positions([41, 6])));
        assert_eq!(cursor.next(&positions([2, 6])), NextCursor::None);
        cursor.pushed(at(1, 7), at(1, 7));
        assert_eq!(cursor.next(&positions([41, 7])), NextCursor::Shared);
    }

    #[test]
    fn a_session_that_may_lack_pushes_gets_no_cursor() {
        let mut cursor = SessionCursor::default();
        cursor.begin(SessionStart::Incomplete);
        cursor.pushed(at(0, 1), at(0, 1));
        assert_eq!(cursor.next(&positions([9, 9])), NextCursor::None);
    }

    proptest! {
        #[test]
        fn cursors_never_go_back_and_cover_nothing_that_was_not_delivered(
            start in [0..20_u64, 0..20],
            steps in prop::collection::vec((0..2_u16, 1..4_u64, any::<bool>()), 0..40),
        ) {
            let (mut cursor, mut delivered) = (SessionCursor::default(), positions([0, 0]));
            let mut last = positions(start);
            cursor.begin(SessionStart::Anew(last.clone()));
            for (shard, by, is_pushed) in steps {
                let event = at(shard, delivered.of(ShardId(shard)) + by);
                delivered.advance(event.shard, event.pos);
                if is_pushed {
                    cursor.pushed(event, event);
                }
                let given = match cursor.next(&delivered) {
                    NextCursor::None => continue,
                    NextCursor::Shared => delivered.clone(),
                    NextCursor::Own(own) => own,
                };
                let mut most = positions(start);
                most.advance_all(&delivered);
                prop_assert!(given.covers(&last) && most.covers(&given));
                last = given;
            }
        }
    }
}
