//! Messages that are written live. A send opens one, and one more command ends it with its whole text. The end is logged
//! as an edit, which every client understands, but leaves no edit mark and no earlier version.
//!
//! Invariant: [`table::OPEN_LIVE`] names exactly the messages that are being written, until their room is deleted.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    Content, EditDetails, EditedTo, EventBody, Everybody, Extra, LiveEnd, LiveState, Mentions, OpenLive,
    OpenLiveRow, ServerAct, table,
};

use super::message::LoggedMessage;
use super::{MemberContext, markers, mentions, message, server, threads};
use crate::command::{LiveOp, Refusal, Repeat, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// The most messages that one sender writes at once in one room.
pub const OPEN_LIVE_MAX: u64 = 20;

/// Applies one operation.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &LiveOp,
) -> Result<Option<Reply>, CommandStop> {
    let context = MemberContext::load(scope, room, user)?;
    match op {
        LiveOp::Finish { target, text, mentions, end, key, removes_buttons } => {
            let (end, removes_buttons) = (LiveEnd::clone(end), *removes_buttons);
            let said = FinalText { text, mentions: mentions.clone(), end, removes_buttons };
            finish(scope, context, *target, said, key.as_deref()).map(Some)
        }
        LiveOp::Close { target, text, mentions, state } => {
            let end = LiveEnd { state: *state, buttons: Vec::new(), custom: None };
            let said = FinalText { text, mentions: mentions.clone(), end, removes_buttons: false };
            close(scope, context, *target, said).map(Some)
        }
        LiveOp::AskToStop { target } => ask_to_stop(scope, &context, *target).map(|()| None),
    }
}

/// Notes who wants no more of a message, unless somebody did before.
fn ask_to_stop(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    target: u64,
) -> Result<(), CommandStop> {
    let sender = message::find_alive(scope, context.room, target)?.user;
    let mut row = load(scope, context.room, &sender)?;
    let open = row.open.iter_mut().find(|open| open.seq == target).ok_or(Refusal::LiveEnded)?;
    open.stopped_by.get_or_insert_with(|| context.user.clone());
    Ok(scope.rows.save(table::OPEN_LIVE, (context.room, &sender), &row)?)
}

/// Refuses a send that cannot open a message.
pub(super) fn check_opening(
    scope: &CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    extra: &Extra,
) -> Result<(), CommandStop> {
    let is_plain = extra.content == Content::Text && extra.forward.is_none();
    if !is_plain || !extra.is_being_written() || extra.live_end_seq != 0 {
        return Err(Refusal::OtherContent.into());
    }
    if load(scope, context.room, context.user)?.open.len() as u64 >= OPEN_LIVE_MAX {
        let what = "unfinished live messages of one sender in a room".to_owned();
        return Err(Refusal::TooMany { what, max: OPEN_LIVE_MAX }.into());
    }
    Ok(())
}

/// Notes that the message which is logged next, at `seq`, is being written.
pub(super) fn open(
    scope: &mut CommandScope<'_, '_>,
    context: &MemberContext<'_>,
    seq: u64,
) -> Result<(), StorageError> {
    let mut row = load(scope, context.room, context.user)?;
    row.open.push(OpenLive { seq, at_ms: context.now_ms, stopped_by: None });
    scope.rows.save(table::OPEN_LIVE, (context.room, context.user), &row)
}

/// Notes that a button of a message that is being written is used up, so that the end does not bring it back.
pub(super) fn spend_button(
    scope: &mut CommandScope<'_, '_>,
    (room, sender): (&RoomId, &UserId),
    seq: u64,
    button: &str,
) -> Result<(), StorageError> {
    let mut row = load(scope, room, sender)?;
    row.spent.push((seq, button.to_owned()));
    scope.rows.save(table::OPEN_LIVE, (room, sender), &row)
}

/// Notes that the message at `seq` is no longer being written.
pub(super) fn forget(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    sender: &UserId,
    seq: u64,
) -> Result<(), StorageError> {
    let mut row = load(scope, room, sender)?;
    row.open.retain(|open| open.seq != seq);
    row.spent.retain(|(of, _)| *of != seq);
    if row.open.is_empty() {
        scope.rows.remove(table::OPEN_LIVE, (room, sender));
        return Ok(());
    }
    scope.rows.save(table::OPEN_LIVE, (room, sender), &row)
}

/// What a message is at its end.
struct FinalText<'a> {
    text: &'a str,
    mentions: Mentions,
    end: LiveEnd,
    removes_buttons: bool,
}

/// Ends a message for its sender. A repeat gets the same answer, whatever has become of the right to send.
fn finish(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    said: FinalText<'_>,
    key: Option<&str>,
) -> Result<Reply, CommandStop> {
    let is_system = context.user.is_server();
    if !is_system {
        context.visible()?;
        context.joined()?;
    }
    let message = message::find_alive(scope, context.room, target)?;
    if message.user != *context.user || message.extra.server.is_some() != key.is_some() {
        return Err(Refusal::Forbidden.into());
    }
    match message.extra.live {
        None => return Err(Refusal::NotLive.into()),
        Some(LiveState::Writing) => {}
        Some(LiveState::Finished | LiveState::Stopped | LiveState::Failed) if message.text == said.text => {
            let seq = message.extra.live_end_seq;
            let end = scope.rows.load(table::ROOM_LOG, (context.room, seq))?;
            return Ok(Reply::Sent { seq, at_ms: end.ok_or(Refusal::LiveEnded)?.at_ms, dup: Repeat::Again });
        }
        Some(_) => return Err(Refusal::LiveEnded.into()),
    }
    context.live()?;
    if !is_system {
        context.not_blocked(scope)?;
        context.may_take_part()?;
        mentions::check(&context, &said.mentions)?;
    }
    let reply = log_end(scope, &mut context, *message, said)?;
    if let Some(key) = key {
        server::audit_message(scope, &context, (key, ServerAct::MessageFinished), target)?;
    }
    Ok(reply)
}

/// Ends a message for the shard's leader. It calls only whom its sender may still call.
fn close(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    mut said: FinalText<'_>,
) -> Result<Reply, CommandStop> {
    if !load(scope, context.room, context.user)?.open.iter().any(|open| open.seq == target) {
        return Ok(message::unchanged(&context));
    }
    let message = message::find_alive(scope, context.room, target)?;
    if !context.user.is_server() {
        if context.may_take_part().is_err() {
            said.mentions = Mentions::default();
        } else if mentions::check(&context, &said.mentions).is_err() {
            said.mentions.everybody = Everybody::No;
        }
    }
    log_end(scope, &mut context, *message, said)
}

/// Gives the message its whole text, lets its mentions count, and logs that.
fn log_end(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    message: LoggedMessage,
    FinalText { text, mentions, mut end, removes_buttons }: FinalText<'_>,
) -> Result<Reply, CommandStop> {
    if end.state == LiveState::Writing {
        return Err(Refusal::StillWriting.into());
    }
    let (target, before) = (message.seq, Extra { mentions: Mentions::default(), ..message.extra.clone() });
    let OpenLiveRow { open, spent } = load(scope, context.room, context.user)?;
    let removes_buttons = removes_buttons || !end.buttons.is_empty();
    end.buttons.retain(|button| !spent.iter().any(|(seq, id)| *seq == target && *id == button.id));
    let stopped_by = open.into_iter().find(|open| open.seq == target).and_then(|open| open.stopped_by);
    let stopped_by = stopped_by.filter(|_| end.state != LiveState::Failed);
    let end = LiveEnd {
        state: if stopped_by.is_some() { LiveState::Stopped } else { end.state },
        buttons: if end.buttons.is_empty() && !removes_buttons {
            before.buttons.clone()
        } else {
            end.buttons
        },
        custom: end.custom.or_else(|| before.custom.clone()),
    };
    forget(scope, context.room, context.user, target)?;
    mentions::change(scope, context, target, (&before.mentions, &mentions))?;
    let live_end_seq = context.room_row.last_seq + 1;
    let extra = Extra {
        mentions: mentions.clone(),
        custom: end.custom.clone(),
        buttons: end.buttons.clone(),
        live: Some(end.state),
        live_end_seq,
        stopped_by: stopped_by.clone(),
        ..before.clone()
    };
    let body = EventBody::Message { cid: message.cid.clone(), text: text.to_owned(), extra: extra.boxed() };
    message.rewrite(scope, context.room, body.clone())?;
    let overlay = message::annotations(scope, context.room, target)?;
    let mut changes = vec![message::save_annotations(scope, context.room, target, overlay, Some(body))?];
    let thread = before.thread.filter(|thread| thread.root > context.room_row.retention.expired.through);
    if before.counts_at_end {
        context.room_row.last_live_seq = live_end_seq;
        if let Some(thread) = thread {
            changes.push(threads::note_live_end(scope, context.room, thread.root, live_end_seq)?);
        }
    }
    let named = mentions.users.clone();
    let buttons = (removes_buttons && end.buttons.is_empty()).then(Vec::new);
    let details = EditDetails { buttons, stopped_by, ..EditDetails::default() }.if_any();
    let now = EditedTo { text: text.to_owned(), data: None, mentions, live: Some(end), details };
    let body = EventBody::Edited { target, cid: None, now: Some(Box::new(now)) };
    scope.log_changing(context.room, &mut context.room_row, context.user, body, changes)?;
    scope.note_named_before(before);
    if let Some(thread) = thread {
        markers::add_followers(scope, context, thread.root, &named, markers::IfUnfollowed::FollowsAgain)?;
    }
    Ok(message::logged(context))
}

fn load(scope: &CommandScope<'_, '_>, room: &RoomId, sender: &UserId) -> Result<OpenLiveRow, StorageError> {
    Ok(scope.rows.load(table::OPEN_LIVE, (room, sender))?.unwrap_or_default())
}
