//! Decides how many bytes of files or of snapshots may be under way to or from one node: enough to fill the line, and so
//! few that other requests wait only briefly behind them. Pure.
//!
//! A piece that leaves with `n` bytes under way and takes the time `t` shows a rate of `n / t`. The window is what crosses
//! at that rate during the shortest such time plus [`QUEUE_DELAY`].

use std::time::Duration;

use tokio::time::Instant;

/// The largest piece.
pub const PART_BYTES: usize = 256 * 1024;
/// For how long the pieces may wait in queues.
const QUEUE_DELAY: Duration = Duration::from_millis(100);
/// The smallest piece, and the smallest window.
const PIECE_BYTES_MIN: usize = 32 * 1024;
/// The window until something is measured.
const FIRST_BYTES: usize = 2 * PART_BYTES;
/// The largest window. A link queues four times as much.
const BYTES_MAX: usize = 16 * PART_BYTES;
const _: () = assert!(FIRST_BYTES <= BYTES_MAX);
/// A window has up to so many pieces, so that the line stays busy while one is acknowledged.
const PIECES: usize = 6;
/// After this time the window is emptied, and the round trip is measured again: the route may have changed.
const BASE_VALID_FOR: Duration = Duration::from_secs(10);
/// A link packs the pieces that are ready together into one frame, so the first may take as long as several. A round trip that is
/// this much longer than the one before is therefore measured again, with one piece alone.
const BASE_RISE_MAX: Duration = Duration::from_millis(300);
/// The rest of a longer round trip is taken for a queue that others fill.
const BASE_MAX: Duration = Duration::from_millis(700);

/// The window of one node and direction.
#[derive(Debug)]
pub struct TransferWindow {
    bytes: usize,
    under_way: usize,
    /// The shortest round trip of a piece, and when it was measured.
    base: Option<(Duration, Instant)>,
    /// The round trip before that.
    former_base: Duration,
    /// Whether it has risen by more than [`BASE_RISE_MAX`], and is not confirmed yet.
    is_base_in_doubt: bool,
    /// When the first piece arrived since the window was last empty.
    arriving_since: Option<Instant>,
}

/// A piece that is under way.
#[derive(Debug, Clone, Copy)]
pub struct SentPiece {
    bytes: usize,
    /// What was under way when it left, with itself.
    under_way: usize,
    at: Instant,
}

impl Default for TransferWindow {
    fn default() -> Self {
        Self {
            bytes: FIRST_BYTES,
            under_way: 0,
            base: None,
            former_base: Duration::ZERO,
            is_base_in_doubt: false,
            arriving_since: None,
        }
    }
}

impl TransferWindow {
    /// Whether another piece may leave.
    pub fn is_open(&self, now: Instant) -> bool {
        self.under_way == 0
            || (self.under_way < self.bytes && !self.is_base_in_doubt && !self.is_base_old(now))
    }

    /// The size of the next piece. Any that may measure the round trip is small, so that the line's rate adds little.
    pub fn piece_bytes(&self, now: Instant) -> usize {
        if self.base.is_none() || self.is_base_old(now) {
            return PIECE_BYTES_MIN;
        }
        (self.bytes / PIECES).next_power_of_two().clamp(PIECE_BYTES_MIN, PART_BYTES)
    }

    /// How many parts one transfer must have begun to fill the window.
    pub fn parts(&self) -> usize {
        self.bytes.div_ceil(PART_BYTES) + 1
    }

    pub fn on_sent(&mut self, bytes: usize, now: Instant) -> SentPiece {
        if self.under_way == 0 && self.is_base_old(now) {
            self.former_base = self.base.take().map_or(Duration::ZERO, |(base, _)| base);
        }
        self.arriving_since.take_if(|_| self.under_way == 0);
        self.under_way += bytes;
        SentPiece { bytes, under_way: self.under_way, at: now }
    }

    /// The piece has not crossed, so its time says nothing about the line.
    pub fn on_failed(&mut self, piece: SentPiece) {
        self.under_way -= piece.bytes;
    }

    pub fn on_crossed(&mut self, piece: SentPiece, now: Instant) {
        self.under_way -= piece.bytes;
        let took = now - piece.at;
        if self.base.is_none() {
            // The window has grown with the wrong round trip, and all of it would now leave at once.
            if self.is_base_in_doubt && took + QUEUE_DELAY < self.former_base {
                self.bytes = PIECE_BYTES_MIN;
            }
            self.is_base_in_doubt =
                !self.is_base_in_doubt && took.min(BASE_MAX) > self.former_base + BASE_RISE_MAX;
        }
        self.base.take_if(|(base, _)| took <= *base);
        let base = self.base.get_or_insert((took.min(BASE_MAX), now)).0;
        // The first round trip after a pause has delivered nothing, and does not count against the rate.
        let arriving_for = now - *self.arriving_since.get_or_insert(now);
        let (took, goal) = (took.min(arriving_for.max(base)), base + QUEUE_DELAY);
        let fitting = piece.under_way as u128 * goal.as_micros() / took.as_micros().max(1);
        // One piece changes the window by its own size at most, and an early one never shrinks it.
        let least = if took <= goal { self.bytes } else { self.bytes.saturating_sub(piece.bytes) };
        let bytes = usize::try_from(fitting).unwrap_or(usize::MAX).clamp(least, self.bytes + piece.bytes);
        self.bytes = bytes.clamp(PIECE_BYTES_MIN, BYTES_MAX);
    }

    fn is_base_old(&self, now: Instant) -> bool {
        self.base.is_some_and(|(_, at)| self.is_base_in_doubt || now - at >= BASE_VALID_FOR)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    /// Sends for 90 s. Returns the share of the last 30 s in which the line was busy, and the longest wait for it then.
    fn transfer(window: &mut TransferWindow, now: &mut Instant, mbit: u64, trip_ms: u64) -> (f64, Duration) {
        let [counted_from, end] = [60, 90].map(|seconds| *now + Duration::from_secs(seconds));
        let (mut line, mut free_at) = (VecDeque::new(), *now);
        let (mut busy, mut waited) = (Duration::ZERO, Duration::ZERO);
        loop {
            while *now < end && window.is_open(*now) {
                let piece = window.on_sent(window.piece_bytes(*now), *now);
                let takes = Duration::from_micros(piece.bytes as u64 * 8 / mbit);
                if *now >= counted_from {
                    (busy, waited) = (busy + takes, waited.max(free_at - *now));
                }
                free_at = free_at.max(*now) + takes;
                line.push_back((piece, free_at + Duration::from_millis(trip_ms)));
                assert!(window.under_way < BYTES_MAX + PART_BYTES);
            }
            let Some((piece, at)) = line.pop_front() else { return (busy.as_secs_f64() / 30.0, waited) };
            *now = at;
            window.on_crossed(piece, at);
        }
    }

    #[test]
    fn pieces_that_arrive_in_one_frame_do_not_make_a_slow_line_look_far() {
        let (mut window, began) = (TransferWindow::default(), Instant::now());
        let [arrived, again] = [1_200, 1_480].map(|ms| began + Duration::from_millis(ms));
        for piece in [began; 8].map(|at| window.on_sent(PIECE_BYTES_MIN, at)) {
            window.on_crossed(piece, arrived);
        }
        let alone = window.on_sent(window.piece_bytes(arrived), arrived);
        assert!(!window.is_open(arrived));
        window.on_crossed(alone, again);
        window.on_sent(PIECE_BYTES_MIN, again);
        assert!(window.is_open(again) && window.base == Some((again - arrived, again)));
        assert!(window.bytes <= 2 * PIECE_BYTES_MIN, "{window:?}");
    }

    #[test]
    fn the_window_fills_each_line_with_a_short_queue_also_after_the_line_has_changed() {
        let lines = [(1, 150), (2, 20), (20, 1), (20, 150), (100, 250), (20, 600), (1_000, 1)];
        for (before, (mbit, trip_ms)) in lines.into_iter().flat_map(|before| lines.map(|line| (before, line)))
        {
            let (mut window, mut now) = (TransferWindow::default(), Instant::now());
            transfer(&mut window, &mut now, before.0, before.1);
            let (busy, waited) = transfer(&mut window, &mut now, mbit, trip_ms);
            let case = format!("{mbit} Mbit/s and {trip_ms} ms after {before:?}: {busy}, {waited:?}");
            assert!(busy > 0.85 && waited < 3 * QUEUE_DELAY + Duration::from_millis(trip_ms), "{case}");
        }
    }
}
