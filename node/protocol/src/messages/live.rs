//! Messages that are written live: opened by `send`, continued in parts, and finished. Offsets and lengths are bytes of
//! the whole text in UTF-8.

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::buttons::{Button, check_buttons};
use crate::custom::Custom;
use crate::fields::Check;

/// The state of a live message: still `writing`, `finished` by its sender, `stopped` after `ask_to_stop`,
/// `abandoned` because its sender sent no more parts, or `failed` because its sender could not complete it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LiveState {
    /// More text may come.
    Writing,
    /// Its sender has finished it.
    Finished,
    /// It ended after a reader had asked for that.
    Stopped,
    /// Its sender fell silent, and the server closed it.
    Abandoned,
    /// Its sender could not complete it.
    Failed,
}

/// Adds text to a live message.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AppendPart {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the message.
    pub seq: u64,
    /// The length of the whole text before this part, in UTF-8 bytes.
    pub offset: u64,
    /// The part. An empty part keeps the message open.
    pub text: String,
}

/// The part was accepted. It is not durable until `finish` succeeds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = Appended)]
pub struct PartAppended {
    /// The length of the whole text so far, in UTF-8 bytes.
    pub length: u64,
    /// Present and true if a member has called `ask_to_stop`. The sender should call `finish` now.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub stop_asked: bool,
}

/// Adds a last part to a live message, and ends it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FinishMessage {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the message.
    pub seq: u64,
    /// The length of the whole text before the last part, in UTF-8 bytes.
    pub offset: u64,
    /// The last part.
    pub text: Option<String>,
    /// Up to 10 buttons below the message, from bots and server keys. If absent, those of the `send` stay; `[]` removes
    /// them.
    pub buttons: Option<Vec<Button>>,
    /// Custom data that the sender attaches to the message.
    pub custom: Option<Custom>,
    /// True ends the message as `failed`. So does an end with neither text nor buttons.
    pub failed: Option<bool>,
}

/// The text of a live message so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = LiveText)]
pub struct TextSoFar {
    /// The whole text.
    pub text: String,
    /// Its length in UTF-8 bytes, which is the offset of the next part.
    pub length: u64,
    /// The state of the message.
    pub live: LiveState,
}

impl Check for AppendPart {}

impl Check for FinishMessage {
    fn check(&self) -> Result<(), String> {
        self.buttons.as_deref().map_or(Ok(()), check_buttons)
    }

    fn custom(&mut self) -> Option<&mut Custom> {
        self.custom.as_mut()
    }
}
