//! Rebuilds the accounts that damage has cost rows. A missing row often means that something is allowed, so a row that may be
//! lost is replaced with its strictest value.

use std::collections::{BTreeMap, BTreeSet};

use madang_model::StorageError;
use madang_model::id::{IdentityId, SessionId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::table::id;
use madang_model::row::{
    AccountState, BlockRow, Blocked, BotsRow, ContactSettingsRow, Findable, IdentityRow, PresenceRow,
    ReadPrivacy, Relation, RoomRow, Row, SuspendedRow, SuspensionRow, Until, UserRow, Visibility, table,
};

use super::accounts::reserve;
use super::{Losses, Reconciler, Repair, split_room, split_user, unreadable};
use crate::account::{NO_PASSWORD, identity};
use crate::direct_room::blocks_room;

const UNKNOWN_SUSPENSION: &str = "A damaged disk has lost whether this account was suspended";

/// Comes before effects are delivered, which need the accounts.
pub(super) fn rebuild(all: &mut Reconciler<'_>, losses: &Losses) -> Result<(), StorageError> {
    if losses.accounts.is_empty() {
        return Ok(());
    }
    let mut owners = BTreeMap::new();
    all.each(id::BOTS, |_, key, row| {
        let (owner, bots) = (split_user(key)?.0, BotsRow::decode(row)?.bots.into_iter());
        owners.extend(bots.filter(|bot| losses.of_account(bot, id::USER)).map(|bot| (bot, owner.clone())));
        Ok(())
    })?;
    // A deleted account stays only in its direct rooms.
    let mut members = BTreeSet::new();
    all.each(id::MEMBER, |all, key, _| {
        let (room, user) = split_room(key)?;
        let user = split_user(user)?.0;
        if losses.of_account(&user, id::USER) && all.room(&room)?.is_some_and(|row| row.pair.is_none()) {
            members.insert(user);
        }
        Ok(())
    })?;
    for name in losses.accounts.keys() {
        let user = split_user(name.as_bytes())?.0;
        if all.account(&user)?.is_none() {
            lost_account(all, &user, owners.remove(&user), &members)?;
        }
        if let Some(account) = all.account(&user)?.filter(|row| !row.is_deleted() && !user.is_server()) {
            restrict(all, losses, &user, account)?;
        }
    }
    link_identities(all, losses)
}

/// An identity also names a user while it tries a name that is taken. So an account is linked only to the only one.
fn link_identities(all: &mut Reconciler<'_>, losses: &Losses) -> Result<(), StorageError> {
    let mut naming: BTreeMap<UserId, Vec<IdentityId>> = BTreeMap::new();
    all.each(id::IDENTITY, |_, key, row| {
        let user = IdentityRow::decode(row)?.user;
        let is_locked =
            [id::USER, id::SECOND_FACTOR].into_iter().any(|table| losses.of_account(&user, table));
        if losses.of_account(&user, id::ACCOUNT_IDENTITY) && !is_locked && !losses.has_table(id::IDENTITY) {
            naming.entry(user).or_default().push(IdentityId(key.try_into().map_err(|_| unreadable(key))?));
        }
        Ok(())
    })?;
    for (user, identities) in naming {
        if let [identity] = *identities
            && all
                .account(&user)?
                .is_some_and(|row| row.password_hash == NO_PASSWORD && row.bot_owner().is_none())
            && !all.has(table::ACCOUNT_IDENTITY, &user)?
        {
            all.change(all.slots.of_user(&user), |scope| Ok(identity::link(scope, &user, &identity)?))?;
        }
    }
    Ok(())
}

/// Brings back an account that was in use, without a password. Any other may have been deleted, and only its name is kept.
fn lost_account(
    all: &mut Reconciler<'_>,
    user: &UserId,
    owner: Option<UserId>,
    members: &BTreeSet<UserId>,
) -> Result<(), StorageError> {
    let mut is_used = user.is_server() || members.contains(user) || all.has(table::CONTACT_SETTINGS, user)?;
    all.each_of(table::USER_ROOM, user, |_, _, entry| {
        is_used |= entry.state.is_some();
        Ok(())
    })?;
    if !is_used || all.has(table::DELETED_ACCOUNT, user)? {
        return reserve(all, user);
    }
    // Only the server keys are left.
    let mut sessions = Vec::new();
    all.each_of(table::SESSION, user, |_, key, _| {
        split_room(key).map(|(id, _)| sessions.push(SessionId(id.0)))
    })?;
    let row = UserRow {
        display_name: user.to_string(),
        password_hash: NO_PASSWORD.to_owned(),
        created_ms: all.now_ms,
        sessions,
        state: owner.map_or(AccountState::Open, |owner| AccountState::Bot { owner }),
        picture: None,
        custom: None,
    };
    all.count(Repair::Rebuilt);
    all.save(table::USER, user, &row)
}

fn restrict(
    all: &mut Reconciler<'_>,
    losses: &Losses,
    user: &UserId,
    account: UserRow,
) -> Result<(), StorageError> {
    let is_lost = |table| losses.of_account(user, table);
    if is_lost(id::USER) || is_lost(id::SECOND_FACTOR) {
        all.count(Repair::LockedAccount);
        all.save(table::USER, user, &UserRow { password_hash: NO_PASSWORD.to_owned(), ..account })?;
    }
    // A reset link by mail would need no second factor.
    if let Some(mail) = all.load(table::MAIL, user)?.filter(|_| is_lost(id::SECOND_FACTOR)) {
        all.remove(table::MAIL, user)?;
        all.remove(table::MAIL_ADDRESS, (mail.address.to_ascii_lowercase().as_str(), user))?;
    }
    if is_lost(id::PRESENCE) && !all.has(table::PRESENCE, user)? {
        all.save(
            table::PRESENCE,
            user,
            &PresenceRow { visibility: Visibility::Invisible, ..Default::default() },
        )?;
    }
    if is_lost(id::CONTACT_SETTINGS) && !all.has(table::CONTACT_SETTINGS, user)? {
        let findable =
            if all.has(table::NAME, (user.as_str(), user))? { Findable::Yes } else { Findable::No };
        let row = ContactSettingsRow { reading: ReadPrivacy::Private, findable, ..Default::default() };
        all.save(table::CONTACT_SETTINGS, user, &row)?;
    }
    Ok(())
}

/// Takes lost suspensions and blocks from their copies, which would otherwise follow the loss.
pub(super) fn keep_restrictions(all: &mut Reconciler<'_>, losses: &Losses) -> Result<(), StorageError> {
    if losses.is_empty() {
        return Ok(());
    }
    all.each(id::ROOM, |all, key, row| {
        let row = RoomRow::decode(row)?;
        let Some((lesser, greater)) = &row.pair else { return Ok(()) };
        let copy =
            all.load(table::DIRECT_BLOCKS, &blocks_room(&split_room(key)?.0, &row))?.unwrap_or_default();
        for (key, (blocked, version)) in [((lesser, greater), copy.lesser), ((greater, lesser), copy.greater)]
        {
            let is_lost = losses.of_account(key.0, id::BLOCK) && !all.has(table::BLOCK, key)?;
            if is_lost && version > 0 && !all.is_deleted(key.0)? {
                all.save(table::BLOCK, key, &BlockRow { blocked, version, at_ms: all.now_ms })?;
            }
        }
        Ok(())
    })?;
    all.each(id::USER, |all, key, _| {
        let user = split_user(key)?.0;
        if user.is_server() {
            return Ok(());
        }
        if losses.has_table(id::SUSPENSION) && !all.has(table::SUSPENSION, &user)? {
            keep_suspension(all, losses, &user)?;
        }
        count_and_list(all, losses, &user)
    })
}

fn keep_suspension(all: &mut Reconciler<'_>, losses: &Losses, user: &UserId) -> Result<(), StorageError> {
    // A shard names only its own users.
    let may_be_lost =
        losses.of_account(user, id::SUSPENSION) || all.slots.of_user(user) != all.slots.staff_shard();
    let (until, reason) = match all.load(table::SUSPENDED, user)? {
        Some(SuspendedRow { until, reason, .. }) if until.holds(all.now_ms) => (until, reason),
        None if may_be_lost && losses.of_account(user, id::SUSPENDED) && !all.has(table::STAFF, user)? => {
            (Until::FOREVER, UNKNOWN_SUSPENSION.to_owned())
        }
        _ => return Ok(()),
    };
    let by = split_user(OPERATOR_NAME.as_bytes())?.0;
    all.count(Repair::Staff);
    all.save(table::SUSPENSION, user, &SuspensionRow { by, at_ms: all.now_ms, until, reason })
}

/// Counts a user's contacts and blocks again, without which a deletion never ends, and lets searches find the user.
fn count_and_list(all: &mut Reconciler<'_>, losses: &Losses, user: &UserId) -> Result<(), StorageError> {
    let mut row = all.load(table::CONTACT_SETTINGS, user)?.unwrap_or_default();
    if [id::CONTACT, id::BLOCK, id::CONTACT_SETTINGS].into_iter().any(|table| losses.of_account(user, table))
    {
        (row.contacts, row.blocks) = (0, 0);
        all.each_of(table::CONTACT, user, |_, _, contact| {
            row.contacts += u32::from(contact.relation() != Relation::None);
            Ok(())
        })?;
        all.each_of(table::BLOCK, user, |_, _, block| {
            row.blocks += u32::from(block.blocked == Blocked::Yes);
            Ok(())
        })?;
        if !all.is_deleted(user)? || all.has(table::DELETED_ACCOUNT, user)? {
            all.save(table::CONTACT_SETTINGS, user, &row)?;
        }
    }
    let index = if row.findable == Findable::Yes { table::NAME } else { table::HIDDEN_NAME };
    if (losses.has_table(index.into()) || losses.of_account(user, id::CONTACT_SETTINGS))
        && !all.is_deleted(user)?
    {
        for name in row.names.iter().map(String::as_str).chain([user.as_str()]) {
            all.write(index.row_key((name, user)), Some(Vec::new()))?;
        }
    }
    Ok(())
}
