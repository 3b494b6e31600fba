//! Requests and responses of saved messages.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Event;
use crate::fields::{Check, PageLimit};

/// Asks for the caller's saved messages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedMessagesPage {
    /// `messages` (the default) includes the messages. `references` leaves them out, and without `limit` returns the
    /// whole list.
    pub with: Option<SavedContent>,
    /// Entries on the page, 1 to 100; 50 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

impl Check for SavedMessagesPage {}

/// What a page of saved messages has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SavedContent {
    /// The messages that can be read.
    Messages,
    /// No message, and without `limit` all entries at once: for marking the saved ones in a room.
    References,
}

/// A page of saved messages, the last saved first.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct SavedMessages {
    /// The entries.
    pub saved: Vec<SavedMessage>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
    pub next: Option<String>,
    /// Present and true while a shard has no majority or this node is cut off: the response may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stale: bool,
    /// Present and true while a shard cannot be read at all: its messages are missing. Then `stale` is true too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
}

/// An entry of the saved messages.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct SavedMessage {
    /// The message's room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// Its seq.
    pub seq: u64,
    /// When it was saved.
    pub at_ms: u64,
    /// The message as it is now. Absent: it was deleted or has expired, or the caller is not in its room any more.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Event>)]
    pub message: Option<Box<Event>>,
}

/// A message is saved.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct MessageSaved {
    /// The entry that was removed because the list was full. Its message can no longer be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dropped: Option<SavedMessage>,
}
