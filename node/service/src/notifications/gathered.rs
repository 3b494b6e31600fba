//! Gathers what a shard's feed means for notifications. The busier the shard, the longer: of many messages of a room only
//! the newest is looked at, so its members are read once for all of them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use madang_actors::options::shard_share;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Blocked, EventBody, Extra, MemberState, Relation};
use madang_rules::command::MarkerMove;
use madang_rules::event::{RoomEvent, ShardEvent};

use super::concerned;
use crate::shard_follower::GatheredFeed;

/// From so many events on, they are gathered for so long …
const GATHERED_FOR: [(usize, Duration); 3] =
    [(0, Duration::from_millis(50)), (80, Duration::from_millis(250)), (800, Duration::from_secs(1))];
/// … or until so many events and read markers are kept. Of all these numbers, each shard has its [`shard_share`].
const GATHERED_MAX: usize = 8_000;

/// The newest moves of a user's read markers in a room that are kept.
const MOVES_MAX: usize = 16;

/// Moves of read markers, by user and room.
pub(super) type RoomReads = BTreeMap<(UserId, RoomId), Vec<MarkerMove>>;

/// What was gathered from a feed.
#[derive(Default)]
pub(super) struct GatheredEvents {
    /// By room and seq. Plain messages of a room say the same to everybody: they have no seq here, and the newest stays.
    events: BTreeMap<(RoomId, Option<u64>), Arc<RoomEvent>>,
    /// Events that were added, also those that did not stay.
    count: usize,
    /// Whose causes in a room may have ended, and what they have read there.
    pub(super) reads: RoomReads,
    /// Whose causes may have ended anywhere.
    pub(super) users: BTreeSet<UserId>,
    /// The position of the newest event.
    pub(super) pos: u64,
    /// The time of the oldest event that may concern somebody, milliseconds since the epoch.
    pub(super) oldest_ms: Option<u64>,
}

impl GatheredFeed for GatheredEvents {
    fn add(&mut self, event: &ShardEvent) {
        match event {
            ShardEvent::Room(event) if event.row.body.is_imported() => {
                self.pos = self.pos.max(event.row.pos);
            }
            ShardEvent::Room(event) => {
                self.pos = self.pos.max(event.row.pos);
                self.keep(event);
            }
            // Before format 9, only reading all of a room counts.
            ShardEvent::Read { user, room, read_seq, unread: 0, .. } => {
                self.read(user, room, Some(MarkerMove::All(*read_seq)));
            }
            ShardEvent::Read { user, room, .. }
            | ShardEvent::UserRoom { user, room, state: None | Some(MemberState::Joined), .. } => {
                self.read(user, room, None);
            }
            ShardEvent::Marked { user, room, moved: Some(moved), .. } => self.read(user, room, Some(*moved)),
            ShardEvent::Block { user, blocked: Blocked::Yes, .. }
            | ShardEvent::Contact { user, relation: Relation::None | Relation::Contact, .. } => {
                self.users.insert(user.clone());
            }
            _ => {}
        }
    }

    fn gathers_for(&self, shards: u16) -> Option<Duration> {
        let step = GATHERED_FOR.iter().rfind(|(from, _)| self.count.max(1) >= shard_share(*from, shards))?;
        let kept = self.events.len() + self.reads.len() + self.users.len();
        (kept < shard_share(GATHERED_MAX, shards)).then_some(step.1)
    }
}

impl GatheredEvents {
    /// Adds an event. Those of a room must come in their order.
    pub(super) fn keep(&mut self, event: &Arc<RoomEvent>) {
        // Whoever writes in a room has read it, and who answers an invitation needs it no more. With a forward, or a server's message, the marker may
        // have moved along, past a reaction.
        let has_read = match &event.row.body {
            EventBody::Message { extra, .. } => Some(
                extra.as_deref().is_none_or(|extra: &Extra| extra.reads_room() && extra.server.is_none()),
            ),
            body => matches!(body, EventBody::Joined | EventBody::Left).then_some(true),
        };
        if let Some(has_read) = has_read.filter(|_| !event.row.body.is_imported()) {
            self.read(&event.row.user, &event.room, has_read.then_some(MarkerMove::Room(event.seq)));
        }
        if concerned::may_concern(&event.row.body) {
            let is_plain = matches!(event.row.body, EventBody::Message { extra: None, .. });
            self.events.insert((event.room, (!is_plain).then_some(event.seq)), Arc::clone(event));
            self.count += 1;
            self.oldest_ms = Some(self.oldest_ms.unwrap_or(u64::MAX).min(event.row.at_ms));
        }
    }

    fn read(&mut self, user: &UserId, room: &RoomId, moved: Option<MarkerMove>) {
        let moves = self.reads.entry((user.clone(), *room)).or_default();
        if moves.len() >= MOVES_MAX {
            moves.remove(0);
        }
        moves.extend(moved);
    }

    /// The events other than plain messages, in no order.
    pub(super) fn not_plain(&self) -> impl Iterator<Item = &Arc<RoomEvent>> {
        self.events.iter().filter(|((_, seq), _)| seq.is_some()).map(|(_, event)| event)
    }

    /// The events to look at, in the order of the feed.
    pub(super) fn events(&self) -> Vec<&Arc<RoomEvent>> {
        let mut events: Vec<_> = self.events.values().collect();
        events.sort_by_key(|event| event.row.pos);
        events
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::ShardId;
    use madang_rules::event::FeedBatch;

    use super::*;
    use crate::test_values::{event, user};

    fn message(room: u16, seq: u64, pos: u64) -> RoomEvent {
        let room = RoomId(u128::from(room).to_be_bytes());
        let mut message = (*event(room, seq, &user("jun"), "hi")).clone();
        message.row.pos = pos;
        message
    }

    fn gathered(events: impl IntoIterator<Item = RoomEvent>) -> GatheredEvents {
        let events = events.into_iter().map(|event| ShardEvent::Room(Arc::new(event)));
        let mut gathered = GatheredEvents::default();
        assert!(gathered.add_batch(&FeedBatch { shard: ShardId(0), events: Arc::new(events.collect()) }));
        gathered
    }

    #[test]
    fn of_plain_messages_the_newest_of_each_room_stays_and_all_others_in_order() {
        let invitation = |seq, pos| {
            let mut event = message(2, seq, pos);
            event.row.body = EventBody::Invited { target: user("mia") };
            event
        };
        let events =
            [message(2, 1, 1), invitation(2, 2), invitation(3, 3), message(2, 4, 4), message(1, 1, 5)];
        let gathered = gathered(events);
        assert_eq!(gathered.events().iter().map(|event| event.row.pos).collect::<Vec<_>>(), [2, 3, 4, 5]);
        let newest_read = gathered.reads.values().filter_map(|moves| moves.last().copied());
        assert_eq!(newest_read.collect::<Vec<_>>(), [MarkerMove::Room(1), MarkerMove::Room(4)]);
    }

    #[test]
    fn a_busy_shard_is_gathered_for_longer_unless_much_has_to_be_kept() {
        let in_one_room = |count| gathered((1..=count).map(|seq| message(1, seq, seq))).gathers_for(8);
        let waits = [1, 9, 10, 99, 100, 5_000].map(|count| in_one_room(count).unwrap().as_millis());
        assert_eq!(waits, [50, 50, 250, 250, 1_000, 1_000]);
        assert_eq!(gathered((0..500).map(|room| message(room, 1, room.into()))).gathers_for(8), None);
    }

    #[test]
    fn a_single_shard_is_busy_with_as_many_events_as_eight_together() {
        let in_one_room = |count| gathered((1..=count).map(|seq| message(1, seq, seq))).gathers_for(1);
        let waits = [0, 79, 80, 799, 800].map(|count| in_one_room(count).unwrap().as_millis());
        assert_eq!(waits, [50, 50, 250, 250, 1_000]);
    }
}
