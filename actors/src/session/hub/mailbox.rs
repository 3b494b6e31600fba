//! The messages that other threads send to a hub. Only the ones that say so have a response.

use actix::Message;
use bytes::Bytes;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_rules::watch_change::WatchChange;

use crate::session::feed_position::FeedPos;
use crate::session::outbound::Close;

/// From the dispatcher: one event of a room, for this thread's sessions in it.
#[derive(Debug, Clone, PartialEq, Eq, Message)]
#[rtype(result = "()")]
pub struct Deliver {
    /// The room.
    pub room: RoomId,
    /// Where the event is logged. `None`: it is not logged, and is always delivered.
    pub logged: Option<Logged>,
    /// The encoded frame.
    pub frame: Bytes,
    /// How soon it is sent.
    pub pace: DeliveryPace,
    /// Who gets it.
    pub to: Receivers,
}

/// Which of a room's listeners get a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Receivers {
    /// Members and watchers.
    All,
    /// Only members. If the frame is logged, watchers are notified that they may skip its seq.
    Members,
    /// Only those who watch, be they members or not.
    Watchers,
}

/// From the room's dispatcher, right behind the event that changes what watchers may do. A watch that has begun behind that
/// event ignores it.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct ChangeWatches {
    /// The room.
    pub room: RoomId,
    /// The seq of that event.
    pub seq: u64,
    /// What it changes.
    pub change: WatchChange,
}

/// How soon a frame goes to a room's sessions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliveryPace {
    /// As soon as possible, together with other waiting frames of the room.
    AtOnce,
    /// Gathered for a moment, up to a tenth of a second on a busy thread, and sent as one frame.
    Gathered,
    /// The frame replaces the event and all events before it. Sent about once a second, unless a newer one
    /// replaces it.
    Head,
}

/// Where an event is logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Logged {
    /// In its room. An event at or before the last delivered one is dropped as a repeat.
    pub seq: u64,
    /// In the feed of its shard.
    pub at: FeedPos,
}

/// From a dispatcher: everything up to this position of its shard's feed was sent before this message, as far
/// as it concerns this thread's sessions.
#[derive(Debug, Clone, Copy, Message)]
#[rtype(result = "()")]
pub struct Reached {
    /// The position.
    pub at: FeedPos,
    /// How many shards there are. The position says nothing of those among them that were split off.
    pub shards: u16,
}

/// From any thread: a frame for all of a user's sessions on this thread.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct DeliverUser {
    /// The user.
    pub user: UserId,
    /// The feed position of its content, if it has one.
    pub at: Option<FeedPos>,
    /// The encoded frame.
    pub frame: Bytes,
    /// The sessions that get another frame in its place.
    pub exceptions: Vec<(SessionId, Bytes)>,
}

/// From the room's dispatcher, right behind the event by which a user left it. All of the user's sessions on this thread
/// leave it, after they got what was delivered before (except a waiting head). Does nothing to those that entered later.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct LeaveUser {
    /// The user.
    pub user: UserId,
    /// The room.
    pub room: RoomId,
    /// The seq of that event.
    pub seq: u64,
}

/// From the user's dispatcher: entries of a user's room list, for all of the user's sessions on this thread. Late ones and
/// repeats change nothing. The response is the rooms that a session has left, or in which one waits for [`BeginRoom`].
#[derive(Debug, Clone, Message)]
#[rtype(result = "Vec<RoomId>")]
pub struct SetRooms {
    /// The user.
    pub user: UserId,
    /// The entries.
    pub entries: Vec<RoomListEntry>,
}

/// A room in a user's list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomListEntry {
    /// The room.
    pub room: RoomId,
    /// Whether the user's sessions must be in it.
    pub seat: RoomSeat,
    /// The seq of the event that caused this.
    pub seq: u64,
    /// The position of this entry in the feed of the user's shard.
    pub pos: u64,
}

/// Whether a user's sessions must be in a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RoomSeat {
    /// They must.
    In,
    /// They must not.
    Out,
}

/// From the user's dispatcher, behind [`SetRooms`]: ends the wait of the sessions that have entered a room by this seq.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct BeginRoom {
    /// The user.
    pub user: UserId,
    /// The room.
    pub room: RoomId,
    /// The seq of the event by which the user entered.
    pub seq: u64,
    /// `None`: the user has left again, and so do the sessions.
    pub pushes: Option<InitialPushes>,
}

/// What a session gets first of a room that it has entered.
#[derive(Debug, Clone)]
pub struct InitialPushes {
    /// `room_added`, then the events since the entering or a head.
    pub frames: Vec<(FeedPos, Bytes)>,
    /// They stand for the room's log up to here.
    pub through: FeedPos,
}

/// From a dispatcher: a [lease](crate::session::lease) that had expired is renewed.
#[derive(Debug, Clone, Copy, Message)]
#[rtype(result = "()")]
pub struct LeaseRenewed;

/// From a dispatcher: closes the connections of a session that was ended, or that a change could not be sent
/// to.
#[derive(Debug, Clone, Copy, Message)]
#[rtype(result = "()")]
pub struct CloseSession {
    /// The session.
    pub session: SessionId,
    /// The code and reason of the close frame.
    pub close: Close,
}

/// From any thread: a change of a user, for this thread's sessions in these rooms except the user's own.
/// Batched with other changes.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct Notice {
    /// The user.
    pub about: UserId,
    /// What has changed.
    pub topic: NoticeTopic,
    /// The rooms whose members are notified.
    pub rooms: Vec<RoomId>,
    /// Users who are notified in any case.
    pub users: Vec<UserId>,
    /// Users who are not notified.
    pub except: Vec<UserId>,
    /// The encoded line.
    pub line: Bytes,
}

/// A [`Notice`] replaces a waiting one about the same user only if they have the same topic.
#[derive(Debug, Clone, Copy)]
pub enum NoticeTopic {
    Presence,
    Profile,
}

/// From typing: a frame for this thread's sessions that are in the room now, except one. Under overload such
/// frames are dropped first.
#[derive(Debug, Clone, Message)]
#[rtype(result = "()")]
pub struct TransientFrame {
    /// The room.
    pub room: RoomId,
    /// The session that does not get it.
    pub except: SessionId,
    /// The encoded frame.
    pub frame: Bytes,
}

/// From a dispatcher: gets a response once everything that was sent before it is handled. Mailboxes keep their order.
#[derive(Debug, Clone, Copy, Message)]
#[rtype(result = "()")]
pub struct Handled;
