//! The table: the newest presence of one shard's users that their home has published to this node. Reads and
//! pushes on this node are served from it.
//!
//! Updates are accepted from one home at a time. When the home moves, its updates stay: the new home first
//! collects the reports of all nodes, and only when it is settled are users removed whom it has not published.
//!
//! A *closed* table only follows the home, and has no users: see `queues`.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::id::UserId;

use crate::session::views::{Availability, VisiblePresence};

/// The home whose updates are accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum AcceptedHome {
    /// None yet.
    #[default]
    Nowhere,
    /// This node, with the home's epoch.
    Here(u64),
    /// Another node, and the home's epoch.
    There(u64, u64),
}

/// The shard's leader, as far as this node knows. Passed with every claim.
pub(super) use madang_cluster::Leader;

/// The sender is not the accepted home.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct NotTheHome;

/// One shard's table.
#[derive(Debug, Default)]
pub(super) struct PresenceTable {
    home: AcceptedHome,
    /// The epochs of all reachable nodes that claim to be the home.
    claims: BTreeMap<u64, u64>,
    /// Distinguishes updates of this home from updates of earlier ones.
    mark: u32,
    /// Whether any home has published all that it knows at least once.
    whole: bool,
    is_closed: bool,
    /// It was opened again. It refuses updates, so that the home begins with all that it knows.
    awaits_list: bool,
    users: BTreeMap<UserId, PublishedPresence>,
}

#[derive(Debug)]
struct PublishedPresence {
    shown: VisiblePresence,
    mark: u32,
}

impl PresenceTable {
    /// The home is on this node from now on.
    pub(super) fn lead(&mut self, epoch: u64) {
        self.home = AcceptedHome::Here(epoch);
        self.awaits_list = false;
        self.mark = self.mark.wrapping_add(1);
    }

    /// Takes updates from now on. Returns whether the table was closed.
    pub(super) fn open(&mut self) -> bool {
        if self.is_closed {
            self.whole = false;
            self.awaits_list = true;
        }
        std::mem::take(&mut self.is_closed)
    }

    /// Forgets all users and takes no updates, unless the home is on this node. Returns whether that changed anything.
    pub(super) fn close(&mut self) -> bool {
        if self.is_closed || matches!(self.home, AcceptedHome::Here(_)) {
            return false;
        }
        self.is_closed = true;
        self.users = BTreeMap::new();
        true
    }

    /// Whether the table takes no updates.
    pub(super) fn is_closed(&self) -> bool {
        self.is_closed
    }

    /// The home is not on this node any more.
    pub(super) fn give_up(&mut self) {
        if matches!(self.home, AcceptedHome::Here(_)) {
            self.home = AcceptedHome::Nowhere;
        }
    }

    /// A node claims to be the home; all that it knows follows. Refused while another node is known to be the
    /// leader and claims to be the home too: a node that was cut off may not know that it lost the shard.
    pub(super) fn claim(&mut self, node: u64, epoch: u64, leader: Leader) -> Result<(), NotTheHome> {
        self.claims.insert(node, epoch);
        match leader {
            Leader::Here => return Err(NotTheHome),
            Leader::Node(other) if other != node && self.claims.contains_key(&other) => {
                return Err(NotTheHome);
            }
            Leader::Node(_) | Leader::Unknown => {}
        }
        self.home = AcceptedHome::There(node, epoch);
        self.awaits_list = false;
        self.mark = self.mark.wrapping_add(1);
        Ok(())
    }

    /// Moves the users whom `moves` accepts to the table of a new shard, which has no home yet.
    pub(super) fn split_off(&mut self, moves: impl Fn(&UserId) -> bool) -> Self {
        let (users, staying) = std::mem::take(&mut self.users).into_iter().partition(|(user, _)| moves(user));
        self.users = staying;
        Self { mark: self.mark, whole: self.whole, is_closed: self.is_closed, users, ..Self::default() }
    }

    /// Sets which other nodes can be reached now.
    pub(super) fn linked(&mut self, nodes: &BTreeSet<u64>) {
        self.claims.retain(|node, _| nodes.contains(node));
        if matches!(self.home, AcceptedHome::There(home, _) if !nodes.contains(&home)) {
            self.home = AcceptedHome::Nowhere;
        }
    }

    /// Takes updates of a home. Returns what has changed.
    pub(super) fn publish(
        &mut self,
        by: AcceptedHome,
        states: Vec<(UserId, VisiblePresence)>,
    ) -> Result<Vec<(UserId, VisiblePresence)>, NotTheHome> {
        if !self.accepts(by) {
            return Err(NotTheHome);
        }
        if self.is_closed {
            return Ok(Vec::new());
        }
        let mark = self.mark;
        let mut news = Vec::new();
        for (user, shown) in states {
            let before = self.users.get_mut(&user);
            if shown.state == Availability::Offline {
                if before.is_some() {
                    self.users.remove(&user);
                    news.push((user, shown));
                }
                continue;
            }
            match before {
                Some(published) if published.shown == shown => published.mark = mark,
                Some(published) => {
                    *published = PublishedPresence { shown: shown.clone(), mark };
                    news.push((user, shown));
                }
                None => {
                    self.users.insert(user.clone(), PublishedPresence { shown: shown.clone(), mark });
                    news.push((user, shown));
                }
            }
        }
        Ok(news)
    }

    /// The home is settled: users whom it has not published are offline. Returns them.
    pub(super) fn settled(&mut self, by: AcceptedHome) -> Result<Vec<(UserId, VisiblePresence)>, NotTheHome> {
        if !self.accepts(by) {
            return Err(NotTheHome);
        }
        self.mark_complete();
        let mark = self.mark;
        let mut gone = Vec::new();
        // A home on this node keeps the updates in this table when it begins, and does not publish them again.
        if matches!(by, AcceptedHome::There(..)) {
            self.users.retain(|user, published| {
                let stays = published.mark == mark;
                if !stays {
                    gone.push((
                        user.clone(),
                        VisiblePresence {
                            last_active_ms: published.shown.last_active_ms,
                            ..VisiblePresence::default()
                        },
                    ));
                }
                stays
            });
        }
        Ok(gone)
    }

    /// The home has published all that it knows so far.
    pub(super) fn known(&mut self, by: AcceptedHome) -> Result<Vec<(UserId, VisiblePresence)>, NotTheHome> {
        if !self.accepts(by) {
            return Err(NotTheHome);
        }
        self.mark_complete();
        Ok(Vec::new())
    }

    /// The table is complete.
    pub(super) fn mark_complete(&mut self) {
        self.whole = true;
    }

    /// Whether it takes the updates of this home.
    pub(super) fn accepts(&self, by: AcceptedHome) -> bool {
        self.home == by && !self.awaits_list
    }

    /// The accepted home.
    pub(super) fn home(&self) -> AcceptedHome {
        self.home
    }

    /// Whether any home has ever published all that it knows. Before that, a user who is missing here may be
    /// online.
    pub(super) fn is_complete(&self) -> bool {
        self.whole && !self.is_closed
    }

    /// Whether the table is open, and not complete yet.
    pub(super) fn is_filling(&self) -> bool {
        !self.whole && !self.is_closed
    }

    /// What others see of a user who is online or idle.
    pub(super) fn shown(&self, user: &UserId) -> Option<&VisiblePresence> {
        self.users.get(user).map(|published| &published.shown)
    }

    /// All users who are online or idle.
    pub(super) fn online_users(&self) -> impl Iterator<Item = (&UserId, &VisiblePresence)> {
        self.users.iter().map(|(user, published)| (user, &published.shown))
    }
}
