//! Runs seeds, each in a process of its own, so that no static of any library carries over from one to the next.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use indicatif::ProgressBar;
use parking_lot::Mutex;

use crate::outcome::{OUTCOME_FILE, Outcome, TIMELINE_FILE};
use crate::plan::{GATEWAYS_MAX, MACHINES_MAX, NODES_MAX};
use crate::scripts;
use crate::world::SeedRun;

/// A seed takes seconds. After this a task is taken to run without ever waiting, so that simulated time stands still.
const HANGS_AFTER: Duration = Duration::from_secs(300);
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// Memory, where there is such a folder: a sync costs nothing there.
const MEMORY_FOLDER: &str = "/dev/shm";
/// So much of it must be free; containers often have less.
const MEMORY_BYTES_MIN: u64 = 1 << 30;

#[derive(clap::Args)]
pub(crate) struct Campaign {
    /// Run this seed alone, and keep its timeline
    #[arg(long, conflicts_with_all = ["first", "count"])]
    seed: Option<u64>,
    /// Begin no seed after so many seconds
    #[arg(long, default_value_t = 60)]
    seconds: u64,
    /// The first seed [default: any]
    #[arg(long)]
    first: Option<u64>,
    /// Run no more seeds than this
    #[arg(long)]
    count: Option<u64>,
    /// So many nodes, and splits until each can lead a shard [default: the seed decides]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=i64::from(NODES_MAX)))]
    nodes: Option<u8>,
    /// So many gateways [default: the seed decides]
    #[arg(long, value_parser = clap::value_parser!(u8).range(0..=i64::from(GATEWAYS_MAX)), conflicts_with = "script")]
    gateways: Option<u8>,
    /// Run the script that has this text in its name; seeds then decide only the timing
    #[arg(long, value_parser = scripts::find, conflicts_with = "nodes")]
    script: Option<usize>,
    /// Disks take up to so many milliseconds for a job [default: the seed decides; in a script 8]
    #[arg(long)]
    disk_ms: Option<u64>,
    /// Seeds that run at once [default: one for each processor]
    #[arg(long)]
    jobs: Option<usize>,
}

#[derive(Default)]
struct Totals {
    seeds: u64,
    failed: Vec<u64>,
    took: Duration,
    outcome: Outcome,
}

impl Campaign {
    pub(crate) fn run(self) -> ExitCode {
        let first = self.seed.or(self.first).unwrap_or_else(|| rand::random::<u32>().into());
        let count = self.seed.map(|_| 1).or(self.count).unwrap_or(u64::MAX);
        let (next, totals, progress) =
            (AtomicU64::new(0), Mutex::new(Totals::default()), ProgressBar::new_spinner());
        let began = Instant::now();
        let work = |processor| {
            while began.elapsed().as_secs() < self.seconds.max(1)
                && let number = next.fetch_add(1, SeqCst)
                && number < count
            {
                let (seed, seed_began) = (first.wrapping_add(number), Instant::now());
                let Self { script, nodes, gateways, disk_ms, .. } = self;
                let run = SeedRun { seed, script, nodes, gateways, disk_ms, processor, ..SeedRun::default() };
                let (outcome, timeline) = run_seed(run);
                let mut totals = totals.lock();
                if !outcome.problems.is_empty() || self.seed.is_some() {
                    progress.suspend(|| println!("{}", hand_over(run, &outcome, &timeline)));
                }
                totals.add(seed, &outcome, seed_began.elapsed());
                progress.set_message(totals.line(first));
                progress.tick();
            }
        };
        let processors = thread::available_parallelism().map_or(1, usize::from);
        let jobs = self.jobs.unwrap_or(processors);
        let has_all = jobs >= processors && count > 1;
        thread::scope(|scope| {
            (0..jobs).for_each(|job| drop(scope.spawn(move || work(has_all.then_some(job)))))
        });
        progress.finish_and_clear();
        let totals = totals.into_inner();
        println!("{}\n{}", totals.line(first), totals.outcome);
        if totals.failed.is_empty() {
            return ExitCode::SUCCESS;
        }
        println!("failed: {:?}", totals.failed);
        ExitCode::FAILURE
    }
}

impl Totals {
    fn add(&mut self, seed: u64, outcome: &Outcome, took: Duration) {
        self.seeds += 1;
        self.failed.extend((!outcome.problems.is_empty()).then_some(seed));
        self.took += took;
        self.outcome.add(outcome);
    }

    fn line(&self, first: u64) -> String {
        let Self { seeds, failed, took, outcome } = self;
        let (simulated_s, failed) = (outcome.simulated_ms / 1_000, failed.len());
        let pace = outcome.simulated_ms as f64 / took.as_millis().max(1) as f64;
        format!(
            "{seeds} seeds from {first} on, {failed} failed; {simulated_s} s simulated, {pace:.1} times real time on each processor"
        )
    }
}

/// Answers what came of a seed, and its timeline.
pub(crate) fn run_seed(run: SeedRun) -> (Outcome, String) {
    let free = rustix::fs::statvfs(MEMORY_FOLDER).map_or(0, |disk| disk.f_bavail * disk.f_frsize);
    let place = if free >= MEMORY_BYTES_MIN { MEMORY_FOLDER.into() } else { env::temp_dir() };
    let folder = tempfile::Builder::new().prefix("madang-sim").tempdir_in(place).expect("a folder");
    let mut command = Command::new(env::current_exe().expect("this program"));
    command.current_dir(&folder).args(["child", &run.seed.to_string()]);
    command.args(run.ack_before_commit.then_some("--ack-before-commit"));
    command.args(run.without_dedup.then_some("--without-dedup"));
    command.args(run.without_waiting_rows.then_some("--without-waiting-rows"));
    command.args(run.stale_cached_row.then_some("--stale-cached-row"));
    command.args(run.control.then_some("--control"));
    command.args(run.cache_ignores_lease.then_some("--cache-ignores-lease"));
    command.args(run.cache_ignores_stamp.then_some("--cache-ignores-stamp"));
    command.args(run.choices());
    command.args(run.processor.map(|processor| format!("--processor={processor}")));
    // Each node would read the certificate authorities of the system several times, and calls nobody.
    command.env("SSL_CERT_FILE", "/dev/null").env_remove("SSL_CERT_DIR");
    let (mut child, began) = (command.spawn().expect("a process"), Instant::now());
    let nodes = run.script.map(|position| scripts::at(position).1().plan.nodes).or(run.nodes);
    let hangs_after = HANGS_AFTER * u32::from(nodes.map_or(1, |nodes| nodes.div_ceil(MACHINES_MAX)));
    while child.try_wait().expect("a process").is_none() && began.elapsed() < hangs_after {
        thread::sleep(LOOK_EVERY);
    }
    let status = child.kill().and_then(|()| child.wait()).expect("a process");
    let read = |name| fs::read_to_string(folder.path().join(name)).unwrap_or_default();
    let outcome = serde_json::from_str(&read(OUTCOME_FILE)).unwrap_or_else(|_| {
        let problem = format!("no outcome after {} s of real time ({status})", began.elapsed().as_secs());
        Outcome { problems: vec![problem], ..Outcome::default() }
    });
    (outcome, read(TIMELINE_FILE))
}

/// Keeps the timeline of a seed. Answers what is wrong, how to run it again, and where to read.
pub(crate) fn hand_over(run: SeedRun, outcome: &Outcome, timeline: &str) -> String {
    let (seed, choices) = (run.seed, run.choices().join(" "));
    let more = if choices.is_empty() { choices } else { format!(" ARGS='{choices}'") };
    let script = run.script.and_then(|position| scripts::at(position).0.rsplit("::").next());
    let folder = env::var_os("MADANG_FAILURES")
        .map_or_else(|| Path::new(env!("CARGO_TARGET_TMPDIR")).into(), PathBuf::from);
    let path = folder.join(format!("{}-{seed}.txt", script.unwrap_or("sim")));
    fs::create_dir_all(&folder).and_then(|()| fs::write(&path, timeline)).expect("the timeline can be kept");
    let verdict = if outcome.problems.is_empty() { "passed" } else { "FAILED" };
    let problems: String = outcome.problems.iter().map(|problem| format!("  {problem}\n")).collect();
    format!(
        "seed {seed} {verdict}\n{problems}  replay: make sim SEED={seed}{more}\n  timeline: {}",
        path.display()
    )
}
