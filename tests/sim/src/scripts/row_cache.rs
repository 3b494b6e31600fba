//! Promise: the size of the row cache changes what a node reads from its store, and nothing else.

use serde_json::json;
use tokio::time::sleep;

use crate::script::{Script, SimCluster, get, metric, millis, post, say};

scripts![replicas_write_the_same_rows_with_any_row_cache];

/// Enough for all rows, for about one new row, and for none.
const SIZES: [u64; 3] = [1 << 20, 16 << 10, 0];

fn replicas_write_the_same_rows_with_any_row_cache() -> Script {
    let set_sizes = |cluster: SimCluster| {
        for (node, bytes) in cluster.nodes::<3>().into_iter().zip(SIZES) {
            node.set("storage.row_cache_bytes", bytes);
        }
    };
    Script::nodes(3).shards(1).before_start(set_sizes).run(async |cluster| {
        let (nodes, urls) = (cluster.nodes::<3>(), cluster.urls());
        let [minji, jun] = cluster.people(["minji", "jun"]).await;
        let room = cluster.room_of(&[&minji, &jun]).await;
        let assert_members = async |count: usize| {
            for url in &urls {
                let page =
                    get(&minji, url, &format!("/v1/rooms/{room}/members?limit=5")).await.expect("members");
                assert_eq!(page["members"].as_array().map(Vec::len), Some(count), "at {url}");
            }
        };
        assert_members(2).await;
        post(&jun, &urls[2], &format!("/v1/rooms/{room}/leave"), json!({})).await.expect("a leave");
        assert_members(1).await;
        // Replicas compare their sums once a second.
        for number in 0..30 {
            say(&minji, &urls[2], &room, &format!("m{number}")).await;
            sleep(millis(200)).await;
            for node in nodes {
                assert_eq!(metric(node, "madang_rows_damaged").await, 0, "{node} has written other rows");
            }
        }
        for (node, bytes) in nodes.into_iter().zip(SIZES) {
            assert!(metric(node, "madang_row_cache_bytes").await <= bytes, "{node}");
            assert_eq!(metric(node, "madang_rows_cached_total").await > 30, bytes > 0, "{node}");
        }
    })
}
