//! The events of a shard's feed, published on every replica in the order of the log.

use std::any::Any;
use std::sync::{Arc, OnceLock};

use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{
    AccountNotifications, AnnotationsRow, Blocked, EventBody, EventRow, Extra, MemberName, MemberState,
    NotificationSubject, PresenceRow, Relation, RoomNotifications, SectionsRow, Switch, UnreadCounts, Until,
};
use serde::{Deserialize, Serialize};

use super::command::{MarkerMove, is_zero};
use crate::watch_change::WatchChange;

/// The events of one write to the state, in order.
#[derive(Debug, Clone)]
pub struct FeedBatch {
    /// The shard.
    pub shard: ShardId,
    /// The events.
    pub events: Arc<Vec<ShardEvent>>,
}

/// An event in a shard. It is sent between nodes: a variant's number (its serde name) never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShardEvent {
    #[serde(rename = "1")]
    /// A new event in a room's log. Order: by `seq` within the room, without gaps.
    Room(Arc<RoomEvent>),
    #[serde(rename = "2")]
    /// A user's room list changed.
    UserRoom {
        /// The user.
        user: UserId,
        /// The room.
        room: RoomId,
        /// The new state; `None`: no longer in the room.
        state: Option<MemberState>,
        /// Position in the shard's feed.
        pos: u64,
    },
    #[serde(rename = "3")]
    /// A user's read position moved, on any device. From format 9 on [`Self::Marked`] takes its place.
    Read {
        /// The user.
        user: UserId,
        /// The room.
        room: RoomId,
        /// All events up to this seq are read.
        read_seq: u64,
        /// The number of unread messages.
        unread: u64,
        /// How many of them mention the user.
        #[serde(default)]
        mentions: u64,
        /// How many of them stand only in threads.
        #[serde(default, skip_serializing_if = "is_zero")]
        unread_in_threads: u64,
    },
    #[serde(rename = "4")]
    /// A session ended.
    SessionEnded {
        /// The user.
        user: UserId,
        /// The session.
        session: SessionId,
        /// The reason.
        #[serde(default)]
        why: SessionEnd,
    },
    #[serde(rename = "5")]
    /// The outbox has new effects.
    Outbox,
    #[serde(rename = "6")]
    /// Changes that this feed does not carry: listeners have to read the state.
    Skipped,
    #[serde(rename = "170")]
    /// Events that nobody on this node needs were left out of a feed that it pulls.
    LeftOut {
        /// The newest position among them; 0: none has one.
        pos: u64,
    },
    #[serde(rename = "171")]
    /// Events of a busy room that a streamed feed does not carry: listeners read them from the room's log. None of them
    /// [ends a membership](RoomEvent::ends_membership).
    Deferred(EventRun),
    #[serde(rename = "172")]
    /// Ends a batch of a streamed feed while older events of new topics are still to come. It stays on this node.
    Incomplete {
        /// The feed is complete only up to this position, whatever positions the batch has.
        pos: u64,
    },
    #[serde(rename = "173")]
    /// A streamed feed goes on after an interruption, and has skipped nothing. It stays on this node.
    Continued,
    #[serde(rename = "40")]
    /// There are rows to sweep.
    Sweep,
    #[serde(rename = "41")]
    /// A user changed the own settings for a room; for that user's devices.
    RoomPreferences {
        /// The user.
        user: UserId,
        /// The room.
        room: RoomId,
        /// Until when notifications are muted.
        quiet: Until,
        /// When the room was pinned, milliseconds since the epoch; 0: not pinned.
        pinned_ms: u64,
        /// Which messages call the user.
        #[serde(default, skip_serializing_if = "RoomNotifications::is_all")]
        notify: RoomNotifications,
    },
    #[serde(rename = "84")]
    /// A user changed which messages notify the account; for that user's devices.
    NotificationChoice {
        /// The user.
        user: UserId,
        /// The new choice.
        notify: AccountNotifications,
    },
    #[serde(rename = "80")]
    /// A user's inbox changed; for the user's devices.
    Inbox {
        /// The user.
        user: UserId,
        /// How many entries are unread.
        unread: u32,
        /// What was read.
        read: Vec<NotificationSubject>,
    },
    #[serde(rename = "60")]
    /// A member's read or received position moved; for the other members.
    Receipt {
        /// The member.
        user: UserId,
        /// The room.
        room: RoomId,
        /// The read position that others may see.
        read_seq: u64,
        /// All events up to this seq have reached a device.
        received_seq: u64,
    },
    #[serde(rename = "61")]
    /// The relation to another user changed; for the user's devices.
    Contact {
        /// The user.
        user: UserId,
        /// The other user.
        other: UserId,
        /// The new relation.
        relation: Relation,
        /// When it changed, milliseconds since the epoch.
        at_ms: u64,
    },
    #[serde(rename = "62")]
    /// A user blocked or unblocked another; for the user's devices.
    Block {
        /// The user.
        user: UserId,
        /// The other user.
        other: UserId,
        /// Whether the block is in force.
        blocked: Blocked,
    },
    #[serde(rename = "230")]
    /// A user's sections changed; for the user's devices.
    Sections {
        /// The user.
        user: UserId,
        /// The new sections, with the event's position in the feed.
        row: SectionsRow,
    },
    #[serde(rename = "231")]
    /// Somebody has entered this room without an event in its log.
    Resized(RoomId),
    #[serde(rename = "106")]
    /// A user saved a message, or took it out of the saved ones; for the user's devices.
    Saved {
        /// The user.
        user: UserId,
        /// The message's room.
        room: RoomId,
        /// Its seq.
        seq: u64,
        /// Saved or not.
        to: Switch,
    },
    #[serde(rename = "90")]
    /// A user changed visibility or status.
    Presence {
        /// The user.
        user: UserId,
        /// The new settings.
        row: PresenceRow,
    },
    #[serde(rename = "91")]
    /// A member's read markers changed. A member's message moves the room's marker without this event, if
    /// [`Extra::reads_room`](madang_model::row::Extra::reads_room); a reply in a thread is followed by it.
    Marked {
        /// The member.
        user: UserId,
        /// The room.
        room: RoomId,
        /// What was read, or made unread. `None`: the member has only begun to follow a thread.
        moved: Option<MarkerMove>,
        /// The counts, if nothing is unread; else only the log tells them.
        counts: Option<Box<UnreadCounts>>,
    },
}

/// Consecutive events of one room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventRun {
    /// The room.
    pub room: RoomId,
    /// The seq before the first one.
    pub after_seq: u64,
    /// The seq of the last one.
    pub seq: u64,
    /// Its position in the shard's feed.
    pub pos: u64,
}

/// Why a session ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SessionEnd {
    /// The user ended it.
    #[default]
    #[serde(rename = "1")]
    Revoked,
    /// The user logged in on more devices than allowed.
    #[serde(rename = "2")]
    DeviceLimit,
    /// The staff suspended the user.
    #[serde(rename = "3")]
    Suspended,
}

/// One event of a room, with its position.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomEvent {
    /// The room.
    pub room: RoomId,
    /// Its seq in the room, from 1.
    pub seq: u64,
    /// The event.
    pub row: EventRow,
    /// The current annotations, for a message that was read from the state.
    #[serde(default)]
    pub overlay: Option<Box<AnnotationsRow>>,
    /// Changes of older events caused by this one. Only in the feed.
    #[serde(default)]
    pub changes: Vec<LogChange>,
    /// In an open room, the present name of [`EventRow::named_user`]. From format 16 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<MemberName>>,
    /// Whom an edited or deleted message named until then, without its content. Only in the feed of this node's replica.
    #[serde(skip)]
    pub named_before: Option<Box<Extra>>,
    /// The rendered form, cached for all readers.
    #[serde(skip)]
    pub shown: RenderedEvent,
}

impl RoomEvent {
    /// An event without annotations or changes.
    pub fn new(room: RoomId, seq: u64, row: EventRow) -> Self {
        Self {
            room,
            seq,
            row,
            overlay: None,
            changes: Vec::new(),
            name: None,
            named_before: None,
            shown: RenderedEvent::default(),
        }
    }

    /// The run that has only this event.
    pub fn as_run(&self) -> EventRun {
        EventRun { room: self.room, after_seq: self.seq.saturating_sub(1), seq: self.seq, pos: self.row.pos }
    }

    /// Whether a member or a watcher must not get the events after this one.
    pub fn ends_membership(&self) -> bool {
        self.row.removed_user().is_some() || self.watch_change().is_some_and(|change| change.ends_watches())
    }

    /// What it means for those who watch the room.
    pub fn watch_change(&self) -> Option<WatchChange> {
        WatchChange::of(&self.row)
    }

    /// Applies a later change to this copy.
    pub fn apply_change(&mut self, change: &LogChange) {
        self.shown = RenderedEvent::default();
        self.overlay.clone_from(&change.overlay);
        if let Some(user) = &change.user {
            self.row.user.clone_from(user);
        }
        if let Some(body) = &change.body {
            self.row.body.clone_from(body);
            // If an edit event is rewritten, the edited message has changed again, so the old changes no
            // longer apply.
            self.changes = Vec::new();
        }
    }

    /// Approximate size in bytes, beside what every event has.
    pub fn approx_bytes(&self) -> usize {
        const CHANGE: usize = 64;
        let bodies = self.changes.iter().filter_map(|change| change.body.as_ref());
        let overlay = self.overlay.as_ref().map_or(0, |overlay| 32 * (1 + overlay.reactions.len()));
        let changes = self.changes.len() * CHANGE + bodies.map(EventBody::approx_bytes).sum::<usize>();
        self.row.body.approx_bytes() + overlay + changes
    }
}

/// A cache for the rendered form of an event, so that it is encoded once for all readers. It belongs to one
/// copy of the event in memory: it is never sent or cloned, and ignored by comparisons.
#[derive(Default)]
pub struct RenderedEvent(OnceLock<Box<dyn Any + Send + Sync>>);

impl RenderedEvent {
    /// The rendered form; `make` creates it at the first call. `None` if a value of another type is cached
    /// here.
    pub fn get_or<T: Any + Send + Sync>(&self, make: impl FnOnce() -> T) -> Option<&T> {
        self.0.get_or_init(|| Box::new(make())).downcast_ref()
    }
}

impl Clone for RenderedEvent {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for RenderedEvent {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for RenderedEvent {}

impl std::fmt::Debug for RenderedEvent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(if self.0.get().is_some() { "Shown" } else { "not shown" })
    }
}

/// A change of an event in a room's log, for updating copies in memory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogChange {
    /// Seq of the changed event.
    pub seq: u64,
    /// The new content, if it was rewritten.
    pub body: Option<EventBody>,
    /// The new annotations.
    pub overlay: Option<Box<AnnotationsRow>>,
    /// Who stands for its erased user. From format 16 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<UserId>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn how_an_event_looks_is_made_once_and_again_after_it_was_rewritten() {
        let user = UserId::parse("minji").unwrap();
        let row =
            EventRow { at_ms: 1, user, body: EventBody::Joined, messages: 0, pos: 1, messages_in_threads: 0 };
        let mut event = RoomEvent::new(RoomId([1; 16]), 3, row);
        assert_eq!(event.shown.get_or(|| 1), Some(&1));
        assert_eq!(event.shown.get_or(|| 2), Some(&1));
        assert_eq!(event.shown.get_or(|| "another kind"), None);
        assert_eq!(event.clone().shown.get_or(|| 3), Some(&3), "a copy has not been shown");
        event.apply_change(&LogChange { seq: 3, body: Some(EventBody::Left), overlay: None, user: None });
        assert_eq!((event.shown.get_or(|| 4), event.row.body), (Some(&4), EventBody::Left));
    }
}
