//! The timer of a dispatcher: it fires each second while something happens in the shard, and seldom in a quiet one.

use std::sync::Arc;
use std::time::Duration;

use madang_supervision::TaskGuard;
use ractor::ActorRef;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::mailbox::DispatcherMessage;
use crate::runtime::linked_tasks::LinkedTasks;

/// How often the hubs are sent how far the feed was delivered.
const SOON: Duration = Duration::from_secs(1);
/// How often a quiet dispatcher checks whether anybody still listens.
const QUIET_EVERY: Duration = Duration::from_secs(10);

/// Sends [`DispatcherMessage::SendProgress`] until it is dropped.
pub(super) struct ProgressTimer {
    wanted: Arc<Notify>,
    _task: TaskGuard,
}

impl ProgressTimer {
    pub(super) fn start(tasks: &LinkedTasks, dispatcher: ActorRef<DispatcherMessage>) -> Self {
        let wanted = Arc::new(Notify::new());
        let asked = Arc::clone(&wanted);
        let run = async move {
            loop {
                if timeout(QUIET_EVERY, asked.notified()).await.is_ok() {
                    sleep(SOON).await;
                }
                if dispatcher.cast(DispatcherMessage::SendProgress).is_err() {
                    return;
                }
            }
        };
        Self { wanted, _task: tasks.start("dispatcher's timer", run) }
    }

    /// It fires within a second.
    pub(super) fn soon(&self) {
        self.wanted.notify_one();
    }
}
