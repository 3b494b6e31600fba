//! Asks nodes that index the searched rooms, and merges their answers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::runtime::wire;
use madang_cluster::ServiceId;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_search::MENTIONED_MAX;
use tokio::time::timeout;

use super::wire::{MessageHit, MessageSearch, SearchReply};
use super::{ClusterSearch, SearchShared};
use crate::splits;

/// How long a node may take to answer.
const ANSWERED_WITHIN: Duration = Duration::from_secs(5);

/// What was found.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MessageHits {
    /// The newest first.
    pub hits: Vec<MessageHit>,
    /// Whether there are older ones.
    pub more: bool,
    /// Whether some rooms could not be searched now, or not all of their messages.
    pub partial: bool,
    /// If the time was over before the page was full: where the search goes on.
    pub stopped_at: Option<MessageHit>,
    /// Who is mentioned in the rooms, at least in the time that the page covers, if that was asked.
    pub mentioned: Vec<UserId>,
}

impl MessageHits {
    /// Where the next page begins.
    pub fn next(&self) -> Option<MessageHit> {
        self.stopped_at.or(self.hits.last().copied().filter(|_| self.more))
    }

    /// Leaves what is older than `at` to the next page, unless this one ends before.
    pub fn stop_at(&mut self, at: Option<MessageHit>) {
        if at > self.next() {
            self.hits.retain(|hit| Some(*hit) >= at);
            self.stopped_at = at;
        }
    }
}

impl ClusterSearch {
    /// How long one step of a search may compute.
    pub(crate) fn query_within(&self) -> Duration {
        self.0.budgets.query_within
    }

    /// Searches all given rooms, wherever they are. Errors: why the search itself is refused.
    pub async fn search(&self, asked: MessageSearch) -> Result<MessageHits, String> {
        let mut waiting = asked.rooms.clone();
        let (mut found, mut asked_before) = (MessageHits::default(), Vec::new());
        let (mut lists, mut stopped_at) = (Vec::new(), None);
        // Behind a node that does not answer, or whose index is not in step, another one is asked, once.
        for _ in 0..2 {
            let (asking, mut left) = self.0.divide(&waiting, &asked_before);
            for (node, rooms, reply) in join_all(asking.into_iter().map(|(node, rooms)| {
                let search = MessageSearch { rooms: rooms.clone(), ..asked.clone() };
                async move { (node, rooms, self.0.ask(node, search).await) }
            }))
            .await
            {
                let is_whole = match reply {
                    Some(SearchReply::Hits { hits, more, partial }) => {
                        found.hits.extend(hits);
                        found.more |= more;
                        !partial
                    }
                    Some(SearchReply::HitsAndMentioned { hits, more, partial, mentioned }) => {
                        lists.push(mentioned);
                        found.hits.extend(hits);
                        found.more |= more;
                        !partial
                    }
                    Some(SearchReply::Stopped { hits, at, partial, mentioned }) => {
                        lists.push(mentioned);
                        found.hits.extend(hits);
                        stopped_at = stopped_at.max(Some(at));
                        !partial
                    }
                    Some(SearchReply::Refused(why)) => return Err(why),
                    None => false,
                };
                if !is_whole {
                    asked_before.push(node);
                    left.extend(rooms);
                }
            }
            waiting = left;
            if waiting.is_empty() {
                break;
            }
        }
        found.partial = !waiting.is_empty();
        found.mentioned = first_of_each(&lists);
        let mut found = newest(found, asked.limit);
        found.stop_at(stopped_at);
        Ok(found)
    }
}

/// The users of all lists, each once. If they are too many, each list loses its end.
fn first_of_each(lists: &[Vec<UserId>]) -> Vec<UserId> {
    let mut seen = BTreeSet::new();
    let users = (0..MENTIONED_MAX).flat_map(|place| lists.iter().filter_map(move |list| list.get(place)));
    users.filter(|user| seen.insert(*user)).take(MENTIONED_MAX).cloned().collect()
}

/// Keeps the newest hits, each once.
fn newest(mut found: MessageHits, limit: u32) -> MessageHits {
    let limit = usize::try_from(limit).unwrap_or(usize::MAX);
    found.hits.sort_unstable_by(|a, b| b.cmp(a));
    found.hits.dedup();
    found.more |= found.hits.len() > limit;
    found.hits.truncate(limit);
    found
}

impl SearchShared {
    /// Which node to ask about which rooms: this one if it can answer, else one that can be reached, best one that
    /// indexes them. Also the rooms that no node can answer for.
    fn divide(&self, rooms: &[RoomId], not: &[u64]) -> (BTreeMap<u64, Vec<RoomId>>, Vec<RoomId>) {
        let (mut asking, mut left) = (BTreeMap::<u64, Vec<RoomId>>::new(), Vec::new());
        let mut nodes = BTreeMap::new();
        for room in rooms {
            let shard = self.cluster.slots().of_room(room);
            match *nodes.entry(shard).or_insert_with(|| self.node_for(shard, not)) {
                Some(node) => asking.entry(node).or_default().push(*room),
                None => left.push(*room),
            }
        }
        (asking, left)
    }

    fn node_for(&self, shard: ShardId, not: &[u64]) -> Option<u64> {
        let me = self.cluster.node_id();
        if !not.contains(&me) && self.is_in_step(shard) {
            return Some(me);
        }
        let linked = self.cluster.peers().borrow().clone();
        // Those that index the shard come first.
        let holders = splits::holders(&self.cluster.meta().borrow(), shard);
        let other = holders.iter().copied().find(|node| linked.contains(node) && !not.contains(node));
        // Its index may have a part.
        other.or_else(|| (holders.contains(&me) && !not.contains(&me)).then_some(me))
    }

    async fn ask(&self, node: u64, search: MessageSearch) -> Option<SearchReply> {
        if node == self.cluster.node_id() {
            return self.answer(search).await.ok();
        }
        let request = self.cluster.request(node, ServiceId::SEARCH, wire::write(&search).ok()?);
        let answer = timeout(ANSWERED_WITHIN, request).await.ok()?.ok()?;
        wire::read(&answer).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_of_several_nodes_become_one_page() {
        let hit = |at_ms, seq| MessageHit { at_ms, room: RoomId([1; 16]), seq };
        let hits = vec![hit(1, 1), hit(9, 4), hit(5, 3), hit(9, 4), hit(5, 2)];
        let page = newest(MessageHits { hits, ..MessageHits::default() }, 3);
        assert_eq!((page.hits, page.more), (vec![hit(9, 4), hit(5, 3), hit(5, 2)], true));
        assert!(!newest(MessageHits { hits: vec![hit(1, 1)], ..MessageHits::default() }, 3).more);
    }

    #[test]
    fn a_crowd_on_one_node_does_not_hide_who_is_mentioned_on_another() {
        let user = |n: usize| UserId::parse(&format!("user{n}")).unwrap();
        let users = first_of_each(&[(0..MENTIONED_MAX).map(user).collect(), vec![user(0), user(9_999)]]);
        assert_eq!((users.len(), &users[..3]), (MENTIONED_MAX, &[0, 1, 9_999].map(user)[..]));
    }
}
