//! The result of the drill `failover`. The field names of the JSON are stable.

use serde::Serialize;

use crate::drill::report::{DrillFigures, FigureRow, row, times_row};
use crate::latency::LatencySummary;

/// One kill.
#[derive(Debug, Clone, Serialize)]
pub struct KillReport {
    /// Which node, from 1.
    pub node: usize,
    /// Rooms that it led.
    pub rooms_led: usize,
    /// Clients that are on another node and know what they missed.
    pub back: usize,
    #[serde(flatten)]
    pub times: KillSummary,
}

/// What the clients of a killed node noticed, in one kill or in all.
#[derive(Debug, Clone, Serialize)]
pub struct KillSummary {
    /// Clients that had to read by themselves what they missed.
    pub resyncs: u64,
    /// From the kill to the connection.
    pub connected: LatencySummary,
    /// From the kill until it knew all that it missed.
    pub level: LatencySummary,
    /// From the kill to the first message that was sent after it.
    pub news: LatencySummary,
    /// From the kill to the first newly acknowledged send in each room that the node led.
    pub first_ack_led: LatencySummary,
    /// The same in the other rooms, whose senders had their socket there, too.
    pub first_ack_other: LatencySummary,
}

/// What people notice who stay connected to other nodes.
#[derive(Debug, Clone, Serialize)]
pub struct ElectionReport {
    /// How often a leader was killed.
    pub kills: usize,
    /// From the first attempt to the ack, of the send that a kill hit: each sender's longest after it, in the rooms that
    /// the node led.
    pub send_to_ack_led: LatencySummary,
    /// The same in the other rooms. The node may have led the sender's own shard.
    pub send_to_ack_other: LatencySummary,
    /// How long all cores were busy afterwards.
    pub busy_s: u64,
    /// Elections in that time, if the nodes say their terms.
    pub elections_while_busy: Option<u64>,
}

#[derive(Debug, Clone, Serialize)]
pub struct FailoverFigures {
    /// Sockets, all on the node that is killed.
    pub sockets: usize,
    pub rooms: usize,
    /// Messages per second of all together.
    pub rate: f64,
    pub acked: u64,
    /// Messages that were given up.
    pub failed_sends: u64,
    /// Events told again behind a cursor, and dropped.
    pub repeats: u64,
    #[serde(flatten)]
    pub all: KillSummary,
    pub kills: Vec<KillReport>,
    pub elections: ElectionReport,
}

impl DrillFigures for FailoverFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let elections = &self.elections;
        let mut rows = vec![
            times_row(&format!("kill → {} clients connected", self.sockets), &self.all.connected)
                .headline(&["p50", "p99"]),
            times_row("kill → caught up", &self.all.level),
            times_row("kill → first new message", &self.all.news),
            times_row("kill → first ack, rooms the node led", &self.all.first_ack_led).headline(&["p99"]),
            times_row("kill → first ack, other rooms", &self.all.first_ack_other),
            times_row("send → ack at other nodes, rooms it led", &elections.send_to_ack_led)
                .headline(&["p99"]),
            times_row("send → ack at other nodes, other rooms", &elections.send_to_ack_other),
        ];
        rows.extend(self.kills.iter().map(|kill| {
            row(format!("node {} killed", kill.node))
                .cell("rooms led", kill.rooms_led)
                .cell("reconnected", kill.back)
                .cell("resyncs", kill.times.resyncs)
                .times("connected", &kill.times.connected)
                .times("first ack", &kill.times.first_ack_led)
        }));
        let while_busy =
            elections.elections_while_busy.map_or("unknown".to_owned(), |count| count.to_string());
        rows.push(
            row("total")
                .cell("acks", self.acked)
                .cell("failed sends", self.failed_sends)
                .cell("events repeated by resumes", self.repeats)
                .cell("elections while busy", while_busy),
        );
        rows
    }
}
