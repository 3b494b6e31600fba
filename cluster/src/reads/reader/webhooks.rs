//! Reads of webhooks and bots.

use madang_model::id::{LinkId, RoomId, UserId};
use madang_model::row::table::TableKey;
use madang_model::row::{BotsRow, SuspendedRow, WebhookTargetRow, WebhooksRow, table};

use super::ShardReader;
use super::local::{LocalReader, odd_key};
use super::query::FEW_ROWS;
use super::read_table::reads;
use crate::error::ClusterError;

/// A webhook and its room.
pub type WebhookPosition = (RoomId, LinkId);

reads! {
    WebhooksQuery => WebhooksResponse;

    /// The webhooks of a room.
    pub fn webhooks(room: &RoomId) -> WebhooksRow,
        wire: "1" OfRoom(room: RoomId) => "1" OfRoom,
        scope: of_room(room), many_rows: false,
        read: |local| Ok(local.load(table::WEBHOOKS, room)?.unwrap_or_default());

    /// Where a webhook posts events to, if it does.
    pub fn webhook_target(room: &RoomId, webhook: &LinkId) -> Option<WebhookTargetRow>,
        wire: "2" Target(room: RoomId, webhook: LinkId) => "2" Target,
        scope: of_room(room), many_rows: false,
        read: |local| local.load(table::WEBHOOK_TARGET, (room, webhook));

    /// The webhooks of the shard that post events, in order, after `after`.
    pub fn webhook_targets(after: Option<WebhookPosition>, limit: usize) -> Vec<WebhookPosition>,
        wire: "3" Targets { after: Option<WebhookPosition>, limit: usize } => "3" Targets,
        scope: of_shard(), many_rows: *limit > FEW_ROWS,
        read: |local| targets(local, *after, *limit);

    /// A user's bots, and those that have uploaded files.
    pub fn bots_row(user: &UserId) -> BotsRow,
        wire: "4" Bots(user: UserId) => "4" Bots,
        scope: of_user(user), many_rows: false,
        read: |local| Ok(local.load(table::BOTS, user)?.unwrap_or_default());

    /// The suspensions of a bot and of its owner, in force or over.
    pub fn bot_suspensions(bot: &UserId) -> Vec<SuspendedRow>,
        wire: "5" BotSuspensions(bot: UserId) => "5" BotSuspensions,
        scope: of_user(bot), many_rows: false,
        read: |local| bot_suspensions(local, bot);

    /// The rooms of the shard that have or had webhooks or links, in order, after `after`. Only from format 16 on.
    pub fn rooms_with_credentials(after: Option<RoomId>, limit: usize) -> Vec<RoomId>,
        wire: "16" WithCredentials { after: Option<RoomId>, limit: usize } => "16" WithCredentials,
        scope: of_shard(), many_rows: true,
        read: |local| rooms_with_credentials(local, *after, *limit);
}

impl ShardReader {
    /// A user's bots, oldest first.
    pub async fn bots(&self, user: &UserId) -> Result<Vec<UserId>, ClusterError> {
        Ok(self.bots_row(user).await?.bots)
    }
}

fn targets(
    local: &LocalReader,
    after: Option<WebhookPosition>,
    limit: usize,
) -> Result<Vec<WebhookPosition>, ClusterError> {
    let after = after.map(|(room, webhook)| (&room, &webhook).key_bytes());
    local.list(table::WEBHOOK_TARGET, &[], after.as_deref(), limit, |key, _| {
        let (room, webhook) = key.split_first_chunk::<16>().ok_or_else(|| odd_key(key))?;
        let webhook = webhook.try_into().map_err(|_| odd_key(key))?;
        Ok((RoomId(*room), LinkId(webhook)))
    })
}

fn rooms_with_credentials(
    local: &LocalReader,
    after: Option<RoomId>,
    limit: usize,
) -> Result<Vec<RoomId>, ClusterError> {
    let after = after.as_ref().map(TableKey::key_bytes);
    let mut rooms = Vec::new();
    for table in [table::id::WEBHOOKS, table::id::LINKS] {
        let found = local.list(table, &[], after.as_deref(), limit, |key, _| {
            key.try_into().map(RoomId).map_err(|_| odd_key(key))
        })?;
        rooms.extend(found);
    }
    rooms.sort_unstable();
    rooms.dedup();
    rooms.truncate(limit);
    Ok(rooms)
}

fn bot_suspensions(local: &LocalReader, bot: &UserId) -> Result<Vec<SuspendedRow>, ClusterError> {
    let of = |table| local.load(table, bot);
    let rows = [of(table::SUSPENDED)?, of(table::OWNER_SUSPENDED)?];
    Ok(rows.into_iter().flatten().collect())
}
