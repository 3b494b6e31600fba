//! Sending messages and reading a room's history.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_actors::rooms::OrderedCommand;
use madang_cluster::{EventPage, Freshness, LogPage};
use madang_model::id::{Cid, Emoji, RoomId, UserId};
use madang_model::row::{AutomaticAuthor, ChosenAnswers, Content, Extra};
use madang_rules::command::{Refusal, Repeat, Reply, RoomOp, StandsIn};

use super::polls::POLLS_SINCE_FORMAT;
use super::unread::MARKERS_SINCE_FORMAT;
use crate::service::caller::Caller;
use crate::service::{PRODUCTS_SINCE_FORMAT, Service, ServiceError};

/// Before this format all messages count as standing in the room.
const THREADS_COUNTED_SINCE_FORMAT: u32 = 4;

/// A message in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SentMessage {
    /// Its seq in the room's log.
    pub seq: u64,
    /// When it was logged, in milliseconds since the epoch.
    pub at_ms: u64,
    /// Whether an earlier try had already stored it.
    pub dup: Repeat,
}

/// A message to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewMessage {
    /// The client's id for this send: a retry with the same `cid` is stored once.
    pub cid: Cid,
    /// The text. Empty only with media or opaque content, or if it is written live.
    pub text: String,
    /// The content besides the text.
    pub extra: Extra,
    /// The `cid` of the send that must be in the log before this one.
    pub after: Option<Cid>,
}

/// A user's own reactions and votes, by seq of the message.
pub type MyReactions = BTreeMap<u64, OwnReaction>;

/// How a user has reacted to one message.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OwnReaction {
    /// The user's emojis.
    pub emojis: Vec<Emoji>,
    /// The user's vote, if the message is a poll.
    pub answers: ChosenAnswers,
}

/// A page of a room's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HistoryPage {
    /// The events, oldest first.
    pub page: EventPage,
    /// The caller's own reactions to them.
    pub mine: MyReactions,
    /// Whether newer events may be missing.
    pub freshness: Freshness,
}

/// A submitted command. Its order among the caller's other commands is fixed; the answer comes later.
#[must_use = "only the answer tells whether the message was stored"]
pub struct PendingCommand(OrderedCommand);

impl PendingCommand {
    /// Waits for the answer: the message is on stable storage, or an error.
    pub async fn sent(self) -> Result<SentMessage, ServiceError> {
        match self.0.answered().await?? {
            Reply::Sent { seq, at_ms, dup } => Ok(SentMessage { seq, at_ms, dup }),
            other => Err(unexpected("send", &other)),
        }
    }
}

impl Service {
    /// Submits a message without waiting. Order: one caller's messages are stored in the order of these
    /// calls.
    pub fn send(
        &self,
        caller: &Caller,
        room: RoomId,
        message: NewMessage,
    ) -> Result<PendingCommand, ServiceError> {
        self.check_message(caller, &message)?;
        Ok(self.submit_message(caller, room, message))
    }

    /// Refuses what the room cannot: by this node's limits, the cluster's format, and the kind of the caller.
    pub(in crate::service) fn check_message(
        &self,
        caller: &Caller,
        message: &NewMessage,
    ) -> Result<(), ServiceError> {
        let extra = &message.extra;
        self.check_text("field `text`", message.text.len())?;
        if extra.custom.is_some() || !extra.buttons.is_empty() || extra.live.is_some() {
            self.check_format(PRODUCTS_SINCE_FORMAT)?;
        }
        if !extra.buttons.is_empty() && caller.scopes.is_none() {
            let why = "only bots and servers send `buttons`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        match &extra.content {
            Content::Text if extra.live.is_some() => {}
            _ if extra.live.is_some() => {
                let what = "field `live`: only plain text is written live, without `content`".to_owned();
                return Err(ServiceError::BadRequest { what });
            }
            Content::Opaque { data, .. } => self.check_text("field `content.data`", data.len())?,
            Content::Poll(_) => self.check_format(POLLS_SINCE_FORMAT)?,
            Content::Text | Content::System if message.text.is_empty() => {
                let what = "field `text`: a message has at least one byte".to_owned();
                return Err(ServiceError::BadRequest { what });
            }
            _ => {}
        }
        Ok(())
    }

    pub(crate) fn submit_message(
        &self,
        caller: &Caller,
        room: RoomId,
        mut message: NewMessage,
    ) -> PendingCommand {
        message.extra.automatic = caller.scopes.map(|_| AutomaticAuthor::Bot);
        self.submit_as(&caller.user, room, message)
    }

    /// Submits a message in the name of `user`.
    pub(in crate::service) fn submit_as(
        &self,
        user: &UserId,
        room: RoomId,
        message: NewMessage,
    ) -> PendingCommand {
        let NewMessage { cid, text, extra, after } = message;
        let stands_in = match self.0.cluster.format_version() {
            MARKERS_SINCE_FORMAT.. if extra.thread.is_some() || !extra.reads_room() => StandsIn::ByContent,
            THREADS_COUNTED_SINCE_FORMAT.. => StandsIn::of(&extra),
            _ => StandsIn::Room,
        };
        let op = RoomOp::Send { cid, text, after, extra: extra.boxed(), stands_in };
        PendingCommand(self.0.rooms.submit_in_order(room, user, op))
    }

    /// Submits a command that is answered with its position in the room's log.
    pub(crate) fn submit_command(&self, caller: &Caller, room: RoomId, op: RoomOp) -> PendingCommand {
        PendingCommand(self.0.rooms.submit_in_order(room, &caller.user, op))
    }

    /// The current limit for a message's text. It is never above what every other node accepts.
    pub fn text_bytes_max(&self) -> usize {
        self.0.options.text_bytes_max.min(self.0.cluster.text_bytes_max())
    }

    /// Refuses a text above that limit.
    pub(crate) fn check_text(&self, what: &'static str, bytes: usize) -> Result<(), ServiceError> {
        let limit = self.text_bytes_max();
        if bytes > limit { Err(ServiceError::TooLarge { what, limit: limit as u64 }) } else { Ok(()) }
    }

    /// A page of a room's log, oldest first. Errors: as for a room that the caller may not see, or a refusal
    /// if the caller has not joined.
    pub async fn history(
        &self,
        caller: &Caller,
        room: RoomId,
        page: LogPage,
        limit: usize,
    ) -> Result<HistoryPage, ServiceError> {
        let max = self.0.options.history_page_max;
        if limit > max {
            return Err(ServiceError::TooLarge { what: "field `limit`", limit: max as u64 });
        }
        let readers = self.readers();
        readers.joined(&caller.user, &room).await?;
        let from = Arc::new(readers.of_room(&room).await?.clone());
        let bytes_max = self.0.options.history_bytes_max;
        let mut page = self.0.rooms.history(from, room, page, limit, bytes_max).await?;
        self.add_live_texts(&mut page.events, bytes_max).await;
        let mine = readers.my_reactions(&caller.user, &room, &page.events).await?;
        Ok(HistoryPage { page, mine, freshness: readers.freshness() })
    }
}

/// The room sent a reply of the wrong kind.
pub(crate) fn unexpected(asked: &str, reply: &Reply) -> ServiceError {
    ServiceError::Internal(format!("`{asked}` was answered by {reply:?}"))
}
