//! Changes of presence together with who is notified of them, as they travel to the nodes of their listeners. Pure.

use std::collections::BTreeMap;

use madang_cluster::FeedTopic;
use madang_model::id::{RoomId, UserId};
use serde::{Deserialize, Serialize};

use crate::session::views::VisiblePresence;

/// The weight of a change without its rooms and users, which weigh 1 each.
const BASE_WEIGHT: usize = 10;
/// A message with changes of this weight takes no further user.
const MESSAGE_WEIGHT: usize = 10_000;
/// A queue of this weight, about 20 MB, drops new changes. Listeners see them with their next read.
const QUEUE_WEIGHT_MAX: usize = 1_000_000;

/// A user's new state, and who is notified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ObservedChange {
    pub(super) user: UserId,
    pub(super) shown: VisiblePresence,
    /// The rooms whose listeners are notified.
    pub(super) rooms: Vec<RoomId>,
    /// Users who are notified in any case.
    pub(super) users: Vec<UserId>,
    /// Listeners of the rooms who are not notified.
    pub(super) except: Vec<UserId>,
    /// Whether a holder has passed it on, so that it goes no further.
    pub(super) passed_on: bool,
    #[serde(default, skip_serializing_if = "ChangeKind::is_for_tableless")]
    pub(super) kind: ChangeKind,
}

/// Which nodes need a change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum ChangeKind {
    /// Only those without the user's table.
    #[default]
    #[serde(rename = "1")]
    ForTableless,
    /// All with listeners: it is the home's announcement.
    #[serde(rename = "2")]
    Announced,
    /// All with listeners: it is what one user sees after a block, or after its end.
    #[serde(rename = "3")]
    AfterBlock,
}

impl ChangeKind {
    pub(super) fn is_for_tableless(&self) -> bool {
        *self == Self::ForTableless
    }
}

impl ObservedChange {
    /// A change of which nobody is notified yet.
    pub(super) fn new(user: UserId, shown: VisiblePresence) -> Self {
        let (rooms, users, except, kind) = Default::default();
        Self { user, shown, rooms, users, except, passed_on: false, kind }
    }

    /// Whether it names anybody to notify.
    pub(super) fn has_observers(&self) -> bool {
        !self.rooms.is_empty() || !self.users.is_empty()
    }

    /// For each node, the change with those rooms and users for which `nodes_of` names the node.
    pub(super) fn by_node(&self, mut nodes_of: impl FnMut(&FeedTopic) -> Vec<u64>) -> BTreeMap<u64, Self> {
        let empty = || Self {
            except: self.except.clone(),
            kind: self.kind,
            ..Self::new(self.user.clone(), self.shown.clone())
        };
        let mut parts = BTreeMap::<u64, Self>::new();
        for room in &self.rooms {
            for node in nodes_of(&FeedTopic::Room(*room)) {
                parts.entry(node).or_insert_with(empty).rooms.push(*room);
            }
        }
        for user in &self.users {
            for node in nodes_of(&FeedTopic::User(user.clone())) {
                parts.entry(node).or_insert_with(empty).users.push(user.clone());
            }
        }
        parts
    }

    fn weight(&self) -> usize {
        BASE_WEIGHT + self.rooms.len() + self.users.len() + self.except.len()
    }
}

/// Changes that wait. Each room and each observer gets only the newest change of a user.
#[derive(Debug, Default)]
pub(super) struct ObservedQueue {
    /// Oldest first.
    by_user: BTreeMap<UserId, Vec<ObservedChange>>,
    weight: usize,
}

impl ObservedQueue {
    /// Adds a change, unless the queue is full.
    pub(super) fn push(&mut self, mut change: ObservedChange) {
        if self.weight >= QUEUE_WEIGHT_MAX {
            return;
        }
        change.rooms.sort_unstable();
        change.users.sort_unstable();
        let waiting = self.by_user.entry(change.user.clone()).or_default();
        self.weight -= weight_of(waiting);
        let kind = |change: &ObservedChange| (change.passed_on, change.kind.is_for_tableless());
        for older in waiting.iter_mut().filter(|older| kind(older) == kind(&change)) {
            older.rooms.retain(|room| change.rooms.binary_search(room).is_err());
            older.users.retain(|user| change.users.binary_search(user).is_err());
        }
        waiting.retain(ObservedChange::has_observers);
        waiting.push(change);
        self.weight += weight_of(waiting);
    }

    /// Takes as many changes as fit into one message.
    pub(super) fn take(&mut self) -> Vec<ObservedChange> {
        let mut taken = Vec::new();
        let before = self.weight;
        while before - self.weight < MESSAGE_WEIGHT
            && let Some((_, changes)) = self.by_user.pop_first()
        {
            self.weight -= weight_of(&changes);
            taken.extend(changes);
        }
        taken
    }

    /// Puts back changes that were taken, in front of those that have come since.
    pub(super) fn put_back(&mut self, taken: Vec<ObservedChange>) {
        let newer = std::mem::take(self).by_user.into_values().flatten();
        taken.into_iter().chain(newer).for_each(|change| self.push(change));
    }
}

fn weight_of(changes: &[ObservedChange]) -> usize {
    changes.iter().map(ObservedChange::weight).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::views::Availability::{self, Idle, Offline, Online};
    use crate::tests::fake_cluster::user;

    fn shown(state: Availability) -> VisiblePresence {
        VisiblePresence { state, ..VisiblePresence::default() }
    }

    fn change(name: &str, state: Availability, rooms: &[u8]) -> ObservedChange {
        let rooms = rooms.iter().map(|room| RoomId([*room; 16])).collect();
        ObservedChange { rooms, ..ObservedChange::new(user(name), shown(state)) }
    }

    #[test]
    fn a_newer_change_replaces_an_older_one_only_for_those_whom_it_notifies() {
        let mut queue = ObservedQueue::default();
        let block = ObservedChange { users: vec![user("jun")], ..change("minji", Offline, &[]) };
        queue.push(change("minji", Online, &[1, 2]));
        queue.push(block.clone());
        queue.push(change("minji", Offline, &[1]));
        queue.push(change("minji", Idle, &[1]));
        assert_eq!(queue.take(), [change("minji", Online, &[2]), block, change("minji", Idle, &[1])]);
        assert_eq!((queue.take(), queue.weight), (Vec::new(), 0));
    }

    #[test]
    fn what_is_put_back_never_follows_a_newer_change() {
        let mut queue = ObservedQueue::default();
        queue.push(change("minji", Online, &[1, 2]));
        let taken = queue.take();
        queue.push(change("minji", Offline, &[1]));
        queue.put_back(taken);
        assert_eq!(queue.take(), [change("minji", Online, &[2]), change("minji", Offline, &[1])]);
    }

    #[test]
    fn the_queue_and_each_message_are_bounded() {
        let (mut queue, rooms) = (ObservedQueue::default(), Vec::from_iter(0..90));
        let fitting = QUEUE_WEIGHT_MAX / 100;
        (0..=fitting).for_each(|number| queue.push(change(&format!("user{number}"), Online, &rooms)));
        assert_eq!(queue.by_user.len(), fitting);
        assert_eq!(queue.take().len(), MESSAGE_WEIGHT / 100);
    }
}
