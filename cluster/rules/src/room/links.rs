//! Invitation links: whoever has the secret may join, as long as the link's creator has the right to invite.

use madang_model::StorageError;
use madang_model::id::{LinkId, LinkSecret, RoomId};
use madang_model::row::table::TableKey;
use madang_model::row::{
    EventBody, Feature, LinksRow, MemberRow, Right, RoomAuditAction, RoomLink, RoomRow, SweepRow, Until,
    WatchTerms, table,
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
    link.watch.is_none() && holds(room_row, link, maker, now_ms)
}

/// Whether a link of either kind is open, and its creator could make it anew. The node checks a server key.
pub fn holds(room_row: &RoomRow, link: &RoomLink, maker: Option<&MemberRow>, now_ms: u64) -> bool {
    let action = match link.watch {
        Some(terms) if terms.key.is_some() => return link.is_open(now_ms),
        Some(_) => RoomAction::ManageLinks,
        None => RoomAction::Use(Right::Invite),
    };
    link.is_open(now_ms) && maker.is_some_and(|maker| allows(room_row, maker, action))
}

/// Creates an invitation link.
pub(super) fn make(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    secret: LinkSecret,
    (until, for_ms, uses_max): (Until, Option<u64>, Option<u32>),
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(RoomAction::Use(Right::Invite))?;
    add(
        scope,
        context,
        RoomLink { uses_max, ..new_link(context, secret, end(context.now_ms, until, for_ms)) },
    )
}

/// Creates a link that lets people watch.
pub(super) fn make_watch_link(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    secret: LinkSecret,
    for_ms: u64,
    terms: WatchTerms,
) -> Result<(), CommandStop> {
    context.may(RoomAction::ManageLinks)?;
    context.not_muted()?;
    context.live()?;
    context.has(Feature::Preview)?;
    let until = end(context.now_ms, Until::FOREVER, Some(for_ms));
    add(scope, context, RoomLink { watch: Some(terms), ..new_link(context, secret, until) })
}

fn new_link(context: &MemberContext<'_>, secret: LinkSecret, until: Until) -> RoomLink {
    RoomLink {
        id: link_id(&secret),
        secret,
        by: context.user.clone(),
        made_ms: context.now_ms,
        until,
        uses_max: None,
        uses: 0,
        signs_up: false,
        makes_admin: false,
        watch: None,
    }
}

/// Stores a link. A repeat with the same secret changes nothing. Expired and used-up links are deleted. If
/// the room still has too many, links that their creators could not make anew are deleted too.
fn add(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    new: RoomLink,
) -> Result<(), CommandStop> {
    let mut row = load(scope, context.room)?;
    if row.links.iter().any(|link| link.id == new.id) {
        return Ok(());
    }
    let (mut kept, mut gone): (Vec<RoomLink>, Vec<RoomLink>) =
        row.links.into_iter().partition(|link| link.is_open(context.now_ms));
    if kept.len() as u64 >= LINKS_MAX {
        gone.extend(take_asleep(scope, context, &mut kept)?);
    }
    if kept.len() as u64 >= LINKS_MAX {
        return Err(Refusal::TooMany { what: "links".to_owned(), max: LINKS_MAX }.into());
    }
    for link in gone {
        sweep_uses(scope, context, link.id)?;
    }
    row.links = kept;
    row.links.push(new);
    scope.rows.save(table::LINKS, context.room, &row)?;
    Ok(())
}

/// Removes the links that their creators could not make anew.
fn take_asleep(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    links: &mut Vec<RoomLink>,
) -> Result<Vec<RoomLink>, StorageError> {
    let (mut awake, mut asleep) = (Vec::new(), Vec::new());
    for link in links.drain(..) {
        let maker = context.other(scope, &link.by)?;
        if holds(&context.room_row, &link, maker.as_ref(), context.now_ms) {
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
    context: &mut MemberContext<'_>,
    id: LinkId,
) -> Result<(), CommandStop> {
    let me = context.joined()?;
    let mut row = load(scope, context.room)?;
    let keeps = allows(&context.room_row, me, RoomAction::ManageLinks);
    let Some(at) = row.links.iter().position(|link| link.id == id && (keeps || link.by == *context.user))
    else {
        return Ok(());
    };
    let link = row.links.remove(at);
    if link.by != *context.user {
        scope.audit(
            context.user,
            audit::in_room(context.room, Some(&link.by), RoomAuditAction::LinkRevoked),
        )?;
    }
    scope.rows.save(table::LINKS, context.room, &row)?;
    sweep_uses(scope, context, id)?;
    if link.watch.is_some() {
        scope.log(
            context.room,
            &mut context.room_row,
            context.user,
            EventBody::WatchLinkRevoked { link: id },
        )?;
    }
    Ok(())
}

/// Joins through a link. Each user counts once, however often they leave, return or retry.
pub(super) fn join(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    secret: &LinkSecret,
) -> Result<(), CommandStop> {
    if context.is_inside() {
        return Ok(());
    }
    context.not_banned()?;
    let id = link_id(secret);
    let mut row = load(scope, context.room)?;
    let link = row.links.iter_mut().find(|link| link.id == id).ok_or(Refusal::LinkExpired)?;
    let used_key = (context.room, &id, context.user);
    let used = scope.rows.has(table::LINK_USE, used_key)?;
    let maker = scope.rows.load(table::MEMBER, (context.room, &link.by))?;
    // A user who is already counted uses up no further place, so the limit of uses does not apply. Expiry and
    // the creator's rights still do.
    let asked = if used { RoomLink { uses_max: None, ..link.clone() } } else { link.clone() };
    if !admits(&context.room_row, &asked, maker.as_ref(), context.now_ms) {
        return Err(Refusal::LinkExpired.into());
    }
    if !used {
        link.uses += 1;
    }
    membership::enter(scope, context)?;
    if !used {
        scope.rows.mark(table::LINK_USE, used_key);
        scope.rows.save(table::LINKS, context.room, &row)?;
    }
    Ok(())
}

pub(super) fn load(scope: &CommandScope<'_, '_>, room: &RoomId) -> Result<LinksRow, StorageError> {
    Ok(scope.rows.load(table::LINKS, room)?.unwrap_or_default())
}

/// Deletes the record of who joined through a deleted link.
fn sweep_uses(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    id: LinkId,
) -> Result<(), StorageError> {
    let row = SweepRow { since_ms: context.now_ms };
    scope.rows.save(table::SWEEP, &(context.room, &id).key_prefix(), &row)?;
    scope.tell(ShardEvent::Sweep);
    Ok(())
}
