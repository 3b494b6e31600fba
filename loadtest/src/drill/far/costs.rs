//! The cases that measure a cost: the CPU time of the nodes for a gateway, and the bytes of a message.

use std::time::{Duration, Instant};

use anyhow::ensure;
use tokio::time::sleep;

use super::conversation::TalkingPeople;
use super::findings::{FarReport, median};
use super::relay::{LineBytes, LineSite};
use super::relayed_cluster::{APART, RelayedCluster};
use super::{FarArgs, LIMIT};
use crate::client::{HttpClient, NodeUrls};
use crate::drill::DrillSetting;
use crate::drill::background_senders::{TALK_EVERY, TALKERS, Talkers};
use crate::drill::caught_up::Level;
use crate::drill::holder_process::HolderGroup;
use crate::drill::setting::QUICK_SETUP;
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::local::{LocalCluster, LocalNode};
use crate::scenario::Crowd;

const FEW_GATEWAYS: usize = 2;
const MANY_GATEWAYS: usize = 8;
const PERCENT_EACH_MAX: f64 = 2.0;
/// Of one sender: at least one at each gateway.
const LISTENERS_EACH: usize = 10;
const WARM_UP: Duration = Duration::from_secs(3);

/// The same users and messages on few gateways and on many, in turns. There are no relays, because on a long line more
/// events share a response, which costs less.
pub(super) async fn gateway_cpu(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let cluster = setting.start(3, &QUICK_SETUP).await?;
    let http = HttpClient::among(&cluster.nodes(3)?, LIMIT)?;
    let tokens = Crowd::gather(http, &setting.run_id, TALKERS * LISTENERS_EACH, TALKERS).await?.into_tokens();
    let (mut few, mut many) = (Vec::new(), Vec::new());
    for _ in 0..args.turns {
        for (gateways, turns) in [(FEW_GATEWAYS, &mut few), (MANY_GATEWAYS, &mut many)] {
            turns.push(cpu_percent(args, setting, &cluster, gateways, &tokens, report).await?);
        }
    }
    let [few, many] = [few, many].map(|turns| median(turns).unwrap_or(f64::NAN));
    let each = 100.0 * (many / few - 1.0) / (MANY_GATEWAYS - FEW_GATEWAYS) as f64;
    let figures =
        [("with few", few, "% of a core"), ("with many", many, "% of a core"), ("each adds", each, "%")];
    report.add_row(&format!("CPU of the nodes, {FEW_GATEWAYS} and {MANY_GATEWAYS} gateways"), &figures);
    report.goals.push(Goal::below(
        "what a gateway adds to the CPU time of the nodes",
        PERCENT_EACH_MAX,
        each,
        "%",
    ));
    Ok(())
}

async fn cpu_percent(
    args: &FarArgs,
    setting: &DrillSetting,
    cluster: &LocalCluster,
    gateways: usize,
    tokens: &[String],
    report: &mut FarReport,
) -> anyhow::Result<f64> {
    let started = futures_util::future::try_join_all((0..gateways).map(|_| cluster.start_gateway())).await?;
    let urls: NodeUrls = started.iter().map(LocalNode::url).collect::<Vec<_>>().join(",").parse()?;
    let mut holders = HolderGroup::start(&urls, TALKERS)?;
    report.wrong.add_complaints(&holders.open(HeldKind::WebSocket, tokens).await?.complaints);
    let listeners: Vec<_> = tokens.chunks(LISTENERS_EACH).collect();
    let talkers = Talkers::begin(&urls, &setting.run_id, &listeners).await?;
    sleep(WARM_UP).await;
    let from = Instant::now();
    let percent = 100.0 * cluster.watch_cores(args.duration).await?.into_iter().sum::<f64>();
    let talked = talkers.end(&[(from, Instant::now())]).await?;
    let level = Level::wait(&mut holders, &talked.ends, tokens.len() as u64).await?;
    report.wrong.hearings += level.listeners;
    report.wrong.gaps += level.behind + level.missed;
    let acks = talked.acks.first().copied().unwrap_or_default();
    eprintln!(
        "{gateways} gateways: {percent:.1} % of a core for {} messages, ack p50 {} µs",
        acks.count, acks.p50_us
    );
    ensure!(
        Duration::from_micros(acks.p50_us) < TALK_EVERY,
        "the senders have fallen behind, so CPU times cannot be compared. Run this on a machine with idle cores"
    );
    Ok(percent)
}

/// Three nodes and a gateway, each at a site of its own. A message's bytes are those beyond the idle ones.
pub(super) async fn traffic(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let mut nodes =
        RelayedCluster::prepare(APART, args.slow_line(args.between_regions), setting, &QUICK_SETUP)?;
    nodes.start_first(3).await?;
    let gateway = nodes.cluster.start_gateway().await?;
    let people = TalkingPeople::gather(&nodes.url(0)?, &setting.run_id, TALKERS).await?;
    let (near, far, seconds) =
        (nodes.cluster.nodes(3)?, NodeUrls::one(&gateway.url()), args.duration.as_secs_f64());
    let count = async || {
        nodes.relays.take_bytes();
        args.wait().await.map(|()| by_line(&nodes.relays.take_bytes()))
    };
    sleep(WARM_UP).await;
    let idle = count().await?;
    report.add_row("idle", &idle.map(|(line, bytes)| (line, bytes / seconds, "bytes/s")));
    for (what, at) in [
        ("a message at the nodes", (&near, &near)),
        ("received at the gateway", (&near, &far)),
        ("sent and received there", (&far, &far)),
    ] {
        let (times, busy) = people.talk(at, count()).await?;
        // The last message of each is finished after the count.
        let messages = times.acks.summary().count.saturating_sub(TALKERS as u64) as f64;
        let each = busy
            .into_iter()
            .zip(idle)
            .map(|((line, busy), (_, idle))| (line, (busy - idle) / messages, "bytes"));
        report.add_row(what, &each.chain([("messages", messages / seconds, "/s")]).collect::<Vec<_>>());
    }
    Ok(())
}

/// Between nodes, the line from the leader to a follower is the busiest.
fn by_line(counted: &LineBytes) -> [(&'static str, f64); 3] {
    let (mut to_follower, mut to_gateway, mut from_gateway) = (0, 0, 0);
    for (ends, &bytes) in &counted.0 {
        match ends {
            (_, LineSite::Gateways) => to_gateway += bytes,
            (LineSite::Gateways, _) => from_gateway += bytes,
            _ => to_follower = bytes.max(to_follower),
        }
    }
    [("to a follower", to_follower), ("to the gateway", to_gateway), ("from the gateway", from_gateway)]
        .map(|(line, bytes)| (line, bytes as f64))
}
