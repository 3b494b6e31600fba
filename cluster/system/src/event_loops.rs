//! How busy the threads are that run the tasks of this process. Unlike [`thread_load`](crate::thread_load), any thread can
//! read this, so nothing is measured until somebody asks.
//!
//! A thread that waits for a disk or a peer is not busy. Where the kernel does not tell a thread's times, the processor time
//! of the whole process counts. In the simulator nothing is ever busy.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::fs::File;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use rustix::time::ClockId;

use crate::clock::read;
use crate::simulated::is_simulated;
use crate::thread_load::{open_schedstat, ran_and_waited};

static WATCHED: Mutex<Vec<Weak<WatchedThread>>> = Mutex::new(Vec::new());
static NEXT_ID: AtomicU64 = AtomicU64::new(0);

thread_local! {
    static THIS_THREAD: OnceCell<Option<Arc<WatchedThread>>> = const { OnceCell::new() };
}

/// What a thread runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventLoop {
    /// The connections of clients.
    Connections,
    /// Raft, links and rooms.
    Core,
}

/// The load between two readings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct EventLoopLoad {
    /// For how much of the time work ran or waited for a processor: on the busiest thread, or on the average core.
    pub busy_percent: u8,
    /// The part of the threads' processor time that connections took.
    pub connections_percent: u8,
}

/// Reads the times of all watched threads.
#[derive(Debug)]
pub struct EventLoopMeter {
    cores: u32,
    read_at: Instant,
    process_ran: Duration,
    threads: BTreeMap<u64, (Duration, Duration)>,
}

struct WatchedThread {
    id: u64,
    runs: EventLoop,
    schedstat: File,
}

impl EventLoop {
    /// Counts the current thread until it ends. Further calls on it do nothing.
    pub fn watch_this_thread(self) {
        let watch = || {
            let id = NEXT_ID.fetch_add(1, Ordering::Relaxed);
            let thread = Arc::new(WatchedThread { id, runs: self, schedstat: open_schedstat()? });
            let mut watched = WATCHED.lock().unwrap_or_else(PoisonError::into_inner);
            watched.retain(|thread| thread.strong_count() > 0);
            watched.push(Arc::downgrade(&thread));
            Some(thread)
        };
        THIS_THREAD.with(|thread| {
            thread.get_or_init(watch);
        });
    }
}

impl EventLoopMeter {
    /// Measures from now on.
    pub fn start() -> Self {
        let cores =
            std::thread::available_parallelism().map_or(1, |cores| cores.get().try_into().unwrap_or(1));
        let mut meter =
            Self { cores, read_at: Instant::now(), process_ran: Duration::ZERO, threads: BTreeMap::new() };
        meter.take();
        meter
    }

    /// The time since the last reading.
    pub fn elapsed(&self) -> Duration {
        self.read_at.elapsed()
    }

    /// The load since the last call.
    pub fn take(&mut self) -> EventLoopLoad {
        let elapsed = std::mem::replace(&mut self.read_at, Instant::now()).elapsed();
        if is_simulated() {
            return EventLoopLoad::default();
        }
        let before = std::mem::take(&mut self.threads);
        let [mut busiest, mut all_busy, mut all_ran, mut for_connections] = [Duration::ZERO; 4];
        for thread in WATCHED.lock().unwrap_or_else(PoisonError::into_inner).iter().filter_map(Weak::upgrade)
        {
            let Some(times) = ran_and_waited(&thread.schedstat) else { continue };
            self.threads.insert(thread.id, times);
            let earlier = before.get(&thread.id).unwrap_or(&times);
            let ran = times.0.saturating_sub(earlier.0);
            let busy = ran + times.1.saturating_sub(earlier.1);
            (busiest, all_busy, all_ran) = (busiest.max(busy), all_busy + busy, all_ran + ran);
            if thread.runs == EventLoop::Connections {
                for_connections += ran;
            }
        }
        let earlier = std::mem::replace(&mut self.process_ran, read(ClockId::ProcessCPUTime));
        if self.threads.is_empty() {
            all_busy = self.process_ran.saturating_sub(earlier);
        }
        EventLoopLoad {
            busy_percent: percent(busiest.max(all_busy / self.cores), elapsed),
            connections_percent: percent(for_connections, all_ran),
        }
    }
}

fn percent(part: Duration, whole: Duration) -> u8 {
    (part.min(whole).as_micros() * 100 / whole.as_micros().max(1)).try_into().unwrap_or(100)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_work_of_a_watched_thread_is_seen_from_another() {
        EventLoop::Connections.watch_this_thread();
        let mut meter = EventLoopMeter::start();
        let has_thread_times = !meter.threads.is_empty();
        let until = read(ClockId::ThreadCPUTime) + Duration::from_millis(50);
        while read(ClockId::ThreadCPUTime) < until {}
        let load = std::thread::spawn(move || meter.take()).join().unwrap();
        assert!(load.busy_percent > 0, "{load:?}");
        assert_eq!(load.connections_percent, if has_thread_times { 100 } else { 0 });
    }
}
