//! The router of one shard: sends commands to the shard's leader, and starts and stops the actors of the
//! shard's rooms on this node.
//!
//! The room actors on the leader's node take all commands; the routers on other nodes forward to it. Actors on
//! other nodes only cache the newest events for reads there.
//!
//! No command is lost between two actors of a room. An actor that hibernates first handles its whole mailbox
//! (`drain`). New messages wait meanwhile, and the successor starts only after the old actor has stopped.
//!
//! Reading order: `mailbox`, `command_route` (where commands go), `running_actors` (which rooms have an actor),
//! `wire`, `forwarded_commands` (commands to other nodes), `actor`.

mod mailbox;
pub(crate) use mailbox::ShardMessage;

mod command_route;
mod running_actors;

mod wire;
pub(crate) use wire::{Response, RouterRequest};

mod forwarded_commands;

mod actor;
pub(crate) use actor::ShardRouter;

#[cfg(test)]
mod command_route_tests;
#[cfg(test)]
mod running_actors_tests;
