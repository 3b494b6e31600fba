//! Promise: three nodes from a seed list are one system, also while one of them is dead.

use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{SendMessage, ServerPush};
use madang_loadtest::meters::counted;
use madang_test_support::wait_for;
use madang_tests::cluster::{TestCluster, WHOLE_WITHIN};
use madang_tests::people::{LIMIT, Person, messages, read_forwards};
use reqwest::Method;
use serde_json::{Value, json};

/// A search must find everything within this.
const CONVERGED_WITHIN: Duration = Duration::from_secs(10);

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_with_one_seed_list_form_one_system() {
    let cluster = TestCluster::on_loopback(3).await;
    let urls = cluster.urls();
    let minji = Person::sign_up(&urls[0], "minji").await;
    let room = minji.open_room(&urls[0], "yard").await;
    let jun = Person::sign_up(&urls[1], "jun").await;
    patiently(LIMIT, || async { jun.http(&urls[1]).join(&room).await.map(drop) }).await.unwrap();
    let (_ears, mut pushes) = jun.listen(&urls[2]).await;

    let connection = minji.connect(&urls[0]).await.unwrap();
    let send = SendMessage { room: &room, cid: "c1", text: "안녕", after: None };
    let ack = patiently(LIMIT, || connection.send(send, LIMIT)).await.unwrap();
    let heard = tokio::time::timeout(LIMIT, async {
        loop {
            let (_, push) = pushes.next().await.expect("a connection that stays");
            if let ServerPush::Event(event) = push
                && event.seq == ack.seq
            {
                return *event;
            }
        }
    });
    let heard = heard.await.expect("a push on another node");
    assert_eq!((heard.room, heard.user), (room.clone(), "minji".to_owned()));
    let logs = [
        read_forwards(&jun.http(&urls[0]), &room).await,
        read_forwards(&jun.http(&urls[1]), &room).await,
        read_forwards(&jun.http(&urls[2]), &room).await,
    ];
    assert_eq!(messages(&logs[0]), [(ack.seq, "minji".into(), "c1".into(), "안녕".into())]);
    assert!(logs.iter().all(|log| *log == logs[0]), "{logs:?}");
}

/// Waits until a search by way of each of these nodes finds so many messages and says that these are all.
async fn assert_found(urls: &[&String], person: &Person, count: usize) {
    let words = json!({ "text": "lunch", "limit": 100 });
    for url in urls {
        wait_for("a search finds everything", CONVERGED_WITHIN, || async {
            let page: Value =
                person.http(url).request(Method::GET, "/v1/search", &words, None::<&Value>).await.ok()?;
            let is_whole = page["found"].as_array()?.len() == count && page["partial"] != true;
            is_whole.then_some(())
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn two_of_three_nodes_index_a_message_and_a_search_finds_it_whichever_node_is_dead() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let urls = cluster.urls();
    let minji = Person::sign_up(&urls[0], "minji").await;
    let http = minji.http(&urls[0]);
    let mut rooms = Vec::new();
    for number in 0..6 {
        rooms.push(minji.open_room(&urls[0], &format!("room {number}")).await);
    }
    let say = async |cid: &str| {
        for room in &rooms {
            let send = SendMessage { room, cid, text: "who comes to lunch?", after: None };
            patiently(LIMIT, || http.send(send)).await.unwrap();
        }
    };
    let indexed = || async {
        // By then each index has taken all that it takes.
        tokio::time::sleep(Duration::from_secs(1)).await;
        let count = || counted(urls.iter().map(String::as_str), "madang_search_indexed_total");
        wait_for("the nodes show metrics", LIMIT, count).await
    };
    let mut rounds = 0;
    loop {
        let before = indexed().await;
        rounds += 1;
        say(&format!("c{rounds}")).await;
        let new = indexed().await - before;
        if new == 2 * rooms.len() as u64 {
            break;
        }
        // While the nodes find each other, a third one may have begun. It ends after some seconds.
        assert!(rounds < 16, "{} messages were indexed {new} times", rooms.len());
    }
    let all: Vec<_> = urls.iter().collect();
    assert_found(&all, &minji, rounds * rooms.len()).await;
    for (dead, its_url) in urls.iter().enumerate() {
        cluster.node_mut(dead).kill();
        let living: Vec<_> = all.iter().filter(|url| **url != its_url).copied().collect();
        assert_found(&living, &minji, rounds * rooms.len()).await;
        cluster.node_mut(dead).start_and_wait(WHOLE_WITHIN).await;
    }
}
