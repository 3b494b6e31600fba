//! Decides which events a node gets that pulls a feed from this one. Pure.
//!
//! The batches of an answer are kept until the next request, which may ask for them again with more topics.

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Weak};

use madang_rules::event::ShardEvent;
use parking_lot::RwLock;

use crate::peers::feed_request::{FeedTopic, FeedWait, TopicChange};
use crate::replication::feed_history::{weight, weight_of_all};

/// An answer with this many events takes no more.
const EVENTS_MAX: usize = 1_000;
/// An answer with this many bytes takes no more. The events of one write to the state always fit.
const BYTES_MAX: usize = 256 * 1024;
/// An answer for this many batches takes no more, even if all their events are left out.
const BATCHES_MAX: usize = 1_024;
// A whole feed fills an answer by its events first, which is all that older releases can see.
const _: () = assert!(EVENTS_MAX <= BATCHES_MAX);

/// The topics of one watcher; `None`: the whole feed.
pub(super) type WatchedTopics = RwLock<Option<BTreeSet<FeedTopic>>>;

/// The topics of one watcher, as its requests change them.
#[derive(Debug, Default)]
pub(super) struct TopicSet {
    pub(super) watched: Arc<WatchedTopics>,
    /// The parts so far of topics that come in several requests.
    parts: Option<BTreeSet<FeedTopic>>,
    /// The most topics that the watcher wants at once.
    topics_max: usize,
}

/// The topics of one watcher, and the answer that is being made for it.
#[derive(Debug, Default)]
pub(super) struct FeedFilter {
    topics: TopicSet,
    /// Those of the answer, then those that did not fit when it was made again.
    batches: VecDeque<Arc<Vec<ShardEvent>>>,
    /// How many of them are in the answer.
    taken: usize,
    events: Vec<ShardEvent>,
    bytes: usize,
    /// The newest position among the events that are left out, if there are any.
    left_out: Option<u64>,
}

impl FeedFilter {
    /// Lets the whole feed pass, until the watcher names its topics.
    pub(super) fn new(topics_max: usize) -> Self {
        Self { topics: TopicSet::new(topics_max), ..Self::default() }
    }

    /// The topics, for as long as the filter exists.
    pub(super) fn topics(&self) -> Weak<WatchedTopics> {
        Arc::downgrade(&self.topics.watched)
    }

    /// A request has come. Unless it asks for the last answer again, that has arrived.
    pub(super) fn begin_answer(&mut self, change: TopicChange, wait: FeedWait) {
        self.topics.change(change);
        let mut batches = std::mem::take(&mut self.taken);
        if wait != FeedWait::Again {
            self.batches.drain(..batches);
            batches = self.batches.len();
        }
        while self.taken < batches && self.has_space() {
            self.take_next();
        }
    }

    /// Whether the answer has nothing yet that is worth sending.
    pub(super) fn waits(&self) -> bool {
        self.events.is_empty() && self.has_space()
    }

    /// Whether the answer takes another batch.
    pub(super) fn has_space(&self) -> bool {
        self.events.len() < EVENTS_MAX && self.bytes < BYTES_MAX && self.taken < BATCHES_MAX
    }

    /// Takes the next batch of the feed. The answer must have space.
    pub(super) fn push(&mut self, batch: Arc<Vec<ShardEvent>>) {
        self.batches.push_back(batch);
        self.take_next();
    }

    /// The events of the answer. If any were left out, the last one says so.
    pub(super) fn end_answer(&mut self) -> Vec<ShardEvent> {
        self.bytes = 0;
        self.events.extend(self.left_out.take().map(|pos| ShardEvent::LeftOut { pos }));
        std::mem::take(&mut self.events)
    }

    fn take_next(&mut self) {
        let watched = self.topics.watched.read();
        for event in self.batches.get(self.taken).into_iter().flat_map(|batch| batch.iter()) {
            if watched.as_ref().is_none_or(|topics| is_wanted(event, topics)) {
                self.bytes += weight(event);
                self.events.push(event.clone());
            } else {
                self.left_out = self.left_out.max(Some(pos_of(event)));
            }
        }
        self.taken += 1;
    }
}

impl TopicSet {
    /// The whole feed, until the watcher names its topics.
    pub(super) fn new(topics_max: usize) -> Self {
        Self { topics_max, ..Self::default() }
    }

    pub(super) fn change(&mut self, change: TopicChange) {
        // Those that splits have taken are never removed.
        let limit = 2 * self.topics_max;
        let (mut watched, parts) = (self.watched.write(), self.parts.take());
        match change {
            TopicChange::All => *watched = None,
            TopicChange::Only(topics) => *watched = Some(topics.into_iter().collect()),
            TopicChange::Changed { added, removed } => {
                if let Some(topics) = &mut *watched {
                    topics.extend(added);
                    for topic in &removed {
                        topics.remove(topic);
                    }
                }
            }
            TopicChange::Part { topics, first, last } => {
                let mut parts = if first { Some(BTreeSet::new()) } else { parts };
                if let Some(parts) = &mut parts {
                    parts.extend(topics);
                }
                *watched = parts.take_if(|_| last);
                self.parts = parts.filter(|parts| parts.len() <= limit);
            }
        }
        watched.take_if(|topics| topics.len() > limit);
    }
}

/// Whether an answer of a whole feed would have taken more events: then it has all that there were.
pub(super) fn has_space(events: &[ShardEvent]) -> bool {
    events.len() < EVENTS_MAX && weight_of_all(events) < BYTES_MAX
}

/// Whether a watcher of these topics gets an event.
pub(super) fn is_wanted(event: &ShardEvent, topics: &BTreeSet<FeedTopic>) -> bool {
    match topic_of(event) {
        Some(topic) => topics.contains(&topic),
        None => !matches!(event, ShardEvent::Outbox | ShardEvent::Sweep),
    }
}

/// The room or user whose watchers get an event; `None`: all do, or none.
pub(super) fn topic_of(event: &ShardEvent) -> Option<FeedTopic> {
    match event {
        ShardEvent::Room(event) => Some(FeedTopic::Room(event.room)),
        ShardEvent::Deferred(run) => Some(FeedTopic::Room(run.room)),
        ShardEvent::Resized(room) => Some(FeedTopic::Room(*room)),
        // Markers are in the room's shard, which is not told of the users of other shards.
        ShardEvent::Receipt { room, .. }
        | ShardEvent::Read { room, .. }
        | ShardEvent::Marked { room, .. } => Some(FeedTopic::Room(*room)),
        ShardEvent::UserRoom { user, .. }
        | ShardEvent::SessionEnded { user, .. }
        | ShardEvent::RoomPreferences { user, .. }
        | ShardEvent::NotificationChoice { user, .. }
        | ShardEvent::Inbox { user, .. }
        | ShardEvent::Contact { user, .. }
        | ShardEvent::Saved { user, .. }
        | ShardEvent::Sections { user, .. }
        | ShardEvent::Presence { user, .. } => Some(FeedTopic::User(user.clone())),
        // A block ends the presence that the other user sees, who may be of any shard. Blocks are rare.
        ShardEvent::Block { .. } => None,
        ShardEvent::Skipped
        | ShardEvent::LeftOut { .. }
        | ShardEvent::Incomplete { .. }
        | ShardEvent::Continued
        | ShardEvent::Outbox
        | ShardEvent::Sweep => None,
    }
}

/// An event's position in the feed; 0: it has none.
pub(super) fn pos_of(event: &ShardEvent) -> u64 {
    match event {
        ShardEvent::Room(event) => event.row.pos,
        ShardEvent::UserRoom { pos, .. } => *pos,
        ShardEvent::Sections { row, .. } => row.pos,
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::{RoomId, UserId};
    use madang_model::row::{EventBody, EventRow};
    use madang_rules::event::RoomEvent;
    use madang_rules::slots::SlotMap;
    use proptest::prelude::*;

    use super::*;
    use crate::peers::feed_request::{GATEWAY_TOPICS_MAX, TOPICS_MAX};
    use crate::peers::wanted_topics::WantedTopics;

    fn user(name: &str) -> UserId {
        UserId::parse(name).unwrap()
    }

    fn topic(room: u8) -> FeedTopic {
        FeedTopic::Room(RoomId([room; 16]))
    }

    fn said(room: u8, pos: u64) -> ShardEvent {
        let (user, body) = (user("minji"), EventBody::Joined);
        let row = EventRow { at_ms: 1, user, body, messages: 0, pos, messages_in_threads: 0 };
        ShardEvent::Room(Arc::new(RoomEvent::new(RoomId([room; 16]), pos, row)))
    }

    fn changed(added: &[u8]) -> TopicChange {
        TopicChange::Changed { added: added.iter().copied().map(topic).collect(), removed: Vec::new() }
    }

    fn filter_of(topics: Vec<FeedTopic>) -> FeedFilter {
        let mut filter = FeedFilter::new(TOPICS_MAX);
        filter.begin_answer(TopicChange::Only(topics), FeedWait::News);
        filter
    }

    #[test]
    fn only_events_of_the_topics_are_sent() {
        let (heard, other) = (RoomId([1; 16]), RoomId([2; 16]));
        let entered = |name| ShardEvent::UserRoom { user: user(name), room: heard, state: None, pos: 9 };
        let marked = |room| ShardEvent::Marked { user: user("minji"), room, moved: None, counts: None };
        for (event, left_out) in [
            (said(1, 7), None),
            (said(2, 7), Some(7)),
            (entered("jun"), None),
            (entered("minji"), Some(9)),
            (marked(heard), None),
            (marked(other), Some(0)),
            (ShardEvent::Skipped, None),
            (ShardEvent::Outbox, Some(0)),
        ] {
            let mut filter = filter_of(vec![topic(1), FeedTopic::User(user("jun"))]);
            filter.push(Arc::new(vec![event.clone()]));
            assert_eq!(filter.waits(), left_out.is_some(), "{event:?}");
            assert_eq!(filter.end_answer(), [left_out.map_or(event, |pos| ShardEvent::LeftOut { pos })]);
        }
    }

    #[test]
    fn what_does_not_fit_into_an_answer_that_is_made_again_comes_in_the_next() {
        let mut filter = filter_of(Vec::new());
        let all: Vec<ShardEvent> = (1..=BATCHES_MAX as u64).map(|pos| said(1, pos)).collect();
        for event in &all {
            assert!(filter.waits());
            filter.push(Arc::new(vec![event.clone()]));
        }
        assert!(!filter.waits() && !filter.has_space(), "no more batches are kept");
        assert_eq!(filter.end_answer(), [ShardEvent::LeftOut { pos: BATCHES_MAX as u64 }]);
        filter.begin_answer(changed(&[1]), FeedWait::Again);
        assert!(!filter.has_space());
        assert_eq!(filter.end_answer(), all[..EVENTS_MAX]);
        filter.begin_answer(changed(&[]), FeedWait::News);
        assert_eq!(filter.end_answer(), all[EVENTS_MAX..]);
        filter.begin_answer(changed(&[]), FeedWait::News);
        assert!(filter.waits() && filter.batches.is_empty());
    }

    #[test]
    fn too_many_topics_are_the_whole_feed() {
        let many = (0..=2 * TOPICS_MAX).map(|number| FeedTopic::Room(RoomId((number as u128).to_be_bytes())));
        let mut filter = filter_of(many.collect());
        filter.begin_answer(changed(&[1]), FeedWait::News);
        filter.push(Arc::new(vec![said(2, 1)]));
        assert_eq!(filter.end_answer(), [said(2, 1)]);
    }

    #[test]
    fn topics_in_parts_are_the_whole_feed_until_the_last_part() {
        let mut filter = FeedFilter::new(GATEWAY_TOPICS_MAX);
        let mut answer = |change| {
            filter.begin_answer(change, FeedWait::News);
            filter.push(Arc::new(vec![said(1, 1), said(2, 2), said(3, 3)]));
            filter.end_answer()
        };
        let without_third = [said(1, 1), said(2, 2), ShardEvent::LeftOut { pos: 3 }];
        assert_eq!(answer(TopicChange::Only(vec![topic(3)])), [said(3, 3), ShardEvent::LeftOut { pos: 2 }]);
        let many = (0..=2 * TOPICS_MAX).map(|number| FeedTopic::Room(RoomId((number as u128).to_be_bytes())));
        let first = TopicChange::Part { topics: many.chain([topic(1)]).collect(), first: true, last: false };
        assert_eq!(answer(first), [said(1, 1), said(2, 2), said(3, 3)]);
        assert_eq!(
            answer(TopicChange::Part { topics: vec![topic(2)], first: false, last: true }),
            without_third
        );
        assert_eq!(answer(changed(&[4])), without_third);
    }

    /// A node that pulls, its source, and the events that each room's listeners are owed.
    struct TestPull {
        wanted: WantedTopics,
        waiting: Vec<ShardEvent>,
        owed: [Option<Vec<ShardEvent>>; 4],
        pos: u64,
    }

    impl TestPull {
        /// Something is said in each of these rooms, or its listener comes or goes.
        fn happen(&mut self, steps: &[(u8, bool)]) {
            for &(room, is_said) in steps {
                let owed = &mut self.owed[usize::from(room)];
                if is_said {
                    self.pos += 1;
                    self.waiting.push(said(room, self.pos));
                    owed.iter_mut().for_each(|owed| owed.push(said(room, self.pos)));
                } else if owed.take().is_some() {
                    self.wanted.remove(topic(room));
                } else {
                    *owed = Some(Vec::new());
                    self.wanted.add(topic(room));
                }
            }
        }
    }

    proptest! {
        #[test]
        fn a_listener_gets_all_that_is_said_after_it_came_whenever_it_comes(
            rounds in prop::collection::vec(
                prop::array::uniform3(prop::collection::vec((0..4_u8, any::<bool>()), 0..5)),
                1..12,
            ),
        ) {
            let (slots, mut filter) = (SlotMap::new(1), FeedFilter::new(TOPICS_MAX));
            let (shard, wanted) = (topic(0).shard(slots), WantedTopics::new(slots));
            let mut pull = TestPull { wanted, waiting: Vec::new(), owed: Default::default(), pos: 0 };
            let mut fed = Vec::new();
            for [before_answer, before_arrival, before_second_arrival] in rounds {
                filter.begin_answer(pull.wanted.tell(shard, TOPICS_MAX), FeedWait::News);
                pull.happen(&before_answer);
                pull.waiting.drain(..).for_each(|event| filter.push(Arc::new(vec![event])));
                let (mut events, through) = (filter.end_answer(), pull.pos);
                pull.happen(&before_arrival);
                if pull.wanted.has_untold(shard) {
                    filter.begin_answer(pull.wanted.tell(shard, TOPICS_MAX), FeedWait::Again);
                    events = filter.end_answer();
                    pull.happen(&before_second_arrival);
                }
                fed.extend(events.into_iter().filter(|event| matches!(event, ShardEvent::Room(_))));
                prop_assert!(fed.is_sorted_by(|one, two| pos_of(one) < pos_of(two)));
                for event in pull.owed.iter().flatten().flatten().filter(|event| pos_of(event) <= through) {
                    prop_assert!(fed.contains(event), "{event:?}");
                }
            }
        }
    }
}
