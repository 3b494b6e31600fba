//! Secret rooms: the room's log gives the commits of an MLS group their one order.
//!
//! A commit names the one before it and declares its roster. A message is taken only in the current epoch, and only while
//! every device of the roster belongs to a member. The room cannot see whether a commit does what it declares: clients
//! check that, and mend a broken group by a restart, which any member's device may make.

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::id::{Cid, DeviceKey, FileId, RoomId, SessionId, UserId};
use madang_model::row::{
    Content, EventBody, Extra, GroupEpoch, RoomKind, RoomRow, Roster, SecretCommitRow, SecretRoomRow,
    SentRow, table,
};
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::send::{self, SendCommand};
use super::{MemberContext, message, settings};
use crate::command::{Refusal, Reply, SecretOp, StandsIn};
use crate::command_scope::{CommandScope, CommandStop};
use crate::direct_room::secret_direct_room;

/// The most members of a secret room, invitations included.
pub const SECRET_PLACES_MAX: u64 = 100;
/// The name of every file in a secret room. The true name is in the message.
pub const SECRET_FILE_NAME: &str = "secret";
/// The scheme of the opaque messages of a secret room.
pub const MLS_SCHEME: &str = "mls";
/// How long a turn to claim key packages lasts, unless a commit ends it.
const TURN_MS: u64 = 10_000;
/// How many bytes follow the room's id in the id of a group.
const GROUP_RANDOM_BYTES: usize = 16;

/// The content of a commit. Its bytes are hashed, so its fields never change.
#[derive(Serialize)]
struct ProposedCommit<'a> {
    previous: u64,
    at: &'a GroupEpoch,
    roster: Roster,
    /// `None`: a restart.
    commit: Option<&'a Bytes>,
    welcome: Option<&'a Bytes>,
}

/// The ciphertext of a send, and who sends it in which epoch.
struct SecretSend<'a> {
    session: &'a SessionId,
    cid: &'a Cid,
    at: &'a GroupEpoch,
    data: &'a str,
}

/// Applies one operation. `None` stands for [`Reply::Done`].
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &SecretOp,
) -> Result<Option<Reply>, CommandStop> {
    if scope.key.is_some() || user.is_server() {
        return Err(Refusal::Forbidden.into());
    }
    match op {
        SecretOp::Create { kind, title, topic, members } => {
            let plain = RoomRow::new(*kind, title.clone(), topic.clone(), scope.at_ms);
            create(scope, (room, user), RoomRow { is_secret: true, ..plain }, members).map(|()| None)
        }
        SecretOp::Turn { session, previous } => {
            let (context, row) = load(scope, room, user)?;
            take_turn(scope, (&context, row), session, *previous).map(|()| None)
        }
        SecretOp::Commit { session, cid, previous, at, roster, commit, welcome } => {
            let (roster, commit, welcome) = (only(roster, |_, _| true), commit.as_ref(), welcome.as_ref());
            let proposed = ProposedCommit { previous: *previous, at, roster, commit, welcome };
            let loaded = load(scope, room, user)?;
            apply_commit(scope, loaded, (session, cid), proposed).map(Some)
        }
        SecretOp::Send { session, cid, at, data, file, target } => {
            let (context, row) = load(scope, room, user)?;
            let said = SecretSend { session, cid, at, data };
            match (*target, *file) {
                (None, file) => send_message(scope, (context, &row), &said, file).map(Some),
                (Some(target), None) => send_change(scope, (context, &row), &said, target).map(Some),
                (Some(_), Some(_)) => {
                    Err(Refusal::bad_secret("field `file`: a send with `target` has no file").into())
                }
            }
        }
    }
}

fn create(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    room_row: RoomRow,
    members: &[UserId],
) -> Result<(), CommandStop> {
    if room_row.kind == RoomKind::Open {
        return Err(Refusal::bad_secret("field `secret`: only a direct room or a group can be secret").into());
    }
    let pair = settings::direct_pair(room_row.kind, user, members)?;
    // Blocks and the deletion of an account find the room by this id.
    if pair.is_some_and(|(a, b)| *room != secret_direct_room(&a, &b)) {
        return Err(Refusal::DirectRoom.into());
    }
    settings::create_as(scope, (room, user), room_row, members)
}

/// The rows of a secret room that the user has joined.
fn load<'a>(
    scope: &CommandScope<'_, '_>,
    room: &'a RoomId,
    user: &'a UserId,
) -> Result<(MemberContext<'a>, SecretRoomRow), CommandStop> {
    let context = MemberContext::load(scope, room, user)?;
    context.visible()?;
    context.joined()?;
    let row = scope.rows.load(table::SECRET_ROOM, room)?.ok_or(Refusal::NotSecret)?;
    Ok((context, row))
}

/// The key of a device that may make the commit after `previous`. A muted member may, or could never mend the group.
fn committer(
    scope: &CommandScope<'_, '_>,
    (context, row): (&MemberContext<'_>, &SecretRoomRow),
    session: &SessionId,
    previous: u64,
) -> Result<DeviceKey, CommandStop> {
    context.not_blocked(scope)?;
    context.live()?;
    let (key, _) = row.device(context.user, session).ok_or(Refusal::NoDevice)?;
    if previous == row.commit_seq { Ok(key) } else { Err(Refusal::StaleEpoch.into()) }
}

fn take_turn(
    scope: &mut CommandScope<'_, '_>,
    (context, mut row): (&MemberContext<'_>, SecretRoomRow),
    session: &SessionId,
    previous: u64,
) -> Result<(), CommandStop> {
    committer(scope, (context, &row), session, previous)?;
    if let Some((_, taken_ms)) = row.turn.filter(|(holder, _)| holder != session) {
        // A turn that was taken while the clock was far ahead is over too.
        let retry_after_ms = TURN_MS.saturating_sub(scope.at_ms.abs_diff(taken_ms));
        if retry_after_ms > 0 {
            return Err(Refusal::TurnTaken { retry_after_ms }.into());
        }
    }
    row.turn = Some((*session, scope.at_ms));
    Ok(scope.rows.save(table::SECRET_ROOM, context.room, &row)?)
}

/// Takes a commit, if it follows the newest one. So of the commits for one epoch the log has exactly one.
fn apply_commit(
    scope: &mut CommandScope<'_, '_>,
    (mut context, mut row): (MemberContext<'_>, SecretRoomRow),
    (session, cid): (&SessionId, &Cid),
    proposed: ProposedCommit<'_>,
) -> Result<Reply, CommandStop> {
    let hash = hash_with("commit", &proposed);
    if let Some(reply) = send::repeated(scope, &context, cid, hash)? {
        return Ok(reply);
    }
    let key = committer(scope, (&context, &row), session, proposed.previous)?;
    let added = check_commit((context.room, &row), (context.user, &key), &proposed)?;

    let ProposedCommit { previous, at, roster, commit, welcome } = proposed;
    debug_assert!(
        previous == row.commit_seq
            && (commit.is_none() || row.at.as_ref().is_none_or(|current| current == at)),
        "invariant: a secret room takes one commit for each epoch"
    );
    let body = EventBody::Commit { cid: cid.clone(), previous, is_restart: commit.is_none() };
    let seq = log_once(scope, &mut context, (cid, hash), body)?;
    for (user, member) in &mut row.members {
        for (device, first_seq) in &mut member.devices {
            if *first_seq == 0 && is_among(&roster, user, &device.key) {
                *first_seq = seq;
            }
        }
    }
    row.at = Some(GroupEpoch { group: at.group.clone(), epoch: at.epoch.saturating_add(1) });
    row.roster.clone_from(&roster);
    (row.commit_seq, row.commit_needed, row.turn) = (seq, false, None);
    scope.rows.save(table::SECRET_ROOM, context.room, &row)?;
    let stored = SecretCommitRow { roster, added, commit: commit.cloned(), welcome: welcome.cloned() };
    scope.rows.save(table::SECRET_COMMIT, (context.room, seq), &stored)?;
    Ok(message::logged(&context))
}

/// Checks the epoch and the roster of a commit by this device. Returns the devices that it adds.
fn check_commit(
    (room, row): (&RoomId, &SecretRoomRow),
    (me, my_key): (&UserId, &DeviceKey),
    proposed: &ProposedCommit<'_>,
) -> Result<Roster, Refusal> {
    let added = if proposed.commit.is_some() {
        check_epoch(row, (me, my_key), proposed.at)?;
        only(&proposed.roster, |user, key| !row.is_in_roster(user, key))
    } else {
        check_new_group((room, row), proposed.at)?;
        only(&proposed.roster, |user, key| user != me || key != my_key)
    };
    if !is_among(&proposed.roster, me, my_key) {
        return Err(Refusal::bad_secret("field `roster`: it must have the device that commits"));
    }
    if !only(&proposed.roster, |user, key| !row.has_device(user, key)).is_empty() {
        return Err(Refusal::CommitNeeded);
    }
    match (added.is_empty(), proposed.welcome) {
        (false, None) => Err(Refusal::bad_secret("field `welcome` is missing: the roster adds a device")),
        (true, Some(_)) => Err(Refusal::bad_secret("field `welcome` is needless: the roster adds no device")),
        _ => Ok(added),
    }
}

/// Refuses unless `at` is the room's epoch, and the device is in the group then.
fn check_epoch(
    row: &SecretRoomRow,
    (user, key): (&UserId, &DeviceKey),
    at: &GroupEpoch,
) -> Result<(), Refusal> {
    match &row.at {
        Some(current) if current != at => Err(Refusal::StaleEpoch),
        _ if row.is_in_roster(user, key) => Ok(()),
        _ => Err(Refusal::CommitNeeded),
    }
}

fn check_new_group((room, row): (&RoomId, &SecretRoomRow), at: &GroupEpoch) -> Result<(), Refusal> {
    let prefix = room.to_string();
    let is_of_room =
        at.group.starts_with(prefix.as_bytes()) && at.group.len() == prefix.len() + GROUP_RANDOM_BYTES;
    let is_new = at.epoch == 0 && row.at.as_ref().is_none_or(|current| current.group != at.group);
    if is_of_room && is_new {
        return Ok(());
    }
    Err(Refusal::bad_secret(
        "field `group`: a restart needs a new id, which is this room's id and 16 random bytes",
    ))
}

/// Sends an ordinary message with opaque content.
fn send_message(
    scope: &mut CommandScope<'_, '_>,
    (context, row): (MemberContext<'_>, &SecretRoomRow),
    said: &SecretSend<'_>,
    file: Option<FileId>,
) -> Result<Reply, CommandStop> {
    let extra = message_extra(said.data, file);
    let command = message_command(said.cid, &extra);
    // Clients encrypt again after a refusal, so a retry of what is in the log must never get one.
    if let Some(reply) = send::repeated(scope, &context, said.cid, command.hash()?)? {
        return Ok(reply);
    }
    check_sender((&context, row), said)?;
    send::send(scope, context, &command)
}

/// The content of an encrypted message.
pub(super) fn message_extra(data: &str, file: Option<FileId>) -> Extra {
    let content = Content::Opaque { scheme: MLS_SCHEME.to_owned(), data: data.to_owned(), file };
    Extra { content, ..Extra::default() }
}

/// The ordinary send as which an encrypted message is logged.
pub(super) fn message_command<'a>(cid: &'a Cid, extra: &'a Extra) -> SendCommand<'a> {
    SendCommand { cid, text: "", extra: Some(extra), after: None, stands_in: StandsIn::ByContent }
}

/// The hash of an edit or a reaction.
pub(super) fn change_hash(target: u64, data: &str) -> u64 {
    hash_with("change", &(target, data))
}

/// Logs an edit or a reaction.
fn send_change(
    scope: &mut CommandScope<'_, '_>,
    (mut context, row): (MemberContext<'_>, &SecretRoomRow),
    said: &SecretSend<'_>,
    target: u64,
) -> Result<Reply, CommandStop> {
    let hash = change_hash(target, said.data);
    if let Some(reply) = send::repeated(scope, &context, said.cid, hash)? {
        return Ok(reply);
    }
    check_sender((&context, row), said)?;
    context.not_blocked(scope)?;
    context.may_take_part()?;
    message::find_alive(scope, context.room, target)?;
    let body = EventBody::SecretChange { cid: said.cid.clone(), target, data: said.data.to_owned() };
    log_once(scope, &mut context, (said.cid, hash), body)?;
    Ok(message::logged(&context))
}

/// Refuses a ciphertext that a former member could read, or that the members could not.
fn check_sender(
    (context, row): (&MemberContext<'_>, &SecretRoomRow),
    said: &SecretSend<'_>,
) -> Result<(), Refusal> {
    let (key, _) = row.device(context.user, said.session).ok_or(Refusal::NoDevice)?;
    // A message would bring back the user who has closed a direct room, and who has no key for it.
    let is_closed = context.room_row.kind == RoomKind::Direct && context.room_row.joined < 2;
    if row.commit_needed || is_closed {
        return Err(Refusal::CommitNeeded);
    }
    check_epoch(row, (context.user, &key), said.at)
}

/// Logs an event with the record that recognizes its retries. Returns its seq.
fn log_once(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    (cid, hash): (&Cid, u64),
    body: EventBody,
) -> Result<u64, StorageError> {
    let seq = scope.log(context.room, &mut context.room_row, context.user, body)?;
    let sent = SentRow { seq, at_ms: context.room_row.last_event_ms, hash: Some(hash) };
    scope.rows.save(table::SENT, (context.room, context.user, cid), &sent)?;
    Ok(seq)
}

/// A hash that distinguishes a retry from another command with the same cid.
fn hash_with(kind: &str, content: &impl Serialize) -> u64 {
    let bytes = rmp_serde::to_vec(content).unwrap_or_default();
    send::hash_of(Sha256::new().chain_update(kind).chain_update(bytes))
}

fn is_among(roster: &Roster, user: &UserId, key: &DeviceKey) -> bool {
    roster.get(user).is_some_and(|keys| keys.contains(key))
}

/// The devices of a roster that meet a condition.
fn only(roster: &Roster, is_kept: impl Fn(&UserId, &DeviceKey) -> bool) -> Roster {
    let mut kept = roster.clone();
    kept.retain(|user, keys| {
        keys.retain(|key| is_kept(user, key));
        !keys.is_empty()
    });
    kept
}
