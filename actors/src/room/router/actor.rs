//! The router actor: starts room actors, sends them their messages, and has them hibernate.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use madang_cluster::{ClusterError, Leader, ServiceId};
use madang_model::id::RoomId;
use madang_rules::event::{FeedBatch, ShardEvent};
use madang_supervision::TaskGuard;
use parking_lot::Mutex;
use ractor::{Actor, ActorId, ActorProcessingErr, ActorRef, MessagingErr, SupervisionEvent};
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;

use super::command_route::{CommandRoute, RouteRefusal, RouterStep};
use super::forwarded_commands::{ForwardedCommand, Forwarding};
use super::mailbox::ShardMessage;
use super::running_actors::{Routed, RunningActors};
use super::wire::Response;
use crate::room::router::wire;
use crate::room::{RoomActor, RoomActorArguments, RoomMessage, ShardContext, Submit, TypingNote};
use crate::runtime::error::ActorError;
use crate::runtime::linked_tasks::LinkedTasks;
use crate::runtime::options::shard_share;

const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// The room actors that were asked for a page. Only these get events: the others would cache them for nobody.
/// An actor loads what came before its first reader.
type ReadRooms = Arc<Mutex<HashMap<RoomId, ActorRef<RoomMessage>>>>;

/// The router of one shard. The node's supervisor starts and restarts it.
pub(crate) struct ShardRouter;

/// The state of a running router.
pub(crate) struct ShardState {
    context: Arc<ShardContext>,
    commands: CommandRoute<Submit>,
    forwarding: Forwarding,
    machine: RunningActors<ActorRef<RoomMessage>, RoomMessage>,
    /// When the timer for waiting commands fires, if it is set.
    wakes_at_ms: Option<u64>,
    rooms: HashMap<ActorId, RoomId>,
    /// Whether the timer for idle actors is set. A shard without actors has none.
    will_sweep: bool,
    read: ReadRooms,
    _feed: TaskGuard,
    _leader: TaskGuard,
}

impl Actor for ShardRouter {
    type Msg = ShardMessage;
    type State = ShardState;
    type Arguments = Arc<ShardContext>;

    async fn pre_start(
        &self,
        myself: ActorRef<ShardMessage>,
        context: Arc<ShardContext>,
    ) -> Result<ShardState, ActorProcessingErr> {
        let options = &context.options;
        let machine = RunningActors::new(awake_max(&context), options.room_queue_max, options.room_idle_ms);
        let read = ReadRooms::default();
        let feed = feed_room_actors(context.cluster.feed(context.shard)?, Arc::clone(&read));
        let tasks = LinkedTasks::new(&*context.cluster, myself.get_cell());
        let feed = tasks.start("router's feed", feed);
        let mut leader = context.cluster.leader(context.shard)?;
        let queue_max = shard_share(options.leader_queue_max, context.cluster.slots().shards());
        let commands = CommandRoute::new(*leader.borrow_and_update(), queue_max, options.leader_wait_ms);
        let to = myself.clone();
        let leader = tasks.start("router's leader", async move {
            while leader.changed().await.is_ok() {
                let leads = *leader.borrow_and_update();
                if to.cast(ShardMessage::Leads(leads)).is_err() {
                    return;
                }
            }
        });
        let forwarding = Forwarding::start(&tasks, myself, Arc::clone(&context));
        Ok(ShardState {
            context,
            commands,
            forwarding,
            machine,
            wakes_at_ms: None,
            rooms: HashMap::new(),
            will_sweep: false,
            read,
            _feed: feed,
            _leader: leader,
        })
    }

    async fn handle(
        &self,
        myself: ActorRef<ShardMessage>,
        message: ShardMessage,
        state: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            ShardMessage::Submit { room, submit, waited_ms } => {
                let step = state.commands.submit(room, submit, state.now_ms().saturating_sub(waited_ms));
                state.take(step, &myself).await;
                state.wake_in_time(&myself);
            }
            ShardMessage::DecideForPeer { room, submit } => state.decide(room, submit, &myself).await,
            ShardMessage::Typing { room, note } => state.typing(room, note, &myself).await,
            ShardMessage::TypingForPeer { room, note } => state.typing_there(room, note, &myself).await,
            ShardMessage::Refused { pass, node, submit } => {
                let steps = state.commands.refused(pass, node, submit, state.now_ms());
                state.take_all(steps, &myself).await;
            }
            ShardMessage::Leads(leader) => {
                // The timer may be late, after a pause of the whole process.
                let mut steps = state.commands.wake(state.now_ms());
                steps.extend(state.commands.lead_changed(leader));
                state.take_all(steps, &myself).await;
            }
            ShardMessage::Wake => {
                state.wakes_at_ms = None;
                let steps = state.commands.wake(state.now_ms());
                state.take_all(steps, &myself).await;
            }
            ShardMessage::Route { room, message } => state.route(room, message, &myself).await,
            ShardMessage::Sweep => {
                put_to_sleep(state.machine.sweep(state.now_ms()));
                state.will_sweep = false;
                state.sweep_in_time(&myself);
            }
            #[cfg(test)]
            ShardMessage::Fail => panic!("a failure on purpose"),
        }
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<ShardMessage>,
        event: SupervisionEvent,
        state: &mut ShardState,
    ) -> Result<(), ActorProcessingErr> {
        let who = match &event {
            SupervisionEvent::ActorTerminated(who, ..) => who,
            SupervisionEvent::ActorFailed(who, error) => {
                tracing::error!(shard = %state.context.shard, %error, "a room's actor failed");
                state.context.cluster.supervisor().count_failure();
                who
            }
            _ => return Ok(()),
        };
        if let Some(room) = state.rooms.remove(&who.get_id()) {
            state.read.lock().remove(&room);
            for message in state.machine.ended(room) {
                state.route(room, message, &myself).await;
            }
        }
        Ok(())
    }
}

impl ShardState {
    async fn take_all(&mut self, steps: Vec<RouterStep<Submit>>, myself: &ActorRef<ShardMessage>) {
        for step in steps {
            match step {
                // These commands have waited. One whose caller has given up must not undo what came later.
                RouterStep::Here(_, submit) if submit.response.is_abandoned() => {}
                RouterStep::There(_, pass, submit) if submit.response.is_abandoned() => {
                    self.commands.completed(pass);
                }
                // Later commands of a room that a split has taken went to the new shard's router.
                RouterStep::Here(room, submit) if !self.has_room(&room) => {
                    submit.response.send(Err(self.refusal(RouteRefusal::Overtaken)));
                }
                RouterStep::There(_, pass, submit) if !self.has_room(&pass.room) => {
                    self.commands.completed(pass);
                    submit.response.send(Err(self.refusal(RouteRefusal::Overtaken)));
                }
                step => self.take(step, myself).await,
            }
        }
        self.wake_in_time(myself);
    }

    async fn take(&mut self, step: RouterStep<Submit>, myself: &ActorRef<ShardMessage>) {
        match step {
            RouterStep::Here(room, submit) => self.route(room, RoomMessage::Submit(submit), myself).await,
            RouterStep::There(node, pass, submit) => match wire::decide(&pass.room, &submit.user, &submit.op)
            {
                Ok(payload) => {
                    let response = self.context.cluster.request(node, ServiceId::ROOMS, payload);
                    self.forwarding.take_completed().for_each(|pass| self.commands.completed(pass));
                    self.forwarding.carry(ForwardedCommand { node, response, pass, submit });
                }
                Err(error) => {
                    self.commands.completed(pass);
                    submit.response.send(Err(ClusterError::Misfit(error.to_string()).into()));
                }
            },
            RouterStep::Waits => {}
            RouterStep::Refuse(submit, why) => submit.response.send(Err(self.refusal(why))),
        }
    }

    fn has_room(&self, room: &RoomId) -> bool {
        let slots = self.context.cluster.slots();
        !slots.has_grown() || slots.of_room(room) == self.context.shard
    }

    fn refusal(&self, why: RouteRefusal) -> ActorError {
        let leader = self.leader();
        match why {
            RouteRefusal::Full(limit) => {
                ActorError::Overloaded { what: "the commands that wait for the shard's leader", limit }
            }
            RouteRefusal::Leaderless => {
                ClusterError::Unavailable { why: "nobody leads the room's shard now".to_owned() }.into()
            }
            RouteRefusal::Overtaken => ClusterError::NotLeader { leader }.into(),
        }
    }

    /// Handles a command from another node.
    async fn decide(&mut self, room: RoomId, submit: Submit, myself: &ActorRef<ShardMessage>) {
        match self.commands.leads() {
            Leader::Here => self.route(room, RoomMessage::Submit(submit), myself).await,
            _ => submit.response.send(Err(ClusterError::NotLeader { leader: self.leader() }.into())),
        }
    }

    async fn typing(&mut self, room: RoomId, note: TypingNote, myself: &ActorRef<ShardMessage>) {
        let Leader::Node(node) = self.commands.leads() else {
            return self.typing_there(room, note, myself).await;
        };
        let TypingNote { user, session, typing, response, permit } = note;
        let payload = match wire::typing(&room, &user, &session, typing) {
            Ok(payload) => payload,
            Err(error) => return response.send(Err(ClusterError::Misfit(error.to_string()).into())),
        };
        let request = self.context.cluster.request(node, ServiceId::ROOMS, payload);
        tokio::spawn(async move {
            let result = match request.await.map(|bytes| Response::read(&bytes)) {
                Ok(Ok(decoded)) => decoded.into(),
                Ok(Err(error)) => Err(ClusterError::Interrupted { why: error.to_string() }.into()),
                Err(error) => Err(error.into()),
            };
            response.send(result);
            drop(permit);
        });
    }

    /// A typing notice does not wait for a leader: the client repeats it soon.
    async fn typing_there(&mut self, room: RoomId, note: TypingNote, myself: &ActorRef<ShardMessage>) {
        match self.commands.leads() {
            Leader::Here => self.route(room, RoomMessage::Typing(note), myself).await,
            _ => note.response.send(Err(ClusterError::NotLeader { leader: self.leader() }.into())),
        }
    }

    fn leader(&self) -> Option<u64> {
        match self.commands.leads() {
            Leader::Node(node) => Some(node),
            Leader::Here | Leader::Unknown => None,
        }
    }

    /// Sets a timer for the time at which the first waiting command expires.
    fn wake_in_time(&mut self, myself: &ActorRef<ShardMessage>) {
        let Some(at_ms) = self.commands.wake_at_ms() else { return };
        if self.wakes_at_ms.is_some_and(|wakes_at_ms| wakes_at_ms <= at_ms) {
            return;
        }
        self.wakes_at_ms = Some(at_ms);
        let wait = Duration::from_millis(at_ms.saturating_sub(self.now_ms()));
        myself.send_after(wait, || ShardMessage::Wake);
    }

    fn sweep_in_time(&mut self, myself: &ActorRef<ShardMessage>) {
        self.machine.limit_awake(awake_max(&self.context));
        if !self.rooms.is_empty() && !std::mem::replace(&mut self.will_sweep, true) {
            myself.send_after(SWEEP_INTERVAL, || ShardMessage::Sweep);
        }
    }

    async fn route(&mut self, room: RoomId, message: RoomMessage, myself: &ActorRef<ShardMessage>) {
        match self.machine.route(room, message, self.now_ms()) {
            Routed::To(room_actor, message) => self.send(room, &room_actor, message),
            Routed::Start(message) => self.start(room, message, myself).await,
            Routed::Waits => {}
            Routed::Full(message) => self.refuse(message),
        }
    }

    fn send(&mut self, room: RoomId, room_actor: &ActorRef<RoomMessage>, message: RoomMessage) {
        if matches!(message, RoomMessage::Read(_)) {
            self.read.lock().insert(room, room_actor.clone());
        }
        // With any other error the message is dropped, and the reply in it reports that.
        if let Err(MessagingErr::SendErr(message)) = room_actor.cast(message) {
            self.machine.rejected(room, message);
        }
    }

    async fn start(&mut self, room: RoomId, message: RoomMessage, myself: &ActorRef<ShardMessage>) {
        let arguments = RoomActorArguments { room, context: self.context.clone() };
        match RoomActor::spawn_linked(None, RoomActor, arguments, myself.get_cell()).await {
            Ok((room_actor, _)) => {
                self.rooms.insert(room_actor.get_id(), room);
                self.sweep_in_time(myself);
                put_to_sleep(self.machine.started(room, room_actor.clone(), self.now_ms()));
                self.send(room, &room_actor, message);
            }
            // The message is dropped, and the reply in it reports that.
            Err(error) => tracing::error!(%error, "cannot start a room's actor"),
        }
    }

    fn refuse(&self, message: RoomMessage) {
        let limit = self.context.options.room_queue_max;
        let error = ActorError::Overloaded { what: "what waits for the room to wake up", limit };
        match message {
            RoomMessage::Submit(submit) => submit.response.send(Err(error)),
            RoomMessage::Typing(note) => note.response.send(Err(error)),
            RoomMessage::Read(read) => read.reader.response.send(Err(error)),
            _ => {}
        }
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.context.epoch.elapsed().as_millis()).unwrap_or(u64::MAX)
    }
}

/// Passes events on without waking the router. An actor notices skipped events by the gap in `seq`.
async fn feed_room_actors(mut feed: Receiver<FeedBatch>, read: ReadRooms) {
    loop {
        let batch = match feed.recv().await {
            Ok(batch) => batch,
            Err(RecvError::Lagged(_)) => continue,
            Err(RecvError::Closed) => return,
        };
        for event in batch.events.iter() {
            if let ShardEvent::Room(event) = event
                && let Some(room_actor) = read.lock().get(&event.room)
            {
                // An actor that is stopping needs no events.
                let _ = room_actor.cast(RoomMessage::Logged(event.clone()));
            }
        }
    }
}

/// A shard's share of the rooms that may have an actor.
fn awake_max(context: &ShardContext) -> usize {
    context.options.rooms_active_max.div_ceil(context.cluster.slots().shards().into())
}

fn put_to_sleep(room_actors: Vec<ActorRef<RoomMessage>>) {
    for room_actor in room_actors {
        // An actor that has already stopped has nothing to drain.
        let _ = room_actor.drain();
    }
}
