//! The key behind everything that lets somebody in: tickets, signed addresses, logins, the certificate for clients.
//!
//! It is made of META's live key, which is in no backup, and the cluster's secret, which is in no data folder.

use madang_model::Since;
use madang_rules::meta::ClusterKey;

use super::Cluster;

impl Cluster {
    /// The key. `None`: an upgrade from a release without it is unfinished, or META is about to get it.
    pub fn live_key(&self) -> Option<ClusterKey> {
        let (row, link) = (self.parts.router.meta.now(), &self.parts.router.groups.options().peers.link);
        Some(ClusterKey::new(link.secret().mixed_with(row.live_key.as_ref()?.key.reveal())))
    }

    /// The key that all nodes agree on right now: [`live_key`](Self::live_key), or while older releases may take part,
    /// the one that they use.
    pub fn agreed_key(&self) -> Option<ClusterKey> {
        let row = self.parts.router.meta.now();
        if !row.supports(Since::LiveKey) { row.key.clone() } else { self.live_key() }
    }

    /// Whether signatures count that were made without the live key: clients keep them for a while.
    pub fn takes_older_signatures(&self) -> bool {
        self.parts.router.meta.now().live_key.as_ref().is_none_or(|live| self.now_ms() < live.older_until_ms)
    }
}
