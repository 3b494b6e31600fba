//! A command's way down: from the [`handle`] of this node's rooms through the shard's `router` to the room's `actor`, which
//! submits the command to raft on the shard's leader. On other nodes it only serves reads.
//!
//! The room's actor admits or refuses commands ([`rate_limit`]), measures the room's `heat` ([`hot_rooms`]), caches the newest
//! events, and sums up the [`crowd`]. It holds soft state only. The replicated state machine decides on order, membership and
//! permissions. A failed actor is started again, and only rate limits are lost with it.
//!
//! Reading order of the actor: `mailbox`, `typing_rate`, `heat_report` (the load of the room), `shared_reads` (older pages,
//! each read once for all who wait for it), `machine` (what is admitted and what is read), `large_sends`, `plain_words`,
//! `display_names`, `actor`.

pub mod handle;

mod commands_in_flight;

pub(crate) mod router;

pub mod crowd;
mod heat;
pub mod hot_rooms;
pub mod rate_limit;

mod mailbox;
pub(crate) use mailbox::{PageReader, ReadPage, RoomMessage, Submit, TypingNote};

mod shared_reads;

mod heat_report;
mod typing_rate;

mod machine;

mod large_sends;
mod plain_words;

mod display_names;

mod actor;
pub(crate) use actor::{RoomActor, RoomActorArguments, ShardContext};

#[cfg(test)]
mod heat_tests;
#[cfg(test)]
mod machine_tests;
