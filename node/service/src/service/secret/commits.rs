//! The log of a secret room: its commits, and the messages between them.

use std::collections::BTreeSet;

use bytes::Bytes;
use madang_model::row::{GroupEpoch, Roster};
use madang_protocol::messages::Sent;
use madang_protocol::mls;
use madang_protocol::rooms::InRoom;
use madang_protocol::secret::{AtCommit, LoggedCommit, SecretRoomState, SendSecret, SubmitCommit};
use madang_rules::account::key_packages::SECRET_DEVICES_MAX;
use madang_rules::command::{Refusal, RoomOp, SecretOp};
use madang_rules::room::secret::SECRET_PLACES_MAX;

use super::{bad_field, check_at_most, from_base64, to_base64};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// A commit and its welcome together at most. Links between nodes carry 1 MiB, of which a batch may take a quarter.
const COMMIT_BYTES_MAX: u64 = 512 * 1024;
/// What a commit needs whatever its roster: it may remove all devices of a full room.
const COMMIT_BASE_BYTES: u64 = 32 * 1024;
/// What a device adds at most: the largest key package, its leaf and its path in the tree, and its secrets.
const COMMIT_DEVICE_BYTES: u64 = 4 * 1024;
/// All devices of a full room.
const ROSTER_KEYS_MAX: u64 = SECRET_PLACES_MAX * SECRET_DEVICES_MAX as u64;
/// The id of the room, and 16 random bytes.
const GROUP_ID_BYTES: usize = 26 + 16;

impl Service {
    /// The devices of a secret room.
    pub async fn secret_room(
        &self,
        caller: &Caller,
        InRoom { room }: InRoom,
    ) -> Result<SecretRoomState, ServiceError> {
        let (row, last_seq) = self.readers().joined_secret_room(&caller.user, &room).await?;
        let first_seq = row.device(&caller.user, &caller.session).map_or(0, |(_, first_seq)| first_seq);
        let (mut devices, mut pending) = (Roster::new(), Vec::new());
        for (user, member) in row.members {
            if member.version == 0 {
                pending.push(user.clone());
            }
            devices.insert(user, member.devices.iter().map(|(device, _)| device.key).collect());
        }
        Ok(SecretRoomState {
            commit_seq: row.commit_seq,
            commit_needed: row.commit_needed,
            devices,
            roster: row.roster,
            pending,
            first_seq,
            last_seq,
        })
    }

    /// Logs a commit or a restart, if it follows the newest commit.
    pub async fn commit(&self, caller: &Caller, request: SubmitCommit) -> Result<Sent, ServiceError> {
        self.check_secret_rooms_are_on()?;
        let room = request.room;
        let op = commit_op(caller, request)?;
        self.submit_command(caller, room, RoomOp::Secret(op)).sent().await
    }

    /// A commit as the caller's device needs it.
    pub async fn secret_commit(
        &self,
        caller: &Caller,
        AtCommit { room, seq }: AtCommit,
    ) -> Result<LoggedCommit, ServiceError> {
        let readers = self.readers();
        let (row, _) = readers.joined_secret_room(&caller.user, &room).await?;
        let Some(logged) = readers.of_room(&room).await?.secret_commit(&room, seq).await? else {
            let why = "there is no commit at this seq, or retention has removed it";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::NoMessage, why });
        };
        let is_added = row
            .device(&caller.user, &caller.session)
            .is_some_and(|(key, _)| logged.added.get(&caller.user).is_some_and(|keys| keys.contains(&key)));
        let (commit, welcome) = if is_added { (None, logged.welcome) } else { (logged.commit, None) };
        Ok(LoggedCommit {
            roster: logged.roster,
            commit: commit.map(to_base64),
            welcome: welcome.map(to_base64),
        })
    }

    /// Logs an encrypted message, or a change of one, if it is of the room's epoch.
    pub async fn secret_send(&self, caller: &Caller, request: SendSecret) -> Result<Sent, ServiceError> {
        let SendSecret { room, cid, data, file, target } = request;
        self.check_secret_rooms_are_on()?;
        self.check_text("field `data`", data.len())?;
        let at = mls::message(&from_base64("data", &data)?).map_err(|why| bad_field("data", &why))?;
        let op = SecretOp::Send { session: caller.session, cid, at, data, file, target };
        self.submit_command(caller, room, RoomOp::Secret(op)).sent().await
    }
}

fn commit_op(caller: &Caller, request: SubmitCommit) -> Result<SecretOp, ServiceError> {
    let SubmitCommit { room: _, cid, previous, mut roster, commit, welcome, group } = request;
    check_at_most("the number of users in field `roster`", roster.len(), ROSTER_KEYS_MAX)?;
    roster.retain(|_, keys| !keys.is_empty());
    let count: usize = roster.values().map(BTreeSet::len).sum();
    check_at_most("the number of keys in field `roster`", count, ROSTER_KEYS_MAX)?;
    let commit = commit.map(|text| from_base64("commit", &text)).transpose()?;
    let welcome = welcome.map(|text| from_base64("welcome", &text)).transpose()?;
    let bytes = commit.iter().chain(&welcome).map(Bytes::len).sum();
    check_at_most("the size of `commit` and `welcome` together in bytes", bytes, COMMIT_BYTES_MAX)?;
    let needed = COMMIT_BASE_BYTES + COMMIT_DEVICE_BYTES * count as u64;
    check_at_most("the size of `commit` and `welcome` in bytes, for a roster of this size,", bytes, needed)?;
    if let Some(welcome) = &welcome {
        mls::welcome(welcome).map_err(|why| bad_field("welcome", &why))?;
    }
    let (field, at) = match &commit {
        Some(commit) => ("commit", mls::commit(commit).map_err(|why| bad_field("commit", &why))?),
        None => ("group", GroupEpoch { group: from_base64("group", &group.unwrap_or_default())?, epoch: 0 }),
    };
    if at.group.len() > GROUP_ID_BYTES {
        return Err(bad_field(field, "a group id is the room's id, followed by 16 random bytes"));
    }
    Ok(SecretOp::Commit { session: caller.session, cid, previous, at, roster, commit, welcome })
}
