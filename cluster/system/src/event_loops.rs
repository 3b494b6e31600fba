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
use crate::work_class::WorkClass;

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
    /// The work of a class after requests.
    Lower(WorkClass),
}

/// The load between two readings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct EventLoopLoad {
    /// For how much of the time work ran or waited for a processor: on the busiest thread, or on the average core. Background
    /// work does not count, since it gives way.
    pub busy_percent: u8,
    /// The part of the threads' processor time that connections took.
    pub connections_percent: u8,
}

/// The load of one class of work between two readings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClassLoad {
    /// The processor time of all its threads, in percent of one core.
    pub cores_percent: u32,
    /// For how much of the time the thread that waited longest for a processor did so.
    pub waited_percent: u8,
}

/// Reads the load of the threads that requests depend on.
#[derive(Debug)]
pub struct EventLoopMeter {
    cores: u32,
    process_ran: Duration,
    threads: ThreadTimes,
}

/// Reads the load of each class of work.
#[derive(Debug)]
pub struct ClassMeter(ThreadTimes);

/// How long each watched thread had run and waited at the last reading.
#[derive(Debug)]
struct ThreadTimes {
    read_at: Instant,
    known: BTreeMap<u64, (Duration, Duration)>,
}

/// What a thread has done since the last reading.
struct ThreadUse {
    runs: EventLoop,
    ran: Duration,
    waited: Duration,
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

    fn class(self) -> WorkClass {
        match self {
            Self::Connections | Self::Core => WorkClass::Requests,
            Self::Lower(class) => class,
        }
    }
}

impl EventLoopMeter {
    /// Measures from now on.
    pub fn start() -> Self {
        let cores =
            std::thread::available_parallelism().map_or(1, |cores| cores.get().try_into().unwrap_or(1));
        let mut meter = Self { cores, process_ran: Duration::ZERO, threads: ThreadTimes::new() };
        meter.take();
        meter
    }

    /// The time since the last reading.
    pub fn elapsed(&self) -> Duration {
        self.threads.read_at.elapsed()
    }

    /// The load since the last call.
    pub fn take(&mut self) -> EventLoopLoad {
        let (elapsed, threads) = self.threads.take();
        if is_simulated() {
            return EventLoopLoad::default();
        }
        let [mut busiest, mut all_busy, mut all_ran, mut for_connections] = [Duration::ZERO; 4];
        for ThreadUse { runs, ran, waited } in &threads {
            all_ran += *ran;
            if *runs == EventLoop::Connections {
                for_connections += *ran;
            }
            if runs.class() != WorkClass::Background {
                busiest = busiest.max(*ran + *waited);
                all_busy += *ran + *waited;
            }
        }
        let earlier = std::mem::replace(&mut self.process_ran, read(ClockId::ProcessCPUTime));
        if threads.is_empty() {
            all_busy = self.process_ran.saturating_sub(earlier);
        }
        EventLoopLoad {
            busy_percent: percent(busiest.max(all_busy / self.cores), elapsed),
            connections_percent: percent(for_connections, all_ran),
        }
    }
}

impl ClassMeter {
    /// Measures from now on.
    pub fn start() -> Self {
        let mut threads = ThreadTimes::new();
        threads.take();
        Self(threads)
    }

    /// The loads since the last call, in the order of [`WorkClass::ALL`].
    pub fn take(&mut self) -> [ClassLoad; 3] {
        let (elapsed, threads) = self.0.take();
        WorkClass::ALL.map(|class| {
            let own = || threads.iter().filter(|thread| thread.runs.class() == class);
            let ran: Duration = own().map(|thread| thread.ran).sum();
            let waited = own().map(|thread| thread.waited).max().unwrap_or_default();
            let cores_percent = ran.as_micros() * 100 / elapsed.as_micros().max(1);
            ClassLoad {
                cores_percent: cores_percent.try_into().unwrap_or(u32::MAX),
                waited_percent: percent(waited, elapsed),
            }
        })
    }
}

impl ThreadTimes {
    fn new() -> Self {
        Self { read_at: Instant::now(), known: BTreeMap::new() }
    }

    /// The time since the last call, and what each thread did in it. A thread counts from its second reading on.
    fn take(&mut self) -> (Duration, Vec<ThreadUse>) {
        let elapsed = std::mem::replace(&mut self.read_at, Instant::now()).elapsed();
        let before = std::mem::take(&mut self.known);
        let mut used = Vec::new();
        if is_simulated() {
            return (elapsed, used);
        }
        let watched = WATCHED.lock().unwrap_or_else(PoisonError::into_inner).clone();
        for thread in watched.iter().filter_map(Weak::upgrade) {
            let Some((ran, waited)) = ran_and_waited(&thread.schedstat) else { continue };
            self.known.insert(thread.id, (ran, waited));
            let (ran_before, waited_before) = before.get(&thread.id).copied().unwrap_or((ran, waited));
            used.push(ThreadUse {
                runs: thread.runs,
                ran: ran.saturating_sub(ran_before),
                waited: waited.saturating_sub(waited_before),
            });
        }
        (elapsed, used)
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
        let has_thread_times = !meter.threads.known.is_empty();
        let until = read(ClockId::ThreadCPUTime) + Duration::from_millis(50);
        while read(ClockId::ThreadCPUTime) < until {}
        let load = std::thread::spawn(move || meter.take()).join().unwrap();
        assert!(load.busy_percent > 0, "{load:?}");
        assert_eq!(load.connections_percent, if has_thread_times { 100 } else { 0 });
    }
}
