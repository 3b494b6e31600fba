//! The rooms of the whole cluster, as the staff sees them: what they are called, who owns them, how large they are, and
//! who is in them. Never what is said there, and no direct rooms: they are the business of two people.
//!
//! The id of a room begins with the time when it was made, so the newest come first. Imported rooms have other ids, and
//! follow at the end.

use madang_cluster::SharedRooms;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{BotScope, Role, RoomKind, RoomLife, RoomRow};
use madang_protocol::Operation;
use madang_protocol::rooms::InRoom;
use madang_protocol::staff::rooms::{
    AllRooms, FindAllRooms, InspectRoom, InspectedRoom, SharedRoom, SharedRoomMember,
};
use madang_rules::command::{Refusal, RoomOp, StaffRoomOp};

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::page_cursor::SharedRoomsCursor;
use crate::service::readers::ShardReaders;
use crate::service::rooms::member_pages::MemberPages;
use crate::service::search_names::NameForm;
use crate::service::{Service, ServiceError, page_cursor};

/// Rooms that each shard is asked for at least. It reads some times as many, where most rooms are direct ones.
const OF_EACH_MIN: usize = 50;
/// How often all shards are read for one page. If few rooms fit the search, the page has fewer.
const STEPS_MAX: usize = 8;

impl Service {
    /// Rooms whose title has `search` in it, or all; the newest first. A page may have fewer than `limit` although more
    /// follow. For the staff, and for a server key, which gets only the rooms that keys govern.
    pub async fn all_rooms(&self, caller: &Caller, request: FindAllRooms) -> Result<AllRooms, ServiceError> {
        let limit = Operation::AllRooms.page_items(request.limit);
        let now_ms = self.now_ms();
        let place = page_cursor::parse::<SharedRoomsCursor>(request.next.as_deref())?;
        if caller.is_server() {
            self.key_name(caller, BotScope::Read).await?;
        } else {
            self.check_staff(caller).await?;
        }
        let readers = self.readers();
        let search = NameForm::Plain.text(request.search.as_ref().map_or("", |search| search.as_str()));
        let fits = |row: &RoomRow| search.is_empty() || NameForm::Plain.text(&row.title).contains(&search);
        let mut walk = RoomWalk::new(place.unwrap_or_else(|| first(now_ms)));
        let mut found = Vec::new();
        for _ in 0..STEPS_MAX {
            let Some(place) = walk.place.filter(|_| found.len() < limit) else { break };
            let asked = (place.before, limit.max(OF_EACH_MIN));
            let answers = readers.look_up_available(&SHARED_ROOMS, &asked, readers.shards()).await?;
            found.extend(walk.take(answers, limit - found.len(), fits));
        }
        if caller.is_server() {
            let mut judged = readers.look_up_all(&GOVERNED_BY_KEYS, &(), found).await?;
            judged.retain(|(_, is_governed)| *is_governed == Some(true));
            found = judged.into_iter().map(|(room, _)| room).collect();
        }
        let rooms = readers.look_up_all(&ROOM_OWNERS, &(), found).await?.into_iter();
        let rooms = rooms.filter_map(|((room, row), owner)| Some(shared_room(room, row, owner?))).collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(AllRooms { rooms, next: walk.place.as_ref().map(page_cursor::text), stale, partial })
    }

    /// One room with its members. Only for the staff.
    pub async fn inspect_room(
        &self,
        caller: &Caller,
        request: InspectRoom,
    ) -> Result<InspectedRoom, ServiceError> {
        let (room, limit) = (request.room, Operation::InspectRoom.page_items(request.limit));
        self.check_staff(caller).await?;
        let readers = self.readers();
        let row = readers.of_room(&room).await?.room(&room).await?;
        let is_shared = |row: &RoomRow| row.kind != RoomKind::Direct && row.life != RoomLife::Deleted;
        let row = row.filter(is_shared).ok_or(Refusal::NoRoom)?;
        let (rows, next) = readers.roll(&room, limit, request.next.as_deref()).await?;
        let members = rows
            .into_iter()
            .map(|(user, row)| SharedRoomMember { user, role: row.role.into(), state: row.state.into() })
            .collect();
        let owner = readers.owner_of(&room, &row).await?;
        Ok(InspectedRoom { room: shared_room(room, row, owner), members, next })
    }

    pub async fn archive_any_room(&self, caller: &Caller, request: InRoom) -> Result<(), ServiceError> {
        self.act_on_room(caller, request.room, StaffRoomOp::Archive).await?;
        self.free_places_of(request.room).await;
        Ok(())
    }

    pub async fn unarchive_any_room(&self, caller: &Caller, request: InRoom) -> Result<(), ServiceError> {
        self.check_staff(caller).await?;
        self.check_places_for(request.room).await?;
        self.act_on_room(caller, request.room, StaffRoomOp::Unarchive).await
    }

    pub async fn delete_any_room(&self, caller: &Caller, request: InRoom) -> Result<(), ServiceError> {
        self.act_on_room(caller, request.room, StaffRoomOp::Delete).await
    }

    /// Archives a room or deletes something of it, without a role in it. Only for the staff; only admins delete a room.
    pub(super) async fn act_on_room(
        &self,
        caller: &Caller,
        room: RoomId,
        op: StaffRoomOp,
    ) -> Result<(), ServiceError> {
        match op {
            StaffRoomOp::Delete => self.check_admin(caller).await?,
            _ => self.check_staff(caller).await?,
        }
        match self.change_room(room, &caller.user, RoomOp::ByStaff(op)).await {
            // The staff does not learn who talks with whom.
            Err(ServiceError::Refused(Refusal::DirectRoom)) => Err(Refusal::NoRoom.into()),
            done => done,
        }
    }
}

lookup!(SHARED_ROOMS version 1 (readers, (before, limit): (RoomId, usize), shard: ShardId) -> SharedRooms {
    Ok(readers.of(*shard).await?.shared_rooms(*before, *limit).await?)
});

lookup!(ROOM_OWNERS version 1 (readers, (): (), (room, row): (RoomId, RoomRow)) -> Option<UserId> {
    readers.owner_of(room, row).await
});

lookup!(GOVERNED_BY_KEYS version 1 (readers, (): (), (room, row): (RoomId, RoomRow)) -> bool {
    Ok(readers.standing_of_keys(room, row).await?.is_some())
});

fn shared_room(room: RoomId, row: RoomRow, owner: Option<UserId>) -> SharedRoom {
    SharedRoom {
        room,
        kind: row.kind.into(),
        title: row.title,
        owner,
        created_ms: row.created_ms,
        last_event_ms: row.last_event_ms,
        seq: row.last_seq,
        members: row.joined,
        invited: row.invited,
        archived: row.life == RoomLife::Archived,
        secret: row.is_secret,
    }
}

impl ShardReaders {
    /// Usually whoever made the room. Otherwise the members are read until the owner is found.
    async fn owner_of(&self, room: &RoomId, room_row: &RoomRow) -> Result<Option<UserId>, ServiceError> {
        let reader = self.of_room(room).await?;
        if room_row.has_server_row && reader.server_room(room).await?.is_some_and(|row| row.is_ownerless) {
            return Ok(None);
        }
        if let Some(first) = reader.event(room, 1).await? {
            let maker = &first.row.user;
            if reader.member(room, maker).await?.is_some_and(|row| row.role == Role::Owner) {
                return Ok(Some(maker.clone()));
            }
        }
        let mut pages = MemberPages::all(reader, *room);
        while let Some(members) = pages.next_page().await? {
            if let Some((owner, _)) = members.into_iter().find(|(_, row)| row.role == Role::Owner) {
                return Ok(Some(owner));
            }
        }
        Ok(None)
    }
}

/// The place in the list before the newest room.
fn first(now_ms: u64) -> SharedRoomsCursor {
    // Nodes stamp ids with the same clock, give or take what a request takes.
    const AHEAD_MS: u64 = 60_000;
    let [_, _, time @ ..] = now_ms.saturating_add(AHEAD_MS).to_be_bytes();
    let mut newest = [0; 16];
    for (to, from) in newest.iter_mut().zip(time) {
        *to = from;
    }
    SharedRoomsCursor { newest: RoomId(newest), before: RoomId(newest) }
}

/// Walks through the rooms of all shards: from the newest id down to the least, then from the greatest id of imported
/// rooms down to the newest.
struct RoomWalk {
    /// Where it is; `None`: all rooms were seen.
    place: Option<SharedRoomsCursor>,
}

impl RoomWalk {
    fn new(place: SharedRoomsCursor) -> Self {
        Self { place: Some(place) }
    }

    /// Takes what each shard has behind the current place. Returns the next `limit` rooms that fit.
    fn take(
        &mut self,
        answers: Vec<SharedRooms>,
        limit: usize,
        fits: impl Fn(&RoomRow) -> bool,
    ) -> Vec<(RoomId, RoomRow)> {
        const LEAST: RoomId = RoomId([0; 16]);
        const GREATEST: RoomId = RoomId([0xff; 16]);
        let Some(SharedRoomsCursor { newest, before }) = self.place else { return Vec::new() };
        let is_imported = before > newest;
        let end = if is_imported { newest } else { LEAST };
        // Further down, a shard may have rooms that it has not answered yet.
        let down_to = answers.iter().filter_map(|answer| answer.down_to).fold(end, RoomId::max);
        let mut rooms: Vec<_> = answers.into_iter().flat_map(|answer| answer.rooms).collect();
        rooms.retain(|(room, row)| *room >= down_to && fits(row));
        rooms.sort_unstable_by_key(|(room, _)| std::cmp::Reverse(*room));
        let is_cut = rooms.len() > limit;
        rooms.truncate(limit);
        let before = match rooms.last().filter(|_| is_cut) {
            Some((last, _)) => Some(*last),
            None if down_to > end => Some(down_to),
            None if is_imported => None,
            None => Some(GREATEST),
        };
        self.place = before.map(|before| SharedRoomsCursor { newest, before });
        rooms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NEWEST: u8 = 100;

    fn id(number: u8) -> RoomId {
        RoomId([number; 16])
    }

    /// What a shard with these rooms answers, which reads `limit` rows at once.
    fn answer(shard: &[u8], before: RoomId, limit: usize) -> SharedRooms {
        let row = || RoomRow::new(RoomKind::Group, "t".to_owned(), String::new(), 1);
        let mut ids: Vec<RoomId> = shard.iter().map(|number| id(*number)).filter(|id| *id < before).collect();
        ids.sort_unstable_by(|a, b| b.cmp(a));
        let down_to = ids.get(limit - 1).copied();
        ids.truncate(limit);
        SharedRooms { rooms: ids.into_iter().map(|id| (id, row())).collect(), down_to }
    }

    #[test]
    fn every_room_comes_once_the_newest_first_and_imported_ones_last() {
        let shards: [&[u8]; 3] = [&[1, 2, 3, 4, 5, 6, 200], &[50, 90, 101, 180], &[]];
        for limit in 1..12 {
            let start = SharedRoomsCursor { newest: id(NEWEST), before: id(NEWEST) };
            let (mut walk, mut seen) = (RoomWalk::new(start), Vec::new());
            while let Some(place) = walk.place {
                let answers = shards.iter().map(|shard| answer(shard, place.before, limit)).collect();
                let page = walk.take(answers, limit, |_| true);
                assert!(page.len() <= limit);
                seen.extend(page.into_iter().map(|(room, _)| room.0[0]));
            }
            assert_eq!(seen, [90, 50, 6, 5, 4, 3, 2, 1, 200, 180, 101], "{limit} at once");
        }
    }

    #[test]
    fn the_list_begins_before_rooms_that_are_made_now() {
        let now_ms = 1_800_000_000_000;
        let made = RoomId(crate::service::fresh_id(now_ms));
        assert!(
            made < first(now_ms).before
                && first(now_ms).before < RoomId(crate::service::fresh_id(2 * now_ms))
        );
    }
}
