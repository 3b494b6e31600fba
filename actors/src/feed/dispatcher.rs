//! The dispatcher of one shard on this node: which hubs listen to which rooms, and the delivery of every event
//! to them.
//!
//! Each hub gets each room's events in order of `seq`, without gaps and at least once. A gap (the feed
//! skipped, a hub was full, this actor failed) is healed by reading the log. The hubs register their rooms
//! directly in a table that outlives the actor. The dispatcher also tracks up to which position of the shard's
//! feed everything was delivered, and sends that to the hubs, which write it into clients' cursors.
//!
//! Reading order: `machine` (the table, and what is read when), `feed_progress` (how far the feed was
//! delivered), `feed_interest` (whether this node needs the feed), `receipt_batch` and `member_counts` (what
//! is batched), `early_frames` (what waits for events), `lagging_rooms` (rooms too busy for the line),
//! `mailbox`, `frame_sink` (frames for the hubs), `user_events` (changes of users' rooms and
//! sessions), `initial_pushes` (the first pushes of a room that was entered), `lease_renewal`, `read_pushes`,
//! `progress_timer`, `actor`, `handle` (the entry point for other modules).

mod machine;

mod early_frames;
mod feed_interest;
mod feed_progress;
mod lagging_rooms;
mod member_counts;
mod receipt_batch;

mod mailbox;

mod frame_sink;

mod user_events;
pub(crate) use user_events::UserEventParts as DispatcherParts;

mod initial_pushes;
mod lease_renewal;
mod progress_timer;
mod read_pushes;

mod actor;
pub(crate) use actor::{DispatcherArguments, EventDispatcher};

mod handle;
pub use handle::EventDispatchers;
pub(crate) use handle::ShardDispatcher;

#[cfg(test)]
mod machine_tests;
