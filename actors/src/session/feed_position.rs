//! Positions in the shards' feeds: up to where a client has got everything. One number for each shard is
//! enough, however many rooms there are: every event of a room and every change of a user's room list has a
//! position (`pos`) in its shard's feed, the same on every replica.

mod cursor;
mod session_cursor;

use madang_model::id::{RoomId, ShardId};
use madang_rules::slots::SlotMap;
use serde::{Deserialize, Serialize};

pub use cursor::Cursors;
pub use session_cursor::{ExactCursor, SessionStart};
pub(crate) use session_cursor::{NextCursor, SessionCursor};

/// A position in the feed of one shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FeedPos {
    /// Which shard.
    pub shard: ShardId,
    /// The position, from 1.
    pub pos: u64,
}

/// A position in the feed of every shard. 0 is the beginning of a feed and also means "not known": a client
/// that resumes from there misses nothing.
///
/// The feed of a shard that is split off goes on from its parent's. So the position of the parent also stands for a shard
/// that is not among these, and must not go beyond the split before they have [grown](Self::grow).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SentPositions", into = "SentPositions")]
pub struct Positions {
    /// The map with which the cluster began.
    first: SlotMap,
    by_shard: Vec<u64>,
}

/// [`Positions`] between nodes: the number of shards with which the cluster began, and the position in each shard.
#[derive(Serialize, Deserialize)]
struct SentPositions(u16, Vec<u64>);

impl From<Positions> for SentPositions {
    fn from(positions: Positions) -> Self {
        Self(positions.first.shards(), positions.by_shard)
    }
}

impl From<SentPositions> for Positions {
    fn from(SentPositions(first_shards, by_shard): SentPositions) -> Self {
        Self { first: SlotMap::new(first_shards), by_shard }
    }
}

impl Positions {
    /// The beginning of the feeds of a cluster that began with this many shards.
    pub fn start(shards: u16) -> Self {
        Self { first: SlotMap::new(shards), by_shard: vec![0; usize::from(shards)] }
    }

    /// The beginning of the feeds of all these shards.
    pub fn start_of(slots: SlotMap) -> Self {
        let mut positions = Self::start(slots.first_shards());
        positions.grow(slots.shards());
        positions
    }

    /// The number of shards.
    pub fn count(&self) -> u16 {
        u16::try_from(self.by_shard.len()).unwrap_or(u16::MAX)
    }

    /// All shards.
    pub fn shards(&self) -> impl Iterator<Item = ShardId> + use<> {
        (0..self.count()).map(ShardId)
    }

    /// The position in a shard's feed.
    pub fn of(&self, shard: ShardId) -> u64 {
        let mut line = std::iter::successors(Some(shard), |shard| self.first.parent(*shard));
        line.find_map(|shard| self.by_shard.get(usize::from(shard.0))).copied().unwrap_or(0)
    }

    /// The position in the feed of the one of its shards that has a room.
    pub(crate) fn of_room(&self, room: &RoomId) -> u64 {
        self.of(self.first.with_shards(self.count()).of_room(room))
    }

    /// Has at least so many shards from now on.
    pub fn grow(&mut self, shards: u16) {
        for shard in self.count()..shards {
            self.by_shard.push(self.of(ShardId(shard)));
        }
    }

    /// Has exactly so many shards from now on, and covers nothing more than before.
    pub fn fit(&mut self, shards: u16) {
        self.grow(shards);
        while self.count() > shards
            && let Some(parent) = self.first.parent(ShardId(self.count() - 1))
            && let Some(of_child) = self.by_shard.pop()
            && let Some(of_parent) = self.by_shard.get_mut(usize::from(parent.0))
        {
            *of_parent = of_child.min(*of_parent);
        }
    }

    /// Advances in the feed of one of its shards, never backwards. Returns whether that changed anything.
    pub fn advance(&mut self, shard: ShardId, pos: u64) -> bool {
        match self.by_shard.get_mut(usize::from(shard.0)) {
            Some(known) if *known < pos => {
                *known = pos;
                true
            }
            _ => false,
        }
    }

    /// Whether this position was reached.
    pub fn has(&self, at: FeedPos) -> bool {
        self.of(at.shard) >= at.pos
    }

    /// Advances to `others` wherever that is ahead.
    pub fn advance_all(&mut self, others: &Self) {
        self.grow(others.count());
        for shard in self.shards() {
            self.advance(shard, others.of(shard));
        }
    }

    /// Whether it is as far as `other` in every feed.
    pub fn covers(&self, other: &Self) -> bool {
        self.count() >= other.count() && self.shards().all(|shard| self.of(shard) >= other.of(shard))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_only_go_forward_and_shards_that_are_not_there_are_nowhere() {
        let mut positions = Positions::start(2);
        assert!(positions.advance(ShardId(1), 5));
        assert!(!positions.advance(ShardId(1), 5));
        assert!(!positions.advance(ShardId(1), 4));
        assert!(!positions.advance(ShardId(2), 4));
        assert_eq!([0, 1, 2].map(|shard| positions.of(ShardId(shard))), [0, 5, 0]);
    }

    #[test]
    fn one_covers_another_that_is_nowhere_ahead() {
        let (mut one, mut two) = (Positions::start(2), Positions::start(2));
        assert!(one.covers(&two));
        one.advance(ShardId(0), 3);
        two.advance(ShardId(1), 2);
        assert!(!one.covers(&two) && !two.covers(&one));
        one.advance_all(&two);
        assert!(one.covers(&two));
        assert!(!one.covers(&Positions::start(3)));
    }

    #[test]
    fn a_new_shard_begins_where_its_parent_was_and_goes_back_into_it_by_the_lower_position() {
        let mut positions = Positions::start(2);
        positions.advance(ShardId(1), 7);
        assert_eq!([0, 1, 2, 3, 7].map(|shard| positions.of(ShardId(shard))), [0, 7, 0, 7, 7]);
        let before = positions.clone();
        positions.grow(4);
        positions.advance(ShardId(1), 20);
        positions.advance(ShardId(3), 9);
        assert_eq!([1, 3, 5, 7].map(|shard| positions.of(ShardId(shard))), [20, 9, 20, 9]);
        assert!(positions.covers(&before) && !before.covers(&positions));
        positions.fit(2);
        assert_eq!(positions.by_shard, [0, 9]);
    }
}
