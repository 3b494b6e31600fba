//! The notifier of a shard: decides for each notice what follows for its user, notifies the devices, and stores the results.
//!
//! A notification for somebody who is offline is sent first, and stored with its result. Whatever must wait, has failed or
//! takes long is in the queue on disk, with which a new leader goes on.
//!
//! Invariant: a request gets its response when all its notices are stored in one of these ways. So a failure repeats a
//! notification, with the same id, and does not lose it.
//!
//! Reading order: `notices` (decides what follows), `mailbox`, `machine` (what is sent and stored next), `actor`,
//! `queue_cursor`, `queue` (reads the queue on disk).

mod actor;
mod machine;
#[cfg(test)]
mod machine_tests;
mod mailbox;
mod notices;
mod queue;
mod queue_cursor;

pub(super) use actor::{NotifierHandle, run};
pub(super) use mailbox::{AttemptOutcome, NotificationAttempt, NotifierMessage, Prepared};
pub(super) use notices::blocks_owner;
pub(super) use queue::wait_left;
