//! Pages of a room's log, and where logs end.

use std::sync::Arc;

use madang_model::id::RoomId;
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

/// Which part of a room's log to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum LogPage {
    /// The newest events.
    #[serde(rename = "1")]
    Newest,
    /// The newest events before this seq.
    #[serde(rename = "2")]
    Before(u64),
    /// The oldest events after this seq.
    #[serde(rename = "3")]
    After(u64),
    /// Events on both sides of this seq.
    #[serde(rename = "4")]
    Around(u64),
}

/// A page of events of one room, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventPage {
    /// The events.
    pub events: Vec<Arc<RoomEvent>>,
    /// Whether there are more events in the direction of reading; for [`LogPage::Around`], older ones.
    pub more: bool,
}

/// The position of a shard's feed, and the ends of some rooms' logs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnds {
    /// Position of the newest event in the shard's feed. The rows read with it are at least as new.
    pub pos: u64,
    /// The rooms, in the order of the request.
    pub rooms: Vec<LogEnd>,
}

/// The end of a room's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnd {
    /// The room.
    pub room: RoomId,
    /// Seq of its newest event; 0 if the room does not exist.
    pub seq: u64,
    /// The newest event's position in the shard's feed.
    pub pos: u64,
}
