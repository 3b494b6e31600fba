//! Watching over event streams and STOMP.

use serde_json::json;

use super::{events_of, member, plain, say, stage, texts, watch_code};
use crate::checked_http::Http;
use crate::node::TestNode;
use crate::stomp::StompClient;
use crate::stream::EventStream;

#[tokio::test(flavor = "multi_thread")]
async fn an_event_stream_watches_a_room_and_goes_on_after_a_break() {
    let (node, http) = (TestNode::start().await, Http::new());
    let (mut host, sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    let room = stage(&mut host).await;
    say(&mut host, &room, "before").await;
    let link = host.ask("create_watch_link", json!({ "room": room })).await;
    let as_user =
        |room: &str| http.get(node.url("/v1/stream")).bearer_auth(&sora.token).query(&[("watch", room)]);
    let as_guest = || http.get(node.url("/v1/stream")).query(&[("code", plain(&link["code"]))]);

    let mut streams = [EventStream::open(as_user(&room)).await, EventStream::open(as_guest()).await];
    for stream in &mut streams {
        assert_eq!(texts(events_of(&stream.push("watch").await["page"])), ["before"]);
    }
    say(&mut host, &room, "live").await;
    for stream in &mut streams {
        assert_eq!(stream.push("event").await["text"], "live");
    }
    let [of_user, of_guest] = streams.map(|stream| stream.id);

    say(&mut host, &room, "missed").await;
    let mut user = EventStream::open(as_user(&room).header("Last-Event-ID", &of_user)).await;
    let mut guest = EventStream::open(as_guest().header("Last-Event-ID", &of_guest)).await;
    for stream in [&mut user, &mut guest] {
        let page = stream.push("watch").await["page"].take();
        let missed = texts(events_of(&page));
        // An id may be older than the last event, which then comes again.
        assert!(missed == ["missed"] || missed == ["live", "missed"], "{missed:?}");
    }

    host.ask("ban", json!({ "room": room, "user": "sora" })).await;
    assert_eq!(user.push("unwatched").await["reason"], "banned");
    let mut refused = EventStream::open(as_user(&room)).await;
    assert_eq!(refused.push("error").await["name"], "not_found");
    host.ask("revoke_link", json!({ "room": room, "link": link["link"] })).await;
    assert_eq!(guest.push("close").await["code"], 3502);
    assert_eq!(as_guest().send().await.unwrap().status(), 401);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stomp_client_watches_and_sends_signals() {
    let node = TestNode::start().await;
    let (mut host, sora) = (node.newcomer("host").await, node.newcomer("sora").await);
    let room = stage(&mut host).await;
    let known = say(&mut host, &room, "known").await;
    say(&mut host, &room, "missed").await;
    let code = watch_code(&mut host, json!({ "room": room, "signals": true })).await;

    let mut guest = StompClient::connected(&node, &code).await;
    guest.say(&format!("SUBSCRIBE\nid:0\ndestination:/watch/{room}\n\n\0")).await;
    assert_eq!(guest.told("watch").await["page"]["events"], json!([]));
    while guest.told("event").await["text"] != "known" {}
    let mut user = StompClient::connected(&node, &sora.token).await;
    user.say(&format!("SUBSCRIBE\nid:0\ndestination:/watch/{room}\nafter:{known}\n\n\0")).await;
    user.told("watch").await;

    let _jun = member(&node, "jun", &room).await;
    say(&mut host, &room, "live").await;
    for client in [&mut guest, &mut user] {
        assert_eq!(client.told("event").await["text"], "missed");
        assert_eq!(client.told("event").await["text"], "live");
    }

    guest.say(&format!("SEND\ndestination:/signal/{room}\ncount:3\n\nheart\0")).await;
    while user.told("crowd").await["signals"] != json!({ "heart": 3 }) {}
    host.ask("ban", json!({ "room": room, "user": "sora" })).await;
    assert_eq!(user.told("unwatched").await["reason"], "banned");
    guest.say(&format!("SEND\ndestination:/room/{room}\n\nhello\0")).await;
    let (error, _) = guest.refused().await;
    assert!(error.contains("message:forbidden"), "{error}");
}
