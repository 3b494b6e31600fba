//! Messages that the server sends on its own: `{"event":{…}}`.

use std::collections::BTreeMap;

use madang_model::id::{RoomId, UserId};
use serde::Serialize;
use utoipa::ToSchema;

use super::is_zero;
use super::messages::Event;
use super::messages::reading::ThreadReadMark;
use super::people::ContactState;
use super::people::notifications::About;
use super::people::notifications::AccountNotify;
use super::people::presence::{MyPresence, Presence};
use super::rooms::sections::Sections;
use super::rooms::{Room, RoomNotify};
use crate::watching::UnwatchReason;

/// A push. As JSON it is an object without `id` whose only key is the name of the push.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[expect(clippy::large_enum_variant, reason = "made, written out and dropped; never kept")]
pub enum Push {
    /// An event was logged in a room that the user has joined, or that the connection watches. Events of a room come in
    /// order of `seq`.
    Event(Event),
    /// The user was invited to a room, or joined one on another device.
    RoomAdded(Room),
    /// The user left a room, declined an invitation or was removed.
    RoomRemoved {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
    },
    /// A read marker of the user moved, on any device, or the user has begun to follow a thread.
    Read {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// Everything up to this seq is read, in threads too.
        read_seq: u64,
        /// How far the room itself is read; absent: as far as `read_seq`.
        #[serde(skip_serializing_if = "Option::is_none")]
        room_read_seq: Option<u64>,
        /// Unread messages from other people.
        unread: u64,
        /// How many of them mention the user.
        mentions: u64,
        /// How many of `unread` appear only in threads. Absent if there are none.
        #[serde(skip_serializing_if = "is_zero")]
        unread_in_threads: u64,
        /// The threads that the user follows; absent: none.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        threads: Vec<ThreadReadMark>,
        /// The counts include the room's events up to this seq. If absent, they include the events received so far.
        #[serde(skip_serializing_if = "is_zero")]
        last_seq: u64,
        /// Of two states with the same `last_seq`, the one with the greater version is newer. Absent if 0.
        #[serde(skip_serializing_if = "is_zero")]
        read_version: u64,
    },
    /// The user changed their own settings for a room on another device.
    MyRoom {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// Until when the user wants no notifications from the room; 0: notifications are on.
        quiet_until_ms: u64,
        /// Whether the room is at the top of the user's list.
        pinned: bool,
        /// The user's choice for this room. Absent if that is `all`, or if there is none.
        #[serde(skip_serializing_if = "RoomNotify::is_all")]
        notify: RoomNotify,
        /// Present and true if the user has chosen `all` for this room.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[schema(required = false)]
        notify_all: bool,
    },
    /// The user changed which messages notify the account, on any device.
    MyNotifications {
        /// The new choice.
        notify: AccountNotify,
    },
    /// The user's sections changed, on any device. Of two values the one with the greater version is newer.
    Sections(Sections),
    /// The user's inbox changed.
    Inbox {
        /// How many entries are unread, also for the badge.
        unread: u32,
        /// The tags of entries that were read on any device, or removed. Their notifications can be closed.
        read: Vec<String>,
    },
    /// A notification for the user. A client that shows it calls `notification_shown`.
    Notification(Notification),
    /// The notification with this tag is updated silently, or is `closed`. A client that has applied the change, or
    /// does not show the notification, calls `notification_shown`.
    NotificationChanged(Notification),
    /// A member of a room has read or received more messages, as far as others may see it.
    Receipt {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The member.
        #[schema(value_type = String)]
        user: UserId,
        /// Everything up to this seq is read.
        read_seq: u64,
        /// Everything up to this seq has reached a device.
        received_seq: u64,
    },
    /// The state of a contact changed.
    Contact {
        /// The other user.
        #[schema(value_type = String)]
        user: UserId,
        /// The new state.
        state: ContactState,
        /// Time of the change.
        at_ms: u64,
    },
    /// The user blocked or unblocked somebody on another device.
    Block {
        /// The other user.
        #[schema(value_type = String)]
        user: UserId,
        /// Whether the other user is blocked now.
        blocked: bool,
    },
    /// The user saved a message or took it out of the saved ones, on any device.
    Saved {
        /// The message's room.
        #[schema(value_type = String)]
        room: RoomId,
        /// Its seq.
        seq: u64,
        /// Whether it is saved now.
        saved: bool,
    },
    /// The name, picture or custom data of a user has changed. A client that shows them reads `profile` again.
    ProfileChanged {
        /// The user.
        #[schema(value_type = String)]
        user: UserId,
    },
    /// The presence of a contact, or of a member of one of the user's rooms, changed.
    Presence(Presence),
    /// The user changed their own presence settings, on any device.
    MyPresence(MyPresence),
    /// Somebody is typing in a room, or has stopped. A notice expires by itself after a while.
    Typing {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The user who types.
        #[schema(value_type = String)]
        user: UserId,
        /// Whether the user is typing.
        on: bool,
    },
    /// New text of a live message. It may be lost: after a gap, call `live_text`.
    Part {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The seq of the message.
        seq: u64,
        /// The length of the whole text before this part, in UTF-8 bytes.
        offset: u64,
        /// The part.
        text: String,
    },
    /// Load shedding in a room changed: the room is so expensive for the node that listeners get fewer pushes
    /// for a while, or they get all of them again.
    Shed {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The highest step in force; `none`: everything is pushed.
        #[schema(value_type = String)]
        level: &'static str,
        /// All steps in force, in the order in which they are taken.
        #[schema(value_type = Vec<String>)]
        shed: Vec<&'static str>,
        /// Clients spread the reads that replace missing pushes over this time.
        spread_ms: u64,
    },
    /// The length of a room's log. Clients read the events that were not pushed from `history`.
    Head {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The seq of the newest event.
        last_seq: u64,
    },
    /// A watched room has events that watchers do not get. A client that has the room up to `after` or further now has
    /// it through `through`.
    Skip {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// The seq before the first of them.
        after: u64,
        /// The seq of the last one.
        through: u64,
    },
    /// The crowd of a watched room, at most twice a second.
    Crowd {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// How many connections watch it, on all nodes.
        watchers: u64,
        /// The taps of each kind since the last push, the user's own included. Absent if there are none.
        #[serde(skip_serializing_if = "BTreeMap::is_empty")]
        signals: BTreeMap<String, u64>,
    },
    /// The server has ended a watch.
    Unwatched {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// Why.
        reason: UnwatchReason,
    },
    /// The number of members of a room, sent shortly after it changed.
    Size {
        /// The room.
        #[schema(value_type = String)]
        room: RoomId,
        /// How many users have joined.
        members: u64,
    },
    /// A cursor that covers all earlier pushes. The next connection resumes from there if this one breaks.
    Cursor(String),
    /// The node is about to stop: the client should connect elsewhere.
    Drain {
        /// How long the client waits before it connects again.
        reconnect_after_ms: u64,
        /// The nodes to connect to, the best first; empty: this one.
        nodes: Vec<String>,
    },
}

/// A notification for an open page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Notification {
    /// The same for each repeat.
    pub id: String,
    /// What it is about.
    #[serde(flatten)]
    pub about: About,
    /// The first line.
    pub title: String,
    /// The rest, as the user's settings allow.
    pub text: String,
    /// How many entries of the inbox are unread.
    pub badge: u32,
    /// Only in `notification_changed`: the notification has ended, and has no text.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub closed: bool,
}

impl Push {
    /// The JSON text, without a trailing newline.
    ///
    /// # Errors
    /// Never for these types, but `serde_json` cannot know that.
    pub fn to_json(&self) -> serde_json::Result<String> {
        serde_json::to_string(self)
    }
}
