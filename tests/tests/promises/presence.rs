//! Promise: what people do live is known on every node, and only to those who share a room with them.

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::ServerPush;
use madang_tests::cluster::TestCluster;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};

/// A few people in one room, so that their homes are on all nodes.
async fn people_in_a_room(cluster: &TestCluster, count: usize) -> (Vec<Person>, String) {
    let urls = cluster.urls();
    let mut people = Vec::new();
    for number in 0..count {
        people.push(Person::sign_up(&urls[number % urls.len()], &format!("person{number}")).await);
    }
    let room = people[0].open_room(&urls[0], "yard").await;
    for person in &people[1..] {
        patiently(LIMIT, || async { person.http(&urls[0]).join(&room).await.map(drop) }).await.unwrap();
    }
    (people, room)
}

#[tokio::test(flavor = "multi_thread")]
async fn typing_is_heard_on_every_node_and_by_nobody_outside() {
    let cluster = TestCluster::on_loopback(3).await;
    let urls = cluster.urls();
    let (people, room) = people_in_a_room(&cluster, 3).await;
    let mut feeds = Vec::new();
    for (person, url) in people[1..].iter().zip(&urls[1..]) {
        feeds.push(person.listen(url).await);
    }
    let stranger = Person::sign_up(&urls[1], "stranger").await;
    let (outside, mut overheard) = stranger.listen(&urls[1]).await;
    let typist = people[0].connect(&urls[0]).await.unwrap();
    patiently(LIMIT, || async {
        typist.call::<Value>("typing", &json!({ "room": room, "on": true }), LIMIT).await.map(drop)
    })
    .await
    .unwrap();
    for (_, feed) in &mut feeds {
        let typing = async {
            loop {
                match feed.next().await.expect("a connection that stays").1 {
                    ServerPush::Other(name, typing) if name == "typing" => return typing,
                    _ => {}
                }
            }
        };
        let typing = tokio::time::timeout(LIMIT, typing).await.expect("a push");
        assert_eq!(typing, json!({ "room": room, "user": people[0].user, "on": true }));
    }
    // Their own news come behind whatever else they were told.
    let status = json!({ "status": { "text": "away" } });
    patiently(LIMIT, || async { outside.call::<Value>("set_presence", &status, LIMIT).await.map(drop) })
        .await
        .unwrap();
    let own = async {
        loop {
            if let ServerPush::Other(name, push) = overheard.next().await.expect("a connection that stays").1
            {
                assert_ne!(name, "typing", "{push}");
                if name == "my_presence" {
                    return;
                }
            }
        }
    };
    tokio::time::timeout(LIMIT, own).await.expect("a push");
    let refused: Result<Value, _> = stranger
        .http(&urls[1])
        .request(
            Method::POST,
            &format!("/v1/rooms/{room}/typing"),
            &Value::Null,
            Some(&json!({ "on": true })),
        )
        .await;
    let refused = refused.unwrap_err();
    assert!(refused.is("not_found") || refused.is("forbidden"), "{refused}");
}
