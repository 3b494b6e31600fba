//! Tracks up to which position of every feed the queues of a thread's sessions have everything. Pure.
//!
//! A dispatcher reports a position once everything before it is in the hub's mailbox. From there frames go
//! through rooms that are served in rotation. So the hub sets a mark behind the waiting frames of all busy
//! rooms. When every room has passed its mark, everything up to the positions at that time is in the queues.

use crate::session::feed_position::{FeedPos, Positions};

#[derive(Debug)]
pub(super) struct DeliveredPositions {
    /// In all queues.
    through: Positions,
    /// Received by this hub.
    handed: Positions,
    /// In all queues as soon as the rooms have passed the mark.
    marked: Option<Positions>,
    /// The positions of the last cursor.
    pushed: Positions,
}

impl DeliveredPositions {
    /// For a new hub. Everything up to `reached` was delivered before it started.
    pub(super) fn new(reached: Positions) -> Self {
        Self { through: reached.clone(), handed: reached.clone(), marked: None, pushed: reached }
    }

    /// Positions are for so many shards from now on.
    pub(super) fn count_shards(&mut self, shards: u16) {
        self.handed.grow(shards);
    }

    /// Everything up to this position was received by this hub.
    pub(super) fn handed(&mut self, at: FeedPos) {
        self.handed.advance(at.shard, at.pos);
    }

    /// Whether to set a mark now: the last one was passed, and something was received since.
    pub(super) fn mark(&mut self) -> bool {
        if self.marked.is_some() || self.handed == self.through {
            return false;
        }
        self.marked = Some(self.handed.clone());
        true
    }

    /// All rooms have passed the mark, if there was one.
    pub(super) fn passed(&mut self) {
        if let Some(marked) = self.marked.take() {
            debug_assert!(
                self.handed.covers(&marked),
                "invariant: a cursor covers only what the hub was sent"
            );
            debug_assert!(marked.covers(&self.through), "invariant: a cursor never moves backwards");
            self.through = marked;
        }
    }

    /// Everything up to here is in all queues.
    pub(super) fn through(&self) -> &Positions {
        &self.through
    }

    /// The positions of the next cursor; `None`: unchanged since the last one.
    pub(super) fn next_cursor(&mut self) -> Option<Positions> {
        if self.pushed == self.through {
            return None;
        }
        self.pushed = self.through.clone();
        Some(self.pushed.clone())
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::ShardId;

    use super::*;

    const SHARD: ShardId = ShardId(0);

    fn at(pos: u64) -> FeedPos {
        FeedPos { shard: SHARD, pos }
    }

    #[test]
    fn what_is_handed_over_behind_a_mark_waits_for_the_next() {
        let mut positions = DeliveredPositions::new(Positions::start(1));
        assert!(!positions.mark(), "nothing was handed over");
        positions.handed(at(5));
        assert!(positions.mark());
        positions.handed(at(9));
        assert!(!positions.mark(), "the first was not passed");
        assert_eq!(positions.through().of(SHARD), 0);
        positions.passed();
        assert_eq!(positions.through().of(SHARD), 5);
        assert!(positions.mark());
        positions.passed();
        assert_eq!(positions.through().of(SHARD), 9);
        assert!(!positions.mark());
    }

    #[test]
    fn a_cursor_is_pushed_only_when_it_says_more() {
        let mut positions = DeliveredPositions::new(Positions::start(1));
        assert_eq!(positions.next_cursor(), None);
        positions.handed(at(5));
        assert_eq!(positions.next_cursor(), None, "it is in the mailbox only");
        positions.mark();
        positions.passed();
        assert_eq!(positions.next_cursor().map(|cursor| cursor.of(SHARD)), Some(5));
        assert_eq!(positions.next_cursor(), None);
    }
}
