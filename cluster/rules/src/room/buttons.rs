//! Presses of buttons. A press is an event of the room's log and no message: nobody has to read it.

use madang_model::id::Cid;
use madang_model::row::{EventBody, SentRow, table};
use sha2::{Digest, Sha256};

use super::{MemberContext, live, message, send};
use crate::command::{Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// Logs a press at most once. It needs no right to send, so buttons work where only the staff of a room speaks.
pub(super) fn press(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    cid: &Cid,
    button: &str,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let hash = press_hash(target, button);
    if let Some(reply) = send::repeated(scope, &context, cid, hash)? {
        return Ok(reply);
    }
    context.not_blocked(scope)?;
    context.live()?;
    context.not_muted()?;
    let pressed = message::find_alive(scope, context.room, target)?;
    let once = pressed.extra.buttons.iter().find(|known| known.id == button).ok_or(Refusal::NoButton)?.once;
    let mut changes = Vec::new();
    if once {
        if pressed.extra.is_being_written() {
            live::spend_button(scope, (context.room, &pressed.user), target, button)?;
        }
        let mut extra = pressed.extra.clone();
        extra.buttons.retain(|known| known.id != button);
        let body =
            EventBody::Message { cid: pressed.cid.clone(), text: pressed.text.clone(), extra: extra.boxed() };
        pressed.rewrite(scope, context.room, body.clone())?;
        let overlay = message::annotations(scope, context.room, target)?;
        changes.push(message::save_annotations(scope, context.room, target, overlay, Some(body))?);
    }
    let body = EventBody::Pressed { target, cid: cid.clone(), button: button.to_owned(), once };
    let seq = scope.log_changing(context.room, &mut context.room_row, context.user, body, changes)?;
    let sent = SentRow { seq, at_ms: context.room_row.last_event_ms, hash: Some(hash) };
    scope.rows.save(table::SENT, (context.room, context.user, cid), &sent)?;
    Ok(message::logged(&context))
}

/// A hash that distinguishes a retry from another command with the same cid.
pub(super) fn press_hash(target: u64, button: &str) -> u64 {
    let digest = Sha256::new().chain_update(b"\xffpress").chain_update(target.to_be_bytes());
    send::hash_of(digest.chain_update(button))
}
