//! Reads of what servers and bots have set up, and of messages that are being written. Only from format 11 on.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{BotCommand, BotCommandsRow, OpenLive, OpenLiveRow, Row, ServerRoomRow, table};
use madang_rules::rows::{member_key, room_key, user_key};
use madang_rules::slots::Slot;
use serde::{Deserialize, Serialize};

use super::local::{LocalReader, odd_key, text_id};
use super::query::FEW_ROWS;
use super::scope::QueryScope;
use super::{Query, QueryAnswer, ShardReader};
use crate::error::ClusterError;

/// A room, a sender, and the messages that this sender is writing there.
pub type OpenLiveEntry = ((RoomId, UserId), Vec<OpenLive>);

/// These reads. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ServersQuery {
    #[serde(rename = "1")]
    Room(RoomId),
    #[serde(rename = "2")]
    Commands(Vec<UserId>),
    #[serde(rename = "3")]
    OpenLive { after: Option<(RoomId, UserId)>, limit: usize },
    /// Only from format 12 on.
    #[serde(rename = "4")]
    BotsWithCommands { limit: usize },
}

/// The answer to a [`ServersQuery`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum ServersAnswer {
    #[serde(rename = "1")]
    Room(Option<ServerRoomRow>),
    #[serde(rename = "2")]
    Commands(Vec<(UserId, Vec<BotCommand>)>),
    #[serde(rename = "3")]
    OpenLive(Vec<OpenLiveEntry>),
    #[serde(rename = "4")]
    BotsWithCommands(Vec<UserId>),
}

impl ServersQuery {
    pub(super) fn reads_many_rows(&self) -> bool {
        match self {
            Self::Room(_) => false,
            Self::Commands(users) => users.len() > FEW_ROWS,
            Self::OpenLive { limit, .. } | Self::BotsWithCommands { limit } => *limit > FEW_ROWS,
        }
    }

    pub(super) fn scope(&self) -> QueryScope {
        match self {
            Self::Room(room) => QueryScope::One(Slot::of_room(room)),
            Self::Commands(users) => match users.as_slice() {
                [user] => QueryScope::One(Slot::of_user(user)),
                _ => QueryScope::Shard,
            },
            Self::OpenLive { .. } | Self::BotsWithCommands { .. } => QueryScope::Shard,
        }
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<ServersAnswer, ClusterError> {
        Ok(match self {
            Self::Room(room) => ServersAnswer::Room(local.load(table::SERVER_ROOM, &room_key(room))?),
            Self::Commands(users) => {
                let keys: Vec<Vec<u8>> = users.iter().map(user_key).collect();
                let rows = users.iter().zip(local.load_all::<BotCommandsRow>(table::BOT_COMMANDS, &keys)?);
                ServersAnswer::Commands(
                    rows.filter_map(|(bot, row)| Some((bot.clone(), row?.commands))).collect(),
                )
            }
            Self::OpenLive { after, limit } => {
                let after = after.as_ref().map(|(room, sender)| member_key(room, sender));
                let entry = |key: &[u8], bytes: &[u8]| {
                    let (room, sender) = key.split_first_chunk::<16>().ok_or_else(|| odd_key(key))?;
                    Ok(((RoomId(*room), text_id(sender, UserId::stored)?), OpenLiveRow::decode(bytes)?.open))
                };
                ServersAnswer::OpenLive(local.list(table::OPEN_LIVE, &[], after.as_deref(), *limit, entry)?)
            }
            Self::BotsWithCommands { limit } => {
                let bot = |key: &[u8], _: &[u8]| text_id(key, UserId::stored);
                ServersAnswer::BotsWithCommands(local.list(table::BOT_COMMANDS, &[], None, *limit, bot)?)
            }
        })
    }
}

impl ShardReader {
    /// What a server has said about a room. The room's row tells whether there is anything.
    pub async fn server_room(&self, room: &RoomId) -> Result<Option<ServerRoomRow>, ClusterError> {
        match self.ask(Query::Servers(ServersQuery::Room(*room))).await? {
            QueryAnswer::Servers(ServersAnswer::Room(row)) => Ok(row),
            other => Err(other.misfit()),
        }
    }

    /// The commands of these users of the shard, in order; those who have none are left out.
    pub async fn commands_among(
        &self,
        users: Vec<UserId>,
    ) -> Result<Vec<(UserId, Vec<BotCommand>)>, ClusterError> {
        match self.ask(Query::Servers(ServersQuery::Commands(users))).await? {
            QueryAnswer::Servers(ServersAnswer::Commands(found)) => Ok(found),
            other => Err(other.misfit()),
        }
    }

    /// The first `limit` bots of the shard that have commands. Only from format 12 on.
    pub async fn bots_with_commands(&self, limit: usize) -> Result<Vec<UserId>, ClusterError> {
        match self.ask(Query::Servers(ServersQuery::BotsWithCommands { limit })).await? {
            QueryAnswer::Servers(ServersAnswer::BotsWithCommands(bots)) => Ok(bots),
            other => Err(other.misfit()),
        }
    }

    /// The commands of one bot.
    pub async fn bot_commands(&self, bot: &UserId) -> Result<Vec<BotCommand>, ClusterError> {
        Ok(self
            .commands_among(vec![bot.clone()])
            .await?
            .pop()
            .map(|(_, commands)| commands)
            .unwrap_or_default())
    }

    /// The messages of the shard that are being written, by room and sender, after `after`. Those of a deleted room are
    /// among them until it is swept.
    pub async fn open_live(
        &self,
        after: Option<(RoomId, UserId)>,
        limit: usize,
    ) -> Result<Vec<OpenLiveEntry>, ClusterError> {
        match self.ask(Query::Servers(ServersQuery::OpenLive { after, limit })).await? {
            QueryAnswer::Servers(ServersAnswer::OpenLive(found)) => Ok(found),
            other => Err(other.misfit()),
        }
    }
}
