//! One direction of the line between two sites: when do bytes arrive? Pure.
//!
//! All connections share its rate and its queue. A full queue drops nothing, but makes the sender wait, as TCP would.

use std::time::Duration;

use tokio::time::Instant;

/// The queue holds what the line carries in this time, and one more chunk of each connection.
const QUEUE: Duration = Duration::from_millis(50);
/// A chunk is what the line carries in 2 ms, which is twice the resolution of a timer.
const CHUNK_BYTES_PER_MBIT: usize = 250;
const CHUNK_BYTES_MAX: usize = 64 << 10;

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LineShape {
    pub(super) round_trip: Duration,
    /// In each direction. `None`: no limit.
    pub(super) mbit_per_s: Option<usize>,
}

#[derive(Debug)]
pub(super) struct OneWayLine {
    shape: LineShape,
    /// When the queue is empty.
    free_at: Instant,
    /// All that it has taken.
    pub(super) bytes: u64,
}

#[derive(Debug)]
pub(super) struct ChunkTimes {
    /// When the queue has space for the connection's next chunk.
    pub(super) next_at: Instant,
    pub(super) arrives_at: Instant,
}

impl LineShape {
    /// For how long so many bytes occupy the line.
    pub(super) fn time_for(self, bytes: usize) -> Duration {
        self.mbit_per_s
            .map_or(Duration::ZERO, |mbit| Duration::from_nanos(bytes as u64 * 8_000 / mbit as u64))
    }

    pub(super) fn chunk_bytes(self) -> usize {
        self.mbit_per_s.map_or(CHUNK_BYTES_MAX, |mbit| CHUNK_BYTES_MAX.min(mbit * CHUNK_BYTES_PER_MBIT))
    }
}

impl OneWayLine {
    pub(super) fn new(shape: LineShape, now: Instant) -> Self {
        Self { shape, free_at: now, bytes: 0 }
    }

    pub(super) fn take(&mut self, bytes: usize, now: Instant) -> ChunkTimes {
        self.bytes += bytes as u64;
        self.free_at = self.free_at.max(now) + self.shape.time_for(bytes);
        let next_at = now + (self.free_at - now).saturating_sub(QUEUE);
        ChunkTimes { next_at, arrives_at: self.free_at + self.shape.round_trip / 2 }
    }

    /// What it takes from now on does not leave before `end`.
    pub(super) fn cut_until(&mut self, end: Instant) {
        self.free_at = self.free_at.max(end);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes each chunk `(at_ms, bytes)`, and returns its `(next_at, arrives_at)` in milliseconds.
    fn times(mbit_per_s: Option<usize>, cut_until_ms: u64, chunks: &[(u64, usize)]) -> Vec<(u128, u128)> {
        let (begin, ms) = (Instant::now(), Duration::from_millis);
        let mut line = OneWayLine::new(LineShape { round_trip: ms(70), mbit_per_s }, begin);
        line.cut_until(begin + ms(cut_until_ms));
        let taken = chunks.iter().map(|(at_ms, bytes)| line.take(*bytes, begin + ms(*at_ms)));
        taken.map(|it| ((it.next_at - begin).as_millis(), (it.arrives_at - begin).as_millis())).collect()
    }

    #[test]
    fn without_a_rate_chunks_do_not_wait_for_each_other() {
        assert_eq!(times(None, 0, &[(0, 1 << 20), (1, 1 << 20)]), [(0, 35), (1, 36)]);
    }

    #[test]
    fn a_full_queue_holds_the_sender_back_and_an_idle_line_saves_nothing_up() {
        let chunks = [(0, 40_000), (0, 40_000), (30, 1_000), (1_000, 40_000)];
        assert_eq!(times(Some(8), 0, &chunks), [(0, 75), (30, 115), (31, 116), (1_000, 1_075)]);
    }

    #[test]
    fn a_cut_line_holds_what_it_takes() {
        assert_eq!(times(Some(8), 2_000, &[(5, 1_000), (3_000, 1_000)]), [(1_951, 2_036), (3_000, 3_036)]);
    }
}
