//! Each operation that changes what others see in a room, against a mute, a block, an archived room and a room for
//! announcements.

use std::collections::BTreeSet;

use madang_protocol::Operation;
use madang_test_support::ask_until;
use serde_json::{Value, json};

use crate::client::Client;
use crate::node::{LIMIT, TestNode};
use crate::server_keys::product;

/// Whether jun can do it, in this order. In the first and third column he is an admin. In the second he is blocked by the
/// other user of a direct room. In the last he is a member with every right but `send`. `-`: he could not do it anyway.
const TABLE: &str = "
    operation       mute  block  archived  announcements
    send            no    no     no        no
    forward         no    no     no        no
    edit            no    no     no        no
    react           no    no     no        no
    typing          no    no     no        no
    append          no    no     no        no
    finish          no    no     no        no
    ask_to_stop     no    no     no        no
    vote            no    no     no        yes
    end_poll        no    no     no        yes
    press           no    no     no        yes
    pin             no    no     no        yes
    set_room        no    -      no        yes
    invite          no    -      no        yes
    create_link     no    -      no        yes
    create_watch_link no  -      no        -
    signal          no    -      no        yes
    set_nickname    no    -      no        yes
    create_webhook  no    -      no        -
    resume_webhook  no    -      yes       -
    mark_read       yes   yes    yes       yes
    mark_received   yes   yes    yes       yes
    delete          yes   yes    yes       yes
    revoke_link     yes   -      yes       yes
    delete_webhook  yes   -      yes       -
    reset_nickname  yes   -      yes       -
    set_role        yes   -      yes       -
    mute            yes   -      yes       -
    unmute          yes   -      yes       -
    kick            yes   -      yes       -
    ban             yes   -      yes       -
    unban           yes   -      yes       -
    unarchive       yes   -      yes       -
    archive         yes   -      yes       -
    leave           yes   yes    yes       yes
    join            yes   -      no        yes";

/// Nobody else in the room sees them.
const UNSEEN: &str =
    "set_my_room mark_unread follow_thread unfollow_thread save_message unsave_message report focus";
/// Their caller is no ordinary member: somebody who is invited, the owner, the staff or a server key.
const BY_OTHERS: &str =
    "decline delete_room archive_any_room unarchive_any_room delete_any_room set_default_room
    server_set_room server_add_member server_remove_member server_send";
/// They need a secret room, in which `secret.rs` tries the restrictions.
const IN_SECRET_ROOMS: &str = "claim_key_packages commit secret_send";

fn lines() -> impl Iterator<Item = Vec<&'static str>> {
    TABLE.lines().skip(2).map(|line| line.split_whitespace().collect())
}

#[test]
fn each_operation_that_changes_a_room_has_its_line() {
    let listed = [UNSEEN, BY_OTHERS, IN_SECRET_ROOMS].into_iter().flat_map(str::split_whitespace);
    let listed: BTreeSet<&str> = lines().map(|line| line[0]).chain(listed).collect();
    assert!(listed.iter().all(|name| Operation::from_name(name).is_some()), "{listed:?}");
    for operation in Operation::ALL.iter().filter(|operation| !operation.only_reads()) {
        let request = serde_json::to_value(operation.request_schema()).unwrap();
        let names_room = request["properties"].get("room").is_some();
        assert!(!names_room || listed.contains(operation.name()), "add a line for `{}`", operation.name());
    }
}

/// A room of minji with something for each operation to work on.
struct RestrictedRoom {
    minji: Client,
    jun: Client,
    room: String,
    /// Seqs and ids, by name.
    made: Value,
}

impl RestrictedRoom {
    async fn new(node: &TestNode, column: &str) -> Self {
        let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
        let (mut sora, _guest) = (node.newcomer("sora").await, node.newcomer("guest").await);
        let mut made = json!({});
        let room = if column == "block" {
            let direct = minji.ask("create_room", json!({ "kind": "direct", "with": "jun" })).await;
            direct["room"].as_str().unwrap().to_owned()
        } else {
            let room = minji.create_room("open", &[]).await;
            let rights = json!({ "invite": "member", "pin": "member", "describe": "member" });
            let features = json!({ "preview": true });
            let settings =
                json!({ "room": room, "rights": rights, "features": features, "signals": ["heart"] });
            minji.ask("set_room", settings).await;
            jun.ask("join", json!({ "room": room })).await;
            sora.ask("join", json!({ "room": room })).await;
            if column != "announcements" {
                minji.ask("set_role", json!({ "room": room, "user": "jun", "role": "admin" })).await;
            }
            made["link"] = jun.ask("create_link", json!({ "room": room })).await["link"].take();
            let webhook = json!({ "room": room, "name": "CI" });
            made["webhook"] = minji.ask("create_webhook", webhook).await["webhook"].take();
            let offer =
                json!({ "room": room, "cid": "s", "text": "?", "buttons": [{ "id": "a", "label": "A" }] });
            made["offer"] = product(node).await.ask("server_send", offer).await["seq"].take();
            room
        };
        made["own"] = jun.send(&room, "own", "mine").await["seq"].take();
        let poll = json!({ "type": "poll", "answers": ["yes", "no"] });
        let poll = json!({ "room": room, "cid": "poll", "text": "?", "content": poll });
        made["poll"] = jun.ask("send", poll).await["seq"].take();
        let live = json!({ "room": room, "cid": "live", "text": "a", "live": true, "stop_by": ["jun"] });
        made["live"] = jun.ask("send", live.clone()).await["seq"].take();
        made["answer"] = minji.ask("send", live).await["seq"].take();
        Self { minji, jun, room, made }
    }

    async fn restrict(&mut self, column: &str) {
        let (operation, fields) = match column {
            "mute" => ("mute", json!({ "room": self.room, "user": "jun" })),
            "block" => ("block", json!({ "user": "jun" })),
            "archived" => ("archive", json!({ "room": self.room })),
            _ => ("set_room", json!({ "room": self.room, "rights": { "send": "moderator" } })),
        };
        self.minji.ask(operation, fields).await;
        // A direct room hears of a block in the background.
        let mut tries = 0;
        ask_until("jun cannot send", LIMIT, async || {
            tries += 1;
            let fields = json!({ "room": self.room, "cid": format!("try{tries}"), "text": "a" });
            let id = self.jun.begin("send", fields).await;
            self.jun.reply(id).await.get("error").is_some()
        })
        .await;
    }

    fn request(&self, operation: &str) -> Value {
        let made = &self.made;
        let mut fields = match operation {
            "send" => json!({ "cid": "new", "text": "a" }),
            "forward" => json!({ "cid": "again", "from_room": self.room, "from_seq": made["own"] }),
            "edit" => json!({ "seq": made["own"], "text": "other" }),
            "react" => json!({ "seq": made["own"], "emoji": "👍" }),
            "typing" => json!({ "on": true }),
            "append" | "finish" => json!({ "seq": made["live"], "offset": 1, "text": "b" }),
            "ask_to_stop" => json!({ "seq": made["answer"] }),
            "vote" => json!({ "seq": made["poll"], "answers": [0] }),
            "end_poll" => json!({ "seq": made["poll"] }),
            // A block is found before the button.
            "press" => {
                json!({ "seq": made.get("offer").unwrap_or(&made["own"]), "cid": "press", "button": "a" })
            }
            "pin" | "mark_read" | "mark_received" | "delete" => json!({ "seq": made["own"] }),
            "set_room" => json!({ "title": "Mine" }),
            "signal" => json!({ "kind": "heart" }),
            "set_nickname" => json!({ "nickname": "Owl" }),
            "invite" => json!({ "user": "guest" }),
            "create_webhook" => json!({ "name": "Mine" }),
            "resume_webhook" | "delete_webhook" => json!({ "webhook": made["webhook"] }),
            "revoke_link" => json!({ "link": made["link"] }),
            "set_role" => json!({ "user": "sora", "role": "moderator" }),
            "mute" | "unmute" | "kick" | "ban" | "unban" | "reset_nickname" => json!({ "user": "sora" }),
            _ => json!({}),
        };
        fields["room"] = json!(self.room);
        fields
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_restriction_refuses_what_the_table_says() {
    let mut wrong = Vec::new();
    let columns =
        [("mute", "muted"), ("block", "forbidden"), ("archived", "archived"), ("announcements", "forbidden")];
    for (at, (column, refusal)) in (1_usize..).zip(columns) {
        let node = TestNode::start_with(|config| {
            (config.limits.commands_per_second, config.limits.sign_ups_per_minute) = (0, 0);
            config.limits.live_idle_ms = 600_000;
        })
        .await;
        let mut scene = RestrictedRoom::new(&node, column).await;
        scene.restrict(column).await;
        for line in lines().filter(|line| line[at] != "-") {
            let (operation, fields) = (line[0], scene.request(line[0]));
            let id = scene.jun.begin(operation, fields).await;
            let reply = scene.jun.reply(id).await;
            if reply["error"]["name"].as_str() != (line[at] == "no").then_some(refusal) {
                wrong.push(format!("{operation}, {column}: {reply}"));
            }
            if (operation, column) == ("archive", "mute") {
                scene.minji.ask("unarchive", json!({ "room": scene.room })).await;
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
