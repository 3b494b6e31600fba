//! What push services get, as JSON, and how long texts are shortened.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use madang_actors::session::views::NotificationChange;
use madang_model::row::{NotificationReason, PushLanguage};
use madang_service::notifications::{PushMessage, PushText};
use serde::Serialize;
use serde_json::{Value, json};
use unicode_segmentation::UnicodeSegmentation;

/// The longest title. Notifications show less.
const TITLE_BYTES_MAX: usize = 240;
const ELLIPSIS: &str = "…";
/// Characters of a hashed tag: as many as the header `Topic` may have (RFC 8030, section 5.4).
const HASHED_CHARS: usize = 32;

/// The JSON text that `build` makes of title and body, which are shortened until it has `bytes_max` at most.
pub(super) fn fit<J: ToString>(text: &PushText, bytes_max: usize, build: impl Fn(&str, &str) -> J) -> String {
    let title = shorten(&text.title, TITLE_BYTES_MAX);
    let whole = build(&title, &text.body).to_string();
    if whole.len() <= bytes_max {
        return whole;
    }
    let space = bytes_max.saturating_sub(build(&title, "").to_string().len());
    build(&title, &shorten(&text.body, space)).to_string()
}

/// Cuts a text so that it takes at most `bytes_max` in JSON, between what people see as characters.
pub(super) fn shorten(text: &str, bytes_max: usize) -> String {
    if json_bytes(text) <= bytes_max {
        return text.to_owned();
    }
    let Some(mut left) = bytes_max.checked_sub(ELLIPSIS.len()) else { return String::new() };
    let fitting = text.grapheme_indices(true).map_while(|(at, part)| {
        left = left.checked_sub(json_bytes(part))?;
        Some(at + part.len())
    });
    let end = fitting.last().unwrap_or(0);
    format!("{}{ELLIPSIS}", text.get(..end).unwrap_or_default().trim_end())
}

/// The bytes of a text inside a JSON string, as `serde_json` writes it.
fn json_bytes(text: &str) -> usize {
    let bytes = |byte: u8| match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' | 0x08 | 0x0c => 2,
        0..0x20 => 6,
        _ => 1,
    };
    text.bytes().map(bytes).sum()
}

/// The fields for programs, beside the shown text.
#[derive(Serialize)]
pub(super) struct PushData<'a> {
    id: &'a str,
    to: &'a str,
    reason: &'static str,
    url: &'a str,
    badge: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    room: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seq: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    thread: Option<u64>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    silent: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    closed: bool,
}

impl<'a> PushData<'a> {
    pub(super) fn of(push: &'a PushMessage) -> Self {
        Self {
            id: &push.id,
            to: push.to.as_str(),
            reason: reason(push.reason),
            url: &push.path,
            badge: push.badge,
            room: push.room.as_deref(),
            seq: push.seq,
            thread: push.thread,
            silent: push.change.is_some(),
            closed: closes(push),
        }
    }
}

/// The same fields as a JSON object.
pub(super) fn data(push: &PushMessage) -> Value {
    json!(PushData::of(push))
}

/// Whether it shows nothing, and only closes a notification.
pub(super) fn closes(push: &PushMessage) -> bool {
    push.change == Some(NotificationChange::Closed)
}

/// Whether Google may delay it, or keep a newer one in its place. A change may withdraw a text, so it must arrive.
pub(super) fn is_collapsible(push: &PushMessage) -> bool {
    push.is_repeat && push.change.is_none()
}

/// A text that is the same for this text and device only. Push services see it in place of a tag, which may tell who
/// talks with whom.
pub(super) fn hashed(device: &str, text: &str) -> String {
    let hash = digest(&SHA256, format!("{device}\n{text}").as_bytes());
    URL_SAFE_NO_PAD.encode(hash).chars().take(HASHED_CHARS).collect()
}

/// The tag of the language (BCP 47).
pub(super) fn language(language: PushLanguage) -> &'static str {
    match language {
        PushLanguage::English => "en",
        PushLanguage::Korean => "ko",
    }
}

fn reason(reason: NotificationReason) -> &'static str {
    match reason {
        NotificationReason::Message => "message",
        NotificationReason::Reaction => "reaction",
        NotificationReason::Thread => "thread",
        NotificationReason::Everybody => "everybody",
        NotificationReason::Reply => "reply",
        NotificationReason::Mention => "mention",
        NotificationReason::Direct => "direct",
        NotificationReason::Invitation => "invitation",
        NotificationReason::ContactRequest => "contact_request",
        NotificationReason::Report => "report",
        NotificationReason::Login => "login",
        NotificationReason::Account => "account",
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_text_is_cut_between_characters_that_people_see() {
        assert_eq!(shorten("안녕하세요", 15), "안녕하세요");
        assert_eq!(shorten("안녕하세요", 14), "안녕하…");
        assert_eq!(shorten("hi 👩‍👩‍👧 all", 12), "hi…", "a family is one character");
        assert_eq!(shorten("a\"b\"c", 6), "a\"…");
        assert_eq!(shorten("abc", 2), "");
    }

    proptest! {
        #[test]
        fn any_text_fits(title in "\\PC{0,200}", body in "(?s).{0,1500}", bytes_max in 700_usize..3_000) {
            let text = PushText { title, body, language: PushLanguage::Korean };
            let json = fit(&text, bytes_max, |title, body| json!({ "title": title, "body": body }));
            prop_assert!(json.len() <= bytes_max);
            let read: Value = serde_json::from_str(&json).unwrap();
            let shown = read["body"].as_str().unwrap();
            prop_assert!(shown == text.body || text.body.starts_with(shown.trim_end_matches('…')));
            if shown != text.body {
                // No more is cut than one character, which may be long, and its space.
                prop_assert!(json_bytes(&text.body) + 30 > bytes_max - json_bytes(&text.title).min(240) - 30);
            }
        }
    }
}
