//! Promise: people who test with goose keep its tools. `chat` and `mixed-day` follow its test plan and its controllers,
//! its report counts what was done, and the scenario that `docs/loadtest.md` shows works. So does each bundled one.

use std::fs::{self, File};
use std::net::SocketAddrV4;
use std::process::{Child, Command};
use std::time::Duration;

use madang_loadtest::client::NodeUrls;
use madang_loadtest::goose::GooseAttack;
use madang_loadtest::goose::config::GooseConfiguration;
use madang_loadtest::local::SCENARIO_SETTINGS;
use madang_loadtest::meters::counted;
use madang_loadtest::spike::{Spike, SpikeOptions};
use madang_test_support::{ask_until, wait_until};
use madang_tests::address::own_address;
use madang_tests::node::Node;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

mod life;

#[path = "../../../loadtest/examples/own_scenario.rs"]
#[allow(dead_code, reason = "its `main` reads the command line")]
mod own_scenario;

const WITHIN: Duration = Duration::from_secs(120);
/// Four users, of whom three leave and come again.
const PLAN: &str = "4,1s;4,1s;1,1s;1,1s;4,1s;4,1s;0,1s";
/// Each scenario at its smallest size, and a request that must succeed in it.
const SMALLEST_RUNS: &[(&str, &str)] = &[
    ("replay --log yard.txt", "send"),
    ("chat --users 4 --room-size 2 --rate 10 --warm-up 0 --duration 2", "hear"),
    ("hot-room --members 4 --rate 10 --hot 2 --drain 1 --normal-rooms 1 --calm 1", "hot ack"),
    (
        "live-stream --watchers 4 --arrive 1 --rate 4 --joins 2 --hearts 4 --duration 1 --normal-rooms 1 --calm 1",
        "delivery",
    ),
    ("join-storm --people 10 --gates 2 --joins-per-s 5 --storm 2 --normal-rooms 1 --calm 1", "join"),
    ("fetch-storm --readers 2 --messages 1000 --waves 1 --normal-rooms 1 --calm 1", "old page"),
    ("presence-flap --people 10 --share 20 --calm 1 --flap 2", "connect again"),
    ("history --rooms-of 1000 --readers 1 --read 1", "deep page"),
    ("idle --connections 10 --steps 2 --step 1 --hold 1", "connect"),
    ("reconnect-storm --connections 4 --storm 2 --normal-rooms 1 --calm 1", "level"),
    ("mixed-day --users 4 --messages 5 --day-seconds 2", "hear"),
    ("life --without-phones --rate 10 --test-plan 2,1s;2,2s;0,1s", "send"),
    (
        "media --uploaders 1 --pictures 1 --picture-kb 100 --file-kb 20 --busy 2 --normal-rooms 1 --calm 1",
        "picture read",
    ),
    ("search --messages 200 --rooms 2 --search 1", "rare word"),
];
/// The commands of the load tester that are not scenarios.
const OTHER_COMMANDS: [&str; 5] = ["age", "drill", "measure", "compare", "help"];

#[test]
fn each_scenario_has_a_smallest_run() {
    let help = String::from_utf8(load_tester("--help").output().unwrap().stdout).unwrap();
    let (_, list) = help.split_once("Commands:\n").unwrap();
    // The further lines of a description are indented more, so their first word is empty.
    let names = list.lines().map_while(|line| line.strip_prefix("  ")?.split(' ').next());
    let scenarios: Vec<_> = names.filter(|name| !name.is_empty() && !OTHER_COMMANDS.contains(name)).collect();
    let tested: Vec<_> = SMALLEST_RUNS.iter().filter_map(|(line, _)| line.split(' ').next()).collect();
    assert_eq!(scenarios, tested, "SMALLEST_RUNS needs a row for each scenario, in the order of --help");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chat_follows_a_test_plan_and_goose_counts_every_ack() {
    let mut run = Run::start(&format!("chat --room-size 4 --test-plan {PLAN}")).await;
    let (report, goose) = run.ends_with(0).await;
    assert_eq!(goose["maximum_users"], 4);
    assert_eq!([done(&goose, "connect"), done(&goose, "leave")], [7, 7]);
    let acked = report["acked"].as_u64().unwrap();
    assert_eq!([done(&goose, "send"), rows(&goose, "send")], [acked, acked]);
    assert_eq!(report["heard"], rows(&goose, "hear"));
    assert!(rows(&goose, "hear") > acked, "nobody heard the others: {report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_spike_of_each_kind_is_counted_and_its_acks_are_found() {
    let data = tempfile::tempdir().unwrap();
    let node = Node::start(data.path(), &SCENARIO_SETTINGS).await;
    let usual = SpikeOptions::new(NodeUrls::one(&node.url));
    let options = SpikeOptions { users: 6, bystanders: 3, length_s: 1, drain: WITHIN, ..usual };
    let spike = Spike::prepare(options).await.unwrap();
    // Four requests fit into one user's outbox, so none is withheld however slow the node is.
    let run = async |kind: &str, requests: u64| {
        let report = spike.phase(format!("{kind}:4:retry").parse().unwrap()).await;
        let partial = report.errors.get("partial").unwrap_or(&0);
        assert_eq!(report.total.in_time + report.total.late + partial, requests, "{}", report.text());
    };
    for kind in ["send", "http-send", "history", "rooms", "search", "login"] {
        run(kind, 4).await;
    }
    run("crowd", 16).await;
    let check = spike.check().await.unwrap();
    assert!(check.acked >= 12 && check.wrong().is_empty(), "{check:?}");
}

#[test]
fn the_drill_life_refuses_too_many_connections_before_it_starts_a_node() {
    let error_of = |size: &str| {
        let script = format!("ulimit -n 1024 && exec \"$0\" drill life {size} --madang /no-such-server");
        let program = madang_tests::node::built_program("madang-loadtest");
        let output = Command::new("sh").args(["-c", &script]).arg(program).output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    for size in ["--groups 3000", "--groups 3000 --find-rate", "--recipients 95"] {
        let error = error_of(size);
        assert!(error.contains("6000 people") && error.contains("the limit is 1024"), "{size}: {error}");
    }
    let error = error_of("--groups 3000 --groups-each 10");
    assert!(error.contains("no-such-server"), "this size fits, so the drill goes on: {error}");
}

/// Only `make test-release` runs these.
mod further_runs {
    use madang_tests::node::binary;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn each_scenario_runs_and_finds_nothing_wrong() {
        for (line, request) in SMALLEST_RUNS {
            println!("madang-loadtest {line}");
            let folder = tempfile::tempdir().unwrap();
            fs::write(folder.path().join("yard.txt"), "[12:18] <kim> hello\n[12:19] <min> hello, kim\n")
                .unwrap();
            let mut run = Run::start_in(folder, &format!("{line} --report-html report.html")).await;
            let (report, goose) = run.ends_with(0).await;
            assert!(rows(&goose, request) > 0, "no {request} in {line}: {report}");
        }
    }

    /// The report of a scenario on nodes of its own that has found nothing wrong.
    fn on_own_nodes(nodes: usize, line: &str) -> Value {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("yard.txt"), "[12:18] <kim> hello\n[12:19] <min> hello, kim\n").unwrap();
        let mut command =
            load_tester(&format!("{line} --own-nodes {nodes} --report-json report.json --madang"));
        let output = command.arg(binary()).current_dir(folder.path()).output().unwrap();
        assert_eq!(output.status.code(), Some(0), "{line}: {output:?}");
        serde_json::from_slice(&fs::read(folder.path().join("report.json")).unwrap()).unwrap()
    }

    fn figure_in(report: &Value, name: &str) -> f64 {
        let mut figures = report["figures"].as_array().unwrap().iter();
        let found = figures.find(|figure| figure["name"] == name);
        found.unwrap_or_else(|| panic!("no {name} in {report}"))["value"].as_f64().unwrap()
    }

    #[test]
    fn each_scenario_runs_against_a_closed_server() {
        for (line, _) in SMALLEST_RUNS {
            on_own_nodes(1, &format!("{line} --closed-server"));
        }
    }

    #[test]
    fn each_watcher_of_a_live_stream_sees_every_heart() {
        let line = "live-stream --watchers 6 --with-accounts --arrive 1 --hearts 6 --duration 2 --normal-rooms 0 --calm 0";
        let report = on_own_nodes(1, line);
        let accepted = figure_in(&report, "hearts accepted");
        assert!(accepted > 0.0, "{report}");
        let seen = ["hearts seen, at least", "hearts seen, at most"].map(|name| figure_in(&report, name));
        assert_eq!(seen, [accepted; 2]);
    }

    #[test]
    fn the_watchers_of_a_killed_node_go_on_without_a_gap() {
        let line = "live-stream --watchers 6 --arrive 1 --hearts 0 --duration 3 --kill-after 1 --normal-rooms 0 --calm 0";
        let report = on_own_nodes(3, line);
        assert!(figure_in(&report, "connections lost") >= 2.0, "{report}");
        assert_eq!(figure_in(&report, "watchers with all messages"), 6.0);
    }

    /// The report of a drill that has found nothing wrong. Its goals are about time, and may be missed.
    fn drill(line: &str) -> Value {
        let folder = tempfile::tempdir().unwrap();
        let mut command = load_tester(&format!("drill {line} --report-json report.json --madang"));
        let output = command.arg(binary()).current_dir(folder.path()).output().unwrap();
        let report = fs::read(folder.path().join("report.json")).unwrap_or_else(|_| panic!("{output:?}"));
        let report: Value = serde_json::from_slice(&report).unwrap();
        assert_eq!(report["wrong"]["complaints"], 0, "{report}");
        report
    }

    #[test]
    fn the_relays_of_the_drill_far_delay_each_send_at_a_gateway() {
        let report = drill("far --rounds 1 --far 40 --between-regions 20");
        let at_gateway =
            report["rows"].as_array().unwrap().iter().find(|row| row["client_at"] == "a far gateway");
        assert!(at_gateway.unwrap()["send"].as_f64().unwrap() >= 1.0, "{report}");
    }

    #[test]
    fn pasted_text_and_files_cross_a_throttled_line_once() {
        let report = drill("far --case paste,files --bytes 1000000 --readers 4");
        let rows = report["cases"].as_array().unwrap();
        assert_eq!(rows.len(), 4, "{report}");
        for row in rows {
            let figure = |name: &str| {
                let mut figures = row["figures"].as_array().unwrap().iter();
                figures.find(|figure| figure["name"] == name).unwrap()["value"].as_f64().unwrap()
            };
            assert!(figure("took") >= 0.4 && (1.0..1.3).contains(&figure("bytes")), "{row}");
        }
    }

    #[test]
    fn the_drill_notifications_waits_for_a_service_that_is_slower_than_the_senders() {
        let report = drill("notifications --notifications 50 --answer-ms 1000 --fails-every 0 --rest 1");
        assert_eq!([&report["notifications"], &report["missing"]], [50, 0], "{report}");
    }

    #[test]
    fn the_bad_neighbour_has_a_round_for_every_operation_and_each_does_what_its_lines_say() {
        let report = drill("neighbour --size 40 --round-ms 1");
        let rounds = report["rounds"].as_array().unwrap();
        let threads = rounds.iter().find(|round| round["operations"] == "threads").unwrap();
        assert_eq!((&threads["done"], &threads["errors"]), (&json!(4), &json!({})), "{threads}");
    }

    #[test]
    fn the_drill_transfer_gets_back_every_message_that_it_imports() {
        for rooms in ["groups", "direct"] {
            let report = drill(&format!(
                "transfer --nodes 1 --messages 500 --users 20 --rooms {rooms} --create-rooms 30"
            ));
            assert_eq!([&report["exported_messages"], &report["created"]["rooms"]], [500, 30], "{report}");
            assert!(report["import"]["peak_memory_bytes"].as_u64().unwrap() > 0, "{report}");
        }
    }

    #[test]
    fn the_listeners_of_the_drill_gateways_miss_nothing() {
        let report = drill("gateways --gateways 2 --few 50 --many 200 --turns 1 --warm-up 1 --duration 2");
        for (turn, connections) in [(&report["turns"][0], 100), (&report["turns"][1], 400)] {
            assert_eq!(turn["connections"], connections);
            assert_eq!(turn["level"], json!({ "listeners": 100, "behind": 0, "missed": 0 }));
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_mixed_day_follows_a_test_plan_and_everybody_leaves_level() {
        let mut run =
            Run::start(&format!("mixed-day --messages 20 --day-seconds 1 --test-plan {PLAN}")).await;
        let (_, goose) = run.ends_with(0).await;
        assert_eq!(goose["maximum_users"], 4);
        assert_eq!([done(&goose, "connect"), rows(&goose, "level")], [7, 7]);
        for operation in ["send", "mark read", "react", "history", "set presence", "hear"] {
            assert!(rows(&goose, operation) > 0, "no {operation}");
        }
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn controllers_raise_and_lower_the_users_of_a_chat() {
        let report = steer("chat --rate 40").await;
        assert_eq!((&report["users"], &report["rooms"]), (&json!(6), &json!(2)));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn controllers_raise_and_lower_the_users_of_a_mixed_day() {
        steer("mixed-day --day-seconds 10").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_steered_chat_whose_node_dies_is_faulty() {
        let telnet = own_address().http;
        let mut run = Run::start(&format!("chat --users 2 --telnet {telnet}")).await;
        run.wait_for_connections(2).await;
        run.node.take().unwrap().kill();
        by_telnet(telnet, "shutdown").await;
        let (report, _) = run.ends_with(1).await;
        assert_ne!(report["wrong"], json!([]));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_scenario_of_the_manual_runs() {
        let data = tempfile::tempdir().unwrap();
        let node = Node::start(data.path(), &SCENARIO_SETTINGS).await;
        let line = format!("--host {} --users 2 --iterations 3 --no-telnet --quiet", node.url);
        let configuration =
            GooseConfiguration::parse_args_default(&line.split(' ').collect::<Vec<_>>()).unwrap();
        let attack = GooseAttack::initialize_with_config(configuration).unwrap();
        let metrics = attack.register_scenario(own_scenario::scenario().unwrap()).execute().await.unwrap();
        let goose = serde_json::to_value(metrics).unwrap();
        assert_eq!([done(&goose, "talk"), rows(&goose, "send"), rows(&goose, "history")], [6, 6, 6]);
    }
}

#[test]
fn the_manual_shows_that_scenario_whole_in_at_most_40_lines() {
    let example = include_str!("../../../loadtest/examples/own_scenario.rs");
    let shown = format!("```rust\n{example}```\n");
    assert!(include_str!("../../../docs/loadtest.md").contains(&shown), "docs/loadtest.md lacks\n{shown}");
    assert!(example.lines().count() <= 40);
}

/// Takes a run from 4 users to more than have signed up, down, and up again; the node tells how many there are.
async fn steer(scenario: &str) -> Value {
    let address = own_address();
    let (telnet, websocket) = (address.http, address.peer);
    let mut run =
        Run::start(&format!("{scenario} --users 4 --telnet {telnet} --websocket {websocket}")).await;
    run.wait_for_connections(4).await;
    assert_eq!(by_telnet(telnet, "users 6").await, "users configured");
    run.wait_for_connections(6).await;
    assert_eq!(by_websocket(websocket, "users 1").await["success"], true);
    run.wait_for_connections(1).await;
    assert_eq!(by_websocket(websocket, "users 3").await["success"], true);
    run.wait_for_connections(3).await;
    by_telnet(telnet, "shutdown").await;
    let (report, goose) = run.ends_with(0).await;
    assert_eq!([done(&goose, "connect"), done(&goose, "leave")], [8, 8]);
    report
}

/// The program `madang-loadtest` and its node, if it has one of its own. Dropping it kills both.
struct Run {
    program: Child,
    node: Option<Node>,
    folder: TempDir,
}

impl Run {
    async fn start(line: &str) -> Self {
        Self::start_in(tempfile::tempdir().unwrap(), line).await
    }

    async fn start_in(folder: TempDir, line: &str) -> Self {
        let node = Node::start(&folder.path().join("data"), &SCENARIO_SETTINGS).await;
        let mut run = Self::against(&node.url, folder, line);
        run.node = Some(node);
        run
    }

    fn against(url: &str, folder: TempDir, line: &str) -> Self {
        let output = File::create(folder.path().join("output")).unwrap();
        let program = load_tester(line)
            .args(["--url", url, "--report-json", "report.json", "--goose-report", "goose.json"])
            .current_dir(folder.path())
            .stdout(output.try_clone().unwrap())
            .stderr(output)
            .spawn()
            .expect("madang-loadtest is there: `make test` builds it");
        Self { program, node: None, folder }
    }

    fn output(&self) -> String {
        fs::read_to_string(self.folder.path().join("output")).unwrap_or_default()
    }

    async fn wait_for_connections(&self, count: u64) {
        let url = self.node.as_ref().unwrap().url.as_str();
        let has = async || counted([url], "madang_connections").await == Some(count);
        ask_until(&format!("{count} connections"), WITHIN, has).await;
    }

    /// Its own report, and goose's metrics.
    async fn ends_with(&mut self, code: i32) -> (Value, Value) {
        wait_until("the run ends", WITHIN, || self.program.try_wait().unwrap().is_some()).await;
        assert_eq!(self.program.wait().unwrap().code(), Some(code));
        let read = |name| serde_json::from_slice::<Value>(&fs::read(self.folder.path().join(name)).unwrap());
        (read("report.json").unwrap(), read("goose.json").unwrap()["raw_metrics"].take())
    }
}

impl Drop for Run {
    fn drop(&mut self) {
        let _ = self.program.kill();
        let _ = self.program.wait();
        println!("{}", self.output());
    }
}

fn load_tester(line: &str) -> Command {
    let mut command = Command::new(madang_tests::node::built_program("madang-loadtest"));
    command.args(line.split(' '));
    command
}

/// Requests of this name that succeeded.
fn rows(goose: &Value, name: &str) -> u64 {
    goose["requests"][format!("WS {name}")]["success_count"].as_u64().unwrap_or(0)
}

/// Transactions of this name that succeeded.
fn done(goose: &Value, name: &str) -> u64 {
    let mut all = goose["transactions"][0].as_array().unwrap().iter();
    let found = all.find(|transaction| transaction["transaction_name"]["TransactionOnly"] == name);
    found.unwrap_or_else(|| panic!("no {name} in {}", goose["transactions"]))["success_count"]
        .as_u64()
        .unwrap()
}

async fn by_telnet(address: SocketAddrV4, command: &str) -> String {
    let mut stream = TcpStream::connect(address).await.unwrap();
    read_through(&mut stream, "goose> ").await;
    stream.write_all(format!("{command}\n").as_bytes()).await.unwrap();
    read_through(&mut stream, "\n").await.trim().to_owned()
}

/// One short text frame each way (RFC 6455, 5.2); a mask of zeros changes nothing.
async fn by_websocket(address: SocketAddrV4, command: &str) -> Value {
    let mut stream = TcpStream::connect(address).await.unwrap();
    let upgrade = format!(
        "GET / HTTP/1.1\r\nHost: {address}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\
         Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
    );
    stream.write_all(upgrade.as_bytes()).await.unwrap();
    read_through(&mut stream, "\r\n\r\n").await;
    let request = json!({ "request": command }).to_string();
    let head = [0x81, 0x80 | u8::try_from(request.len()).unwrap(), 0, 0, 0, 0];
    stream.write_all(&[&head, request.as_bytes()].concat()).await.unwrap();
    stream.read_u16().await.unwrap();
    serde_json::from_str(&read_through(&mut stream, "}").await).unwrap()
}

/// Empty if the stream ends before: after `shutdown` the program may be gone before it has answered.
async fn read_through(stream: &mut TcpStream, end: &str) -> String {
    let mut text = String::new();
    while !text.ends_with(end) {
        let Ok(byte) = stream.read_u8().await else { return String::new() };
        text.push(char::from(byte));
    }
    text
}
