//! What reading, edits, deletions and the loss of a room do to notifications and to the badge.

use madang_loadtest::client::ServerPush;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep, timeout};

use super::stage::{CALM, LATER, PAGE_RESPONSE, REACTION, Stage, silent, text};
use crate::people::LIMIT;

stories![
    delayed_plain_messages_are_read,
    two_phones_and_one_reads,
    the_badge_goes_up_and_down,
    reading_the_inbox_and_marking_unread,
    looking_at_the_room,
    a_connected_phone_shows_it_itself,
    an_edit_replaces_the_text,
    deletions_fall_back_and_then_withdraw,
    four_ways_to_lose_a_room,
    blocking_the_sender,
];

async fn delayed_plain_messages_are_read(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (room, phone) = (ann.room("Garden", &[&bo]).await, bo.phone().await);
    ann.say(&room, "beans").await;
    let first = phone.rings(json!({ "body": "beans" })).await;
    bo.read(&room, ann.say(&room, "peas").await).await;
    phone.closes(&first, 0).await;
}

async fn two_phones_and_one_reads(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let ([closing, plain], room) = (bo.two_phones().await, ann.direct(&bo).await);
    let (seq, wanted) =
        (ann.say(&room, "are you there?").await, json!({ "body": "are you there?", "badge": 1 }));
    let (one, two) = (closing.rings(wanted.clone()).await, plain.rings(wanted).await);
    assert!(one["id"] == two["id"] && one["webhook_id"] != two["webhook_id"], "{one} and {two}");
    plain.user.read(&room, seq).await;
    closing.closes(&one, 0).await;
    bo.has_inbox(&[(&text(&one["tag"]), "direct", false)]).await;
}

async fn the_badge_goes_up_and_down(stage: Stage) {
    let [ann, others @ ..] = stage.people::<4>().await;
    let (phone, mut shown) = (ann.phone().await, Vec::new());
    for (other, badge) in others.iter().zip(1..) {
        other.say(&other.direct(&ann).await, "hello").await;
        shown.push(phone.rings(json!({ "title": other.name, "badge": badge })).await);
    }
    let entries = shown.iter().rev().map(|post| (post["tag"].as_str().unwrap(), "direct", true));
    ann.has_inbox(&Vec::from_iter(entries)).await;
    for (post, badge) in [(&shown[1], 2), (&shown[2], 1), (&shown[0], 0)] {
        ann.read(&text(&post["room"]), post["seq"].as_u64().unwrap()).await;
        phone.closes(post, badge).await;
    }
}

async fn reading_the_inbox_and_marking_unread(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phone, room) = (bo.phone().await, ann.direct(&bo).await);
    let (seq, tag) = (ann.say(&room, "later will do").await, format!("room-{room}"));
    let post = phone.rings(json!({ "badge": 1 })).await;
    bo.has_inbox(&[(&tag, "direct", true)]).await;
    assert_eq!(bo.post("/me/inbox/read", json!({})).await["unread"], 0);
    phone.closes(&post, 0).await;
    assert_eq!(bo.get(&format!("/rooms/{room}")).await["my"]["unread"], 1, "`read_inbox` moves no marker");
    bo.read(&room, seq).await;
    bo.post(&format!("/rooms/{room}/unread"), json!({ "seq": seq })).await;
    silent(&[&phone], CALM).await;
    bo.has_inbox(&[(&tag, "direct", false)]).await;
}

async fn looking_at_the_room(stage: Stage) {
    let [ann, bo, cy] = stage.people().await;
    let (phone, read, unread) = (bo.phone().await, ann.direct(&bo).await, cy.direct(&bo).await);
    bo.post("/me/focus", json!({ "room": read })).await;
    sleep(REACTION).await;
    bo.read(&read, ann.say(&read, "seen at once").await).await;
    silent(&[&phone], LATER + CALM).await;
    bo.post("/me/focus", json!({ "room": unread })).await;
    sleep(REACTION).await;
    let began = Instant::now();
    cy.say(&unread, "nobody looked").await;
    phone.rings_later(began, json!({ "body": "nobody looked", "badge": 1 })).await;
}

async fn a_connected_phone_shows_it_itself(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let ([connected, asleep], room) = (bo.two_phones().await, ann.direct(&bo).await);
    let (app, mut pushes) = bo.person.listen(&bo.url).await;
    sleep(2 * REACTION).await;
    ann.say(&room, "shown by the app").await;
    let id = loop {
        match timeout(LIMIT, pushes.next()).await.expect("the push `notification`").expect("a connection") {
            (_, ServerPush::Other(name, push)) if name == "notification" => break push["id"].clone(),
            _ => {}
        }
    };
    app.call::<Value>("notification_shown", &json!({ "id": id }), LIMIT).await.expect("a response");
    asleep.rings(json!({ "body": "shown by the app", "id": id, "badge": 1 })).await;
    silent(&[&connected], PAGE_RESPONSE + REACTION).await;
    ann.say(&room, "the app is frozen").await;
    for phone in [&connected, &asleep] {
        phone.rings(json!({ "body": "the app is frozen\n2 unread", "badge": 1 })).await;
    }
}

async fn an_edit_replaces_the_text(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phones, room) = (bo.two_phones().await, ann.direct(&bo).await);
    let seq = ann.say(&room, "at five").await;
    let (path, mut shown) = (format!("/rooms/{room}/messages/{seq}"), Vec::new());
    for phone in &phones {
        shown.push(phone.rings(json!({ "body": "at five" })).await);
    }
    for said in ["at six", "at seven"] {
        ann.patch(&path, json!({ "text": said })).await;
        for (phone, post) in phones.iter().zip(&mut shown) {
            *post =
                phone.replaces(post, json!({ "title": "Ann", "body": said, "badge": 1, "seq": seq })).await;
        }
    }
    assert_eq!(bo.get("/me/inbox").await["entries"][0]["message"]["text"], "at seven");
    bo.read(&room, seq).await;
    phones[0].closes(&shown[0], 0).await;
    ann.patch(&path, json!({ "text": "at eight" })).await;
}

async fn deletions_fall_back_and_then_withdraw(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let ([closing, plain], room) = (bo.two_phones().await, ann.direct(&bo).await);
    let first = ann.say(&room, "hello").await;
    closing.rings(json!({ "body": "hello" })).await;
    plain.rings(json!({ "body": "hello" })).await;
    let second = ann.say(&room, "wrong window").await;
    let post = closing.rings(json!({ "seq": second })).await;
    plain.rings(json!({ "seq": second })).await;
    ann.delete(&format!("/rooms/{room}/messages/{second}")).await;
    for phone in [&closing, &plain] {
        phone.replaces(&post, json!({ "body": "hello", "seq": first, "badge": 1 })).await;
    }
    bo.has_inbox(&[(&text(&post["tag"]), "direct", true)]).await;
    ann.delete(&format!("/rooms/{room}/messages/{first}")).await;
    closing.closes(&post, 0).await;
    plain.replaces(&post, json!({ "body": "This notification was taken back", "badge": 0 })).await;
    bo.has_inbox(&[]).await;
}

async fn four_ways_to_lose_a_room(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let phone = bo.phone().await;
    for way in ["leave", "kick", "bans", "delete"] {
        let room = ann.room(way, &[&bo]).await;
        let root = bo.say(&room, "my question").await;
        ann.mention(&room, "before", &bo).await;
        let post =
            phone.rings(json!({ "title": format!("Ann · {way}"), "body": "before", "badge": 1 })).await;
        match way {
            "leave" => _ = bo.post(&format!("/rooms/{room}/leave"), json!({})).await,
            "delete" => ann.delete(&format!("/rooms/{room}")).await,
            _ => _ = ann.post(&format!("/rooms/{room}/{way}"), json!({ "user": bo.id() })).await,
        }
        phone.closes(&post, 0).await;
        if way != "delete" {
            ann.say_with(&room, "after", json!({ "mentions": { "room": true } })).await;
            ann.say_with(&room, "after, in the thread", json!({ "thread": root })).await;
        }
        bo.has_inbox(&[]).await;
    }
}

async fn blocking_the_sender(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (room, phone) = (ann.room("Garden", &[&bo]).await, bo.phone().await);
    ann.mention(&room, "before", &bo).await;
    let (post, block) = (phone.rings(json!({ "badge": 1 })).await, format!("/me/blocks/{}", ann.id()));
    bo.post(&block, json!({})).await;
    phone.closes(&post, 0).await;
    ann.mention(&room, "after", &bo).await;
    silent(&[&phone], 2 * CALM).await;
    bo.delete(&block).await;
    silent(&[&phone], CALM).await;
    bo.has_inbox(&[]).await;
}
