//! What imports have brought into a room. By these records a later import finds a message, and tells what it has done itself
//! from what people have done here.

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{ImportedRow, table};

use crate::command_scope::CommandScope;

/// What a record is about.
#[derive(Clone, Copy)]
pub(super) enum ImportRecord<'a> {
    /// The room, unless it is a direct one.
    Room,
    /// A message with an id, by its cid.
    Message(&'a Cid),
    Member(&'a UserId),
    Ban(&'a UserId),
}

impl ImportRecord<'_> {
    /// The seq in the record, if there is one.
    pub(super) fn load(
        self,
        scope: &CommandScope<'_, '_>,
        room: &RoomId,
    ) -> Result<Option<u64>, StorageError> {
        let row = scope.rows.load(table::IMPORTED, (room, self.name().as_str()))?;
        Ok(row.map(|row| row.seq))
    }

    pub(super) fn save(
        self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        seq: u64,
    ) -> Result<(), StorageError> {
        scope.rows.save(table::IMPORTED, (room, self.name().as_str()), &ImportedRow { seq })
    }

    pub(super) fn remove(self, scope: &mut CommandScope<'_, '_>, room: &RoomId) {
        scope.rows.remove(table::IMPORTED, (room, self.name().as_str()));
    }

    /// It is on disk.
    fn name(self) -> String {
        match self {
            Self::Room => "room".to_owned(),
            Self::Message(cid) => cid.to_string(),
            Self::Member(user) => format!("member-{user}"),
            Self::Ban(user) => format!("ban-{user}"),
        }
    }
}
