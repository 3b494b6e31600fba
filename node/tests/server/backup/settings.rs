//! The cluster's settings after a restore and a recovery.

use madang_node::config::SignUpRule;

use super::fake_store::FakeStore;
use super::*;
use crate::cluster_settings::record::recorded;
use crate::community::policy;
use crate::files::{json_of, send, upload};

const KEY: &str = "the-key-of-the-store";
const UPLOAD: &[u8] = b"an uploaded file";

/// A node with a closed sign-up, whose one upload is in the store.
async fn closed_node(store: &FakeStore) -> TestNode {
    let (node, folder) = start().await;
    recorded(&node).await;
    fs::write(folder.path().join("key"), KEY).unwrap();
    let node = TestNode::start_in(node.stop().await, |config| {
        with_secret(config);
        config.auth.sign_up = SignUpRule::Closed;
        let files = &mut config.files;
        (files.s3_endpoint, files.s3_bucket, files.s3_checksums) = (store.endpoint.clone(), "b".into(), true);
        (files.s3_access_key, files.s3_secret_key_file) = ("key".into(), folder.path().join("key"));
    })
    .await;
    let mut minji = node.again("minji").await;
    let room = minji.create_room("group", &[]).await;
    let file = json_of(upload(&node, &minji, &room, "a.bin", "", UPLOAD).await).await;
    send(&mut minji, &room, "1", "file", &file["file"]).await;
    ask_until("the file and the settings to be stored", LIMIT, async || {
        store.objects().values().any(|bytes| bytes == UPLOAD)
            && !node.cluster().meta().borrow().settings.sealed.is_empty()
    })
    .await;
    node
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recovery_without_any_settings_finds_the_store_and_keeps_strangers_out() {
    let (store, home) = (FakeStore::start().await, Arc::new(TempDir::new().unwrap()));
    let node = closed_node(&store).await;
    let (id, old) = (node.cluster_id(), node.stop_and_close().await);
    let [from, to] = [&old, &home].map(|folder| format!("{}/data", text(folder)));
    fs::remove_dir_all(format!("{from}/files")).unwrap();
    let said = run(&["recover", &from, "--data-dir", &to, "--replaces", &id]).unwrap();
    assert!(said.contains("0 of 1 are missing"), "{said}");
    let node = TestNode::start_in(home, with_secret).await;
    assert_eq!(policy(&node).await["sign_up"], "closed");
    assert_eq!(node.node.config().files.s3_endpoint, store.endpoint);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_keeps_the_rules_and_uses_a_service_outside_only_when_asked() {
    let (store, folder) = (FakeStore::start().await, TempDir::new().unwrap());
    let old = closed_node(&store).await;
    let backup = back_up(&old, &folder, 1).unwrap();
    let meta = format!("{:?}", unpack_part(&fs::read(first_part(&folder, &backup, 0)).unwrap()).unwrap());
    assert!(meta.contains("auth.sign_up") && !meta.contains(KEY), "{meta}");

    let node = restored(&folder).await;
    assert_eq!(policy(&node).await["sign_up"], "closed");
    assert_eq!(node.node.config().files.s3_endpoint, "");
    let settings = |flag, key| run(&["settings", flag, key, "--node", &node.peer()]);
    assert!(settings("--remove", "auth.signup").unwrap_err().contains("is no setting of the cluster"));
    settings("--remove", "auth.sign_up").unwrap();
    settings("--resume", "files.s3_endpoint").unwrap();
    let node = TestNode::start_in(node.stop().await, with_secret).await;
    assert_eq!(policy(&node).await["sign_up"], "open");
    assert_eq!(node.node.config().files.s3_endpoint, store.endpoint);
}
