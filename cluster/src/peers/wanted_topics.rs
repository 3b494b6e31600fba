//! The rooms and users whose events this node needs, and what of that the sources of its feeds were not told yet. Pure.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use madang_model::id::ShardId;
use madang_rules::slots::SlotMap;

use super::feed_request::{FeedTopic, TOPICS_MAX, TopicChange};

/// The topics of all shards. Bounded by the listeners of this node.
#[derive(Debug)]
pub(crate) struct WantedTopics {
    slots: SlotMap,
    by_shard: BTreeMap<ShardId, ShardTopics>,
}

#[derive(Debug, Default)]
struct ShardTopics {
    /// How often each is wanted.
    wanted: BTreeMap<FeedTopic, usize>,
    source: SourceTopics,
}

/// What the source of a feed sends.
#[derive(Debug, Default)]
enum SourceTopics {
    /// Everything, as at the beginning of a watch.
    #[default]
    Untold,
    /// Everything, because too many topics were wanted.
    TooMany,
    /// The wanted topics, as they were before these changes. Everything, while some of them are `unsent`.
    Told { added: BTreeSet<FeedTopic>, removed: BTreeSet<FeedTopic>, unsent: Vec<FeedTopic> },
}

impl WantedTopics {
    pub(crate) fn new(slots: SlotMap) -> Self {
        Self { slots, by_shard: BTreeMap::new() }
    }

    /// Follows the splits up to this map. The parent's source keeps the topics that go to the child: it may have events of
    /// them until the parent has logged the split.
    pub(crate) fn by(&mut self, slots: SlotMap) -> &mut Self {
        for child in (self.slots.shards()..slots.shards()).map(ShardId) {
            let after = slots.with_shards(child.0 + 1);
            if let Some(parent) = after.parent(child).and_then(|parent| self.by_shard.get_mut(&parent)) {
                let all = std::mem::take(&mut parent.wanted).into_iter();
                let (given, kept) = all.partition(|(topic, _)| topic.shard(after) == child);
                parent.wanted = kept;
                self.by_shard.insert(child, ShardTopics { wanted: given, source: SourceTopics::Untold });
            }
            self.slots = after;
        }
        self
    }

    /// Wants a topic once more. Returns its shard.
    pub(crate) fn add(&mut self, topic: FeedTopic) -> ShardId {
        let shard = topic.shard(self.slots);
        let ShardTopics { wanted, source } = self.by_shard.entry(shard).or_default();
        let count = wanted.entry(topic.clone()).or_default();
        *count += 1;
        if let (1, SourceTopics::Told { added, removed, .. }) = (*count, source)
            && !removed.remove(&topic)
        {
            added.insert(topic);
        }
        shard
    }

    /// Wants a topic once less.
    pub(crate) fn remove(&mut self, topic: FeedTopic) {
        let ShardTopics { wanted, source } = self.by_shard.entry(topic.shard(self.slots)).or_default();
        let Entry::Occupied(mut count) = wanted.entry(topic) else { return };
        *count.get_mut() -= 1;
        if *count.get() == 0 {
            let (topic, _) = count.remove_entry();
            if let SourceTopics::Told { added, removed, .. } = source
                && !added.remove(&topic)
            {
                removed.insert(topic);
            }
        }
    }

    /// Whether topics are wanted whose events the shard's source leaves out.
    pub(crate) fn has_untold(&self, shard: ShardId) -> bool {
        let source = self.by_shard.get(&shard).map(|topics| &topics.source);
        matches!(source, Some(SourceTopics::Told { added, unsent, .. }) if !added.is_empty() && unsent.is_empty())
    }

    /// Whether the shard's source has a whole list of topics, and leaves the others out.
    pub(crate) fn is_filtered(&self, shard: ShardId) -> bool {
        let source = self.by_shard.get(&shard).map(|topics| &topics.source);
        matches!(source, Some(SourceTopics::Told { unsent, .. }) if unsent.is_empty())
    }

    /// How many topics of a shard are wanted.
    pub(crate) fn count(&self, shard: ShardId) -> usize {
        self.by_shard.get(&shard).map_or(0, |topics| topics.wanted.len())
    }

    /// What the next request tells the shard's source. With more than `topics_max` topics it asks for the whole feed.
    pub(crate) fn tell(&mut self, shard: ShardId, topics_max: usize) -> TopicChange {
        let ShardTopics { wanted, source } = self.by_shard.entry(shard).or_default();
        // Lower on the way back, or the whole list would be sent again and again near the limit.
        let limit = if matches!(source, SourceTopics::TooMany) { topics_max / 2 } else { topics_max };
        if wanted.len() > limit {
            *source = SourceTopics::TooMany;
            return TopicChange::All;
        }
        match source {
            SourceTopics::Told { unsent, .. } if !unsent.is_empty() => {
                let topics = take_part(unsent);
                TopicChange::Part { topics, first: false, last: unsent.is_empty() }
            }
            SourceTopics::Told { added, removed, .. } if added.len() + removed.len() <= TOPICS_MAX => {
                let (added, removed) = (std::mem::take(added), std::mem::take(removed));
                TopicChange::Changed { added: Vec::from_iter(added), removed: Vec::from_iter(removed) }
            }
            _ => {
                let mut unsent: Vec<FeedTopic> = wanted.keys().cloned().collect();
                let topics = take_part(&mut unsent);
                let change = match unsent.is_empty() {
                    true => TopicChange::Only(topics),
                    false => TopicChange::Part { topics, first: true, last: false },
                };
                *source = SourceTopics::Told { added: BTreeSet::new(), removed: BTreeSet::new(), unsent };
                change
            }
        }
    }

    /// The shard's source has begun a new watch, and knows no topics.
    pub(crate) fn new_watch(&mut self, shard: ShardId) {
        self.by_shard.entry(shard).or_default().source = SourceTopics::Untold;
    }
}

/// Takes as many topics as fit into one request.
fn take_part(unsent: &mut Vec<FeedTopic>) -> Vec<FeedTopic> {
    let rest = unsent.split_off(unsent.len().min(TOPICS_MAX));
    std::mem::replace(unsent, rest)
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;

    use super::*;
    use crate::peers::feed_request::GATEWAY_TOPICS_MAX;

    const SHARD: ShardId = ShardId(0);

    fn topic(number: usize) -> FeedTopic {
        FeedTopic::Room(RoomId((number as u128).to_be_bytes()))
    }

    fn changed(added: &[usize], removed: &[usize]) -> TopicChange {
        let topics = |numbers: &[usize]| numbers.iter().copied().map(topic).collect();
        TopicChange::Changed { added: topics(added), removed: topics(removed) }
    }

    #[test]
    fn a_source_is_told_all_topics_once_a_watch_and_then_the_differences() {
        let mut wanted = WantedTopics::new(SlotMap::new(1));
        for number in [1, 2, 2, 3] {
            wanted.add(topic(number));
        }
        assert!(!wanted.has_untold(SHARD), "a new watch leaves nothing out");
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), TopicChange::Only([1, 2, 3].map(topic).into()));
        for number in [1, 2, 3] {
            wanted.remove(topic(number));
        }
        wanted.add(topic(3));
        assert!(!wanted.has_untold(SHARD));
        for number in [4, 5] {
            wanted.add(topic(number));
        }
        wanted.remove(topic(5));
        assert!(wanted.has_untold(SHARD));
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), changed(&[4], &[1]));
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), changed(&[], &[]));
        wanted.new_watch(SHARD);
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), TopicChange::Only([2, 3, 4].map(topic).into()));
    }

    #[test]
    fn above_the_limit_the_whole_feed_is_pulled_until_half_of_the_topics_are_gone() {
        let mut wanted = WantedTopics::new(SlotMap::new(1));
        wanted.tell(SHARD, TOPICS_MAX);
        for number in 0..=TOPICS_MAX {
            wanted.add(topic(number));
        }
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), TopicChange::All);
        (0..TOPICS_MAX / 2).for_each(|number| wanted.remove(topic(number)));
        assert_eq!(wanted.tell(SHARD, TOPICS_MAX), TopicChange::All);
        wanted.remove(topic(TOPICS_MAX));
        assert_eq!(
            wanted.tell(SHARD, TOPICS_MAX),
            TopicChange::Only((TOPICS_MAX / 2..TOPICS_MAX).map(topic).collect())
        );
    }

    #[test]
    fn a_gateway_sends_its_topics_in_parts_and_then_what_has_changed_meanwhile() {
        let (mut wanted, count) = (WantedTopics::new(SlotMap::new(1)), 2 * TOPICS_MAX + 1);
        for number in 0..count {
            wanted.add(topic(number));
        }
        let part = |numbers: std::ops::Range<usize>, first, last| TopicChange::Part {
            topics: numbers.map(topic).collect(),
            first,
            last,
        };
        assert_eq!(wanted.tell(SHARD, GATEWAY_TOPICS_MAX), part(0..TOPICS_MAX, true, false));
        wanted.add(topic(count));
        wanted.remove(topic(0));
        assert_eq!(wanted.tell(SHARD, GATEWAY_TOPICS_MAX), part(TOPICS_MAX..count - 1, false, false));
        assert!(!wanted.has_untold(SHARD), "nothing is left out before the last part");
        assert_eq!(wanted.tell(SHARD, GATEWAY_TOPICS_MAX), part(count - 1..count, false, true));
        assert!(wanted.has_untold(SHARD));
        assert_eq!(wanted.tell(SHARD, GATEWAY_TOPICS_MAX), changed(&[count], &[0]));
        wanted.new_watch(SHARD);
        assert_eq!(wanted.tell(SHARD, GATEWAY_TOPICS_MAX), part(1..TOPICS_MAX + 1, true, false));
    }

    #[test]
    fn topics_follow_splits_and_the_source_of_the_parent_keeps_them() {
        let (before, after) = (SlotMap::new(1), SlotMap::new(1).with_shards(4));
        let mut wanted = WantedTopics::new(before);
        for number in 0..100 {
            wanted.add(topic(number));
        }
        wanted.tell(SHARD, TOPICS_MAX);
        assert_eq!(wanted.by(after).by(before).tell(SHARD, TOPICS_MAX), changed(&[], &[]));
        for shard in after.all().skip(1) {
            let own: Vec<usize> = (0..100).filter(|number| topic(*number).shard(after) == shard).collect();
            assert_eq!(
                wanted.tell(shard, TOPICS_MAX),
                TopicChange::Only(own.iter().copied().map(topic).collect())
            );
            wanted.remove(topic(own[0]));
            assert_eq!(wanted.tell(shard, TOPICS_MAX), changed(&[], &own[..1]));
        }
    }
}
