//! What imports have brought into a room. By these records a later import finds a message, and tells what it has done itself
//! from what people have done here.

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{ImportedRow, table};
use serde::Serialize;
use sha2::{Digest, Sha256};

use crate::command_scope::CommandScope;
use crate::room::send::hash_of;

/// What a record is about.
#[derive(Clone, Copy)]
pub(super) enum ImportRecord<'a> {
    Room,
    /// A message with an id, by its cid.
    Message(&'a Cid),
    Member(&'a UserId),
    Ban(&'a UserId),
    /// The pin of the message at this seq.
    Pin(u64),
    /// The seq of the newest message that an import has brought.
    NewestMessage,
}

impl ImportRecord<'_> {
    /// The value of the record, if there is one.
    pub(super) fn load(
        self,
        scope: &CommandScope<'_, '_>,
        room: &RoomId,
    ) -> Result<Option<u64>, StorageError> {
        let row = scope.rows.load(table::IMPORTED, (room, self.name().as_str()))?;
        Ok(row.map(|row| row.value))
    }

    pub(super) fn save(
        self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        value: u64,
    ) -> Result<(), StorageError> {
        scope.rows.save(table::IMPORTED, (room, self.name().as_str()), &ImportedRow { value })
    }

    /// Remembers what the import says. Returns whether it has said something else before, or nothing: a line that has not
    /// changed must not undo what people have changed here.
    pub(super) fn note(
        self,
        scope: &mut CommandScope<'_, '_>,
        room: &RoomId,
        said: &impl Serialize,
    ) -> Result<bool, StorageError> {
        let bytes = rmp_serde::to_vec(said).unwrap_or_default();
        // It is never 0.
        let digest = hash_of(Sha256::new().chain_update(bytes)) | 1;
        if self.load(scope, room)? == Some(digest) {
            return Ok(false);
        }
        self.save(scope, room, digest)?;
        Ok(true)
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
            Self::Pin(seq) => format!("pin-{seq}"),
            Self::NewestMessage => "newest".to_owned(),
        }
    }
}
