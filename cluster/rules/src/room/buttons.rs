//! Presses of buttons. A press is an event of the room's log and no message: nobody has to read it.

use madang_model::id::Cid;
use madang_model::row::{EventBody, SentRow, table};
use sha2::{Digest, Sha256};

use super::{MemberContext, message, send};
use crate::command::{Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// Logs a press at most once. It needs no right to send, so buttons work where only the staff of a room speaks.
pub(super) fn press(
    scope: &mut CommandScope<'_, '_>,
    mut place: MemberContext<'_>,
    target: u64,
    cid: &Cid,
    button: &str,
) -> Result<Reply, CommandStop> {
    place.joined()?;
    let digest = Sha256::new().chain_update(b"\xffpress").chain_update(target.to_be_bytes());
    let hash = send::hash_of(digest.chain_update(button));
    if let Some(reply) = send::repeated(scope, &place, cid, hash)? {
        return Ok(reply);
    }
    place.not_blocked(scope)?;
    place.live()?;
    place.not_muted()?;
    if !message::find_alive(scope, place.room, target)?.extra.buttons.iter().any(|known| known.id == button) {
        return Err(Refusal::NoButton.into());
    }
    let body = EventBody::Pressed { target, cid: cid.clone(), button: button.to_owned() };
    let seq = scope.log(place.room, &mut place.room_row, place.user, body)?;
    let sent = SentRow { seq, at_ms: place.room_row.last_event_ms, hash: Some(hash) };
    scope.rows.save(table::SENT, (place.room, place.user, cid), &sent)?;
    Ok(message::logged(&place))
}
