//! The sections of a user's list of rooms. They are replaced as a whole, and only by a device that knows their version.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{SectionEntry, SectionsRow, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// Replaces the sections of `version`. A repeat changes nothing, and is not refused for its version.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    version: u64,
    sections: &[SectionEntry],
) -> Result<(), CommandStop> {
    let known = scope.rows.load(table::SECTIONS, user)?.unwrap_or_default();
    if known.sections == sections {
        return Ok(());
    }
    if known.version != version {
        return Err(Refusal::SectionsChanged.into());
    }
    let row = SectionsRow { version: version + 1, pos: scope.next_pos(), sections: sections.to_vec() };
    scope.rows.save(table::SECTIONS, user, &row)?;
    scope.tell(ShardEvent::Sections { user: user.clone(), row });
    Ok(())
}

/// Removes the sections of a deleted account. Without any nothing is written, as in the releases that know none.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::SECTIONS, user)? {
        scope.rows.remove(table::SECTIONS, user);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AccountOp, Outcome};
    use crate::test_shard::{TestShard, user};

    fn set(shard: &mut TestShard, version: u64, name: &str) -> Outcome {
        let section =
            SectionEntry { id: "a".to_owned(), name: name.to_owned(), rooms: Vec::new(), folded: false };
        shard.tell("minji", AccountOp::SetSections { version, sections: vec![section] })
    }

    #[test]
    fn of_two_changes_of_one_version_the_second_is_refused_unless_it_is_a_repeat() {
        let mut shard = TestShard::with_users(&["minji"]);
        shard.events.clear();
        set(&mut shard, 0, "Work").unwrap();
        set(&mut shard, 0, "Work").unwrap();
        for version in [0, 2, u64::MAX] {
            assert_eq!(set(&mut shard, version, "Play"), Err(Refusal::SectionsChanged));
        }
        let row = shard.load(table::SECTIONS, &user("minji")).unwrap();
        assert_eq!(row.version, 1);
        assert_eq!(shard.events, [ShardEvent::Sections { user: user("minji"), row }]);
    }

    #[test]
    fn sections_are_deleted_with_the_account() {
        let mut shard = TestShard::with_users(&["minji"]);
        set(&mut shard, 0, "Work").unwrap();
        shard.tell("minji", AccountOp::Delete { checked: None, by: None }).unwrap();
        assert_eq!(set(&mut shard, 0, "Play"), Err(Refusal::NoUser));
        assert_eq!(shard.load(table::SECTIONS, &user("minji")), None);
    }

    #[test]
    fn the_command_the_event_and_the_refusal_keep_their_bytes() {
        let op = AccountOp::SetSections { version: 3, sections: Vec::new() };
        assert_eq!(rmp_serde::to_vec(&op).unwrap(), b"\x81\xa3230\x92\x03\x90");
        let event = ShardEvent::Sections { user: user("jun"), row: SectionsRow::default() };
        assert_eq!(rmp_serde::to_vec(&event).unwrap(), b"\x81\xa3230\x92\xa3jun\x93\x00\x00\x90");
        assert_eq!(rmp_serde::to_vec(&Refusal::SectionsChanged).unwrap(), b"\xa3230");
    }
}
