//! What a node asks of its operating system: sockets, threads, and the clocks that the standard library lacks. On a
//! thread that runs on a [`SimulatedSystem`], that answers instead, so the same code runs in `tests/sim`.
//!
//! Deliberately absent: `Instant`, `SystemTime` and randomness. Libraries read these too, so the simulator replaces the
//! two functions of the C library behind them.
//!
//! What differs between Linux and macOS is in `linux.rs` and `macos.rs`, of which one is the module `os`.
//!
//! Reading order: `simulated`, `socket`, `threads`, `clock`, `os`, `thread_load`, `event_loops`, `work_class`.

mod clock;
mod event_loops;
#[cfg_attr(target_os = "macos", path = "macos.rs")]
#[cfg_attr(not(target_os = "macos"), path = "linux.rs")]
mod os;
mod simulated;
mod socket;
mod thread_load;
mod threads;
mod work_class;

pub use clock::{since_boot, suspended};
pub use event_loops::{ClassLoad, ClassMeter, EventLoop, EventLoopLoad, EventLoopMeter};
pub use os::{lower_priority_of_all_but, open_files_ceiling, reserve_blocks};
pub use simulated::{SimulatedListener, SimulatedSocket, SimulatedSystem, is_simulated, run_thread_on};
pub use socket::{BACKLOG, Socket, SocketListener};
pub use thread_load::{ThreadLoad, ThreadLoadMeter};
pub use threads::{BlockingJob, SystemThread, blocking};
pub use work_class::{BackgroundApart, WorkClass};
