//! Bots: accounts without a password, which belong to a user. Their tokens are sessions with scopes.

use serde::{Deserialize, Serialize};

use super::Row;
use crate::id::UserId;

/// The bots of a user, kept in the user's shard. There are few, so one row holds them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BotsRow {
    /// The bots, oldest first. The account of the newest one may still have to be created.
    pub bots: Vec<UserId>,
}

impl Row for BotsRow {
    const NAME: &'static str = "bots row";
}

/// Something that a bot's token may be allowed to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum BotScope {
    /// Read rooms, messages and profiles, and hear events.
    Read,
    /// Send messages, react, and change what others see of the bot.
    Send,
    /// Create, join, leave and moderate rooms.
    Rooms,
}

impl BotScope {
    /// All scopes.
    pub const ALL: [Self; 3] = [Self::Read, Self::Send, Self::Rooms];

    /// What clients call it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Send => "send",
            Self::Rooms => "rooms",
        }
    }

    /// Its bit on disk: never changed, never reused.
    const fn bit(self) -> u8 {
        match self {
            Self::Read => 1,
            Self::Send => 1 << 1,
            Self::Rooms => 1 << 2,
        }
    }
}

/// What a bot's token may do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BotScopes(u8);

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
