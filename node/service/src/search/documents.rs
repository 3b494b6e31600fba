//! What the index gets of an event in a room's log.

use std::ops::Range;

use madang_model::row::{Content, EventBody, Extra};
use madang_rules::event::RoomEvent;
use madang_search::{ContentKind, IndexChange, IndexedMessage};

/// What an event means for the index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum IndexStep {
    /// The index takes this.
    Take(IndexChange),
    /// The message at this seq has changed: the index needs what it is now.
    Reread(u64),
    /// These messages are gone: the beginning of the log, or all with their room.
    RemoveRange(Range<u64>),
    /// Nothing that anybody would search for.
    Nothing,
}

/// What a new event means for the index.
pub(super) fn step(event: &RoomEvent) -> IndexStep {
    match &event.row.body {
        EventBody::Message { extra: Some(extra), .. } if extra.is_being_written() => IndexStep::Nothing,
        EventBody::Message { .. } | EventBody::Tombstone { .. } => IndexStep::Take(current(event)),
        EventBody::Edited { target, .. } => IndexStep::Reread(*target),
        EventBody::Deleted { target, .. } => {
            IndexStep::Take(IndexChange::Removed { room: event.room.0, seq: *target })
        }
        EventBody::RoomDeleted => IndexStep::RemoveRange(1..event.seq),
        EventBody::Expired { after, before } => IndexStep::RemoveRange(after + 1..*before),
        _ => IndexStep::Nothing,
    }
}

/// What the index is to have of an event as it is now.
pub(super) fn current(event: &RoomEvent) -> IndexChange {
    let is_edited = event.overlay.as_ref().is_some_and(|overlay| overlay.edited.is_some());
    match indexed(event) {
        None => IndexChange::Removed { room: event.room.0, seq: event.seq },
        Some(message) if is_edited => IndexChange::Edited(message),
        Some(message) => IndexChange::Added(message),
    }
}

/// What can be found of a message. Encrypted ones, those that are still being written, and everything that is no message
/// are not in the index.
pub(crate) fn indexed(event: &RoomEvent) -> Option<IndexedMessage> {
    let EventBody::Message { text, extra, .. } = &event.row.body else { return None };
    if extra.as_deref().is_some_and(Extra::is_being_written) {
        return None;
    }
    let (beside, mut has) = match extra.as_deref().map(|Extra { content, .. }| content) {
        Some(Content::Opaque { .. }) => return None,
        Some(Content::Image(media)) => (media.name.clone(), vec![ContentKind::Image]),
        Some(Content::Voice(media) | Content::File(media)) => (media.name.clone(), vec![ContentKind::File]),
        Some(Content::Poll(poll)) => (poll.answers.join("\n"), Vec::new()),
        Some(Content::Text | Content::System) | None => (String::new(), Vec::new()),
    };
    if ["http://", "https://", "www."].iter().any(|start| text.contains(start)) {
        has.push(ContentKind::Link);
    }
    Some(IndexedMessage {
        room: event.room.0,
        seq: event.seq,
        at_ms: event.row.at_ms,
        user: event.row.user.as_str().to_owned(),
        text: if beside.is_empty() { text.clone() } else { format!("{text}\n{beside}") },
        mentions: extra.iter().flat_map(|extra| &extra.mentions.users).map(ToString::to_string).collect(),
        has,
    })
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::{LiveState, Media, MediaPlace};

    use super::*;
    use crate::test_values::{event, user};

    const ROOM: RoomId = RoomId([7; 16]);

    fn with(body: EventBody) -> RoomEvent {
        let mut with = (*event(ROOM, 3, &user("jun"), "see www.example.org")).clone();
        with.row.body = body;
        with
    }

    #[test]
    fn messages_are_found_by_words_and_by_the_names_of_files() {
        let plain = event(ROOM, 3, &user("jun"), "see www.example.org");
        let IndexStep::Take(IndexChange::Added(message)) = step(&plain) else { panic!() };
        assert_eq!((message.seq, message.user.as_str(), message.has), (3, "jun", vec![ContentKind::Link]));
        let (place, name) = (MediaPlace::Id("x".into()), "cat.png".to_owned());
        let (mime, bytes, width, height, duration_ms) = (String::new(), None, None, None, None);
        let media = Media { place, name, mime, bytes, width, height, duration_ms, waveform: Vec::new() };
        let EventBody::Message { cid, .. } = plain.row.body.clone() else { panic!() };
        let of = |content| {
            let extra = Extra { content, ..Extra::default() }.boxed();
            step(&with(EventBody::Message { cid: cid.clone(), text: "my".into(), extra }))
        };
        let IndexStep::Take(IndexChange::Added(message)) = of(Content::Image(media)) else { panic!() };
        assert_eq!((message.text.as_str(), message.has), ("my\ncat.png", vec![ContentKind::Image]));
        let secret = of(Content::Opaque { scheme: "s".into(), data: "d".into(), file: None });
        assert_eq!(secret, IndexStep::Take(IndexChange::Removed { room: ROOM.0, seq: 3 }));
    }

    #[test]
    fn a_live_message_is_indexed_once_it_has_ended() {
        let of = |state| {
            let extra = Extra { live: Some(state), ..Extra::default() }.boxed();
            let cid = madang_model::id::Cid::parse("c").unwrap();
            step(&with(EventBody::Message { cid, text: "so far".into(), extra }))
        };
        assert_eq!(of(LiveState::Writing), IndexStep::Nothing);
        for state in [LiveState::Finished, LiveState::Stopped, LiveState::Abandoned] {
            assert!(matches!(of(state), IndexStep::Take(IndexChange::Added(_))), "{state:?}");
        }
    }

    #[test]
    fn what_was_edited_is_read_again_and_what_was_deleted_goes() {
        assert_eq!(step(&with(EventBody::Edited { target: 1, cid: None, now: None })), IndexStep::Reread(1));
        let gone = IndexChange::Removed { room: ROOM.0, seq: 1 };
        assert_eq!(step(&with(EventBody::Deleted { target: 1, thread: None })), IndexStep::Take(gone));
        assert_eq!(step(&with(EventBody::RoomDeleted)), IndexStep::RemoveRange(1..3));
        assert_eq!(step(&with(EventBody::Expired { after: 4, before: 9 })), IndexStep::RemoveRange(5..9));
        assert_eq!(step(&with(EventBody::Joined)), IndexStep::Nothing);
    }
}
