//! Reset links, and the mail address to which they are sent. A user has at most one of each.
//!
//! Rows are removed only if they exist, so that commands from before format 12 write the same rows as ever.

use madang_model::StorageError;
use madang_model::id::{IdentityId, UserId};
use madang_model::row::{
    AuditAction, MailRow, OneTimeLink, ResetLinkMaker, ResetLinkRow, SessionRow, UserRow, table,
};

use super::account_row::{end, save};
use super::{identity, suspension};
use crate::command::{AccountLinkOp, Refusal};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::SessionEnd;

/// Whether a stored link opens the account, as far as the user's shard knows. An admin's right is in another shard.
pub fn opens(reset: &ResetLinkRow, account: &UserRow, hash: &[u8; 32], now_ms: u64) -> bool {
    let has_right = match &reset.maker {
        ResetLinkMaker::Device(session) => account.sessions.contains(session),
        ResetLinkMaker::Mail(_) | ResetLinkMaker::Admin { .. } | ResetLinkMaker::Operator(_) => true,
    };
    has_right && reset.link.opens(hash, now_ms)
}

/// Applies one command.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    op: &AccountLinkOp,
) -> Result<(), CommandStop> {
    let now_ms = scope.at_ms;
    match op {
        AccountLinkOp::MakeReset { hash, for_ms, maker } => {
            let link = OneTimeLink { hash: *hash, made_ms: now_ms, for_ms: *for_ms };
            make_reset(scope, user, &ResetLinkRow { link, maker: maker.clone() })?;
        }
        AccountLinkOp::UseReset { hash, new_hash, session, token_hash, device } => {
            let reset = scope.rows.load(table::RESET_LINK, user)?;
            let reset = reset.filter(|reset| opens(reset, &row, hash, now_ms)).ok_or(Refusal::LinkExpired)?;
            suspension::check(scope, user)?;
            if reset.maker.staff().is_some() {
                remove_mail(scope, user)?;
            }
            end_links(scope, user)?;
            end(scope, user, &std::mem::replace(&mut row.sessions, vec![*session]), SessionEnd::Revoked)?;
            let (token_hash, device, created_ms) = (*token_hash, device.clone(), now_ms);
            let opened = SessionRow {
                token_hash,
                device,
                created_ms,
                seen_ms: now_ms,
                scopes: None,
                late: None,
                ends_ms: None,
            };
            scope.rows.save(table::SESSION, (user, session), &opened)?;
            row.password_hash.clone_from(new_hash);
            save(scope, user, &row)?;
        }
        AccountLinkOp::SetMail { address, hash, for_ms, checked } => {
            if *checked != row.password_hash {
                return Err(Refusal::PasswordChanged.into());
            }
            remove_mail(scope, user)?;
            let link = Some(OneTimeLink { hash: *hash, made_ms: now_ms, for_ms: *for_ms });
            scope.rows.save(
                table::MAIL,
                user,
                &MailRow { address: address.clone(), is_confirmed: false, link },
            )?;
        }
        AccountLinkOp::ConfirmMail { hash } => {
            let mail = scope.rows.load(table::MAIL, user)?;
            let mail = mail.filter(|mail| mail.link.is_some_and(|link| link.opens(hash, now_ms)));
            let MailRow { address, .. } = mail.ok_or(Refusal::LinkExpired)?;
            confirm_mail(scope, user, address)?;
        }
        AccountLinkOp::SetIdentity { identity, subject, by } => {
            set_identity(scope, (user, row), identity, subject.as_deref(), by)?
        }
        AccountLinkOp::RemoveMail => remove_mail(scope, user)?,
        AccountLinkOp::ResetMailed { hash, for_ms } => {
            let reset = scope.rows.load(table::RESET_LINK, user)?;
            let reset = reset.filter(|reset| {
                matches!(reset.maker, ResetLinkMaker::Mail(_)) && reset.link.opens(hash, now_ms)
            });
            let ResetLinkRow { maker, .. } = reset.ok_or(Refusal::LinkExpired)?;
            let link = OneTimeLink { hash: *hash, made_ms: now_ms, for_ms: *for_ms };
            scope.rows.save(table::RESET_LINK, user, &ResetLinkRow { link, maker })?;
        }
    }
    Ok(())
}

fn set_identity(
    scope: &mut CommandScope<'_, '_>,
    (user, mut row): (&UserId, UserRow),
    id: &IdentityId,
    subject: Option<&str>,
    by: &UserId,
) -> Result<(), StorageError> {
    if !scope.rows.has(table::ACCOUNT_IDENTITY, user)? {
        identity::link(scope, user, id)?;
        identity::audit_subject(scope, user, subject, by)?;
    } else if !identity::belongs(scope, user, id)? {
        end(scope, user, &std::mem::take(&mut row.sessions), SessionEnd::Revoked)?;
        save(scope, user, &row)?;
        identity::relink(scope, user, id)?;
        identity::audit_subject(scope, user, subject, by)?;
    }
    identity::set_subject(scope, user, subject)
}

/// Stores a confirmed address for a user who has none.
pub(super) fn confirm_mail(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    address: String,
) -> Result<(), StorageError> {
    scope.rows.mark(table::MAIL_ADDRESS, (address.to_ascii_lowercase().as_str(), user));
    scope.rows.save(table::MAIL, user, &MailRow { address, is_confirmed: true, link: None })
}

fn make_reset(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    reset: &ResetLinkRow,
) -> Result<(), CommandStop> {
    if let ResetLinkMaker::Mail(address) = &reset.maker {
        let mail = scope.rows.load(table::MAIL, user)?;
        if !mail.is_some_and(|mail| mail.is_confirmed && mail.address == *address) {
            return Err(Refusal::LinkExpired.into());
        }
    }
    scope.rows.save(table::RESET_LINK, user, reset)?;
    if let Some(by) = reset.maker.staff() {
        scope.audit(by, AuditAction::ResetLinkMade { user: user.clone() })?;
    }
    Ok(())
}

/// Ends the links that were made before a change of the password.
pub(super) fn end_links(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    if scope.rows.has(table::RESET_LINK, user)? {
        scope.rows.remove(table::RESET_LINK, user);
    }
    match scope.rows.load(table::MAIL, user)? {
        Some(mail) if mail.link.is_some() => {
            scope.rows.save(table::MAIL, user, &MailRow { link: None, ..mail })
        }
        _ => Ok(()),
    }
}

/// Removes the mail address, and a reset link that was sent to it. The staff's help does so too: whoever has taken over
/// the account may have set the address.
pub(super) fn remove_mail(scope: &mut CommandScope<'_, '_>, user: &UserId) -> Result<(), StorageError> {
    let Some(mail) = scope.rows.load(table::MAIL, user)? else { return Ok(()) };
    scope.rows.remove(table::MAIL, user);
    scope.rows.remove(table::MAIL_ADDRESS, (mail.address.to_ascii_lowercase().as_str(), user));
    let reset = scope.rows.load(table::RESET_LINK, user)?;
    if reset.is_some_and(|reset| matches!(reset.maker, ResetLinkMaker::Mail(_))) {
        scope.rows.remove(table::RESET_LINK, user);
    }
    Ok(())
}
