//! The timer of an audience: it fires each second while something happens in the shard, and seldom in a quiet one.

use std::sync::Arc;
use std::time::Duration;

use madang_supervision::TaskGuard;
use ractor::ActorRef;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::mailbox::AudienceMessage;
use crate::linked_tasks::LinkedTasks;

/// How often the hubs are told how far the feed was delivered.
const SOON: Duration = Duration::from_secs(1);
/// How often a quiet audience looks whether anybody still listens.
const QUIET_EVERY: Duration = Duration::from_secs(10);

/// Sends [`AudienceMessage::SendProgress`] until it is dropped.
pub(super) struct ProgressTimer {
    wanted: Arc<Notify>,
    _task: TaskGuard,
}

impl ProgressTimer {
    pub(super) fn start(tasks: &LinkedTasks, audience: ActorRef<AudienceMessage>) -> Self {
        let wanted = Arc::new(Notify::new());
        let asked = Arc::clone(&wanted);
        let run = async move {
            loop {
                if timeout(QUIET_EVERY, asked.notified()).await.is_ok() {
                    sleep(SOON).await;
                }
                if audience.cast(AudienceMessage::SendProgress).is_err() {
                    return;
                }
            }
        };
        Self { wanted, _task: tasks.start("audience's timer", run) }
    }

    /// It fires within a second.
    pub(super) fn soon(&self) {
        self.wanted.notify_one();
    }
}
