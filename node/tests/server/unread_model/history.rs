//! One history: takes each step at the node and in the model, and compares what they say.

use std::collections::{BTreeMap, BTreeSet};

use madang_test_support::ask_until;
use serde_json::{Value, json};

use super::inbox::{Entry, Reason, Tag};
use super::model::Model;
use super::rooms::{Form, Mentions, Message, OWNER, PEER, Room, USERS, User};
use super::steps::{Act, Dice, Step};
use crate::client::Client;
use crate::node::{LIMIT, TestNode};

pub(super) struct History {
    pub(super) seed: u64,
    pub(super) model: Model,
    dice: Dice,
    clients: Vec<Client>,
    /// The steps so far, each with the seq of its answer.
    taken: Vec<(Step, Option<u64>)>,
    /// The badges before the last step.
    badges: [usize; 3],
    /// Who has got which notification: one may come twice.
    rung: BTreeSet<(User, String)>,
}

impl History {
    pub(super) async fn begin(node: &TestNode, seed: u64) -> Self {
        let (model, dice, rung) = (Model::default(), Dice::new(seed), BTreeSet::new());
        let mut history = Self { seed, model, dice, clients: vec![], taken: vec![], badges: [0; 3], rung };
        for user in USERS {
            let mut client = node.newcomer(&history.name(user)).await;
            client.ask("subscribe", json!({ "type": "page" })).await;
            history.clients.push(client);
        }
        // None of these concerns an inbox.
        let acts = [(OWNER, Act::Create("open")), (OWNER, Act::Create("direct"))];
        for (user, act) in acts.into_iter().chain([1, 2].map(|user| (user, Act::Own("join")))) {
            history.take(Step { user, room: 0, act }).await;
        }
        history
    }

    pub(super) fn print(&self, failure: &str) {
        eprintln!("MADANG_UNREAD_SEED={} MADANG_UNREAD_HISTORIES=1 replays this history:", self.seed);
        for (Step { user, room, act }, seq) in &self.taken {
            eprintln!(
                "  user {user}, room {room}: {act:?}{}",
                seq.map_or(String::new(), |seq| format!(" → {seq}"))
            );
        }
        eprintln!("After its last step (left is the node, right the model): {failure}\n");
    }

    fn name(&self, user: User) -> String {
        format!("s{}u{user}", self.seed)
    }

    fn tag(&self, tag: Tag) -> String {
        let id = |room: usize| &self.model.rooms[room].id;
        match tag {
            Tag::Contact(user) => format!("contact-{}", self.name(user)),
            Tag::Invitation(room) => format!("invitation-{}", id(room)),
            Tag::Room(room) => format!("room-{}", id(room)),
            Tag::Thread(room, root) => format!("thread-{}-{root}", id(room)),
            Tag::Reactions(room, seq) => format!("reactions-{}-{seq}", id(room)),
        }
    }

    fn command(&self, step: &Step) -> (&'static str, Value) {
        let names = |users: &[User]| users.iter().map(|user| self.name(*user)).collect::<Vec<_>>();
        let named = |all: &Mentions| json!({ "users": names(&all.users), "room": all.everybody });
        let (text, rooms) = (self.model.text(), &self.model.rooms);
        let (operation, mut fields) = match step.act {
            Act::Create("direct") => {
                return ("create_room", json!({ "kind": "direct", "with": self.name(PEER) }));
            }
            Act::Create(kind) => {
                let guests = if kind == "group" { self.model.guests() } else { Vec::new() };
                return ("create_room", json!({ "kind": kind, "title": text, "members": names(&guests) }));
            }
            Act::ReadInbox(None) => return ("read_inbox", json!({})),
            Act::ReadInbox(Some(tag)) => return ("read_inbox", json!({ "tags": [self.tag(tag)] })),
            Act::Toward(operation, other) => return (operation, json!({ "user": self.name(other) })),
            Act::Send { form, reply, thread, ref mentions } => {
                let mut fields = json!({ "cid": text, "text": text, "reply": reply, "thread": thread });
                fields["mentions"] = named(mentions);
                if form == Form::Poll {
                    fields["content"] = json!({ "type": "poll", "answers": ["yes", "no"] });
                }
                if form == Form::Writing {
                    fields["live"] = json!(true);
                }
                if form == Form::Kept {
                    fields["keep_unread"] = json!(true);
                }
                ("send", fields)
            }
            Act::Forward(from, seq) => {
                ("forward", json!({ "cid": text, "from_room": rooms[from].id, "from_seq": seq }))
            }
            Act::Edit(seq, ref all) => ("edit", json!({ "seq": seq, "text": text, "mentions": named(all) })),
            Act::Finish(seq) => {
                ("finish", json!({ "seq": seq, "offset": rooms[step.room].message(seq).text.len() }))
            }
            Act::Delete(seq) => ("delete", json!({ "seq": seq })),
            Act::React(seq, emoji, on) => ("react", json!({ "seq": seq, "emoji": emoji, "on": on })),
            Act::Vote(seq) => ("vote", json!({ "seq": seq, "answers": [self.model.steps % 2] })),
            Act::ReadAll(seq) => ("mark_read", json!({ "seq": seq })),
            Act::ReadRoom(seq) => ("mark_read", json!({ "seq": seq, "scope": "room" })),
            Act::ReadThread(root, seq) => ("mark_read", json!({ "seq": seq, "thread": root })),
            Act::MarkUnread(seq) => ("mark_unread", json!({ "seq": seq })),
            Act::Silence(notify, is_quiet) => {
                let until_ms = if is_quiet { (1_u64 << 53) - 1 } else { 0 };
                ("set_my_room", json!({ "notify": notify, "quiet_until_ms": until_ms }))
            }
            Act::Own(operation) => (operation, json!({})),
            Act::Keep(operation, other) => (operation, json!({ "user": self.name(other) })),
        };
        fields["room"] = json!(rooms[step.room].id);
        fields.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        (operation, fields)
    }

    pub(super) async fn take_step(&mut self) {
        let step = self.dice.step(&self.model);
        self.take(step).await;
    }

    async fn take(&mut self, step: Step) {
        let ((operation, fields), user) = (self.command(&step), step.user);
        self.badges = USERS.map(|user| self.model.badge(user));
        self.taken.push((step.clone(), None));
        let answer = carry_out(&mut self.clients[user], operation, fields).await;
        // An event from before, if nothing has changed.
        let is_repeat = answer["dup"] == true;
        self.taken.last_mut().unwrap().1 = answer["seq"].as_u64().filter(|_| !is_repeat);
        self.model.apply(&step, operation, &answer);
        match (operation, &step.act) {
            ("mark_read" | "mark_unread", _) => self.compare_mark(operation, user, step.room, &answer),
            ("read_inbox", _) => assert_eq!(answer["unread"], self.model.badge(user), "read_inbox"),
            (_, Act::Create("open")) => {
                let rights = json!({ "room": answer["room"], "rights": { "mention_room": "member" } });
                self.clients[user].ask("set_room", rights).await;
            }
            _ => {}
        }
        if matches!(step.act, Act::Create(_) | Act::Own(_) | Act::Keep(..) | Act::Toward(..)) {
            for user in USERS {
                self.wait_for_lists(user).await;
            }
        }
    }

    /// A user's rooms and contacts follow in the background. Each step that reaches them changes them.
    async fn wait_for_lists(&mut self, user: User) {
        let mut expected = BTreeMap::new();
        for room in &self.model.rooms {
            expected.extend(room.members.get(&user).map(|_| (room.id.clone(), json!("joined"))));
            expected.extend(room.invited.get(&user).map(|_| (room.id.clone(), json!("invited"))));
        }
        for (&(from, to), is_accepted) in &self.model.requests {
            let (other, state) = if from == user { (to, "asked") } else { (from, "asking") };
            if [from, to].contains(&user) {
                expected.insert(self.name(other), json!(if *is_accepted { "contact" } else { state }));
            }
        }
        let client = &mut self.clients[user];
        ask_until(&format!("the lists of user {user} to be {expected:?}"), LIMIT, async || {
            let (rooms, contacts) =
                (client.ask("rooms", json!({})).await, client.ask("contacts", json!({})).await);
            let rooms = list(&rooms["rooms"]).map(|room| (text(&room["room"]), room["my"]["state"].clone()));
            let contacts = list(&contacts["contacts"]).map(|one| (text(&one["user"]), one["state"].clone()));
            rooms.chain(contacts).collect::<BTreeMap<_, _>>() == expected
        })
        .await;
    }

    /// Reads are current, so these need no wait.
    pub(super) async fn compare_counts(&mut self) {
        for user in USERS {
            self.compare_rooms(user).await;
            self.compare_threads(user).await;
        }
    }

    /// The inboxes must have followed the last step.
    pub(super) async fn compare_inboxes(&mut self) {
        for user in USERS {
            // First, since asking for the inbox corrects it.
            self.compare_pushes(user).await;
            self.compare_inbox(user).await;
            self.nothing_else_rang(user);
        }
    }

    async fn compare_pushes(&mut self, user: User) {
        let badge = self.model.badge(user);
        if badge < self.badges[user] {
            while self.clients[user].push("inbox").await["unread"] != badge {}
        }
        for (_, cause, _) in self.model.begun.iter().filter(|(to, _, rings)| *to == user && *rings) {
            let tag = self.tag(cause.tag);
            let rang = loop {
                let push = self.clients[user].push("notification").await;
                let is_it = push["tag"] == tag && cause.seq.is_none_or(|seq| push["seq"] == seq);
                if is_it && self.rung.insert((user, text(&push["id"]))) {
                    break push;
                }
            };
            assert_eq!(rang["badge"], badge, "the badge of user {user}");
        }
    }

    /// Misses a notification that is late, but never takes one for wrong that is right.
    fn nothing_else_rang(&mut self, user: User) {
        let pushes = self.clients[user].pushes();
        let (step, Some(seq)) = self.taken.last().unwrap() else { return };
        let rings = self.model.begun.iter().any(|(to, _, rings)| *to == user && *rings);
        let is_of_step = |push: &&Value| {
            push["notification"]["room"] == self.model.rooms[step.room].id
                && push["notification"]["seq"] == *seq
        };
        assert_eq!(pushes.iter().find(is_of_step).filter(|_| !rings), None, "what rang for user {user}");
    }

    /// Markers are compared by the messages that they cover: between two messages they may move along.
    fn compare_mark(&self, what: &str, user: User, index: usize, told: &Value) {
        let room = &self.model.rooms[index];
        let (member, unread) = (&room.members[&user], self.model.unread(user, room));
        let shape = |read_seq, marker, counts: [u64; 3], threads: Vec<[u64; 4]>| {
            let (read, room_read) = (covered(room, None, read_seq), covered(room, None, marker));
            json!({ "read_seq": read, "room_read_seq": room_read, "counts": counts, "threads": threads })
        };
        let thread = |root: &u64| {
            let [unread, mentions, _] =
                counts(user, unread.iter().filter(|one| one.only_in() == Some(*root)));
            [*root, covered(room, Some(*root), member.threads[root]), unread, mentions]
        };
        let read_seq = unread.iter().map(|message| message.news() - 1).fold(member.marker, u64::min);
        let threads = member.followed.iter().map(thread).collect();
        let expected = shape(read_seq, member.marker, counts(user, unread.iter()), threads);

        let thread = |told: &Value| {
            let [root, marker, unread, mentions] =
                numbers(told, ["thread", "read_seq", "unread", "mentions"]);
            [root, covered(room, Some(root), marker), unread, mentions]
        };
        let mut threads: Vec<_> = list(&told["threads"]).map(thread).collect();
        threads.sort_unstable();
        let read_seq = told["read_seq"].as_u64().unwrap();
        let marker = told["room_read_seq"].as_u64().unwrap_or(read_seq);
        let found =
            shape(read_seq, marker, numbers(told, ["unread", "mentions", "unread_in_threads"]), threads);
        assert_eq!(
            found.to_string(),
            expected.to_string(),
            "`{what}` of user {user} in room {index}: {told}"
        );
    }

    async fn compare_rooms(&mut self, user: User) {
        let listed = self.clients[user].ask("rooms", json!({})).await;
        let mut totals = [0; 5];
        for (index, room) in self.model.rooms.iter().enumerate() {
            let my = list(&listed["rooms"]).find(|one| one["room"] == room.id).map(|one| &one["my"]);
            if !room.members.contains_key(&user) {
                let expected = room.invited.contains(&user).then_some([0, 0]);
                assert_eq!(
                    my.map(|my| numbers(my, ["unread", "mentions"])),
                    expected,
                    "user {user}, room {index}"
                );
                continue;
            }
            self.compare_mark("rooms", user, index, my.expect("a joined room in the list"));
            if index == self.taken.last().unwrap().0.room {
                let alone = self.clients[user].ask("room", json!({ "room": room.id })).await;
                self.compare_mark("room", user, index, &alone["my"]);
            }
            let unread = self.model.unread(user, room);
            let [all, mentions, in_threads] = counts(user, unread.iter());
            let is_unread = |root: &&u64| unread.iter().any(|message| message.only_in() == Some(**root));
            let threads = room.members[&user].followed.iter().filter(is_unread).count() as u64;
            let parts = [all.min(1), all, mentions, in_threads, threads];
            totals.iter_mut().zip(parts).for_each(|(total, part)| *total += part);
        }
        let told = self.clients[user].ask("unread", json!({})).await;
        let names = ["rooms", "unread", "mentions", "unread_in_threads", "threads"];
        assert_eq!(numbers(&told, names), totals, "`unread` of user {user}: {names:?}");
    }

    async fn compare_threads(&mut self, user: User) {
        let mut expected = Vec::new();
        for room in self.model.rooms.iter().filter(|room| room.members.contains_key(&user)) {
            let unread = self.model.unread(user, room);
            for root in &room.members[&user].followed {
                let last = room
                    .messages
                    .iter()
                    .rfind(|message| message.thread == Some(*root) && !message.is_deleted);
                let Some(last) = last else { continue };
                let [unread, mentions, _] =
                    counts(user, unread.iter().filter(|one| one.only_in() == Some(*root)));
                expected.push(((unread > 0, last.sent), json!([room.id, root, last.seq, unread, mentions])));
            }
        }
        expected.sort_by_key(|(order, _)| std::cmp::Reverse(*order));
        let expected: Value = expected.into_iter().map(|(_, thread)| thread).collect();
        let told = self.clients[user].ask("threads", json!({})).await;
        let thread = |one: &Value| {
            json!([
                one["root"]["room"],
                one["root"]["seq"],
                one["last"]["seq"],
                one["unread"],
                one["mentions"]
            ])
        };
        let found: Value = list(&told["threads"]).map(thread).collect();
        assert_eq!(found.to_string(), expected.to_string(), "`threads` of user {user}");
    }

    async fn compare_inbox(&mut self, user: User) {
        let expected = |entry: &Entry| {
            let reason = match entry.reason {
                Reason::Request => "contact_request".to_owned(),
                reason => format!("{reason:?}").to_lowercase(),
            };
            let words = match entry.cause.tag {
                Tag::Room(room) | Tag::Thread(room, _) => Some((room, entry.cause.seq.unwrap())),
                Tag::Reactions(room, seq) => Some((room, seq)),
                Tag::Contact(_) | Tag::Invitation(_) => None,
            };
            let words = words.map(|(room, seq)| &self.model.rooms[room].message(seq).text);
            let (tag, by) = (self.tag(entry.cause.tag), self.name(entry.cause.by));
            json!([tag, reason, entry.cause.seq, by, entry.is_unread, words]).to_string()
        };
        let expected: BTreeSet<_> = self.model.inboxes[user].values().map(expected).collect();
        let told = self.clients[user].ask("inbox", json!({})).await;
        let found = |entry: &Value| {
            let seq = entry["seq"].as_u64().filter(|_| entry["reason"] != "invitation");
            let words = &entry["message"]["text"];
            json!([entry["tag"], entry["reason"], seq, entry["user"], entry["unread"], words]).to_string()
        };
        let found: BTreeSet<_> = list(&told["entries"]).map(found).collect();
        let only = |one: &BTreeSet<String>, other: &BTreeSet<String>| {
            one.difference(other).map(|entry| entry.replace('"', "")).collect::<Vec<_>>()
        };
        assert_eq!(only(&found, &expected), only(&expected, &found), "entries of user {user} that differ");
        assert_eq!(list(&told["entries"]).count(), expected.len(), "the number of entries of user {user}");
        assert_eq!(told["unread"], self.model.badge(user), "the unread entries of user {user}");
    }
}

/// Asks again while it is `forbidden`: a direct room hears in the background that a block has ended.
async fn carry_out(client: &mut Client, operation: &str, fields: Value) -> Value {
    let mut reply = Value::Null;
    ask_until("the step not to be forbidden", LIMIT, async || {
        let id = client.begin(operation, fields.clone()).await;
        reply = client.reply(id).await;
        reply["error"]["name"] != "forbidden"
    })
    .await;
    assert!(reply.get("error").is_none(), "`{operation}` was refused: {reply}");
    reply[operation].take()
}

/// The seq of the newest message up to a marker: of all, or of those that stand only in this thread.
fn covered(room: &Room, thread: Option<u64>, marker: u64) -> u64 {
    let is_covered =
        |message: &&Message| message.seq <= marker && (thread.is_none() || message.only_in() == thread);
    room.messages.iter().rfind(is_covered).map_or(0, |message| message.seq)
}

/// `unread`, `mentions` and `unread_in_threads` of these unread messages.
fn counts<'a>(user: User, unread: impl Iterator<Item = &'a &'a Message>) -> [u64; 3] {
    unread.fold([0; 3], |[all, mentions, in_threads], message| {
        let (is_mention, is_in_thread) = (message.mentions.include(user), message.only_in().is_some());
        [all + 1, mentions + u64::from(is_mention), in_threads + u64::from(is_in_thread)]
    })
}

/// Numbers that are 0 may be absent.
fn numbers<const N: usize>(told: &Value, names: [&str; N]) -> [u64; N] {
    names.map(|name| told[name].as_u64().unwrap_or(0))
}

/// So may empty lists.
fn list(told: &Value) -> impl Iterator<Item = &Value> {
    told.as_array().into_iter().flatten()
}

fn text(told: &Value) -> String {
    told.as_str().unwrap().to_owned()
}
