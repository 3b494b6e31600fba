//! Sending messages and reading a room's history.

use std::collections::BTreeMap;
use std::sync::Arc;

use madang_actors::room::handle::OrderedCommand;
use madang_cluster::{EventPage, LogPage, ShardReader};
use madang_model::id::{Cid, Emoji, RoomId, UserId};
use madang_model::row::{AutomaticAuthor, ChosenAnswers, Content, Extra, InThread, LiveState};
use madang_protocol::messages::{History, Page, Sent};
use madang_protocol::{Operation, messages as json};
use madang_rules::command::{Refusal, Repeat, Reply, RoomOp, StandsIn};

use super::buttons::check_buttons;
use super::conversation::ConversationRequest;
use super::custom_retry::CustomRetry;
use super::history_page;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// The links and caches of every node take a text of this length, whatever its settings are.
const TEXT_BYTES_OF_ANY_NODE: usize = 1 << 20;

/// A message to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct NewMessage {
    /// The client's id for this send: a retry with the same `cid` is stored once.
    pub cid: Cid,
    /// The text. Empty only with media or opaque content, or if it is written live.
    pub text: String,
    /// The content besides the text.
    pub extra: Extra,
    /// The `cid` of the send that must be in the log before this one.
    pub after: Option<Cid>,
}

impl From<json::Send> for NewMessage {
    fn from(request: json::Send) -> Self {
        let live = request.is_live().then_some(LiveState::Writing);
        let json::Send {
            room: _,
            cid,
            text,
            after,
            content,
            reply,
            thread,
            mentions,
            custom,
            buttons,
            live: _,
            stop_by,
            keep_unread,
        } = request;
        let extra = Extra {
            content: content.map_or(Content::Text, |content| (*content).into()),
            reply,
            thread: thread.map(|root| InThread { root, number: 0 }),
            mentions: mentions.map(Into::into).unwrap_or_default(),
            custom: custom.map(Into::into),
            buttons: buttons.into_iter().flatten().map(Into::into).collect(),
            live,
            stop_by,
            keeps_unread: keep_unread == Some(true),
            ..Extra::default()
        };
        Self { cid, text, extra, after }
    }
}

/// A user's own reactions and votes, by seq of the message.
pub(crate) type MyReactions = BTreeMap<u64, OwnReaction>;

/// How a user has reacted to one message.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct OwnReaction {
    /// The user's emojis.
    pub emojis: Vec<Emoji>,
    /// The user's vote, if the message is a poll.
    pub answers: ChosenAnswers,
}

/// A submitted command. Its order among the caller's other commands is fixed; the answer comes later.
#[must_use = "only the answer tells whether the message was stored"]
pub struct PendingCommand(OrderedCommand, Option<Box<CustomRetry>>);

impl PendingCommand {
    /// Waits for the answer: the message is on stable storage, or an error.
    pub async fn sent(self) -> Result<Sent, ServiceError> {
        let Self(command, retry) = self;
        let reply = match (command.wait().await?, retry) {
            (Err(Refusal::CidConflict), Some(retry)) => Box::pin(retry.answer()).await?,
            // The room tells a former member of no conflict.
            (Err(refusal @ (Refusal::NoRoom | Refusal::NotMember)), Some(retry)) => {
                match Box::pin(retry.answer()).await {
                    Err(ServiceError::Refused(_)) => return Err(refusal.into()),
                    answer => answer?,
                }
            }
            (outcome, _) => outcome?,
        };
        sent_response("send", reply)
    }
}

impl Service {
    /// Submits a message without waiting. Order: one caller's messages are stored in the order of these
    /// calls.
    pub fn send(&self, caller: &Caller, request: json::Send) -> Result<PendingCommand, ServiceError> {
        let (room, message) = (request.room, NewMessage::from(request));
        self.check_message(caller, &message)?;
        Ok(self.submit_message(caller, room, message))
    }

    /// Refuses what the room cannot: by this node's limits and the kind of the caller.
    pub(in crate::service) fn check_message(
        &self,
        caller: &Caller,
        message: &NewMessage,
    ) -> Result<(), ServiceError> {
        let extra = &message.extra;
        self.check_text("field `text`", message.text.len())?;
        check_buttons(caller, &extra.buttons)?;
        match &extra.content {
            Content::Text if extra.live.is_some() => {}
            _ if extra.live.is_some() => {
                let what = "field `live`: only plain text is written live, without `content`".to_owned();
                return Err(ServiceError::BadRequest { what });
            }
            Content::Opaque { data, .. } => self.check_text("field `content.data`", data.len())?,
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
        let is_bot = caller.key.as_ref().map_or(caller.scopes.is_some(), |key| key.is_for_bot);
        message.extra.automatic = is_bot.then_some(AutomaticAuthor::Bot);
        message.extra.server = caller.key.as_ref().map(|key| key.name.clone());
        self.submit_command(caller, room, send_op(message))
    }

    /// Submits a message in the name of `user`.
    pub(in crate::service) fn submit_as(
        &self,
        user: &UserId,
        room: RoomId,
        message: NewMessage,
    ) -> PendingCommand {
        self.submit_op(user, room, send_op(message))
    }

    fn submit_op(&self, user: &UserId, room: RoomId, op: RoomOp) -> PendingCommand {
        let retry = CustomRetry::of(self, room, user, &op);
        PendingCommand(self.0.rooms.submit_in_order(room, user, op), retry)
    }

    /// Submits a command that is answered with its position in the room's log.
    pub(crate) fn submit_command(&self, caller: &Caller, room: RoomId, op: RoomOp) -> PendingCommand {
        self.submit_op(&caller.user, room, caller.command_unless_muted(op))
    }

    /// Whether a command that [`Self::send`] or the like has submitted on this node has no response yet.
    pub fn has_command_in_flight(&self, caller: &Caller, room: RoomId) -> bool {
        self.0.rooms.has_command_in_flight(room, &caller.user)
    }

    /// The current limit for a message's text. It is never above what every other node accepts.
    pub fn text_bytes_max(&self) -> usize {
        // The links remember what a node has started with, also after the record has ended that value.
        self.0.options.text_bytes_max.min(self.0.cluster.text_bytes_max().max(TEXT_BYTES_OF_ANY_NODE))
    }

    /// Refuses a text above that limit.
    pub(crate) fn check_text(&self, what: &'static str, bytes: usize) -> Result<(), ServiceError> {
        let limit = self.text_bytes_max();
        if bytes > limit { Err(ServiceError::TooLarge { what, limit: limit as u64 }) } else { Ok(()) }
    }

    /// A page of a room's log, oldest first. Errors: as for a room that the caller may not see, or a refusal
    /// if the caller may not read it.
    pub async fn history(&self, caller: &Caller, request: History) -> Result<Page, ServiceError> {
        let limit = self.history_limit(&request)?;
        let mut wanted = match (request.before, request.after, request.around) {
            (Some(seq), ..) => LogPage::Before(seq),
            (None, Some(seq), _) => LogPage::After(seq),
            (None, None, Some(seq)) => LogPage::Around(seq),
            (None, None, None) => LogPage::Newest,
        };
        let (room, readers) = (request.room, self.readers());
        self.check_reads_history(&readers, caller, &room).await?;
        let from = Arc::new(readers.of_room(&room).await?.clone());
        if let Some(from_ms) = request.from_ms {
            wanted = LogPage::After(last_seq_before(&from, &room, from_ms).await?);
        }
        if request.skip_members == Some(true) || caller.is_guest() {
            let request = ConversationRequest { wanted, limit, known_seq: 0 };
            return self.conversation(&readers, (caller, room), request).await;
        }
        let page = self.0.rooms.history(from, room, wanted, limit, self.0.options.history_bytes_max).await?;
        self.page_response(&readers, (caller, room), page, wanted).await
    }

    /// How many events a page has at most.
    pub(super) fn history_limit(&self, request: &History) -> Result<usize, ServiceError> {
        // The default is never more than the operator allows. A client that asks for more gets an error.
        let limit = Operation::History.page_items(request.limit);
        match request.limit {
            Some(_) => self.check_page_limit(limit),
            None => Ok(limit.min(self.0.options.history_page_max)),
        }
    }

    /// Refuses more events on a page than the operator allows.
    pub(in crate::service) fn check_page_limit(&self, limit: usize) -> Result<usize, ServiceError> {
        let max = self.0.options.history_page_max;
        if limit > max {
            return Err(ServiceError::TooLarge { what: "field `limit`", limit: max as u64 });
        }
        Ok(limit)
    }

    /// A page of a room's log or of a thread, with the texts of live messages and the caller's own reactions.
    pub(super) async fn page_response(
        &self,
        readers: &ShardReaders,
        (caller, room): (&Caller, RoomId),
        mut page: EventPage,
        wanted: LogPage,
    ) -> Result<Page, ServiceError> {
        self.add_live_texts(&mut page.events, self.0.options.history_bytes_max).await;
        let mine = readers.my_reactions(&caller.user, &room, &page.events).await?;
        Ok(history_page::page(&page, &mine, wanted, readers.freshness()))
    }
}

fn send_op(message: NewMessage) -> RoomOp {
    let NewMessage { cid, text, extra, after } = message;
    let stands_in = if extra.live.is_some() {
        StandsIn::ByContentAtEnd
    } else if extra.thread.is_some() || !extra.reads_room() {
        StandsIn::ByContent
    } else {
        StandsIn::of(&extra)
    };
    RoomOp::Send { cid, text, after, extra: extra.boxed(), stands_in }
}

/// The seq of the last event before a time, by bisection. What retention has removed counts as before it.
pub(in crate::service) async fn last_seq_before(
    reader: &ShardReader,
    room: &RoomId,
    at_ms: u64,
) -> Result<u64, ServiceError> {
    let row = reader.room(room).await?.ok_or(Refusal::NoRoom)?;
    let (mut low, mut high) = (row.retention.expired.through, row.last_seq);
    while low < high {
        let middle = low.midpoint(high + 1);
        if reader.event(room, middle).await?.is_none_or(|event| event.row.at_ms < at_ms) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    Ok(low)
}

/// The response to a command that adds an event to a room's log.
pub(crate) fn sent_response(command: &str, reply: Reply) -> Result<Sent, ServiceError> {
    match reply {
        Reply::Sent { seq, at_ms, dup } => Ok(Sent { seq, at_ms, dup: dup == Repeat::Again }),
        other => Err(unexpected(command, &other)),
    }
}

/// The room sent a reply of the wrong kind.
pub(crate) fn unexpected(command: &str, reply: &Reply) -> ServiceError {
    ServiceError::Internal(format!("`{command}` was answered by {reply:?}"))
}
