//! Gateways: people talk through them as through nodes, and the cluster knows one only while it runs.

use madang_node::config::{Config, LiveConfig};
use madang_node::serve::{DiskWatch, RunningNode};
use madang_test_support::ask_until;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::checked_http::{self, Http};
use crate::client::Client;
use crate::files::{json_of, send, upload};
use crate::http::metric;
use crate::node::{LIMIT, TestNode, hold_port};
use crate::splits::grow;

fn quick_presence(config: &mut Config) {
    config.presence.grace_ms = 300;
    config.presence.notice_after_ms = 10;
}

/// Two gateways of a node's cluster that know each other.
async fn two_gateways(node: &TestNode) -> (TestNode, TestNode) {
    let (one, two) = (node.gateway(quick_presence).await, node.gateway(quick_presence).await);
    ask_until("the gateways know each other", LIMIT, async || {
        [&one, &two, node].iter().all(|it| it.cluster().gateways().len() == 2)
    })
    .await;
    (one, two)
}

/// A room in which both have received a message.
async fn yard(minji: &mut Client, jun: &mut Client) -> String {
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;
    // Who begins to listen after a message has to fetch it.
    for client in [&mut *minji, &mut *jun] {
        let (token, host) = (client.token.clone(), client.host().to_owned());
        *client = Client::open_at(&host).await;
        client.connect(&token).await;
    }
    minji.send(&room, "first", "hello yard").await;
    assert_eq!(minji.hears(&room).await.1, "hello yard");
    assert_eq!(jun.hears(&room).await, ("minji".to_owned(), "hello yard".to_owned()));
    room
}

async fn report(node: &TestNode) -> Value {
    checked_http::get(node.url("/v1/cluster")).await.unwrap().json().await.unwrap()
}

/// Why a gateway with these seeds does not start.
async fn refusal(seeds: &[&TestNode], change: impl FnOnce(&mut Config)) -> String {
    let (folder, mut config) = (TempDir::new().unwrap(), Config::default());
    config.gateway.enabled = true;
    config.node.data_dir = folder.path().to_owned();
    config.http.listen = ([127, 0, 0, 1], 0).into();
    config.peer.listen = ([127, 0, 0, 1], 0).into();
    config.peer.seeds = seeds.iter().map(|seed| seed.peer()).collect();
    change(&mut config);
    let disk = DiskWatch::default();
    let started = tokio::time::timeout(LIMIT, RunningNode::start(LiveConfig::fixed(config), &disk)).await;
    started.expect("a verdict").err().expect("a refusal").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn people_at_two_gateways_talk_search_and_share_files() {
    let nodes = TestNode::start_three(|_| {}).await;
    let (one, two) = two_gateways(&nodes[0]).await;
    let (mut minji, mut jun) = (one.newcomer("minji").await, two.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    minji.ask("typing", json!({ "room": room, "on": true })).await;
    assert_eq!(jun.push("typing").await["user"], "minji");
    ask_until("the message is found", LIMIT, async || {
        jun.ask("search", json!({ "text": "yard" })).await["found"][0]["event"]["text"] == "hello yard"
    })
    .await;

    let bytes = vec![b'x'; 600_000];
    let response = upload(&one, &minji, &room, "notes.txt", "text/plain", &bytes).await;
    assert_eq!(response.status(), StatusCode::CREATED);
    let file = json_of(response).await["file"].take();
    send(&mut minji, &room, "second", "file", &file).await;
    // The gateway that took the file in has nothing that the cluster needs.
    drop(minji);
    one.stop().await;
    let path = format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap());
    let response = Http::new().get(two.url(&path)).bearer_auth(&jun.token).send().await.unwrap();
    assert_eq!(response.bytes().await.unwrap(), bytes);
    assert_eq!(metric(&two, "madang_raft_groups").await, 0.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn presence_and_a_logout_reach_the_other_gateway() {
    let node = TestNode::start_with(quick_presence).await;
    let (one, two) = two_gateways(&node).await;
    let (mut minji, mut jun) = (one.newcomer("minji").await, two.newcomer("jun").await);
    yard(&mut minji, &mut jun).await;
    jun.ask("set_presence", json!({ "state": "idle" })).await;
    loop {
        let presence = minji.push("presence").await;
        if presence["user"] == "jun" && presence["state"] == "idle" {
            break;
        }
    }
    let mut tab = Client::open(&one).await;
    tab.connect(&jun.token).await;
    jun.ask("logout", json!({})).await;
    assert_eq!((jun.closed().await, tab.closed().await), (3502, 3502));
    ask_until("jun is offline", LIMIT, async || {
        minji.ask("presence", json!({ "users": ["jun"] })).await["users"][0]["state"] == "offline"
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_follows_a_split() {
    let node = TestNode::start().await;
    let gateway = node.gateway(|_| {}).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, gateway.newcomer("jun").await);
    let room = yard(&mut minji, &mut jun).await;
    grow(&node, 8).await;
    ask_until("the gateway has the new shards", LIMIT, async || {
        gateway.cluster().meta().borrow().shards == 8
    })
    .await;
    minji.send(&room, "second", "after the split").await;
    assert_eq!(jun.hears(&room).await.1, "after the split");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_is_listed_apart_and_recommended_until_it_is_forgotten() {
    let node = TestNode::start_with(|config| config.peer.region = "seoul".to_owned()).await;
    let near = node.gateway(|config| config.peer.region = "seoul".to_owned()).await;
    let far = node.gateway(|config| config.peer.region = "paris".to_owned()).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, far.newcomer("jun").await);
    let orders = [(&mut minji, [&near, &node, &far]), (&mut jun, [&far, &near, &node])];
    for (client, order) in orders {
        let urls = json!(order.map(|it| it.url("")));
        ask_until("the order of the nodes", LIMIT, async || {
            client.ask("nodes", json!({})).await["nodes"] == urls
        })
        .await;
    }
    for asked in [&node, &far] {
        let report = report(asked).await;
        let count = |list: &str| report[list].as_array().unwrap().len();
        assert_eq!((count("nodes"), count("gateways")), (1, 2), "{report}");
        assert_eq!(metric(asked, "madang_gateways").await, 2.0);
    }
    assert_eq!(report(&node).await["regions"], json!({ "1": "seoul" }));
    assert_eq!(
        (metric(&node, "madang_is_gateway").await, metric(&far, "madang_is_gateway").await),
        (0.0, 1.0)
    );
    let replicas =
        async || checked_http::get(far.url("/readyz?replicas")).await.unwrap().status() == StatusCode::OK;
    ask_until("a gateway waits for no replicas", LIMIT, replicas).await;

    let (gone, folder) = (near.cluster().node_id(), near.stop().await);
    ask_until("the gateway is forgotten", LIMIT, async || {
        [&node, &far].iter().all(|it| {
            !it.cluster().gateways().contains_key(&gone) && !it.cluster().client_nodes().contains(&gone)
        })
    })
    .await;
    let again = TestNode::start_in(folder, |config| {
        config.gateway.enabled = true;
        config.gateway.cluster_id = node.cluster_id();
        config.peer.seeds = vec![node.peer()];
    })
    .await;
    assert_ne!(again.cluster().node_id(), gone);
    assert_eq!(node.cluster().meta().borrow().nodes.len(), 1, "META has never known one");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_that_does_not_fit_is_refused_with_the_cause() {
    let (node, other) = (TestNode::start().await, TestNode::start().await);
    let data_dir = node.folder().path().join("data");
    for (said, cause) in [
        (
            refusal(&[&node], |config| config.peer.secret = "another".into()).await,
            "the cluster secrets differ",
        ),
        (
            refusal(&[&node], |config| config.gateway.cluster_id = other.cluster_id()).await,
            "but gateway.cluster_id is",
        ),
        (refusal(&[&node, &other], |_| {}).await, "the seeds are nodes of different clusters"),
        (
            refusal(&[&node], |config| config.node.data_dir = data_dir).await,
            "node.data_dir has the data of a node",
        ),
    ] {
        assert!(said.contains(cause), "{cause}: {said}");
    }
    assert!(node.cluster().gateways().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_keeps_no_data_in_the_folder_that_a_gateway_empties() {
    let node = TestNode::start().await;
    let gateway = node.gateway(|_| {}).await;
    let emptied = gateway.folder().path().join("data/gateway");
    let said = refusal(&[&node], |config| {
        config.gateway.enabled = false;
        config.node.data_dir = emptied;
    })
    .await;
    assert!(said.contains("a gateway empties its folder"), "{said}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gateway_ends_when_another_cluster_has_taken_the_place_of_its_own() {
    let held = hold_port();
    let address = held.local_addr().unwrap();
    let _held = cfg!(target_os = "linux").then_some(held);
    let node = TestNode::start_with(|config| config.peer.listen = address).await;
    let gateway = node.gateway(|_| {}).await;
    node.stop().await;
    let _other = TestNode::start_with(|config| config.peer.listen = address).await;
    let why = tokio::time::timeout(LIMIT, gateway.cluster().refused()).await.unwrap();
    assert!(why.contains("another cluster"), "{why}");
}
