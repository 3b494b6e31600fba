//! The second part of the drill, on a quiet cluster whose clients stay connected: how long a send takes when its leader
//! is killed, and whether anybody is elected only because the machine is busy.

use std::num::NonZero;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::Context;
use futures_util::future::try_join_all;
use tokio::time::{sleep, sleep_until};

use super::report::ElectionReport;
use super::{FailoverArgs, NODES};
use crate::chat::Plan;
use crate::client::{HttpClient, NodeUrls, ReconnectingClient, RetryPolicy, SendAck, SendMessage};
use crate::drill::shard_of_room::shard_of;
use crate::latency::Latencies;
use crate::local::LocalCluster;
use crate::meters::raft_terms;
use crate::scenario::Crowd;

/// People who send, each in a room alone.
const SENDERS: u32 = 48;
/// How often each of them sends.
const SEND_EVERY: Duration = Duration::from_millis(100);
/// How long they send before a kill.
const BEFORE_KILL: Duration = Duration::from_secs(1);

struct LoneSender {
    token: String,
    room: String,
}

/// Runs it on a cluster that is well.
pub(super) async fn run(
    args: &FailoverArgs,
    run_id: &str,
    cluster: &mut LocalCluster,
) -> anyhow::Result<ElectionReport> {
    let nodes = cluster.nodes(NODES)?;
    let senders = sign_up(args, run_id, &nodes).await?;
    let (mut led, mut other) = (Latencies::default(), Latencies::default());
    for round in 0..args.leader_kills {
        // The node that came back gets its share of the leaderships.
        sleep(args.settle).await;
        let mut node = round % NODES;
        while cluster.led_by(node).await?.0.is_empty() {
            node = (node + 1) % NODES;
        }
        let staying: Vec<&str> = nodes.iter().filter(|url| *url != nodes.home(node)).collect();
        let prefix = format!("k{round}");
        let kill = async {
            sleep(BEFORE_KILL).await;
            let shards = cluster.led_by(node).await?;
            anyhow::Ok((shards, cluster.kill(node)?))
        };
        let sent = all_send(args, &senders, &staying, &prefix, BEFORE_KILL + args.settle);
        let (((shards_led, shards), killed), sent) = tokio::try_join!(kill, sent)?;
        for (sender, sends) in senders.iter().zip(sent) {
            let is_led = shard_of(&sender.room, shards).is_some_and(|shard| shards_led.contains(&shard));
            let hit = sends.iter().filter(|(_, acked)| *acked > killed).map(|(sent, acked)| *acked - *sent);
            let all = if is_led { &mut led } else { &mut other };
            hit.max().into_iter().for_each(|took| all.record(took));
        }
        eprintln!(
            "leader {} was killed: the longest send so far took {} ms",
            node + 1,
            led.summary().max_us / 1_000
        );
        let seeds = cluster.peers();
        cluster.start(node, &seeds)?;
        cluster.wait_well(NODES).await?;
    }
    Ok(ElectionReport {
        kills: args.leader_kills,
        send_to_ack_led: led.summary(),
        send_to_ack_other: other.summary(),
        busy_s: args.busy.as_secs(),
        elections_while_busy: elections_while_busy(args, &nodes, &senders).await?,
    })
}

async fn sign_up(args: &FailoverArgs, run_id: &str, nodes: &NodeUrls) -> anyhow::Result<Vec<LoneSender>> {
    let http = HttpClient::among(nodes, args.crowd.give_up_after)?;
    let (prefix, plan) = (format!("{run_id}-e"), Plan::new(SENDERS as usize, 1, None));
    let crowd = Crowd::gather(http, &prefix, plan.users, args.crowd.sign_ups_at_once).await?;
    let rooms = crowd.halls(&prefix, plan.groups()).await?.into_iter().map(|hall| hall.room);
    Ok(rooms.zip(crowd.into_tokens()).map(|(room, token)| LoneSender { token, room }).collect())
}

/// All send at these nodes for so long, and retry as the protocol says. Answers for each sender when its messages were
/// first sent, and acknowledged. Their `cid`s begin with `prefix`.
async fn all_send(
    args: &FailoverArgs,
    senders: &[LoneSender],
    nodes: &[&str],
    prefix: &str,
    time: Duration,
) -> anyhow::Result<Vec<Vec<(Instant, Instant)>>> {
    let (begun, give_up_after) = (Instant::now(), args.crowd.give_up_after);
    let policy = RetryPolicy { give_up_after, ..RetryPolicy::patient(args.crowd.command_timeout) };
    let each =
        (0..SENDERS).zip(senders).zip(nodes.iter().cycle()).map(|((number, sender), url)| async move {
            let client = ReconnectingClient::new(&NodeUrls::one(url), 0, &sender.token, policy);
            client.connection(policy.deadline()).await?;
            let (mut sends, mut due) = (Vec::new(), begun + SEND_EVERY * number / SENDERS);
            while due < begun + time {
                sleep_until(due.into()).await;
                let (cid, sent) = (format!("{prefix}-{}", sends.len()), Instant::now());
                let message =
                    SendMessage { room: &sender.room, cid: &cid, text: "Still there?", after: None };
                client.call::<SendAck>("send", &message).await.0.context("a send during an election")?;
                sends.push((sent, Instant::now()));
                due = Instant::now().max(due + SEND_EVERY);
            }
            anyhow::Ok(sends)
        });
    try_join_all(each).await
}

/// `None`: the nodes do not say their terms.
async fn elections_while_busy(
    args: &FailoverArgs,
    nodes: &NodeUrls,
    senders: &[LoneSender],
) -> anyhow::Result<Option<u64>> {
    // To hand a leadership back to the node that was killed last is an election too.
    let mut before = None;
    loop {
        let now = raft_terms(nodes.iter()).await;
        if std::mem::replace(&mut before, now) == now {
            break;
        }
        sleep(args.settle).await;
    }
    let busy = BusyCores::start();
    all_send(args, senders, &nodes.iter().collect::<Vec<_>>(), "busy", args.busy).await?;
    drop(busy);
    Ok(raft_terms(nodes.iter()).await.zip(before).map(|(after, before)| after.saturating_sub(before)))
}

/// Two threads for each core, which compute until this is dropped.
struct BusyCores(Arc<AtomicBool>);

impl BusyCores {
    fn start() -> Self {
        let busy = Arc::new(AtomicBool::new(true));
        for _ in 0..2 * std::thread::available_parallelism().map_or(1, NonZero::get) {
            let busy = Arc::clone(&busy);
            std::thread::spawn(move || {
                while busy.load(Ordering::Relaxed) {
                    std::hint::black_box(());
                }
            });
        }
        Self(busy)
    }
}

impl Drop for BusyCores {
    fn drop(&mut self) {
        self.0.store(false, Ordering::Relaxed);
    }
}
