//! What the process of a node runs: the real node, with the settings and limits of the plan.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::path::PathBuf;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::options::{ActorOptions, OnOff};
use madang_cluster::{Cluster, ClusterOptions, Leader};
use madang_model::id::ShardId;
use madang_model::row::PushAddress;
use madang_node::config::{Layers, LiveConfig};
use madang_node::edge::EdgeConfig;
use madang_node::mail::{MailFailure, MailSink, OutgoingMail};
use madang_node::serve::{DiskWatch, Overrides, RunningNode};
use madang_node::telemetry::Metrics;
use madang_service::notifications::{PushGateway, PushMessage, PushOutcome, PushWays};
use madang_storage::{DataDisk, LogOptions, LogWriter, StateOptions};
use madang_tests::workload::Workload;
use tokio::sync::{Notify, watch};
use tokio::task::spawn_local;

use crate::machine::Machine;
use crate::timeline::{self, complain, note};
use crate::world::World;
use crate::{process, push_webhook};

/// Rare paths, and the metrics that count them.
const COUNTED_PATHS: [(&str, &str); 6] = [
    ("feed pulled", "feed_asks_total"),
    ("feed skipped", "feed_skips_total"),
    ("gap read from the log", "feed_heal_reads_total"),
    ("queue of commands full", "command_overloads_total"),
    ("queue of the log full", "log_overloads_total"),
    ("file fetched later", "files_copied_total"),
];

/// The same for metrics that only some nodes have.
const GATEWAY_PATHS: [(&str, &str); 2] =
    [("operation forwarded", "forwarded_operations_total"), ("cache hit", "cache_hits_total")];

/// The code of the last link that a node has mailed.
pub(crate) static MAILED: Mutex<String> = Mutex::new(String::new());

/// What the SMTP server responds to each mail; `None`: it takes them.
pub(crate) static MAIL_FAILURE: Mutex<Option<MailFailure>> = Mutex::new(None);

/// How often a node has begun to lead a shard.
pub(crate) static LEADS_BEGUN: AtomicU64 = AtomicU64::new(0);

/// A node, as the other processes see it.
#[derive(Default)]
pub(crate) struct NodeHandle {
    /// Asks it to stop, as SIGTERM does.
    pub(crate) terminate: Notify,
    started: OnceLock<(Cluster, Arc<Metrics>)>,
}

impl NodeHandle {
    /// `None`: it is starting.
    pub(crate) fn cluster(&self) -> Option<&Cluster> {
        self.started.get().map(|(cluster, _)| cluster)
    }

    /// Its metrics, without `madang_` in front. Ages are wrong: they go by the clock of the caller.
    pub(crate) fn metrics(&self) -> BTreeMap<String, f64> {
        let text =
            self.started.get().map(|(_, metrics)| metrics.encode().expect("a text")).unwrap_or_default();
        let values = text.lines().filter_map(|line| line.strip_prefix("madang_")?.rsplit_once(' '));
        values.filter_map(|(name, value)| Some((name.to_owned(), value.parse().ok()?))).collect()
    }

    /// Adds what it has counted to the run's paths, and complains of failures.
    pub(crate) fn count_paths(&self) {
        let metrics = self.metrics();
        let records =
            self.cluster().map(|cluster| cluster.supervisor().panic_switch().records()).unwrap_or_default();
        let asked_for: u64 = records.values().map(|record| record.panics).sum();
        if !metrics.is_empty() && metrics["actor_restarts_total"] > asked_for as f64 {
            complain("an actor or a task has failed and was started again".to_owned());
        }
        for (path, metric) in COUNTED_PATHS.iter().filter(|_| !metrics.is_empty()) {
            timeline::count_path(path, metrics[*metric] as u64);
        }
        for (path, metric) in GATEWAY_PATHS {
            let series = metrics.iter().filter(|(name, _)| name.starts_with(metric));
            timeline::count_path(path, series.map(|(_, value)| *value as u64).sum());
        }
    }
}

/// Runs a node until it ends, as `madang serve` does.
pub(crate) async fn run(
    world: &'static World,
    machine: &'static Machine,
    (folder, seeds): (PathBuf, Vec<String>),
    handle: Arc<NodeHandle>,
) {
    if world.plan.has_push_webhook {
        push_webhook::start(world, machine).expect("a push service");
    }
    let (disk, overrides, is_new) =
        (DiskWatch::default(), PlanOverrides(world, machine.number), !folder.exists());
    let config =
        LiveConfig::fixed(settings(world, machine, folder, &seeds).load().expect("good settings").config);
    let started = tokio::select! {
        started = RunningNode::start_with(config, &disk, &overrides) => started,
        () = handle.terminate.notified() => return,
    };
    let node = match started {
        Ok(node) => node,
        Err(error) if machine.is_gateway() => return give_up(world, machine, error.to_string()),
        Err(error) if is_new && !error.to_string().contains("was removed") => {
            return complain(format!("{machine} does not start: {error}"));
        }
        // Right if it was removed. Otherwise the cluster does not become whole.
        Err(error) => {
            note(format_args!("does not start again: {error}"));
            return machine.retire(world);
        }
    };
    note(format_args!("serves, with the id {}", node.identity().1));
    handle.started.get_or_init(|| (node.cluster().clone(), node.metrics().clone()));
    if !machine.is_gateway() {
        spawn_local(note_leaders(node.cluster().clone()));
    }
    let is_removed = tokio::select! {
        () = handle.terminate.notified() => false,
        _ = node.removed() => true,
        why = node.refused() => return give_up(world, machine, why),
        failed = node.supervisor().failed() => return complain(format!("{machine} ends: {failed}")),
        error = disk.failed() => return complain(format!("{machine} ends: {error}")),
    };
    if node.renewal().is_some() {
        complain(format!("the rows of {machine} differ from those of the others"));
    }
    note(format_args!("stops{}", if is_removed { ": it is no longer part of the cluster" } else { "" }));
    if let Err(error) = node.stop(Duration::from_millis(world.plan.stop_ms_max)).await {
        complain(format!("{machine} does not stop cleanly: {error}"));
    }
    if is_removed {
        machine.retire(world);
    }
}

fn give_up(world: &'static World, machine: &'static Machine, why: String) {
    note(format_args!("is refused: {why}"));
    *machine.refusal.lock() = Some(why);
    machine.retire(world);
}

async fn note_leaders(cluster: Cluster) {
    let (mut slots, mut noted) = (cluster.known_shards().watch(), 0);
    while let Ok(now) = slots.wait_for(move |slots| slots.shards() > noted).await.map(|slots| *slots) {
        for shard in now.all().skip(noted.into()) {
            spawn_local(note_leader(shard, cluster.leader(shard).expect("a shard")));
        }
        noted = now.shards();
    }
}

async fn note_leader(shard: ShardId, mut leader: watch::Receiver<Leader>) {
    while leader.wait_for(|leader| *leader == Leader::Here).await.is_ok() {
        LEADS_BEGUN.fetch_add(1, SeqCst);
        note(format_args!("leads shard {shard}"));
        if leader.wait_for(|leader| *leader != Leader::Here).await.is_ok() {
            note(format_args!("no longer leads shard {shard}"));
        }
    }
}

fn settings(world: &World, machine: &Machine, folder: PathBuf, seeds: &[String]) -> Layers {
    let plan = &world.plan;
    let is_alone = seeds == [machine.peer_address()];
    let own = [
        ("node.data_dir", folder.display().to_string()),
        ("http.listen", machine.http_address().to_string()),
        ("peer.listen", machine.peer_address()),
        if is_alone { ("peer.single", "true".to_owned()) } else { ("peer.seeds", seeds.join(",")) },
        ("peer.secret", crate::operator::SECRET.to_owned()),
        // The users of all scripts and schedules sign up by themselves.
        ("auth.sign_up", "open".to_owned()),
        ("safety.admins", Workload::host_of(&plan.name())),
    ];
    let always = [
        ("auth.argon2_memory_kib", 8),
        ("auth.argon2_iterations", 1),
        ("files.disk_free_bytes_min", 1),
        ("http.connections_max", 200),
        ("limits.live_idle_ms", 5_000),
        // All clients have one address.
        ("limits.logins_per_minute", 0),
        ("limits.password_changes_per_minute", 0),
        ("limits.requests_per_minute", 0),
        ("limits.sign_ups_per_minute", 0),
        ("storage.compare_every_ms", 1_000),
    ];
    let always = always.map(|(key, value)| (key, value.to_string()));
    let role = machine.is_gateway().then(|| ("gateway.enabled", "true".to_owned()));
    let settings: BTreeMap<&str, String> = own
        .into_iter()
        .chain(always)
        .chain(role)
        .chain(plan.settings.clone())
        .chain(machine.settings())
        .collect();
    let variable = |key: &str| format!("MADANG_{}", key.replace('.', "__").to_uppercase());
    let environment = settings.into_iter().map(|(key, value)| (variable(key), value)).collect();
    Layers { environment, ..Layers::default() }
}

/// Lower seeds keep the timing with which they were saved.
const TURNS_FROM_SEED: u64 = 21_500;
/// The push service takes a second longer for the webhook device with this address.
pub(crate) const SLOW_PHONE: &str = "slow";

/// With the number of the machine.
struct PlanOverrides(&'static World, u8);

impl Overrides for PlanOverrides {
    fn guard_of_listed_names(&self) -> OnOff {
        OnOff::Off
    }

    fn mail_sink(&self) -> Option<MailSink> {
        Some(Arc::new(|mail: &OutgoingMail| {
            if let Some(failure) = MAIL_FAILURE.lock().expect("no panic").clone() {
                return Err(failure);
            }
            if let Some(code) = mail.code() {
                code.clone_into(&mut MAILED.lock().expect("no panic"));
            }
            Ok(())
        }))
    }

    fn stores(&self, log: &mut LogOptions, state: &mut StateOptions) {
        // The free space of the real disk differs from run to run.
        (log.disk, state.disk) = (DataDisk::default(), DataDisk::default());
        state.merges_files = false;
        state.scanned_rows = self.0.plan.scanned_rows;
        if self.1 == 1 {
            state.cache_updates = self.0.plan.cache_updates;
        }
        log.run_writer = Some(|writer| drop(spawn_local(write_log(writer))));
        if let Some(limits) = &self.0.plan.limits {
            log.queue_items_max = limits.log_queue_items_max;
            log.tail_bytes_max = limits.log_tail_bytes_max;
            // Rows leave the memory after nearly every entry, after some, or once a second.
            state.waiting_bytes_max = 1 << (8 + 4 * (self.0.plan.seed % 4));
            // No row, about one new row, some, or all. Replicas have different sizes, so that their sums show a stale row.
            let sizes = [0, state.row_cache_bytes, 16 << 10, 1, 256 << 10];
            state.row_cache_bytes =
                sizes[((self.0.plan.seed % 5) as usize + usize::from(self.1)) % sizes.len()];
        }
    }

    fn cluster(&self, options: &mut ClusterOptions) {
        options.fault_switch = self.0.plan.fault_switch;
        // The cores of the real machine must not decide.
        options.splits.cores = 2;
        let Some(limits) = &self.0.plan.limits else { return };
        options.queue_commands_max = limits.queue_commands_max;
        // Its few shards stand for many in two of three seeds.
        if !self.0.plan.seed.is_multiple_of(3) {
            options.quiet_from_shards = 0;
        }
        options.raft.feed_batches_max = limits.feed_batches_max;
        options.raft.log_entries_kept = limits.log_entries_kept;
        options.raft.purge_entries_min = limits.log_entries_kept.max(1);
    }

    fn actors(&self, options: &mut ActorOptions) {
        if let Some(limits) = &self.0.plan.limits {
            options.feed_batches_ahead_max = options.feed_batches_ahead_max.min(limits.feed_batches_max);
        }
    }

    fn edge(&self, config: &mut EdgeConfig) {
        let plan = &self.0.plan;
        if plan.limits.is_some() && plan.seed >= TURNS_FROM_SEED {
            // No seed has the load of a busy node. So a node takes requests in turns always, now and then, or never.
            let thresholds = [0, 0, 0, 1, 1, 2, config.busy_after_requests];
            config.busy_after_requests =
                thresholds[((plan.seed % 7) as usize + usize::from(self.1)) % thresholds.len()];
        }
    }

    fn push_gateway(&self, configured: Arc<dyn PushGateway>) -> Arc<dyn PushGateway> {
        if self.0.plan.has_push_webhook { configured } else { Arc::new(NotedPushes(self.0)) }
    }
}

/// A batch is in the files only once its sync has ended, so a kill loses what a power cut would lose of the log.
async fn write_log(mut writer: LogWriter) {
    while let Some(batch) = poll_fn(|cx| writer.poll_batch(cx.waker())).await {
        let process = process::current().expect("a process");
        let takes = process.disk_delay() + *process.machine.sync_takes.lock();
        tokio::time::sleep(takes).await;
        writer.write(batch);
    }
}

/// Push services without HTTP. Only the webhook ever asks for a pause.
struct NotedPushes(&'static World);

impl PushGateway for NotedPushes {
    fn ways(&self) -> PushWays {
        PushWays { has_webhook: true, has_fcm: true, ..PushWays::default() }
    }

    fn check(&self, _: &PushAddress) -> Result<(), String> {
        Ok(())
    }

    fn send(&self, push: PushMessage) -> BoxFuture<'static, PushOutcome> {
        let is_slow = matches!(&push.address, PushAddress::Webhook(address) if address == SLOW_PHONE);
        let (world, takes) = (self.0, *self.0.push_takes.lock() + Duration::from_secs(is_slow.into()));
        let is_webhook = matches!(push.address, PushAddress::Webhook(_));
        let pause = is_webhook
            .then(|| world.push_requests.lock().receive(&format!("{} {}", push.to, push.id)))
            .flatten();
        async move {
            tokio::time::sleep(takes).await;
            if pause.is_some() {
                return PushOutcome::Later { after: pause, why: "429 Too Many Requests".to_owned() };
            }
            note(format_args!("notifies {} of seq {:?}", push.to, push.seq));
            world.pushes.lock().push(push);
            PushOutcome::Taken
        }
        .boxed()
    }
}
