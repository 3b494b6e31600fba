//! The cases in which nodes have slow lines between them, or slow disks. The timers have their defaults.

use std::time::Instant;

use anyhow::Context;
use futures_util::future::try_join_all;
use tokio::time::sleep;

use super::conversation::{TalkingPeople, eager_client, longest_s, send_text, text_of};
use super::findings::FarReport;
use super::relayed_cluster::{APART, RelayedCluster};
use super::{BYTES_TIMES_MAX, FarArgs, LIMIT};
use crate::client::{HttpClient, NodeUrls};
use crate::drill::DrillSetting;
use crate::drill::setting::QUICK_SETUP;
use crate::goal::Goal;
use crate::local::SyscallFault;
use crate::scenario::Crowd;

const LONG_MESSAGE_BYTES: usize = 16_000;
/// Long messages of one connection, fewer than `limits.commands_in_flight_max`.
const PASTED_EACH: usize = 100;
const FOLLOWERS: usize = 2;
/// With so many entries a checkpoint truncates the log, and a new replica needs a snapshot.
const ENTRIES_FOR_SNAPSHOT: usize = 1_600;
const SYNCS_OF_AN_ACK_MAX: f64 = 2.5;
const PEOPLE: usize = 8;

pub(super) async fn paste(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let texts: Vec<_> =
        (0..args.bytes.div_ceil(LONG_MESSAGE_BYTES)).map(|_| text_of(LONG_MESSAGE_BYTES)).collect();
    let nodes = RelayedCluster::prepare(APART, args.slow_line(args.between_regions), setting, &[])?;
    send_at_once("pasted text", &texts, nodes, setting, report).await
}

pub(super) async fn entry(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    let (text, frame) = (args.entry_bytes.to_string(), (args.entry_bytes + (1 << 20)).to_string());
    let limits = [
        ("MADANG_LIMITS__TEXT_BYTES_MAX", text.as_str()),
        ("MADANG_LIMITS__FRAME_BYTES_MAX", frame.as_str()),
        ("MADANG_LIMITS__OUTBOUND_BYTES_MAX", frame.as_str()),
    ];
    let nodes = RelayedCluster::prepare(APART, args.slow_line(args.between_regions), setting, &limits)?;
    send_at_once("one large entry", &[text_of(args.entry_bytes)], nodes, setting, report).await
}

/// One user sends all `texts` while two others talk. All are at the leader, so a text has to cross once to each follower.
async fn send_at_once(
    what: &str,
    texts: &[String],
    mut nodes: RelayedCluster,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    nodes.start_first(3).await?;
    let people = TalkingPeople::gather(&nodes.url(0)?, &setting.run_id, 2).await?;
    let (token, room) = writer(&nodes.url(0)?, setting).await?;
    let at = NodeUrls::one(&nodes.url(nodes.leader().await?)?);
    let writers: Vec<_> = texts.chunks(PASTED_EACH).map(|_| eager_client(at.first(), &token)).collect();
    try_join_all(writers.iter().map(|writer| writer.connection(Instant::now() + LIMIT))).await?;
    let bytes = texts.iter().map(String::len).sum();
    let line_time = nodes.shape.time_for(bytes);
    let sending = async {
        nodes.relays.take_bytes();
        let began = Instant::now();
        let sends =
            texts.iter().zip(writers.iter().cycle()).map(|(text, writer)| send_text(writer, &room, text));
        let (acks, took) = (try_join_all(sends).await?, began.elapsed());
        // Copies that still wait for the line count too.
        sleep(line_time).await;
        Ok((acks.iter().filter(|ack| ack.is_none()).count(), took, nodes.relays.take_bytes()))
    };
    let (times, (unacked, took, crossed)) = people.talk((&at, &at), sending).await?;
    let (longest, crossed) = (longest_s(&times.acks), crossed.times(FOLLOWERS * bytes));
    let figures = [
        ("the line needs", line_time.as_secs_f64(), "s"),
        ("took", took.as_secs_f64(), "s"),
        ("longest ack of others", longest, "s"),
        ("bytes", crossed, "times"),
    ];
    report.add_row(what, &figures);
    let longest_max = (2 * line_time.as_millis() + 1_000) as f64 / 1e3;
    report.goals.extend([
        Goal::below(&format!("an ack beside {what}"), longest_max, longest, "s"),
        Goal::below(&format!("the bytes for {what}"), BYTES_TIMES_MAX, crossed, "times the useful ones"),
        Goal::none_of(&format!("part of {what} without an ack"), unacked as u64),
    ]);
    Ok(())
}

/// One node is filled. Two far ones join it while people talk.
pub(super) async fn replica(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    for (source, entries_min, checkpoint_ms) in
        [("the log", 1, "3600000"), ("a snapshot", ENTRIES_FOR_SNAPSHOT, "1000")]
    {
        let mut nodes =
            RelayedCluster::prepare(APART, args.slow_line(args.between_regions), setting, &QUICK_SETUP)?;
        nodes.cluster.set(0, &[("MADANG_RAFT__CHECKPOINT_MS", checkpoint_ms)])?;
        nodes.start_first(1).await?;
        let (at, entries) =
            (nodes.cluster.nodes(1)?, args.bytes.div_ceil(LONG_MESSAGE_BYTES).max(entries_min));
        let people = TalkingPeople::gather(at.first(), &setting.run_id, PEOPLE).await?;
        let (token, room) = writer(at.first(), setting).await?;
        let filler = eager_client(at.first(), &token);
        for _ in 0..entries {
            send_text(&filler, &room, &text_of(args.bytes / entries))
                .await?
                .context("no ack from a lone node")?;
        }
        nodes.cluster.wait_quiet().await?;
        let joining = async {
            let began = Instant::now();
            // A timeout misses the goal below.
            tokio::time::timeout(LIMIT, nodes.join(1..3)).await.unwrap_or(Ok(()))?;
            Ok((began.elapsed().as_secs_f64(), nodes.relays.take_bytes()))
        };
        let (times, (took, crossed)) = people.talk((&at, &at), joining).await?;
        let figures = [
            ("the line needs", nodes.shape.time_for(args.bytes).as_secs_f64(), "s"),
            ("took", took, "s"),
            ("longest ack of others", longest_s(&times.acks), "s"),
            ("bytes", crossed.times(FOLLOWERS * args.bytes), "times"),
        ];
        let what = format!("new replicas from {source}");
        report.add_row(&what, &figures);
        report.goals.extend([
            Goal::below(&what, LIMIT.as_secs_f64(), took, "s"),
            Goal::none_of(&format!("failed send beside {what}"), times.failed),
        ]);
    }
    Ok(())
}

/// Three nodes without relays, and people at all of them.
pub(super) async fn syncs(
    args: &FarArgs,
    setting: &DrillSetting,
    report: &mut FarReport,
) -> anyhow::Result<()> {
    for in_flight in &args.entries_in_flight {
        for sync in &args.syncs {
            let cluster =
                setting.start(3, &[("MADANG_RAFT__ENTRIES_IN_FLIGHT", &in_flight.to_string())]).await?;
            let at = cluster.nodes(3)?;
            let people = TalkingPeople::gather(at.first(), &setting.run_id, PEOPLE).await?;
            let slowing =
                cluster.pids().into_iter().map(|pid| SyscallFault::delay(pid, "fsync,fdatasync", *sync));
            let _slow_disks = try_join_all(slowing).await.context("to delay syncs, this machine lacks")?;
            let (times, ()) = people.talk((&at, &at), args.wait()).await?;
            let acks = times.acks.summary();
            let [p50, max] = [acks.p50_us, acks.max_us].map(|us| us as f64 / sync.as_micros() as f64);
            let what = format!("syncs of {} ms and {in_flight} entries in flight", sync.as_millis());
            report.add_row(&what, &[("ack p50", p50, "syncs"), ("ack max", max, "syncs")]);
            report.goals.extend([
                Goal::below(&format!("ack p50 with {what}"), SYNCS_OF_AN_ACK_MAX, p50, "syncs"),
                Goal::none_of(&format!("failed send with {what}"), times.failed),
            ]);
        }
    }
    Ok(())
}

/// The token of a new user, and a room without other members.
async fn writer(url: &str, setting: &DrillSetting) -> anyhow::Result<(String, String)> {
    let crowd = Crowd::gather(HttpClient::new(url, LIMIT)?, &setting.run_id, 1, 1).await?;
    Ok((crowd.session(0)?.token.clone(), crowd.hall("long messages", [0]).await?.room))
}
