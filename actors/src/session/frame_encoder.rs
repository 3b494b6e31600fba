//! The interface that encodes pushes as frames. The node implements it, because it owns the client protocol's
//! JSON.

use bytes::Bytes;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AccountNotifications, Blocked, NotificationSubject, PresenceRow, Relation, RoomNotifications,
    SectionsRow, Switch, UnreadCounts, Until,
};
use madang_rules::event::RoomEvent;

use crate::session::feed_position::Positions;
use crate::session::shed::{ShedClass, ShedLevel};
use crate::session::views::Signals;
use crate::session::views::{LivePart, PageNotification, RoomView, Typing, VisiblePresence, WatchEnd};

/// Encodes each push once. The same frame goes to every connection.
pub trait FrameEncoder: Send + Sync + 'static {
    /// `event`: an event of a room's log.
    fn event(&self, event: &RoomEvent) -> Bytes;

    /// `room_added`: a room as one user sees it.
    fn room_added(&self, room: RoomView) -> Bytes;

    /// `room_removed`.
    fn room_removed(&self, room: &RoomId) -> Bytes;

    /// `read`: a read marker of the user changed.
    fn read(&self, room: &RoomId, mark: UnreadCounts) -> Bytes;

    /// `my_room`: the user changed their own settings for a room.
    fn my_room(&self, room: &RoomId, quiet: Until, pinned_ms: u64, notify: RoomNotifications) -> Bytes;

    /// `my_notifications`: the user changed which messages notify the account.
    fn my_notifications(&self, notify: AccountNotifications) -> Bytes;

    /// `inbox`: how many entries of the user's inbox are unread, and what was read.
    fn inbox(&self, unread: u32, read: &[NotificationSubject]) -> Bytes;

    /// `notification`: the page shows it.
    fn notification(&self, notification: &PageNotification) -> Bytes;

    /// `receipt`: how far a member of a room has read and received.
    fn receipt(&self, room: &RoomId, user: &UserId, read_seq: u64, received_seq: u64) -> Bytes;

    /// `contact`: the user's relation to another user changed.
    fn contact(&self, other: &UserId, relation: Relation, at_ms: u64) -> Bytes;

    /// `block`: the user blocked or unblocked another user.
    fn block(&self, other: &UserId, blocked: Blocked) -> Bytes;

    /// `sections`: the user changed the sections of the room list.
    fn sections(&self, row: &SectionsRow) -> Bytes;

    /// `saved`: the user saved a message, or took it out of the saved ones.
    fn saved(&self, room: &RoomId, seq: u64, to: Switch) -> Bytes;

    /// `presence`: a user's presence changed. One line of a frame.
    fn presence(&self, user: &UserId, shown: &VisiblePresence) -> Bytes;

    /// `profile_changed`. One line of a frame.
    fn profile_changed(&self, user: &UserId) -> Bytes;

    /// A frame of several lines.
    fn lines(&self, lines: &[Bytes]) -> Bytes;

    /// `my_presence`: the user changed their presence settings on one device.
    fn my_presence(&self, row: &PresenceRow) -> Bytes;

    /// `typing`: a user types in a room, or has stopped.
    fn typing(&self, room: &RoomId, user: &UserId, typing: Typing) -> Bytes;

    /// `part`: new text of a live message.
    fn part(&self, part: &LivePart) -> Bytes;

    /// `shed`: a room's shed level, what is left out at that level, and over how many milliseconds clients
    /// spread their requests.
    fn shed(&self, room: &RoomId, level: ShedLevel, taken: &[ShedClass], spread_ms: u64) -> Bytes;

    /// `head`: the newest seq of a room's log. The client reads events that were not pushed.
    fn head(&self, room: &RoomId, last_seq: u64) -> Bytes;

    /// `size`: how many members have joined a room.
    fn size(&self, room: &RoomId, members: u64) -> Bytes;

    /// `skip`: watchers do not get the events after `after`, up to `through`.
    fn skip(&self, room: &RoomId, after: u64, through: u64) -> Bytes;

    /// `crowd`: how many watch a room, and their signals since the last push.
    fn crowd(&self, room: &RoomId, watchers: u64, signals: &Signals) -> Bytes;

    /// `unwatched`: the server has ended a watch.
    fn unwatched(&self, room: &RoomId, why: WatchEnd) -> Bytes;

    /// `cursor`: everything up to these positions was sent.
    fn cursor(&self, positions: &Positions) -> Bytes;
}
