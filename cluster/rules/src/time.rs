//! Corrects timestamps that were written while the clock was ahead. When the clock is set back, a room's
//! event times follow it at once (`CommandScope::later`). Stored rows (ends of mutes and bans, last activity
//! of a room) are corrected later: the shard's leader finds them, and this code computes the correction.
//!
//! The delay of a minute exists because a clock can also go back by mistake, which is usually fixed by then.

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::row::{
    BanRow, FormerMemberRow, LinksRow, MemberRow, PresenceRow, RoomRow, Row, SuspendedRow, Until, table,
};
use serde::{Deserialize, Serialize};

use super::command_scope::{CommandScope, CommandStop};
use crate::ownership::slot_of_row;

/// A clock may go back by this much without having been wrong: leadership moves between nodes, and their
/// clocks agree only as exactly as they can measure the difference.
pub(super) const BACK_MAX_MS: u64 = 1_000;
/// How long a clock that was set back must keep running before it is trusted.
pub const SETTLED_AFTER_MS: u64 = 60_000;
/// The tables with timestamps that decisions depend on.
pub const TABLES: [u8; 9] = [
    table::id::ROOM,
    table::id::MEMBER,
    table::id::FORMER_MEMBER,
    table::id::BAN,
    table::id::LINKS,
    table::id::SUSPENDED,
    table::id::OWNER_SUSPENDED,
    table::id::PRESENCE,
    table::id::SIGN_UP_LINKS,
];

/// The state of a shard's clock.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardClock {
    /// The time of the newest command.
    newest_ms: u64,
    /// Set while rows may hold times in the future.
    ahead: Option<Ahead>,
}

/// By how much the clock was ahead, and until when rows can be affected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ahead {
    /// What the clock showed when it was set back. After this time no stored time is in the future.
    through_ms: u64,
    /// By how much it was set back.
    by_ms: u64,
    /// The time it was set back to.
    to_ms: u64,
}

/// How a command's time relates to the previous one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ClockStep {
    On,
    /// The clock was set back.
    Back,
}

impl ShardClock {
    /// The time of the newest command.
    pub fn newest_ms(&self) -> u64 {
        self.newest_ms
    }

    /// Whether rows may hold times in the future.
    pub fn was_ahead(&self, now_ms: u64) -> bool {
        self.ahead.is_some() || self.newest_ms > now_ms.saturating_add(BACK_MAX_MS)
    }

    /// Advances the clock to a command's time.
    pub(super) fn advance(&mut self, now_ms: u64) -> ClockStep {
        let newest_ms = self.newest_ms;
        if newest_ms <= now_ms.saturating_add(BACK_MAX_MS) {
            self.newest_ms = newest_ms.max(now_ms);
            // Either that time has been reached, or setting the clock back was a mistake that is fixed.
            self.ahead = self.ahead.filter(|ahead| ahead.through_ms > now_ms);
            return ClockStep::On;
        }
        let (through_ms, before_ms) = self.ahead.map_or((0, 0), |ahead| (ahead.through_ms, ahead.by_ms));
        self.ahead = Some(Ahead {
            through_ms: through_ms.max(newest_ms),
            by_ms: before_ms.saturating_add(newest_ms - now_ms),
            to_ms: now_ms,
        });
        self.newest_ms = now_ms;
        ClockStep::Back
    }

    /// The correction for stored rows, once the clock is trusted again.
    pub fn correction(&self, now_ms: u64) -> Option<Correction> {
        let ahead = self.ahead.filter(|ahead| ahead.to_ms.saturating_add(SETTLED_AFTER_MS) <= now_ms)?;
        Some(Correction { now_ms, by_ms: ahead.by_ms })
    }
}

/// Moves timestamps that are in the future back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Correction {
    now_ms: u64,
    by_ms: u64,
}

impl Correction {
    /// The corrected row; `None`: nothing to correct.
    ///
    /// # Errors
    /// The row cannot be decoded.
    pub fn of(self, table: u8, row: &[u8]) -> Result<Option<Vec<u8>>, StorageError> {
        match table {
            table::id::ROOM => changed(row, |room: &mut RoomRow| {
                room.created_ms = self.point(room.created_ms);
                room.last_event_ms = self.point(room.last_event_ms);
            }),
            table::id::MEMBER => changed(row, |member: &mut MemberRow| {
                (member.muted_ms, member.muted) = self.span(member.muted_ms, member.muted);
                member.last_send_ms = self.point(member.last_send_ms);
            }),
            table::id::FORMER_MEMBER => changed(row, |left: &mut FormerMemberRow| {
                (left.muted_ms, left.muted) = self.span(left.muted_ms, left.muted);
                left.last_send_ms = self.point(left.last_send_ms);
            }),
            table::id::BAN => {
                changed(row, |ban: &mut BanRow| (ban.at_ms, ban.until) = self.span(ban.at_ms, ban.until))
            }
            table::id::LINKS | table::id::SIGN_UP_LINKS => changed(row, |links: &mut LinksRow| {
                for link in &mut links.links {
                    (link.made_ms, link.until) = self.span(link.made_ms, link.until);
                }
            }),
            table::id::SUSPENDED | table::id::OWNER_SUSPENDED => {
                changed(row, |suspended: &mut SuspendedRow| {
                    (suspended.at_ms, suspended.until) = self.span(suspended.at_ms, suspended.until);
                })
            }
            table::id::PRESENCE => changed(row, |presence: &mut PresenceRow| {
                if let Some(status) = &mut presence.status {
                    let until = status.expires_ms.map_or(Until::FOREVER, Until);
                    let (said_ms, until) = self.span(presence.said_ms, until);
                    (presence.said_ms, status.expires_ms) = (said_ms, until.end_ms());
                }
                presence.last_active_ms = self.point(presence.last_active_ms);
            }),
            _ => Ok(None),
        }
    }

    /// Corrects a point in time.
    fn point(self, at_ms: u64) -> u64 {
        if at_ms > self.now_ms { at_ms.saturating_sub(self.by_ms).min(self.now_ms) } else { at_ms }
    }

    /// Corrects start and end; the duration stays the same.
    fn span(self, since_ms: u64, until: Until) -> (u64, Until) {
        let since = self.point(since_ms);
        let ends = |end_ms: u64| Until(end_ms.saturating_sub(since_ms - since));
        (since, until.end_ms().map_or(until, ends))
    }
}

/// Applies a change to a row; `None`: it changed nothing.
fn changed<R: Row + Clone + PartialEq>(
    bytes: &[u8],
    change: impl FnOnce(&mut R),
) -> Result<Option<Vec<u8>>, StorageError> {
    let before = R::decode(bytes)?;
    let mut row = before.clone();
    change(&mut row);
    if row == before { Ok(None) } else { row.encode().map(Some) }
}

/// Corrects these rows, if the clock was ahead and is trusted again.
pub(super) fn correct_rows(
    scope: &mut CommandScope<'_, '_>,
    table: u8,
    keys: &[Bytes],
) -> Result<(), CommandStop> {
    let now_ms = scope.at_ms;
    let Some(correction) = scope.shard_time().and_then(|time| time.correction(now_ms)) else { return Ok(()) };
    for key in keys {
        if !scope.counters.has_given_away(|| slot_of_row(table, key))
            && let Some(row) = scope.rows.bytes_of(table, key)?
            && let Some(row) = correction.of(table, &row)?
        {
            scope.rows.write((table, key.to_vec()), Some(row));
        }
    }
    Ok(())
}

/// Ends the correction: no such rows are left.
pub(super) fn end_correction(scope: &mut CommandScope<'_, '_>) {
    let now_ms = scope.at_ms;
    if let Some(time) = scope.shard_time().filter(|time| time.correction(now_ms).is_some()) {
        time.ahead = None;
    }
}
