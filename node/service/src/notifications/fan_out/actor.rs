//! Runs the fan-out of a shard: gives the machine the feed, and starts the tasks for its batches, gaps and position.
//!
//! The actor is urgent work, and does little itself. A batch runs in the class of its urgency.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::{FutureExt, StreamExt, TryStreamExt, stream};
use madang_actors::runtime::options::shard_share;
use madang_cluster::ClusterError;
use madang_model::id::{RoomId, ShardId};
use madang_rules::command::Op;
use madang_rules::event::{FeedBatch, RoomEvent, ShardEvent};
use madang_rules::fault_switch::FaultSwitch;
use madang_system::WorkClass;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use super::machine::{FanOutMachine, FeedGap};
use super::mailbox::{BatchOutcome, FanOutMessage};
use super::parts::FanOutParts;
use super::{batch, requests};
use crate::notifications::actor_task::finished;
use crate::notifications::metrics::NotificationStage;
use crate::shard_follower::MissedPages;
use crate::splits::is_being_split;
use crate::validity::current;

/// How long events are gathered, and how often the feed is polled meanwhile. To wake a task for each write takes longer
/// than what it does with it.
const GATHERED_FOR: Duration = Duration::from_millis(50);
/// From so many gathered events on a shard is busy. Each shard has its [`shard_share`].
const BUSY_FROM_EVENTS: usize = 40;
/// How long a busy shard gathers events.
const GATHERED_IF_BUSY: Duration = Duration::from_millis(250);
/// How often gaps, the position and the age of the backlog are looked after, and how long until a failed task is repeated.
pub(super) const TICK: Duration = Duration::from_secs(1);
/// How often the position is stored at most.
const SAVED_EVERY: Duration = Duration::from_secs(5);
/// Older events notify nobody any more: the shard had no leader for so long.
const TOO_OLD_MS: u64 = 24 * 3_600_000;
/// How far back a shard is read that has no stored position.
const JUST_NOW_MS: u64 = 60_000;
const _: () = assert!(JUST_NOW_MS <= TOO_OLD_MS);
/// The rooms that a catch-up reads at the same time, and the pages that wait for the machine.
const MISSED_AT_ONCE: usize = 32;
/// The classes of work in which batches run.
const NOTIFYING_CLASSES: [WorkClass; 2] = [WorkClass::Urgent, WorkClass::Background];

/// What is known of a shard of users that was skipped.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SkippedShard {
    Probing,
    Returned,
}

struct FanOut {
    parts: Arc<FanOutParts>,
    shard: ShardId,
    machine: FanOutMachine,
    tasks: JoinSet<FanOutMessage>,
    /// The pages of the catch-up that is under way, and its end.
    missed: Option<mpsc::Receiver<FanOutMessage>>,
    skipped: BTreeMap<ShardId, SkippedShard>,
    /// When the first of the events came that are being gathered, and their number.
    gathered: Option<(Instant, usize)>,
    /// Whether rooms have found their window full. Then nothing is gathered: they go as soon as a batch ends.
    is_behind: bool,
    /// When the next tick is; `None`: there is nothing to look after.
    tick_at: Option<Instant>,
    /// The stored position.
    saved_pos: u64,
    /// When a position was last proposed.
    saved_at: Instant,
}

/// Runs until the notifications stop.
pub(crate) async fn run(parts: Weak<FanOutParts>, shard: ShardId) {
    let Some(parts) = parts.upgrade() else { return };
    let cluster = parts.cluster.clone();
    let (Ok(mut feed), Ok(mut leader)) = (cluster.feed(shard), cluster.leader(shard)) else { return };
    let mut meta = cluster.meta();
    let mut stopping = parts.stopping.subscribe();
    let machine = FanOutMachine::new(cluster.slots().shards());
    let mut actor = FanOut {
        parts,
        shard,
        machine,
        tasks: JoinSet::new(),
        missed: None,
        skipped: BTreeMap::new(),
        gathered: None,
        is_behind: false,
        tick_at: None,
        saved_pos: 0,
        saved_at: Instant::now(),
    };
    loop {
        actor.follow_leadership();
        loop {
            match feed.try_recv() {
                Ok(batch) => actor.receive_feed(Some(&batch)),
                Err(TryRecvError::Lagged(_)) => actor.receive_feed(None),
                Err(_) => break,
            }
        }
        if *stopping.borrow() && !actor.machine.is_busy() {
            drop(stopping);
            return std::future::pending().await;
        }
        let wake_at = actor.go_on();
        let missed = if actor.machine.takes_missed() { actor.missed.as_mut() } else { None };
        tokio::select! {
            batch = feed.recv(), if actor.gathered.is_none() => match batch {
                Err(RecvError::Closed) => return std::future::pending().await,
                batch => actor.receive_feed(batch.as_ref().ok()),
            },
            Some(done) = actor.tasks.join_next() => finished(done).into_iter().for_each(|message| actor.receive(message)),
            Some(message) = async { missed?.recv().await } => actor.receive(message),
            () = sleep_until(wake_at.unwrap_or_else(Instant::now)), if wake_at.is_some() => {}
            // Its term may have ended and another begun.
            Ok(()) = leader.changed() => actor.end_term(),
            Ok(()) = meta.changed() => {}
            Ok(()) = stopping.changed() => {}
        }
    }
}

impl FanOut {
    fn follow_leadership(&mut self) {
        match (self.machine.is_leading(), self.parts.cluster.leads(self.shard)) {
            (true, false) => self.end_term(),
            (false, true) => {
                self.machine.set_leading(Some(self.parts.cluster.slots().shards()));
                self.tick_at = Some(Instant::now());
                self.saved_pos = 0;
            }
            _ => {}
        }
    }

    fn end_term(&mut self) {
        self.machine.set_leading(None);
        self.tasks = JoinSet::new();
        self.missed = None;
        self.skipped.clear();
        for class in NOTIFYING_CLASSES {
            self.parts.counters.note_oldest(self.shard, NotificationStage::Events(class), None);
        }
    }

    /// `None`: the feed has skipped events.
    fn receive_feed(&mut self, batch: Option<&FeedBatch>) {
        let events = batch.map_or([ShardEvent::Skipped].as_slice(), |batch| batch.events.as_slice());
        let now = Instant::now();
        let now_ms = self.parts.cluster.now_ms();
        for event in events {
            self.machine.add(event, now_ms, |room| is_direct(&self.parts, self.shard, room));
        }
        self.gathered.get_or_insert((now, 0)).1 +=
            events.iter().filter(|event| matches!(event, ShardEvent::Room(_))).count();
        self.tick_at.get_or_insert(now + TICK);
    }

    fn receive(&mut self, message: FanOutMessage) {
        let now = Instant::now();
        self.tick_at.get_or_insert(now + TICK);
        match message {
            FanOutMessage::Missed(events) => {
                for event in &events {
                    self.machine.add_missed(event, |room| is_direct(&self.parts, self.shard, room));
                }
                self.gathered.get_or_insert((now, 0));
            }
            FanOutMessage::CaughtUp(newest) => {
                self.machine.end_catch_up(newest, self.parts.cluster.now_ms());
                self.missed = None;
            }
            FanOutMessage::Stored(mut outcome) => {
                if self.parts.cluster.fault_switch() == FaultSwitch::FixedRoomWindows {
                    outcome.took = Duration::MAX;
                }
                self.machine.end_batch(outcome, now);
            }
            FanOutMessage::Probed(shard, true) => _ = self.skipped.insert(shard, SkippedShard::Returned),
            FanOutMessage::Probed(shard, false) => _ = self.skipped.remove(&shard),
            FanOutMessage::Saved(pos) => self.saved_pos = self.saved_pos.max(pos.unwrap_or_default()),
        }
    }

    /// Starts what is due. Returns when to come again.
    fn go_on(&mut self) -> Option<Instant> {
        let now = Instant::now();
        let busy_from = shard_share(BUSY_FROM_EVENTS, self.parts.cluster.slots().shards());
        if self.tick_at.is_some_and(|at| at <= now) {
            self.tick(now);
        }
        let gathered_until =
            |(begun, count)| begun + if count < busy_from { GATHERED_FOR } else { GATHERED_IF_BUSY };
        let until = self.gathered.map(gathered_until).filter(|until| now < *until);
        if until.is_some() && !self.is_behind {
            return until.map(|until| until.min(now + GATHERED_FOR));
        }
        if until.is_none() {
            self.gathered = None;
        }
        if self.parts.cluster.fault_switch() == FaultSwitch::HeldNoticesLost {
            self.machine.lose_held();
        }
        for rooms in self.machine.next_batches(now) {
            let class = rooms.urgency.class();
            let batch = batch::run(Arc::clone(&self.parts), self.shard, rooms, self.machine.skipped());
            let stored =
                move |outcome| FanOutMessage::Stored(BatchOutcome { took: now.elapsed(), ..outcome });
            class.start(|| self.tasks.spawn(batch.map(stored)));
        }
        self.is_behind = self.machine.has_ready();
        until.map(|until| until.min(now + GATHERED_FOR)).or(self.tick_at)
    }

    fn tick(&mut self, now: Instant) {
        let parts = Arc::clone(&self.parts);
        let shard = self.shard;
        let cluster = &parts.cluster;
        // What is younger is on time, and would seem to wait until the next tick.
        let is_late = |at_ms: &u64| Duration::from_millis(cluster.now_ms().saturating_sub(*at_ms)) >= TICK;
        for class in NOTIFYING_CLASSES {
            let late = self.machine.oldest_ms(class).filter(is_late);
            parts.counters.note_oldest(shard, NotificationStage::Events(class), late);
        }
        for gap in self.machine.gaps() {
            self.close(gap);
        }
        let pos = self.machine.position();
        // Not during a split: a catch-up reads only the rooms that stay, and the new shard would take over its position.
        if pos > self.saved_pos && now >= self.saved_at + SAVED_EVERY && !is_being_split(cluster, shard) {
            self.saved_at = now;
            self.tasks.spawn(save(Arc::clone(&parts), shard, pos).map(FanOutMessage::Saved));
        }
        let replica = if cluster.votes(shard) { cluster.reader_now(shard).ok() } else { None };
        let stored = replica.and_then(|reader| reader.noticed().now_or_never()?.ok());
        let has_unlogged = self.machine.forget_before(stored.map(Option::unwrap_or_default));
        self.tick_at =
            (has_unlogged || self.machine.has_work() || pos > self.saved_pos).then_some(now + TICK);
    }

    /// Begins the catch-up of a gap, unless another is under way. A shard that was skipped is probed first.
    fn close(&mut self, gap: FeedGap) {
        let parts = Arc::clone(&self.parts);
        if let Some((users, _)) = gap.only {
            match self.skipped.get(&users) {
                Some(SkippedShard::Returned) => {}
                Some(SkippedShard::Probing) => return,
                None => {
                    self.skipped.insert(users, SkippedShard::Probing);
                    self.tasks.spawn(async move {
                        FanOutMessage::Probed(users, requests::probe(&parts.cluster, users).await)
                    });
                    return;
                }
            }
        }
        if self.missed.is_some() {
            return;
        }
        if let Some((users, _)) = gap.only {
            self.skipped.remove(&users);
        }
        let (sender, missed) = mpsc::channel(MISSED_AT_ONCE);
        self.machine.begin_catch_up(gap);
        self.missed = Some(missed);
        // A new leader finds direct messages that have just been sent. Most other gaps have what did not fit into memory.
        let class = if gap == FeedGap::OF_NEW_TERM { WorkClass::Urgent } else { WorkClass::Background };
        class.start(|| self.tasks.spawn(catch_up(parts, self.shard, gap, sender)));
    }
}

/// The row has just been written, so this never waits.
fn is_direct(parts: &FanOutParts, shard: ShardId, room: &RoomId) -> bool {
    let row =
        parts.cluster.reader_now(shard).ok().and_then(|reader| reader.room(room).now_or_never()?.ok()?);
    row.is_some_and(|row| row.pair.is_some())
}

async fn save(parts: Arc<FanOutParts>, shard: ShardId, pos: u64) -> Option<u64> {
    parts.cluster.propose(shard, Op::Noticed(pos)).await.ok().map(|_| pos)
}

/// Reads the events of a gap from the logs, many rooms at a time. Returns the position that was stored before.
async fn catch_up(
    parts: Arc<FanOutParts>,
    shard: ShardId,
    gap: FeedGap,
    to: mpsc::Sender<FanOutMessage>,
) -> FanOutMessage {
    let cluster = &parts.cluster;
    let mut stored = None;
    let read = async {
        let reader = current(cluster, shard).await?;
        // Later events come with the feed.
        let newest = reader.log_ends(Vec::new()).await?.pos;
        stored = if cluster.fault_switch() == FaultSwitch::NoticedTooEarly {
            Some(newest)
        } else {
            reader.noticed().await?
        };
        // Nobody is notified of what was said long before there were notifications.
        let oldest_ms =
            cluster.now_ms().saturating_sub(if stored.is_some() { TOO_OLD_MS } else { JUST_NOW_MS });
        let after = gap.after.max(stored.unwrap_or_default());
        let is_new = |event: &Arc<RoomEvent>| event.row.pos > after && event.row.at_ms >= oldest_ms;
        let read_room = async |mut pages: MissedPages| {
            while let Some(mut page) = pages.next_page().await? {
                let has_older = page.events.iter().all(is_new);
                page.events.retain(|event| is_new(event) && event.row.pos <= newest);
                if to.send(FanOutMessage::Missed(page.events)).await.is_err() || !has_older {
                    break;
                }
            }
            Ok::<_, ClusterError>(())
        };
        let mut missed = MissedPages::after(&reader, after);
        while newest > after
            && let Some(rooms) = missed.next_rooms().await?
        {
            stream::iter(rooms).map(Ok).try_for_each_concurrent(MISSED_AT_ONCE, read_room).await?;
        }
        Ok::<_, ClusterError>(newest)
    };
    let newest =
        read.await.inspect_err(|error| tracing::debug!(%shard, %error, "people are notified later")).ok();
    if newest.is_none() {
        sleep(TICK).await;
    }
    // The term may have ended.
    let _ = to.send(FanOutMessage::CaughtUp(newest)).await;
    FanOutMessage::Saved(stored)
}
