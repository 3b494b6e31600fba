//! Requests and responses of webhooks.

use std::ops::RangeInclusive;

use madang_model::id::{LinkId, RoomId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::{Check, DisplayName, Secret};

/// The longest address of a receiver, in bytes.
const ADDRESS_BYTES_MAX: usize = 2_048;
/// From a second to seven days.
const UNREAD_AFTER_MS: RangeInclusive<u64> = 1_000..=604_800_000;

/// Creates a webhook.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateWebhook {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The name shown with its messages.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub name: DisplayName,
    /// An https address to which the room's events are posted.
    pub address: Option<String>,
    /// A bot that belongs to the same program. Its events are not posted to `address`.
    #[schema(value_type = Option<String>)]
    pub bot: Option<UserId>,
}

/// A new webhook. Its secrets are shown only now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct NewWebhook {
    /// The id of the webhook.
    #[schema(value_type = String)]
    pub webhook: LinkId,
    /// The URL to which programs post messages. Anybody who knows it can post.
    pub url: String,
    /// The secret with which requests to `address` are signed, as in Standard Webhooks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}

/// The webhooks of a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Webhooks {
    /// The webhooks, oldest first.
    pub webhooks: Vec<WebhookInfo>,
}

/// A webhook, without its secrets.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct WebhookInfo {
    /// Its id.
    #[schema(value_type = String)]
    pub webhook: LinkId,
    /// The name shown with its messages.
    pub name: String,
    /// Who created it, or resumed it last.
    #[schema(value_type = String)]
    pub by: UserId,
    /// When it was created.
    pub created_ms: u64,
    /// Where the room's events are posted to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The bot whose own events are not posted.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub bot: Option<UserId>,
    /// Whether events reach `address`. For a webhook without an address: `off` while it accepts no messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<WebhookState>,
    /// Since when it has failed or been off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// What went wrong last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

/// Whether events reach a webhook's address: they do (`working`), the last request failed and is retried (`failing`),
/// or nothing is sent until the webhook is resumed (`off`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WebhookState {
    /// They do.
    Working,
    /// The last request failed; it is tried again.
    Failing,
    /// Nothing is sent until somebody resumes it.
    Off,
}

/// The programs to which a room's events are posted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RoomListeners {
    /// Their webhooks, oldest first.
    pub listeners: Vec<RoomListener>,
}

/// A webhook to which a room's events are posted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct RoomListener {
    /// Its name.
    pub name: String,
    /// Who created it, or resumed it last.
    #[schema(value_type = String)]
    pub by: UserId,
}

/// Names a webhook of a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OfWebhook {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The id of the webhook.
    #[schema(value_type = String)]
    pub webhook: LinkId,
}

/// Sets the account-wide webhook of the calling bot, or of the product.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetMyWebhook {
    /// An https address to which events are posted.
    pub url: String,
    /// The secret with which requests are signed: `whsec_`, and then 32 random bytes in base64.
    #[schema(value_type = Option<String>, format = Password)]
    pub secret: Option<Secret>,
    /// Only with a server key: `room.unread` is posted when a message has been unread for this long.
    #[schema(minimum = 1000, maximum = 604800000)]
    pub unread_after_ms: Option<u64>,
    /// Only with a server key that has the scope `moderate`: `report.created` is posted for each new report.
    pub reports: Option<bool>,
}

/// The account-wide webhook of a bot, or of the product.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct MyWebhook {
    /// Where events are posted to.
    pub url: String,
    /// The secret with which requests are signed, as in Standard Webhooks. Only `set_my_webhook` returns it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// When it was set.
    pub created_ms: u64,
    /// Whether events reach `url`.
    pub state: WebhookState,
    /// Since when it has failed or been off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// What went wrong last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// The last reply that was refused and dropped since the webhook was set. It does not change `state`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused_reply: Option<DroppedReply>,
    /// After how long unread messages are posted. Absent if they are not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unread_after_ms: Option<u64>,
    /// Present and true if reports are posted.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub reports: bool,
}

/// A reply of a webhook that did not become a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct DroppedReply {
    /// When it was refused.
    pub at_ms: u64,
    /// The room that it was for.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The message of the error.
    pub why: String,
}

impl Check for SetMyWebhook {
    fn check(&self) -> Result<(), String> {
        if self.unread_after_ms.is_some_and(|after_ms| !UNREAD_AFTER_MS.contains(&after_ms)) {
            return Err("field `unread_after_ms`: from 1000 (a second) to 604800000 (seven days)".into());
        }
        match self.url.len() {
            0..=ADDRESS_BYTES_MAX => Ok(()),
            _ => Err(format!("field `url`: it has up to {ADDRESS_BYTES_MAX} bytes")),
        }
    }
}
impl Check for CreateWebhook {
    fn check(&self) -> Result<(), String> {
        match (&self.address, &self.bot) {
            (Some(address), _) if address.len() > ADDRESS_BYTES_MAX => {
                Err(format!("field `address`: it has up to {ADDRESS_BYTES_MAX} bytes"))
            }
            (None, Some(_)) => Err("field `bot`: it matters only with an `address`".into()),
            _ => Ok(()),
        }
    }
}
impl Check for OfWebhook {}
