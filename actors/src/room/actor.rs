//! The room's actor: asks the machine, submits commands to the cluster, and reads pages in tasks of their
//! own.

use std::sync::Arc;
use std::time::Instant;

use futures_util::FutureExt;
use madang_cluster::{ClusterError, CommandResponse, Leader, LogPage};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::command::{Op, Outcome, Refusal, Reply, RoomOp};
use ractor::{Actor, ActorProcessingErr, ActorRef};

use super::display_names::{self, DisplayNames};
use super::heat_report::{HeatReport, NextPoll, until_next_poll};
use super::large_sends::LargeSends;
use super::machine::{RoomEffect, RoomMachine};
use super::mailbox::{PageReader, ReadPage, RoomMessage, Submit, TypingNote};
use super::plain_words::PlainWordsCheck;
use super::shared_reads::PageKey;
use super::typing_rate::TypingReach;
use crate::feed::newest_events::{PageRequest, TailBudget};
use crate::room::crowd::{CrowdMachine, CrowdReport, CrowdSum, SUM_EVERY};
use crate::room::heat::RequestKind;
use crate::room::hot_rooms::HotRoomBoard;
use crate::runtime::cluster_port::{ClusterPort, TypingPermission};
use crate::runtime::counters::ActorCounters;
use crate::runtime::error::ActorError;
use crate::runtime::options::ActorOptions;
use crate::signals::notice_relay::NoticeRelay;
use crate::signals::typing::TypingRelay;

/// Bytes in one load of the newest events at most.
const LOAD_BYTES_MAX: usize = 1 << 20;

/// The actor of one room. The shard's router starts and restarts it.
pub(crate) struct RoomActor;

/// What an actor starts with.
pub(crate) struct RoomActorArguments {
    pub(crate) room: RoomId,
    /// What it shares with the shard's other rooms.
    pub(crate) context: Arc<ShardContext>,
}

/// What the actors of one shard share.
pub(crate) struct ShardContext {
    pub(crate) shard: ShardId,
    pub(crate) cluster: Arc<dyn ClusterPort>,
    pub(crate) options: Arc<ActorOptions>,
    /// The memory limit for the cached events of all rooms of the node.
    pub(crate) budget: TailBudget,
    pub(crate) counters: Arc<ActorCounters>,
    /// Sends typing notices to listeners.
    pub(crate) typing: TypingRelay,
    /// Sends the sums of crowds to watchers.
    pub(crate) crowds: Arc<NoticeRelay<CrowdSum>>,
    /// The warmest rooms of the node.
    pub(crate) board: HotRoomBoard,
    /// The start of the actors' clock.
    pub(crate) epoch: Instant,
}

/// The state of a running actor.
pub(crate) struct RoomActorState {
    room: RoomId,
    context: Arc<ShardContext>,
    machine: RoomMachine<PageReader>,
    /// Each command that waits for its response has a clone.
    in_flight: Arc<()>,
    large_sends: LargeSends,
    plain_words: PlainWordsCheck,
    display_names: DisplayNames,
    /// Present while nodes report a crowd, and a timer is set for its next sum.
    crowd: Option<Box<CrowdMachine>>,
    heat: HeatReport,
    _active: Arc<()>,
}

impl Actor for RoomActor {
    type Msg = RoomMessage;
    type State = RoomActorState;
    type Arguments = RoomActorArguments;

    async fn pre_start(
        &self,
        _: ActorRef<RoomMessage>,
        arguments: RoomActorArguments,
    ) -> Result<RoomActorState, ActorProcessingErr> {
        let RoomActorArguments { room, context } = arguments;
        let machine = RoomMachine::new(&context.options, context.budget.clone());
        let active = Arc::clone(&context.counters.rooms_active);
        let heat = HeatReport::new(room, context.board.clone());
        Ok(RoomActorState {
            room,
            context,
            machine,
            in_flight: Arc::default(),
            large_sends: LargeSends::default(),
            plain_words: PlainWordsCheck::default(),
            display_names: DisplayNames::default(),
            crowd: None,
            heat,
            _active: active,
        })
    }

    async fn handle(
        &self,
        myself: ActorRef<RoomMessage>,
        message: RoomMessage,
        state: &mut RoomActorState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            RoomMessage::Submit(submit) => {
                state.count(RequestKind::by(&submit.op), &myself);
                state.submit(submit);
            }
            RoomMessage::Typing(note) => state.typing(note),
            RoomMessage::Read(ReadPage { wanted, reader }) => {
                state.count(Some(RequestKind::Fetch), &myself);
                let per_second = state.context.cluster.tuned().shed.pages_per_s;
                if let Err(why) = state.machine.admit_page(wanted.page, per_second, state.now_us()) {
                    reader.response.send(Err(why));
                    return Ok(());
                }
                let effects = state.machine.read(wanted, reader);
                state.carry_out(effects, None, &myself);
            }
            RoomMessage::Logged(event) => state.machine.logged(event),
            RoomMessage::Loaded(Ok(page)) => {
                let effects = state.machine.loaded(page);
                state.carry_out(effects, None, &myself);
            }
            RoomMessage::Loaded(Err(error)) => {
                tracing::debug!(%error, "the newest events of a room are not cached");
                let effects = state.machine.load_failed();
                state.carry_out(effects, None, &myself);
            }
            RoomMessage::SharedRead(key, read) => {
                let effects = state.machine.landed(key, &read);
                state.carry_out(effects, read.err(), &myself);
            }
            RoomMessage::CrowdReport { node, report } => state.add_crowd_report(node, &report, &myself),
            RoomMessage::SumCrowd => state.sum_crowd(&myself),
            RoomMessage::MeasureHeat => {
                let now_ms = state.now_us() / 1_000;
                let then = state.heat.poll(&state.context.cluster.tuned().heat, now_ms);
                state.machine.heated(state.heat.is_hot());
                poll_again(then, now_ms, &myself);
            }
            #[cfg(test)]
            RoomMessage::Fail => panic!("a failure on purpose"),
        }
        Ok(())
    }
}

impl RoomActorState {
    fn count(&mut self, asked: Option<RequestKind>, myself: &ActorRef<RoomMessage>) {
        let now_ms = self.now_us() / 1_000;
        if let Some(asked) = asked {
            poll_again(self.heat.count(asked, now_ms), now_ms, myself);
        }
    }

    fn submit(&mut self, submit: Submit) {
        let Submit { user, op, response, permit } = submit;
        let now_us = self.now_us();
        let in_flight = Arc::strong_count(&self.in_flight) - 1;
        let admitted =
            self.machine.admit(&user, &op, in_flight, now_us).and_then(|()| match RequestKind::by(&op) {
                Some(RequestKind::Join) => self.let_in(&user, now_us),
                _ => Ok(()),
            });
        if let Err(refused) = admitted {
            return response.send(Err(refused));
        }
        if let Some(refusal) = self.plain_words.refusal(&self.context, &self.room, &user, &op) {
            return response.send(Ok(Err(refusal)));
        }
        if self.plain_words.is_room_open() && matches!(op.without_key(), RoomOp::Send { .. }) {
            self.display_names.before_send(&self.context, self.room, &user, now_us / 1_000);
        }
        let is_join = RequestKind::by(&op) == Some(RequestKind::Join);
        let entrant = if is_join { Some(user.clone()) } else { None };
        let op = Op::Room { room: self.room, user, op };
        let Some(response) = self.large_sends.enter(&op, response) else { return };
        let counted = Arc::clone(&self.in_flight);
        let then = move |outcome: CommandResponse| {
            drop((permit, counted));
            response.send(match outcome {
                // Like a change of leader: nothing was done, and the next try finds the room.
                Ok(Err(Refusal::OtherShard)) => Err(ClusterError::NotLeader { leader: None }.into()),
                outcome => outcome.map_err(Into::into),
            });
        };
        self.context.cluster.submit(self.context.shard, op, Box::new(then));
        if let Some(user) = entrant {
            display_names::after_join(&self.context, self.room, &user);
        }
    }

    fn add_crowd_report(&mut self, node: u64, report: &CrowdReport, myself: &ActorRef<RoomMessage>) {
        if self.crowd.is_none() {
            myself.send_after(SUM_EVERY, || RoomMessage::SumCrowd);
        }
        let now_ms = self.now_us() / 1_000;
        self.crowd.get_or_insert_default().add_report(node, report, now_ms);
    }

    fn sum_crowd(&mut self, myself: &ActorRef<RoomMessage>) {
        let Some(mut crowd) = self.crowd.take() else { return };
        // The reports go to the new leader now, whose sum must not alternate with an expiring one.
        if !self.is_leader() {
            return;
        }
        if let Some(sum) = crowd.take_sum(self.room, self.now_us() / 1_000) {
            self.context.crowds.broadcast(&sum);
        }
        if !crowd.is_empty() {
            self.crowd = Some(crowd);
            myself.send_after(SUM_EVERY, || RoomMessage::SumCrowd);
        }
    }

    fn is_leader(&self) -> bool {
        let cluster = &self.context.cluster;
        let shard = self.context.shard;
        cluster.slots().of_room(&self.room) == shard
            && cluster.leader(shard).is_ok_and(|leader| *leader.borrow() == Leader::Here)
    }

    fn let_in(&mut self, user: &UserId, now_us: u64) -> Result<(), ActorError> {
        let admitted = self.machine.admit_entry(user, self.context.cluster.tuned().joins, now_us);
        if admitted.is_err() {
            self.context.counters.join_put_off();
        }
        admitted
    }

    fn typing(&mut self, note: TypingNote) {
        let TypingNote { user, session, typing, response, permit } = note;
        let now_us = self.now_us();
        let reach = match self.machine.typists().admit(&user, now_us) {
            Ok(reach) => reach,
            Err(refused) => return response.send(Err(refused)),
        };
        let members_max = self.context.options.typing.room_members_max;
        let context = self.context.clone();
        let room = self.room;
        let mut check = Box::pin(async move {
            let now_ms = context.cluster.now_ms();
            let typist =
                async { context.cluster.reader_now(context.shard)?.typist(&room, &user, now_ms).await };
            let outcome: Outcome = match typist.await {
                Ok(TypingPermission::Member { members }) if members > members_max => {
                    Err(Refusal::SwitchedOff)
                }
                Ok(TypingPermission::Member { .. }) => Ok(Reply::Done { outbox: Vec::new() }),
                Ok(TypingPermission::Refused(refusal)) => Err(refusal),
                Err(error) => return response.send(Err(error.into())),
            };
            if outcome.is_ok() && reach == TypingReach::ToAll {
                context.typing.broadcast(room, user, session, typing);
            }
            response.send(Ok(outcome));
            drop(permit);
        });
        // A leader reads its own rows at once.
        if check.as_mut().now_or_never().is_none() {
            tokio::spawn(check);
        }
    }

    fn now_us(&self) -> u64 {
        u64::try_from(self.context.epoch.elapsed().as_micros()).unwrap_or(u64::MAX)
    }

    /// `why` is the error for readers whose read failed.
    fn carry_out(
        &self,
        effects: Vec<RoomEffect<PageReader>>,
        why: Option<ClusterError>,
        myself: &ActorRef<RoomMessage>,
    ) {
        for effect in effects {
            match effect {
                RoomEffect::Give(reader, page) => reader.response.send(Ok(page)),
                RoomEffect::Load { events_max } => self.load(events_max, myself.clone()),
                RoomEffect::ReadFor(reader, wanted) => self.read_for(reader, wanted, None),
                RoomEffect::ReadForAll(key, reader, wanted) => {
                    self.read_for(reader, wanted, Some((key, myself.clone())));
                }
                RoomEffect::Refuse(reader, limit) => {
                    reader.response.send(Err(ActorError::Overloaded { what: "the room's readers", limit }));
                }
                RoomEffect::Fail(reader) => {
                    let why = why.clone().map_or(ActorError::Restarted, Into::into);
                    reader.response.send(Err(why));
                }
            }
        }
    }

    fn load(&self, events_max: usize, myself: ActorRef<RoomMessage>) {
        self.context.counters.page_read();
        let now = self.context.cluster.reader_now(self.context.shard);
        let room = self.room;
        tokio::spawn(async move {
            // A replica may be behind what a reader must see. Such a reader gets a read of its own.
            let page = match now {
                Ok(now) => now.page(&room, LogPage::Newest, events_max, LOAD_BYTES_MAX).await,
                Err(error) => Err(error),
            };
            // If the actor has stopped, its readers were dropped and got an error.
            let _ = myself.cast(RoomMessage::Loaded(page));
        });
    }

    /// Reads a page for this reader. With a key in `for_all`, readers who wait for the same page get it too.
    fn read_for(
        &self,
        reader: PageReader,
        wanted: PageRequest,
        for_all: Option<(PageKey, ActorRef<RoomMessage>)>,
    ) {
        self.context.counters.page_read();
        let room = self.room;
        tokio::spawn(async move {
            let PageReader { from, response, permit } = reader;
            let PageRequest { page, limit, bytes_max, .. } = wanted;
            let page = from.page(&room, page, limit, bytes_max).await;
            if let Some((key, myself)) = for_all {
                // If the actor has stopped, its readers were dropped and got an error.
                let _ = myself.cast(RoomMessage::SharedRead(key, page.clone()));
            }
            response.send(page.map_err(Into::into));
            drop(permit);
        });
    }
}

fn poll_again(then: NextPoll, now_ms: u64, myself: &ActorRef<RoomMessage>) {
    if then == NextPoll::Poll {
        // If the actor has stopped by then, the message is dropped.
        myself.send_after(until_next_poll(now_ms), || RoomMessage::MeasureHeat);
    }
}
