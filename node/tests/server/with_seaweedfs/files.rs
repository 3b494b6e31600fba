//! Files in an S3-compatible store, against a real one.

use std::sync::Arc;

use futures_util::StreamExt;
use futures_util::future::join_all;
use madang_test_support::ask_until;
use reqwest::header::RANGE;
use reqwest::{Method, Response, StatusCode};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::Seaweed;
use crate::checked_http::Http;
use crate::client::Client;
use crate::files::{Tus, json_of, send, upload};
use crate::node::{LIMIT, TestNode};
use crate::pictures::{get, set_picture};

/// A file of several parts.
const LARGE: usize = 12_000_000;

fn bytes(length: usize) -> Vec<u8> {
    (0..length).map(|n| (n % 251) as u8).collect()
}

/// How many complete files are on the disk of a node.
fn on_disk(folder: &TempDir) -> usize {
    let folders = std::fs::read_dir(folder.path().join("data/files/complete")).unwrap();
    let files = folders.flat_map(|folder| std::fs::read_dir(folder.unwrap().path()).unwrap());
    files.filter(|file| file.as_ref().unwrap().path().is_file()).count()
}

async fn read(node: &TestNode, who: &Client, room: &str, file: &Value, range: Option<&str>) -> Response {
    let url = node.url(&format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap()));
    let request = Http::new().get(url).bearer_auth(&who.token);
    range.into_iter().fold(request, |request, range| request.header(RANGE, range)).send().await.unwrap()
}

/// Uploads and sends a file.
async fn share(node: &TestNode, who: &mut Client, room: &str, cid: &str, body: &[u8]) -> (Value, Value) {
    let file = json_of(upload(node, who, room, cid, "", body).await).await["file"].clone();
    let sent = send(who, room, cid, "file", &file).await;
    (file, sent["seq"].clone())
}

#[tokio::test(flavor = "multi_thread")]
async fn files_move_to_a_store_and_are_read_from_there_as_long_as_somebody_names_them() {
    let Some(store) = Seaweed::start().await else { return };
    let (small, large) = (bytes(1_000), bytes(LARGE));
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let (old, old_seq) = share(&node, &mut minji, &room, "old", &large[1..]).await;
    let folder = node.stop().await;
    // What cannot be read stays, and holds up nothing behind it.
    let unreadable = format!("data/files/complete/00/{}", "00".repeat(32));
    std::fs::create_dir_all(folder.path().join(unreadable)).unwrap();

    // The setting is switched on for a node that has files.
    let node = TestNode::start_in(Arc::clone(&folder), |config| store.set(config)).await;
    let mut minji = node.again("minji").await;
    let (file, seq) = share(&node, &mut minji, &room, "new", &large).await;
    let (preview, _) = share(&node, &mut minji, &room, "small", &small).await;
    let picture = set_picture(&node, &minji, 200).await;
    let of_room = crate::room_summary::set_room_picture(&node, &minji, &room, 20).await;
    ask_until("all files to be in the store only", LIMIT, async || on_disk(&folder) == 0).await;
    for (file, expected) in [(&old, &large[1..]), (&file, &large), (&preview, &small)] {
        let whole = read(&node, &minji, &room, file, None).await;
        assert_eq!(whole.status(), StatusCode::OK);
        assert!(whole.bytes().await.unwrap() == expected, "{file} differs");
        for (range, from, to) in [("bytes=7-99", 7, 100), ("bytes=-5", expected.len() - 5, expected.len())] {
            let part = read(&node, &minji, &room, file, Some(range)).await;
            assert_eq!(part.status(), StatusCode::PARTIAL_CONTENT);
            assert_eq!(part.bytes().await.unwrap(), expected[from..to], "{range}");
        }
    }
    for seq in [old_seq, seq] {
        minji.ask("delete", json!({ "room": room, "seq": seq })).await;
    }
    let folder = node.stop().await;

    let node = TestNode::start_in(folder, |config| {
        store.set(config);
        config.files.s3_unnamed_ms = 200;
    });
    let node = node.await;
    let minji = node.again("minji").await;
    let bucket = store.bucket(&node.cluster_id());
    let what = "only the files that a room and a user name to be left";
    ask_until(what, LIMIT, async || bucket.list().count().await == 3).await;
    let left = read(&node, &minji, &room, &preview, None).await;
    assert_eq!(left.bytes().await.unwrap(), small);
    assert_eq!(get(&node, &of_room).await.status(), StatusCode::OK);
    assert_eq!(get(&node, &picture).await.status(), StatusCode::OK);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_is_down_loses_nothing_and_the_upload_ends_once_it_is_back() {
    let Some(mut store) = Seaweed::start().await else { return };
    let node = TestNode::start_with(|config| store.set(config)).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let body = bytes(1_000_000);
    let (file, _) = share(&node, &mut minji, &room, "before", &body).await;
    ask_until("the file to be in the store only", LIMIT, async || on_disk(node.folder()) == 0).await;

    store.kill();
    let refused = read(&node, &minji, &room, &file, None).await;
    assert_eq!(refused.status(), StatusCode::SERVICE_UNAVAILABLE);
    let told = json_of(refused).await;
    assert!(told["detail"].as_str().unwrap().contains("cannot be kept or read now"), "{told}");
    let token = minji.token.clone();
    let tus = Tus { node: &node, token: &token };
    let uploads = format!("/v1/rooms/{room}/uploads");
    let created = tus.ask(Method::POST, &uploads, &[("upload-length", "5")], b"").await;
    let path = created.headers()["location"].to_str().unwrap().to_owned();
    assert_eq!(tus.patch(&path, "0", &[], b"hello").await.status(), StatusCode::LOCKED, "a client waits");
    let metrics = Http::new().get(node.url("/metrics")).send().await.unwrap().text().await.unwrap();
    let failures = metrics.lines().find_map(|line| line.strip_prefix("madang_files_store_failures_total "));
    assert!(failures.unwrap().parse::<u64>().unwrap() >= 2, "{failures:?}");

    store.run().await;
    let state = tus.ask(Method::HEAD, &path, &[], b"").await;
    assert_eq!((state.status(), &state.headers()["upload-offset"]), (StatusCode::OK, &"5".parse().unwrap()));
    let told: Value = serde_json::from_str(state.headers()["madang-file"].to_str().unwrap()).unwrap();
    send(&mut minji, &room, "after", "file", &told["file"]).await;
    assert_eq!(read(&node, &minji, &room, &told["file"], None).await.bytes().await.unwrap(), b"hello"[..]);
    assert!(read(&node, &minji, &room, &file, None).await.bytes().await.unwrap() == body);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_uploaded_at_one_node_is_read_from_the_store_at_all() {
    let Some(store) = Seaweed::start().await else { return };
    let nodes = TestNode::start_three(|config| store.set(config)).await;
    let mut minji = nodes[0].newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let body = bytes(LARGE);
    let (file, _) = share(&nodes[0], &mut minji, &room, "c1", &body).await;
    for node in &nodes {
        ask_until("the file to be in the store only", LIMIT, async || on_disk(node.folder()) == 0).await;
    }
    for node in &nodes {
        assert!(read(node, &minji, &room, &file, None).await.bytes().await.unwrap() == body);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn readers_at_a_gateway_get_their_ranges_from_the_store_and_never_a_whole_damaged_file() {
    let Some(store) = Seaweed::start().await else { return };
    let node = TestNode::start_with(|config| store.set(config)).await;
    let gateway = node.gateway(|config| store.set(config)).await;
    let mut minji = gateway.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let body = bytes(2_000_000);
    let (file, _) = share(&gateway, &mut minji, &room, "c1", &body).await;
    ask_until("the file to be in the store only", LIMIT, async || on_disk(node.folder()) == 0).await;
    let bucket = store.bucket(&node.cluster_id());
    let name = bucket.list().next().await.unwrap().unwrap().name;
    let replace = async |bytes: Vec<u8>| {
        let mut object = bucket.upload(&name, bytes.len() as u64);
        object.write(bytes.into()).await.unwrap();
        object.finish().await.unwrap();
    };

    replace([&[1], &body[1..]].concat()).await;
    for _ in 0..2 {
        let damaged = read(&gateway, &minji, &room, &file, None).await;
        assert!(damaged.error_for_status().unwrap().bytes().await.is_err());
    }
    replace(body.clone()).await;
    let ranges = [0..300_000, 0..body.len(), 0..body.len(), 262_143..262_145, 700_001..body.len()];
    let reads = ranges.map(async |range| {
        let header = format!("bytes={}-{}", range.start, range.end - 1);
        let part = read(&gateway, &minji, &room, &file, Some(&header)).await;
        assert!(part.bytes().await.unwrap() == body[range], "{header}");
    });
    join_all(reads).await;
}
