//! Promise: phones get exactly the posts that the manual describes, however many nodes there are. The stories are in
//! `madang_tests::stories`.

use madang_tests::stories::{Outage, SETTINGS, Stage, play_all};

use crate::script::{Script, ScriptSetup};

scripts![
    the_stories_of_notifications_hold_on_one_node,
    the_stories_of_notifications_hold_on_three_nodes,
    the_stories_of_notifications_hold_on_five_nodes,
];

fn the_stories_of_notifications_hold_on_one_node() -> Script {
    played(Script::nodes(1).shards(2))
}

fn the_stories_of_notifications_hold_on_three_nodes() -> Script {
    played(Script::nodes(3).shards(1))
}

fn the_stories_of_notifications_hold_on_five_nodes() -> Script {
    played(Script::nodes(5).shards(8))
}

fn played(setup: ScriptSetup) -> Script {
    let setup =
        SETTINGS.into_iter().fold(setup.push_webhook(), |setup, (name, value)| setup.set(name, value));
    setup.run(async |cluster| {
        let posts = cluster.push_requests().phones;
        let stage = Stage::new(cluster.urls(), posts.clone());
        play_all(&stage).await;
        assert_eq!(posts.repeats(), 0, "posts came twice although no node has failed");

        let (outage, nodes) = (Outage::begin(&stage).await, cluster.running());
        futures_util::future::join_all(nodes.iter().map(|node| cluster.stop(node))).await;
        outage.mend_the_webhook();
        nodes.iter().for_each(|node| cluster.start(node));
        cluster.wait_until_whole().await;
        outage.end().await;
    })
}
