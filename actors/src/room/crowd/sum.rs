//! Adds up the reports of all nodes for one room. Pure.

use std::collections::BTreeMap;
use std::mem::take;
use std::time::Duration;

use madang_model::id::RoomId;

use super::tally::REPEAT_AFTER_MS;
use super::wire::{CrowdReport, CrowdSum, add_taps};
use crate::session::views::Signals;

/// The time between two reports of a node, and between two sums.
pub(crate) const SUM_EVERY: Duration = Duration::from_millis(500);
/// A count without signals changes at most this often: each push is a write to every watcher.
const COUNT_EVERY_MS: u64 = 900;
/// A node that has not reported for so long has no watchers.
const EXPIRES_AFTER_MS: u64 = 5_000;
const _: () = assert!(EXPIRES_AFTER_MS > 2 * REPEAT_AFTER_MS, "one report may be lost");

/// The crowd of one room.
#[derive(Debug, Default)]
pub(crate) struct CrowdMachine {
    nodes: BTreeMap<u64, NodeCount>,
    signals: Signals,
    sent_watchers: u64,
    sent_ms: Option<u64>,
}

#[derive(Debug)]
struct NodeCount {
    watchers: u64,
    reported_ms: u64,
}

impl CrowdMachine {
    /// Whether no report counts any more.
    pub(crate) fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    pub(crate) fn add_report(&mut self, node: u64, report: &CrowdReport, now_ms: u64) {
        self.nodes.insert(node, NodeCount { watchers: report.watchers, reported_ms: now_ms });
        for (kind, taps) in &report.signals {
            add_taps(&mut self.signals, kind, *taps);
        }
    }

    /// The sum, if one is due. An unchanged one is repeated now and then, since a notice may be lost.
    pub(crate) fn take_sum(&mut self, room: RoomId, now_ms: u64) -> Option<CrowdSum> {
        self.nodes.retain(|_, count| now_ms < count.reported_ms + EXPIRES_AFTER_MS);
        let watchers: u64 = self.nodes.values().map(|count| count.watchers).sum();
        let pause_ms = if watchers == self.sent_watchers { REPEAT_AFTER_MS } else { COUNT_EVERY_MS };
        if self.signals.is_empty() && self.sent_ms.is_some_and(|sent_ms| now_ms < sent_ms + pause_ms) {
            return None;
        }
        self.sent_watchers = watchers;
        self.sent_ms = Some(now_ms);
        Some(CrowdSum { room, watchers, signals: take(&mut self.signals) })
    }
}
