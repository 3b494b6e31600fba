//! Promise: a cluster has as many shards as its nodes, its load and its size need, unless an operator has named a number.

use madang_cluster::Overview;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::SendMessage;
use madang_rules::meta::NodeState;
use madang_tests::workload::Workload;
use tokio::time::sleep;

use crate::script::{LIGHT_CHAT, Script, SimCluster, secs};

const SPLIT_AFTER: &str = "raft.split_after_ms";

scripts![
    one_node_grows_to_three_and_to_nine_with_no_command_and_each_leads_a_shard,
    a_node_that_joins_to_replace_another_causes_no_split,
    a_busy_shard_is_split_until_each_core_has_one,
    a_large_shard_is_split_and_one_giant_room_causes_no_more_splits,
    a_number_of_shards_in_the_settings_stays,
    a_number_of_shards_that_an_operator_has_asked_for_stays,
];

fn one_node_grows_to_three_and_to_nine_with_no_command_and_each_leads_a_shard() -> Script {
    Script::nodes(1).spares(8).automatic_shards().set(SPLIT_AFTER, 3_000).run(async |cluster| {
        let chat = Workload::begin(&cluster.urls(), "grow", LIGHT_CHAT).await;
        chat.goes_on(20).await;
        add_nodes(cluster, 2).await;
        sleep(secs(6)).await;
        assert_eq!(cluster.slots().shards(), 1);

        add_nodes(cluster, 6).await;
        let is_split = |overview: &Overview| {
            let needed = overview.automatic_shards.as_ref().map(|automatic| automatic.needed_shards);
            needed == Some(overview.slots().shards()) && overview.splitting().is_none()
        };
        cluster.wait_for_overview("the shards are split", is_split).await;
        cluster.wait_until_whole().await;
        let Overview { nodes, groups, .. } = cluster.wait_until_balanced().await;
        assert_eq!(nodes.len(), 9);
        for node in &nodes {
            assert!(groups.iter().skip(1).any(|group| group.leader == Some(node.node)), "{nodes:?}");
        }
        chat.goes_on(20).await;
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_node_that_joins_to_replace_another_causes_no_split() -> Script {
    Script::nodes(3).spares(1).automatic_shards().set(SPLIT_AFTER, 30_000).run(async |cluster| {
        let overview = add_nodes(cluster, 1).await;
        assert_eq!(overview.automatic_shards.map(|automatic| automatic.needed_shards), Some(8));
        let old = cluster.id_of(cluster.nodes::<3>()[2]);
        cluster.operator().set_state(old, NodeState::Leaving).await.expect("it may leave");
        cluster.wait_for_overview("it has left", |overview| overview.nodes.len() == 3).await;
        sleep(secs(40)).await;
        assert_eq!(cluster.wait_for_overview("a node answers", |_| true).await.slots().shards(), 1);
    })
}

fn a_busy_shard_is_split_until_each_core_has_one() -> Script {
    // A simulated node has two cores.
    let setup = Script::nodes(1).automatic_shards().set(SPLIT_AFTER, 3_000);
    setup.set("raft.split_events_per_second", 5).run(async |cluster| {
        sleep(secs(10)).await;
        assert_eq!(cluster.slots().shards(), 1, "nobody talks");
        let chat = Workload::begin(&cluster.urls(), "busy", LIGHT_CHAT).await;
        cluster.wait_for_overview("the shard is split", |overview| overview.slots().shards() > 1).await;
        sleep(secs(10)).await;
        assert_eq!(cluster.slots().shards(), 2);
        cluster.assert_nothing_lost(chat).await;
    })
}

fn a_large_shard_is_split_and_one_giant_room_causes_no_more_splits() -> Script {
    let setup = Script::nodes(1).automatic_shards().set(SPLIT_AFTER, 1_000).set("raft.checkpoint_ms", 1_000);
    setup.set("raft.split_bytes", 400_000).run(async |cluster| {
        let [minji] = cluster.people(["minji"]).await;
        let (room, http) = (cluster.room_of(&[&minji]).await, minji.http(&cluster.any().url()));
        sleep(secs(5)).await;
        assert_eq!(cluster.slots().shards(), 1);
        // 720 KB, of which compression leaves 530 at least.
        for cid in (0..45).map(|number| format!("m{number}")) {
            let text: String = (0..16_000).map(|_| char::from(rand::random_range(b'A'..=b'z'))).collect();
            let send = || http.send(SendMessage { room: &room, cid: &cid, text: &text, after: None });
            patiently(secs(20), send).await.expect("an ack");
        }
        sleep(secs(15)).await;
        assert_eq!(cluster.wait_until_whole().await.slots().shards(), 2);
    })
}

fn a_number_of_shards_in_the_settings_stays() -> Script {
    Script::nodes(3).spares(1).shards(1).set(SPLIT_AFTER, 1_000).run(assert_one_shard_stays)
}

fn a_number_of_shards_that_an_operator_has_asked_for_stays() -> Script {
    Script::nodes(3).spares(1).automatic_shards().set(SPLIT_AFTER, 1_000).run(async |cluster| {
        cluster.operator().want_shards(1).await.expect("the present number");
        assert_one_shard_stays(cluster).await;
    })
}

async fn assert_one_shard_stays(cluster: SimCluster) {
    add_nodes(cluster, 1).await;
    sleep(secs(10)).await;
    let overview = cluster.wait_until_whole().await;
    assert_eq!((overview.slots().shards(), overview.automatic_shards), (1, None));
}

/// Starts so many more nodes, and waits until the cluster is whole with them.
async fn add_nodes(cluster: SimCluster, count: usize) -> Overview {
    for _ in 0..count {
        cluster.add_node();
    }
    cluster.wait_until_whole().await
}
