//! What all snapshots to one node share: the window of the line, and a limit on the parts in memory.

use parking_lot::Mutex;
use tokio::sync::{Notify, Semaphore};
use tokio::time::Instant;

use crate::replication::transfer_window::{SentPiece, TransferWindow};

/// So many parts may have been read and not be acknowledged yet.
pub(super) const PARTS_MAX: usize = 16;

/// The way to one node.
pub(crate) struct SnapshotLine {
    pub(super) places: Semaphore,
    /// Held by the part that leaves next.
    turn: tokio::sync::Mutex<()>,
    window: Mutex<TransferWindow>,
    part_ended: Notify,
}

/// Counts in the window until it is dropped.
pub(super) struct PartOnLine<'a> {
    line: &'a SnapshotLine,
    piece: Option<SentPiece>,
}

impl Default for SnapshotLine {
    fn default() -> Self {
        let (turn, window, part_ended) = Default::default();
        Self { places: Semaphore::new(PARTS_MAX), turn, window, part_ended }
    }
}

impl SnapshotLine {
    /// The size of the next part.
    pub(super) fn part_bytes(&self) -> usize {
        self.window.lock().piece_bytes(Instant::now())
    }

    /// Waits for room in the window, and then for `budget`.
    pub(super) async fn enter(&self, bytes: usize, budget: impl Future<Output = ()>) -> PartOnLine<'_> {
        let _turn = self.turn.lock().await;
        while !self.window.lock().is_open(Instant::now()) {
            self.part_ended.notified().await;
        }
        budget.await;
        PartOnLine { line: self, piece: Some(self.window.lock().on_sent(bytes, Instant::now())) }
    }
}

impl PartOnLine<'_> {
    pub(super) fn crossed(mut self) {
        if let Some(piece) = self.piece.take() {
            self.line.window.lock().on_crossed(piece, Instant::now());
        }
    }
}

impl Drop for PartOnLine<'_> {
    fn drop(&mut self) {
        if let Some(piece) = self.piece.take() {
            self.line.window.lock().on_failed(piece);
        }
        self.line.part_ended.notify_one();
    }
}
