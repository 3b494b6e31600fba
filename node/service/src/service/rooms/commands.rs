//! The `/commands` that bots name, so that clients can complete them. A command itself is an ordinary message.

use madang_model::id::{ShardId, UserId};
use madang_model::row::BotCommand;
use madang_protocol::bots::commands::{OfferedCommand, OfferedCommands, OwnCommand, OwnCommands};
use madang_protocol::rooms::InRoom;
use madang_rules::command::{AccountOp, BotOp, Refusal};

use super::member_pages::{MEMBERS_AT_ONCE, MemberPages};
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size};

/// The most bots that one shard is asked for. If it has more, the members are read instead.
const BOTS_OF_SHARD_MAX: usize = 10_000;

impl Service {
    /// Replaces the commands of the calling bot.
    pub async fn set_commands(
        &self,
        caller: &Caller,
        request: OwnCommands,
    ) -> Result<OwnCommands, ServiceError> {
        if caller.scopes.is_none() || caller.is_server() {
            let why = "only a bot has commands: use the bot's token";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        let command = |OwnCommand { name, description, usage }| BotCommand { name, description, usage };
        let commands = request.commands.iter().cloned().map(command).collect();
        self.change_user(&caller.user, AccountOp::Bot(BotOp::SetCommands(commands))).await?;
        Ok(request)
    }

    /// The commands of the bots in a room that the caller has joined.
    pub async fn commands(&self, caller: &Caller, request: InRoom) -> Result<OfferedCommands, ServiceError> {
        let InRoom { room } = request;
        let readers = self.readers();
        readers.joined(&caller.user, &room).await?;
        let reader = readers.of_room(&room).await?;
        let room_row = reader.room(&room).await?.ok_or(ServiceError::NoRoom(room))?;
        let member_rows = usize::try_from(room_row.joined + room_row.invited).unwrap_or(usize::MAX);
        let mut pages = match readers.bots_if_fewer_than(member_rows).await? {
            Some(bots) => MemberPages::among(reader, room, bots),
            None => MemberPages::all(reader, room),
        };
        let (mut commands, mut is_cut, bytes_max) = (Vec::new(), false, self.0.options.history_bytes_max);
        while !is_cut && let Some(members) = pages.next_page().await? {
            let by_shard = readers.by_shard(members.into_iter().map(|(user, _)| user));
            for (bot, named) in
                readers.look_up_available(&BOT_COMMANDS, &(), by_shard).await?.into_iter().flatten()
            {
                commands.extend(named.into_iter().map(|command| (bot.clone(), command)));
            }
            commands.sort_by(|(one, _), (other, _)| one.cmp(other));
            let fitting =
                json_size::fitting(commands.iter().map(|(_, it)| json_size::command(it)), bytes_max);
            is_cut = fitting < commands.len();
            commands.truncate(fitting);
        }
        let offered =
            |(bot, BotCommand { name, description, usage })| OfferedCommand { bot, name, description, usage };
        let more = is_cut || readers.completeness().is_partial();
        Ok(OfferedCommands { commands: commands.into_iter().map(offered).collect(), more })
    }
}

lookup!(BOT_COMMANDS version 1 (readers, (): (), (shard, users): (ShardId, Vec<UserId>)) -> Vec<(UserId, Vec<BotCommand>)> {
    Ok(readers.of(*shard).await?.commands_among(users.clone()).await?)
});

lookup!(BOTS_WITH_COMMANDS version 1 (readers, limit: usize, shard: ShardId) -> Vec<UserId> {
    Ok(readers.of(*shard).await?.bots_with_commands(*limit).await?)
});

impl ShardReaders {
    /// All bots of the cluster that have commands; `None`: it is about as cheap to read so many members of a room.
    async fn bots_if_fewer_than(&self, members: usize) -> Result<Option<Vec<UserId>>, ServiceError> {
        let shards = self.shards().count();
        if members <= MEMBERS_AT_ONCE.max(shards) {
            return Ok(None);
        }
        let limit = (members / shards).min(BOTS_OF_SHARD_MAX);
        let lists = self.look_up_available(&BOTS_WITH_COMMANDS, &limit, self.shards()).await?;
        Ok(lists.iter().all(|bots| bots.len() < limit).then(|| lists.concat()))
    }
}
