//! Whether a class of work starves: it is far behind, and requests take the processors that it needs. Pure.

use std::collections::BTreeSet;

use madang_system::{ClassLoad, WorkClass};
use serde::{Deserialize, Serialize};

/// How far a class may fall behind before requests give way to it.
const LAG_MAX_MS: u64 = 60_000;
/// From this load on, new work has to wait for a processor.
pub(super) const BUSY_PERCENT: u8 = 85;
/// Below this load a node can take twice as much, and refusals would gain little.
pub(super) const IDLE_PERCENT: u8 = 40;
/// A class lacks processors if one of its threads waits for one for so much of the time.
const WAITED_PERCENT: u8 = 25;

/// The last second of one class of work on a node. The order of its fields is sent between nodes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClassReport {
    /// See [`ClassLoad`].
    pub(crate) cores_percent: u32,
    pub(crate) waited_percent: u8,
    /// The age of its oldest work.
    pub(crate) lag_ms: u64,
    pub(crate) is_starving: bool,
}

/// In the order of [`WorkClass::ALL`].
pub(crate) type ClassReports = [ClassReport; WorkClass::ALL.len()];

/// The nodes on which work starves, as far as this one knows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Starvation {
    /// The greatest lag; `None`: nothing starves.
    pub(super) lag_ms: Option<u64>,
    pub(super) is_here: bool,
    pub(super) elsewhere: BTreeSet<u64>,
}

impl ClassReport {
    /// `busy_percent`: how busy the node's requests keep it. It also stands for the threads of libraries, whose waits are not
    /// measured.
    pub(super) fn new(load: ClassLoad, lag_ms: u64, busy_percent: u8) -> Self {
        let ClassLoad { cores_percent, waited_percent } = load;
        let lacks_processors = busy_percent >= BUSY_PERCENT
            || (busy_percent >= IDLE_PERCENT && waited_percent >= WAITED_PERCENT);
        Self { cores_percent, waited_percent, lag_ms, is_starving: lacks_processors && lag_ms > LAG_MAX_MS }
    }
}

/// The greatest lag of the classes that starve; `None`: none does.
pub(super) fn starving_lag_ms(classes: &ClassReports) -> Option<u64> {
    classes.iter().filter(|class| class.is_starving).map(|class| class.lag_ms).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_starves_only_if_it_is_far_behind_and_requests_take_its_processors() {
        for (lag_ms, busy_percent, waited_percent, expected, case) in [
            (60_001, 85, 0, true, "requests fill the processors"),
            (60_001, 40, 25, true, "it waits beside many requests"),
            (60_000, 100, 100, false, "it is within its bound"),
            (600_000, 84, 24, false, "it gets what it asks for"),
            (600_000, 39, 100, false, "other programs take the processors"),
        ] {
            let report =
                ClassReport::new(ClassLoad { cores_percent: 5, waited_percent }, lag_ms, busy_percent);
            assert_eq!(report.is_starving, expected, "{case}");
        }
    }
}
