//! The parts of messages, and read markers.

use madang_model::id::Cid;
use madang_model::row::{
    self, AutomaticAuthor, Ballot, ChosenAnswers, CustomData, Everybody, Extra, MediaPlace, PollChoice,
    PollTally, ThreadCounts, UnreadCounts,
};

use super::same_variants;
use crate::custom::Custom;
use crate::messages::buttons::{Button, ButtonStyle};
use crate::messages::content::{Content, Forwarded, Media, Mentions, Message, WebhookAuthor};
use crate::messages::live::LiveState;
use crate::messages::polls::{PollContent, PollResult};
use crate::messages::reading::{ReadMark, ThreadReadMark};

same_variants!(row::ButtonStyle, ButtonStyle: Primary, Danger);
same_variants!(row::LiveState, LiveState: Writing, Finished, Stopped, Abandoned, Failed);

impl Message {
    /// A message as it was sent, without its later edits, reactions and replies.
    pub fn new(cid: Cid, text: String, extra: Extra) -> Self {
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
            live_end_seq,
            counts_at_end: _,
            stop_by,
            stopped_by,
            keeps_unread,
            imported_id,
        } = extra;
        let bot = automatic == Some(AutomaticAuthor::Bot);
        let imported = automatic == Some(AutomaticAuthor::Import);
        let webhook = match automatic {
            Some(AutomaticAuthor::Webhook { id, name }) => Some(WebhookAuthor { webhook: id, name }),
            _ => None,
        };
        Self {
            cid,
            sender: None,
            text,
            content: Content::stored(content),
            reply,
            thread: thread.map(|thread| thread.root),
            thread_number: thread.map(|thread| thread.number),
            mentions: Mentions::stored(mentions),
            forward: forward.map(|first| Forwarded {
                room: first.room,
                seq: first.seq,
                user: first.user,
                at_ms: first.at_ms,
            }),
            bot,
            imported,
            imported_id,
            webhook,
            edited: None,
            deleted: None,
            reactions: Vec::new(),
            replies: None,
            pinned_ms: None,
            poll: None,
            server: server.is_some(),
            custom: custom.and_then(|custom| Custom::stored(&custom.0)),
            buttons: buttons.into_iter().map(Button::from).collect(),
            live: live.map(LiveState::from),
            live_end_seq: (live_end_seq > 0).then_some(live_end_seq),
            stop_by,
            stopped_by,
            keep_unread: keeps_unread,
        }
    }
}

impl From<Content> for row::Content {
    fn from(content: Content) -> Self {
        match content {
            Content::Image(media) => Self::Image(media.into()),
            Content::Voice(media) => Self::Voice(media.into()),
            Content::File(media) => Self::File(media.into()),
            Content::System {} => Self::System,
            Content::Opaque { scheme, data, file } => Self::Opaque { scheme, data, file },
            Content::Poll(poll) => Self::Poll(poll.into()),
        }
    }
}

impl Content {
    /// The content of a stored message; `None`: it has only text.
    pub fn stored(content: row::Content) -> Option<Self> {
        Some(match content {
            row::Content::Text => return None,
            row::Content::Image(media) => Self::Image(media.into()),
            row::Content::Voice(media) => Self::Voice(media.into()),
            row::Content::File(media) => Self::File(media.into()),
            row::Content::System => Self::System {},
            row::Content::Opaque { scheme, data, file } => Self::Opaque { scheme, data, file },
            row::Content::Poll(poll) => Self::Poll(poll.into()),
        })
    }
}

impl From<Media> for row::Media {
    fn from(media: Media) -> Self {
        let Media { file, url, media, name, mime, bytes, width, height, duration_ms, waveform } = media;
        // The request was checked: exactly one of the three is set.
        let place = match (file, url) {
            (Some(file), _) => MediaPlace::File(file),
            (None, Some(url)) => MediaPlace::Url(url),
            (None, None) => MediaPlace::Id(media.unwrap_or_default()),
        };
        Self { place, name, mime, bytes, width, height, duration_ms, waveform }
    }
}

impl From<row::Media> for Media {
    fn from(media: row::Media) -> Self {
        let row::Media { place, name, mime, bytes, width, height, duration_ms, waveform } = media;
        let (file, url, media) = match place {
            MediaPlace::Url(url) => (None, Some(url), None),
            MediaPlace::Id(id) => (None, None, Some(id)),
            MediaPlace::File(file) => (Some(file), None, None),
        };
        Self { file, url, media, name, mime, bytes, width, height, duration_ms, waveform }
    }
}

impl From<Mentions> for row::Mentions {
    fn from(mentions: Mentions) -> Self {
        let everybody = if mentions.room { Everybody::Yes } else { Everybody::No };
        Self { users: mentions.users.into_iter().collect(), everybody }
    }
}

impl Mentions {
    /// The mentions of a stored message; `None`: it mentions nobody.
    pub fn stored(mentions: row::Mentions) -> Option<Self> {
        let room = mentions.everybody == Everybody::Yes;
        (!mentions.is_empty()).then(|| Self { users: mentions.users.into_iter().collect(), room })
    }
}

impl From<Custom> for CustomData {
    fn from(custom: Custom) -> Self {
        Self(custom.into_string())
    }
}

impl From<Button> for row::Button {
    fn from(Button { id, label, style, once }: Button) -> Self {
        Self { id, label, style: style.map(Into::into), once }
    }
}

impl From<row::Button> for Button {
    fn from(row::Button { id, label, style, once }: row::Button) -> Self {
        Self { id, label, style: style.map(Into::into), once }
    }
}

impl From<PollContent> for row::Poll {
    fn from(PollContent { answers, multiple, secret, for_ms }: PollContent) -> Self {
        let choice = if multiple { PollChoice::Several } else { PollChoice::One };
        Self { answers, choice, ballot: if secret { Ballot::Secret } else { Ballot::Open }, for_ms }
    }
}

impl From<row::Poll> for PollContent {
    fn from(row::Poll { answers, choice, ballot, for_ms }: row::Poll) -> Self {
        Self { answers, multiple: choice == PollChoice::Several, secret: ballot == Ballot::Secret, for_ms }
    }
}

impl PollResult {
    /// The result of a poll that was sent at `at_ms`. Without a tally nobody has voted yet.
    pub fn new(poll: &row::Poll, at_ms: u64, tally: Option<&PollTally>, mine: ChosenAnswers) -> Self {
        let PollTally { counts, voters, ended_ms, .. } = match tally {
            Some(tally) => tally.clone(),
            None => PollTally { counts: vec![0; poll.answers.len()], ..PollTally::default() },
        };
        Self { counts, voters, mine, ends_ms: poll.ends_ms(at_ms), ended_ms }
    }
}

impl From<UnreadCounts> for ReadMark {
    fn from(counts: UnreadCounts) -> Self {
        let thread = |ThreadCounts { root, read_seq, unread, mentions }| ThreadReadMark {
            thread: root,
            read_seq,
            unread,
            mentions,
        };
        Self {
            read_seq: counts.read_seq,
            room_read_seq: Some(counts.room_read_seq).filter(|seq| *seq > counts.read_seq),
            unread: counts.unread,
            mentions: counts.mentions,
            unread_in_threads: counts.unread_in_threads,
            threads: counts.threads.into_iter().map(thread).collect(),
            last_seq: counts.last_seq,
            read_version: counts.version,
        }
    }
}
