//! The people of one group, their rooms, and what those who are online do.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use crate::client::{ClientConnection, NodeUrls, Pushes, SendMessage};
use crate::drill::push_service::subscribe_phone;
use crate::latency::Latencies;
use crate::scenario::Crowd;
use crate::words::sentence;

/// So many of five recipients are offline with a phone.
pub(super) const OFFLINE_OF_FIVE: usize = 4;
/// The share of messages before which the sender types, and after which the sender marks a room as read.
const TYPED: f64 = 0.3;
const READ: f64 = 0.2;
/// The share of messages after which somebody with a phone connects, reads the room and disconnects.
const VISITED: f64 = 0.02;
/// The share of messages after which the sender disconnects, until the next message is due.
const LEFT: f64 = 0.005;
/// How long one request may take.
const COMMAND: Duration = Duration::from_secs(20);

/// What all senders share.
pub(super) struct LifeLoad {
    pub(super) nodes: NodeUrls,
    /// By the number of the user.
    pub(super) tokens: Vec<String>,
    /// The time between two messages of one sender.
    pub(super) every: Duration,
    pub(super) direct_percent: usize,
    pub(super) only_messages: bool,
    pub(super) counts: Mutex<LifeCounts>,
}

/// What the senders have counted in the current period.
#[derive(Default)]
pub(super) struct LifeCounts {
    /// From when a message was due to its ack.
    pub(super) acks: Latencies,
    /// The recipients with a phone of all those messages.
    pub(super) to_phones: u64,
    pub(super) failed: u64,
    pub(super) first_error: Option<String>,
}

/// A group. Its first members are online, and the others have a phone.
pub(super) struct Circle {
    /// For each member who is online: the group, then a direct room with each other member.
    rooms: Vec<Vec<CircleRoom>>,
    /// The number of the first member among all users.
    first: usize,
    /// The seq of the newest message of each room that has one.
    newest: Mutex<HashMap<String, u64>>,
}

struct CircleRoom {
    room: String,
    /// The numbers of its members who have a phone.
    phones: Vec<usize>,
}

impl Circle {
    /// Makes the rooms of `members` users from the number `first` on, and subscribes the phones.
    pub(super) async fn found(
        crowd: &Crowd,
        first: usize,
        members: usize,
        online: usize,
    ) -> anyhow::Result<Self> {
        let (all, phones) = (first..first + members, first + online..first + members);
        let group = crowd.hall(&format!("group {first}"), all.clone()).await?.room;
        let mut rooms = Vec::new();
        for user in first..first + online {
            let mut own = vec![CircleRoom { room: group.clone(), phones: phones.clone().collect() }];
            for other in all.clone().filter(|other| *other != user) {
                let room = crowd.direct(user, other).await?.room;
                own.push(CircleRoom {
                    room,
                    phones: Vec::from_iter(phones.contains(&other).then_some(other)),
                });
            }
            rooms.push(own);
        }
        for user in phones {
            subscribe_phone(crowd, user).await?;
        }
        Ok(Self { rooms, first, newest: Mutex::default() })
    }

    /// A member who is online sends on a schedule, until the task is aborted. A request that fails is counted, and is
    /// not retried.
    pub(super) async fn talk(self: Arc<Self>, member: usize, mut due: Instant, load: Arc<LifeLoad>) {
        let mut chance = StdRng::seed_from_u64((self.first + member) as u64);
        let mut connection = None;
        loop {
            tokio::time::sleep_until(due.into()).await;
            if let Err(error) = self.take_turn(member, due, &load, &mut connection, &mut chance).await {
                let mut counts = load.counts.lock();
                counts.failed += 1;
                counts.first_error.get_or_insert_with(|| format!("{error:#}"));
            }
            due += load.every;
        }
    }

    /// Sends one message, and does what goes with it. `kept` is the member's connection between two messages.
    async fn take_turn(
        &self,
        member: usize,
        due: Instant,
        load: &LifeLoad,
        kept: &mut Option<ClientConnection>,
        chance: &mut StdRng,
    ) -> anyhow::Result<()> {
        let rooms = self.rooms.get(member).context("a member who is not online")?;
        let CircleRoom { room, phones } = load.choose(rooms, chance)?;
        let [types, reads, is_visited, leaves] =
            [TYPED, READ, VISITED, LEFT].map(|share| !load.only_messages && chance.random_bool(share));
        let open = match kept.take().filter(|connection| connection.closed().is_none()) {
            Some(connection) => connection,
            None => load.connect(self.first + member).await?,
        };
        let connection = &*kept.insert(open);
        if types {
            // As a page does, the sender does not wait for the response.
            let _ = connection.begin("typing", &json!({ "room": room, "on": true })).await?;
        }
        let (cid, text) = (format!("{:x}", chance.random::<u64>()), sentence(chance));
        let seq =
            connection.send(SendMessage { room, cid: &cid, text: &text, after: None }, COMMAND).await?.seq;
        self.newest.lock().insert(room.clone(), seq);
        {
            let mut counts = load.counts.lock();
            counts.acks.record(due.elapsed());
            counts.to_phones += phones.len() as u64;
        }
        if reads {
            let read = &load.choose(rooms, chance)?.room;
            self.mark_read(connection, read).await?;
        }
        if is_visited && !phones.is_empty() {
            let user = *phones.get(chance.random_range(0..phones.len())).context("no such phone")?;
            let visitor = load.connect(user).await?;
            visitor.rooms(None, COMMAND).await?;
            self.mark_read(&visitor, room).await?;
            visitor.close().await;
        }
        if leaves && let Some(connection) = kept.take() {
            connection.close().await;
        }
        Ok(())
    }

    async fn mark_read(&self, connection: &ClientConnection, room: &str) -> anyhow::Result<()> {
        let newest = self.newest.lock().get(room).copied();
        if let Some(seq) = newest {
            connection.call::<Value>("mark_read", &json!({ "room": room, "seq": seq }), COMMAND).await?;
        }
        Ok(())
    }
}

impl LifeLoad {
    /// The group, which is the first of these rooms, or one of the direct rooms.
    fn choose<'a>(&self, rooms: &'a [CircleRoom], chance: &mut StdRng) -> anyhow::Result<&'a CircleRoom> {
        let is_direct = chance.random_range(0..100_usize) < self.direct_percent;
        rooms.get(if is_direct { chance.random_range(1..rooms.len()) } else { 0 }).context("no such room")
    }

    async fn connect(&self, user: usize) -> anyhow::Result<ClientConnection> {
        let token = self.tokens.get(user).context("no such user")?;
        // The first members of all groups would share a node if the size of a group were a multiple of the nodes.
        let node = self.nodes.home(rand::random_range(0..self.nodes.len()));
        Ok(ClientConnection::connect(node, token, Pushes::Ignored, COMMAND).await?.0)
    }
}
