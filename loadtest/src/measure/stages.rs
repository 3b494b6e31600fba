//! Where the CPU time of a send and of a delivery goes: nodes under load, looked at with `perf`. Every sample counts for
//! the innermost of our own functions on its stack, so what libraries and the kernel do for a stage is counted there.

mod overhead;

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use serde::Deserialize;

use super::is_wanted;
use crate::benchmark_page::{BenchmarkRow, write_row};
use crate::local::{KeepFiles, LocalCluster, server_binary};
use crate::program::{Program, loadtest, output, run};
use crate::run_outcome::RunOutcome;

const WARM_UP_S: u64 = 4;
const MEASURED_S: u64 = 26;
const SAMPLED_S: u64 = 18;
/// What the load test prints when everybody has signed up and begins to send.
const LAUNCHED: &str = "users launched";
/// Stages that the row names; the others are printed.
const NAMED: usize = 5;
const PERF_NEEDED: &str = "perf is needed (Debian: linux-perf)";

/// The first stage that fits counts, for each function from the innermost outwards: one of these is in its name, or
/// behind `^` begins it.
const STAGES: [(&str, &[&str]); 18] = [
    ("sockets", &["madang_node::edge::"]),
    ("session and JSON", &["madang_node::session::", "madang_protocol::", "madang_node::http::"]),
    (
        "operations and limits",
        &[
            "madang_node::operations::",
            "madang_node::content_filter::",
            "madang_node::rate_limit::",
            "madang_service::service::",
            "madang_actors::room::handle::",
        ],
    ),
    (
        "shard router and room actor",
        &[
            "madang_actors::room::",
            "madang_actors::session::shed::",
            "madang_actors::runtime::restartable_ref::",
            "madang_actors::runtime::reply::",
        ],
    ),
    (
        "batcher",
        &["madang_cluster::replication::batcher::", "madang_cluster::router::", "madang_cluster::cluster::"],
    ),
    ("log writer", &["madang_storage::log::"]),
    ("rows of the state", &["madang_storage::state::"]),
    (
        "records and commands as bytes",
        &["madang_model::row::", "madang_model::record::", "madang_rules::command::"],
    ),
    ("deciding", &["madang_rules::"]),
    ("links between nodes", &["madang_link::", "madang_cluster::peers::", "^ractor_cluster::"]),
    ("raft beside openraft", &["madang_cluster::replication::raft::"]),
    ("openraft", &["openraft::"]),
    ("dispatcher", &["madang_actors::feed::dispatcher::", "madang_actors::session::frame_encoder::"]),
    ("hubs", &["madang_actors::session::hub::", "madang_actors::session::outbound::"]),
    ("search index", &["madang_search", "madang_service::search::", "^tantivy"]),
    (OURS, &["madang_"]),
    ("files of rows", &["rocksdb::FlushJob", "rocksdb::CompactionJob", "rocksdb::BuildTable"]),
    ("mailboxes", &["^ractor::", "^actix::"]),
];
const OURS: &str = "other parts of madang";
const OTHERS: &str = "waking and switching tasks";

/// What is counted, and costs CPU time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum StageUnit {
    Sends,
    Deliveries,
}

/// A load under which nodes are looked at. Everybody sends the next message when the last one is acknowledged.
struct StagedLoad {
    name: &'static str,
    row: &'static str,
    counted: StageUnit,
    nodes: usize,
    users: u32,
    room_size: u32,
}

const LOADS: [StagedLoad; 3] = [
    StagedLoad {
        name: "sends",
        row: "CPU of a send by stage",
        counted: StageUnit::Sends,
        nodes: 1,
        users: 200,
        room_size: 1,
    },
    StagedLoad {
        name: "sends-ring",
        row: "CPU of a send by stage, three nodes",
        counted: StageUnit::Sends,
        nodes: 3,
        users: 200,
        room_size: 1,
    },
    StagedLoad {
        name: "deliveries",
        row: "CPU of a delivery by stage",
        counted: StageUnit::Deliveries,
        nodes: 1,
        users: 2_000,
        room_size: 10,
    },
];

/// The loads that can be looked at.
pub fn stage_names() -> impl Iterator<Item = &'static str> {
    LOADS.iter().map(|load| load.name)
}

#[derive(Deserialize)]
struct ChatCost {
    acks_per_s: f64,
    heard_per_s: f64,
    server_cpu_s_per_million_acks: Option<f64>,
    server_cpu_s_per_million_heard: Option<f64>,
}

/// Puts what is named, or every load, on nodes of its own, prints the share of each stage and writes the rows.
pub async fn stages(names: &[String], page: &Path) -> anyhow::Result<RunOutcome> {
    for load in LOADS.iter().filter(|load| is_wanted(names, load.name)) {
        let command = format!("make stages ARGS={}", load.name);
        write_row(page, &BenchmarkRow::here(load.row, load.look().await?, command))?;
    }
    Ok(RunOutcome::Clean)
}

impl StagedLoad {
    /// Samples the nodes under this load. Answers the largest stages in a few words.
    async fn look(&self) -> anyhow::Result<String> {
        let folder = tempfile::tempdir()?;
        let (report, samples) = (folder.path().join("chat.json"), folder.path().join("perf.data"));
        let cluster = LocalCluster::form(&server_binary(None), self.nodes, KeepFiles::No).await?;
        let pids: Vec<String> = cluster.pids().iter().map(ToString::to_string).collect();
        let mut load = Program::start(loadtest(&self.words(&cluster, &report)?)?.stdout(Stdio::piped()))?;
        wait_until_all_send(&mut load).await?;
        let counted = folder.path().join("counted.csv");
        let mut counting = count_events(&pids, &counted).context(PERF_NEEDED)?;
        let mut record = Command::new("perf");
        record.args(["record", "-q", "-F", "499", "-p", &pids.join(","), "--call-graph", "dwarf,16384"]);
        record.args(["-m", "4096", "-o"]).arg(&samples).args(["--", "sleep", &SAMPLED_S.to_string()]);
        let sampled = run(&mut record).await.context(PERF_NEEDED)?;
        ensure!(
            sampled.success(),
            "perf record ended with {sampled}; may this user look at other processes?"
        );
        ensure!(load.wait().await?.success(), "the load went wrong: no figures");
        let mut script = Command::new("perf");
        script.args(["script", "-F", "comm,tid,ip,sym", "--no-inline", "-i"]);
        script.arg(&samples).stderr(Stdio::null());
        let script = output(&mut script, &folder.path().join("script.txt")).await?;
        let stacks = stacks(&script);
        let chat: ChatCost = serde_json::from_str(&std::fs::read_to_string(&report)?)?;
        let (per_s, each) = match self.counted {
            StageUnit::Sends => (chat.acks_per_s, chat.server_cpu_s_per_million_acks),
            StageUnit::Deliveries => (chat.heard_per_s, chat.server_cpu_s_per_million_heard),
        };
        let each = each.context("the load test could not read the CPU time of the nodes")?;
        println!("\n{}: {per_s:.0}/s, {each:.1} µs of CPU each\n", self.name);
        let stages = told(counts(&stacks), each)?;
        let mut overhead = if counting.wait().await?.success() {
            overhead::events_each(&std::fs::read_to_string(&counted)?, per_s * SAMPLED_S as f64)
        } else {
            eprintln!("system calls were not counted: may this user read /sys/kernel/tracing?");
            Vec::new()
        };
        overhead.push(overhead::memory_shares(&stacks));
        let overhead = format!("in all stages {}", overhead.join(", "));
        println!("{overhead}");
        Ok(format!("{stages}; {overhead}"))
    }

    /// What the load test is told.
    fn words(&self, cluster: &LocalCluster, report: &Path) -> anyhow::Result<Vec<String>> {
        let words = format!(
            "chat --users {} --room-size {} --closed-loop --warm-up {WARM_UP_S} --duration {MEASURED_S} \
             --hear-rows-every 1000",
            self.users, self.room_size
        );
        let mut words: Vec<String> = words.split(' ').map(str::to_owned).collect();
        for pid in cluster.pids() {
            words.extend(["--server-pid".to_owned(), pid.to_string()]);
        }
        let urls: Vec<String> = cluster.nodes(self.nodes)?.iter().map(str::to_owned).collect();
        words.extend(["--url".to_owned(), urls.join(","), "--report-json".to_owned()]);
        words.push(report.to_string_lossy().into_owned());
        Ok(words)
    }
}

/// Signing up takes as long as it takes, and costs far more than sending.
async fn wait_until_all_send(load: &mut Program) -> anyhow::Result<()> {
    let said = load.take_stdout().context("the load test says nothing")?;
    let (launched, heard) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || {
        let mut launched = Some(launched);
        // To the end, or it would stop at a full pipe.
        for line in BufReader::new(said).lines().map_while(Result::ok) {
            if line.contains(LAUNCHED)
                && let Some(launched) = launched.take()
            {
                // Nobody waits any more if the measurement was ended.
                let _ = launched.send(());
            }
        }
    });
    heard.await.context("the load test has ended before everybody sent")?;
    tokio::time::sleep(Duration::from_secs(WARM_UP_S)).await;
    Ok(())
}

/// Counts events of the nodes into a file, for as long as they are sampled.
fn count_events(pids: &[String], file: &Path) -> anyhow::Result<Program> {
    let events = overhead::COUNTED.map(|(event, _)| event).join(",");
    let mut stat = Command::new("perf");
    stat.args(["stat", "-x,", "-e", &events, "-p", &pids.join(","), "-o"]).arg(file);
    Program::start(stat.args(["--", "sleep", &SAMPLED_S.to_string()]))
}

/// The functions of each sample in what `perf script` prints, the innermost first.
fn stacks(text: &str) -> Vec<Vec<&str>> {
    let stacks = text.split("\n\n").map(|sample| -> Vec<&str> {
        // Before the name stands the address.
        sample
            .trim_matches('\n')
            .lines()
            .skip(1)
            .filter_map(|line| Some(line.trim().split_once(' ')?.1))
            .collect()
    });
    stacks.filter(|stack| !stack.is_empty()).collect()
}

/// Samples of each stage.
fn counts(stacks: &[Vec<&str>]) -> BTreeMap<&'static str, usize> {
    let mut counts = BTreeMap::new();
    for stack in stacks {
        *counts.entry(stage_of(stack)).or_default() += 1;
    }
    counts
}

fn stage_of(stack: &[&str]) -> &'static str {
    let fits = |function: &str, part: &str| match part.strip_prefix('^') {
        Some(begin) => function.trim_start_matches('<').starts_with(begin),
        None => function.contains(part),
    };
    let stage = |function| STAGES.iter().find(|(_, parts)| parts.iter().any(|part| fits(function, part)));
    // Sockets and threads work for whoever calls them.
    let mut callers = stack.iter().copied().filter(|function| !fits(function, "^madang_system::"));
    callers.find_map(stage).map_or(OTHERS, |(name, _)| name)
}

/// Prints all stages of what takes `each_us`; answers the largest in a few words.
fn told(counts: BTreeMap<&'static str, usize>, each_us: f64) -> anyhow::Result<String> {
    if !counts.keys().any(|name| ![OTHERS, OURS].contains(name)) {
        bail!("perf told no names of functions: no figures");
    }
    let total = counts.values().sum::<usize>() as f64;
    let mut counts: Vec<_> = counts.into_iter().collect();
    counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let mut named = Vec::new();
    for (number, (name, count)) in counts.into_iter().enumerate() {
        let percent = 100.0 * count as f64 / total;
        println!("{name:<32} {percent:>5.1} % {:>6.1} µs", each_us * percent / 100.0);
        if number < NAMED {
            named.push(format!("{name} {percent:.0} %"));
        }
    }
    Ok(format!("{each_us:.0} µs: {}", named.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_counts_for_the_innermost_function_of_ours() {
        let text = "tokio 1\n  7f memcpy\n  55 madang_storage::log::append\n  55 madang_cluster::replication::raft::write\n\n\
                    tokio 1\n  7f epoll_wait\n\ntokio 1\n  55 <ractor::actor::Actor>::run\n  55 madang_node::start\n";
        assert_eq!(counts(&stacks(text)), BTreeMap::from([("log writer", 1), (OTHERS, 1), ("mailboxes", 1)]));
    }

    #[test]
    fn every_module_that_a_stage_names_exists() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let manifest = std::fs::read_to_string(root.join("Cargo.toml")).unwrap();
        let members = manifest.split_once("members = [").unwrap().1.split_once(']').unwrap().0;
        let members: Vec<&str> = members.split('"').skip(1).step_by(2).collect();
        for part in STAGES.iter().flat_map(|(_, parts)| *parts).filter(|part| part.ends_with("::")) {
            let Some((layer, module)) = part.strip_prefix("madang_").and_then(|part| part.split_once("::"))
            else {
                continue;
            };
            let folder = members.iter().find(|folder| folder.rsplit('/').next() == Some(layer));
            let folder = folder.unwrap_or_else(|| panic!("{part}: the workspace has no such crate"));
            let module = root.join(folder).join("src").join(module.trim_end_matches("::").replace("::", "/"));
            let is_there = module.is_dir() || module.with_extension("rs").is_file();
            assert!(is_there, "{part} is no module any more: which one does this stage stand for now?");
        }
    }
}
