//! What a node asks of its operating system: sockets, threads, and the clocks that the standard library lacks. On a
//! thread that runs on a [`SimulatedSystem`], that answers instead, so the same code runs in `tests/sim`.
//!
//! Deliberately absent: `Instant`, `SystemTime` and randomness. Libraries read these too, so the simulator replaces the
//! two functions of the C library behind them.
//!
//! Reading order: `simulated`, `socket`, `threads`, `clock`, `thread_load`, `event_loops`.

mod clock;
mod event_loops;
mod simulated;
mod socket;
mod thread_load;
mod threads;

pub use clock::{since_boot, suspended};
pub use event_loops::{EventLoop, EventLoopLoad, EventLoopMeter};
pub use simulated::{SimulatedListener, SimulatedSocket, SimulatedSystem, is_simulated, run_thread_on};
pub use socket::{BACKLOG, Socket, SocketListener};
pub use thread_load::{ThreadLoad, ThreadLoadMeter};
pub use threads::{BlockingJob, blocking, blocking_on};
