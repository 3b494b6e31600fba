//! Promise: what people said is what everybody reads, through any number of crashes. Made-up chat logs are
//! played while the node is killed again and again, or each of three nodes in turn with the clients spread
//! over them, also while the cluster grows; the rooms must equal the logs.

use std::fmt::Write;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use madang_loadtest::client::{NodeUrls, Restarts};
use madang_loadtest::goose_attack::{AttackOptions, Tables};
use madang_loadtest::local::{KeepFiles, LocalCluster, REPLAY_SETTINGS};
use madang_loadtest::replay;
use madang_loadtest::replay::{ReplayGrowth, ReplayOptions, ReplayReport};
use madang_test_support::wait_until;
use madang_tests::address::own_address;
use madang_tests::cluster::{TestCluster, WHOLE_WITHIN};
use madang_tests::node::{Node, binary};
use tempfile::TempDir;

const FILES: usize = 4;
const LINES: usize = 600;
const NICKS: usize = 12;
const KILLS: usize = 3;
/// The hour of a log takes as long as three kills do, each with the ring whole again after it.
const RING_SPEED: f64 = 60.0;
/// A fifth of that hour takes as long as a node's joining, three splits and a few kills do.
const GROWTH_SPEED: f64 = 36.0;

#[tokio::test(flavor = "multi_thread")]
async fn a_replay_through_kills_reads_back_line_by_line() {
    let logs = logs(LINES);
    let data = tempfile::tempdir().unwrap();
    let address = own_address().http.to_string();
    let mut node = Node::start_at(data.path(), &address, &[]).await;
    let options = replay_of(logs.path(), NodeUrls::one(&node.url), "kills");
    let kills = async {
        // On a busy machine, signing up takes longer than all kills.
        wait_until("it plays", WHOLE_WITHIN, || options.is_playing.load(Ordering::Relaxed)).await;
        for _ in 0..KILLS {
            tokio::time::sleep(Duration::from_millis(1_000)).await;
            node.kill();
            node = Node::start_at(data.path(), &address, &[]).await;
        }
        node
    };
    let (report, node) = tokio::join!(replay::run(&options), kills);
    assert_equal(&report.unwrap(), KILLS);
    drop(node);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replay_over_three_nodes_through_a_kill_of_each_reads_back_line_by_line() {
    let logs = logs(LINES);
    let mut ring = TestCluster::on_loopback(3).await;
    let nodes = ring.urls().join(",").parse().unwrap();
    let options = ReplayOptions { speed: RING_SPEED, ..replay_of(logs.path(), nodes, "ring") };
    let is_over = AtomicBool::new(false);
    let play = async {
        let report = replay::run(&options).await;
        is_over.store(true, Ordering::Relaxed);
        report
    };
    let kills = async {
        for node in 0..3 {
            tokio::time::sleep(Duration::from_millis(2_500)).await;
            assert!(!is_over.load(Ordering::Relaxed), "over before node {} was killed", node + 1);
            ring.node_mut(node).kill();
            ring.node_mut(node).start_and_wait(WHOLE_WITHIN).await;
            ring.wait_whole(WHOLE_WITHIN).await;
        }
        ring
    };
    let (report, ring) = tokio::join!(play, kills);
    assert_equal(&report.unwrap(), ring.len());
    drop(ring);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replay_reads_back_line_by_line_while_nodes_join_and_die_and_shards_are_split() {
    let logs = logs(LINES / 5);
    let settings = [REPLAY_SETTINGS.as_slice(), &[("MADANG_RAFT__SHARDS", "2")]].concat();
    let mut cluster = LocalCluster::prepare_with(&binary(), 4, KeepFiles::No, &settings).unwrap();
    cluster.start_first(3).await.unwrap();
    let options =
        ReplayOptions { speed: GROWTH_SPEED, ..replay_of(logs.path(), cluster.nodes(3).unwrap(), "grow") };
    let growth = ReplayGrowth { shards: Some(5), kill_every: Some(Duration::from_secs(3)) };
    let report = replay::run_growing(&options, &mut cluster, growth).await;
    if !report.as_ref().is_ok_and(|report| report.differences == 0 && report.resets == 0) {
        cluster.keep_files();
    }
    let report = report.unwrap();
    assert_equal(&report, 1);
    assert_eq!((report.given_up, report.resets), (0, 0), "{report:?}");
    let grown = report.growth.unwrap();
    assert_eq!((grown.nodes, grown.shards), ([3, 4], [2, 5]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replay_reads_back_line_by_line_while_one_node_becomes_four_with_no_command() {
    let logs = logs(LINES / 5);
    let settings = [REPLAY_SETTINGS.as_slice(), &[("MADANG_RAFT__SPLIT_AFTER_MS", "1000")]].concat();
    let mut cluster = LocalCluster::prepare_with(&binary(), 4, KeepFiles::No, &settings).unwrap();
    cluster.start_first(1).await.unwrap();
    let options =
        ReplayOptions { speed: GROWTH_SPEED, ..replay_of(logs.path(), cluster.nodes(1).unwrap(), "alone") };
    let growth = ReplayGrowth { shards: None, kill_every: None };
    let report = replay::run_growing(&options, &mut cluster, growth).await.unwrap();
    assert_eq!((report.differences, report.given_up, report.resets), (0, 0, 0), "{report:?}");
    let grown = report.growth.unwrap();
    assert_eq!((grown.nodes, grown.shards), ([1, 4], [1, 8]));
}

fn replay_of(logs: &Path, nodes: NodeUrls, run_id: &str) -> ReplayOptions {
    let url = nodes.first().to_owned();
    ReplayOptions {
        nodes,
        log: logs.to_path_buf(),
        speed: 0.0,
        pipeline: None,
        restarts: Restarts::Tolerated,
        run_id: run_id.to_owned(),
        sign_ups_at_once: 4,
        command_timeout: Duration::from_secs(10),
        give_up_after: Duration::from_secs(120),
        attack: AttackOptions {
            url,
            users: 0,
            ramp: 500,
            goose_reports: Vec::new(),
            thresholds: Vec::new(),
            tables: Tables::Printed,
        },
        is_playing: Arc::default(),
    }
}

/// Every kill must have cost somebody the connection.
fn assert_equal(report: &ReplayReport, kills: usize) {
    assert_eq!(report.differences, 0, "{report:?}");
    assert!(report.reconnects >= kills as u64, "who noticed? Not much of a test: {report:?}");
}

fn logs(lines: usize) -> TempDir {
    let logs = tempfile::tempdir().unwrap();
    for number in 0..FILES {
        write_log(&logs.path().join(format!("day-{number}.raw.txt")), number, lines);
    }
    logs
}

/// A day of talk: joins, leaves, actions, texts with odd characters.
fn write_log(path: &Path, seed: usize, lines: usize) {
    let mut text = String::new();
    for line in 0..lines {
        let nick = format!("nick{}", (line * 7 + seed * 3 + line / 50) % NICKS);
        let minute = line / 10 % 60;
        match line % 40 {
            13 => writeln!(text, "=== {nick} [~{nick}@example.org] has joined #yard"),
            29 => writeln!(text, "=== {nick} [~{nick}@example.org] has left #yard []"),
            7 => writeln!(text, "[10:{minute:02}]  * {nick} waves, the {line}th time"),
            _ => writeln!(text, "[10:{minute:02}] <{nick}> {line}: 안녕, \"quoted\" \\ <b>&amp; tab\there"),
        }
        .unwrap();
    }
    std::fs::write(path, text).unwrap();
}
