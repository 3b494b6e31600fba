//! What notifies, and for which reason.

use std::collections::BTreeSet;

use serde_json::json;
use tokio::time::Instant;

use super::stage::{CALM, LATER, Stage, silent, text};

stories![
    a_direct_message,
    own_messages,
    a_send_that_is_repeated,
    three_direct_messages_in_turn,
    plain_messages_share_a_notification,
    a_mention_where_all_messages_notify,
    the_strongest_reason_stays,
    a_thread_rings_those_who_take_part,
    a_thread_in_a_direct_room,
    a_reaction_counts_and_does_not_ring,
    invitations_accepted_and_declined,
    a_login_rings_and_does_not_count,
];

async fn a_direct_message(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (hers, phone, room) = (ann.phone().await, bo.phone().await, ann.direct(&bo).await);
    let (seq, tag) = (ann.say(&room, "lunch at noon?").await, format!("room-{room}"));
    let wanted = json!({
        "title": "Ann", "body": "lunch at noon?", "badge": 1, "tag": tag, "reason": "direct",
        "room": room, "seq": seq, "thread": null, "url": format!("/#{room}/{seq}"),
    });
    phone.rings(wanted).await;
    bo.has_inbox(&[(&tag, "direct", true)]).await;
    ann.has_inbox(&[]).await;
    silent(&[&hers, &phone], CALM).await;
}

async fn own_messages(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let ([one, other], room) = (ann.two_phones().await, ann.room("Garden", &[&bo]).await);
    let mentions = json!({ "mentions": { "room": true, "users": [ann.id()] } });
    let root = ann.say_with(&room, "I mean all of you", mentions).await;
    ann.say_with(&room, "and one more thing", json!({ "thread": root })).await;
    ann.say_with(&room, "as I said", json!({ "reply": root })).await;
    ann.say(&ann.direct(&ann).await, "a note for myself").await;
    silent(&[&one, &other], CALM).await;
    ann.has_inbox(&[]).await;
}

async fn a_send_that_is_repeated(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phone, room) = (bo.phone().await, ann.direct(&bo).await);
    let send = || ann.say_with(&room, "only once", json!({ "cid": "same" }));
    let seq = send().await;
    phone.rings(json!({ "body": "only once" })).await;
    assert_eq!(send().await, seq);
}

async fn three_direct_messages_in_turn(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phone, room, mut ids) = (bo.phone().await, ann.direct(&bo).await, BTreeSet::new());
    let tag = format!("room-{room}");
    for (said, body) in [("one", "one"), ("two", "two\n2 unread"), ("three", "three\n3 unread")] {
        let seq = ann.say(&room, said).await;
        let post = phone.rings(json!({ "body": body, "badge": 1, "tag": tag, "seq": seq })).await;
        assert!(ids.insert(text(&post["id"])), "two notifications have one id");
    }
    bo.has_inbox(&[(&tag, "direct", true)]).await;
}

async fn plain_messages_share_a_notification(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (room, phone) = (ann.room("Garden", &[&bo]).await, bo.phone().await);
    let tag = format!("room-{room}");
    ann.say(&room, "beans").await;
    phone
        .rings(
            json!({ "title": "Ann · Garden", "body": "beans", "reason": "message", "tag": tag, "badge": 0 }),
        )
        .await;
    let (began, mut last) = (Instant::now(), 0);
    for said in ["peas", "leeks", "kale"] {
        last = ann.say(&room, said).await;
    }
    let shared =
        json!({ "body": "kale\n4 unread", "seq": last, "reason": "message", "tag": tag, "badge": 0 });
    phone.rings_later(began, shared).await;
    bo.has_inbox(&[]).await;
    silent(&[&phone], LATER).await;
}

async fn a_mention_where_all_messages_notify(stage: Stage) {
    let [ann, bo, cy] = stage.people().await;
    let (room, his, other) = (ann.room("Garden", &[&bo, &cy]).await, bo.phone().await, cy.phone().await);
    let (tag, title, body) = (format!("room-{room}"), "Ann · Garden", "@Bo the hose leaks");
    bo.choose_for(&room, json!({ "notify": "all" })).await;
    ann.mention(&room, &format!("@{} the hose leaks", bo.id()), &bo).await;
    his.rings(json!({ "title": title, "body": body, "reason": "mention", "badge": 1, "tag": tag })).await;
    other.rings(json!({ "title": title, "body": body, "reason": "message", "badge": 0 })).await;
    bo.has_inbox(&[(&tag, "mention", true)]).await;
    cy.has_inbox(&[]).await;
}

async fn the_strongest_reason_stays(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (room, phone) = (ann.room("Garden", &[&bo]).await, bo.phone().await);
    bo.choose_for(&room, json!({ "notify": "mentions" })).await;
    let (question, to_all) =
        (bo.say(&room, "who has the key?").await, json!({ "mentions": { "room": true } }));
    ann.say_with(&room, "come, all", to_all.clone()).await;
    phone.rings(json!({ "reason": "everybody", "body": "come, all", "badge": 1 })).await;
    ann.say_with(&room, "I have it", json!({ "reply": question })).await;
    phone.rings(json!({ "reason": "reply", "body": "I have it\n2 unread", "badge": 1 })).await;
    ann.say_with(&room, "hurry, all", to_all).await;
    phone.rings(json!({ "body": "hurry, all\n3 unread", "badge": 1 })).await;
    bo.has_inbox(&[(&format!("room-{room}"), "reply", true)]).await;
}

async fn a_thread_rings_those_who_take_part(stage: Stage) {
    let [ann, bo, cy, di] = stage.people().await;
    let room = ann.room("Garden", &[&bo, &cy, &di]).await;
    for member in [&bo, &cy, &di] {
        member.choose_for(&room, json!({ "notify": "mentions" })).await;
    }
    let root = bo.say(&room, "which seeds?").await;
    let (author, helper, tag) = (bo.phone().await, cy.phone().await, format!("thread-{room}-{root}"));
    let reply = |title: &str, body: &str, seq: u64| json!({ "title": title, "body": body, "reason": "thread", "tag": tag, "thread": root, "seq": seq, "badge": 1 });
    let seq = cy.say_with(&room, "radish", json!({ "thread": root })).await;
    author.rings(reply("Cy · Garden", "radish", seq)).await;
    di.choose_for(&room, json!({ "notify": "all" })).await;
    let bystander = di.phone().await;
    let seq = ann.say_with(&room, "beets", json!({ "thread": root })).await;
    for phone in [&author, &helper] {
        phone.rings(reply("Ann · Garden", "beets", seq)).await;
    }
    silent(&[&bystander], CALM).await;
    cy.has_inbox(&[(&tag, "thread", true)]).await;
    di.has_inbox(&[]).await;
}

async fn a_thread_in_a_direct_room(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phone, room) = (bo.phone().await, ann.direct(&bo).await);
    let (root, tag) = (ann.say(&room, "the plan").await, format!("room-{room}"));
    phone.rings(json!({ "body": "the plan" })).await;
    ann.say_with(&room, "step one", json!({ "thread": root })).await;
    phone.rings(json!({ "reason": "direct", "body": "step one", "tag": tag, "badge": 1 })).await;
    bo.has_inbox(&[(&tag, "direct", true)]).await;
}

async fn a_reaction_counts_and_does_not_ring(stage: Stage) {
    let [ann, bo, cy] = stage.people().await;
    let (room, phone) = (ann.room("Garden", &[&bo]).await, bo.phone().await);
    let seq = bo.say(&room, "first tomato").await;
    let reactions = format!("/rooms/{room}/messages/{seq}/reactions");
    ann.post(&reactions, json!({ "emoji": "🎉" })).await;
    bo.has_inbox(&[(&format!("reactions-{room}-{seq}"), "reaction", true)]).await;
    silent(&[&phone], CALM).await;
    cy.say(&cy.direct(&bo).await, "well done").await;
    let direct = phone.rings(json!({ "body": "well done", "badge": 2 })).await;
    ann.post(&reactions, json!({ "emoji": "🎉", "on": false })).await;
    phone.lowers_its_badge(1).await;
    bo.has_inbox(&[(&text(&direct["tag"]), "direct", true)]).await;
}

async fn invitations_accepted_and_declined(stage: Stage) {
    let [ann, bo] = stage.people().await;
    let (phone, choir) = (bo.phone().await, ann.group("Choir", &[&bo]).await);
    let tag = format!("invitation-{choir}");
    let wanted = json!({
        "title": "Ann · Choir", "body": "invites you to a room", "reason": "invitation", "tag": tag, "badge": 1, "url": "/#inbox",
    });
    let first = phone.rings(wanted).await;
    ann.mention(&choir, "not for those who are only invited", &bo).await;
    let band = ann.group("Band", &[&bo]).await;
    let second =
        phone.rings(json!({ "title": "Ann · Band", "tag": format!("invitation-{band}"), "badge": 2 })).await;
    bo.post(&format!("/rooms/{band}/decline"), json!({})).await;
    phone.closes(&second, 1).await;
    bo.join(&choir).await;
    phone.closes(&first, 0).await;
    bo.has_inbox(&[(&tag, "invitation", false)]).await;
}

async fn a_login_rings_and_does_not_count(stage: Stage) {
    let [ann] = stage.people().await;
    let phone = ann.phone().await;
    ann.log_in().await;
    let post = phone.rings(json!({ "reason": "login", "badge": 0 })).await;
    assert!(text(&post["tag"]).starts_with("login-"), "{post}");
    ann.has_inbox(&[]).await;
    let inbox = ann.get("/me/inbox?logins=true").await;
    let entries = &inbox["entries"];
    assert_eq!(json!([inbox["unread"], entries[0]["reason"], entries[1]]), json!([0, "login", null]));
}
