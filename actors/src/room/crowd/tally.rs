//! Counts the watchers and signals of one node, and decides what it reports. Pure.

use std::collections::BTreeMap;
use std::mem::take;

use madang_model::id::{RoomId, UserId};

use super::wire::{CrowdReport, CrowdSum, add_taps};
use crate::room::rate_limit::{TooFast, UserRates};
use crate::runtime::options::SendRate;
use crate::session::views::Signals;

/// An unchanged count is reported again after this time, so that it does not expire.
pub(super) const REPEAT_AFTER_MS: u64 = 2_000;
/// The requests of one user to one room.
const USER_RATE: SendRate = SendRate { per_second: 4, burst: 8 };
/// The requests of all guests at one address to one room.
const GUEST_RATE: SendRate = SendRate { per_second: 100, burst: 200 };

/// The rooms that have watchers on this node, or have had a signal lately.
#[derive(Debug, Default)]
pub(super) struct NodeTally {
    rooms: BTreeMap<RoomId, RoomTally>,
}

#[derive(Debug, Default)]
struct RoomTally {
    watchers: u64,
    signals: Signals,
    rates: UserRates,
    reported_watchers: u64,
    reported_ms: u64,
    /// The watchers on all nodes, as of the last sum.
    all_watchers: u64,
}

impl NodeTally {
    pub(super) fn is_empty(&self) -> bool {
        self.rooms.is_empty()
    }

    pub(super) fn add_watcher(&mut self, room: RoomId) {
        self.rooms.entry(room).or_default().watchers += 1;
    }

    pub(super) fn remove_watcher(&mut self, room: &RoomId) {
        if let Some(tally) = self.rooms.get_mut(room) {
            tally.watchers = tally.watchers.saturating_sub(1);
        }
    }

    /// The watchers on all nodes, as far as this node knows.
    pub(super) fn watchers(&self, room: &RoomId) -> u64 {
        self.rooms.get(room).map_or(0, |tally| tally.all_watchers.max(tally.watchers))
    }

    pub(super) fn add_signal(
        &mut self,
        room: RoomId,
        user: &UserId,
        kind: &str,
        taps: u64,
        now_us: u64,
    ) -> Result<(), TooFast> {
        let tally = self.rooms.entry(room).or_default();
        let rate = if user.is_guest() { GUEST_RATE } else { USER_RATE };
        tally.rates.admit(user, rate, now_us)?;
        add_taps(&mut tally.signals, kind, taps);
        Ok(())
    }

    /// The reports that are due. A room without watchers stays until its rates have rested.
    pub(super) fn take_reports(&mut self, now_ms: u64) -> Vec<CrowdReport> {
        let mut reports = Vec::new();
        self.rooms.retain(|room, tally| {
            let has_news = tally.watchers != tally.reported_watchers || !tally.signals.is_empty();
            if !has_news && now_ms < tally.reported_ms + REPEAT_AFTER_MS {
                return true;
            }
            if !has_news && tally.watchers == 0 {
                return false;
            }
            tally.reported_watchers = tally.watchers;
            tally.reported_ms = now_ms;
            reports.push(CrowdReport {
                room: *room,
                watchers: tally.watchers,
                signals: take(&mut tally.signals),
            });
            true
        });
        reports
    }

    /// Takes a sum. Returns whether it has something new for a watcher on this node.
    pub(super) fn take_sum(&mut self, sum: &CrowdSum) -> bool {
        let Some(tally) = self.rooms.get_mut(&sum.room) else { return false };
        let before = std::mem::replace(&mut tally.all_watchers, sum.watchers);
        tally.watchers > 0 && (before != sum.watchers || !sum.signals.is_empty())
    }
}
