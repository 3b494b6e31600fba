//! A user's saved messages: a bounded list of references. A full list refuses; it never drops an entry by itself.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{SavedEntry, Switch, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// The most saved messages of a user. They are one row.
pub const SAVED_MAX: usize = 500;

/// Saves a message or takes it out. A repeat changes nothing.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    (room, seq): (RoomId, u64),
    to: Switch,
) -> Result<(), CommandStop> {
    let mut row = scope.rows.load(table::SAVED, user)?.unwrap_or_default();
    match (row.entries.iter().position(|entry| (entry.room, entry.seq) == (room, seq)), to) {
        (Some(_), Switch::On) | (None, Switch::Off) => return Ok(()),
        (Some(index), Switch::Off) => _ = row.entries.remove(index),
        (None, Switch::On) if row.entries.len() >= SAVED_MAX => {
            return Err(Refusal::TooMany { what: "saved messages".to_owned(), max: SAVED_MAX as u64 }.into());
        }
        (None, Switch::On) => {
            row.number += 1;
            row.entries.push(SavedEntry { number: row.number, room, seq, at_ms: scope.at_ms });
        }
    }
    scope.rows.save(table::SAVED, user, &row)?;
    scope.tell(ShardEvent::Saved { user: user.clone(), room, seq, to });
    Ok(())
}

/// Removes the list of a deleted account. Without one nothing is written, as in the releases that know none.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::SAVED, user)? {
        scope.rows.remove(table::SAVED, user);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AccountOp, Outcome};
    use crate::test_shard::{TestShard, user};

    const ROOM: RoomId = RoomId([1; 16]);

    fn set(shard: &mut TestShard, seq: u64, to: Switch) -> Outcome {
        shard.tell("minji", AccountOp::SetSaved { room: ROOM, seq, to })
    }

    fn seqs(shard: &TestShard) -> Option<Vec<u64>> {
        let row = shard.load(table::SAVED, &user("minji"))?;
        Some(row.entries.iter().map(|entry| entry.seq).collect())
    }

    #[test]
    fn a_repeat_keeps_the_order_and_tells_nobody() {
        let mut shard = TestShard::with_users(&["minji"]);
        shard.events.clear();
        for (seq, to) in [(7, Switch::On), (3, Switch::On), (7, Switch::On), (9, Switch::Off)] {
            set(&mut shard, seq, to).unwrap();
        }
        assert_eq!((seqs(&shard), shard.events.len()), (Some(vec![7, 3]), 2));
        set(&mut shard, 7, Switch::Off).unwrap();
        let told = ShardEvent::Saved { user: user("minji"), room: ROOM, seq: 7, to: Switch::Off };
        assert_eq!((seqs(&shard), shard.events.last()), (Some(vec![3]), Some(&told)));
    }

    #[test]
    fn a_full_list_refuses_and_keeps_all_that_it_has() {
        let mut shard = TestShard::with_users(&["minji"]);
        for seq in 1..=500 {
            set(&mut shard, seq, Switch::On).unwrap();
        }
        assert!(matches!(set(&mut shard, 501, Switch::On), Err(Refusal::TooMany { max: 500, .. })));
        set(&mut shard, 500, Switch::On).unwrap();
        assert_eq!(seqs(&shard), Some((1..=500).collect()));
        set(&mut shard, 1, Switch::Off).unwrap();
        set(&mut shard, 501, Switch::On).unwrap();
    }

    #[test]
    fn saved_messages_go_with_the_account() {
        let mut shard = TestShard::with_users(&["minji"]);
        set(&mut shard, 1, Switch::On).unwrap();
        shard.tell("minji", AccountOp::Delete { checked: None, by: None }).unwrap();
        assert_eq!(set(&mut shard, 2, Switch::On), Err(Refusal::NoUser));
        assert_eq!(seqs(&shard), None);
    }

    #[test]
    fn the_command_and_the_event_keep_their_bytes() {
        let fields = [[0xc4, 16].as_slice(), &[1; 16], &[3, 0xa1, b'1']].concat();
        let op = AccountOp::SetSaved { room: ROOM, seq: 3, to: Switch::On };
        assert_eq!(rmp_serde::to_vec(&op).unwrap(), [b"\x81\xa3127\x93".as_slice(), &fields].concat());
        let event = ShardEvent::Saved { user: user("jun"), room: ROOM, seq: 3, to: Switch::On };
        assert_eq!(
            rmp_serde::to_vec(&event).unwrap(),
            [b"\x81\xa3106\x94\xa3jun".as_slice(), &fields].concat()
        );
    }
}
