//! Finds the people whom an event of a room concerns, and why. What they make of it is decided at their homes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    EventBody, Everybody, Extra, MemberRow, MemberState, Mentions, NotificationReason as Reason,
    NotificationSubject as Subject, RoomClass, RoomRow, Switch,
};
use madang_rules::event::RoomEvent;

use crate::notifications::content::messages::{
    author, everybody, in_thread, is_open_invitation, is_read_by_author, is_unfollowed,
    live_message_ended_by, news_seq, only_thread, says_nothing_yet, subject_of,
};
use crate::notifications::wire::UserNotice;

/// Members that are read at once.
const MEMBERS_AT_ONCE: usize = 200;
/// The first members that are read: all of most rooms, and so few that they need no other thread.
const FIRST_MEMBERS: usize = 16;

/// A notice, and the row of the member whom it concerns.
pub(super) type NoticeToMember = (UserNotice, MemberRow);

/// Whom an event concerns.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Concerned {
    /// These users.
    pub(super) notices: Vec<NoticeToMember>,
    /// All other members too.
    pub(super) everybody: Option<ToEverybody>,
    /// The live message that the event ends.
    pub(super) ended: Option<Arc<RoomEvent>>,
}

/// A message that concerns all members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ToEverybody {
    pub(super) message: Arc<RoomEvent>,
    pub(super) subject: Subject,
    pub(super) reason: Reason,
    /// But these, who are called for a better reason, or were before.
    pub(super) named: BTreeSet<UserId>,
    /// The users of a direct room, whose rows are read without a scan.
    pub(super) pair: Option<(UserId, UserId)>,
    /// The room's class, for a plain message. In a large room it concerns only the subscribers.
    pub(super) class: RoomClass,
}

/// Which members of a room are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum MemberScope {
    All,
    /// Those who have chosen to be notified of all messages.
    Subscribers,
}

/// For whom an event may have ended a cause.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct EndedFor {
    pub(super) users: Vec<UserId>,
    /// These members too.
    pub(super) scope: Option<MemberScope>,
}

/// Whether [`find`] or [`ended_for`] may return anything.
pub(super) fn may_concern(body: &EventBody) -> bool {
    match body {
        // A live message calls at its end.
        EventBody::Message { extra: Some(extra), .. } if extra.live.is_some() => false,
        EventBody::Message { .. } => !body.is_imported(),
        EventBody::Reacted { .. }
        | EventBody::Invited { .. }
        | EventBody::Created { .. }
        | EventBody::Edited { .. }
        | EventBody::Deleted { .. }
        | EventBody::Expired { .. }
        | EventBody::Left
        | EventBody::Kicked { .. }
        | EventBody::Banned { .. } => true,
        _ => false,
    }
}

/// Finds the people whom an event concerns. Members who have read it already are left out.
pub(super) async fn find(
    reader: &ShardReader,
    room: &RoomRow,
    event: &Arc<RoomEvent>,
) -> Result<Concerned, ClusterError> {
    let mut found = Concerned::default();
    let ended = live_message_ended_by(reader, event).await?;
    let event = ended.as_ref().unwrap_or(event);
    match &event.row.body {
        EventBody::Message { .. } if says_nothing_yet(event) => {}
        // Whatever is said in a room of two is said to the other one.
        EventBody::Message { .. } if room.pair.is_some() => {
            let message = Arc::clone(event);
            let subject = Subject::Room(event.room);
            let named = BTreeSet::new();
            found.everybody = Some(ToEverybody {
                message,
                subject,
                reason: Reason::Direct,
                named,
                pair: room.pair.clone(),
                class: RoomClass::Private,
            });
        }
        EventBody::Message { extra, .. } => {
            let plain = Extra::default();
            let extra = extra.as_deref().unwrap_or(&plain);
            let reasons = by_content(reader, &event.room, extra).await?;
            found = of_message(reader, Arc::clone(event), reasons, everybody(room, extra)).await?;
            if let Some(plain) = found.everybody.as_mut().filter(|to_all| to_all.reason == Reason::Message) {
                plain.class = RoomClass::of(room);
            }
        }
        EventBody::Edited { target, now: Some(now), .. } if room.pair.is_none() => {
            return new_in_edit(reader, event, *target, &now.mentions).await;
        }
        EventBody::Reacted { target, to: Switch::On, .. } => {
            let to = author(reader, &event.room, *target).await?.map(|author| (author, Reason::Reaction));
            let subject = Subject::Reactions(event.room, *target);
            found.notices = to_members(reader, event, &subject, to.into_iter().collect()).await?;
        }
        EventBody::Invited { target } => {
            let member = reader.member(&event.room, target).await?;
            let open = member.filter(|row| is_open_invitation(row, &event.row.user, event.seq));
            found.notices.extend(open.map(|row| (invitation(event, target), row)));
        }
        // The first members are invited with the room, without events of their own.
        EventBody::Created { .. } => {
            let members = reader.members(&event.room, "", None, MEMBERS_AT_ONCE).await?;
            let invited = members.into_iter().filter(|(_, row)| row.state == MemberState::Invited);
            found.notices = invited.map(|(user, row)| (invitation(event, &user), row)).collect();
        }
        _ => {}
    }
    Ok(Concerned { ended, ..found })
}

/// Finds the people for whom an event may have ended a cause. An edit counts: it changes the words.
pub(super) async fn ended_for(reader: &ShardReader, event: &RoomEvent) -> Result<EndedFor, ClusterError> {
    let all = EndedFor { users: Vec::new(), scope: Some(MemberScope::All) };
    let users = match &event.row.body {
        EventBody::Expired { .. } => return Ok(all),
        EventBody::Reacted { target, to: Switch::Off, .. } => author(reader, &event.room, *target).await?,
        // A live message has called nobody before its end.
        EventBody::Edited { now: Some(now), .. } if now.live.is_some() => None,
        EventBody::Edited { target, .. } | EventBody::Deleted { target, .. } => {
            let large =
                reader.room(&event.room).await?.filter(|room| RoomClass::of(room) == RoomClass::Large);
            let before =
                event.named_before.as_deref().filter(|before| before.mentions.everybody == Everybody::No);
            let Some((room, before)) = large.zip(before) else {
                return Ok(all);
            };
            // Its author may have been told of reactions.
            let named = by_content(reader, &event.room, before).await?.into_keys();
            let users = named.chain(author(reader, &event.room, *target).await?).collect();
            return Ok(EndedFor { users, scope: everybody(&room, before).map(|_| MemberScope::Subscribers) });
        }
        _ => event.row.removed_user().cloned(),
    };
    Ok(EndedFor { users: users.into_iter().collect(), scope: None })
}

async fn of_message(
    reader: &ShardReader,
    message: Arc<RoomEvent>,
    mut reasons: BTreeMap<UserId, Reason>,
    to_all: Option<Reason>,
) -> Result<Concerned, ClusterError> {
    reasons.retain(|_, reason| Some(*reason) > to_all);
    let subject = subject_of(&message);
    let named = reasons.keys().cloned().collect();
    let notices = to_members(reader, &message, &subject, reasons).await?;
    let everybody = to_all.map(|reason| ToEverybody {
        message,
        subject,
        reason,
        named,
        pair: None,
        class: RoomClass::default(),
    });
    Ok(Concerned { notices, everybody, ended: None })
}

/// Those whom a message mentions since an edit, and did not before.
async fn new_in_edit(
    reader: &ShardReader,
    edit: &RoomEvent,
    target: u64,
    now: &Mentions,
) -> Result<Concerned, ClusterError> {
    let Some(mut message) = reader.event(&edit.room, target).await? else { return Ok(Concerned::default()) };
    // The log does not say who is new. Then the message is told once more with its own time, and inboxes drop repeats.
    let before = edit.named_before.as_ref().map(|before| before.mentions.clone());
    if before.is_some() {
        Arc::make_mut(&mut message).row.at_ms = edit.row.at_ms;
    }
    let before = before.unwrap_or_default();
    let new =
        now.users.iter().filter(|user| before.everybody == Everybody::No && !before.users.contains(user));
    let reasons = new.map(|user| (user.clone(), Reason::Mention)).collect();
    let to_all = (before.everybody, now.everybody) == (Everybody::No, Everybody::Yes);
    let mut found = of_message(reader, message, reasons, to_all.then_some(Reason::Everybody)).await?;
    if let Some(everybody) = &mut found.everybody {
        everybody.named.extend(before.users);
    }
    Ok(found)
}

/// The notices for those of these users who are members, and have neither read the event nor unfollowed its thread.
async fn to_members(
    reader: &ShardReader,
    event: &RoomEvent,
    subject: &Subject,
    mut reasons: BTreeMap<UserId, Reason>,
) -> Result<Vec<NoticeToMember>, ClusterError> {
    reasons.remove(&event.row.user);
    if reasons.is_empty() {
        return Ok(Vec::new());
    }
    let members = reader.members_among(&event.room, reasons.keys().cloned().collect()).await?;
    let unread = members.into_iter().filter(|(_, row)| is_unread(row, event));
    let of_member = |(user, row): (UserId, MemberRow)| {
        let reason = *reasons.get(&user)?;
        if is_unfollowed(&row, event, reason) {
            return None;
        }
        Some((notice(event, user, subject.clone(), reason), row))
    };
    Ok(unread.filter_map(of_member).collect())
}

/// So many pages of a room's members, and the last one of them; `None`: there are no more.
pub(super) async fn members(
    reader: &ShardReader,
    room: &RoomId,
    scope: MemberScope,
    mut after: Option<UserId>,
    pages: usize,
) -> Result<(Vec<(UserId, MemberRow)>, Option<UserId>), ClusterError> {
    let mut members = Vec::new();
    for _ in 0..pages {
        if scope == MemberScope::Subscribers {
            let page = reader.subscribers(room, after.as_ref(), MEMBERS_AT_ONCE).await?;
            after = page.get(MEMBERS_AT_ONCE - 1).map(|(user, _)| user.clone());
            let users = page.into_iter().filter_map(|(user, row)| row.is_on.then_some(user)).collect();
            members.extend(reader.members_among(room, users).await?);
        } else {
            let limit = if after.is_none() { FIRST_MEMBERS } else { MEMBERS_AT_ONCE };
            let page = reader.members(room, "", after.as_ref(), limit).await?;
            after = page.get(limit - 1).map(|(user, _)| user.clone());
            members.extend(page);
        }
        if after.is_none() {
            break;
        }
    }
    Ok((members, after))
}

impl ToEverybody {
    /// The notices for so many pages of members, and the last of those members; `None`: there are no more.
    pub(super) async fn pages(
        &self,
        reader: &ShardReader,
        after: Option<UserId>,
        pages: usize,
    ) -> Result<(Vec<NoticeToMember>, Option<UserId>), ClusterError> {
        let RoomEvent { room, row, .. } = &*self.message;
        if let Some((one, other)) = &self.pair {
            let mut members = Vec::new();
            for user in BTreeSet::from([one, other]).into_iter().filter(|user| **user != row.user) {
                members.extend(reader.member(room, user).await?.map(|member| (user.clone(), member)));
            }
            return Ok((self.notices(members), None));
        }
        let scope = if self.class == RoomClass::Large { MemberScope::Subscribers } else { MemberScope::All };
        let (members, last) = members(reader, room, scope, after, pages).await?;
        Ok((self.notices(members), last))
    }

    /// The notice for its own author, who may not have read the older messages that it stands for.
    pub(super) async fn to_author(
        &self,
        reader: &ShardReader,
    ) -> Result<Option<NoticeToMember>, ClusterError> {
        let RoomEvent { room, row, .. } = &*self.message;
        if is_read_by_author(&row.body) {
            return Ok(None);
        }
        let member = reader.member(room, &row.user).await?.filter(|member| is_unread(member, &self.message));
        Ok(member.map(|member| (self.notice_to(row.user.clone()), member)))
    }

    fn notice_to(&self, user: UserId) -> UserNotice {
        UserNotice { class: self.class, ..notice(&self.message, user, self.subject.clone(), self.reason) }
    }

    /// The notices for those of these members whom it concerns.
    fn notices(&self, members: Vec<(UserId, MemberRow)>) -> Vec<NoticeToMember> {
        let Self { message, named, reason, .. } = self;
        let is_concerned = |(user, row): &(UserId, MemberRow)| {
            *user != message.row.user
                && !named.contains(user)
                && is_unread(row, message)
                && !is_unfollowed(row, message, *reason)
        };
        let concerned = members.into_iter().filter(is_concerned);
        concerned.map(|(user, row)| (self.notice_to(user), row)).collect()
    }
}

fn is_unread(row: &MemberRow, event: &RoomEvent) -> bool {
    row.state == MemberState::Joined && !row.has_read(news_seq(event), only_thread(event))
}

/// Those whom a message names: by mention, as a reply, or in its thread. The strongest reason counts.
async fn by_content(
    reader: &ShardReader,
    room: &RoomId,
    extra: &Extra,
) -> Result<BTreeMap<UserId, Reason>, ClusterError> {
    let mut reasons = BTreeMap::new();
    if let Some(thread) = &extra.thread {
        reasons.extend(
            in_thread(reader, room, thread.root).await?.into_iter().map(|user| (user, Reason::Thread)),
        );
    }
    if let Some(reply) = extra.reply {
        reasons.extend(author(reader, room, reply).await?.map(|author| (author, Reason::Reply)));
    }
    reasons.extend(extra.mentions.users.iter().map(|user| (user.clone(), Reason::Mention)));
    Ok(reasons)
}

fn invitation(event: &RoomEvent, user: &UserId) -> UserNotice {
    notice(event, user.clone(), Subject::Invitation(event.room), Reason::Invitation)
}

fn notice(event: &RoomEvent, to: UserId, subject: Subject, reason: Reason) -> UserNotice {
    let by = event.row.user.clone();
    // A home drops a plain message whose seq is not above the last one that has rung.
    let seq = if reason == Reason::Message { news_seq(event) } else { event.seq };
    UserNotice {
        to,
        subject,
        reason,
        by,
        seq,
        at_ms: event.row.at_ms,
        is_hot: false,
        class: RoomClass::default(),
        since_ms: 0,
    }
}
