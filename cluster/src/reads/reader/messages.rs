//! Reads of annotations, threads and mentions on this node. A page of a log takes one scan over the log and
//! one over the annotations, both limited by the page.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_model::id::{Emoji, RoomId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{
    AnnotationsRow, EventRow, MemberRow, MentionRow, PinsRow, ReactionRow, RoomKind, Row, SavedRow,
    VersionRow, table,
};
use madang_rules::event::RoomEvent;
use madang_storage::{Direction, KeyRange};

use super::local::{LocalReader, odd_key, text_id};
use super::log_page::{EventPage, LogPage};
use crate::error::ClusterError;

/// A reaction: emoji, user and time.
pub(crate) type ReactionAt = (Emoji, UserId, u64);

impl LocalReader {
    /// Adds the annotations to the events of a page. The events must be in order and without gaps.
    pub(super) fn hang(&self, room: &RoomId, events: &mut [RoomEvent]) -> Result<(), ClusterError> {
        let (Some(first), Some(last)) = (events.first(), events.last()) else { return Ok(()) };
        let (first, last) = (first.seq, last.seq);
        let range = KeyRange {
            from: self.key(table::ANNOTATIONS, &(room, first).key_bytes()),
            to: self.key(table::ANNOTATIONS, &(room, last.saturating_add(1)).key_bytes()),
        };
        let limit = events.len();
        let rows = self.walk(&range, Direction::Ascending, limit, |key, bytes| {
            let seq = key.last_chunk().map(|seq| u64::from_be_bytes(*seq)).ok_or_else(|| odd_key(key))?;
            Ok((seq, AnnotationsRow::decode(bytes)?))
        })?;
        for (seq, overlay) in rows {
            let index = usize::try_from(seq - first).unwrap_or(usize::MAX);
            if let Some(event) = events.get_mut(index).filter(|event| event.seq == seq) {
                event.overlay = Some(Box::new(overlay));
            }
        }
        Ok(())
    }

    /// One event as it is in the log.
    pub(crate) fn event_row(&self, room: &RoomId, seq: u64) -> Result<Option<EventRow>, ClusterError> {
        self.load(table::ROOM_LOG, (room, seq))
    }

    /// One event with its annotations.
    pub(crate) fn event(&self, room: &RoomId, seq: u64) -> Result<Option<Arc<RoomEvent>>, ClusterError> {
        let Some(row) = self.event_row(room, seq)? else { return Ok(None) };
        let overlay = if row.body.is_message() { self.load(table::ANNOTATIONS, (room, seq))? } else { None };
        let mut event = RoomEvent { overlay: overlay.map(Box::new), ..RoomEvent::new(*room, seq, row) };
        self.add_names(room, std::slice::from_mut(&mut event))?;
        Ok(Some(Arc::new(event)))
    }

    /// Gives the events of an open room the present names of their members.
    pub(super) fn add_names(&self, room: &RoomId, events: &mut [RoomEvent]) -> Result<(), ClusterError> {
        let users: BTreeSet<UserId> =
            events.iter().filter_map(|event| event.row.named_user()).cloned().collect();
        if users.is_empty() || self.room(room)?.is_none_or(|row| row.kind != RoomKind::Open) {
            return Ok(());
        }
        let rows = self.load_all(table::MEMBER, users.iter().map(|user| (room, user)))?;
        let members: BTreeMap<UserId, Option<MemberRow>> = users.into_iter().zip(rows).collect();
        for event in events {
            let member = event.row.named_user().and_then(|user| members.get(user)?.as_ref());
            event.name = member.and_then(MemberRow::name);
        }
        Ok(())
    }

    /// The events at these seqs, in order, skipping missing ones, up to `bytes_max` (one always fits).
    pub(crate) fn events_at(
        &self,
        room: &RoomId,
        seqs: &[u64],
        bytes_max: usize,
    ) -> Result<Vec<Arc<RoomEvent>>, ClusterError> {
        let (mut events, mut bytes) = (Vec::new(), 0);
        for seq in seqs {
            let Some(event) = self.event(room, *seq)? else { continue };
            bytes += event.approx_bytes();
            if bytes > bytes_max && !events.is_empty() {
                break;
            }
            events.push(event);
        }
        Ok(events)
    }

    /// A page of a thread's replies, oldest first, like a page of the log.
    pub(crate) fn thread(
        &self,
        room: &RoomId,
        root: u64,
        page: LogPage,
        limit: usize,
        bytes_max: usize,
    ) -> Result<EventPage, ClusterError> {
        let mut range = KeyRange::prefix(&self.key(table::THREAD, &(room, root).key_prefix()));
        let direction = match page {
            LogPage::After(seq) => {
                range.from = self.key(table::THREAD, &(room, root, seq.saturating_add(1)).key_bytes());
                Direction::Ascending
            }
            LogPage::Before(seq) => {
                range.to = self.key(table::THREAD, &(room, root, seq).key_bytes());
                Direction::Descending
            }
            LogPage::Newest | LogPage::Around(_) => Direction::Descending,
        };
        // One more than requested, to know whether there are more.
        let seqs = self.walk(&range, direction, limit.saturating_add(1), |key, _| {
            key.last_chunk().map(|seq| u64::from_be_bytes(*seq)).ok_or_else(|| odd_key(key))
        })?;
        let wanted = seqs.get(..limit.min(seqs.len())).unwrap_or_default();
        let mut events = self.events_at(room, wanted, bytes_max)?;
        let more = seqs.len() > events.len();
        if direction == Direction::Descending {
            events.reverse();
        }
        Ok(EventPage { events, more })
    }

    /// The reactions to a message, ordered by emoji, then user, after `after`; only those with `emoji`, if
    /// given.
    pub(crate) fn reactions(
        &self,
        room: &RoomId,
        seq: u64,
        emoji: Option<&Emoji>,
        after: Option<&(Emoji, UserId)>,
        limit: usize,
    ) -> Result<Vec<ReactionAt>, ClusterError> {
        let whole = self.key(table::REACTION, &(room, seq).key_prefix());
        let of_emoji = |emoji: &Emoji| [whole.as_slice(), emoji.as_str().as_bytes(), &[0]].concat();
        let mut range = KeyRange::prefix(&emoji.map_or_else(|| whole.clone(), of_emoji));
        if let Some((emoji, user)) = after {
            // The smallest key after another is that key with a zero byte appended.
            range.from = [of_emoji(emoji).as_slice(), user.as_str().as_bytes(), &[0]].concat();
        }
        self.walk(&range, Direction::Ascending, limit, |key, bytes| {
            let rest = key.get(whole.len()..).unwrap_or_default();
            let mut parts = rest.splitn(2, |byte| *byte == 0);
            let (emoji, user) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
            let at_ms = ReactionRow::decode(bytes)?.at_ms;
            Ok((text_id(emoji, Emoji::parse)?, text_id(user, UserId::parse)?, at_ms))
        })
    }

    /// A user's own reactions to these messages.
    pub(crate) fn my_reactions(
        &self,
        room: &RoomId,
        user: &UserId,
        seqs: &[u64],
    ) -> Result<Vec<(u64, Vec<Emoji>)>, ClusterError> {
        let mut found = Vec::new();
        for seq in seqs {
            let key = (room, user, *seq);
            if let Some(row) = self.load(table::MY_REACTIONS, key)? {
                found.push((*seq, row.emojis));
            }
        }
        Ok(found)
    }

    /// The pinned messages of a room.
    pub(crate) fn pins(&self, room: &RoomId) -> Result<PinsRow, ClusterError> {
        Ok(self.load(table::PINS, room)?.unwrap_or_default())
    }

    /// A user's saved messages.
    pub(crate) fn saved(&self, user: &UserId) -> Result<SavedRow, ClusterError> {
        Ok(self.load(table::SAVED, user)?.unwrap_or_default())
    }

    /// The older versions of a message, oldest first.
    pub(crate) fn versions(&self, room: &RoomId, seq: u64) -> Result<Vec<VersionRow>, ClusterError> {
        let range = KeyRange::prefix(&self.key(table::VERSION, &(room, seq).key_prefix()));
        self.walk(&range, Direction::Ascending, usize::MAX, |_, bytes| VersionRow::decode(bytes))
    }

    /// A user's mentions by number, newest first, before `before`.
    pub(crate) fn mentions(
        &self,
        user: &UserId,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, MentionRow)>, ClusterError> {
        let prefix = self.key(table::MENTION, &user.key_prefix());
        let mut range = KeyRange::prefix(&prefix);
        if let Some(before) = before {
            range.to = [prefix.as_slice(), &before.to_be_bytes()].concat();
        }
        self.walk(&range, Direction::Descending, limit, |key, bytes| {
            let number = key.last_chunk().map(|number| u64::from_be_bytes(*number));
            Ok((number.ok_or_else(|| odd_key(key))?, MentionRow::decode(bytes)?))
        })
    }

    fn key(&self, table: impl Into<u8>, key: &[u8]) -> Vec<u8> {
        self.state().key(table, key)
    }
}
