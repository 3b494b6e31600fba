//! Remembers the lengths of long room lists, so that one more room does not read the whole list.
//!
//! Invariant: each change of a list takes a position of its shard's feed. So since a list was counted, it has grown by at
//! most as many rooms as the feed has advanced, whichever node has added them.

use std::collections::HashMap;

use madang_model::id::UserId;
use madang_model::row::MemberState;
use madang_rules::slots::SlotMap;
use parking_lot::Mutex;

/// A shorter list is counted each time.
const ROOMS_MIN: usize = 32;
/// With more lists all are forgotten, and counted again.
const LISTS_MAX: usize = 4_096;

/// A user's joined rooms, or a user's invitations.
type CountedList = (UserId, MemberState);

/// The length of a list, which was read after its shard's feed had reached `pos`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ListCount {
    pub(crate) rooms: usize,
    pub(crate) slots: SlotMap,
    pub(crate) pos: u64,
}

/// The last counts on this node.
#[derive(Default)]
pub(crate) struct ListCounts(Mutex<HashMap<CountedList, ListCount>>);

impl ListCounts {
    /// The most rooms that a list can have at this position of the feed; `None`: unknown.
    pub(crate) fn at_most(&self, list: &CountedList, slots: SlotMap, pos: u64) -> Option<usize> {
        let count = self.0.lock().get(list).copied().filter(|count| count.slots == slots)?;
        count.rooms.checked_add(usize::try_from(pos.checked_sub(count.pos)?).ok()?)
    }

    /// Remembers a count, if the list is long.
    pub(crate) fn keep(&self, list: CountedList, count: ListCount) {
        let mut counts = self.0.lock();
        if count.rooms < ROOMS_MIN {
            counts.remove(&list);
            return;
        }
        if counts.len() >= LISTS_MAX {
            counts.clear();
        }
        counts.insert(list, count);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_has_grown_by_at_most_the_advance_of_its_feed() {
        let (counts, slots) = (ListCounts::default(), SlotMap::new(2));
        let list = |state| (UserId::parse("minji").unwrap(), state);
        let joined = list(MemberState::Joined);
        counts.keep(joined.clone(), ListCount { rooms: 500, slots, pos: 1_000 });
        assert_eq!(counts.at_most(&joined, slots, 1_007), Some(507));
        assert_eq!(counts.at_most(&list(MemberState::Invited), slots, 1_007), None);
        assert_eq!(counts.at_most(&joined, slots, 999), None, "an outdated replica");
        assert_eq!(counts.at_most(&joined, slots.with_shards(3), 1_007), None, "perhaps another feed");
        counts.keep(joined.clone(), ListCount { rooms: 1, slots, pos: 2_000 });
        assert_eq!(counts.at_most(&joined, slots, 2_000), None);
    }
}
