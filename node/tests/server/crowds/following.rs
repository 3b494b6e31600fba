//! A connection that follows only some of its rooms.

use serde_json::{Value, json};

use super::{member, say, stage};
use crate::client::Client;
use crate::node::TestNode;

fn has_text(pushes: &[Value], text: &str) -> bool {
    pushes.iter().any(|push| push["event"]["text"] == text)
}

#[tokio::test(flavor = "multi_thread")]
async fn of_a_room_that_is_not_followed_only_a_head_is_pushed_also_in_a_resume() {
    let node = TestNode::start().await;
    let mut host = node.newcomer("host").await;
    let (shown, other) = (stage(&mut host).await, stage(&mut host).await);
    let mut laptop = member(&node, "jun", &shown).await;
    laptop.ask("join", json!({ "room": other })).await;
    let mut phone = Client::open(&node).await;
    let cursor = phone.connect(&laptop.token).await["cursor"].take();

    assert_eq!(phone.refused("follow", json!({ "rooms": vec![&shown; 101] })).await, "bad_request");
    phone.ask("follow", json!({ "rooms": [shown] })).await;
    let hidden = say(&mut host, &other, "hidden").await;
    say(&mut host, &shown, "shown").await;
    let head = json!({ "room": other, "last_seq": hidden });
    while phone.push("head").await != head {}
    assert_eq!(phone.hears(&shown).await.1, "shown");
    assert_eq!(laptop.hears(&other).await.1, "hidden", "other connections get all");
    assert!(!has_text(&phone.pushes(), "hidden"));

    let mut back = Client::open(&node).await;
    let welcome =
        back.ask("connect", json!({ "token": laptop.token, "cursor": cursor, "follow": [shown] })).await;
    let missed = back.pushes();
    assert_eq!(welcome["resume"], "ok");
    assert!(has_text(&missed, "shown") && !has_text(&missed, "hidden"), "{missed:?}");
    assert!(missed.iter().any(|push| push["head"] == head), "{missed:?}");

    phone.ask("follow", json!({})).await;
    say(&mut host, &other, "again").await;
    assert_eq!(phone.hears(&other).await.1, "again");
}
