//! Webhooks as programs see them: what they post into rooms, and how the events of rooms are posted to them.
//!
//! Reading order: `markup` and `slack` (what programs send to Slack is understood), `payload` (a body becomes a
//! message), `pace`, then the other way `signing` and `sender`.

mod markup;
mod pace;
pub mod payload;
pub(crate) mod sender;
pub(crate) mod signing;
mod slack;

pub use pace::WebhookPace;
pub use sender::WebhookSender;

/// The text of a message in Slack's form, as people read it.
pub(crate) fn slack_text(message: &serde_json::Value) -> String {
    slack::text(message, &mut madang_model::row::Mentions::default())
}
