//! Access of the state machines to the state: rows by table and key, with the writes of the current batch on
//! top.

mod message;

use std::collections::BTreeMap;

use madang_model::StorageError;
use madang_model::id::{Cid, FileId, IdentityId, LinkId, ReportId, RoomId, SessionId, UserId};
use madang_model::row::{NotificationSubject, ReportState, Row};

pub use message::{
    annotations_key, mention_at_key, mention_key, my_reactions_key, reaction_key, reactions_prefix,
    thread_key, thread_prefix, version_key, versions_prefix, vote_key, votes_prefix,
};

use crate::fault_switch::FaultSwitch;

/// The stored rows, read where the batch has not written a row itself.
pub trait Base: Sync {
    /// The stored value, if any. `key` does not include the table.
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError>;
}

/// Table and key of a row within its group.
pub type RowKey = (u8, Vec<u8>);

/// The reads and writes of a batch of commands. A `None` value is a deletion. Ordered, so that the written
/// batch has the same bytes on every replica.
pub struct RowSet<'a> {
    base: &'a dyn Base,
    writes: BTreeMap<RowKey, Option<Vec<u8>>>,
    bytes: usize,
    /// Of all writes since it was taken last.
    digest: u32,
    fault: FaultSwitch,
}

impl<'a> RowSet<'a> {
    /// An empty batch on top of `base`.
    pub fn new(base: &'a dyn Base) -> Self {
        Self { base, writes: BTreeMap::new(), bytes: 0, digest: 0, fault: FaultSwitch::None }
    }

    /// Injects a fault; for tests only.
    #[must_use]
    pub fn with(self, fault_switch: FaultSwitch) -> Self {
        Self { fault: fault_switch, ..self }
    }

    /// The injected fault.
    pub(super) fn fault_switch(&self) -> FaultSwitch {
        self.fault
    }

    /// Reads a row. Errors: those of the disk, or the row cannot be decoded.
    pub fn load<R: Row>(&self, table: u8, key: &[u8]) -> Result<Option<R>, StorageError> {
        // The map needs an owned key for a lookup; keys are short.
        match self.writes.get(&(table, key.to_vec())) {
            Some(Some(bytes)) => R::decode(bytes).map(Some),
            Some(None) => Ok(None),
            None => self.base.get(table, key)?.map(|bytes| R::decode(&bytes)).transpose(),
        }
    }

    /// Reads the bytes of a row.
    pub fn bytes_of(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        match self.writes.get(&(table, key.to_vec())) {
            Some(value) => Ok(value.clone()),
            None => self.base.get(table, key),
        }
    }

    /// Writes the bytes of a row.
    pub fn put(&mut self, table: u8, key: Vec<u8>, bytes: Vec<u8>) {
        self.write(table, key, Some(bytes));
    }

    fn write(&mut self, table: u8, key: Vec<u8>, row: Option<Vec<u8>>) {
        let (kind, content) = row.as_deref().map_or((0, &[][..]), |bytes| (1, bytes));
        self.bytes += key.len() + content.len();
        for part in [[table, kind].as_slice(), key.as_slice(), content] {
            self.digest = crc32c::crc32c_append(self.digest, part);
        }
        self.writes.insert((table, key), row);
    }

    /// A digest of the writes since the last call, in their order: equal on every replica.
    pub fn take_digest(&mut self) -> u32 {
        std::mem::take(&mut self.digest)
    }

    /// Whether the row exists.
    pub fn has(&self, table: u8, key: &[u8]) -> Result<bool, StorageError> {
        match self.writes.get(&(table, key.to_vec())) {
            Some(value) => Ok(value.is_some()),
            None => Ok(self.base.get(table, key)?.is_some()),
        }
    }

    /// Writes a row.
    pub fn save<R: Row>(&mut self, table: u8, key: Vec<u8>, row: &R) -> Result<(), StorageError> {
        self.put(table, key, row.encode()?);
        Ok(())
    }

    /// Writes a row without content.
    pub fn mark(&mut self, table: u8, key: Vec<u8>) {
        self.write(table, key, Some(Vec::new()));
    }

    /// Removes a row.
    pub fn remove(&mut self, table: u8, key: Vec<u8>) {
        self.write(table, key, None);
    }

    /// The size of the writes so far, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// The writes of the batch, by table and key.
    pub fn into_writes(self) -> BTreeMap<RowKey, Option<Vec<u8>>> {
        self.writes
    }
}

/// The key of rows that exist once per room.
pub fn room_key(room: &RoomId) -> Vec<u8> {
    room.0.to_vec()
}

/// The key of one user's row in a room.
pub fn member_key(room: &RoomId, user: &UserId) -> Vec<u8> {
    [&room.0, user.as_str().as_bytes()].concat()
}

/// The key of one event of a room.
pub fn event_key(room: &RoomId, seq: u64) -> Vec<u8> {
    [room.0.as_slice(), &seq.to_be_bytes()].concat()
}

/// The key of one file of a room.
pub fn file_key(room: &RoomId, file: &FileId) -> Vec<u8> {
    [room.0, file.0].concat()
}

/// The key of a file that no message has named yet: oldest first.
pub fn waiting_file_key(at_ms: u64, room: &RoomId, file: &FileId) -> Vec<u8> {
    [at_ms.to_be_bytes().as_slice(), &room.0, &file.0].concat()
}

/// The key of the size of all files in [`SHARD`](madang_model::row::table::SHARD). After a split only the sum over all shards
/// is right, with wrapping.
pub const FILES_KEY: &[u8] = b"files";

/// The key of one send of a user in a room. User ids contain no byte 0, so the parts are unambiguous.
pub fn sent_key(room: &RoomId, user: &UserId, cid: &Cid) -> Vec<u8> {
    [sent_prefix(room, user).as_slice(), cid.as_str().as_bytes()].concat()
}

/// The key prefix of all sends of a user in a room.
pub fn sent_prefix(room: &RoomId, user: &UserId) -> Vec<u8> {
    [&room.0, user.as_str().as_bytes(), &[0]].concat()
}

/// The key prefix of all users who joined through one link.
pub fn link_prefix(room: &RoomId, link: &LinkId) -> Vec<u8> {
    [room.0, link.0].concat()
}

/// The key of one user who joined through a link.
pub fn link_use_key(room: &RoomId, link: &LinkId, user: &UserId) -> Vec<u8> {
    [&room.0, &link.0, user.as_str().as_bytes()].concat()
}

/// The key of one webhook of a room.
pub fn webhook_key(room: &RoomId, webhook: &LinkId) -> Vec<u8> {
    [room.0, webhook.0].concat()
}

/// The key of all invitations to sign up in [`SIGN_UP_LINKS`](madang_model::row::table::SIGN_UP_LINKS).
pub const SIGN_UP_LINKS_KEY: &[u8] = b"links";

/// The key of all default rooms in [`DEFAULT_ROOMS`](madang_model::row::table::DEFAULT_ROOMS).
pub const DEFAULT_ROOMS_KEY: &[u8] = b"rooms";

/// The key prefix of all users who signed up with one invitation. It is one byte longer than a room's id.
pub fn sign_up_prefix(link: &LinkId) -> Vec<u8> {
    [link.0.as_slice(), &[0]].concat()
}

/// The key of one user who signed up with an invitation.
pub fn sign_up_use_key(link: &LinkId, user: &UserId) -> Vec<u8> {
    [link.0.as_slice(), &[0], user.as_str().as_bytes()].concat()
}

/// The key of an open room in the directory. These titles contain no byte 0.
pub fn directory_key(sort_title: &str, room: &RoomId) -> Vec<u8> {
    [sort_title.as_bytes(), &[0], &room.0].concat()
}

/// The key of rows that exist once per user.
pub fn user_key(user: &UserId) -> Vec<u8> {
    user.as_str().as_bytes().to_vec()
}

/// The key of an identity's user name.
pub fn identity_key(identity: &IdentityId) -> Vec<u8> {
    identity.0.to_vec()
}

/// The key of one session of a user.
pub fn session_key(user: &UserId, session: &SessionId) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0], &session.0].concat()
}

/// The key of one room in a user's list.
pub fn user_room_key(user: &UserId, room: &RoomId) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0], &room.0].concat()
}

/// The key of one of the user's former rooms, by number.
pub fn left_room_key(user: &UserId, number: u64) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0], &number.to_be_bytes()].concat()
}

/// The key of one user's relation to another.
pub fn other_key(user: &UserId, other: &UserId) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0], other.as_str().as_bytes()].concat()
}

/// The key of one search name of a user. Search names contain no byte 0.
pub fn name_key(name: &str, user: &UserId) -> Vec<u8> {
    [name.as_bytes(), &[0], user.as_str().as_bytes()].concat()
}

/// The key of a notification in the queue: by the time when it is due.
pub fn push_queue_key(due_ms: u64, user: &UserId, subject: &NotificationSubject) -> Vec<u8> {
    [due_ms.to_be_bytes().as_slice(), &push_due_key(user, subject)].concat()
}

/// The key of the time when the notification about a subject is due.
pub fn push_due_key(user: &UserId, subject: &NotificationSubject) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0], &subject.key()].concat()
}

/// The key of a report.
pub fn report_key(report: &ReportId) -> Vec<u8> {
    report.0.to_vec()
}

/// The key of a report in the queue: by state, then oldest first.
pub fn queue_key(state: ReportState, at_ms: u64, report: &ReportId) -> Vec<u8> {
    [&[state.number()], at_ms.to_be_bytes().as_slice(), &report.0].concat()
}

/// The key of an entry in the audit log.
pub fn audit_key(at_ms: u64, number: u64) -> Vec<u8> {
    [at_ms.to_be_bytes(), number.to_be_bytes()].concat()
}

/// The key prefix of all sessions, or rooms, of a user.
pub fn user_prefix(user: &UserId) -> Vec<u8> {
    [user.as_str().as_bytes(), &[0]].concat()
}

/// Rows in memory, for tests without a disk.
#[cfg(any(test, feature = "test-support"))]
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct MemoryBase(pub BTreeMap<RowKey, Vec<u8>>);

#[cfg(any(test, feature = "test-support"))]
impl Base for MemoryBase {
    fn get(&self, table: u8, key: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        Ok(self.0.get(&(table, key.to_vec())).cloned())
    }
}

#[cfg(any(test, feature = "test-support"))]
impl MemoryBase {
    /// Stores the writes of a batch.
    pub fn write(&mut self, writes: BTreeMap<RowKey, Option<Vec<u8>>>) {
        for (key, value) in writes {
            match value {
                Some(value) => self.0.insert(key, value),
                None => self.0.remove(&key),
            };
        }
    }
}
