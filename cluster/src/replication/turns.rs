//! The turns in which all groups of a node propose. Carries out what [`Gathering`] decides.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};

use super::gathering::{Gathering, Turn, TurnStep};
use super::known_shards::KnownShards;

/// The turns of one node.
pub(crate) struct Turns {
    gathering: Mutex<Gathering>,
    begun: Notify,
    shards: KnownShards,
}

/// Counts a command as under way until it is dropped.
pub(super) struct TurnTicket {
    turns: Arc<Turns>,
    turn: Option<Turn>,
}

impl Turns {
    /// A turn gathers commands for up to `wait_max`.
    pub(crate) fn new(wait_max: Duration, shards: KnownShards) -> Self {
        Self { gathering: Mutex::new(Gathering::new(wait_max)), begun: Notify::new(), shards }
    }

    /// See [`Gathering::burst_begins`].
    pub(crate) fn burst_begins(&self, next_in: Duration) {
        self.gathering.lock().burst_begins(Instant::now(), next_in);
    }

    /// Takes a submitted command.
    pub(super) fn enter(self: &Arc<Self>) -> TurnTicket {
        let shards = self.shards.now().shards();
        let step = self.gathering.lock().submitted(Instant::now(), shards);
        let turn = match step {
            TurnStep::AtOnce => None,
            TurnStep::Waits(turn) => Some(turn),
            TurnStep::Begins => {
                self.begun.notify_waiters();
                None
            }
        };
        TurnTicket { turns: Arc::clone(self), turn }
    }
}

impl TurnTicket {
    /// Waits until the command's turn has begun.
    pub(super) async fn turn(&self) {
        let Some(turn) = self.turn else { return };
        let Turns { gathering, begun, .. } = &*self.turns;
        loop {
            let notified = begun.notified();
            let Some(at) = gathering.lock().begins_at(turn) else { return };
            if timeout_at(at, notified).await.is_err() && gathering.lock().time_is_up(turn) {
                begun.notify_waiters();
            }
        }
    }
}

impl Drop for TurnTicket {
    fn drop(&mut self) {
        self.turns.gathering.lock().answered();
    }
}
