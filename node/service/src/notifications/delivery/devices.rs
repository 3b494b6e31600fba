//! Sends one notification to all devices of a user, each through its push service.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::Cluster;
use madang_model::id::SessionId;
use madang_model::row::{PushAddress, PushDevice, QueuedPushRow};

use super::destinations::PushDestinations;
use super::push::{PushMessage, PushOutcome};
use crate::notifications::metrics::{NotificationCounters, count};
use crate::notifications::wire::RecordedResult;

/// An older notification is not postponed any more, but uses its tries. So a service that never returns leaves no queue.
const POSTPONED_WITHIN_MS: u64 = 24 * 3_600_000;
/// How often a device that has not responded looks whether it holds up a newer notification.
const REPLACED_CHECK: Duration = Duration::from_millis(500);

/// What became of the devices.
#[derive(Debug, Default)]
pub(crate) struct PushedDevices {
    pub(crate) reached: Vec<SessionId>,
    pub(crate) gone: Vec<PushDevice>,
    /// Some may work later; the longest pause that a service asks for.
    pub(crate) again: Option<Duration>,
    /// To some nothing was sent; the shortest time until one of them may have a place.
    pub(crate) postponed: Option<Duration>,
    /// The result of each device, for the record.
    pub(crate) results: Vec<RecordedResult>,
}

impl PushedDevices {
    /// Nobody has it, and it is tried again.
    pub(crate) fn later() -> Self {
        Self { again: Some(Duration::ZERO), ..Self::default() }
    }
}

/// Sends notifications to devices.
pub(crate) struct DevicePusher {
    pub(crate) cluster: Cluster,
    pub(crate) destinations: Arc<PushDestinations>,
    pub(crate) counters: Arc<NotificationCounters>,
}

impl DevicePusher {
    /// Ends when a newer notification is due in the place of this one, and some device `is_ready` for it.
    async fn replaced(&self, row: &QueuedPushRow, is_ready: impl Fn() -> bool) {
        let cluster = &self.cluster;
        loop {
            tokio::time::sleep(REPLACED_CHECK).await;
            if is_ready()
                && let Ok(reader) = cluster.reader_now(cluster.slots().of_user(&row.user))
                && let Ok(queued) = Box::pin(reader.queued_push(&row.user, &row.subject)).await
                && queued.iter().any(|(due_ms, newer)| newer.seq > row.seq && *due_ms <= cluster.now_ms())
            {
                return;
            }
        }
    }

    /// `device_count`: how many devices the user has. A subject has one delivery at a time, so a slow one is not waited for
    /// while that holds up the others.
    pub(crate) async fn push_to_all<F: Future<Output = bool>>(
        &self,
        row: &QueuedPushRow,
        pushes: Vec<(PushDevice, PushMessage)>,
        device_count: usize,
        is_still_due: impl Fn(PushDevice) -> F,
    ) -> PushedDevices {
        let is_still_due = &is_still_due;
        let under_way = &AtomicUsize::new(pushes.len());
        let pushes = pushes.into_iter().map(|(device, push)| async move {
            let is_page = push.address == PushAddress::Page;
            // The device may show what rings, and may lack an update.
            let unknown = if push.change.is_none() { Ok(PushOutcome::Taken) } else { Err(Duration::ZERO) };
            let is_ready = move || under_way.load(Ordering::Relaxed) < device_count;
            let outcome = tokio::select! {
                biased;
                outcome = self.destinations.send(push, is_still_due(device.clone())) => outcome,
                () = self.replaced(row, is_ready) => {
                    let result = RecordedResult::unanswered(device.session, self.cluster.now_ms());
                    return (device, unknown, result);
                }
            };
            under_way.fetch_sub(1, Ordering::Relaxed);
            if outcome == Ok(PushOutcome::Taken) && !is_page {
                count(&self.counters.pushed);
            }
            let result = RecordedResult::of(&device, &outcome, self.cluster.now_ms());
            (device, outcome, result)
        });
        let may_wait = self.cluster.now_ms().abs_diff(row.at_ms) < POSTPONED_WITHIN_MS;
        let mut pushed = PushedDevices::default();
        for (device, outcome, result) in join_all(pushes).await {
            pushed.results.push(result);
            match outcome {
                Ok(PushOutcome::Taken | PushOutcome::Refused { .. }) => pushed.reached.push(device.session),
                Ok(PushOutcome::Gone) => pushed.gone.push(device),
                Ok(PushOutcome::Later { after, .. }) => {
                    pushed.again = pushed.again.max(Some(after.unwrap_or_default()));
                }
                Ok(PushOutcome::Denied { .. } | PushOutcome::DeviceDenied { .. }) => {
                    pushed.again = pushed.again.max(Some(Duration::ZERO))
                }
                Err(wait) if may_wait => pushed.postponed = Some(pushed.postponed.unwrap_or(wait).min(wait)),
                Err(wait) => pushed.again = pushed.again.max(Some(wait)),
            }
        }
        pushed
    }
}
