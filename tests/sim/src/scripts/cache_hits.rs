//! Promise: what a gateway's cache returns without a trip to the nodes is what the nodes would return to that user.

use std::time::Duration;

use madang_loadtest::client::ClientConnection;
use madang_test_support::{ask_until, wait_for};
use madang_tests::people::LIMIT;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::operator::PATIENCE;
use crate::script::{Script, get, metric, millis, request, say, secs};

const ROUND_TRIP: Duration = millis(150);
const PICTURE: &[u8] = include_bytes!("../../../../node/web/icon-192.png");

scripts![
    a_cached_page_has_the_readers_own_reactions_and_commands_and_no_live_message,
    a_deletion_by_the_staff_keeps_their_pages_from_the_cache_until_the_feed_has_it,
    files_and_pictures_come_from_the_cache_and_only_to_those_who_may_read_them,
];

fn a_cached_page_has_the_readers_own_reactions_and_commands_and_no_live_message() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        let ([gateway], [minji, jun]) = (cluster.gateways::<1>(), cluster.people(["minji", "jun"]).await);
        let (node, room) = (cluster.any().url(), cluster.room_of(&[&minji, &jun]).await);
        let seq = say(&jun, &node, &room, "one").await;
        let (of_minji, _minjis_pushes) = minji.listen(&gateway.url()).await;
        let (of_jun, _juns_pushes) = jun.listen(&gateway.url()).await;
        cluster.move_away(gateway, ROUND_TRIP);
        cached_page(&of_minji, &room).await;

        let reaction = json!({ "room": room, "seq": seq, "emoji": "👍" });
        of_minji.call::<Value>("react", &reaction, LIMIT).await.expect("a reaction");
        assert_ne!(page(&of_minji, &room).await["cached"], true, "the feed is not confirmed yet");
        for (person, connection, is_own) in [(&minji, &of_minji, true), (&jun, &of_jun, false)] {
            let cached = cached_page(connection, &room).await;
            let current = get(person, &node, &format!("/v1/rooms/{room}/messages")).await.expect("a page");
            assert_eq!((&cached["events"], &cached["more"]), (&current["events"], &current["more"]));
            assert_eq!(cached.to_string().contains(r#""mine":true"#), is_own, "{cached}");
        }

        let opening = json!({ "room": room, "cid": "live", "text": "so far", "live": true });
        of_minji.call::<Value>("send", &opening, LIMIT).await.expect("a live message");
        sleep(secs(1)).await;
        assert_ne!(page(&of_jun, &room).await["cached"], true, "only the leader has the text");
    })
}

fn a_deletion_by_the_staff_keeps_their_pages_from_the_cache_until_the_feed_has_it() -> Script {
    Script::nodes(3).gateways(1).set("safety.admins", "root").run(async |cluster| {
        let ([gateway], [root, jun]) = (cluster.gateways::<1>(), cluster.people(["root", "jun"]).await);
        let (node, room) = (cluster.any().url(), cluster.room_of(&[&root, &jun]).await);
        let seq = say(&jun, &node, &room, "buy-now").await;
        let (of_root, _roots_pushes) = root.listen(&gateway.url()).await;
        let about = json!({ "room": room, "seq": seq, "reason": "spam" });
        let report: Value = of_root.call("report", &about, LIMIT).await.expect("a report");
        cluster.move_away(gateway, ROUND_TRIP);
        // The cid is the same word, and stays in the tombstone.
        let has_text = |page: Value| page.to_string().contains(r#""text":"buy-now""#);
        assert!(has_text(cached_page(&of_root, &room).await));

        of_root.call::<Value>("delete_reported", &report, LIMIT).await.expect("a deletion");
        assert_ne!(page(&of_root, &room).await["cached"], true, "the feed is not confirmed yet");
        assert!(!has_text(cached_page(&of_root, &room).await));
    })
}

fn files_and_pictures_come_from_the_cache_and_only_to_those_who_may_read_them() -> Script {
    Script::nodes(3).gateways(1).run(async |cluster| {
        let ([gateway], [minji, jun]) = (cluster.gateways::<1>(), cluster.people(["minji", "jun"]).await);
        let (node, room) = (cluster.any().url(), cluster.room_of(&[&minji]).await);
        let (at_node, at_gateway) = (minji.http(&node), minji.http(&gateway.url()));
        let (small, two_parts): (Vec<u8>, Vec<u8>) =
            (vec![7; 1_000], (b'a'..=b'z').cycle().take(300_000).collect());
        let mut files = Vec::new();
        for bytes in [&small, &two_parts] {
            let file = at_node.upload(&room, "a.bin", bytes.clone()).await.expect("an upload").file;
            let message =
                json!({ "cid": file, "text": "a file", "content": { "type": "file", "file": file } });
            let path = format!("/v1/rooms/{room}/messages");
            request(&minji, &node, Method::POST, &path, message).await.expect("a send");
            files.push(file);
        }
        let signed = at_node.file_address(&room, &files[0]).await.expect("an address");
        let picture = at_node.set_picture(PICTURE).await.expect("a picture");
        let _connections = (minji.listen(&gateway.url()).await, jun.listen(&gateway.url()).await);

        assert_eq!(at_gateway.download(&room, &files[1]).await.expect("a file"), two_parts);
        let hits = metric(gateway, "madang_cache_hits_total").await;
        assert_eq!(at_gateway.download(&room, &files[1]).await.expect("a file"), two_parts);
        assert_eq!(metric(gateway, "madang_cache_hits_total").await, hits + 2);
        assert!(metric(gateway, "madang_cache_bytes").await > 300_000);
        let refused = jun.http(&gateway.url()).download(&room, &files[1]).await;
        assert!(refused.is_err_and(|error| error.is("not_found")), "jun has not joined");

        cluster.move_away(gateway, ROUND_TRIP);
        ask_until("a download by token needs no trip", PATIENCE, async || {
            let began = Instant::now();
            at_gateway.download(&room, &files[0]).await.is_ok() && began.elapsed() < ROUND_TRIP
        })
        .await;
        for path in [&signed, &picture] {
            ask_until("a download without a token needs no trip", PATIENCE, async || {
                let began = Instant::now();
                at_gateway.read_signed(path, |_| {}).await.is_ok() && began.elapsed() < ROUND_TRIP
            })
            .await;
        }
        request(&minji, &node, Method::DELETE, "/v1/me/picture", json!({})).await.expect("no picture");
        sleep(secs(2)).await;
        assert!(at_gateway.read_signed(&picture, |_| {}).await.is_err_and(|error| error.is("not_found")));
    })
}

/// The newest page, from the cache if possible.
async fn page(connection: &ClientConnection, room: &str) -> Value {
    connection.call("history", &json!({ "room": room, "cached": true }), LIMIT).await.expect("a page")
}

async fn cached_page(connection: &ClientConnection, room: &str) -> Value {
    wait_for("the page is cached", PATIENCE, || async move {
        Some(page(connection, room).await).filter(|page| page["cached"] == true)
    })
    .await
}
