//! Starts and stops the homes of this node as it gains and loses the leadership of shards, and handles the
//! messages of other nodes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use madang_cluster::Leader;
use madang_model::id::{ShardId, UserId};
use madang_supervision::TaskGuard;
use tokio::sync::watch;

use super::announcements::AnnouncedBy;
use super::connected_users::PresenceChanged;
use super::handle_state::PresenceShared;
use super::home::{Lease, LeaseEnd, PresenceHome, SightingSource};
use super::machine::AbsenceKind;
use super::mailbox::CheckReason;
use super::outgoing_updates::Topic;
use super::table::{AcceptedHome, NotTheHome, PresenceTable};
use super::wire::{PresenceUpdate, Refused};
use crate::session::views::{Attention, VisiblePresence};

/// The delay before an extended lease is checked again.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Follows the splits, and the leadership of each shard, as long as presence exists.
pub(super) fn follow_shards(inner: &Arc<PresenceShared>) -> TaskGuard {
    let cluster = &inner.core.cluster;
    let inner = Arc::downgrade(inner);
    cluster.known_shards().for_each(cluster.supervisor(), move |id| {
        let inner = inner.upgrade()?;
        inner.split_shards();
        follow_leader(&inner, id)
    })
}

fn follow_leader(inner: &Arc<PresenceShared>, id: ShardId) -> Option<TaskGuard> {
    let leader = inner.core.cluster.leader(id).ok()?;
    Some(follow("presence homes", inner, leader, move |inner, leader| match leader {
        Leader::Here => inner.take_over(id),
        Leader::Node(_) | Leader::Unknown => inner.give_up(id),
    }))
}

/// Follows the links to other nodes as long as presence exists.
pub(super) fn follow_links(inner: &Arc<PresenceShared>) -> TaskGuard {
    follow("presence links", inner, inner.core.cluster.linked(), |inner, nodes| inner.linked(&nodes))
}

/// Calls `take` with the current value, and after each change.
fn follow<T: Clone + Send + Sync + 'static>(
    name: &'static str,
    inner: &Arc<PresenceShared>,
    watched: watch::Receiver<T>,
    take: impl Fn(&Arc<PresenceShared>, T) + Copy + Send + 'static,
) -> TaskGuard {
    inner.core.cluster.supervisor().start_on(name, inner, move |inner| {
        let mut watched = watched.clone();
        async move {
            loop {
                let now = watched.borrow_and_update().clone();
                let Some(inner) = inner.upgrade() else { return };
                take(&inner, now);
                drop(inner);
                if watched.changed().await.is_err() {
                    return;
                }
            }
        }
    })
}

impl PresenceShared {
    /// Makes the splits that the cluster knows of. The users of a new shard have no home until it has a leader.
    fn split_shards(&self) {
        self.core.split_shards().into_iter().for_each(|user| self.check(user, CheckReason::Home));
    }

    /// Starts the shard's home on this node, from what the previous home had published here.
    fn take_over(self: &Arc<Self>, id: ShardId) {
        let core = &self.core;
        let Some(shard) = core.shard(id) else { return };
        if shard.home.lock().is_some() {
            return;
        }
        let slots = core.slots();
        let epoch: u64 = rand::random();
        let (was_closed, before): (bool, Vec<(UserId, Attention)>) = {
            let mut table = shard.table.lock();
            let was_closed = table.open();
            table.lead(epoch);
            let report =
                |(user, shown): (&UserId, &VisiblePresence)| Some((user.clone(), shown.state.attention()?));
            (was_closed, table.online_users().filter_map(report).collect())
        };
        if was_closed {
            core.send_missing_tables();
        }
        core.queues.repeat_soon();
        let (mut home, lease) = PresenceHome::begin(epoch, before);
        let leases = home.linked(&core.cluster.linked().borrow());
        *shard.home.lock() = Some(home);
        // Only now: later connections are reported to the home on this node, and earlier ones are in this
        // list.
        let changed = {
            let mut home = shard.home.lock();
            let users: Vec<UserId> = core
                .connected_users
                .users_where(|user| slots.of_user(user) == id)
                .into_iter()
                .map(|(user, _)| user)
                .collect();
            let reports = users.into_iter().map(|user| {
                let attention = core.connected_users.attention(&user);
                (user, attention)
            });
            let reports = reports.collect();
            home.as_mut().map_or_else(Vec::new, |home| {
                home.list_begins(SightingSource::Here);
                home.apply_reports(SightingSource::Here, reports);
                home.list_ends(SightingSource::Here);
                home.users().cloned().collect()
            })
        };
        core.exchange.for_all(|outgoing| {
            outgoing.end_for_home(id);
            outgoing.begin(Topic::Published(id), epoch);
        });
        // Nobody has announced the settings that changed while there was no home.
        self.check_settings(changed);
        self.check_complete(id);
        leases.into_iter().chain([lease]).for_each(|lease| self.wait(id, lease, self.core.options.grace_ms));
    }

    /// Stops the shard's home on this node. Its successor continues from what was announced.
    fn give_up(&self, id: ShardId) {
        let Some(shard) = self.core.shard(id) else { return };
        let Some(home) = shard.home.lock().take() else { return };
        shard.table.lock().give_up();
        self.core.exchange.for_all(|outgoing| outgoing.end(Topic::Published(id)));
        home.users().for_each(|user| self.check(user.clone(), CheckReason::Home));
    }

    /// Sets which other nodes can be reached now.
    fn linked(self: &Arc<Self>, nodes: &BTreeSet<u64>) {
        self.core.set_peers(nodes);
        self.core.queues.repeat_soon();
        for (id, shard) in self.core.shards() {
            shard.table.lock().linked(nodes);
            let leases = shard.home.lock().as_mut().map_or_else(Vec::new, |home| home.linked(nodes));
            leases.into_iter().for_each(|lease| self.wait(id, lease, self.core.options.grace_ms));
            self.check_complete(id);
        }
    }

    /// Ends a lease when its time is over.
    fn wait(self: &Arc<Self>, id: ShardId, lease: Lease, after_ms: u64) {
        let inner = Arc::downgrade(self);
        tokio::spawn(async move {
            tokio::time::sleep(Duration::from_millis(after_ms)).await;
            loop {
                let Some(inner) = inner.upgrade() else { return };
                let ended = inner
                    .core
                    .shard(id)
                    .and_then(|shard| shard.home.lock().as_mut().map(|home| home.lease_over(lease)));
                match ended {
                    Some(LeaseEnd::Void(users)) => {
                        inner.check_all(users, AbsenceKind::Over);
                        return inner.settle(id);
                    }
                    Some(LeaseEnd::NotYet) => {}
                    Some(LeaseEnd::Not) | None => return,
                }
                drop(inner);
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        });
    }
}

impl PresenceShared {
    /// Handles a message of another node. Returns what is refused.
    pub(super) fn receive(self: &Arc<Self>, from: u64, news: PresenceUpdate) -> Vec<Refused> {
        match news {
            PresenceUpdate::Home(id, epoch) => self.receive_claim(from, id, epoch).into_iter().collect(),
            PresenceUpdate::Published(id, epoch, states) => {
                self.receive_published(id, AcceptedHome::There(from, epoch), AnnouncedBy::Table, states)
            }
            PresenceUpdate::Announced(id, epoch, states) => {
                self.receive_published(id, AcceptedHome::There(from, epoch), AnnouncedBy::Home, states)
            }
            PresenceUpdate::Known(id, epoch) => {
                self.publish(id, AnnouncedBy::Table, |table| table.known(AcceptedHome::There(from, epoch)))
            }
            PresenceUpdate::Settled(id, epoch) => {
                self.publish(id, AnnouncedBy::Table, |table| table.settled(AcceptedHome::There(from, epoch)))
            }
            PresenceUpdate::Still(homes) => {
                let believed = |(id, epoch): &(ShardId, u64)| {
                    let home = AcceptedHome::There(from, *epoch);
                    self.core.shard(*id).is_some_and(|shard| shard.table.lock().accepts(home))
                };
                homes.iter().filter(|home| !believed(home)).map(|(id, _)| Refused::NotTheHome(*id)).collect()
            }
            PresenceUpdate::Remembered(id, epoch, mut users) => {
                let slots = self.core.slots();
                users.retain(|(user, _)| slots.of_user(user) == id);
                self.at_home(from, id, epoch, |home, _| home.remembers(users))
            }
            PresenceUpdate::Begin(id, epoch) => self.at_home(from, id, epoch, |home, source| {
                home.list_begins(source);
                Vec::new()
            }),
            PresenceUpdate::Connected(id, epoch, mut reports) => {
                // The home of a new shard gets a full list of its users.
                let slots = self.core.slots();
                reports.retain(|(user, _)| slots.of_user(user) == id);
                self.at_home(from, id, epoch, |home, source| home.apply_reports(source, reports))
            }
            PresenceUpdate::End(id, epoch) => {
                let refused = self.at_home(from, id, epoch, PresenceHome::list_ends);
                self.check_complete(id);
                refused
            }
            PresenceUpdate::Attend(user, session, attention) => {
                if self.core.attend(&user, session, attention) == PresenceChanged::Yes {
                    self.report(&user);
                }
                Vec::new()
            }
            PresenceUpdate::Shards(shards) => {
                self.core.cluster.known_shards().raise(shards);
                self.split_shards();
                Vec::new()
            }
            PresenceUpdate::MissingTables(shards) => {
                self.core.receive_missing_tables(from, shards);
                Vec::new()
            }
            PresenceUpdate::Observed(change) => {
                self.core.receive_observed(change);
                Vec::new()
            }
            PresenceUpdate::LastActive(users) => {
                for (user, last_active_ms) in users {
                    self.core.receive_last_active(user, last_active_ms);
                }
                Vec::new()
            }
            // It changes nothing.
            PresenceUpdate::Shown(_) => Vec::new(),
        }
    }

    fn receive_claim(&self, from: u64, id: ShardId, epoch: u64) -> Option<Refused> {
        let leader = self.core.leader_of(id);
        let claimed = self.core.shard(id)?.table.lock().claim(from, epoch, leader);
        match claimed {
            Ok(()) => {
                self.core.set_home(from, id, epoch);
                self.core.queues.repeat_soon();
                None
            }
            Err(NotTheHome) => Some(Refused::NotTheHome(id)),
        }
    }

    /// Handles updates that a home may have made before a split. Those about users of a new shard hold until that has
    /// a home.
    fn receive_published(
        &self,
        id: ShardId,
        by: AcceptedHome,
        announced_by: AnnouncedBy,
        states: Vec<(UserId, VisiblePresence)>,
    ) -> Vec<Refused> {
        let slots = self.core.slots();
        let (own, moved): (Vec<_>, Vec<_>) =
            states.into_iter().partition(|(user, _)| slots.of_user(user) == id);
        let mut same = Vec::new();
        let refused = self.publish(id, announced_by, |table| {
            if announced_by == AnnouncedBy::Home && table.accepts(by) {
                same.extend(own.iter().filter(|(user, shown)| table.shown(user) == Some(shown)).cloned());
            }
            table.publish(by, own)
        });
        for (user, shown) in same {
            self.core.announcements.lock().on_same_published(&user, &shown, tokio::time::Instant::now());
        }
        if refused.is_empty() {
            for (user, shown) in moved {
                self.publish(slots.of_user(&user), AnnouncedBy::Table, |table| {
                    table.publish(AcceptedHome::Nowhere, vec![(user, shown)])
                });
            }
        }
        refused
    }

    /// Handles an update of a home on another node.
    fn publish(
        &self,
        id: ShardId,
        announced_by: AnnouncedBy,
        publish: impl FnOnce(&mut PresenceTable) -> Result<Vec<(UserId, VisiblePresence)>, NotTheHome>,
    ) -> Vec<Refused> {
        let Some(shard) = self.core.shard(id) else { return vec![Refused::NotTheHome(id)] };
        let is_closed = shard.table.lock().is_closed();
        if is_closed {
            // The home may not know it, for example because the shard is new.
            self.core.send_missing_tables();
        }
        let published = publish(&mut shard.table.lock());
        match published {
            Ok(news) => {
                self.core.queue_notices(news, announced_by);
                Vec::new()
            }
            Err(NotTheHome) => vec![Refused::NotTheHome(id)],
        }
    }

    /// Handles a report to the home with this epoch, if it is on this node.
    fn at_home(
        self: &Arc<Self>,
        from: u64,
        id: ShardId,
        epoch: u64,
        receive: impl FnOnce(&mut PresenceHome, SightingSource) -> Vec<UserId>,
    ) -> Vec<Refused> {
        let source = SightingSource::Node(from);
        let refused = || vec![Refused::NoHomeHere(id, epoch)];
        let Some(shard) = self.core.shard(id) else { return refused() };
        let (lease, changed) = match &mut *shard.home.lock() {
            Some(home) if home.epoch() == epoch => (home.receive_from(source), receive(home, source)),
            _ => return refused(),
        };
        lease.into_iter().for_each(|lease| self.wait(id, lease, self.core.options.grace_ms));
        self.check_all(changed, AbsenceKind::Fresh);
        Vec::new()
    }

    /// Marks the table as complete if every reachable node has sent a full list.
    fn check_complete(&self, id: ShardId) {
        let Some(shard) = self.core.shard(id) else { return };
        let whole = shard.home.lock().as_ref().is_some_and(PresenceHome::has_all_lists);
        if whole {
            shard.table.lock().mark_complete();
        }
    }

    /// Announces that the home is settled, if it is.
    fn settle(&self, id: ShardId) {
        let Some(shard) = self.core.shard(id) else { return };
        let settled = shard.home.lock().as_ref().filter(|home| home.is_settled()).map(PresenceHome::epoch);
        if let Some(epoch) = settled {
            // Removes nobody: a home on this node keeps all that the table has.
            let _ = shard.table.lock().settled(AcceptedHome::Here(epoch));
            self.core.exchange.for_all(|outgoing| outgoing.settle(Topic::Published(id)));
        }
    }
}
