//! Promise: one broken link between two nodes costs clients nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientPage, HttpClient, PushFeed, SendMessage, ServerPush};
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, PASSWORD, Person};
use reqwest::Method;
use serde_json::{Value, json};

use crate::operator::operator_at;
use crate::script::{Script, SimCluster, say, secs};

/// How long nodes may take to notice a cut, and to act.
const NOTICED_WITHIN: Duration = secs(60);

scripts![
    with_one_link_cut_everything_works_at_both_of_its_ends,
    with_one_link_cut_among_five_nodes_everything_works_also_without_a_replica,
];

fn with_one_link_cut_everything_works_at_both_of_its_ends() -> Script {
    Script::nodes(3).shards(6).run(cut_one_link_and_chat)
}

fn with_one_link_cut_among_five_nodes_everything_works_also_without_a_replica() -> Script {
    Script::nodes(5).shards(6).run(cut_one_link_and_chat)
}

/// Cuts the link between META's leader and the node with the fewest votes. Then everything must work at both.
async fn cut_one_link_and_chat(cluster: SimCluster) {
    let [minji] = cluster.people(["minji"]).await;
    let rooms = cluster.room_in_each_shard(&[&minji]).await;
    let overview = cluster.wait_until_balanced().await;
    let leader = overview.groups[0].leader.expect("a leader");
    let others = overview.nodes.iter().filter(|node| node.node != leader);
    let mut ids = [leader, others.min_by_key(|node| node.votes).expect("another node").node];
    ids.sort_unstable();
    let ends = ids.map(|id| cluster.node_with_id(id));

    cluster.cut_link(ends[0], ends[1]);
    for end in ends {
        for room in &rooms {
            say(&minji, &end.url(), room, "cut").await;
        }
    }
    for end in ends {
        ask_until("`madang status` names the link", NOTICED_WITHIN, async || {
            let health = operator_at(end).overview().await.ok().and_then(|overview| overview.health);
            health.is_some_and(|health| health.relayed_links.iter().any(|link| link.nodes == ids))
        })
        .await;
    }
    for [here, there] in [ends, [ends[1], ends[0]]] {
        chat(&minji, &rooms, [&here.url(), &there.url()], &format!("at-{}", here.number)).await;
    }
}

/// What is done at the first node shows at the second. `word` is new to the cluster.
async fn chat(minji: &Person, rooms: &[String], [here, there]: [&str; 2], word: &str) {
    let (writer, reader) = (minji.http(here), minji.http(there));
    let (_listening, mut pushes) = minji.listen(there).await;
    let mut sent = BTreeSet::new();
    for room in rooms {
        let message = SendMessage { room, cid: word, text: word, after: None };
        let seq = patiently(LIMIT, || writer.send(message)).await.expect("a send").seq;
        let page = patiently(LIMIT, || reader.history(room, ClientPage::Newest, 1)).await.expect("a page");
        assert_eq!((page.stale, page.events[0].seq), (false, seq));
        sent.insert((room.clone(), seq));
    }
    tokio::time::timeout(LIMIT, receive(&mut pushes, sent)).await.expect("all is pushed");
    for room in &rooms[..3] {
        patiently(LIMIT, || writer.upload(room, "a.bin", vec![7; 100_000])).await.expect("an upload");
    }

    let newcomer = Person::sign_up(here, word).await;
    let stranger = HttpClient::new(there, LIMIT).unwrap();
    patiently(LIMIT, || stranger.login(word, PASSWORD)).await.expect("a login");
    let joiner = newcomer.http(here);
    patiently(LIMIT, || joiner.join(&rooms[0])).await.expect("a join");
    let _online = newcomer.connect(here).await.expect("a connection");
    ask_until("the newcomer is online", NOTICED_WITHIN, async || {
        let users = json!({ "users": [word] });
        let shown = reader.request::<Value>(Method::POST, "/v1/presence", &Value::Null, Some(&users)).await;
        shown.is_ok_and(|shown| shown["users"][0]["state"] == "online")
    })
    .await;
}

async fn receive(pushes: &mut PushFeed, mut events: BTreeSet<(String, u64)>) {
    while !events.is_empty() {
        if let (_, ServerPush::Event(event)) = pushes.next().await.expect("a connection that stays") {
            events.remove(&(event.room.clone(), event.seq));
        }
    }
}
