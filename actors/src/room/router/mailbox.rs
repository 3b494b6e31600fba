//! The messages of a shard's router.

use madang_cluster::Leader;
use madang_model::id::RoomId;

use super::command_route::ForwardPass;
use crate::room::{RoomMessage, Submit, TypingNote};

/// A message to a shard's router.
pub(crate) enum ShardMessage {
    /// From [`RoomActors`](crate::room::handle::RoomActors): a command of a caller on this node. It goes to the
    /// shard's leader, and waits for a while if there is none. Always gets a response.
    Submit {
        room: RoomId,
        /// The command with its reply.
        submit: Submit,
        /// How long earlier tries of it have waited.
        waited_ms: u64,
    },
    /// From another node's router: a command to be decided on this node. Refused with `NotLeader` if this
    /// node does not lead; never forwarded again.
    DecideForPeer {
        room: RoomId,
        /// The command with its reply.
        submit: Submit,
    },
    /// From [`RoomActors`](crate::room::handle::RoomActors): a typing notice of a user on this node. It goes to the
    /// shard's leader at once or not at all. Always gets a response.
    Typing {
        room: RoomId,
        /// The notice with its reply.
        note: TypingNote,
    },
    /// From another node's router: a typing notice of a user there. Refused with `NotLeader` if this node
    /// does not lead.
    TypingForPeer {
        room: RoomId,
        /// The notice with its reply.
        note: TypingNote,
    },
    /// From the task for forwarded commands: this one came back, and nothing was done.
    Refused {
        /// The router's data on the command.
        pass: ForwardPass,
        /// The node that refused it.
        node: u64,
        submit: Submit,
    },
    /// From the cluster: the shard's leader has changed. Only the newest message counts.
    Leads(Leader),
    /// From a timer: check the waiting commands.
    Wake,
    /// From [`RoomActors`](crate::room::handle::RoomActors): a message to a room's actor on this node, which is
    /// started if necessary.
    Route {
        room: RoomId,
        /// For the room's actor.
        message: RoomMessage,
    },
    /// From a timer: check for idle actors.
    Sweep,
    /// Panics, as a bug would.
    #[cfg(test)]
    Fail,
}

/// Local only: it is never sent to another node.
impl ractor::Message for ShardMessage {}
