//! What clients can ask for, above the actors: the operations on accounts, rooms and messages, and what follows the feeds
//! for them.
//!
//! Absent on purpose: sockets, which belong to the node, and decisions about rooms and accounts, which the
//! rules make.
//!
//! Reading order: [`auth`] (passwords and tokens), `error`, [`caller`], [`shares`], [`destination`] (requests that leave the
//! cluster), `readers` with `lookups`, `unread_counts` and `room_summary`
//! (reads that operations and notifications share), [`files`] (uploaded files), `shard_follower` (the events of a shard),
//! [`search`], [`notifications`], [`webhooks`] (posts events to programs), [`live`] (messages that are being written), and
//! on top [`service`].

#![allow(unexpected_cfgs, reason = "`inventory::submit!` names a system that some compilers do not know")]
#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod auth;
pub mod caller;
pub mod destination;
mod error;
pub mod files;
mod list_counts;
pub mod live;
mod lookups;
pub mod notifications;
mod readers;
pub mod replaceable;
mod room_summary;
pub mod search;
pub mod service;
mod shard_follower;
pub mod shares;
mod splits;
#[cfg(test)]
mod test_values;
mod unread_counts;
mod validity;
pub mod webhooks;
mod work_times;
