//! What the actors need of the cluster, as traits. [`madang_cluster::Cluster`] implements them; tests use an in-memory fake.

mod adapter;
mod observers;
mod secrecy;
mod typing_permission;

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_cluster::{
    ClusterError, CommandResponse, EventPage, FeedTopic, KnownShards, Leader, LogEnds, LogPage, OnResponse,
    PeerService, ServiceId,
};
use madang_model::Since;
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_model::row::{Features, PresenceRow, RoomKind, UserRoomRow};
use madang_rules::command::Op;
use madang_rules::event::FeedBatch;
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::meta::Tunables;
use madang_rules::slots::SlotMap;
use madang_supervision::TaskSupervisor;
use tokio::sync::{broadcast, watch};
use tokio::time::Instant;

pub use observers::Observers;
pub use secrecy::RoomSecrecy;
pub use typing_permission::TypingPermission;

/// The future of a read, which may go to another node.
pub type ReadFuture<'a, T> = BoxFuture<'a, Result<T, ClusterError>>;

/// After a skip of the feed, so many users are looked up with one request to another node …
pub(crate) const USERS_PER_READ: usize = 2_000;
/// … and so many of these requests are under way.
pub(crate) const USER_READS_AT_ONCE: usize = 8;

/// Submits commands to a shard.
pub trait Proposer: Send + Sync + 'static {
    /// Enqueues a command, in the order of calls, and never waits. `then` gets the response, and must return at
    /// once.
    fn submit(&self, shard: ShardId, op: Op, then: OnResponse);

    /// See [`madang_cluster::Cluster::propose`]: the command follows a new leader, and a split.
    fn propose(&self, shard: ShardId, op: Op) -> BoxFuture<'_, CommandResponse>;
}

/// Reads one shard. Long reads do not block the runtime's threads.
pub trait ShardLog: Send + Sync + 'static {
    /// A room's newest seq and member count; `None`: there is no such room. Where this node has a replica,
    /// this is one look-up of a row that writes keep in memory, and ready at once.
    fn head<'a>(&'a self, room: &'a RoomId) -> ReadFuture<'a, Option<RoomHead>>;

    /// The newest seq of each of these rooms, in their order and without waiting; 0: there is no such room.
    /// `None`: this node has no replica.
    fn heads_here(&self, rooms: &[RoomId]) -> Option<Result<Vec<u64>, ClusterError>>;

    /// The position of the shard's feed, and the newest seqs of these rooms.
    fn tails(&self, rooms: Vec<RoomId>) -> ReadFuture<'_, LogEnds>;

    /// A page of a room's log.
    fn page<'a>(
        &'a self,
        room: &'a RoomId,
        page: LogPage,
        limit: usize,
        bytes_max: usize,
    ) -> ReadFuture<'a, EventPage>;

    /// A user's rooms, including those that the user has left.
    fn rooms_of<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<(RoomId, UserRoomRow)>>;

    /// One room in a user's list, also one that the user has left.
    fn list_entry<'a>(&'a self, user: &'a UserId, room: &'a RoomId) -> ReadFuture<'a, Option<UserRoomRow>>;

    /// Which of these sessions of a user have ended. Errors: also if the rows may be outdated.
    fn ended_sessions<'a>(
        &'a self,
        user: &'a UserId,
        sessions: Vec<SessionId>,
        now_ms: u64,
    ) -> ReadFuture<'a, EndedSessions>;

    /// At least those of these users for whom [`Self::ended_sessions`] finds some, with the same errors.
    fn users_with_ended_sessions(&self, users: Vec<(UserId, Vec<SessionId>)>) -> ReadFuture<'_, Vec<UserId>> {
        Box::pin(std::future::ready(Ok(users.into_iter().map(|(user, _)| user).collect())))
    }

    /// At least those of these users whose list of rooms has changed after a position.
    fn users_with_changed_rooms(&self, users: Vec<UserId>, _after_pos: u64) -> ReadFuture<'_, Vec<UserId>> {
        Box::pin(std::future::ready(Ok(users)))
    }

    /// How many have joined each of these rooms of a user, in one read. It may end early.
    fn member_counts<'a>(&'a self, _user: &'a UserId, _rooms: Vec<RoomId>) -> ReadFuture<'a, Vec<u64>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// A user's presence settings.
    fn presence<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, PresenceRow>;

    /// Which users see a user's presence besides the members of the user's rooms, and which never do.
    fn circle<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Observers>;
    /// The user's bots.
    fn bots<'a>(&'a self, user: &'a UserId) -> ReadFuture<'a, Vec<UserId>>;

    /// Whether a room is secret; `None`: there is no such room. Ready at once where this node has a replica.
    fn secrecy<'a>(&'a self, _room: &'a RoomId, _user: &'a UserId) -> ReadFuture<'a, Option<RoomSecrecy>> {
        Box::pin(std::future::ready(Ok(Some(RoomSecrecy::Plain))))
    }

    /// The display name of an account that is not deleted.
    fn display_name<'a>(&'a self, _user: &'a UserId) -> ReadFuture<'a, Option<String>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// The copy of a member's display name in an open room; `None`: the user is no member.
    fn copied_name<'a>(&'a self, _room: &'a RoomId, _user: &'a UserId) -> ReadFuture<'a, Option<String>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Whether a user may send typing notices to a room now.
    fn typist<'a>(
        &'a self,
        room: &'a RoomId,
        user: &'a UserId,
        now_ms: u64,
    ) -> ReadFuture<'a, TypingPermission>;
}

/// The other nodes.
pub trait PeerNodes: Send + Sync + 'static {
    /// This node's id.
    fn node_id(&self) -> u64;

    /// A shard's leader, and its changes.
    fn leader(&self, shard: ShardId) -> Result<watch::Receiver<Leader>, ClusterError>;

    /// The data nodes and gateways that are linked to this node, and changes of that.
    fn linked(&self) -> watch::Receiver<BTreeSet<u64>>;

    /// All other nodes that may have clients: the linked ones, and on a gateway the other gateways.
    fn client_nodes(&self) -> Vec<u64> {
        self.linked().borrow().iter().copied().collect()
    }

    /// The nodes with clients that may have a listener of a topic.
    fn nodes_listening_to(&self, _topic: &FeedTopic) -> Vec<u64> {
        self.client_nodes()
    }

    /// Whether this node is a gateway.
    fn is_gateway(&self) -> bool {
        madang_cluster::is_gateway(self.node_id())
    }

    /// Whether this node has a voter of a shard.
    fn votes(&self, _shard: ShardId) -> bool {
        !self.is_gateway()
    }

    /// The nodes that hold a replica of a shard, linked or not. This node may be one of them.
    fn holders(&self, _shard: ShardId) -> Vec<u64> {
        let nodes = self.client_nodes().into_iter().chain([self.node_id()]);
        nodes.filter(|node| !madang_cluster::is_gateway(*node)).collect()
    }

    /// The nodes that pull the events of a topic from this one.
    fn watchers_of(&self, _topic: &FeedTopic) -> Vec<u64> {
        Vec::new()
    }

    /// Registers the handler of other nodes' requests to a service. Once for each service.
    fn serve(&self, service: ServiceId, handler: Arc<dyn PeerService>);

    /// Sends a request to a service of another node. Order: requests start there in the order of calls.
    /// Errors: `Unavailable` (nothing was done), `Lost` or `Timeout` (it may have been done).
    fn request(&self, node: u64, service: ServiceId, payload: Bytes) -> ReadFuture<'static, Bytes>;
}

/// All that the actors need of the cluster.
pub trait ClusterPort: Proposer + PeerNodes {
    /// Supervises the tasks of the whole node.
    fn supervisor(&self) -> &TaskSupervisor;

    /// The map from slots to shards, which splits change.
    fn known_shards(&self) -> &KnownShards;
    /// Maps rooms and users to shards now.
    fn slots(&self) -> SlotMap {
        self.known_shards().now()
    }

    /// Subscribes to the events that are applied in a shard from now on.
    fn feed(&self, shard: ShardId) -> Result<broadcast::Receiver<FeedBatch>, ClusterError>;

    /// A time before which all that was acknowledged in a shard is in its feed, and its changes.
    fn feed_complete_at(&self, shard: ShardId) -> Result<watch::Receiver<Option<Instant>>, ClusterError>;

    /// Requests the feed of a shard also if this node has no replica of it. Repeats do nothing.
    fn want_feed(&self, shard: ShardId);

    /// This node does not need the feed of a shard any more. Repeats do nothing.
    fn forgo_feed(&self, shard: ShardId);

    /// The feeds have every event of this room or user that is applied after this call, or a skip. Without a replica here
    /// they may lack all others. Calls are counted.
    fn want_topic(&self, topic: FeedTopic);

    /// Undoes one call of [`Self::want_topic`].
    fn forgo_topic(&self, topic: FeedTopic);

    /// Reads a shard: shows at least everything that any node acknowledged before this call.
    fn reader(&self, shard: ShardId) -> ReadFuture<'_, Arc<dyn ShardLog>>;

    /// Reads what has been applied so far: at least what the shard's feed has shown on this node.
    fn reader_now(&self, shard: ShardId) -> Result<Arc<dyn ShardLog>, ClusterError>;

    /// See [`madang_cluster::Cluster::is_committing`].
    fn is_committing(&self, _shard: ShardId) -> bool {
        false
    }

    /// See [`madang_cluster::Cluster::lacks_majority`].
    fn lacks_majority(&self, _shard: ShardId) -> BoxFuture<'_, bool> {
        Box::pin(std::future::ready(false))
    }

    /// Whether the cluster's format has a feature.
    fn supports(&self, _feature: Since) -> bool {
        true
    }

    /// The guarantee that this node breaks on purpose, for a test.
    fn fault_switch(&self) -> FaultSwitch {
        FaultSwitch::None
    }

    /// The current values of the settings that can be changed while the cluster runs.
    fn tuned(&self) -> Tunables;

    /// The cluster's time, the same on every node: milliseconds since the epoch.
    fn now_ms(&self) -> u64;
}

/// A room's newest seq, size, features and kind, from its row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomHead {
    /// Seq of the newest event.
    pub last_seq: u64,
    /// How many members have joined.
    pub joined: u64,
    /// Which features are switched off in the room.
    pub features: Features,
    /// Direct, group or open.
    pub kind: RoomKind,
}

/// Sessions of one user that have ended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EndedSessions {
    /// The sessions.
    pub sessions: Vec<SessionId>,
    /// Whether the user is suspended.
    pub is_suspended: bool,
    /// On how many devices the user is still logged in.
    pub devices: usize,
}
