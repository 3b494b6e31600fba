//! Bots: accounts without a password, which belong to a user. Their tokens are sessions with scopes.

use serde::{Deserialize, Serialize};

use super::Row;
use crate::id::UserId;
use crate::serialize_row;

/// The bots of a user, kept in the user's shard. There are few, so one row holds them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct BotsRow {
    /// The bots, oldest first. The account of the newest one may still have to be created.
    pub bots: Vec<UserId>,
    /// The bots that have uploaded files, oldest first. A deleted one stays, as its files do. From format 16 on.
    #[serde(default)]
    pub uploaders: Vec<UserId>,
}

serialize_row! { BotsRow {
    bots;
    uploaders if !uploaders.is_empty(),
} }

impl Row for BotsRow {}

/// The commands that a bot understands, kept in its shard.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BotCommandsRow {
    /// The commands, in the bot's order; never empty on disk.
    pub commands: Vec<BotCommand>,
}

impl Row for BotCommandsRow {}

/// A command that people send as the message `/name`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BotCommand {
    /// Its name, without the slash.
    pub name: String,
    /// What it does, for people to read.
    pub description: String,
    /// What follows the name, for people to read.
    pub usage: Option<String>,
}

/// Something that a bot's token or a server key may be allowed to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum BotScope {
    /// Read rooms, messages and profiles, and hear events.
    Read,
    /// Send messages, react, and change what others see of the bot.
    Send,
    /// Create, join, leave and moderate rooms.
    Rooms,
    /// Create and change users. Only for server keys.
    Users,
    /// Set the webhook of the product. Only for server keys.
    Webhook,
    /// What a bot does with [`Self::Send`]. Only for server keys, like those below and [`Self::Read`].
    Write,
    /// What a bot does with [`Self::Rooms`].
    Moderate,
    /// Look up, suspend and delete the product's users.
    Accounts,
    /// Manage the bots of the product.
    Bots,
}

impl BotScope {
    /// All scopes of bots.
    pub const ALL: [Self; 3] = [Self::Read, Self::Send, Self::Rooms];
    /// The basic scopes of server keys.
    pub const OF_KEYS: [Self; 4] = [Self::Users, Self::Rooms, Self::Send, Self::Webhook];

    /// What clients call it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Send => "send",
            Self::Rooms => "rooms",
            Self::Users => "users",
            Self::Webhook => "webhook",
            Self::Write => "write",
            Self::Moderate => "moderate",
            Self::Accounts => "accounts",
            Self::Bots => "bots",
        }
    }

    /// The scope that a server key needs where a bot needs this one.
    #[must_use]
    pub const fn for_keys(self) -> Self {
        match self {
            Self::Send => Self::Write,
            Self::Rooms => Self::Moderate,
            same => same,
        }
    }

    /// Its bit on disk: never changed, never reused.
    const fn bit(self) -> u16 {
        match self {
            Self::Read => 1,
            Self::Send => 1 << 1,
            Self::Rooms => 1 << 2,
            Self::Users => 1 << 3,
            Self::Webhook => 1 << 4,
            Self::Write => 1 << 5,
            Self::Moderate => 1 << 6,
            Self::Accounts => 1 << 7,
            Self::Bots => 1 << 8,
        }
    }
}

/// What a bot's token or a server key may do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BotScopes(u16);

impl BotScopes {
    /// Whether the scope is among them.
    pub const fn has(self, scope: BotScope) -> bool {
        self.0 & scope.bit() != 0
    }
}

impl FromIterator<BotScope> for BotScopes {
    fn from_iter<I: IntoIterator<Item = BotScope>>(scopes: I) -> Self {
        Self(scopes.into_iter().fold(0, |bits, scope| bits | scope.bit()))
    }
}
