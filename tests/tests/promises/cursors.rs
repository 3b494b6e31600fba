//! Promise: `resume: ok` means all, also while replicas move and on nodes that have none.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, SendMessage, ServerPush};
use madang_tests::cluster::{Ground, TestCluster, WHOLE_WITHIN};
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

/// Resumes again and again while a new node takes replicas from the others.
async fn resumes_are_whole_while_a_node_joins(cluster: &mut TestCluster, minji: &Person) {
    const ROOMS: usize = 24;
    const MESSAGES: usize = 30;
    let urls = cluster.urls();
    let rooms = join_all((0..ROOMS).map(|_| minji.open_room(&urls[0], "yard"))).await;
    let cursor = poll(minji, &urls[0], "").await.unwrap()["cursor"].as_str().unwrap().to_owned();
    for number in 0..MESSAGES {
        let text = format!("m{number}");
        join_all(rooms.iter().map(|room| say(minji, &urls[0], room, &text))).await;
    }
    let has_joined = AtomicBool::new(false);
    let resumes = urls.iter().cycle().take(48).map(async |url| {
        let mut answers = Vec::new();
        while !has_joined.load(Ordering::Relaxed) {
            if let Ok(polled) = poll(minji, url, &cursor).await {
                answers.push((polled["resume"].as_str().unwrap().to_owned(), texts(&polled).len()));
            }
        }
        answers
    });
    let joins = async {
        cluster.add_node();
        cluster.start_all();
        cluster.wait_whole(WHOLE_WITHIN).await;
        has_joined.store(true, Ordering::Relaxed);
    };
    let answers = tokio::join!(join_all(resumes), joins).0.concat();
    let (whole, others): (Vec<_>, Vec<_>) = answers.iter().partition(|answer| answer.1 == ROOMS * MESSAGES);
    assert!(others.iter().all(|answer| answer.0 == "limited"), "of {}: {others:?}", answers.len());
    assert!(whole.len() > others.len(), "{} whole, {} limited", whole.len(), others.len());
}

/// Each of several people listens at one node until the first pushed cursor, and resumes from it.
async fn a_pushed_cursor_says_no_less_than_the_answer_to_connect(urls: &[String], minji: &Person) {
    let room = minji.open_room(&urls[0], "yard").await;
    let names: Vec<String> = (0..48).map(|number| format!("user{number}")).collect();
    let people = join_all(names.iter().map(|name| Person::sign_up(&urls[0], name))).await;
    join_all(people.iter().map(|person| person.join(&urls[0], &room))).await;
    let cursors = people.iter().zip(urls.iter().cycle()).zip(0..).map(async |((person, url), number)| {
        // Cursors are pushed every other second: somebody connects just before each.
        tokio::time::sleep(Duration::from_millis(50) * number).await;
        let (_connection, mut feed) = person.listen(url).await;
        say(person, url, &room, "here").await;
        loop {
            let pushed = tokio::time::timeout(LIMIT, feed.next()).await.expect("a cursor in time");
            if let (_, ServerPush::Cursor(cursor)) = pushed.expect("a connection that stays") {
                return cursor;
            }
        }
    });
    let cursors = join_all(cursors).await;
    say(minji, &urls[0], &room, "missed").await;
    for (person, cursor) in people.iter().zip(&cursors) {
        let polled = poll(person, &urls[3], cursor).await.unwrap();
        assert_eq!((&polled["resume"], pushes(&polled, "room_added").count()), (&json!("ok"), 0), "{polled}");
        assert!(texts(&polled).contains(&"missed"), "{polled}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resume_is_whole_while_replicas_move() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let minji = Person::sign_up(&cluster.urls()[0], "minji").await;
    resumes_are_whole_while_a_node_joins(&mut cluster, &minji).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_cursor_goes_back_on_a_node_without_a_replica() {
    let settings = vec![("MADANG_RAFT__SHARDS".to_owned(), "16".to_owned())];
    let cluster = TestCluster::form(5, Ground { settings, ..Ground::default() }).await;
    let minji = Person::sign_up(&cluster.urls()[0], "minji").await;
    a_pushed_cursor_says_no_less_than_the_answer_to_connect(&cluster.urls(), &minji).await;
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
