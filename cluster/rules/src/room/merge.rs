//! Brings a room up to date with what it is in another program: [`ImportOp::Merge`](crate::command::ImportOp::Merge).
//!
//! This file has the room itself, `messages` and `members` have the rest, and `records` what earlier imports have brought.
//! What is new comes without events of its own, apart from the messages. A later change is an ordinary event, because
//! clients may show what it changes. Only the room as a whole is refused, before anything is written.

mod members;
mod messages;
mod records;
#[cfg(test)]
mod tests;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, Rights, Role, RoomKind, RoomLife, RoomRow, ServerRoomRow, table};

use super::{MemberContext, archive, server, settings};
use crate::command::{ImportItem, MergeCounts, MergedMember, Refusal, Reply, RoomFinish, RoomStart};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;
use records::ImportRecord;

/// The value of the record of a room that is not finished.
const UNFINISHED: u64 = 0;

/// One command under way. The user of `context` is whoever the present item is by.
struct RoomMerge<'s, 't, 'b, 'a> {
    scope: &'s mut CommandScope<'t, 'b>,
    context: MemberContext<'a>,
    /// Who is named where the item names nobody.
    importer: &'a UserId,
    counts: MergeCounts,
}

/// Applies the items in order.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    importer: &UserId,
    items: &[ImportItem],
) -> Result<Reply, CommandStop> {
    let mut counts = MergeCounts::default();
    let mut pair = Vec::new();
    if let Some(ImportItem::Start(start)) = items.first() {
        match scope.rows.load(table::ROOM, room)? {
            Some(known) => check_known(scope, room, &known, start)?,
            None => {
                create(scope, room, start)?;
                counts.rooms = 1;
                let users = start.pair.iter().flat_map(|(one, other)| [one, other]);
                pair.extend(users.map(|user| MergedMember::plain(user.clone(), Role::Member)));
            }
        }
    }
    if items.first() == Some(&ImportItem::Delete) && !scope.rows.has(table::ROOM, room)? {
        let (title, topic, creator) = (String::new(), String::new(), importer.clone());
        let start = RoomStart {
            kind: RoomKind::Group,
            pair: None,
            creator,
            title,
            topic,
            created_ms: scope.at_ms,
            server: None,
        };
        create(scope, room, &start)?;
        counts.rooms = 1;
    }
    let mut context = MemberContext::load(scope, room, importer)?;
    context.not_secret()?;
    context.now_ms = scope.at_ms;
    scope.is_backdated = true;

    let joined_before = context.room_row.joined;
    let mut merge = RoomMerge { scope, context, importer, counts };
    for member in &pair {
        merge.member(member)?;
    }
    for item in items {
        if merge.context.room_row.life != RoomLife::Deleted {
            merge.apply(item)?;
        }
    }
    let RoomMerge { scope, context, counts, .. } = merge;
    scope.rows.save(table::ROOM, room, &context.room_row)?;
    if counts.rooms == 0 && context.room_row.joined != joined_before {
        scope.tell(ShardEvent::Resized(*room));
    }
    Ok(Reply::Merged(counts, std::mem::take(&mut scope.outbox)))
}

/// Refuses a room that is deleted, or that others could read than those who can elsewhere.
fn check_known(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    known: &RoomRow,
    start: &RoomStart,
) -> Result<(), CommandStop> {
    if known.life == RoomLife::Deleted {
        return Err(Refusal::NoRoom.into());
    }
    if known.is_secret || known.pair != start.pair {
        return Err(Refusal::RoomExists.into());
    }
    let record = ImportRecord::Room.load(scope, room)?;
    // An import before format 16 was cut short, and has left no record.
    let is_begun = known.kind == RoomKind::Group && known.joined + known.invited + known.messages == 0;
    if record.is_none() && is_begun {
        ImportRecord::Room.save(scope, room, UNFINISHED)?;
    } else if record != Some(UNFINISHED) && known.kind != start.kind {
        return Err(Refusal::RoomExists.into());
    }
    Ok(())
}

/// A block between the users of a direct room does not matter: it keeps them from writing, not from what they have written.
fn create(scope: &mut CommandScope<'_, '_>, room: &RoomId, start: &RoomStart) -> Result<(), CommandStop> {
    if start.pair.is_some() != (start.kind == RoomKind::Direct) {
        return Err(Refusal::DirectRoom.into());
    }
    let kind = if start.pair.is_some() { RoomKind::Direct } else { RoomKind::Group };
    let created_ms = start.created_ms.min(scope.at_ms);
    let mut room_row = RoomRow::new(kind, start.title.clone(), start.topic.clone(), created_ms);
    room_row.pair.clone_from(&start.pair);
    if start.pair.as_ref().is_some_and(|(one, other)| one == other) {
        room_row.places_max = 1;
    }
    ImportRecord::Room.save(scope, room, UNFINISHED)?;
    if let Some(row) = &start.server {
        if row.is_ownerless {
            server::set_server_defaults(&mut room_row);
        }
        room_row.has_server_row = true;
        server::save_listed(scope, room, &[], row)?;
    }

    let created = EventBody::Created { kind, title: start.title.clone() };
    scope.log_imported(room, &mut room_row, (&start.creator, created_ms), created, Vec::new())?;
    Ok(())
}

/// A part of an item that the room refuses, such as one pin too many, is left out.
fn unless_refused<T>(result: Result<T, CommandStop>) -> Result<(), CommandStop> {
    match result {
        Ok(_) | Err(CommandStop::Refused(_)) => Ok(()),
        Err(failed) => Err(failed),
    }
}

impl<'a> RoomMerge<'_, '_, '_, 'a> {
    fn apply(&mut self, item: &'a ImportItem) -> Result<(), CommandStop> {
        self.context.user = self.importer;
        let is_direct = self.context.room_row.kind == RoomKind::Direct;
        match item {
            ImportItem::Start(_) => Ok(()),
            ImportItem::Message(message) => self.message(message),
            ImportItem::Member(member) if member.is_assumed && !self.is_unfinished()? => Ok(()),
            ImportItem::Member(member) => self.member(member),
            ImportItem::Departure(user) => self.departure(user),
            ImportItem::Finish(finish) if self.is_unfinished()? => self.finish(finish),
            _ if is_direct => Ok(()),
            ImportItem::Handover { from, to } => self.hand_over(from, to),
            ImportItem::Ban(user, Some(ban)) => self.ban(user, ban),
            ImportItem::Ban(user, None) => self.lift_ban(user),

            ImportItem::Finish(finish) if finish.is_update => self.update_room(finish),
            ImportItem::Finish(_) => Ok(()),
            ImportItem::Delete => Ok(archive::set_life(self.scope, &mut self.context, RoomLife::Deleted)?),
        }
    }

    fn is_unfinished(&self) -> Result<bool, CommandStop> {
        Ok(ImportRecord::Room.load(self.scope, self.context.room)? == Some(UNFINISHED))
    }

    fn finish(&mut self, finish: &RoomFinish) -> Result<(), CommandStop> {
        ImportRecord::Room.note(self.scope, self.context.room, finish)?;
        if self.context.room_row.kind == RoomKind::Direct {
            return Ok(());
        }

        self.set_custom(finish)?;
        let is_ownerless = server::row_of(self.scope, &self.context)?.is_ownerless;
        let row = &mut self.context.room_row;
        if finish.kind == RoomKind::Open {
            row.kind = RoomKind::Open;
            row.rights = Rights::of(RoomKind::Open);
            row.places_max = row.places_max.max(RoomKind::Open.places());
            row.sort_title.clone_from(&finish.sort_title);
            if is_ownerless {
                server::set_server_defaults(row);
            }
        }
        if let Some(title) = &finish.change.title {
            row.title.clone_from(title);
        }
        settings::take_over(row, &finish.change);
        if finish.life == RoomLife::Archived {
            row.life = RoomLife::Archived;
        }
        if row.life == RoomLife::Live {
            archive::add_to_directory(self.scope, &self.context);
        }
        Ok(())
    }

    fn update_room(&mut self, finish: &RoomFinish) -> Result<(), CommandStop> {
        if !ImportRecord::Room.note(self.scope, self.context.room, finish)? {
            return Ok(());
        }
        let mut change = finish.change.clone();
        if !self.set_custom(finish)? {
            change.custom = None;
        }
        settings::apply_change(self.scope, &mut self.context, &change, &finish.sort_title)?;
        if finish.life != RoomLife::Deleted {
            archive::set_life(self.scope, &mut self.context, finish.life)?;
        }
        Ok(())
    }

    /// Returns whether that has changed the room's data.
    fn set_custom(&mut self, finish: &RoomFinish) -> Result<bool, CommandStop> {
        let known = server::row_of(self.scope, &self.context)?;
        if finish.change.custom.is_none() || finish.change.custom == known.custom {
            return Ok(false);
        }
        let mut row = ServerRoomRow { custom: finish.change.custom.clone(), ..known.clone() };
        if row.is_ownerless {
            row.terms.clone_from(&finish.terms);
        }
        server::save_listed(self.scope, self.context.room, &known.terms, &row)?;
        self.context.room_row.has_server_row = true;
        Ok(true)
    }
}
