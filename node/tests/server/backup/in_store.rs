//! Backups in a store that fails, on a machine without a folder for temporary files.

use super::fake_store::FakeStore;
use super::incremental::fill;
use super::{last_backup_s, run_with, with_secret};
use crate::files::{json_of, send, upload};
use crate::node::TestNode;

/// A file that the store takes in two parts.
const LARGE: usize = 6_000_000;

struct StoreAndNode {
    store: FakeStore,
    node: TestNode,
    file: Vec<u8>,
}

impl StoreAndNode {
    /// The node has a file of this size.
    async fn start(bytes: usize) -> Self {
        let node = TestNode::start_with(with_secret).await;
        let mut minji = node.newcomer("minji").await;
        let room = minji.create_room("group", &[]).await;
        let file: Vec<u8> = (0..bytes).map(|n| (n % 253) as u8).collect();
        let uploaded = json_of(upload(&node, &minji, &room, "data.bin", "", &file).await).await;
        send(&mut minji, &room, "c1", "file", &uploaded["file"]).await;
        Self { store: FakeStore::start().await, node, file }
    }

    fn run(&self, arguments: &[&str]) -> Result<String, String> {
        let variables = [
            ("TMPDIR", "/dev/null/none"),
            ("MADANG_FILES__S3_ENDPOINT", self.store.endpoint.as_str()),
            ("MADANG_FILES__S3_BUCKET", "b"),
            ("MADANG_FILES__S3_ACCESS_KEY", "key"),
            ("MADANG_FILES__S3_SECRET_KEY", "secret"),
            ("MADANG_FILES__S3_CHECKSUMS", "true"),
        ];
        run_with(&variables, arguments)
    }

    fn back_up(&self, place: &str) -> Result<String, String> {
        self.run(&["backup", place, "--keep", "1", "--node", &self.node.peer()])
    }

    fn key_of_file(&self) -> String {
        self.store.objects().into_iter().find(|(_, bytes)| *bytes == self.file).unwrap().0
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_with_object_lock_takes_a_backup_from_a_machine_without_temporary_files() {
    let both = StoreAndNode::start(LARGE).await;
    both.back_up("s3://b/m").unwrap();
    assert!(both.run(&["verify", "s3://b/m"]).unwrap().contains("1 file\n"));
    let data = both.node.folder().path().join("restored");
    both.run(&["restore", "s3://b/m", "--data-dir", data.to_str().unwrap()]).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_fails_loses_nothing_to_verify() {
    let both = StoreAndNode::start(1_000).await;
    both.back_up("s3://b/m").unwrap();
    let (key, before) = (both.key_of_file(), both.store.objects());
    both.store.fail("GET", &key, 503, 4);
    both.run(&["verify", "s3://b/m"]).unwrap();
    both.store.fail("GET", &key, 403, 1);
    let said = both.run(&["verify", "s3://b/m"]).unwrap_err();
    assert!(said.contains("could not be read") && !said.contains("DAMAGED"), "{said}");
    assert!(both.store.objects() == before, "the store has changed");

    both.store.content.lock().objects.get_mut(&key).unwrap()[0] ^= 1;
    assert!(both.run(&["verify", "s3://b/m"]).unwrap_err().contains("DAMAGED"));
    assert!(both.store.objects().contains_key(&key));
    both.back_up("s3://b/m").unwrap();
    assert_eq!(both.store.objects()[&key], both.file);
}

#[tokio::test(flavor = "multi_thread")]
async fn pruning_that_breaks_off_leaves_each_backup_with_all_its_parts() {
    let both = StoreAndNode::start(1_000).await;
    fill(&both.node, 0..1, 0..4, 9_000).await;
    both.back_up("s3://b/m").unwrap();
    for (number, kept) in [(4, 2), (5, 1)] {
        fill(&both.node, 0..1, number..number + 1, 10).await;
        // First at a manifest, then among the objects.
        let unneeded = format!("m/88/{}", "8".repeat(64));
        both.store.content.lock().objects.insert(unneeded.clone(), vec![1]);
        both.store.fail("DELETE", if kept == 2 { "/backup-" } else { &unneeded }, 403, 1);
        assert!(both.back_up("s3://b/m").unwrap_err().contains("could not be removed"));
        let keys = both.store.objects().into_keys().filter(|key| key.contains("/backup-"));
        let verify = |key: String| both.run(&["verify", "s3://b/m", "--at", key.rsplit('/').next().unwrap()]);
        assert_eq!(keys.map(verify).collect::<Result<Vec<_>, _>>().unwrap().len(), kept);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_in_a_folder_inside_another_are_not_the_outer_ones() {
    let both = StoreAndNode::start(1_000).await;
    both.back_up("s3://b/m/weekly").unwrap();
    assert!(both.back_up("s3://b/m").unwrap().contains("0 older backups were removed"));
    for place in ["s3://b/m", "s3://b/m/weekly"] {
        both.run(&["verify", place]).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_says_that_the_last_run_broke_off() {
    let both = StoreAndNode::start(1_000).await;
    let break_off = || {
        both.store.fail("PUT", "/backup-", 403, 1);
        both.back_up("s3://b/m").unwrap_err();
    };
    break_off();
    assert_eq!(last_backup_s(&both.node).await, 0);
    assert!(both.run(&["verify", "s3://b/m"]).unwrap_err().contains("was interrupted"));
    // A key that may not remove leaves the notes of all runs.
    both.store.fail("DELETE", "begun-", 403, 9);
    both.back_up("s3://b/m").unwrap();
    assert!(!both.run(&["verify", "s3://b/m"]).unwrap().contains("was interrupted"));
    break_off();
    let said = both.run(&["verify", "s3://b/m"]).unwrap();
    assert!(said.contains("is good") && said.contains("was interrupted"), "{said}");
}
