//! Operations on bots.

use madang_model::id::{SessionId, UserId};
use madang_model::row::{BotCommand, BotScopes};
use serde::{Deserialize, Serialize};

use super::account::serde_hash;

/// An operation on a bot, or on its owner's list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BotOp {
    /// Put a bot on the user's list. Its account is created afterwards.
    #[serde(rename = "1")]
    List {
        /// The bot.
        bot: UserId,
        /// The most bots that a user may have.
        bots_max: u16,
    },
    /// Take a bot off the user's list: its account could not be created.
    #[serde(rename = "2")]
    Unlist(UserId),
    /// Create the account of the bot.
    #[serde(rename = "3")]
    Create {
        /// Who owns it.
        owner: UserId,
        /// The name shown to others.
        display_name: String,
        /// The normalized names under which searches find the bot.
        names: Vec<String>,
    },
    /// Give the bot a token. Unlike a login, it never ends another one.
    #[serde(rename = "4")]
    AddToken {
        /// The token's id, created by the node.
        session: SessionId,
        /// SHA-256 of the token's secret.
        #[serde(with = "serde_hash")]
        token_hash: [u8; 32],
        /// Its name for people to read.
        name: String,
        /// What it may do.
        scopes: BotScopes,
        /// The most tokens that a bot may have.
        tokens_max: u16,
    },
    /// Replace the commands that the bot understands.
    #[serde(rename = "5")]
    SetCommands(Vec<BotCommand>),
    /// End the tokens that this server key has made for the user's bots. From format 16 on.
    #[serde(rename = "6")]
    EndTokensOf(SessionId),
    /// Count the files of a bot towards the user's quota. From format 16 on.
    #[serde(rename = "7")]
    AddUploader {
        /// The bot.
        bot: UserId,
        /// A deleted bot without files, which gives up its place.
        instead_of: Option<UserId>,
        /// The most bots whose files are counted.
        uploaders_max: u16,
    },
}

impl BotOp {
    /// Approximate size in bytes, beside what every operation on an account has.
    pub(super) fn approx_bytes(&self) -> usize {
        let Self::SetCommands(commands) = self else { return 0 };
        let bytes = |command: &BotCommand| {
            command.name.len() + command.description.len() + command.usage.as_ref().map_or(0, String::len)
        };
        commands.iter().map(bytes).sum()
    }
}
