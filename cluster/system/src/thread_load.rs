//! How much of its time a thread is busy: it runs, or it is ready and waits for a processor. So a thread is also busy
//! when other threads or programs take the processors, or the quota of its container is used up.
//!
//! Source: `Documentation/scheduler/sched-stats.rst` of Linux. Where the kernel does not tell the wait, only running
//! counts. In the simulator work takes no time, so no thread is ever busy.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::time::{Duration, Instant};

use rustix::time::ClockId;

use crate::clock::read;
use crate::simulated::is_simulated;

/// The load of a thread between two readings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ThreadLoad {
    /// The time between them.
    pub elapsed: Duration,
    /// For how much of it the thread ran or waited for a processor.
    pub busy: Duration,
}

/// Measures the thread that created it, and must be read on that thread.
#[derive(Debug)]
pub struct ThreadLoadMeter {
    /// Stays open: a node under load may have no file descriptor left.
    schedstat: Option<File>,
    read_at: Instant,
    busy: Duration,
}

impl ThreadLoadMeter {
    /// Measures from now on.
    pub fn start() -> Self {
        let mut meter = Self { schedstat: open_schedstat(), read_at: Instant::now(), busy: Duration::ZERO };
        meter.take();
        meter
    }

    /// The load since the last call.
    pub fn take(&mut self) -> ThreadLoad {
        let now = Instant::now();
        // The file has the running time too, but only as of the scheduler's last tick.
        let ran = if is_simulated() { Duration::ZERO } else { read(ClockId::ThreadCPUTime) };
        let busy = ran + self.waited().unwrap_or_default();
        let load = ThreadLoad { elapsed: now - self.read_at, busy: busy.saturating_sub(self.busy) };
        (self.read_at, self.busy) = (now, busy);
        load
    }

    fn waited(&self) -> Option<Duration> {
        Some(ran_and_waited(self.schedstat.as_ref()?)?.1)
    }
}

/// The file with the times of the current thread.
pub(crate) fn open_schedstat() -> Option<File> {
    if is_simulated() { None } else { File::open("/proc/thread-self/schedstat").ok() }
}

/// The first two of the file's three numbers.
pub(crate) fn ran_and_waited(schedstat: &File) -> Option<(Duration, Duration)> {
    let mut line = [0; 64];
    let bytes = schedstat.read_at(&mut line, 0).ok()?;
    let mut numbers = str::from_utf8(line.get(..bytes)?).ok()?.split(' ');
    let mut next = || numbers.next()?.parse().ok().map(Duration::from_nanos);
    Some((next()?, next()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_is_counted_once() {
        const WORK: Duration = Duration::from_millis(5);
        let mut meter = ThreadLoadMeter::start();
        let (before, until) = (meter.busy, read(ClockId::ThreadCPUTime) + WORK);
        while read(ClockId::ThreadCPUTime) < until {}
        let (first, second) = (meter.take(), meter.take());
        assert!(first.busy >= WORK, "{first:?}");
        assert_eq!(first.busy + second.busy, meter.busy - before);
        assert_eq!(meter.waited().is_some(), meter.schedstat.is_some());
    }
}
