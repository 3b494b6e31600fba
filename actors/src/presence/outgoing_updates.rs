//! The presence updates that one other node has yet to get: connections to this node, for the homes over
//! there, and updates of the homes on this node, for its tables. Also the changes that its listeners
//! observe. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use madang_model::id::{ShardId, UserId};

use super::observed::{ObservedChange, ObservedQueue};
use crate::session::views::VisiblePresence;

/// Users in one message.
pub(super) const USERS_AT_ONCE: usize = 1_000;
/// With more pending changes than this, a topic is sent as a full list again.
const CHANGES_MAX: usize = 16 * USERS_AT_ONCE;

/// A kind of update for one shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Topic {
    /// To a new home: the users whom earlier homes had published as online to this node. Sent before
    /// `Connected`, so that a home that has all lists has this too.
    Remembered(ShardId),
    /// To the shard's home: the users who are connected to this node.
    Connected(ShardId),
    /// From the shard's home: which users are online, idle or offline.
    Published(ShardId),
}

/// The next message for the node.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum NextUpdate {
    /// Send the whole topic.
    List(Topic, u64),
    /// Send that the home is settled.
    Settled(Topic, u64),
    /// Send these users' changes.
    Changed(Vec<TopicChanges>),
    /// Send which tables this node lacks.
    MissingTables,
    /// Send these changes, for the node's listeners.
    Observed(Vec<ObservedChange>),
}

/// The changed users of one topic, for the home of this epoch.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct TopicChanges {
    pub(super) topic: Topic,
    pub(super) epoch: u64,
    pub(super) changes: Vec<PresenceChange>,
}

/// A user with a change, and what is sent of it. Connections are looked up when the message is made.
pub(super) type PresenceChange = (UserId, Option<Arc<VisiblePresence>>);

/// The pending updates for one node. Of each user only the newest change is kept.
#[derive(Debug, Default)]
pub(super) struct OutgoingUpdates {
    topics: BTreeMap<Topic, TopicState>,
    tables: PeerTables,
    /// Whether the node knows which tables this one lacks; `None`: it need not know.
    knows_own_tables: Option<bool>,
    observed: ObservedQueue,
    /// The observed changes of the last message, which may not have arrived.
    observed_sent: Vec<ObservedChange>,
    /// Observed changes and topics alternate, so that neither waits for the other to end.
    is_observed_first: bool,
}

/// The tables of the other node.
#[derive(Debug, Default)]
enum PeerTables {
    #[default]
    All,
    AllBut(BTreeSet<ShardId>),
    /// It is a gateway.
    Nothing,
}

#[derive(Debug)]
struct TopicState {
    epoch: u64,
    listed: ListState,
    settled: SettleState,
    /// A tree, because it frees its memory after a wave of changes.
    changed: BTreeMap<UserId, Option<Arc<VisiblePresence>>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ListState {
    No,
    /// The node refused it: not before [`OutgoingUpdates::try_again`].
    Later,
    Yes,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SettleState {
    NotYet,
    Yes,
    AndSent,
}

impl OutgoingUpdates {
    /// The pending updates for a gateway, which has no tables.
    pub(super) fn for_gateway() -> Self {
        Self { tables: PeerTables::Nothing, ..Self::default() }
    }

    /// The node has no tables of these shards. It gets the full list of those that it has opened.
    pub(super) fn set_missing_tables(&mut self, shards: BTreeSet<ShardId>) {
        match &self.tables {
            PeerTables::All => {}
            PeerTables::AllBut(before) => {
                for shard in before.difference(&shards) {
                    if let Some(state) = self.topics.get_mut(&Topic::Published(*shard)) {
                        state.again();
                    }
                }
            }
            PeerTables::Nothing => return,
        }
        self.tables = if shards.is_empty() { PeerTables::All } else { PeerTables::AllBut(shards) };
    }

    /// Whether the node lacks any table.
    pub(super) fn lacks_tables(&self) -> bool {
        !matches!(self.tables, PeerTables::All)
    }

    /// Whether the node takes the users of a topic.
    pub(super) fn takes_users(&self, topic: Topic) -> bool {
        match (topic, &self.tables) {
            (Topic::Published(shard), PeerTables::AllBut(shards)) => !shards.contains(&shard),
            (Topic::Published(_), PeerTables::Nothing) => false,
            _ => true,
        }
    }

    /// Queues a message that says which tables this one lacks.
    pub(super) fn send_missing_tables(&mut self) {
        self.knows_own_tables = Some(false);
    }

    /// Queues a change. One that is passed on is only for a node that lacks tables, unless it is the home's announcement.
    pub(super) fn observed(&mut self, change: ObservedChange) {
        if !change.passed_on || !change.kind.is_for_tableless() || self.lacks_tables() {
            self.observed.push(change);
        }
    }

    /// Starts to send a topic from the beginning, for the home of this epoch.
    pub(super) fn begin(&mut self, topic: Topic, epoch: u64) {
        let state = TopicState {
            epoch,
            listed: ListState::No,
            settled: SettleState::NotYet,
            changed: BTreeMap::new(),
        };
        self.topics.insert(topic, state);
    }

    /// The node is the shard's home, with this epoch: starts to send what a home needs.
    pub(super) fn begin_for_home(&mut self, shard: ShardId, epoch: u64) {
        self.begin(Topic::Remembered(shard), epoch);
        self.begin(Topic::Connected(shard), epoch);
    }

    /// The node is not the shard's home any more.
    pub(super) fn end_for_home(&mut self, shard: ShardId) {
        self.end(Topic::Remembered(shard));
        self.end(Topic::Connected(shard));
    }

    /// Stops to send a topic.
    pub(super) fn end(&mut self, topic: Topic) {
        self.topics.remove(&topic);
    }

    /// The home is settled.
    pub(super) fn settle(&mut self, topic: Topic) {
        if let Some(state) = self.topics.get_mut(&topic)
            && state.settled == SettleState::NotYet
        {
            state.settled = SettleState::Yes;
        }
    }

    /// A user's state has changed.
    pub(super) fn changed(&mut self, topic: Topic, user: &UserId, shown: Option<Arc<VisiblePresence>>) {
        if !self.takes_users(topic) {
            return;
        }
        // A change before the list is sent is part of the list.
        let Some(state) = self.topics.get_mut(&topic).filter(|state| state.listed == ListState::Yes) else {
            return;
        };
        if state.changed.len() >= CHANGES_MAX {
            state.again();
        } else {
            state.changed.insert(user.clone(), shown);
        }
    }

    /// Takes the next message; `None`: the node is up to date. The last one has arrived, unless it [failed](Self::failed).
    pub(super) fn next(&mut self) -> Option<NextUpdate> {
        self.observed_sent = Vec::new();
        if self.knows_own_tables == Some(false) {
            self.knows_own_tables = Some(true);
            return Some(NextUpdate::MissingTables);
        }
        self.is_observed_first = !self.is_observed_first;
        if self.is_observed_first {
            self.next_observed().or_else(|| self.next_of_topics())
        } else {
            self.next_of_topics().or_else(|| self.next_observed())
        }
    }

    fn next_observed(&mut self) -> Option<NextUpdate> {
        self.observed_sent = self.observed.take();
        if self.observed_sent.is_empty() {
            return None;
        }
        Some(NextUpdate::Observed(self.observed_sent.clone()))
    }

    /// Takes as many changes of the topics as fit into one message.
    pub(super) fn take_changed(&mut self) -> Vec<TopicChanges> {
        let mut changed = Vec::new();
        let mut left = USERS_AT_ONCE;
        for (topic, state) in self.topics.iter_mut().filter(|(_, state)| !state.changed.is_empty()) {
            let changes: Vec<_> = std::iter::from_fn(|| state.changed.pop_first()).take(left).collect();
            left -= changes.len();
            if !changes.is_empty() {
                changed.push(TopicChanges { topic: *topic, epoch: state.epoch, changes });
            }
        }
        changed
    }

    fn next_of_topics(&mut self) -> Option<NextUpdate> {
        if let Some((topic, state)) = self.topics.iter_mut().find(|(_, state)| state.listed == ListState::No)
        {
            state.listed = ListState::Yes;
            return Some(NextUpdate::List(*topic, state.epoch));
        }
        let changed = self.take_changed();
        if !changed.is_empty() {
            return Some(NextUpdate::Changed(changed));
        }
        let is_due = |state: &TopicState| state.settled == SettleState::Yes && state.listed == ListState::Yes;
        let settled = self.topics.iter_mut().find(|(_, state)| is_due(state));
        settled.map(|(topic, state)| {
            state.settled = SettleState::AndSent;
            NextUpdate::Settled(*topic, state.epoch)
        })
    }

    /// The homes on this node that the node should have accepted by now.
    pub(super) fn homes(&self) -> Vec<(ShardId, u64)> {
        let home = |(topic, state): (&Topic, &TopicState)| match topic {
            Topic::Published(shard) if state.listed == ListState::Yes => Some((*shard, state.epoch)),
            _ => None,
        };
        self.topics.iter().filter_map(home).collect()
    }

    /// The last message may be lost: sends everything again.
    pub(super) fn failed(&mut self) {
        self.topics.values_mut().for_each(TopicState::again);
        self.knows_own_tables = self.knows_own_tables.and(Some(false));
        self.observed.put_back(std::mem::take(&mut self.observed_sent));
    }

    /// The node does not accept this node as the shard's home; it may do so in a moment.
    pub(super) fn not_the_home(&mut self, shard: ShardId) {
        // It may have been restarted with other settings. If it still has no table, the updates make it say so.
        if let PeerTables::AllBut(shards) = &mut self.tables {
            shards.remove(&shard);
        }
        if let Some(state) = self.topics.get_mut(&Topic::Published(shard)) {
            state.again();
            state.listed = ListState::Later;
        }
    }

    /// The node is not the home of this epoch. A new home announces itself.
    pub(super) fn no_home_there(&mut self, shard: ShardId, epoch: u64) {
        if self.topics.get(&Topic::Connected(shard)).is_some_and(|state| state.epoch == epoch) {
            self.end_for_home(shard);
        }
    }

    /// The delay after a refusal is over.
    pub(super) fn try_again(&mut self) {
        for state in self.topics.values_mut().filter(|state| state.listed == ListState::Later) {
            state.listed = ListState::No;
        }
    }
}

impl TopicState {
    fn again(&mut self) {
        self.listed = ListState::No;
        self.changed = BTreeMap::new();
        if self.settled == SettleState::AndSent {
            self.settled = SettleState::Yes;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fake_cluster::user;

    const HERE: Topic = Topic::Connected(ShardId(1));
    const PUBLISHED: Topic = Topic::Published(ShardId(2));

    #[test]
    fn first_comes_the_list_then_what_changed_since_and_once_that_it_is_whole() {
        let (jun, mut outgoing) = (user("jun"), OutgoingUpdates::default());
        outgoing.changed(HERE, &jun, None);
        assert_eq!(outgoing.next(), None, "nobody wants it yet");
        outgoing.begin(PUBLISHED, 7);
        outgoing.changed(PUBLISHED, &jun, None);
        assert_eq!(outgoing.next(), Some(NextUpdate::List(PUBLISHED, 7)));
        assert_eq!(outgoing.next(), None);
        outgoing.changed(PUBLISHED, &jun, None);
        outgoing.changed(PUBLISHED, &jun, None);
        outgoing.settle(PUBLISHED);
        assert_eq!(
            outgoing.next(),
            Some(NextUpdate::Changed(vec![TopicChanges {
                topic: PUBLISHED,
                epoch: 7,
                changes: vec![(jun, None)]
            }]))
        );
        assert_eq!(outgoing.next(), Some(NextUpdate::Settled(PUBLISHED, 7)));
        outgoing.settle(PUBLISHED);
        assert_eq!(outgoing.next(), None);
    }

    #[test]
    fn what_may_not_have_arrived_is_sent_anew() {
        let mut outgoing = OutgoingUpdates::default();
        outgoing.begin(PUBLISHED, 7);
        outgoing.settle(PUBLISHED);
        outgoing.next();
        outgoing.next();
        outgoing.changed(PUBLISHED, &user("jun"), None);
        outgoing.next();
        outgoing.failed();
        assert_eq!(outgoing.next(), Some(NextUpdate::List(PUBLISHED, 7)));
        assert_eq!(outgoing.next(), Some(NextUpdate::Settled(PUBLISHED, 7)));
    }

    #[test]
    fn changes_of_all_topics_go_together_in_bounded_portions_and_too_many_become_a_list() {
        let mut outgoing = OutgoingUpdates::default();
        outgoing.begin(HERE, 1);
        outgoing.begin(PUBLISHED, 2);
        outgoing.next();
        outgoing.next();
        (0..USERS_AT_ONCE - 1)
            .for_each(|number| outgoing.changed(HERE, &user(&format!("user{number}")), None));
        (0..3).for_each(|number| outgoing.changed(PUBLISHED, &user(&format!("user{number}")), None));
        let Some(NextUpdate::Changed(first)) = outgoing.next() else { panic!() };
        assert_eq!(first.iter().map(|topic| topic.changes.len()).collect::<Vec<_>>(), [USERS_AT_ONCE - 1, 1]);
        let Some(NextUpdate::Changed(second)) = outgoing.next() else { panic!() };
        assert_eq!(second.iter().map(|topic| topic.changes.len()).collect::<Vec<_>>(), [2]);
        (0..=CHANGES_MAX).for_each(|number| outgoing.changed(HERE, &user(&format!("user{number}")), None));
        assert_eq!(outgoing.next(), Some(NextUpdate::List(HERE, 1)));
        outgoing.end(HERE);
        outgoing.changed(HERE, &user("jun"), None);
        assert_eq!(outgoing.next(), None);
    }

    #[test]
    fn what_the_node_does_not_want_to_receive_waits_and_keeps_nothing_else_waiting() {
        let mut outgoing = OutgoingUpdates::default();
        outgoing.begin(PUBLISHED, 7);
        outgoing.next();
        outgoing.not_the_home(ShardId(2));
        outgoing.settle(PUBLISHED);
        assert_eq!(outgoing.next(), None);
        outgoing.begin(Topic::Published(ShardId(3)), 8);
        assert_eq!(outgoing.next(), Some(NextUpdate::List(Topic::Published(ShardId(3)), 8)));
        outgoing.try_again();
        assert_eq!(outgoing.next(), Some(NextUpdate::List(PUBLISHED, 7)));
        assert_eq!(outgoing.next(), Some(NextUpdate::Settled(PUBLISHED, 7)));
    }

    #[test]
    fn a_node_gets_no_updates_without_a_table_and_the_list_when_it_has_one_again() {
        let mut outgoing = OutgoingUpdates::default();
        outgoing.begin(PUBLISHED, 7);
        outgoing.next();
        outgoing.set_missing_tables([ShardId(2)].into());
        outgoing.changed(PUBLISHED, &user("jun"), None);
        assert_eq!(outgoing.next(), None);
        outgoing.set_missing_tables([ShardId(3)].into());
        assert_eq!(outgoing.next(), Some(NextUpdate::List(PUBLISHED, 7)));
    }

    #[test]
    fn observed_changes_and_missing_tables_are_sent_until_they_arrive() {
        let change = ObservedChange {
            users: vec![user("minji")],
            passed_on: true,
            ..ObservedChange::new(user("jun"), VisiblePresence::default())
        };
        let (mut with_tables, mut outgoing) = (OutgoingUpdates::default(), OutgoingUpdates::for_gateway());
        with_tables.observed(change.clone());
        with_tables.failed();
        assert_eq!(with_tables.next(), None);
        outgoing.observed(change.clone());
        outgoing.send_missing_tables();
        for _ in 0..2 {
            outgoing.failed();
            assert_eq!(outgoing.next(), Some(NextUpdate::MissingTables));
            assert_eq!(outgoing.next(), Some(NextUpdate::Observed(vec![change.clone()])));
        }
        assert_eq!(outgoing.next(), None);
        outgoing.failed();
        assert_eq!((outgoing.next(), outgoing.next()), (Some(NextUpdate::MissingTables), None));
    }

    #[test]
    fn a_home_that_is_no_more_is_sent_nothing_more_but_its_successor_is() {
        let mut outgoing = OutgoingUpdates::default();
        outgoing.begin(HERE, 7);
        outgoing.begin(HERE, 8);
        outgoing.no_home_there(ShardId(1), 7);
        assert_eq!(outgoing.next(), Some(NextUpdate::List(HERE, 8)));
        outgoing.no_home_there(ShardId(1), 8);
        outgoing.changed(HERE, &user("jun"), None);
        assert_eq!(outgoing.next(), None);
    }
}
