//! A sender and a receiver, with a line between them that the test moves.

use std::collections::VecDeque;
use std::sync::Arc;

use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{EventBody, EventRow};
use madang_rules::event::{RoomEvent, SessionEnd, ShardEvent};
use madang_rules::slots::SlotMap;
use proptest::prelude::*;
use tokio::time::Instant;

use super::receiver::FeedReceiver;
use super::sender::FeedSender;
use crate::peers::feed_request::{FeedControl, FeedTopic, TOPICS_MAX, TopicChange};
use crate::peers::wanted_topics::WantedTopics;
use crate::remote_reads::feed_filter::TopicSet;
use crate::replication::feed_history::FeedHistory;

const SHARD: ShardId = ShardId(0);

fn topic(room: u8) -> FeedTopic {
    FeedTopic::Room(RoomId([room; 16]))
}

fn event(room: u8, pos: u64, body: EventBody) -> ShardEvent {
    let user = UserId::parse("minji").unwrap();
    let row = EventRow { at_ms: 1, user, body, messages: 0, pos, messages_in_threads: 0 };
    ShardEvent::Room(Arc::new(RoomEvent::new(RoomId([room; 16]), pos, row)))
}

struct TestStream {
    history: FeedHistory,
    sender: FeedSender,
    receiver: FeedReceiver,
    wanted: WantedTopics,
    requests: VecDeque<FeedControl>,
    fed: Vec<ShardEvent>,
    now: Instant,
}

impl TestStream {
    /// Of the whole feed, until it is reopened.
    fn new() -> Self {
        let (history, now) = (FeedHistory::default(), Instant::now());
        history.want(now);
        let (sender, wanted) =
            (FeedSender::new(1, 0, TopicSet::new(TOPICS_MAX), now), WantedTopics::new(SlotMap::new(1)));
        let (receiver, requests, fed) = Default::default();
        Self { history, sender, receiver, wanted, requests, fed, now }
    }

    /// All that is on the line is lost.
    fn reopen(&mut self) {
        let mut topics = TopicSet::new(TOPICS_MAX);
        self.wanted.new_watch(SHARD);
        topics.change(self.wanted.tell(SHARD, TOPICS_MAX));
        self.sender = FeedSender::new(1, self.receiver.entries(), topics, self.now);
        self.requests = self.receiver.reopened().into();
    }

    fn apply(&mut self, events: &[ShardEvent]) {
        self.history.record(self.history.end() + 1, events);
        self.history.publish();
        self.sender.advance(&self.history, self.now).unwrap();
    }

    fn tell(&mut self) {
        self.requests.push_back(self.receiver.control(Some(self.wanted.tell(SHARD, TOPICS_MAX))));
    }

    fn request_arrives(&mut self) {
        if let Some(control) = self.requests.pop_front() {
            self.sender.control(control, &self.history, self.now);
            self.sender.advance(&self.history, self.now).unwrap();
            self.sender.end_frame();
        }
    }

    fn frame_arrives(&mut self) {
        if self.wanted.has_untold(SHARD) {
            self.tell();
        }
        if !self.sender.frames.is_empty() {
            self.fed.extend(self.receiver.take(self.sender.frames.remove(0)).unwrap());
        }
    }

    fn settle(&mut self) {
        while !self.requests.is_empty() || !self.sender.frames.is_empty() {
            self.request_arrives();
            self.frame_arrives();
        }
    }

    /// Up to where the feed says that it is complete.
    fn pos(&self) -> u64 {
        let said = self.fed.iter().filter_map(|event| match event {
            ShardEvent::LeftOut { pos } | ShardEvent::Incomplete { pos } => Some(*pos),
            _ => None,
        });
        said.max().unwrap_or(0)
    }
}

#[test]
fn a_busy_room_is_deferred_and_neither_other_rooms_nor_the_ends_of_rights_are() {
    let mut stream = TestStream::new();
    let body = |pos| if pos == 20_000 { EventBody::Left } else { EventBody::Joined };
    stream.apply(&(1..=30_000).map(|pos| event(1, pos, body(pos))).collect::<Vec<_>>());
    let user = UserId::parse("jun").unwrap();
    let ended = ShardEvent::SessionEnded { user, session: SessionId([1; 16]), why: SessionEnd::Revoked };
    let others = [event(2, 30_001, EventBody::Joined), ended];
    stream.apply(&others);
    stream.settle();
    assert!(stream.fed.len() < 1_000, "{} events", stream.fed.len());
    assert!(
        others.iter().chain([&event(1, 20_000, EventBody::Left)]).all(|event| stream.fed.contains(event))
    );
    let mut runs = stream.fed.iter().filter_map(|event| match event {
        ShardEvent::Room(event) => Some(event.as_run()),
        ShardEvent::Deferred(run) => Some(*run),
        _ => None,
    });
    assert_eq!(runs.try_fold(0, |seq, run| (run.after_seq == seq).then_some(run.seq)), Some(30_001));

    stream.now += std::time::Duration::from_secs(3);
    stream.requests.push_back(stream.receiver.control(None));
    stream.settle();
    stream.apply(&[event(1, 30_002, EventBody::Joined)]);
    assert_eq!(stream.sender.frames[0].events, [event(1, 30_002, EventBody::Joined)]);
}

#[test]
fn a_confirmation_waits_for_its_entries_and_for_the_topics_that_were_added_before_it() {
    let mut stream = TestStream::new();
    stream.apply(&[event(1, 1, EventBody::Joined)]);
    stream.receiver.confirmed(stream.receiver.asks(stream.now), 1);
    assert_eq!(stream.receiver.complete_at(), None);
    stream.settle();
    assert_eq!(stream.receiver.complete_at(), Some(stream.now));
    stream.reopen();
    stream.wanted.add(topic(1));
    stream.tell();
    stream.receiver.confirmed(stream.receiver.asks(stream.now), 1);
    assert_eq!(stream.receiver.complete_at(), None);
    stream.settle();
    assert_eq!(stream.receiver.complete_at(), Some(stream.now));
}

#[test]
fn what_is_lost_ends_the_stream_or_is_a_skip() {
    let mut stream = TestStream::new();
    (1..=2).for_each(|pos| stream.apply(&[event(1, pos, EventBody::Joined)]));
    assert_eq!(stream.receiver.take(stream.sender.frames[1].clone()), None);
    stream.history.begin_at(2);
    let added = TopicChange::Changed { added: vec![topic(2)], removed: Vec::new() };
    stream.requests.push_back(stream.receiver.control(Some(added)));
    stream.settle();
    assert!(stream.fed.contains(&ShardEvent::Skipped));
    stream.history.begin_at(3);
    assert_eq!(stream.sender.advance(&stream.history, stream.now), None);
}

proptest! {
    #[test]
    fn a_listener_gets_each_event_once_and_before_its_position_whenever_it_comes_and_streams_break(
        steps in prop::collection::vec((0..10_u8, 0..3_u8), 0..80),
    ) {
        let (mut stream, mut owed) = (TestStream::new(), <[Option<Vec<u64>>; 3]>::default());
        stream.reopen();
        for (step, room) in steps.into_iter().chain([(10, 0)]) {
            let (of_room, pos) = (&mut owed[usize::from(room)], stream.history.end() + 1);
            match step {
                0..=2 => {
                    of_room.iter_mut().for_each(|owed| owed.push(pos));
                    stream.apply(&[event(room, pos, EventBody::Joined)]);
                }
                3 | 4 if of_room.take().is_some() => stream.wanted.remove(topic(room)),
                3 | 4 => {
                    *of_room = Some(Vec::new());
                    stream.wanted.add(topic(room));
                }
                5 => stream.tell(),
                6 => stream.request_arrives(),
                7 | 8 => stream.frame_arrives(),
                9 => stream.reopen(),
                _ => {
                    stream.tell();
                    stream.settle();
                    prop_assert_eq!(stream.pos(), stream.history.end());
                }
            }
            for (room, owed) in (0..).zip(&owed) {
                let fed = stream.fed.iter().filter_map(|event| match event {
                    ShardEvent::Room(event) if event.room == RoomId([room; 16]) => Some(event.row.pos),
                    _ => None,
                });
                let fed: Vec<u64> = fed.collect();
                prop_assert!(fed.is_sorted_by(|one, two| one < two), "{fed:?}");
                prop_assert!(owed.iter().flatten().all(|pos| *pos > stream.pos() || fed.contains(pos)));
            }
        }
    }
}
