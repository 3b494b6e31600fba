//! Ordinary operations that a server key runs. They take the same way as a member's, and differ only in this:
//!
//! - [`UserId::of_server`] stands as the owner of the rooms that keys have made, and of others by
//!   [`RoomOp::ByOwningKey`]. It has no row there, so it is not listed, counted or notified.
//! - For a user, the key has `cid`s of its own, and its messages mark nothing as read.
//! - A key edits only what a key has sent.
//! - The audit log names the key.

use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{Role, table};

use super::MemberContext;
use super::send::SendCommand;
use crate::command::{CrowdOp, FileOp, MessageOp, ModerationOp, Refusal, Reply, RoomOp, WebhookOp};
use crate::command_scope::{CommandScope, CommandStop};

/// Applies one operation.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    key: &str,
    op: &RoomOp,
) -> Result<Option<Reply>, CommandStop> {
    scope.key = Some(key.to_owned());
    if user.is_server() {
        // Other rooms do not exist for it, not even open ones.
        let context = MemberContext::load(scope, room, user)?;
        context.me.as_ref().ok_or(Refusal::NoRoom)?;
        if matches!(op, RoomOp::Moderation(_)) {
            context.not_direct()?;
        }
        check_owner_can(op)?;
        return super::decide(scope, room, user, op);
    }
    let op = with_cids_of_key(scope, (room, user), op.clone())?;
    super::decide(scope, room, user, &op)
}

/// Refuses what needs a member's row, or ends when its creator leaves the room.
fn check_owner_can(op: &RoomOp) -> Result<(), Refusal> {
    match op {
        RoomOp::SetRole(_, Role::Owner) => Err(Refusal::OwnerFixed),
        RoomOp::Moderation(ModerationOp::MakeLink { .. })
        | RoomOp::Message(MessageOp::React { .. } | MessageOp::Vote { .. } | MessageOp::Press { .. }) => {
            Err(Refusal::Forbidden)
        }
        RoomOp::Send { .. }
        | RoomOp::Message(_)
        | RoomOp::Moderation(_)
        | RoomOp::Kick(_)
        | RoomOp::SetRole(..)
        | RoomOp::File(FileOp::Add { .. })
        | RoomOp::Crowd(
            CrowdOp::ResetNickname(_)
            | CrowdOp::MakeWatchLink { .. }
            | CrowdOp::Restrain { .. }
            | CrowdOp::TakeOver { .. },
        )
        | RoomOp::Webhook(WebhookOp::Remove(_)) => Ok(()),
        _ => Err(Refusal::Forbidden),
    }
}

/// Before format 12 a key shared the user's `cid`s. A retry of such a send, and an `after` that names one, still find it.
fn with_cids_of_key(
    scope: &CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    mut op: RoomOp,
) -> Result<RoomOp, CommandStop> {
    let sent = |cid: &Cid| scope.rows.load(table::SENT, (room, user, cid));
    match &mut op {
        RoomOp::Send { cid, text, after, extra, stands_in } => {
            let said = SendCommand { cid, text, after: None, extra: extra.as_deref(), stands_in: *stands_in };
            // Only the hash of a forward does not cover that a key has sent it.
            let is_forward = said.extra.is_some_and(|extra| extra.forward.is_some());
            let hash = Some(said.hash()?);
            if is_forward || sent(cid)?.is_none_or(|earlier| earlier.hash != hash) {
                *cid = cid.of_key();
            }
            if let Some(after) = after
                && sent(&after.of_key())?.is_some()
            {
                *after = after.of_key();
            }
        }
        RoomOp::Message(MessageOp::Edit { cid: Some(cid), .. }) => *cid = cid.of_key(),
        _ => {}
    }
    Ok(op)
}
