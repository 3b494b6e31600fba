//! Decides what the free space of a disk means, and when the reserve is taken and given up. Pure.

use std::time::{Duration, Instant};

use madang_model::disk_space::DiskState;

/// Without a setting, a disk is full when less than a tenth is free, and less than this.
const FULL_BYTES_MAX: u64 = 512 << 20;
/// It is low when less than a fifth is free, and less than this.
const LOW_BYTES_MAX: u64 = 10 << 30;
/// Enough to flush the memtables of both stores, and to go on with the log for a long time.
const RESERVE_BYTES_MAX: u64 = 96 << 20;
const MEMTABLE_BYTES_MIN: u64 = 1 << 20;
/// The free space has stopped falling once it has fallen by less than this …
const FALLING_BYTES_MIN: u64 = 256 << 10;
/// … for so long.
const SETTLED_AFTER: Duration = Duration::from_secs(1);

/// Since when writes find no room, and how much was free then.
#[derive(Debug, Default)]
pub(super) struct Shortage(Option<(Instant, u64)>);

impl Shortage {
    /// A write finds no room. Answers whether to give up the reserve: not while another program is still filling the
    /// disk, which would take that too.
    pub(super) fn needs_reserve(&mut self, free_bytes: u64, now: Instant) -> bool {
        let settled = self.0.filter(|(_, before)| before.saturating_sub(free_bytes) < FALLING_BYTES_MIN);
        let (since, _) = *self.0.insert(settled.unwrap_or((now, free_bytes)));
        now.saturating_duration_since(since) >= SETTLED_AFTER
    }
}

/// The limits for one disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SpaceLimits {
    pub(super) full_bytes: u64,
    pub(super) low_bytes: u64,
    pub(super) reserve_bytes: u64,
    /// On a small disk memtables are so small that the reserve holds four.
    pub(super) memtable_bytes_max: u64,
}

impl SpaceLimits {
    /// `free_bytes_min` is the operator's limit; 0: none is set.
    pub(super) fn new(total_bytes: u64, free_bytes_min: u64) -> Self {
        let full_bytes =
            if free_bytes_min == 0 { FULL_BYTES_MAX.min(total_bytes / 10) } else { free_bytes_min };
        Self {
            full_bytes,
            low_bytes: LOW_BYTES_MAX.min(total_bytes / 5).max(full_bytes.saturating_mul(2)),
            reserve_bytes: RESERVE_BYTES_MAX.min(total_bytes / 20),
            memtable_bytes_max: MEMTABLE_BYTES_MIN.max(total_bytes / 80),
        }
    }

    /// A state ends only well above its limit: the files of the stores come and go.
    pub(super) fn state(&self, before: DiskState, free_bytes: u64) -> DiskState {
        let holds =
            |state, limit: u64| free_bytes < if before >= state { self.ends_at(limit) } else { limit };
        if holds(DiskState::Full, self.full_bytes) {
            DiskState::Full
        } else if holds(DiskState::Low, self.low_bytes) {
            DiskState::Low
        } else {
            DiskState::Enough
        }
    }

    /// How much must be free until a state with this limit ends.
    pub(super) fn ends_at(&self, limit: u64) -> u64 {
        limit.saturating_add(self.full_bytes / 4)
    }

    /// Whether the reserve may be taken. That never makes a disk full, nor leaves so little that it is needed at once.
    pub(super) fn has_room_for_reserve(&self, free_bytes: u64) -> bool {
        free_bytes.saturating_sub(self.reserve_bytes) >= self.ends_at(self.full_bytes).max(self.reserve_bytes)
    }
}

#[cfg(test)]
mod tests {
    use DiskState::{Enough, Full, Low};

    use super::*;

    const MIB: u64 = 1 << 20;
    const GIB: u64 = 1 << 30;

    #[test]
    fn the_limits_suit_small_and_large_disks() {
        for (total, set, before, free, expected) in [
            (200 * MIB, 0, Enough, 40 * MIB, Enough),
            (200 * MIB, 0, Enough, 39 * MIB, Low),
            (200 * MIB, 0, Enough, 4 * MIB, Full),
            (200 * MIB, 0, Low, 21 * MIB, Low),
            (200 * MIB, 0, Full, 21 * MIB, Full),
            (200 * MIB, 0, Full, 25 * MIB, Low),
            (200 * MIB, 0, Low, 41 * MIB, Low),
            (200 * MIB, 0, Full, 45 * MIB, Enough),
            (4000 * GIB, 0, Enough, 10 * GIB, Enough),
            (4000 * GIB, 0, Full, GIB, Low),
            (4000 * GIB, 0, Low, 511 * MIB, Full),
            (4000 * GIB, 50 * GIB, Enough, 99 * GIB, Low),
            (4000 * GIB, 50 * GIB, Low, 49 * GIB, Full),
        ] {
            let state = SpaceLimits::new(total, set).state(before, free);
            assert_eq!(state, expected, "{free} of {total} after {before:?}");
        }
    }

    #[test]
    fn taking_the_reserve_does_not_make_a_disk_full_again() {
        let limits = SpaceLimits::new(200 * MIB, 0);
        assert_eq!([34, 35].map(|free| limits.has_room_for_reserve(free * MIB)), [false, true]);
        assert_eq!(limits.state(Full, 35 * MIB - limits.reserve_bytes), Low);
    }

    #[test]
    fn the_reserve_is_kept_from_a_program_that_still_fills_the_disk() {
        let (mut shortage, start) = (Shortage::default(), Instant::now());
        for (at_ms, free, expected) in
            [(0, 3 * MIB, false), (1_000, MIB, false), (2_000, 0, false), (2_900, 0, false), (3_000, 0, true)]
        {
            assert_eq!(
                shortage.needs_reserve(free, start + Duration::from_millis(at_ms)),
                expected,
                "at {at_ms}"
            );
        }
    }
}
