//! Promise: after any sends, reads, edits, deletions, removals and dead leaders, each phone shows the newest unread message
//! of each of its rooms as it is now, and nothing else. Each inbox has the rooms with an unread direct message or mention,
//! and no badge is higher than their number. No phone gets a text that its user could not have read a moment before.
//!
//! The seed chooses the steps, so `make sim ARGS='--script model_says_on_three --count 100'` tries others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use madang_actors::session::views::NotificationChange;
use madang_rules::fault_switch::FaultSwitch;
use madang_service::notifications::PushMessage;
use madang_tests::people::Person;
use rand::seq::{IndexedRandom, IteratorRandom};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::script::{Script, ScriptSetup, SimCluster, get, millis, request, secs};
use crate::timeline::note;

const PEOPLE: usize = 4;
const ROUNDS: usize = 4;
const STEPS: usize = 40;
const LATER: Duration = secs(3);
/// A notification that was decided before an edit, a deletion or a removal may arrive so long after it.
const ON_ITS_WAY: Duration = secs(1);

scripts![phones_show_what_the_model_says_on_three_nodes, phones_show_what_the_model_says_on_five_nodes];

fn phones_show_what_the_model_says_on_three_nodes() -> Script {
    played(Script::nodes(3).shards(1).finds(FaultSwitch::NoticedTooEarly, "the model says"))
}

fn phones_show_what_the_model_says_on_five_nodes() -> Script {
    played(Script::nodes(5).shards(8))
}

fn played(setup: ScriptSetup) -> Script {
    setup.set("notifications.later_ms", LATER.as_millis()).run(async |cluster| {
        let mut model = Model::new(cluster).await;
        for round in 0..ROUNDS {
            for _ in 0..STEPS {
                model.step().await;
                model.wait(millis(*[0, 0, 10, 60, 400].choose(&mut rand::rng()).unwrap())).await;
            }
            if round % 2 == 1 {
                model.kill_a_leader().await;
            }
            model.wait(2 * LATER + secs(4)).await;
            model.compare().await;
        }
    })
}

/// What the manual says that phones show, and what they do show. People and rooms have numbers.
struct Model {
    cluster: SimCluster,
    people: Vec<Person>,
    rooms: Vec<ModelRoom>,
    /// By person and room: the seq and the text.
    screens: BTreeMap<(usize, usize), (u64, String)>,
    /// Screens that got a notification while a node failed. The server may not know of it, and does not withdraw it then.
    unknown: BTreeSet<(usize, usize)>,
    /// Since when a text is edited or deleted.
    gone_texts: BTreeMap<String, Instant>,
    /// How many notifications were looked at, and when.
    received: (usize, Instant),
}

#[derive(Default)]
struct ModelRoom {
    id: String,
    is_direct: bool,
    /// The read marker of each member. The first one owns a group.
    members: BTreeMap<usize, u64>,
    removed: BTreeMap<usize, Instant>,
    /// By seq, without those that are deleted.
    messages: BTreeMap<u64, ModelMessage>,
    last_message: u64,
}

struct ModelMessage {
    author: usize,
    text: String,
    mentioned: Option<usize>,
}

impl ModelRoom {
    /// Newest first.
    fn unread(&self, person: usize) -> impl Iterator<Item = (&u64, &ModelMessage)> {
        let marker = self.members.get(&person).copied().unwrap_or(u64::MAX);
        self.messages.iter().rev().filter(move |(seq, _)| **seq > marker)
    }
}

impl Model {
    /// Two groups of all, and a direct room of each with the next one.
    async fn new(cluster: SimCluster) -> Self {
        let (people, url, mut rooms) = (cluster.crowd(PEOPLE).await, cluster.any().url(), Vec::new());
        for _ in 0..2 {
            let (id, members) =
                (cluster.room_of(&Vec::from_iter(&people)).await, (0..PEOPLE).map(|one| (one, 0)));
            rooms.push(ModelRoom { id, members: members.collect(), ..ModelRoom::default() });
        }
        for (one, person) in people.iter().enumerate() {
            let phone = json!({ "type": "webhook", "address": person.user, "closes": true });
            request(person, &url, Method::POST, "/v1/me/push", phone).await.expect("a subscription");
            let other = (one + 1) % PEOPLE;
            let direct = json!({ "kind": "direct", "with": people[other].user });
            let room = request(person, &url, Method::POST, "/v1/rooms", direct).await.expect("a room");
            let (id, members) =
                (room["room"].as_str().expect("an id").to_owned(), [(one, 0), (other, 0)].into());
            rooms.push(ModelRoom { id, is_direct: true, members, ..ModelRoom::default() });
        }
        sleep(secs(1)).await;
        let (screens, unknown, gone_texts) = Default::default();
        Self { cluster, people, rooms, screens, unknown, gone_texts, received: (0, Instant::now()) }
    }

    async fn step(&mut self) {
        let room = rand::random_range(0..self.rooms.len());
        let person = *self.rooms[room].members.keys().choose(&mut rand::rng()).expect("a member");
        match rand::random_range(0..20) {
            0..=8 => self.send(person, room).await,
            9..=11 => self.read(person, room).await,
            12..=17 => self.edit_or_delete(room).await,
            _ => self.remove_or_return(room).await,
        }
    }

    /// Its author has then read the room.
    async fn send(&mut self, author: usize, room: usize) {
        let others = self.rooms[room].members.keys().copied().filter(|other| *other != author);
        let (mentioned, text) =
            (others.choose(&mut rand::rng()).filter(|_| rand::random_bool(0.3)), new_text());
        let message = json!({ "cid": text, "text": text, "mentions": self.mentions(mentioned) });
        let seq =
            self.ask(author, Method::POST, room, "/messages", message).await["seq"].as_u64().expect("a seq");
        let room = &mut self.rooms[room];
        room.messages.insert(seq, ModelMessage { author, text, mentioned });
        room.members.insert(author, seq);
        room.last_message = seq;
    }

    /// Up to any unread message.
    async fn read(&mut self, person: usize, room: usize) {
        let Some((&seq, _)) = self.rooms[room].unread(person).take(2).choose(&mut rand::rng()) else {
            return;
        };
        self.ask(person, Method::POST, room, "/read", json!({ "seq": seq })).await;
        self.rooms[room].members.insert(person, seq);
    }

    async fn edit_or_delete(&mut self, room: usize) {
        let ModelRoom { messages, members, .. } = &self.rooms[room];
        let newest =
            messages.iter().rev().filter(|(_, message)| members.contains_key(&message.author)).take(2);
        let Some((&seq, _)) = newest.choose(&mut rand::rng()) else { return };
        let ModelMessage { author, text, mentioned } =
            self.rooms[room].messages.remove(&seq).expect("a message");
        let path = format!("/messages/{seq}");
        if rand::random() {
            self.ask(author, Method::DELETE, room, &path, json!({})).await;
        } else {
            let text = new_text();
            let edit = json!({ "text": text, "mentions": self.mentions(mentioned) });
            self.ask(author, Method::PATCH, room, &path, edit).await;
            self.rooms[room].messages.insert(seq, ModelMessage { author, text, mentioned });
        }
        self.gone_texts.insert(text, Instant::now());
    }

    /// Who returns has read all that was said before.
    async fn remove_or_return(&mut self, room: usize) {
        let person = rand::random_range(1..PEOPLE);
        if self.rooms[room].is_direct {
        } else if self.rooms[room].members.remove(&person).is_some() {
            self.ask(0, Method::POST, room, "/kick", json!({ "user": self.people[person].user })).await;
            self.rooms[room].removed.insert(person, Instant::now());
        } else {
            self.ask(person, Method::POST, room, "/join", json!({})).await;
            let room = &mut self.rooms[room];
            room.removed.remove(&person);
            room.members.insert(person, room.last_message);
        }
    }

    /// In the midst of sends, edits and deletions.
    async fn kill_a_leader(&mut self) {
        let room = rand::random_range(0..self.rooms.len());
        let leader = self.cluster.leader_of_room(&self.rooms[room].id).await;
        for room in (0..self.rooms.len()).cycle().take(9) {
            let author = *self.rooms[room].members.keys().next().expect("a member");
            if rand::random_bool(0.7) {
                self.send(author, room).await
            } else {
                self.edit_or_delete(room).await
            }
            self.unknown.extend(self.clone_new_screens());
            self.receive();
        }
        self.cluster.kill(leader);
        self.wait(secs(4)).await;
        self.cluster.start_and_wait(leader).await;
        self.cluster.wait_until_balanced().await;
    }

    async fn wait(&mut self, time: Duration) {
        let until = Instant::now() + time;
        self.receive();
        while Instant::now() < until {
            sleep(millis(100).min(until - Instant::now())).await;
            self.receive();
        }
    }

    fn clone_new_screens(&self) -> Vec<(usize, usize)> {
        self.cluster.notifications()[self.received.0..]
            .iter()
            .filter(|push| push.room.is_some())
            .map(|push| self.screen_of(push))
            .collect()
    }

    /// Puts the notifications that have come on the screens.
    fn receive(&mut self) {
        let (pushes, (count, came_after)) = (self.cluster.notifications(), self.received);
        for push in pushes[count..].iter().filter(|push| push.room.is_some()) {
            let screen @ (person, room) = self.screen_of(push);
            if push.change == Some(NotificationChange::Closed) {
                self.screens.remove(&screen);
                continue;
            }
            let text = push.text.body.lines().next().unwrap_or_default().to_owned();
            let lost_at = [self.gone_texts.get(&text), self.rooms[room].removed.get(&person)];
            let is_late = lost_at.into_iter().flatten().any(|at| *at + ON_ITS_WAY < came_after);
            assert!(!is_late, "{} gets {text} after losing the right to it", push.to);
            self.screens.insert(screen, (push.seq.expect("a seq"), text));
        }
        self.received = (pushes.len(), Instant::now());
    }

    async fn compare(&mut self) {
        let mut shown = 0;
        for (number, person) in self.people.iter().enumerate() {
            let mut entries = BTreeSet::new();
            for (room, model) in self.rooms.iter().enumerate() {
                let wanted = model.unread(number).next().map(|(seq, message)| (*seq, message.text.clone()));
                let found = self.screens.get(&(number, room));
                let is_excused = self.unknown.contains(&(number, room))
                    && found.is_some_and(|(seq, _)| wanted.as_ref().is_none_or(|(unread, _)| unread < seq));
                let (user, id) = (&person.user, &model.id);
                assert!(
                    found == wanted.as_ref() || is_excused,
                    "{user} sees {found:?} of {id}; the model says {wanted:?}"
                );
                shown += usize::from(wanted.is_some());
                if model
                    .unread(number)
                    .any(|(_, message)| model.is_direct || message.mentioned == Some(number))
                {
                    entries.insert(format!("room-{id}"));
                }
            }
            let badge = self
                .cluster
                .notifications()
                .iter()
                .rfind(|push| push.to.as_str() == person.user)
                .map_or(0, |push| push.badge);
            let is_excused = self.unknown.iter().any(|(person, _)| *person == number);
            assert!(
                badge as usize <= entries.len() || is_excused,
                "{} has the badge {badge}; the model says {entries:?}",
                person.user
            );
            let inbox = get(person, &self.cluster.any().url(), "/v1/me/inbox").await.expect("the inbox");
            let unread =
                inbox["entries"].as_array().expect("entries").iter().filter(|entry| entry["unread"] == true);
            let found =
                BTreeSet::from_iter(unread.map(|entry| entry["tag"].as_str().expect("a tag").to_owned()));
            assert_eq!(found, entries, "the inbox of {}, and what the model says", person.user);
        }
        assert!(shown > 0, "not much of a test");
    }

    fn screen_of(&self, push: &PushMessage) -> (usize, usize) {
        let person = self.people.iter().position(|person| person.user == push.to.as_str());
        person.zip(self.rooms.iter().position(|room| Some(&room.id) == push.room.as_ref())).expect("a screen")
    }

    fn mentions(&self, mentioned: Option<usize>) -> Value {
        json!({ "users": Vec::from_iter(mentioned.map(|person| &self.people[person].user)) })
    }

    async fn ask(&self, person: usize, method: Method, room: usize, path: &str, body: Value) -> Value {
        let (person, path) = (&self.people[person], format!("/v1/rooms/{}{path}", self.rooms[room].id));
        let url = self.cluster.urls().into_iter().choose(&mut rand::rng()).expect("a node");
        let response = request(person, &url, method.clone(), &path, body.clone()).await;
        note(format_args!("{}: {method} {path} {body}: {response:?}", person.user));
        response.expect("a response")
    }
}

fn new_text() -> String {
    format!("{:x}", rand::random::<u64>())
}
