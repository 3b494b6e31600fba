//! Decides which cursor a session gets, and when. Pure.
//!
//! Invariant: a cursor covers only what the session was given, and is nowhere behind the one before it. A hub's positions
//! hold for all its sessions, but the response to `connect` may be ahead of them: until they have caught up, a session gets
//! the greater of both.

use madang_model::id::{RoomId, ShardId};

use super::{FeedPos, Positions};

/// Where the response to `connect` leaves a session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionStart {
    /// The client reads what is before these positions by itself.
    Anew(Positions),
    /// It was given everything up to these positions. Pushes at or before them are repeats.
    Resumed(Positions),
    /// It is unknown whether all its rooms are pushed, so it keeps the cursor of the response.
    Incomplete,
}

/// The cursor that a session is owed.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NextCursor {
    /// None: it was given nothing new.
    None,
    /// It gets the cursor that all the hub's sessions share.
    Shared,
    /// One of its own.
    Own(Positions),
}

/// A cursor that covers all that a session was given, so that nothing is repeated after it.
#[derive(Debug, PartialEq, Eq)]
pub enum ExactCursor {
    /// These positions.
    At(Positions),
    /// There is one as soon as the hub knows that the feeds of these shards were delivered further.
    Behind(Vec<ShardId>),
    /// This session gets none.
    Unknown,
}

/// The first and the last push since the last cursor that covered everything.
#[derive(Debug, Clone, Copy)]
struct UncoveredPushes {
    first: FeedPos,
    last: FeedPos,
}

/// What a session's cursors have covered so far.
#[derive(Debug, Default)]
pub(crate) struct SessionCursor {
    /// Kept until the hub's positions cover it.
    start: Option<Box<SessionStart>>,
    uncovered: Option<UncoveredPushes>,
    /// The start, and the newest push of each feed. Only if it is [tracked](Self::track).
    given: Option<Box<Positions>>,
}

impl SessionCursor {
    /// `connect` has got its response.
    pub(crate) fn begin(&mut self, start: SessionStart) {
        self.start = Some(Box::new(start));
    }

    /// Keeps what [`exact`](Self::exact) needs. To be called between the beginning and the first push.
    pub(crate) fn track(&mut self) {
        if let Some(SessionStart::Resumed(start)) = self.start.as_deref() {
            self.given = Some(Box::new(start.clone()));
        }
    }

    /// Whether there are exact cursors. A split ends them: a push may have come by the feed of either half.
    pub(crate) fn is_tracked(&self, delivered: &Positions) -> bool {
        self.given.as_ref().is_some_and(|given| given.count() >= delivered.count())
    }

    /// Like [`next`](Self::next), but only a cursor that covers every push.
    pub(crate) fn exact(&mut self, delivered: &Positions) -> ExactCursor {
        let Some(given) = self.given.as_deref() else { return ExactCursor::Unknown };
        if !self.is_tracked(delivered) {
            return ExactCursor::Unknown;
        }
        let mut cursor = delivered.clone();
        if let Some(SessionStart::Resumed(start)) = self.start.as_deref() {
            cursor.advance_all(start);
        }
        let behind: Vec<ShardId> =
            given.shards().filter(|shard| cursor.of(*shard) < given.of(*shard)).collect();
        if !behind.is_empty() {
            return ExactCursor::Behind(behind);
        }
        // So an older cursor, which the hub may be giving to its sessions, does not follow this one.
        self.uncovered = None;
        ExactCursor::At(cursor)
    }

    /// Whether the session got this when it resumed.
    pub(crate) fn is_repeat(&self, at: FeedPos) -> bool {
        matches!(self.start.as_deref(), Some(SessionStart::Resumed(through)) if through.has(at))
    }

    /// Whether the client had an event of a room before it resumed. The event may come by the feed of a shard that
    /// has given the room to a new one since.
    pub(crate) fn is_repeat_in(&self, room: &RoomId, pos: u64) -> bool {
        matches!(self.start.as_deref(), Some(SessionStart::Resumed(through)) if through.of_room(room) >= pos)
    }

    /// The session was given pushes from `first` to `last`.
    pub(crate) fn pushed(&mut self, first: FeedPos, last: FeedPos) {
        self.uncovered.get_or_insert(UncoveredPushes { first, last }).last = last;
        self.given.take_if(|given| last.shard.0 >= given.count());
        if let Some(given) = &mut self.given {
            given.advance(last.shard, last.pos);
        }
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
        let covered = self.uncovered.filter(|pushes| delivered.has(pushes.first));
        let next = match (covered, ahead) {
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
            self.uncovered.take_if(|pushes| delivered.has(pushes.last));
            if let Some(pushes) = &mut self.uncovered {
                pushes.first = pushes.last;
            }
        }
        next
    }
}

#[cfg(test)]
mod tests {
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
    fn an_exact_cursor_waits_for_every_push_and_ends_with_a_split() {
        let mut cursor = SessionCursor::default();
        cursor.begin(SessionStart::Resumed(positions([41, 5])));
        assert_eq!(cursor.exact(&positions([41, 5])), ExactCursor::Unknown, "it is not tracked");
        cursor.track();
        for push in [at(1, 6), at(0, 50), at(1, 7)] {
            cursor.pushed(push, push);
        }
        assert_eq!(cursor.exact(&positions([1, 7])), ExactCursor::Behind(vec![ShardId(0)]));
        assert_eq!(cursor.exact(&positions([50, 9])), ExactCursor::At(positions([50, 9])));
        assert_eq!(cursor.next(&positions([1, 7])), NextCursor::None, "it would go back");
        let mut grown = positions([50, 9]);
        grown.grow(3);
        assert_eq!(cursor.exact(&grown), ExactCursor::Unknown);
        cursor.pushed(at(2, 51), at(2, 51));
        assert_eq!(cursor.exact(&positions([60, 9])), ExactCursor::Unknown);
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
