//! Saved messages: a private list of references in the user's shard. The words are read from the rooms each time, with
//! the rights of that moment, so nothing has to follow a deletion, an expiry or the loss of a room.

use std::sync::Arc;

use futures_util::TryStreamExt;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, SavedEntry, Switch};
use madang_protocol::Operation;
use madang_protocol::messages::annotations::AtMessage;
use madang_protocol::messages::saved::{
    MessageSaved, SavedContent, SavedMessage, SavedMessages, SavedMessagesPage,
};
use madang_rules::account::saved::SAVED_MAX;
use madang_rules::command::{AccountOp, Refusal};
use madang_rules::event::RoomEvent;

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, responses};

const FULL: &str = "the list of saved messages is full: it has places for 500. Take one out first";

impl Service {
    /// Saves a message that the caller can read. In a full list it takes the place of the oldest entry that cannot be
    /// read any more, which is returned. Errors: `TooMany` if there is none.
    pub async fn save_message(
        &self,
        caller: &Caller,
        AtMessage { room, seq }: AtMessage,
    ) -> Result<MessageSaved, ServiceError> {
        let (readers, user) = (self.readers(), &caller.user);
        readers.living_message(user, &room, seq).await?;
        let entries = readers.of_user(user).await?.saved(user).await?.entries;
        let is_new = !entries.iter().any(|entry| (entry.room, entry.seq) == (room, seq));
        let dropped = match is_new && entries.len() >= SAVED_MAX {
            true => readers.first_unreadable(user, entries).await?,
            false => None,
        };
        if let Some(entry) = dropped {
            self.unsave_message(caller, AtMessage { room: entry.room, seq: entry.seq }).await?;
        }
        match self.change_user(user, AccountOp::SetSaved { room, seq, to: Switch::On }).await {
            Err(ServiceError::Refused(refusal @ Refusal::TooMany { .. })) => {
                Err(ServiceError::RefusedBecause { refusal, why: FULL })
            }
            saved => {
                saved.map(|()| MessageSaved { dropped: dropped.map(|entry| saved_response(entry, None)) })
            }
        }
    }

    /// Takes a message out of the caller's saved ones, whatever has become of it.
    pub async fn unsave_message(&self, caller: &Caller, request: AtMessage) -> Result<(), ServiceError> {
        let AtMessage { room, seq } = request;
        self.change_user(&caller.user, AccountOp::SetSaved { room, seq, to: Switch::Off }).await
    }

    /// The caller's saved messages.
    pub async fn saved_messages(
        &self,
        caller: &Caller,
        request: SavedMessagesPage,
    ) -> Result<SavedMessages, ServiceError> {
        let content = request.with.unwrap_or(SavedContent::Messages);
        let limit = match (content, request.limit) {
            (SavedContent::References, None) => usize::MAX,
            (_, limit) => Operation::SavedMessages.page_items(limit),
        };
        let before = request.next.as_deref().map_or(Ok(u64::MAX), str::parse::<u64>).map_err(|_| {
            ServiceError::BadRequest { what: "field `next`: give that of the page before".to_owned() }
        })?;
        let (readers, user) = (&self.readers(), &caller.user);
        let mut older = readers.of_user(user).await?.saved(user).await?.entries;
        older.retain(|entry| entry.number < before);
        let left = older.len();
        let page = older.into_iter().rev().take(limit);
        let mut entries: Vec<_> = match content {
            SavedContent::Messages => {
                let found =
                    readers.look_up_all(&SAVED_MESSAGES, user, page.map(|entry| (entry.room, entry))).await?;
                found.into_iter().map(|((_, entry), message)| (entry, message)).collect()
            }
            SavedContent::References => page.map(|entry| (entry, Some(None))).collect(),
        };
        let sizes = entries
            .iter()
            .map(|(_, message)| message.iter().flatten().map(|event| json_size::event(event)).sum());
        let fitting = json_size::fitting(sizes, self.0.options.history_bytes_max);
        entries.truncate(fitting);
        let next = entries.last().filter(|_| entries.len() < left).map(|(entry, _)| entry.number.to_string());
        // An entry without its message would look like one that can never be read again.
        let saved = entries
            .into_iter()
            .filter_map(|(entry, message)| Some(saved_response(entry, message?)))
            .collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(SavedMessages { saved, next, stale, partial })
    }
}

lookup!(SAVED_MESSAGES version 1 (readers, user: UserId, (room, entry): (RoomId, SavedEntry)) -> Option<Arc<RoomEvent>> {
    match readers.living_message(user, room, entry.seq).await {
        Err(ServiceError::NoRoom(_) | ServiceError::Refused(_)) => Ok(None),
        found => found.map(Some),
    }
});

impl ShardReaders {
    /// A message that is not deleted, of a room that the user has joined.
    async fn living_message(
        &self,
        user: &UserId,
        room: &RoomId,
        seq: u64,
    ) -> Result<Arc<RoomEvent>, ServiceError> {
        self.joined(user, room).await?;
        let event = self.of_room(room).await?.event(room, seq).await?.ok_or(Refusal::NoMessage)?;
        match event.row.body {
            EventBody::Message { .. } => Ok(event),
            EventBody::Tombstone { .. } => Err(Refusal::MessageGone.into()),
            _ => Err(Refusal::NoMessage.into()),
        }
    }

    async fn first_unreadable(
        &self,
        user: &UserId,
        entries: Vec<SavedEntry>,
    ) -> Result<Option<SavedEntry>, ServiceError> {
        let mut read =
            self.look_up(&SAVED_MESSAGES, user, entries.into_iter().map(|entry| (entry.room, entry)));
        while let Some(((room, entry), message)) = read.try_next().await? {
            if message.ok_or_else(|| ServiceError::unreadable(self.shard_of(&room)))?.is_none() {
                return Ok(Some(entry));
            }
        }
        Ok(None)
    }
}

fn saved_response(entry: SavedEntry, message: Option<Arc<RoomEvent>>) -> SavedMessage {
    let SavedEntry { number: _, room, seq, at_ms } = entry;
    SavedMessage { room, seq, at_ms, message: message.map(|message| Box::new(responses::event(&message))) }
}
