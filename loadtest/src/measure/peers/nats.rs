//! The loads on NATS: a server of its own, and clients that do what those of madang do.

use std::net::SocketAddrV4;
use std::path::Path;
use std::pin::pin;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use async_nats::Client;
use futures_util::StreamExt;
use tokio::task::JoinSet;

use super::{DELAYS_RATE, PeerFigures, PeerKind, PeerLoad};
use crate::chat::Payload;
use crate::latency::Latencies;
use crate::local::free_addresses;
use crate::measure::program::Program;
use crate::process::cpu_time;

const STARTS_WITHIN: Duration = Duration::from_secs(10);
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// Until all clients listen.
const LISTENING_AFTER: Duration = Duration::from_secs(1);
/// A stream that keeps all messages on the disk.
const STREAM: &str = r#"{"name":"rooms","subjects":["room.>"],"storage":"file","num_replicas":1}"#;

/// When a load begins, and when it counts.
#[derive(Clone, Copy)]
struct LoadTimes {
    talks: Instant,
    counts: Instant,
    ends: Instant,
}

/// What a client has seen while it counted: acks or deliveries, and how long they took.
type NatsTotals = (u64, Latencies);

/// Starts a server with an empty folder, and puts the load on it.
pub(super) async fn measure(load: PeerLoad, folder: &Path) -> anyhow::Result<PeerFigures> {
    let address = free_addresses(1)?.first().context("no address")?.http;
    let mut command = Command::new("nats-server");
    command.args(["--addr", &address.ip().to_string(), "--port", &address.port().to_string()]);
    command.arg("--jetstream").arg("--store_dir").arg(folder).stdout(Stdio::null()).stderr(Stdio::null());
    let server = Program::start(&mut command).context("it comes with Debian's package nats-server")?;
    let first = first_client(address).await?;
    let made = first.request("$JS.API.STREAM.CREATE.rooms", STREAM.into()).await?;
    ensure!(!contains(&made.payload, b"\"error\""), "no stream: {:?}", made.payload);

    let mut clients = Vec::new();
    for _ in 0..load.users {
        clients.push(async_nats::connect(address.to_string()).await?);
    }
    let talks = Instant::now() + LISTENING_AFTER;
    let counts = talks + load.warm_up;
    let times = LoadTimes { talks, counts, ends: counts + load.lasts };
    let mut users = JoinSet::new();
    for (user, client) in clients.into_iter().enumerate() {
        match load.kind {
            PeerKind::Acks => users.spawn(send(client, user, load, times)),
            PeerKind::Deliveries => users.spawn(talk(client, user, load, times)),
            PeerKind::Delays => users.spawn(listen(client, user, load, times)),
        };
    }
    tokio::time::sleep_until(times.counts.into()).await;
    let before = cpu_time(server.pid()).context("the server has ended")?;
    tokio::time::sleep_until(times.ends.into()).await;
    let cpu = cpu_time(server.pid()).context("the server has ended")?.saturating_sub(before);
    let (mut count, mut latencies) = (0, Latencies::default());
    while let Some(seen) = users.join_next().await {
        let (of_user, their) = seen??;
        count += of_user;
        latencies.merge(&their);
    }
    Ok(PeerFigures::new(count, load.lasts, cpu, latencies.summary().p99_us))
}

async fn first_client(address: SocketAddrV4) -> anyhow::Result<Client> {
    let begun = Instant::now();
    loop {
        match async_nats::connect(address.to_string()).await {
            Ok(client) => return Ok(client),
            Err(error) => ensure!(begun.elapsed() < STARTS_WITHIN, "nats-server does not answer: {error}"),
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

/// Sends the next message when the last one is in the stream.
async fn send(client: Client, user: usize, load: PeerLoad, times: LoadTimes) -> anyhow::Result<NatsTotals> {
    let (subject, mut latencies) = (format!("room.{user}"), Latencies::default());
    tokio::time::sleep_until(times.talks.into()).await;
    for number in 0.. {
        let sent = Instant::now();
        let ack = client.request(subject.clone(), text(user, number, load).into()).await?;
        ensure!(contains(&ack.payload, b"\"seq\""), "refused: {:?}", ack.payload);
        let now = Instant::now();
        if now >= times.ends {
            break;
        }
        if now >= times.counts {
            latencies.record(now - sent);
        }
    }
    Ok((latencies.summary().count, latencies))
}

/// Hears everybody in the room, and sends the next message on hearing the last own one. The server keeps nothing.
async fn talk(client: Client, user: usize, load: PeerLoad, times: LoadTimes) -> anyhow::Result<NatsTotals> {
    let (subject, own) = (format!("talk.{}", user / load.room_size), format!("{user} "));
    let mut heard = client.subscribe(subject.clone()).await?;
    client.flush().await?;
    tokio::time::sleep_until(times.talks.into()).await;
    let (mut latencies, mut number, mut count) = (Latencies::default(), 0, 0);
    let mut sent = Instant::now();
    client.publish(subject.clone(), text(user, number, load).into()).await?;
    while let Some(message) = heard.next().await {
        let now = Instant::now();
        if now >= times.ends {
            break;
        }
        let counts = now >= times.counts;
        count += u64::from(counts);
        if message.payload.starts_with(own.as_bytes()) {
            if counts {
                latencies.record(now - sent);
            }
            (sent, number) = (now, number + 1);
            client.publish(subject.clone(), text(user, number, load).into()).await?;
        }
    }
    Ok((count, latencies))
}

/// Hears the first user, who sends at a fixed rate.
async fn listen(client: Client, user: usize, load: PeerLoad, times: LoadTimes) -> anyhow::Result<NatsTotals> {
    const SUBJECT: &str = "talk.all";
    let mut heard = client.subscribe(SUBJECT).await?;
    client.flush().await?;
    let mut due = tokio::time::interval_at(times.talks.into(), Duration::from_secs(1) / DELAYS_RATE);
    let mut end = pin!(tokio::time::sleep_until(times.ends.into()));
    let (mut latencies, mut number) = (Latencies::default(), 0);
    loop {
        tokio::select! {
            () = &mut end => return Ok((latencies.summary().count, latencies)),
            _ = due.tick(), if user == 0 => {
                let payload = Payload { user, number, sent: times.talks.elapsed() };
                client.publish(SUBJECT, payload.text(load.text_bytes).into()).await?;
                number += 1;
            }
            message = heard.next() => {
                let (now, message) = (Instant::now(), message.context("nats-server has gone")?);
                let payload = Payload::read(str::from_utf8(&message.payload)?).context("a text was changed")?;
                if now >= times.counts {
                    latencies.record(payload.took(times.talks, now));
                }
            }
        }
    }
}

fn text(user: usize, number: u64, load: PeerLoad) -> String {
    Payload { user, number, sent: Duration::ZERO }.text(load.text_bytes)
}

fn contains(payload: &[u8], part: &[u8]) -> bool {
    payload.windows(part.len()).any(|found| found == part)
}
