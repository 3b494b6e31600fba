//! Changes of sent messages: editing, deleting, pinning, and forwarding to another room.

use madang_model::id::{Cid, RoomId};
use madang_model::row::{
    BotScope, Content, EditDetails, EditedTo, EventBody, Extra, Forward, LiveState, MemberState, Right,
};
use madang_protocol::messages::Sent;
use madang_protocol::messages::annotations::{AtMessage, Edit, Pin};
use madang_protocol::rows::switch;
use madang_rules::command::{MessageOp, Refusal, RoomOp};
use madang_rules::room::rights::RoomAction;

use super::buttons::check_buttons;
use super::send::{NewMessage, PendingCommand};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// A message that is being forwarded to another room. Only [`Service::quote`] creates one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Quote {
    text: String,
    content: Content,
    first: Forward,
}

impl Quote {
    /// The text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The content besides the text.
    pub fn content(&self) -> &Content {
        &self.content
    }

    pub(crate) fn content_mut(&mut self) -> &mut Content {
        &mut self.content
    }
}

impl Service {
    /// Edits a message of the caller. `cid` identifies the edit: a retry of it never overwrites a newer one.
    pub async fn edit(&self, caller: &Caller, request: Edit) -> Result<Sent, ServiceError> {
        let Edit { room, seq, text, cid, mentions, data, buttons, custom } = request;
        let details = EditDetails {
            is_without_text: text.is_none(),
            buttons: buttons.map(|buttons| buttons.into_iter().map(Into::into).collect()),
            custom: custom.map(Into::into),
            stopped_by: None,
        };
        check_buttons(caller, details.buttons.as_deref().unwrap_or_default())?;
        let (text, mentions) = (text.unwrap_or_default(), mentions.map(Into::into).unwrap_or_default());
        let to = EditedTo { text, data, mentions, live: None, details: Some(details) };
        self.check_text("field `text`", to.text.len())?;
        self.check_text("field `data`", to.data.as_ref().map_or(0, String::len))?;
        self.change_message(caller, room, MessageOp::Edit { target: seq, cid, to: Box::new(to) }).await
    }

    /// Deletes a message for everybody. A bot's token that may not moderate deletes only the bot's own.
    pub async fn delete(&self, caller: &Caller, at: AtMessage) -> Result<Sent, ServiceError> {
        self.check_own_or_scope(caller, at, BotScope::Rooms).await?;
        if caller.key.is_none() && self.protects_sent() {
            self.check_not_of_server(caller, at).await?;
        }
        self.change_message(caller, at.room, MessageOp::DeleteCounted { target: at.seq }).await
    }

    /// What a server key has sent in the caller's name is not the caller's own: deleting it needs the right for others' messages.
    async fn check_not_of_server(&self, caller: &Caller, at: AtMessage) -> Result<(), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&at.room).await?;
        let is_of_server = match reader.event(&at.room, at.seq).await? {
            Some(event) => {
                event.row.user == caller.user
                    && matches!(&event.row.body, EventBody::Message { extra: Some(extra), .. } if extra.server.is_some())
            }
            // Old rows may lack the message.
            None if readers.completeness().is_stale() => {
                return Err(ServiceError::Unavailable(
                    "this node may be behind in the room's shard".to_owned(),
                ));
            }
            None => false,
        };
        if !is_of_server {
            return Ok(());
        }
        caller.check_scope(BotScope::Rooms)?;
        match readers.allowed(&caller.user, &at.room, RoomAction::Use(Right::DeleteOthers)).await {
            Err(ServiceError::Refused(refusal @ Refusal::Forbidden)) => {
                let why =
                    "the product's server has sent this message: deleting it needs the right `delete_others`";
                Err(ServiceError::RefusedBecause { refusal, why })
            }
            allowed => allowed,
        }
    }

    /// Refuses a bot's token without this scope, unless the message is the bot's own.
    pub(super) async fn check_own_or_scope(
        &self,
        caller: &Caller,
        at: AtMessage,
        scope: BotScope,
    ) -> Result<(), ServiceError> {
        if let Err(lacking) = caller.check_scope(scope) {
            let readers = self.readers();
            if caller.key.as_ref().is_none_or(|key| !key.is_owning) {
                readers.joined(&caller.user, &at.room).await?;
            }
            let event = readers.of_room(&at.room).await?.event(&at.room, at.seq).await?;
            if event.is_some_and(|event| event.row.user != caller.user) {
                return Err(lacking);
            }
        }
        Ok(())
    }

    /// Pins or unpins a message.
    pub async fn pin(&self, caller: &Caller, request: Pin) -> Result<Sent, ServiceError> {
        let to = switch(request.on.unwrap_or(true));
        self.change_message(caller, request.room, MessageOp::Pin { target: request.seq, to }).await
    }

    /// Reads a message that the caller wants to forward. The text comes from the log, which the caller must
    /// be able to read, so that nobody can forge another user's words.
    pub async fn quote(&self, caller: &Caller, from: AtMessage) -> Result<Quote, ServiceError> {
        let readers = self.readers();
        if readers.member_row(&caller.user, &from.room).await?.state != MemberState::Joined {
            return Err(Refusal::NotMember.into());
        }
        let event = readers.of_room(&from.room).await?.event(&from.room, from.seq).await?;
        let row = event.ok_or(Refusal::NoMessage)?.row.clone();
        let (text, said) = match row.body {
            EventBody::Message { text, extra, .. } => {
                (text, extra.map_or_else(Extra::default, |extra| *extra))
            }
            EventBody::Tombstone { .. } => return Err(Refusal::MessageGone.into()),
            _ => return Err(Refusal::NoMessage.into()),
        };
        if said.is_being_written() {
            let why = "this message is still being written: forward it once it has ended";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::StillWriting, why });
        }
        let says_nothing = said.live.is_some() && text.is_empty();
        if says_nothing || matches!(said.content, Content::System | Content::Opaque { .. } | Content::Poll(_))
        {
            let what = "field `from_seq`: only text and media can be forwarded".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
        let text =
            if said.live.is_some_and(LiveState::is_broken_off) { with_spoiler_closed(text) } else { text };
        let first = Forward { room: from.room, seq: from.seq, user: row.user, at_ms: row.at_ms };
        // A message that was already forwarded keeps its original author.
        Ok(Quote { text, content: said.content, first: said.forward.unwrap_or(first) })
    }

    /// Sends a forwarded message to `room`, with its original author. Order: as for `send`.
    pub fn forward(
        &self,
        caller: &Caller,
        room: RoomId,
        cid: Cid,
        quote: Quote,
        after: Option<Cid>,
    ) -> PendingCommand {
        let Quote { text, content, first } = quote;
        let extra = Extra { content, forward: Some(first), ..Extra::default() };
        self.submit_message(caller, room, NewMessage { cid, text, extra, after })
    }

    /// Whether the caller has used this `cid` for a message in the room, also as a former member.
    pub async fn was_sent(&self, caller: &Caller, room: RoomId, cid: &Cid) -> Result<bool, ServiceError> {
        let readers = self.readers();
        Ok(readers.of_room(&room).await?.sent(&room, &caller.user, &caller.stored_cid(cid)).await?.is_some())
    }

    /// The result of an earlier forward with this `cid`, if there was one. For a retry whose source is
    /// deleted or no longer readable. Errors: the `cid` was used for another message.
    pub async fn forwarded(
        &self,
        caller: &Caller,
        room: RoomId,
        cid: &Cid,
    ) -> Result<Option<Sent>, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let Some(row) = reader.sent(&room, &caller.user, &caller.stored_cid(cid)).await? else {
            readers.joined(&caller.user, &room).await?;
            return Ok(None);
        };
        let event = reader.event(&room, row.seq).await?;
        let body = event.as_ref().map(|event| &event.row.body);
        let is_forward =
            matches!(body, Some(EventBody::Message { extra: Some(extra), .. }) if extra.forward.is_some());
        if !is_forward {
            // A former member learns only of a forward that is still stored.
            readers.joined(&caller.user, &room).await?;
            // It is unknown what a deleted message was.
            if !matches!(body, Some(EventBody::Tombstone { .. })) {
                return Err(Refusal::CidConflict.into());
            }
        }
        Ok(Some(Sent { seq: row.seq, at_ms: row.at_ms, dup: true }))
    }

    /// Submits a change of a message to its room.
    pub(crate) async fn change_message(
        &self,
        caller: &Caller,
        room: RoomId,
        op: MessageOp,
    ) -> Result<Sent, ServiceError> {
        self.submit_command(caller, room, RoomOp::Message(op)).sent().await
    }
}

/// Closes a spoiler inside which a live message was broken off. A forward does not say that it was.
fn with_spoiler_closed(text: String) -> String {
    const MARK: &str = "||";
    let opens =
        text.rsplit_once(MARK).is_some_and(|(_, rest)| rest.starts_with(|c: char| !c.is_ascii_whitespace()));
    if opens && text.matches(MARK).count() % 2 == 1 { [text.trim_end(), MARK].concat() } else { text }
}
