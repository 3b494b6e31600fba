//! Names, identities, bots, the staff and suspensions.

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::{
    AccountIdentityRow, AccountState, BotsRow, Effect, EventRow, ReportRow, Row, SuspendedRow, SuspensionRow,
    SweepRow, Until, UserRow, table,
};

use super::{Reconciler, Repair, split_user};
use crate::account::identity;

/// The tables whose keys have a user name, and how many bytes come before it.
const NAMES_IN_KEYS: [(u8, usize); 12] = [
    (table::id::MEMBER, 16),
    (table::id::BAN, 16),
    (table::id::FORMER_MEMBER, 16),
    (table::id::BROUGHT_IN, 16),
    (table::id::FILE_TOTAL, 16),
    (table::id::MY_REACTIONS, 16),
    (table::id::VOTE, 24),
    (table::id::LINK_USE, 32),
    (table::id::SIGN_UP_USE, 17),
    (table::id::STAFF, 0),
    (table::id::SUSPENSION, 0),
    (table::id::OWN_WEBHOOK, 0),
];
/// How many names are remembered as checked. The authors of one room repeat.
const CHECKED_MAX: usize = 10_000;

pub(super) fn reconcile(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    reserve_names(all)?;
    all.each(table::id::ACCOUNT_IDENTITY, link_identity)?;
    keep_later_suspensions(all)?;
    all.each(table::id::SUSPENSION, copy_suspension)?;
    all.each(table::id::SUSPENDED, copy_suspension)?;
    all.each(table::id::USER, follow_owner)?;
    all.each(table::id::BOTS, unlist_lost_bots)?;
    all.each(table::id::STAFF, |all, key, _| {
        if all.is_deleted(&split_user(key)?.0)? {
            all.count(Repair::Staff);
            all.remove(table::STAFF.by_bytes(), key)?;
        }
        Ok(())
    })
}

/// Whoever signed up with a name whose account is lost would get the rooms, the messages and the roles of that account.
fn reserve_names(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    for (table, before) in NAMES_IN_KEYS {
        all.each(table, |all, key, _| reserve(all, &split_user(key.get(before..).unwrap_or_default())?.0))?;
    }
    for table in [table::id::CONTACT, table::id::BLOCK] {
        all.each(table, |all, key, _| {
            let (user, other) = split_user(key)?;
            reserve(all, &user)?;
            reserve(all, &split_user(other)?.0)
        })?;
    }
    all.each(table::id::ROOM_LOG, |all, _, row| {
        let event = EventRow::decode(row)?;
        event.removed_user().into_iter().chain([&event.user]).try_for_each(|user| reserve(all, user))
    })?;
    all.each(table::id::REPORT, |all, _, row| reserve(all, &ReportRow::decode(row)?.by))?;
    all.each(table::id::USER, |all, _, row| {
        UserRow::decode(row)?.bot_owner().map_or(Ok(()), |owner| reserve(all, owner))
    })
}

/// Gives a name without an account a deleted one. The new cluster takes it out of its rooms, as after any deletion.
pub(super) fn reserve(all: &mut Reconciler<'_>, user: &UserId) -> Result<(), StorageError> {
    if all.checked.len() >= CHECKED_MAX {
        all.checked.clear();
    }
    let is_special = user.is_server() || *user == UserId::of_webhooks() || user.as_str() == OPERATOR_NAME;
    if is_special || !all.checked.insert(user.clone()) || all.account(user)?.is_some() {
        return Ok(());
    }
    let row = UserRow {
        display_name: String::new(),
        password_hash: String::new(),
        created_ms: 0,
        sessions: Vec::new(),
        state: AccountState::Deleted { at_ms: 0 },
        picture: None,
        custom: None,
    };
    all.count(Repair::ReservedName);
    all.save(table::USER, user, &row)?;
    all.save(table::DELETED_ACCOUNT, user, &SweepRow { since_ms: all.now_ms })
}

/// An identity names the newest account that was created for it. One that names somebody else's account stays as it is:
/// an import has assigned it.
fn link_identity(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let (user, id) = (split_user(key)?.0, AccountIdentityRow::decode(row)?.identity);
    let Some(account) = all.account(&user)? else { return Ok(()) };
    let named = all.load(table::IDENTITY, &id)?.map(|row| row.user);
    if named.as_ref() == Some(&user) {
        return Ok(());
    }
    let mut tokens_until_ms = None;
    if let Some(named) = &named
        && let Some(other) = all.account(named)?
        && other.state != (AccountState::Deleted { at_ms: 0 })
    {
        let link = all.load(table::ACCOUNT_IDENTITY, named)?;
        if link.is_none_or(|link| link.identity != id) || other.created_ms >= account.created_ms {
            return Ok(());
        }
        if let AccountState::Deleted { at_ms } = other.state {
            tokens_until_ms = Some(at_ms);
        }
    }
    all.count(Repair::Identity);
    all.change(all.slots.of_identity(&id), |scope| {
        Ok(identity::name(scope, &id, &user, (named.as_ref(), tokens_until_ms))?)
    })
}

/// Gives the staff's shard the decisions that it has lost, from the copies of users and of their bots. Its counter is raised
/// to their versions, or these users would drop its next decisions.
fn keep_later_suspensions(all: &mut Reconciler<'_>) -> Result<(), StorageError> {
    all.each(table::id::OWNER_SUSPENDED, |all, key, row| {
        let Some(AccountState::Bot { owner }) = all.account(&split_user(key)?.0)?.map(|row| row.state) else {
            return Ok(());
        };
        all.apply(Effect::Suspended { user: owner, now: SuspendedRow::decode(row)? })
    })?;
    let staff = all.slots.staff_shard();
    let (known, by) = (all.counters(staff)?.audit, split_user(OPERATOR_NAME.as_bytes())?.0);
    all.each(table::id::SUSPENDED, |all, key, row| {
        let SuspendedRow { until, reason, version, .. } = SuspendedRow::decode(row)?;
        if version <= known {
            return Ok(());
        }
        all.count(Repair::Staff);
        all.change(staff, |scope| {
            scope.counters.audit = scope.counters.audit.max(version);
            if until.holds(scope.at_ms) {
                // Nobody is suspended while on the staff, so the dismissal is lost too.
                scope.rows.remove(table::STAFF.by_bytes(), key);
                let row = SuspensionRow { by: by.clone(), at_ms: scope.at_ms, until, reason };
                scope.rows.save(table::SUSPENSION.by_bytes(), key, &row)?;
            } else {
                scope.rows.remove(table::SUSPENSION.by_bytes(), key);
            }
            Ok(())
        })
    })
}

/// Makes the user's copy say what the staff has decided.
fn copy_suspension(all: &mut Reconciler<'_>, key: &[u8], _: &[u8]) -> Result<(), StorageError> {
    let decided = all.load(table::SUSPENSION.by_bytes(), key)?;
    let (until, reason) = decided.map_or((Until::OVER, String::new()), |row| (row.until, row.reason));
    let copy = all.load(table::SUSPENDED.by_bytes(), key)?.unwrap_or_default();
    if copy.until == until || !copy.until.max(until).holds(all.now_ms) {
        return Ok(());
    }
    let (staff, user) = (all.slots.staff_shard(), split_user(key)?.0);
    all.count(Repair::Staff);
    all.change(staff, |scope| {
        scope.counters.audit += 1;
        Ok(())
    })?;
    let version = all.counters(staff)?.audit;
    all.apply(Effect::Suspended { user, now: SuspendedRow { until, reason, version, at_ms: 0 } })
}

/// A bot is deleted or suspended with its owner, and is in its owner's list.
fn follow_owner(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let AccountState::Bot { owner } = UserRow::decode(row)?.state else { return Ok(()) };
    let bot = split_user(key)?.0;
    if all.is_deleted(&owner)? {
        all.count(Repair::Bot);
        return all.apply(Effect::OwnerDeleted { bot, owner });
    }
    let mut list = all.load(table::BOTS, &owner)?.unwrap_or_default();
    if !list.bots.contains(&bot) {
        list.bots.push(bot.clone());
        all.count(Repair::Bot);
        all.save(table::BOTS, &owner, &list)?;
    }
    let suspended = all.load(table::SUSPENDED, &owner)?;
    suspended.map_or(Ok(()), |now| all.apply(Effect::OwnerSuspended { bot, now }))
}

fn unlist_lost_bots(all: &mut Reconciler<'_>, key: &[u8], row: &[u8]) -> Result<(), StorageError> {
    let owner = split_user(key)?.0;
    for bot in BotsRow::decode(row)?.bots {
        if all.account(&bot)?.is_none_or(|row| row.bot_owner() != Some(&owner)) {
            all.count(Repair::Bot);
            all.apply(Effect::BotDeleted { bot, owner: owner.clone() })?;
        }
    }
    Ok(())
}
