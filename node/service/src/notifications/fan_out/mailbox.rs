//! What a fan-out receives besides the feed of its shard. All of it comes from its own tasks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use madang_model::id::{RoomId, ShardId};
use madang_rules::event::RoomEvent;
use madang_rules::slots::SlotRange;

use super::backlog::RemainingMembers;
use crate::notifications::wire::DelayedUsers;

/// A shard of users, with its slots, since it may be split while it stores nothing.
pub(super) type UserShard = (ShardId, SlotRange);

pub(super) enum FanOutMessage {
    /// A page of events that a catch-up has read from a room's log.
    Missed(Vec<Arc<RoomEvent>>),
    /// The catch-up has read all events up to this position. `None`: it has failed.
    CaughtUp(Option<u64>),
    /// The notifiers have stored a batch.
    Stored(BatchOutcome),
    /// A shard of users that was skipped stores notifications again, or (`false`) not yet.
    Probed(ShardId, bool),
    /// This position is stored. `None`: that has failed.
    Saved(Option<u64>),
}

/// What is left of a batch.
#[derive(Default)]
pub(super) struct BatchOutcome {
    /// Each of its rooms, with the members that are still to be notified or reviewed.
    pub(super) rooms: BTreeMap<Option<RoomId>, Vec<RemainingMembers>>,
    pub(super) delayed: DelayedUsers,
    /// The shards that store nothing, whose users may have got nothing.
    pub(super) skipped: Vec<UserShard>,
    /// The time since the fan-out began it.
    pub(super) took: Duration,
}
