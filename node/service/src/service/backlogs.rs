//! The background jobs that can fall behind, and the age of the oldest work of each on this node. The metric and
//! `madang status` follow from [`BACKLOGS`].

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_actors::wire::{WireError, read, write};
use madang_cluster::{ClusterError, Operator, PeerService, ServiceId};

use super::command_line::respond;
use super::{Service, ServiceShared};

/// A background job that can fall behind.
pub struct BackgroundJob {
    /// Its name in metrics and between nodes, which never changes.
    pub name: &'static str,
    oldest_work_ms: fn(&Service) -> u64,
}

/// Each needs an alert and a row in the manual, which `node/tests/server/monitoring.rs` checks.
pub const BACKLOGS: [BackgroundJob; 4] = [
    BackgroundJob {
        name: "notifications",
        oldest_work_ms: |service| service.notification_metrics().oldest_work_ms(service.now_ms()),
    },
    BackgroundJob { name: "webhooks", oldest_work_ms: |service| service.0.webhooks.oldest_work_ms() },
    BackgroundJob { name: "search", oldest_work_ms: |service| service.0.search.oldest_work_ms() },
    BackgroundJob { name: "sweeping", oldest_work_ms: |service| service.0.cluster.oldest_sweep_ms() },
];

/// The age of a node's oldest work in milliseconds, by the name of the job; 0: nothing waits.
pub type BacklogAges = BTreeMap<String, u64>;

impl Service {
    /// The backlogs of this node.
    pub fn backlog_ages(&self) -> BacklogAges {
        BACKLOGS.iter().map(|job| (job.name.to_owned(), (job.oldest_work_ms)(self))).collect()
    }
}

/// Requests the backlogs of a node, as an operator. Older releases refuse it.
pub async fn request(node: &Operator) -> Result<BacklogAges, ClusterError> {
    let unreadable = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let response = node.request(ServiceId::BACKLOGS, write(&()).map_err(unreadable)?).await?;
    read(&response).map_err(unreadable)
}

/// The handler of that request.
pub(super) struct BacklogRequests(Weak<ServiceShared>);

impl BacklogRequests {
    pub(super) fn of(service: &Service) -> Self {
        Self(Arc::downgrade(&service.0))
    }
}

impl PeerService for BacklogRequests {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        respond(&self.0, &payload, |service, (): ()| ready(Ok(service.backlog_ages())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::check;

    #[test]
    fn the_names_and_bytes_of_backlogs_never_change() {
        assert_eq!(BACKLOGS.map(|job| job.name), ["notifications", "webhooks", "search", "sweeping"]);
        check(&BacklogAges::from([("search".to_owned(), 5)]), "81a673656172636805");
    }
}
