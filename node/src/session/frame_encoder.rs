//! Encodes pushes as frames of `madang.v1+json`. Each is encoded once for all its receivers.

use bytes::Bytes;
use madang_actors::presence::VisiblePresence;
use madang_actors::session::feed_position::{Cursors, Positions};
use madang_actors::session::frame_encoder::FrameEncoder;
use madang_actors::session::outbound::frame;
use madang_actors::session::shed::{ShedClass, ShedLevel};
use madang_actors::session::views::Signals;
use madang_actors::session::views::{PageNotification, RoomView, WatchEnd};
use madang_actors::signals::live_parts::LivePart;
use madang_actors::signals::typing::Typing;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AccountNotifications, Blocked, NotificationSubject, PresenceRow, Relation, RoomNotifications,
    SectionsRow, Switch, UnreadCounts, Until,
};
use madang_protocol::Push;
use madang_protocol::messages::reading::ReadMark;
use madang_protocol::rows::until_ms;
use madang_protocol::watching::UnwatchReason;
use madang_rules::event::RoomEvent;
use madang_service::service::responses;

/// Writes pushes as JSON.
pub struct JsonFrames {
    cursors: Cursors,
}

impl JsonFrames {
    /// `cursors` are those of the cluster.
    pub fn new(cursors: Cursors) -> Self {
        Self { cursors }
    }
}

impl FrameEncoder for JsonFrames {
    fn event(&self, event: &RoomEvent) -> Bytes {
        encode(&Push::Event(responses::event(event)))
    }

    fn room_added(&self, room: RoomView) -> Bytes {
        encode(&Push::RoomAdded(responses::room(room)))
    }

    fn room_removed(&self, room: &RoomId) -> Bytes {
        encode(&Push::RoomRemoved { room: *room })
    }

    fn read(&self, room: &RoomId, mark: UnreadCounts) -> Bytes {
        let mark = ReadMark::from(mark);
        encode(&Push::Read {
            room: *room,
            read_seq: mark.read_seq,
            room_read_seq: mark.room_read_seq,
            unread: mark.unread,
            mentions: mark.mentions,
            unread_in_threads: mark.unread_in_threads,
            threads: mark.threads,
            last_seq: mark.last_seq,
            read_version: mark.read_version,
        })
    }

    fn my_notifications(&self, notify: AccountNotifications) -> Bytes {
        encode(&Push::MyNotifications { notify: notify.into() })
    }

    fn my_room(&self, room: &RoomId, quiet: Until, pinned_ms: u64, notify: RoomNotifications) -> Bytes {
        let (quiet_until_ms, pinned) = (until_ms(quiet), pinned_ms > 0);
        let notify_all = notify == RoomNotifications::ChosenAll;
        encode(&Push::MyRoom { room: *room, quiet_until_ms, pinned, notify: notify.into(), notify_all })
    }

    fn inbox(&self, unread: u32, read: &[NotificationSubject]) -> Bytes {
        encode(&Push::Inbox { unread, read: read.iter().map(NotificationSubject::tag).collect() })
    }

    fn notification(&self, notification: &PageNotification) -> Bytes {
        let push = if notification.change.is_some() { Push::NotificationChanged } else { Push::Notification };
        encode(&push(responses::notification(notification)))
    }

    fn receipt(&self, room: &RoomId, user: &UserId, read_seq: u64, received_seq: u64) -> Bytes {
        encode(&Push::Receipt { room: *room, user: user.clone(), read_seq, received_seq })
    }

    fn contact(&self, other: &UserId, relation: Relation, at_ms: u64) -> Bytes {
        encode(&Push::Contact { user: other.clone(), state: relation.into(), at_ms })
    }

    fn sections(&self, row: &SectionsRow) -> Bytes {
        encode(&Push::Sections(row.clone().into()))
    }

    fn saved(&self, room: &RoomId, seq: u64, to: Switch) -> Bytes {
        encode(&Push::Saved { room: *room, seq, saved: to == Switch::On })
    }

    fn block(&self, other: &UserId, blocked: Blocked) -> Bytes {
        encode(&Push::Block { user: other.clone(), blocked: blocked == Blocked::Yes })
    }

    fn presence(&self, user: &UserId, shown: &VisiblePresence) -> Bytes {
        line(&Push::Presence(responses::presence(user, shown))).into()
    }

    fn profile_changed(&self, user: &UserId) -> Bytes {
        line(&Push::ProfileChanged { user: user.clone() }).into()
    }

    fn lines(&self, lines: &[Bytes]) -> Bytes {
        frame::text(&lines.join(&b'\n'))
    }

    fn my_presence(&self, row: &PresenceRow) -> Bytes {
        encode(&Push::MyPresence(row.into()))
    }

    fn typing(&self, room: &RoomId, user: &UserId, typing: Typing) -> Bytes {
        encode(&Push::Typing { room: *room, user: user.clone(), on: typing == Typing::On })
    }

    fn part(&self, part: &LivePart) -> Bytes {
        encode(&Push::Part { room: part.room, seq: part.seq, offset: part.offset, text: part.text.clone() })
    }

    fn shed(&self, room: &RoomId, level: ShedLevel, taken: &[ShedClass], spread_ms: u64) -> Bytes {
        let shed = taken.iter().map(|class| class.name()).collect();
        encode(&Push::Shed { room: *room, level: level.map_or("none", ShedClass::name), shed, spread_ms })
    }

    fn head(&self, room: &RoomId, last_seq: u64) -> Bytes {
        encode(&Push::Head { room: *room, last_seq })
    }

    fn size(&self, room: &RoomId, members: u64) -> Bytes {
        encode(&Push::Size { room: *room, members })
    }

    fn skip(&self, room: &RoomId, after: u64, through: u64) -> Bytes {
        encode(&Push::Skip { room: *room, after, through })
    }

    fn crowd(&self, room: &RoomId, watchers: u64, signals: &Signals) -> Bytes {
        encode(&Push::Crowd { room: *room, watchers, signals: signals.clone() })
    }

    fn unwatched(&self, room: &RoomId, why: WatchEnd) -> Bytes {
        let reason = match why {
            WatchEnd::Left => UnwatchReason::Left,
            WatchEnd::Banned => UnwatchReason::Banned,
            WatchEnd::Closed => UnwatchReason::Closed,
            WatchEnd::Deleted => UnwatchReason::Deleted,
        };
        encode(&Push::Unwatched { room: *room, reason })
    }

    fn cursor(&self, told: &Positions) -> Bytes {
        encode(&Push::Cursor(self.cursors.text(told)))
    }
}

/// Encodes a push as a frame.
pub(super) fn encode(push: &Push) -> Bytes {
    frame::text(line(push).as_bytes())
}

/// Encodes a push as one line of a frame.
fn line(push: &Push) -> String {
    push.to_json().unwrap_or_else(|error| {
        // Cannot happen for these types. An empty object is a harmless replacement.
        tracing::error!(%error, "a push cannot be written");
        "{}".to_owned()
    })
}
