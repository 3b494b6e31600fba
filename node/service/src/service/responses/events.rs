//! Converts the events of a room's log to JSON types.

use madang_model::id::{Cid, Emoji, UserId};
use madang_model::row::{self, AnnotationsRow, EditedTo, EventBody, Extra, Switch, Until};
use madang_protocol::custom::Custom;
use madang_protocol::messages::content::{
    DeleteMark, EditMark, Mentions, Message, ReactionCount, ThreadMark,
};
use madang_protocol::messages::polls::PollResult;
use madang_protocol::messages::{Event, EventKind};
use madang_protocol::rooms::settings::Changed;
use madang_protocol::rows::until_ms;
use madang_rules::event::RoomEvent;

use crate::service::messages::reactions;
use crate::service::messages::send::{MyReactions, OwnReaction};

/// An event, as pushes and pages of history show it.
pub fn event(event: &RoomEvent) -> Event {
    event_for(event, &MyReactions::new())
}

/// An event, as a page shows it to the user with the reactions `mine`.
pub(crate) fn event_for(event: &RoomEvent, mine: &MyReactions) -> Event {
    let (overlay, mine) = (event.overlay.as_deref(), mine.get(&event.seq));
    let kind = match event.row.body.clone() {
        EventBody::Message { cid, text, extra } => {
            message_event((cid.as_written(), text, extra), event, mine)
        }
        EventBody::Tombstone { cid, thread, by, deleted_ms, imported_id: _ } => {
            deleted_event((cid.as_written(), thread), (by, deleted_ms), overlay)
        }
        EventBody::Edited { target, cid, now } => edit_event(target, cid.as_ref().map(Cid::as_written), now),
        EventBody::Deleted { target, thread } => {
            let (thread, thread_deleted) = thread.map(|thread| (thread.root, thread.deleted)).unzip();
            EventKind::Deleted { target, thread, thread_deleted }
        }
        EventBody::Reacted { target, emoji, to, count } => {
            reaction_event(event, target, &emoji, to == Switch::On, count)
        }
        EventBody::Pinned { target, to } => EventKind::Pinned { target, on: to == Switch::On },
        EventBody::Voted { target, answers, counts, voters } => {
            EventKind::Voted { target, answers, counts, voters }
        }
        EventBody::PollEnded { target } => EventKind::PollEnded { target },
        EventBody::Pressed { target, cid: _, button, once } => EventKind::Pressed { target, button, once },
        EventBody::Commit { cid, previous, is_restart } => {
            EventKind::Commit { cid, previous, restart: is_restart }
        }
        EventBody::Devices => EventKind::Devices {},
        EventBody::SecretChange { cid, target, data } => EventKind::SecretChange { cid, target, data },
        EventBody::Created { kind, title } => EventKind::Created { room_kind: kind.into(), title },
        EventBody::Joined => EventKind::Joined {},
        EventBody::Left => EventKind::Left {},
        EventBody::Invited { target } => EventKind::Invited { target },
        EventBody::Kicked { target } => EventKind::Kicked { target },
        EventBody::Role { target, role: given } => EventKind::Role { target, role: given.into() },
        EventBody::Named { target } => {
            EventKind::Named { target, now: event.name.as_deref().map(Into::into) }
        }
        EventBody::WatchLinkRevoked { link } => EventKind::WatchLinkRevoked { link },
        EventBody::Changed(change) => EventKind::Changed(Changed::new(event.room, *change)),
        EventBody::Banned { target, until, reason } => {
            EventKind::Banned { target, until_ms: until_ms(until), reason }
        }
        EventBody::Unbanned { target } => EventKind::Unbanned { target },
        EventBody::Muted { target, until: Until::OVER } => EventKind::Unmuted { target },
        EventBody::Muted { target, until } => EventKind::Muted { target, until_ms: until_ms(until) },
        EventBody::Archived => EventKind::Archived {},
        EventBody::Unarchived => EventKind::Unarchived {},
        EventBody::RoomDeleted => EventKind::RoomDeleted {},
        EventBody::Listening { name } => EventKind::Listening { name },
        EventBody::Expired { after: _, before } => EventKind::Expired { before },
    };
    Event {
        room: event.room,
        seq: event.seq,
        at_ms: event.row.at_ms,
        user: event.row.user.clone(),
        subject: None,
        kind,
    }
}

fn message_event(
    (cid, text, extra): (Cid, String, Option<Box<Extra>>),
    event: &RoomEvent,
    mine: Option<&OwnReaction>,
) -> EventKind {
    let (extra, annotations) = (extra.map_or_else(Extra::default, |extra| *extra), event.overlay.as_deref());
    let poll = match &extra.content {
        row::Content::Poll(poll) => {
            let tally = annotations.and_then(|annotations| annotations.poll.as_ref());
            let mine = mine.map(|mine| mine.answers.clone()).unwrap_or_default();
            Some(PollResult::new(poll, event.row.at_ms, tally, mine))
        }
        _ => None,
    };
    let sender = event.name.as_deref().map(Into::into);
    let mut message = Message { poll, sender, ..Message::new(cid, text, extra) };
    annotate(&mut message, annotations, mine.map(|mine| &mine.emojis));
    EventKind::Message(Box::new(message))
}

fn deleted_event(
    (cid, thread): (Cid, Option<u64>),
    (user, at_ms): (UserId, u64),
    annotations: Option<&AnnotationsRow>,
) -> EventKind {
    let mut message = Message::new(cid, String::new(), Extra::default());
    message.thread = thread;
    message.deleted = Some(DeleteMark { user, at_ms });
    annotate(&mut message, annotations, None);
    EventKind::Message(Box::new(message))
}

/// An edit. It has its text only as long as it is the newest edit.
fn edit_event(target: u64, cid: Option<Cid>, now: Option<Box<EditedTo>>) -> EventKind {
    let edit = now.as_deref();
    let live = edit.and_then(|edit| edit.live.as_ref()).map(|end| end.state.into());
    let stopped_by = edit.and_then(|edit| edit.details.as_ref()?.stopped_by.clone());
    let buttons = edit.and_then(EditedTo::buttons).map(|all| all.iter().cloned().map(Into::into).collect());
    let custom = edit.and_then(EditedTo::custom).and_then(|custom| Custom::stored(&custom.0));
    let (text, data, mentions) = match now.map(|now| *now).filter(EditedTo::has_text) {
        Some(EditedTo { text, data, mentions, .. }) => (Some(text), data, Mentions::stored(mentions)),
        None => (None, None, None),
    };
    EventKind::Edited { target, cid, text, data, mentions, live, stopped_by, buttons, custom }
}

/// A reaction, with the number of such reactions on the message. The event itself counts only one spelling of
/// the emoji.
fn reaction_event(event: &RoomEvent, target: u64, emoji: &Emoji, on: bool, count: u64) -> EventKind {
    let emoji = reactions::shown(emoji);
    let now = event.changes.iter().find(|change| change.seq == target);
    let count = now.and_then(|change| change.overlay.as_ref()).map_or(count, |overlay| {
        let alike = overlay.reactions.iter().filter(|known| reactions::shown(&known.emoji) == emoji);
        alike.map(|known| known.count).sum()
    });
    EventKind::Reacted { target, emoji, on, count }
}

/// Adds what has changed since the message was sent: its edit, reactions, replies and pin.
fn annotate(message: &mut Message, annotations: Option<&AnnotationsRow>, mine: Option<&Vec<Emoji>>) {
    let Some(annotations) = annotations else { return };
    message.edited = annotations.edited.map(|edit| EditMark { at_ms: edit.at_ms, count: edit.count });
    for row::ReactionCount { emoji, count } in &annotations.reactions {
        let is_mine = mine.is_some_and(|mine| mine.contains(emoji));
        let emoji = reactions::shown(emoji);
        // Older rows may contain several spellings of an emoji that look the same.
        match message.reactions.iter_mut().find(|known| known.emoji == emoji) {
            Some(known) => {
                known.count += count;
                known.mine |= is_mine;
            }
            None => message.reactions.push(ReactionCount { emoji, count: *count, mine: is_mine }),
        }
    }
    message.replies = annotations.thread.map(|thread| ThreadMark {
        count: thread.replies,
        last_seq: thread.last_seq,
        deleted: (thread.deleted > 0).then_some(thread.deleted),
    });
    message.pinned_ms = annotations.pinned_ms;
}
