//! Sets a spike up, paces its phases, and checks it.

use std::collections::HashMap;
use std::mem::take;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use futures_util::future::join_all;
use futures_util::{StreamExt, TryStreamExt};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until};

use super::ledger::{SpikeCheck, SpikeLedger};
use super::options::{SpikeKind, SpikeOptions, SpikePhase, SpikeRetries};
use super::report::SpikeReport;
use super::requests::{ATTEMPT_LIMIT, SpikeLoad, SpikeMember, TEXTS};
use super::tally::{IN_TIME, SpikeCounts, SpikeTally};
use super::user::{IN_FLIGHT_MAX, SpikeOrder, SpikeUser};
use crate::accounts::{Applicant, patiently};
use crate::chat::Usage;
use crate::client::{ClientEvent, HttpClient, PAGE_MAX, read_log_forwards};
use crate::goose_attack::Sample;
use crate::latency::Latencies;
use crate::meters::counted;
use crate::process::memory_bytes;
use crate::scenario::Crowd;

const ROOM_SIZE: usize = 3;
const LOGIN_ACCOUNTS_MAX: usize = 30;
const BYSTANDERS: SpikePhase = SpikePhase { kind: SpikeKind::Send, rate: 20, retries: SpikeRetries::Never };
/// Requests a second of the spike's kind after its load: sends alone would not show that it is served again.
const PROBE_RATE: u32 = 5;
const BETWEEN_CONNECTS: Duration = Duration::from_micros(700);
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// For all to connect, and for a page of the check.
const PATIENCE: Duration = Duration::from_secs(120);
const ROOMS_CHECKED_AT_ONCE: usize = 16;

/// Users who are connected and in their rooms. Dropping it disconnects them.
pub struct Spike {
    options: SpikeOptions,
    rooms: Vec<Vec<Arc<SpikeMember>>>,
    users: Arc<[mpsc::Sender<SpikeOrder>]>,
    bystanders: Arc<[mpsc::Sender<SpikeOrder>]>,
    /// Where the users' attempts go, if goose is to report them.
    pub(super) rows: Option<mpsc::WeakSender<Sample>>,
    _tasks: JoinSet<()>,
}

impl Spike {
    /// Signs everybody up, makes the rooms and connects. It retries what is refused.
    pub async fn prepare(options: SpikeOptions) -> anyhow::Result<Self> {
        ensure!(options.users > 0 && options.bystanders > 0, "a spike needs users and bystanders");
        ensure!(options.warm_up_s < options.length_s, "the warm-up must be shorter than a phase");
        let people = options.users + options.bystanders;
        let accounts = people + options.users.min(LOGIN_ACCOUNTS_MAX);
        let http = HttpClient::among(&options.nodes, ATTEMPT_LIMIT)?;
        let crowd = Crowd::gather(http, &options.run_id, accounts, options.sign_ups_at_once).await?;
        let mut logins = Applicant::crowd(&options.run_id, accounts).split_off(people).into_iter().cycle();
        let groups: Vec<_> = in_rooms(0..options.users).chain(in_rooms(options.users..people)).collect();
        let halls = crowd.halls(&format!("{} spike", options.run_id), groups.clone()).await?;
        let (mut rooms, mut users, mut tasks) = (Vec::new(), Vec::new(), JoinSet::new());
        for (group, hall) in groups.into_iter().zip(halls) {
            let mut members = Vec::new();
            for (number, login) in group.zip(&mut logins) {
                let session = crowd.session(number)?;
                let member = Arc::new(SpikeMember {
                    token: session.token.clone(),
                    room: hall.room.clone(),
                    rotation: options.nodes.rotation(number),
                    http: crowd.http(number)?,
                    login,
                    ledger: Mutex::new(SpikeLedger::new(&session.user)),
                    acked: Mutex::default(),
                    heard: Mutex::default(),
                    idle_http: Mutex::default(),
                    connected: false.into(),
                    closed: 0.into(),
                });
                let (user, orders) = mpsc::channel(IN_FLIGHT_MAX);
                let delay = BETWEEN_CONNECTS * u32::try_from(number)?;
                tasks.spawn(SpikeUser::new(Arc::clone(&member), delay).run(orders));
                users.push(user);
                members.push(member);
            }
            rooms.push(members);
        }
        let bystanders = users.split_off(options.users).into();
        let spike = Self { options, rooms, users: users.into(), bystanders, rows: None, _tasks: tasks };
        let deadline = Instant::now() + PATIENCE;
        while !spike.all_connected() {
            ensure!(
                Instant::now() < deadline,
                "not all users can connect; RUST_LOG=madang_loadtest=debug says why"
            );
            sleep(LOOK_EVERY).await;
        }
        Ok(spike)
    }

    /// Offers one load, and waits until all is normal again or the time to drain is over.
    pub async fn phase(&self, phase: SpikePhase) -> SpikeReport {
        let SpikeOptions { length_s, warm_up_s, drain, .. } = self.options;
        let (terms, reconnects) = self.cluster_counters().await;
        let (closed, start) = (self.closed(), Instant::now());
        let end = start + Duration::from_secs(length_s as u64);
        let warm_up = Duration::from_secs(warm_up_s as u64);
        let deadline = end + drain;
        // A last retry just before the deadline leaves time to see whether all is normal.
        let over = deadline + 4 * IN_TIME;
        let mut pacers = JoinSet::new();
        let mut offer = |phase, users: &Arc<[_]>, during| {
            let tally = Mutex::new(SpikeTally::new(start, warm_up));
            let (deadline, rows) =
                if Arc::ptr_eq(users, &self.users) { (deadline, self.rows.clone()) } else { (over, None) };
            let load = Arc::new(SpikeLoad { phase, deadline, tally, rows });
            pacers.spawn(pace(Arc::clone(&load), Arc::clone(users), during));
            load
        };
        let load = offer(phase, &self.users, start..end);
        let beside = offer(BYSTANDERS, &self.bystanders, start..over);
        let probes = offer(
            SpikePhase { kind: phase.kind, rate: PROBE_RATE, ..BYSTANDERS },
            &self.bystanders,
            end..over,
        );
        let ((peak_memory_bytes, normal_after_s), usage) = tokio::join!(
            self.until_normal([&load, &beside, &probes], end, over),
            self.usage(start + warm_up..end)
        );
        drop(pacers);
        // They would count as memory of the next phase.
        self.members().for_each(|member| member.idle_http.lock().clear());
        let (terms_after, reconnects_after) = self.cluster_counters().await;
        let mut tally = load.tally.lock().clone();
        // The seconds of the wait belong to the plot.
        tally.count(Instant::now(), |_| {});
        if tally.unanswered > 0 {
            *tally.errors.entry("unanswered".to_owned()).or_default() += tally.unanswered;
        }
        let bystanders = SpikeCounts::sum(beside.tally.lock().seconds.iter().take(length_s).skip(warm_up_s));
        SpikeReport {
            phase: phase.to_string(),
            total: SpikeCounts::sum(&tally.seconds),
            seconds: tally.seconds,
            measured_s: warm_up_s..length_s,
            errors: tally.errors,
            responses: tally.times.summary(),
            successes: tally.successes.summary(),
            since_due: tally.since_due.summary(),
            deliveries: self.take_deliveries(&(start + warm_up..end)).summary(),
            text_bytes: TEXTS.iter().map(String::len).sum::<usize>() / TEXTS.len(),
            usage,
            bystanders,
            closed_connections: self.closed() - closed,
            normal_after_s,
            generator_lag: tally.lag.summary(),
            peak_memory_bytes,
            elections: growth(terms, terms_after).max(),
            lost_links: growth(reconnects, reconnects_after).reduce(|all, one| all + one),
        }
    }

    /// Compares the sends of all phases so far with the history, and with what the members received.
    ///
    /// Errors: a room cannot be read.
    pub async fn check(&self) -> anyhow::Result<SpikeCheck> {
        let deadline = Instant::now() + self.options.drain;
        let reads = self.rooms.iter().map(|members| read_room(members, deadline));
        let mut rooms = futures_util::stream::iter(reads).buffer_unordered(ROOMS_CHECKED_AT_ONCE);
        let mut found = SpikeCheck::default();
        while let Some((ledgers, log)) = rooms.try_next().await? {
            found.add_room(&ledgers, &log);
        }
        Ok(found)
    }

    /// Returns the peak of the memory, and how many seconds it took to be normal again.
    async fn until_normal(
        &self,
        loads: [&Arc<SpikeLoad>; 3],
        end: Instant,
        over: Instant,
    ) -> (Option<u64>, Option<f64>) {
        let [load, beside, probes] = loads;
        let (mut peak_memory_bytes, mut normal_after_s) = (None, None);
        while normal_after_s.is_none() && Instant::now() < over {
            sleep(LOOK_EVERY).await;
            let largest = self.options.server_pids.iter().filter_map(|pid| memory_bytes(*pid)).max();
            peak_memory_bytes = peak_memory_bytes.max(largest);
            let last_attempt = load.tally.lock().last_attempt.max(end);
            let troubles = loads.map(|load| load.tally.lock().last_trouble);
            let calm_since = troubles.into_iter().fold(last_attempt, Instant::max);
            // More than half a second of open requests are a backlog, whose late responses are still to come.
            let flows = |load: &SpikeLoad| load.tally.lock().unanswered <= u64::from(load.phase.rate / 2);
            let is_drained = Arc::strong_count(load) == 1 && flows(beside) && flows(probes);
            if is_drained && calm_since.elapsed() > IN_TIME && self.all_connected() {
                normal_after_s = Some((calm_since - last_attempt).as_secs_f64());
            }
        }
        (peak_memory_bytes, normal_after_s)
    }

    async fn usage(&self, during: Range<Instant>) -> Usage {
        sleep_until(during.start.into()).await;
        let before = Usage::cpu_now(&self.options.server_pids);
        sleep_until(during.end.into()).await;
        Usage::cpu_now(&self.options.server_pids).since(before)
    }

    /// How long the deliveries took that reached users in that time. The members forget the times of the phase.
    fn take_deliveries(&self, during: &Range<Instant>) -> Latencies {
        let mut times = Latencies::default();
        for (number, members) in self.rooms.iter().enumerate() {
            let is_of_users = number * ROOM_SIZE < self.options.users;
            let sent: HashMap<u64, Instant> =
                members.iter().flat_map(|member| take(&mut *member.acked.lock())).collect();
            for (seq, at) in members.iter().flat_map(|member| take(&mut *member.heard.lock())) {
                if let Some(begun) = sent.get(&seq).filter(|_| is_of_users && during.contains(&at)) {
                    times.record(at.saturating_duration_since(*begun));
                }
            }
        }
        times
    }

    fn members(&self) -> impl Iterator<Item = &Arc<SpikeMember>> {
        self.rooms.iter().flatten()
    }

    fn all_connected(&self) -> bool {
        self.members().all(|member| member.connected.load(Relaxed))
    }

    fn closed(&self) -> u64 {
        self.members().map(|member| member.closed.load(Relaxed)).sum()
    }

    /// The raft terms of each node, and the links that it made again.
    async fn cluster_counters(&self) -> (Vec<Option<u64>>, Vec<Option<u64>>) {
        let of_each = |name| join_all(self.options.metrics.iter().map(move |url| counted([url], name)));
        tokio::join!(of_each("madang_raft_terms"), of_each("madang_link_reconnects_total"))
    }
}

fn in_rooms(people: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let end = people.end;
    people.step_by(ROOM_SIZE).map(move |first| first..end.min(first + ROOM_SIZE))
}

/// Of the nodes that told a counter both times.
fn growth(before: Vec<Option<u64>>, after: Vec<Option<u64>>) -> impl Iterator<Item = u64> {
    before.into_iter().zip(after).filter_map(|(before, after)| Some(after?.saturating_sub(before?)))
}

/// Hands each request to a random user when it is due, and waits for nobody.
async fn pace(load: Arc<SpikeLoad>, users: Arc<[mpsc::Sender<SpikeOrder>]>, during: Range<Instant>) {
    let mut now = Instant::now();
    for number in 0.. {
        let due = during.start + Duration::from_secs(number) / load.phase.rate.max(1);
        if due >= during.end {
            return;
        }
        if due > now {
            sleep_until(due.into()).await;
            now = Instant::now();
        }
        let user = users.get(rand::random_range(0..users.len()));
        if user.is_none_or(|user| user.try_send((Arc::clone(&load), due)).is_err()) {
            load.withhold(due);
        }
    }
}

/// The members' ledgers and then the log. Deliveries and replicas may lag, so it reads again while they differ.
async fn read_room(
    members: &[Arc<SpikeMember>],
    deadline: Instant,
) -> anyhow::Result<(Vec<SpikeLedger>, Vec<ClientEvent>)> {
    let reader = members.first().context("a room without people")?;
    loop {
        let ledgers: Vec<_> = members.iter().map(|member| member.ledger.lock().clone()).collect();
        let page_at = |page| patiently(PATIENCE, move || reader.http.history(&reader.room, page, PAGE_MAX));
        let log = read_log_forwards(page_at).await.context("cannot read a room back")?;
        let mut found = SpikeCheck::default();
        found.add_room(&ledgers, &log);
        if found.wrong().is_empty() || Instant::now() >= deadline {
            return Ok((ledgers, log));
        }
        sleep(5 * LOOK_EVERY).await;
    }
}
