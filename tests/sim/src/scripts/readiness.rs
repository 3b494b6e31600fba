//! Promise: no user can make the nodes unready.

use madang_model::id::{ShardId, UserId};
use madang_rules::slots::SlotMap;
use madang_tests::people::PASSWORD;
use reqwest::Method;
use serde_json::json;
use tokio::time::sleep;

use crate::neighbours::insist;
use crate::script::{Script, is_ready, secs};

scripts![nodes_stay_ready_after_an_account_with_the_name_of_their_probe_is_deleted];

fn nodes_stay_ready_after_an_account_with_the_name_of_their_probe_is_deleted() -> Script {
    Script::nodes(4).shards(1).run(async |cluster| {
        let slots = SlotMap::new(1).with_shards(SlotMap::new(1).shards_max());
        let mut names = (0..u32::MAX).map(|number| format!("0-madang-canary.{number}"));
        let name = names.find(|name| slots.of_user(&UserId::parse(name).unwrap()) == ShardId(0)).unwrap();
        let [person] = cluster.people([name.as_str()]).await;
        let http = person.http(&cluster.any().url());
        insist(&http, Method::POST, "/v1/me/delete", json!({ "password": PASSWORD })).await;
        sleep(secs(20)).await;
        for node in cluster.running() {
            assert!(is_ready(node, "/readyz").await, "{node}");
        }
    })
}
