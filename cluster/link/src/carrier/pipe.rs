//! The pipe actor of a lane, the only actor that peers can reach, and the handle to a peer's pipe.

use std::sync::Arc;

use ractor::{Actor, ActorCell, ActorId, ActorProcessingErr, ActorRef, BytesConvertable};
use ractor_cluster::RactorClusterMessage;

/// Receives the batches that arrive. Called in order of arrival, on the links' runtime.
pub(crate) trait Inbox: Send + Sync + 'static {
    /// Handles an encoded batch. Its token identifies the link.
    fn deliver(&self, batch: &[u8]);
}

/// The messages of a pipe; only the pipes of peers send them.
#[derive(Debug, RactorClusterMessage)]
pub(super) enum PipeMessage {
    /// A batch of envelopes of one link, encoded. It has no reply: answers are envelopes too.
    Batch(Cargo),
}

/// Bytes that are passed on without copying. The library's own conversion of byte vectors copies byte by
/// byte.
#[derive(Debug)]
pub(super) struct Cargo(Vec<u8>);

impl BytesConvertable for Cargo {
    fn into_bytes(self) -> Vec<u8> {
        self.0
    }

    fn from_bytes(bytes: Vec<u8>) -> Self {
        Self(bytes)
    }
}

/// The pipe of one lane.
pub(super) struct Pipe;

impl Actor for Pipe {
    type Msg = PipeMessage;
    type State = Arc<dyn Inbox>;
    type Arguments = Arc<dyn Inbox>;

    async fn pre_start(
        &self,
        _: ActorRef<PipeMessage>,
        inbox: Arc<dyn Inbox>,
    ) -> Result<Arc<dyn Inbox>, ActorProcessingErr> {
        Ok(inbox)
    }

    async fn handle(
        &self,
        _: ActorRef<PipeMessage>,
        message: PipeMessage,
        inbox: &mut Arc<dyn Inbox>,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            PipeMessage::Batch(Cargo(bytes)) => inbox.deliver(&bytes),
        }
        Ok(())
    }
}

/// The pipe of a peer, reached through one session.
#[derive(Debug, Clone)]
pub(crate) struct RemotePipe(ActorRef<PipeMessage>);

impl RemotePipe {
    /// Finds the pipe with the peer's `number` among the actors announced on `session`.
    pub(super) fn of(session: &ActorCell, number: u64) -> Option<Self> {
        let announced = session.get_children().into_iter();
        let mut pipes =
            announced.filter(|actor| matches!(actor.get_id(), ActorId::Remote { pid, .. } if pid == number));
        pipes.next().map(|actor| Self(actor.into()))
    }

    /// Passes a batch to the library. Errors: the session has ended.
    pub(crate) fn send(&self, batch: Vec<u8>) -> Result<(), SessionEnded> {
        self.0.cast(PipeMessage::Batch(Cargo(batch))).map_err(|_| SessionEnded)
    }
}

/// The session has ended, so nothing can be sent on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct SessionEnded;
