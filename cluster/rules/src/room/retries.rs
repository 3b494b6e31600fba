//! Retries by somebody who is no longer in the room, and has never had the response.
//!
//! Only the exact repeat of the user's own command gets its result. Anything else is refused as for any outsider, so the
//! record of a `cid` tells nobody more than the first response would have, and that the message is still stored.
//!
//! Invariant: nothing is written here, so a release that refuses such a retry has the same rows.

use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{RoomLife, table};

use super::send::SendCommand;
use super::{buttons, edits, secret};
use crate::command::{MessageOp, Refusal, Repeat, Reply, RoomOp, SecretOp};
use crate::command_scope::{CommandScope, CommandStop};

/// The result that this command has had before. `None`: it is new, or its message or its room was deleted.
pub(super) fn first_result(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &RoomOp,
) -> Result<Option<Reply>, CommandStop> {
    let Some((cid, hash)) = cid_and_hash(op)? else { return Ok(None) };
    let Some(sent) = scope.rows.load(table::SENT, (room, user, cid))? else { return Ok(None) };
    let has_room = scope.rows.load(table::ROOM, room)?.is_some_and(|row| row.life != RoomLife::Deleted);
    if !has_room || sent.hash != Some(hash) {
        return Ok(None);
    }
    Ok(Some(Reply::Sent { seq: sent.seq, at_ms: sent.at_ms, dup: Repeat::Again }))
}

/// What the record of a command has. `None`: it has none, or an outsider has no use for its result.
fn cid_and_hash(op: &RoomOp) -> Result<Option<(&Cid, u64)>, Refusal> {
    let recorded = match op {
        RoomOp::Send { cid, text, extra, stands_in, .. } => {
            let said = SendCommand { cid, text, after: None, extra: extra.as_deref(), stands_in: *stands_in };
            (cid, said.hash()?)
        }
        RoomOp::Message(MessageOp::Edit { target, cid: Some(cid), to }) => {
            (cid, edits::edit_hash(*target, to))
        }
        RoomOp::Message(MessageOp::Press { target, cid, button }) => {
            (cid, buttons::press_hash(*target, button))
        }
        RoomOp::Secret(SecretOp::Send { cid, data, file, target: None, .. }) => {
            let extra = secret::message_extra(data, *file);
            (cid, secret::message_command(cid, &extra).hash()?)
        }
        RoomOp::Secret(SecretOp::Send { cid, data, target: Some(target), .. }) => {
            (cid, secret::change_hash(*target, data))
        }
        _ => return Ok(None),
    };
    Ok(Some(recorded))
}
