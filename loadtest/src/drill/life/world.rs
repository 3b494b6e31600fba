//! Nodes with their people, rooms and phones. They are set up once, and take one load after the other.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures_util::{StreamExt, TryStreamExt, stream};
use rustix::process::{Resource, getrlimit};
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until};

use super::LifeArgs;
use super::circle::Circle;
use super::rate_search::RateSearch;
use super::report::{LATE_ACKS_MAX_PERCENT, LifeFigures, LifePeriod, RateFigures, RateTrial, has_caught_up};
use super::sender::{LifeLoad, LifeSchedule, LifeSender};
use crate::client::HttpClient;
use crate::drill::DrillSetting;
use crate::drill::push_service::{PushServiceStub, StubArgs};
use crate::drill::setting::QUICK_SETUP;
use crate::local::LocalCluster;
use crate::meters::backlog_ages;
use crate::process::{file_memory_bytes, memory_bytes, own_cpu_time};
use crate::scenario::Crowd;

const PATIENCE: Duration = Duration::from_secs(60);
/// Requests at the same time during the set-up. Many groups are made with up to four times as many.
const AT_ONCE: usize = 64;
/// Also outlasts the work that a node does once, five seconds after its start.
const WARM_UP: Duration = Duration::from_secs(5);
/// Nodes report the age of a backlog in whole seconds.
const BACKLOG_VISIBLE_AFTER: Duration = Duration::from_secs(1);
const DRAINED_WITHIN: Duration = Duration::from_secs(600);
/// A node begins with up to so many connections to the push service, which runs in this process.
const FILES_PER_NODE: usize = 64;
/// For the runtime, the nodes' logs and the visits of people with a phone.
const OTHER_FILES: usize = 32;

pub(crate) struct LifeWorld {
    args: LifeArgs,
    senders: Vec<LifeSender>,
    load: Arc<LifeLoad>,
    pub(crate) cluster: LocalCluster,
    service: PushServiceStub,
}

impl LifeWorld {
    /// Starts the nodes and fills them. Nobody is connected yet.
    pub(crate) async fn found(args: &LifeArgs, setting: &DrillSetting) -> anyhow::Result<Self> {
        ensure!(args.recipients.is_multiple_of(5), "--recipients must be a multiple of 5");
        ensure!(args.groups.is_multiple_of(args.groups_each), "--groups must be a multiple of --groups-each");
        check_open_files(args)?;
        let service = PushServiceStub::start(StubArgs::PROMPT).await?;
        let shards = args.shards.map(|shards| shards.to_string());
        let mut settings = Vec::from_iter(shards.as_deref().map(|shards| ("MADANG_RAFT__SHARDS", shards)));
        settings.extend(service.settings());
        settings.extend(QUICK_SETUP);
        let cluster = setting.start(args.nodes, &settings).await?;
        let nodes = cluster.nodes(args.nodes)?;
        let (circles, members) = (args.groups / args.groups_each, 1 + args.recipients);
        let http = HttpClient::among(&nodes, PATIENCE)?;
        let crowd = Crowd::gather(http, &setting.run_id, circles * members, AT_ONCE).await?;
        let founding = (0..circles).map(|circle| Circle::found(&crowd, circle * members, args));
        let at_once = (circles / 8).clamp(AT_ONCE, 4 * AT_ONCE);
        let circles: Vec<Circle> = stream::iter(founding).buffered(at_once).try_collect().await?;
        let load = Arc::new(LifeLoad {
            nodes,
            tokens: crowd.into_tokens(),
            direct_percent: args.direct_percent,
            only_messages: args.only_messages,
            counts: parking_lot::Mutex::default(),
        });
        let senders = circles.into_iter().flat_map(|circle| LifeSender::all_of(circle, &load)).collect();
        Ok(Self { args: args.clone(), senders, load, cluster, service })
    }

    /// The load at the rate of the flags.
    pub(crate) async fn play(&mut self) -> anyhow::Result<LifeFigures> {
        self.play_at(self.args.rate, self.args.duration, u64::MAX).await
    }

    /// Connects everybody, fills the caches, and lets the first notification of each group pass.
    pub(crate) async fn warm_up(&mut self) -> anyhow::Result<()> {
        self.play_at(self.args.rate, WARM_UP, u64::MAX).await?;
        self.drain().await
    }

    /// Tries one rate after the other. A trial ends early once it has too many late acks to be steady.
    pub(crate) async fn find_rate(&mut self, mut search: RateSearch) -> anyhow::Result<RateFigures> {
        let mut trials = Vec::new();
        while let Some(rate) = search.next_rate() {
            let late_acks_max = self.args.duration.mul_f64(rate * LATE_ACKS_MAX_PERCENT / 100.0).as_secs();
            let figures = self.play_at(rate, self.args.duration, late_acks_max).await?;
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
            if ages_s.is_empty() {
                return self.cluster.wait_quiet().await;
            }
            ensure!(
                begun.elapsed() < DRAINED_WITHIN,
                "the nodes have not caught up {DRAINED_WITHIN:?} after the load ({ages_s:?}); try a lower rate"
            );
            clear_looks = if has_caught_up(&ages_s, since_end_s) { clear_looks + 1 } else { 0 };
        }
        Ok(())
    }

    /// Stops the nodes in good order, which commits the index and flushes the rows. They can be started again.
    pub(crate) async fn stop(&mut self) -> anyhow::Result<()> {
        self.senders.iter_mut().for_each(LifeSender::disconnect);
        self.cluster.stop_all().await
    }

    async fn play_at(
        &mut self,
        rate: f64,
        lasts: Duration,
        late_acks_max: u64,
    ) -> anyhow::Result<LifeFigures> {
        self.senders.sort_by_key(LifeSender::user);
        let connecting = stream::iter(&mut self.senders).map(LifeSender::get_ready);
        connecting.buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        // What has arrived since the load before.
        std::mem::take(&mut *self.load.counts.lock());
        self.service.take_delays();

        let (mut cpu_so_far, own_cpu_before) = (self.cluster.cpu_total()?, own_cpu_time());
        let (begun, mut talking) = (Instant::now(), JoinSet::new());
        let every = Duration::from_secs_f64(self.senders.len() as f64 / rate);
        let schedule = Arc::new(LifeSchedule::new(every, begun + lasts, late_acks_max));
        for sender in self.senders.drain(..) {
            let first_due = begun + Duration::from_secs_f64(talking.len() as f64 / rate);
            talking.spawn(sender.talk(first_due, Arc::clone(&schedule)));
        }
        let (mut periods, mut since) = (Vec::new(), begun);
        for number in 1..=self.args.periods {
            sleep_until((begun + lasts * number / self.args.periods).into()).await;
            let state = self.read_nodes().await?;
            let is_last = number == self.args.periods || schedule.is_given_up();
            while is_last && let Some(sender) = talking.join_next().await {
                self.senders.push(sender?);
            }
            self.senders.iter_mut().for_each(LifeSender::count_deliveries);
            let (cpu, now) = (self.cluster.cpu_total()?, Instant::now());
            periods.push(self.take_counts(LifePeriod {
                end_s: (now - begun).as_secs_f64(),
                seconds: (now - since).as_secs_f64(),
                cpu_seconds: cpu.saturating_sub(cpu_so_far).as_secs_f64(),
                ..state
            }));
            (cpu_so_far, since) = (cpu, now);
            if is_last {
                break;
            }
        }
        let own_cpu = own_cpu_time().unwrap_or_default().saturating_sub(own_cpu_before.unwrap_or_default());
        let (acks, late_acks, unsent) = schedule.totals();
        Ok(LifeFigures { periods, acks, late_acks, unsent, own_cpu_seconds: own_cpu.as_secs_f64() })
    }

    /// A period that has only the nodes' memory and backlogs.
    async fn read_nodes(&self) -> anyhow::Result<LifePeriod> {
        let memory = |pid: u32| {
            let all = memory_bytes(pid)?;
            Some((all, all.saturating_sub(file_memory_bytes(pid)?)))
        };
        let largest = self.cluster.pids().into_iter().filter_map(memory).max();
        let (memory_bytes, heap_bytes) = largest.context("no memory of processes on this machine")?;
        Ok(LifePeriod {
            memory_bytes,
            heap_bytes,
            backlog_s: backlog_ages(self.load.nodes.iter()).await,
            store_bytes: self.cluster.store_bytes().await.and_then(|bytes| bytes.into_iter().max()),
            ..LifePeriod::default()
        })
    }

    /// Adds what the senders and the push service have counted since the period before.
    fn take_counts(&self, period: LifePeriod) -> LifePeriod {
        let counts = std::mem::take(&mut *self.load.counts.lock());
        if let Some(error) = &counts.first_error {
            eprintln!("{} requests failed before {:.0} s; the first: {error}", counts.failed, period.end_s);
        }
        LifePeriod {
            acks: counts.acks.summary(),
            failed: counts.failed,
            to_online: counts.to_online,
            deliveries: counts.deliveries.summary(),
            to_phones: counts.to_phones,
            notifications: self.service.take_delays(),
            ..period
        }
    }
}

/// People connect only after the set-up, which can take minutes. So this refuses at once a size that would fail then.
fn check_open_files(args: &LifeArgs) -> anyhow::Result<()> {
    let online = args.groups / args.groups_each * (1 + args.recipients / 5);
    let needed = (online + args.nodes * FILES_PER_NODE + OTHER_FILES) as u64;
    let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    ensure!(
        needed <= limit,
        "{online} people are online at this size, which needs {needed} open files, but the limit is {limit}; \
         raise `ulimit -n`, or lower their number with --groups-each"
    );
    Ok(())
}
