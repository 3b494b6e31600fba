//! Tells the folder of a node from an older copy of it, such as a restored disk image. A copy has the right id and
//! incarnation, but has forgotten votes and entries that the node acknowledged later.
//!
//! A node renews its stamp at each start and every few minutes: first in its folder, then in META. So META's stamp is
//! never newer than that of the right folder, also after a crash between the two.

use serde::{Deserialize, Serialize};

/// The stamp of a node's folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderStamp {
    /// Grows by one with each renewal.
    pub count: u64,
    /// Random: a copy that goes on from an older stamp reaches the same count, but not the same mark.
    pub mark: u64,
}

impl FolderStamp {
    /// The stamp after this one.
    pub fn next(self, mark: u64) -> Self {
        Self { count: self.count.saturating_add(1), mark }
    }
}

/// Whether a folder with the stamp `has` is an old copy, if its cluster has seen the stamp `seen`.
pub fn is_old_copy(has: Option<FolderStamp>, seen: Option<FolderStamp>) -> bool {
    match (has, seen) {
        (_, None) => false,
        // Stamps came with format 4: a folder without one is from before that.
        (None, Some(_)) => true,
        (Some(has), Some(seen)) => {
            has.count < seen.count || (has.count == seen.count && has.mark != seen.mark)
        }
    }
}

/// What to do about a node with an old copy of its folder.
pub fn old_copy(node: u64) -> String {
    format!(
        "node {node} was started with an old copy of its data folder, such as a restored disk image, which has \
         forgotten what the node promised since: remove the folder and start the node again; it joins as a new node \
         and gets everything from the others"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stamp(count: u64, mark: u64) -> Option<FolderStamp> {
        Some(FolderStamp { count, mark })
    }

    #[test]
    fn a_copy_is_known_by_its_count_or_by_another_mark() {
        for (has, seen, is_old) in [
            (None, None, false),
            (stamp(1, 7), None, false),
            (stamp(5, 7), stamp(5, 7), false),
            // It was renewed in the folder, and the node was killed before META heard of it.
            (stamp(7, 8), stamp(5, 7), false),
            (stamp(4, 7), stamp(5, 7), true),
            // The copy has renewed its stamp, as the folder had done before.
            (stamp(5, 9), stamp(5, 7), true),
            (None, stamp(1, 7), true),
        ] {
            assert_eq!(is_old_copy(has, seen), is_old, "{has:?} where {seen:?} was seen");
        }
    }
}
