//! Creating a room, and changing its description and settings.

use std::collections::BTreeSet;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    EventBody, MemberRow, MemberState, Right, Role, RoomChange, RoomKind, RoomLife, RoomRow, table,
};

use super::member_rows::{PLACES_CEILING, check_places, notify_invited, notify_user_shard, save_member};
use super::rights::RoomAction;
use super::secret::SECRET_PLACES_MAX;
use super::{MemberContext, archive, secret_members};
use crate::command::Refusal;
use crate::command_scope::{CommandScope, CommandStop};
use crate::direct_room;

/// Creates a room. If a direct room exists already, the command succeeds for its two users.
pub(super) fn create(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    kind: RoomKind,
    (title, topic, sort_title): (&String, &String, &String),
    members: &[UserId],
) -> Result<(), CommandStop> {
    let mut room_row = RoomRow::new(kind, title.clone(), topic.clone(), scope.at_ms);
    if kind == RoomKind::Open {
        room_row.sort_title.clone_from(sort_title);
    }
    create_as(scope, (room, user), room_row, members)
}

/// The same for the room that a new row describes.
pub(super) fn create_as(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    mut room_row: RoomRow,
    members: &[UserId],
) -> Result<(), CommandStop> {
    let (kind, title) = (room_row.kind, room_row.title.clone());
    room_row.pair = direct_pair(kind, user, members)?;
    if let Some(existing) = scope.rows.load(table::ROOM, room)? {
        let is_same = existing.pair == room_row.pair && existing.is_secret == room_row.is_secret;
        return if room_row.pair.is_some() && is_same { Ok(()) } else { Err(Refusal::RoomExists.into()) };
    }
    if room_row.pair.is_some() {
        direct_room::check(scope, room, &room_row)??;
    }
    room_row.joined = 1;
    let guests: BTreeSet<&UserId> = members.iter().filter(|member| *member != user).collect();
    check_places(&room_row, u64::try_from(guests.len()).unwrap_or(u64::MAX))?;
    if kind == RoomKind::Direct {
        room_row.joined = 2;
    }
    let seq = scope.log(room, &mut room_row, user, EventBody::Created { kind, title })?;
    let role = if kind == RoomKind::Direct { Role::Member } else { Role::Owner };
    let inside = |role| MemberRow::new(MemberState::Joined, role, seq, 0);
    save_member(scope, room, user, &inside(role))?;
    notify_user_shard(scope, room, user, Some(MemberState::Joined), seq)?;
    secret_members::add(scope, (room, &room_row), user, seq)?;
    for guest in guests {
        if kind == RoomKind::Direct {
            save_member(scope, room, guest, &inside(Role::Member))?;
            notify_user_shard(scope, room, guest, Some(MemberState::Joined), seq)?;
            secret_members::add(scope, (room, &room_row), guest, seq)?;
            continue;
        }
        room_row.invited += 1;
        let seq = scope.log(room, &mut room_row, user, EventBody::Invited { target: guest.clone() })?;
        let row = MemberRow::new(MemberState::Invited, Role::Member, seq, 0);
        save_member(scope, room, guest, &row)?;
        notify_invited(scope, room, guest, user, seq)?;
    }
    if kind == RoomKind::Open {
        scope.rows.mark(table::DIRECTORY, (room_row.sort_title.as_str(), room));
    }
    Ok(())
}

/// Changes the room's description or settings. Values that stay the same are dropped.
pub(super) fn change(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    asked: &RoomChange,
    sort_title: &str,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    may_change(context, asked)?;
    if asked.places_max.is_some_and(|places| places > SECRET_PLACES_MAX) {
        context.not_secret()?;
    }
    apply_change(scope, context, asked, sort_title)
}

/// Sets slow mode or freezes the room, as a moderator.
pub(super) fn restrain(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    slow_mode_s: Option<u32>,
    is_frozen: Option<bool>,
) -> Result<(), CommandStop> {
    context.not_direct()?;
    context.may(RoomAction::Moderate)?;
    context.live()?;
    context.not_muted()?;
    apply_change(scope, context, &RoomChange { slow_mode_s, is_frozen, ..RoomChange::default() }, "")
}

/// Changes the room's description or settings, whoever asks.
pub(super) fn apply_change(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    asked: &RoomChange,
    sort_title: &str,
) -> Result<(), CommandStop> {
    let change = what_is_new(&context.room_row, asked);
    if change == RoomChange::default() {
        return Ok(());
    }
    if let Some(title) = &change.title {
        archive::remove_from_directory(scope, context);
        context.room_row.title.clone_from(title);
        sort_title.clone_into(&mut context.room_row.sort_title);
        if context.room_row.life == RoomLife::Live {
            archive::add_to_directory(scope, context);
        }
    }
    if change.picture.is_some() {
        super::picture::forget(scope, context.room)?;
    }
    take_over(&mut context.room_row, &change);
    scope.log(context.room, &mut context.room_row, context.user, EventBody::Changed(Box::new(change)))?;
    Ok(())
}

/// Refuses rights that need, or would need, a role above the user's own.
fn may_change(context: &MemberContext<'_>, asked: &RoomChange) -> Result<(), Refusal> {
    let RoomChange {
        title,
        topic,
        picture,
        features,
        rights,
        slow_mode_s,
        places_max,
        retention,
        custom: _,
        is_frozen,
        signals,
    } = asked;
    if title.is_some() || topic.is_some() || picture.is_some() {
        context.may(RoomAction::Use(Right::Describe))?;
    }
    let is_limited = slow_mode_s.is_some() || places_max.is_some() || retention.is_some();
    let is_for_crowd = is_frozen.is_some() || signals.is_some();
    if !features.is_empty() || !rights.is_empty() || is_limited || is_for_crowd {
        context.may(RoomAction::Configure)?;
    }
    let mine = context.joined()?.role;
    let above = |(right, least): &(Right, Role)| context.room_row.rights.least(*right).max(*least) > mine;
    if rights.iter().any(above) { Err(Refusal::Forbidden) } else { Ok(()) }
}

fn what_is_new(room_row: &RoomRow, asked: &RoomChange) -> RoomChange {
    let text = |new: &Option<String>, old: &String| new.clone().filter(|new| new != old);
    let places_max = asked.places_max.map(|places| places.clamp(1, PLACES_CEILING));
    let (mut features, mut rights) = (room_row.features, room_row.rights);
    RoomChange {
        title: text(&asked.title, &room_row.title),
        topic: text(&asked.topic, &room_row.topic),
        picture: text(&asked.picture, &room_row.picture),
        // Applied one after the other, so that the last of repeated items wins.
        features: asked
            .features
            .iter()
            .copied()
            .filter(|(feature, to)| {
                let before = features;
                features.set(*feature, *to);
                features != before
            })
            .collect(),
        rights: asked
            .rights
            .iter()
            .copied()
            .filter(|(right, least)| {
                let before = rights;
                rights.set(*right, *least);
                rights != before
            })
            .collect(),
        slow_mode_s: asked.slow_mode_s.filter(|seconds| *seconds != room_row.slow_mode_s),
        places_max: places_max.filter(|places| *places != room_row.places_max),
        retention: asked.retention.filter(|retention| *retention != room_row.retention.own),
        custom: asked.custom.clone(),
        is_frozen: asked.is_frozen.filter(|is_frozen| *is_frozen != room_row.is_frozen),
        signals: asked.signals.clone().filter(|signals| *signals != room_row.signals),
    }
}

pub(crate) fn take_over(room_row: &mut RoomRow, change: &RoomChange) {
    let RoomChange {
        title: _,
        topic,
        picture,
        features,
        rights,
        slow_mode_s,
        places_max,
        retention,
        custom: _,
        is_frozen,
        signals,
    } = change;
    if let Some(topic) = topic {
        room_row.topic.clone_from(topic);
    }
    if let Some(picture) = picture {
        room_row.picture.clone_from(picture);
    }
    features.iter().for_each(|(feature, to)| room_row.features.set(*feature, *to));
    rights.iter().for_each(|(right, least)| room_row.rights.set(*right, *least));
    room_row.slow_mode_s = slow_mode_s.unwrap_or(room_row.slow_mode_s);
    room_row.places_max = places_max.unwrap_or(room_row.places_max);
    room_row.retention.own = retention.unwrap_or(room_row.retention.own);
    room_row.is_frozen = is_frozen.unwrap_or(room_row.is_frozen);
    if let Some(signals) = signals {
        room_row.signals.clone_from(signals);
    }
}

/// The two users of a direct room, in order; `None` for other kinds.
pub(super) fn direct_pair(
    kind: RoomKind,
    user: &UserId,
    members: &[UserId],
) -> Result<Option<(UserId, UserId)>, Refusal> {
    match (kind, members) {
        (RoomKind::Direct, [other]) if other != user => {
            let (a, b) = if user < other { (user, other) } else { (other, user) };
            Ok(Some((a.clone(), b.clone())))
        }
        (RoomKind::Direct, _) => Err(Refusal::DirectRoom),
        _ => Ok(None),
    }
}
