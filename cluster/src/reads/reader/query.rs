//! A read of one shard as a value: answered from this node's rows, or sent to a node that has them. These
//! types are sent between nodes: a variant's number (its serde name) never changes.

use std::sync::Arc;

use madang_model::StorageError;
use madang_model::id::{Emoji, IdentityId, RoomId, SessionId, UserId};
use madang_model::row::{
    AccountIdentityRow, DirectBlocksRow, IdentityRow, MemberRow, MentionRow, PinsRow, PresenceRow, RoomRow,
    SavedRow, SessionRow, UserRoomRow, UserRow, VersionRow,
};
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

use super::LocalReader;
use super::contacts::{ContactsAnswer, ContactsQuery};
use super::files::{FilesAnswer, FilesQuery};
use super::log_page::{EventPage, LogEnds, LogPage};
use super::messages::ReactionAt;
use super::notifications::{NotificationsAnswer, NotificationsQuery};
use super::own_webhooks::{OwnWebhooksAnswer, OwnWebhooksQuery};
use super::rooms::{RoomsAnswer, RoomsQuery};
use super::servers::{ServersAnswer, ServersQuery};
use super::staff::{StaffAnswer, StaffQuery};
use super::unread::{UnreadAnswer, UnreadQuery};
use super::votes::{VotesAnswer, VotesQuery};
use super::webhooks::{WebhooksAnswer, WebhooksQuery};
use crate::error::ClusterError;

/// Up to this many rows are read on the calling thread. Moving a smaller read to another thread would cost as
/// much as the read, and much more when all clients of a node reconnect at once.
pub(super) const FEW_ROWS: usize = 32;
/// So many events of a page are read on the calling thread too, if no disk is needed: they stand side by side.
const PAGE_EVENTS: usize = 64;

/// A read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Query {
    #[serde(rename = "1")]
    Room(RoomId),
    #[serde(rename = "2")]
    Heads(Vec<RoomId>),
    #[serde(rename = "3")]
    Member(RoomId, UserId),
    #[serde(rename = "5")]
    Events { room: RoomId, page: LogPage, limit: usize, bytes_max: usize },
    #[serde(rename = "6")]
    Event { room: RoomId, seq: u64 },
    #[serde(rename = "8")]
    User(UserId),
    #[serde(rename = "9")]
    Session(UserId, SessionId),
    #[serde(rename = "10")]
    UserRooms(UserId),
    #[serde(rename = "11")]
    UserRoom(UserId, RoomId),
    #[serde(rename = "12")]
    Tails(Vec<RoomId>),
    #[serde(rename = "13")]
    GoneBefore(UserId),
    #[serde(rename = "40")]
    Rooms(RoomsQuery),
    #[serde(rename = "20")]
    EventsAt { room: RoomId, seqs: Vec<u64>, bytes_max: usize },
    #[serde(rename = "21")]
    Thread { room: RoomId, root: u64, page: LogPage, limit: usize, bytes_max: usize },
    #[serde(rename = "22")]
    Reactions { room: RoomId, seq: u64, emoji: Option<Emoji>, after: Option<(Emoji, UserId)>, limit: usize },
    #[serde(rename = "23")]
    MyReactions { room: RoomId, user: UserId, seqs: Vec<u64> },
    #[serde(rename = "24")]
    Pins(RoomId),
    #[serde(rename = "25")]
    Versions { room: RoomId, seq: u64 },
    #[serde(rename = "26")]
    Mentions { user: UserId, before: Option<u64>, limit: usize },
    /// Only from format 9 on.
    #[serde(rename = "127")]
    Saved(UserId),
    #[serde(rename = "27")]
    Files(FilesQuery),
    #[serde(rename = "80")]
    Notifications(NotificationsQuery),
    #[serde(rename = "90")]
    Presence(UserId),
    #[serde(rename = "91")]
    Pair(RoomId),
    #[serde(rename = "60")]
    People(ContactsQuery),
    #[serde(rename = "61")]
    Safety(StaffQuery),
    #[serde(rename = "110")]
    Webhooks(WebhooksQuery),
    /// Only from format 4 on.
    #[serde(rename = "100")]
    Identity(IdentityId),
    /// Only from format 8 on.
    #[serde(rename = "111")]
    AccountIdentity(UserId),
    /// Only from format 9 on.
    #[serde(rename = "112")]
    Unread(UnreadQuery),
    /// Only from format 9 on.
    #[serde(rename = "122")]
    Votes(VotesQuery),
    /// Only from format 11 on.
    #[serde(rename = "160")]
    Servers(ServersQuery),
    /// Only from format 11 on.
    #[serde(rename = "200")]
    OwnWebhooks(OwnWebhooksQuery),
}

/// The answer: the variant with the query's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum QueryAnswer {
    #[serde(rename = "1")]
    Room(Option<RoomRow>),
    #[serde(rename = "2")]
    Heads(Vec<(RoomId, u64)>),
    #[serde(rename = "3")]
    Member(Option<MemberRow>),
    #[serde(rename = "5")]
    Events(EventPage),
    #[serde(rename = "6")]
    Event(Option<Arc<RoomEvent>>),
    #[serde(rename = "8")]
    User(Option<UserRow>),
    #[serde(rename = "9")]
    Session(Option<SessionRow>),
    #[serde(rename = "10")]
    UserRooms(Vec<(RoomId, UserRoomRow)>),
    #[serde(rename = "11")]
    UserRoom(Option<UserRoomRow>),
    #[serde(rename = "12")]
    Tails(LogEnds),
    #[serde(rename = "13")]
    GoneBefore(u64),
    #[serde(rename = "40")]
    Rooms(RoomsAnswer),
    #[serde(rename = "20")]
    EventsAt(Vec<Arc<RoomEvent>>),
    #[serde(rename = "22")]
    Reactions(Vec<ReactionAt>),
    #[serde(rename = "23")]
    MyReactions(Vec<(u64, Vec<Emoji>)>),
    #[serde(rename = "24")]
    Pins(PinsRow),
    #[serde(rename = "25")]
    Versions(Vec<VersionRow>),
    #[serde(rename = "26")]
    Mentions(Vec<(u64, MentionRow)>),
    #[serde(rename = "127")]
    Saved(SavedRow),
    #[serde(rename = "27")]
    Files(FilesAnswer),
    #[serde(rename = "80")]
    Notifications(NotificationsAnswer),
    #[serde(rename = "90")]
    Presence(Option<PresenceRow>),
    #[serde(rename = "91")]
    Pair(Option<DirectBlocksRow>),
    #[serde(rename = "60")]
    People(ContactsAnswer),
    #[serde(rename = "61")]
    Safety(StaffAnswer),
    #[serde(rename = "110")]
    Webhooks(WebhooksAnswer),
    #[serde(rename = "100")]
    Identity(Option<IdentityRow>),
    #[serde(rename = "111")]
    AccountIdentity(Option<AccountIdentityRow>),
    #[serde(rename = "112")]
    Unread(UnreadAnswer),
    #[serde(rename = "122")]
    Votes(VotesAnswer),
    #[serde(rename = "160")]
    Servers(ServersAnswer),
    #[serde(rename = "200")]
    OwnWebhooks(OwnWebhooksAnswer),
}

impl Query {
    /// Answers the query from this node's rows. Reads of many rows run on a blocking thread, but for a page of a log
    /// that is in memory.
    pub(crate) async fn answer(&self, local: &LocalReader) -> Result<QueryAnswer, ClusterError> {
        if !self.reads_many_rows() {
            return self.read(local);
        }
        if matches!(self, Self::Events { limit, .. } if *limit <= PAGE_EVENTS) {
            match self.read(&local.in_memory()) {
                Err(ClusterError::Storage(StorageError::NotInMemory)) => {}
                found => return found,
            }
        }
        if let Self::UserRooms(user) = self {
            let rooms = local.first_user_rooms(user, FEW_ROWS + 1)?;
            if rooms.len() <= FEW_ROWS {
                return Ok(QueryAnswer::UserRooms(rooms));
            }
        }
        let (query, local) = (self.clone(), local.clone());
        match madang_system::blocking(move || query.read(&local)).await {
            Ok(found) => found,
            Err(error) => Err(ClusterError::Unavailable { why: format!("a read failed: {error}") }),
        }
    }

    fn reads_many_rows(&self) -> bool {
        match self {
            Self::Room(_)
            | Self::Member(..)
            | Self::Event { .. }
            | Self::Pins(_)
            | Self::Saved(_)
            | Self::User(_)
            | Self::Session(..)
            | Self::Presence(_)
            | Self::Identity(_)
            | Self::AccountIdentity(_)
            | Self::Pair(_)
            | Self::OwnWebhooks(_)
            | Self::GoneBefore(_)
            | Self::UserRoom(..) => false,
            Self::Heads(rooms) => rooms.len() > FEW_ROWS,
            Self::Tails(rooms) => 2 * rooms.len() > FEW_ROWS,
            Self::Rooms(query) => query.reads_many_rows(),
            Self::Files(query) => query.reads_many_rows(),
            Self::Notifications(query) => query.reads_many_rows(),
            Self::People(query) => query.reads_many_rows(),
            Self::Safety(query) => query.reads_many_rows(),
            Self::Unread(query) => query.reads_many_rows(),
            Self::Webhooks(query) => query.reads_many_rows(),
            Self::Servers(query) => query.reads_many_rows(),
            Self::EventsAt { .. }
            | Self::Thread { .. }
            | Self::Reactions { .. }
            | Self::MyReactions { .. }
            | Self::Votes(_)
            | Self::Versions { .. }
            | Self::Mentions { .. } => true,
            Self::Events { .. } | Self::UserRooms(_) => true,
        }
    }

    fn read(&self, local: &LocalReader) -> Result<QueryAnswer, ClusterError> {
        Ok(match self {
            Self::Room(room) => QueryAnswer::Room(local.room(room)?),
            Self::Heads(rooms) => QueryAnswer::Heads(local.newest_seqs(rooms)?),
            Self::Member(room, user) => QueryAnswer::Member(local.member(room, user)?),
            Self::Events { room, page, limit, bytes_max } => {
                QueryAnswer::Events(local.events(room, *page, *limit, *bytes_max)?)
            }
            Self::Event { room, seq } => QueryAnswer::Event(local.event(room, *seq)?),
            Self::User(user) => QueryAnswer::User(local.user(user)?),
            Self::Session(user, session) => QueryAnswer::Session(local.session(user, session)?),
            Self::UserRooms(user) => QueryAnswer::UserRooms(local.user_rooms(user)?),
            Self::UserRoom(user, room) => QueryAnswer::UserRoom(local.user_room(user, room)?),
            Self::GoneBefore(user) => QueryAnswer::GoneBefore(local.gone_before(user)?),
            Self::Tails(rooms) => QueryAnswer::Tails(local.log_ends(rooms)?),
            Self::Rooms(query) => QueryAnswer::Rooms(query.read(local)?),
            Self::Files(query) => QueryAnswer::Files(query.read(local)?),
            Self::Notifications(query) => QueryAnswer::Notifications(query.read(local)?),
            Self::People(query) => QueryAnswer::People(query.read(local)?),
            Self::Safety(query) => QueryAnswer::Safety(query.read(local)?),
            Self::Unread(query) => QueryAnswer::Unread(query.read(local)?),
            Self::Webhooks(query) => QueryAnswer::Webhooks(query.read(local)?),
            Self::EventsAt { room, seqs, bytes_max } => {
                QueryAnswer::EventsAt(local.events_at(room, seqs, *bytes_max)?)
            }
            Self::Thread { room, root, page, limit, bytes_max } => {
                QueryAnswer::Events(local.thread(room, *root, *page, *limit, *bytes_max)?)
            }
            Self::Reactions { room, seq, emoji, after, limit } => {
                QueryAnswer::Reactions(local.reactions(room, *seq, emoji.as_ref(), after.as_ref(), *limit)?)
            }
            Self::MyReactions { room, user, seqs } => {
                QueryAnswer::MyReactions(local.my_reactions(room, user, seqs)?)
            }
            Self::Saved(user) => QueryAnswer::Saved(local.saved(user)?),
            Self::Pins(room) => QueryAnswer::Pins(local.pins(room)?),
            Self::Servers(query) => QueryAnswer::Servers(query.read(local)?),
            Self::OwnWebhooks(query) => QueryAnswer::OwnWebhooks(query.read(local)?),
            Self::Votes(query) => QueryAnswer::Votes(query.read(local)?),
            Self::Versions { room, seq } => QueryAnswer::Versions(local.versions(room, *seq)?),
            Self::Mentions { user, before, limit } => {
                QueryAnswer::Mentions(local.mentions(user, *before, *limit)?)
            }
            Self::Presence(user) => QueryAnswer::Presence(local.presence(user)?),
            Self::Pair(room) => QueryAnswer::Pair(local.pair(room)?),
            Self::Identity(identity) => QueryAnswer::Identity(local.identity(identity)?),
            Self::AccountIdentity(user) => QueryAnswer::AccountIdentity(local.account_identity(user)?),
        })
    }
}

impl QueryAnswer {
    /// Whether the answer is that something does not exist.
    pub(super) fn is_nothing(&self) -> bool {
        matches!(
            self,
            Self::Room(None)
                | Self::Member(None)
                | Self::User(None)
                | Self::Session(None)
                | Self::Event(None)
                | Self::Identity(None)
        )
    }

    /// The error for an answer that does not match the query.
    pub(super) fn misfit(&self) -> ClusterError {
        ClusterError::Unavailable { why: format!("a replica answered another question: {self:?}") }
    }
}
