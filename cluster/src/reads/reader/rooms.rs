//! Reads of rooms: activity, members, the directory, bans, links, records of sends, and rows to sweep.

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::table::{Table, TableKey};
use madang_model::row::{
    BanRow, FormerMemberRow, LinksRow, MemberRow, MemberState, RoomKind, RoomLife, RoomRow, Row, SentRow,
    SweepRow, UserRoomRow, table,
};
use madang_rules::time::Correction;
use madang_storage::{Direction, KeyRange};
use serde::{Deserialize, Serialize};

use super::LocalReader;
use super::local::{odd_key, text_id};
use super::query::FEW_ROWS;
use super::read_table::reads;
use crate::error::ClusterError;

/// Up to this many rooms or members are read on the calling thread, more on a blocking thread.
const ROWS_AT_ONCE: usize = 16;

/// Rooms that one response has at most, but for the last read.
const SHARED_ROOMS_MAX: usize = 500;
/// So many times that number of rows are read at most, where most rooms are direct ones.
const SCANS_MAX: usize = 20;

/// A title as the directory sorts it, and its room.
pub type DirectoryEntry = (String, RoomId);

/// A part of a shard's rooms that are not between two people, from the greatest id down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedRooms {
    /// The rooms.
    pub rooms: Vec<(RoomId, RoomRow)>,
    /// All rooms down to this one were looked at; `None`: all there are.
    pub down_to: Option<RoomId>,
}

reads! {
    RoomsQuery => RoomsResponse;

    /// Members whose user ids begin with `prefix`, in order, after `after`.
    pub fn members(room: &RoomId, prefix: &str, after: Option<&UserId>, limit: usize)
        -> Vec<(UserId, MemberRow)>,
        wire: "1" Members { room: RoomId, prefix: String, after: Option<UserId>, limit: usize }
            => "1" Members,
        scope: of_room(room), many_rows: *limit > ROWS_AT_ONCE,
        read: |local| members(local, room, prefix, after.as_ref(), *limit);

    /// Open rooms whose sorted titles begin with `prefix`, in order, after `after`.
    pub fn directory(prefix: &str, after: Option<&DirectoryEntry>, limit: usize) -> Vec<DirectoryEntry>,
        wire: "2" Directory { prefix: String, after: Option<DirectoryEntry>, limit: usize } => "2" Directory,
        scope: of_shard(), many_rows: true,
        read: |local| directory(local, prefix, after.as_ref(), *limit);

    /// The stored ban of a user, in force or expired.
    pub fn ban(room: &RoomId, user: &UserId) -> Option<BanRow>,
        wire: "3" Ban(room: RoomId, user: UserId) => "3" Ban,
        scope: of_room(room), many_rows: false,
        read: |local| local.load(table::BAN, (room, user));

    /// Bans by user id, after `after`.
    pub fn bans(room: &RoomId, after: Option<&UserId>, limit: usize) -> Vec<(UserId, BanRow)>,
        wire: "4" Bans { room: RoomId, after: Option<UserId>, limit: usize } => "4" Bans,
        scope: of_room(room), many_rows: true,
        read: |local| people(local, table::BAN, (room, ""), after.as_ref(), *limit);

    /// Those who were brought into a default room, by user id, after `after`.
    pub fn brought_in(room: &RoomId, after: Option<&UserId>, limit: usize) -> Vec<UserId>,
        wire: "230" BroughtIn { room: RoomId, after: Option<UserId>, limit: usize } => "230" BroughtIn,
        scope: of_room(room), many_rows: true,
        read: |local| brought_in(local, room, after.as_ref(), *limit);

    /// What a former member gets back on return, such as a mute. Only from format 16 on.
    pub fn former_member(room: &RoomId, user: &UserId) -> Option<FormerMemberRow>,
        wire: "175" FormerMember(room: RoomId, user: UserId) => "175" FormerMember,
        scope: of_room(room), many_rows: false,
        read: |local| local.load(table::FORMER_MEMBER, (room, user));

    /// The invitation links of a room.
    pub fn links(room: &RoomId) -> LinksRow,
        wire: "5" Links(room: RoomId) => "5" Links,
        scope: of_room(room), many_rows: false,
        read: |local| Ok(local.load(table::LINKS, room)?.unwrap_or_default());

    /// The record of a user's send, if it happened.
    pub fn sent(room: &RoomId, user: &UserId, cid: &Cid) -> Option<SentRow>,
        wire: "6" Sent(room: RoomId, user: UserId, cid: Cid) => "6" Sent,
        scope: of_room(room), many_rows: false,
        read: |local| local.load(table::SENT, (room, user, cid));

    /// The existing ones of these rooms, in order, with the time of the newest message, or else of the creation, in
    /// milliseconds since the epoch. Takes one query for all rooms.
    pub fn activity(rooms: Vec<RoomId>) -> Vec<(RoomId, u64)>,
        wire: "7" Activity(rooms: Vec<RoomId>) => "7" Activity,
        scope: of_rooms(rooms), many_rows: rooms.len() > ROWS_AT_ONCE,
        read: |local| activity(local, rooms);

    /// Those of these users who are members, in order. Takes one query, and one row for each user.
    pub fn members_among(room: &RoomId, users: Vec<UserId>) -> Vec<(UserId, MemberRow)>,
        wire: "8" MembersAmong(room: RoomId, users: Vec<UserId>) => Members,
        scope: of_room(room), many_rows: users.len() > ROWS_AT_ONCE,
        read: |local| local.members_among(room, users);

    /// All rooms of the shard by id, after this one, deleted ones included.
    pub fn rooms_after(after: Option<RoomId>, limit: usize) -> Vec<RoomId>,
        wire: "9" All { after: Option<RoomId>, limit: usize } => "8" All,
        scope: of_shard(), many_rows: true,
        read: |local| local.rooms_after(after.as_ref(), *limit);

    /// What a user has sent to a room, by cid, after `after`: messages and edits, with their seqs.
    pub fn sends(room: &RoomId, user: &UserId, after: Option<Cid>, limit: usize) -> Vec<(Cid, u64)>,
        wire: "10" Sends { room: RoomId, user: UserId, after: Option<Cid>, limit: usize } => "10" Sends,
        scope: of_room(room), many_rows: true,
        read: |local| sends(local, room, user, after.as_ref(), *limit);

    /// The rooms of the shard with the greatest ids before this one, without direct and deleted ones. May return fewer
    /// than `limit` although more follow.
    pub fn shared_rooms(before: RoomId, limit: usize) -> SharedRooms,
        wire: "40" Shared { before: RoomId, limit: usize } => "40" Shared,
        scope: of_shard(), many_rows: true,
        read: |local| local.shared_rooms(before, *limit);

    /// Those of these rooms that the user has left since entering with the seq beside it. Takes one query, and one row
    /// for each room.
    pub fn rooms_left(user: &UserId, rooms: Vec<(RoomId, u64)>) -> Vec<RoomId>,
        wire: "59" Left(user: UserId, rooms: Vec<(RoomId, u64)>) => "59" Left,
        scope: of_rooms_with_seqs(rooms), many_rows: rooms.len() > FEW_ROWS,
        read: |local| local.rooms_left(user, rooms);

    /// A user's list without the shelved rooms, by id, after `after`.
    pub fn unshelved_rooms(user: &UserId, after: Option<RoomId>, limit: usize) -> Vec<(RoomId, UserRoomRow)>,
        wire: "170" Unshelved { user: UserId, after: Option<RoomId>, limit: usize } => "170" Entries,
        scope: of_user(user), many_rows: true,
        read: |local| local.list_entries(table::USER_ROOM, user, after.as_ref(), *limit);

    /// The shelved ones.
    pub fn shelved_rooms(user: &UserId, after: Option<RoomId>, limit: usize) -> Vec<(RoomId, UserRoomRow)>,
        wire: "171" Shelved { user: UserId, after: Option<RoomId>, limit: usize } => Entries,
        scope: of_user(user), many_rows: *limit > ROWS_AT_ONCE,
        read: |local| local.list_entries(table::SHELVED_ROOM, user, after.as_ref(), *limit);

    /// The members in whose lists an archived room takes no place.
    pub fn archived_for(room: &RoomId) -> Vec<UserId>,
        wire: "172" ArchivedFor(room: RoomId) => "172" ArchivedFor,
        scope: of_room(room), many_rows: false,
        read: |local| Ok(local.load(table::ARCHIVED_FOR, room)?.unwrap_or_default().users);

    /// Those of these rooms that are archived, and can give up their place in this user's list.
    pub fn freeable_rooms(user: &UserId, rooms: Vec<RoomId>) -> Vec<RoomId>,
        wire: "173" Freeable(user: UserId, rooms: Vec<RoomId>) => "173" Freeable,
        scope: of_rooms(rooms), many_rows: rooms.len() > ROWS_AT_ONCE,
        read: |local| freeable(local, user, rooms);

    /// Whether a user was deleted with the messages.
    pub fn is_erased(user: &UserId) -> bool,
        wire: "174" Erased(user: UserId) => "174" Erased,
        scope: of_user(user), many_rows: false,
        read: |local| Ok(
            local.load(table::ERASED_ACCOUNT, user)?.is_some() || local.load(table::FORGOTTEN_ACCOUNT, user)?.is_some()
        );
}

fn members(
    local: &LocalReader,
    room: &RoomId,
    prefix: &str,
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<(UserId, MemberRow)>, ClusterError> {
    if prefix.is_empty() && after.is_none() && limit <= ROWS_AT_ONCE {
        return local.first_members(room, limit);
    }
    people(local, table::MEMBER, (room, prefix), after, limit)
}

fn freeable(local: &LocalReader, user: &UserId, rooms: &[RoomId]) -> Result<Vec<RoomId>, ClusterError> {
    let mut found = Vec::new();
    for (room, head) in rooms.iter().zip(local.activity(rooms)?) {
        if head.is_some_and(|head| head.life == RoomLife::Archived)
            && local.room(room)?.is_some_and(|row| !row.is_secret)
            && local.load(table::ARCHIVED_FOR, room)?.is_none_or(|told| told.admits(user))
        {
            found.push(*room);
        }
    }
    Ok(found)
}

pub(super) fn sends(
    local: &LocalReader,
    room: &RoomId,
    user: &UserId,
    after: Option<&Cid>,
    limit: usize,
) -> Result<Vec<(Cid, u64)>, ClusterError> {
    let after = after.map(|cid| cid.as_str().as_bytes());
    local.list(table::SENT, &(room, user).key_prefix(), after, limit, |cid, row| {
        Ok((text_id(cid, Cid::stored)?, SentRow::decode(row)?.seq))
    })
}

impl LocalReader {
    /// All rooms of the shard by id, after this one, deleted ones included.
    pub(crate) fn rooms_after(
        &self,
        after: Option<&RoomId>,
        limit: usize,
    ) -> Result<Vec<RoomId>, ClusterError> {
        let after = after.map(|room| room.0.as_slice());
        self.list(table::ROOM, &[], after, limit, |key, _| {
            key.try_into().map(RoomId).map_err(|_| odd_key(key))
        })
    }

    /// Those of these rooms that the user has left behind the seq beside it.
    fn rooms_left(&self, user: &UserId, rooms: &[(RoomId, u64)]) -> Result<Vec<RoomId>, ClusterError> {
        let is_in = |row: Option<MemberRow>| row.is_some_and(|row| row.state == MemberState::Joined);
        let keys = rooms.iter().map(|(room, _)| (room, user));
        let mut left = Vec::new();
        for ((room, entered_seq), row) in rooms.iter().zip(self.load_all(table::MEMBER, keys)?) {
            // This replica may not have the entering yet, or may apply it between two reads.
            if !is_in(row)
                && self.room(room)?.is_some_and(|head| head.last_seq > *entered_seq)
                && !is_in(self.member(room, user)?)
            {
                left.push(*room);
            }
        }
        Ok(left)
    }

    /// The rooms with the greatest ids before this one, without direct and deleted ones.
    fn shared_rooms(&self, before: &RoomId, limit: usize) -> Result<SharedRooms, ClusterError> {
        let limit = limit.clamp(1, SHARED_ROOMS_MAX);
        let mut found = SharedRooms { rooms: Vec::new(), down_to: Some(*before) };
        for _ in 0..SCANS_MAX {
            let Some(before) = found.down_to.filter(|_| found.rooms.len() < limit) else { break };
            let rows = self.rooms_before(&before, limit)?;
            found.down_to = rows.last().filter(|_| rows.len() == limit).map(|(room, _)| *room);
            let is_shared = |row: &RoomRow| row.kind != RoomKind::Direct && row.life != RoomLife::Deleted;
            found.rooms.extend(rows.into_iter().filter(|(_, row)| is_shared(row)));
        }
        Ok(found)
    }

    fn rooms_before(&self, before: &RoomId, limit: usize) -> Result<Vec<(RoomId, RoomRow)>, ClusterError> {
        let from = self.state().key(table::ROOM, &[]);
        let range = KeyRange { to: self.state().key(table::ROOM, &before.key_bytes()), from: from.clone() };
        self.walk(&range, Direction::Descending, limit, |key, row| {
            let id = key.get(from.len()..).unwrap_or_default();
            Ok((id.try_into().map(RoomId).map_err(|_| odd_key(id))?, RoomRow::decode(row)?))
        })
    }

    /// Those of these users who are members, in order.
    fn members_among(
        &self,
        room: &RoomId,
        users: &[UserId],
    ) -> Result<Vec<(UserId, MemberRow)>, ClusterError> {
        let keys = users.iter().map(|user| (room, user));
        let rows = users.iter().zip(self.load_all(table::MEMBER, keys)?);
        Ok(rows.filter_map(|(user, row)| Some((user.clone(), row?))).collect())
    }

    /// Scans up to `limit` rows of a table after `after`. Returns the keys of rows whose timestamps need
    /// correction, and the last key if there may be more rows.
    pub(crate) fn wrong_times(
        &self,
        table: u8,
        after: Option<&[u8]>,
        limit: usize,
        correction: Correction,
    ) -> Result<(Vec<Bytes>, Option<Bytes>), ClusterError> {
        let rows = self.list(table, &[], after, limit, |key, row| {
            Ok((Bytes::copy_from_slice(key), correction.of(table, row)?.is_some()))
        })?;
        let last = rows.last().filter(|_| rows.len() >= limit).map(|(key, _)| key.clone());
        Ok((rows.into_iter().filter(|(_, wrong)| *wrong).map(|(key, _)| key).collect(), last))
    }

    /// The pending sweeps after `after`: the key prefix of the rows to delete, and since when.
    pub(crate) fn sweeps(
        &self,
        after: Option<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(Bytes, SweepRow)>, ClusterError> {
        self.list(table::SWEEP, &[], after, limit, |key, bytes| {
            Ok((Bytes::copy_from_slice(key), SweepRow::decode(bytes)?))
        })
    }

    /// Keys of `table` under `prefix`, without the prefix, after `after`.
    pub(crate) fn keys(
        &self,
        table: u8,
        prefix: &[u8],
        after: Option<&[u8]>,
        limit: usize,
    ) -> Result<Vec<Bytes>, ClusterError> {
        self.list(table, prefix, after, limit, |key, _| Ok(Bytes::copy_from_slice(key)))
    }
}

/// The existing ones of these rooms, with the time of the newest message, or else of the creation.
pub(crate) fn activity(local: &LocalReader, rooms: &[RoomId]) -> Result<Vec<(RoomId, u64)>, ClusterError> {
    let heads = rooms.iter().zip(local.activity(rooms)?);
    let alive =
        heads.filter_map(|(room, head)| Some((room, head.filter(|head| head.life != RoomLife::Deleted)?)));
    // Only a message that other events have followed is read.
    let (followed, plain): (Vec<_>, Vec<_>) =
        alive.enumerate().partition(|(_, (_, head))| (1..head.last_seq).contains(&head.last_message_seq));
    let keys = followed.iter().map(|(_, (room, head))| (*room, head.last_message_seq));
    let messages = local.load_all(table::ROOM_LOG, keys)?;
    let mut times = Vec::with_capacity(followed.len() + plain.len());
    for ((index, (room, head)), message) in followed.into_iter().zip(messages) {
        // A wrong time is corrected in the room's row, but not in its log.
        let at_ms = message.map_or(0, |message| message.at_ms.min(head.last_event_ms));
        times.push((index, *room, at_ms.max(head.created_ms)));
    }
    for (index, (room, head)) in plain {
        times.push((
            index,
            *room,
            if head.last_message_seq == 0 { head.created_ms } else { head.last_event_ms },
        ));
    }
    times.sort_unstable_by_key(|(index, ..)| *index);
    Ok(times.into_iter().map(|(_, room, at_ms)| (room, at_ms)).collect())
}

/// Rows of a room about users whose ids begin with `prefix`, in order, after `after`.
fn people<R: Row>(
    local: &LocalReader,
    table: Table<(&RoomId, &UserId), R>,
    (room, prefix): (&RoomId, &str),
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<(UserId, R)>, ClusterError> {
    let after = after.and_then(|after| after.as_str().strip_prefix(prefix)).map(str::as_bytes);
    let under = [room.0.as_slice(), prefix.as_bytes()].concat();
    local.list(table, &under, after, limit, |key, bytes| {
        let user = [prefix.as_bytes(), key].concat();
        Ok((text_id(&user, UserId::parse)?, R::decode(bytes)?))
    })
}

/// Those who were brought into a default room, in order, after `after`.
fn brought_in(
    local: &LocalReader,
    room: &RoomId,
    after: Option<&UserId>,
    limit: usize,
) -> Result<Vec<UserId>, ClusterError> {
    let after = after.map(|after| after.as_str().as_bytes());
    local.list(table::BROUGHT_IN, room.0.as_slice(), after, limit, |key, _| text_id(key, UserId::parse))
}

/// Open rooms whose sorted titles begin with `prefix`, in order, after `after`.
pub(crate) fn directory(
    local: &LocalReader,
    prefix: &str,
    after: Option<&DirectoryEntry>,
    limit: usize,
) -> Result<Vec<DirectoryEntry>, ClusterError> {
    let after = after.map(|(title, room)| (title.as_str(), room).key_bytes());
    let after = after.as_deref().and_then(|after| after.strip_prefix(prefix.as_bytes()));
    local.list(table::DIRECTORY, prefix.as_bytes(), after, limit, |rest, _| {
        listed(&[prefix.as_bytes(), rest].concat())
    })
}

/// Parses a key of the directory: title, a zero byte, room.
fn listed(key: &[u8]) -> Result<DirectoryEntry, StorageError> {
    let (title, room) = key.split_last_chunk::<16>().ok_or_else(|| odd_key(key))?;
    let title = title.strip_suffix(&[0]).ok_or_else(|| odd_key(key))?;
    let title = std::str::from_utf8(title).map_err(|_| odd_key(key))?;
    Ok((title.to_owned(), RoomId(*room)))
}
