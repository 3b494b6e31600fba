//! Entries, their number and notifications follow from what is unread now, and may still be seen.

use std::time::{SystemTime, UNIX_EPOCH};

use madang_node::config::Config;
use madang_test_support::ask_until;
use madang_test_support::push_service::{Browser, PushService};
use serde_json::{Value, json};
use tempfile::NamedTempFile;

use crate::checked_http;
use crate::client::Client;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::notifications::{say, settings, subscription};

const HOUR_MS: u64 = 3_600_000;

/// What concerns the user, who ends it, by which operation, and whether a read entry stays. Retention is in the
/// simulator: it removes nothing that is younger than an hour.
const ENDS: &[(&str, &str, &str, bool)] = &[
    ("mention", "user", "mark_read", true),
    ("mention", "user", "send", true),
    ("mention", "user", "read_inbox", true),
    ("mention", "sender", "delete", false),
    ("mention", "sender", "edit", false),
    ("mention", "user", "block", false),
    ("mention", "user", "leave", false),
    ("mention", "sender", "kick", false),
    ("mention", "sender", "ban", false),
    ("mention", "sender", "delete_room", false),
    ("mention", "sender", "delete_account", false),
    ("everybody", "sender", "delete", false),
    ("everybody", "sender", "edit", false),
    ("reply", "sender", "delete", false),
    ("thread", "user", "mark_read", true),
    ("thread", "user", "unfollow_thread", true),
    ("thread", "sender", "delete", false),
    ("direct", "user", "mark_read", true),
    ("direct", "sender", "delete", false),
    ("direct", "user", "block", false),
    ("direct", "sender", "delete_account", false),
    ("reaction", "sender", "react", false),
    ("reaction", "user", "delete", false),
    ("invitation", "user", "join", true),
    ("invitation", "user", "decline", false),
    ("invitation", "user", "block", false),
    ("invitation", "sender", "kick", false),
    ("invitation", "sender", "ban", false),
    ("invitation", "sender", "delete_room", false),
    ("contact_request", "user", "accept_contact", true),
    ("contact_request", "user", "decline_contact", false),
    ("contact_request", "user", "block", false),
    ("contact_request", "sender", "remove_contact", false),
    ("contact_request", "sender", "delete_account", false),
];

/// A sender and a user with a page that wants notifications, and what was said last.
struct TwoPeople {
    sender: Client,
    user: Client,
    names: [String; 2],
    room: String,
    seq: u64,
    root: Option<u64>,
}

impl TwoPeople {
    async fn meet(node: &TestNode, number: usize) -> Self {
        let names = [format!("minji{number}"), format!("jun{number}")];
        let (sender, mut user) = (node.newcomer(&names[0]).await, node.newcomer(&names[1]).await);
        user.ask("subscribe", json!({ "type": "page" })).await;
        Self { sender, user, names, room: String::new(), seq: 0, root: None }
    }

    async fn open_group(&mut self) {
        self.room = self.sender.create_room("group", &[&self.names[1]]).await;
        self.user.ask("join", json!({ "room": self.room })).await;
    }

    async fn open_direct(&mut self) {
        let room = self.sender.ask("create_room", json!({ "kind": "direct", "with": self.names[1] })).await;
        room["room"].as_str().unwrap().clone_into(&mut self.room);
    }

    async fn say(&mut self, fields: Value) -> u64 {
        self.seq = say(&mut self.sender, &self.room, &format!("c{}", self.seq), fields).await;
        self.seq
    }

    async fn mention(&mut self, text: &str) -> u64 {
        self.say(json!({ "text": text, "mentions": { "users": [self.names[1]] } })).await
    }

    /// The sender does something that concerns the user for this reason. Returns its tag.
    async fn concern(&mut self, reason: &str) -> String {
        match reason {
            "contact_request" => {
                self.sender.ask("request_contact", json!({ "user": self.names[1] })).await;
                return format!("contact-{}", self.names[0]);
            }
            "invitation" => {
                self.room = self.sender.create_room("group", &[&self.names[1]]).await;
                return format!("invitation-{}", self.room);
            }
            "direct" => self.open_direct().await,
            _ => self.open_group().await,
        }
        let own = say(&mut self.user, &self.room, "own", json!({})).await;
        match reason {
            "reaction" => {
                self.seq = own;
                self.sender.ask("react", json!({ "room": self.room, "seq": own, "emoji": "👍" })).await;
                return format!("reactions-{}-{own}", self.room);
            }
            "thread" => {
                self.root = Some(own);
                self.say(json!({ "thread": own })).await;
                return format!("thread-{}-{own}", self.room);
            }
            "mention" => self.mention("look").await,
            "everybody" => self.say(json!({ "mentions": { "room": true } })).await,
            "reply" => self.say(json!({ "reply": own })).await,
            _ => self.say(json!({})).await,
        };
        if reason != "direct" {
            // Else what is left of an edited message is still notified of.
            self.user.ask("set_my_room", json!({ "room": self.room, "notify": "mentions" })).await;
        }
        format!("room-{}", self.room)
    }

    async fn act(&mut self, who: &str, operation: &str) {
        let (room, seq) = (&self.room, self.seq);
        let (client, other) =
            if who == "user" { (&mut self.user, &self.names[0]) } else { (&mut self.sender, &self.names[1]) };
        let fields = match operation {
            "mark_read" if self.root.is_some() => json!({ "room": room, "seq": seq, "thread": self.root }),
            "mark_read" | "mark_unread" | "delete" => json!({ "room": room, "seq": seq }),
            "unfollow_thread" => json!({ "room": room, "seq": self.root }),
            "send" => json!({ "room": room, "cid": "answer", "text": "yes" }),
            "edit" => json!({ "room": room, "seq": seq, "text": "never mind", "mentions": {} }),
            "react" => json!({ "room": room, "seq": seq, "emoji": "👍", "on": false }),
            "kick" | "ban" => json!({ "room": room, "user": other }),
            "leave" | "join" | "decline" | "delete_room" => json!({ "room": room }),
            "read_inbox" => json!({}),
            "delete_account" => json!({ "password": PASSWORD }),
            _ => json!({ "user": other }),
        };
        client.ask(operation, fields).await;
    }

    /// The user's next push of that name about this tag, confirmed.
    async fn shown(&mut self, name: &str, tag: &str) -> Value {
        loop {
            let push = self.user.push(name).await;
            self.user.ask("notification_shown", json!({ "id": push["id"] })).await;
            if push["tag"] == tag {
                return push;
            }
        }
    }

    /// Waits until the user's entry with this tag is unread, and names the seq if there is one.
    async fn entry(&mut self, tag: &str, seq: Option<u64>) -> Value {
        let mut found = None;
        ask_until(tag, LIMIT, async || {
            let inbox = self.user.ask("inbox", json!({})).await;
            let is_it = |entry: &&Value| {
                entry["tag"] == tag && entry["unread"] == true && seq.is_none_or(|seq| entry["seq"] == seq)
            };
            found = inbox["entries"].as_array().unwrap().iter().find(is_it).cloned();
            found.is_some()
        })
        .await;
        found.unwrap()
    }
}

fn for_many(config: &mut Config) {
    settings(config);
    config.limits.sign_ups_per_minute = 0;
}

/// Gives the node a webhook for notifications at this service.
fn with_webhook(config: &mut Config, service: &PushService, secret: &NamedTempFile) {
    for_many(config);
    std::fs::write(secret.path(), format!("whsec_{}", "A".repeat(32))).unwrap();
    (config.push.webhook_url, config.push.webhook_secret_file) = (service.url("/"), secret.path().to_owned());
}

#[tokio::test(flavor = "multi_thread")]
async fn whatever_ends_the_cause_takes_back_entry_count_and_notification() {
    let node = TestNode::start_with(for_many).await;
    for (number, (reason, who, operation, stays)) in ENDS.iter().enumerate() {
        let case = format!("{reason}, then {operation} by the {who}");
        eprintln!("{case}");
        let mut two = TwoPeople::meet(&node, number).await;
        let tag = two.concern(reason).await;
        assert_eq!(two.entry(&tag, None).await["reason"], *reason, "{case}");
        let rings = *reason != "reaction";
        if rings {
            two.shown("notification", &tag).await;
        }
        two.act(who, operation).await;
        // Nobody asks for the inbox until its devices are told.
        while !two.user.push("inbox").await["read"].as_array().unwrap().contains(&json!(tag)) {}
        if rings {
            let changed = two.shown("notification_changed", &tag).await;
            assert_eq!((&changed["closed"], &changed["text"]), (&json!(true), &json!("")), "{case}");
        }
        let inbox = two.user.ask("inbox", json!({})).await;
        let is_there = inbox["entries"].as_array().unwrap().iter().any(|entry| entry["tag"] == tag);
        assert_eq!((&inbox["unread"], is_there), (&json!(0), *stays), "{case}: {inbox}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_is_taken_back_behind_the_first_page_of_a_large_rooms_members() {
    let node = TestNode::start_with(for_many).await;
    let mut two = TwoPeople::meet(&node, 0).await;
    two.room = two.sender.create_room("open", &[]).await;
    two.user.ask("join", json!({ "room": two.room })).await;
    for number in 0..200 {
        node.newcomer(&format!("a{number}")).await.ask("join", json!({ "room": two.room })).await;
    }
    let tag = format!("room-{}", two.room);
    two.say(json!({ "mentions": { "room": true } })).await;
    two.shown("notification", &tag).await;
    two.act("sender", "delete").await;
    while !two.user.push("inbox").await["read"].as_array().unwrap().contains(&json!(tag)) {}
}

#[tokio::test(flavor = "multi_thread")]
async fn the_last_of_a_crowd_is_notified_and_the_notification_is_taken_back() {
    let node = TestNode::start_with(for_many).await;
    let mut two = TwoPeople::meet(&node, 0).await;
    two.room = two.sender.create_room("open", &[]).await;
    two.user.ask("join", json!({ "room": two.room })).await;
    // More than are notified with the event itself, and all before the user by name.
    for number in 0..220 {
        node.newcomer(&format!("a{number}")).await.ask("join", json!({ "room": two.room })).await;
    }
    let tag = format!("room-{}", two.room);
    let seq = two.say(json!({ "mentions": { "room": true } })).await;
    assert_eq!(two.shown("notification", &tag).await["seq"], seq);
    // Only those who have something of the deleted account are reviewed.
    two.act("sender", "delete_account").await;
    assert_eq!(two.shown("notification_changed", &tag).await["closed"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_open_page_is_notified_in_its_own_language() {
    let node = TestNode::start().await;
    let mut two = TwoPeople::meet(&node, 0).await;
    let mut phone = node.again(&two.names[1]).await;
    phone.ask("subscribe", json!({ "type": "page", "language": "ko" })).await;
    two.room = two.sender.create_room("group", &[&two.names[1]]).await;
    let tag = format!("invitation-{}", two.room);
    assert_eq!(two.shown("notification", &tag).await["text"], "invites you to a room");
    two.user = phone;
    assert_eq!(two.shown("notification", &tag).await["text"], "방에 초대했어요");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_words_of_a_deleted_message_leave_inbox_and_notification() {
    let (node, browser) = (TestNode::start_with(settings).await, Browser::new());
    let (mut two, mut service) = (TwoPeople::meet(&node, 0).await, PushService::that_says(201).await);
    two.open_direct().await;
    two.user.ask("subscribe", subscription(&service, &browser)).await;
    let tag = format!("room-{}", two.room);
    let mut next = async || -> Value {
        let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        let shown = &message["notification"];
        assert_eq!(shown["tag"], tag);
        json!([shown["body"], shown["silent"]])
    };
    let first = two.say(json!({ "text": "hello" })).await;
    assert_eq!(next().await, json!(["hello", false]));
    let second = two.say(json!({ "text": "the door code is 4711" })).await;
    assert_eq!(next().await, json!(["the door code is 4711\n2 unread", false]));
    assert_eq!(two.entry(&tag, Some(second)).await["message"]["text"], "the door code is 4711");

    two.sender.ask("edit", json!({ "room": two.room, "seq": second, "text": "it is 4712" })).await;
    assert_eq!(next().await, json!(["it is 4712\n2 unread", true]));
    assert_eq!(two.entry(&tag, Some(second)).await["message"]["text"], "it is 4712");

    two.act("sender", "delete").await;
    assert_eq!(next().await, json!(["hello", true]), "the newest that is left, counted alone");
    assert_eq!(two.entry(&tag, Some(first)).await["message"]["text"], "hello");

    two.seq = first;
    two.act("sender", "delete").await;
    assert_eq!(next().await, json!(["This notification was taken back", true]));
    assert_eq!(two.user.ask("inbox", json!({})).await, json!({ "unread": 0, "entries": [] }));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_read_elsewhere_is_closed_by_apps_that_can_and_by_the_next_push_of_a_browser() {
    let (mut apps, secret) = (PushService::that_says(200).await, NamedTempFile::new().unwrap());
    let node = TestNode::start_with(|config| with_webhook(config, &apps, &secret)).await;
    let (mut two, mut service, browser) =
        (TwoPeople::meet(&node, 0).await, PushService::that_says(201).await, Browser::new());
    two.open_direct().await;
    // So that the logins ring nowhere.
    two.user.ask("unsubscribe", json!({})).await;
    let (mut old_app, mut new_app) = (node.again("jun0").await, node.again("jun0").await);
    old_app.ask("subscribe", json!({ "type": "webhook", "address": "old" })).await;
    new_app.ask("subscribe", json!({ "type": "webhook", "address": "new", "closes": true })).await;
    let mut web = subscription(&service, &browser);
    two.user.ask("subscribe", web.clone()).await;
    web["closes"] = json!(true);
    assert_eq!(two.user.refused("subscribe", web).await, "bad_request");

    let (seq, tag) = (two.say(json!({})).await, format!("room-{}", two.room));
    let _rang = (apps.next().await, apps.next().await, service.next().await);
    two.act("user", "mark_read").await;
    let closed = &apps.next().await.json()["data"];
    let fields = ["address", "tag", "closed", "body"].map(|field| closed[field].clone());
    assert_eq!(fields, [json!("new"), json!(tag), json!(true), json!("")]);
    // That the notification has ended is stored only after the push.
    let mut is_named = false;
    while !is_named {
        two.sender.ask("request_contact", json!({ "user": "jun0" })).await;
        let message: Value = serde_json::from_slice(&browser.decrypt(&service.next().await.body)).unwrap();
        let data = &message["notification"]["data"];
        assert_eq!(data["reason"], "contact_request", "reading sends no push to a browser");
        is_named = data["ended"] == json!({ &tag: seq });
        for _app in 0..2 {
            assert_eq!(apps.next().await.json()["data"]["reason"], "contact_request");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn edits_notify_who_is_new_once_and_neither_a_pause_nor_marking_as_unread_rings() {
    let node = TestNode::start_with(settings).await;
    let mut two = TwoPeople::meet(&node, 0).await;
    two.open_group().await;
    let (room, tag) = (two.room.clone(), format!("room-{}", two.room));
    two.user.ask("set_my_room", json!({ "room": room, "notify": "mentions" })).await;
    let edited = two.say(json!({})).await;
    let edit = |text| json!({ "room": room, "seq": edited, "text": text, "mentions": { "users": ["jun0"] } });
    two.sender.ask("edit", edit("you to")).await;
    let rang = two.shown("notification", &tag).await;
    assert_eq!(
        (&rang["seq"], &rang["reason"], &rang["text"]),
        (&json!(edited), &json!("mention"), &json!("you to"))
    );
    two.sender.ask("edit", edit("you too")).await;
    assert_eq!(two.shown("notification_changed", &tag).await["text"], "you too");
    two.act("user", "mark_read").await;
    assert_eq!(two.shown("notification_changed", &tag).await["closed"], true);
    two.act("user", "mark_unread").await;
    ask_until("its entry is read", LIMIT, async || two.user.ask("inbox", json!({})).await["unread"] == 0)
        .await;

    let too_long = json!({ "paused_for_ms": 31 * 24 * HOUR_MS });
    assert_eq!(two.user.refused("set_notification_settings", too_long).await, "bad_request");
    let paused = two.user.ask("set_notification_settings", json!({ "paused_for_ms": HOUR_MS })).await;
    assert!(paused["paused_until_ms"].as_u64().unwrap() >= rang["at_ms"].as_u64().unwrap() + HOUR_MS);
    let in_pause = two.mention("in the pause").await;
    two.entry(&tag, Some(in_pause)).await;
    let settings = two.user.ask("set_notification_settings", json!({ "paused_for_ms": 0 })).await;
    assert!(settings.get("paused_until_ms").is_none(), "{settings}");
    let after = two.mention("after it").await;
    assert_eq!(two.shown("notification", &tag).await["seq"], after, "nothing rang in between");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_entry_falls_back_to_the_newest_unread_cause_and_writing_elsewhere_reads_none() {
    let node = TestNode::start_with(settings).await;
    let mut two = TwoPeople::meet(&node, 0).await;
    two.open_group().await;
    let (room, tag) = (two.room.clone(), format!("room-{}", two.room));
    let root = say(&mut two.user, &room, "root", json!({})).await;
    let in_thread = two.say(json!({ "thread": root, "mentions": { "users": ["jun0"] } })).await;
    let reply = two.say(json!({ "reply": root })).await;
    let mention = two.mention("look").await;
    assert_eq!(two.entry(&tag, Some(mention)).await["reason"], "mention");
    two.act("sender", "delete").await;
    assert_eq!(two.entry(&tag, Some(reply)).await["reason"], "reply");

    say(&mut two.user, &room, "elsewhere", json!({ "thread": reply })).await;
    two.user.ask("forward", json!({ "room": room, "cid": "f", "from_room": room, "from_seq": root })).await;
    // A later cause in the same room comes the same way.
    let last = two.say(json!({ "thread": root })).await;
    let thread = format!("thread-{room}-{root}");
    assert_eq!(two.entry(&thread, Some(last)).await["reason"], "mention", "{in_thread} is unread too");
    assert_eq!(two.user.ask("inbox", json!({})).await["unread"], 2);
    two.user.ask("mark_read", json!({ "room": room, "seq": last, "scope": "room" })).await;
    assert_eq!(two.user.ask("inbox", json!({})).await["unread"], 1, "the thread was not shown");
    two.entry(&thread, Some(last)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notification_that_waits_is_decided_when_it_is_due() {
    let (mut service, secret) = (PushService::that_says(200).await, NamedTempFile::new().unwrap());
    let node = TestNode::start_with(|config| {
        with_webhook(config, &service, &secret);
        (config.notifications.later_ms, config.notifications.focus_ms) = (HOUR_MS, HOUR_MS);
    })
    .await;
    let hour = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() / 3_600;
    let [from, to] = [hour - 1, hour + 3].map(|hour| format!("{:02}:00", hour % 24));
    let changes = [
        ("set_my_room", json!({ "quiet_for_ms": HOUR_MS })),
        ("set_my_room", json!({ "notify": "nothing" })),
        (
            "set_notification_settings",
            json!({ "quiet_hours": { "from": from, "to": to, "time_zone": "UTC" } }),
        ),
        ("set_notification_settings", json!({ "paused_for_ms": HOUR_MS })),
        ("block", Value::Null),
        ("delete", Value::Null),
    ];
    let silenced = changes.len() - 1;
    for (number, (operation, mut fields)) in changes.into_iter().enumerate() {
        let mut two = TwoPeople::meet(&node, number).await;
        two.open_direct().await;
        two.user.ask("subscribe", json!({ "type": "webhook", "address": operation })).await;
        two.user.ask("focus", json!({ "room": two.room })).await;
        two.say(json!({ "text": "first" })).await;
        let second = two.say(json!({ "text": "second" })).await;
        two.entry(&format!("room-{}", two.room), Some(second)).await;
        if operation == "set_my_room" {
            fields["room"] = json!(two.room);
        }
        match operation {
            "block" => two.act("user", operation).await,
            "delete" => two.act("sender", operation).await,
            _ => _ = two.user.ask(operation, fields).await,
        }
    }
    // What waits for longer than anything does from now on is due at once.
    let node = TestNode::start_in(node.stop().await, |config| with_webhook(config, &service, &secret)).await;
    let rang = &service.next().await.json()["data"];
    assert_eq!((&rang["address"], &rang["body"]), (&json!("delete"), &json!("first")));
    ask_until("the others are dropped", LIMIT, async || {
        let metrics = checked_http::get(node.url("/metrics")).await.unwrap().text().await.unwrap();
        let dropped =
            metrics.lines().find_map(|line| line.strip_prefix("madang_notifications_read_before_total "));
        dropped.unwrap().parse::<usize>().unwrap() >= silenced
    })
    .await;
    assert!(service.is_quiet());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notification_that_names_nobody_has_the_name_of_the_team() {
    let (mut apps, secret) = (PushService::that_says(200).await, NamedTempFile::new().unwrap());
    let node = TestNode::start_with(|config| {
        with_webhook(config, &apps, &secret);
        config.safety.admins = vec!["root".to_owned()];
    })
    .await;
    let (mut root, mut two) = (node.newcomer("root").await, TwoPeople::meet(&node, 0).await);
    two.open_direct().await;
    two.user.ask("subscribe", json!({ "type": "webhook", "address": "phone" })).await;
    two.user.ask("set_notification_settings", json!({ "show": "nothing" })).await;
    for (name, title) in [("한마당 팀", "한마당 팀"), ("", "madang")] {
        root.ask("set_community", json!({ "team_name": name })).await;
        two.say(json!({})).await;
        assert_eq!(apps.next().await.json()["data"]["title"], title, "with hidden previews");
        two.act("sender", "delete").await;
        assert_eq!(apps.next().await.json()["data"]["title"], title, "after a deletion");
    }
}
