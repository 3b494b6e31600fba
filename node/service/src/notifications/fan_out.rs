//! The fan-out of a shard: turns the events of its rooms into notices and reviews for the notifiers of their users.
//!
//! Invariant: the shard's stored position stays before every event whose notices are not stored yet. So a new leader
//! repeats some notices and loses none. So does the leader of a new shard, which begins with the position of its parent.
//!
//! Reading order: `concerned` (whom an event concerns), `parts`, `mailbox`, `event_class`, `backlog` (what waits for one room),
//! `window`, `machine` (what goes next), `actor`, `batch` (reads the rows, and makes the notices), `requests` (sends them).
//! `still_unread` asks `concerned` for a product's webhook.

mod actor;
mod backlog;
mod batch;
mod concerned;
mod event_class;
mod machine;
#[cfg(test)]
mod machine_tests;
mod mailbox;
mod parts;
mod requests;
pub(crate) mod still_unread;
mod window;

pub(super) use actor::run;
pub(super) use parts::FanOutParts;
