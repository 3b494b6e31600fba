//! Promise: a full disk is a state that ends by itself. It is announced; what would make data grow is refused with the
//! cause; people log in, read and delete; nothing that was acknowledged is lost, and no node has to be restarted.
//!
//! Also: the text of a deleted message leaves the raft log of a quiet node.

use std::path::Path;
use std::time::Duration;

use madang_loadtest::client::{ClientError, HttpClient, SendAck, SendMessage};
use madang_test_support::{ask_until, wait_until};
use madang_tests::checker::check;
use madang_tests::cluster::{Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::disk::Disk;
use madang_tests::node::{NO_RATE_LIMITS, Node};
use madang_tests::people::{LIMIT, PASSWORD, Person, messages, read_forwards};
use madang_tests::workload::{Chat, Workload, read_back};
use rand::distr::{Alphanumeric, SampleString};
use reqwest::Method;
use serde_json::{Value, json};

const DISK_MIB: u32 = 160;
/// With so much free such a disk is low, but not full.
const LOW_BYTES: u64 = 24 << 20;

async fn send(http: &HttpClient, room: &str, cid: &str, text: &str) -> Result<SendAck, ClientError> {
    http.send(SendMessage { room, cid, text, after: None }).await
}

async fn delete(http: &HttpClient, room: &str, seq: u64) {
    let path = format!("/v1/rooms/{room}/messages/{seq}");
    let _: Value = http.request(Method::DELETE, &path, &json!({}), None::<&Value>).await.unwrap();
}

/// Whether this is the refusal for a full disk, which clients may try again.
fn is_for_full_disk(error: &ClientError) -> bool {
    let said = error.to_string();
    error.is("unavailable")
        && error.is_temporary()
        && said.contains("the disk of node")
        && said.contains("is full")
}

async fn wait_for_metric(url: &str, line: &str) {
    ask_until(line, LIMIT, async || {
        let metrics = reqwest::get(format!("{url}/metrics")).await.unwrap().text().await.unwrap();
        metrics.lines().any(|shown| shown == line)
    })
    .await;
}

/// Waits until the node refuses sends; then people must still get in, read and delete the message at `seq`.
async fn only_reads_and_deletions_work(url: &str, host: &Person, room: &str, seq: u64) {
    let (http, mut tries) = (host.http(url), 0);
    ask_until("sends are refused", LIMIT, async || {
        tries += 1;
        let sent = send(&http, room, &format!("try-{seq}-{tries}"), "more").await;
        sent.is_err_and(|error| is_for_full_disk(&error))
    })
    .await;
    let stranger = HttpClient::new(url, LIMIT).unwrap();
    let refused = stranger.sign_up("late", PASSWORD, "late").await.map(drop).unwrap_err();
    assert!(is_for_full_disk(&refused), "{refused}");
    let http = stranger.with_token(&stranger.login(&host.user, PASSWORD).await.unwrap().token);
    let has_text = async || {
        messages(&read_forwards(&http, room).await)
            .iter()
            .any(|(at, .., text)| *at == seq && !text.is_empty())
    };
    assert!(has_text().await);
    delete(&http, room, seq).await;
    assert!(!has_text().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn disks_that_fill_while_people_talk_and_are_freed_need_no_restart_and_lose_nothing() {
    let Some(disks) = (0..3).map(|_| Disk::new(DISK_MIB)).collect() else { return };
    let mut cluster = TestCluster::form(3, Ground { disks, ..Ground::default() }).await;
    let urls = cluster.urls();
    let owner = Person::sign_up(&urls[0], "owner").await;
    let room = owner.open_room(&urls[0], "notes").await;
    let mut notes = Vec::new();
    for cid in ["n1", "n2", "n3"] {
        notes.push(send(&owner.http(&urls[0]), &room, cid, "a note").await.unwrap().seq);
    }
    let chat = Workload::begin(&urls, "yard", Chat::default()).await;
    chat.goes_on(50).await;

    // Another program takes the very last byte: of one disk, about which the other nodes must hear, and then of all.
    cluster.node_mut(2).fill_disk(0);
    only_reads_and_deletions_work(&urls[0], &owner, &room, notes[0]).await;
    only_reads_and_deletions_work(&urls[2], &owner, &room, notes[1]).await;
    for node in [0, 1] {
        cluster.node_mut(node).fill_disk(0);
        wait_for_metric(&urls[node], "madang_disk_full 1").await;
    }
    only_reads_and_deletions_work(&urls[1], &owner, &room, notes[2]).await;

    (0..3).for_each(|node| cluster.node_mut(node).heal());
    chat.goes_on(50).await;
    assert_eq!(cluster.restart_ended(), Vec::<String>::new());

    // Without the one node whose disk is full, the others go on.
    cluster.node_mut(2).fill_disk(0);
    wait_for_metric(&urls[2], "madang_disk_full 1").await;
    cluster.node_mut(2).kill();
    chat.goes_on(50).await;
    cluster.node_mut(2).heal();
    cluster.node_mut(2).start_and_wait(WHOLE_WITHIN).await;

    let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
    let settled = chat.settle(Duration::from_secs(30)).await;
    settled.assert_complete();
    let verdict = check(&settled.record, &read_back(&urls, &host, &rooms).await);
    assert!(verdict.is_clean(), "{verdict}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disk_that_messages_fill_is_announced_and_the_node_starts_on_it() {
    let Some(disk) = Disk::new(DISK_MIB) else { return };
    let data = disk.path().join("data");
    let node = Node::start(&data, &NO_RATE_LIMITS).await;
    let host = Person::sign_up(&node.url, "host").await;
    let (room, http) = (host.open_room(&node.url, "fill").await, host.http(&node.url));
    wait_for_metric(&node.url, "madang_disk_low 0").await;
    disk.fill(LOW_BYTES);
    wait_for_metric(&node.url, "madang_disk_low 1").await;
    let mut acked = Vec::new();
    let refused = loop {
        let (cid, text) = (format!("c{}", acked.len()), Alphanumeric.sample_string(&mut rand::rng(), 16_000));
        match send(&http, &room, &cid, &text).await {
            Ok(ack) => acked.push((ack.seq, host.user.clone(), cid, text)),
            Err(error) => break error,
        }
    };
    assert!(is_for_full_disk(&refused) && acked.len() > 20, "after {} messages: {refused}", acked.len());
    wait_until("the log tells", LIMIT, || {
        ["the disk is low on space", "the disk is full"].iter().all(|said| node.log().contains(said))
    })
    .await;

    node.kill();
    disk.fill(0);
    let node = Node::start(&data, &NO_RATE_LIMITS).await;
    let http = host.http(&node.url);
    assert!(messages(&read_forwards(&http, &room).await) == acked, "messages are missing or changed");
    only_reads_and_deletions_work(&node.url, &host, &room, acked[0].0).await;
    disk.make_room();
    ask_until("sends are taken again", LIMIT, async || send(&http, &room, "again", "hello").await.is_ok())
        .await;
    assert!(node.stop().await.success());
}

/// The bytes of the files that hold the entries of the raft log.
fn log_bytes(data: &Path) -> u64 {
    let files = std::fs::read_dir(data.join("log")).unwrap().flatten();
    let files = files.filter(|file| file.path().extension().is_some_and(|end| end == "log" || end == "sst"));
    // A file may go between the two calls.
    files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_text_of_deleted_messages_leaves_the_log_of_a_quiet_node() {
    const MESSAGES: u64 = 20;
    const LETTERS: u64 = 16_000;
    let data = tempfile::tempdir().unwrap();
    let settings = [NO_RATE_LIMITS[0], NO_RATE_LIMITS[1], ("MADANG_RAFT__CHECKPOINT_MS", "1000")];
    let node = Node::start(data.path(), &settings).await;
    let host = Person::sign_up(&node.url, "host").await;
    let (room, http) = (host.open_room(&node.url, "quiet").await, host.http(&node.url));
    for number in 0..MESSAGES {
        let text = Alphanumeric.sample_string(&mut rand::rng(), LETTERS as usize);
        delete(&http, &room, send(&http, &room, &format!("c{number}"), &text).await.unwrap().seq).await;
    }
    // Compression would hide the texts from a search. But letters at random keep three quarters of their size.
    let is_there = || log_bytes(data.path()) > MESSAGES * LETTERS / 4;
    assert!(is_there());
    ask_until("the texts have left the log", Duration::from_secs(60), async || !is_there()).await;
}
