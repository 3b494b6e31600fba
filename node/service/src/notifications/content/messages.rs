//! What a message is to its readers: when it is news, in which thread it stands, and whether it concerns all members.

use std::collections::BTreeSet;
use std::sync::Arc;

use madang_cluster::{ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AutomaticAuthor, EventBody, Everybody, Extra, MemberRow, MemberState, NotificationReason as Reason,
    NotificationSubject as Subject, RoomClass, RoomRow,
};
use madang_rules::command::MarkerMove;
use madang_rules::event::RoomEvent;

/// The newest replies of a thread whose authors are in it.
const THREAD_REPLIES: usize = 100;
/// Bytes of events that are read at once.
pub(super) const READ_BYTES_MAX: usize = 256 * 1024;

/// The live message that this event ends, as if it were sent now.
pub(crate) async fn live_message_ended_by(
    reader: &ShardReader,
    event: &RoomEvent,
) -> Result<Option<Arc<RoomEvent>>, ClusterError> {
    let EventBody::Edited { target, now, .. } = &event.row.body else { return Ok(None) };
    // After a later edit only the message tells which event ended it.
    if now.as_ref().is_some_and(|now| now.live.is_none()) {
        return Ok(None);
    }
    let is_ended =
        |message: &Arc<RoomEvent>| extra_of(message).is_some_and(|extra| extra.live_end_seq == event.seq);
    let mut message = reader.event(&event.room, *target).await?.filter(is_ended);
    if let Some(message) = &mut message {
        Arc::make_mut(message).row.at_ms = event.row.at_ms;
    }
    Ok(message)
}

/// Whether it is a live message that is still being written, or has ended without a word.
pub(crate) fn says_nothing_yet(event: &RoomEvent) -> bool {
    let EventBody::Message { text, extra: Some(extra), .. } = &event.row.body else { return false };
    extra.is_being_written() || (extra.live.is_some() && text.is_empty())
}

/// Whether the author of a message has read the room by it. With a forward, or a server's message, older ones may stay unread.
pub(crate) fn is_read_by_author(body: &EventBody) -> bool {
    let EventBody::Message { extra, .. } = body else { return false };
    extra.as_deref().is_none_or(|extra| extra.reads_room() && extra.server.is_none())
}

/// Whether one of these moves of read markers has read the event.
pub(crate) fn is_read_by(moves: &[MarkerMove], event: &RoomEvent) -> bool {
    let thread = only_thread(event);
    let news = news_seq(event);
    moves.iter().any(|moved| match *moved {
        MarkerMove::All(seq) => news <= seq,
        MarkerMove::Room(seq) => news <= seq && thread.is_none(),
        MarkerMove::Thread { root, seq } => news <= seq && thread == Some(root),
        MarkerMove::Unread(_) | MarkerMove::Follow(_) | MarkerMove::Unfollow(_) => false,
    })
}

/// The seq that a marker must reach to read an event.
pub(crate) fn news_seq(event: &RoomEvent) -> u64 {
    extra_of(event).map_or(event.seq, |extra| extra.news_seq(event.seq))
}

fn extra_of(event: &RoomEvent) -> Option<&Extra> {
    match &event.row.body {
        EventBody::Message { extra, .. } => extra.as_deref(),
        _ => None,
    }
}

/// The root of a message's thread, if it stands only there.
pub(crate) fn only_thread(event: &RoomEvent) -> Option<u64> {
    extra_of(event)?.only_thread()
}

/// What a message in a room of many is about.
pub(crate) fn subject_of(message: &RoomEvent) -> Subject {
    let thread = extra_of(message).and_then(|extra| extra.thread);
    thread.map_or(Subject::Room(message.room), |thread| Subject::Thread(message.room, thread.root))
}

/// Why a message in a room of many concerns all members, or all subscribers of a large room, if it does.
pub(crate) fn everybody(room: &RoomRow, extra: &Extra) -> Option<Reason> {
    if extra.mentions.everybody == Everybody::Yes {
        return Some(Reason::Everybody);
    }
    // A webhook and a server are in no room, so that somebody alone in it is called too.
    let is_by_member =
        extra.server.is_none() && !matches!(extra.automatic, Some(AutomaticAuthor::Webhook { .. }));
    let others = room.joined.saturating_sub(u64::from(is_by_member));
    let is_called = extra.thread.is_none()
        && others > 0
        && (room.has_subscribers || RoomClass::of(room) != RoomClass::Large);
    is_called.then_some(Reason::Message)
}

/// Who wrote the root of a thread or one of its newest replies, or has asked to follow it. Some may have
/// [unfollowed](is_unfollowed) it.
pub(crate) async fn in_thread(
    reader: &ShardReader,
    room: &RoomId,
    root: u64,
) -> Result<BTreeSet<UserId>, ClusterError> {
    let replies = reader.thread(room, root, LogPage::Newest, THREAD_REPLIES, READ_BYTES_MAX).await?;
    let mut users: BTreeSet<UserId> = replies.events.iter().map(|reply| reply.row.user.clone()).collect();
    if let Some(root) = reader.event(room, root).await? {
        users.insert(root.row.user.clone());
        users.extend(root.overlay.iter().flat_map(|overlay| &overlay.followers).cloned());
    }
    Ok(users)
}

/// Whether a message that would concern a member for this reason does not, because the member has unfollowed its thread.
pub(crate) fn is_unfollowed(member: &MemberRow, message: &RoomEvent, reason: Reason) -> bool {
    let Some(extra) = extra_of(message) else { return false };
    let root = match reason {
        Reason::Thread | Reason::Reply => extra.thread.map(|thread| thread.root),
        // A reply that also stands in a direct room notifies like any message there.
        Reason::Direct => extra.only_thread(),
        _ => None,
    };
    extra.mentions.everybody == Everybody::No && root.is_some_and(|root| member.markers.has_unfollowed(root))
}

pub(crate) async fn author(
    reader: &ShardReader,
    room: &RoomId,
    seq: u64,
) -> Result<Option<UserId>, ClusterError> {
    Ok(reader.event(room, seq).await?.map(|event| event.row.user.clone()))
}

/// Whether the invitation at `seq` still concerns its user. With one of the system the user has joined at once, and it is open
/// until the user reads the room.
pub(crate) fn is_open_invitation(member: &MemberRow, by: &UserId, seq: u64) -> bool {
    member.state == MemberState::Invited || (by.is_server() && member.read_seq <= seq)
}

#[cfg(test)]
mod tests {
    use madang_model::id::LinkId;
    use madang_model::row::RoomKind;

    use super::*;

    #[test]
    fn a_message_calls_whoever_else_is_in_a_room_that_is_not_too_large() {
        let by_webhook = Some(AutomaticAuthor::Webhook { id: LinkId([1; 16]), name: "alerts".to_owned() });
        let called = |automatic: &Option<AutomaticAuthor>| {
            [0, 1, 2, RoomClass::SMALL_MEMBERS_MAX, RoomClass::SMALL_MEMBERS_MAX + 1].map(|joined| {
                let room =
                    RoomRow { joined, ..RoomRow::new(RoomKind::Group, String::new(), String::new(), 0) };
                everybody(&room, &Extra { automatic: automatic.clone(), ..Extra::default() }).is_some()
            })
        };
        assert_eq!(called(&None), [false, false, true, true, false]);
        assert_eq!(called(&by_webhook), [false, true, true, true, false], "its author is in no room");
    }
}
