//! Reads one line, and checks it by the rules of the operations that would make the same thing.

use std::fmt;

use madang_model::id::{Emoji, RoomId};
use madang_model::row::{self, PollTally, RoomChange};
use serde::de::value::MapDeserializer;
use serde::de::{DeserializeOwned, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::lines::{
    Attachment, AttachmentKind, BanLine, HeaderLine, MemberLine, MessageLine, RoomLine, SourceId,
    TransferLine, UserLine,
};
use super::{TRANSFER_REACTIONS_MAX, TRANSFER_TEXT_BYTES_MAX, TRANSFER_VERSION};
use crate::accounts::reset_links::MailAddress;
use crate::custom::Custom;
use crate::fields::{Check, DisplayName, NicknameText, Reason, check_line};
use crate::json::{describe_as_json_error, strip_position};
use crate::messages::content::{Content, MENTIONS_MAX, Media};
use crate::messages::polls::PollContent;
use crate::rooms::RoomKind;
use crate::rooms::moderation::SetRoom;
use crate::server::ROOM_KEY_BYTES_MAX;

const THREADS_MAX: usize = 50;
const EMOJIS_MAX: usize = 20;
const PASSWORD_HASH_BYTES_MAX: usize = 256;
/// Times in seconds or in microseconds are outside of these: from 1973 to 5138.
const PLAUSIBLE_MS: std::ops::Range<u64> = 100_000_000_000..100_000_000_000_000;

/// The fields of an object as they are written, without those that are `null`.
struct LineFields<'a>(Vec<(String, &'a RawValue)>);

impl TransferLine {
    /// Reads a line.
    ///
    /// # Errors
    /// What is wrong with it, for people.
    pub fn read(text: &str) -> Result<Self, String> {
        let LineFields(mut fields) = serde_json::from_str(text).map_err(|error| not_an_object(&error))?;
        let position =
            fields.iter().position(|(name, _)| name == "type").ok_or("the field `type` is missing")?;
        let (_, kind) = fields.swap_remove(position);
        let line = match serde_json::from_str::<String>(kind.get()).unwrap_or_default().as_str() {
            "madang" => Self::Madang(typed(fields)?),
            "user" => Self::User(typed(fields)?),
            "block" => Self::Block(typed(fields)?),
            "room" => Self::Room(typed(fields)?),
            "member" => Self::Member(typed(fields)?),
            "ban" => Self::Ban(typed(fields)?),
            "message" => Self::Message(typed(fields)?),
            _ => {
                return Err(
                    "field `type`: one of madang, user, block, room, member, ban and message is wanted"
                        .to_owned(),
                );
            }
        };
        line.check()?;
        Ok(line)
    }

    fn check(&self) -> Result<(), String> {
        match self {
            Self::Madang(header) => header.check(),
            Self::User(user) => user.check(),
            Self::Block(block) if block.user == block.blocked => {
                Err("users cannot block themselves".to_owned())
            }
            Self::Block(_) => Ok(()),
            Self::Room(room) => room.check(),
            Self::Member(member) => member.check(),
            Self::Ban(ban) => ban.check(),
            Self::Message(message) => message.check(),
        }
    }

    /// The users for whom the file must have lines.
    pub fn users(&self) -> Vec<&SourceId> {
        let mut users = Vec::new();
        match self {
            Self::Madang(_) | Self::User(_) => {}
            Self::Block(block) => users.extend([&block.user, &block.blocked]),
            Self::Room(room) => users.extend(&room.users),
            Self::Member(member) => {
                users.push(&member.user);
                users.extend(&member.invited_by);
            }
            Self::Ban(ban) => {
                users.push(&ban.user);
                users.extend(&ban.by);
            }
            Self::Message(message) => {
                users.extend(&message.user);
                users.extend(&message.pinned_by);
                users.extend(message.forward.iter().flat_map(|forward| &forward.user));
                users.extend(message.reactions.iter().flat_map(|reaction| &reaction.users));
            }
        }
        users
    }
}

impl HeaderLine {
    fn check(&self) -> Result<(), String> {
        if self.version != TRANSFER_VERSION {
            return Err(format!(
                "this release reads version {TRANSFER_VERSION} of the format, not {}",
                self.version
            ));
        }
        Ok(())
    }
}

impl UserLine {
    /// The display name as the account stores it.
    pub fn stored_name(&self) -> Option<String> {
        let name = field::<DisplayName>("display_name", json!(self.display_name.as_ref()?)).ok()?;
        Some(name.into_string())
    }

    fn check(&self) -> Result<(), String> {
        if let Some(name) = self.display_name.as_ref().filter(|name| !name.is_empty()) {
            field::<DisplayName>("display_name", json!(name))?;
        }
        field::<Option<MailAddress>>("mail", json!(self.mail))?;
        field::<Reason>("suspended_reason", json!(self.suspended_reason))?;
        check_time("suspended_until_ms", self.suspended_until_ms)?;
        let ways_in = [self.subject.is_some(), self.openid_subject.is_some(), self.mail.is_some()];
        if ways_in.into_iter().filter(|is_set| *is_set).count() > 1 {
            return Err("a user has only one of `subject`, `openid_subject` and `mail`, since each is a way to log in".to_owned());
        }
        if let Some(hash) = &self.password_hash
            && (!hash.starts_with("$argon2id$") || hash.len() > PASSWORD_HASH_BYTES_MAX)
        {
            return Err("field `password_hash`: only Argon2id is read, as `$argon2id$v=19$…`".to_owned());
        }
        check_custom(self.custom.as_ref())
    }
}

impl RoomLine {
    /// Its kind.
    pub fn stored_kind(&self) -> row::RoomKind {
        self.kind.unwrap_or(RoomKind::Group).into()
    }

    /// Its description, settings and data.
    ///
    /// # Errors
    /// What `set_room` would refuse.
    pub fn change(&self) -> Result<RoomChange, String> {
        let request = json!({
            "room": RoomId([0; 16]),
            "title": self.title,
            "topic": self.topic,
            "picture": self.picture,
            "features": self.features,
            "rights": self.rights,
            "slow_mode_s": self.slow_mode_s,
            "places_max": self.places_max,
            "retention": { "days": self.retention_days, "messages": self.retention_messages },
            "frozen": self.frozen,
            "signals": self.signals,
        });
        let request: SetRoom = with_path(request)?;
        request.check()?;
        Ok(RoomChange { custom: self.custom.clone().map(Into::into), ..request.into() })
    }

    fn check(&self) -> Result<(), String> {
        if self.kind.is_none() && !self.deleted {
            return Err("missing field `kind`; the line of a room is whole in every file, with its `key` and its settings".to_owned());
        }
        check_time("created_ms", self.created_ms)?;
        check_custom(self.custom.as_ref())?;
        if self.kind == Some(RoomKind::Direct) {
            return self.check_direct();
        }
        if !self.users.is_empty() {
            return Err(
                "field `users`: only a direct room has it; other rooms have `member` lines".to_owned()
            );
        }
        if self.key.as_ref().is_some_and(|key| key.0.len() > ROOM_KEY_BYTES_MAX) {
            return Err(format!("field `key`: up to {ROOM_KEY_BYTES_MAX} bytes are allowed"));
        }
        let is_watched =
            !self.signals.is_empty() || self.features.is_some_and(|features| features.preview == Some(true));
        if is_watched && self.kind != Some(RoomKind::Open) {
            return Err("only an open room has `signals` or the feature `preview`".to_owned());
        }
        self.change().map(drop)
    }

    fn check_direct(&self) -> Result<(), String> {
        if !(1..=2).contains(&self.users.len()) {
            return Err("field `users`: a direct room has two users, or one".to_owned());
        }
        let bare = Self {
            id: self.id.clone(),
            kind: self.kind,
            users: self.users.clone(),
            created_ms: self.created_ms,
            custom: self.custom.clone(),
            complete: self.complete,
            ..Self::default()
        };
        if *self != bare {
            return Err("a direct room has only `id`, `kind`, `users`, `created_ms` and `custom`; for more, make it a group".to_owned());
        }
        Ok(())
    }
}

impl MemberLine {
    /// The nickname as the room stores it; empty without one.
    pub fn stored_nickname(&self) -> String {
        field("nickname", json!(self.nickname)).map(NicknameText::into_string).unwrap_or_default()
    }

    fn check(&self) -> Result<(), String> {
        field::<NicknameText>("nickname", json!(self.nickname))?;
        check_count("threads", self.threads.len(), THREADS_MAX)?;
        for read_ms in self.threads.iter().map(|thread| thread.read_ms).chain([self.read_ms]) {
            check_time("read_ms", read_ms.filter(|read_ms| *read_ms > 0))?;
        }
        check_time("muted_until_ms", self.muted_until_ms)?;
        check_time("quiet_until_ms", self.quiet_until_ms)
    }
}

impl BanLine {
    fn check(&self) -> Result<(), String> {
        field::<Reason>("reason", json!(self.reason))?;
        check_time("until_ms", self.until_ms)
    }
}

impl MessageLine {
    /// Its content. A file at a `path` has the id 0.
    pub fn content(&self) -> Option<Content> {
        if let Some(attachment) = &self.attachment {
            return Some(attachment.content());
        }
        if let Some(poll) = &self.poll {
            let answers = poll.answers.clone();
            return Some(Content::Poll(PollContent {
                answers,
                multiple: poll.multiple,
                secret: poll.secret,
                for_ms: None,
            }));
        }
        if let Some(opaque) = &self.opaque {
            return Some(Content::Opaque {
                scheme: opaque.scheme.clone(),
                data: opaque.data.clone(),
                file: None,
            });
        }
        self.system.then_some(Content::System {})
    }

    /// The result of its poll. No vote has a row, so it takes no more.
    pub fn tally(&self) -> Option<PollTally> {
        let poll = self.poll.as_ref()?;
        Some(PollTally {
            counts: poll.counts.clone(),
            voters: poll.voters,
            ended_ms: Some(self.at_ms),
            erased_voters: poll.voters,
        })
    }

    /// The bytes that a node's limit for texts counts.
    pub fn text_bytes(&self) -> usize {
        self.text.len().max(self.opaque.as_ref().map_or(0, |opaque| opaque.data.len()))
    }

    fn check(&self) -> Result<(), String> {
        check_time("at_ms", Some(self.at_ms))?;
        check_time("edited_ms", self.edited_ms)?;
        check_time("pinned_ms", self.pinned_ms)?;
        check_custom(self.custom.as_ref())?;
        check_count("mentions", self.mentions.len(), MENTIONS_MAX)?;
        if self.text.len() + self.opaque.as_ref().map_or(0, |opaque| opaque.data.len())
            > TRANSFER_TEXT_BYTES_MAX
        {
            return Err(format!("field `text`: up to {TRANSFER_TEXT_BYTES_MAX} bytes are allowed"));
        }
        if let Some(name) = &self.webhook {
            check_line("webhook", name, 64)?;
            if self.user.is_some() {
                return Err("a message has only one of `user` and `webhook`".to_owned());
            }
        }
        self.check_content()?;
        check_count("reactions", self.reactions.len(), EMOJIS_MAX)?;
        let users = self.reactions.iter().map(|reaction| reaction.users.len()).sum();
        check_count("reactions[].users", users, TRANSFER_REACTIONS_MAX)?;
        for reaction in &self.reactions {
            Emoji::parse(&reaction.emoji).map_err(|error| format!("field `reactions[].emoji`: {error}"))?;
        }
        Ok(())
    }

    fn check_content(&self) -> Result<(), String> {
        let kinds = [self.attachment.is_some(), self.poll.is_some(), self.opaque.is_some(), self.system];
        if kinds.into_iter().filter(|is_set| *is_set).count() > 1 {
            return Err("a message has only one of `attachment`, `poll`, `opaque` and `system`".to_owned());
        }
        if self.poll.as_ref().is_some_and(|poll| poll.counts.len() != poll.answers.len()) {
            return Err("field `poll.counts`: one number for each answer is wanted".to_owned());
        }
        let Some(content) = self.content() else { return Ok(()) };
        let name = match content {
            Content::Poll(_) => "`poll.",
            Content::Opaque { .. } => "`opaque.",
            _ => "`attachment.",
        };
        content.check().map_err(|why| why.replace("content.file", "content.path").replace("`content.", name))
    }
}

impl Attachment {
    fn content(&self) -> Content {
        let Self { kind, path, url, media, name, mime, bytes, width, height, duration_ms, waveform } =
            self.clone();
        // The node makes a file of an upload that is no picture.
        let may_be_picture = path.is_some() || mime.starts_with("image/");
        let file = path.map(|_| madang_model::id::FileId([0; 16]));
        let media = Media { file, url, media, name, mime, bytes, width, height, duration_ms, waveform };
        match kind {
            Some(AttachmentKind::Image) => Content::Image(media),
            Some(AttachmentKind::Voice) => Content::Voice(media),
            None if may_be_picture => Content::Image(media),
            Some(AttachmentKind::File) | None => Content::File(media),
        }
    }
}

impl<'de> Deserialize<'de> for LineFields<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(LineFields(Vec::new()))
    }
}

impl<'de> Visitor<'de> for LineFields<'de> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some((name, value)) = map.next_entry::<String, &RawValue>()? {
            if value.get() != "null" {
                self.0.push((name, value));
            }
        }
        Ok(self)
    }
}

fn not_an_object(error: &serde_json::Error) -> String {
    let what = if error.is_eof() {
        "it is cut off".to_owned()
    } else {
        format!("it is damaged at column {}", error.column())
    };
    format!("{what}; each line must be one whole JSON object")
}

/// Serde's own tags would read the line into a tree first, which changes the numbers in `custom`.
fn typed<T: DeserializeOwned>(fields: Vec<(String, &RawValue)>) -> Result<T, String> {
    with_path(MapDeserializer::<_, serde_json::Error>::new(fields.into_iter()))
}

fn with_path<'de, T: Deserialize<'de>>(
    from: impl Deserializer<'de, Error = serde_json::Error>,
) -> Result<T, String> {
    serde_path_to_error::deserialize(from).map_err(|error| {
        let why = describe_as_json_error(strip_position(&error.inner().to_string()));
        match error.path().iter().next() {
            Some(_) => format!("field `{}`: {why}", error.path()),
            None => why,
        }
    })
}

fn field<T: DeserializeOwned>(name: &str, value: Value) -> Result<T, String> {
    serde_json::from_value(value).map_err(|error| format!("field `{name}`: {error}"))
}

fn check_time(name: &str, ms: Option<u64>) -> Result<(), String> {
    match ms {
        Some(ms) if !PLAUSIBLE_MS.contains(&ms) => {
            Err(format!("field `{name}`: {ms} is no time in milliseconds since 1970, which has 13 digits"))
        }
        _ => Ok(()),
    }
}

fn check_count(name: &str, count: usize, max: usize) -> Result<(), String> {
    if count > max {
        return Err(format!("field `{name}`: it has {count} items, and {max} are allowed"));
    }
    Ok(())
}

fn check_custom(custom: Option<&Custom>) -> Result<(), String> {
    custom.map_or(Ok(()), Custom::check_size).map_err(|error| error.message)
}
