//! Promise: a response does not depend on where the rows are. Three nodes have all rows each. The lists that they return stay the
//! same while the cluster grows to seven nodes, its shards are split, and a node dies.

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_test_support::ask_until;
use madang_tests::lists::FullLists;
use madang_tests::people::LIMIT;

use crate::operator::PATIENCE;
use crate::script::Script;

scripts![lists_stay_the_same_while_three_nodes_become_seven_shards_are_split_and_a_node_dies];

fn lists_stay_the_same_while_three_nodes_become_seven_shards_are_split_and_a_node_dies() -> Script {
    let setup = Script::nodes(3).spares(4).gateways(1).shards(4).set("safety.admins", FullLists::ADMIN);
    setup.set("limits.commands_per_second", 100_000).run(async |cluster| {
        let lists = FullLists::fill(&cluster.any().url()).await;
        let expected = lists.read(&cluster.any().url()).await.expect("current lists");
        let compare = async |url: String| {
            let found = patiently(LIMIT, || lists.read(&url)).await.expect("current lists");
            FullLists::assert_same(&found, &expected, &url);
        };
        let [gateway] = cluster.gateways();
        let compare_everywhere =
            async || join_all(cluster.urls().into_iter().chain([gateway.url()]).map(compare)).await;
        for _ in 0..4 {
            cluster.add_node();
        }
        cluster.wait_until_balanced().await;
        compare_everywhere().await;

        cluster.operator().want_shards(16).await.expect("more shards");
        ask_until("the shards are split and in place", PATIENCE, async || {
            let overview = cluster.operator().overview().await.expect("an overview");
            compare(gateway.url()).await;
            overview.slots().shards() == 16 && overview.ailments().is_empty()
        })
        .await;
        compare_everywhere().await;

        cluster.kill(cluster.any());
        compare_everywhere().await;
    })
}
