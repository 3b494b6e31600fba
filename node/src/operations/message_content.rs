//! Translates messages between the client API's types and those of the log.

use madang_model::id::{Cid, Emoji, UserId};
use madang_model::row;
use madang_model::row::{
    AnnotationsRow, AutomaticAuthor, Content, EditedTo, Everybody, Extra, InThread, Media, MediaPlace,
    Mentions,
};
use madang_protocol::custom::Custom;
use madang_protocol::messages::{EventKind, Send, content as parts};
use madang_rules::event::RoomEvent;
use madang_service::service::messages::reactions;
use madang_service::service::{NewMessage, OwnReaction};

use super::{buttons, live, polls};

/// The message that a client sends.
pub(super) fn new_message(send: Send) -> NewMessage {
    let live = send.is_live().then_some(row::LiveState::Writing);
    let Send { room: _, cid, text, after, content, reply, thread, mentions, custom, buttons, live: _ } = send;
    let extra = Extra {
        content: content.map_or(Content::Text, |content| content_asked(*content)),
        reply,
        thread: thread.map(|root| InThread { root, number: 0 }),
        mentions: mentions.map_or_else(Mentions::default, mentions_asked),
        custom: custom.map(custom_asked),
        buttons: buttons::asked(buttons),
        live,
        ..Extra::default()
    };
    NewMessage { cid, text, extra, after }
}

/// A message, as pushes and pages show it.
pub(super) fn message_event(
    (cid, text, extra): (Cid, String, Option<Box<Extra>>),
    event: &RoomEvent,
    mine: Option<&OwnReaction>,
) -> EventKind {
    let (extra, annotations) = (extra.map_or_else(Extra::default, |extra| *extra), event.overlay.as_deref());
    let poll = match &extra.content {
        Content::Poll(poll) => {
            let tally = annotations.and_then(|annotations| annotations.poll.as_ref());
            let mine = mine.map(|mine| mine.answers.clone()).unwrap_or_default();
            Some(polls::result(poll, event.row.at_ms, tally, mine))
        }
        _ => None,
    };
    let mut message = parts::Message { poll, ..message(cid, text, extra) };
    annotate(&mut message, annotations, mine.map(|mine| &mine.emojis));
    EventKind::Message(Box::new(message))
}

/// A message that was deleted, as pushes and pages show it.
pub(super) fn deleted_event(
    (cid, thread): (Cid, Option<u64>),
    (user, at_ms): (UserId, u64),
    annotations: Option<&AnnotationsRow>,
) -> EventKind {
    let mut message = message(cid, String::new(), Extra::default());
    message.thread = thread;
    message.deleted = Some(parts::DeleteMark { user, at_ms });
    annotate(&mut message, annotations, None);
    EventKind::Message(Box::new(message))
}

/// An edit. It has its text only as long as it is the newest edit.
pub(super) fn edit_event(target: u64, cid: Option<Cid>, now: Option<Box<EditedTo>>) -> EventKind {
    let (text, data, mentions, end) = match now.map(|now| *now) {
        Some(EditedTo { text, data, mentions, live }) => (Some(text), data, mentions_shown(mentions), live),
        None => (None, None, None, None),
    };
    let (live, buttons, custom) = match end {
        Some(end) => (Some(live::state(end.state)), buttons::shown(end.buttons), custom_shown(end.custom)),
        None => (None, Vec::new(), None),
    };
    EventKind::Edited { target, cid, text, data, mentions, live, buttons, custom }
}

/// A reaction, with the number of such reactions on the message. The event itself counts only one spelling of
/// the emoji.
pub(super) fn reaction_event(
    event: &RoomEvent,
    target: u64,
    emoji: &Emoji,
    on: bool,
    count: u64,
) -> EventKind {
    let emoji = reactions::shown(emoji);
    let now = event.changes.iter().find(|change| change.seq == target);
    let count = now.and_then(|change| change.overlay.as_ref()).map_or(count, |overlay| {
        let alike = overlay.reactions.iter().filter(|known| reactions::shown(&known.emoji) == emoji);
        alike.map(|known| known.count).sum()
    });
    EventKind::Reacted { target, emoji, on, count }
}

fn message(cid: Cid, text: String, extra: Extra) -> parts::Message {
    let Extra {
        content,
        reply,
        thread,
        mentions,
        forward,
        automatic,
        custom,
        buttons,
        server,
        live,
        live_end_seq: _,
    } = extra;
    let bot = automatic == Some(AutomaticAuthor::Bot);
    let imported = automatic == Some(AutomaticAuthor::Import);
    let webhook = match automatic {
        Some(AutomaticAuthor::Webhook { id, name }) => Some(parts::WebhookAuthor { webhook: id, name }),
        _ => None,
    };
    parts::Message {
        cid,
        text,
        content: content_shown(content),
        reply,
        thread: thread.map(|thread| thread.root),
        thread_number: thread.map(|thread| thread.number),
        mentions: mentions_shown(mentions),
        forward: forward.map(|first| parts::Forwarded {
            room: first.room,
            seq: first.seq,
            user: first.user,
            at_ms: first.at_ms,
        }),
        bot,
        imported,
        webhook,
        edited: None,
        deleted: None,
        reactions: Vec::new(),
        replies: None,
        pinned_ms: None,
        poll: None,
        server: server.is_some(),
        custom: custom_shown(custom),
        buttons: buttons::shown(buttons),
        live: live.map(live::state),
    }
}

/// Adds what has changed since the message was sent: its edit, reactions, replies and pin.
fn annotate(message: &mut parts::Message, annotations: Option<&AnnotationsRow>, mine: Option<&Vec<Emoji>>) {
    let Some(annotations) = annotations else { return };
    message.edited = annotations.edited.map(|edit| parts::EditMark { at_ms: edit.at_ms, count: edit.count });
    for row::ReactionCount { emoji, count } in &annotations.reactions {
        let is_mine = mine.is_some_and(|mine| mine.contains(emoji));
        let emoji = reactions::shown(emoji);
        // Older rows may contain several spellings of an emoji that look the same.
        match message.reactions.iter_mut().find(|known| known.emoji == emoji) {
            Some(known) => {
                known.count += count;
                known.mine |= is_mine;
            }
            None => message.reactions.push(parts::ReactionCount { emoji, count: *count, mine: is_mine }),
        }
    }
    message.replies = annotations
        .thread
        .map(|thread| parts::ThreadMark { count: thread.replies, last_seq: thread.last_seq });
    message.pinned_ms = annotations.pinned_ms;
}

pub(super) fn custom_asked(custom: Custom) -> row::CustomData {
    row::CustomData(custom.into_string())
}

fn custom_shown(custom: Option<row::CustomData>) -> Option<Custom> {
    Custom::stored(&custom?.0)
}

pub(super) fn mentions_asked(ask: parts::Mentions) -> Mentions {
    let everybody = if ask.room { Everybody::Yes } else { Everybody::No };
    Mentions { users: ask.users.into_iter().collect(), everybody }
}

fn mentions_shown(mentions: Mentions) -> Option<parts::Mentions> {
    let room = mentions.everybody == Everybody::Yes;
    (!mentions.is_empty()).then(|| parts::Mentions { users: mentions.users.into_iter().collect(), room })
}

fn content_asked(ask: parts::Content) -> Content {
    match ask {
        parts::Content::Image(media) => Content::Image(media_asked(media)),
        parts::Content::Voice(media) => Content::Voice(media_asked(media)),
        parts::Content::File(media) => Content::File(media_asked(media)),
        parts::Content::System {} => Content::System,
        parts::Content::Opaque { scheme, data } => Content::Opaque { scheme, data },
        parts::Content::Poll(poll) => Content::Poll(polls::poll_asked(poll)),
    }
}

pub(super) fn content_shown(content: Content) -> Option<parts::Content> {
    Some(match content {
        Content::Text => return None,
        Content::Image(media) => parts::Content::Image(media_shown(media)),
        Content::Voice(media) => parts::Content::Voice(media_shown(media)),
        Content::File(media) => parts::Content::File(media_shown(media)),
        Content::System => parts::Content::System {},
        Content::Opaque { scheme, data } => parts::Content::Opaque { scheme, data },
        Content::Poll(poll) => parts::Content::Poll(polls::poll_shown(poll)),
    })
}

fn media_asked(ask: parts::Media) -> Media {
    let parts::Media { file, url, media, name, mime, bytes, width, height, duration_ms, waveform } = ask;
    // The request was checked: exactly one of the three is set.
    let place = match (file, url) {
        (Some(file), _) => MediaPlace::File(file),
        (None, Some(url)) => MediaPlace::Url(url),
        (None, None) => MediaPlace::Id(media.unwrap_or_default()),
    };
    Media { place, name, mime, bytes, width, height, duration_ms, waveform }
}

fn media_shown(media: Media) -> parts::Media {
    let Media { place, name, mime, bytes, width, height, duration_ms, waveform } = media;
    let (file, url, media) = match place {
        MediaPlace::Url(url) => (None, Some(url), None),
        MediaPlace::Id(id) => (None, None, Some(id)),
        MediaPlace::File(file) => (Some(file), None, None),
    };
    parts::Media { file, url, media, name, mime, bytes, width, height, duration_ms, waveform }
}
