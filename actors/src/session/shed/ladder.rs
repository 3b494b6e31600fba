//! Decides one room's shed level. Pure: the caller passes the load and the time.
//!
//! Raising and lowering the level have a threshold and a minimum time each, so that a load near a threshold
//! does not make the level alternate. The level rises at once to the highest one whose threshold has been
//! exceeded for long enough: a room that suddenly is a hundred times too busy does not stop at each level
//! while other rooms wait. It falls one level at a time.

use madang_rules::meta::ShedLimits;

use super::level::{ShedClass, ShedLevel};

/// The shed level of one room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Ladder {
    level: ShedLevel,
    /// For each level, since when the load has been above its threshold.
    over_since_ms: [Option<u64>; ShedClass::ALL.len()],
    /// Since when the load has been low enough for the next lower level.
    under_since_ms: Option<u64>,
}

impl Ladder {
    /// The current level.
    pub(super) fn level(&self) -> ShedLevel {
        self.level
    }

    /// Takes the load, in deliveries a second.
    pub(super) fn poll(&mut self, load: u64, limits: &ShedLimits, now_ms: u64) {
        let mut reached = None;
        for (class, since_ms) in ShedClass::ALL.into_iter().zip(&mut self.over_since_ms) {
            let limit = class.limit(limits);
            if lasted(since_ms, limit > 0 && load >= limit, limits.step_up_ms, now_ms) {
                reached = Some(class);
            }
        }
        let under = self.level.is_some_and(|class| {
            load.saturating_mul(100) <= class.limit(limits).saturating_mul(u64::from(limits.cool_percent))
        });
        // A level that META has switched off is left at once.
        let never = self.level.is_some_and(|class| class.limit(limits) == 0);
        if reached > self.level && !never {
            self.level = reached;
            self.under_since_ms = None;
        } else if lasted(&mut self.under_since_ms, under, limits.step_down_ms, now_ms) || never {
            self.level = self.before(limits);
            self.under_since_ms = None;
        }
    }

    /// The next lower level that is switched on.
    fn before(&self, limits: &ShedLimits) -> ShedLevel {
        let mut lower = ShedClass::ALL.into_iter().rev().filter(|class| Some(*class) < self.level);
        lower.find(|class| class.limit(limits) > 0)
    }
}

/// Whether `holds` has been true for `long_ms`. `since_ms` stores since when.
fn lasted(since_ms: &mut Option<u64>, holds: bool, long_ms: u64, now_ms: u64) -> bool {
    if !holds {
        *since_ms = None;
        return false;
    }
    now_ms.saturating_sub(*since_ms.get_or_insert(now_ms)) >= long_ms
}
