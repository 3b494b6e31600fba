//! Invitation links: whoever has the secret may join, as long as the link's creator has the right to invite.

use madang_model::StorageError;
use madang_model::id::{LinkId, LinkSecret, RoomId};
use madang_model::row::table::TableKey;
use madang_model::row::{
    LinksRow, MemberRow, Right, RoomAuditAction, RoomLink, RoomRow, SweepRow, Until, table,
};
use sha2::{Digest, Sha256};

use super::rights::{RoomAction, allows};
use super::{MemberContext, membership};
use crate::audit;
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop, end};
use crate::event::ShardEvent;

/// The most links of a room.
pub const LINKS_MAX: u64 = 50;

/// The id of the link with this secret: a one-way function of it.
pub fn link_id(secret: &LinkSecret) -> LinkId {
    let digest = Sha256::digest(secret.0);
    let mut id = [0; 16];
    for (to, from) in id.iter_mut().zip(digest) {
        *to = from;
    }
    LinkId(id)
}

/// Whether the link admits new members. It depends on its expiry, its uses, and whether its creator still has
/// the right to invite.
pub fn admits(room_row: &RoomRow, link: &RoomLink, maker: Option<&MemberRow>, now_ms: u64) -> bool {
    let deed = RoomAction::Use(Right::Invite);
    link.is_open(now_ms) && maker.is_some_and(|maker| allows(room_row, maker, deed))
}

/// Creates a link. A repeat with the same secret changes nothing. Expired and used-up links are deleted. If
/// the room still has too many, links whose creators currently have no right to invite are deleted too.
pub(super) fn make(
    scope: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    secret: LinkSecret,
    (until, for_ms, uses_max): (Until, Option<u64>, Option<u32>),
) -> Result<(), CommandStop> {
    let until = end(place.now_ms, until, for_ms);
    place.not_direct()?;
    place.may(RoomAction::Use(Right::Invite))?;
    let id = link_id(&secret);
    let mut row = load(scope, place.room)?;
    if row.links.iter().any(|link| link.id == id) {
        return Ok(());
    }
    let (mut kept, mut gone): (Vec<RoomLink>, Vec<RoomLink>) =
        row.links.into_iter().partition(|link| link.is_open(place.now_ms));
    if kept.len() as u64 >= LINKS_MAX {
        gone.extend(take_asleep(scope, place, &mut kept)?);
    }
    if kept.len() as u64 >= LINKS_MAX {
        return Err(Refusal::TooMany { what: "links".to_owned(), max: LINKS_MAX }.into());
    }
    for link in gone {
        sweep_uses(scope, place, link.id)?;
    }
    row.links = kept;
    let (by, made_ms) = (place.user.clone(), place.now_ms);
    row.links.push(RoomLink { id, secret, by, made_ms, until, uses_max, uses: 0, signs_up: false });
    scope.rows.save(table::LINKS, place.room, &row)?;
    Ok(())
}

/// Removes the links whose creators currently have no right to invite.
fn take_asleep(
    scope: &CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    links: &mut Vec<RoomLink>,
) -> Result<Vec<RoomLink>, StorageError> {
    let (mut awake, mut asleep) = (Vec::new(), Vec::new());
    for link in links.drain(..) {
        let maker = place.other(scope, &link.by)?;
        if admits(&place.room_row, &link, maker.as_ref(), place.now_ms) {
            awake.push(link);
        } else {
            asleep.push(link);
        }
    }
    *links = awake;
    Ok(asleep)
}

/// Revokes a link: the user's own, or any link if the user manages links. Revoking an unknown link succeeds.
pub(super) fn revoke(
    scope: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    id: LinkId,
) -> Result<(), CommandStop> {
    let me = place.joined()?;
    let mut row = load(scope, place.room)?;
    let keeps = allows(&place.room_row, me, RoomAction::ManageLinks);
    let Some(at) = row.links.iter().position(|link| link.id == id && (keeps || link.by == *place.user))
    else {
        return Ok(());
    };
    let link = row.links.remove(at);
    if link.by != *place.user {
        scope.audit(place.user, audit::in_room(place.room, Some(&link.by), RoomAuditAction::LinkRevoked))?;
    }
    scope.rows.save(table::LINKS, place.room, &row)?;
    sweep_uses(scope, place, id)?;
    Ok(())
}

/// Joins through a link. Each user counts once, however often they leave, return or retry.
pub(super) fn join(
    scope: &mut CommandScope<'_, '_>,
    place: &mut MemberContext<'_>,
    secret: &LinkSecret,
) -> Result<(), CommandStop> {
    if place.is_inside() {
        return Ok(());
    }
    place.not_banned()?;
    let id = link_id(secret);
    let mut row = load(scope, place.room)?;
    let link = row.links.iter_mut().find(|link| link.id == id).ok_or(Refusal::LinkExpired)?;
    let used_key = (place.room, &id, place.user);
    let used = scope.rows.has(table::LINK_USE, used_key)?;
    let maker = scope.rows.load(table::MEMBER, (place.room, &link.by))?;
    // A user who is already counted uses up no further place, so the limit of uses does not apply. Expiry and
    // the creator's rights still do.
    let asked = if used { RoomLink { uses_max: None, ..link.clone() } } else { link.clone() };
    if !admits(&place.room_row, &asked, maker.as_ref(), place.now_ms) {
        return Err(Refusal::LinkExpired.into());
    }
    if !used {
        link.uses += 1;
    }
    membership::enter(scope, place)?;
    if !used {
        scope.rows.mark(table::LINK_USE, used_key);
        scope.rows.save(table::LINKS, place.room, &row)?;
    }
    Ok(())
}

pub(super) fn load(scope: &CommandScope<'_, '_>, room: &RoomId) -> Result<LinksRow, StorageError> {
    Ok(scope.rows.load(table::LINKS, room)?.unwrap_or_default())
}

/// Deletes the record of who joined through a deleted link.
fn sweep_uses(
    scope: &mut CommandScope<'_, '_>,
    place: &MemberContext<'_>,
    id: LinkId,
) -> Result<(), StorageError> {
    let row = SweepRow { since_ms: place.now_ms };
    scope.rows.save(table::SWEEP, &(place.room, &id).key_prefix(), &row)?;
    scope.tell(ShardEvent::Sweep);
    Ok(())
}
