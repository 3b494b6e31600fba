//! Promise: with `node.single_thread` a node does all that it does otherwise.

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{SendMessage, ServerPush};
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::node::Node;
use madang_tests::people::{LIMIT, Person, messages, read_forwards};

const SINGLE_THREAD: (&str, &str) = ("MADANG_NODE__SINGLE_THREAD", "true");

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_a_single_thread_starts_no_workers() {
    for (settings, expects_workers) in [(&[SINGLE_THREAD][..], false), (&[], true)] {
        let folder = tempfile::tempdir().unwrap();
        let node = Node::start(folder.path(), settings).await;
        Person::sign_up(&node.url, "minji").await;
        let threads = std::fs::read_dir(format!("/proc/{}/task", node.pid())).unwrap();
        let names: Vec<String> = threads
            .filter_map(|thread| std::fs::read_to_string(thread.ok()?.path().join("comm")).ok())
            .collect();
        for worker in ["madang-core", "actix-server"] {
            assert_eq!(names.iter().any(|name| name.starts_with(worker)), expects_workers, "{names:?}");
        }
        assert!(node.stop().await.success());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_with_a_single_thread_deliver_also_after_the_death_of_a_leader() {
    let settings = vec![(SINGLE_THREAD.0.to_owned(), SINGLE_THREAD.1.to_owned())];
    let mut cluster = TestCluster::form(3, Ground { settings, ..Ground::default() }).await;
    let (urls, victim) = (cluster.urls(), cluster.leads_most().await);
    let (near, far) = (&urls[(victim + 1) % 3], &urls[(victim + 2) % 3]);
    let minji = Person::sign_up(near, "minji").await;
    let room = minji.open_room(near, "yard").await;
    let (_ears, mut pushes) = minji.listen(far).await;
    let http = minji.http(near);
    for cid in ["before", "after"] {
        if cid == "after" {
            cluster.node_mut(victim).kill();
        }
        let send = SendMessage { room: &room, cid, text: "hello", after: None };
        let ack = patiently(LIMIT, || http.send(send)).await.unwrap();
        let heard = async {
            loop {
                let (_, push) = pushes.next().await.expect("a connection that stays");
                if matches!(push, ServerPush::Event(event) if event.seq == ack.seq) {
                    return;
                }
            }
        };
        tokio::time::timeout(LIMIT, heard).await.expect("a push on another node");
    }
    assert_eq!(messages(&read_forwards(&minji.http(far), &room).await).len(), 2);
    cluster.stop_all().await;
}
