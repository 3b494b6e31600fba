//! The region in which shards are led.

use madang_rules::command::MetaOp;
use madang_rules::meta::NodeState;

use super::world::World;
use super::{settled, targets};

/// Five settled nodes, of which 2 and 4 are in the region of the leaders.
fn led_in_seoul() -> World {
    let mut world = settled(5);
    world.regions = [(1, "paris"), (2, "seoul"), (4, "seoul")].map(|(id, name)| (id, name.to_owned())).into();
    world.run(MetaOp::LeadIn { region: "seoul".to_owned() });
    world.settle();
    world
}

/// Checks that each shard is led by its first replica among `nodes`, or else by its first one.
#[track_caller]
fn check_led_by(world: &World, nodes: &[u64]) {
    for (group, wanted) in targets(&world.meta()) {
        let leader = wanted.iter().find(|node| nodes.contains(node)).or(wanted.first());
        assert_eq!(world.groups[&group].leader, leader.copied(), "group {group} on {wanted:?}");
    }
}

#[test]
fn shards_are_led_in_the_region_where_they_have_a_voter_and_no_replica_moves() {
    let mut world = led_in_seoul();
    check_led_by(&world, &[2, 4]);
    assert_eq!(world.meta().replicas, settled(5).meta().replicas);
    world.run(MetaOp::LeadIn { region: String::new() });
    world.settle();
    check_led_by(&world, &[]);
}

#[test]
fn the_nodes_of_the_region_can_leave() {
    let mut world = led_in_seoul();
    for (node, staying) in [(2, vec![4]), (4, vec![])] {
        world.run(MetaOp::SetState { node, state: NodeState::Leaving });
        world.settle();
        assert_eq!(world.meta().state_of(node), Some(NodeState::Gone));
        check_led_by(&world, &staying);
    }
}
