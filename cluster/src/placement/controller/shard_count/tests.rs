//! Tests of the number of shards that a cluster chooses.

use madang_link::PROTOCOL_VERSION;
use madang_model::disk_space::DiskState;
use madang_rules::meta::{MetaRow, ShardGrowth};

use super::*;
use crate::test_meta::formed;

const OPTIONS: SplitOptions =
    SplitOptions { after_ms: 600_000, events_per_second: 1_000, bytes: 100, cores: 2 };

/// So many nodes that are up, in a cluster that chooses its number of shards.
fn cluster(nodes: u64, shards: u16) -> ClusterState {
    let mut meta =
        MetaRow { machine_version: PROTOCOL_VERSION, has_automatic_shards: true, ..formed(shards) };
    let mut node = meta.nodes[&1].clone();
    node.state = NodeState::Up;
    meta.nodes = (1..=nodes).map(|id| (id, node.clone())).collect();
    meta.next_node = nodes + 1;
    let told = (1..=nodes).map(|id| (id, Vec::new())).collect();
    ClusterState::new(meta, &told, BTreeMap::new(), BTreeSet::new())
}

/// META's leader, which takes a sample each minute.
struct Observer {
    demand: ShardDemand,
    disks: BTreeMap<u64, DiskSpace>,
    options: SplitOptions,
    now: Instant,
    events: u64,
    bytes: u64,
}

impl Observer {
    fn new() -> Self {
        let (demand, disks) = (ShardDemand::default(), BTreeMap::new());
        Self { demand, disks, options: OPTIONS, now: Instant::now(), events: 0, bytes: 0 }
    }

    /// The first number that it asks for in so many minutes, in which shard 0 has so many events a second.
    fn watch(&mut self, cluster: &ClusterState, minutes: u32, events_per_second: u64) -> Option<u16> {
        (0..minutes).find_map(|_| {
            self.now += Duration::from_secs(60);
            self.events += 60 * events_per_second;
            let sample = SplitSample {
                at: self.now,
                usage: [(0, ShardUsage { bytes: self.bytes, events: self.events })].into(),
            };
            self.demand.on_look(cluster, &self.disks, sample, self.options)
        })
    }
}

#[test]
fn up_to_three_nodes_begin_with_one_shard_if_each_holds_it() {
    assert_eq!([0, 1, 2, 3].map(|nodes| first_shards(nodes, 3)), [1; 4]);
    assert_eq!([first_shards(1, 1), first_shards(3, 5), first_shards(4, 3)], [1, 1, 8]);
    assert!(first_shards(3, 1) >= 3 && first_shards(4, 5) >= 4);
}

#[test]
fn each_of_more_nodes_leads_a_shard_and_none_half_again_its_share() {
    for count in (4..=12).chain([20, 33]) {
        let cluster = cluster(count, 1);
        let shards = cluster.shards_for_nodes();
        assert_eq!(shards, first_shards(count.try_into().unwrap(), 3));
        assert!(shards.is_power_of_two() && shards <= AUTOMATIC_SHARDS_MAX, "{count}: {shards}");
        let targets = super::super::targets(&MetaRow { shards, ..cluster.meta });
        for node in 1..=count {
            let led = targets.values().filter(|replicas| replicas[0] == node).count() as u64;
            assert!(led > 0 && 2 * led * count <= 3 * u64::from(shards), "{count} nodes: {led} of {shards}");
        }
    }
}

#[test]
fn a_fourth_node_brings_shards_only_if_all_four_stay() {
    let (mut observer, four) = (Observer::new(), cluster(4, 1));
    assert_eq!(observer.watch(&cluster(3, 1), 60, 0), None);
    assert_eq!(observer.watch(&four, 10, 0), None);
    let mut replacing = four.clone();
    replacing.meta.nodes.get_mut(&1).unwrap().state = NodeState::Leaving;
    assert_eq!(observer.watch(&replacing, 60, 0), None);
    assert_eq!(observer.watch(&four, 10, 0), None, "the wait begins again");
    assert_eq!(observer.watch(&four, 1, 0), Some(8));
    assert_eq!(observer.watch(&cluster(4, 8), 60, 0), None);
}

#[test]
fn a_shard_that_stays_busy_doubles_the_shards_while_there_are_more_cores() {
    let asked = |nodes, shards, rate| Observer::new().watch(&cluster(nodes, shards), 60, rate);
    assert_eq!([asked(1, 1, 999), asked(1, 1, 1_000), asked(1, 2, 9_000)], [None, Some(2), None]);
    assert_eq!([asked(3, 3, 1_000), asked(3, 4, 1_000), asked(3, 8, 9_000)], [Some(4), Some(8), None]);

    let (mut observer, alone) = (Observer::new(), cluster(1, 1));
    for _ in 0..5 {
        assert_eq!((observer.watch(&alone, 9, 9_000), observer.watch(&alone, 1, 0)), (None, None));
    }
    observer.options.cores = 1_000;
    assert_eq!(observer.watch(&cluster(1, AUTOMATIC_SHARDS_MAX), 60, 9_000), None);
    observer.options.events_per_second = 0;
    assert_eq!(observer.watch(&alone, 60, 9_000), None);
}

#[test]
fn nothing_is_split_while_something_is_in_the_way_and_operators_are_told_what() {
    let check = |change: fn(&mut ClusterState), disk: DiskState, why: &str| {
        let (mut observer, mut cluster) = (Observer::new(), cluster(9, 1));
        change(&mut cluster);
        observer.disks.insert(2, DiskSpace { free_bytes: 1 << 29, total_bytes: 1 << 30, state: disk });
        assert_eq!(observer.watch(&cluster, 60, 9_000), None, "{why}");
        let said = cluster.automatic_shards(&observer.disks, OPTIONS).unwrap().held_back_by.unwrap();
        assert!(said.contains(why), "{said}");
    };
    let enough = DiskState::Enough;
    check(|it| it.meta.machine_version -= 1, enough, "upgrade");
    check(|it| it.meta.nodes.get_mut(&5).unwrap().protocol += 1, enough, "upgrade");
    check(|it| it.meta.nodes.get_mut(&5).unwrap().state = NodeState::Draining, enough, "node 5 is not up");
    check(|it| it.reachable.retain(|node| *node != 6), enough, "node 6 is not up");
    check(|it| it.damaged = [7].into(), enough, "node 7 is not up");
    check(|it| it.meta.tunables.moves_at_once = 0, enough, "moves_at_once=0");
    check(|_| {}, DiskState::Full, "node 2 is full");
    let large = |it: &mut ClusterState| it.holdings.entry(1).or_default().row_bytes = [(1, 1 << 40)].into();
    check(large, enough, "node 2 has 512 MiB free");
}

#[test]
fn a_cluster_with_a_named_number_or_with_splits_under_way_asks_for_nothing() {
    let (mut named, mut growing) = (cluster(9, 1), cluster(9, 1));
    assert!(Observer::new().watch(&named, 60, 0).is_some());
    named.meta.has_automatic_shards = false;
    growing.meta.growth = Some(ShardGrowth { first: 1, wanted: 8, is_splitting: false });
    assert_eq!([&named, &growing].map(|cluster| Observer::new().watch(cluster, 60, 9_000)), [None, None]);
    assert_eq!(named.automatic_shards(&BTreeMap::new(), OPTIONS), None);
}

#[test]
fn large_shards_are_doubled_but_not_for_ever_for_one_giant_room() {
    let asked = |cluster: &ClusterState, bytes| Observer { bytes, ..Observer::new() }.watch(cluster, 60, 0);
    assert_eq!([100, 101].map(|bytes| asked(&cluster(1, 1), bytes)), [None, Some(2)]);
    assert_eq!([1, 2, 4].map(|shards| asked(&cluster(3, shards), 300)), [Some(2), Some(4), None]);
    let huge =
        [(1, 4), (1, 8), (3, 16), (3, 32)].map(|(nodes, shards)| asked(&cluster(nodes, shards), 1 << 50));
    assert_eq!(huge, [Some(8), None, Some(32), None]);

    let [mut named, mut mixed, mut moved, mut large] = [(); 4].map(|()| cluster(3, 1));
    named.meta.has_automatic_shards = false;
    mixed.meta.machine_version -= 1;
    moved.holdings.entry(2).or_default().row_bytes = [(1, 90)].into();
    assert_eq!([&named, &mixed, &moved].map(|cluster| asked(cluster, 300)), [None; 3]);
    large.holdings.entry(2).or_default().row_bytes = [(1, 300)].into();
    let shown = |bytes| {
        large.automatic_shards(&BTreeMap::new(), SplitOptions { bytes, ..OPTIONS }).unwrap().needed_shards
    };
    assert_eq!([100, 0].map(shown), [2, 1]);
}
