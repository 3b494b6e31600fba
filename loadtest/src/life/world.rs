//! Puts one load after the other on people who are set up, each sender in a task of its own, and measures it in periods.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures_util::{StreamExt, TryStreamExt, stream};
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until};

use super::circle::{AT_ONCE, Circle};
use super::figures::{LATE_ACKS_MAX_PERCENT, LifeFigures, RateFigures, RateTrial, has_caught_up};
use super::load::LifeLoad;
use super::rate_search::RateSearch;
use super::schedule::{LifeSchedule, LoadKind};
use super::sender::LifeSender;
use crate::latency::Latencies;
use crate::local::LocalCluster;
use crate::meters::backlog_ages;
use crate::process::{file_memory_bytes, memory_bytes, own_cpu_time};
use crate::push_service::PushServiceStub;

/// Also outlasts the work that a node does once, five seconds after its start.
const WARM_UP: Duration = Duration::from_secs(5);
/// Nodes report the age of a backlog in whole seconds.
const BACKLOG_VISIBLE_AFTER: Duration = Duration::from_secs(1);
const DRAINED_WITHIN: Duration = Duration::from_secs(600);

pub(crate) struct LifeWorld {
    senders: Vec<LifeSender>,
    load: Arc<LifeLoad>,
    periods: u32,
    /// The nodes and their push service, if they were started for it. Only then are CPU time and memory measured.
    own: Option<OwnNodes>,
}

type OwnNodes = (LocalCluster, PushServiceStub);

impl LifeWorld {
    pub(crate) fn new(
        all: &[Arc<Circle>],
        load: &Arc<LifeLoad>,
        periods: u32,
        own: Option<OwnNodes>,
    ) -> Self {
        Self { senders: LifeSender::all_of(all, load), load: Arc::clone(load), periods, own }
    }

    /// The load at the rate of the flags.
    pub(crate) async fn play(&mut self) -> anyhow::Result<LifeFigures> {
        self.play_at(self.load.workload.rate, self.load.workload.duration, u64::MAX).await
    }

    /// Connects everybody, fills the caches, and lets the first notification of each group pass.
    pub(crate) async fn warm_up(&mut self) -> anyhow::Result<()> {
        self.play_at(self.load.workload.rate, WARM_UP, u64::MAX).await?;
        self.drain().await
    }

    /// Warms up, and tries one rate after the other. A trial ends early once it has too many late acks to be steady.
    pub(crate) async fn find_rate(&mut self, mut search: RateSearch) -> anyhow::Result<RateFigures> {
        self.warm_up().await?;
        let (mut trials, lasts) = (Vec::new(), self.load.workload.duration);
        while let Some(rate) = search.next_rate() {
            let late_max = lasts.mul_f64(rate * LATE_ACKS_MAX_PERCENT / 100.0).as_secs();
            let figures = self.play_at(rate, lasts, late_max).await?;
            let trial = RateTrial { rate, goals: figures.steadiness(), figures };
            eprintln!("{rate:.0} messages a second: {}", trial.verdict());
            search = if trial.is_steady() { search.was_steady() } else { search.was_too_high() };
            trials.push(trial);
            self.drain().await?;
        }
        Ok(RateFigures { steady_rate: search.found(), trials })
    }

    /// Waits until the index has all messages, and the notifications that are due are sent. That takes two looks in a
    /// row, because work that has just passed from one stage to the next has no age yet.
    pub(crate) async fn drain(&self) -> anyhow::Result<()> {
        let (begun, mut clear_looks) = (Instant::now(), 0);
        while clear_looks < 2 {
            sleep(BACKLOG_VISIBLE_AFTER).await;
            let since_end_s = begun.elapsed().as_secs();
            let ages_s = backlog_ages(self.load.nodes.iter()).await;
            if let Some((cluster, _)) = self.own.as_ref().filter(|_| ages_s.is_empty()) {
                return cluster.wait_quiet().await;
            }
            ensure!(
                begun.elapsed() < DRAINED_WITHIN,
                "the nodes have not caught up {DRAINED_WITHIN:?} after the load ({ages_s:?}); try a lower rate"
            );
            // Without the nodes' metrics, only the phones tell.
            let is_ringing =
                ages_s.is_empty() && self.load.last_notification.lock().elapsed() < BACKLOG_VISIBLE_AFTER;
            clear_looks =
                if has_caught_up(&ages_s, since_end_s) && !is_ringing { clear_looks + 1 } else { 0 };
        }
        Ok(())
    }

    /// Disconnects everybody, and returns the nodes that were started for it, to stop them or to start them again.
    pub(crate) fn nodes_alone(&mut self) -> anyhow::Result<&mut LocalCluster> {
        self.senders.iter_mut().for_each(|sender| sender.connection = None);
        Ok(&mut self.own.as_mut().context("somebody else has started these nodes")?.0)
    }

    /// Of all nodes since their start.
    pub(crate) fn cpu_time(&self) -> anyhow::Result<Duration> {
        self.own.as_ref().map_or(Ok(Duration::ZERO), |(cluster, _)| cluster.cpu_total())
    }

    async fn play_at(&mut self, rate: f64, lasts: Duration, late_max: u64) -> anyhow::Result<LifeFigures> {
        let connecting = stream::iter(&mut self.senders).map(LifeSender::connected);
        connecting.buffer_unordered(AT_ONCE).try_collect::<Vec<_>>().await.context(
            "cannot connect everybody who is online; raise `ulimit -n`, or lower their number with --groups-each",
        )?;
        // What has arrived since the load before.
        std::mem::take(&mut *self.load.counts.lock());

        let (mut cpu_so_far, own_cpu_before) = (self.cpu_time()?, own_cpu_time());
        let (begun, mut talking) = (Instant::now(), JoinSet::new());
        *self.load.schedule.lock() =
            LifeSchedule::default().with(LoadKind::Usual, rate, begun..begun + lasts);
        for sender in self.senders.drain(..) {
            talking.spawn(sender.talk(begun..begun + lasts, late_max));
        }
        let (mut since, mut acks) = (begun, Latencies::default());
        for number in 1..=self.periods {
            sleep_until((begun + lasts * number / self.periods).into()).await;
            self.read_nodes().await?;
            let is_last = number == self.periods || self.load.counts.lock().load.late_acks > late_max;
            while is_last && let Some(sender) = talking.join_next().await {
                self.senders.push(sender?);
            }
            self.senders.iter_mut().for_each(LifeSender::count_deliveries);
            let (cpu, now, mut counts) = (self.cpu_time()?, Instant::now(), self.load.counts.lock());
            (counts.period.end_s, counts.period.seconds) =
                ((now - begun).as_secs_f64(), (now - since).as_secs_f64());
            counts.period.cpu_seconds = cpu.saturating_sub(cpu_so_far).as_secs_f64();
            acks.merge(&counts.end_period());
            (cpu_so_far, since) = (cpu, now);
            if is_last {
                break;
            }
        }
        let own_cpu = own_cpu_time().unwrap_or_default().saturating_sub(own_cpu_before.unwrap_or_default());
        let load = std::mem::take(&mut self.load.counts.lock().load);
        Ok(LifeFigures { acks: acks.summary(), own_cpu_seconds: own_cpu.as_secs_f64(), ..load })
    }

    /// Notes the nodes' backlogs and memory in the current period.
    async fn read_nodes(&self) -> anyhow::Result<()> {
        let backlog_s = backlog_ages(self.load.nodes.iter()).await;
        self.load.counts.lock().period.backlog_s = backlog_s;
        let Some((cluster, _)) = &self.own else { return Ok(()) };
        let memory = |pid: u32| {
            let all = memory_bytes(pid)?;
            Some((all, all.saturating_sub(file_memory_bytes(pid)?)))
        };
        let largest = cluster.pids().into_iter().filter_map(memory).max();
        let store_bytes = cluster.store_bytes().await.and_then(|bytes| bytes.into_iter().max());
        let period = &mut self.load.counts.lock().period;
        (period.memory_bytes, period.heap_bytes) =
            largest.context("no memory of processes on this machine")?;
        period.store_bytes = store_bytes;
        Ok(())
    }
}
