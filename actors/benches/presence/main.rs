//! Measures the cost of presence: 10,000 users, each in five rooms of twenty members, of whom one in a
//! hundred comes or goes every second. Prints what a listener gets and which share of a core all of it takes,
//! on one node and on two, and the same with presence switched off.
//!
//! `cargo bench -p madang-actors --bench presence -- [seconds]`

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod fake_cluster;

use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_actors::feed::dispatcher::EventDispatchers;
use madang_actors::presence::{Availability, VisiblePresence};
use madang_actors::runtime::cluster_port::ClusterPort;
use madang_actors::runtime::options::{ActorOptions, OnOff, PresenceOptions};
use madang_actors::session::feed_position::Positions;
use madang_actors::session::hub::{HubOptions, Hubs};
use madang_actors::session::outbound::{Outbound, frame};
use madang_actors::session::shed::{ShedClass, ShedLevel};
use madang_actors::session::views::{PageNotification, RoomView, WatchEnd};
use madang_actors::signals::live_parts::LivePart;
use madang_actors::signals::typing::Typing;
use madang_actors::{ActorParts, Actors, FrameEncoder};
use madang_model::id::{RoomId, SessionId, UserId};
use madang_model::row::{
    AccountNotifications, Blocked, NotificationSubject, PresenceRow, Relation, RoomNotifications,
    SectionsRow, Switch, UnreadCounts, Until,
};
use madang_rules::event::RoomEvent;

use fake_cluster::BenchCluster;
use madang_actors::session::views::Signals;

const PEOPLE: usize = 10_000;
const ROOMS_EACH: usize = 5;
const ROOM_MEMBERS: usize = 20;
/// One in a hundred users changes every second, spread over several steps.
const CHANGES_PER_SECOND: usize = PEOPLE / 100;
const STEPS_PER_SECOND: usize = 20;
/// Short, so that a user who leaves is announced as offline.
const GRACE_MS: u64 = 10;

/// Encodes lines that are as long as the protocol's.
struct Lines;

impl FrameEncoder for Lines {
    fn skip(&self, _: &RoomId, _: u64, _: u64) -> Bytes {
        Bytes::new()
    }

    fn crowd(&self, _: &RoomId, _: u64, _: &Signals) -> Bytes {
        Bytes::new()
    }

    fn unwatched(&self, _: &RoomId, _: WatchEnd) -> Bytes {
        Bytes::new()
    }

    fn presence(&self, user: &UserId, shown: &VisiblePresence) -> Bytes {
        match shown.state {
            Availability::Online => format!(r#"{{"presence":{{"user":"{user}","state":"online"}}}}"#).into(),
            Availability::Idle | Availability::Offline => {
                let at = shown.last_active_ms.unwrap_or_default();
                format!(r#"{{"presence":{{"user":"{user}","state":"offline","last_active_ms":{at}}}}}"#)
                    .into()
            }
        }
    }

    fn lines(&self, lines: &[Bytes]) -> Bytes {
        frame::text(&lines.join(&b'\n'))
    }

    fn event(&self, _: &RoomEvent) -> Bytes {
        Bytes::new()
    }

    fn room_added(&self, _: RoomView) -> Bytes {
        Bytes::new()
    }

    fn room_removed(&self, _: &RoomId) -> Bytes {
        Bytes::new()
    }

    fn read(&self, _: &RoomId, _: UnreadCounts) -> Bytes {
        Bytes::new()
    }

    fn my_notifications(&self, _: AccountNotifications) -> Bytes {
        Bytes::new()
    }

    fn my_room(&self, _: &RoomId, _: Until, _: u64, _: RoomNotifications) -> Bytes {
        Bytes::new()
    }

    fn inbox(&self, _: u32, _: &[NotificationSubject]) -> Bytes {
        Bytes::new()
    }

    fn notification(&self, _: &PageNotification) -> Bytes {
        Bytes::new()
    }

    fn receipt(&self, _: &RoomId, _: &UserId, _: u64, _: u64) -> Bytes {
        Bytes::new()
    }

    fn contact(&self, _: &UserId, _: Relation, _: u64) -> Bytes {
        Bytes::new()
    }

    fn sections(&self, _: &SectionsRow) -> Bytes {
        Bytes::new()
    }

    fn saved(&self, _: &RoomId, _: u64, _: Switch) -> Bytes {
        Bytes::new()
    }

    fn block(&self, _: &UserId, _: Blocked) -> Bytes {
        Bytes::new()
    }

    fn my_presence(&self, _: &PresenceRow) -> Bytes {
        Bytes::new()
    }

    fn typing(&self, _: &RoomId, _: &UserId, _: Typing) -> Bytes {
        Bytes::new()
    }

    fn part(&self, _: &LivePart) -> Bytes {
        Bytes::new()
    }

    fn shed(&self, _: &RoomId, _: ShedLevel, _: &[ShedClass], _: u64) -> Bytes {
        Bytes::new()
    }

    fn head(&self, _: &RoomId, _: u64) -> Bytes {
        Bytes::new()
    }

    fn profile_changed(&self, _: &UserId) -> Bytes {
        Bytes::new()
    }

    fn size(&self, _: &RoomId, _: u64) -> Bytes {
        Bytes::new()
    }

    fn cursor(&self, _: &Positions) -> Bytes {
        Bytes::new()
    }
}

/// One node with its share of the users.
struct Node {
    _cluster: Arc<BenchCluster>,
    actors: Actors,
    _hubs: Hubs,
    listeners: Vec<Outbound>,
}

/// What all listeners got.
#[derive(Default)]
struct Heard {
    frames: usize,
    bytes: usize,
}

fn user(number: usize) -> UserId {
    UserId::parse(&format!("user{number:05}")).expect("a user id")
}

fn session(number: usize) -> SessionId {
    SessionId((number as u128 + 1).to_be_bytes())
}

/// Each user is in one room with their neighbours by number, in one with every hundredth user, and so on. The
/// members of a room are always the same users.
fn rooms_of(number: usize) -> Vec<RoomId> {
    let rooms = PEOPLE / ROOM_MEMBERS;
    let row = |row: usize| {
        let room = match row {
            0 => number / ROOM_MEMBERS,
            row => (number * (2 * row + 1) + number / rooms) % rooms,
        };
        RoomId((((row as u128) << 64) | room as u128).to_be_bytes())
    };
    (0..ROOMS_EACH).map(row).collect()
}

async fn start(cluster: Arc<BenchCluster>, switch: OnOff, here: impl Iterator<Item = usize>) -> Node {
    let dispatchers = EventDispatchers::new(cluster.clone() as Arc<dyn ClusterPort>);
    let hubs = Hubs::new(HubOptions::default(), Some(Arc::new(dispatchers.clone())));
    let presence = PresenceOptions { switch, grace_ms: GRACE_MS, ..PresenceOptions::default() };
    let parts = ActorParts {
        cluster: cluster.clone(),
        hubs: hubs.clone(),
        dispatchers,
        encoder: Arc::new(Lines),
        viewer: cluster.clone(),
    };
    let actors =
        Actors::start(parts, ActorOptions { presence, ..ActorOptions::default() }).await.expect("actors");
    let hub = hubs.local();
    let mut listeners = Vec::new();
    for number in here {
        let outbound = Outbound::new(1 << 20);
        let key = hub.register(outbound.clone(), user(number), session(number)).expect("a key");
        rooms_of(number).into_iter().for_each(|room| hub.join(key, &[(room, 0)]));
        actors.presence().opened(&user(number), session(number));
        listeners.push(outbound);
    }
    Node { _cluster: cluster, actors, _hubs: hubs, listeners }
}

impl Node {
    fn take(&self, heard: &mut Heard) {
        for listener in &self.listeners {
            while let Some(Ok(bytes)) = listener.write_batch(|slices| {
                heard.frames += slices.len();
                Ok::<_, Infallible>(slices.iter().map(|slice| slice.len()).sum())
            }) {
                heard.bytes += bytes;
            }
        }
    }
}

/// The processor time of this process, in seconds.
fn cpu_s() -> f64 {
    let stat = std::fs::read_to_string("/proc/self/stat").expect("a Linux machine");
    let (_, fields) = stat.rsplit_once(')').expect("a name in brackets");
    let mut fields = fields.split_whitespace().skip(11);
    let mut ticks = || fields.next().and_then(|field| field.parse::<f64>().ok()).expect("ticks");
    (ticks() + ticks()) / 100.0
}

/// Measures while users come and go. With `changes` of 0 nobody does, which gives the constant cost.
async fn measure(nodes: usize, switch: OnOff, changes: usize, seconds: usize) {
    let members: HashMap<UserId, Vec<RoomId>> =
        (0..PEOPLE).map(|number| (user(number), rooms_of(number))).collect();
    let members = Arc::new(members);
    let clusters: Vec<Arc<BenchCluster>> = (1..=nodes as u64)
        .map(|node| BenchCluster::new(node, nodes as u64, members.clone(), ROOM_MEMBERS as u64))
        .collect();
    let mut all = Vec::new();
    for (index, cluster) in clusters.iter().enumerate() {
        all.push(start(cluster.clone(), switch, (index..PEOPLE).step_by(nodes)).await);
    }
    if let [one, two] = clusters.as_slice() {
        one.link(two);
    }
    // Until all users are known on all nodes and were announced.
    tokio::time::sleep(Duration::from_secs(5)).await;
    all.iter().for_each(|node| node.take(&mut Heard::default()));
    let sent_before: usize = clusters.iter().map(|cluster| *cluster.sent.lock()).sum();
    let (began, cpu_before, mut heard) = (Instant::now(), cpu_s(), Heard::default());
    let per_step = changes / STEPS_PER_SECOND;
    let mut next = 0_usize;
    for step in 0..seconds * STEPS_PER_SECOND {
        for _ in 0..per_step {
            // A user who left half a second ago comes back, or another one leaves.
            let (leaves, number) = (next.is_multiple_of(2), (next / 2 * 7_919) % PEOPLE);
            let back = (next / 2).checked_sub(changes / 4).map(|turn| (turn * 7_919) % PEOPLE);
            next += 1;
            if leaves {
                all[number % nodes].actors.presence().closed(&user(number), session(number));
            } else if let Some(number) = back {
                all[number % nodes].actors.presence().opened(&user(number), session(number));
            }
        }
        let due = began + Duration::from_secs_f64((step + 1) as f64 / STEPS_PER_SECOND as f64);
        tokio::time::sleep_until(due.into()).await;
        if step % STEPS_PER_SECOND == 0 {
            all.iter().for_each(|node| node.take(&mut heard));
        }
    }
    let (took, cpu) = (began.elapsed().as_secs_f64(), cpu_s() - cpu_before);
    all.iter().for_each(|node| node.take(&mut heard));
    let sent: usize = clusters.iter().map(|cluster| *cluster.sent.lock()).sum::<usize>() - sent_before;
    let per_observer = |count: usize| count as f64 / PEOPLE as f64 / took;
    println!(
        "| {nodes} | {} | {changes} | {:.2} | {:.0} | {:.1} | {:.1} % |",
        if switch == OnOff::On { "on" } else { "off" },
        per_observer(heard.frames),
        per_observer(heard.bytes),
        sent as f64 / took / 1_000.0,
        100.0 * cpu / took,
    );
    for node in all {
        node.actors.stop().await;
    }
}

fn main() {
    let seconds = std::env::args().filter_map(|argument| argument.parse().ok()).next().unwrap_or(20);
    println!("{PEOPLE} people, each in {ROOMS_EACH} rooms of {ROOM_MEMBERS}; {seconds} s a row\n");
    println!(
        "| nodes | presence | changes/s | frames/s per observer | bytes/s per observer | kB/s between nodes | of a core |"
    );
    println!("|---|---|---|---|---|---|---|");
    let rows = [
        (1, OnOff::Off, CHANGES_PER_SECOND),
        (1, OnOff::On, 0),
        (1, OnOff::On, CHANGES_PER_SECOND),
        (2, OnOff::On, 0),
        (2, OnOff::On, CHANGES_PER_SECOND),
    ];
    for (nodes, switch, changes) in rows {
        actix_rt::System::new().block_on(measure(nodes, switch, changes, seconds));
    }
}
