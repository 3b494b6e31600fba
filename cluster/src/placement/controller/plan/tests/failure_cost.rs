//! A failure costs votes, files and room; and no replica is placed where it does not fit.

use super::world::SHARD_BYTES;
use super::*;
use crate::peers::holdings::{FileCount, NodeFiles, ShardFiles};
use crate::placement::controller::give_up::objection;
use crate::placement::controller::majority::ClusterState;

const FILE_BYTES: u64 = 50 << 20;

/// Every node has counted the files of its shards, and has them all.
fn with_files(world: &World) -> ClusterState {
    let mut cluster = world.cluster_state();
    let files = ShardFiles { version: cluster.meta.version, bytes: FILE_BYTES, ..ShardFiles::default() };
    for holdings in cluster.holdings.values_mut() {
        let shards = holdings.row_bytes.keys().map(|group| (*group, files)).collect();
        let searched = cluster.reachable.clone();
        holdings.files = NodeFiles::OnDisk(FileCount { shards, searched, ..FileCount::default() });
    }
    cluster
}

fn count_of(cluster: &mut ClusterState, node: u64) -> &mut FileCount {
    let NodeFiles::OnDisk(count) = &mut cluster.holdings.get_mut(&node).unwrap().files else {
        panic!("no count")
    };
    count
}

fn refusal(cluster: &ClusterState, node: u64) -> Option<String> {
    objection(cluster, node, &MetaOp::Remove { node })
}

fn held(world: &World, node: u64) -> u64 {
    world.meta().replicas.values().filter(|placed| placed.contains(&node)).count() as u64
}

#[test]
fn a_node_is_needed_until_another_is_known_to_have_all_files() {
    type Change = fn(&mut FileCount);
    let lacks: Change = |count| count.shards.get_mut(&1).unwrap().missing = 3;
    let uncounted: Change = |count| _ = count.shards.remove(&1);
    let outdated: Change = |count| count.shards.get_mut(&1).unwrap().version = 2;
    let has_not_asked_all: Change = |count| {
        count.shards.get_mut(&1).unwrap().unfound = 3;
        count.searched.remove(&1);
    };
    for change in [lacks, uncounted, outdated, has_not_asked_all] {
        let mut cluster = with_files(&settled(3));
        assert_eq!((cluster.check_in_place(2), refusal(&cluster, 1)), (Ok(()), None));
        change(count_of(&mut cluster, 2));
        assert!(cluster.spare().needed_nodes.is_empty(), "two nodes have them");
        change(count_of(&mut cluster, 3));
        let spare = cluster.spare();
        assert_eq!(spare.needed_nodes, [1]);
        assert_eq!(cluster.storage_health(&spare).copying.into_keys().collect::<Vec<_>>(), [2, 3]);
        assert!(cluster.check_in_place(2).unwrap_err().contains("uploaded files"));
        assert!(
            refusal(&cluster, 1).unwrap().starts_with("no other node has all uploaded files of shard 0 yet")
        );
        assert_eq!(refusal(&cluster, 2), None);
    }
}

#[test]
fn a_dead_node_is_removed_with_its_files_and_lost_files_hold_nothing_up() {
    let mut world = settled(4);
    let whole = world.cluster_state().reachable;
    world.reachable.remove(&4);
    world.settle();
    let mut cluster = with_files(&world);
    for node in 1..=3 {
        count_of(&mut cluster, node).shards.values_mut().for_each(|files| files.missing = 1);
    }
    assert_eq!(refusal(&cluster, 4), None);

    world.reachable = whole;
    world.settle();
    let mut cluster = with_files(&world);
    for node in 1..=4 {
        count_of(&mut cluster, node).shards.values_mut().for_each(|files| files.unfound = 1);
    }
    let (spare, storage) = (cluster.spare(), cluster.storage_health(&cluster.spare()));
    assert!(spare.needed_nodes.is_empty() && storage.copying.is_empty() && storage.unfound_files == 8);
    assert_eq!((cluster.check_in_place(1), refusal(&cluster, 1)), (Ok(()), None));
}

#[test]
fn a_node_is_not_removed_while_its_files_wait_for_the_store() {
    let mut cluster = settled(3).cluster_state();
    cluster.holdings.get_mut(&1).unwrap().files = NodeFiles::InStore { waiting: 2 };
    assert!(refusal(&cluster, 1).unwrap().starts_with("2 of its files"));
    assert_eq!(refusal(&cluster, 2), None);
}

#[test]
fn a_node_with_a_full_disk_counts_as_failed() {
    let mut cluster = settled(3).cluster_state();
    cluster.full.insert(2);
    assert_eq!(cluster.spare().needed_nodes, [1, 3]);
    assert!(refusal(&cluster, 1).is_some() && refusal(&cluster, 2).is_none());
}

#[test]
fn the_replicas_of_a_dead_node_go_only_where_they_fit() {
    let mut world = settled(4);
    assert!(world.cluster_state().spare().irreplaceable_nodes.is_empty());
    // Nodes 1 and 4 share a zone, so each would get the other's four shards. Three fit, and the rows of one once more.
    assert_eq!([1, 2, 3, 4].map(|node| held(&world, node)), [4, 8, 8, 4]);
    world.disk_bytes = (1..=4).map(|node| (node, 8 * SHARD_BYTES)).collect();
    let spare = world.cluster_state().spare();
    assert!(spare.needed_nodes.is_empty());
    assert_eq!((spare.irreplaceable_nodes, spare.lacking_bytes[&1]), (vec![1, 2, 3, 4], SHARD_BYTES));
    assert!(refusal(&world.cluster_state(), 4).unwrap().contains("free 100 MiB on node 1"));

    world.reachable.remove(&4);
    world.run(MetaOp::SetState { node: 4, state: NodeState::Away });
    world.settle();
    assert_eq!([1, 2, 3].map(|node| held(&world, node)), [7, 8, 8]);
    assert_eq!(world.cluster_state().shortage().waiting.len(), 1);
    assert!(world.remove(4), "a dead node is removed all the same");
    world.disk_bytes.clear();
    world.settle();
    world.check_settled();
}

#[test]
fn a_new_node_with_a_small_disk_gets_what_fits_and_holds_up_no_other_move() {
    let mut world = settled(3);
    world.run(MetaOp::Tune { tunables: Tunables { moves_at_once: 1, ..Tunables::default() } });
    world.disk_bytes.insert(4, 3 * SHARD_BYTES);
    world.join();
    world.join();
    world.settle();
    let wanted = targets(&world.meta()).values().filter(|target| target.contains(&5)).count() as u64;
    assert_eq!((held(&world, 4), held(&world, 5)), (2, wanted));
    assert!(world.meta().replicas.values().all(|placed| placed.len() == 3));
}

#[test]
fn files_need_room_too_unless_they_are_there_already() {
    let mut world = settled(2);
    world.disk_bytes.insert(3, 9 * SHARD_BYTES);
    world.join();
    assert!(world.cluster_state().shortage().waiting.is_empty(), "the rows fit");
    let mut cluster = with_files(&world);
    assert_eq!(cluster.shortage().lacking_bytes, [(3, 8 * FILE_BYTES)].into());
    count_of(&mut cluster, 3).unneeded_bytes = 8 * FILE_BYTES;
    assert!(cluster.shortage().waiting.is_empty());
    for node in [1, 2] {
        count_of(&mut cluster, node).shards.remove(&5);
    }
    assert_eq!(cluster.shortage().waiting, [(5, 3)].into(), "nobody knows its size yet");
}
