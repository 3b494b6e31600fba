//! Typing notices between nodes, as MessagePack. The number of a variant (its serde name) and the order of
//! fields never change.

use madang_model::id::{RoomId, SessionId, UserId};
use serde::{Deserialize, Serialize};

use super::Typing;

/// From the leader of the room's shard: a user types, or has stopped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TypingNotice {
    pub(super) room: RoomId,
    pub(super) user: UserId,
    /// The device that types, which does not get the notice.
    pub(super) session: SessionId,
    pub(super) typing: Typing,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::wire::{check, read};
    use crate::tests::fake_cluster::user;

    #[test]
    fn notes_between_nodes_never_change() {
        let note = |typing| TypingNotice {
            room: RoomId([1; 16]),
            user: user("jun"),
            session: SessionId([2; 16]),
            typing,
        };
        let (notes, head) = (vec![note(Typing::On), note(Typing::Off)], |number: u8| {
            format!("94c410{}a36a756ec410{}a13{number}", "01".repeat(16), "02".repeat(16))
        });
        check(&notes, &format!("92{}{}", head(1), head(2)));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<Vec<TypingNotice>>(&bytes);
        }
    }
}
