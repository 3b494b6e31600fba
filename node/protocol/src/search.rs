//! Requests and responses of the search for messages.

use madang_model::id::{RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::{Check, PageLimit};
use super::messages::Event;

/// What a message carries besides its words.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum HasContent {
    /// A picture.
    Image,
    /// A voice message or any other file.
    File,
    /// A link.
    Link,
}

/// Searches the rooms that the caller is in. All that is given must be true of a message.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchMessages {
    /// Words in any order, or their beginnings; in scripts without spaces, any part of a word. `"Quoted words"` are
    /// a phrase. May be absent if a filter is given.
    #[serde(default)]
    #[schema(required = false)]
    pub text: String,
    /// Only this room.
    #[schema(value_type = Option<String>)]
    pub room: Option<RoomId>,
    /// Only messages of this user.
    #[schema(value_type = Option<String>)]
    pub from: Option<UserId>,
    /// Only messages that have a picture (`image`), a voice message or other file (`file`), or a `link`.
    pub has: Option<HasContent>,
    /// Only messages from this time on.
    pub after_ms: Option<u64>,
    /// Only messages before this time.
    pub before_ms: Option<u64>,
    /// Whether to repeat a search that finds nothing in other forms, at last without one of its words. The response
    /// then has `searched_for`.
    pub other_forms: Option<bool>,
    /// Messages on the page, 1 to 100; 20 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 100)]
    pub limit: Option<PageLimit<100>>,
    /// `next` of the previous page.
    pub next: Option<String>,
}

impl Check for SearchMessages {
    fn check(&self) -> Result<(), String> {
        let has_time = self.after_ms.is_some() || self.before_ms.is_some();
        let has_filter = self.room.is_some() || self.from.is_some() || self.has.is_some() || has_time;
        if self.text.trim().is_empty() && !has_filter {
            return Err("field `text`: say what to search for, or set `room`, `from`, `has`, `after_ms` or `before_ms`".into());
        }
        Ok(())
    }
}

/// A page of found messages, the newest first.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct FoundMessages {
    /// The messages. There may be fewer than `limit` even if there is a next page.
    pub found: Vec<FoundEvent>,
    /// Where the next page begins; absent on the last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Present and true if some rooms could not be searched, or not all of their messages are indexed yet. Also if the
    /// time for the search was over: it then continues at `next`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub partial: bool,
    /// Present if `text` found nothing, and `other_forms` had the search repeated: the words that were searched.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub searched_for: Option<String>,
}

/// A message that was found.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub struct FoundEvent {
    /// The message.
    pub event: Event,
    /// The parts of its text that matched: pairs of start and end, in UTF-16 code units.
    pub marks: Vec<[usize; 2]>,
}
