//! The messages of a room actor.

use std::sync::Arc;

use madang_cluster::{ClusterError, EventPage};
use madang_model::id::{SessionId, UserId};
use madang_rules::command::{Outcome, RoomOp};
use madang_rules::event::RoomEvent;
use tokio::sync::OwnedSemaphorePermit;

use super::shared_reads::{PageKey, SharedPage};
use crate::feed::newest_events::PageRequest;
use crate::room::crowd::CrowdReport;
use crate::runtime::cluster_port::ShardLog;
use crate::runtime::reply::ReplyTo;
use crate::signals::typing::Typing;

/// A message to a room actor.
pub(crate) enum RoomMessage {
    /// From the service, through the shard's router: a command for the room. The cluster responds, or the
    /// actor at once if it is refused.
    Submit(Submit),
    /// From the service, through the shard's router: a typing notice. Gets a response once it is forwarded or
    /// refused.
    Typing(TypingNote),
    /// From the service, through the shard's router: a request for a page of the log.
    Read(ReadPage),
    /// From the router: a new event in the room's log. A repeat does nothing; after a gap the cache starts
    /// anew.
    Logged(Arc<RoomEvent>),
    /// From the actor's own read: the newest events.
    Loaded(Result<EventPage, ClusterError>),
    /// From the actor's own read: a page that several readers may wait for. Without a reader it does nothing.
    SharedRead(PageKey, SharedPage),
    /// From any node: its part of the room's crowd. A repeat counts its signals again, so it is never repeated.
    CrowdReport { node: u64, report: CrowdReport },
    /// From the actor's timer: sum up the crowd.
    SumCrowd,
    /// From the actor's timer: measure the room's heat.
    MeasureHeat,
    /// Panics, as a bug would.
    #[cfg(test)]
    Fail,
}

/// Local only: it is never sent to another node.
impl ractor::Message for RoomMessage {}

/// A command for the room's state machine.
pub(crate) struct Submit {
    pub(crate) user: UserId,
    pub(crate) op: RoomOp,
    pub(crate) response: ReplyTo<Outcome>,
    /// One of the shard's permits for commands, released with the response.
    pub(crate) permit: OwnedSemaphorePermit,
}

/// A user types in the room, or has stopped.
pub(crate) struct TypingNote {
    pub(crate) user: UserId,
    pub(crate) session: SessionId,
    pub(crate) typing: Typing,
    pub(crate) response: ReplyTo<Outcome>,
    /// One of the shard's permits for typing notices, released with the response.
    pub(crate) permit: OwnedSemaphorePermit,
}

/// A request for a page of the log.
pub(crate) struct ReadPage {
    pub(crate) wanted: PageRequest,
    pub(crate) reader: PageReader,
}

/// A reader who waits for a page of the log.
pub(crate) struct PageReader {
    /// Reads what is not cached. It shows everything that the page must include.
    pub(crate) from: Arc<dyn ShardLog>,
    pub(crate) response: ReplyTo<EventPage>,
    /// One of the shard's permits for reads, released with the response.
    pub(crate) permit: OwnedSemaphorePermit,
}
