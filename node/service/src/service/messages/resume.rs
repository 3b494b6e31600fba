//! Finds what a session missed since its cursor: the events of each room, or only its head if they are too many.
//!
//! Of a room without new events only the end of its log is read. What was missed in a shard lies between two
//! positions of its feed: the cursor's, and `told`, the position at the time of the look-up. Later events are
//! pushed, because the session already listens. Of a room that the user entered after the cursor, everything since the
//! entering was missed, whatever the cursor says of the room's shard.
//!
//! Invariant: the session listens to the stays that the user's list names, and the room's own shard may already know that
//! one has ended. Of each such stay the session gets either every event, or `room_removed` and nothing else.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::TryStreamExt;
use madang_actors::session::feed_position::{Cursors, Positions};
use madang_actors::session::views::RoomView;
use madang_cluster::{Freshness, LogPage, ShardReader};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{EventBody, MemberState, SectionsRow, UserRoomRow};
use madang_rules::event::RoomEvent;
use madang_rules::slots::SlotMap;
use serde::{Deserialize, Serialize};

use super::missed_rooms::{MissedRooms, weight};
use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::opening::LOG_ENDS;
use crate::service::readers::ShardReaders;
use crate::service::{RoomList, Service, ServiceError};

/// Events in the first page of a room: most rooms have few new events.
const FIRST_PAGE_EVENTS: usize = 20;
/// Events in each page after that.
const PAGE_EVENTS: usize = 200;
const _: () = assert!(FIRST_PAGE_EVENTS <= PAGE_EVENTS);
/// How long a node may take to hear of a split that another one knows.
const SPLIT_HEARD_WITHIN: Duration = Duration::from_secs(1);

/// The most that a session gets of what it has missed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResumeLimits {
    /// Events of all rooms together. Above that the busiest rooms get a head.
    pub events_max: usize,
    /// Bytes of these events.
    pub bytes_max: usize,
    /// Changes of the user's room list. Above that the answer is [`Resumed::Limited`].
    pub moves_max: usize,
}

impl Default for ResumeLimits {
    fn default() -> Self {
        Self { events_max: 1_000, bytes_max: 256 * 1024, moves_max: 100 }
    }
}

/// The result of resuming a session from its cursor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Resumed {
    /// Everything that the session missed.
    Missed(MissedEvents),
    /// It missed too much, or it is unknown what it missed.
    Limited,
    /// The cursor is ahead of the log.
    Reset,
}

/// Everything that a session missed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissedEvents {
    /// Rooms that the user has left.
    pub removed: Vec<RoomId>,
    /// Those of them that the session listens to, like [`RoomList::joined`]. It must get none of their events.
    pub ended_stays: Vec<(RoomId, u64)>,
    /// Rooms that the user has joined or is invited to, in their current state.
    pub added: Vec<RoomView>,
    /// New events in all joined rooms. The events of each room are in order of `seq` and without gaps.
    pub events: Vec<Arc<RoomEvent>>,
    /// The newest seq of each joined room whose new events are not among them.
    pub heads: Vec<(RoomId, u64)>,
    /// The user's sections, if they have changed.
    pub sections: Option<SectionsRow>,
    /// Complete up to these positions.
    pub told: Positions,
}

/// Why a search ended early.
enum SearchEnd {
    /// See [`Resumed::Limited`].
    Limited,
    /// See [`Resumed::Reset`].
    Reset,
    Failed(ServiceError),
}

impl<E: Into<ServiceError>> From<E> for SearchEnd {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

impl Service {
    /// The encoder of this cluster's cursors.
    pub fn cursors(&self) -> Cursors {
        Cursors::new(&self.0.cluster.cluster_id(), self.0.cluster.slots())
    }

    /// The positions in a cursor, for the shards that this node knows; `None`: it is no cursor of this cluster. If it is from
    /// a node that knew of more shards, this one is about to hear of them.
    pub async fn read_cursor(&self, cursor: &str) -> Option<Positions> {
        let mut positions = self.cursors().read(cursor)?;
        let mut splits = self.0.cluster.known_shards().watch();
        let heard = splits.wait_for(|slots| slots.shards() >= positions.count());
        drop(tokio::time::timeout(SPLIT_HEARD_WITHIN, heard).await);
        positions.fit(self.0.cluster.slots().shards());
        Some(positions)
    }

    /// What the caller missed since a cursor. The caller must already listen to all joined rooms of `list`,
    /// since before its changes were read: everything behind [`MissedEvents::told`] is pushed. Of the rooms that are not
    /// `followed`, it gets only heads.
    pub async fn missed(
        &self,
        caller: &Caller,
        since: &Positions,
        list: RoomList,
        limits: ResumeLimits,
        followed: Option<&[RoomId]>,
    ) -> Resumed {
        let found = loop {
            let slots = self.0.cluster.slots();
            let search = Search { readers: self.readers(), caller, since, limits, followed };
            let found = search.run(slots, &list).await;
            // Positions that were read across a split may be of either half.
            if self.0.cluster.slots() == slots {
                break found;
            }
        };
        match found {
            Ok(missed) => Resumed::Missed(missed),
            Err(SearchEnd::Limited) => Resumed::Limited,
            Err(SearchEnd::Reset) => Resumed::Reset,
            Err(SearchEnd::Failed(error)) => {
                tracing::warn!(user = %caller.user, %error, "cannot find what a session missed: it reads pages");
                Resumed::Limited
            }
        }
    }
}

struct Search<'a> {
    readers: ShardReaders,
    caller: &'a Caller,
    since: &'a Positions,
    limits: ResumeLimits,
    followed: Option<&'a [RoomId]>,
}

/// A joined room, and where the events begin that may have been missed: behind both of these.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct OwedRoom {
    room: RoomId,
    entered_seq: u64,
    since_pos: u64,
}

/// A room with missed events.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct MissedRange {
    owed: OwedRoom,
    through_pos: u64,
    /// The log goes at least up to here.
    last_seq: u64,
}

/// What was missed in one room.
#[derive(Serialize, Deserialize)]
pub(crate) enum MissedInRoom {
    /// These events, oldest first.
    Events(Vec<Arc<RoomEvent>>),
    /// The stay that the user's list names has ended, whether or not the user has come back since.
    StayEnded,
    /// More than a session gets.
    TooMany,
    /// The log does not show it.
    Unknown,
}

impl Search<'_> {
    async fn run(&self, slots: SlotMap, list: &RoomList) -> Result<MissedEvents, SearchEnd> {
        let mut told = self.since.clone();
        told.grow(slots.shards());
        let home = slots.of_user(&self.caller.user);
        let reader = self.current(home).await?;
        let (pos, left, list) = (list.pos, &list.left, &list.rooms);
        if pos < self.since.of(home) {
            // The list may be of a replica that has only just begun to vote, and is behind.
            let is_ahead = reader.log_ends(Vec::new()).await?.pos < self.since.of(home);
            return Err(if is_ahead { SearchEnd::Reset } else { SearchEnd::Limited });
        }
        told.advance(home, pos);
        // Rooms may have been left or archived since then whose rows are already removed.
        if self.since.of(home) < reader.gone_before(&self.caller.user).await? {
            return Err(SearchEnd::Limited);
        }

        // So a room that has been on the shelf was entered before the cursor.
        let (moved, stayed): (Vec<_>, Vec<_>) =
            list.iter().cloned().partition(|(_, row)| row.pos > self.since.of(home) && !row.is_shelved());
        if moved.len() > self.limits.moves_max {
            return Err(SearchEnd::Limited);
        }
        let mut added = self.views(&moved).await?;
        let joined = moved.iter().filter(|(_, row)| row.state == Some(MemberState::Joined));
        let (entered, ended): (Vec<_>, Vec<_>) =
            joined.partition(|(room, _)| added.iter().any(|view| view.room == *room));
        let entered = entered.into_iter().map(|(room, row)| {
            (room, row, if row.archive.has_moved() { self.since.of(slots.of_room(room)) } else { 0 })
        });
        let stayed = stayed.iter().map(|(room, row)| (room, row, self.since.of(slots.of_room(room))));
        let mut by_shard: BTreeMap<ShardId, Vec<OwedRoom>> = BTreeMap::new();
        for (room, row, since_pos) in stayed.chain(entered) {
            if row.state == Some(MemberState::Joined) {
                let owed = OwedRoom { room: *room, entered_seq: row.room_seq, since_pos };
                by_shard.entry(slots.of_room(room)).or_default().push(owed);
            }
        }
        let behind = self.behind(by_shard, home, &mut told).await?;
        let mut ended_stays: Vec<_> = ended.into_iter().map(|(room, row)| (*room, row.room_seq)).collect();
        let (events, heads) = self.events(behind, &mut ended_stays).await?.into_parts();
        added.retain(|view| ended_stays.iter().all(|(room, _)| *room != view.room));
        let removed = moved.iter().filter(|(_, row)| row.state.is_none()).map(|(room, _)| room);
        let removed = removed.chain(left).chain(ended_stays.iter().map(|(room, _)| room)).copied().collect();
        let sections = self.readers.sections(&self.caller.user).await?;
        let sections = (sections.pos > self.since.of(home)).then_some(sections);
        Ok(MissedEvents { removed, ended_stays, added, events, heads, sections, told })
    }

    /// A reader of a shard's current rows. A node that cannot tell whether its rows are current gives no
    /// answer.
    async fn current(&self, shard: ShardId) -> Result<&ShardReader, SearchEnd> {
        let reader = self.readers.of(shard).await?;
        match reader.freshness() {
            Freshness::Current => Ok(reader),
            Freshness::Stale => Err(SearchEnd::Limited),
        }
    }

    /// The rooms with new events since the cursor.
    async fn behind(
        &self,
        by_shard: BTreeMap<ShardId, Vec<OwedRoom>>,
        home: ShardId,
        told: &mut Positions,
    ) -> Result<Vec<MissedRange>, SearchEnd> {
        let ids = |(shard, rooms): (&ShardId, &Vec<OwedRoom>)| {
            (*shard, rooms.iter().map(|owed| owed.room).collect())
        };
        let looked = self.readers.look_up_all(&LOG_ENDS, &(), by_shard.iter().map(ids)).await?;
        let mut behind = Vec::new();
        for ((shard, rooms), (_, ends)) in by_shard.into_iter().zip(looked) {
            let ends = ends.ok_or(SearchEnd::Limited)?;
            if ends.pos < self.since.of(shard) {
                return Err(SearchEnd::Reset);
            }
            // The home shard's position stays at that of the room list, which was read before this look-up.
            if shard != home {
                told.advance(shard, ends.pos);
            }
            for (owed, end) in rooms.into_iter().zip(ends.rooms) {
                if end.seq > owed.entered_seq && end.pos > owed.since_pos {
                    behind.push(MissedRange { owed, through_pos: told.of(shard), last_seq: end.seq });
                }
            }
        }
        if behind.len() > self.limits.events_max {
            return Err(SearchEnd::Limited);
        }
        Ok(behind)
    }

    /// What was missed in these rooms. A room in which the user's stay has ended is added to `ended_stays` instead.
    async fn events(
        &self,
        behind: Vec<MissedRange>,
        ended_stays: &mut Vec<(RoomId, u64)>,
    ) -> Result<MissedRooms, SearchEnd> {
        let heads = behind.iter().map(|range| (range.owed.room, range.last_seq)).collect();
        let mut missed = MissedRooms::new(heads, self.limits);
        let is_followed =
            |range: &MissedRange| self.followed.is_none_or(|rooms| rooms.contains(&range.owed.room));
        let followed: Vec<_> =
            behind.into_iter().filter(is_followed).map(|range| (range.owed.room, range)).collect();
        let asked = (self.caller.user.clone(), self.limits);
        let mut rooms = self.readers.look_up(&MISSED_EVENTS, &asked, followed);
        while !missed.has_read_enough()
            && let Some(((room, range), found)) = rooms.try_next().await?
        {
            match found {
                Some(MissedInRoom::Events(events)) => missed.add_events(room, events),
                Some(MissedInRoom::TooMany) => missed.add_too_many(),
                Some(MissedInRoom::StayEnded) => {
                    missed.forget(&room);
                    ended_stays.push((room, range.owed.entered_seq));
                }
                Some(MissedInRoom::Unknown) | None => return Err(SearchEnd::Limited),
            }
        }
        Ok(missed)
    }

    /// The current state of those rooms that the user has joined or is invited to.
    async fn views(&self, moved: &[(RoomId, UserRoomRow)]) -> Result<Vec<RoomView>, SearchEnd> {
        let here: Vec<_> = moved.iter().filter_map(|(room, row)| Some((*room, row.state?))).collect();
        let (readers, user) = (&self.readers, &self.caller.user);
        if here.is_empty() {
            return Ok(Vec::new());
        }
        let (mut views, _) =
            readers.listed_rooms(user, here.iter().map(|(room, _)| *room).collect(), usize::MAX).await?;
        let shards = here.iter().map(|(room, _)| readers.shard_of(room)).chain([readers.shard_of_user(user)]);
        if readers.freshness_of(shards) == Freshness::Stale {
            return Err(SearchEnd::Limited);
        }
        // Otherwise the user has joined or left it meanwhile.
        views.retain(|view| view.my.as_ref().is_some_and(|my| here.contains(&(view.room, my.state))));
        Ok(views)
    }
}

lookup!(MISSED_EVENTS version 1 (
    readers, (user, limits): (UserId, ResumeLimits), (_, range): (RoomId, MissedRange)
) -> MissedInRoom {
    events_of(readers, user, *limits, *range).await
});

async fn events_of(
    readers: &ShardReaders,
    user: &UserId,
    limits: ResumeLimits,
    behind: MissedRange,
) -> Result<MissedInRoom, ServiceError> {
    let MissedRange { owed, through_pos, last_seq } = behind;
    let is_owed = |event: &RoomEvent| event.seq > owed.entered_seq && event.row.pos > owed.since_pos;
    let reader = readers.of_room(&owed.room).await?;
    if reader.freshness() == Freshness::Stale {
        return Ok(MissedInRoom::Unknown);
    }
    // The cursor may cover the event by which the user has left, while the user's list does not say so yet.
    let member = reader.member(&owed.room, user).await?;
    if member.is_none_or(|row| row.state != MemberState::Joined) {
        return Ok(MissedInRoom::StayEnded);
    }
    // From the newest event on: the user may have come back behind `last_seq`.
    let (mut page, mut limit, mut reaches_seq) = (LogPage::Newest, FIRST_PAGE_EVENTS, last_seq);
    let (mut events, mut bytes) = (Vec::new(), 0);
    loop {
        let found = reader.events(&owed.room, page, limit, limits.bytes_max).await?;
        // The log does not have what its end has promised.
        if found.events.last().is_none_or(|newest| newest.seq < reaches_seq) {
            return Ok(MissedInRoom::Unknown);
        }
        let next =
            found.events.first().filter(|oldest| found.more && is_owed(oldest)).map(|oldest| oldest.seq);
        for event in found.events.into_iter().rev().filter(|event| is_owed(event)) {
            if shows_end_of_stay(&event, user) {
                return Ok(MissedInRoom::StayEnded);
            }
            if event.row.pos <= through_pos {
                bytes += weight(&event);
                events.push(event);
            }
        }
        if events.len() > limits.events_max || bytes > limits.bytes_max {
            return Ok(MissedInRoom::TooMany);
        }
        let Some(next) = next else { break };
        (page, limit, reaches_seq) = (LogPage::Before(next), PAGE_EVENTS, next - 1);
    }
    Ok(MissedInRoom::Events(events.into_iter().rev().collect()))
}

/// Whether an event shows that a stay of this user, which began before it, has ended. The user can enter or be invited only
/// from outside.
fn shows_end_of_stay(event: &RoomEvent, user: &UserId) -> bool {
    match &event.row.body {
        EventBody::Joined => event.row.user == *user,
        EventBody::Invited { target } => target == user,
        _ => event.row.removed_user() == Some(user),
    }
}

#[cfg(test)]
mod tests {
    use madang_model::row::EventRow;

    use super::*;

    #[test]
    fn a_stay_has_ended_once_its_user_leaves_or_is_found_outside() {
        let [minji, jun] = ["minji", "jun"].map(|name| UserId::parse(name).unwrap());
        let cases = [
            (&minji, EventBody::Left, true),
            (&minji, EventBody::Joined, true),
            (&jun, EventBody::Kicked { target: minji.clone() }, true),
            (&jun, EventBody::Invited { target: minji.clone() }, true),
            (&jun, EventBody::Left, false),
            (&jun, EventBody::Joined, false),
            (&minji, EventBody::Kicked { target: jun.clone() }, false),
            (&minji, EventBody::Invited { target: jun.clone() }, false),
        ];
        for (user, body, has_ended) in cases {
            let row =
                EventRow { at_ms: 0, user: user.clone(), pos: 0, messages: 0, body, messages_in_threads: 0 };
            let event = RoomEvent::new(RoomId([1; 16]), 5, row);
            assert_eq!(shows_end_of_stay(&event, &minji), has_ended, "{event:?}");
        }
    }
}
