//! No command exceeds its sender's role: every logged event, and every change of links, staff and reports, is
//! checked against the rows before the command.

use std::collections::BTreeMap;

use madang_model::id::{LinkSecret, RoomId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{
    Content, EventBody, Everybody, MemberRow, MemberState, Right, Role, RoomChange, RoomKind, RoomLife,
    RoomLink, RoomRow, StaffRole, Switch, table,
};

use crate::command::{
    Authority, Command, CrowdOp, LiveOp, MessageOp, ModerationOp, NewcomerOp, Op, RoomOp, StampedBy, SweepOp,
    WebhookOp,
};
use crate::event::RoomEvent;
use crate::room::links::link_id;
use crate::rows::{MemoryBase, RowSet};
use crate::time::BACK_MAX_MS;

/// A room as it was before a command.
pub(super) struct Before<'a> {
    base: &'a MemoryBase,
    room: RoomId,
    room_row: Option<RoomRow>,
}

impl<'a> Before<'a> {
    pub(super) fn new(base: &'a MemoryBase, room: RoomId) -> Self {
        let room_row = RowSet::new(base).load(table::ROOM, &room).unwrap();
        Self { base, room, room_row }
    }

    fn member(&self, user: &UserId) -> Option<MemberRow> {
        let rows = RowSet::new(self.base);
        if user.is_server() {
            let row = rows.load(table::SERVER_ROOM, &self.room).unwrap()?;
            return row.standing_of_keys(self.room_row.as_ref()?);
        }
        rows.load(table::MEMBER, (&self.room, user)).unwrap()
    }

    fn sender(&self, seq: u64) -> UserId {
        let row = RowSet::new(self.base).load(table::ROOM_LOG, (&self.room, seq)).unwrap();
        row.unwrap().user
    }

    fn links(&self, base: &MemoryBase) -> Vec<RoomLink> {
        let row = RowSet::new(base).load(table::LINKS, &self.room).unwrap();
        row.unwrap_or_default().links
    }

    /// Panics if the user was not allowed to cause the event. `op` is the operation behind it.
    pub(super) fn check(&self, event: &RoomEvent, op: &Op) {
        let user = &event.row.user;
        let Some(room_row) = &self.room_row else {
            return; // The room is being created.
        };
        if let Op::Room { room, user, op: RoomOp::UnlessMuted(op) } = op {
            assert!(self.member(user).is_none_or(|row| !row.muted.holds(event.row.at_ms)), "{event:?}");
            return self.check(event, &Op::Room { room: *room, user: user.clone(), op: (**op).clone() });
        }
        if matches!(op, Op::Room { op: RoomOp::ByOwningKey { .. }, .. }) {
            // The node checks which rooms a key governs.
            assert!(room_row.life != RoomLife::Deleted && !room_row.is_secret, "{event:?}");
            return;
        }
        if matches!(op, Op::Sweep(SweepOp::Erase { .. })) {
            return check_erasure(event);
        }
        if matches!(op, Op::Room { op: RoomOp::Import(_), .. }) {
            return; // Only operators import, and it is said by people who need not be here.
        }
        if matches!(op, Op::Room { op: RoomOp::ByStaff(_), .. }) {
            // The node checks who is of the staff. A direct room only loses messages.
            let is_deletion = matches!(event.row.body, EventBody::Deleted { .. });
            assert!(
                room_row.life != RoomLife::Deleted && (is_deletion || room_row.kind != RoomKind::Direct),
                "{event:?}"
            );
            return;
        }
        if let Op::Room { user: by, op: RoomOp::ReopenDirect, .. } = op {
            let (one, other) = room_row.pair.as_ref().unwrap();
            return assert!([by, user].iter().all(|it| *it == one || *it == other), "{event:?}");
        }
        if let (EventBody::Joined, Some((one, other)), Op::Room { user: by, .. }) =
            (&event.row.body, &room_row.pair, op)
        {
            // A message brings back the other user of a direct room.
            return assert!(self.member(by).is_some() && (user == one || user == other), "{event:?}");
        }
        if self.needs_no_role(room_row, event, op) {
            return;
        }
        if let Op::Room { room, user, op: RoomOp::BotEnters { owner, entry } } = op {
            let is_muted = self.member(owner).is_some_and(|row| row.muted.holds(event.row.at_ms));
            assert!(!self.is_banned(owner, event.row.at_ms) && !is_muted, "{event:?} for {owner}");
            return self.check(event, &Op::Room { room: *room, user: user.clone(), op: entry.of_person() });
        }
        if let Op::Room { op: RoomOp::Webhook(WebhookOp::Post { webhook, .. }), .. } = op {
            // Whoever knows the URL of a webhook may post.
            let row = RowSet::new(self.base).load(table::WEBHOOKS, &self.room).unwrap();
            let is_known = row.unwrap_or_default().webhooks.iter().any(|known| known.id == *webhook);
            assert!(is_known && room_row.life == RoomLife::Live, "{event:?} in {room_row:?}");
            return;
        }
        let me = self.member(user);
        let inside = me.as_ref().filter(|row| row.state == MemberState::Joined);
        let role = inside.map(|row| row.role);
        let has = |right: Right| role.is_some_and(|role| role >= room_row.rights.least(right));
        let keeps_order = role.is_some_and(|role| role >= Role::Moderator);
        let is_unmuted = inside.is_some_and(|row| !row.muted.holds(event.row.at_ms));
        let takes_part = is_unmuted && (keeps_order || !room_row.is_frozen);
        let speaks = has(Right::Send) && takes_part;
        let allowed = match &event.row.body {
            EventBody::Joined => self.may_enter(user, op, event.row.at_ms),
            EventBody::Left => me.is_some(),
            // Only when a room is created.
            EventBody::Created { .. } | EventBody::Tombstone { .. } => false,
            EventBody::Message { extra, .. } => {
                let extra = extra.clone().unwrap_or_default();
                // A last message in the future has a wrong timestamp.
                let last = inside.map(|row| row.last_send_ms).filter(|last_ms| *last_ms <= event.row.at_ms);
                let next_ms = last.map_or(0, |last_ms| last_ms + u64::from(room_row.slow_mode_s) * 1000);
                speaks
                    && (keeps_order || next_ms <= event.row.at_ms)
                    && (extra.content != Content::System || keeps_order)
                    && (extra.mentions.everybody == Everybody::No || has(Right::MentionRoom))
            }
            EventBody::Edited { target, now, .. } => {
                let calls = now.as_ref().is_some_and(|now| now.mentions.everybody == Everybody::Yes);
                speaks && self.sender(*target) == *user && (!calls || has(Right::MentionRoom))
            }
            EventBody::Deleted { target, .. } => {
                role.is_some() && (self.sender(*target) == *user || has(Right::DeleteOthers))
            }
            EventBody::Pressed { .. } => is_unmuted,
            EventBody::Named { target } if target == user => takes_part && room_row.life == RoomLife::Live,
            // `check_links` knows whose link it was.
            EventBody::WatchLinkRevoked { .. } => role.is_some(),
            EventBody::Commit { .. } => role.is_some() && room_row.is_secret,
            EventBody::Devices => role.is_some() && matches!(op, Op::Effect(_)),
            EventBody::SecretChange { .. } => speaks && room_row.is_secret,
            EventBody::Pinned { .. } => has(Right::Pin),
            EventBody::Voted { .. } => self.may_vote(event, op),
            EventBody::PollEnded { target } => keeps_order || role.is_some() && self.sender(*target) == *user,
            EventBody::Reacted { to, .. } => {
                if *to == Switch::On {
                    speaks
                } else {
                    role.is_some()
                }
            }
            EventBody::Invited { target } => has(Right::Invite) && !self.is_banned(target, event.row.at_ms),
            EventBody::Kicked { target }
            | EventBody::Banned { target, .. }
            | EventBody::Named { target }
            | EventBody::Muted { target, .. } => {
                keeps_order && self.member(target).is_none_or(|other| role > Some(other.role))
            }
            EventBody::Unbanned { .. } => keeps_order,
            EventBody::Role { role: given, .. } => {
                role.is_some_and(|role| role >= Role::Admin && (role == Role::Owner || *given < role))
            }
            EventBody::Changed(change) if is_restraint(op) => {
                let RoomChange { slow_mode_s, is_frozen, .. } = **change;
                keeps_order
                    && is_unmuted
                    && **change == RoomChange { slow_mode_s, is_frozen, ..RoomChange::default() }
            }
            EventBody::Changed(change) => {
                let described = change.title.is_some() || change.topic.is_some() || change.picture.is_some();
                let configured = **change
                    != RoomChange {
                        title: change.title.clone(),
                        topic: change.topic.clone(),
                        picture: change.picture.clone(),
                        ..RoomChange::default()
                    };
                let within =
                    |(right, least): &(Right, Role)| role >= Some(room_row.rights.least(*right).max(*least));
                (!described || has(Right::Describe))
                    && (!configured || role >= Some(Role::Admin))
                    && change.rights.iter().all(within)
            }
            EventBody::Archived | EventBody::Unarchived | EventBody::Listening { .. } => {
                role >= Some(Role::Admin)
            }
            EventBody::RoomDeleted => role == Some(Role::Owner) || room_row.is_self_chat_of(user),
            EventBody::Expired { .. } => matches!(op, Op::Sweep(SweepOp::Expire { .. })),
        };
        assert!(allowed, "{user} with {role:?} did {event:?} in {room_row:?}");
        assert!(
            room_row.life == RoomLife::Live || self.goes_on_in(room_row.life, &event.row.body),
            "{event:?} in {room_row:?}"
        );
    }

    /// Whether a server or the shard's leader caused the event. Panics if it is more than they may do.
    fn needs_no_role(&self, room_row: &RoomRow, event: &RoomEvent, op: &Op) -> bool {
        let Op::Room { user, op, .. } = op else { return false };
        let is_live = room_row.life == RoomLife::Live;
        let allowed = match (op.without_key(), &event.row.body) {
            (RoomOp::ByServer { .. }, body) => {
                let is_own = match body {
                    EventBody::Joined => is_live && !self.is_banned(&event.row.user, event.row.at_ms),
                    EventBody::Role { role, .. } => *role != Role::Owner,
                    EventBody::Changed(_) | EventBody::Invited { .. } => is_live,
                    body => matches!(body, EventBody::Kicked { .. }),
                };
                is_own && user.is_server() && room_row.kind != RoomKind::Direct
            }
            (RoomOp::Live(LiveOp::Close { .. }), EventBody::Edited { target, .. }) => {
                self.sender(*target) == *user
            }
            (RoomOp::Live(_), EventBody::Edited { target, .. }) if user.is_server() => {
                is_live && self.sender(*target).is_server()
            }
            (RoomOp::Send { .. }, _) if user.is_server() => is_live,
            _ => return false,
        };
        assert!(allowed && room_row.life != RoomLife::Deleted, "{op:?} caused {event:?} in {room_row:?}");
        true
    }

    /// The event names the voter together with the choice, or else who asked.
    fn may_vote(&self, event: &RoomEvent, op: &Op) -> bool {
        let Op::Room { user, op: RoomOp::Message(MessageOp::Vote { target, answers }), .. } = op else {
            return false;
        };
        let is_open = matches!(event.row.body, EventBody::Voted { answers: Some(_), .. });
        let voter = self.member(user).filter(|row| row.state == MemberState::Joined);
        let is_frozen = self.room_row.as_ref().is_some_and(|room_row| room_row.is_frozen);
        let takes_part = |row: &MemberRow| {
            !row.muted.holds(event.row.at_ms) && (!is_frozen || row.role >= Role::Moderator)
        };
        voter.is_some_and(|row| answers.is_empty() || takes_part(&row))
            && event.row.user == if is_open { user.clone() } else { self.sender(*target) }
    }

    /// An archived room still allows leaving and moderation; a deleted room allows nothing.
    fn goes_on_in(&self, life: RoomLife, body: &EventBody) -> bool {
        life == RoomLife::Archived
            && matches!(
                body,
                EventBody::Left
                    | EventBody::Deleted { .. }
                    | EventBody::Kicked { .. }
                    | EventBody::Banned { .. }
                    | EventBody::Unbanned { .. }
                    | EventBody::Muted { .. }
                    | EventBody::Role { .. }
                    | EventBody::Unarchived
                    | EventBody::RoomDeleted
                    | EventBody::Expired { .. }
                    | EventBody::Listening { .. }
                    | EventBody::Devices
                    | EventBody::Named { .. }
                    | EventBody::WatchLinkRevoked { .. }
            )
    }

    fn is_banned(&self, user: &UserId, now_ms: u64) -> bool {
        let key = (&self.room, user);
        let ban = RowSet::new(self.base).load(table::BAN, key).unwrap();
        ban.is_some_and(|ban| ban.until.holds(now_ms))
    }

    fn may_enter(&self, user: &UserId, op: &Op, now_ms: u64) -> bool {
        let is_invited = self.member(user).is_some();
        let is_open = self.room_row.as_ref().is_some_and(|room_row| room_row.kind == RoomKind::Open);
        let by_link = |secret: &LinkSecret| {
            let link = self.links(self.base).into_iter().find(|link| link.id == link_id(secret));
            link.is_some_and(|link| {
                let used = (&self.room, &link.id, user).key_bytes();
                let counted = self.base.0.contains_key(&(table::id::LINK_USE, used));
                let maker = self.member(&link.by).filter(|maker| maker.state == MemberState::Joined);
                let invites = self.room_row.as_ref().map(|room_row| room_row.rights.least(Right::Invite));
                link.watch.is_none()
                    && link.until.holds(now_ms)
                    && (counted || link.uses_max.is_none_or(|max| link.uses < max))
                    && maker.map(|maker| maker.role) >= invites
            })
        };
        let way = match op {
            Op::Room { op: RoomOp::JoinByLink(secret), .. } => by_link(secret),
            Op::Room {
                op: RoomOp::Newcomer(NewcomerOp::BringIn { by } | NewcomerOp::BringInQuietly { by }),
                ..
            } => {
                let marker = self.member(by).filter(|marker| marker.state == MemberState::Joined);
                let invites = self.room_row.as_ref().map(|room_row| room_row.rights.least(Right::Invite));
                let is_first = !self.base.0.contains_key(&table::BROUGHT_IN.row_key((&self.room, user)));
                is_first && marker.is_some_and(|marker| is_open || Some(marker.role) >= invites)
            }
            _ => is_invited || is_open,
        };
        way && !self.is_banned(user, now_ms)
    }

    /// Panics if links were created or deleted without the right to do so.
    pub(super) fn check_links(&self, after: &MemoryBase, command: &Command) {
        let (before, after) = (self.links(self.base), self.links(after));
        let Op::Room { user, op, .. } = &command.op else { return };
        let Some(room_row) = &self.room_row else { return };
        let inside = self.member(user).filter(|row| row.state == MemberState::Joined);
        let is_owning_key = user.is_server() && matches!(op, RoomOp::ByOwningKey { .. });
        let role = if is_owning_key { Some(Role::Owner) } else { inside.map(|row| row.role) };
        let has = |link: &RoomLink, links: &[RoomLink]| links.iter().any(|other| other.id == link.id);
        for link in after.iter().filter(|link| !has(link, &before)) {
            let is_allowed = match link.watch {
                Some(_) => role >= Some(Role::Admin) && room_row.has_preview(),
                None => role >= Some(room_row.rights.least(Right::Invite)),
            };
            assert!(is_allowed && link.by == *user, "{user} made {link:?}");
            assert_eq!(room_row.life, RoomLife::Live);
        }
        for link in before.iter().filter(|link| !has(link, &after)) {
            let takes = matches!(op.without_key(), RoomOp::Moderation(ModerationOp::RevokeLink(_)))
                && (role >= Some(Role::Admin) || role.is_some() && link.by == *user);
            let (at_ms, last_ms) = (command.at_ms, room_row.last_event_ms);
            let was_ahead = command.by == StampedBy::Cluster && last_ms > at_ms + BACK_MAX_MS;
            let spent = !link.is_open(if was_ahead { at_ms } else { at_ms.max(last_ms) });
            assert!(takes || spent, "{user} with {role:?} took {link:?} away");
        }
    }
}

fn is_restraint(op: &Op) -> bool {
    let Op::Room { op, .. } = op else { return false };
    matches!(op.without_key(), RoomOp::Crowd(CrowdOp::Restrain { .. }))
}

/// Panics if an erasure has logged an event that names somebody, or that adds something.
fn check_erasure(event: &RoomEvent) {
    let adds_nothing = matches!(
        event.row.body,
        EventBody::Reacted { to: Switch::Off, .. } | EventBody::Voted { answers: None, .. }
    );
    assert!(event.row.user.is_server() && adds_nothing, "{event:?}");
}

/// Panics if the sender appointed staff or changed a report without the role for it.
pub(super) fn check_desk(before: &MemoryBase, after: &MemoryBase, op: &Op) {
    let of = |base: &MemoryBase, wanted: u8| -> BTreeMap<Vec<u8>, Vec<u8>> {
        let rows = base.0.iter().filter(|((table, _), _)| *table == wanted);
        rows.map(|((_, key), row)| (key.clone(), row.clone())).collect()
    };
    let Op::Staff { by, standing, .. } = op else { return };
    let listed = RowSet::new(before).load(table::STAFF, by).unwrap();
    let rank = match standing {
        Authority::Named => Some(StaffRole::Admin),
        Authority::Listed => listed.map(|row| row.role),
    };
    if [table::id::STAFF, table::id::DEFAULT_ROOMS, table::id::COMMUNITY]
        .into_iter()
        .any(|table| of(before, table) != of(after, table))
    {
        assert_eq!(rank, Some(StaffRole::Admin), "{op:?}");
    }
    if of(before, table::id::SUSPENSION) != of(after, table::id::SUSPENSION) {
        assert!(rank.is_some(), "{op:?}");
    }
    let known = of(before, table::id::REPORT);
    if of(after, table::id::REPORT).iter().any(|(key, row)| known.get(key).is_some_and(|old| old != row)) {
        assert!(rank.is_some(), "{op:?}");
    }
}
