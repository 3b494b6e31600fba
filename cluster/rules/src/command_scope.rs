//! What a command of a shard can read and change while it is applied.

use std::sync::Arc;

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AnnotationsRow, AuditAction, AuditRow, Content, Effect, EventBody, EventRow, Extra, MemberRow, OutboxRow,
    RoomRow, Row, Until, table,
};
use serde::{Deserialize, Serialize};

use super::rows::RowSet;
use super::time::{BACK_MAX_MS, ShardClock};
use super::{audit, audit_index};
use crate::command::{Refusal, StampedBy};
use crate::event::{LogChange, RoomEvent, ShardEvent};
use crate::slots::Slot;
use crate::split::HeldSlots;

/// Counters over all rooms and users of a shard.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShardCounters {
    /// Position of the newest event in the feed.
    pub pos: u64,
    /// Id of the newest outbox row.
    pub outbox: u64,
    /// Number of the newest entry of the audit log.
    #[serde(default)]
    pub audit: u64,
    /// The time of the newest command. `None` before the first command stamped with the cluster's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<ShardClock>,
    /// `None`: the shard has all slots with which the cluster began it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held: Option<HeldSlots>,
}

impl ShardCounters {
    /// Whether a split has given the slot to another shard. `slot` is called only after a split.
    pub fn has_given_away(&self, slot: impl FnOnce() -> Option<Slot>) -> bool {
        self.held.is_some_and(|held| slot().is_some_and(|slot| !held.slots.contains(slot)))
    }
}

impl Row for ShardCounters {}

/// Key of [`ShardCounters`] in [`table::SHARD`].
pub const COUNTERS_KEY: &[u8] = b"counters";

/// Why a command stops before its end.
pub(crate) enum CommandStop {
    /// The command is refused.
    Refused(Refusal),
    /// The state cannot be read: the shard must stop.
    Failed(StorageError),
}

impl From<Refusal> for CommandStop {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl From<StorageError> for CommandStop {
    fn from(error: StorageError) -> Self {
        Self::Failed(error)
    }
}

/// Everything that a command can read and change. Commands check everything before they write anything.
pub(crate) struct CommandScope<'t, 'b> {
    pub(super) rows: &'t mut RowSet<'b>,
    pub(super) at_ms: u64,
    pub(super) by: StampedBy,
    pub(super) counters: &'t mut ShardCounters,
    pub(super) events: &'t mut Vec<ShardEvent>,
    pub(super) outbox: Vec<u64>,
    /// The name of the server key that runs an ordinary operation. The audit log then names the key, and not the sender.
    pub(super) key: Option<String>,
    /// Whether that key stands as the owner whoever has made the room.
    pub(super) is_key_owner: bool,
    /// Whether events get the time of their room's newest one, since an import may bring older messages after them.
    pub(super) is_backdated: bool,
}

impl CommandScope<'_, '_> {
    /// The time of the next event in a room. It goes back only if the newest event's time is wrong.
    pub(super) fn time(&self, room_row: &RoomRow) -> u64 {
        if self.is_backdated {
            return room_row.last_event_ms;
        }
        self.later(self.at_ms, room_row.last_event_ms)
    }

    /// The later of a new and a stored time. If the stored time is in the future, the clock was ahead when it
    /// was stored, and the new time is used.
    pub(super) fn later(&self, new_ms: u64, known_ms: u64) -> u64 {
        let was_ahead = self.by == StampedBy::Cluster && known_ms > self.at_ms.saturating_add(BACK_MAX_MS);
        if was_ahead { new_ms } else { new_ms.max(known_ms) }
    }

    /// The start time to store with a limited duration, so that it can be corrected later; 0 if there is no
    /// end, or if the command's clock is not trusted.
    pub(super) fn since(&self, now_ms: u64, until: Until) -> u64 {
        let ends = until.end_ms().is_some_and(|end_ms| end_ms > now_ms);
        if self.by == StampedBy::Cluster && ends { now_ms } else { 0 }
    }

    /// Appends an event to a room's log and saves the room's row. Answers its seq.
    pub(super) fn log(
        &mut self,
        room: &RoomId,
        room_row: &mut RoomRow,
        user: &UserId,
        body: EventBody,
    ) -> Result<u64, StorageError> {
        self.log_changing(room, room_row, user, body, Vec::new())
    }

    /// Like [`Self::log`], for an event that changed older events. Their rows are already written; `changes`
    /// updates the copies that listeners hold.
    pub(super) fn log_changing(
        &mut self,
        room: &RoomId,
        room_row: &mut RoomRow,
        user: &UserId,
        body: EventBody,
        changes: Vec<LogChange>,
    ) -> Result<u64, StorageError> {
        let at_ms = self.time(room_row);
        room_row.last_event_ms = at_ms;
        if body.is_message() {
            room_row.messages += 1;
        }
        self.append(room, room_row, (user, at_ms), body, changes)
    }

    /// Like [`Self::log_changing`], for what happened elsewhere before now. It does not count it as unread.
    pub(super) fn log_imported(
        &mut self,
        room: &RoomId,
        room_row: &mut RoomRow,
        (user, at_ms): (&UserId, u64),
        body: EventBody,
        changes: Vec<LogChange>,
    ) -> Result<u64, StorageError> {
        room_row.last_event_ms = room_row.last_event_ms.max(at_ms);
        self.append(room, room_row, (user, at_ms), body, changes)
    }

    /// Puts annotations on the feed's copy of the event that was logged last.
    pub(super) fn annotate_last_event(&mut self, overlay: Option<Box<AnnotationsRow>>) {
        if let Some(ShardEvent::Room(event)) = self.events.last_mut() {
            Arc::make_mut(event).overlay = overlay;
        }
    }

    /// Puts a member's name on the feed's copy of the event that was logged last.
    pub(super) fn name_last_event(&mut self, member: &MemberRow) {
        if let Some(name) = member.name()
            && let Some(ShardEvent::Room(event)) = self.events.last_mut()
        {
            Arc::make_mut(event).name = Some(name);
        }
    }

    /// Puts on the feed's copy of an edit or deletion, which was logged last, whom its message named before.
    pub(super) fn note_named_before(&mut self, before: Extra) {
        if let Some(ShardEvent::Room(event)) = self.events.last_mut() {
            let named =
                Extra { content: Content::Text, forward: None, custom: None, buttons: Vec::new(), ..before };
            Arc::make_mut(event).named_before = Some(Box::new(named));
        }
    }

    fn append(
        &mut self,
        room: &RoomId,
        room_row: &mut RoomRow,
        (user, at_ms): (&UserId, u64),
        body: EventBody,
        changes: Vec<LogChange>,
    ) -> Result<u64, StorageError> {
        debug_assert!(
            self.rows.written(table::ROOM, room).is_none_or(|written| written.last_seq == room_row.last_seq),
            "invariant: a room's seq has no gap and no repeat"
        );
        room_row.last_seq += 1;
        if body.is_message() {
            room_row.last_message_seq = room_row.last_seq;
        }
        let act = match &self.key {
            Some(key) => audit::event_by_key(key, (room, room_row.last_seq), user, &body),
            None => audit::audited_action(room, room_row.last_seq, user, &body),
        };
        if let Some(act) = act {
            self.audit(user, act)?;
        }
        self.counters.pos += 1;
        let (user, pos, messages) = (user.clone(), self.counters.pos, room_row.messages);
        let row =
            EventRow { at_ms, user, pos, messages, body, messages_in_threads: room_row.messages_in_threads };
        let seq = room_row.last_seq;
        self.rows.save(table::ROOM_LOG, (room, seq), &row)?;
        self.rows.save(table::ROOM, room, room_row)?;
        let event = RoomEvent { changes, ..RoomEvent::new(*room, seq, row) };
        self.events.push(ShardEvent::Room(Arc::new(event)));
        Ok(seq)
    }

    /// Puts an effect on another shard into the outbox.
    pub(super) fn effect(&mut self, effect: Effect) -> Result<(), StorageError> {
        self.counters.outbox += 1;
        let id = self.counters.outbox;
        self.rows.save(table::OUTBOX, id, &OutboxRow { effect })?;
        if self.outbox.is_empty() {
            self.events.push(ShardEvent::Outbox);
        }
        self.outbox.push(id);
        Ok(())
    }

    /// Writes an entry to the audit log.
    pub(super) fn audit(&mut self, by: &UserId, act: AuditAction) -> Result<(), StorageError> {
        let (by, act) = match &self.key {
            Some(key) => (UserId::of_server(), audit::by_key(key, act)),
            None => (by.clone(), act),
        };
        self.counters.audit += 1;
        let key = (self.at_ms, self.counters.audit);
        audit_index::add(self.rows, key, &AuditRow { by, act })
    }

    /// The number of entries this shard has written to the audit log.
    pub(super) fn acts(&self) -> u64 {
        self.counters.audit
    }

    /// Publishes an event that is in no room's log.
    pub(super) fn tell(&mut self, event: ShardEvent) {
        self.events.push(event);
    }

    /// The state of the shard's clock.
    pub(super) fn shard_time(&mut self) -> Option<&mut ShardClock> {
        self.counters.time.as_mut()
    }

    /// The next position in the feed.
    pub(super) fn next_pos(&mut self) -> u64 {
        self.counters.pos += 1;
        self.counters.pos
    }
}

/// The end of something that lasts until a given time or for a given duration, whichever ends first.
pub(super) fn end(now_ms: u64, until: Until, for_ms: Option<u64>) -> Until {
    for_ms.map_or(until, |for_ms| until.min(Until(now_ms.saturating_add(for_ms))))
}
