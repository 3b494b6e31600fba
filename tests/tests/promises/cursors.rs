//! Promise: `resume: ok` means all, also of a room that is new.

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, SendMessage};
use madang_tests::cluster::TestCluster;
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};

async fn poll(person: &Person, url: &str, cursor: &str) -> Result<Value, ClientError> {
    let query = json!({ "cursor": cursor, "wait_ms": 0 });
    person.http(url).request(Method::GET, "/v1/poll", &query, None::<&Value>).await
}

async fn say(person: &Person, url: &str, room: &str, text: &str) {
    let http = person.http(url);
    patiently(LIMIT, || http.send(SendMessage { room, cid: text, text, after: None })).await.unwrap();
}

fn pushes<'a>(polled: &'a Value, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    polled["pushes"].as_array().unwrap().iter().filter_map(move |push| push.get(kind))
}

fn texts(polled: &Value) -> Vec<&str> {
    pushes(polled, "event").filter_map(|event| event["text"].as_str()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bot_that_polls_hears_the_first_message_of_a_new_conversation() {
    let cluster = TestCluster::on_loopback(1).await;
    let url = &cluster.urls()[0];
    let (minji, jun) = (Person::sign_up(url, "minji").await, Person::sign_up(url, "jun").await);
    let first = poll(&jun, url, "").await.unwrap();
    let direct = json!({ "kind": "direct", "with": "jun" });
    let room: Value =
        minji.http(url).request(Method::POST, "/v1/rooms", &Value::Null, Some(&direct)).await.unwrap();
    say(&minji, url, room["room"].as_str().unwrap(), "hi").await;

    let second = poll(&jun, url, first["cursor"].as_str().unwrap()).await.unwrap();
    assert_eq!((&second["resume"], pushes(&second, "room_added").count()), (&json!("ok"), 1));
    assert_eq!(texts(&second), ["hi"]);
    let third = poll(&jun, url, second["cursor"].as_str().unwrap()).await.unwrap();
    // Notifications are made a moment after the message, and go to whichever poll is open then. No cursor covers them.
    let notices = pushes(&third, "inbox").chain(pushes(&third, "notification")).count();
    assert_eq!(third["pushes"].as_array().unwrap().len(), notices, "{third}");
}
