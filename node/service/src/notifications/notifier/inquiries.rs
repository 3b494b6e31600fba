//! What operators and server keys ask a user's home: the user's record, and a test push.

use std::sync::Arc;

use futures_util::future::join_all;
use madang_cluster::{Cluster, ClusterError};
use madang_model::id::UserId;
use madang_model::row::PushDevice;

use super::changes::NotificationStore;
use super::homes::UserHomes;
use super::outcomes;
use super::review::badge_of;
use crate::notifications::delivery::PushDestinations;
use crate::notifications::peers::{self, OPTIONAL_WITHIN, leader_of};
use crate::notifications::record::{NotificationRecords, is_pending};
use crate::notifications::wire::{NotificationReply, NotificationRequest, TestPushEnd, UserRecord};

/// After so long, a notification that has no result yet is in the stored queue.
const QUEUED_WITHIN_MS: u64 = 5_000;

/// Responds for the users whose home is here.
pub(crate) struct HomeInquiries {
    pub(crate) cluster: Cluster,
    pub(crate) store: Arc<NotificationStore>,
    pub(crate) destinations: Arc<PushDestinations>,
    pub(crate) records: Arc<NotificationRecords>,
}

impl HomeInquiries {
    /// Errors: this node is not the user's home.
    pub(super) async fn record(&self, user: &UserId) -> Result<UserRecord, ClusterError> {
        let shard = self.cluster.slots().of_user(user);
        let notifier = self.store.notifier(shard).ok_or_else(no_home)?;
        let now_ms = self.cluster.now_ms();
        let led_ms = u64::try_from(notifier.since.elapsed().as_millis()).unwrap_or(u64::MAX);
        let mut record = self.records.of(user);
        record.since_ms = record.since_ms.max(now_ms.saturating_sub(led_ms));
        // Another home has finished what this one has left from an earlier term.
        record.notifications.retain(|one| !is_pending(one.outcome) || one.noted_ms + led_ms >= now_ms);
        let reader = self.cluster.reader_now(shard)?;
        let inbox = reader.inbox(user).await?;
        for one in &mut record.notifications {
            if is_pending(one.outcome)
                && one.noted_ms + QUEUED_WITHIN_MS < now_ms
                && reader.queued_push(user, &one.cause.subject).await?.is_empty()
            {
                one.end(outcomes::of_dropped(&one.cause, &inbox));
            }
        }
        Ok(record)
    }

    /// Sends a test to these devices of a user.
    pub(super) async fn test(
        &self,
        user: &UserId,
        devices: &[PushDevice],
    ) -> Result<TestPushEnd, ClusterError> {
        // A push sets the badge of its app.
        let inbox = self.cluster.reader_now(self.cluster.slots().of_user(user))?.inbox(user).await?;
        let badge = badge_of(&self.cluster, inbox.entries.iter());
        let now_ms = self.cluster.now_ms();
        if let Err(wait_ms) = self.records.admit_test(user, now_ms) {
            return Ok(TestPushEnd::TooSoon(wait_ms));
        }
        let tests = devices.iter().map(|device| self.destinations.test(user, device, badge, now_ms));
        let results = join_all(tests).await;
        self.records.pushed(user, results.clone(), now_ms);
        Ok(TestPushEnd::Tried(results))
    }
}

impl UserHomes {
    /// A user's record. `None`: the home does not respond, or its release keeps none.
    pub(crate) async fn record(&self, user: &UserId) -> Option<UserRecord> {
        let asked = self.inquire(user, NotificationRequest::Record(user.clone()));
        match tokio::time::timeout(OPTIONAL_WITHIN, asked).await.ok()? {
            Ok(NotificationReply::Record(record)) => Some(record),
            Ok(_) => None,
            Err(error) => {
                tracing::debug!(%error, %user, "the record of notifications is unavailable");
                None
            }
        }
    }

    /// Has the home send a test, since its settings and connections are those that notifications use.
    pub(crate) async fn test(
        &self,
        user: &UserId,
        devices: Vec<PushDevice>,
    ) -> Result<TestPushEnd, ClusterError> {
        match self.inquire(user, NotificationRequest::TestPush(user.clone(), devices)).await {
            Ok(NotificationReply::Tested(end)) => Ok(end),
            Ok(_) => Err(no_home()),
            Err(error) => {
                let why = format!(
                    "the node that notifies {user} does not respond, or runs an older release: {error}"
                );
                Err(ClusterError::Unavailable { why })
            }
        }
    }

    async fn inquire(
        &self,
        user: &UserId,
        request: NotificationRequest,
    ) -> Result<NotificationReply, ClusterError> {
        let home = leader_of(&self.cluster, self.cluster.slots().of_user(user)).ok_or_else(no_home)?;
        if home == self.cluster.node_id() {
            return self.responder.respond(request).await;
        }
        peers::request(&self.cluster, home, request).await
    }
}

fn no_home() -> ClusterError {
    ClusterError::Unavailable { why: "the leader of the user's shard is not known".to_owned() }
}
