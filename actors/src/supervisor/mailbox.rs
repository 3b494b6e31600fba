//! The messages of the supervisor.

use madang_model::id::ShardId;

/// A message to the supervisor. The end of its children comes as a supervision event.
#[derive(Debug)]
pub(crate) enum SupervisorMessage {
    /// From a timer: restart this child.
    Start(Child),
    /// From the cluster: start the actors of the shards that have none. Repeats do nothing.
    NewShards,
}

/// Local only: it is never sent to another node.
impl ractor::Message for SupervisorMessage {}

/// An actor that the supervisor starts and restarts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Child {
    /// The router of a shard.
    Shard(ShardId),
    /// The dispatcher of a shard.
    EventDispatcher(ShardId),
}
