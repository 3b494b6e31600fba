//! Mentions in messages. The seqs of unread mentions are kept in each member's row, and those that mention
//! everybody in the room's row, so that counting them reads two rows.

use madang_model::id::UserId;
use madang_model::row::{Effect, Everybody, MemberState, Mentions, Right, Switch};

use super::MemberContext;
use super::member_rows::save_member;
use super::rights::RoomAction;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};

/// How many unread mentions are kept for a member.
pub const UNREAD_MENTIONS_MAX: usize = 100;
/// How many messages that mention everybody are kept for a room.
pub const EVERYBODY_MENTIONS_MAX: usize = 20;

/// Refuses if the sender may not mention everybody.
pub(super) fn check(context: &MemberContext<'_>, mentions: &Mentions) -> Result<(), Refusal> {
    match mentions.everybody {
        Everybody::Yes => context.may(RoomAction::Use(Right::MentionRoom)),
        Everybody::No => Ok(()),
    }
}

/// Changes the mentions of the message at `seq` from `before` to `after`, as of the next event of the room.
/// Senders cannot mention themselves, and only joined members are mentioned.
pub(super) fn change(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    seq: u64,
    (before, after): (&Mentions, &Mentions),
) -> Result<(), CommandStop> {
    let room_seq = context.room_row.last_seq + 1;
    for user in after.users.iter().filter(|user| !before.users.contains(user)) {
        begin(scope, context, seq, user, room_seq)?;
    }
    for user in before.users.iter().filter(|user| !after.users.contains(user)) {
        end(scope, context, seq, user, room_seq)?;
    }
    match (before.everybody, after.everybody) {
        (Everybody::No, Everybody::Yes) => {
            keep_newest(&mut context.room_row.calls, seq, EVERYBODY_MENTIONS_MAX)
        }
        (Everybody::Yes, Everybody::No) => context.room_row.calls.retain(|call| *call != seq),
        _ => {}
    }
    Ok(())
}

fn begin(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    user: &UserId,
    room_seq: u64,
) -> Result<(), CommandStop> {
    if user == context.user {
        return Ok(());
    }
    let inside = context.other(scope, user)?.filter(|row| row.state == MemberState::Joined);
    let Some(mut row) = inside else { return Ok(()) };
    if seq > row.read_seq {
        keep_newest(&mut row.mentions, seq, UNREAD_MENTIONS_MAX);
        save_member(scope, context.room, user, &row)?;
    }
    tell(scope, context, seq, user, Switch::On, room_seq)
}

fn end(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    user: &UserId,
    room_seq: u64,
) -> Result<(), CommandStop> {
    if user == context.user {
        return Ok(());
    }
    // A user outside the room was either never informed, or finds on reading that the message does not
    // mention them. So nobody can fill the lists of strangers.
    let inside = context.other(scope, user)?.filter(|row| row.state == MemberState::Joined);
    let Some(mut row) = inside else { return Ok(()) };
    if row.mentions.contains(&seq) {
        row.mentions.retain(|call| *call != seq);
        save_member(scope, context.room, user, &row)?;
    }
    tell(scope, context, seq, user, Switch::Off, room_seq)
}

/// Sends the change to the user's own shard.
fn tell(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
    user: &UserId,
    state: Switch,
    room_seq: u64,
) -> Result<(), CommandStop> {
    Ok(scope.effect(Effect::Mention { user: user.clone(), room: *context.room, seq, state, room_seq })?)
}

/// Inserts `seq` in order and drops the oldest beyond `max`.
fn keep_newest(calls: &mut Vec<u64>, seq: u64, max: usize) {
    if let Err(index) = calls.binary_search(&seq) {
        calls.insert(index, seq);
    }
    let excess = calls.len().saturating_sub(max);
    calls.drain(..excess);
}
