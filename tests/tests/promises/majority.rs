//! Promise: no command of an operator gives the majority away, every wait says what it waits for, and when the majority
//! is gone all the same, a new cluster begins with what is left.

use std::path::Path;
use std::process::Command;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{HttpClient, SendMessage};
use madang_loadtest::meters::counted;
use madang_test_support::{ask_until, wait_for};
use madang_tests::cluster::{ClusterMember, Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::node::binary;
use madang_tests::people::{LIMIT, PASSWORD, Person, messages, read_forwards};
use madang_tests::workload::{Chat, Workload};
use serde_json::{Value, json};

use crate::upgrade::assert_nothing_lost;

const FILE: &[u8] = b"the only copy that is left";

pub(crate) async fn status_of(node: &ClusterMember, path: &str) -> Option<u16> {
    Some(reqwest::get(node.url() + path).await.ok()?.status().as_u16())
}

pub(crate) async fn wait_said(node: &ClusterMember, words: &str) {
    ask_until(words, WHOLE_WITHIN, async || node.output(&["status"]).contains(words)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_a_majority_needs_is_not_removed() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let chat = Workload::begin(&cluster.urls(), "remove", Chat::default()).await;
    let mut ids = Vec::new();
    for node in 0..3 {
        ids.push(cluster.id_of(node, 0).await.unwrap().to_string());
    }
    cluster.node_mut(2).kill();
    // It is refused each time, but for another reason until all groups have leaders again.
    ask_until("the refusal names all groups", WHOLE_WITHIN, async || {
        let refused = cluster.node(0).try_operate(&["remove", &ids[1], "--yes"]).unwrap_err();
        eprintln!("{refused}");
        refused.contains("META and shards 0, 1, 2, 3, 4, 5 would have no living majority")
    })
    .await;
    chat.goes_on(20).await;
    let waited =
        cluster.node(0).try_operate(&["status", "--exit-when-healthy", "--timeout", "3s"]).unwrap_err();
    assert!(waited.contains("waiting: ") && waited.contains("--timeout (3s) has expired"), "{waited}");
    let living = cluster.urls();
    let count = async |name| {
        wait_for("the nodes show metrics", LIMIT, || counted(living[..2].iter().map(String::as_str), name))
            .await
    };
    ask_until("the metrics say so", LIMIT, async || {
        (count("madang_nodes_needed").await, count("madang_replicas_missing").await) == (2, 6)
    })
    .await;
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;

    // Two living ones at the same time, each by way of another node: one goes, and does not end as if all were well.
    let removed: Vec<bool> = std::thread::scope(|threads| {
        let remove = |node: usize| {
            let (asked, id) = (cluster.node(node - 1), &ids[node]);
            threads.spawn(move || asked.try_operate(&["remove", id, "--yes"]))
        };
        [remove(1), remove(2)].map(|thread| thread.join().unwrap().is_ok()).into()
    });
    assert_eq!(removed.iter().filter(|is_removed| **is_removed).count(), 1, "{removed:?}");
    let gone = cluster.node_mut(if removed[0] { 1 } else { 2 });
    assert_eq!(gone.wait_end(WHOLE_WITHIN).await.and_then(|status| status.code()), Some(69));
    gone.wipe();
    chat.goes_on(20).await;
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    assert_nothing_lost(&cluster, chat).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_waits_for_its_seeds_is_alive_and_names_them() {
    let mut cluster = TestCluster::prepare(3, Ground::default());
    cluster.node_mut(0).start();
    let (node, missing) = (cluster.node(0), cluster.node(2).peer());
    ask_until("it is alive", WHOLE_WITHIN, async || status_of(node, "/livez").await == Some(200)).await;
    assert_eq!(status_of(node, "/readyz").await, Some(503));
    // It is alive before it listens for operators, and before it has asked its seeds.
    wait_said(node, &missing).await;
    let said = node.output(&["status"]);
    assert!(said.contains("waiting for") && said.contains(&missing), "{said}");
    assert!(!said.contains("`madang status`"), "{said}");
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    cluster.node(0).operate(&["status", "--exit-when-healthy", "--timeout", "2m"]);
}

const EXIT_LOSSES: i32 = 3;

fn recover(folder: &Path, data_dir: &Path) -> Result<String, String> {
    recover_with(&[], folder, data_dir)
}

/// Returns what it says, as an error unless it has written a cluster that may lack something.
fn recover_with(flags: &[&str], folder: &Path, data_dir: &Path) -> Result<String, String> {
    let ran = Command::new(binary())
        .arg("recover")
        .args(flags)
        .arg(folder)
        .arg("--data-dir")
        .arg(data_dir)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    if ran.status.code() == Some(EXIT_LOSSES) { Ok(said) } else { Err(said) }
}

/// Uploads a file and sends it. Answers where it is read.
async fn share(url: &str, person: &Person, room: &str) -> String {
    let post = |path: &str| {
        madang_tests::http_client().post(format!("{url}/v1/rooms/{room}/{path}")).bearer_auth(&person.token)
    };
    let told: Value = post("files?name=a.txt").body(FILE).send().await.unwrap().json().await.unwrap();
    let message = json!({ "cid": "file", "text": "", "content": { "type": "file", "file": told["file"] } });
    post("messages").json(&message).send().await.unwrap().error_for_status().unwrap();
    format!("/v1/rooms/{room}/files/{}", told["file"].as_str().unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn of_three_machines_two_are_gone_and_a_new_cluster_has_every_message_of_the_third() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let url = cluster.node(0).url();
    let minji = Person::sign_up(&url, "minji").await;
    let mut rooms = Vec::new();
    for number in 0..6 {
        rooms.push(minji.open_room(&url, &format!("room {number}")).await);
    }
    let say = async |http: &HttpClient, cids: std::ops::Range<u32>| {
        for (cid, room) in cids.map(|cid| cid.to_string()).zip(rooms.iter().cycle()) {
            patiently(LIMIT, || http.send(SendMessage { room, cid: &cid, text: "안녕", after: None }))
                .await
                .unwrap();
        }
    };
    // The first half is in its rows, the second only in its log.
    say(&minji.http(&url), 0..30).await;
    assert!(cluster.node_mut(0).stop().await.success());
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    say(&minji.http(&url), 30..60).await;
    let file = share(&url, &minji, &rooms[0]).await;
    let mut before = Vec::new();
    for room in &rooms {
        before.push(messages(&read_forwards(&minji.http(&url), room).await));
    }
    assert_eq!(before.concat().len(), 61);
    let old_cluster = cluster.report().await.cluster;
    for node in [1, 2] {
        cluster.node_mut(node).kill();
        cluster.node(node).wipe();
    }
    wait_said(cluster.node(0), "see \"The majority is gone\"").await;
    let dead = cluster.id_of(1, 0).await.unwrap().to_string();
    assert!(cluster.node(0).output(&["remove", &dead, "--yes"]).contains("see `madang recover`"));
    assert!(cluster.report().await.nodes.iter().all(|node| node.votes == 7), "its votes are still known");

    let data_dir = cluster.node(0).data_dir().to_owned();
    let (folder, elsewhere) = (data_dir.with_extension("old"), data_dir.with_extension("new"));
    assert!(recover(&data_dir, &elsewhere).unwrap_err().contains("must be stopped"));
    cluster.node_mut(0).kill();
    assert!(recover(&data_dir, &data_dir).unwrap_err().contains("move it away first"));
    assert!(recover(&folder, &elsewhere).unwrap_err().contains("not the data folder of a node"));
    std::fs::rename(&data_dir, &folder).unwrap();
    let said = recover(&folder, &data_dir).unwrap();
    assert!(said.contains("all shards: what only other nodes or damaged files stored after 20"), "{said}");
    assert!(said.contains("0 of 1 are missing"), "{said}");
    assert!(recover(&folder, &data_dir).unwrap_err().contains("has the data of a node"));

    cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    let alone =
        cluster.node(0).try_operate(&["status", "--exit-when-healthy", "--timeout", "2s"]).unwrap_err();
    assert!(alone.contains("have not joined"), "{alone}");
    cluster.start_all();
    cluster.node(0).operate(&["status", "--exit-when-healthy", "--timeout", "2m"]);
    assert_ne!(cluster.report().await.cluster, old_cluster);
    cluster.wait_whole(WHOLE_WITHIN).await;
    for url in cluster.urls() {
        minji.http(&url).me().await.expect_err("sessions end");
        let http = HttpClient::new(&url, LIMIT).unwrap();
        let token = patiently(LIMIT, || http.login("minji", PASSWORD)).await.unwrap().token;
        let http = http.with_token(&token);
        // Sends that are repeated are still known.
        say(&http, 54..60).await;
        for (room, before) in rooms.iter().zip(&before) {
            assert_eq!(messages(&read_forwards(&http, room).await), *before);
        }
        let read = madang_tests::http_client().get(url + &file).bearer_auth(&token).send().await.unwrap();
        assert_eq!(read.bytes().await.unwrap(), FILE);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn shards_that_no_folder_has_are_given_up_only_when_told_and_nobody_gets_the_names_of_their_people() {
    let settings = vec![("MADANG_RAFT__REPLICATION".to_owned(), "1".to_owned())];
    let mut cluster = TestCluster::prepare(2, Ground { settings, ..Ground::default() });
    cluster.start_all();
    cluster.node_mut(0).wait_ready(WHOLE_WITHIN).await;
    cluster.node(0).operate(&["status", "--exit-when-healthy", "--timeout", "2m"]);
    // Everybody is in all rooms, so each half of the shards has rooms with people of the other.
    let url = cluster.node(0).url();
    let mut people = Vec::new();
    for number in 0..12 {
        people.push(Person::sign_up(&url, &format!("person{number}")).await);
    }
    for number in 0..24 {
        let members: Vec<&str> = people[1..].iter().map(|person| person.user.as_str()).collect();
        let room = json!({ "kind": "group", "title": format!("room {number}"), "members": members });
        let made = madang_tests::http_client().post(format!("{url}/v1/rooms")).bearer_auth(&people[0].token);
        made.json(&room).send().await.unwrap().error_for_status().unwrap();
    }
    cluster.kill_all();
    let data_dir = cluster.node(0).data_dir().to_owned();
    let folder = data_dir.with_extension("old");
    std::fs::rename(&data_dir, &folder).unwrap();
    assert!(recover(&folder, &data_dir).unwrap_err().contains("nothing was written"));
    assert!(!data_dir.exists());
    let said = recover_with(&["--without-lost-shards"], &folder, &data_dir).unwrap();
    assert!(said.contains("nothing is missing") && said.contains("lost, with all rooms"), "{said}");

    cluster.node_mut(0).start_and_wait(WHOLE_WITHIN).await;
    let (http, mut left) = (HttpClient::new(&url, LIMIT).unwrap(), 0);
    for person in &people {
        left += usize::from(http.login(&person.user, PASSWORD).await.is_ok());
        http.sign_up(&person.user, PASSWORD, "x").await.expect_err("the name is taken");
    }
    assert!((1..people.len()).contains(&left), "{left} accounts are left");
}
