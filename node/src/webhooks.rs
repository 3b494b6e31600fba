//! Webhooks as programs see them: what they post into rooms, and how the events of rooms are posted to them.
//!
//! Reading order: `emoji`, `markup`, `rich_text` and `slack` (what programs send to Slack is understood), `form` and
//! `payload` (a body becomes a message), `pace`, then the other way `signing`, `sender` and `own_sender`.

mod emoji;
mod form;
mod markup;
mod own_sender;
mod pace;
pub mod payload;
mod rich_text;
pub(crate) mod sender;
pub(crate) mod signing;
mod slack;

pub use emoji::emoji_of;
pub(crate) use own_sender::OwnWebhookSender;
pub use pace::WebhookPace;
pub use sender::WebhookSender;

/// The text of a message in Slack's form, as people read it. People and channels without a name stand in it as `@id`
/// and `#id`.
pub(crate) fn slack_text(message: &serde_json::Value) -> String {
    slack::read(message).text
}
