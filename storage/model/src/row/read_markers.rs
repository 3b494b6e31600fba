//! What a member has read: the room up to `read_seq`, and threads up to markers of their own.
//!
//! A reply that stands only in its thread is read by the thread's marker if the member has one. All other messages are
//! read by the room's. A marker reads a live message when it reaches the event that ended it.

use serde::{Deserialize, Serialize};

use super::{MemberRow, RoomRow, Switch};
use crate::serialize_row;

/// What a member's row holds beside the room's read marker.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct ReadMarkers {
    /// Grows with each change of a marker that no event of the log shows, so that devices can order what they hear.
    pub version: u64,
    /// Up to this seq, what is behind the room's marker may have own messages, and mentions that the row does not list.
    /// 0: nothing of the kind is there.
    pub inexact_through: u64,
    /// The markers of threads, in the order in which the member last took part; bounded.
    pub threads: Vec<ThreadMarker>,
    /// The roots of the threads that the member has unfollowed, in that order; bounded.
    #[serde(default)]
    pub unfollowed: Vec<u64>,
}

serialize_row! { ReadMarkers {
    version, inexact_through, threads;
    unfollowed if !unfollowed.is_empty(),
} }

/// How far a member has read one thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThreadMarker {
    /// Seq of the thread's root.
    pub root: u64,
    /// Its replies up to this seq are read. It is before the room's marker only if replies may be unread.
    pub read_seq: u64,
    /// Whether the member follows the thread. If not, the marker is dropped when the room's reaches it.
    pub follows: Switch,
}

/// What is unread for a member of a room, as of one event. It is sent between nodes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreadCounts {
    /// Seq of that event.
    pub last_seq: u64,
    /// As [`ReadMarkers::version`].
    pub version: u64,
    /// Everything up to this seq is read, in threads too.
    pub read_seq: u64,
    /// The room's marker; never before `read_seq`.
    pub room_read_seq: u64,
    /// The number of unread messages.
    pub unread: u64,
    /// How many of them mention the member.
    pub mentions: u64,
    /// How many of them stand only in threads.
    pub unread_in_threads: u64,
    /// The threads that the member follows.
    pub threads: Vec<ThreadCounts>,
}

/// What is unread in one thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThreadCounts {
    /// Seq of the thread's root.
    pub root: u64,
    /// Its replies up to this seq are read.
    pub read_seq: u64,
    /// The number of unread replies that stand only there.
    pub unread: u64,
    /// How many of them mention the member.
    pub mentions: u64,
}

impl ReadMarkers {
    /// Whether there is nothing to store.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// The marker of a thread, if it has one.
    pub fn of_thread(&self, root: u64) -> Option<&ThreadMarker> {
        self.threads.iter().find(|thread| thread.root == root)
    }

    /// Whether the member has unfollowed a thread, and has not followed it since.
    pub fn has_unfollowed(&self, root: u64) -> bool {
        self.unfollowed.contains(&root)
    }

    /// Drops what is kept of threads whose roots retention has removed.
    pub fn drop_expired(&mut self, room: &RoomRow) {
        self.threads.retain(|thread| thread.root > room.retention.expired.through);
        self.unfollowed.retain(|root| *root > room.retention.expired.through);
    }
}

impl MemberRow {
    /// Whether the message at `seq` is read. `thread`: its root, if it stands only in its thread.
    pub fn has_read(&self, seq: u64, thread: Option<u64>) -> bool {
        let marker = thread.and_then(|root| self.markers.of_thread(root));
        seq <= marker.map_or(self.read_seq, |marker| marker.read_seq)
    }

    /// What the counters of the rows say of all that is behind the room's marker. They know nothing of deletions, blocks
    /// and the markers of threads.
    pub fn counters(&self, room: &RoomRow) -> UnreadCounts {
        let is_followed = |thread: &&ThreadMarker| {
            thread.follows == Switch::On && thread.root > room.retention.expired.through
        };
        let followed = self.markers.threads.iter().filter(is_followed);
        UnreadCounts {
            last_seq: room.last_seq,
            version: self.markers.version,
            read_seq: self.read_seq,
            room_read_seq: self.read_seq,
            unread: self.unread(room),
            mentions: self.unread_mentions(room),
            unread_in_threads: self.unread_in_threads(room),
            threads: followed
                .map(|thread| ThreadCounts {
                    root: thread.root,
                    read_seq: thread.read_seq,
                    unread: 0,
                    mentions: 0,
                })
                .collect(),
        }
    }

    /// Whether the rows alone show that nothing is unread.
    pub fn has_read_all(&self, room: &RoomRow) -> bool {
        !self.may_have_unread(room)
            && self.markers.threads.iter().all(|thread| thread.read_seq >= self.read_seq)
    }
}
