//! Promise: whoever comes back with a cursor misses nothing, on any node.

use madang_loadtest::client::{ClientConnection, ClientResume, Pushes, SendMessage, ServerPush};
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::people::{LIMIT, Person};

#[tokio::test(flavor = "multi_thread")]
async fn the_first_cursor_of_a_node_without_a_replica_covers_what_was_said_before() {
    let settings = vec![("MADANG_RAFT__SHARDS".to_owned(), "1".to_owned())];
    let cluster = TestCluster::form(4, Ground { settings, ..Ground::default() }).await;
    let report = cluster.report().await;
    let shard = report.groups.iter().find(|group| group.group != "meta").expect("a shard");
    let outside = report.nodes.iter().find(|node| !shard.voters.contains(&node.node)).expect("a fourth node");
    let (without, with): (Vec<_>, Vec<_>) =
        cluster.urls().into_iter().partition(|url| url.ends_with(&outside.http));
    let minji = Person::sign_up(&with[0], "minji").await;
    let room = minji.open_room(&with[0], "yard").await;
    let talks = minji.connect(&with[0]).await.expect("a connection");
    let say = |cid: &'static str| talks.send(SendMessage { room: &room, cid, text: cid, after: None }, LIMIT);
    say("before").await.expect("an ack");

    let first = ClientConnection::connect(&without[0], &minji.token, Pushes::Ignored, LIMIT).await;
    let (_, _, welcome) = first.expect("a connection");
    let missed = say("missed").await.expect("an ack").seq;

    let pushes = Pushes::Kept { max: 100 };
    let back = ClientConnection::resume(&with[1], &minji.token, Some(&welcome.cursor), pushes, LIMIT).await;
    let (_connection, mut feed, welcome) = back.expect("a connection");
    assert_eq!(welcome.resume, Some(ClientResume::Ok));
    let events = std::iter::from_fn(|| feed.try_next()).filter_map(|(_, push)| match push {
        ServerPush::Event(event) => Some(event.seq),
        _ => None,
    });
    assert_eq!(events.collect::<Vec<_>>(), [missed]);
}
