//! Measures the cost of pushing one event to many sessions. In the same run, a plain loop sends the same bytes
//! to the same sockets: the minimum with one system call per delivery.
//!
//! The sockets are real and use loopback. The readers are a separate process and are not counted. The node's
//! side is what `madang serve` runs from the hubs to the sockets: two worker threads and the session actors.
//! Room logs are left out, since their cost does not depend on the number of listeners.
//!
//! `cargo bench -p madang-node --bench fan_out -- [sessions …]`, or `-- rooms [sessions]` for rooms of many
//! sizes alone

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod baseline;
mod readers;
mod server;

use std::time::Duration;

use baseline::Baseline;
use bytes::Bytes;
use madang_node::edge::frame;
use readers::Readers;
use server::BenchServer;

/// The allocator of `madang`.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// The size of an event's frame in bytes.
const EVENT_BYTES: usize = 200;
const SESSIONS: [usize; 2] = [5_000, 18_000];
/// The number of sessions in the run with rooms of many sizes.
const SESSIONS_IN_ROOMS: usize = 10_000;
const ROOM_SIZES: [usize; 4] = [10, 100, 1_000, 10_000];
/// The number of events that are sent together in the second row.
const TOGETHER: usize = 16;
/// The approximate number of deliveries per measurement.
const DELIVERIES: usize = 400_000;
/// Both ways are measured in turn, so that other load on the machine affects both. For rooms of different sizes
/// the cheapest turn counts, because other load can only add time.
const TURNS: usize = 4;

fn main() {
    if readers::is_reader() {
        return readers::read();
    }
    let only_rooms = std::env::args().any(|word| word == "rooms");
    let wanted: Vec<usize> = std::env::args().skip(1).filter_map(|word| word.parse().ok()).collect();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().expect("a runtime");
    println!("events of {EVENT_BYTES} bytes; CPU of the node's process for each delivery\n");
    if only_rooms {
        return runtime.block_on(many_rooms(wanted.first().copied().unwrap_or(SESSIONS_IN_ROOMS)));
    }
    println!("sessions | events together | hubs and sessions | plain loop | ratio");
    for sessions in if wanted.is_empty() { SESSIONS.to_vec() } else { wanted } {
        runtime.block_on(one_room(sessions));
    }
    println!();
    runtime.block_on(many_rooms(SESSIONS_IN_ROOMS));
}

async fn one_room(sessions: usize) {
    let server = BenchServer::open(sessions, sessions).await;
    let mut readers = Readers::start(server.address(), sessions);
    server.wait_until_all_are_in().await;
    let baseline = Baseline::find(server.address());
    assert_eq!(baseline.sockets(), sessions, "all sockets are found");
    for together in [1, TOGETHER] {
        let rounds = (DELIVERIES / TURNS / sessions / together).max(2);
        let (mut pushed, mut plain) = (Duration::ZERO, Duration::ZERO);
        for _ in 0..TURNS {
            pushed += server.push(rounds, together, &event(), &mut readers).await;
            plain += baseline.send(rounds, &event().repeat(together), &mut readers);
        }
        let deliveries = (TURNS * rounds * together * sessions) as f64;
        let micros = |time: Duration| time.as_secs_f64() * 1e6 / deliveries;
        let ratio = pushed.as_secs_f64() / plain.as_secs_f64();
        let (pushed, plain) = (micros(pushed), micros(plain));
        println!("{sessions} | {together} | {pushed:.2} µs | {plain:.2} µs | {ratio:.2}");
    }
    server.close().await;
}

async fn many_rooms(sessions: usize) {
    println!("room size | sessions | CPU of a delivery");
    for size in ROOM_SIZES.into_iter().filter(|size| *size <= sessions) {
        let server = BenchServer::open(sessions, size).await;
        let mut readers = Readers::start(server.address(), sessions);
        server.wait_until_all_are_in().await;
        let rounds = (DELIVERIES / TURNS / sessions).max(2);
        let mut cheapest = Duration::MAX;
        for _ in 0..TURNS {
            cheapest = cheapest.min(server.push(rounds, 1, &event(), &mut readers).await);
        }
        let micros = cheapest.as_secs_f64() * 1e6 / (rounds * sessions) as f64;
        println!("{size} | {sessions} | {micros:.2} µs");
        server.close().await;
    }
}

fn event() -> Bytes {
    let header = frame::text(b"").len();
    frame::text("x".repeat(EVENT_BYTES - header - 2).as_bytes())
}
