//! The entry point to the crowds of this node.

use std::fmt;
use std::sync::Arc;

use madang_cluster::ServiceId;
use madang_model::id::{RoomId, UserId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::sum::SUM_EVERY;
use super::tally::NodeTally;
use super::wire::{CrowdReport, CrowdSum};
use crate::room::rate_limit::TooFast;
use crate::runtime::error::ActorError;
use crate::signals::notice_relay::RelayedNotice;

/// The watchers and signals of this node. Clones share them.
#[derive(Clone)]
pub struct Crowds(Arc<CrowdsShared>);

struct CrowdsShared {
    tally: Mutex<NodeTally>,
    /// Wakes whoever waits for reports, once the tally has a room.
    filled: Notify,
    epoch: Instant,
}

/// One watcher, counted until this is dropped.
pub struct CountedWatcher {
    crowds: Crowds,
    room: RoomId,
}

impl Crowds {
    pub(crate) fn new() -> Self {
        Self(Arc::new(CrowdsShared { tally: Mutex::default(), filled: Notify::new(), epoch: Instant::now() }))
    }

    /// Counts one more watcher of a room.
    pub fn count_watcher(&self, room: RoomId) -> CountedWatcher {
        self.0.tally.lock().add_watcher(room);
        self.0.filled.notify_one();
        CountedWatcher { crowds: self.clone(), room }
    }

    /// How many watch a room on all nodes, as far as this node knows.
    pub fn watchers(&self, room: &RoomId) -> u64 {
        self.0.tally.lock().watchers(room)
    }

    /// Counts taps of a user who may send them.
    ///
    /// # Errors
    /// The user sends too often.
    pub fn signal(&self, room: RoomId, user: &UserId, kind: &str, taps: u64) -> Result<(), ActorError> {
        let counted = self.0.tally.lock().add_signal(room, user, kind, taps, self.now_us());
        self.0.filled.notify_one();
        counted.map_err(|why| match why {
            TooFast::Wait { retry_after_ms } => ActorError::RateLimited { retry_after_ms },
            TooFast::TooMany { users_max } => {
                ActorError::Overloaded { what: "the people who send signals to the room", limit: users_max }
            }
        })
    }

    /// Waits for the next reports. A node without a crowd sets no timer.
    pub(crate) async fn next_reports(&self) -> Vec<CrowdReport> {
        while self.0.tally.lock().is_empty() {
            self.0.filled.notified().await;
        }
        tokio::time::sleep(SUM_EVERY).await;
        self.0.tally.lock().take_reports(self.now_us() / 1_000)
    }

    /// Takes a sum. Returns whether it has something new for a watcher on this node.
    pub(crate) fn take_sum(&self, sum: &CrowdSum) -> bool {
        self.0.tally.lock().take_sum(sum)
    }

    fn now_us(&self) -> u64 {
        u64::try_from(self.0.epoch.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}

impl Drop for CountedWatcher {
    fn drop(&mut self) {
        self.crowds.0.tally.lock().remove_watcher(&self.room);
    }
}

impl fmt::Debug for CountedWatcher {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("CountedWatcher").field(&self.room).finish()
    }
}

impl RelayedNotice for CrowdSum {
    const SERVICE: ServiceId = ServiceId::CROWDS;
    const TASK: &'static str = "relay of crowds";
    const WAITING_MAX: usize = 16_384;

    fn room(&self) -> Option<RoomId> {
        Some(self.room)
    }

    fn weight(&self) -> usize {
        1
    }
}
