//! How many rooms of one urgency may be in flight. Pure.
//!
//! A batch ends when its pushes have their results, so a slow push service needs many rooms in flight. A busy processor needs
//! few, since what waits at the fan-out is merged. The time of a batch tells them apart: a notifier waits for a push service
//! only for [`SENT_WITHIN`], so a batch that takes much longer has waited for a processor.

use std::time::Duration;

use madang_actors::runtime::options::shard_share;

use crate::notifications::notifier::{SENT_WITHIN, Urgency};

/// A batch that takes longer makes the window smaller. Beyond [`SENT_WITHIN`] it needs reads, a round trip and a commit.
const PROMPT_WITHIN: Duration = SENT_WITHIN.saturating_add(Duration::from_millis(250));

#[derive(Debug)]
pub(super) struct RoomWindow {
    size: usize,
    size_min: usize,
    size_max: usize,
    /// The most rooms of one batch.
    pub(super) batch_max: usize,
    in_flight: usize,
}

impl RoomWindow {
    /// The window of one of so many shards, each of which has its [`shard_share`].
    pub(super) fn new(urgency: Urgency, shards: u16) -> Self {
        let (size_min, size_max, batch_max) = match urgency {
            Urgency::First => (768, 8_192, 64),
            Urgency::Normal => (128, 8_192, 16),
            // One of them has up to a thousand notices in flight.
            Urgency::Crowd => (16, 16, 1),
        };
        let size_min = shard_share(size_min, shards);
        Self { size: size_min, size_min, size_max: shard_share(size_max, shards), batch_max, in_flight: 0 }
    }

    pub(super) fn has_space(&self) -> bool {
        self.in_flight < self.size
    }

    pub(super) fn is_empty(&self) -> bool {
        self.in_flight == 0
    }

    pub(super) fn begin_room(&mut self) {
        self.in_flight += 1;
    }

    /// A room's batch `took` so long, and so many rooms are `waiting`. The window doubles at most within the time of a batch.
    pub(super) fn end_room(&mut self, took: Duration, waiting: usize) {
        self.in_flight -= 1;
        let wanted = if took > PROMPT_WITHIN { self.size - 1 } else { self.size + 1 };
        // A window that is not used says nothing about the processors.
        let used = self.in_flight + waiting;
        self.size = wanted.min(2 * used).clamp(self.size_min, self.size_max);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many rooms were in flight in each round, of so many that wait.
    fn rounds(window: &mut RoomWindow, mut waiting: usize, took_ms: u64) -> Vec<usize> {
        let mut sizes = Vec::new();
        while waiting > 0 {
            while waiting > 0 && window.has_space() {
                window.begin_room();
                waiting -= 1;
            }
            let in_flight = window.in_flight;
            for _ in 0..in_flight {
                window.end_room(Duration::from_millis(took_ms), waiting);
            }
            sizes.push(in_flight);
        }
        sizes
    }

    #[test]
    fn it_grows_for_a_slow_push_service_up_to_its_limit_and_is_small_again_afterwards() {
        let mut window = RoomWindow::new(Urgency::Normal, 8);
        assert_eq!(rounds(&mut window, 5_000, 520)[..8], [16, 32, 64, 128, 256, 512, 1_024, 1_024]);
        assert_eq!(window.size, 16);
    }

    #[test]
    fn it_shrinks_when_batches_wait_for_a_processor() {
        let mut window = RoomWindow::new(Urgency::Normal, 8);
        window.size = 512;
        assert_eq!(rounds(&mut window, 560, 800), [512, 16, 16, 16]);
    }
}
