//! Whether a node is busy, and which thresholds follow from that. Pure.
//!
//! While nobody waits for the threads that deliver, a room may have as many deliveries as META allows. On a busy node it
//! is shed from a tenth of that on. Deliveries that nobody waits for are no reason to leave anything out.

use madang_rules::meta::ShedLimits;

/// On a busy node a room is shed from this part of a threshold on …
const BUSY_PART: u32 = 10;
/// … but never below these: a room with so few deliveries disturbs nobody.
const BUSY_LEAST: ShedLimits = ShedLimits {
    typing: 2_000,
    presence: 3_000,
    receipts: 5_000,
    reactions: 10_000,
    coalesced: 20_000,
    heads: 1_000_000,
    step_up_ms: 0,
    cool_percent: 0,
    step_down_ms: 0,
    pages_per_s: 0,
};
/// A node counts as busy for so long after others have waited last. Otherwise a step that helps would be taken back,
/// again and again.
const BUSY_FOR_MS: u64 = 60_000;

/// What a node knows about those who wait for its threads.
#[derive(Debug, Default)]
pub(crate) struct NodePressure {
    waiting_since_ms: Option<u64>,
    busy_until_ms: u64,
}

impl NodePressure {
    /// Takes whether others wait now. Returns the thresholds that hold.
    pub(crate) fn poll(&mut self, others_wait: bool, limits: &ShedLimits, now_ms: u64) -> ShedLimits {
        if others_wait {
            let since_ms = *self.waiting_since_ms.get_or_insert(now_ms);
            if now_ms.saturating_sub(since_ms) >= limits.step_up_ms {
                self.busy_until_ms = now_ms.saturating_add(BUSY_FOR_MS);
            }
        } else {
            self.waiting_since_ms = None;
        }
        if now_ms < self.busy_until_ms { busy(limits) } else { *limits }
    }
}

fn busy(limits: &ShedLimits) -> ShedLimits {
    let part = |limit: u32, least: u32| limit.min(least.max(limit / BUSY_PART));
    ShedLimits {
        typing: part(limits.typing, BUSY_LEAST.typing),
        presence: part(limits.presence, BUSY_LEAST.presence),
        receipts: part(limits.receipts, BUSY_LEAST.receipts),
        reactions: part(limits.reactions, BUSY_LEAST.reactions),
        coalesced: part(limits.coalesced, BUSY_LEAST.coalesced),
        heads: part(limits.heads, BUSY_LEAST.heads),
        ..*limits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_busy_once_others_have_waited_for_a_while_and_a_minute_longer() {
        let limits = ShedLimits::default();
        let mut pressure = NodePressure::default();
        let mut typing = |others_wait, now_ms| pressure.poll(others_wait, &limits, now_ms).typing;
        assert_eq!([0, 400].map(|now_ms| typing(true, now_ms)), [20_000; 2]);
        assert_eq!(typing(false, 450), 20_000, "a moment is nothing");
        assert_eq!([500, 900, 1_000].map(|now_ms| typing(true, now_ms)), [20_000, 20_000, 2_000]);
        assert_eq!([1_100, 60_999, 61_000].map(|now_ms| typing(false, now_ms)), [2_000, 2_000, 20_000]);
    }

    #[test]
    fn low_thresholds_hold_at_any_time_and_none_is_switched_on() {
        let limits = ShedLimits { typing: 0, presence: 700, heads: 50_000_000, ..ShedLimits::default() };
        let now = busy(&limits);
        assert_eq!((now.typing, now.presence, now.heads), (0, 700, 5_000_000));
        assert_eq!((now.coalesced, now.step_up_ms), (20_000, limits.step_up_ms));
    }
}
