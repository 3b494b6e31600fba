//! A user's devices for secret rooms, and their key packages.
//!
//! A device is a session with a key, and ends with that session. Each change of the devices is sent to all secret rooms
//! of the user. Nothing is written for a user who has neither a device nor a secret room.

use std::collections::BTreeSet;

use bytes::Bytes;
use madang_model::StorageError;
use madang_model::id::{DeviceKey, RoomId, SessionId, UserId};
use madang_model::row::{Effect, KeyPackagesRow, MemberState, SecretDevice, SecretUserRow, UserRow, table};

use crate::command::{KeyPackageOp, Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// The most devices of a user. A further one ends an unlinked one, or else the one that was seen longest ago.
pub const SECRET_DEVICES_MAX: usize = 10;
/// The most packages in a device's stock. Further ones are dropped.
pub const KEY_PACKAGES_MAX: usize = 32;
/// The most packages of a device's stock that one user gets in [`CLAIMS_WINDOW_MS`]. Then that user gets the last resort.
const CLAIMS_MAX: usize = 8;
const CLAIMS_WINDOW_MS: u64 = 3_600_000;
/// How many claims a device remembers.
const CLAIMS_KEPT: usize = 64;
/// The version of the devices of a deleted account: no later change can have a newer one.
pub(crate) const LAST_VERSION: u64 = u64::MAX;

/// Applies one operation. `None` stands for [`Reply::Done`].
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (user, account): (&UserId, Option<UserRow>),
    op: &KeyPackageOp,
) -> Result<Option<Reply>, CommandStop> {
    match op {
        KeyPackageOp::Publish { device, batch, packages, last_resort } => {
            let is_open = |account: UserRow| {
                account.bot_owner().is_none() && account.sessions.contains(&device.session)
            };
            if user.is_server() || !account.is_some_and(is_open) {
                return Err(Refusal::NoDevice.into());
            }
            publish(scope, (user, device), *batch, (packages.as_slice(), last_resort.as_ref())).map(|()| None)
        }
        KeyPackageOp::Claim { by, keys } => Ok(Some(Reply::KeyPackages(claim(scope, user, by, keys)?))),
        KeyPackageOp::ResetPersonKey => {
            // Without a row there is no key, or no account.
            let Some(mut row) = scope.rows.load(table::SECRET_USER, user)? else { return Ok(None) };
            for device in std::mem::take(&mut row.devices) {
                scope.rows.remove(table::KEY_PACKAGES, (user, &device.session));
            }
            row.reset_ms = Some(scope.at_ms.max(row.reset_ms.unwrap_or(0).saturating_add(1)));
            save_changed(scope, user, row)?;
            Ok(None)
        }
    }
}

fn publish(
    scope: &mut CommandScope<'_, '_>,
    (user, device): (&UserId, &SecretDevice),
    batch: u64,
    (packages, last_resort): (&[Bytes], Option<&Bytes>),
) -> Result<(), CommandStop> {
    let row = scope.rows.load(table::SECRET_USER, user)?.unwrap_or_default();
    let key = (user, &device.session);
    let mut stock = KeyPackagesRow::default();
    if row.devices.contains(device) {
        stock = scope.rows.load(table::KEY_PACKAGES, key)?.unwrap_or_default();
        if batch <= stock.batch {
            return Ok(());
        }
    } else if row.devices.iter().any(|other| other.key == device.key) {
        return Err(Refusal::bad_secret(
            "another session has this signature key: make a new key for this one",
        )
        .into());
    } else if last_resort.is_none() {
        return Err(
            Refusal::bad_secret("field `last_resort` is missing: a new signature key needs one").into()
        );
    } else {
        add_device(scope, (user, row), device)?;
    }
    stock.batch = batch;
    stock.packages.extend_from_slice(packages);
    stock.packages.truncate(KEY_PACKAGES_MAX);
    if let Some(last_resort) = last_resort {
        stock.last_resort.clone_from(last_resort);
    }
    Ok(scope.rows.save(table::KEY_PACKAGES, key, &stock)?)
}

/// Adds a device in place of the former one of its session. The caller stores its packages.
fn add_device(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, SecretUserRow),
    device: &SecretDevice,
) -> Result<(), StorageError> {
    row.devices.retain(|other| other.session != device.session);
    if row.devices.len() >= SECRET_DEVICES_MAX {
        let mut by_use = Vec::new();
        for other in &row.devices {
            let session = scope.rows.load(table::SESSION, (user, &other.session))?;
            let used_ms = session.map_or(0, |session| session.seen_ms.max(session.created_ms));
            by_use.push(((!other.is_unlinked, used_ms), other.session));
        }
        if let Some((_, unused)) = by_use.into_iter().min_by_key(|(rank, _)| *rank) {
            row.devices.retain(|other| other.session != unused);
            scope.rows.remove(table::KEY_PACKAGES, (user, &unused));
        }
    }
    row.devices.push(*device);
    save_changed(scope, user, row)
}

/// Hands out one package of each of the user's devices that has one of these keys.
fn claim(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    by: &UserId,
    keys: &[DeviceKey],
) -> Result<Vec<(DeviceKey, Bytes)>, StorageError> {
    let row = scope.rows.load(table::SECRET_USER, user)?.unwrap_or_default();
    let (now_ms, mut claimed) = (scope.at_ms, Vec::new());
    for device in row.devices.iter().filter(|device| keys.contains(&device.key)) {
        let key = (user, &device.session);
        let Some(mut stock) = scope.rows.load(table::KEY_PACKAGES, key)? else { continue };
        // A claim that was made while the clock was far ahead no longer counts either.
        stock.claims.retain(|(_, at_ms)| now_ms.abs_diff(*at_ms) < CLAIMS_WINDOW_MS);
        let claims = stock.claims.iter().filter(|(claimer, _)| claimer == by).count();
        if stock.packages.is_empty() || claims >= CLAIMS_MAX {
            claimed.push((device.key, stock.last_resort));
            continue;
        }
        claimed.push((device.key, stock.packages.remove(0)));
        stock.claims.push((by.clone(), now_ms));
        let forgotten = stock.claims.len().saturating_sub(CLAIMS_KEPT);
        stock.claims.drain(..forgotten);
        scope.rows.save(table::KEY_PACKAGES, key, &stock)?;
    }
    Ok(claimed)
}

/// Removes the devices of sessions that have ended.
pub(super) fn end_devices(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    sessions: &[SessionId],
) -> Result<(), StorageError> {
    if sessions.is_empty() {
        return Ok(());
    }
    let Some(mut row) = scope.rows.load(table::SECRET_USER, user)? else { return Ok(()) };
    let ended: BTreeSet<SessionId> = row
        .devices
        .iter()
        .map(|device| device.session)
        .filter(|session| sessions.contains(session))
        .collect();
    if ended.is_empty() {
        return Ok(());
    }
    row.devices.retain(|device| !ended.contains(&device.session));
    for session in &ended {
        scope.rows.remove(table::KEY_PACKAGES, (user, session));
    }
    save_changed(scope, user, row)
}

/// Stores changed devices, and sends them to the user's secret rooms.
fn save_changed(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    mut row: SecretUserRow,
) -> Result<(), StorageError> {
    row.version += 1;
    for (room, joined_seq) in &row.rooms {
        send_devices(scope, (user, &row), (room, *joined_seq))?;
    }
    scope.rows.save(table::SECRET_USER, user, &row)
}

fn send_devices(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &SecretUserRow),
    (room, joined_seq): (&RoomId, u64),
) -> Result<(), StorageError> {
    let (version, devices) = (row.version, row.devices.clone());
    scope.effect(Effect::SecretDevices { room: *room, user: user.clone(), joined_seq, version, devices })
}

/// Remembers a secret room that the user has joined, and sends it the devices. Does nothing if this or a later join is
/// known, or a later departure.
pub(crate) fn add_room(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    (room, joined_seq): (&RoomId, u64),
) -> Result<(), StorageError> {
    if scope.rows.load(table::USER, user)?.is_some_and(|account| account.is_deleted()) {
        // The room must not wait for devices.
        let row = SecretUserRow { version: LAST_VERSION, ..SecretUserRow::default() };
        return send_devices(scope, (user, &row), (room, joined_seq));
    }
    let listed = scope.rows.load(table::USER_ROOM, (user, room))?;
    let has_left = listed
        .is_some_and(|listed| listed.room_seq > joined_seq && listed.state != Some(MemberState::Joined));
    let mut row = scope.rows.load(table::SECRET_USER, user)?.unwrap_or_default();
    if has_left || row.rooms.get(room).is_some_and(|known| *known >= joined_seq) {
        return Ok(());
    }
    row.rooms.insert(*room, joined_seq);
    row.version = row.version.max(1);
    scope.rows.save(table::SECRET_USER, user, &row)?;
    send_devices(scope, (user, &row), (room, joined_seq))
}

/// Forgets a secret room in which the user was no joined member at `room_seq`, unless the user has joined it since.
pub(super) fn remove_room(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    (room, room_seq): (&RoomId, u64),
) -> Result<(), StorageError> {
    let Some(mut row) = scope.rows.load(table::SECRET_USER, user)? else { return Ok(()) };
    if row.rooms.remove(room).is_some_and(|joined_seq| joined_seq < room_seq) {
        scope.rows.save(table::SECRET_USER, user, &row)?;
    }
    Ok(())
}

/// Removes the row of a deleted account, whose sessions have ended.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::SECRET_USER, user)? {
        scope.rows.remove(table::SECRET_USER, user);
    }
    Ok(())
}
