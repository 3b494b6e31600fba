//! A simulated process: a thread with a tokio runtime on a paused clock. Only one runs at a time, for one step of the
//! world. One that gets no more turns has been killed: none of its destructors runs.
//!
//! turmoil provides the network and advances the time. Nodes are not turmoil's own hosts, because those cannot be
//! paused and would share thread-local variables. The price is a thread switch for each node in each step.

use std::cell::Cell;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize};
use std::sync::{Arc, OnceLock};
use std::thread::{self, Thread};
use std::time::Duration;

use futures_util::future::BoxFuture;
use madang_system::{SimulatedListener, SimulatedSocket, SimulatedSystem};
use madang_tests::schedule::Dice;
use parking_lot::Mutex;
use tokio::runtime::{Builder, LocalOptions};
use tokio::time::Instant;

use crate::machine::Machine;

/// What a right wall clock shows when the world begins.
const EPOCH: Duration = Duration::from_secs(1_800_000_000);
/// How long machines have run by then, at least.
const BOOTED: Duration = Duration::from_secs(1_000);
/// Unoptimised futures are large.
const STACK_BYTES: usize = 32 << 20;

thread_local! {
    static CURRENT: Cell<Option<&'static Process>> = const { Cell::new(None) };
    /// What the runtime's clock showed at the start of the process.
    static ORIGIN: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// The process that this thread is.
pub(crate) fn current() -> Option<&'static Process> {
    CURRENT.get()
}

/// Times are milliseconds of the world.
pub(crate) struct Process {
    pub(crate) machine: &'static Machine,
    /// How many faults keep it from running.
    pub(crate) pauses: AtomicUsize,
    /// Whether its steady clock stands still until it runs again, as when a machine is suspended.
    pub(crate) is_suspended: AtomicBool,
    pub(crate) has_ended: AtomicBool,
    started_ms: u64,
    suspended_ms: AtomicU64,
    /// Keeps the timers of processes from ticking in step.
    phase: Duration,
    /// The turn that it is taking, and who waits for its end.
    turn: Mutex<Option<(u64, u64, Thread)>>,
    thread: OnceLock<Thread>,
    randomness: Mutex<Dice>,
    delays: Mutex<Dice>,
}

impl Process {
    /// Makes a process that runs `main` from its first turn on.
    pub(crate) fn start<F: Future<Output = ()> + 'static>(
        machine: &'static Machine,
        (seed, started_ms): (u64, u64),
        main: impl FnOnce() -> F + Send + 'static,
    ) -> &'static Self {
        let mut dice = Dice::new(seed);
        let process: &'static Self = Box::leak(Box::new(Self {
            machine,
            pauses: AtomicUsize::new(0),
            is_suspended: AtomicBool::new(false),
            has_ended: AtomicBool::new(false),
            started_ms,
            suspended_ms: AtomicU64::new(0),
            phase: Duration::from_millis(dice.between(0, 99)),
            turn: Mutex::new(None),
            thread: OnceLock::new(),
            randomness: Mutex::new(Dice::new(dice.throw())),
            delays: Mutex::new(Dice::new(dice.throw())),
        }));
        let thread = thread::Builder::new().stack_size(STACK_BYTES).spawn(move || process.run(main));
        process.thread.get_or_init(|| thread.expect("a thread").thread().clone());
        process
    }

    /// Lets it run from one time of the world to another, and waits for that.
    pub(crate) fn take_turn(&self, from_ms: u64, until_ms: u64) {
        *self.turn.lock() = Some((from_ms, until_ms, thread::current()));
        self.thread.get().expect("it has started").unpark();
        while self.turn.lock().is_some() {
            thread::park();
        }
    }

    /// The time of the world. Only on its own thread, as the next two.
    pub(crate) fn now(&self) -> Duration {
        self.awake() + self.suspended()
    }

    pub(crate) fn steady_clock(&self) -> Duration {
        BOOTED + self.phase + self.awake()
    }

    pub(crate) fn wall_clock(&self) -> Duration {
        let error_ms = self.machine.clock_error_ms.load(SeqCst);
        let (right, error) =
            (EPOCH + self.now() + self.skipped(), Duration::from_millis(error_ms.unsigned_abs()));
        if error_ms < 0 { right - error } else { right + error }
    }

    pub(crate) fn random_byte(&self) -> u8 {
        self.randomness.lock().throw() as u8
    }

    /// How long the disk takes for one job. Most are quick and a few are not, so that rare orders come up.
    pub(crate) fn disk_delay(&self) -> Duration {
        let (mut dice, ms_max) = (self.delays.lock(), self.machine.disk_ms_max.load(SeqCst));
        let share = dice.pick(&[8, 8, 8, 8, 4, 4, 2, 1]);
        Duration::from_millis(dice.between(0, ms_max / share))
    }

    fn awake(&self) -> Duration {
        Duration::from_millis(self.started_ms)
            + ORIGIN.get().map_or(Duration::ZERO, |origin| origin.elapsed())
    }

    fn run<F: Future<Output = ()> + 'static>(&'static self, main: impl FnOnce() -> F) {
        let mut turn = self.wait_for_turn();
        CURRENT.set(Some(self));
        madang_system::run_thread_on(Arc::new(ProcessSystem(self)));
        // ractor_cluster opens a real port that nobody uses.
        let runtime = Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build_local(LocalOptions::default());
        runtime.expect("a runtime").block_on(async {
            ORIGIN.set(Some(Instant::now()));
            let main = main();
            tokio::task::spawn_local(async move {
                main.await;
                self.has_ended.store(true, SeqCst);
            });
            loop {
                let (from, until) = (Duration::from_millis(turn.0), Duration::from_millis(turn.1));
                let missed = from.saturating_sub(self.now());
                if self.is_suspended.swap(false, SeqCst) {
                    self.suspended_ms.fetch_add(missed.as_millis() as u64, SeqCst);
                } else if !missed.is_zero() {
                    tokio::time::advance(missed).await;
                }
                tokio::time::sleep(until.saturating_sub(self.now())).await;
                let (.., world) = self.turn.lock().take().expect("it has the turn");
                world.unpark();
                turn = self.wait_for_turn();
            }
        })
    }

    fn wait_for_turn(&self) -> (u64, u64) {
        loop {
            if let Some((from_ms, until_ms, _)) = *self.turn.lock() {
                return (from_ms, until_ms);
            }
            thread::park();
        }
    }

    fn skipped(&self) -> Duration {
        Duration::from_millis(self.machine.skipped_ms.load(SeqCst))
    }

    fn suspended(&self) -> Duration {
        Duration::from_millis(self.suspended_ms.load(SeqCst))
    }
}

struct ProcessSystem(&'static Process);

impl SimulatedSystem for ProcessSystem {
    fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<Box<dyn SimulatedSocket>>> {
        self.0.machine.kernel.connect(address)
    }

    fn listen(&self, address: SocketAddr) -> Box<dyn SimulatedListener> {
        self.0.machine.kernel.listen(address)
    }

    fn blocking_delay(&self) -> Duration {
        self.0.disk_delay() + *self.0.machine.job_takes.lock()
    }

    fn since_boot(&self) -> Duration {
        self.0.steady_clock() + self.suspended()
    }

    fn suspended(&self) -> Duration {
        self.0.suspended() + self.0.skipped()
    }
}
