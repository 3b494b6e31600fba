//! Three of the four people connect. They become contacts, make a room and invite the fourth.

use serde_json::json;

use crate::day::cast::{Cast, create, is_shown, reads, say, send, shows};

/// Devices are switched on, on all nodes; Minji and Jun become contacts.
pub(crate) async fn people_meet(cast: &mut Cast) {
    let urls = cast.urls.clone();
    cast.phone.wake(&urls[0]).await;
    cast.laptop.wake(&urls[1]).await;
    cast.jun.wake(&urls[1]).await;
    cast.sora.wake(&urls[2]).await;

    assert_eq!(cast.phone.ask("request_contact", json!({ "user": "jun" })).await["state"], "asked");
    cast.jun.sees("a request", |model| (model.contact("minji") == "asking").then_some(())).await;
    cast.jun.ask("accept_contact", json!({ "user": "minji" })).await;
    for device in [&cast.phone, &cast.laptop] {
        device.sees("a contact", |model| (model.contact("jun") == "contact").then_some(())).await;
        is_shown(device, "jun", "online").await;
    }
    // These wait for somebody who is not there.
    cast.phone.ask("request_contact", json!({ "user": "haneul" })).await;
    cast.sora.ask("request_contact", json!({ "user": "haneul" })).await;
}

/// A group with a title; Jun and Sora come in, Haneul's invitation waits. Answers the room.
pub(crate) async fn a_room_is_made(cast: &Cast) -> String {
    let members = ["jun", "sora", "haneul"];
    let book = create(&cast.phone, json!({ "kind": "group", "title": "책모임", "members": members })).await;
    for device in [&cast.jun, &cast.sora] {
        let by = device.sees("an invitation", |model| model.invited_by(&book).map(str::to_owned)).await;
        assert_eq!(by, "minji");
        device.ask("join", json!({ "room": book })).await;
    }
    let hello = say(&cast.laptop, &book, "안녕하세요").await;
    for device in cast.devices() {
        reads(device, &book, hello, "안녕하세요").await;
    }
    book
}

/// Words, a picture, a file, and something that only the clients can read.
pub(crate) async fn everything_is_said(cast: &Cast, book: &str) {
    let image =
        json!({ "type": "image", "url": "https://example.com/cast.png", "mime": "image/png", "width": 640 });
    let file = json!({ "type": "file", "media": "chapter-1", "name": "1장.pdf", "bytes": 120_000 });
    let opaque = json!({ "type": "opaque", "scheme": "mls", "data": "AAECAw==" });
    let rules = json!({ "type": "system" });
    let said = [
        (&cast.phone, "마당 사진", image),
        (&cast.jun, "", file),
        (&cast.sora, "", opaque),
        (&cast.phone, "서로 존중합시다", rules),
    ];
    for (device, text, content) in said {
        let seq = send(device, book, text, json!({ "content": content })).await;
        shows(&cast.laptop, book, seq, ("content", content)).await;
    }
}
