//! Reads of how users are called.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    BlockRow, Blocked, InboxRow, NotificationSettingsRow, NotificationSubject, PushDueRow, QueuedPushRow,
    Row, UserRoomRow, table,
};
use madang_rules::notice::{NOTICED_KEY, NoticedRow};
use madang_rules::rows::{other_key, push_due_key, user_key, user_room_key};
use serde::{Deserialize, Serialize};

use super::local::{LocalReader, odd_key};
use super::{Query, QueryAnswer, ReadSource, ShardReader, is_damaged};
use crate::error::ClusterError;

/// Reads about notifications. Sent between nodes: the numbers never change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NotificationsQuery {
    #[serde(rename = "1")]
    Callee { user: UserId, room: Option<RoomId>, by: UserId },
    #[serde(rename = "2")]
    Inbox(UserId),
    /// The first notifications of the queue.
    #[serde(rename = "3")]
    Queue { limit: usize },
    /// How far the shard's events were looked at.
    #[serde(rename = "4")]
    Noticed,
}

/// The answer to a [`NotificationsQuery`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum NotificationsAnswer {
    #[serde(rename = "1")]
    Callee(Box<CalleeSettings>),
    #[serde(rename = "2")]
    Inbox(InboxRow),
    #[serde(rename = "3")]
    Queue(Vec<(u64, QueuedPushRow)>),
    #[serde(rename = "4")]
    Noticed(Option<NoticedRow>),
}

/// What a user has set for being called by somebody, in a room.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CalleeSettings {
    /// Devices, quiet hours, and what is shown.
    pub settings: NotificationSettingsRow,
    /// The room in the user's list.
    pub room: Option<UserRoomRow>,
    /// Whether the user blocks who calls.
    pub blocked: Blocked,
    /// The notification about the room's messages.
    pub push: PushDueRow,
}

impl NotificationsQuery {
    pub(super) fn reads_many_rows(&self) -> bool {
        matches!(self, Self::Queue { .. })
    }

    pub(super) fn read(&self, local: &LocalReader) -> Result<NotificationsAnswer, ClusterError> {
        Ok(match self {
            Self::Callee { user, room, by } => {
                let settings = local.load(table::NOTIFICATION_SETTINGS, &user_key(user))?.unwrap_or_default();
                let (room, push) = match room {
                    Some(room) => {
                        let due = push_due_key(user, &NotificationSubject::Room(*room));
                        let row = local.load(table::USER_ROOM, &user_room_key(user, room))?;
                        (row, local.load(table::PUSH_DUE, &due)?.unwrap_or_default())
                    }
                    None => (None, PushDueRow::default()),
                };
                let block: Option<BlockRow> = local.load(table::BLOCK, &other_key(user, by))?;
                let blocked = block.map_or(Blocked::No, |block| block.blocked);
                NotificationsAnswer::Callee(Box::new(CalleeSettings { settings, room, blocked, push }))
            }
            Self::Inbox(user) => {
                NotificationsAnswer::Inbox(local.load(table::INBOX, &user_key(user))?.unwrap_or_default())
            }
            Self::Queue { limit } => NotificationsAnswer::Queue(local.list(
                table::PUSH_QUEUE,
                &[],
                None,
                *limit,
                |key, bytes| {
                    let due_ms = key.first_chunk().ok_or_else(|| odd_key(key))?;
                    Ok((u64::from_be_bytes(*due_ms), QueuedPushRow::decode(bytes)?))
                },
            )?),
            Self::Noticed => NotificationsAnswer::Noticed(local.own(NOTICED_KEY)?),
        })
    }
}

fn is_called(local: &LocalReader, user: &UserId, room: &RoomId) -> Result<bool, ClusterError> {
    let inbox: Option<InboxRow> = local.load(table::INBOX, &user_key(user))?;
    if inbox.is_some_and(|inbox| inbox.has_unread_of(room)) {
        return Ok(true);
    }
    let due = push_due_key(user, &NotificationSubject::Room(*room));
    Ok(local.load::<PushDueRow>(table::PUSH_DUE, &due)?.is_some_and(|push| push.due_ms != 0))
}

impl ShardReader {
    /// What a user has set for being called by `by`, in `room`.
    pub async fn callee(
        &self,
        user: &UserId,
        room: Option<&RoomId>,
        by: &UserId,
    ) -> Result<CalleeSettings, ClusterError> {
        let query = NotificationsQuery::Callee { user: user.clone(), room: room.copied(), by: by.clone() };
        match self.ask(Query::Notifications(query)).await? {
            QueryAnswer::Notifications(NotificationsAnswer::Callee(found)) => Ok(*found),
            other => Err(other.misfit()),
        }
    }

    /// Whether a user has an unread entry or a waiting notification about a room. `None` if this node has no
    /// replica, or these rows are damaged or in another shard.
    pub fn is_called_here(&self, user: &UserId, room: &RoomId) -> Option<Result<bool, ClusterError>> {
        match &self.source {
            ReadSource::Here(local) => Some(is_called(local, user, room)).filter(|found| {
                !is_damaged(found) && self.elsewhere.slots().of_user(user) == self.elsewhere.shard()
            }),
            ReadSource::There(_) | ReadSource::StaleThere | ReadSource::Later => None,
        }
    }

    /// A user's inbox.
    pub async fn inbox(&self, user: &UserId) -> Result<InboxRow, ClusterError> {
        match self.ask(Query::Notifications(NotificationsQuery::Inbox(user.clone()))).await? {
            QueryAnswer::Notifications(NotificationsAnswer::Inbox(inbox)) => Ok(inbox),
            other => Err(other.misfit()),
        }
    }

    /// The first notifications of the shard's queue, each with the time when it is due.
    pub async fn push_queue(&self, limit: usize) -> Result<Vec<(u64, QueuedPushRow)>, ClusterError> {
        match self.ask(Query::Notifications(NotificationsQuery::Queue { limit })).await? {
            QueryAnswer::Notifications(NotificationsAnswer::Queue(queue)) => Ok(queue),
            other => Err(other.misfit()),
        }
    }

    /// The position up to which the shard's events were looked at for people whom they concern; `None`: never
    /// yet.
    pub async fn noticed(&self) -> Result<Option<u64>, ClusterError> {
        match self.ask(Query::Notifications(NotificationsQuery::Noticed)).await? {
            QueryAnswer::Notifications(NotificationsAnswer::Noticed(row)) => Ok(row.map(|row| row.pos)),
            other => Err(other.misfit()),
        }
    }
}
