//! Sends a user's devices what is unread after a read marker has changed. If something is, it has to be counted first,
//! which a task beside the dispatcher does: nothing else waits for that.

use futures_util::{StreamExt, stream};
use madang_model::id::{RoomId, UserId};
use madang_model::row::UnreadCounts;
use madang_supervision::TaskGuard;
use tokio::sync::mpsc;

use super::user_events::UserEventParts;
use crate::runtime::linked_tasks::LinkedTasks;
use crate::runtime::options::shard_share;

/// Rooms that are counted at the same time. Each shard has its [`shard_share`].
const COUNTS_AT_ONCE: usize = 256;

/// The handle of the task, which ends when this is dropped.
pub(super) struct ReadPushes {
    parts: UserEventParts,
    waiting: mpsc::Sender<(UserId, RoomId)>,
    _task: TaskGuard,
}

impl ReadPushes {
    /// Starts the task.
    pub(super) fn start(tasks: &LinkedTasks, parts: UserEventParts, waiting_max: usize) -> Self {
        let (waiting, mut receiver) = mpsc::channel(waiting_max.max(1));
        let own = parts.clone();
        let at_once = shard_share(COUNTS_AT_ONCE, parts.cluster.slots().shards());
        let task = async move {
            let receiver = stream::poll_fn(|context| receiver.poll_recv(context));
            receiver.for_each_concurrent(at_once, |(user, room)| own.count_and_push(user, room)).await;
        };
        Self { parts, waiting, _task: tasks.start("read pushes", task) }
    }

    /// A member's markers changed. `counts`: what is unread, if that is known.
    pub(super) fn changed(&self, user: &UserId, room: &RoomId, counts: Option<&UnreadCounts>) {
        if !self.parts.connected_users.is_here(user) {
            return;
        }
        if let Some(counts) = counts {
            self.parts.push_read(user, room, counts.clone());
        } else if self.waiting.try_send((user.clone(), *room)).is_err() {
            tracing::warn!(shard = %self.parts.shard, "too many wait for their unread counts: a push `read` is left out");
        }
    }
}

impl UserEventParts {
    async fn count_and_push(&self, user: UserId, room: RoomId) {
        match self.viewer.unread_counts(&user, &room).await {
            Ok(Some(counts)) => self.push_read(&user, &room, counts),
            Ok(None) => {}
            Err(why) => tracing::warn!(%why, "unread messages cannot be counted: a push `read` is left out"),
        }
    }

    fn push_read(&self, user: &UserId, room: &RoomId, counts: UnreadCounts) {
        self.hubs.deliver_user(user, None, &self.encoder.read(room, counts));
    }
}
