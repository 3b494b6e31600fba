//! The people of one group, their rooms, and what those who are online do. The shares are the defaults of
//! `madang-loadtest drill life`. Unlike the drill, a circle knows what each connection and each phone must receive.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientConnection, ClientEventKind, PushFeed, SendMessage, ServerPush};
use madang_service::notifications::PushMessage;
use madang_tests::people::{LIMIT, Person};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep_until};

use crate::script::{SimCluster, request};
use crate::scripts::crowds::subscribe;

/// The first members are online, and the others are offline with a phone.
pub(super) const MEMBERS: usize = 6;
pub(super) const ONLINE: usize = 2;

/// The share of messages that go to direct rooms.
const DIRECT: f64 = 0.7;
/// The share of messages before which the sender types, and after which the sender marks a room as read.
const TYPED: f64 = 0.3;
const READ: f64 = 0.2;
/// The share of messages after which somebody with a phone connects, reads the room and disconnects.
const VISITED: f64 = 0.02;
/// The share of messages after which the sender disconnects, until the next message is due.
const LEFT: f64 = 0.005;

const TEXT: &str = "Shall we have noodles at the market at noon?";

pub(super) struct Circle<'a> {
    cluster: SimCluster,
    number: usize,
    people: &'a [Person],
    /// The group, then a direct room of each member who is online with each other member.
    rooms: Vec<CircleRoom>,
    online: [OnlineMember; ONLINE],
}

#[derive(Default)]
struct CircleRoom {
    id: String,
    members: Vec<usize>,
    /// The seq of its newest message.
    newest: Cell<u64>,
    /// The same, if it was sent under load and nobody with a phone has read it.
    unread: Cell<Option<u64>>,
}

#[derive(Default)]
struct OnlineMember {
    /// Waits here between two messages.
    connection: Cell<Option<ClientConnection>>,
    /// Of this connection and the earlier ones.
    feeds: RefCell<Vec<PushFeed>>,
    /// The cids that were sent since it has connected, and have not arrived.
    awaited: RefCell<BTreeSet<String>>,
}

impl<'a> Circle<'a> {
    /// Makes the rooms, subscribes the phones, and connects the others. These write once to each of their rooms, so that
    /// what only a first message costs is not counted.
    pub(super) async fn found(cluster: SimCluster, number: usize, people: &'a [Person]) -> Self {
        let url = &cluster.any().url();
        join_all(people[ONLINE..].iter().map(|person| subscribe(person, url))).await;
        let id = cluster.room_of(&Vec::from_iter(people)).await;
        let mut rooms = vec![CircleRoom { id, members: (0..MEMBERS).collect(), ..CircleRoom::default() }];
        for (one, other) in (0..ONLINE).flat_map(|one| (one + 1..MEMBERS).map(move |other| (one, other))) {
            let wanted = json!({ "kind": "direct", "with": people[other].user });
            let room = request(&people[one], url, Method::POST, "/v1/rooms", wanted).await.expect("a room");
            let id = room["room"].as_str().expect("an id").to_owned();
            rooms.push(CircleRoom { id, members: vec![one, other], ..CircleRoom::default() });
        }
        let circle = Self { cluster, number, people, rooms, online: Default::default() };
        for member in 0..ONLINE {
            let connection = circle.connection_of(member).await;
            join_all(circle.rooms_of(member).into_iter().map(|room| circle.send(&connection, room))).await;
            circle.online[member].connection.set(Some(connection));
        }
        circle
    }

    /// A member who is online sends a message at each of these times, and does what goes with it. `seed` decides what that
    /// is, so the load is the same with every seed of the simulator.
    pub(super) async fn talk(&self, member: usize, seed: u64, times: impl Iterator<Item = Instant>) {
        let (rooms, mut chance) = (self.rooms_of(member), StdRng::seed_from_u64(seed));
        for due in times {
            sleep_until(due).await;
            let [room, read_room] = [(); 2].map(|()| {
                rooms[if chance.random_bool(DIRECT) { chance.random_range(1..rooms.len()) } else { 0 }]
            });
            let [types, reads, is_visited, leaves] =
                [TYPED, READ, VISITED, LEFT].map(|share| chance.random_bool(share));
            let connection = self.connection_of(member).await;
            if types {
                // As a page does, the sender does not wait for the response.
                let typing = json!({ "room": room.id, "on": true });
                let _ = connection.begin("typing", &typing).await.expect("a connection");
            }
            self.send(&connection, room).await;
            room.unread.set(Some(room.newest.get()));
            if reads {
                mark_read(&connection, read_room).await;
            }
            if is_visited && let Some(visitor) = room.online_and_phones().1.choose(&mut chance) {
                self.visit(*visitor, room).await;
            }
            if leaves {
                connection.close().await;
            } else {
                self.online[member].connection.set(Some(connection));
            }
        }
    }

    /// The name of each push that has arrived since the last call.
    pub(super) fn take_pushes(&self) -> Vec<String> {
        let mut names = Vec::new();
        for member in &self.online {
            for feed in member.feeds.borrow_mut().iter_mut() {
                let pushes = std::iter::from_fn(|| feed.try_next());
                names.extend(pushes.filter_map(|(_, push)| member.receive(push)));
            }
        }
        names
    }

    /// Each open connection has its messages, and each phone the newest unread message of its direct rooms.
    pub(super) fn assert_all_arrived(&self, notifications: &[PushMessage]) {
        for (member, person) in self.online.iter().zip(self.people) {
            let (has_left, awaited) = (member.connection.take().is_none(), member.awaited.take());
            assert!(has_left || awaited.is_empty(), "{} has not received {awaited:?}", person.user);
        }
        for room in &self.rooms {
            let (&[phone], Some(seq)) = (room.online_and_phones().1, room.unread.get()) else { continue };
            let user = &self.people[phone].user;
            let has_arrived = notifications.iter().any(|it| {
                it.seq == Some(seq) && it.room.as_ref() == Some(&room.id) && it.to.as_str() == user
            });
            assert!(has_arrived, "{user} was not notified of seq {seq} in {}", room.id);
        }
    }

    fn rooms_of(&self, member: usize) -> Vec<&CircleRoom> {
        self.rooms.iter().filter(|room| room.members.contains(&member)).collect()
    }

    async fn connection_of(&self, member: usize) -> ClientConnection {
        let online = &self.online[member];
        if let Some(connection) = online.connection.take() {
            return connection;
        }
        let (connection, feed) = self.people[member].listen(&self.url_of(member)).await;
        online.feeds.borrow_mut().push(feed);
        online.awaited.borrow_mut().clear();
        connection
    }

    async fn send(&self, connection: &ClientConnection, room: &CircleRoom) {
        let cid = format!("{:x}", rand::random::<u64>());
        for member in room.online_and_phones().0 {
            self.online[*member].awaited.borrow_mut().insert(cid.clone());
        }
        let message = SendMessage { room: &room.id, cid: &cid, text: TEXT, after: None };
        let seq = connection.send(message, LIMIT).await.expect("an ack").seq;
        room.newest.set(room.newest.get().max(seq));
    }

    async fn visit(&self, member: usize, room: &CircleRoom) {
        let connection = self.people[member].connect(&self.url_of(member)).await.expect("a connection");
        connection.rooms(None, LIMIT).await.expect("the rooms");
        room.unread.set(None);
        mark_read(&connection, room).await;
        connection.close().await;
    }

    /// Nine circles in a row have their two senders at each pair of nodes, as a random choice has on average.
    fn url_of(&self, member: usize) -> String {
        let mut urls = self.cluster.urls();
        urls.swap_remove((self.number + member * (self.number / urls.len())) % urls.len())
    }
}

impl CircleRoom {
    fn online_and_phones(&self) -> (&[usize], &[usize]) {
        self.members.split_at(self.members.partition_point(|member| *member < ONLINE))
    }
}

impl OnlineMember {
    /// Returns the name of a push that belongs to the load.
    fn receive(&self, push: ServerPush) -> Option<String> {
        match push {
            ServerPush::Event(event) => {
                let ClientEventKind::Message { cid, .. } = &event.kind else { return None };
                self.awaited.borrow_mut().remove(cid);
                Some("message".to_owned())
            }
            ServerPush::Other(name, _) => Some(name),
            _ => None,
        }
    }
}

async fn mark_read(connection: &ClientConnection, room: &CircleRoom) {
    let marker = json!({ "room": room.id, "seq": room.newest.get() });
    connection.call::<Value>("mark_read", &marker, LIMIT).await.expect("a read marker");
}
