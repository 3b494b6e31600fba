//! The entry point to the rooms of this node: finds the shard's router and limits how many requests are in
//! progress.

mod crowd_reports;
mod peer_requests;

use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_cluster::{
    ClusterError, EventPage, GrowingTable, KnownShards, Leader, LogPage, TRACED, while_committing,
};
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_rules::command::{Outcome, RoomOp};
use ractor::ActorRef;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch};
use tokio::time::Instant;
use tracing::Instrument;

use crate::feed::newest_events::PageRequest;
use crate::room::commands_in_flight::{CommandInFlight, CommandsInFlight};
use crate::room::router::ShardMessage;
use crate::room::{PageReader, ReadPage, RoomMessage, Submit, TypingNote};
use crate::runtime::cluster_port::{ClusterPort, ShardLog};
use crate::runtime::error::ActorError;
use crate::runtime::options::{ActorOptions, shard_share};
use crate::runtime::reply::ReplyTo;
use crate::runtime::restartable_ref::RestartableRef;
use crate::signals::typing::Typing;
pub(crate) use peer_requests::RoomsForPeers;

/// How often a read is tried when the room's actor is replaced meanwhile.
const READ_TRIES: usize = 3;
/// The delay before a command is submitted again during a change of leader, in milliseconds.
const HANDED_OVER_MS: u64 = 20;
/// How often a command that waits checks whether its client is still there.
const CLIENT_CHECK_EVERY: Duration = Duration::from_millis(100);
/// So long a command is waited for in any case: a client may send one and hang up.
const CLIENT_GRACE: Duration = Duration::from_millis(500);
/// Typing notices in progress at the same time. Each shard has its [`shard_share`].
const TYPING_MAX: usize = 8_192;

tokio::task_local! {
    static IS_CLIENT_GONE: Box<dyn Fn() -> bool>;
}

/// Runs an operation for a client that may hang up, which `is_gone` reports.
pub fn for_client<F: Future>(
    is_gone: impl Fn() -> bool + 'static,
    operation: F,
) -> impl Future<Output = F::Output> {
    IS_CLIENT_GONE.scope(Box::new(is_gone), operation)
}

fn is_client_gone() -> bool {
    IS_CLIENT_GONE.try_with(|is_gone| is_gone()).unwrap_or(false)
}

async fn client_gone() {
    tokio::time::sleep(CLIENT_GRACE).await;
    while !is_client_gone() {
        tokio::time::sleep(CLIENT_CHECK_EVERY).await;
    }
}

/// The rooms of this node. Clones share them.
#[derive(Clone)]
pub struct RoomActors(Arc<RoomsShared>);

struct RoomsShared {
    cluster: Weak<dyn ClusterPort>,
    /// The shards that have a router handle. A new shard's rooms use that of its parent until its router runs.
    shards: KnownShards,
    routers: GrowingTable<RouterHandle>,
    in_flight: CommandsInFlight,
    commands_max: usize,
    forwarded_max: usize,
    reads_max: usize,
    response_timeout_ms: u64,
    leader_wait_ms: u64,
}

/// The address and limits of one shard.
struct RouterHandle {
    router: RestartableRef<ShardMessage>,
    leader: watch::Receiver<Leader>,
    commands: RouterPermits,
    /// For commands from other nodes.
    forwarded: RouterPermits,
    reads: RouterPermits,
    /// For typing notices.
    typing: RouterPermits,
}

/// The permits for one kind of request in one shard.
struct RouterPermits {
    /// Their name in the error.
    what: &'static str,
    limit: usize,
    free: Arc<Semaphore>,
}

impl RouterPermits {
    fn take(&self) -> Result<OwnedSemaphorePermit, ActorError> {
        let permit = Arc::clone(&self.free).try_acquire_owned();
        permit.map_err(|_| ActorError::Overloaded { what: self.what, limit: self.limit })
    }
}

/// A command whose order among the others of its user in its room is fixed. The response comes later.
pub struct OrderedCommand {
    rooms: RoomActors,
    room: RoomId,
    in_flight: CommandInFlight,
    op: RoomOp,
    response: oneshot::Receiver<Result<Outcome, ActorError>>,
}

impl OrderedCommand {
    /// Waits for the response, like [`RoomActors::decide`]. But a command that comes back undone is submitted again only if
    /// no other of its user to its room was in flight beside it.
    pub async fn wait(self) -> Result<Outcome, ActorError> {
        let Self { rooms, room, in_flight, op, response } = self;
        let again = |waited_ms| {
            in_flight.if_alone(|room, user| rooms.submit_after(waited_ms, room, user.clone(), op.clone()))
        };
        rooms.wait_with_retries(room, response, again).await
    }
}

impl RoomActors {
    pub(crate) fn new(cluster: &Arc<dyn ClusterPort>, options: &ActorOptions) -> Self {
        Self(Arc::new(RoomsShared {
            cluster: Arc::downgrade(cluster),
            shards: KnownShards::new(cluster.slots()),
            routers: GrowingTable::default(),
            in_flight: CommandsInFlight::default(),
            commands_max: options.shard_commands_max,
            forwarded_max: options.shard_forwarded_max,
            reads_max: options.shard_reads_max,
            response_timeout_ms: options.response_timeout_ms,
            leader_wait_ms: options.leader_wait_ms,
        }))
    }

    /// Sends the requests of a shard's rooms to this router from now on.
    pub(crate) fn open_router(
        &self,
        shard: ShardId,
        router: ActorRef<ShardMessage>,
        leader: watch::Receiver<Leader>,
    ) {
        let shards = self.0.shards.now().shards().max(shard.0.saturating_add(1));
        let permits = |what, node_limit| {
            let limit = shard_share(node_limit, shards);
            RouterPermits { what, limit, free: Arc::new(Semaphore::new(limit)) }
        };
        let new = || RouterHandle {
            router: RestartableRef::shut(),
            leader,
            commands: permits("the shard's commands", self.0.commands_max),
            forwarded: permits("the shard's forwarded commands", self.0.forwarded_max),
            reads: permits("the shard's reads", self.0.reads_max),
            typing: permits("those who say that they type", TYPING_MAX),
        };
        if let Some(handle) = self.0.routers.get_or(shard.0, new) {
            handle.router.open(router);
            self.0.shards.raise(shard.0.saturating_add(1));
        }
    }

    /// A shard's router has ended.
    pub(crate) fn close_router(&self, shard: ShardId) {
        if let Some(handle) = self.router_handle(shard) {
            handle.router.close();
        }
    }

    /// Submits a command to a room, on whichever node leads it. Order: accepted commands of one caller to one
    /// room are decided in the order of calls.
    pub fn submit_in_order(&self, room: RoomId, user: &UserId, op: RoomOp) -> OrderedCommand {
        let in_flight = self.0.in_flight.add(room, user.clone());
        let response = self.submit(room, user.clone(), op.clone());
        OrderedCommand { rooms: self.clone(), room, in_flight, op, response }
    }

    /// Whether a command of [`Self::submit_in_order`] has no response yet.
    pub fn has_command_in_flight(&self, room: RoomId, user: &UserId) -> bool {
        self.0.in_flight.has(room, user.clone())
    }

    /// Submits a command once. The receiver always gets a response.
    pub(crate) fn submit(
        &self,
        room: RoomId,
        user: UserId,
        op: RoomOp,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.submit_after(0, room, user, op)
    }

    /// `waited_ms`: how much of its time to wait for a leader the command has used.
    fn submit_after(
        &self,
        waited_ms: u64,
        room: RoomId,
        user: UserId,
        op: RoomOp,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.enter(
            self.shard_of(&room),
            |handle| &handle.commands,
            |response, permit| ShardMessage::Submit {
                room,
                submit: Submit { user, op, response, permit },
                waited_ms,
            },
        )
    }

    /// Waits for the response to a command that was first submitted at `began`, until its shard has been silent for the timeout
    /// of commands. The command may still be executed after that.
    async fn outcome(
        &self,
        room: RoomId,
        began: Instant,
        response: oneshot::Receiver<Result<Outcome, ActorError>>,
    ) -> Result<Outcome, ActorError> {
        let is_committing =
            || self.0.cluster.upgrade().is_some_and(|cluster| cluster.is_committing(self.shard_of(&room)));
        while_committing(began, self.0.response_timeout_ms, is_committing, response)
            .await?
            .unwrap_or(Err(ActorError::Restarted))
    }

    /// Waits for a command's response, but only as long as its client is there.
    async fn wait_for_response(
        &self,
        room: RoomId,
        began: Instant,
        response: oneshot::Receiver<Result<Outcome, ActorError>>,
    ) -> Result<Outcome, ActorError> {
        let span = tracing::info_span!(target: TRACED, "room");
        let response = self.outcome(room, began, response).instrument(span);
        if IS_CLIENT_GONE.try_with(|_| ()).is_err() {
            return response.await;
        }
        // A command that waits for a leader is dropped with the receiver of its response.
        tokio::select! {
            biased;
            response = response => response,
            () = client_gone() => Err(ClusterError::Interrupted { why: "its client is gone".to_owned() }.into()),
        }
    }

    /// Submits a command and waits for the response. It submits the command again if that comes back undone, because the
    /// leadership moves to another node or the shard is split. Later commands of the caller may then be decided first.
    pub async fn decide(&self, room: RoomId, user: &UserId, op: RoomOp) -> Result<Outcome, ActorError> {
        let again = |waited_ms| Some(self.submit_after(waited_ms, room, user.clone(), op.clone()));
        self.wait_with_retries(room, self.submit(room, user.clone(), op.clone()), again).await
    }

    /// Calls `again`, with the milliseconds so far, whenever a command has come back undone. All tries together wait for a
    /// leader as long as one command does, and none is begun for a client that is gone ([`for_client`]).
    async fn wait_with_retries(
        &self,
        room: RoomId,
        first: oneshot::Receiver<Result<Outcome, ActorError>>,
        again: impl Fn(u64) -> Option<oneshot::Receiver<Result<Outcome, ActorError>>>,
    ) -> Result<Outcome, ActorError> {
        let began = Instant::now();
        let after_ms = self.0.response_timeout_ms;
        let mut response = self.wait_for_response(room, began, first).await;
        while matches!(response, Err(ActorError::Cluster(ClusterError::NotLeader { .. }))) {
            tokio::time::sleep(Duration::from_millis(HANDED_OVER_MS)).await;
            let waited_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
            if waited_ms >= self.0.leader_wait_ms.min(after_ms) || is_client_gone() {
                break;
            }
            let Some(next) = again(waited_ms) else { break };
            response = self.wait_for_response(room, began, next).await;
        }
        response
    }

    /// Submits a command of a caller on another node, if this node leads the shard. Order: as of calls.
    pub(crate) fn decide_for_peer(
        &self,
        room: RoomId,
        user: UserId,
        op: RoomOp,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.enter(
            self.shard_for_peer(&room),
            |handle| &handle.forwarded,
            |response, permit| ShardMessage::DecideForPeer {
                room,
                submit: Submit { user, op, response, permit },
            },
        )
    }

    /// Sends a typing notice to a room's listeners, at once or not at all.
    pub fn typing(
        &self,
        room: RoomId,
        user: UserId,
        session: SessionId,
        typing: Typing,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.enter(
            self.shard_of(&room),
            |handle| &handle.typing,
            |response, permit| ShardMessage::Typing {
                room,
                note: TypingNote { user, session, typing, response, permit },
            },
        )
    }

    /// Sends the typing notice of a user on another node, if this node leads the shard.
    pub(crate) fn typing_for_peer(
        &self,
        room: RoomId,
        user: UserId,
        session: SessionId,
        typing: Typing,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.enter(
            self.shard_of(&room),
            |handle| &handle.typing,
            |response, permit| ShardMessage::TypingForPeer {
                room,
                note: TypingNote { user, session, typing, response, permit },
            },
        )
    }

    /// Sends a request to its shard's router, if one of the permits that `permits_of` selects is free.
    fn enter(
        &self,
        shard: ShardId,
        permits_of: impl Fn(&RouterHandle) -> &RouterPermits,
        message: impl FnOnce(ReplyTo<Outcome>, OwnedSemaphorePermit) -> ShardMessage,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        let (response, receiver) = ReplyTo::new();
        let Some(handle) = self.router_handle(shard) else {
            response.send(Err(no_such_shard()));
            return receiver;
        };
        match permits_of(handle).take() {
            // Without a router the message is dropped, and the reply in it reports that.
            Ok(permit) => handle.router.cast(message(response, permit)),
            Err(error) => response.send(Err(error)),
        }
        receiver
    }

    /// A page of a room's log that includes at least everything that `from`, a reader of the room's shard,
    /// shows. A room that does not exist has no events. Waits no longer than commands do.
    pub async fn history(
        &self,
        from: Arc<dyn ShardLog>,
        room: RoomId,
        page: LogPage,
        limit: usize,
        bytes_max: usize,
    ) -> Result<EventPage, ActorError> {
        let response = async {
            let Some(head) = from.head(&room).await? else { return Ok(EventPage::default()) };
            let wanted = PageRequest { page, limit, bytes_max, at_least: head.last_seq };
            self.insist(&from, room, wanted).await
        };
        let after_ms = self.0.response_timeout_ms;
        match tokio::time::timeout(Duration::from_millis(after_ms), response).await {
            Ok(response) => response,
            Err(_) => Err(ClusterError::Timeout { after_ms }.into()),
        }
    }

    async fn insist(
        &self,
        from: &Arc<dyn ShardLog>,
        room: RoomId,
        wanted: PageRequest,
    ) -> Result<EventPage, ActorError> {
        let mut response = Err(ActorError::Restarted);
        for _ in 0..READ_TRIES {
            response = self.read(from.clone(), room, wanted).await;
            if !matches!(response, Err(ActorError::Restarted)) {
                break;
            }
            // The actor was replaced before it responded. Reading twice is harmless.
            tokio::task::yield_now().await;
        }
        response
    }

    async fn read(
        &self,
        from: Arc<dyn ShardLog>,
        room: RoomId,
        wanted: PageRequest,
    ) -> Result<EventPage, ActorError> {
        let handle = self.router_handle(self.shard_of(&room)).ok_or_else(no_such_shard)?;
        let permit = handle.reads.take()?;
        let (response, receiver) = ReplyTo::new();
        let message = RoomMessage::Read(ReadPage { wanted, reader: PageReader { from, response, permit } });
        handle.router.cast(ShardMessage::Route { room, message });
        receiver.await.unwrap_or(Err(ActorError::Restarted))
    }

    /// Makes a room's actor panic as a bug would.
    #[cfg(test)]
    pub(crate) fn fail_room(&self, room: RoomId) {
        let handle = self.router_handle(self.shard_of(&room)).unwrap();
        handle.router.cast(ShardMessage::Route { room, message: RoomMessage::Fail });
    }

    /// Makes a shard's router panic as a bug would.
    #[cfg(test)]
    pub(crate) fn fail_shard(&self, shard: ShardId) {
        self.router_handle(shard).unwrap().router.cast(ShardMessage::Fail);
    }

    fn shard_of(&self, room: &RoomId) -> ShardId {
        self.0.shards.now().of_room(room)
    }

    /// Another node may have sent a command just before it knew of a split. The old shard still takes it until it has logged
    /// the split, and refuses it afterwards.
    fn shard_for_peer(&self, room: &RoomId) -> ShardId {
        let slots = self.0.shards.now();
        let shard = slots.of_room(room);
        let is_unled =
            || self.router_handle(shard).is_some_and(|handle| *handle.leader.borrow() == Leader::Unknown);
        let Some(parent) = slots.parent(shard) else { return shard };
        let is_newest = shard.0 + 1 == slots.shards();
        if is_newest && is_unled() { parent } else { shard }
    }

    fn router_handle(&self, shard: ShardId) -> Option<&RouterHandle> {
        self.0.routers.get(shard.0)
    }
}

fn no_such_shard() -> ActorError {
    ClusterError::Unavailable { why: "this node has no such shard".to_owned() }.into()
}
