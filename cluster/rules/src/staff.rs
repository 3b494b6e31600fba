//! Staff, reports, suspensions, invitations to sign up and default rooms. One shard decides all of them, so a command is
//! always checked against the sender's current role.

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

/// Applies one command.
pub(super) fn decide(
    turn: &mut CommandScope<'_, '_>,
    by: &UserId,
    standing: Authority,
    op: &StaffOp,
) -> Result<(), CommandStop> {
    match op {
        StaffOp::Report { report, target, reason, note, context } => {
            let words = reports::ReportText { target, reason: *reason, note, context };
            Ok(reports::take_in(turn, *report, by, &words)?)
        }
        StaffOp::Move { report, to, note } => {
            let rank = rank(turn, by, standing)?;
            reports::advance(turn, *report, (by, rank), *to, note)
        }
        StaffOp::Appoint { user, role } => {
            admin(turn, by, standing)?;
            Ok(appoint(turn, by, user, *role)?)
        }
        StaffOp::Suspend { user, until, reason, for_ms } => {
            rank(turn, by, standing)?;
            suspension::suspend(turn, by, user, (*until, *for_ms, reason))
        }
        StaffOp::Restore(user) => {
            rank(turn, by, standing)?;
            Ok(suspension::restore(turn, by, user)?)
        }
        StaffOp::Invite { secret, for_ms, uses_max } => {
            admin(turn, by, standing)?;
            sign_up_links::make(turn, by, *secret, (*for_ms, *uses_max))
        }
        StaffOp::RevokeInvitation(link) => {
            admin(turn, by, standing)?;
            Ok(sign_up_links::revoke(turn, by, *link)?)
        }
        StaffOp::UseInvitation(secret) => sign_up_links::take(turn, by, secret),
        StaffOp::ReturnInvitation(link) => Ok(sign_up_links::give_back(turn, by, *link)?),
        StaffOp::SetDefaultRoom(room, to) => {
            admin(turn, by, standing)?;
            default_rooms::set(turn, by, room, *to)
        }
    }
}

/// Refuses a sender who is no admin.
fn admin(turn: &CommandScope<'_, '_>, by: &UserId, standing: Authority) -> Result<(), CommandStop> {
    if rank(turn, by, standing)? < StaffRole::Admin {
        return Err(Refusal::NotStaff.into());
    }
    Ok(())
}

/// The sender's staff role.
fn rank(turn: &CommandScope<'_, '_>, by: &UserId, standing: Authority) -> Result<StaffRole, CommandStop> {
    if standing == Authority::Named {
        return Ok(StaffRole::Admin);
    }
    let row = turn.rows.load(table::STAFF, by)?;
    Ok(row.ok_or(Refusal::NotStaff)?.role)
}

fn appoint(
    turn: &mut CommandScope<'_, '_>,
    by: &UserId,
    user: &UserId,
    role: Option<StaffRole>,
) -> Result<(), StorageError> {
    let known = turn.rows.load(table::STAFF, user)?;
    if known.map(|known| known.role) == role {
        return Ok(());
    }
    match role {
        Some(role) => {
            let row = StaffRow { role, at_ms: turn.at_ms, by: by.clone() };
            turn.rows.save(table::STAFF, user, &row)?;
        }
        None => turn.rows.remove(table::STAFF, user),
    }
    turn.audit(by, AuditAction::Appointed { user: user.clone(), role })
}
