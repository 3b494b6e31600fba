//! Hands the index's position in a shard on to those that are split off it, so that nothing is indexed again. Pure.
//!
//! The `copy` of a position is the number of shards when it was stored; 0 before the first split. The position holds for all
//! rooms that the shard had by that map. It is not behind a later split, since the map knows a split before the feed passes it.

use std::collections::BTreeMap;

use madang_model::id::ShardId;
use madang_rules::slots::SlotMap;
use madang_search::IndexPosition;

use crate::splits::holding;

/// The position at this place of a shard's feed.
pub(super) fn position(slots: SlotMap, place: u64) -> IndexPosition {
    IndexPosition { copy: if slots.has_grown() { slots.shards().into() } else { 0 }, place, catch_up: None }
}

/// The map by which the index is fed: that of the node, unless the index knew a newer one before a crash. Also the positions
/// to be stored first, in order: each shard comes before the one that it was split from.
pub(super) fn inherit(
    known: SlotMap,
    stored: &BTreeMap<u16, IndexPosition>,
) -> (SlotMap, Vec<(u16, IndexPosition)>) {
    let map_of = |at: &IndexPosition| known.with_shards(u16::try_from(at.copy).unwrap_or(u16::MAX));
    let slots = stored.values().map(map_of).chain([known]).max_by_key(SlotMap::shards).unwrap_or(known);
    let mut inherited = Vec::new();
    for (shard, at) in stored.iter().rev() {
        let (parent, then) = (ShardId(*shard), map_of(at));
        if then.range(parent) != slots.range(parent) {
            let new = slots.all().filter(|new| holding(then, *new) == parent && !stored.contains_key(&new.0));
            inherited.extend(new.chain([parent]).map(|shard| {
                (shard.0, IndexPosition { catch_up: at.catch_up, ..position(slots, at.place) })
            }));
        }
    }
    (slots, inherited)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Positions are shard, copy and place. The cluster began with two shards.
    fn check(shards: u16, stored: &[(u16, u64, u64)], expected: &[(u16, u64, u64)]) {
        let catch_up = Some(madang_search::IndexCatchUp { goal: 30, room: [1; 16], seq: 2, events: 3 });
        let at = |&(shard, copy, place): &(u16, u64, u64)| (shard, IndexPosition { copy, place, catch_up });
        let (_, found) = inherit(SlotMap::new(2).with_shards(shards), &stored.iter().map(at).collect());
        assert_eq!(found, expected.iter().map(at).collect::<Vec<_>>());
    }

    #[test]
    fn a_new_shard_goes_on_from_where_the_index_was_in_its_parent_before_the_split() {
        check(2, &[(0, 0, 10), (1, 0, 20)], &[]);
        check(3, &[(0, 0, 10), (1, 0, 20)], &[(2, 3, 10), (0, 3, 10)]);
        check(7, &[(0, 0, 10)], &[(2, 7, 10), (4, 7, 10), (6, 7, 10), (0, 7, 10)]);
        // The index has forgotten shard 2, or never had it.
        check(3, &[(0, 3, 15)], &[]);
        check(7, &[(0, 3, 15)], &[(4, 7, 15), (0, 7, 15)]);
        // A crash came between the two.
        check(3, &[(0, 0, 10), (2, 3, 10)], &[(0, 3, 10)]);
    }

    #[test]
    fn the_map_of_the_index_never_goes_back() {
        let stored = [(0, IndexPosition { copy: 5, place: 10, catch_up: None })].into();
        assert_eq!(inherit(SlotMap::new(2), &stored), (SlotMap::new(2).with_shards(5), Vec::new()));
    }
}
