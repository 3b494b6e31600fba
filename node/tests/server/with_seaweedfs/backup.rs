//! Backups in an S3-compatible store, against a real one.

use std::process::{Command, Output};
use std::sync::Arc;

use futures_util::TryStreamExt;
use madang_bucket::BucketObject;
use serde_json::json;
use tempfile::TempDir;

use super::Seaweed;
use crate::checked_http::Http;
use crate::files::{json_of, send, upload};
use crate::node::TestNode;

/// A file that the store takes in several parts.
const LARGE: usize = 11_000_000;
const PLACE: &str = "s3://madang/backups/night";

/// Runs the program with the store's settings. Answers what it said; it must be content.
fn run(store: &Seaweed, arguments: &[&str]) -> String {
    let mut program = Command::new(env!("CARGO_BIN_EXE_madang"));
    let Output { status, stdout, stderr } = program.args(arguments).args(store.flags()).output().unwrap();
    let said = String::from_utf8([stdout, stderr].concat()).unwrap();
    assert!(status.success(), "{arguments:?}: {said}");
    said
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_in_a_store_have_the_files_that_are_there() {
    let Some(store) = Seaweed::start().await else { return };
    let bytes: Vec<u8> = (0..LARGE).map(|n| (n % 253) as u8).collect();
    let node = TestNode::start_with(|config| store.set(config)).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let file = json_of(upload(&node, &minji, &room, "data.bin", "", &bytes).await).await["file"].clone();
    send(&mut minji, &room, "c1", "file", &file).await;

    let peer = node.peer();
    // The node has stored the file without checksums.
    let checksums = "--set=files.s3_checksums=true";
    let back_up = || run(&store, &["backup", PLACE, "--keep", "1", "--node", &peer, checksums]);
    let first = tokio::task::block_in_place(back_up);
    assert!(first.contains("1 file,"), "{first}");
    let second = tokio::task::block_in_place(back_up);
    assert!(second.contains("1 older backup was removed"), "{second}");
    let objects: Vec<BucketObject> = store.bucket("backups/night").list().try_collect().await.unwrap();
    assert_eq!(objects.iter().filter(|object| object.bytes == LARGE as u64).count(), 1, "{objects:?}");
    assert!(tokio::task::block_in_place(|| run(&store, &["verify", PLACE])).contains("is good"));
    node.stop().await;

    let folder = Arc::new(TempDir::new().unwrap());
    let data = folder.path().join("data");
    tokio::task::block_in_place(|| run(&store, &["restore", PLACE, "--data-dir", data.to_str().unwrap()]));
    let node = TestNode::start_in(folder, |config| store.set(config)).await;
    let mut minji = node.again("minji").await;
    let history = minji.ask("history", json!({ "room": room })).await;
    assert_eq!(history["events"].as_array().unwrap().last().unwrap()["content"]["file"], file);
    let url = node.url(&format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap()));
    let read = Http::new().get(url).bearer_auth(&minji.token).send().await.unwrap().bytes().await.unwrap();
    assert!(read == bytes, "the file differs");
}
