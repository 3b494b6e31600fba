//! Secret rooms, as far as a node sees them: devices, key packages, the order of commits, and bad input.

use std::collections::BTreeSet;

use madang_test_support::ask_until;
use madang_test_support::mls::{FakeDevice, FakeGroup, welcome};
use reqwest::StatusCode;
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::files::{json_of, upload};
use crate::node::{LIMIT, TestNode};
use crate::server_keys::refuses;

/// The serial of a last resort.
const LAST: u8 = 255;

fn key(user: &str) -> String {
    FakeDevice::new(user, 1).key()
}

/// The first device of each of these users.
fn devices(users: &[&str]) -> Value {
    Value::Object(users.iter().map(|user| ((*user).to_owned(), json!([key(user)]))).collect())
}

fn with(mut fields: Value, changes: Value) -> Value {
    for (name, value) in changes.as_object().unwrap() {
        fields[name.as_str()] = value.clone();
    }
    fields.as_object_mut().unwrap().retain(|_, value| !value.is_null());
    fields
}

/// The first batch of a device.
pub(crate) fn publication(device: &FakeDevice, packages: u8) -> Value {
    let packages: Vec<String> = (0..packages).map(|serial| device.package(serial)).collect();
    json!({ "batch": 1, "packages": packages, "last_resort": device.package(LAST) })
}

async fn with_device(node: &TestNode, user: &str, packages: u8) -> Client {
    let mut client = node.newcomer(user).await;
    client.ask("publish_key_packages", publication(&FakeDevice::new(user, 1), packages)).await;
    client
}

/// A secret room of minji and jun, whose group has both and is in epoch 1.
struct SecretChat {
    minji: Client,
    jun: Client,
    room: String,
    group: FakeGroup,
    /// The seq of its first commit.
    first: u64,
}

impl SecretChat {
    async fn in_group(node: &TestNode) -> Self {
        Self::new(node, json!({ "kind": "group", "members": ["jun"], "secret": true })).await
    }

    async fn new(node: &TestNode, creation: Value) -> Self {
        let (mut minji, mut jun) = (with_device(node, "minji", 0).await, with_device(node, "jun", 10).await);
        let made = minji.ask("create_room", creation).await;
        assert_eq!(made["secret"], true);
        let room = made["room"].as_str().unwrap().to_owned();
        if made["kind"] == "group" {
            assert_eq!(jun.ask("invitations", json!({})).await["invitations"][0]["room"]["secret"], true);
            jun.ask("join", json!({ "room": room })).await;
        }
        let mut chat = Self { minji, jun, group: FakeGroup::new(&room, 1), room, first: 0 };
        chat.wait_for(&["minji", "jun"]).await;
        assert_eq!(chat.state().await["commit_needed"], true);
        let restart = chat.restart("first", 0, &chat.group);
        chat.first = chat.minji.ask("commit", restart).await["seq"].as_u64().unwrap();
        chat
    }

    async fn state(&mut self) -> Value {
        self.minji.ask("secret_room", json!({ "room": self.room })).await
    }

    /// Waits until the room knows the devices of just these users.
    async fn wait_for(&mut self, users: &[&str]) {
        ask_until("the devices to arrive", LIMIT, async || self.state().await["devices"] == devices(users))
            .await;
    }

    fn restart(&self, cid: &str, previous: u64, group: &FakeGroup) -> Value {
        json!({
            "room": self.room, "cid": cid, "previous": previous, "roster": devices(&["minji", "jun"]),
            "group": group.id(), "welcome": welcome(100),
        })
    }

    /// A commit that follows the first one.
    fn commit(&self, cid: &str, users: &[&str]) -> Value {
        json!({
            "room": self.room, "cid": cid, "previous": self.first, "roster": devices(users),
            "commit": self.group.commit(1),
        })
    }

    fn message(&self, cid: &str, epoch: u64) -> Value {
        json!({ "room": self.room, "cid": cid, "data": self.group.message(epoch, cid.as_bytes()) })
    }

    fn claim(&self, users: &[&str]) -> Value {
        json!({ "room": self.room, "previous": self.first, "devices": devices(users) })
    }

    async fn event(&mut self, seq: &Value) -> Value {
        let page = json!({ "room": self.room, "after": seq.as_u64().unwrap() - 1, "limit": 1 });
        self.minji.ask("history", page).await["events"][0].take()
    }

    async fn post_commit(&self, node: &TestNode, fields: Value) -> reqwest::Response {
        let url = node.url(&format!("/v1/rooms/{}/commits", self.room));
        let body = with(fields, json!({ "room": null }));
        Http::new().post(url).bearer_auth(&self.minji.token).json(&body).send().await.unwrap()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_secret_room_logs_commits_messages_changes_and_files_once() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    let (room, first) = (chat.room.clone(), json!(chat.first));
    let event = chat.event(&first).await;
    assert_eq!(
        (&event["kind"], &event["restart"], &event["cid"]),
        (&json!("commit"), &json!(true), &json!("first"))
    );
    let (at, roster) = (json!({ "room": room, "seq": first }), devices(&["minji", "jun"]));
    assert_eq!(
        chat.jun.ask("secret_commit", at.clone()).await,
        json!({ "roster": roster, "welcome": welcome(100) })
    );
    assert_eq!(chat.minji.ask("secret_commit", at).await, json!({ "roster": roster }));
    assert_eq!(chat.jun.ask("secret_room", json!({ "room": room })).await["first_seq"], first);

    let bytes = b"\0MDS1\0\0\0 and some ciphertext";
    let uploaded = upload(&node, &chat.minji, &room, "secret", "application/octet-stream", bytes).await;
    let file = json_of(uploaded).await["file"].take();
    let message = with(chat.message("m", 1), json!({ "file": file }));
    let seq = chat.minji.ask("secret_send", message.clone()).await["seq"].take();
    let content = json!({ "type": "opaque", "scheme": "mls", "data": message["data"], "file": file });
    assert_eq!(chat.event(&seq).await["content"], content);
    let url = node.url(&format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap()));
    let read = Http::new().get(url).bearer_auth(&chat.jun.token).send().await.unwrap();
    assert_eq!(read.bytes().await.unwrap().to_vec(), bytes.to_vec());

    let change = with(chat.message("e", 1), json!({ "target": seq }));
    let changed = chat.minji.ask("secret_send", change).await["seq"].take();
    assert_eq!(chat.event(&changed).await["kind"], "secret_change");
    let commit = chat.commit("k", &["minji", "jun"]);
    let committed = chat.minji.ask("commit", commit.clone()).await["seq"].take();
    let logged = chat.jun.ask("secret_commit", json!({ "room": room, "seq": committed })).await;
    assert_eq!(logged, json!({ "roster": roster, "commit": commit["commit"] }));
    assert_eq!(chat.jun.ask("room", json!({ "room": room })).await["my"]["unread"], 1);

    // A retry is known, although its epoch is over.
    let again = chat.minji.ask("secret_send", message).await;
    assert_eq!((&again["seq"], &again["dup"]), (&seq, &json!(true)));
    assert_eq!(chat.post_commit(&node, commit).await.status(), StatusCode::OK);
    assert_eq!(chat.state().await["last_seq"], committed);

    let export = Http::new().get(node.url("/v1/me/export")).bearer_auth(&chat.minji.token);
    let export = export.send().await.unwrap().text().await.unwrap();
    assert!(export.contains(&key("minji")) && export.contains(content["data"].as_str().unwrap()), "{export}");
}

#[tokio::test(flavor = "multi_thread")]
async fn of_two_commits_for_one_epoch_the_log_takes_one() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    let commit = chat.commit("k", &["minji", "jun"]);
    let ids = (chat.minji.begin("commit", commit.clone()).await, chat.jun.begin("commit", commit).await);
    let replies = [chat.minji.reply(ids.0).await, chat.jun.reply(ids.1).await];
    let errors: Vec<&str> = replies.iter().filter_map(|reply| reply["error"]["name"].as_str()).collect();
    assert_eq!(errors, ["stale_epoch"]);
    assert_eq!(chat.state().await["last_seq"], chat.first + 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_commits_and_plain_text_are_refused_with_their_cause_and_change_nothing() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["minji".to_owned()]).await;
    let mut chat = SecretChat::in_group(&node).await;
    let (room, group, other) = (chat.room.clone(), &chat.group, FakeGroup::new(&chat.room, 2));
    let seq = chat.minji.ask("secret_send", chat.message("m", 1)).await["seq"].take();
    let plain = chat.minji.create_room("group", &[]).await;
    let said = chat.minji.send(&plain, "p", "hello").await["seq"].take();
    chat.minji.ask("create_bot", json!({ "bot": "helper" })).await;

    let commit = |changes: Value| ("commit", with(chat.commit("k", &["minji", "jun"]), changes));
    let restart = |changes: Value| ("commit", with(chat.restart("k", chat.first, &other), changes));
    let send = |changes: Value| ("secret_send", with(chat.message("n", 1), changes));
    let in_room = |operation: &'static str, fields: Value| (operation, with(fields, json!({ "room": room })));
    let create = |fields: Value| ("create_room", with(fields, json!({ "secret": true })));
    let opaque = json!({ "type": "opaque", "scheme": "mls", "data": group.message(1, b"a") });
    let forward = json!({ "cid": "f", "from_room": plain, "from_seq": said });
    let rows = [
        (commit(json!({ "previous": 1 })), "stale_epoch", ""),
        (commit(json!({ "commit": group.commit(0) })), "stale_epoch", ""),
        (commit(json!({ "commit": other.commit(1) })), "stale_epoch", ""),
        (commit(json!({ "commit": "not base64" })), "bad_request", "field `commit`: standard base64"),
        (commit(json!({ "commit": &group.commit(1)[..40] })), "bad_request", "ends within"),
        (commit(json!({ "commit": group.message(1, b"a") })), "bad_request", "PublicMessage"),
        (commit(json!({ "commit": null })), "bad_request", "exactly one"),
        (commit(json!({ "roster": devices(&["jun"]) })), "bad_request", "roster"),
        (commit(json!({ "roster": { "minji": ["AAAA"] } })), "bad_request", "roster"),
        (commit(json!({ "welcome": welcome(10) })), "bad_request", "welcome"),
        (commit(json!({ "cid": "first" })), "cid_conflict", ""),
        (restart(json!({ "roster": devices(&["minji", "jun", "ara"]) })), "commit_needed", ""),
        (restart(json!({ "welcome": null })), "bad_request", "welcome"),
        (restart(json!({ "welcome": group.commit(1) })), "bad_request", "field `welcome`"),
        (restart(json!({ "group": group.id() })), "bad_request", "group"),
        (restart(json!({ "group": FakeGroup::new(&plain, 1).id() })), "bad_request", "group"),
        (send(json!({ "data": group.message(2, b"a") })), "stale_epoch", ""),
        (send(json!({ "data": other.message(1, b"a") })), "stale_epoch", ""),
        (send(json!({ "data": "aGVsbG8gd29ybGQ=" })), "bad_request", "field `data`"),
        (send(json!({ "data": group.message(1, &[0; 16_384]) })), "too_large", "field `data`"),
        (send(json!({ "target": chat.first })), "not_found", ""),
        (send(json!({ "room": plain })), "conflict", "secret"),
        (("secret_room", json!({ "room": plain })), "conflict", "secret"),
        (in_room("secret_commit", json!({ "seq": seq })), "not_found", "no commit"),
        (("claim_key_packages", with(chat.claim(&["jun"]), json!({ "previous": 0 }))), "stale_epoch", ""),
        (in_room("send", json!({ "cid": "t", "text": "hello" })), "secret_room", ""),
        (in_room("send", json!({ "cid": "t", "text": "", "content": opaque })), "secret_room", ""),
        (in_room("edit", json!({ "seq": seq, "text": "hello" })), "secret_room", ""),
        (in_room("react", json!({ "seq": seq, "emoji": "👍" })), "secret_room", ""),
        (in_room("forward", forward), "secret_room", ""),
        (in_room("invite", json!({ "user": "helper" })), "secret_room", ""),
        (in_room("create_webhook", json!({ "name": "CI" })), "secret_room", ""),
        (in_room("set_room", json!({ "places_max": 101 })), "secret_room", ""),
        (in_room("set_default_room", json!({ "on": true })), "secret_room", ""),
        (create(json!({ "kind": "open" })), "bad_request", "field `secret`"),
        (create(json!({ "kind": "direct", "with": "minji" })), "bad_request", "field `secret`"),
        (create(json!({ "kind": "direct", "with": "helper" })), "secret_room", "only for people"),
    ];
    let before = chat.state().await;
    for (request, name, cause) in rows {
        refuses(&mut chat.minji, request, name, cause).await;
    }
    let uploaded = upload(&node, &chat.minji, &room, "notes.txt", "text/plain", b"hello").await;
    assert_eq!(json_of(uploaded).await["title"], "secret_room");
    let (mut laptop, mut stranger) = (node.again("minji").await, with_device(&node, "ara", 0).await);
    for (operation, fields) in [
        ("secret_send", chat.message("n", 1)),
        ("commit", chat.commit("k", &["minji", "jun"])),
        ("claim_key_packages", chat.claim(&["jun"])),
    ] {
        assert_eq!(laptop.refused(operation, fields.clone()).await, "no_device", "{operation}");
        let name = stranger.refused(operation, fields).await;
        assert!(["not_found", "forbidden"].contains(&name.as_str()), "{operation}: {name}");
    }
    assert_eq!(stranger.refused("secret_room", json!({ "room": room })).await, "not_found");
    assert_eq!(chat.state().await, before);
    assert_eq!(chat.jun.ask("secret_device", json!({})).await["packages"], 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_foreign_or_malformed_key_package_is_refused_and_changes_nothing() {
    let node = TestNode::start().await;
    let (mut phone, mut laptop) = (with_device(&node, "minji", 2).await, node.again("minji").await);
    let (own, second) = (FakeDevice::new("minji", 1), FakeDevice::new("minji", 2));
    let batch = |packages: &[String]| ("publish_key_packages", json!({ "batch": 2, "packages": packages }));
    for (request, name, cause) in [
        (batch(&[FakeDevice::new("jun", 1).package(7)]), "bad_request", "your user id"),
        (batch(&[own.package(7), second.package(7)]), "bad_request", "`packages[1]`: a foreign"),
        (batch(&[own.package(7), welcome(10)]), "bad_request", "KeyPackage"),
        (batch(&[own.padded_package(7, 1_024)]), "too_large", "1024"),
        (batch(&[]), "bad_request", "at least one"),
        (batch(&[second.package(7)]), "bad_request", "last_resort"),
    ] {
        refuses(&mut phone, request, name, cause).await;
    }
    refuses(&mut laptop, ("publish_key_packages", publication(&own, 1)), "bad_request", "session").await;
    assert_eq!(
        phone.ask("secret_device", json!({})).await,
        json!({ "key": own.key(), "packages": 2, "batch": 1, "person_since_ms": 0 })
    );
    assert_eq!(
        laptop.ask("secret_device", json!({})).await,
        json!({ "packages": 0, "batch": 0, "person_since_ms": 0 })
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_room_of_a_link_lists_an_unlinked_device() {
    let node = TestNode::start().await;
    let (mut phone, mut laptop) = (with_device(&node, "minji", 1).await, node.again("minji").await);
    let unlinked = with(publication(&FakeDevice::new("minji", 2), 1), json!({ "unlinked": true }));
    laptop.ask("publish_key_packages", unlinked).await;
    for (title, listed) in [("diary", 1), ("madang:link", 2)] {
        let made = phone.ask("create_room", json!({ "kind": "group", "title": title, "secret": true })).await;
        let room = json!({ "room": made["room"] });
        ask_until("the devices to arrive", LIMIT, async || {
            phone.ask("secret_room", room.clone()).await["pending"] == json!([])
        })
        .await;
        assert_eq!(
            phone.ask("secret_room", room).await["devices"]["minji"].as_array().unwrap().len(),
            listed
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_key_package_is_handed_out_once_and_nobody_drains_a_device() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    let _outsider = with_device(&node, "ara", 1).await;
    let (device, claim) = (FakeDevice::new("jun", 1), chat.claim(&["jun", "ara"]));
    let mut got = Vec::new();
    for _ in 0..10 {
        let claimed = chat.minji.ask("claim_key_packages", claim.clone()).await["packages"].take();
        assert_eq!((claimed.as_array().unwrap().len(), &claimed[0]["key"]), (1, &json!(device.key())));
        got.push(claimed[0]["package"].as_str().unwrap().to_owned());
    }
    assert_eq!(got.split_off(8), [device.package(LAST), device.package(LAST)]);
    assert_eq!(
        got.iter().filter(|package| **package != device.package(LAST)).collect::<BTreeSet<_>>().len(),
        8
    );
    // A retry of the batch brings none back.
    assert_eq!(chat.jun.ask("publish_key_packages", publication(&device, 10)).await["packages"], 2);

    // A commit ends the turn, and an empty stock gives the last resort.
    let commit = chat.commit("k", &["minji", "jun"]);
    let previous = chat.minji.ask("commit", commit).await["seq"].take();
    let claim = with(chat.claim(&["minji"]), json!({ "previous": previous }));
    let claimed = chat.jun.ask("claim_key_packages", claim).await;
    assert_eq!(claimed["packages"][0]["package"], FakeDevice::new("minji", 1).package(LAST));
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_logout_the_room_takes_no_message_until_a_commit_has_removed_the_device() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    chat.jun.ask("logout", json!({})).await;
    ask_until("the room to know", LIMIT, async || chat.state().await["devices"]["jun"] == json!([])).await;
    assert_eq!(chat.minji.refused("secret_send", chat.message("m", 1)).await, "commit_needed");
    assert_eq!(chat.minji.refused("commit", chat.commit("k", &["minji", "jun"])).await, "commit_needed");
    chat.minji.ask("commit", chat.commit("k", &["minji"])).await;
    assert_eq!(chat.minji.refused("secret_send", chat.message("m", 1)).await, "stale_epoch");
    chat.minji.ask("secret_send", chat.message("m", 2)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_muted_member_only_commits_and_an_archived_room_takes_nothing() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    let seq = chat.jun.ask("secret_send", chat.message("m", 1)).await["seq"].take();
    let (message, commit) = (chat.message("n", 1), chat.commit("k", &["minji", "jun"]));
    let change = with(message.clone(), json!({ "target": seq }));
    chat.minji.ask("archive", json!({ "room": chat.room })).await;
    for (operation, fields) in [("secret_send", &message), ("secret_send", &change), ("commit", &commit)] {
        assert_eq!(chat.jun.refused(operation, fields.clone()).await, "archived");
    }
    chat.minji.ask("unarchive", json!({ "room": chat.room })).await;
    chat.minji.ask("mute", json!({ "room": chat.room, "user": "jun" })).await;
    for fields in [message, change] {
        assert_eq!(chat.jun.refused("secret_send", fields).await, "muted");
    }
    chat.jun.ask("commit", commit).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pair_has_a_plain_and_a_secret_direct_room_and_a_block_holds_in_both() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::new(&node, json!({ "kind": "direct", "with": "jun", "secret": true })).await;
    let direct = json!({ "kind": "direct", "with": "minji" });
    let plain = chat.jun.ask("create_room", direct.clone()).await;
    assert!(plain["room"] != chat.room && plain.get("secret").is_none(), "{plain}");
    assert_eq!(chat.jun.ask("create_room", with(direct, json!({ "secret": true }))).await["room"], chat.room);
    chat.minji.ask("block", json!({ "user": "jun" })).await;
    let mut tries = 0;
    ask_until("jun cannot send", LIMIT, async || {
        tries += 1;
        let id = chat.jun.begin("secret_send", chat.message(&format!("m{tries}"), 1)).await;
        chat.jun.reply(id).await["error"]["name"] == "forbidden"
    })
    .await;
    assert_eq!(chat.jun.refused("commit", chat.commit("k", &["minji", "jun"])).await, "forbidden");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_commit_may_be_larger_than_a_frame_but_not_than_its_roster_needs_also_at_a_gateway() {
    let node = TestNode::start().await;
    let gateway = node.gateway(|config| config.limits.frame_bytes_max = 32 * 1024).await;
    let mut chat = SecretChat::in_group(&gateway).await;
    let restart = chat.restart("k", chat.first, &FakeGroup::new(&chat.room, 2));
    let of = |bytes: usize| with(restart.clone(), json!({ "welcome": welcome(bytes) }));
    let refusal = json_of(chat.post_commit(&gateway, of(512 * 1024)).await).await;
    assert!(
        refusal["title"] == "too_large" && refusal["detail"].as_str().unwrap().contains("524288"),
        "{refusal}"
    );
    let refusal = json_of(chat.post_commit(&gateway, of(500 * 1024)).await).await;
    assert!(refusal["detail"].as_str().unwrap().contains("40960"), "{refusal}");
    // The largest one reaches the room, which alone knows that these are no members.
    let users: Vec<String> = (0..1_001).map(|number| format!("user{number}")).collect();
    let users: Vec<&str> = ["minji"].into_iter().chain(users.iter().map(String::as_str)).collect();
    let largest = with(of(500 * 1024), json!({ "roster": devices(&users[..120]) }));
    assert_eq!(json_of(chat.post_commit(&gateway, largest).await).await["title"], "commit_needed");
    let mut crowded = of(100);
    users[1..].iter().for_each(|user| crowded["roster"][*user] = json!([]));
    assert_eq!(json_of(chat.post_commit(&gateway, crowded).await).await["title"], "too_large");
    assert_eq!(chat.state().await["last_seq"], chat.first);

    let seq = json_of(chat.post_commit(&gateway, of(39 * 1024)).await).await["seq"].take();
    let url = gateway.url(&format!("/v1/rooms/{}/commits/{seq}", chat.room));
    let logged = json_of(Http::new().get(url).bearer_auth(&chat.jun.token).send().await.unwrap()).await;
    assert!(logged["welcome"] == welcome(39 * 1024), "{}", logged["detail"]);
    let claim = with(chat.claim(&["jun"]), json!({ "previous": seq }));
    assert_eq!(chat.minji.ask("claim_key_packages", claim).await["packages"][0]["user"], "jun");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_has_only_the_words_that_the_reporter_hands_over() {
    let node = TestNode::start_with(|config| config.safety.admins = vec!["minji".to_owned()]).await;
    let mut chat = SecretChat::in_group(&node).await;
    chat.minji.ask("secret_send", chat.message("before", 1)).await;
    let seq = chat.minji.ask("secret_send", chat.message("m", 1)).await["seq"].take();
    let report = json!({ "room": chat.room, "seq": seq, "reason": "spam", "words": "Cheap watches!" });
    chat.jun.ask("report", report.clone()).await;
    let listed = chat.minji.ask("reports", json!({})).await["reports"][0].take();
    let texts: Vec<&str> =
        listed["context"].as_array().unwrap().iter().map(|quote| quote["text"].as_str().unwrap()).collect();
    assert_eq!((texts, &listed["unverified"]), (vec!["", "Cheap watches!"], &json!(true)));

    let plain = chat.jun.create_room("group", &[]).await;
    let seq = chat.jun.send(&plain, "p", "hello").await["seq"].take();
    let report = with(report, json!({ "room": plain, "seq": seq }));
    refuses(&mut chat.jun, ("report", report), "bad_request", "field `words`").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn secret_rooms_that_are_switched_off_can_only_be_read_and_deleted() {
    let node = TestNode::start().await;
    let mut chat = SecretChat::in_group(&node).await;
    let token = chat.minji.token.clone();
    assert_eq!(Client::open(&node).await.connect(&token).await["secret_rooms"], true);
    let requests = [
        ("create_room", json!({ "kind": "group", "secret": true })),
        ("publish_key_packages", publication(&FakeDevice::new("minji", 2), 1)),
        ("claim_key_packages", chat.claim(&["jun"])),
        ("commit", chat.commit("k", &["minji", "jun"])),
        ("secret_send", chat.message("m", 1)),
    ];
    let (before, room, first) = (chat.state().await, chat.room.clone(), chat.first);
    drop(chat);

    let node = TestNode::start_in(node.stop().await, |config| config.safety.secret_rooms = false).await;
    let mut minji = Client::open(&node).await;
    assert!(minji.connect(&token).await.get("secret_rooms").is_none());
    for request in requests {
        refuses(&mut minji, request, "switched_off", "safety.secret_rooms").await;
    }
    assert_eq!(minji.ask("secret_room", json!({ "room": room })).await, before);
    minji.ask("secret_commit", json!({ "room": room, "seq": first })).await;
    minji.ask("delete_room", json!({ "room": room })).await;
}
