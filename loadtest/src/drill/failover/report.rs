//! The result of the drill `failover`. The field names of the JSON are stable.

use std::fmt::Write;

use serde::Serialize;

use crate::drill::DrillFigures;
use crate::latency::LatencySummary;
use crate::report::{milliseconds, table};

/// One kill.
#[derive(Debug, Clone, Serialize)]
pub struct KillReport {
    /// Which node, from 1.
    pub node: usize,
    /// Rooms that it led.
    pub rooms_led: usize,
    /// Clients that are on another node and know what they missed.
    pub back: usize,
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
    /// Rooms.
    pub rooms: usize,
    /// Messages per second of all together.
    pub rate: f64,
    /// Messages that were acknowledged.
    pub acked: u64,
    /// Messages that were given up.
    pub failed_sends: u64,
    /// Events told again behind a cursor, and dropped.
    pub repeats: u64,
    /// Clients that had to read by themselves what they missed, of all kills.
    pub resyncs: u64,
    /// All kills together.
    pub connected: LatencySummary,
    /// All kills together.
    pub level: LatencySummary,
    /// All kills together.
    pub news: LatencySummary,
    /// All kills together.
    pub first_ack_led: LatencySummary,
    /// All kills together.
    pub first_ack_other: LatencySummary,
    /// Each kill.
    pub kills: Vec<KillReport>,
    /// The second part.
    pub elections: ElectionReport,
}

impl DrillFigures for FailoverFigures {
    fn headline(&self) -> String {
        format!(
            "{} clients back: p50 {}, p99 {}; acks in rooms that the node led: p99 {}; from send to ack at other nodes: p99 {}",
            self.sockets,
            milliseconds(self.connected.p50_us),
            milliseconds(self.connected.p99_us),
            milliseconds(self.first_ack_led.p99_us),
            milliseconds(self.elections.send_to_ack_led.p99_us)
        )
    }

    fn text(&self) -> String {
        let mut text = format!(
            "{} sockets in {} rooms on one node, {} messages/s, {} kills\n\n",
            self.sockets,
            self.rooms,
            self.rate,
            self.kills.len()
        );
        let mut rows = vec![["from the kill to", "count", "p50", "p99", "max"].map(str::to_owned).to_vec()];
        for (name, summary) in [
            ("connected", &self.connected),
            ("level", &self.level),
            ("first message sent after it", &self.news),
            ("first ack, rooms it led", &self.first_ack_led),
            ("first ack, other rooms", &self.first_ack_other),
            ("(from send to ack, rooms it led)", &self.elections.send_to_ack_led),
            ("(from send to ack, other rooms)", &self.elections.send_to_ack_other),
        ] {
            let mut row = vec![name.to_owned(), summary.count.to_string()];
            row.extend([summary.p50_us, summary.p99_us, summary.max_us].map(milliseconds));
            rows.push(row);
        }
        text.push_str(&table(&rows));
        text.push('\n');
        for kill in &self.kills {
            let _ = writeln!(
                text,
                "node {} killed, it led {} rooms: {} back, {} resyncs, connected max {}, first ack led max {}",
                kill.node,
                kill.rooms_led,
                kill.back,
                kill.resyncs,
                milliseconds(kill.connected.max_us),
                milliseconds(kill.first_ack_led.max_us)
            );
        }
        let _ = writeln!(
            text,
            "\n{} acknowledged, {} given up, {} events told again behind a cursor",
            self.acked, self.failed_sends, self.repeats
        );
        let ElectionReport { kills, busy_s, elections_while_busy, .. } = self.elections;
        let elections = elections_while_busy.map_or_else(|| "unknown".to_owned(), |count| count.to_string());
        let _ = writeln!(
            text,
            "in brackets: {kills} more kills, with senders at the other nodes; elections in {busy_s} s of busy cores: {elections}"
        );
        text
    }
}
