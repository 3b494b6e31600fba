//! Promise: a node that is cut off from all others lets its clients go.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientPage, SendMessage};
use madang_test_support::wait_for;
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::network::Network;
use madang_tests::people::{LIMIT, Person};
use reqwest::Response;

/// How long nodes may take to notice a cut or its end, and to act.
const NOTICED_WITHIN: Duration = Duration::from_secs(60);

/// Asks for an event stream or a poll.
async fn get(url: &str, path: &str, person: &Person) -> Response {
    madang_tests::http_client().get(format!("{url}{path}")).bearer_auth(&person.token).send().await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_cut_off_sends_its_clients_to_the_others_and_lets_those_read_that_come_back() {
    let Some(network) = Network::new(3) else { return };
    let cluster = TestCluster::form(3, Ground { network: Some(network), ..Ground::default() }).await;
    let (urls, network) = (cluster.urls(), cluster.network().unwrap());
    let minji = Person::sign_up(&urls[0], "minji").await;
    let room = minji.open_room(&urls[0], "yard").await;
    let (leaving, _pushes) = minji.listen(&urls[0]).await;
    let (staying, _other_pushes) = minji.listen(&urls[1]).await;
    let stream = get(&urls[0], "/v1/stream", &minji).await;

    network.isolate(0);
    let closed = tokio::time::timeout(NOTICED_WITHIN, leaving.wait_closed()).await.expect("it is let go");
    assert_eq!(closed.code, Some(4000));
    let told: BTreeSet<String> = leaving.goodbye().expect("a drain push").nodes.into_iter().collect();
    assert_eq!(told, urls[1..].iter().cloned().collect());
    let streamed = tokio::time::timeout(LIMIT, stream.text()).await.expect("the stream ends").unwrap();
    assert!(streamed.contains(r#"{"drain":"#) && streamed.contains(&urls[1]), "{streamed}");
    let refused = minji.connect(&urls[0]).await.expect_err("a new connection is turned away");
    assert!(refused.is_temporary(), "{refused}");

    let back =
        wait_for("it may come back", NOTICED_WITHIN, || async { minji.connect(&urls[0]).await.ok() }).await;
    assert!(back.history(&room, ClientPage::Newest, 1, LIMIT).await.expect("it reads").stale);
    let status = cluster.node(1).output(&["status"]);
    let missing = format!("cannot be reached at {}", cluster.node(0).peer());
    assert!(status.contains(&missing), "no relay makes it look alive: {status}");

    network.heal();
    let message = SendMessage { room: &room, cid: "again", text: "again", after: None };
    patiently(NOTICED_WITHIN, || back.send(message, LIMIT)).await.expect("it was not sent away again");
    assert_eq!(staying.closed(), None, "the majority keeps its clients");
}
