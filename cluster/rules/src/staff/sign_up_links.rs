//! Invitations to sign up. The staff shard counts their uses, so that each counts once, whichever node is asked.
//!
//! A use is taken before the account is created in the user's shard. Whoever finds the user name taken by then
//! gives it back; whoever tries again with the same user name takes no further use.

use madang_model::StorageError;
use madang_model::id::{LinkId, LinkSecret, UserId};
use madang_model::row::table::{SignUpLink, TableKey};
use madang_model::row::{AuditAction, LinksRow, RoomLink, SweepRow, Until, table};

use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop, end};
use crate::event::ShardEvent;
use crate::room::links::link_id;

/// The most valid invitations at a time.
pub const INVITATIONS_MAX: u64 = 200;

/// The invitation with this secret, if it admits one more person.
pub fn admitting<'a>(links: &'a LinksRow, secret: &LinkSecret, now_ms: u64) -> Result<&'a RoomLink, Refusal> {
    let id = link_id(secret);
    let link = links.links.iter().find(|link| link.id == id).ok_or(Refusal::InvitationUnknown)?;
    if !link.until.holds(now_ms) {
        return Err(Refusal::InvitationExpired);
    }
    if link.is_open(now_ms) { Ok(link) } else { Err(Refusal::InvitationUsedUp) }
}

/// The fields of [`crate::command::StaffOp::Invite`].
pub(super) struct NewInvitation {
    pub(super) secret: LinkSecret,
    pub(super) for_ms: Option<u64>,
    pub(super) uses_max: Option<u32>,
    pub(super) makes_admin: bool,
}

/// Makes an invitation. If there are too many, those that admit nobody any more make room.
pub(super) fn make(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    NewInvitation { secret, for_ms, uses_max, makes_admin }: NewInvitation,
) -> Result<(), CommandStop> {
    let id = link_id(&secret);
    let mut row = load(scope)?;
    if row.links.iter().any(|link| link.id == id) {
        return Ok(());
    }
    if row.links.len() as u64 >= INVITATIONS_MAX {
        let now_ms = scope.at_ms;
        let (open, over): (Vec<_>, Vec<_>) = row.links.into_iter().partition(|link| link.is_open(now_ms));
        if over.is_empty() {
            return Err(Refusal::TooMany { what: "invitations".to_owned(), max: INVITATIONS_MAX }.into());
        }
        row.links = open;
        for link in over {
            sweep_uses(scope, link.id)?;
        }
    }
    let until = end(scope.at_ms, Until::FOREVER, for_ms);
    let made_ms = scope.at_ms;
    row.links.push(RoomLink {
        id,
        secret,
        by: by.clone(),
        made_ms,
        until,
        uses_max,
        uses: 0,
        signs_up: false,
        makes_admin,
        watch: None,
    });
    save(scope, &row)?;
    Ok(scope.audit(by, AuditAction::Invited { link: id })?)
}

/// Revokes an invitation. Revoking an unknown one succeeds.
pub(super) fn revoke(
    scope: &mut CommandScope<'_, '_>,
    by: &UserId,
    link: LinkId,
) -> Result<(), StorageError> {
    let mut row = load(scope)?;
    let before = row.links.len();
    row.links.retain(|known| known.id != link);
    if row.links.len() == before {
        return Ok(());
    }
    save(scope, &row)?;
    sweep_uses(scope, link)?;
    scope.audit(by, AuditAction::InvitationRevoked { link })
}

/// Takes a use for this user name, which counts once.
pub(super) fn take(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    secret: &LinkSecret,
) -> Result<(), CommandStop> {
    let id = link_id(secret);
    let mut row = load(scope)?;
    let key = (SignUpLink(id), user);
    if scope.rows.has(table::SIGN_UP_USE, key)? && row.links.iter().any(|link| link.id == id) {
        return Ok(());
    }
    admitting(&row, secret, scope.at_ms)?;
    for link in row.links.iter_mut().filter(|link| link.id == id) {
        link.uses += 1;
    }
    scope.rows.mark(table::SIGN_UP_USE, key);
    Ok(save(scope, &row)?)
}

/// Gives the use of this user name back, if there is one.
pub(super) fn give_back(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    link: LinkId,
) -> Result<(), StorageError> {
    let key = (SignUpLink(link), user);
    if !scope.rows.has(table::SIGN_UP_USE, key)? {
        return Ok(());
    }
    scope.rows.remove(table::SIGN_UP_USE, key);
    let mut row = load(scope)?;
    for link in row.links.iter_mut().filter(|known| known.id == link) {
        link.uses = link.uses.saturating_sub(1);
    }
    save(scope, &row)
}

fn load(scope: &CommandScope<'_, '_>) -> Result<LinksRow, StorageError> {
    Ok(scope.rows.load(table::SIGN_UP_LINKS, ())?.unwrap_or_default())
}

fn save(scope: &mut CommandScope<'_, '_>, row: &LinksRow) -> Result<(), StorageError> {
    scope.rows.save(table::SIGN_UP_LINKS, (), row)
}

/// Deletes the record of who signed up with a deleted invitation.
fn sweep_uses(scope: &mut CommandScope<'_, '_>, link: LinkId) -> Result<(), StorageError> {
    scope.rows.save(table::SWEEP, &SignUpLink(link).key_prefix(), &SweepRow { since_ms: scope.at_ms })?;
    scope.tell(ShardEvent::Sweep);
    Ok(())
}
