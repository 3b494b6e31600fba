//! Finds the people whom an event of a room concerns, and why. What they make of it is decided at their homes.

use std::collections::{BTreeMap, BTreeSet};

use madang_cluster::{ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AutomaticAuthor, EventBody, Everybody, Extra, MemberRow, MemberState, NotificationReason as Reason,
    NotificationSubject as Subject, RoomRow, Switch,
};
use madang_rules::event::RoomEvent;

use super::wire::UserNotice;

/// In rooms with more people, only mentions, replies and threads call.
pub(super) const MEMBERS_CALLED_MAX: u64 = 100;
/// The newest replies of a thread whose authors are in it.
const THREAD_REPLIES: usize = 100;
/// Bytes of events that are read at once.
const READ_BYTES_MAX: usize = 256 * 1024;
/// Members that are read at once.
const MEMBERS_AT_ONCE: usize = 200;
/// The first members that are read: all of most rooms, and so few that they need no other thread.
const FIRST_MEMBERS: usize = 16;

/// Whom an event concerns.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Concerned {
    /// These users.
    pub(super) notices: Vec<UserNotice>,
    /// All other members too, for this reason.
    pub(super) everybody: Option<Reason>,
}

/// Whether [`find`] may return anything.
pub(super) fn may_concern(body: &EventBody) -> bool {
    match body {
        EventBody::Message { .. } => !body.is_imported(),
        EventBody::Reacted { to, .. } => *to == Switch::On,
        EventBody::Invited { .. } | EventBody::Created { .. } => true,
        _ => false,
    }
}

/// Finds the people whom an event concerns. Members who have read it already are left out.
pub(super) async fn find(reader: &ShardReader, event: &RoomEvent) -> Result<Concerned, ClusterError> {
    if !may_concern(&event.row.body) {
        return Ok(Concerned::default());
    }
    let Some(room) = reader.room(&event.room).await? else { return Ok(Concerned::default()) };
    let mut found = Concerned::default();
    let mut reasons: BTreeMap<UserId, (Subject, Reason)> = BTreeMap::new();
    match &event.row.body {
        // Whatever is said in a room of two is said to the other one.
        EventBody::Message { .. } if room.pair.is_some() => {
            found.everybody = Some(Reason::Direct);
            return Ok(found);
        }
        EventBody::Message { extra, .. } => {
            let plain = Extra::default();
            let extra = extra.as_deref().unwrap_or(&plain);
            reasons = by_content(reader, event, extra).await?;
            found.everybody = everybody(&room, extra);
        }
        EventBody::Reacted { target, .. } => {
            if let Some(author) = author(reader, &event.room, *target).await? {
                reasons.insert(author, (Subject::Reactions(event.room, *target), Reason::Reaction));
            }
        }
        EventBody::Invited { target } => {
            let member = reader.member(&event.room, target).await?;
            let is_open = member.is_some_and(|row| row.state == MemberState::Invited);
            found.notices.extend(is_open.then(|| invitation(event, target)));
            return Ok(found);
        }
        // The first members are invited with the room, without events of their own.
        EventBody::Created { .. } => {
            let members = reader.members(&event.room, "", None, MEMBERS_AT_ONCE).await?;
            let invited = members.iter().filter(|(_, row)| row.state == MemberState::Invited);
            found.notices = invited.map(|(user, _)| invitation(event, user)).collect();
            return Ok(found);
        }
        _ => return Ok(found),
    }
    reasons.remove(&event.row.user);
    if reasons.is_empty() {
        return Ok(found);
    }
    let members = reader.members_among(&event.room, reasons.keys().cloned().collect()).await?;
    for (user, row) in members {
        if let Some((subject, reason)) = reasons.remove(&user).filter(|_| is_unread(&row, event.seq)) {
            found.notices.push(notice(event, user, subject, reason));
        }
    }
    Ok(found)
}

/// A page of the members whom a message to everybody concerns, without those who are called for a better reason;
/// and the last one that was looked at; `None`: there are no more.
pub(super) async fn members(
    reader: &ShardReader,
    event: &RoomEvent,
    (reason, named): (Reason, &BTreeSet<UserId>),
    after: Option<&UserId>,
) -> Result<(Vec<UserNotice>, Option<UserId>), ClusterError> {
    let limit = if after.is_none() { FIRST_MEMBERS } else { MEMBERS_AT_ONCE };
    let members = reader.members(&event.room, "", after, limit).await?;
    let last = members.get(limit - 1).map(|(user, _)| user.clone());
    let is_concerned = |user: &UserId, row: &MemberRow| {
        *user != event.row.user && !named.contains(user) && is_unread(row, event.seq)
    };
    let concerned = members.into_iter().filter(|(user, row)| is_concerned(user, row));
    let notices = concerned.map(|(user, _)| notice(event, user, Subject::Room(event.room), reason)).collect();
    Ok((notices, last))
}

fn is_unread(row: &MemberRow, seq: u64) -> bool {
    row.state == MemberState::Joined && row.read_seq < seq
}

fn everybody(room: &RoomRow, extra: &Extra) -> Option<Reason> {
    if extra.mentions.everybody == Everybody::Yes {
        return Some(Reason::Everybody);
    }
    // Whoever writes by a webhook is in no room, so that somebody alone in it is called too.
    let is_by_member = !matches!(extra.automatic, Some(AutomaticAuthor::Webhook { .. }));
    let others = room.joined.saturating_sub(u64::from(is_by_member));
    let is_called = extra.thread.is_none() && others > 0 && room.joined <= MEMBERS_CALLED_MAX;
    is_called.then_some(Reason::Message)
}

/// Those whom a message names: by mention, as a reply, or in its thread. The strongest reason counts.
async fn by_content(
    reader: &ShardReader,
    event: &RoomEvent,
    extra: &Extra,
) -> Result<BTreeMap<UserId, (Subject, Reason)>, ClusterError> {
    let mut reasons = BTreeMap::new();
    let subject = match &extra.thread {
        Some(thread) => Subject::Thread(event.room, thread.root),
        None => Subject::Room(event.room),
    };
    if let Some(thread) = &extra.thread {
        let page = LogPage::Newest;
        let replies = reader.thread(&event.room, thread.root, page, THREAD_REPLIES, READ_BYTES_MAX).await?;
        let root = author(reader, &event.room, thread.root).await?;
        let authors = replies.events.iter().map(|reply| reply.row.user.clone()).chain(root);
        reasons.extend(authors.map(|user| (user, (subject.clone(), Reason::Thread))));
    }
    if let Some(reply) = extra.reply
        && let Some(author) = author(reader, &event.room, reply).await?
    {
        reasons.insert(author, (subject.clone(), Reason::Reply));
    }
    reasons
        .extend(extra.mentions.users.iter().map(|user| (user.clone(), (subject.clone(), Reason::Mention))));
    Ok(reasons)
}

async fn author(reader: &ShardReader, room: &RoomId, seq: u64) -> Result<Option<UserId>, ClusterError> {
    Ok(reader.event(room, seq).await?.map(|event| event.row.user.clone()))
}

fn invitation(event: &RoomEvent, user: &UserId) -> UserNotice {
    notice(event, user.clone(), Subject::Invitation(event.room), Reason::Invitation)
}

fn notice(event: &RoomEvent, to: UserId, subject: Subject, reason: Reason) -> UserNotice {
    let by = event.row.user.clone();
    UserNotice { to, subject, reason, by, seq: event.seq, at_ms: event.row.at_ms, is_hot: false }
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
            [0, 1, 2, MEMBERS_CALLED_MAX, MEMBERS_CALLED_MAX + 1].map(|joined| {
                let room =
                    RoomRow { joined, ..RoomRow::new(RoomKind::Group, String::new(), String::new(), 0) };
                everybody(&room, &Extra { automatic: automatic.clone(), ..Extra::default() }).is_some()
            })
        };
        assert_eq!(called(&None), [false, false, true, true, false]);
        assert_eq!(called(&by_webhook), [false, true, true, true, false], "its author is in no room");
    }
}
