//! The three classes of a node's work. Each runs on threads of its own, so none waits in the run queue of another, and the
//! system gives the processor to the higher class first.
//!
//! A task belongs to the class on whose threads it was spawned, and so do the tasks and blocking jobs that it starts. Threads
//! that a library starts from there inherit the priority. Until [`WorkClass::start_threads`] is called, which the simulator
//! never does, all classes are tasks of the current runtime.
//!
//! Invariant: a request never waits for a task of a lower class, unless it asks for that task's result. What both wait for,
//! such as a read barrier, is spawned in [`WorkClass::Requests`].

use std::cell::Cell;
use std::future::poll_fn;
use std::io;
use std::num::NonZero;
use std::panic::resume_unwind;
use std::sync::OnceLock;
use std::task::Poll;
use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use tokio::runtime::{Builder, EnterGuard, Handle, Runtime};
use tokio::task::{JoinHandle, JoinSet};

use crate::event_loops::EventLoop;
use crate::os::lower_own_priority;
use crate::threads::{BlockingJob, blocking};

/// Beside a thread of requests that always has work, a background thread still gets a quarter of the core. With less, it would
/// hold the locks that they share for longer.
const BACKGROUND_NICENESS: i32 = 5;
/// The urgent class has one thread for so many cores.
const CORES_OF_URGENT_THREAD: usize = 4;
/// Work that has kept its thread busy for so long is no longer quick.
const QUICK_WORK_MAX: Duration = Duration::from_millis(3);

static THREADS: OnceLock<ClassThreads> = OnceLock::new();

thread_local! {
    static CURRENT: Cell<WorkClass> = const { Cell::new(WorkClass::Requests) };
}

/// What goes first when processors are short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WorkClass {
    /// Requests, raft and deliveries, and all that names no class.
    Requests,
    /// Notifications of direct rooms, mentions and invitations.
    Urgent,
    /// Notifications of groups, reviews of inboxes, the search index, compactions, checks, sweeps, backups, the writing and
    /// hashing of files, and the rest of a list that takes long.
    Background,
}

struct ClassThreads {
    requests: Handle,
    urgent: Runtime,
    background: Runtime,
}

/// Two of something whose users wait for each other, such as an HTTP client: background work has its own.
#[derive(Debug, Default)]
pub struct BackgroundApart<T> {
    usual: T,
    of_background: T,
}

impl WorkClass {
    /// From the first to the last.
    pub const ALL: [Self; 3] = [Self::Requests, Self::Urgent, Self::Background];

    /// Starts the threads of the lower classes, which run until the process ends. Requests have those of the current runtime.
    ///
    /// # Errors
    /// The system refuses a thread.
    pub fn start_threads() -> io::Result<()> {
        let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
        let threads = ClassThreads {
            requests: Handle::current(),
            urgent: Self::Urgent.runtime(cores.div_ceil(CORES_OF_URGENT_THREAD))?,
            background: Self::Background.runtime(cores.saturating_sub(1).max(1))?,
        };
        THREADS.get_or_init(|| threads);
        Ok(())
    }

    /// The class of the calling thread.
    pub fn current() -> Self {
        CURRENT.get()
    }

    /// Its name in metrics and in `madang status`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Requests => "requests",
            Self::Urgent => "urgent",
            Self::Background => "background",
        }
    }

    /// Calls `start`. The tasks that it spawns belong to this class.
    pub fn start<T>(self, start: impl FnOnce() -> T) -> T {
        let _entered: Option<EnterGuard<'_>> = self.other_runtime().map(Handle::enter);
        start()
    }

    /// Spawns a task of this class.
    pub fn spawn<T: Send + 'static>(self, task: impl Future<Output = T> + Send + 'static) -> JoinHandle<T> {
        self.start(|| tokio::spawn(task))
    }

    /// Runs a job of this class that waits for the disk or computes for long. See [`blocking`].
    pub fn blocking<T: Send + 'static>(self, job: impl FnOnce() -> T + Send + 'static) -> BlockingJob<T> {
        self.start(|| blocking(job))
    }

    /// Does work in this class, as if it were a part of the calling task: it is cancelled with it, and its panic is the caller's.
    pub async fn run<T: Send + 'static>(self, work: impl Future<Output = T> + Send + 'static) -> T {
        let Some(runtime) = self.other_runtime() else { return work.await };
        let mut task = JoinSet::new();
        task.spawn_on(work, runtime);
        match task.join_next().await {
            Some(Ok(result)) => result,
            Some(Err(error)) if error.is_panic() => resume_unwind(error.into_panic()),
            // The runtime has shut down, since the process ends.
            _ => std::future::pending().await,
        }
    }

    /// Does work in the calling task as long as it is quick, and [runs](Self::run) the rest in this class. It moves when it
    /// waits or yields.
    pub async fn run_unless_quick<T: Send + 'static>(self, mut work: BoxFuture<'static, T>) -> T {
        if self.other_runtime().is_none() {
            return work.await;
        }
        let mut spent = Duration::ZERO;
        let quick = poll_fn(|context| {
            let began = Instant::now();
            let polled = work.as_mut().poll(context);
            spent += began.elapsed();
            if polled.is_pending() && spent > QUICK_WORK_MAX { Poll::Ready(None) } else { polled.map(Some) }
        });
        match quick.await {
            Some(result) => result,
            None => self.run(work).await,
        }
    }

    /// The runtime of this class, unless the calling thread can do its work.
    fn other_runtime(self) -> Option<&'static Handle> {
        if self == Self::current() {
            return None;
        }
        let threads = THREADS.get()?;
        Some(match self {
            Self::Requests => &threads.requests,
            Self::Urgent => threads.urgent.handle(),
            Self::Background => threads.background.handle(),
        })
    }

    fn runtime(self, threads: usize) -> io::Result<Runtime> {
        Builder::new_multi_thread()
            .worker_threads(threads)
            .thread_name(format!("madang-{}", self.name()))
            .on_thread_start(move || self.adopt_this_thread())
            .enable_all()
            .build()
    }

    fn adopt_this_thread(self) {
        CURRENT.set(self);
        if self == Self::Background {
            // If the system refuses, the class still has threads of its own.
            let _ = lower_own_priority(BACKGROUND_NICENESS);
        }
        EventLoop::Lower(self).watch_this_thread();
    }
}

impl<T> BackgroundApart<T> {
    /// Makes both.
    pub fn try_new<E>(make: impl Fn() -> Result<T, E>) -> Result<Self, E> {
        Ok(Self { usual: make()?, of_background: make()? })
    }

    /// The one for the calling thread.
    pub fn get(&self) -> &T {
        match WorkClass::current() {
            WorkClass::Requests | WorkClass::Urgent => &self.usual,
            WorkClass::Background => &self.of_background,
        }
    }
}
