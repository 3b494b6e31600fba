//! Batches read and delivery receipts: of several receipts of one member only the newest is sent. Receipts
//! are dropped first when there are too many, because the member's next receipt replaces them.

use std::collections::HashMap;
use std::time::Duration;

use madang_model::id::{RoomId, UserId};

/// How long receipts are batched.
pub(super) const GATHER_FOR: Duration = Duration::from_millis(200);
/// Members in a batch at most. Receipts of further members are dropped.
const WAITING_MAX: usize = 16_384;

/// How far a member has received and read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ReceiptMark {
    pub(super) read_seq: u64,
    pub(super) received_seq: u64,
}

/// Whether the caller must start a timer for the batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Gathered {
    /// Yes: the batch is due after [`GATHER_FOR`].
    First,
    /// No: a timer is already running.
    More,
}

/// The newest unsent receipt of each member.
#[derive(Debug, Default)]
pub(super) struct PendingReceipts(HashMap<(RoomId, UserId), ReceiptMark>);

impl PendingReceipts {
    /// Adds a member's receipt.
    pub(super) fn add(&mut self, room: RoomId, user: &UserId, mark: ReceiptMark) -> Gathered {
        let gathered = if self.0.is_empty() { Gathered::First } else { Gathered::More };
        if self.0.len() < WAITING_MAX || self.0.contains_key(&(room, user.clone())) {
            self.0.insert((room, user.clone()), mark);
        }
        gathered
    }

    /// Takes the batch.
    pub(super) fn take(&mut self) -> impl Iterator<Item = ((RoomId, UserId), ReceiptMark)> + use<> {
        std::mem::take(&mut self.0).into_iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(read_seq: u64) -> ReceiptMark {
        ReceiptMark { read_seq, received_seq: read_seq }
    }

    #[test]
    fn only_the_newest_receipt_of_a_member_is_sent() {
        let (mut receipts, room) = (PendingReceipts::default(), RoomId([1; 16]));
        let minji = UserId::parse("minji").unwrap();
        assert_eq!(receipts.add(room, &minji, mark(1)), Gathered::First);
        assert_eq!(receipts.add(room, &minji, mark(2)), Gathered::More);
        assert_eq!(receipts.take().collect::<Vec<_>>(), [((room, minji.clone()), mark(2))]);
        assert_eq!(receipts.add(room, &minji, mark(3)), Gathered::First);
    }

    #[test]
    fn more_members_than_there_may_be_are_not_notified() {
        let (mut receipts, room) = (PendingReceipts::default(), RoomId([1; 16]));
        for number in 0..WAITING_MAX + 10 {
            receipts.add(room, &UserId::parse(&format!("u{number}")).unwrap(), mark(1));
        }
        receipts.add(room, &UserId::parse("u0").unwrap(), mark(9));
        let batch: HashMap<_, _> = receipts.take().collect();
        assert_eq!(batch.len(), WAITING_MAX);
        assert_eq!(batch[&(room, UserId::parse("u0").unwrap())], mark(9));
    }
}
