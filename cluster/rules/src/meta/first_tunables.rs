//! The tunable settings with which a cluster begins.
//!
//! `Form` does not carry them, and is applied again by every node that joins with the log. So these values belong to the
//! log and never change. The defaults of today's release reach a new cluster in a `Tune` right after `Form`.

use super::{HeatLimits, JoinLimits, RetentionLimits, ShedLimits, Tunables};

/// The format of the first release that formed clusters with [`LATER_SHED`].
const LATER_SHED_SINCE_FORMAT: u32 = 5;

const FIRST_SHED: ShedLimits = ShedLimits {
    typing: 2_000,
    presence: 3_000,
    receipts: 5_000,
    reactions: 10_000,
    coalesced: 20_000,
    heads: 1_000_000,
    step_up_ms: 500,
    cool_percent: 70,
    step_down_ms: 5_000,
    pages_per_s: 1_000,
};

/// Ten times as much: a busy node sheds from a tenth of each threshold on.
const LATER_SHED: ShedLimits = ShedLimits {
    typing: 20_000,
    presence: 30_000,
    receipts: 50_000,
    reactions: 100_000,
    coalesced: 200_000,
    heads: 10_000_000,
    ..FIRST_SHED
};

/// The settings of a cluster that is formed by a node whose newest format is `protocol`.
pub(super) fn formed_by(protocol: u32) -> Tunables {
    Tunables {
        moves_at_once: 4,
        move_bytes_per_second: 64 << 20,
        promote_lag_entries_max: 256,
        substitute_after_ms: 600_000,
        heat: HeatLimits {
            sends_per_s: 50,
            fetches_per_s: 200,
            joins_per_s: 20,
            hot_after_ms: 3_000,
            cool_percent: 50,
            cool_after_ms: 10_000,
        },
        shed: if protocol < LATER_SHED_SINCE_FORMAT { FIRST_SHED } else { LATER_SHED },
        joins: JoinLimits { per_s: 200, burst: 50 },
        retention: RetentionLimits {
            days: 0,
            messages: 0,
            longer: 0,
            every_ms: 3_600_000,
            audit_sends_days: 0,
        },
    }
}

/// Makes replicas equal that read `Form` differently: a release of format 5 gave every cluster [`LATER_SHED`], whoever
/// had formed it. Limits that an operator has changed stay.
pub(super) fn align(tunables: &mut Tunables) {
    if tunables.shed == FIRST_SHED {
        tunables.shed = LATER_SHED;
    }
}
