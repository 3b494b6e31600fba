//! Staff, reports, suspensions, invitations to sign up, default rooms and changes of the community. One shard decides all
//! of them, so a command is always checked against the sender's current role.

mod community;
pub mod default_rooms;
mod reports;
pub mod sign_up_links;
mod suspension;
#[cfg(test)]
mod tests;

use madang_model::StorageError;
use madang_model::id::UserId;
use madang_model::row::{AuditAction, StaffRole, StaffRow, table};

use super::command_scope::{CommandScope, CommandStop};
use crate::command::{Authority, Refusal, StaffOp};

pub(super) use reports::end_quotes;

/// Applies one command.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    authority: Authority,
    op: &StaffOp,
) -> Result<(), CommandStop> {
    match op {
        StaffOp::Report { report, target, reason, note, context, is_unverified } => {
            let (reason, is_unverified) = (*reason, *is_unverified);
            let words = reports::ReportText { target, reason, note, context, is_unverified };
            Ok(reports::take_in(scope, *report, by, &words)?)
        }
        StaffOp::Move { report, to, note } => {
            let rank = rank(scope, by, authority)?;
            reports::advance(scope, *report, (by, rank), *to, note)
        }
        StaffOp::Appoint { user, role } => {
            admin(scope, by, authority)?;
            Ok(appoint(scope, by, user, *role)?)
        }
        StaffOp::StepDown { role, remaining } => {
            admin(scope, by, authority)?;
            let row = scope.rows.load(table::STAFF, remaining)?;
            if remaining == by || row.is_none_or(|row| row.role != StaffRole::Admin) {
                return Err(Refusal::OfStaff.into());
            }
            Ok(appoint(scope, by, by, *role)?)
        }
        StaffOp::Suspend { user, until, reason, for_ms } => {
            rank(scope, by, authority)?;
            suspension::suspend(scope, by, user, (*until, *for_ms, reason))
        }
        StaffOp::Restore(user) => {
            rank(scope, by, authority)?;
            suspension::restore(scope, by, user)
        }
        &StaffOp::Invite { secret, for_ms, uses_max, makes_admin } => {
            admin(scope, by, authority)?;
            sign_up_links::make(
                scope,
                by,
                sign_up_links::NewInvitation { secret, for_ms, uses_max, makes_admin },
            )
        }
        StaffOp::RevokeInvitation(link) => {
            admin(scope, by, authority)?;
            Ok(sign_up_links::revoke(scope, by, *link)?)
        }
        StaffOp::UseInvitation(secret) => sign_up_links::take(scope, by, secret),
        StaffOp::ReturnInvitation(link) => Ok(sign_up_links::give_back(scope, by, *link)?),
        StaffOp::SetDefaultRoom(room, to) => {
            admin(scope, by, authority)?;
            default_rooms::set(scope, by, room, *to)
        }
        StaffOp::ChangeCommunity { change, values, logo } => {
            admin(scope, by, authority)?;
            Ok(community::change(scope, by, *change, (values, logo.as_deref()))?)
        }
        StaffOp::NoteSettings { change, values } => {
            admin(scope, by, authority)?;
            Ok(community::note_settings(scope, by, *change, values)?)
        }
        StaffOp::ByKey { key, op } => {
            scope.key = Some(key.clone());
            decide(scope, by, authority, op)
        }
    }
}

/// Refuses a sender who is no admin.
fn admin(scope: &CommandScope<'_, '_>, by: &UserId, authority: Authority) -> Result<(), CommandStop> {
    if rank(scope, by, authority)? < StaffRole::Admin {
        return Err(Refusal::NotStaff.into());
    }
    Ok(())
}

/// The sender's staff role.
fn rank(scope: &CommandScope<'_, '_>, by: &UserId, authority: Authority) -> Result<StaffRole, CommandStop> {
    if authority == Authority::Named {
        return Ok(StaffRole::Admin);
    }
    // A key takes no report from the staff. Before format 13 all its commands were `Named`.
    if scope.key.is_some() {
        return Ok(StaffRole::Moderator);
    }
    let row = scope.rows.load(table::STAFF, by)?;
    Ok(row.ok_or(Refusal::NotStaff)?.role)
}

fn appoint(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    user: &UserId,
    role: Option<StaffRole>,
) -> Result<(), StorageError> {
    let known = scope.rows.load(table::STAFF, user)?;
    if known.map(|known| known.role) == role {
        return Ok(());
    }
    match role {
        Some(role) => {
            let row = StaffRow { role, at_ms: scope.at_ms, by: by.clone() };
            scope.rows.save(table::STAFF, user, &row)?;
        }
        None => scope.rows.remove(table::STAFF, user),
    }
    scope.audit(by, AuditAction::Appointed { user: user.clone(), role })
}
