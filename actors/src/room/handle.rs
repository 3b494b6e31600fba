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

/// How often a read is tried when the room's owner is replaced meanwhile.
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

/// Runs an operation for a client that may hang up, which `is_gone` tells.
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
    /// The shards that have a lane. A new shard's rooms use that of its parent until its router runs.
    shards: KnownShards,
    lanes: GrowingTable<RouterHandle>,
    in_flight: CommandsInFlight,
    commands_max: usize,
    forwarded_max: usize,
    reads_max: usize,
    answer_timeout_ms: u64,
    leader_wait_ms: u64,
}

/// The address and limits of one shard.
struct RouterHandle {
    router: RestartableRef<ShardMessage>,
    leader: watch::Receiver<Leader>,
    commands: LanePermits,
    /// For commands from other nodes.
    forwarded: LanePermits,
    reads: LanePermits,
    /// For typing notices.
    typing: LanePermits,
}

/// The permits for one kind of request in one shard.
struct LanePermits {
    /// Their name in the error.
    what: &'static str,
    limit: usize,
    free: Arc<Semaphore>,
}

impl LanePermits {
    fn take(&self) -> Result<OwnedSemaphorePermit, ActorError> {
        let permit = Arc::clone(&self.free).try_acquire_owned();
        permit.map_err(|_| ActorError::Overloaded { what: self.what, limit: self.limit })
    }
}

/// A command whose place among the others of its user in its room is fixed. The answer comes later.
pub struct OrderedCommand {
    rooms: RoomActors,
    room: RoomId,
    in_flight: CommandInFlight,
    op: RoomOp,
    answer: oneshot::Receiver<Result<Outcome, ActorError>>,
}

impl OrderedCommand {
    /// Waits for the answer, like [`RoomActors::decide`]. But a command that comes back undone is submitted again only if
    /// no other of its user to its room was in flight beside it.
    pub async fn answered(self) -> Result<Outcome, ActorError> {
        let Self { rooms, room, in_flight, op, answer } = self;
        let again = |waited_ms| {
            in_flight.if_alone(|room, user| rooms.submit_after(waited_ms, room, user.clone(), op.clone()))
        };
        rooms.answered_after_tries(room, answer, again).await
    }
}

impl RoomActors {
    pub(crate) fn new(cluster: &Arc<dyn ClusterPort>, options: &ActorOptions) -> Self {
        Self(Arc::new(RoomsShared {
            cluster: Arc::downgrade(cluster),
            shards: KnownShards::new(cluster.slots()),
            lanes: GrowingTable::default(),
            in_flight: CommandsInFlight::default(),
            commands_max: options.shard_commands_max,
            forwarded_max: options.shard_forwarded_max,
            reads_max: options.shard_reads_max,
            answer_timeout_ms: options.answer_timeout_ms,
            leader_wait_ms: options.leader_wait_ms,
        }))
    }

    /// Sends the requests of a shard's rooms to this router from now on.
    pub(crate) fn open_lane(
        &self,
        shard: ShardId,
        router: ActorRef<ShardMessage>,
        leader: watch::Receiver<Leader>,
    ) {
        let shards = self.0.shards.now().shards().max(shard.0.saturating_add(1));
        let permits = |what, node_limit| {
            let limit = shard_share(node_limit, shards);
            LanePermits { what, limit, free: Arc::new(Semaphore::new(limit)) }
        };
        let new = || RouterHandle {
            router: RestartableRef::shut(),
            leader,
            commands: permits("the shard's commands", self.0.commands_max),
            forwarded: permits("the shard's forwarded commands", self.0.forwarded_max),
            reads: permits("the shard's reads", self.0.reads_max),
            typing: permits("those who say that they type", TYPING_MAX),
        };
        if let Some(lane) = self.0.lanes.get_or(shard.0, new) {
            lane.router.open(router);
            self.0.shards.raise(shard.0.saturating_add(1));
        }
    }

    /// A shard's router has ended.
    pub(crate) fn close_lane(&self, shard: ShardId) {
        self.lane(shard).iter().for_each(|lane| lane.router.close());
    }

    /// Submits a command to a room, on whichever node leads it. Order: accepted commands of one caller to one
    /// room are decided in the order of calls.
    pub fn submit_in_order(&self, room: RoomId, user: &UserId, op: RoomOp) -> OrderedCommand {
        let in_flight = self.0.in_flight.add(room, user.clone());
        let answer = self.submit(room, user.clone(), op.clone());
        OrderedCommand { rooms: self.clone(), room, in_flight, op, answer }
    }

    /// Whether a command of [`Self::submit_in_order`] has no response yet.
    pub fn has_command_in_flight(&self, room: RoomId, user: &UserId) -> bool {
        self.0.in_flight.has(room, user.clone())
    }

    /// Submits a command once. The receiver always gets an answer.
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
            |lane| &lane.commands,
            |answer, permit| ShardMessage::Submit {
                room,
                submit: Submit { user, op, answer, permit },
                waited_ms,
            },
        )
    }

    /// Waits for the answer to a command that was first submitted at `began`, until its shard has been silent for the timeout
    /// of commands. The command may still be executed after that.
    async fn outcome(
        &self,
        room: RoomId,
        began: Instant,
        answer: oneshot::Receiver<Result<Outcome, ActorError>>,
    ) -> Result<Outcome, ActorError> {
        let is_committing =
            || self.0.cluster.upgrade().is_some_and(|cluster| cluster.is_committing(self.shard_of(&room)));
        while_committing(began, self.0.answer_timeout_ms, is_committing, answer)
            .await?
            .unwrap_or(Err(ActorError::Restarted))
    }

    /// The same, but only as long as its client is there.
    async fn answered(
        &self,
        room: RoomId,
        began: Instant,
        answer: oneshot::Receiver<Result<Outcome, ActorError>>,
    ) -> Result<Outcome, ActorError> {
        let span = tracing::info_span!(target: TRACED, "room");
        let answer = self.outcome(room, began, answer).instrument(span);
        if IS_CLIENT_GONE.try_with(|_| ()).is_err() {
            return answer.await;
        }
        // A command that waits for a leader is dropped with the receiver of its answer.
        tokio::select! {
            biased;
            answer = answer => answer,
            () = client_gone() => Err(ClusterError::Interrupted { why: "its client is gone".to_owned() }.into()),
        }
    }

    /// Submits a command and waits for the answer. It submits the command again if that comes back undone, because the
    /// leadership moves to another node or the shard is split. Later commands of the caller may then be decided first.
    pub async fn decide(&self, room: RoomId, user: &UserId, op: RoomOp) -> Result<Outcome, ActorError> {
        let again = |waited_ms| Some(self.submit_after(waited_ms, room, user.clone(), op.clone()));
        self.answered_after_tries(room, self.submit(room, user.clone(), op.clone()), again).await
    }

    /// Calls `again`, with the milliseconds so far, whenever a command has come back undone. All tries together wait for a
    /// leader as long as one command does, and none is begun for a client that is gone ([`for_client`]).
    async fn answered_after_tries(
        &self,
        room: RoomId,
        first: oneshot::Receiver<Result<Outcome, ActorError>>,
        again: impl Fn(u64) -> Option<oneshot::Receiver<Result<Outcome, ActorError>>>,
    ) -> Result<Outcome, ActorError> {
        let (began, after_ms) = (Instant::now(), self.0.answer_timeout_ms);
        let mut answer = self.answered(room, began, first).await;
        while matches!(answer, Err(ActorError::Cluster(ClusterError::NotLeader { .. }))) {
            tokio::time::sleep(Duration::from_millis(HANDED_OVER_MS)).await;
            let waited_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
            if waited_ms >= self.0.leader_wait_ms.min(after_ms) || is_client_gone() {
                break;
            }
            let Some(next) = again(waited_ms) else { break };
            answer = self.answered(room, began, next).await;
        }
        answer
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
            |lane| &lane.forwarded,
            |answer, permit| ShardMessage::DecideForPeer {
                room,
                submit: Submit { user, op, answer, permit },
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
            |lane| &lane.typing,
            |answer, permit| ShardMessage::Typing {
                room,
                note: TypingNote { user, session, typing, answer, permit },
            },
        )
    }

    /// The same for a user on another node, if this node leads the shard.
    pub(crate) fn typing_for_peer(
        &self,
        room: RoomId,
        user: UserId,
        session: SessionId,
        typing: Typing,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        self.enter(
            self.shard_of(&room),
            |lane| &lane.typing,
            |answer, permit| ShardMessage::TypingForPeer {
                room,
                note: TypingNote { user, session, typing, answer, permit },
            },
        )
    }

    /// Sends a request to its shard's router, if one of the permits that `places` selects is free.
    fn enter(
        &self,
        shard: ShardId,
        places: impl Fn(&RouterHandle) -> &LanePermits,
        message: impl FnOnce(ReplyTo<Outcome>, OwnedSemaphorePermit) -> ShardMessage,
    ) -> oneshot::Receiver<Result<Outcome, ActorError>> {
        let (answer, receiver) = ReplyTo::new();
        let Some(lane) = self.lane(shard) else {
            answer.send(Err(no_such_shard()));
            return receiver;
        };
        match places(lane).take() {
            // Without a router the message is dropped, and the reply in it reports that.
            Ok(permit) => lane.router.cast(message(answer, permit)),
            Err(error) => answer.send(Err(error)),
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
        let answer = async {
            let Some(head) = from.head(&room).await? else { return Ok(EventPage::default()) };
            let wanted = PageRequest { page, limit, bytes_max, at_least: head.last_seq };
            self.insist(&from, room, wanted).await
        };
        let after_ms = self.0.answer_timeout_ms;
        match tokio::time::timeout(Duration::from_millis(after_ms), answer).await {
            Ok(answer) => answer,
            Err(_) => Err(ClusterError::Timeout { after_ms }.into()),
        }
    }

    async fn insist(
        &self,
        from: &Arc<dyn ShardLog>,
        room: RoomId,
        wanted: PageRequest,
    ) -> Result<EventPage, ActorError> {
        let mut answer = Err(ActorError::Restarted);
        for _ in 0..READ_TRIES {
            answer = self.read(from.clone(), room, wanted).await;
            if !matches!(answer, Err(ActorError::Restarted)) {
                break;
            }
            // The owner was replaced before it answered. Reading twice is harmless.
            tokio::task::yield_now().await;
        }
        answer
    }

    async fn read(
        &self,
        from: Arc<dyn ShardLog>,
        room: RoomId,
        wanted: PageRequest,
    ) -> Result<EventPage, ActorError> {
        let lane = self.lane(self.shard_of(&room)).ok_or_else(no_such_shard)?;
        let permit = lane.reads.take()?;
        let (answer, receiver) = ReplyTo::new();
        let message = RoomMessage::Read(ReadPage { wanted, reader: PageReader { from, answer, permit } });
        lane.router.cast(ShardMessage::Route { room, message });
        receiver.await.unwrap_or(Err(ActorError::Restarted))
    }

    /// Makes a room's owner panic as a bug would.
    #[cfg(test)]
    pub(crate) fn fail_room(&self, room: RoomId) {
        let lane = self.lane(self.shard_of(&room)).unwrap();
        lane.router.cast(ShardMessage::Route { room, message: RoomMessage::Fail });
    }

    /// Makes a shard's router panic as a bug would.
    #[cfg(test)]
    pub(crate) fn fail_shard(&self, shard: ShardId) {
        self.lane(shard).unwrap().router.cast(ShardMessage::Fail);
    }

    fn shard_of(&self, room: &RoomId) -> ShardId {
        self.0.shards.now().of_room(room)
    }

    /// Another node may have sent a command just before it knew of a split. The old shard still takes it until it has logged
    /// the split, and refuses it afterwards.
    fn shard_for_peer(&self, room: &RoomId) -> ShardId {
        let slots = self.0.shards.now();
        let shard = slots.of_room(room);
        let is_unled = || self.lane(shard).is_some_and(|lane| *lane.leader.borrow() == Leader::Unknown);
        slots.parent(shard).filter(|_| shard.0 + 1 == slots.shards() && is_unled()).unwrap_or(shard)
    }

    fn lane(&self, shard: ShardId) -> Option<&RouterHandle> {
        self.0.lanes.get(shard.0)
    }
}

fn no_such_shard() -> ActorError {
    ClusterError::Unavailable { why: "this node has no such shard".to_owned() }.into()
}
