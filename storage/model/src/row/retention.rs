//! How long messages stay, and how much of a room's log is gone.

use serde::{Deserialize, Serialize};

use super::Switch;

/// Which messages stay. 0: without this limit.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retention {
    /// Those that are less than so many days old.
    pub days: u64,
    /// So many of the newest.
    pub messages: u64,
}

/// What the operator sets for all rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DefaultRetention {
    /// For rooms without limits of their own.
    pub limits: Retention,
    /// Whether a room may keep its messages for longer.
    pub longer: Switch,
}

impl DefaultRetention {
    /// The limits of a room that has set `own`.
    pub fn in_room(&self, own: Retention) -> Retention {
        let limit = |own: u64, default: u64| match (own, default) {
            (0, one) | (one, 0) => one,
            (own, _) if self.longer == Switch::On => own,
            (own, default) => own.min(default),
        };
        Retention {
            days: limit(own.days, self.limits.days),
            messages: limit(own.messages, self.limits.messages),
        }
    }
}

/// The retention of one room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomRetention {
    /// The limits that the room has set.
    pub own: Retention,
    /// What was removed.
    pub expired: ExpiredLog,
}

impl RoomRetention {
    /// Whether there is nothing to store.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The removed beginning of a room's log.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExpiredLog {
    /// All events up to this seq are removed.
    pub through: u64,
    /// An event in the log says so up to here.
    pub told: u64,
    /// As [`super::EventRow::messages`] of the last one that was removed.
    pub messages: u64,
    /// As [`super::EventRow::messages_in_threads`] of the same.
    pub messages_in_threads: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shorter_limit_holds_unless_rooms_may_keep_more() {
        let of = |days, messages| Retention { days, messages };
        let strict = DefaultRetention { limits: of(30, 0), longer: Switch::Off };
        let lenient = DefaultRetention { longer: Switch::On, ..strict };
        for (own, strictly, leniently) in [
            (of(0, 0), of(30, 0), of(30, 0)),
            (of(7, 100), of(7, 100), of(7, 100)),
            (of(365, 0), of(30, 0), of(365, 0)),
        ] {
            assert_eq!((strict.in_room(own), lenient.in_room(own)), (strictly, leniently), "{own:?}");
        }
    }
}
