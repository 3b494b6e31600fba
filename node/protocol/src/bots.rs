//! Requests and responses of bots and their tokens.

pub mod commands;

use madang_model::id::{SessionId, UserId};
use madang_model::reserved_names::check_new_name;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::accounts::Profile;
use super::fields::{Check, DeviceName, DisplayName, Secret};

/// Creates a bot.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateBot {
    /// The bot's user name, by the rules of a login name; it cannot be changed.
    #[schema(value_type = String)]
    pub bot: UserId,
    /// The name shown to other users; the user name if absent.
    #[schema(value_type = Option<String>, min_length = 1, max_length = 64)]
    pub display_name: Option<DisplayName>,
}

/// The caller's bots.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Bots {
    /// The bots, oldest first.
    pub bots: Vec<Profile>,
}

/// Names a bot of the caller.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OfBot {
    /// The bot.
    #[schema(value_type = String)]
    pub bot: UserId,
}

/// A scope of a bot token. `read` reads rooms, messages, files and profiles. `send` sends messages and files. `rooms`
/// creates, joins, leaves and moderates rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Scope {
    /// Read rooms, messages and profiles, and receive events.
    Read,
    /// Send messages and files, react, and change what others see of the bot.
    Send,
    /// Create, join, leave and moderate rooms.
    Rooms,
}

/// Gives a bot a token.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateBotToken {
    /// The bot.
    #[schema(value_type = String)]
    pub bot: UserId,
    /// Its scopes.
    #[schema(min_items = 1)]
    pub scopes: Vec<Scope>,
    /// A name by which people recognise the token.
    #[schema(value_type = Option<String>, max_length = 64)]
    pub name: Option<DeviceName>,
    /// A random text of 32 to 256 bytes, which makes the request repeatable. Keep it as secret as the token.
    #[schema(value_type = Option<String>, format = Password)]
    pub secret: Option<Secret>,
}

/// A new token of a bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
// In Go, `NewBotToken` is the constructor of `BotToken`.
#[schema(as = CreatedBotToken)]
pub struct NewBotToken {
    /// The id of the token.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// The token. Without a `secret` it is shown only now.
    pub token: String,
}

/// The tokens of a bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct BotTokens {
    /// The tokens, oldest first.
    pub tokens: Vec<BotToken>,
}

/// A token of a bot, without its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct BotToken {
    /// The id of the token.
    #[schema(value_type = String)]
    pub session: SessionId,
    /// Its name; empty if none was given.
    pub name: String,
    /// Its scopes.
    pub scopes: Vec<Scope>,
    /// When it was created.
    pub created_ms: u64,
    /// When it was last used, accurate to about five minutes.
    pub seen_ms: u64,
    /// Whether a connection uses it now.
    pub online: bool,
}

/// Ends a token of a bot.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeBotToken {
    /// The bot.
    #[schema(value_type = String)]
    pub bot: UserId,
    /// The id of the token.
    #[schema(value_type = String)]
    pub session: SessionId,
}

impl Check for CreateBot {
    fn check(&self) -> Result<(), String> {
        check_new_name(&self.bot).map_err(|why| format!("field `bot`: {why}"))
    }
}
impl Check for OfBot {}
impl Check for CreateBotToken {
    fn check(&self) -> Result<(), String> {
        if self.secret.as_ref().is_some_and(|secret| !(32..=256).contains(&secret.expose().len())) {
            return Err("field `secret`: a random text of 32 to 256 bytes".into());
        }
        if self.scopes.is_empty() {
            return Err("field `scopes`: a token may do at least one of read, send and rooms".into());
        }
        Ok(())
    }
}
impl Check for RevokeBotToken {}
