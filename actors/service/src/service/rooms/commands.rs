//! The `/commands` that bots name, so that clients can complete them. A command itself is an ordinary message.

use std::collections::BTreeMap;

use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{BotCommand, MemberState};
use madang_rules::command::{AccountOp, BotOp, Refusal};

use crate::service::caller::Caller;
use crate::service::{PRODUCTS_SINCE_FORMAT, Service, ServiceError, json_size};

/// The members among whom bots are looked for, the first by user id, and how many are read at once.
const MEMBERS_MAX: usize = 2_000;
const MEMBERS_AT_ONCE: usize = 200;

/// The commands of a room's bots.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RoomCommands {
    /// Each with its bot, by the bot's id.
    pub commands: Vec<(UserId, BotCommand)>,
    /// Whether there may be more: the room or the list is too large.
    pub is_cut: bool,
}

impl Service {
    /// Replaces the commands of the calling bot.
    pub async fn set_commands(&self, caller: &Caller, commands: Vec<BotCommand>) -> Result<(), ServiceError> {
        self.check_format(PRODUCTS_SINCE_FORMAT)?;
        if caller.scopes.is_none() || caller.is_server() {
            let why = "only a bot has commands: use the bot's token";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        self.change_user(&caller.user, AccountOp::Bot(BotOp::SetCommands(commands))).await
    }

    /// The commands of the bots in a room that the caller has joined.
    pub async fn commands(&self, caller: &Caller, room: RoomId) -> Result<RoomCommands, ServiceError> {
        let readers = self.readers();
        readers.joined(&caller.user, &room).await?;
        if self.check_format(PRODUCTS_SINCE_FORMAT).is_err() {
            return Ok(RoomCommands::default());
        }
        let (reader, slots) = (readers.of_room(&room).await?, self.0.cluster.slots());
        let (mut commands, mut after) = (Vec::new(), None);
        let (mut is_cut, bytes_max) = (true, self.0.options.history_bytes_max);
        for _ in 0..MEMBERS_MAX / MEMBERS_AT_ONCE {
            let members = reader.members(&room, "", after.as_ref(), MEMBERS_AT_ONCE).await?;
            after = members.get(MEMBERS_AT_ONCE - 1).map(|(user, _)| user.clone());
            let mut by_shard: BTreeMap<ShardId, Vec<UserId>> = BTreeMap::new();
            for (user, _) in members.into_iter().filter(|(_, row)| row.state == MemberState::Joined) {
                by_shard.entry(slots.of_user(&user)).or_default().push(user);
            }
            for (shard, users) in by_shard {
                for (bot, named) in readers.of(shard).await?.commands_among(users).await? {
                    commands.extend(named.into_iter().map(|command| (bot.clone(), command)));
                }
            }
            commands.sort_by(|(one, _), (other, _)| one.cmp(other));
            let fitting =
                json_size::fitting(commands.iter().map(|(_, it)| json_size::command(it)), bytes_max);
            if fitting < commands.len() {
                commands.truncate(fitting);
                break;
            }
            if after.is_none() {
                is_cut = false;
                break;
            }
        }
        Ok(RoomCommands { commands, is_cut })
    }
}
