//! Promise: a cluster that says that a node may fail loses no uploaded file with it, and no replica is placed on a disk
//! where it does not fit.

use madang_loadtest::meters::counted;
use madang_test_support::ask_until;
use madang_tests::cluster::{ClusterMember, Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::disk::Disk;
use madang_tests::people::{LIMIT, Person};

use crate::majority::{status_of, wait_said};
use crate::placement::{FILE_BYTES, share};

const HEALTHY: [&str; 4] = ["status", "--exit-when-healthy", "--timeout", "2m"];
const ROOMS: u8 = 6;

/// Starts the first node alone with so many files, and then the two others, which get no replicas yet.
async fn one_node_gets_two_more(cluster: &mut TestCluster, files: u8) -> (Person, Vec<String>) {
    cluster.node_mut(0).start_alone();
    cluster.node_mut(0).wait_ready(WHOLE_WITHIN).await;
    let url = cluster.node(0).url();
    let minji = Person::sign_up(&url, "minji").await;
    let (mut rooms, mut paths) = (Vec::new(), Vec::new());
    for number in 0..ROOMS {
        rooms.push(minji.open_room(&url, &format!("room {number}")).await);
    }
    for (number, room) in (0..files).zip(rooms.iter().cycle()) {
        paths.push(share(&url, &minji, room, number).await);
    }
    cluster.node(0).operate(&["tune", "moves_at_once=0"]);
    for node in [1, 2] {
        cluster.node_mut(node).start_and_wait(WHOLE_WITHIN).await;
    }
    (minji, paths)
}

async fn metric(node: &ClusterMember, name: &str) -> Option<u64> {
    counted([node.url().as_str()], name).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_node_may_fail_only_once_the_others_have_its_files() {
    let mut cluster = TestCluster::prepare(3, Ground::default());
    let (minji, paths) = one_node_gets_two_more(&mut cluster, ROOMS).await;
    // Without this folder their copies break off, as if they took long.
    let scratch = [1, 2].map(|node| cluster.node(node).data_dir().join("files/scratch"));
    scratch.iter().for_each(|folder| std::fs::remove_dir(folder).unwrap());
    cluster.node(0).operate(&["tune", "moves_at_once=4"]);
    cluster.wait_whole(WHOLE_WITHIN).await;
    ask_until("the metric has all files", LIMIT, async || {
        metric(cluster.node(1), "madang_files_missing").await == Some(ROOMS.into())
    })
    .await;
    let said = cluster.node(1).output(&["status"]);
    assert!(cluster.node(1).try_operate(&["status"]).is_err() && !said.contains("any one node"), "{said}");
    wait_said(cluster.node(1), "these nodes must not fail: 1\n").await;
    wait_said(cluster.node(1), "wait: node 2 has yet to copy 6 uploaded files").await;
    assert_eq!(status_of(cluster.node(1), "/readyz?replicas").await, Some(503));
    let refused = cluster.node(1).try_operate(&["remove", "1", "--yes"]).unwrap_err();
    assert!(refused.contains("no other node has all uploaded files"), "{refused}");

    // One file is lost for good. That holds nothing up.
    let folders = std::fs::read_dir(cluster.node(0).data_dir().join("files/complete")).unwrap();
    let lost = folders.flat_map(|folder| std::fs::read_dir(folder.unwrap().path()).unwrap()).next().unwrap();
    std::fs::remove_file(lost.unwrap().path()).unwrap();
    scratch.iter().for_each(|folder| std::fs::create_dir(folder).unwrap());
    // Any change of META makes the nodes try again.
    cluster.node(0).operate(&["tune", "moves_at_once=5"]);
    cluster.node(1).operate(&HEALTHY);
    cluster.node_mut(0).kill();
    ask_until("all other files are read", WHOLE_WITHIN, async || {
        let mut whole = 0;
        for path in &paths {
            let file =
                madang_tests::http_client().get(cluster.node(1).url() + path).bearer_auth(&minji.token);
            whole += u8::from(file.send().await.unwrap().bytes().await.unwrap().len() == FILE_BYTES);
        }
        whole == ROOMS - 1
    })
    .await;
    wait_said(cluster.node(1), "1 uploaded file is on no running node").await;
    ask_until("the dead node is removed", WHOLE_WITHIN, async || {
        cluster.node(1).try_operate(&["remove", "1", "--yes"]).is_ok()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_gets_its_replicas_only_once_its_disk_has_room_for_them() {
    let Some(disks) = (0..3).map(|_| Disk::new(160)).collect() else { return };
    let settings = vec![("MADANG_FILES__DISK_FREE_BYTES_MIN".to_owned(), "0".to_owned())];
    let mut cluster = TestCluster::prepare(3, Ground { disks, settings, ..Ground::default() });
    // That is not full, but it would be with the files.
    cluster.node_mut(2).fill_disk(40 << 20);
    one_node_gets_two_more(&mut cluster, 2 * ROOMS).await;
    cluster.node(0).operate(&["tune", "moves_at_once=4"]);
    ask_until("the second node has all shards", WHOLE_WITHIN, async || {
        let report = cluster.report().await;
        report.groups.iter().all(|group| group.voters.contains(&2))
    })
    .await;
    let mut said = String::new();
    ask_until("nothing moves any more", WHOLE_WITHIN, async || {
        said = cluster.node(0).output(&["status"]);
        !said.contains("- wait") && said.contains("with a leader: all")
    })
    .await;
    assert!(cluster.report().await.groups.iter().any(|group| !group.voters.contains(&3)), "{said}");
    assert!(said.contains("MiB on node 3, lower peer.weight") && !said.contains("is full"), "{said}");
    assert_eq!(metric(cluster.node(2), "madang_files_missing").await, Some(0));

    cluster.node_mut(2).heal();
    cluster.node(0).operate(&HEALTHY);
}
