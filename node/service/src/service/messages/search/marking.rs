//! Makes a page of the messages that a search has found: marks their words, until the page is full or its time is over.

use std::sync::Arc;
use std::time::Duration;

use madang_model::row::EventBody;
use madang_protocol::search::FoundEvent;
use madang_rules::event::RoomEvent;
use madang_search::WordMatcher;
use tokio::time::Instant;

use crate::search::{MessageHit, SearchedContent, indexed};
use crate::service::{json_size, responses};

/// A mark in JSON, as in `[12345,12346],`.
const MARK_BYTES: usize = 14;

#[derive(Debug, Clone, Copy)]
pub(super) struct PageLimits {
    pub(super) bytes_max: usize,
    pub(super) within: Duration,
}

#[derive(Default)]
pub(super) struct MarkedPage {
    pub(super) found: Vec<FoundEvent>,
    /// The last hit that was looked at, if others are left.
    pub(super) cut_behind: Option<MessageHit>,
    /// Whether they are left because the time was over.
    pub(super) is_late: bool,
}

impl MarkedPage {
    /// Computes for up to `limits.within`. It always gets past the first message.
    pub(super) fn of(
        events: &[(MessageHit, Arc<RoomEvent>)],
        words: &WordMatcher,
        has: Option<SearchedContent>,
        limits: PageLimits,
    ) -> Self {
        let until = Instant::now() + limits.within;
        let mut page = Self::default();
        let mut bytes = 0;
        let mut last = None;
        for (hit, event) in events {
            if last.is_some() && Instant::now() > until {
                return Self { cut_behind: last, is_late: true, ..page };
            }
            if let Some(found) = matched(event, words, has) {
                bytes += json_size::event(event) + found.marks.len() * MARK_BYTES;
                if last.is_some() && bytes > limits.bytes_max {
                    return Self { cut_behind: last, ..page };
                }
                page.found.push(found);
            }
            last = Some(*hit);
        }
        page
    }
}

/// The message, if it matches as it is now. The index may lag behind an edit, or be that of an older release.
fn matched(event: &RoomEvent, words: &WordMatcher, has: Option<SearchedContent>) -> Option<FoundEvent> {
    let message = indexed(event).filter(|message| has.is_none_or(|has| message.has.contains(&has.into())))?;
    let mut marks = words.marks(&message.text, &message.mentions)?;
    // The name of a file and the answers of a poll stand behind the text.
    let EventBody::Message { text, .. } = &event.row.body else { return None };
    let text_end = text.encode_utf16().count();
    marks.retain_mut(|(start, end)| {
        *end = text_end.min(*end);
        start < end
    });
    Some(FoundEvent { event: responses::event(event), marks: marks.into_iter().map(Into::into).collect() })
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::{Content, Extra, Media, MediaPlace};
    use madang_search::WordReading;

    use super::*;
    use crate::test_values::{event, user};

    #[test]
    fn a_hit_counts_only_if_the_message_has_all_that_is_asked_for_now() {
        let mut event = (*event(RoomId([7; 16]), 3, &user("jun"), "dinner at seven")).clone();
        let (place, name) = (MediaPlace::Id("x".into()), "menu.png".to_owned());
        let (mime, bytes, width, height, duration_ms) = (String::new(), None, None, None, None);
        let media = Media { place, name, mime, bytes, width, height, duration_ms, waveform: Vec::new() };
        let EventBody::Message { extra, .. } = &mut event.row.body else { panic!() };
        *extra = Extra { content: Content::Image(media), ..Extra::default() }.boxed();
        let marks = |words, has| {
            let words = WordMatcher::new(words, &WordReading::default()).unwrap();
            matched(&event, &words, has).map(|found| found.marks)
        };
        assert_eq!(marks("lunch", None), None);
        assert_eq!(marks("lunch seven", None), None);
        assert_eq!(marks("", Some(SearchedContent::Link)), None);
        assert_eq!(marks("", Some(SearchedContent::Image)), Some(vec![]));
        assert_eq!(marks("dinner menu", None), Some(vec![[0, 6]]));
        assert_eq!(marks("\"seven menu\"", None), Some(vec![[10, 15]]));
    }
}
