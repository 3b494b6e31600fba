//! Decides what the free space of a disk means, and when the reserve is taken and given up. Pure.

use std::time::{Duration, Instant};

use madang_model::disk_space::DiskState;

/// Without a setting, a disk is full when less than a tenth is free, and less than this.
const FULL_BYTES_MAX: u64 = 512 << 20;
/// It takes no uploads when less than 15 % is free, and less than this.
const UPLOADS_BYTES_MAX: u64 = 2 << 30;
/// It is low when less than a fifth is free, and less than this.
const LOW_BYTES_MAX: u64 = 10 << 30;
const _: () = assert!(FULL_BYTES_MAX <= LOW_BYTES_MAX);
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

/// The scale of free space. Each level includes those before it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SpaceLevel {
    #[default]
    Enough,
    /// An operator should make room.
    Low,
    /// The rest is kept for messages.
    NoUploads,
    /// Data must not grow.
    Full,
}

impl From<SpaceLevel> for DiskState {
    /// Other nodes need not know about uploads: they ask for each file.
    fn from(level: SpaceLevel) -> Self {
        match level {
            SpaceLevel::Enough => Self::Enough,
            SpaceLevel::Low | SpaceLevel::NoUploads => Self::Low,
            SpaceLevel::Full => Self::Full,
        }
    }
}

/// The limits that an operator has set, in bytes. 0: the limit follows from the size of the disk.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SpaceSettings {
    /// With less free space the disk is full. The other limits rise with it.
    pub full_bytes: u64,
    /// Uploads leave so much free.
    pub uploads_bytes: u64,
}

/// The limits for one disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SpaceLimits {
    pub(super) full_bytes: u64,
    pub(super) uploads_bytes: u64,
    pub(super) low_bytes: u64,
    pub(super) reserve_bytes: u64,
    /// On a small disk memtables are so small that the reserve holds four.
    pub(super) memtable_bytes_max: u64,
}

impl SpaceLimits {
    pub(super) fn new(total_bytes: u64, set: SpaceSettings) -> Self {
        let full_bytes = match set.full_bytes {
            0 => FULL_BYTES_MAX.min(total_bytes / 10),
            bytes => bytes,
        };
        let uploads_bytes = match set.uploads_bytes {
            0 => UPLOADS_BYTES_MAX.min(total_bytes / 20 * 3).max(full_bytes.saturating_add(full_bytes / 2)),
            bytes => bytes.max(full_bytes),
        };
        let low_bytes = LOW_BYTES_MAX.min(total_bytes / 5).max(full_bytes.saturating_mul(2));
        Self {
            full_bytes,
            uploads_bytes,
            low_bytes: low_bytes.max(uploads_bytes.saturating_add(full_bytes / 2)),
            reserve_bytes: RESERVE_BYTES_MAX.min(total_bytes / 20),
            memtable_bytes_max: MEMTABLE_BYTES_MIN.max(total_bytes / 80),
        }
    }

    /// A level ends only well above its limit: the files of the stores come and go.
    pub(super) fn level(&self, before: SpaceLevel, free_bytes: u64) -> SpaceLevel {
        let holds = |&(level, limit): &(SpaceLevel, u64)| {
            free_bytes < if before >= level { self.ends_at(limit) } else { limit }
        };
        let limits = [
            (SpaceLevel::Full, self.full_bytes),
            (SpaceLevel::NoUploads, self.uploads_bytes),
            (SpaceLevel::Low, self.low_bytes),
        ];
        limits.into_iter().find(holds).map_or(SpaceLevel::Enough, |(level, _)| level)
    }

    /// How much must be free until a level with this limit ends.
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
    use SpaceLevel::{Enough, Full, Low, NoUploads};

    use super::*;

    const MIB: u64 = 1 << 20;
    const GIB: u64 = 1 << 30;

    #[test]
    fn the_limits_suit_small_and_large_disks() {
        for (total, set, before, free, expected) in [
            (200 * MIB, 0, Enough, 40 * MIB, Enough),
            (200 * MIB, 0, Enough, 39 * MIB, Low),
            (200 * MIB, 0, Enough, 4 * MIB, Full),
            (200 * MIB, 0, Low, 30 * MIB, Low),
            (200 * MIB, 0, Low, 21 * MIB, NoUploads),
            (200 * MIB, 0, Full, 21 * MIB, Full),
            (200 * MIB, 0, Full, 25 * MIB, NoUploads),
            (200 * MIB, 0, NoUploads, 34 * MIB, NoUploads),
            (200 * MIB, 0, NoUploads, 35 * MIB, Low),
            (200 * MIB, 0, Low, 41 * MIB, Low),
            (200 * MIB, 0, Full, 45 * MIB, Enough),
            (4000 * GIB, 0, Enough, 10 * GIB, Enough),
            (4000 * GIB, 0, Enough, 2 * GIB, Low),
            (4000 * GIB, 0, Full, GIB, NoUploads),
            (4000 * GIB, 0, Low, 511 * MIB, Full),
            (4000 * GIB, 50 * GIB, Enough, 99 * GIB, Low),
            (4000 * GIB, 50 * GIB, Low, 74 * GIB, NoUploads),
            (4000 * GIB, 50 * GIB, Low, 49 * GIB, Full),
        ] {
            let limits = SpaceLimits::new(total, SpaceSettings { full_bytes: set, uploads_bytes: 0 });
            assert_eq!(limits.level(before, free), expected, "{free} of {total} after {before:?}");
        }
    }

    #[test]
    fn a_limit_that_is_set_for_uploads_is_part_of_the_scale() {
        for (set, free, expected) in [
            (2 * GIB, 378 * MIB, NoUploads),
            (100 * MIB, 119 * MIB, Low),
            (MIB, 41 * MIB, Low),
            (MIB, 39 * MIB, Full),
        ] {
            let limits = SpaceLimits::new(400 * MIB, SpaceSettings { full_bytes: 0, uploads_bytes: set });
            assert_eq!(limits.level(Enough, free), expected, "{free} with {set}");
            assert!(limits.uploads_bytes >= limits.full_bytes, "uploads never make a disk full");
        }
    }

    #[test]
    fn taking_the_reserve_does_not_make_a_disk_full_again() {
        let limits = SpaceLimits::new(200 * MIB, SpaceSettings::default());
        assert_eq!([34, 35].map(|free| limits.has_room_for_reserve(free * MIB)), [false, true]);
        assert_eq!(limits.level(Full, 35 * MIB - limits.reserve_bytes), NoUploads);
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
