//! How a room takes in people who are new to the cluster: links that are also invitations to sign up, and default rooms.
//!
//! Such a link has one count of uses, here. A use is taken before the account is created in the user's shard, so the link
//! makes no more accounts than it admits people.

use madang_model::StorageError;
use madang_model::id::{LinkId, LinkSecret, UserId};
use madang_model::row::{
    MemberRow, MemberState, Right, RoomAuditAction, RoomKind, RoomLink, RoomRow, Until, table,
};

use super::links::{self, admits, link_id};
use super::member_rows::check_places;
use super::membership::Arrival;
use super::rights::{RoomAction, allows};
use super::{MemberContext, membership};
use crate::audit;
use crate::command::{NewcomerOp, Refusal};
use crate::command_scope::{CommandScope, CommandStop};

/// Whether this member may have everybody brought in: anybody in an open room, and in a group who could invite them all.
/// So the staff gets into no group by marking it, and nobody becomes the owner of an empty room by being brought in.
pub fn may_bring_in(room_row: &RoomRow, member: Option<&MemberRow>) -> bool {
    member.is_some_and(|member| match room_row.kind {
        RoomKind::Direct => false,
        RoomKind::Group => allows(room_row, member, RoomAction::Use(Right::Invite)),
        RoomKind::Open => member.state == MemberState::Joined,
    })
}

/// Applies one command.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    op: &NewcomerOp,
) -> Result<(), CommandStop> {
    match op {
        NewcomerOp::MakeLink { secret, for_ms, uses_max } => {
            make_link(scope, &context, *secret, (*for_ms, *uses_max))
        }
        NewcomerOp::TakeUse(secret) => take_use(scope, &context, secret),
        NewcomerOp::ReturnUse(link) => Ok(return_use(scope, &context, *link)?),
        NewcomerOp::BringIn { by } => bring_in(scope, &mut context, by, Arrival::Logged),
        NewcomerOp::BringInQuietly { by } => bring_in(scope, &mut context, by, Arrival::Quiet),
    }
}

fn make_link(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    secret: LinkSecret,
    (for_ms, uses_max): (Option<u64>, Option<u32>),
) -> Result<(), CommandStop> {
    context.visible()?;
    let id = link_id(&secret);
    let is_repeat = links::load(scope, context.room)?.links.iter().any(|link| link.id == id);
    links::make(scope, context, secret, (Until::FOREVER, for_ms, uses_max))?;
    if is_repeat {
        return Ok(());
    }
    change_link(scope, context, id, |link| link.signs_up = true)?;
    Ok(scope.audit(context.user, audit::in_room(context.room, None, RoomAuditAction::SignUpLinkMade))?)
}

/// Takes a use for this user name, which counts once. Refuses whom the room would not let in afterwards.
fn take_use(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    secret: &LinkSecret,
) -> Result<(), CommandStop> {
    let id = link_id(secret);
    let link =
        links::load(scope, context.room)?.links.into_iter().find(|link| link.id == id && link.signs_up);
    let link = link.ok_or(Refusal::LinkExpired)?;
    let key = (context.room, &id, context.user);
    let is_counted = scope.rows.has(table::LINK_USE, key)?;
    let maker = context.other(scope, &link.by)?;
    let asked = if is_counted { RoomLink { uses_max: None, ..link } } else { link };
    if !admits(&context.room_row, &asked, maker.as_ref(), context.now_ms) {
        return Err(Refusal::LinkExpired.into());
    }
    context.not_banned()?;
    context.live()?;
    check_places(&context.room_row, 1)?;
    if !is_counted {
        scope.rows.mark(table::LINK_USE, key);
        change_link(scope, context, id, |link| link.uses += 1)?;
    }
    Ok(())
}

/// Gives the use of this user name back, unless whoever has the name has joined by it.
fn return_use(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    id: LinkId,
) -> Result<(), StorageError> {
    let key = (context.room, &id, context.user);
    let is_known = links::load(scope, context.room)?.links.iter().any(|link| link.id == id && link.signs_up);
    if !is_known || context.is_inside() || !scope.rows.has(table::LINK_USE, key)? {
        return Ok(());
    }
    scope.rows.remove(table::LINK_USE, key);
    change_link(scope, context, id, |link| link.uses = link.uses.saturating_sub(1))
}

fn change_link(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    id: LinkId,
    change: impl FnMut(&mut RoomLink),
) -> Result<(), StorageError> {
    let mut row = links::load(scope, context.room)?;
    row.links.iter_mut().filter(|link| link.id == id).for_each(change);
    scope.rows.save(table::LINKS, context.room, &row)
}

/// Makes the user a member, once: a repeat that comes late brings nobody back who has left since.
fn bring_in(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    by: &UserId,
    arrival: Arrival,
) -> Result<(), CommandStop> {
    if !may_bring_in(&context.room_row, context.other(scope, by)?.as_ref()) {
        return Err(Refusal::Forbidden.into());
    }
    context.not_secret()?;
    let key = (context.room, context.user);
    if scope.rows.has(table::BROUGHT_IN, key)? {
        return Ok(());
    }
    if !context.is_inside() {
        context.not_banned()?;
        membership::arrive(scope, context, arrival)?;
    }
    scope.rows.mark(table::BROUGHT_IN, key);
    Ok(())
}
