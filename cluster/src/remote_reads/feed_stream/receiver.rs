//! Turns frames into batches of the feed, and knows up to where and when the feed is complete. It outlives its streams. Pure.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

use madang_rules::event::ShardEvent;
use tokio::time::Instant;

use crate::peers::feed_request::{FeedControl, FeedTopic, TopicAddition, TopicChange};
use crate::remote_reads::feed_filter::topic_of;
use crate::replication::feed_history::{StreamedFrame, weight_of_all};

/// Frames are acknowledged at once when they have so many bytes. Fewer wait for the next request.
const ACKNOWLEDGED_FROM_BYTES: usize = 16 * 1024;
/// Confirmations that wait for frames. Older ones are too old for a lease.
const CONFIRMATIONS_MAX: usize = 8;

/// The receiver's side of a feed.
#[derive(Debug, Default)]
pub(super) struct FeedReceiver {
    /// The feed began after so many entries.
    first: u64,
    /// The frames have covered so many entries, with positions up to `pos`.
    entries: u64,
    pos: u64,
    /// The position up to which the feed was last said to be complete.
    published_pos: u64,
    /// The number of the stream's last frame.
    received: u64,
    unacknowledged_bytes: usize,
    additions: u64,
    /// The additions whose earlier events have not come, oldest first.
    pending: VecDeque<PendingAddition>,
    /// Each with the number of entries that it needs.
    confirmations: VecDeque<(AskedConfirmation, u64)>,
}

#[derive(Debug)]
struct PendingAddition {
    addition: TopicAddition,
    pos: u64,
    topics: BTreeSet<FeedTopic>,
}

/// When a confirmation was asked for, and after how many additions.
#[derive(Debug, Clone, Copy)]
pub(super) struct AskedConfirmation {
    at: Instant,
    additions: u64,
}

impl FeedReceiver {
    /// A feed that begins after so many entries.
    pub(super) fn after(entries: u64) -> Self {
        Self { first: entries, entries, ..Self::default() }
    }

    /// After how many entries a new stream continues.
    pub(super) fn entries(&self) -> u64 {
        self.entries
    }

    /// The indexes of the entries whose events have come, also those of added topics.
    pub(super) fn streamed(&self) -> Range<u64> {
        self.first..self.pending.front().map_or(self.entries, |pending| pending.addition.after)
    }

    /// A new stream is open. Returns the requests for what the last one still owed.
    pub(super) fn reopened(&mut self) -> Vec<FeedControl> {
        (self.received, self.unacknowledged_bytes) = (0, 0);
        let again = |pending: &PendingAddition| {
            let topics =
                TopicChange::Changed { added: pending.topics.iter().cloned().collect(), removed: Vec::new() };
            FeedControl {
                received: 0,
                topics: Some(topics),
                addition: Some(pending.addition),
                confirms: false,
            }
        };
        self.pending.iter().map(again).collect()
    }

    /// The next request. Topics must be added here before any frame is taken that arrived after they were wanted.
    pub(super) fn control(&mut self, topics: Option<TopicChange>) -> FeedControl {
        self.unacknowledged_bytes = 0;
        let addition = match &topics {
            Some(TopicChange::Changed { added, .. }) if !added.is_empty() => {
                self.additions += 1;
                let addition = TopicAddition { number: self.additions, after: self.entries };
                self.pending.push_back(PendingAddition {
                    addition,
                    pos: self.pos,
                    topics: added.iter().cloned().collect(),
                });
                Some(addition)
            }
            _ => None,
        };
        FeedControl { received: self.received, topics, addition, confirms: false }
    }

    /// Whether the source should get a request now.
    pub(super) fn owes_acknowledgement(&self) -> bool {
        self.unacknowledged_bytes >= ACKNOWLEDGED_FROM_BYTES
    }

    /// The batch that a frame makes, which may be empty. `None`: a frame or a request was lost, so the stream is useless.
    pub(super) fn take(&mut self, frame: StreamedFrame) -> Option<Vec<ShardEvent>> {
        let StreamedFrame { number, entries, pos, addition, mut events, .. } = frame;
        let awaited = self.pending.front().map(|pending| pending.addition.number);
        if number != self.received + 1 || addition.is_some() && addition != awaited {
            return None;
        }
        if addition.is_some() {
            self.pending.pop_front();
        }
        (self.received, self.entries, self.pos) = (number, entries, self.pos.max(pos));
        self.unacknowledged_bytes += weight_of_all(&events);
        let complete_pos = self.pending.front().map_or(self.pos, |pending| pending.pos);
        let has_advanced = std::mem::replace(&mut self.published_pos, complete_pos) < complete_pos;
        if self.pending.is_empty() {
            events.extend(has_advanced.then_some(ShardEvent::LeftOut { pos: complete_pos }));
            return Some(events);
        }
        // The source may have had such a topic before. Its events come again, in their order.
        let is_pending =
            |topic: FeedTopic| self.pending.iter().any(|pending| pending.topics.contains(&topic));
        events.retain(|event| !topic_of(event).is_some_and(is_pending));
        if has_advanced || !events.is_empty() {
            events.push(ShardEvent::Incomplete { pos: complete_pos });
        }
        Some(events)
    }

    /// A confirmation is asked for. The topics that were wanted before `at` are added.
    pub(super) fn asks(&self, at: Instant) -> AskedConfirmation {
        AskedConfirmation { at, additions: self.additions }
    }

    /// The source has responded: so many entries have all that was acknowledged before the request.
    pub(super) fn confirmed(&mut self, asked: AskedConfirmation, entries: u64) {
        self.confirmations.push_front((asked, entries));
        self.confirmations.truncate(CONFIRMATIONS_MAX);
    }

    /// A newer time before which all that was acknowledged is in the batches so far.
    pub(super) fn complete_at(&mut self) -> Option<Instant> {
        let awaited = self.pending.front().map_or(u64::MAX, |pending| pending.addition.number);
        let holds = |(asked, entries): &(AskedConfirmation, u64)| {
            *entries <= self.entries && asked.additions < awaited
        };
        let newest = self.confirmations.iter().position(holds)?;
        self.confirmations.drain(newest..).next().map(|(asked, _)| asked.at)
    }
}
