//! Editing and deleting messages. The log holds a message in its current version. Older versions are kept in
//! a separate table, for moderators, and are deleted with the message.

use madang_model::StorageError;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{
    AnnotationsRow, Content, EditDetails, EditMark, EditedTo, EventBody, EventRow, Everybody, Extra, LiveEnd,
    Mentions, Right, RoomAuditAction, SentRow, VersionRow, table,
};
use sha2::{Digest, Sha256};

use super::message::{FoundMessage, LoggedMessage};
use super::rights::RoomAction;
use super::send::hash_of;
use super::threads::{self, ReplyCount};
use super::{MemberContext, files, live, markers, mentions, pins, polls};
use crate::audit;
use crate::command::{Refusal, Repeat, Reply};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::LogChange;
use crate::room::message;

/// The most edits of one message, and so the most older versions kept.
pub const EDITS_MAX: u64 = 100;

/// Edits a message. An edit that changes nothing succeeds.
pub(super) fn edit(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    cid: Option<&Cid>,
    to: &EditedTo,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let hash = edit_hash(target, to);
    if let Some(cid) = cid
        && let Some(sent) = scope.rows.load(table::SENT, (context.room, context.user, cid))?
    {
        return if sent.hash.is_none_or(|known| known == hash) {
            Ok(Reply::Sent { seq: sent.seq, at_ms: sent.at_ms, dup: Repeat::Again })
        } else {
            Err(Refusal::CidConflict.into())
        };
    }
    context.not_blocked(scope)?;
    let message = message::find_alive(scope, context.room, target)?;
    let extra = edited(&context, &message, to)?;
    let text = if to.has_text() { to.text.clone() } else { message.text.clone() };
    if message.text == text && message.extra == extra {
        return Ok(message::unchanged(&context));
    }
    let overlay = message::annotations(scope, context.room, target)?;
    if overlay.edited.is_some_and(|edited| edited.count >= EDITS_MAX) {
        return Err(Refusal::TooMany { what: "edits of this message".to_owned(), max: EDITS_MAX }.into());
    }
    // Only a member who has markers makes followers by an edit: before format 9 nobody has any.
    let has_markers = !context.joined()?.markers.is_empty();
    let is_kept = |root: &u64| has_markers && *root > context.room_row.retention.expired.through;
    let thread = message.extra.thread.map(|thread| thread.root).filter(is_kept);
    let named = extra.mentions.users.clone();
    let mut newly_named = named.clone();
    newly_named.retain(|user| !message.extra.mentions.users.contains(user));
    let edit = AcceptedEdit { text, extra, asked: to, cid, at_ms: scope.time(&context.room_row) };
    let seq = store_edit(scope, &mut context, *message, edit)?;
    if let Some(root) = thread {
        markers::add_followers(scope, &context, root, &named, markers::IfUnfollowed::StaysOut)?;
        markers::add_followers(scope, &context, root, &newly_named, markers::IfUnfollowed::FollowsAgain)?;
    }
    if let Some(cid) = cid {
        let sent = SentRow { seq, at_ms: context.room_row.last_event_ms, hash: Some(hash) };
        scope.rows.save(table::SENT, (context.room, context.user, cid), &sent)?;
    }
    Ok(message::logged(&context))
}

/// An edit that is allowed, and the message after it.
pub(super) struct AcceptedEdit<'a> {
    pub(super) text: String,
    pub(super) extra: Extra,
    pub(super) asked: &'a EditedTo,
    pub(super) cid: Option<&'a Cid>,
    pub(super) at_ms: u64,
}

/// Keeps the present version, rewrites the message and logs the edit. Returns its seq.
pub(super) fn store_edit(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    message: LoggedMessage,
    edit: AcceptedEdit<'_>,
) -> Result<u64, CommandStop> {
    let AcceptedEdit { text, extra, asked, cid, at_ms } = edit;
    let target = message.seq;
    let mut overlay = message::annotations(scope, context.room, target)?;
    let mut changes = Vec::new();
    keep_version(scope, context.room, &message, overlay.edited, cid)?;
    let last = newest_edit(scope, context.room, overlay.edited, &message.extra)?;
    let now = logged_edit(asked, text.clone(), &extra, last.as_deref());
    let rest = last.filter(|_| asked.details.is_some()).and_then(|last| end_without_content(*last));
    changes.extend(replace_edit(scope, context.room, newest_edit_seq(overlay.edited, &message.extra), rest)?);
    mentions::change(scope, context, target, (&message.extra.mentions, &extra.mentions))?;

    let count = overlay.edited.map_or(1, |edited| edited.count + 1);
    overlay.edited = Some(EditMark { seq: context.room_row.last_seq + 1, at_ms, count });
    let body = EventBody::Message { cid: message.cid.clone(), text, extra: extra.boxed() };
    let before = message.extra.clone();
    message.rewrite(scope, context.room, body.clone())?;
    changes.push(message::save_annotations(scope, context.room, target, overlay, Some(body))?);

    let body = EventBody::Edited { target, cid: cid.cloned(), now: Some(Box::new(now)) };
    let seq = scope.log_changing(context.room, &mut context.room_row, context.user, body, changes)?;
    scope.note_named_before(before);
    Ok(seq)
}

/// The content after the edit. Refuses if the sender may not edit it that way.
fn edited(context: &MemberContext<'_>, message: &LoggedMessage, to: &EditedTo) -> Result<Extra, CommandStop> {
    context.may_take_part()?;
    // A forwarded message holds another user's words, that of a webhook was written by nobody here, and a server
    // vouches for its own, and for no others.
    let is_foreign = message.extra.forward.is_some()
        || message.is_of_webhook()
        || message.extra.server.is_some() != context.is_by_key;
    if message.user != *context.user || is_foreign {
        return Err(Refusal::Forbidden.into());
    }
    if message.extra.is_being_written() {
        return Err(Refusal::StillWriting.into());
    }
    if message.extra.content == Content::System {
        context.may(RoomAction::Moderate)?;
    }
    let buttons = to.details.as_ref().and_then(|details| details.buttons.as_ref());
    let custom = to.details.as_ref().and_then(|details| details.custom.as_ref());
    let extra = Extra {
        buttons: buttons.unwrap_or(&message.extra.buttons).clone(),
        custom: custom.or(message.extra.custom.as_ref()).cloned(),
        ..message.extra.clone()
    };
    if !to.has_text() {
        mentions::check(context, &extra.mentions)?;
        return Ok(extra);
    }
    mentions::check(context, &to.mentions)?;
    let content = match (&message.extra.content, &to.data) {
        (Content::Poll(_), _) => return Err(Refusal::PollFixed.into()),
        (Content::Opaque { scheme, file, .. }, Some(data)) => {
            Content::Opaque { scheme: scheme.clone(), data: data.clone(), file: *file }
        }
        (_, Some(_)) => return Err(Refusal::OtherContent.into()),
        (Content::Text | Content::System, None) if to.text.is_empty() => {
            return Err(Refusal::OtherContent.into());
        }
        (content, None) => content.clone(),
    };
    Ok(Extra { content, mentions: to.mentions.clone(), ..extra })
}

/// Stores the current version before an edit with the id `cid`.
fn keep_version(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    message: &LoggedMessage,
    edited: Option<EditMark>,
    cid: Option<&Cid>,
) -> Result<(), StorageError> {
    let (at_ms, number) = edited.map_or((message.at_ms, 1), |edited| (edited.at_ms, edited.count + 1));
    let (text, content) = (message.text.clone(), message.extra.content.clone());
    let version = VersionRow { at_ms, text, content, edited_by: cid.cloned() };
    scope.rows.save(table::VERSION, (room, message.seq, number), &version)
}

/// What the event of an edit says. The event before it, `last`, loses its content, so this one has all that either changes.
fn logged_edit(to: &EditedTo, text: String, extra: &Extra, last: Option<&EditedTo>) -> EditedTo {
    let details = to.details.as_ref().and_then(|asked| {
        let has_buttons = asked.buttons.is_some() || last.is_some_and(|last| last.buttons().is_some());
        let has_custom = asked.custom.is_some() || last.is_some_and(|last| last.custom().is_some());
        let buttons = has_buttons.then(|| extra.buttons.clone());
        EditDetails { buttons, custom: extra.custom.clone().filter(|_| has_custom), ..EditDetails::default() }
            .if_any()
    });
    let data = match &extra.content {
        Content::Opaque { data, .. } if !to.has_text() => Some(data.clone()),
        _ => to.data.clone().filter(|_| to.has_text()),
    };
    EditedTo { text, data, mentions: extra.mentions.clone(), live: None, details }
}

/// What stays of the end of a live message after an edit: how it ended.
fn end_without_content(end: EditedTo) -> Option<Box<EditedTo>> {
    let live = Some(LiveEnd { state: end.live?.state, buttons: Vec::new(), custom: None });
    let stopped_by = end.details.and_then(|details| details.stopped_by);
    let details = Some(EditDetails { is_without_text: true, stopped_by, ..EditDetails::default() });
    Some(Box::new(EditedTo { text: String::new(), data: None, mentions: Mentions::default(), live, details }))
}

/// The seq of the newest edit event of a message; 0: none. The end of one that was written live is such an event.
fn newest_edit_seq(edited: Option<EditMark>, extra: &Extra) -> u64 {
    edited.map_or(extra.live_end_seq, |edited| edited.seq)
}

/// What that event says.
fn newest_edit(
    scope: &CommandScope<'_, '_>,
    room: &RoomId,
    edited: Option<EditMark>,
    extra: &Extra,
) -> Result<Option<Box<EditedTo>>, StorageError> {
    let seq = newest_edit_seq(edited, extra);
    if seq == 0 {
        return Ok(None);
    }
    Ok(scope.rows.load(table::ROOM_LOG, (room, seq))?.and_then(|row| match row.body {
        EventBody::Edited { now, .. } => now,
        _ => None,
    }))
}

/// Removes the content from the newest edit event of a message.
pub(super) fn forget_edit(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    edited: Option<EditMark>,
    extra: &Extra,
) -> Result<Option<LogChange>, StorageError> {
    replace_edit(scope, room, newest_edit_seq(edited, extra), None)
}

fn replace_edit(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
    now: Option<Box<EditedTo>>,
) -> Result<Option<LogChange>, StorageError> {
    if seq == 0 {
        return Ok(None);
    }
    let key = (room, seq);
    let Some(row) = scope.rows.load(table::ROOM_LOG, key)? else { return Ok(None) };
    let EventBody::Edited { target, cid, .. } = row.body else { return Ok(None) };
    let body = EventBody::Edited { target, cid, now };
    scope.rows.save(table::ROOM_LOG, key, &EventRow { body: body.clone(), ..row })?;
    Ok(Some(LogChange { seq, body: Some(body), overlay: None, user: None }))
}

/// Deletes a message with all its versions. Deleting a deleted message succeeds.
pub(super) fn delete(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    count: ReplyCount,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let message = match message::find(scope, context.room, target)? {
        FoundMessage::Message(message) => message,
        FoundMessage::Tombstone { .. } => return Ok(message::unchanged(&context)),
    };
    if message.user != *context.user || message.is_of_webhook() {
        context.may(RoomAction::Use(Right::DeleteOthers))?;
        // All events of a key are audited.
        if !context.is_by_key {
            audit_deletion(scope, &context, &message)?;
        }
    }
    erase(scope, &mut context, *message, count)
}

/// The same for the staff, who need no role in the room.
pub(super) fn delete_by_staff(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    count: ReplyCount,
) -> Result<Reply, CommandStop> {
    let FoundMessage::Message(message) = message::find(scope, context.room, target)? else {
        return Ok(message::unchanged(&context));
    };
    audit_deletion(scope, &context, &message)?;
    erase(scope, &mut context, *message, count)
}

fn audit_deletion(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    message: &LoggedMessage,
) -> Result<(), StorageError> {
    let act = RoomAuditAction::MessageDeleted { seq: message.seq };
    scope.audit(context.user, audit::in_room(context.room, Some(&message.user), act))
}

/// Deletes a message, whoever asks.
pub(super) fn erase(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    message: LoggedMessage,
    count: ReplyCount,
) -> Result<Reply, CommandStop> {
    let target = message.seq;
    let overlay = message::annotations(scope, context.room, target)?;
    let mut changes = Vec::new();
    changes.extend(forget_edit(scope, context.room, overlay.edited, &message.extra)?);
    forget_versions(scope, context.room, (target, &message.user, &message.cid), overlay.edited)?;
    if overlay.pinned_ms.is_some() {
        pins::take_off(scope, context.room, target)?;
    }
    polls::forget(scope, context.room, target, &overlay)?;
    files::release(scope, context.room, &message.extra.content)?;
    // The mentions end with the message.
    let mut before = message.extra.clone();
    if before.is_being_written() {
        before.mentions = Mentions::default();
        live::forget(scope, context.room, &message.user, target)?;
    }
    mentions::change(scope, context, target, (&before.mentions, &Mentions::default()))?;
    let body = EventBody::Tombstone {
        cid: message.cid.clone(),
        thread: message.extra.thread.map(|thread| thread.root),
        by: context.user.clone(),
        deleted_ms: if scope.is_backdated { scope.at_ms } else { scope.time(&context.room_row) },
        imported_id: message.extra.imported_id.clone(),
    };
    message.rewrite(scope, context.room, body.clone())?;
    let AnnotationsRow { thread, imported_reactors, followers, .. } = overlay;
    let overlay = AnnotationsRow { thread, imported_reactors, followers, ..AnnotationsRow::default() };
    changes.push(message::save_annotations(scope, context.room, target, overlay, Some(body))?);
    let counted = match before.thread.filter(|_| count == ReplyCount::Updated) {
        Some(thread) => threads::count_deleted(scope, context.room, thread.root)?,
        None => None,
    };
    let (thread, of_root) = counted.unzip();
    changes.extend(of_root);
    scope.log_changing(
        context.room,
        &mut context.room_row,
        context.user,
        EventBody::Deleted { target, thread },
        changes,
    )?;
    scope.note_named_before(before);
    Ok(message::logged(context))
}

/// Deletes the older versions of the message at `seq`, and the hashes by which somebody could test a guess at a
/// version's text.
pub(super) fn forget_versions(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    (seq, user, cid): (u64, &UserId, &Cid),
    edited: Option<EditMark>,
) -> Result<(), StorageError> {
    forget_hash(scope, room, user, cid)?;
    for number in 1..=edited.map_or(0, |edited| edited.count) {
        let key = (room, seq, number);
        if let Some(version) = scope.rows.load(table::VERSION, key)? {
            if let Some(cid) = &version.edited_by {
                forget_hash(scope, room, user, cid)?;
            }
            scope.rows.remove(table::VERSION, key);
        }
    }
    Ok(())
}

/// Removes the hash from the record of a send. The record itself stays, to recognize retries.
fn forget_hash(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    cid: &Cid,
) -> Result<(), StorageError> {
    let key = (room, user, cid);
    match scope.rows.load(table::SENT, key)? {
        Some(sent) => scope.rows.save(table::SENT, key, &SentRow { hash: None, ..sent }),
        None => Ok(()),
    }
}

pub(super) fn edit_hash(target: u64, to: &EditedTo) -> u64 {
    let mut hash = Sha256::new();
    hash.update(b"edit");
    hash.update(target.to_be_bytes());
    hash.update(to.text.as_bytes());
    if let Some(data) = &to.data {
        hash.update([0]);
        hash.update(data.as_bytes());
    }
    for user in &to.mentions.users {
        hash.update([1]);
        hash.update(user.as_str().as_bytes());
    }
    hash.update([2, u8::from(to.mentions.everybody == Everybody::Yes)]);
    // An edit of only the text has the same hash in every format.
    if let Some(details) = to.details.clone().and_then(EditDetails::if_any) {
        hash.update(rmp_serde::to_vec(&details).unwrap_or_default());
    }
    hash_of(hash)
}
