//! Promise: `resume: ok` means all, also while replicas move and on nodes that have none.

use std::cell::Cell;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientError, ServerPush};
use madang_tests::people::{LIMIT, Person};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::neighbours::text;
use crate::script::{Script, millis, say};

scripts![a_resume_is_whole_while_replicas_move, no_cursor_goes_back_on_a_node_without_a_replica];

/// Clients resume again and again while a new node takes replicas from the others.
fn a_resume_is_whole_while_replicas_move() -> Script {
    const ROOMS: usize = 24;
    const MESSAGES: usize = 2;
    const CLIENTS: usize = 9;
    Script::nodes(3).shards(6).spares(1).run(async |cluster| {
        let (urls, [minji]) = (cluster.urls(), cluster.people(["minji"]).await);
        let rooms = join_all((0..ROOMS).map(|_| minji.open_room(&urls[0], "yard"))).await;
        let cursor = text(&poll(&minji, &urls[0], "").await.unwrap()["cursor"]);
        for number in 0..MESSAGES {
            let text = format!("m{number}");
            join_all(rooms.iter().map(|room| say(&minji, &urls[0], room, &text))).await;
        }
        let has_joined = Cell::new(false);
        let resumes = urls.iter().cycle().take(CLIENTS).map(async |url| {
            let mut responses = Vec::new();
            while !has_joined.get() {
                if let Ok(polled) = poll(&minji, url, &cursor).await {
                    responses.push((text(&polled["resume"]), texts(&polled).len()));
                }
            }
            responses
        });
        let joins = async {
            cluster.add_node();
            cluster.wait_until_whole().await;
            has_joined.set(true);
        };
        let responses = tokio::join!(join_all(resumes), joins).0.concat();
        let (whole, others): (Vec<_>, Vec<_>) = responses.iter().partition(|it| it.1 == ROOMS * MESSAGES);
        assert!(others.iter().all(|it| it.0 == "limited"), "of {}: {others:?}", responses.len());
        assert!(whole.len() > others.len(), "{} whole, {} limited", whole.len(), others.len());
    })
}

/// Each of several people listens at one node until the first pushed cursor, and resumes from it.
fn no_cursor_goes_back_on_a_node_without_a_replica() -> Script {
    Script::nodes(5).shards(16).run(async |cluster| {
        let (urls, [minji], people) =
            (cluster.urls(), cluster.people(["minji"]).await, cluster.crowd(48).await);
        let room = cluster.room_of(&[&minji].into_iter().chain(&people).collect::<Vec<_>>()).await;
        let cursors = people.iter().zip(urls.iter().cycle()).zip(0..).map(async |((person, url), number)| {
            // Cursors are pushed every other second: somebody connects just before each.
            sleep(millis(50) * number).await;
            let (_connection, mut feed) = person.listen(url).await;
            say(person, url, &room, "here").await;
            loop {
                let pushed = timeout(LIMIT, feed.next()).await.expect("a cursor in time");
                if let (_, ServerPush::Cursor(cursor)) = pushed.expect("a connection that stays") {
                    return cursor;
                }
            }
        });
        let cursors = join_all(cursors).await;
        say(&minji, &urls[0], &room, "missed").await;
        for (person, cursor) in people.iter().zip(&cursors) {
            let polled = poll(person, &urls[3], cursor).await.unwrap();
            assert_eq!(
                (&polled["resume"], pushes(&polled, "room_added").count()),
                (&json!("ok"), 0),
                "{polled}"
            );
            assert!(texts(&polled).contains(&"missed"), "{polled}");
        }
    })
}

async fn poll(person: &Person, url: &str, cursor: &str) -> Result<Value, ClientError> {
    let query = json!({ "cursor": cursor, "wait_ms": 0 });
    person.http(url).request(Method::GET, "/v1/poll", &query, None::<&Value>).await
}

fn pushes<'a>(polled: &'a Value, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    polled["pushes"].as_array().unwrap().iter().filter_map(move |push| push.get(kind))
}

fn texts(polled: &Value) -> Vec<&str> {
    pushes(polled, "event").filter_map(|event| event["text"].as_str()).collect()
}
