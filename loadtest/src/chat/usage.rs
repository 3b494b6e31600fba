//! What a chat costs the nodes: CPU time, and bytes that they send to each other.

use std::time::Duration;

use super::options::ChatOptions;
use super::report::ChatReport;
use crate::meters::LinkBytes;
use crate::process::{cpu_time, own_cpu_time};

/// What was used since everything began, or between two moments.
#[derive(Debug, Clone, Default)]
pub(crate) struct Usage {
    /// CPU time of all servers.
    pub(crate) servers: Option<Duration>,
    /// That of each; empty if that of one is not known.
    pub(crate) by_server: Vec<Duration>,
    /// What they had used before that.
    pub(crate) servers_before: Option<Duration>,
    /// CPU time of the load test.
    pub(crate) own: Option<Duration>,
    /// What the nodes sent to each other.
    pub(crate) links: Option<LinkBytes>,
}

impl Usage {
    /// Up to now.
    pub(crate) async fn now(options: &ChatOptions) -> Self {
        let cpu = Self::cpu_now(&options.server_pids);
        Self { links: LinkBytes::of_all(options.nodes.iter()).await, ..cpu }
    }

    /// The same without the links, for which the nodes must be asked.
    pub(crate) fn cpu_now(server_pids: &[u32]) -> Self {
        let by_server: Option<Vec<Duration>> = server_pids.iter().map(|pid| cpu_time(*pid)).collect();
        let by_server = by_server.unwrap_or_default();
        Self {
            servers: by_server.iter().copied().reduce(|all, one| all + one),
            by_server,
            servers_before: None,
            own: own_cpu_time(),
            links: None,
        }
    }

    /// Fills in what the acks and deliveries of a report have cost.
    pub(crate) fn charge(&self, report: ChatReport) -> ChatReport {
        let share = |used: f64, count: u64| Some(used / count as f64).filter(|share| share.is_finite());
        let cpu_s_per_million = |used: Option<Duration>, count: u64| share(used?.as_secs_f64() * 1e6, count);
        let (acked, heard) = (report.acked, report.heard);
        ChatReport {
            server_cpu_s_before: self.servers_before.map(|before| before.as_secs_f64()),
            cpu_s_by_server: self.by_server.iter().map(Duration::as_secs_f64).collect(),
            server_cpu_s_per_million_acks: cpu_s_per_million(self.servers, acked),
            server_cpu_s_per_million_heard: cpu_s_per_million(self.servers, heard),
            own_cpu_s_per_million_acks: cpu_s_per_million(self.own, acked),
            link_raft_bytes_per_ack: self.links.and_then(|links| share(links.raft as f64, acked)),
            link_bulk_bytes_per_ack: self.links.and_then(|links| share(links.bulk as f64, acked)),
            ..report
        }
    }

    /// From then to this.
    pub(crate) fn since(self, before: Self) -> Self {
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
