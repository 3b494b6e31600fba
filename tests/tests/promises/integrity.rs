//! Promise: a node never builds on data that is not what it stored. One that is started with an old copy of its folder
//! takes no part. One with damaged rows stops serving them, and gets everything anew from the others.

use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use madang_test_support::ask_until;
use madang_tests::checker;
use madang_tests::cluster::{ClusterMember, Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::workload::{Chat, Workload, read_back};

/// How long a node may take to end.
const ENDS_WITHIN: Duration = Duration::from_secs(60);

fn copy(from: &Path, to: &Path) {
    let copied = Command::new("cp").arg("-a").args([from, to]).status().expect("cp runs");
    assert!(copied.success(), "cp: {copied}");
}

/// Replaces a node's folder by the copy.
fn put_back(node: &ClusterMember, image: &Path) {
    node.wipe();
    copy(image, node.data_dir());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_an_old_copy_of_its_folder_is_refused_and_joins_without_it() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let chat = Workload::begin(&cluster.urls()[1..], "image", Chat::default()).await;
    chat.goes_on(20).await;
    let images = tempfile::tempdir().unwrap();
    let image = images.path().join("image");
    assert!(cluster.node_mut(0).stop().await.success());
    copy(cluster.node(0).data_dir(), &image);
    // The folder itself is no copy, however the node ends.
    cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    chat.goes_on(20).await;
    cluster.node_mut(0).kill();
    cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    cluster.wait_whole(WHOLE_WITHIN).await;
    cluster.node_mut(0).kill();

    put_back(cluster.node(0), &image);
    let (status, said) = cluster.node_mut(0).start_or_refuse(ENDS_WITHIN).await.unwrap_err();
    assert_eq!(status.code(), Some(1), "{said}");
    assert!(said.contains("old copy of its data folder") && said.contains("remove the folder"), "{said}");

    // Started before the others, it hears of it later, and nobody goes on from what it has forgotten.
    chat.goes_on(20).await;
    cluster.kill_all();
    put_back(cluster.node(0), &image);
    cluster.start_all();
    let status = cluster.node_mut(0).wait_end(ENDS_WITHIN).await.expect("it ends by itself");
    assert_eq!(status.code(), Some(1));

    cluster.node(0).wipe();
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
    let settled = chat.settle(Duration::from_secs(30)).await;
    let verdict = checker::check(&settled.record, &read_back(&cluster.urls(), &host, &rooms).await);
    assert!(verdict.is_clean(), "{verdict}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_byte_that_changed_on_a_disk_is_found_and_healed_without_a_person_but_not_twice() {
    let settings = vec![("MADANG_STORAGE__CHECK_EVERY_MS".to_owned(), "1000".to_owned())];
    let mut cluster = TestCluster::form(3, Ground { settings, ..Ground::default() }).await;
    let chat = Workload::begin(&cluster.urls(), "rot", Chat::default()).await;
    chat.goes_on(200).await;
    let before = cluster.id_of(0, 1).await.expect("it answers");
    assert!(cluster.node_mut(0).stop().await.success());
    let place = cluster.node(0).rot_rows().expect("rows on its disk");
    eprintln!("damaged {place}");

    // It gives its rows up and ends. Started again, as a service manager does, it is a new node.
    cluster.start_all();
    let end = Instant::now() + 3 * WHOLE_WITHIN;
    while cluster.id_of(0, 1).await.is_none_or(|id| id == before) {
        cluster.restart_ended().iter().for_each(|said| eprintln!("{said}"));
        assert!(Instant::now() < end, "node {before} still has its damaged rows");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    cluster.wait_whole(WHOLE_WITHIN).await;
    chat.goes_on(50).await;

    // The disk does it again. The node stays, and the cluster says why.
    let renewed = cluster.id_of(0, 1).await.expect("it answers");
    assert!(cluster.node_mut(0).stop().await.success());
    cluster.node(0).rot_rows().expect("rows on its disk");
    cluster.start_all();
    let said = format!("node {renewed} is damaged again and is not renewed");
    let mut says_so = async || {
        // If a merge meets the byte before the check does, the node ends once.
        cluster.restart_ended().iter().for_each(|said| eprintln!("{said}"));
        cluster.node(1).output(&["status"]).contains(&said)
    };
    ask_until("the status says so", WHOLE_WITHIN, &mut says_so).await;
    chat.goes_on(200).await;
    ask_until("the status still says so", WHOLE_WITHIN, says_so).await;
    assert_eq!(cluster.id_of(0, 1).await, Some(renewed));
    let damaged = format!(" {renewed}  damaged ");
    // One status says nothing of it if the node has not answered in time.
    ask_until(&damaged, WHOLE_WITHIN, async || cluster.node(1).output(&["status"]).contains(&damaged)).await;

    let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
    let settled = chat.settle(Duration::from_secs(30)).await;
    settled.assert_complete();
    let verdict = checker::check(&settled.record, &read_back(&cluster.urls()[1..], &host, &rooms).await);
    assert!(verdict.is_clean(), "{verdict}");
}
