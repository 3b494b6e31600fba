//! All clients of a drill: makes accounts and rooms, connects everybody, and at the end compares every room's log
//! with the acks.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::Args;
use futures_util::{StreamExt, TryStreamExt};
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::client_control::{ClientBoard, Orders};
use super::client_report::{ClientDiary, DrillRole};
use super::faults::Wrong;
use super::log_faults::{AckedPosition, check_log};
use super::one_client::DrillClient;
use super::send_queue::{Ack, SendSchedule};
use crate::accounts::patiently;
use crate::chat::Plan;
use crate::client::{
    Backoff, ClientError, ClientEvent, HttpClient, NodeUrls, PAGE_MAX, RetryPolicy, read_log_forwards,
};
use crate::flag_values::{number, rate, whole_ms, whole_seconds};
use crate::scenario::{Crowd, Hall};

/// How long everybody may take to get where they are told to go.
const THERE_WITHIN: Duration = Duration::from_secs(120);
/// How long the last deliveries may take.
const HEARD_WITHIN: Duration = Duration::from_secs(20);
/// Over this time the first connections are spread.
const ARRIVE_WITHIN: Duration = Duration::from_secs(3);
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Rooms read back at the same time.
const READS_AT_ONCE: usize = 4;

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct CrowdArgs {
    /// Clients, each with a WebSocket
    #[arg(long, default_value_t = 2_000, value_name = "N", value_parser = number(1..=18_000))]
    pub(super) sockets: usize,
    /// Rooms
    #[arg(long, default_value_t = 100, value_name = "N", value_parser = number(1..=18_000))]
    pub(super) rooms: usize,
    /// Messages per second in total. Each room has one sender, but in `cost` all clients send
    #[arg(long, default_value_t = 100.0, value_name = "R", value_parser = rate)]
    pub(super) rate: f64,
    /// Bytes of a message
    #[arg(long, default_value_t = 200, value_name = "BYTES", value_parser = number(1..=16_384))]
    pub(super) text_bytes: usize,
    /// Timeout of one attempt of a request, in milliseconds
    #[arg(long = "timeout-ms", default_value = "5000", value_name = "MS", value_parser = whole_ms(100..=60_000))]
    pub(super) command_timeout: Duration,
    /// Give up a request, or reconnecting, after this many seconds of attempts
    #[arg(long, default_value = "30", value_name = "S", value_parser = whole_seconds(1..=600))]
    pub(super) give_up_after: Duration,
    #[arg(skip = 8_usize)]
    pub(super) sign_ups_at_once: usize,
}

impl CrowdArgs {
    /// Each room has one sender.
    pub(super) fn plan(&self) -> Plan {
        let rooms = self.rooms.min(self.sockets);
        Plan::new(self.sockets, self.sockets.div_ceil(rooms), Some(rooms))
    }
}

/// Running clients. Dropping it ends them.
pub(super) struct DrillCrowd {
    args: CrowdArgs,
    people: Crowd,
    rooms: Vec<Hall>,
    orders: watch::Sender<Orders>,
    pub(super) board: Arc<ClientBoard>,
    running: JoinSet<ClientDiary>,
    began: Instant,
}

/// What is left when all have gone.
pub(super) struct Aftermath {
    pub(super) diaries: Vec<ClientDiary>,
    pub(super) wrong: Wrong,
}

impl Aftermath {
    /// The acks of all clients.
    pub(super) fn acks(&self) -> impl Iterator<Item = &Ack> {
        self.diaries.iter().flat_map(|diary| &diary.acks)
    }

    /// Messages that were never acknowledged.
    pub(super) fn failed_sends(&self) -> u64 {
        self.diaries.iter().map(|diary| diary.given_up).sum()
    }
}

impl DrillCrowd {
    /// Signs everybody up and connects them.
    pub(super) async fn gather(args: &CrowdArgs, run_id: &str, orders: Orders) -> anyhow::Result<Self> {
        let http = HttpClient::among(&orders.nodes, args.command_timeout)?;
        eprintln!("{} clients sign up and make {} rooms", args.sockets, args.plan().rooms());
        let people = Crowd::gather(http, run_id, args.sockets, args.sign_ups_at_once).await?;
        let rooms = people.halls(&format!("{run_id} chat"), args.plan().groups()).await?;
        let board = Arc::new(ClientBoard::new(args.sockets));
        let (orders, _) = watch::channel(orders);
        let began = Instant::now();
        let mut crowd = Self { args: *args, people, rooms, orders, board, running: JoinSet::new(), began };
        let users = u32::try_from(args.sockets).unwrap_or(u32::MAX).max(1);
        for user in 0..args.sockets {
            let role = crowd.role(user)?;
            let client = DrillClient::new(role, crowd.orders.subscribe(), Arc::clone(&crowd.board));
            crowd.running.spawn(client.live());
            tokio::time::sleep(ARRIVE_WITHIN / users).await;
        }
        crowd.wait("everybody is connected", |board| board.level() == args.sockets).await?;
        Ok(crowd)
    }

    /// The id of each room, by number.
    pub(super) fn rooms(&self) -> impl Iterator<Item = &str> {
        self.rooms.iter().map(|room| room.room.as_str())
    }

    /// Everybody who sends begins now.
    pub(super) fn talk(&self) {
        self.orders.send_modify(|orders| orders.talk_since = Some(Instant::now()));
    }

    /// From now on these are the nodes, for who loses the connection.
    pub(super) fn tell_nodes(&self, nodes: NodeUrls) {
        self.orders.send_modify(|orders| orders.nodes = nodes);
    }

    /// Everybody goes to that node, and stays there as long as it is good; `None`: to where they belong.
    /// Waits until all are there.
    pub(super) async fn march(&self, to: Option<usize>) -> anyhow::Result<()> {
        // Whoever has not heard the order yet is not there.
        self.board.clear_places();
        self.orders.send_modify(|orders| {
            orders.gathering = to;
            orders.marches += 1;
        });
        let all = self.args.sockets;
        self.wait("everybody is where they were told to go", |board| match to {
            Some(node) => board.level_at(node) == all,
            None => board.level() == all,
        })
        .await
    }

    /// Waits until everybody is connected and knows what was missed; at most so long. Answers how many are.
    pub(super) async fn all_level(&self, limit: Duration) -> usize {
        wait_until(limit, || self.board.level() == self.args.sockets).await;
        self.board.level()
    }

    /// Lets everybody finish, reads all rooms back, and sends everybody home.
    pub(super) async fn disperse(mut self) -> anyhow::Result<Aftermath> {
        self.orders.send_modify(|orders| orders.hush = true);
        wait_until(self.args.give_up_after + HEARD_WITHIN, || self.board.talking() == 0).await;
        let logs = self.read_back().await?;
        wait_until(HEARD_WITHIN, || self.has_heard(&logs)).await;
        self.orders.send_modify(|orders| orders.dismissed = true);
        let mut diaries = Vec::new();
        while let Some(diary) = self.running.join_next().await {
            diaries.push(diary.context("a client of the drill")?);
        }
        diaries.sort_by_key(|diary| diary.user);
        let wrong = self.compare(&logs, &diaries);
        Ok(Aftermath { diaries, wrong })
    }

    fn role(&self, user: usize) -> anyhow::Result<DrillRole> {
        let plan = self.args.plan();
        let session = self.people.session(user)?;
        let room = self.rooms.get(plan.room_of(user)).context("a user without a room")?;
        let schedule = |sender| SendSchedule { rate: self.args.rate, senders: plan.senders, sender };
        Ok(DrillRole {
            user,
            token: session.token.clone(),
            room: room.room.clone(),
            room_starts_after: room.last_seq,
            schedule: plan.sender_number(user).map(schedule),
            text_bytes: self.args.text_bytes,
            policy: RetryPolicy {
                give_up_after: self.args.give_up_after,
                backoff: Backoff { cap: Duration::from_secs(3), ..Backoff::default() },
                ..RetryPolicy::patient(self.args.command_timeout)
            },
            epoch: self.began,
        })
    }

    async fn wait(&self, what: &str, is_so: impl Fn(&ClientBoard) -> bool) -> anyhow::Result<()> {
        let is_there = wait_until(THERE_WITHIN, || is_so(&self.board)).await;
        ensure!(is_there, "not within {THERE_WITHIN:?}: {what}; {} are connected", self.board.level());
        Ok(())
    }

    /// The whole log of every room, by number.
    async fn read_back(&self) -> anyhow::Result<Vec<Vec<ClientEvent>>> {
        let plan = self.args.plan();
        let reads = self.rooms.iter().zip(plan.groups()).map(|(room, members)| async move {
            anyhow::Ok(read_log(&self.people.http(members.start)?, &room.room).await?)
        });
        let read = futures_util::stream::iter(reads).buffered(READS_AT_ONCE);
        read.try_collect().await.context("cannot read the rooms back")
    }

    fn has_heard(&self, logs: &[Vec<ClientEvent>]) -> bool {
        logs.iter().enumerate().all(|(room, log)| {
            let last = last_of(log);
            self.args.plan().members_of(room).all(|user| self.board.known(user) >= last)
        })
    }

    fn compare(&self, logs: &[Vec<ClientEvent>], diaries: &[ClientDiary]) -> Wrong {
        let plan = self.args.plan();
        let mut wrong = Wrong::default();
        let mut told: Vec<Vec<AckedPosition>> = vec![Vec::new(); logs.len()];
        for diary in diaries {
            let room = plan.room_of(diary.user);
            let last = logs.get(room).map_or(0, |log| last_of(log));
            wrong.add_heard(diary.hearing.faults(last));
            let id = self.rooms.get(room).map_or("", |room| &room.room);
            let gap = diary.gap_in_words(last, self.began);
            wrong.explain(gap.map(|gap| format!("in room {id} {gap}")));
            let resyncs = diary.absences.iter().filter(|absence| absence.is_resync());
            wrong.explain(resyncs.map(|absence| {
                format!("user {} read by itself: {}", diary.user, absence.in_words(self.began))
            }));
            wrong.add_complaints(&diary.complaints);
            let acks = diary.acks.iter().map(|ack| AckedPosition {
                user: diary.user,
                number: ack.number,
                seq: ack.seq,
            });
            if let Some(told) = told.get_mut(room) {
                told.extend(acks);
            }
        }
        for (log, told) in logs.iter().zip(&told) {
            wrong.add(check_log(log, told));
        }
        wrong
    }
}

/// Returns whether the condition holds within the limit.
async fn wait_until(limit: Duration, condition: impl Fn() -> bool) -> bool {
    let deadline = Instant::now() + limit;
    while !condition() {
        if Instant::now() >= deadline {
            return false;
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
    true
}

fn last_of(log: &[ClientEvent]) -> u64 {
    log.last().map_or(0, |event| event.seq)
}

async fn read_log(reader: &HttpClient, room: &str) -> Result<Vec<ClientEvent>, ClientError> {
    read_log_forwards(|page| patiently(HEARD_WITHIN, move || reader.history(room, page, PAGE_MAX))).await
}
