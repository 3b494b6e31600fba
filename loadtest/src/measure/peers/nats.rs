//! The loads on NATS: servers of their own, and clients that do what those of madang do.
//!
//! Members subscribe to the subjects of their rooms with one wildcard, which is the cheapest way: they get a message
//! before it is stored.

use std::path::Path;
use std::pin::pin;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use async_nats::{Client, Subscriber};
use futures_util::StreamExt;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until, timeout};

use super::figures::{PeerTurn, idle_cores};
use super::loads::{NatsMode, PeerRun, TEXT_BYTES};
use crate::chat::{Load, Payload, Vocabulary, due};
use crate::latency::Latencies;
use crate::local::LocalAddress;
use crate::process::{cpu_time, ended_children_cpu_time};
use crate::program::{self, Program};

const STARTS_WITHIN: Duration = Duration::from_secs(30);
/// Servers without a leader do not answer.
const ASK_WITHIN: Duration = Duration::from_secs(1);
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// Until all servers know who listens.
const LISTENING_AFTER: Duration = Duration::from_secs(1);
const NOT_INSTALLED: &str =
    "docs/loadtest.md says how to install nats-server; --without-nats measures without it";

/// One user of a load.
struct NatsMember {
    client: Client,
    user: usize,
    /// Begins the subjects of its rooms.
    subject: String,
    run: PeerRun,
    mode: NatsMode,
    words: Vocabulary,
    /// When the first message is sent; texts tell time from here.
    talks: Instant,
}

/// Whether the installed server knows `sync_interval`, which came with its version 2.10.
pub(super) async fn can_sync() -> anyhow::Result<bool> {
    let folder = tempfile::tempdir()?;
    let mut command = server_command(NatsMode::Synced, folder.path())?;
    Ok(program::run(command.arg("-t")).await.context(NOT_INSTALLED)?.success())
}

/// Starts servers with empty folders, and puts the load on them.
pub(super) async fn measure(
    run: PeerRun,
    mode: NatsMode,
    words: &Vocabulary,
    addresses: &[LocalAddress],
) -> anyhow::Result<PeerTurn> {
    let folder = tempfile::tempdir()?;
    let servers = addresses.iter().map(|address| start(address, addresses, mode, folder.path()));
    let servers = servers.collect::<anyhow::Result<Vec<Program>>>()?;
    for address in addresses {
        wait_for_stream(address, addresses.len()).await?;
    }
    let mut clients = Vec::new();
    for (user, address) in (0..run.load.plan.users).zip(addresses.iter().cycle()) {
        let client = async_nats::connect(address.http.to_string()).await?;
        let prefix = if mode == NatsMode::Relayed { "talk" } else { "room" };
        let subject = format!("{prefix}.{}", run.load.plan.room_of(user));
        clients.push((user, client.subscribe(format!("{subject}.*")).await?, client, subject));
    }
    let talks = Instant::now() + LISTENING_AFTER;
    let mut members = JoinSet::new();
    for (user, heard, client, subject) in clients {
        members
            .spawn(NatsMember { client, user, subject, run, mode, words: words.clone(), talks }.live(heard));
    }
    let used = || {
        let of_servers = servers.iter().map(|server| cpu_time(server.pid())).sum::<Option<Duration>>();
        of_servers.zip(cpu_time(std::process::id())).context("nats-server has ended")
    };
    sleep_until((talks + run.warm_up()).into()).await;
    let (servers_before, own_before) = used()?;
    sleep_until((talks + run.warm_up() + run.lasts).into()).await;
    let (servers_after, own_after) = used()?;
    let (mut acks, mut deliveries) = (Latencies::default(), Latencies::default());
    while let Some(seen) = members.join_next().await {
        let (acked, heard) = seen??;
        acks.merge(&acked);
        deliveries.merge(&heard);
    }
    let others = ended_children_cpu_time()?;
    drop(servers);
    Ok(PeerTurn {
        lasts: run.lasts,
        acks: acks.summary().into(),
        deliveries: deliveries.summary().into(),
        room_size: run.load.plan.room_size,
        cpu: ended_children_cpu_time()?.saturating_sub(others + servers_before),
        idle_cores: idle_cores(
            (servers_after + own_after).saturating_sub(servers_before + own_before),
            run.lasts,
        ),
        ..PeerTurn::default()
    })
}

/// `nats-server`, with a file in this folder for the settings that have no flag.
fn server_command(mode: NatsMode, folder: &Path) -> anyhow::Result<Command> {
    let mut command = Command::new("nats-server");
    command.stdout(Stdio::null()).stderr(Stdio::null());
    if mode == NatsMode::Synced {
        let file = folder.join("synced.conf");
        // A server that has just been started may be reading it.
        if !file.exists() {
            std::fs::write(&file, "jetstream { sync_interval: always }\n")?;
        }
        command.arg("--config").arg(file);
    }
    Ok(command)
}

fn start(
    address: &LocalAddress,
    all: &[LocalAddress],
    mode: NatsMode,
    folder: &Path,
) -> anyhow::Result<Program> {
    let (ip, port) = (address.http.ip().to_string(), address.http.port().to_string());
    let mut command = server_command(mode, folder)?;
    command.args(["--addr", &ip, "--port", &port, "--jetstream", "--store_dir"]).arg(folder.join(&ip));
    if all.len() > 1 {
        let route = |address: &LocalAddress| format!("nats://{}", address.peer);
        let routes: Vec<String> = all.iter().filter(|other| *other != address).map(route).collect();
        command.args(["--server_name", &ip.replace('.', "-"), "--cluster_name", "peers"]);
        command.args(["--cluster", &route(address), "--routes", &routes.join(",")]);
    }
    Program::start(&mut command).context(NOT_INSTALLED)
}

/// Until this server answers that there is a stream which keeps all rooms on the disk. Making it twice does no harm.
async fn wait_for_stream(address: &LocalAddress, replicas: usize) -> anyhow::Result<()> {
    let stream =
        format!(r#"{{"name":"rooms","subjects":["room.>"],"storage":"file","num_replicas":{replicas}}}"#);
    let make = async || {
        let client = async_nats::connect(address.http.to_string()).await?;
        let made = client.request("$JS.API.STREAM.CREATE.rooms", stream.clone().into());
        let made = timeout(ASK_WITHIN, made).await??;
        ensure!(!contains(&made.payload, b"\"error\""), "{:?}", made.payload);
        anyhow::Ok(())
    };
    let begun = Instant::now();
    while let Err(error) = make().await {
        ensure!(
            begun.elapsed() < STARTS_WITHIN,
            "nats-server makes no stream within {STARTS_WITHIN:?}: {error}"
        );
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

impl NatsMember {
    /// Sends and listens. Answers how long acks and deliveries took.
    async fn live(self, heard: Subscriber) -> anyhow::Result<(Latencies, Latencies)> {
        let (stored, (own, deliveries)) = tokio::try_join!(self.send(), self.listen(heard))?;
        Ok((if self.mode == NatsMode::Relayed { own } else { stored }, deliveries))
    }

    /// Sends when a message is due, or when the last one is in the stream.
    async fn send(&self) -> anyhow::Result<Latencies> {
        let (plan, mut acks) = (self.run.load.plan, Latencies::default());
        let Some(sender) = plan.sender_number(self.user) else { return Ok(acks) };
        sleep_until(self.talks.into()).await;
        for number in 0.. {
            if let Load::Open { rate } = self.run.pace {
                sleep_until((self.talks + due(rate, plan.senders, sender, number)).min(self.ends()).into())
                    .await;
            }
            let sent = Instant::now();
            if sent >= self.ends() {
                break;
            }
            if self.mode == NatsMode::Relayed {
                self.client.publish(self.subject_of(number), self.text(number).into()).await?;
                if self.answers_itself() {
                    break;
                }
                continue;
            }
            let ack = self.client.request(self.subject_of(number), self.text(number).into()).await?;
            ensure!(contains(&ack.payload, b"\"seq\""), "refused: {:?}", ack.payload);
            if self.counts(sent) {
                acks.record(sent.elapsed());
            }
        }
        Ok(acks)
    }

    /// Hears the room. Answers how long the own messages took, and how long all did.
    async fn listen(&self, mut heard: Subscriber) -> anyhow::Result<(Latencies, Latencies)> {
        let (mut own, mut all) = (Latencies::default(), Latencies::default());
        let mut end = pin!(sleep_until(self.ends().into()));
        loop {
            let message = tokio::select! {
                () = &mut end => return Ok((own, all)),
                message = heard.next() => message.context("nats-server has gone")?,
            };
            let now = Instant::now();
            let payload = Payload::read_of(&self.words, str::from_utf8(&message.payload)?)
                .context("a text was changed")?;
            let is_own = payload.user == self.user;
            if self.counts(now) {
                all.record(payload.took(self.talks, now));
                if is_own {
                    own.record(payload.took(self.talks, now));
                }
            }
            if is_own && self.answers_itself() {
                let next = payload.number + 1;
                self.client.publish(self.subject_of(next), self.text(next).into()).await?;
            }
        }
    }

    /// Without a stream there is no ack: in a closed loop, hearing the own message stands for it.
    fn answers_itself(&self) -> bool {
        self.mode == NatsMode::Relayed && matches!(self.run.pace, Load::Closed { .. })
    }

    fn subject_of(&self, number: u64) -> String {
        format!("{}.{}", self.subject, self.run.load.plan.room_index(self.user, number))
    }

    fn text(&self, number: u64) -> String {
        Payload { user: self.user, number, sent: self.talks.elapsed() }.text_of(&self.words, TEXT_BYTES)
    }

    fn counts(&self, at: Instant) -> bool {
        (self.talks + self.run.warm_up()..self.ends()).contains(&at)
    }

    fn ends(&self) -> Instant {
        self.talks + self.run.warm_up() + self.run.lasts
    }
}

fn contains(payload: &[u8], part: &[u8]) -> bool {
    payload.windows(part.len()).any(|found| found == part)
}
