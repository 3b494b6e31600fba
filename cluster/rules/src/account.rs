//! Commands on accounts: unique user names, sessions, profile, and the user's own settings.

pub(crate) mod account_row;
pub(super) mod bots;
#[cfg(test)]
mod bots_tests;
mod by_staff;
pub mod contacts;
#[cfg(test)]
mod contacts_tests;
pub(super) mod deletion;
#[cfg(test)]
mod deletion_tests;
mod displaced;
pub(super) mod files;
pub mod guard;
pub(super) mod identity;
#[cfg(test)]
mod identity_tests;
pub mod key_packages;
#[cfg(test)]
mod key_packages_tests;
mod left_rooms;
pub mod links;
#[cfg(test)]
mod links_tests;
mod list_entry;
pub(super) mod mentions;
#[cfg(test)]
mod mentions_tests;
pub mod notifications;
#[cfg(test)]
mod notifications_tests;
mod picture;
mod presence;
#[cfg(test)]
mod presence_tests;
pub mod revocation;
#[cfg(test)]
mod revocation_tests;
pub(super) mod room_list;
pub mod saved;
mod search_names;
mod second_factor;
#[cfg(test)]
mod second_factor_tests;
mod sections;
mod server;
#[cfg(test)]
mod server_tests;
pub(super) mod shelf;
pub(super) mod suspension;
#[cfg(test)]
mod suspension_tests;
#[cfg(test)]
mod tests;
pub mod ways_in;
#[cfg(test)]
mod ways_in_tests;

use madang_model::StorageError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{AccountState, SessionRow, Until, UserRow, table};

use super::command_scope::{CommandScope, CommandStop, end as end_of};
use crate::account::account_row::{end, mark_seen, save};
use crate::command::{AccountLinkOp, AccountOp, BotOp, NotificationOp, Refusal, Reply};
use crate::event::SessionEnd;

pub use server::SERVER_KEYS_MAX;

/// Applies one command. `None` stands for [`Reply::Done`].
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &AccountOp,
) -> Result<Option<Reply>, CommandStop> {
    if let AccountOp::Guarded { session, op } = op {
        return ways_in::decide(scope, (user, *session), op);
    }
    let known = scope.rows.load(table::USER, user)?;
    if let AccountOp::Server(op) = op {
        return server::decide(scope, (user, known), op).map(|()| None);
    }
    if let AccountOp::KeyPackages(op) = op {
        return key_packages::decide(scope, (user, known), op);
    }
    let is_for_server = matches!(
        op,
        AccountOp::SessionSeen(_)
            | AccountOp::Bot(BotOp::List { .. } | BotOp::Unlist(_) | BotOp::EndTokensOf(_))
    );
    if user.is_server() && !is_for_server {
        return Err(Refusal::NoUser.into());
    }
    if let Some(new) = new_account(op) {
        return create(scope, (user, known), new, op).map(|()| None);
    }
    if known.as_ref().is_some_and(UserRow::is_deleted) {
        return after_deletion(scope, user, op).map(|()| None);
    }
    let row = known.filter(|row| row.bot_owner().is_none() || !needs_password(op)).ok_or(Refusal::NoUser)?;
    second_factor::guard(scope, user, op, |scope, op| change(scope, (user, row), op))
}

/// Applies operations on the notifications of several users, each like a command of its own.
pub(super) fn decide_page(
    scope: &mut CommandScope<'_, '_>,
    page: &[(UserId, NotificationOp)],
) -> Result<(), CommandStop> {
    for (user, op) in page {
        match decide(scope, user, &AccountOp::Notification(op.clone())) {
            Ok(_) | Err(CommandStop::Refused(_)) => {}
            Err(failed) => return Err(failed),
        }
    }
    Ok(())
}

/// Applies an operation to an existing account.
fn change(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    op: &AccountOp,
) -> Result<Option<Reply>, CommandStop> {
    let hash_before = cfg!(debug_assertions).then(|| row.password_hash.clone());
    match op {
        AccountOp::SignUp { .. } | AccountOp::SignUpInvited { .. } | AccountOp::SignUpIdentity { .. } => {}
        AccountOp::Readmit { .. } | AccountOp::Server(_) | AccountOp::KeyPackages(_) => return Ok(None),
        AccountOp::OpenSession { .. } | AccountOp::OpenIdentitySession { .. } | AccountOp::LogIn { .. } => {
            if log_in(scope, (user, &mut row), op)? == SessionOpening::Repeated {
                return Ok(None);
            }
        }
        AccountOp::CloseSession(session) => return close(scope, (user, row), session).map(|()| None),
        AccountOp::WipeSession(session) => {
            displaced::mark_wiped(scope, user, session)?;
            return close(scope, (user, row), session).map(|()| None);
        }
        AccountOp::EndSession { session, by } => by_staff::end_session(scope, (user, &mut row), session, by)?,
        AccountOp::GivePassword { new_hash, by } => {
            by_staff::give_password(scope, (user, &mut row), new_hash, by)?;
        }
        AccountOp::SetPassword { old_hash, new_hash, keep } => {
            if row.password_hash != *old_hash {
                return Err(Refusal::PasswordChanged.into());
            }
            row.password_hash.clone_from(new_hash);
            let (kept, ended) = row.sessions.iter().partition(|session| *session == keep);
            row.sessions = kept;
            end(scope, user, &ended, SessionEnd::Revoked)?;
            links::end_links(scope, user)?;
        }
        AccountOp::RenewPassword { old_hash, new_hash } => {
            if row.password_hash != *old_hash && row.password_hash != *new_hash {
                return Err(Refusal::PasswordChanged.into());
            }
            row.password_hash.clone_from(new_hash);
        }
        AccountOp::SetProfile { display_name, names } => {
            row.display_name.clone_from(display_name);
            search_names::rename(scope, user, names)?;
        }
        AccountOp::SecondFactor(op) => second_factor::decide(scope, (user, &mut row), op)?,
        AccountOp::Guard(op) => return guard::decide(scope, (user, &row), op).map(|()| None),
        AccountOp::WithCode { .. } | AccountOp::Guarded { .. } => return Err(Refusal::WrongGroup.into()),
        AccountOp::SetPicture(picture) => picture::set(scope, (user, &mut row), picture.as_ref())?,
        AccountOp::SetRoom { room, quiet, pinned, quiet_for_ms } => {
            let for_ms = *quiet_for_ms;
            let quiet = for_ms.map_or(*quiet, |_| Some(end_of(scope.at_ms, Until::FOREVER, for_ms)));
            return room_list::set(scope, user, room, (quiet, *pinned)).map(|()| None);
        }
        AccountOp::SetSaved { room, seq, to } => {
            return saved::set(scope, user, (*room, *seq), *to).map(|()| None);
        }
        AccountOp::SetSections { version, sections } => {
            return sections::set(scope, user, *version, sections).map(|()| None);
        }
        AccountOp::Link(op) => return links::decide(scope, (user, row), op).map(|()| None),
        AccountOp::Contact(op) => return contacts::decide(scope, user, op).map(|()| None),
        AccountOp::SessionSeen(session) => return Ok(mark_seen(scope, user, session).map(|()| None)?),
        AccountOp::Notification(op) => return notifications::decide(scope, (user, &row), op),
        AccountOp::Bot(op) => return bots::decide(scope, (user, row), op).map(|()| None),
        AccountOp::Presence(op) => return presence::decide(scope, user, op).map(|()| None),
        AccountOp::Delete { checked, by } | AccountOp::Erase { checked, by } => {
            let delete =
                if matches!(op, AccountOp::Erase { .. }) { deletion::erase } else { deletion::delete };
            return delete(scope, (user, row), checked.as_deref(), by.as_ref()).map(|()| None);
        }
    }
    ways_in::assert_password_guarded(op, hash_before.as_deref(), &row);
    save(scope, user, &row)?;
    Ok(None)
}

/// Ends a session, if it is open.
fn close(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    session: &SessionId,
) -> Result<(), CommandStop> {
    if row.sessions.contains(session) {
        row.sessions.retain(|open| open != session);
        end(scope, user, &[*session], SessionEnd::Revoked)?;
        save(scope, user, &row)?;
    }
    Ok(())
}

/// What may still happen to a deleted account: the same deletion again, the end of what waited for its devices, a
/// readmission, and the loss of its identity.
fn after_deletion(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    op: &AccountOp,
) -> Result<(), CommandStop> {
    match op {
        AccountOp::Delete { .. } => Ok(()),
        AccountOp::Erase { .. } if deletion::is_erased(scope, user)? => Ok(()),
        AccountOp::Readmit { by } => identity::readmit(scope, user, by),
        AccountOp::Link(AccountLinkOp::SetIdentity { identity, subject: None, by }) => {
            if identity::relink(scope, user, identity)? {
                identity::audit_subject(scope, user, None, by)?;
            }
            Ok(())
        }
        AccountOp::Notification(NotificationOp::Tried { subject, .. }) => {
            Ok(notifications::forget(scope, user, subject)?)
        }
        AccountOp::Notification(NotificationOp::Delivered(delivery)) => {
            Ok(notifications::forget(scope, user, &delivery.subject)?)
        }
        _ => Err(Refusal::NoUser.into()),
    }
}

/// What stands for the hash of an account without a password. No password fits.
pub const NO_PASSWORD: &str = "";

/// Whether it is only for accounts with a password, which bots have not.
fn needs_password(op: &AccountOp) -> bool {
    if let AccountOp::LogIn { open, .. } = op {
        return needs_password(open);
    }
    matches!(
        op,
        AccountOp::OpenSession { .. }
            | AccountOp::SetPassword { .. }
            | AccountOp::GivePassword { .. }
            | AccountOp::SecondFactor(_)
            | AccountOp::WithCode { .. }
            | AccountOp::RenewPassword { .. }
            | AccountOp::Link(_)
    )
}

/// Display name, password hash, search names and state of a new account.
type NewAccount<'a> = (&'a str, &'a str, &'a [String], AccountState);

/// What a sign-up creates. `None` for all other operations.
fn new_account(op: &AccountOp) -> Option<NewAccount<'_>> {
    match op {
        AccountOp::SignUp { display_name, password_hash, names } => {
            Some((display_name.as_str(), password_hash.as_str(), names.as_slice(), AccountState::Open))
        }
        AccountOp::SignUpInvited { display_name, password_hash, names, invitation } => {
            let state = AccountState::Invited(*invitation);
            Some((display_name.as_str(), password_hash.as_str(), names.as_slice(), state))
        }
        AccountOp::Bot(BotOp::Create { owner, display_name, names }) => {
            let state = AccountState::Bot { owner: owner.clone() };
            Some((display_name.as_str(), NO_PASSWORD, names.as_slice(), state))
        }
        AccountOp::SignUpIdentity { display_name, names, .. } => {
            Some((display_name.as_str(), NO_PASSWORD, names.as_slice(), AccountState::Open))
        }
        _ => None,
    }
}

/// Creates the account. If it is that of an identity, repeating this changes nothing.
fn create(
    scope: &mut CommandScope<'_, '_>,
    (user, known): (&UserId, Option<UserRow>),
    new: NewAccount<'_>,
    op: &AccountOp,
) -> Result<(), CommandStop> {
    let AccountOp::SignUpIdentity { identity, .. } = op else {
        return sign_up(scope, (user, known), new);
    };
    if identity::belongs(scope, user, identity)? {
        return Ok(());
    }
    sign_up(scope, (user, known), new)?;
    Ok(identity::link(scope, user, identity)?)
}

/// Creates the account, unless somebody has or had the user name. Creating a bot again changes nothing.
fn sign_up(
    scope: &mut CommandScope<'_, '_>,
    (user, known): (&UserId, Option<UserRow>),
    (display_name, password_hash, names, state): NewAccount<'_>,
) -> Result<(), CommandStop> {
    if let Some(known) = known {
        let is_same_bot = known.bot_owner().is_some() && known.state == state;
        return if is_same_bot { Ok(()) } else { Err(Refusal::UserExists.into()) };
    }
    let (display_name, password_hash) = (display_name.to_owned(), password_hash.to_owned());
    let (created_ms, sessions, picture) = (scope.at_ms, Vec::new(), None);
    let row = UserRow { display_name, password_hash, created_ms, sessions, state, picture, custom: None };
    save(scope, user, &row)?;
    Ok(search_names::rename(scope, user, names)?)
}

/// Whether a login opened a session.
#[derive(PartialEq, Eq)]
enum SessionOpening {
    Done,
    /// It was open.
    Repeated,
}

/// Logs a device in, if its user may. The caller saves the user's row.
fn log_in(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    op: &AccountOp,
) -> Result<SessionOpening, CommandStop> {
    let (op, in_use) = match op {
        AccountOp::LogIn { open, in_use } => (&**open, Some(in_use.as_slice())),
        _ => (op, None),
    };
    let (session, token_hash, device, sessions_max, (created_ms, kept_ms)) = match op {
        AccountOp::OpenSession { session, token_hash, device, sessions_max, checked } => {
            if checked.as_ref().is_some_and(|checked| *checked != row.password_hash) {
                return Err(Refusal::PasswordChanged.into());
            }
            (session, token_hash, device, sessions_max, (scope.at_ms, None))
        }
        AccountOp::OpenIdentitySession {
            identity,
            session,
            token_hash,
            device,
            sessions_max,
            issued_ms,
            keeps_time,
        } => {
            identity::check(scope, user, (identity, session, *issued_ms))?;
            if row.sessions.contains(session) {
                identity::take_token(scope, user, (session, *issued_ms))?;
            }
            let times = (scope.at_ms.min(*issued_ms), keeps_time.then_some(*issued_ms));
            (session, token_hash, device, sessions_max, times)
        }
        _ => return Err(Refusal::WrongGroup.into()),
    };
    let is_open = row.sessions.contains(session);
    if !is_open {
        suspension::check(scope, user)?;
    }
    let late = kept_ms.map_or(Ok(None), |issued_ms| identity::keep_time(scope, user, issued_ms))?;
    if is_open {
        return Ok(SessionOpening::Repeated);
    }
    let (token_hash, device) = (*token_hash, device.clone());
    let opened = SessionRow {
        token_hash,
        device,
        created_ms,
        seen_ms: scope.at_ms,
        scopes: None,
        late,
        ends_ms: None,
    };
    open(scope, (user, row), (session, &opened), (*sessions_max, in_use))?;
    Ok(SessionOpening::Done)
}

/// Adds a session. If there are too many, those end that were unused longest; without `in_use`, the oldest ones.
fn open(
    scope: &mut CommandScope<'_, '_>,
    (user, row): (&UserId, &mut UserRow),
    (session, opened): (&SessionId, &SessionRow),
    (sessions_max, in_use): (u16, Option<&[SessionId]>),
) -> Result<(), StorageError> {
    scope.rows.save(table::SESSION, (user, session), opened)?;
    let excess = (row.sessions.len() + 1).saturating_sub(usize::from(sessions_max).max(1));
    let ended: Vec<SessionId> = match in_use {
        Some(in_use) => displaced::choose(scope, (user, session), (row.sessions.as_slice(), in_use), excess)?,
        None => row.sessions.iter().take(excess).copied().collect(),
    };
    row.sessions.retain(|open| !ended.contains(open));
    row.sessions.push(*session);
    end(scope, user, &ended, SessionEnd::DeviceLimit)
}
