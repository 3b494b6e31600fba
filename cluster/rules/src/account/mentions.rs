//! A user's newest mentions in all rooms, by number. The rooms' shards report them at least once, in any
//! order.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{MentionNumberRow, MentionRow, Switch, table};

use crate::command_scope::{CommandScope, CommandStop};

/// How many mentions are kept; each further one deletes the oldest.
pub(crate) const MENTIONS_MAX: u64 = 1_000;

/// Sets or clears the mention of the user in the message at `seq` of `room`, as of the event at `room_seq`.
/// Updates that are not newer than the stored state are dropped.
///
/// Clearing an unknown mention stores nothing, since that could push real mentions out of the list. If the
/// mention itself arrives later, readers find that the message does not name the user.
pub(crate) fn apply_mention(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    (room, seq): (&RoomId, u64),
    state: Switch,
    room_seq: u64,
) -> Result<(), CommandStop> {
    let at = (user, room, seq);
    let known = scope.rows.load(table::MENTION_AT, at)?;
    if let Some(MentionNumberRow { number }) = known
        && let Some(row) = scope.rows.load(table::MENTION, (user, number))?
    {
        if row.room_seq < room_seq {
            let row = MentionRow { state, room_seq, ..row };
            scope.rows.save(table::MENTION, (user, number), &row)?;
        }
        return Ok(());
    }
    if state == Switch::Off {
        return Ok(());
    }
    let newest = scope.rows.load(table::MENTIONS, user)?.unwrap_or_default();
    let number = newest.number + 1;
    scope.rows.save(table::MENTIONS, user, &MentionNumberRow { number })?;
    scope.rows.save(table::MENTION_AT, at, &MentionNumberRow { number })?;
    let row = MentionRow { room: *room, seq, state, room_seq };
    scope.rows.save(table::MENTION, (user, number), &row)?;
    drop_oldest(scope, user, number)
}

/// Deletes the mention that no longer fits into the list.
fn drop_oldest(scope: &mut CommandScope<'_, '_>, user: &UserId, newest: u64) -> Result<(), CommandStop> {
    let Some(oldest) = newest.checked_sub(MENTIONS_MAX) else { return Ok(()) };
    let key = (user, oldest);
    if let Some(row) = scope.rows.load(table::MENTION, key)? {
        scope.rows.remove(table::MENTION_AT, (user, &row.room, row.seq));
        scope.rows.remove(table::MENTION, key);
    }
    Ok(())
}
