//! What belongs to messages, page by page: threads, pins, and earlier versions.

use std::sync::Arc;

use madang_cluster::LogPage;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{AnnotationsRow, MemberRow, MemberState, Pin, VersionRow};
use madang_protocol::Operation;
use madang_protocol::messages::Page;
use madang_protocol::messages::annotations::{
    AtMessage, Edits, PinnedMessage, Pins, PinsPage, ThreadPage, Version,
};
use madang_protocol::messages::content::Content;
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use madang_rules::room::rights::{RoomAction, allows};

use super::send::MyReactions;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, page_cursor, responses};

impl Service {
    /// A page of the replies in a message's thread.
    pub async fn thread(&self, caller: &Caller, request: ThreadPage) -> Result<Page, ServiceError> {
        let ThreadPage { room, seq, before, after, limit } = request;
        let limit = Operation::Thread.page_items(limit);
        let wanted = before.map(LogPage::Before).or(after.map(LogPage::After)).unwrap_or(LogPage::Newest);
        let (readers, bytes_max) = (self.readers(), self.0.options.history_bytes_max);
        self.check_reads_history(&readers, caller, &room).await?;
        let page = readers.of_room(&room).await?.thread(&room, seq, wanted, limit, bytes_max).await?;
        self.page_response(&readers, (caller, room), page, wanted).await
    }

    /// The pinned messages of a room, the newest pin first.
    pub async fn pins(&self, caller: &Caller, request: PinsPage) -> Result<Pins, ServiceError> {
        let (room, limit) = (request.room, Operation::Pins.page_items(request.limit));
        let after = page_cursor::parse::<(u64, u64)>(request.next.as_deref())?;
        let readers = self.readers();
        readers.joined(&caller.user, &room).await?;
        let reader = readers.of_room(&room).await?;
        let pins: Vec<Pin> = reader.pins(&room).await?.pins.into_iter().rev().collect();
        let start = after.map_or(0, |after| behind(&pins, after));
        let page: Vec<Pin> = pins.iter().skip(start).take(limit).cloned().collect();
        let seqs = page.iter().map(|pin| pin.seq).collect();
        let bytes_max = self.0.options.history_bytes_max;
        let mut events = reader.events_at(&room, seqs, bytes_max).await?;
        events.truncate(json_size::fitting(events.iter().map(|event| json_size::event(event)), bytes_max));
        let shown: Vec<(Arc<RoomEvent>, Pin)> = events
            .into_iter()
            .filter_map(|event| page.iter().find(|pin| pin.seq == event.seq).map(|pin| (event, pin.clone())))
            .collect();
        let more = start + shown.len() < pins.len();
        let next = shown.last().filter(|_| more).map(|(_, pin)| page_cursor::text(&(pin.at_ms, pin.seq)));
        let events: Vec<_> = shown.iter().map(|(event, _)| Arc::clone(event)).collect();
        let mine = readers.my_reactions(&caller.user, &room, &events).await?;
        let pins = shown.into_iter().map(|(event, pin)| PinnedMessage {
            event: responses::event_for(&event, &mine),
            user: pin.user,
            at_ms: pin.at_ms,
        });
        Ok(Pins { pins: pins.collect(), next })
    }

    /// The earlier versions of an edited message, oldest first. Only for the room's moderators.
    pub async fn edits(&self, caller: &Caller, at: AtMessage) -> Result<Edits, ServiceError> {
        let readers = self.readers();
        let me = readers.joined(&caller.user, &at.room).await?;
        let reader = readers.of_room(&at.room).await?;
        let room_row = reader.room(&at.room).await?.ok_or(ServiceError::NoRoom(at.room))?;
        if !allows(&room_row, &me, RoomAction::Moderate) {
            return Err(Refusal::Forbidden.into());
        }
        let version = |row: VersionRow| Version {
            at_ms: row.at_ms,
            text: row.text,
            content: Content::stored(row.content),
        };
        Ok(Edits { versions: reader.versions(&at.room, at.seq).await?.into_iter().map(version).collect() })
    }
}

/// The index behind the pin `(at_ms, seq)`, also if that was removed meanwhile.
fn behind(pins: &[Pin], (at_ms, seq): (u64, u64)) -> usize {
    let itself = pins.iter().position(|pin| (pin.at_ms, pin.seq) == (at_ms, seq));
    let older = || pins.iter().position(|pin| pin.at_ms < at_ms);
    itself.map(|at| at + 1).or_else(older).unwrap_or(pins.len())
}

impl ShardReaders {
    /// The user's row in a room that the user has joined. Errors: as for a room that the user may not see, or
    /// a refusal.
    pub(crate) async fn joined(&self, user: &UserId, room: &RoomId) -> Result<MemberRow, ServiceError> {
        let member_row = self.member_row(user, room).await?;
        if member_row.state == MemberState::Joined { Ok(member_row) } else { Err(Refusal::NotMember.into()) }
    }

    /// The user's own reactions to these messages of a room, and votes in them.
    pub(crate) async fn my_reactions(
        &self,
        user: &UserId,
        room: &RoomId,
        events: &[Arc<RoomEvent>],
    ) -> Result<MyReactions, ServiceError> {
        let with = |has: fn(&AnnotationsRow) -> bool| -> Vec<u64> {
            events
                .iter()
                .filter(|event| event.overlay.as_deref().is_some_and(has))
                .map(|event| event.seq)
                .collect()
        };
        let (reacted, voted) =
            (with(|marks| !marks.reactions.is_empty()), with(|marks| marks.poll.is_some()));
        let mut mine = MyReactions::new();
        if !reacted.is_empty() {
            for (seq, emojis) in self.of_room(room).await?.my_reactions(room, user, reacted).await? {
                mine.entry(seq).or_default().emojis = emojis;
            }
        }
        if !voted.is_empty() {
            for (seq, answers) in self.of_room(room).await?.own_votes(room, user, voted).await? {
                mine.entry(seq).or_default().answers = answers;
            }
        }
        Ok(mine)
    }
}
