//! Promise: a node that goes sends its clients to other nodes, a few at a time, and clients know beforehand where they
//! can go.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, Goodbye, HttpClient, PushFeed, Pushes};
use madang_rules::meta::NodeState;
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, PASSWORD, Person};

use crate::script::{Script, ScriptSetup};

const CLIENTS: usize = 24;
const PER_SECOND: usize = 20;

scripts![
    a_node_that_stops_sends_its_clients_to_the_others_a_few_at_a_time,
    a_node_that_an_operator_drains_sends_its_clients_away_and_lets_them_in_again,
    clients_are_told_at_once_where_they_can_go,
    with_one_shard_clients_are_spread_over_all_nodes,
];

fn a_node_that_stops_sends_its_clients_to_the_others_a_few_at_a_time() -> Script {
    three_nodes().run(async |cluster| {
        let people = cluster.crowd(CLIENTS).await;
        assert_sent_away(&people, &cluster.urls(), cluster.stop(cluster.any())).await;
    })
}

fn a_node_that_an_operator_drains_sends_its_clients_away_and_lets_them_in_again() -> Script {
    three_nodes().run(async |cluster| {
        let (urls, people) = (cluster.urls(), cluster.crowd(CLIENTS).await);
        let id = cluster.id_of(cluster.any());
        let set_state = async |state| cluster.operator().set_state(id, state).await.expect("a new state");
        assert_sent_away(&people, &urls, set_state(NodeState::Draining)).await;
        let refused = people[0].connect(&urls[0]).await.expect_err("a draining node lets nobody in");
        assert!(refused.is_temporary(), "{refused}");
        wait_until_sent_to(&people[0], &urls[1], &urls[1..]).await;

        set_state(NodeState::Up).await;
        ask_until("the node lets clients in again", LIMIT, async || {
            people[0].connect(&urls[0]).await.is_ok()
        })
        .await;
        wait_until_sent_to(&people[0], &urls[1], &urls).await;
    })
}

fn clients_are_told_at_once_where_they_can_go() -> Script {
    three_nodes().run(async |cluster| {
        let (urls, people) = (cluster.urls(), cluster.crowd(CLIENTS).await);
        let homes = people.iter().zip(urls.iter().cycle()).map(async |(person, url)| {
            let by_http = person.http(url).nodes().await.unwrap();
            assert_eq!(set(&by_http), set(&urls));
            let session = HttpClient::new(url, LIMIT).unwrap().login(&person.user, PASSWORD).await.unwrap();
            let (.., welcome) =
                ClientConnection::connect(url, &session.token, Pushes::Ignored, LIMIT).await.unwrap();
            assert_eq!(
                [&session.nodes[0], &welcome.nodes[0]],
                [&by_http[0]; 2],
                "every response names one home"
            );
            by_http[0].clone()
        });
        assert_eq!(set(&join_all(homes).await), set(&urls), "homes are on all nodes");

        cluster.kill(cluster.nodes::<3>()[2]);
        wait_until_sent_to(&people[0], &urls[0], &urls[..2]).await;
    })
}

fn with_one_shard_clients_are_spread_over_all_nodes() -> Script {
    three_nodes().automatic_shards().run(async |cluster| {
        let (urls, people) = (cluster.urls(), cluster.crowd(CLIENTS).await);
        wait_until_sent_to(&people[0], &urls[0], &urls).await;
        let first = people.iter().map(async |person| person.http(&urls[0]).nodes().await.unwrap().remove(0));
        assert_eq!(set(&join_all(first).await), set(&urls));
        assert_sent_away(&people, &urls, cluster.stop(cluster.any())).await;
    })
}

/// They send their clients away slowly enough to see it.
fn three_nodes() -> ScriptSetup {
    Script::nodes(3).shards(6).set("drain.connections_per_second", PER_SECOND)
}

/// The addresses, in no order.
fn set(urls: &[String]) -> BTreeSet<&str> {
    urls.iter().map(String::as_str).collect()
}

/// Waits until the node at `url` sends clients to just these nodes.
async fn wait_until_sent_to(person: &Person, url: &str, nodes: &[String]) {
    let is_sent = async || person.http(url).nodes().await.is_ok_and(|named| set(&named) == set(nodes));
    ask_until(&format!("clients are sent to {nodes:?}"), LIMIT, is_sent).await;
}

/// Listens to the end. Returns what the node said before, the close code, and the time.
async fn listen_to_the_end(
    (connection, mut pushes): (ClientConnection, PushFeed),
) -> (Goodbye, Option<u16>, Instant) {
    while pushes.next().await.is_some() {}
    let code = connection.wait_closed().await.code;
    (connection.goodbye().expect("a drain push"), code, Instant::now())
}

/// Everybody connects to the first node. When it goes, they are sent to the others, not all to one and not all at once.
async fn assert_sent_away(people: &[Person], urls: &[String], go: impl Future) {
    let (listeners, others) =
        (join_all(people.iter().map(|person| person.listen(&urls[0]))).await, &urls[1..]);
    let (ends, _) = tokio::join!(join_all(listeners.into_iter().map(listen_to_the_end)), go);
    let (mut best, mut times, mut delays) = (BTreeSet::new(), Vec::new(), BTreeSet::new());
    for (goodbye, code, at) in ends {
        assert_eq!(code, Some(4000));
        assert_eq!(set(&goodbye.nodes), set(others), "only nodes that stay");
        assert!(goodbye.reconnect_after <= Duration::from_secs(1), "{goodbye:?}: there is where to go");
        best.insert(goodbye.nodes[0].clone());
        delays.insert(goodbye.reconnect_after);
        times.push(at);
    }
    assert_eq!(best.len(), others.len(), "homes are on all nodes");
    assert!(delays.len() > 1, "all are to come back at once");
    let spread = *times.iter().max().unwrap() - *times.iter().min().unwrap();
    let least = Duration::from_millis(1_000 * (CLIENTS as u64) / (PER_SECOND as u64) / 2);
    assert!(spread >= least, "all were sent away within {spread:?}");
}
