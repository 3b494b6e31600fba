//! The owner of one room: admits or refuses commands, caches the newest events, and sums up the crowd.
//!
//! It holds soft state only. The replicated state machine decides on order, membership and permissions. A
//! failed owner is started again, and only rate limits are lost with it.
//!
//! Reading order: `mailbox`, `typing_rate`, `heat_report` (the load of the room),
//! `shared_reads` (older pages, each read once for all who wait for it), `machine` (what is admitted and what is read),
//! `large_sends`, `plain_words`, `display_names`, `actor`. The rate limits are those of
//! [`crate::admission`], and the cache is [`crate::newest_events`].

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
pub(crate) use actor::{Owner, OwnerArguments, ShardContext};

#[cfg(test)]
mod machine_tests;
