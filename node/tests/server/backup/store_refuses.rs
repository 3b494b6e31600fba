//! A file that the store refuses holds up no other.

use super::fake_store::FakeStore;
use super::*;
use crate::files::{json_of, send, upload};

#[tokio::test(flavor = "multi_thread")]
async fn the_other_files_are_moved_to_the_store_and_removed_from_it() {
    let (store, node) = (FakeStore::start().await, TestNode::start().await);
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let mut seqs = Vec::new();
    for name in ["a", "b", "c"] {
        let file = json_of(upload(&node, &minji, &room, name, "", name.as_bytes()).await).await;
        seqs.push(send(&mut minji, &room, name, "file", &file["file"]).await["seq"].take());
    }
    // Files are taken in the order of their hashes, and this is that of "c".
    const FIRST: &str = "2e7d2c03";
    store.fail("PUT", FIRST, 403, usize::MAX);
    let node = TestNode::start_in(node.stop().await, |config| {
        let files = &mut config.files;
        (files.s3_endpoint, files.s3_bucket, files.s3_checksums) = (store.endpoint.clone(), "b".into(), true);
        (files.s3_access_key, files.s3_secret_key) = ("key".into(), "secret".into());
        (files.s3_local_ms, files.s3_unnamed_ms) = (0, 200);
    })
    .await;
    let stored = || store.objects().into_values().collect::<Vec<_>>();
    ask_until("the others to be moved", LIMIT, async || stored() == [b"b", b"a"]).await;

    store.fail("DELETE", FIRST, 403, usize::MAX);
    ask_until("the first to be moved", LIMIT, async || stored().len() == 3).await;
    let mut minji = node.again("minji").await;
    for seq in seqs.into_iter().rev() {
        minji.ask("delete", json!({ "room": room, "seq": seq })).await;
    }
    ask_until("the others to be removed", LIMIT, async || stored() == [b"c"]).await;
}
