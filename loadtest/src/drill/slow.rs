//! Drill `slow`: many members of a busy room never read. What do they cost, and do others notice?

use std::time::{Duration, Instant};

use anyhow::Context;
use clap::Args;
use serde::Serialize;

use super::DrillSetting;
use super::background_senders::Talkers;
use super::faults::Wrong;
use super::holder_process::HolderGroup;
use super::idle::KernelMemory;
use super::report::{DrillFigures, DrillReport, FigureRow, row, times_row};
use crate::client::{ClientConnection, HttpClient, NodeUrls, Pushes, SendMessage};
use crate::flag_values::{number, rate, whole_seconds};
use crate::goal::Goal;
use crate::hold::HeldKind;
use crate::latency::LatencySummary;
use crate::meters::counted;
use crate::process::memory_bytes;
use crate::scenario::Crowd;

/// Members of the room who read.
const ATTENTIVE: usize = 20;
const AT_ONCE: usize = 16;
const PATIENCE: Duration = Duration::from_secs(60);
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The goal for one that never reads, in KiB of the node's memory. Its queue may hold more: what is in it is shared.
const KIB_EACH: f64 = 64.0;

#[derive(Debug, Args)]
pub struct SlowArgs {
    /// Members who never read from their connections
    #[arg(long, default_value_t = 1_000, value_name = "N", value_parser = number(1..=10_000))]
    readers: usize,
    /// Messages per second in their room
    #[arg(long, default_value_t = 20.0, value_name = "R", value_parser = rate)]
    rate: f64,
    /// Bytes of a message in that room
    #[arg(long, default_value_t = 4_000, value_name = "BYTES", value_parser = number(1..=16_384))]
    text_bytes: usize,
    /// Seconds of load in the room, first without those members and then again with them
    #[arg(long, default_value = "20", value_name = "S", value_parser = whole_seconds(1..=600))]
    duration: Duration,
}

/// Memory beyond what there was before somebody did not read.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct Growth {
    pub node_bytes: u64,
    /// Of the kernel, for both ends of all connections.
    pub kernel_bytes: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct SlowFigures {
    /// Members who never read.
    pub readers: usize,
    /// Messages per second in their room.
    pub rate: f64,
    /// Bytes of a message there.
    pub text_bytes: usize,
    /// At the most.
    pub peak: Growth,
    /// At the end.
    pub end: Growth,
    /// Acks of others while all read.
    pub others_before: LatencySummary,
    /// Acks of others while many do not.
    pub others: LatencySummary,
    /// Of those who never read, how many were still connected at the end.
    pub still_open: u64,
}

pub async fn run(args: &SlowArgs, setting: &DrillSetting) -> anyhow::Result<DrillReport<SlowFigures>> {
    let cluster = setting.start(1, &[]).await?;
    let nodes = cluster.nodes(1)?;
    let node = cluster.pids().first().copied().context("a node without a process")?;
    let members = 1 + ATTENTIVE + args.readers;
    eprintln!("{members} people sign up and enter a room");
    let (tokens, room) = gather(&nodes, &setting.run_id, members).await?;
    let (speaker, others) = tokens.split_first().context("nobody to speak")?;
    let (attentive, stalled) = others.split_at(ATTENTIVE);
    let mut holders = HolderGroup::start(&nodes, AT_ONCE)?;
    let mut wrong = Wrong::default();
    wrong.add_complaints(&holders.open(HeldKind::WebSocket, attentive).await?.complaints);
    let talkers = Talkers::begin(&nodes, &setting.run_id, &[]).await?;
    let speaking = ClientConnection::connect(nodes.first(), speaker, Pushes::Ignored, PATIENCE).await?;
    let busy = Busy { connection: speaking.0, room, text: "x".repeat(args.text_bytes), rate: args.rate };

    let first = busy.for_a_while(0, args.duration, &mut || ()).await?;
    let known = sessions(&nodes).await?;
    wrong.add_complaints(&holders.open(HeldKind::NeverRead, stalled).await?.complaints);
    let before = Memory::of(node)?;
    let (mut peak, mut end) = (Growth::default(), Growth::default());
    let mut look = || {
        if let Ok(now) = Memory::of(node) {
            end = now.beyond(before);
            peak.node_bytes = peak.node_bytes.max(end.node_bytes);
            peak.kernel_bytes = peak.kernel_bytes.max(end.kernel_bytes);
        }
    };
    let second = busy.for_a_while(1, args.duration, &mut look).await?;
    wrong.add_complaints(&holders.complaints());
    let still_open = sessions(&nodes).await?.saturating_sub(known);
    let mut acks = talkers.end(&[first, second]).await?.acks.into_iter();
    let each = peak.node_bytes as f64 / 1024.0 / args.readers as f64;
    let figures = SlowFigures {
        readers: args.readers,
        rate: args.rate,
        text_bytes: args.text_bytes,
        peak,
        end,
        others_before: acks.next().unwrap_or_default(),
        others: acks.next().unwrap_or_default(),
        still_open,
    };
    let goals = vec![
        Goal::below("memory of one that never reads", KIB_EACH, each, "KiB"),
        Goal::none_of("of them whose connections are still open at the end", still_open),
    ];
    Ok(DrillReport { drill: "slow", figures, wrong, goals })
}

/// Connections that the node holds of people who are signed in.
async fn sessions(nodes: &NodeUrls) -> anyhow::Result<u64> {
    counted([nodes.first()], "madang_sessions").await.context("the node does not say how many are connected")
}

/// Accounts, and a room that all of them are in.
async fn gather(nodes: &NodeUrls, run_id: &str, members: usize) -> anyhow::Result<(Vec<String>, String)> {
    let crowd = Crowd::gather(HttpClient::among(nodes, PATIENCE)?, run_id, members, AT_ONCE).await?;
    let room = crowd.hall(&format!("{run_id} busy"), 0..members).await?.room;
    Ok((crowd.into_tokens(), room))
}

/// A room in which somebody talks without a pause.
struct Busy {
    connection: ClientConnection,
    room: String,
    text: String,
    rate: f64,
}

impl Busy {
    /// Talks for so long, and looks around meanwhile. Answers from when to when.
    async fn for_a_while(
        &self,
        part: u32,
        duration: Duration,
        look: &mut impl FnMut(),
    ) -> anyhow::Result<(Instant, Instant)> {
        let begun = Instant::now();
        let (mut number, mut looked) = (0_u32, begun);
        while begun.elapsed() < duration {
            let due = begun + Duration::from_secs_f64(f64::from(number) / self.rate);
            tokio::time::sleep_until(due.into()).await;
            let cid = format!("{part}-{number}");
            let message = SendMessage { room: &self.room, cid: &cid, text: &self.text, after: None };
            self.connection.send(message, PATIENCE).await.context("the busy room's message")?;
            number += 1;
            if looked.elapsed() >= LOOK_EVERY {
                look();
                looked = Instant::now();
            }
        }
        Ok((begun, Instant::now()))
    }
}

#[derive(Debug, Clone, Copy)]
struct Memory {
    node: u64,
    kernel: u64,
}

impl Memory {
    fn of(node: u32) -> anyhow::Result<Self> {
        let kernel = KernelMemory::now().context("no memory of the kernel")?.total();
        Ok(Self { node: memory_bytes(node).context("no memory of the node")?, kernel })
    }

    fn beyond(self, before: Self) -> Growth {
        Growth {
            node_bytes: self.node.saturating_sub(before.node),
            kernel_bytes: self.kernel.saturating_sub(before.kernel),
        }
    }
}

impl DrillFigures for SlowFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let memory =
            |when: &str, growth: Growth| {
                let kib_each = |bytes: u64| bytes as f64 / 1024.0 / self.readers as f64;
                row(format!("memory of each, {when}"))
                    .figure("node", kib_each(growth.node_bytes), "KiB")
                    .figure("kernel", kib_each(growth.kernel_bytes), "KiB")
            };
        vec![
            memory("peak", self.peak).headline(&["node"]),
            memory("at the end", self.end),
            times_row("others' acks while all read", &self.others_before).headline(&["p99"]),
            times_row("others' acks while many do not", &self.others).headline(&["p99"]),
        ]
    }
}
