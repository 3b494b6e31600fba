//! Promise: when a leader dies, another leads about a second later.

use reqwest::Method;
use serde_json::json;
use tokio::time::{sleep, timeout};

use crate::script::{Script, millis, request, say, secs};

scripts![
    a_room_goes_on_when_its_leader_is_killed,
    a_session_goes_on_when_the_leader_of_its_account_is_killed,
    a_wish_to_stop_reaches_the_writer_through_the_next_leader
];

fn a_room_goes_on_when_its_leader_is_killed() -> Script {
    Script::nodes(3).run(async |cluster| {
        let [minji, jun] = cluster.people(["minji", "jun"]).await;
        let room = cluster.room_of(&[&minji, &jun]).await;
        cluster.kill(cluster.leader_of_room(&room).await);
        cluster.assert_next_send_acked_within(&minji, &room, secs(3)).await;
    })
}

fn a_session_goes_on_when_the_leader_of_its_account_is_killed() -> Script {
    Script::nodes(5).run(async |cluster| {
        let [jun] = cluster.people(["jun"]).await;
        let room = cluster.room_of(&[&jun]).await;
        let minji = cluster.person_in("minji", |shard| shard != cluster.shard_of_room(&room)).await;
        let shard = cluster.shard_of_user(&minji.user);
        let voters = cluster.voters_of(shard);
        let outside = cluster.running().into_iter().find(|node| !voters.contains(node)).expect("five nodes");
        minji.join(&outside.url(), &room).await;
        cluster.kill(cluster.leader_of(shard).await);
        timeout(secs(5), say(&minji, &outside.url(), &room, "hello")).await.expect("an ack in time");
    })
}

fn a_wish_to_stop_reaches_the_writer_through_the_next_leader() -> Script {
    Script::nodes(3).set("limits.live_idle_ms", 60_000).run(async |cluster| {
        let [minji, jun] = cluster.people(["minji", "jun"]).await;
        let room = cluster.room_of(&[&minji, &jun]).await;
        let leader = cluster.leader_of_room(&room).await;
        let url = cluster.urls().into_iter().find(|url| *url != leader.url()).expect("three nodes");
        let messages = format!("/v1/rooms/{room}/messages");
        let opening = json!({ "cid": "c", "text": "", "live": true, "stop_by": [minji.user] });
        let opened = request(&jun, &url, Method::POST, &messages, opening).await.expect("an ack");
        let [stop, parts] = ["stop", "parts"].map(|step| format!("{messages}/{}/{step}", opened["seq"]));
        request(&minji, &url, Method::POST, &stop, json!({})).await.expect("the wish is taken");
        cluster.kill(leader);
        let part = json!({ "offset": 0, "text": "One" });
        let told = async {
            let append = || request(&jun, &url, Method::POST, &parts, part.clone());
            while append().await.expect("the part is taken")["stop_asked"] != true {
                sleep(millis(200)).await;
            }
        };
        timeout(secs(15), told).await.expect("the writer is told in time");
    })
}
