//! What users' shards keep of rooms: the list of rooms, unread mentions and the size of files. The room decides.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    ArchiveMark, ArchivedForRow, Effect, FileTotalRow, MemberRow, MemberState, RoomLife, RoomRow, Row,
    SubscriberRow, SweepRow, Switch, UserRoomRow, table,
};

use super::{Reconciler, Repair, split_room, split_user};
use crate::account::bots;
use crate::account::mentions::MENTIONS_MAX;
use crate::command::RoomOp;
use crate::direct_room::blocks_room;
use crate::room;

/// In place of its seq, marks a member's entry that names a lost event, until the member is visited. The log may have grown
/// by then.
const LOST_SEQ: u64 = u64::MAX;

pub(super) fn reconcile(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::USER_ROOM, check_entry)?;
    all.each(table::id::MEMBER, |all, key, _| {
        let (room, user) = split_room(key)?;
        let user = split_user(user)?.0;
        repeat_departure(all, &room, &user)?;
        // The members of a deleted room are being removed, and their lists follow.
        let room_row = all.room(&room)?.filter(|room_row| room_row.life != RoomLife::Deleted);
        let Some((room_row, member)) = room_row.zip(all.load(table::MEMBER, (&room, &user))?) else {
            return Ok(());
        };
        list_room(all, (&room, &room_row), (&user, &member))?;
        list_mentions(all, &room, (&user, &member))
    })?;
    all.each(table::id::USER_FILES, |all, key, _| {
        let (user, room) = split_user(key)?;
        copy_file_total(all, &split_room(room)?.0, &user)
    })?;
    all.each(table::id::FILE_TOTAL, |all, key, _| {
        let (room, user) = split_room(key)?;
        copy_file_total(all, &room, &split_user(user)?.0)
    })
}

/// Makes the lists forget which rooms are archived, so that all entries are in one table while they are checked.
pub(super) fn unshelve(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    for from in [table::id::USER_ROOM, table::id::SHELVED_ROOM] {
        all.each(from, |all, key, row| {
            let (entry, archive) = (UserRoomRow::decode(row)?, ArchiveMark::default());
            if entry.archive == archive {
                return Ok(());
            }
            all.remove(table::SHELVED_ROOM.by_bytes(), key)?;
            all.save(table::USER_ROOM.by_bytes(), key, &UserRoomRow { archive, ..entry })
        })?;
    }
    all.each(table::id::RECENT_ARCHIVE, |all, key, _| all.remove(table::RECENT_ARCHIVE.by_bytes(), key))
}

/// The rooms tell them again.
pub(super) fn free_places(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::ARCHIVED_FOR, |all, key, row| {
        let (room, users) = (split_room(key)?.0, ArchivedForRow::decode(row)?.users);
        all.change(all.slots.of_room(&room), |scope| Ok(room::free_places(scope, &room, &users)?))
    })
}

/// Here the user's shard decides. A copy that is ahead of it would make the room drop the user's next choices.
pub(super) fn copy_subscribers(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::SUBSCRIBER, |all, key, row| {
        let (room, user) = split_room(key)?;
        let (user, copy) = (split_user(user)?.0, SubscriberRow::decode(row)?);
        let is_ahead =
            |entry: UserRoomRow| copy.room_seq >= entry.room_seq && entry.subscription != Some(copy);
        if all.load(table::USER_ROOM, (&user, &room))?.is_some_and(is_ahead) {
            all.remove(table::SUBSCRIBER, (&room, &user))?;
        }
        Ok(())
    })?;
    all.each(table::id::USER_ROOM, |all, key, row| {
        let Some(now) = UserRoomRow::decode(row)?.subscription else { return Ok(()) };
        let (user, room) = split_user(key)?;
        all.apply(Effect::Subscriber { room: split_room(room)?.0, user, now })
    })
}

/// Removes an entry that the room does not confirm. It leaves no tombstone: no client has a cursor, and no effect is late.
fn check_entry(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let (user, room) = split_user(key)?;
    let (room, entry) = (split_room(room)?.0, UserRoomRow::decode(row)?);
    let key = (&user, &room);
    let is_lost = all.room(&room)?.is_none_or(|room_row| room_row.last_seq < entry.room_seq);
    let is_member = all.load(table::MEMBER, (&room, &user))?.is_some();
    match (is_member, is_lost, entry.state) {
        (true, true, _) => all.save(table::USER_ROOM, key, &UserRoomRow { room_seq: LOST_SEQ, ..entry }),
        (true, false, _) | (false, false, None) => Ok(()),
        (false, true, None) => all.remove(table::USER_ROOM, key),
        (false, _, Some(_)) => {
            all.count(Repair::RoomList);
            all.remove(table::USER_ROOM, key)
        }
    }
}

/// The user left or was removed in the time that the room has lost, and must not get back in. An owner stays while others
/// are there, since the successor is unknown.
fn repeat_departure(all: &mut Reconciler<'_>, room: &RoomId, user: &UserId) -> Result<(), StorageError> {
    let key = (user, room);
    let entry = all.load(table::USER_ROOM, key)?;
    if entry.is_none_or(|entry| (entry.state, entry.room_seq) != (None, LOST_SEQ)) {
        return Ok(());
    }
    all.remove(table::USER_ROOM, key)?;
    let is_direct = all.room(room)?.is_some_and(|room_row| room_row.pair.is_some());
    let op = if is_direct { RoomOp::CloseDirect } else { RoomOp::Leave };
    all.change(all.slots.of_room(room), |scope| room::decide(scope, room, user, &op).map(drop))?;
    if all.load(table::MEMBER, (room, user))?.is_none() {
        all.count(Repair::Departure);
    }
    Ok(())
}

/// Puts the room into its member's list, where the user's settings for it are kept.
fn list_room(
    all: &mut Reconciler<'_>,
    (room, room_row): (&RoomId, &RoomRow),
    (user, member): (&UserId, &MemberRow),
) -> Result<(), StorageError> {
    let key = (user, room);
    let entry = all.load(table::USER_ROOM, key)?;
    if all.is_deleted(user)? {
        if entry.is_none() && has_closed(all, (room, room_row), user)? {
            return Ok(());
        }
        all.save(table::DELETED_ACCOUNT, user, &SweepRow { since_ms: all.now_ms })?;
    }
    // The marker of an invited user is the seq of the invitation. A member's marker is near that of the entering, or behind.
    let (state, room_seq) = (Some(member.state), member.read_seq.max(1));
    let is_invited = member.state == MemberState::Invited;
    let is_right = |entry: &UserRoomRow| {
        entry.state == state && entry.room_seq != LOST_SEQ && (!is_invited || entry.room_seq == room_seq)
    };
    match entry {
        Some(entry) if is_right(&entry) && !is_invited => return Ok(()),
        // The room may have lost a bot's answer.
        Some(entry) if is_right(&entry) => {
            return all.change(all.slots.of_user(user), |scope| {
                Ok(bots::answer_invitation(scope, user, room, (state, room_seq))?)
            });
        }
        // The user's shard has declined this invitation because of a block, and the room does not know it.
        Some(entry) if is_invited && (entry.state, entry.room_seq) == (None, room_seq) => {
            return all.apply(Effect::Declined { room: *room, user: user.clone(), room_seq });
        }
        Some(entry) => all.save(table::USER_ROOM, key, &UserRoomRow { room_seq: 0, ..entry })?,
        None => {}
    }
    let event = all.load(table::ROOM_LOG, (room, room_seq))?;
    let at_ms = event.as_ref().map_or(room_row.last_event_ms, |event| event.at_ms);
    let by = event.filter(|_| is_invited).map(|event| event.user);
    all.count(Repair::RoomList);
    all.apply(Effect::UserRoom { user: user.clone(), room: *room, state, room_seq, by, at_ms })
}

/// Whether the deletion of the user's account is done with this direct room, of which the user stays a member.
fn has_closed(
    all: &Reconciler<'_>,
    (room, room_row): (&RoomId, &RoomRow),
    user: &UserId,
) -> Result<bool, StorageError> {
    let Some((lesser, _)) = &room_row.pair else { return Ok(false) };
    let row = all.load(table::DIRECT_BLOCKS, &blocks_room(room, room_row))?.unwrap_or_default();
    let (_, version) = if user == lesser { row.lesser } else { row.greater };
    Ok(version == u64::MAX)
}

/// Adds the unread mentions that the user's shard has lost. A list that has been full may lack them for that reason.
fn list_mentions(
    all: &mut Reconciler<'_>,
    room: &RoomId,
    (user, member): (&UserId, &MemberRow),
) -> Result<(), StorageError> {
    for &seq in &member.mentions {
        let newest = all.load(table::MENTIONS, user)?.unwrap_or_default();
        let known = all.load(table::MENTION_AT, (user, room, seq))?;
        if known.is_none() && newest.number < MENTIONS_MAX && !all.is_deleted(user)? {
            all.count(Repair::Reference);
            let (user, state) = (user.clone(), Switch::On);
            all.apply(Effect::Mention { user, room: *room, seq, state, room_seq: seq })?;
        }
    }
    Ok(())
}

/// Also the version is copied: with a newer one, the user's shard would drop the room's next reports.
fn copy_file_total(all: &mut Reconciler<'_>, room: &RoomId, user: &UserId) -> Result<(), StorageError> {
    let key = (user, room);
    let total = all.load(table::FILE_TOTAL, (room, user))?.unwrap_or_default();
    let copy = all.load(table::USER_FILES, key)?.unwrap_or_default();
    if copy.bytes != total.bytes {
        let sum = all.load(table::USER_FILES_SUM, user)?.unwrap_or_default();
        let bytes = sum.bytes.saturating_sub(copy.bytes).saturating_add(total.bytes);
        all.count(Repair::FileTotal);
        all.save(table::USER_FILES_SUM, user, &FileTotalRow { bytes, version: sum.version + 1 })?;
    }
    if copy == total { Ok(()) } else { all.save(table::USER_FILES, key, &total) }
}
