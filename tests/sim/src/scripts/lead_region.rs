//! Promise: shards are led in the region that an operator names, as long as they have a voter there.

use madang_cluster::Overview;
use madang_test_support::ask_until;

use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster};

scripts![leaders_stay_in_their_region_until_its_last_node_stops_and_then_return];

fn leaders_stay_in_their_region_until_its_last_node_stops_and_then_return() -> Script {
    let set_regions = |cluster: SimCluster| {
        for (node, region) in
            cluster.nodes::<5>().into_iter().zip(["paris", "lima", "oslo", "seoul", "seoul"])
        {
            node.set("peer.region", region);
        }
    };
    Script::nodes(5).shards(4).set("raft.replication", 5).before_start(set_regions).run(async |cluster| {
        let [.., one, two] = cluster.nodes::<5>();
        let seoul = [cluster.id_of(one), cluster.id_of(two)];
        let is_led_there = |overview: &Overview| {
            overview.groups.iter().skip(1).all(|shard| shard.leader.is_some_and(|id| seoul.contains(&id)))
        };
        let warns =
            |overview: &Overview| overview.warnings().iter().any(|it| it.contains("led elsewhere: 0,1,2,3"));
        ask_until("META takes it", PATIENCE, async || cluster.operator().lead_in("seoul").await.is_ok())
            .await;
        cluster.wait_for_overview("the region leads", is_led_there).await;

        cluster.stop(one).await;
        for shard in cluster.slots().all() {
            assert_eq!(
                cluster.id_of(cluster.leader_of(shard).await),
                seoul[1],
                "handed over within the region"
            );
        }
        cluster.stop(two).await;
        cluster.wait_for_overview("the others lead", warns).await;
        cluster.start_and_wait(one).await;
        let overview = cluster.wait_for_overview("the region leads again", is_led_there).await;
        assert!(!warns(&overview));
    })
}
