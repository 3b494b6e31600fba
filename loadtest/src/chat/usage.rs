//! What a chat costs the nodes: CPU time, and bytes that they send to each other.

use std::time::Duration;

use super::options::ChatOptions;
use crate::meters::LinkBytes;
use crate::process::{cpu_time, own_cpu_time};

/// What was used since everything began, or between two moments.
#[derive(Debug, Clone, Default)]
pub(super) struct Usage {
    /// CPU time of all servers.
    pub(super) servers: Option<Duration>,
    /// That of each; empty if that of one is not known.
    pub(super) by_server: Vec<Duration>,
    /// What they had used before that.
    pub(super) servers_before: Option<Duration>,
    /// CPU time of the load test.
    pub(super) own: Option<Duration>,
    /// What the nodes sent to each other.
    pub(super) links: Option<LinkBytes>,
}

impl Usage {
    /// Up to now.
    pub(super) async fn now(options: &ChatOptions) -> Self {
        let by_server: Option<Vec<Duration>> = options.server_pids.iter().map(|pid| cpu_time(*pid)).collect();
        let by_server = by_server.unwrap_or_default();
        Self {
            servers: by_server.iter().copied().reduce(|all, one| all + one),
            by_server,
            servers_before: None,
            own: own_cpu_time(),
            links: LinkBytes::of_all(options.nodes.iter()).await,
        }
    }

    /// From then to this.
    pub(super) fn since(self, before: Self) -> Self {
        let used = |before: Option<Duration>, after: Option<Duration>| after?.checked_sub(before?);
        Self {
            servers: used(before.servers, self.servers),
            by_server: self
                .by_server
                .iter()
                .zip(&before.by_server)
                .map(|(after, before)| after.saturating_sub(*before))
                .collect(),
            servers_before: before.servers,
            own: used(before.own, self.own),
            links: self.links.zip(before.links).map(|(after, before)| after - before),
        }
    }
}
