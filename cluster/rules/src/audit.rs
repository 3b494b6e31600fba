//! The audit log of actions by staff and moderators. An entry is written in the same command as the action.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{AuditAction, EventBody, RoomAuditAction, RoomChange, ServerAct, Until};

/// The audited action behind the event at `seq`, if it is one. Every room event passes through here. Deleting
/// another user's message or link is audited where it is applied, since the event does not tell whose it was.
pub(super) fn audited_action(
    room: &RoomId,
    seq: u64,
    user: &UserId,
    body: &EventBody,
) -> Option<AuditAction> {
    // What a server does is audited where it is applied, with the name of its key.
    if user.is_server() {
        return None;
    }
    let (target, act) = match body {
        EventBody::Kicked { target } => (Some(target), RoomAuditAction::Kicked),
        EventBody::Role { target, role } => (Some(target), RoomAuditAction::Role(*role)),
        EventBody::Banned { target, reason, .. } => {
            (Some(target), RoomAuditAction::Banned { reason: reason.clone() })
        }
        EventBody::Unbanned { target } => (Some(target), RoomAuditAction::Unbanned),
        EventBody::Muted { target, until: Until::OVER } => (Some(target), RoomAuditAction::Unmuted),
        EventBody::Muted { target, .. } => (Some(target), RoomAuditAction::Muted),
        EventBody::Archived => (None, RoomAuditAction::Archived),
        EventBody::Unarchived => (None, RoomAuditAction::Unarchived),
        EventBody::RoomDeleted => (None, RoomAuditAction::Deleted),
        EventBody::Changed(change) if configures(change) => (None, RoomAuditAction::Configured { seq }),
        _ => return None,
    };
    let over_another = target.is_none_or(|target| target != user);
    over_another.then(|| in_room(room, target, act))
}

/// Whether the change affects what others may do, or what stays. Title, topic and picture do not.
fn configures(change: &RoomChange) -> bool {
    let RoomChange {
        title: _,
        topic: _,
        picture: _,
        custom: _,
        features,
        rights,
        slow_mode_s,
        places_max,
        retention,
        is_frozen,
        signals,
    } = change;
    let is_limited = slow_mode_s.is_some() || places_max.is_some() || retention.is_some();
    let is_for_crowd = is_frozen.is_some() || signals.is_some();
    !features.is_empty() || !rights.is_empty() || is_limited || is_for_crowd
}

/// The audited action behind an event that a key has caused as `user`. It names the member whom the event is about, or else
/// `user`. Messages are audited where they are sent.
pub(super) fn event_by_key(
    key: &str,
    (room, seq): (&RoomId, u64),
    user: &UserId,
    body: &EventBody,
) -> Option<AuditAction> {
    let (act, user, seq) = match body {
        EventBody::Message { .. } => return None,
        EventBody::Created { .. } => (ServerAct::RoomCreated, user, seq),
        EventBody::Joined => (ServerAct::MemberAdded, user, seq),
        EventBody::Invited { target } => (ServerAct::MemberAdded, target, seq),
        EventBody::Left => (ServerAct::MemberRemoved, user, seq),
        EventBody::Kicked { target } => (ServerAct::MemberRemoved, target, seq),
        EventBody::Role { target, .. } => (ServerAct::RoleChanged, target, seq),
        EventBody::Banned { target, .. } => (ServerAct::MemberBanned, target, seq),
        EventBody::Unbanned { target } => (ServerAct::MemberUnbanned, target, seq),
        EventBody::Muted { target, until: Until::OVER } => (ServerAct::MemberUnmuted, target, seq),
        EventBody::Muted { target, .. } => (ServerAct::MemberMuted, target, seq),
        EventBody::Named { target } => (ServerAct::RoomChanged, target, seq),
        EventBody::Archived => (ServerAct::RoomArchived, user, seq),
        EventBody::Unarchived => (ServerAct::RoomUnarchived, user, seq),
        EventBody::Edited { target, .. }
        | EventBody::Reacted { target, .. }
        | EventBody::Pinned { target, .. }
        | EventBody::PollEnded { target } => (ServerAct::MessageChanged, user, *target),
        EventBody::Deleted { target, .. } => (ServerAct::MessageDeleted, user, *target),
        EventBody::RoomDeleted => (ServerAct::RoomDeleted, user, seq),
        _ => (ServerAct::RoomChanged, user, seq),
    };
    let user = (!user.is_server()).then(|| user.clone());
    Some(AuditAction::Server { key: key.to_owned(), act, room: Some(*room), user, seq: Some(seq) })
}

/// An action of a moderator or of the staff, as an act of the key that has run it.
pub(super) fn by_key(key: &str, action: AuditAction) -> AuditAction {
    match action {
        AuditAction::Room { room, user, .. } => {
            let act = ServerAct::RoomChanged;
            AuditAction::Server { key: key.to_owned(), act, room: Some(room), user, seq: None }
        }
        AuditAction::Suspended { user, .. } => of_key(key, ServerAct::UserSuspended, Some(&user)),
        AuditAction::Restored { user } => of_key(key, ServerAct::UserRestored, Some(&user)),
        other => other,
    }
}

/// An act of the server key with this name, or on it.
pub(super) fn of_key(key: &str, act: ServerAct, user: Option<&UserId>) -> AuditAction {
    AuditAction::Server { key: key.to_owned(), act, room: None, user: user.cloned(), seq: None }
}

/// An action in a room.
pub(super) fn in_room(room: &RoomId, user: Option<&UserId>, act: RoomAuditAction) -> AuditAction {
    AuditAction::Room { room: *room, user: user.cloned(), act }
}
