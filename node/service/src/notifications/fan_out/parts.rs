//! What the fan-outs of a node and their tasks work with.

use std::sync::Arc;
use std::time::Duration;

use madang_actors::room::hot_rooms::HotRoomReporter;
use madang_cluster::Cluster;
use tokio::sync::watch;

use crate::notifications::content::FactsSource;
use crate::notifications::metrics::NotificationCounters;
use crate::notifications::notifier::UserHomes;

/// How long a node that stops goes on with the events and read markers that it has. No log has the markers.
const FINISHED_WITHIN: Duration = Duration::from_secs(2);

pub(crate) struct FanOutParts {
    pub(crate) cluster: Cluster,
    pub(crate) facts: Arc<FactsSource>,
    pub(crate) heats: HotRoomReporter,
    pub(crate) homes: UserHomes,
    pub(crate) counters: Arc<NotificationCounters>,
    /// Each fan-out drops its receiver when it has finished.
    pub(crate) stopping: watch::Sender<bool>,
}

impl FanOutParts {
    /// Lets the fan-outs finish what they have, for a limited time.
    pub(crate) async fn finish(&self) {
        self.stopping.send_replace(true);
        let _left_to_the_next_leader = tokio::time::timeout(FINISHED_WITHIN, self.stopping.closed()).await;
    }
}
