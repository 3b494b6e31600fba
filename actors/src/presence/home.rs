//! The home of one shard's users: which nodes report connections of which users, and how long a report holds
//! after its node became unreachable.
//!
//! All reports of a node share one lease. They hold while the node can be reached and for the grace period
//! after that, so that users who move from a killed node to another one stay online. Then all of them are
//! void.
//!
//! A new home starts from what the previous one had published in this node's table, as if that were the reports
//! of one more node that cannot be reached: nobody goes offline because a home moves. Other nodes send what
//! their tables have, because this node may have just started. That lease lasts for the grace period, and
//! until every reachable node has sent a full list.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::id::UserId;

use super::machine::HomeView;
use crate::session::views::Attention;

/// Who reports that a user is connected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum SightingSource {
    /// The previous home.
    Before,
    /// This node.
    Here,
    /// Another node.
    Node(u64),
}

/// A node's report on one user; `None`: no connection.
pub(super) type ConnectionReport = (UserId, Option<Attention>);

/// A lease that runs out. Pass it to [`PresenceHome::lease_over`] after the grace period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Lease {
    /// Whose reports it covers.
    pub(super) source: SightingSource,
    /// The epoch of this home.
    pub(super) epoch: u64,
    /// Distinguishes this lease from earlier ones.
    pub(super) number: u64,
}

/// The result of a lease whose time is over.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum LeaseEnd {
    /// The lease was cancelled.
    Not,
    /// The lease is extended: ask again in a moment.
    NotYet,
    /// The reports are void. These users may have no connection left.
    Void(Vec<UserId>),
}

/// One shard's home.
#[derive(Debug)]
pub(super) struct PresenceHome {
    epoch: u64,
    nodes: BTreeMap<SightingSource, HomeNode>,
    sightings: BTreeMap<UserId, Vec<UserSighting>>,
    leases: u64,
}

#[derive(Debug, Default)]
struct HomeNode {
    /// Distinguishes reports of the node's newest list from older ones.
    mark: u32,
    listed: FirstList,
    /// The number of the lease that runs out, while the node cannot be reached.
    ends: Option<u64>,
}

/// Whether a node has sent a full list at least once.
#[derive(Debug, Default, PartialEq, Eq)]
enum FirstList {
    #[default]
    No,
    Yes,
}

#[derive(Debug)]
struct UserSighting {
    source: SightingSource,
    attention: Attention,
    mark: u32,
}

impl PresenceHome {
    /// Starts a home with the state that the previous one had published, and the lease of that state.
    pub(super) fn begin(epoch: u64, before: Vec<(UserId, Attention)>) -> (Self, Lease) {
        let mut home = Self { epoch, nodes: BTreeMap::new(), sightings: BTreeMap::new(), leases: 0 };
        home.nodes.insert(SightingSource::Here, HomeNode::default());
        let lease = home.begin_lease(SightingSource::Before);
        for (user, attention) in before {
            home.see(SightingSource::Before, &user, Some(attention));
        }
        (home, lease)
    }

    /// Another node sends what the previous home had published there, because this node may have started too
    /// late to have it. Returns the users whose state has changed.
    pub(super) fn remembers(&mut self, users: Vec<(UserId, Attention)>) -> Vec<UserId> {
        if self.is_settled() {
            return Vec::new();
        }
        let unseen = |(user, _): &(UserId, Attention)| !self.sightings.contains_key(user);
        let unseen: Vec<ConnectionReport> =
            users.into_iter().filter(unseen).map(|(user, attention)| (user, Some(attention))).collect();
        self.apply_reports(SightingSource::Before, unseen)
    }

    /// Identifies this home among all homes of the shard.
    pub(super) fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Sets which other nodes can be reached now. Returns the leases that begin.
    pub(super) fn linked(&mut self, linked: &BTreeSet<u64>) -> Vec<Lease> {
        for node in linked {
            self.nodes.entry(SightingSource::Node(*node)).or_default().ends = None;
        }
        let cut_off = |(source, node): (&SightingSource, &HomeNode)| match source {
            SightingSource::Node(id) if !linked.contains(id) && node.ends.is_none() => Some(*source),
            _ => None,
        };
        let gone: Vec<SightingSource> = self.nodes.iter().filter_map(cut_off).collect();
        gone.into_iter().map(|source| self.begin_lease(source)).collect()
    }

    /// A node reports something. A node that is not linked any more, or not yet, gets a lease.
    pub(super) fn receive_from(&mut self, source: SightingSource) -> Option<Lease> {
        if self.nodes.contains_key(&source) {
            return None;
        }
        Some(self.begin_lease(source))
    }

    /// A full list of the node's users begins.
    pub(super) fn list_begins(&mut self, source: SightingSource) {
        let node = self.nodes.entry(source).or_default();
        node.mark = node.mark.wrapping_add(1);
    }

    /// Takes a part of a full list, or later changes. Returns the users whose state has changed.
    pub(super) fn apply_reports(
        &mut self,
        source: SightingSource,
        reports: Vec<ConnectionReport>,
    ) -> Vec<UserId> {
        let mut changed = Vec::new();
        for (user, attention) in reports {
            let before = self.seen(&user);
            self.see(source, &user, attention);
            if self.seen(&user) != before {
                changed.push(user);
            }
        }
        changed
    }

    /// The full list is complete: users that the node has not named in it are not connected there. Returns
    /// the users whose state may have changed.
    pub(super) fn list_ends(&mut self, source: SightingSource) -> Vec<UserId> {
        let node = self.nodes.entry(source).or_default();
        node.listed = FirstList::Yes;
        let mark = node.mark;
        self.forget(|sighting| sighting.source == source && sighting.mark != mark)
    }

    /// A lease's time is over.
    pub(super) fn lease_over(&mut self, lease: Lease) -> LeaseEnd {
        let runs = self.nodes.get(&lease.source).and_then(|node| node.ends) == Some(lease.number);
        if lease.epoch != self.epoch || !runs {
            return LeaseEnd::Not;
        }
        if lease.source == SightingSource::Before && !self.has_all_lists() {
            return LeaseEnd::NotYet;
        }
        self.nodes.remove(&lease.source);
        LeaseEnd::Void(self.forget(|sighting| sighting.source == lease.source))
    }

    /// Forgets the users whom `moves` accepts, because they belong to a new shard. Returns them.
    pub(super) fn split_off(&mut self, moves: impl Fn(&UserId) -> bool) -> Vec<UserId> {
        let moved: Vec<UserId> = self.users().filter(|user| moves(user)).cloned().collect();
        for user in &moved {
            self.sightings.remove(user);
        }
        moved
    }

    /// The combined state of a user's connections.
    pub(super) fn seen(&self, user: &UserId) -> HomeView {
        let attention =
            self.sightings.get(user).into_iter().flatten().map(|sighting| sighting.attention).max();
        attention.map_or(HomeView::Nowhere, HomeView::Here)
    }

    /// The other nodes that report a connection of a user. `None`: some node has not sent its list yet.
    pub(super) fn other_nodes_of(&self, user: &UserId) -> Option<Vec<u64>> {
        let nodes =
            self.sightings.get(user).into_iter().flatten().filter_map(|sighting| match sighting.source {
                SightingSource::Node(node) => Some(node),
                SightingSource::Before | SightingSource::Here => None,
            });
        self.has_all_lists().then(|| nodes.collect())
    }

    /// Whether every reachable node has sent a full list at least once.
    pub(super) fn has_all_lists(&self) -> bool {
        self.nodes.values().all(|node| node.ends.is_some() || node.listed == FirstList::Yes)
    }

    /// Whether the state of the previous home is no longer used.
    pub(super) fn is_settled(&self) -> bool {
        !self.nodes.contains_key(&SightingSource::Before)
    }

    /// All users with a report.
    pub(super) fn users(&self) -> impl Iterator<Item = &UserId> {
        self.sightings.keys()
    }

    fn see(&mut self, source: SightingSource, user: &UserId, attention: Option<Attention>) {
        let mark = self.nodes.get(&source).map_or(0, |node| node.mark);
        let Some(attention) = attention else {
            if let Some(sightings) = self.sightings.get_mut(user) {
                sightings.retain(|sighting| sighting.source != source);
                if sightings.is_empty() {
                    self.sightings.remove(user);
                }
            }
            return;
        };
        // Most users are connected to one node, but a vector that grows by itself starts with four.
        let sightings = self.sightings.entry(user.clone()).or_insert_with(|| Vec::with_capacity(1));
        match sightings.iter_mut().find(|sighting| sighting.source == source) {
            Some(sighting) => {
                sighting.attention = attention;
                sighting.mark = mark;
            }
            None => sightings.push(UserSighting { source, attention, mark }),
        }
    }

    /// Removes reports. Returns the users whose state may have changed.
    fn forget(&mut self, which: impl Fn(&UserSighting) -> bool) -> Vec<UserId> {
        let mut changed = Vec::new();
        self.sightings.retain(|user, sightings| {
            let before = sightings.len();
            sightings.retain(|sighting| !which(sighting));
            if sightings.len() != before {
                changed.push(user.clone());
            }
            !sightings.is_empty()
        });
        changed
    }

    fn begin_lease(&mut self, source: SightingSource) -> Lease {
        self.leases += 1;
        let number = self.leases;
        self.nodes.entry(source).or_default().ends = Some(number);
        Lease { source, epoch: self.epoch, number }
    }
}
