//! What belongs to messages, page by page: threads, pins, and earlier versions.

use std::sync::Arc;

use madang_cluster::LogPage;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{AnnotationsRow, MemberRow, MemberState, Pin, VersionRow};
use madang_rules::command::Refusal;
use madang_rules::event::RoomEvent;
use madang_rules::room::rights::{RoomAction, allows};

use super::changes::MessageAt;
use super::send::{HistoryPage, MyReactions};
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, json_size, page_cursor};

/// A page of pinned messages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PinPage {
    /// The newest pin first.
    pub pins: Vec<(Arc<RoomEvent>, Pin)>,
    /// The caller's own reactions to them.
    pub mine: MyReactions,
    /// The cursor of the next page, if there is one.
    pub next: Option<String>,
}

impl Service {
    /// A page of the replies in a message's thread.
    pub async fn thread(
        &self,
        caller: &Caller,
        at: MessageAt,
        page: LogPage,
        limit: usize,
    ) -> Result<HistoryPage, ServiceError> {
        let readers = self.readers();
        readers.joined(&caller.user, &at.room).await?;
        let bytes_max = self.0.options.history_bytes_max;
        let mut page =
            readers.of_room(&at.room).await?.thread(&at.room, at.seq, page, limit, bytes_max).await?;
        self.add_live_texts(&mut page.events, bytes_max).await;
        let mine = readers.my_reactions(&caller.user, &at.room, &page.events).await?;
        Ok(HistoryPage { page, mine, freshness: readers.freshness() })
    }

    /// The pinned messages of a room, the newest pin first.
    pub async fn pins(
        &self,
        caller: &Caller,
        room: RoomId,
        limit: usize,
        next: Option<&str>,
    ) -> Result<PinPage, ServiceError> {
        let after = page_cursor::parse::<(u64, u64)>(next)?;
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
        Ok(PinPage { pins: shown, mine, next })
    }

    /// The earlier versions of an edited message, oldest first. Only for the room's moderators.
    pub async fn edits(&self, caller: &Caller, at: MessageAt) -> Result<Vec<VersionRow>, ServiceError> {
        let readers = self.readers();
        let me = readers.joined(&caller.user, &at.room).await?;
        let reader = readers.of_room(&at.room).await?;
        let head = reader.room(&at.room).await?.ok_or(ServiceError::NoRoom(at.room))?;
        if !allows(&head, &me, RoomAction::Moderate) {
            return Err(Refusal::Forbidden.into());
        }
        Ok(reader.versions(&at.room, at.seq).await?)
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
        let place = self.member_row(user, room).await?;
        if place.state == MemberState::Joined { Ok(place) } else { Err(Refusal::NotMember.into()) }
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
