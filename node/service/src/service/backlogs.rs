//! The background jobs that can fall behind, and the age of the oldest work of each on this node. The metric and
//! `madang status` follow from [`BACKLOGS`]. Operators request these ages here, and the progress of the node's other jobs.

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire::{WireError, read, write};
use madang_cluster::{ClusterError, JobReports, Operator, PeerService, ServiceId};
use madang_system::WorkClass;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::command_line::respond;
use super::{Service, ServiceShared};

/// A background job that can fall behind.
pub struct BackgroundJob {
    /// Its name in metrics and between nodes, which never changes.
    pub name: &'static str,
    oldest_work_ms: fn(&Service) -> u64,
}

/// Each needs an alert and a row in the manual, which `node/tests/server/monitoring.rs` checks.
pub const BACKLOGS: [BackgroundJob; 5] = [
    BackgroundJob {
        name: "notifications",
        oldest_work_ms: |service| service.notification_metrics().oldest_work_ms(service.now_ms()),
    },
    BackgroundJob { name: "webhooks", oldest_work_ms: |service| service.0.webhooks.oldest_work_ms() },
    BackgroundJob { name: "search", oldest_work_ms: |service| service.0.search.oldest_work_ms() },
    BackgroundJob { name: "sweeping", oldest_work_ms: |service| service.0.cluster.oldest_sweep_ms() },
    BackgroundJob { name: "compactions", oldest_work_ms: |service| service.0.cluster.compaction_lag_ms() },
];

/// How the name of a backlog begins that says for how long a push service has failed. The service's name follows.
pub const FAILING_SERVICE: &str = "push service ";

/// The age of a node's oldest work in milliseconds, by the name of the job; 0: nothing waits.
pub type BacklogAges = BTreeMap<String, u64>;

impl Service {
    /// The backlogs of this node.
    pub fn backlog_ages(&self) -> BacklogAges {
        BACKLOGS.iter().map(|job| (job.name.to_owned(), (job.oldest_work_ms)(self))).collect()
    }

    /// The age of the oldest work of a class that waits for this node's processors. What waits for another service, or for its
    /// budget, does not count. Requests have no backlog.
    pub fn class_lag_ms(&self, class: WorkClass) -> u64 {
        let of_notifications = self.notifications().lag_ms(class);
        match class {
            WorkClass::Requests | WorkClass::Urgent => of_notifications,
            WorkClass::Background => {
                of_notifications.max(self.0.search.lag_ms()).max(self.0.cluster.compaction_lag_ms())
            }
        }
    }

    /// The backlogs for `madang status`, with the push services that fail.
    fn backlogs_for_status(&self) -> BacklogAges {
        let failing = self.notifications().failing_services().into_iter();
        failing
            .map(|(name, age_ms)| (format!("{FAILING_SERVICE}{name}"), age_ms))
            .chain(self.backlog_ages())
            .collect()
    }

    /// How far the background jobs of this node are.
    pub fn job_reports(&self) -> JobReports {
        self.0.cluster.jobs().report()
    }

    /// From now on operators can request both.
    pub(super) fn serve_backlogs(&self) {
        let (cluster, shared) = (&self.0.cluster, Arc::downgrade(&self.0));
        cluster
            .serve(ServiceId::BACKLOGS, Arc::new(BacklogRequests(shared.clone(), Self::backlogs_for_status)));
        cluster.serve(ServiceId::JOBS, Arc::new(BacklogRequests(shared, Self::job_reports)));
    }
}

/// Requests the backlogs of a node, as an operator.
pub async fn request(node: &Operator) -> Result<BacklogAges, ClusterError> {
    request_from(node, ServiceId::BACKLOGS).await
}

/// The same for the progress of its jobs.
pub async fn request_jobs(node: &Operator) -> Result<JobReports, ClusterError> {
    request_from(node, ServiceId::JOBS).await
}

async fn request_from<T: DeserializeOwned>(node: &Operator, service: ServiceId) -> Result<T, ClusterError> {
    let unreadable = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let response = node.request(service, write(&()).map_err(unreadable)?).await?;
    read(&response).map_err(unreadable)
}

/// The handler of one of these requests.
struct BacklogRequests<T>(Weak<ServiceShared>, fn(&Service) -> T);

impl<T: Serialize + Send + 'static> PeerService for BacklogRequests<T> {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        respond(&self.0, &payload, |service, (): ()| ready(Ok((self.1)(&service))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::check;

    #[test]
    fn the_names_and_bytes_of_backlogs_never_change() {
        assert_eq!(
            BACKLOGS.map(|job| job.name),
            ["notifications", "webhooks", "search", "sweeping", "compactions"]
        );
        check(&BacklogAges::from([("search".to_owned(), 5)]), "81a673656172636805");
        check(&madang_cluster::JobReport { running: 1, done: 2, total: 3, bytes: 4 }, "9401020304");
    }
}
