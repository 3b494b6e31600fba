//! The world of one seed: its machines and processes, and the loop that moves them on. In each step turmoil delivers
//! what is due, then each process runs for the length of the step.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, UNIX_EPOCH};

use madang_rules::fault_switch::FaultSwitch;
use madang_service::notifications::PushMessage;
use madang_storage::{CacheUpdates, ScannedRows};
use madang_tests::schedule::Dice;
use parking_lot::Mutex;
use turmoil::Sim;

use crate::machine::{CLIENTS, Machine, MachineRole};
use crate::plan::Plan;
use crate::process::Process;
use crate::push_webhook::PushRequests;
use crate::{libc_hooks, scenario, scripts, timeline};

/// Every wait has a shorter limit, so only a client that never ends gets here.
const LASTS_MS_MAX: u64 = 600_000;
/// Segments that a stream of turmoil holds; it has no flow control.
const SEGMENTS_MAX: usize = 1 << 16;

type NetworkChange = Box<dyn FnOnce(&mut Sim<'static>) + Send>;

/// What decides a run.
#[derive(Clone, Copy, Default, clap::Args)]
pub(crate) struct SeedRun {
    pub(crate) seed: u64,
    /// The script that names the steps
    #[arg(long, value_parser = scripts::find)]
    pub(crate) script: Option<usize>,
    /// So many nodes, whatever the seed says
    #[arg(long)]
    pub(crate) nodes: Option<u8>,
    /// So many gateways, whatever the seed says
    #[arg(long)]
    pub(crate) gateways: Option<u8>,
    /// Disks take up to so many milliseconds for a job, whatever the seed says
    #[arg(long)]
    pub(crate) disk_ms: Option<u64>,
    /// Nodes acknowledge before the commit, to show that this is found
    #[arg(long)]
    pub(crate) ack_before_commit: bool,
    /// Nodes log a repeated send or press again, to show that this is found
    #[arg(long)]
    pub(crate) without_dedup: bool,
    /// Scans miss the rows that wait in memory, to show that this is found
    #[arg(long)]
    pub(crate) without_waiting_rows: bool,
    /// One write misses the row cache of the first node, to show that this is found
    #[arg(long)]
    pub(crate) stale_cached_row: bool,
    /// The nodes have the fault that the script names as its negative control
    #[arg(long, requires = "script")]
    pub(crate) control: bool,
    /// Gateways use their cache without a lease, to show that this is found
    #[arg(long)]
    pub(crate) cache_ignores_lease: bool,
    /// Gateways keep what an event has outdated, to show that this is found
    #[arg(long)]
    pub(crate) cache_ignores_stamp: bool,
    /// Which processor to use
    #[arg(long)]
    pub(crate) processor: Option<usize>,
}

impl SeedRun {
    /// The arguments that choose its script, its numbers of nodes and gateways, and its disks.
    pub(crate) fn choices(&self) -> Vec<String> {
        let script = self.script.map(|position| format!("--script={}", scripts::at(position).0));
        let nodes = self.nodes.map(|nodes| format!("--nodes={nodes}"));
        let disks = self.disk_ms.map(|disk_ms| format!("--disk-ms={disk_ms}"));
        let gateways = self.gateways.map(|gateways| format!("--gateways={gateways}"));
        [script, nodes, gateways, disks].into_iter().flatten().collect()
    }
}

pub(crate) struct World {
    pub(crate) plan: Plan,
    /// Those of the nodes; the last ones are spare at first.
    pub(crate) machines: Vec<Machine>,
    /// Those of the gateways. Their numbers follow those of the nodes.
    pub(crate) gateways: Vec<Machine>,
    /// What the push service has taken.
    pub(crate) pushes: Mutex<Vec<PushMessage>>,
    /// How long it takes for each.
    pub(crate) push_takes: Mutex<Duration>,
    /// What it has received, if it is a webhook.
    pub(crate) push_requests: Mutex<PushRequests>,
    outside: Machine,
    /// When the next step begins.
    next_ms: AtomicU64,
    processes: Mutex<Vec<&'static Process>>,
    seeds: Mutex<Dice>,
    network_changes: Mutex<Vec<NetworkChange>>,
}

impl World {
    /// Starts a process with the next step.
    pub(crate) fn spawn<F: Future<Output = ()> + 'static>(
        &self,
        machine: &'static Machine,
        main: impl FnOnce() -> F + Send + 'static,
    ) -> &'static Process {
        let process = Process::start(machine, (self.seeds.lock().throw(), self.next_ms.load(SeqCst)), main);
        self.processes.lock().push(process);
        process
    }

    /// Starts the nodes with which the cluster begins.
    pub(crate) fn install_first_nodes(&'static self) {
        let first = &self.machines[..self.plan.nodes.into()];
        let seeds: Vec<String> = first.iter().map(Machine::peer_address).collect();
        first.iter().for_each(|machine| machine.install(self, seeds.clone()));
    }

    /// Starts a gateway with an empty disk. Its seeds are all machines that may ever run a node.
    pub(crate) fn install_gateway(&'static self, gateway: &'static Machine) {
        gateway.install(self, self.machines.iter().map(Machine::peer_address).collect());
    }

    /// The machines of the nodes, then those of the gateways.
    pub(crate) fn all_machines(&self) -> impl Iterator<Item = &Machine> {
        self.machines.iter().chain(&self.gateways)
    }

    /// Each pair of those machines, once.
    pub(crate) fn all_links(&self) -> Vec<(&Machine, &Machine)> {
        let pairs = self.all_machines().flat_map(|from| self.all_machines().map(move |to| (from, to)));
        pairs.filter(|(from, to)| from.number < to.number).collect()
    }

    /// Changes the network before the next step.
    pub(crate) fn change_network(&self, change: impl FnOnce(&mut Sim<'static>) + Send + 'static) {
        self.network_changes.lock().push(Box::new(change));
    }

    /// Lets time pass in which no node runs.
    pub(crate) fn suspend_all(&self, time: Duration) {
        for machine in self.all_machines() {
            machine.skipped_ms.fetch_add(time.as_millis() as u64, SeqCst);
        }
    }

    pub(crate) fn in_service(&'static self) -> Vec<&'static Machine> {
        self.machines.iter().filter(|machine| machine.is_in_service()).collect()
    }

    fn network(&'static self) -> Sim<'static> {
        let mut network = turmoil::Builder::new()
            .rng_seed(self.plan.seed)
            .epoch(UNIX_EPOCH)
            .simulation_duration(Duration::MAX)
            .tick_duration(Duration::from_millis(self.plan.step_ms))
            .min_message_latency(Duration::ZERO)
            .max_message_latency(Duration::from_millis(self.plan.latency_ms_max))
            .tcp_capacity(SEGMENTS_MAX)
            .build();
        for machine in self.all_machines().chain([&self.outside]) {
            network.host(machine.ip(), || machine.kernel.boot());
        }
        network
    }

    fn step(&'static self, network: &mut Sim<'static>) {
        std::mem::take(&mut *self.network_changes.lock()).into_iter().for_each(|change| change(network));
        network.step().expect("no kernel fails");
        let from_ms = self.next_ms.fetch_add(self.plan.step_ms, SeqCst);
        timeline::set_time(from_ms);
        self.processes.lock().retain(|process| !process.has_ended.load(SeqCst));
        let processes = self.processes.lock().clone();
        for process in processes {
            if process.pauses.load(SeqCst) == 0 && !process.has_ended.load(SeqCst) {
                process.take_turn(from_ms, from_ms + self.plan.step_ms);
                if process.has_ended.load(SeqCst) {
                    process.machine.kill(self);
                }
            }
        }
    }
}

/// Runs a seed, writes what came of it, and ends this process.
pub(crate) fn run(run: SeedRun) -> ! {
    libc_hooks::stay_on_one_processor(run.processor);
    madang_cluster::name_program("the simulator");
    let (mut plan, steps) = match run.script.map(|position| scripts::at(position).1()) {
        Some(script) => (Plan { seed: run.seed, ..script.plan }, Some(script.steps)),
        None if run.nodes.is_some() => (Plan::of(run.seed), None),
        None => (Plan::of(run.seed).with_automatic_shards_by_seed(), None),
    };
    if let Some(nodes) = run.nodes {
        plan = plan.with_nodes(nodes);
    }
    if steps.is_none() {
        plan = plan.with_gateways(run.gateways).with_slow_world_by_seed();
    }
    plan.disk_ms_max = run.disk_ms.unwrap_or(plan.disk_ms_max);
    let switches = [
        (run.ack_before_commit, FaultSwitch::AckBeforeCommit),
        (run.without_dedup, FaultSwitch::WithoutDedup),
        (run.cache_ignores_lease, FaultSwitch::CacheIgnoresLease),
        (run.cache_ignores_stamp, FaultSwitch::CacheIgnoresStamp),
        (run.control, plan.control.unwrap_or_default().0),
    ];
    if let Some((_, switch)) = switches.into_iter().find(|(is_on, _)| *is_on) {
        plan.fault_switch = switch;
    }
    if run.without_waiting_rows {
        plan.scanned_rows = ScannedRows::WithoutWaiting;
    }
    if run.stale_cached_row {
        plan.cache_updates = CacheUpdates::WithoutOne { after: 10 };
    }
    timeline::begin(&plan);
    let (last_node, disk_ms_max) = (plan.nodes + plan.spares, plan.disk_ms_max);
    let world: &'static World = Box::leak(Box::new(World {
        machines: (1..=last_node)
            .map(|number| Machine::new(number, MachineRole::Node, disk_ms_max))
            .collect(),
        gateways: (1..=plan.gateways)
            .map(|number| Machine::new(last_node + number, MachineRole::Gateway, disk_ms_max))
            .collect(),
        pushes: Mutex::default(),
        push_takes: Mutex::new(Duration::from_millis(20)),
        push_requests: Mutex::default(),
        outside: Machine::new(CLIENTS, MachineRole::Node, 0),
        next_ms: AtomicU64::new(0),
        processes: Mutex::default(),
        seeds: Mutex::new(Dice::new(!plan.seed)),
        network_changes: Mutex::default(),
        plan,
    }));
    let mut network = world.network();
    let outside = match steps {
        Some(steps) => world.spawn(&world.outside, move || steps.run(world)),
        None => world.spawn(&world.outside, move || scenario::run(world)),
    };
    while !outside.has_ended.load(SeqCst) {
        if world.next_ms.load(SeqCst) > LASTS_MS_MAX {
            timeline::complain(format!("the run has not ended after {LASTS_MS_MAX} ms"));
            break;
        }
        world.step(&mut network);
    }
    timeline::end()
}
