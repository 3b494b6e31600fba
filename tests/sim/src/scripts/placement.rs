//! Promise: replicas go to different failure zones, more of them to heavier nodes, and other nodes take over the replicas
//! of a node that stays away.

use std::collections::BTreeSet;

use madang_cluster::{GroupView, Overview};
use madang_tests::workload::Workload;

use crate::script::{LIGHT_CHAT, Script, SimCluster};

scripts![
    copies_of_a_shard_stand_in_different_zones_and_a_zone_can_be_lost,
    a_heavier_node_holds_more,
    others_stand_in_for_a_node_that_stays_away_until_it_is_back,
];

fn copies_of_a_shard_stand_in_different_zones_and_a_zone_can_be_lost() -> Script {
    let give_zones = |cluster: SimCluster| {
        for (node, zone) in cluster.nodes::<5>().into_iter().zip(["east", "east", "west", "west", "north"]) {
            node.set("peer.zone", zone);
        }
    };
    Script::nodes(5).shards(6).before_start(give_zones).run(async |cluster| {
        let Overview { nodes, groups, .. } = cluster.wait_until_whole().await;
        let zone_of = |id: &u64| &nodes.iter().find(|node| node.node == *id).expect("a node").zone;
        for group in &groups {
            let zones: BTreeSet<&String> = group.voters.iter().map(zone_of).collect();
            assert_eq!(zones.len(), 3, "{} is held by {:?}", group.group, group.voters);
        }

        let chat = Workload::begin(&cluster.urls()[2..], "zones", LIGHT_CHAT).await;
        chat.goes_on(20).await;
        let east = cluster.nodes::<2>();
        east.into_iter().for_each(|node| cluster.kill(node));
        chat.goes_on(50).await;
        for shard in cluster.slots().all() {
            cluster.leader_of(shard).await;
        }
        east.into_iter().for_each(|node| cluster.start(node));
        cluster.wait_until_whole().await;
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_heavier_node_holds_more() -> Script {
    let weigh = |cluster: SimCluster| cluster.nodes::<4>()[3].set("peer.weight", 400);
    Script::nodes(4).shards(24).before_start(weigh).run(async |cluster| {
        let (nodes, id) = (cluster.wait_until_whole().await.nodes, cluster.id_of(cluster.nodes::<4>()[3]));
        let (heavy, light): (Vec<_>, Vec<_>) = nodes.iter().partition(|node| node.node == id);
        assert!(light.iter().all(|node| node.votes < heavy[0].votes), "{nodes:?}");
    })
}

fn others_stand_in_for_a_node_that_stays_away_until_it_is_back() -> Script {
    Script::nodes(4).shards(6).run(async |cluster| {
        cluster.tune(&[("substitute_after_ms", 1_000)]).await;
        let chat = Workload::begin(&cluster.urls()[..3], "away", LIGHT_CHAT).await;
        chat.goes_on(20).await;
        let [_, _, _, fourth] = cluster.nodes();
        let away = cluster.id_of(fourth);
        let is = |overview: &Overview, state: &str| {
            overview.nodes.iter().find(|node| node.node == away).expect("it is not gone").state == state
        };
        cluster.kill(fourth);
        let is_replaced = |overview: &Overview| {
            let is_whole =
                |group: &GroupView| group.voters.len() >= 3 && !group.voters.contains(&away) && group.settled;
            is(overview, "away") && overview.groups.iter().filter(|group| group.group != "meta").all(is_whole)
        };
        cluster.wait_for_overview("others have its replicas", is_replaced).await;
        chat.goes_on(20).await;

        cluster.start_and_wait(fourth).await;
        let is_back = |overview: &Overview| {
            is(overview, "up")
                && overview.groups.iter().filter(|group| group.voters.contains(&away)).count() > 1
        };
        cluster.wait_for_overview("it has its replicas again", is_back).await;
        cluster.wait_until_whole().await;
        cluster.assert_nothing_lost(chat).await;
    })
}
