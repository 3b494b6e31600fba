//! Backups of a node on whose disk a bit has changed.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use madang_model::id::ShardId;
use madang_test_support::ask_until;
use serde_json::json;
use tempfile::TempDir;

use super::incremental::{back_up_and_compare, fill, one_shard, room_id};
use super::{back_up, backups, files, last_backup_s, program, run, start, text};
use crate::files::{json_of, send, upload};
use crate::node::{LIMIT, TestNode};

/// Flips a bit in the middle of the largest file below a folder.
fn flip_bit(folder: &Path) {
    let (path, bytes) = files(folder).into_iter().max_by_key(|(_, bytes)| bytes.len()).unwrap();
    let (file, middle) = (File::options().write(true).open(path).unwrap(), bytes.len() / 2);
    file.write_all_at(&[bytes[middle] ^ 1], middle as u64).unwrap();
}

/// Returns what the program has printed.
fn run_with_losses(arguments: &[&str]) -> String {
    let ended = tokio::task::block_in_place(|| program(arguments).output().unwrap());
    assert_eq!(ended.status.code(), Some(3), "{ended:?}");
    String::from_utf8(ended.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_passes_over_a_damaged_block_names_its_rooms_and_leaves_the_last_whole_one() {
    let (node, folder) = (TestNode::start_with(one_shard).await, TempDir::new().unwrap());
    node.newcomer("minji").await;
    fill(&node, 0..40, 0..50, 900).await;
    let whole = back_up(&node, &folder, 1).unwrap();
    let home = node.stop_and_close().await;
    flip_bit(&home.path().join("data/state"));
    let node = TestNode::start_in(home, one_shard).await;
    let (peer, noted) = (node.peer(), last_backup_s(&node).await);
    run_with_losses(&["backup", text(&TempDir::new().unwrap()), "--node", &peer]);
    run_with_losses(&["backup", text(&folder), "--full-every", "0", "--keep", "1", "--node", &peer]);
    let said = run_with_losses(&["backup", text(&folder), "--keep", "1", "--node", &peer]);
    assert_eq!(backups(&folder), [whole.as_str(), said.split(':').next().unwrap()]);
    assert_eq!(last_backup_s(&node).await, noted);
    run(&["verify", text(&folder), "--at", &whole]).unwrap();
    assert!(run_with_losses(&["verify", text(&folder)]).contains("INCOMPLETE"));

    let home = Arc::new(TempDir::new().unwrap());
    run_with_losses(&["restore", text(&folder), "--data-dir", home.path().join("data").to_str().unwrap()]);
    let node = TestNode::start_in(home, one_shard).await;
    let (mut minji, mut lost, mut named) = (node.again("minji").await, 0, 0);
    for room in (0..40).map(|number| room_id(number).to_string()) {
        let page = minji.ask("history", json!({ "room": room, "limit": 100 })).await;
        let texts = page["events"].as_array().unwrap().iter().filter_map(|event| event["text"].as_str());
        let found = texts.filter(|text| text.len() == 1_200).count();
        assert!(found == 50 || said.contains(&room), "{room} has {found}: {said}");
        (lost, named) = (lost + 50 - found, named + usize::from(said.contains(&room)));
    }
    println!("{lost} of 2,000 messages are lost: {said}");
    assert!((1..=20).contains(&lost) && named <= 3);
    back_up(&node, &folder, 1).unwrap();
    run(&["verify", text(&folder)]).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_takes_damaged_rows_from_another_replica_which_also_continues_chains() {
    let (mut nodes, folder) = (TestNode::start_at_once(3, one_shard).await, TempDir::new().unwrap());
    ask_until("the shard to be on all nodes, and led where it stays", LIMIT, async || {
        let overview = nodes[0].cluster().overview().await;
        let is_led =
            overview.groups.iter().skip(1).all(|shard| shard.leader == shard.placed.first().copied());
        overview.nodes.len() == 3 && overview.ailments().is_empty() && is_led
    })
    .await;
    nodes.sort_by_key(|node| !node.cluster().leads(ShardId(0)));
    let (leader, other) = (&nodes[0], &nodes[1]);
    leader.newcomer("minji").await;
    fill(leader, 0..20, 0..20, 2_000).await;
    back_up(other, &folder, 1).unwrap();
    fill(leader, 0..20, 20..21, 10).await;
    leader.cluster().checkpoint().await.unwrap();
    flip_bit(&leader.folder().path().join("data/state"));
    let second = TempDir::new().unwrap();
    run(&["backup", text(&second), "--node", &other.peer()]).unwrap();
    assert!(leader.cluster().metrics().damaged && !leader.cluster().leads(ShardId(0)));
    run(&["verify", text(&second)]).unwrap();
    assert!(back_up_and_compare(other, &folder).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_passes_over_a_damaged_upload_and_names_its_room() {
    let (node, folder) = start().await;
    let mut minji = node.again("minji").await;
    let room = minji.create_room("group", &[]).await;
    let file = json_of(upload(&node, &minji, &room, "a.bin", "", &[7; 1_000_000]).await).await;
    send(&mut minji, &room, "a", "file", &file["file"]).await;
    flip_bit(&node.folder().path().join("data/files/complete"));
    let said = back_up(&node, &folder, 1).unwrap_err();
    assert!(said.contains("1 file is MISSING") && said.contains(&room), "{said}");
    run(&["verify", text(&folder)]).unwrap();
}
