//! Supervises the tasks that run as long as a node, a replica or an actor does. After a panic a task is started again,
//! or its actor is, or the node ends; each time it is counted. A node has one [`TaskSupervisor`] for all its layers.
//!
//! Never here: what a task does to catch up. Each begins from what is stored, as after a start of the node.
//!
//! Reading order: `backoff`, `guard`, `supervisor`, `panic_switch`, `invariants`.

mod backoff;
mod guard;
mod invariants;
mod panic_switch;
mod supervisor;

pub use backoff::RestartBackoff;
pub use guard::TaskGuard;
pub use invariants::abort_if_invariant_broke;
pub use panic_switch::{PanicSwitch, TaskRecord};
pub use supervisor::{TaskSupervisor, VitalTaskFailed};
