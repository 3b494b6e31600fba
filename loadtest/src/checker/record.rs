//! Everything that clients asked and received, with times and nodes. [`crate::checker`] judges it.

mod clock;
mod log;

pub use crate::client::{ClientPage, ClientResume, Door};
pub use clock::{Moment, RecordClock};
pub use log::{FinalLog, ReadBack, Seen, SeenKind, TextHash};

/// Everything that one run of clients was told.
#[derive(Clone, Debug, Default)]
pub struct ChatRecord {
    /// Ids of the rooms; [`RoomIndex`] counts in here.
    pub rooms: Vec<String>,
    /// The clients. Each has one session; a user may have several.
    pub clients: Vec<ClientRecord>,
    /// The number of shards with which the cluster began; `None`: it keeps its number.
    pub first_shards: Option<u16>,
    /// For how long a shard had no majority on purpose. Its position in cursors does not advance meanwhile.
    pub outage: std::time::Duration,
}

/// What one client was told.
#[derive(Clone, Debug)]
pub struct ClientRecord {
    /// Who it is.
    pub user: String,
    /// In the order in which it took notice; only ever added to.
    pub entries: Vec<RecordEntry>,
}

/// A room of the record, counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoomIndex(pub usize);

/// A node of the cluster, counted from 0; people see it counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeIndex(pub usize);

impl std::fmt::Display for NodeIndex {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "node {}", self.0 + 1)
    }
}

/// One thing that a client was told.
#[derive(Clone, Debug)]
pub struct RecordEntry {
    /// By which node.
    pub node: NodeIndex,
    /// When it asked; for pushes, when it heard.
    pub begin: Moment,
    /// When it was answered.
    pub end: Moment,
    /// What.
    pub told: Told,
}

/// What a client was told.
#[derive(Clone, Debug)]
pub enum Told {
    /// It has a new connection; what follows was told on this one.
    Connected(Ears),
    /// The connection has ended.
    Parted {
        /// Why.
        why: String,
    },
    /// What became of one attempt to send.
    Sent(Attempt),
    /// An event was pushed.
    Heard {
        /// Where.
        room: RoomIndex,
        /// What.
        event: Seen,
    },
    /// A page of history.
    Paged {
        /// Where.
        room: RoomIndex,
        /// Which page was asked for.
        page: ClientPage,
        /// What was on it.
        events: Vec<Seen>,
        /// Whether there was more in that direction.
        more: bool,
    },
    /// A page of history that, as the node said, may be old: nothing need be on it, but all that is, is true.
    PagedStale {
        /// Where.
        room: RoomIndex,
        /// What was on it.
        events: Vec<Seen>,
    },
    /// The client's own read marker.
    Marker {
        /// Where.
        room: RoomIndex,
        /// Read up to here.
        read_seq: u64,
    },
    /// `connect` was answered to a client that follows its cursors. What it was pushed since [`Told::Parted`] came
    /// before this answer.
    Welcomed {
        /// By which way.
        door: Door,
        /// What became of its newest cursor; `None`: it had none.
        resume: Option<ClientResume>,
        /// The new cursor: a position for each shard.
        cursor: Vec<u64>,
    },
    /// A cursor was pushed.
    Cursor(Vec<u64>),
    /// `room_added` was pushed, of a room that the user has joined.
    RoomAdded {
        /// Which.
        room: RoomIndex,
        /// Where its log ended.
        last_seq: u64,
    },
    /// Not all events of a room are pushed.
    Shed {
        /// Which.
        room: RoomIndex,
    },
    /// With all faults over, it has followed its cursors until it heard this event, began anew, or ran out of time.
    Awaited {
        /// Where.
        room: RoomIndex,
        /// The event.
        seq: u64,
    },
    /// It has made a direct room, whose log does not name the other user.
    OpenedDirect {
        /// Which.
        room: RoomIndex,
        /// The other user.
        with: String,
    },
    /// The command that ends this client's session was answered.
    SessionEnded(LostRight),
    /// A file was acknowledged, and so was the message that names it.
    Uploaded {
        /// Where.
        room: RoomIndex,
        /// Its id.
        file: String,
        /// What was in it.
        bytes: TextHash,
    },
    /// A file was read, with all faults over.
    Downloaded {
        /// Its id.
        file: String,
        /// What was in it, or the error.
        bytes: Result<TextHash, String>,
    },
}

/// A way to lose a right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LostRight {
    /// `logout`.
    Logout,
    /// `change_password` on another device.
    NewPassword,
    /// `suspend`.
    Suspension,
    /// `leave`.
    Leave,
    /// `kick`.
    Kick,
    /// `ban`.
    Ban,
}

impl LostRight {
    /// Those that end a session.
    pub const SESSION: [Self; 3] = [Self::Logout, Self::NewPassword, Self::Suspension];
    /// Those that end a stay in a room.
    pub const ROOM: [Self; 3] = [Self::Leave, Self::Kick, Self::Ban];
}

impl std::fmt::Display for LostRight {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Logout => "logout",
            Self::NewPassword => "new password",
            Self::Suspension => "suspension",
            Self::Leave => "leave",
            Self::Kick => "kick",
            Self::Ban => "ban",
        })
    }
}

/// Whether a client takes notice of pushes on a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ears {
    /// It does: all that it should hear must be in the record.
    Open,
    /// It does not.
    Shut,
}

/// One attempt to send; a send that is retried has several.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// Where.
    pub room: RoomIndex,
    /// The client's name for the send.
    pub cid: String,
    /// What was to be said.
    pub text: TextHash,
    /// The send that must come before it.
    pub after: Option<String>,
    /// What became of it.
    pub outcome: SendOutcome,
}

/// What became of one attempt to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SendOutcome {
    /// It is in the log, for good.
    Acked {
        /// Where.
        seq: u64,
        /// Whether an earlier attempt had brought it there.
        dup: bool,
    },
    /// It is certain that this attempt did nothing.
    Refused,
    /// It may have happened or not.
    Unknown,
}
