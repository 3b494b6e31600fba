//! The clocks that go on while the machine is suspended. `Instant` stands still then.

use std::time::Duration;

use rustix::time::{ClockId, Timespec, clock_gettime};

use crate::os::{time_awake, time_since_boot};
use crate::simulated::simulated;

/// How long the machine has run since it was booted, suspensions included.
pub fn since_boot() -> Duration {
    simulated(|system| system.since_boot()).unwrap_or_else(time_since_boot)
}

/// How long the machine has been suspended since it was booted. It may be a little too much, never too little.
pub fn suspended() -> Duration {
    simulated(|system| system.suspended()).unwrap_or_else(|| {
        // Read in this order, a delay between the two readings looks like a suspension; the reverse order could hide one.
        let awake = time_awake();
        time_since_boot().saturating_sub(awake)
    })
}

pub(crate) fn read(clock: ClockId) -> Duration {
    let Timespec { tv_sec, tv_nsec } = clock_gettime(clock);
    Duration::new(u64::try_from(tv_sec).unwrap_or_default(), u32::try_from(tv_nsec).unwrap_or_default())
}
