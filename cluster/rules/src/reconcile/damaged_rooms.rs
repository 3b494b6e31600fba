//! Rebuilds the rooms that damage has cost rows. A lost event becomes a deleted message, so that the log has no gap and its
//! seq is not given again. Settings, members and bans come from the log and from the users' lists of rooms.

use std::collections::BTreeMap;

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::table::{TableKey, id};
use madang_model::row::{
    EventBody, EventRow, ExpiredLog, Feature, MemberRow, MemberState, NicknameRow, Rights, Role, RoomKind,
    RoomLife, RoomRow, Row, SecretMember, SentRow, SweepRow, Switch, UserRoomRow, table,
};

use super::room_history::RoomHistory;
use super::{Losses, Reconciler, Repair, split_room, split_user, unreadable};
use crate::direct_room::{direct_room, secret_direct_room};

/// A room works without the rows of its other tables.
const NEEDED: [u8; 5] = [id::ROOM, id::MEMBER, id::ROOM_LOG, id::BAN, id::SECRET_ROOM];

/// What other rows say of a room.
#[derive(Default)]
struct RoomTraces {
    /// The entries of users' lists: state and seq.
    listed: BTreeMap<UserId, (Option<MemberState>, u64)>,
    sort_title: Option<String>,
    /// Whether a key has made the room or taken it over.
    is_ownerless: bool,
}

type RoomMembers = BTreeMap<UserId, MemberRow>;

pub(super) fn rebuild(all: &mut Reconciler<'_>, losses: &Losses) -> Result<(), StorageError> {
    if losses.is_empty() {
        return Ok(());
    }
    for room in losses.rooms.keys().filter(|room| losses.of_room(room, id::SENT)) {
        rebuild_sends(all, room)?;
    }
    let damaged = losses.rooms.keys().filter(|room| NEEDED.iter().any(|table| losses.of_room(room, *table)));
    let mut rooms: BTreeMap<RoomId, RoomTraces> =
        damaged.map(|room| (*room, RoomTraces::default())).collect();
    all.each(id::USER_ROOM, |_, key, row| {
        let (user, room) = split_user(key)?;
        if let Some(traces) = rooms.get_mut(&split_room(room)?.0) {
            let entry = UserRoomRow::decode(row)?;
            traces.listed.insert(user, (entry.state, entry.room_seq));
        }
        Ok(())
    })?;
    all.each(id::DIRECTORY, |all, key, _| {
        let Some(([title @ .., 0], room)) = key.split_last_chunk() else { return Err(unreadable(key)) };
        let Some(traces) = rooms.get_mut(&RoomId(*room)) else { return Ok(()) };
        traces.sort_title = Some(String::from_utf8_lossy(title).into_owned());
        all.remove(table::DIRECTORY.by_bytes(), key)
    })?;
    for (room, traces) in &mut rooms {
        traces.is_ownerless = all.load(table::SERVER_ROOM, room)?.is_some_and(|row| row.is_ownerless);
        rebuild_room(all, losses, room, traces)?;
    }
    for room in losses.rooms.keys() {
        if losses.of_room(room, id::NICKNAME) || losses.of_room(room, id::MEMBER) {
            rebuild_nicknames(all, room)?;
        }
    }
    all.each(id::ROOM, |all, key, row| {
        let (room, row) = (split_room(key)?.0, RoomRow::decode(row)?);
        match (row.kind, row.life) {
            (RoomKind::Open, RoomLife::Live) => {
                all.write(table::DIRECTORY.row_key((row.sort_title.as_str(), &room)), Some(Vec::new()))
            }
            (_, RoomLife::Deleted) if losses.has_table(id::SWEEP) => {
                all.save(table::SWEEP, &room.key_prefix(), &SweepRow { since_ms: all.now_ms })
            }
            _ => Ok(()),
        }
    })
}

/// Retries and imports are recognized by these rows, and exports find a user's messages by them. Without a hash, every repeat
/// counts as the same send.
fn rebuild_sends(all: &mut Reconciler<'_>, room: &RoomId) -> Result<(), StorageError> {
    all.each_of(table::ROOM_LOG, room, |all, key, event| {
        let (EventBody::Message { cid, .. }
        | EventBody::Tombstone { cid, .. }
        | EventBody::Edited { cid: Some(cid), .. }
        | EventBody::Pressed { cid, .. }
        | EventBody::Commit { cid, .. }
        | EventBody::SecretChange { cid, .. }) = &event.body
        else {
            return Ok(());
        };
        if all.has(table::SENT, (room, &event.user, cid))? {
            return Ok(());
        }
        let seq = u64::from_be_bytes(key.try_into().map_err(|_| unreadable(key))?);
        all.save(table::SENT, (room, &event.user, cid), &SentRow { seq, at_ms: event.at_ms, hash: None })
    })
}

/// Lists the nicknames that the members' rows have. That of a lost row is in no log, so it becomes free.
fn rebuild_nicknames(all: &mut Reconciler<'_>, room: &RoomId) -> Result<(), StorageError> {
    all.each_of(table::NICKNAME, room, |all, key, _| {
        all.write((id::NICKNAME, (room, key).key_bytes()), None)
    })?;
    all.each_of(table::MEMBER, room, |all, user, member| {
        let Some(nickname) = member.nickname else { return Ok(()) };
        let row = NicknameRow { user: split_user(user)?.0 };
        all.save(table::NICKNAME, (room, nickname.key), &row)
    })
}

fn rebuild_room(
    all: &mut Reconciler<'_>,
    losses: &Losses,
    room: &RoomId,
    traces: &RoomTraces,
) -> Result<(), StorageError> {
    let (stored, mut members) = (all.room(room)?, RoomMembers::new());
    all.each_of(table::MEMBER, room, |_, user, row| {
        split_user(user).map(|(user, _)| drop(members.insert(user, row)))
    })?;
    let mut history = RoomHistory::new();
    if stored.as_ref().is_some_and(|row| row.life == RoomLife::Deleted)
        || all.has(table::SWEEP, &room.key_prefix())?
    {
        let row = RoomRow { life: RoomLife::Deleted, ..stored.unwrap_or(history.row) };
        return save_room(all, room, row, &members);
    }
    read_log(all, room, stored.as_ref(), &mut history)?;
    let mut end = stored.clone().unwrap_or_else(|| history.row.clone());
    if stored.is_none() && (losses.of_room(room, id::ROOM_LOG) || end.last_seq == 0) {
        end.last_seq =
            members.values().map(|row| row.read_seq.max(row.received_seq)).fold(end.last_seq, u64::max);
        all.each_of(table::SENT, room, |_, _, sent| {
            (end.last_seq, end.last_event_ms) =
                (end.last_seq.max(sent.seq), end.last_event_ms.max(sent.at_ms));
            Ok(())
        })?;
    }
    if end.last_seq == 0 {
        return Ok(());
    }
    fill_log(
        all,
        room,
        &mut history,
        (end.last_seq, end.last_event_ms),
        (end.messages, end.messages_in_threads),
    )?;
    if losses.of_room(room, id::MEMBER) && history.row.life != RoomLife::Deleted {
        let places = stored.as_ref().map(|row| row.joined + row.invited);
        for (user, row) in lost_members(&history, traces, &members, places) {
            all.count(Repair::Rebuilt);
            all.save(table::MEMBER, (room, &user), &row)?;
            members.insert(user, row);
        }
    }
    let mut bans = 0;
    all.each_of(table::BAN, room, |_, user, _| {
        bans += 1;
        split_user(user).map(|(user, _)| drop(history.bans.remove(&user)))
    })?;
    let is_known = stored.as_ref().is_some_and(|row| row.bans <= bans);
    if !is_known && losses.of_room(room, id::BAN) {
        for (user, ban) in history.bans.iter().filter(|(user, _)| !members.contains_key(user)) {
            bans += 1;
            all.count(Repair::Rebuilt);
            all.save(table::BAN, (room, user), ban)?;
        }
    }
    let mut row = stored.map_or_else(|| lost_row(all, room, &history, traces, &members), Ok)?;
    if !is_known && history.unknown_seq > 0 && row.life == RoomLife::Live && row.pair.is_none() {
        all.count(Repair::ArchivedRoom);
        row.life = RoomLife::Archived;
    }
    save_room(all, room, RoomRow { bans, ..row }, &members)
}

/// Adds all events to `history`, and fills the gaps between them. Without the room's row, what is missing before the first
/// event counts as expired.
fn read_log(
    all: &mut Reconciler<'_>,
    room: &RoomId,
    stored: Option<&RoomRow>,
    history: &mut RoomHistory,
) -> Result<(), StorageError> {
    let begin = |history: &mut RoomHistory, expired: ExpiredLog| {
        (history.row.last_seq, history.unknown_seq) = (expired.through, expired.through);
        (history.row.messages, history.row.messages_in_threads) =
            (expired.messages, expired.messages_in_threads);
        history.row.retention.expired = expired;
    };
    begin(history, stored.map(|row| row.retention.expired).unwrap_or_default());
    all.each_of(table::ROOM_LOG, room, |all, key, event| {
        let seq = u64::from_be_bytes(key.try_into().map_err(|_| unreadable(key))?);
        let (through, messages) =
            (seq.saturating_sub(1), event.messages.saturating_sub(event.body.is_message().into()));
        let messages_in_threads = event.messages_in_threads.min(messages);
        if stored.is_none() && history.row.last_seq == 0 {
            begin(history, ExpiredLog { through, told: through, messages, messages_in_threads });
            history.row.created_ms = event.at_ms;
        }
        fill_log(all, room, history, (through, event.at_ms), (messages, messages_in_threads))?;
        history.add(seq, &event);
        Ok(())
    })
}

/// Writes deleted messages from the end of `history` through a seq. Their counters rise to those that the log has there.
fn fill_log(
    all: &mut Reconciler<'_>,
    room: &RoomId,
    history: &mut RoomHistory,
    (through, at_ms): (u64, u64),
    (messages, in_threads): (u64, u64),
) -> Result<(), StorageError> {
    let lost = history.row.last_seq + 1..=through;
    if lost.is_empty() {
        return Ok(());
    }
    let user = split_user(OPERATOR_NAME.as_bytes())?.0;
    for seq in lost.clone() {
        let cid = Cid::parse(&format!("lost-{seq}")).map_err(|_| unreadable(&room.0))?;
        let step = |now: u64, end: u64| now + u64::from(now < end);
        let event = EventRow {
            at_ms,
            user: user.clone(),
            pos: history.pos.max(1),
            messages: step(history.row.messages, messages),
            body: EventBody::Tombstone {
                cid,
                thread: None,
                by: user.clone(),
                deleted_ms: all.now_ms,
                imported_id: None,
            },
            messages_in_threads: step(history.row.messages_in_threads, in_threads),
        };
        all.count(Repair::LostEvent);
        all.save(table::ROOM_LOG, (room, seq), &event)?;
        history.add(seq, &event);
    }
    history.unknown_seq = through;
    all.each_of(table::OPEN_LIVE, room, |all, sender, mut row| {
        row.open.retain(|open| !lost.contains(&open.seq));
        let row = (!row.open.is_empty()).then(|| row.encode()).transpose()?;
        all.write((id::OPEN_LIVE, (room, sender).key_bytes()), row)
    })?;
    let Some(mut row) = all.load(table::PINS, room)? else { return Ok(()) };
    row.pins.retain(|pin| !lost.contains(&pin.seq));
    all.save(table::PINS, room, &row)
}

/// The members without a row. Where a lost event may have removed one, the user's list decides, unless the room then has
/// more members than it has counted. All that they find in the room counts as read.
fn lost_members(
    history: &RoomHistory,
    traces: &RoomTraces,
    members: &RoomMembers,
    places: Option<u64>,
) -> RoomMembers {
    let (mut sure, mut listed_only) = (RoomMembers::new(), RoomMembers::new());
    let owners = history.people.iter().filter_map(|(user, logged)| Some((logged.role?, user)));
    let owner = owners.max().filter(|((role, _), _)| *role == Role::Owner).map(|(_, user)| user);
    let lacks_owner = !traces.is_ownerless && members.values().all(|row| row.role != Role::Owner);
    let owner = if lacks_owner { owner } else { None };
    for user in history.people.keys().chain(traces.listed.keys()) {
        let logged = history.people.get(user).copied().unwrap_or_default();
        let listed = traces.listed.get(user).copied().filter(|(_, seq)| *seq >= logged.state.1);
        let (Some(state), seq) = listed.unwrap_or(logged.state) else { continue };
        if user.is_server() || members.contains_key(user) || seq > history.row.last_seq {
            continue;
        }
        let role = match logged.role {
            _ if owner == Some(user) && state == MemberState::Joined => Role::Owner,
            Some((role, seq)) if seq > history.unknown_seq && role != Role::Owner => role,
            _ => Role::Member,
        };
        let read_seq = if state == MemberState::Invited { seq } else { history.row.last_seq };
        let row = MemberRow {
            muted: if role == Role::Owner { Default::default() } else { logged.muted },
            read_messages_in_threads: history.row.messages_in_threads,
            shown_seq: seq,
            ..MemberRow::new(state, role, read_seq, history.row.messages)
        };
        if seq >= history.unknown_seq {
            sure.insert(user.clone(), row);
        } else if listed.is_some() {
            listed_only.insert(user.clone(), row);
        }
    }
    if places.is_none_or(|places| (members.len() + sure.len() + listed_only.len()) as u64 <= places) {
        sure.append(&mut listed_only);
    }
    sure
}

/// The row of a room, from what is left. A room of unknown kind takes only those who are invited.
fn lost_row(
    all: &mut Reconciler<'_>,
    room: &RoomId,
    history: &RoomHistory,
    traces: &RoomTraces,
    members: &RoomMembers,
) -> Result<RoomRow, StorageError> {
    let mut row = history.row.clone();
    let people = members.keys().chain(history.people.keys()).chain(traces.listed.keys());
    if let Some((one, other)) = people.clone().min().zip(people.max()) {
        let is_secret = secret_direct_room(one, other) == *room;
        row.pair = (is_secret || direct_room(one, other) == *room).then(|| (one.clone(), other.clone()));
        row.is_secret |= is_secret;
    }
    let kind = match row.kind {
        _ if row.pair.is_some() => RoomKind::Direct,
        _ if traces.sort_title.is_some() => RoomKind::Open,
        RoomKind::Direct => RoomKind::Group,
        kind => kind,
    };
    if kind != row.kind {
        (row.kind, row.rights, row.places_max) = (kind, Rights::of(kind), kind.places());
    }
    if kind == RoomKind::Open {
        row.sort_title = traces.sort_title.clone().unwrap_or_else(|| row.title.to_ascii_lowercase());
    }
    if history.unknown_seq > row.retention.expired.through {
        // A lost event may have lifted the limit, or closed the room to readers from outside.
        row.features.set(Feature::Preview, Switch::Off);
        row.retention.own = Default::default();
    }
    row.is_secret |= all.has(table::SECRET_ROOM, room)?;
    row.has_server_row = all.has(table::SERVER_ROOM, room)?;
    row.last_live_seq = row.last_seq;
    all.count(Repair::Rebuilt);
    Ok(row)
}

/// Saves the rows that count and list a room's members.
fn save_room(
    all: &mut Reconciler<'_>,
    room: &RoomId,
    row: RoomRow,
    members: &RoomMembers,
) -> Result<(), StorageError> {
    let joined = members.iter().filter(|(_, member)| member.state == MemberState::Joined);
    if row.is_secret && row.life != RoomLife::Deleted {
        let mut secret = all.load(table::SECRET_ROOM, room)?.unwrap_or_default();
        let new = || SecretMember { joined_seq: row.last_seq, version: 0, devices: Vec::new() };
        secret.members = joined
            .clone()
            .map(|(user, _)| (user.clone(), secret.members.remove(user).unwrap_or_else(new)))
            .collect();
        all.save(table::SECRET_ROOM, room, &secret)?;
    }
    let joined = joined.count() as u64;
    all.save(table::ROOM, room, &RoomRow { joined, invited: members.len() as u64 - joined, ..row })
}
