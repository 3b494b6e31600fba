//! Copies the display names of an open room's members into their rows, from which messages get their senders' names.
//!
//! An account is in another shard, which the state machine cannot read. Where this node has a replica of it, the copy is
//! proposed before the message. Elsewhere it follows a moment later, which after a join is still before the first message.

use std::collections::HashMap;
use std::sync::Arc;

use futures_util::FutureExt;
use madang_cluster::ClusterError;
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_model::row::RoomKind;
use madang_rules::command::{CrowdOp, Op, RoomOp};

use super::ShardContext;

/// A sender's name is compared at most this often.
const CHECK_EVERY_MS: u64 = 10_000;

/// Whose names were compared lately.
#[derive(Debug, Default)]
pub(super) struct DisplayNames {
    /// When the name of each recent sender was compared.
    checked_ms: HashMap<UserId, u64>,
    pruned_ms: u64,
}

impl DisplayNames {
    /// To be called before a message to an open room is proposed.
    pub(super) fn before_send(
        &mut self,
        context: &Arc<ShardContext>,
        room: RoomId,
        user: &UserId,
        now_ms: u64,
    ) {
        if now_ms >= self.pruned_ms + CHECK_EVERY_MS {
            self.checked_ms.retain(|_, checked_ms| now_ms < *checked_ms + CHECK_EVERY_MS);
            self.pruned_ms = now_ms;
        }
        if self.checked_ms.get(user).is_none_or(|checked_ms| now_ms >= checked_ms + CHECK_EVERY_MS) {
            self.checked_ms.insert(user.clone(), now_ms);
            start_copy(context, room, user, IsJoining::No);
        }
    }
}

/// To be called after a join of any room is proposed. A leader reads its own rows at once. If it cannot, no command waits.
pub(super) fn after_join(context: &Arc<ShardContext>, room: RoomId, user: &UserId) {
    if let Ok(reader) = context.cluster.reader_now(context.shard)
        && let Some(Ok(Some(head))) = reader.head(&room).now_or_never()
        && head.kind == RoomKind::Open
    {
        start_copy(context, room, user, IsJoining::Yes);
    }
}

/// Whether the user's row may be about to be written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum IsJoining {
    Yes,
    No,
}

fn start_copy(context: &Arc<ShardContext>, room: RoomId, user: &UserId, joining: IsJoining) {
    if !context.cluster.supports(Since::Crowds) {
        return;
    }
    let context = Arc::clone(context);
    let user = user.clone();
    let mut task = Box::pin(async move {
        if let Err(error) = copy(&context, room, user, joining).await {
            tracing::debug!(%error, "a display name is copied with a later message");
        }
    });
    if task.as_mut().now_or_never().is_none() {
        tokio::spawn(task);
    }
}

async fn copy(
    context: &ShardContext,
    room: RoomId,
    user: UserId,
    joining: IsJoining,
) -> Result<(), ClusterError> {
    let cluster = &context.cluster;
    let stored = cluster.reader_now(context.shard)?.copied_name(&room, &user).await?;
    if stored.is_none() && joining == IsJoining::No {
        return Ok(());
    }
    let name = cluster.reader_now(cluster.slots().of_user(&user))?.display_name(&user).await?;
    if let Some(name) = name.filter(|name| Some(name) != stored.as_ref()) {
        let op = RoomOp::Crowd(CrowdOp::CopyDisplayName(name));
        cluster.submit(context.shard, Op::Room { room, user, op }, Box::new(drop));
    }
    Ok(())
}
