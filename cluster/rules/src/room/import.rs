//! The operations of imports before format 16, which logs still have. `merge` has replaced them.

use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{
    AutomaticAuthor, EventBody, Extra, Feature, FileDetails, MemberRow, MemberState, Pin, Right, Rights,
    Role, RoomKind, RoomLife, RoomRow, SentRow, ServerRoomRow, Switch, table,
};

use super::member_rows::{notify_user_shard, save_member};
use super::{MemberContext, archive, files, moderation, pins, reactions, server, settings, threads};
use crate::command::{ImportOp, ImportedMessage, Refusal, Reply, StandsIn};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;
use crate::room::restrictions::ban_of;

/// Applies one operation. `None` stands for [`Reply::Done`].
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &ImportOp,
) -> Result<Option<Reply>, CommandStop> {
    match op {
        ImportOp::Merge(items) => super::merge::decide(scope, room, user, items).map(Some),
        ImportOp::Begin { title, topic, created_ms } => {
            begin(scope, room, user, (title, topic, *created_ms), None).map(|()| None)
        }
        ImportOp::BeginKeyed { title, topic, created_ms, row } => {
            begin(scope, room, user, (title, topic, *created_ms), Some(row.as_ref())).map(|()| None)
        }
        ImportOp::Add(messages) => add_all(scope, (room, user), messages, None).map(Some),
        ImportOp::AddWithFile { messages, file, details } => {
            add_all(scope, (room, user), messages, Some((file, details.as_ref()))).map(Some)
        }
        ImportOp::EnterKeyed { members, life } => {
            let mut context = MemberContext::load(scope, room, user)?;
            context.not_secret()?;
            if !server::row_of(scope, &context)?.is_ownerless || context.room_row.kind != RoomKind::Group {
                return Err(Refusal::Forbidden.into());
            }
            if *life == RoomLife::Archived && context.room_row.joined + context.room_row.invited == 0 {
                context.room_row.life = RoomLife::Archived;
            }
            enter(scope, &mut context, members, Role::Member)?;
            save_with_places(scope, &mut context).map(|()| None)
        }
        ImportOp::Admit { members, kind, life, sort_title }
        | ImportOp::AdmitTeam { members, kind, life, sort_title, .. } => {
            let mut context = MemberContext::load(scope, room, user)?;
            context.not_secret()?;
            if *kind == RoomKind::Direct || *life == RoomLife::Deleted {
                return Err(Refusal::DirectRoom.into());
            }
            let is_empty = context.room_row.joined + context.room_row.invited == 0;
            if is_empty && !is_taken_over(scope, &context)? {
                let is_opened = *kind == RoomKind::Open && context.room_row.kind != RoomKind::Open;
                if is_opened && matches!(op, ImportOp::AdmitTeam { .. }) {
                    context.room_row.features.set(Feature::Preview, Switch::On);
                }
                admit(scope, &mut context, members, (*kind, *life, sort_title))?;
                if let ImportOp::AdmitTeam { admins, .. } = op {
                    appoint(scope, &context, admins)?;
                }
            }
            Ok(None)
        }
        ImportOp::BeginDirect { with, created_ms } => {
            begin_direct(scope, room, (user, with), *created_ms).map(|()| None)
        }
        ImportOp::Enter(members) => {
            let mut context = MemberContext::load(scope, room, user)?;
            context.not_secret()?;
            context.not_direct()?;
            let role_of_first = if is_taken_over(scope, &context)? { Role::Member } else { Role::Owner };
            enter(scope, &mut context, members, role_of_first)?;
            save_with_places(scope, &mut context).map(|()| None)
        }
    }
}

/// Whether a key has taken the room from its owner. A repeated import must not give it another one.
fn is_taken_over(scope: &CommandScope<'_, '_>, context: &MemberContext<'_>) -> Result<bool, CommandStop> {
    Ok(context.room_row.kind == RoomKind::Open && server::row_of(scope, context)?.is_ownerless)
}

fn begin(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    (title, topic, created_ms): (&str, &str, u64),
    keyed: Option<&ServerRoomRow>,
) -> Result<(), CommandStop> {
    if let Some(known) = scope.rows.load(table::ROOM, room)? {
        let is_deleted = known.life == RoomLife::Deleted;
        return if is_deleted { Err(Refusal::NoRoom.into()) } else { Ok(()) };
    }
    let (kind, title) = (RoomKind::Group, title.to_owned());
    let mut room_row = RoomRow::new(kind, title.clone(), topic.to_owned(), created_ms.min(scope.at_ms));
    let created_ms = room_row.created_ms;
    if let Some(row) = keyed {
        room_row.rights.set(Right::Invite, Role::Owner);
        room_row.has_server_row = true;
        server::save_listed(scope, room, &[], row)?;
    }
    scope.log_imported(
        room,
        &mut room_row,
        (user, created_ms),
        EventBody::Created { kind, title },
        Vec::new(),
    )?;
    Ok(())
}

/// A block between the two does not matter: it keeps them from writing, not from what they have written.
fn begin_direct(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    (user, with): (&UserId, &UserId),
    created_ms: u64,
) -> Result<(), CommandStop> {
    let pair = settings::direct_pair(RoomKind::Direct, user, std::slice::from_ref(with))?;
    if let Some(known) = scope.rows.load(table::ROOM, room)? {
        return if known.pair == pair { Ok(()) } else { Err(Refusal::RoomExists.into()) };
    }
    let (kind, created_ms) = (RoomKind::Direct, created_ms.min(scope.at_ms));
    let mut room_row = RoomRow::new(kind, String::new(), String::new(), created_ms);
    (room_row.pair, room_row.joined) = (pair, 2);
    let created = EventBody::Created { kind, title: String::new() };
    let seq = scope.log_imported(room, &mut room_row, (user, created_ms), created, Vec::new())?;
    for user in [user, with] {
        save_member(scope, room, user, &MemberRow::new(MemberState::Joined, Role::Member, seq, 0))?;
        notify_user_shard(scope, room, user, Some(MemberState::Joined), seq)?;
    }
    Ok(())
}

/// The file is that of the first message.
fn add_all(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    messages: &[ImportedMessage],
    mut file: Option<(&FileId, &FileDetails)>,
) -> Result<Reply, CommandStop> {
    let mut context = MemberContext::load(scope, room, user)?;
    context.not_secret()?;
    let mut added = 0;
    for message in messages {
        added += u64::from(add(scope, &mut context, message, file.take())?);
    }
    Ok(Reply::Imported { added })
}

/// Adds a message, unless it is there. Never refuses, since those before it are written.
fn add(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    message: &ImportedMessage,
    file: Option<(&FileId, &FileDetails)>,
) -> Result<bool, CommandStop> {
    let ImportedMessage { user, cid, text, root, stands_in, .. } = message;
    let at_ms = message.at_ms.min(scope.at_ms);
    let key = (context.room, user, cid);
    if scope.rows.load(table::SENT, key)?.is_some() {
        return Ok(false);
    }
    let mut extra = Extra { automatic: Some(AutomaticAuthor::Import), ..Extra::default() };
    let mut changes: Vec<LogChange> = Vec::new();
    if let Some((author, root)) = root
        && let Some(sent) = scope.rows.load(table::SENT, (context.room, author, root))?
    {
        match threads::root(scope, context, sent.seq) {
            Ok(root) => {
                let seq = context.room_row.last_seq + 1;
                let (in_thread, change) = root.grow(scope, context.room, seq)?;
                extra.reply = (*stands_in == StandsIn::Room).then_some(in_thread.root);
                extra.thread = Some(in_thread);
                changes.push(change);
            }
            Err(CommandStop::Refused(_)) => {}
            Err(failed) => return Err(failed),
        }
    }
    if let Some((id, details)) = file
        && !scope.rows.has(table::FILE, (context.room, id))?
    {
        extra.content =
            files::import(scope, (context.room, user, context.room_row.last_seq + 1), (id, details))?;
    }
    let body = EventBody::Message { cid: cid.clone(), text: text.clone(), extra: extra.boxed() };
    let seq = scope.log_imported(context.room, &mut context.room_row, (user, at_ms), body, changes)?;
    // Without a hash every repeat counts as the same message, also if it was edited elsewhere since.
    scope.rows.save(table::SENT, key, &SentRow { seq, at_ms, hash: None })?;
    reactions::import(scope, context.room, (seq, at_ms), &message.reactions)?;
    if message.is_pinned {
        pins::import(scope, context.room, Pin { seq, user: user.clone(), at_ms })?;
    }
    Ok(true)
}

/// Members come without events: a line for each would hide the last messages. The caller saves the room's row.
fn enter(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    members: &[UserId],
    role_of_first: Role,
) -> Result<(), CommandStop> {
    let seq = context.room_row.last_seq;
    for user in members {
        if context.other(scope, user)?.is_some() || ban_of(scope, context.room, user)?.is_some() {
            continue;
        }
        let role = if context.room_row.joined == 0 { role_of_first } else { Role::Member };
        let mut row = MemberRow::new(MemberState::Joined, role, seq, context.room_row.messages);
        row.read_messages_in_threads = context.room_row.messages_in_threads;
        moderation::restore_former_member(scope, context.room, user, &mut row)?;
        save_member(scope, context.room, user, &row)?;
        notify_user_shard(scope, context.room, user, Some(MemberState::Joined), seq)?;
        context.room_row.joined += 1;
    }
    Ok(())
}

/// Makes admins of members who have entered by the same command, so it needs no event.
fn appoint(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    admins: &[UserId],
) -> Result<(), CommandStop> {
    for user in admins {
        if let Some(row) = context.other(scope, user)?.filter(|row| row.role == Role::Member) {
            save_member(scope, context.room, user, &MemberRow { role: Role::Admin, ..row })?;
        }
    }
    Ok(())
}

fn save_with_places(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
) -> Result<(), CommandStop> {
    let row = &mut context.room_row;
    row.places_max = row.places_max.max(row.joined + row.invited);
    Ok(scope.rows.save(table::ROOM, context.room, row)?)
}

/// Opens the room.
fn admit(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    members: &[UserId],
    (kind, life, sort_title): (RoomKind, RoomLife, &str),
) -> Result<(), CommandStop> {
    enter(scope, context, members, Role::Owner)?;
    if context.room_row.life == RoomLife::Live {
        archive::remove_from_directory(scope, context);
    }
    let row = &mut context.room_row;
    (row.kind, row.life, row.rights) = (kind, life, Rights::of(kind));
    row.places_max = row.places_max.max(kind.places()).max(row.joined);
    row.sort_title = if kind == RoomKind::Open { sort_title.to_owned() } else { String::new() };
    if life == RoomLife::Live {
        archive::add_to_directory(scope, context);
    }
    Ok(scope.rows.save(table::ROOM, context.room, &context.room_row)?)
}
