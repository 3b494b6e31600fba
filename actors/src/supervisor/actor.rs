//! The supervisor actor: starts its children and sets their addresses in the `RestartableRef`s.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use madang_model::id::ShardId;
use madang_supervision::{RestartBackoff, TaskGuard};
use ractor::{Actor, ActorId, ActorProcessingErr, ActorRef, SpawnErr, SupervisionEvent};

use super::mailbox::{Child, SupervisorMessage};
use crate::feed::dispatcher::{DispatcherArguments, DispatcherParts, EventDispatcher, EventDispatchers};
use crate::feed::newest_events::TailBudget;
use crate::presence::{ConnectedUsers, PresenceHandle};
use crate::room::ShardContext;
use crate::room::crowd::CrowdSum;
use crate::room::handle::RoomActors;
use crate::room::hot_rooms::HotRoomBoard;
use crate::room::router::ShardRouter;
use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::counters::ActorCounters;
use crate::runtime::options::ActorOptions;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::Hubs;
use crate::session::views::RoomViewer;
use crate::signals::notice_relay::NoticeRelay;
use crate::signals::typing::TypingRelay;

/// The root of a node's actors.
pub(crate) struct Supervisor;

/// What the supervisor starts with.
pub(crate) struct SupervisorArguments {
    pub(crate) cluster: Arc<dyn ClusterPort>,
    /// Has the addresses of the shards' routers.
    pub(crate) rooms: RoomActors,
    /// Also has the addresses of the dispatcher actors.
    pub(crate) dispatchers: EventDispatchers,
    pub(crate) hubs: Hubs,
    pub(crate) encoder: Arc<dyn FrameEncoder>,
    pub(crate) viewer: Arc<dyn RoomViewer>,
    pub(crate) connected_users: ConnectedUsers,
    pub(crate) presence: PresenceHandle,
    /// Sends typing notices to listeners.
    pub(crate) typing: TypingRelay,
    /// Sends the sums of crowds to watchers.
    pub(crate) crowds: Arc<NoticeRelay<CrowdSum>>,
    /// The memory limit for the cached events of all rooms of the node.
    pub(crate) budget: TailBudget,
    pub(crate) board: HotRoomBoard,
    pub(crate) counters: Arc<ActorCounters>,
    pub(crate) options: Arc<ActorOptions>,
}

/// The state of a running supervisor.
pub(crate) struct SupervisorState {
    parts: SupervisorArguments,
    backoffs: HashMap<Child, RestartBackoff>,
    children: HashMap<ActorId, Child>,
    epoch: Instant,
    /// So many shards have their actors.
    shards: u16,
    _splits: TaskGuard,
}

impl Actor for Supervisor {
    type Msg = SupervisorMessage;
    type State = SupervisorState;
    type Arguments = SupervisorArguments;

    async fn pre_start(
        &self,
        myself: ActorRef<SupervisorMessage>,
        parts: SupervisorArguments,
    ) -> Result<SupervisorState, ActorProcessingErr> {
        let mut splits = parts.cluster.known_shards().watch();
        let to = myself.clone();
        let splits = parts.cluster.supervisor().start_vital("new shards", async move {
            while splits.changed().await.is_ok() && to.cast(SupervisorMessage::NewShards).is_ok() {}
        });
        let slots = parts.dispatchers.slots();
        let mut state = SupervisorState {
            parts,
            backoffs: HashMap::new(),
            children: HashMap::new(),
            epoch: Instant::now(),
            shards: slots.shards(),
            _splits: splits,
        };
        for shard in slots.all() {
            state.start(Child::Shard(shard), &myself).await?;
            state.start(Child::EventDispatcher(shard), &myself).await?;
        }
        Ok(state)
    }

    async fn handle(
        &self,
        myself: ActorRef<SupervisorMessage>,
        message: SupervisorMessage,
        state: &mut SupervisorState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            SupervisorMessage::Start(child) => state.start_or_retry(child, &myself).await,
            SupervisorMessage::NewShards => {
                let slots = state.parts.dispatchers.slots();
                for shard in slots.all().skip(std::mem::replace(&mut state.shards, slots.shards()).into()) {
                    state.start_or_retry(Child::Shard(shard), &myself).await;
                    state.start_or_retry(Child::EventDispatcher(shard), &myself).await;
                }
            }
        }
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<SupervisorMessage>,
        event: SupervisionEvent,
        state: &mut SupervisorState,
    ) -> Result<(), ActorProcessingErr> {
        let (who, why) = match &event {
            SupervisionEvent::ActorTerminated(who, _, why) => (who, why.clone().unwrap_or_default()),
            SupervisionEvent::ActorFailed(who, error) => (who, error.to_string()),
            _ => return Ok(()),
        };
        if let Some(child) = state.children.remove(&who.get_id()) {
            tracing::error!(?child, why, "an actor ended and is started again");
            state.parts.cluster.supervisor().count_failure();
            state.shut(child);
            state.start_later(child, &myself);
        }
        Ok(())
    }

    async fn post_stop(
        &self,
        myself: ActorRef<SupervisorMessage>,
        state: &mut SupervisorState,
    ) -> Result<(), ActorProcessingErr> {
        state.children.values().for_each(|child| state.shut(*child));
        myself.stop_children_and_wait(None, None).await;
        Ok(())
    }
}

impl SupervisorState {
    async fn start_or_retry(&mut self, child: Child, myself: &ActorRef<SupervisorMessage>) {
        if let Err(error) = self.start(child, myself).await {
            tracing::error!(?child, %error, "an actor cannot be started");
            self.start_later(child, myself);
        }
    }

    async fn start(&mut self, child: Child, myself: &ActorRef<SupervisorMessage>) -> Result<(), SpawnErr> {
        let id = match child {
            Child::Shard(shard) => {
                let arguments = self.shard(shard);
                let (actor, _) =
                    ShardRouter::spawn_linked(None, ShardRouter, arguments, myself.get_cell()).await?;
                let id = actor.get_id();
                if let Ok(leader) = self.parts.cluster.leader(shard) {
                    self.parts.rooms.open_router(shard, actor, leader);
                }
                id
            }
            Child::EventDispatcher(shard) => {
                let Some(dispatcher) = self.parts.dispatchers.of_shard(shard).cloned() else { return Ok(()) };
                let arguments = self.dispatcher(shard, dispatcher.clone());
                let (actor, _) =
                    EventDispatcher::spawn_linked(None, EventDispatcher, arguments, myself.get_cell())
                        .await?;
                let id = actor.get_id();
                dispatcher.actor.open(actor);
                id
            }
        };
        self.children.insert(id, child);
        Ok(())
    }

    fn start_later(&mut self, child: Child, myself: &ActorRef<SupervisorMessage>) {
        let now_ms = u64::try_from(self.epoch.elapsed().as_millis()).unwrap_or(u64::MAX);
        let options = &self.parts.options;
        let first = || RestartBackoff::new(options.restart_wait_ms_min, options.restart_wait_ms_max);
        let wait = Duration::from_millis(self.backoffs.entry(child).or_insert_with(first).failed(now_ms));
        myself.send_after(wait, move || SupervisorMessage::Start(child));
    }

    fn shut(&self, child: Child) {
        match child {
            Child::Shard(shard) => self.parts.rooms.close_router(shard),
            Child::EventDispatcher(shard) => {
                if let Some(dispatcher) = self.parts.dispatchers.of_shard(shard) {
                    dispatcher.actor.close();
                }
            }
        }
    }

    fn shard(&self, shard: ShardId) -> Arc<ShardContext> {
        Arc::new(ShardContext {
            shard,
            cluster: self.parts.cluster.clone(),
            options: self.parts.options.clone(),
            budget: self.parts.budget.clone(),
            board: self.parts.board.clone(),
            counters: self.parts.counters.clone(),
            typing: self.parts.typing.clone(),
            crowds: self.parts.crowds.clone(),
            epoch: self.epoch,
        })
    }

    fn dispatcher(
        &self,
        shard: ShardId,
        dispatcher: Arc<crate::feed::dispatcher::ShardDispatcher>,
    ) -> DispatcherArguments {
        let parts = DispatcherParts {
            shard,
            cluster: self.parts.cluster.clone(),
            dispatchers: self.parts.dispatchers.clone(),
            hubs: self.parts.hubs.clone(),
            encoder: self.parts.encoder.clone(),
            viewer: self.parts.viewer.clone(),
            connected_users: self.parts.connected_users.clone(),
            presence: self.parts.presence.clone(),
            sessions_per_user_max: self.parts.options.sessions_per_user_max,
        };
        DispatcherArguments {
            dispatcher,
            parts,
            counters: self.parts.counters.clone(),
            options: self.parts.options.clone(),
        }
    }
}
