//! The alert rules and the dashboard in `deploy/monitoring` ask for metrics that there are, and each alarm is explained.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, mpsc};

use madang_cluster::Job;
use madang_service::service::backlogs::BACKLOGS;
use madang_test_support::ask_until;
use madang_test_support::certificate::Issued;
use madang_test_support::push_service::PushService as Server;
use reqwest::Certificate;
use serde_json::json;

use crate::checked_http::{self, Http};
use crate::node::{LIMIT, TestNode};

fn file(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)).unwrap()
}

/// The names of metrics in a text.
fn metrics(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    words.filter(|word| word.starts_with("madang_")).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn alarms_and_panels_ask_for_metrics_that_there_are() {
    let issued = Issued::new();
    let node = TestNode::start_with(|config| {
        // Only a node with a certificate says when it ends.
        config.http.tls_certificate = issued.certificate.clone();
        config.http.tls_key = issued.key.clone();
    })
    .await;
    let trusted = Certificate::from_pem(&fs::read(&issued.certificate).unwrap()).unwrap();
    let http = Http::with(|builder| builder.tls_certs_only([trusted]));
    let exported = http.get(format!("https://{}/metrics", node.host)).send().await.unwrap();
    let exported = exported.text().await.unwrap();
    for (path, least) in [("deploy/monitoring/alerts.yml", 10), ("deploy/monitoring/dashboard.json", 20)] {
        let text = file(path);
        let asked = metrics(&text);
        assert!(asked.len() >= least, "{path} asks for {asked:?}");
        let unknown: Vec<_> = asked.difference(&metrics(&exported)).copied().collect();
        assert!(unknown.is_empty(), "{path} asks for what no node exports: {unknown:?}");
    }
}

#[test]
fn the_manual_says_of_each_alarm_what_to_do() {
    let (rules, manual) = (file("deploy/monitoring/alerts.yml"), file("docs/operating/monitoring.md"));
    let alarms: BTreeSet<&str> =
        rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    let explained: BTreeSet<&str> =
        manual.lines().filter_map(|line| line.strip_prefix("| `Madang")?.split('`').next()).collect();
    let names: BTreeSet<&str> = alarms.iter().filter_map(|name| name.strip_prefix("Madang")).collect();
    assert!(names.len() >= 10);
    assert_eq!(names, explained);
}

async fn backlog_age_s(node: &TestNode, name: &str) -> u64 {
    let exported = checked_http::get(node.url("/metrics")).await.unwrap().text().await.unwrap();
    let series = format!("madang_backlog_age_seconds{{backlog=\"{name}\"}} ");
    exported.lines().find_map(|line| line.strip_prefix(series.as_str())).expect(name).parse().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_backlog_has_an_alert_and_a_row_in_the_manual_and_is_0_on_a_quiet_node() {
    let node = TestNode::start().await;
    let (rules, manual) = (file("deploy/monitoring/alerts.yml"), file("docs/operating/monitoring.md"));
    for name in BACKLOGS.map(|job| job.name) {
        assert!(rules.contains(&format!("madang_backlog_age_seconds{{backlog=\"{name}\"}}")), "{name}");
        assert!(manual.contains(&format!("\n| `{name}` |")), "{name}");
        ask_until(name, LIMIT, async || backlog_age_s(&node, name).await == 0).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_job_has_a_row_in_the_manual_and_shows_in_the_metrics() {
    let (node, manual) = (TestNode::start().await, file("docs/operating/monitoring.md"));
    let section = manual.split("\n## ").find(|section| section.starts_with("Background jobs")).unwrap();
    let listed: BTreeSet<&str> =
        section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next()).collect();
    assert_eq!(listed, Job::ALL.iter().map(|job| job.name()).collect::<BTreeSet<_>>());
    let run = node.cluster().jobs().start(Job::Backup);
    run.progress(1, 4);
    run.count(7);
    let exported = checked_http::get(node.url("/metrics")).await.unwrap().text().await.unwrap();
    for (metric, value) in [("bytes_total", "7"), ("running", "1"), ("progress_ratio", "0.25")] {
        assert!(
            exported.contains(&format!("\nmadang_job_{metric}{{name=\"backup\"}} {value}\n")),
            "{metric}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_that_waits_for_a_slow_receiver_shows_as_backlog_until_it_is_taken() {
    let node =
        TestNode::start_with(|config| config.safety.private_hosts = vec!["127.0.0.1".to_owned()]).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let (end, ended) = mpsc::channel::<()>();
    let ended = Mutex::new(ended);
    let slow = Server::start(move |_| {
        tokio::task::block_in_place(|| _ = ended.lock().unwrap().recv());
        (200, Vec::new(), String::new())
    })
    .await;
    minji.ask("create_webhook", json!({ "room": room, "name": "CI", "address": slow.url("/events") })).await;
    minji.send(&room, "c1", "hello").await;
    ask_until("the event waits", LIMIT, async || backlog_age_s(&node, "webhooks").await > 0).await;
    drop(end);
    ask_until("it is taken", LIMIT, async || backlog_age_s(&node, "webhooks").await == 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn metrics_have_one_path_which_a_proxy_can_close() {
    let node = TestNode::start().await;
    for (path, status) in
        [("/metrics", 200), ("/metrics?a", 200), ("/metrics/", 404), ("//metrics", 404), ("/%6detrics", 404)]
    {
        assert_eq!(checked_http::get(node.url(path)).await.unwrap().status(), status, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_of_a_certificate_that_fails_shows_in_the_metric_of_its_alarm() {
    let no_authority = Server::start(|_| (404, Vec::new(), String::new())).await;
    let node = TestNode::start_with(|config| {
        config.http.acme_names = vec!["chat.example.org".to_owned()];
        config.http.acme_listen = ([127, 0, 0, 1], 0).into();
        config.http.acme_directory = no_authority.url("/directory");
    })
    .await;
    // Until an order succeeds, the node has a certificate that nobody trusts.
    let http = Http::with(|builder| builder.tls_danger_accept_invalid_certs(true));
    ask_until("a failed order", LIMIT, async || {
        let exported = http.get(format!("https://{}/metrics", node.host)).send().await.unwrap();
        let exported = exported.text().await.unwrap();
        exported.lines().filter_map(|line| line.strip_prefix("madang_tls_failed_orders ")).any(|n| n != "0")
    })
    .await;
}
