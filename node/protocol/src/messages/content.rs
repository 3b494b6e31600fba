//! The parts of a message other than its text: media, mentions, reactions, and marks of edits, deletions and
//! threads. Requests and events use the same types.

use std::collections::BTreeSet;

use madang_model::id::{Cid, Emoji, FileId, LinkId, RoomId, UserId};
use madang_model::row;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::buttons::Button;
use super::live::LiveState;
use super::polls::{PollContent, PollResult};
use crate::custom::Custom;
use crate::json::Fields;
use crate::watching::NameInRoom;

/// How many users one message may mention by name.
pub const MENTIONS_MAX: usize = 50;
const URL_BYTES_MAX: usize = 2048;
const MEDIA_ID_BYTES_MAX: usize = 256;
const NAME_CHARS_MAX: usize = 255;
const MIME_BYTES_MAX: usize = 127;
const SCHEME_BYTES_MAX: usize = 64;

/// What a message contains besides its text, such as a file or a poll.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(tag = "type", rename_all = "snake_case", deny_unknown_fields)]
pub enum Content {
    /// A picture. The message's text is its caption and may be empty, as for all media.
    Image(Media),
    /// A voice message.
    Voice(Media),
    /// Any file.
    File(Media),
    /// An announcement for the room; only moderators and above may send one.
    System {},
    /// Content that the clients encrypted; the server never looks into it.
    Opaque {
        /// The encryption scheme, 1 to 64 printable ASCII characters.
        scheme: String,
        /// The encrypted data, base64.
        data: String,
        /// Only in messages of secret rooms: the id of the encrypted file.
        #[serde(skip_serializing_if = "Option::is_none")]
        #[schema(value_type = Option<String>)]
        file: Option<FileId>,
    },
    /// A poll. The message's text is its question.
    Poll(PollContent),
}

impl Content {
    /// Whether a message may consist of this alone, without a text.
    pub(crate) fn stands_alone(&self) -> bool {
        !matches!(self, Self::System {} | Self::Poll(_))
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        match self {
            Self::Image(media) | Self::Voice(media) | Self::File(media) => media.check(),
            Self::System {} => Ok(()),
            Self::Poll(poll) => poll.check(),
            Self::Opaque { file: Some(_), .. } => {
                Err("field `content.file`: only `secret_send` attaches a file to opaque content".into())
            }
            Self::Opaque { scheme, data, file: None } => {
                let fits = (1..=SCHEME_BYTES_MAX).contains(&scheme.len());
                if !fits || !scheme.bytes().all(|byte| byte.is_ascii_graphic()) {
                    return Err("field `content.scheme`: 1 to 64 printable ASCII characters".into());
                }
                check_base64("content.data", data)
            }
        }
    }
}

/// Refuses data that is not base64, in the standard or the URL-safe alphabet.
pub(crate) fn check_base64(field: &str, data: &str) -> Result<(), String> {
    let body = data.trim_end_matches('=');
    let letter = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'-' | b'_');
    if body.is_empty() || data.len() - body.len() > 2 || !body.bytes().all(letter) {
        return Err(format!("field `{field}`: base64 is wanted"));
    }
    Ok(())
}

/// A file that was uploaded to the room (`file`), or that is stored elsewhere: at `url`, or under the id `media` in the
/// clients' media service. For an uploaded file, the node fills in the name, type and size.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Media {
    /// The id of a file that the sender uploaded to this room and has not sent yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub file: Option<FileId>,
    /// An http or https address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// The id of the file in the clients' media service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub media: Option<String>,
    /// The name of the file for people, up to 255 characters.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schema(required = false)]
    pub name: String,
    /// The MIME type, with or without parameters.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schema(required = false)]
    pub mime: String,
    /// The size in bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// The width in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub width: Option<u32>,
    /// The height in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u32>,
    /// The playing time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// How loud a voice message is over time: up to 64 numbers from 0 to 100.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false, max_items = 64)]
    pub waveform: Vec<u8>,
}

impl Media {
    fn check(&self) -> Result<(), String> {
        if self.waveform.len() > row::Media::WAVEFORM_MAX || self.waveform.iter().any(|level| *level > 100) {
            return Err("field `content.waveform`: up to 64 numbers from 0 to 100".into());
        }
        match (&self.url, &self.media, &self.file) {
            (None, None, Some(_)) => {}
            (Some(url), None, None) => {
                let known = url.starts_with("https://") || url.starts_with("http://");
                let plain = !url.chars().any(|c| c.is_whitespace() || c.is_control());
                if !known || !plain || url.len() > URL_BYTES_MAX {
                    return Err("field `content.url`: an http or https address of up to 2048 bytes".into());
                }
            }
            (None, Some(id), None) => {
                let fits = (1..=MEDIA_ID_BYTES_MAX).contains(&id.len());
                if !fits || !id.bytes().all(|byte| byte.is_ascii_graphic()) {
                    return Err("field `content.media`: 1 to 256 printable ASCII characters".into());
                }
            }
            _ => {
                return Err(
                    "fields `content.file`, `content.url`, `content.media`: exactly one of them".into()
                );
            }
        }
        if self.name.chars().count() > NAME_CHARS_MAX {
            return Err("field `content.name`: up to 255 characters".into());
        }
        let printable = |byte: u8| byte.is_ascii_graphic() || byte == b' ';
        if self.mime.len() > MIME_BYTES_MAX || !self.mime.bytes().all(printable) {
            return Err("field `content.mime`: up to 127 printable ASCII characters".into());
        }
        Ok(())
    }
}

/// The users that a message mentions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Mentions {
    /// Users mentioned by name, up to 50.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    #[schema(value_type = Option<Vec<String>>, max_items = 50)]
    pub users: BTreeSet<UserId>,
    /// Whether everybody in the room is mentioned.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub room: bool,
}

impl Fields for Mentions {
    const FIELDS: &'static str = "`users` and `room`";
}

impl Mentions {
    pub(crate) fn check(&self) -> Result<(), String> {
        if self.users.len() > MENTIONS_MAX {
            return Err(format!("field `mentions.users`: up to {MENTIONS_MAX} people can be mentioned"));
        }
        Ok(())
    }
}

/// A message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Message {
    /// The sender's own id for the message.
    #[schema(value_type = String)]
    pub cid: Cid,
    /// In an open room, how the sender is shown. Absent if the sender has left, or has not written since release 0.7.0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sender: Option<NameInRoom>,
    /// The text after all edits; empty if the message was deleted.
    pub text: String,
    /// The content, if it is more than text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content: Option<Content>,
    /// The seq of the message that this one replies to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply: Option<u64>,
    /// The seq of the message that started the thread, if this one belongs to a thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thread: Option<u64>,
    /// The number of this reply in its thread, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thread_number: Option<u64>,
    /// The users that the message mentions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mentions: Option<Mentions>,
    /// The original message, if this one was forwarded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forward: Option<Forwarded>,
    /// Present and true if a bot sent it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub bot: bool,
    /// Present and true if it was imported without read markers, as from Slack. It sends no notification and never counts
    /// as unread.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub imported: bool,
    /// The id that it had in the program from which `madang import` has brought it. It has sent no notification.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub imported_id: Option<String>,
    /// The webhook that posted it. The `user` of the event is then `webhook`, which is not an account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook: Option<WebhookAuthor>,
    /// Present if the message was edited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edited: Option<EditMark>,
    /// Present if the message was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<DeleteMark>,
    /// The number of reactions for each emoji, in the order in which the emojis were first used.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub reactions: Vec<ReactionCount>,
    /// Summary of the thread that this message started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replies: Option<ThreadMark>,
    /// When the message was pinned; absent if it is not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pinned_ms: Option<u64>,
    /// The result so far, if the message is a poll.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub poll: Option<PollResult>,
    /// Present and true if it was sent with a server key. If it was sent as the system, the `user` of the event is
    /// `_server`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub server: bool,
    /// Custom data that the sender attaches to the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub custom: Option<Custom>,
    /// The buttons below the message.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub buttons: Vec<Button>,
    /// Present if it is or was a live message: its state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub live: Option<LiveState>,
    /// The seq of the event that has ended a live message. A read marker or a receipt covers the message from there on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub live_end_seq: Option<u64>,
    /// The users who may stop a live message, if its sender has named them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<String>>)]
    pub stop_by: Option<Vec<UserId>>,
    /// The user who has stopped a live message.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub stopped_by: Option<UserId>,
    /// Present and true if it was sent with `keep_unread`: it has marked nothing as read for its sender.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub keep_unread: bool,
}

/// The webhook that posted a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct WebhookAuthor {
    /// Its id.
    #[schema(value_type = String)]
    pub webhook: LinkId,
    /// The name to show with the message.
    pub name: String,
}

/// The original of a forwarded message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Forwarded {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq in that room.
    pub seq: u64,
    /// The sender.
    #[schema(value_type = String)]
    pub user: UserId,
    /// When it was sent.
    pub at_ms: u64,
}

/// The edits of a message, in short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct EditMark {
    /// When it was last edited.
    pub at_ms: u64,
    /// How often it was edited here: 0 if all its edits were before an import.
    pub count: u64,
}

/// The deletion of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct DeleteMark {
    /// The user who deleted it.
    #[schema(value_type = String)]
    pub user: UserId,
    /// When it was deleted.
    pub at_ms: u64,
}

/// How many users react to a message with one emoji.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct ReactionCount {
    /// The emoji.
    #[schema(value_type = String)]
    pub emoji: Emoji,
    /// The number of users.
    pub count: u64,
    /// Whether the caller is one of them. Only in `history`, `thread` and `pins`, not in pushes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub mine: bool,
}

/// Summary of a thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub struct ThreadMark {
    /// The number of replies, deleted ones included.
    pub count: u64,
    /// The seq of the newest reply.
    pub last_seq: u64,
    /// How many replies are deleted; absent: none. Show `count` minus this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deleted: Option<u64>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn content(json: &str) -> Result<(), String> {
        serde_json::from_str::<Content>(json).map_err(|error| error.to_string())?.check()
    }

    #[test]
    fn media_are_at_one_place_that_a_browser_may_open() {
        for good in [
            r#"{"type":"image","url":"https://example.com/a.png","mime":"image/png","width":2,"height":3}"#,
            r#"{"type":"voice","media":"m-1","duration_ms":900}"#,
            r#"{"type":"file","media":"m-1","mime":"text/plain; charset=utf-8"}"#,
            r#"{"type":"file","media":"m-1","name":"보고서.pdf","bytes":12}"#,
            r#"{"type":"opaque","scheme":"mls","data":"AAA="}"#,
            r#"{"type":"system"}"#,
        ] {
            assert_eq!(content(good), Ok(()), "{good}");
        }
        for (bad, named) in [
            (r#"{"type":"image"}"#, "exactly one"),
            (r#"{"type":"image","url":"https://a","media":"b"}"#, "exactly one"),
            (r#"{"type":"image","url":"javascript:alert(1)"}"#, "content.url"),
            (r#"{"type":"image","media":"a b"}"#, "content.media"),
            (r#"{"type":"image","media":"a","mime":"text/plain;\ncharset=utf-8"}"#, "content.mime"),
            (r#"{"type":"image","media":"a","size":1}"#, "unknown field"),
            (r#"{"type":"opaque","scheme":"mls","data":"?"}"#, "content.data"),
            (r#"{"type":"opaque","scheme":"","data":"AA"}"#, "content.scheme"),
            (
                r#"{"type":"opaque","scheme":"mls","data":"AA","file":"01K9ZZZZZZZZZZZZZZZZZZZZZZ"}"#,
                "secret_send",
            ),
            (r#"{"type":"film","media":"a"}"#, "unknown variant"),
        ] {
            let error = content(bad).unwrap_err();
            assert!(error.contains(named), "{bad}: {error}");
        }
    }
}
