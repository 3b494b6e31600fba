//! What the server of a product does to rooms. It needs no place in them; bans and limits hold for it too. Each act that
//! changes something is audited with the name of its key.

use std::collections::BTreeSet;

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AuditAction, CustomData, EventBody, Feature, MemberRow, ReadPrivacy, Right, Role, RoomChange, RoomKind,
    RoomLife, RoomRow, ServerAct, ServerRoomRow, Switch, table,
};
use sha2::{Digest, Sha256};

use super::member_rows::{PLACES_CEILING, check_places, save_member};
use super::{MemberContext, markers, membership, restrictions, roles, settings};
use crate::command::{MarkerMove, Refusal, ServerRoomOp};
use crate::command_scope::{CommandScope, CommandStop};

/// The id of the room that a product calls `key`, so that all nodes come to the same room. The id of a deleted room is
/// taken for ever: the key then stands for that of the next `generation`, from 0.
pub fn keyed_room(key: &str, generation: u32) -> RoomId {
    let digest = Sha256::new().chain_update("keyed").chain_update(generation.to_be_bytes()).chain_update(key);
    let mut id = [0; 16];
    for (to, from) in id.iter_mut().zip(digest.finalize()) {
        *to = from;
    }
    RoomId(id)
}

/// A way to become a member.
type Entering = fn(&mut CommandScope<'_, '_>, &mut MemberContext<'_>) -> Result<(), CommandStop>;

/// Applies one operation.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (room, server): (&RoomId, &UserId),
    key: &str,
    op: &ServerRoomOp,
) -> Result<(), CommandStop> {
    if !server.is_server() {
        return Err(Refusal::Forbidden.into());
    }
    let load = |scope: &CommandScope<'_, '_>| -> Result<_, CommandStop> {
        let context = MemberContext::load(scope, room, server)?;
        context.not_direct()?;
        Ok(context)
    };
    let (act, user) = match op {
        ServerRoomOp::Create { room_key, title, topic, members, custom, setup } => {
            let open_as = setup.as_ref().and_then(|setup| setup.open_as.as_ref());
            let kind = if open_as.is_some() { RoomKind::Open } else { RoomKind::Group };
            let mut room_row = RoomRow::new(kind, title.clone(), topic.clone(), scope.at_ms);
            if let Some(sort_title) = open_as {
                room_row.sort_title.clone_from(sort_title);
            }
            if let Some(places_max) = setup.as_ref().and_then(|setup| setup.places_max) {
                room_row.places_max = places_max.clamp(1, PLACES_CEILING);
            }
            let terms = setup.as_ref().map(|setup| setup.terms.clone()).unwrap_or_default();
            let row =
                ServerRoomRow { key: room_key.clone(), custom: custom.clone(), is_ownerless: true, terms };
            (create(scope, (room, server), (room_row, &row), members)?, None)
        }
        ServerRoomOp::Change { title, topic, sort_title, custom, terms } => {
            let asked = RoomChange { title: title.clone(), topic: topic.clone(), ..RoomChange::default() };
            let context = load(scope)?;
            (change(scope, context, (asked, sort_title), (custom.as_ref(), terms))?, None)
        }
        ServerRoomOp::AddMember { user, role, bot_owner, notify } => {
            let context = load(scope)?;
            let enter: Entering = if *notify { enter_notified } else { membership::enter };
            (add_member(scope, &context, (user, bot_owner.as_ref()), (*role, enter))?, Some(user.clone()))
        }
        ServerRoomOp::RemoveMember(user) => {
            let context = load(scope)?;
            (remove_member(scope, context, user)?, Some(user.clone()))
        }
    };
    let Some(act) = act else { return Ok(()) };
    Ok(scope.audit(
        server,
        AuditAction::Server { key: key.to_owned(), act, room: Some(*room), user, seq: None },
    )?)
}

/// Audits what a key did to the sender's message at `seq`.
pub(super) fn audit_message(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    (key, act): (&str, ServerAct),
    seq: u64,
) -> Result<(), StorageError> {
    let (room, user) = (Some(*context.room), Some(context.user).filter(|user| !user.is_server()).cloned());
    scope.audit(
        &UserId::of_server(),
        AuditAction::Server { key: key.to_owned(), act, room, user, seq: Some(seq) },
    )
}

/// What a server has said about the room; the default if nothing.
pub(super) fn row_of(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
) -> Result<ServerRoomRow, StorageError> {
    if !context.room_row.has_server_row {
        return Ok(ServerRoomRow::default());
    }
    Ok(scope.rows.load(table::SERVER_ROOM, context.room)?.unwrap_or_default())
}

/// Gives a new room the settings in which a server's rooms differ from those of people. No event has them.
pub(crate) fn set_server_defaults(room_row: &mut RoomRow) {
    // There is no owner, and no lower role can change this.
    room_row.rights.set(Right::Invite, Role::Owner);
    if room_row.kind == RoomKind::Open {
        // The members of a product's open room are strangers to each other.
        room_row.features.set(Feature::Presence, Switch::Off);
    }
}

/// Creates the room with its members in one step, so that nobody finds half a room. Like the operations below, it answers
/// what is to be audited; `None`: nothing changed.
fn create(
    scope: &mut CommandScope<'_, '_>,
    (room, server): (&RoomId, &UserId),
    (mut room_row, row): (RoomRow, &ServerRoomRow),
    members: &[UserId],
) -> Result<Option<ServerAct>, CommandStop> {
    if let Some(known) = scope.rows.load(table::ROOM, room)? {
        if known.life == RoomLife::Deleted {
            return Err(Refusal::NoRoom.into());
        }
        let known = scope.rows.load(table::SERVER_ROOM, room)?;
        let is_same = known.is_some_and(|known| known.is_ownerless && known.key == row.key);
        return if is_same { Ok(None) } else { Err(Refusal::RoomExists.into()) };
    }
    let members: BTreeSet<&UserId> = members.iter().filter(|member| !member.is_server()).collect();
    check_places(&room_row, members.len() as u64)?;
    set_server_defaults(&mut room_row);
    room_row.has_server_row = true;
    save_listed(scope, room, &[], row)?;
    let created = EventBody::Created { kind: room_row.kind, title: room_row.title.clone() };
    scope.log(room, &mut room_row, server, created)?;
    if room_row.kind == RoomKind::Open {
        scope.rows.mark(table::DIRECTORY, (room_row.sort_title.as_str(), room));
    }
    for member in members {
        let mut context = MemberContext::load(scope, room, member)?;
        membership::enter(scope, &mut context)?;
    }
    Ok(Some(ServerAct::RoomCreated))
}

fn change(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    (mut asked, sort_title): (RoomChange, &str),
    (custom, terms): (Option<&CustomData>, &[u64]),
) -> Result<Option<ServerAct>, CommandStop> {
    context.live()?;
    let (known, last_seq) = (row_of(scope, &context)?, context.room_row.last_seq);
    let custom = custom.filter(|custom| known.custom.as_ref() != Some(*custom));
    if let Some(custom) = custom {
        let mut row = ServerRoomRow { custom: Some(custom.clone()), ..known.clone() };
        if !terms.is_empty() {
            asked.custom = Some(custom.clone());
            if row.is_ownerless {
                row.terms = terms.to_vec();
            }
        }
        save_listed(scope, context.room, &known.terms, &row)?;
        context.room_row.has_server_row = true;
        scope.rows.save(table::ROOM, context.room, &context.room_row)?;
    }
    settings::apply_change(scope, &mut context, &asked, sort_title)?;
    Ok((custom.is_some() || context.room_row.last_seq > last_seq).then_some(ServerAct::RoomChanged))
}

/// The first member of a room that a person made owns it, as whoever joins it does.
fn add_member(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    (user, bot_owner): (&UserId, Option<&UserId>),
    (role, enter): (Option<Role>, Entering),
) -> Result<Option<ServerAct>, CommandStop> {
    let mut member = MemberContext::load(scope, context.room, user)?;
    let known = member.joined().ok().map(|row| row.role);
    if known.is_some() && role.is_none_or(|role| known == Some(role)) {
        return Ok(None);
    }
    if user.is_server() {
        return Err(Refusal::NoUser.into());
    }
    if [known, role].contains(&Some(Role::Owner)) {
        return Err(Refusal::OwnerFixed.into());
    }
    if known.is_none() {
        member.not_banned()?;
        if let Some(owner) = bot_owner {
            restrictions::check_owner_of_new_bot(scope, &member, owner)?;
        }
        enter(scope, &mut member)?;
    }
    let row: Option<MemberRow> = context.other(scope, user)?;
    if let Some((row, role)) =
        row.zip(role).filter(|(row, role)| row.role != *role && row.role != Role::Owner)
    {
        let mut context = MemberContext::load(scope, context.room, context.user)?;
        roles::give(scope, &mut context, user, row, role)?;
    }
    Ok(Some(if known.is_none() { ServerAct::MemberAdded } else { ServerAct::RoleChanged }))
}

/// Logs an invitation by the system before the user joins. It notifies the user, and is open until the user reads the room.
fn enter_notified(
    scope: &mut CommandScope<'_, '_>,
    member: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    member.live()?;
    check_places(&member.room_row, u64::from(member.me.is_none()))?;
    let body = EventBody::Invited { target: member.user.clone() };
    let invited_seq = scope.log(member.room, &mut member.room_row, &UserId::of_server(), body)?;
    membership::enter(scope, member)?;
    let Some(row) = member.other(scope, member.user)? else { return Ok(()) };
    let row = MemberRow { read_seq: invited_seq, shown_seq: invited_seq, ..row };
    save_member(scope, member.room, member.user, &row)?;
    member.me = Some(row);
    let newest = MarkerMove::Unread(member.room_row.last_message_seq);
    match markers::mark(scope, member, newest, ReadPrivacy::Private) {
        // There is no message, or it is deleted.
        Ok(_) | Err(CommandStop::Refused(_)) => Ok(()),
        Err(failed) => Err(failed),
    }
}

/// Makes the owner of a room an admin, and the room one that keys govern for good.
pub(super) fn take_from_owner(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    owner: &UserId,
    terms: &[u64],
) -> Result<(), CommandStop> {
    if !context.user.is_server() || !context.is_inside() {
        return Err(Refusal::Forbidden.into());
    }
    let Some(member) = context.other(scope, owner)?.filter(|row| row.role == Role::Owner) else {
        return Ok(());
    };
    let known = row_of(scope, context)?;
    let row = ServerRoomRow { is_ownerless: true, terms: terms.to_vec(), ..known.clone() };
    save_listed(scope, context.room, &known.terms, &row)?;
    context.room_row.has_server_row = true;
    roles::give(scope, context, owner, member, Role::Admin)
}

/// Lists a room that a key has made under these terms, if its data is still `custom`.
pub(crate) fn list_server_room(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    custom: Option<&CustomData>,
    terms: &[u64],
) -> Result<(), StorageError> {
    let exists = scope.rows.load(table::ROOM, room)?.is_some_and(|row| row.life != RoomLife::Deleted);
    let known = scope.rows.load(table::SERVER_ROOM, room)?;
    let Some(known) = known.filter(|row| exists && row.is_ownerless && row.custom.as_ref() == custom) else {
        return Ok(());
    };
    save_listed(scope, room, &known.terms, &ServerRoomRow { terms: terms.to_vec(), ..known.clone() })
}

/// Saves the row, and moves the room from the terms `before` to those of the row.
pub(super) fn save_listed(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    before: &[u64],
    row: &ServerRoomRow,
) -> Result<(), StorageError> {
    for term in before.iter().filter(|term| !row.terms.contains(term)) {
        scope.rows.remove(table::ROOM_TERM, (*term, room));
    }
    for term in row.terms.iter().filter(|term| !before.contains(term)) {
        scope.rows.mark(table::ROOM_TERM, (*term, room));
    }
    scope.rows.save(table::SERVER_ROOM, room, row)
}

fn remove_member(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    user: &UserId,
) -> Result<Option<ServerAct>, CommandStop> {
    let Some(row) = context.other(scope, user)? else { return Ok(None) };
    if row.role == Role::Owner && context.room_row.joined > 1 {
        return Err(Refusal::OwnerFixed.into());
    }
    membership::remove(scope, &mut context, &row, user, EventBody::Kicked { target: user.clone() })?;
    Ok(Some(ServerAct::MemberRemoved))
}
