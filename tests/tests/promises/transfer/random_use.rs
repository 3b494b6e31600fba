//! People who use a cluster by a seed, in every way that madang's format knows.

use std::path::Path;

use madang_loadtest::client::{ClientConnection, HttpClient};
use madang_test_support::wait_for;
use madang_tests::cluster::TestCluster;
use madang_tests::people::{LIMIT, Person};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

/// Those who can still log in afterwards.
pub(super) const NAMES: [&str; 5] = ["minji", "jun", "ara", "bora", "haru"];
const HOUR_MS: u64 = 3_600_000;

pub(super) struct RandomUse {
    dice: StdRng,
    url: String,
    people: Vec<(Person, ClientConnection)>,
    rooms: Vec<UsedRoom>,
    sends: u64,
    /// An open room that is deleted between two exports.
    doomed: String,
}

struct UsedRoom {
    id: String,
    /// The seqs of its messages, each with the number of its author.
    messages: Vec<(u64, usize)>,
}

impl RandomUse {
    pub(super) async fn begin(cluster: &TestCluster, folder: &Path, seed: u64) -> Self {
        let url = cluster.urls()[0].clone();
        let mut people = Vec::new();
        for name in NAMES.into_iter().chain(["gone", "rude"]) {
            let person = Person::sign_up(&url, name).await;
            let connection = person.connect(&url).await.unwrap();
            people.push((person, connection));
        }
        let mut this = Self {
            dice: StdRng::seed_from_u64(seed),
            url,
            people,
            rooms: Vec::new(),
            sends: 0,
            doomed: String::new(),
        };
        this.make_rooms().await;
        this.use_as_product(cluster).await;
        import_what_only_imports_make(cluster, folder);
        this
    }

    /// A refusal is a part of the game.
    async fn try_as(&self, who: usize, operation: &str, fields: Value) -> Option<Value> {
        self.people[who].1.call(operation, &fields, LIMIT).await.ok()
    }

    async fn must(&self, who: usize, operation: &str, fields: Value) -> Value {
        self.people[who]
            .1
            .call(operation, &fields, LIMIT)
            .await
            .unwrap_or_else(|error| panic!("{operation} {fields}: {error}"))
    }

    async fn create(&self, who: usize, fields: Value) -> String {
        self.must(who, "create_room", fields).await["room"].as_str().unwrap().to_owned()
    }

    async fn make_rooms(&mut self) {
        let mut ids = Vec::new();
        for kind in ["group", "open", "group"] {
            let room = self
                .create(0, json!({ "kind": kind, "title": format!("모임 {kind}"), "topic": "a \"topic\"" }))
                .await;
            for who in 1..self.people.len() {
                self.must(0, "invite", json!({ "room": room, "user": self.people[who].0.user })).await;
                self.must(who, "join", json!({ "room": room })).await;
            }
            ids.push(room);
        }
        for (who, with) in [(0, "jun"), (2, "bora"), (4, "haru"), (5, "minji")] {
            ids.push(self.create(who, json!({ "kind": "direct", "with": with })).await);
        }
        self.doomed = self.create(0, json!({ "kind": "open", "title": "doomed" })).await;
        self.rooms = ids.into_iter().map(|id| UsedRoom { id, messages: Vec::new() }).collect();
    }

    async fn use_as_product(&mut self, cluster: &TestCluster) {
        let made = cluster.node(0).ask(&["key", "create", "shop", "--scopes", "users,rooms,send"]).unwrap();
        let key = made.split_whitespace().max_by_key(|word| word.len()).unwrap();
        let http = HttpClient::new(&self.url, LIMIT).unwrap().with_token(key);
        let post = async |path: &str, body: Value| -> Value {
            http.request(reqwest::Method::POST, path, &json!({}), Some(&body))
                .await
                .unwrap_or_else(|error| panic!("{path}: {error}"))
        };
        let customer = json!({ "subject": "4711", "user": "customer", "custom": { "tier": 1.5 }, "may": ["create_rooms"] });
        post("/v1/server/users", customer).await;
        let order = json!({ "key": "order-1", "title": "Order", "custom": { "status": "sent" }, "members": ["customer"] });
        let room = post("/v1/server/rooms", order).await["room"].as_str().unwrap().to_owned();
        post(&format!("/v1/server/rooms/{room}/messages"), json!({ "cid": "s", "text": "Shipped" })).await;
    }

    pub(super) async fn act(&mut self, times: usize) {
        for _ in 0..times {
            let kind = self.dice.random_range(0..24);
            self.one_act(kind).await;
        }
    }

    /// A later import moves no marker back, and takes no thread away.
    pub(super) async fn act_in_ways_that_catch_up(&mut self, times: usize) {
        for _ in 0..times {
            let kind = self.dice.random_range(0..22);
            self.one_act(kind).await;
        }
        let [group, open, other] = [0, 1, 2].map(|room| self.rooms[room].id.clone());
        self.must(0, "kick", json!({ "room": group, "user": "haru" })).await;
        self.must(0, "ban", json!({ "room": open, "user": "bora" })).await;
        self.must(0, "unban", json!({ "room": open, "user": "rude" })).await;
        self.must(
            0,
            "set_room",
            json!({ "room": group, "title": "renamed", "features": { "typing": false } }),
        )
        .await;
        self.must(0, "set_role", json!({ "room": other, "user": "ara", "role": "owner" })).await;
        self.must(0, "leave", json!({ "room": other })).await;
        self.must(0, "delete_room", json!({ "room": self.doomed })).await;
        self.must(1, "set_profile", json!({ "display_name": "준" })).await;
    }

    async fn one_act(&mut self, kind: u32) {
        let who = self.dice.random_range(0..self.people.len());
        let index = self.dice.random_range(0..self.rooms.len() + 6) % self.rooms.len();
        let room = self.rooms[index].id.clone();
        let recent = &self.rooms[index].messages[self.rooms[index].messages.len().saturating_sub(12)..];
        let Some(&(seq, author)) = recent.choose(&mut self.dice).filter(|_| kind >= 4) else {
            return self.send(who, index, json!({})).await;
        };
        let (other, is_on) = (NAMES.choose(&mut self.dice).unwrap(), self.dice.random_bool(0.7));
        let emoji = ["👍", "🎉", "ok"].choose(&mut self.dice).unwrap();
        let (who, operation, fields) = match kind {
            4..=6 => {
                return self
                    .send(who, index, json!({ "thread": seq, "mentions": { "users": [other] } }))
                    .await;
            }
            7 => return self.send(who, index, json!({ "thread": seq, "reply": seq })).await,
            8 => return self.send(who, index, json!({ "reply": seq, "custom": { "n": seq } })).await,
            9 => {
                return self
                    .send(
                        who,
                        index,
                        json!({ "mentions": { "users": [other], "room": !is_on }, "keep_unread": is_on }),
                    )
                    .await;
            }
            10 => return self.send_content(who, index).await,
            11..=13 => (who, "react", json!({ "room": room, "seq": seq, "emoji": emoji, "on": is_on })),
            14 => (
                author,
                "edit",
                json!({ "room": room, "seq": seq, "text": format!("edit {}", self.dice.random::<u32>()), "mentions": { "users": [other] } }),
            ),
            15 => (author, "delete", json!({ "room": room, "seq": seq })),
            16 => (who, "pin", json!({ "room": room, "seq": seq })),
            17 => (who, "mark_read", json!({ "room": room, "seq": seq, "scope": "room" })),
            18 => (who, "mark_read", json!({ "room": room, "seq": seq + 3, "thread": seq })),
            19 => (who, "vote", json!({ "room": room, "seq": seq, "answers": [0] })),
            20 => (
                who,
                "set_my_room",
                json!({ "room": room, "pinned": is_on, "notify": "mentions", "quiet_for_ms": HOUR_MS }),
            ),
            21 => (who, "follow_thread", json!({ "room": room, "seq": seq })),
            22 => (who, "mark_unread", json!({ "room": room, "seq": seq })),
            _ => (who, "unfollow_thread", json!({ "room": room, "seq": seq })),
        };
        self.try_as(who, operation, fields).await;
    }

    async fn send(&mut self, who: usize, index: usize, mut fields: Value) {
        self.sends += 1;
        fields["room"] = json!(self.rooms[index].id);
        fields["cid"] = json!(format!("c{}", self.sends));
        fields["text"] = json!(format!("안녕 {}\n\t\"x\"", self.sends));
        if let Some(sent) = self.try_as(who, "send", fields).await {
            self.rooms[index].messages.push((sent["seq"].as_u64().unwrap(), who));
        }
    }

    async fn send_content(&mut self, who: usize, index: usize) {
        let content = match self.dice.random_range(0..5) {
            0 => json!({ "type": "poll", "answers": ["yes", "no"], "multiple": true }),
            1 => {
                json!({ "type": "voice", "url": "https://example.org/a.ogg", "duration_ms": 900, "waveform": [1, 99] })
            }
            2 => json!({ "type": "image", "media": "m-1", "width": 3, "height": 4 }),
            _ => {
                let http = self.people[who].0.http(&self.url);
                let Ok(file) =
                    http.upload(&self.rooms[index].id, "계획.txt", format!("plan {}", self.sends)).await
                else {
                    return;
                };
                json!({ "type": "file", "file": file.file })
            }
        };
        self.send(who, index, json!({ "content": content })).await;
    }

    /// What happens only once.
    pub(super) async fn finish_first_part(&mut self, cluster: &TestCluster) {
        let [group, open] = [0, 1].map(|room| self.rooms[room].id.clone());
        let rare = self.create(0, json!({ "kind": "open", "title": "rare" })).await;
        let plan = "a plan\n".repeat(200_000);
        let file = self.people[0].0.http(&self.url).upload(&rare, "plan.txt", plan).await.unwrap().file;
        let contents = [
            json!({ "type": "file", "file": file }),
            json!({ "type": "system" }),
            json!({ "type": "opaque", "scheme": "s", "data": "AAAA" }),
            json!({ "type": "poll", "answers": ["a", "b"], "secret": true }),
        ];
        for (cid, content) in contents.into_iter().enumerate() {
            self.must(
                0,
                "send",
                json!({ "room": rare, "cid": cid.to_string(), "text": "t", "content": content }),
            )
            .await;
        }
        let plain =
            self.must(0, "send", json!({ "room": rare, "cid": "p", "text": "t" })).await["seq"].clone();
        let settings = json!({ "room": rare, "picture": "https://example.org/p.png", "slow_mode_s": 5, "frozen": true, "signals": ["heart"],
            "retention": { "days": 9000, "messages": 9000 }, "features": { "preview": true }, "rights": { "pin": "admin" }, "places_max": 7 });
        let deleted = self.create(0, json!({ "kind": "group", "title": "deleted" })).await;
        for (who, operation, fields) in [
            (0, "forward", json!({ "room": group, "cid": "f", "from_room": rare, "from_seq": plain })),
            (0, "invite", json!({ "room": rare, "user": "jun" })),
            (0, "set_room", settings),
            (0, "archive", json!({ "room": rare })),
            (0, "delete_room", json!({ "room": deleted })),
            (0, "set_role", json!({ "room": group, "user": "jun", "role": "moderator" })),
            (0, "mute", json!({ "room": group, "user": "bora", "for_ms": HOUR_MS })),
            (0, "ban", json!({ "room": open, "user": "rude", "reason": "spam", "for_ms": HOUR_MS })),
            (2, "set_nickname", json!({ "room": open, "nickname": "아라" })),
            (2, "block", json!({ "user": "haru" })),
            (3, "set_privacy", json!({ "findable": false, "private_reading": true })),
        ] {
            self.must(who, operation, fields).await;
        }
        cluster.node(0).operate(&["user", "delete", "gone", "--yes"]);
        cluster.node(0).operate(&["user", "suspend", "rude", "--reason", "spam"]);
        wait_for("the deleted account to leave its rooms", LIMIT, async || {
            for room in &self.rooms[..3] {
                let members = self.must(0, "members", json!({ "room": room.id })).await;
                members["members"].as_array()?.iter().all(|member| member["user"] != "gone").then_some(())?;
            }
            Some(())
        })
        .await;
        self.people.truncate(NAMES.len());
        for room in &mut self.rooms {
            room.messages.retain(|(_, author)| *author < NAMES.len());
        }
    }
}

fn import_what_only_imports_make(cluster: &TestCluster, folder: &Path) {
    let at_ms = 1_700_000_000_000_u64;
    let lines = [
        json!({ "type": "madang", "version": 1, "source": "before" }),
        json!({ "type": "user", "id": 1, "user_name": "old", "mail": "old@example.org", "suspended_until_ms": 4_000_000_000_000_u64 }),
        json!({ "type": "user", "id": 2, "user_name": "older" }),
        json!({ "type": "room", "id": "r", "kind": "direct", "users": [1, 2] }),
        json!({ "type": "member", "room": "r", "user": 2, "state": "left" }),
        json!({ "type": "message", "room": "r", "id": "a b", "at_ms": at_ms, "user": 1, "never_unread": true, "custom": { "sticker": 3 } }),
        json!({ "type": "message", "room": "r", "id": 2, "at_ms": at_ms, "webhook": "CI", "text": "green", "pinned_ms": at_ms, "pinned_by": 1 }),
    ];
    let path = folder.join("before.jsonl");
    std::fs::write(&path, lines.map(|line| line.to_string()).join("\n")).unwrap();
    cluster.node(0).operate(&["import", path.to_str().unwrap()]);
}
