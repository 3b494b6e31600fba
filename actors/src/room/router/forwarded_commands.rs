//! Waits for the responses to forwarded commands. One task does this for a whole shard, so that a command costs
//! no task of its own. Commands in progress get their responses even after the router has stopped.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use madang_cluster::{ClusterError, while_committing};
use ractor::ActorRef;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::command_route::ForwardPass;
use super::mailbox::ShardMessage;
use super::wire::{Response, RoomFailure};
use crate::room::{ShardContext, Submit};
use crate::runtime::error::ActorError;
use crate::runtime::linked_tasks::LinkedTasks;

/// The task's queues. After this is dropped, the task ends as soon as all commands are completed.
pub(super) struct Forwarding {
    commands: mpsc::UnboundedSender<ForwardedCommand>,
    completed: mpsc::UnboundedReceiver<ForwardPass>,
}

/// A command that was forwarded to another node. Their number is bounded by the shard's permits.
pub(super) struct ForwardedCommand {
    pub(super) node: u64,
    pub(super) response: BoxFuture<'static, Result<Bytes, ClusterError>>,
    /// The router's data on the command.
    pub(super) pass: ForwardPass,
    pub(super) submit: Submit,
}

impl Forwarding {
    /// Starts the task on the current runtime.
    pub(super) fn start(
        tasks: &LinkedTasks,
        router: ActorRef<ShardMessage>,
        context: Arc<ShardContext>,
    ) -> Self {
        let (sender, mut commands) = mpsc::unbounded_channel::<ForwardedCommand>();
        let (completed, passes) = mpsc::unbounded_channel::<ForwardPass>();
        let task = tasks.start("forwarded commands", async move {
            let mut under_way = FuturesUnordered::new();
            loop {
                tokio::select! {
                    command = commands.recv() => match command {
                        Some(command) => under_way.push(finish(command, &router, &context)),
                        None => break,
                    },
                    Some(pass) = under_way.next() => if let Some(pass) = pass {
                        let _ = completed.send(pass);
                    },
                }
            }
            while under_way.next().await.is_some() {}
        });
        task.detach();
        Self { commands: sender, completed: passes }
    }

    /// The commands that were completed since the last call. They do not wake the router, which only forgets them.
    pub(super) fn take_completed(&mut self) -> impl Iterator<Item = ForwardPass> {
        std::iter::from_fn(move || self.completed.try_recv().ok())
    }

    /// Waits for a command's response in the task.
    pub(super) fn carry(&self, command: ForwardedCommand) {
        // Without the task the command is dropped, and the reply in it reports that.
        let _ = self.commands.send(command);
    }
}

/// Returns the pass of a command that has got its response.
async fn finish(
    command: ForwardedCommand,
    router: &ActorRef<ShardMessage>,
    context: &ShardContext,
) -> Option<ForwardPass> {
    let ForwardedCommand { node, response, pass, submit } = command;
    let is_committing = || context.cluster.is_committing(context.shard);
    let received =
        while_committing(Instant::now(), context.options.response_timeout_ms, is_committing, response)
            .await
            .flatten();
    let result = match received.map(|bytes| Response::read(&bytes)) {
        Ok(Ok(Response::Decided(outcome))) => Ok(outcome),
        // Nothing was done there. The router decides whether to send it again.
        Ok(Ok(Response::Failed(RoomFailure::NotLeader(_)))) | Err(ClusterError::Unavailable { .. }) => {
            let _ = router.cast(ShardMessage::Refused { pass, node, submit });
            return None;
        }
        Ok(Ok(Response::Failed(failure))) => Err(failure.into()),
        Ok(Err(error)) => {
            tracing::error!(node, %error, "the response of a room on another node cannot be read");
            Err(ActorError::Cluster(ClusterError::Interrupted { why: error.to_string() }))
        }
        Err(error) => Err(error.into()),
    };
    submit.response.send(result);
    Some(pass)
}
