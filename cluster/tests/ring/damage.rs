//! Bytes that change on the disk of a node.

use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use madang_cluster::{ClusterOptions, DiskCheckOptions};
use madang_rules::fault_switch::FaultSwitch;
use madang_test_support::ask_until;

use crate::support::LIMIT;
use crate::support::*;

/// Enough messages for some blocks of rows.
const MESSAGES: usize = 600;
/// Much longer than it takes to renew a node that says that it is damaged.
const SILENT_FOR: Duration = Duration::from_secs(10);
/// What may follow the rows in a file: where they are, and what the file is.
const TAIL_BYTES: usize = 4_096;
/// All rows of a file, in percent of its length.
const ALL: Range<usize> = 0..75;
/// Most of what a node has are the messages of one room, so these are messages.
const MESSAGES_ONLY: Range<usize> = 25..50;

/// Nodes that check their disks this often; 0: never.
fn checking(every_ms: u64, fault_switch: FaultSwitch) -> ClusterOptions {
    let disk_check = DiskCheckOptions { every_ms, ..DiskCheckOptions::default() };
    ClusterOptions { disk_check, fault_switch, ..ClusterOptions::default() }
}

/// Fills a room. Answers what is in it.
async fn talk(node: &TestNode) -> Vec<String> {
    room_op(node, room()).await.unwrap();
    let sent: Vec<String> = (0..MESSAGES).map(|number| format!("m{number}")).collect();
    for cid in &sent {
        room_op(node, send(cid)).await.unwrap();
    }
    sent
}

/// Changes a byte in every block of rows in this part of each file of a node.
fn damage_rows(folder: &Path, part: Range<usize>) {
    let files = std::fs::read_dir(folder.join("state")).unwrap().map(|file| file.unwrap().path());
    for file in files.filter(|file| file.extension().is_some_and(|end| end == "sst")) {
        // Merging may have removed it.
        let Ok(mut bytes) = std::fs::read(&file) else { continue };
        let from = bytes.len() * part.start / 100;
        // A small file has one block, at its beginning.
        let to = (bytes.len() * part.end / 100).min(bytes.len().saturating_sub(TAIL_BYTES)).max(1);
        if let Some(rows) = bytes.get_mut(from..to) {
            rows.iter_mut().step_by(1_024).for_each(|byte| *byte ^= 0x10);
            std::fs::write(&file, bytes).unwrap();
        }
    }
}

/// Damages the rows of one of three nodes while it runs. Answers whether the cluster has it begin anew in time.
async fn is_renewed(fault_switch: FaultSwitch, limit: Duration) -> bool {
    let nodes = three_as(&checking(200, fault_switch)).await;
    let sent = talk(&nodes[0]).await;
    let damaged = &nodes[1].cluster;
    damaged.checkpoint().await.unwrap();
    assert!(!damaged.metrics().damaged);
    damage_rows(nodes[1].path(), ALL);
    ask_until("the damage is found", LIMIT, async || damaged.metrics().damaged).await;
    let begun = Instant::now();
    let begins_anew = |node: &TestNode| node.cluster.meta().borrow().begins_anew(damaged.node_id());
    while !(begins_anew(&nodes[0]) && begins_anew(&nodes[1])) {
        if begun.elapsed() > limit {
            return false;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    println!("it may begin anew {:?} after the damage was found", begun.elapsed());
    assert_eq!(cids(&nodes[0]).await, sent);
    assert!(!nodes[0].cluster.metrics().damaged && !nodes[2].cluster.metrics().damaged);
    true
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_damaged_rows_gives_them_up_to_begin_anew() {
    assert!(is_renewed(FaultSwitch::None, LIMIT).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_does_not_tell_of_its_damage_keeps_it() {
    assert!(!is_renewed(FaultSwitch::DamageUntold, SILENT_FOR).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_starts_although_all_its_rows_are_damaged_and_begins_anew() {
    let options = checking(0, FaultSwitch::None);
    let [first, second, third] = three_as(&options).await;
    let sent = talk(&first).await;
    let (id, address) = (second.cluster.node_id(), second.cluster.peer_address());
    let has_stamp = |node: &TestNode| node.cluster.meta().borrow().nodes[&id].stamp.is_some();
    ask_until("its folder has a stamp, and it knows that", LIMIT, async || has_stamp(&second)).await;
    let folder = second.stop().await;
    damage_rows(folder.path(), ALL);

    // META's rows are damaged too, so it has to hear from others that it is gone.
    let mut options = options;
    options.peers.link.listen = address;
    let damaged = TestNode::start_at(folder, &[&first, &third], options).await;
    assert!(damaged.cluster.metrics().damaged);
    ask_until("it may begin anew", LIMIT, async || damaged.cluster.meta().borrow().begins_anew(id)).await;
    assert_eq!(cids(&first).await, sent);
}

#[tokio::test(flavor = "multi_thread")]
async fn who_reads_damaged_rows_gets_them_from_another_node() {
    let options = checking(0, FaultSwitch::None);
    let first = TestNode::start_as(&[], options.clone()).await;
    let nodes = [TestNode::start_as(&[&first], options).await, first];
    ask_until("both hold everything", LIMIT, async || {
        let groups = nodes[0].cluster.overview().await.groups;
        groups.iter().all(|group| group.settled && group.leader.is_some() && group.voters.len() == 2)
    })
    .await;
    let sent = talk(&nodes[0]).await;
    nodes[0].cluster.checkpoint().await.unwrap();
    damage_rows(nodes[0].path(), MESSAGES_ONLY);
    assert_eq!(cids(&nodes[0]).await, sent);
    assert!(nodes[0].cluster.metrics().damaged, "the read has found it");

    // The other one alone is no majority, so the node stays, and leads nothing any more.
    let id = nodes[0].cluster.node_id();
    ask_until("the other node leads everything", LIMIT, async || {
        let overview = nodes[1].cluster.overview().await;
        let is_damaged = overview.nodes.iter().any(|node| node.node == id && node.state == "damaged");
        is_damaged && overview.groups.iter().all(|group| group.leader.is_some_and(|leader| leader != id))
    })
    .await;
    assert_eq!(cids(&nodes[0]).await, sent);
}

/// Has one of three nodes decide otherwise than the others. Answers whether it gives up its rows in time.
async fn is_caught(compare_every_ms: u64, limit: Duration) -> bool {
    let options =
        |fault_switch| ClusterOptions { compare_every_ms, fault_switch, ..ClusterOptions::default() };
    let first = TestNode::start_as(&[], options(FaultSwitch::None)).await;
    let second = TestNode::start_as(&[&first], options(FaultSwitch::None)).await;
    let wrong = TestNode::start_as(&[&first, &second], options(FaultSwitch::WithoutDedup)).await;
    let nodes = [first, second, wrong];
    whole(&nodes).await;
    room_op(&nodes[0], room()).await.unwrap();
    for _ in 0..2 {
        room_op(&nodes[0], send("once")).await.unwrap();
    }
    let (begun, id) = (Instant::now(), nodes[2].cluster.node_id());
    while !nodes[0].cluster.meta().borrow().begins_anew(id) {
        if begun.elapsed() > limit {
            return false;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert_eq!(cids(&nodes[0]).await, ["once"]);
    assert!(!nodes[0].cluster.metrics().damaged && !nodes[1].cluster.metrics().damaged);
    true
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_that_went_another_way_than_the_others_is_given_up() {
    assert!(is_caught(500, LIMIT).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn without_comparisons_nobody_notices_a_replica_that_went_another_way() {
    assert!(!is_caught(0, SILENT_FOR).await);
}
