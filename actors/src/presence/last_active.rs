//! When users were last active. Only the node with a user's connections knows that. It reports the time to the home when the
//! user turns idle or leaves, and stores it now and then, so that a restart of all nodes loses little of it.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use futures_util::future::join_all;
use madang_model::id::UserId;
use madang_model::row::Visibility;
use madang_rules::command::{AccountOp, Op, PresenceOp};

use super::shared_state::PresenceCore;

/// A report explains a change of state that the home finds within this time.
const FRESH_FOR_MS: u64 = 2_000;
/// Users with a report at most. Any further user counts as active until the home finds the change.
const REPORTS_MAX: usize = 200_000;
/// Users whose times are stored together.
const BATCH_USERS: usize = 20;
/// The pause between two batches, so that a node stores at most 200 times a second.
const BATCH_PAUSE: Duration = Duration::from_millis(100);

/// What nodes have reported to the homes on this node. Pure.
#[derive(Debug, Default)]
pub(super) struct ActivityReports(BTreeMap<UserId, ActivityReport>);

#[derive(Debug)]
struct ActivityReport {
    /// The latest time of all devices, in the cluster's time.
    last_active_ms: u64,
    /// When the newest report arrived, in this node's time.
    received_ms: u64,
}

impl ActivityReports {
    pub(super) fn add(&mut self, user: UserId, last_active_ms: u64, received_ms: u64) {
        if let Some(report) = self.0.get_mut(&user) {
            report.last_active_ms = report.last_active_ms.max(last_active_ms);
            report.received_ms = received_ms;
        } else if self.0.len() < REPORTS_MAX {
            self.0.insert(user, ActivityReport { last_active_ms, received_ms });
        }
    }

    /// When the user was last active, if a node has just reported it.
    pub(super) fn fresh(&self, user: &UserId, now_ms: u64) -> Option<u64> {
        let report = self.0.get(user)?;
        if now_ms.saturating_sub(report.received_ms) > FRESH_FOR_MS {
            return None;
        }
        Some(report.last_active_ms)
    }

    /// Forgets the reports that arrived before this time.
    pub(super) fn prune(&mut self, before_ms: u64) {
        self.0.retain(|_, report| report.received_ms >= before_ms);
    }
}

impl PresenceCore {
    /// When a user who has turned idle or left was last active on this node, in the cluster's time.
    pub(super) fn last_active_here(&self, user: &UserId) -> Option<u64> {
        let active_ms = self.connected_users.inactive_since(user)?;
        Some(self.cluster_time_of(active_ms))
    }

    /// Takes a report for the user's home on this node. It comes before the change that it explains.
    pub(super) fn receive_last_active(&self, user: UserId, last_active_ms: u64) {
        let last_active_ms = last_active_ms.min(self.cluster.now_ms());
        self.activity_reports.lock().add(user, last_active_ms, self.now_ms());
    }

    /// Stores the time of all users who were active on this node, because it stops.
    pub(super) async fn store_all_activity(&self) {
        let mut users = self.connected_users.recently_departed();
        users.extend(self.connected_users.active_since(0));
        for batch in users.chunks(BATCH_USERS) {
            self.store_batch(batch, 1).await;
        }
    }

    /// Stores those of these times that are at least `gap_ms` away from what is stored.
    async fn store_batch(&self, batch: &[(UserId, u64)], gap_ms: u64) {
        let mut writes = Vec::new();
        for (user, active_ms) in batch {
            writes.push(self.store_if_outdated(user, self.cluster_time_of(*active_ms), gap_ms));
        }
        join_all(writes).await;
    }

    async fn store_if_outdated(&self, user: &UserId, last_active_ms: u64, gap_ms: u64) {
        let shard = self.shard_of(user);
        let Ok(reader) = self.cluster.reader_now(shard) else { return };
        let Ok(row) = reader.presence(user).await else { return };
        if row.visibility == Visibility::Invisible
            || last_active_ms < row.last_active_ms.saturating_add(gap_ms)
        {
            return;
        }
        let op = AccountOp::Presence(PresenceOp::WentOffline { last_active_ms });
        if let Err(error) = self.cluster.propose(shard, Op::User { user: user.clone(), op }).await {
            tracing::debug!(%error, "when a user was active last is not stored");
        }
    }

    fn cluster_time_of(&self, node_ms: u64) -> u64 {
        let age_ms = self.now_ms().saturating_sub(node_ms);
        self.cluster.now_ms().saturating_sub(age_ms)
    }
}

/// Stores the activity of connected users, as long as presence exists. By default a pass begins each minute, and
/// stores a time if the stored one is five minutes older.
pub(super) async fn store_activity(core: Weak<PresenceCore>) {
    let Some(idle_after_ms) = core.upgrade().map(|core| core.options.idle_after_ms) else { return };
    let interval = Duration::from_millis(idle_after_ms / 10).max(BATCH_PAUSE);
    let mut since_ms = 0;
    loop {
        tokio::time::sleep(interval).await;
        let users = {
            let Some(core) = core.upgrade() else { return };
            let began_ms = core.now_ms();
            let users = core.connected_users.active_since(since_ms);
            since_ms = began_ms;
            users
        };
        for batch in users.chunks(BATCH_USERS) {
            let Some(core) = core.upgrade() else { return };
            core.store_batch(batch, idle_after_ms / 2).await;
            drop(core);
            tokio::time::sleep(BATCH_PAUSE).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fake_cluster::user;

    #[test]
    fn the_latest_device_counts_and_an_old_report_explains_no_change() {
        let (mut reports, jun) = (ActivityReports::default(), user("jun"));
        reports.add(jun.clone(), 50_000, 0);
        assert_eq!(reports.fresh(&jun, FRESH_FOR_MS + 1), None);
        reports.add(jun.clone(), 10_000, 22_000);
        assert_eq!(reports.fresh(&jun, 22_000), Some(50_000));
        reports.prune(22_001);
        assert_eq!(reports.fresh(&jun, 22_000), None);
    }
}
