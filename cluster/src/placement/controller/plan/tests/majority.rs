//! Whatever operators ask, no node is given up that a group needs; and what a cluster says that it survives.

use proptest::test_runner::RngSeed;

use super::*;

fn without_moves(nodes: u64) -> World {
    let mut world = settled(nodes);
    world.run(MetaOp::Tune { tunables: Tunables { moves_at_once: 0, ..Tunables::default() } });
    world
}

/// The others elect new leaders before the node is back.
fn swap_disk(world: &mut World, node: u64) -> bool {
    world.reachable.remove(&node);
    world.round();
    world.replace(node)
}

#[test]
fn of_three_nodes_with_a_dead_one_only_that_one_can_be_removed() {
    let mut world = settled(3);
    world.reachable.remove(&3);
    world.settle();
    assert!(!world.remove(1) && !world.remove(2));
    assert_eq!(world.cluster_state().spare().needed_nodes, [1, 2]);
    assert_eq!(world.cluster_state().missing_replicas(), 8);
    assert!(world.remove(3));
}

#[test]
fn of_two_living_nodes_the_second_is_not_removed_after_the_first() {
    let mut world = settled(3);
    assert!(
        world.cluster_state().spare().needed_nodes.is_empty()
            && world.cluster_state().missing_replicas() == 0
    );
    assert!(world.remove(3));
    assert!(!world.remove(2));
    world.settle();
    assert!(!world.remove(2), "two voters need each other");
}

#[test]
fn the_next_disk_is_not_swapped_before_the_newcomer_has_taken_its_place() {
    let mut world = without_moves(3);
    assert!(swap_disk(&mut world, 1));
    world.settle();
    let missing = world.cluster_state().check_in_place(4).unwrap_err();
    assert_eq!(missing, "this node has yet to take its place in shards 0, 1, 2, 3, 4, 5, 6, 7");
    assert_eq!(world.cluster_state().check_in_place(3), Ok(()), "the others may be restarted");
    assert!(!swap_disk(&mut world, 2));

    // Its old disk is put back.
    world.reachable.insert(2);
    world.run(MetaOp::Tune { tunables: Tunables::default() });
    for _ in 0..100 {
        world.round();
        if world.cluster_state().check_in_place(4).is_ok() {
            break;
        }
    }
    assert!(swap_disk(&mut world, 2));
}

#[test]
fn a_damaged_node_helps_to_replace_a_dead_one_but_not_to_spare_a_living_one() {
    let mut cluster = settled(3).cluster_state();
    cluster.damaged.insert(2);
    assert_eq!(cluster.spare().needed_nodes, [1, 3]);
    cluster.reachable.remove(&3);
    cluster.reports.values_mut().for_each(|report| report.leader = 1);
    assert!(cluster.groups_needing(&[3].into()).is_empty());
}

#[test]
fn it_takes_three_zones_to_survive_one() {
    let mut cluster = settled(4).cluster_state();
    assert_eq!(cluster.spare().needed_zones, Some(Vec::new()));
    for (node, row) in &mut cluster.meta.nodes {
        row.zone = if *node <= 2 { "east" } else { "west" }.to_owned();
    }
    assert!(cluster.spare().needed_zones.is_some_and(|zones| !zones.is_empty()));
    cluster.meta.nodes.values_mut().for_each(|row| row.zone.clear());
    assert_eq!(cluster.spare().needed_zones, None);
}

#[derive(Debug, Clone, Copy)]
enum OperatorMove {
    Join,
    Replace(usize),
    Remove(usize),
    Leave(usize),
    Dies(usize),
    Returns(usize),
}

fn operator_move() -> impl Strategy<Value = OperatorMove> {
    let node = || 0..7_usize;
    prop_oneof![
        Just(OperatorMove::Join),
        node().prop_map(OperatorMove::Replace),
        node().prop_map(OperatorMove::Remove),
        node().prop_map(OperatorMove::Leave),
        node().prop_map(OperatorMove::Dies),
        node().prop_map(OperatorMove::Returns),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, rng_seed: RngSeed::Fixed(31), ..ProptestConfig::default() })]
    #[test]
    fn any_order_of_joins_replacements_removals_and_leaves_is_refused_or_leaves_every_group_a_majority(
        nodes in 1..6_u64,
        moves in prop::collection::vec((operator_move(), prop_oneof![Just(0), 0..12_usize]), 1..25),
        second_half in prop_oneof![Just(SecondHalf::Follows), Just(SecondHalf::Lost)],
        patience_ms in prop_oneof![Just(0), Just(3 * ROUND_MS)],
    ) {
        let mut world = World::formed(4, Demoted::Learner);
        (1..nodes).for_each(|_| world.join());
        world.settle();
        world.second_half = second_half;
        world.run(MetaOp::Tune { tunables: Tunables { substitute_after_ms: patience_ms, ..Tunables::default() } });
        for (operator_move, rounds) in moves {
            let alive: Vec<u64> = world.meta().alive().map(|(node, _)| node).collect();
            let nth = |at: usize| alive[at % alive.len()];
            let is_given_up = match operator_move {
                OperatorMove::Replace(at) => world.replace(nth(at)) || swap_disk(&mut world, nth(at)),
                OperatorMove::Remove(at) => world.remove(nth(at)),
                _ => false,
            };
            prop_assert!(!is_given_up || world.without_majority().is_empty(), "{operator_move:?}: {world:?}");
            match operator_move {
                OperatorMove::Join if alive.len() < 7 => world.join(),
                OperatorMove::Leave(at) => drop(world.ask(MetaOp::SetState { node: nth(at), state: NodeState::Leaving })),
                OperatorMove::Dies(at) => drop(world.reachable.remove(&nth(at))),
                OperatorMove::Returns(at) => drop(world.reachable.insert(nth(at))),
                _ => {}
            }
            for _ in 0..rounds {
                let before = world.without_majority();
                world.round();
                prop_assert!(world.without_majority().is_subset(&before), "{world:?}");
            }
        }
        // Nothing is beyond repair: with the nodes that were not given up, all groups come to rest.
        world.heal();
        world.settle();
        world.check_settled();
    }
}
