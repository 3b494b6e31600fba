//! A frame encoder for tests.

use bytes::Bytes;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{
    AccountNotifications, Blocked, NotificationSubject, PresenceRow, Relation, RoomNotifications,
    SectionsRow, Switch, UnreadCounts, Until,
};
use madang_rules::event::RoomEvent;

use crate::presence::{Availability, VisiblePresence};
use crate::session::feed_position::Positions;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::shed::{ShedClass, ShedLevel};
use crate::session::views::Signals;
use crate::session::views::{PageNotification, RoomView, WatchEnd};
use crate::signals::live_parts::LivePart;
use crate::signals::typing::Typing;
use crate::tests::fake_cluster::text_of;

/// Encodes frames as plain words, one line each.
pub(crate) struct Words;

impl FrameEncoder for Words {
    fn skip(&self, _: &RoomId, after: u64, through: u64) -> Bytes {
        format!("skip {after}..{through}\n").into()
    }

    fn crowd(&self, _: &RoomId, watchers: u64, signals: &Signals) -> Bytes {
        format!("crowd {watchers} {signals:?}\n").into()
    }

    fn unwatched(&self, _: &RoomId, why: WatchEnd) -> Bytes {
        format!("unwatched {why:?}\n").into()
    }

    fn event(&self, event: &RoomEvent) -> Bytes {
        format!("{} {}\n", event.seq, text_of(event)).into()
    }

    fn room_added(&self, room: RoomView) -> Bytes {
        format!("added {}\n", room.head.title).into()
    }

    fn room_removed(&self, _: &RoomId) -> Bytes {
        Bytes::from_static(b"removed\n")
    }

    fn read(&self, _: &RoomId, mark: UnreadCounts) -> Bytes {
        format!("read {} {}\n", mark.read_seq, mark.unread).into()
    }

    fn my_notifications(&self, notify: AccountNotifications) -> Bytes {
        format!("my_notifications {notify:?}").into()
    }

    fn my_room(&self, _: &RoomId, quiet: Until, pinned_ms: u64, _: RoomNotifications) -> Bytes {
        Bytes::from(format!("my room {} {pinned_ms}\n", quiet.0))
    }

    fn inbox(&self, unread: u32, _: &[NotificationSubject]) -> Bytes {
        Bytes::from(format!("inbox {unread}\n"))
    }

    fn notification(&self, notification: &PageNotification) -> Bytes {
        Bytes::from(format!("notification {}\n", notification.id))
    }

    fn receipt(&self, _: &RoomId, user: &UserId, read_seq: u64, received_seq: u64) -> Bytes {
        Bytes::from(format!("receipt {user} {read_seq} {received_seq}"))
    }

    fn contact(&self, other: &UserId, relation: Relation, _: u64) -> Bytes {
        Bytes::from(format!("contact {other} {relation:?}"))
    }

    fn sections(&self, row: &SectionsRow) -> Bytes {
        Bytes::from(format!("sections {}", row.version))
    }

    fn saved(&self, _: &RoomId, seq: u64, to: Switch) -> Bytes {
        Bytes::from(format!("saved {seq} {to:?}"))
    }

    fn block(&self, other: &UserId, blocked: Blocked) -> Bytes {
        Bytes::from(format!("block {other} {blocked:?}"))
    }

    fn presence(&self, user: &UserId, shown: &VisiblePresence) -> Bytes {
        let state = match shown.state {
            Availability::Online => "online",
            Availability::Idle => "idle",
            Availability::Offline => "offline",
        };
        let status = shown.status.as_ref().map_or(String::new(), |status| format!(" ({})", status.text));
        format!("{user} {state}{status}\n").into()
    }

    fn lines(&self, lines: &[Bytes]) -> Bytes {
        lines.concat().into()
    }

    fn my_presence(&self, row: &PresenceRow) -> Bytes {
        format!("you are {:?}\n", row.visibility).into()
    }

    fn typing(&self, _: &RoomId, user: &UserId, typing: Typing) -> Bytes {
        format!("{user} types: {typing:?}\n").into()
    }

    fn part(&self, part: &LivePart) -> Bytes {
        format!("part {} {}\n", part.offset, part.text).into()
    }

    fn shed(&self, _: &RoomId, level: ShedLevel, _: &[ShedClass], _: u64) -> Bytes {
        format!("shed {}\n", level.map_or("none", ShedClass::name)).into()
    }

    fn head(&self, _: &RoomId, last_seq: u64) -> Bytes {
        format!("head {last_seq}\n").into()
    }

    fn profile_changed(&self, user: &UserId) -> Bytes {
        format!("profile {user}\n").into()
    }

    fn size(&self, _: &RoomId, members: u64) -> Bytes {
        format!("size {members}\n").into()
    }

    fn cursor(&self, positions: &Positions) -> Bytes {
        format!("told {}\n", positions.of(ShardId(0))).into()
    }
}
