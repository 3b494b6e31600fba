//! Promise: a full disk is a state that ends by itself. It is announced, and the others go on as if its node were dead.
//! Where no majority has room, what would make data grow is refused with the cause, and people log in, read and delete.
//! Nothing that was acknowledged is lost, and no node has to be restarted.
//!
//! Also: the text of a deleted message leaves the raft log of a quiet node.

use std::path::Path;
use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{
    ClientError, ClientPage, HttpClient, PushFeed, SendAck, SendMessage, ServerPush,
};
use madang_test_support::{ask_until, wait_until};
use madang_tests::checker::check;
use madang_tests::cluster::{Ground, GroupReport, TestCluster, WHOLE_WITHIN};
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
/// With so much it is full, and the node needs no reserve.
const FULL_BYTES: u64 = 10 << 20;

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

async fn metric(url: &str, name: &str) -> u64 {
    let metrics = reqwest::get(format!("{url}/metrics")).await.unwrap().text().await.unwrap();
    metrics.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).expect(name)
}

/// Nodes with a disk each; `None`: the test is skipped.
async fn on_disks(nodes: usize, settings: &[(&str, &str)]) -> Option<TestCluster> {
    let disks = (0..nodes).map(|_| Disk::new(DISK_MIB)).collect::<Option<_>>()?;
    let settings = settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    Some(TestCluster::form(nodes, Ground { disks, settings, ..Ground::default() }).await)
}

/// Fills the disk of a node other than the first, and waits until the others lead all groups. Returns its id.
async fn fill(cluster: &mut TestCluster, node: usize, leave_bytes: u64) -> u64 {
    let id = cluster.id_of(node, 0).await.unwrap();
    cluster.node_mut(node).fill_disk(leave_bytes);
    wait_for_metric(&cluster.node(node).url(), "madang_disk_full 1").await;
    ask_until("the full node leads nothing", LIMIT, async || {
        cluster.report().await.groups.iter().all(|group| group.leader.is_some_and(|leader| leader != id))
    })
    .await;
    id
}

async fn assert_nothing_is_lost(chat: Workload, urls: &[String]) {
    let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
    let settled = chat.settle(Duration::from_secs(30)).await;
    settled.assert_complete();
    let verdict = check(&settled.record, &read_back(urls, &host, &rooms).await);
    assert!(verdict.is_clean(), "{verdict}");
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
    let Some(mut cluster) = on_disks(3, &[]).await else { return };
    let urls = cluster.urls();
    let owner = Person::sign_up(&urls[0], "owner").await;
    let room = owner.open_room(&urls[0], "notes").await;
    let mut notes = Vec::new();
    for cid in ["n1", "n2", "n3"] {
        notes.push(send(&owner.http(&urls[0]), &room, cid, "a note").await.unwrap().seq);
    }
    let chat = Workload::begin(&urls, "yard", Chat::default()).await;
    chat.goes_on(50).await;

    // Another program takes the very last byte: of one disk, of a majority, and then of all.
    fill(&mut cluster, 2, 0).await;
    chat.goes_on(50).await;
    fill(&mut cluster, 1, 0).await;
    only_reads_and_deletions_work(&urls[0], &owner, &room, notes[0]).await;
    only_reads_and_deletions_work(&urls[2], &owner, &room, notes[1]).await;
    cluster.node_mut(0).fill_disk(0);
    wait_for_metric(&urls[0], "madang_disk_full 1").await;
    only_reads_and_deletions_work(&urls[1], &owner, &room, notes[2]).await;

    (0..3).for_each(|node| cluster.node_mut(node).heal());
    chat.goes_on(50).await;
    assert_eq!(cluster.restart_ended(), Vec::<String>::new());

    // With one node dead and one full, no majority has room: the full one is needed again.
    let (http, first) = (owner.http(&urls[0]), cluster.id_of(0, 0).await);
    let note = patiently(LIMIT, || send(&http, &room, "n4", "a note")).await.unwrap();
    fill(&mut cluster, 2, FULL_BYTES).await;
    chat.goes_on(50).await;
    cluster.node_mut(1).kill();
    ask_until("the node with room leads all groups", LIMIT, async || {
        cluster.report().await.groups.iter().all(|group| group.leader == first)
    })
    .await;
    only_reads_and_deletions_work(&urls[0], &owner, &room, note.seq).await;
    cluster.node_mut(1).start_and_wait(WHOLE_WITHIN).await;
    chat.goes_on(50).await;
    cluster.node_mut(2).heal();
    assert_nothing_is_lost(chat, &urls).await;
}

/// Sends a message at one node. The node of `reader` and `feed` must show it at once, and push it.
async fn send_and_receive(
    sender: &HttpClient,
    reader: &HttpClient,
    feed: &mut PushFeed,
    room: &str,
    text: &str,
) {
    let cid = Alphanumeric.sample_string(&mut rand::rng(), 16);
    let seq = patiently(LIMIT, || send(sender, room, &cid, text)).await.unwrap().seq;
    let page = reader.history(room, ClientPage::After(seq - 1), 1).await.unwrap();
    assert_eq!((page.stale, page.events.first().map(|event| event.seq)), (false, Some(seq)));
    loop {
        let pushed = tokio::time::timeout(LIMIT, feed.next()).await.expect("a push in time");
        if let (_, ServerPush::Event(event)) = pushed.expect("a connection that stays")
            && event.room == room
        {
            return assert_eq!(event.seq, seq);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_node_takes_no_messages_serves_its_clients_and_catches_up_once_it_has_room() {
    const MESSAGES: u64 = 60;
    const LETTERS: u64 = 16_000;
    const WRITTEN: &str = "madang_log_written_bytes_total";
    // Logs are purged soon, so the node needs snapshots.
    let Some(mut cluster) = on_disks(3, &[("MADANG_RAFT__CHECKPOINT_MS", "1000")]).await else { return };
    let urls = cluster.urls();
    let owner = Person::sign_up(&urls[0], "owner").await;
    let room = owner.open_room(&urls[0], "notes").await;
    let chat = Workload::begin(&urls, "yard", Chat { sends_per_second: 2, ..Chat::default() }).await;
    let (elsewhere, here) = (owner.http(&urls[0]), owner.http(&urls[2]));
    let (_connection, mut feed) = owner.listen(&urls[2]).await;

    cluster.node_mut(2).fill_disk(FULL_BYTES);
    wait_for_metric(&urls[2], "madang_disk_full 1").await;
    send_and_receive(&elsewhere, &here, &mut feed, &room, "during the handover").await;
    fill(&mut cluster, 2, FULL_BYTES).await;
    let before = metric(&urls[2], WRITTEN).await;
    for sender in [&elsewhere, &here].into_iter().cycle().take(MESSAGES as usize) {
        let text = Alphanumeric.sample_string(&mut rand::rng(), LETTERS as usize);
        send_and_receive(sender, &here, &mut feed, &room, &text).await;
    }
    let written = metric(&urls[2], WRITTEN).await - before;
    assert!(written < MESSAGES * LETTERS / 4, "the full node wrote {written} bytes");
    let late = Person::sign_up(&urls[2], "late").await;
    let (_late_connection, mut late_feed) = late.listen(&urls[2]).await;
    let _: Value =
        late.http(&urls[0]).request(Method::POST, "/v1/logout", &json!({}), Some(&json!({}))).await.unwrap();
    let closed = tokio::time::timeout(LIMIT, async { while late_feed.next().await.is_some() {} });
    closed.await.expect("the full node closes a session that has ended");
    ask_until("the others have purged what the node lacks", WHOLE_WITHIN, async || {
        assert!(cluster.node(2).is_ready().await);
        (0..2).all(|node| log_bytes(cluster.node(node).data_dir()) < MESSAGES * LETTERS / 2)
    })
    .await;

    let lets_updates_go_on =
        async |url: &str| reqwest::get(format!("{url}/readyz?replicas")).await.unwrap().status() == 200;
    ask_until("the node stops rolling updates", LIMIT, async || !lets_updates_go_on(&urls[2]).await).await;
    assert!(lets_updates_go_on(&urls[0]).await);

    cluster.node_mut(2).heal();
    ask_until("rolling updates go on", WHOLE_WITHIN, async || lets_updates_go_on(&urls[2]).await).await;
    let id = cluster.id_of(2, 0).await;
    ask_until("the node leads shards again", WHOLE_WITHIN, async || {
        send_and_receive(&elsewhere, &here, &mut feed, &room, "while it catches up").await;
        cluster.report().await.groups.iter().any(|group| group.leader == id)
    })
    .await;
    cluster.wait_balanced().await;
    assert_eq!(cluster.restart_ended(), Vec::<String>::new());
    // Now it is part of every majority.
    cluster.node_mut(1).kill();
    chat.goes_on(50).await;
    assert_nothing_is_lost(chat, &[urls[0].clone(), urls[2].clone()]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_node_is_drained_replaced_and_removed_like_a_dead_one() {
    let Some(mut cluster) = on_disks(4, &[]).await else { return };
    let urls = cluster.urls();
    let chat = Workload::begin(&urls[..3], "yard", Chat::default()).await;
    let full = fill(&mut cluster, 3, 0).await;
    chat.goes_on(50).await;
    cluster.node(3).operate(&["drain"]);
    cluster.node(3).operate(&["undrain"]);

    cluster.node(0).operate(&["tune", "substitute_after_ms=1000"]);
    ask_until("the others have taken its replicas", WHOLE_WITHIN, async || {
        let is_whole = |group: &GroupReport| group.voters.len() == 3 && !group.voters.contains(&full);
        cluster.report().await.groups.iter().all(|group| group.settled && is_whole(group))
    })
    .await;
    let page = chat.host.http(&urls[3]).history(&chat.rooms[0], ClientPage::Newest, 1).await.unwrap();
    assert!(!page.stale);
    assert_eq!(cluster.restart_ended(), Vec::<String>::new());

    // This one votes in all groups.
    let full = fill(&mut cluster, 2, FULL_BYTES).await;
    cluster.node(0).operate(&["remove", &full.to_string(), "--yes"]);
    chat.goes_on(50).await;
    assert_nothing_is_lost(chat, &urls[..2]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_small_disk_takes_uploads_and_announces_when_it_does_not() {
    let Some(disk) = Disk::new(DISK_MIB) else { return };
    let data = disk.path().join("data");
    let node = Node::start(&data, &[]).await;
    let host = Person::sign_up(&node.url, "host").await;
    let room = host.open_room(&node.url, "files").await;
    let refuses_only_uploads = async |node: &Node, cid: &str| {
        wait_for_metric(&node.url, "madang_disk_refuses_uploads 1").await;
        wait_for_metric(&node.url, "madang_disk_low 1").await;
        let refused = host.http(&node.url).upload(&room, "b.bin", "more").await.unwrap_err();
        assert!(refused.to_string().contains("no space left for files"), "{refused}");
        send(&host.http(&node.url), &room, cid, "hello").await.unwrap();
        wait_until("the log says so", LIMIT, || node.log().contains("takes no uploads")).await;
    };
    host.http(&node.url).upload(&room, "a.bin", "bytes").await.unwrap();
    disk.fill(20 << 20);
    refuses_only_uploads(&node, "c1").await;
    disk.make_room();
    wait_for_metric(&node.url, "madang_disk_refuses_uploads 0").await;
    host.http(&node.url).upload(&room, "b.bin", "more").await.unwrap();

    assert!(node.stop().await.success());
    let node = Node::start(&data, &[("MADANG_FILES__DISK_FREE_BYTES_MIN", "2147483648")]).await;
    refuses_only_uploads(&node, "c2").await;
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
