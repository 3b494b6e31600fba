//! Read and received positions of members. They never go back and are not logged as events.

use madang_model::StorageError;
use madang_model::row::{EventRow, Feature, MemberRow, ReadPrivacy, RoomRow, table};

use super::MemberContext;
use super::member_rows::save_member;
use crate::command::Reply;
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;
use crate::rows::event_key;

/// In larger rooms members do not receive each other's positions: these would outnumber all other traffic.
pub const RECEIPTS_MEMBERS_MAX: u64 = 200;

/// Whether the members of a room receive each other's positions.
pub fn shares_positions(head: &RoomRow) -> bool {
    head.joined <= RECEIPTS_MEMBERS_MAX && head.features.has(Feature::Receipts)
}

/// Moves the read position. A read message also counts as received, unless the read position is private.
pub(super) fn read(
    turn: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    seq: u64,
    reading: ReadPrivacy,
) -> Result<Reply, CommandStop> {
    let mut me: MemberRow = place.joined()?.clone();
    let before = me.clone();
    let seq = seq.min(place.room_row.last_seq);
    if seq > me.read_seq {
        let event: Option<EventRow> = turn.rows.load(table::ROOM_LOG, &event_key(place.room, seq))?;
        me.read_seq = seq;
        if let Some(event) = event {
            me.read_messages = event.messages;
            me.read_messages_in_threads = event.messages_in_threads;
        }
        me.mentions.retain(|mention| *mention > seq);
    }
    if reading == ReadPrivacy::Shown {
        me.shown_seq = me.shown_seq.max(seq);
        me.received_seq = me.received_seq.max(seq);
    }
    save(turn, place, &before, &me)?;
    let (unread, mentions) = (me.unread(&place.room_row), me.unread_mentions(&place.room_row));
    let unread_in_threads = me.unread_in_threads(&place.room_row);
    if me.read_seq > before.read_seq {
        let (user, room) = (place.user.clone(), *place.room);
        let read_seq = me.read_seq;
        turn.tell(ShardEvent::Read { user, room, read_seq, unread, mentions, unread_in_threads });
    }
    Ok(Reply::Read { read_seq: me.read_seq, unread, mentions, unread_in_threads })
}

/// Moves the received position.
pub(super) fn receive(
    turn: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    seq: u64,
) -> Result<Reply, CommandStop> {
    let before: MemberRow = place.joined()?.clone();
    let received_seq = before.received_seq.max(seq.min(place.room_row.last_seq));
    save(turn, place, &before, &MemberRow { received_seq, ..before.clone() })?;
    Ok(Reply::Received { received_seq })
}

/// Saves the positions if they moved, and publishes what the other members may see.
fn save(
    turn: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    before: &MemberRow,
    me: &MemberRow,
) -> Result<(), StorageError> {
    if me == before {
        return Ok(());
    }
    save_member(turn, place.room, place.user, me)?;
    let (read_seq, received_seq) = (me.shown_seq, me.received_seq);
    let moved = (read_seq, received_seq) != (before.shown_seq, before.received_seq);
    if moved && shares_positions(&place.room_row) {
        let (user, room) = (place.user.clone(), *place.room);
        turn.tell(ShardEvent::Receipt { user, room, read_seq, received_seq });
    }
    Ok(())
}
