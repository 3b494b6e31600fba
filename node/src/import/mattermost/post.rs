//! A post and its replies.

use std::io;
use std::ops::Range;

use madang_model::id::Emoji;
use madang_rules::room::REACTION_KINDS_MAX;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::directory::BulkDirectory;
use super::{items, required};
use crate::import::export::{REACTIONS_MAX, TEXT_BYTES_MAX};
use crate::import::slack::value::{is_true, number, string};
use crate::import::{LeftOut, Remarks};
use crate::webhooks::{emoji_of, slack_text};

/// From 1973 to 2286. Seconds are below that, and microseconds above.
const PLAUSIBLE_MS: Range<u64> = 100_000_000_000..10_000_000_000_000;
/// How the names of emojis end, the longer ends first, with Slack's numbers for these tones.
const TONES: [(&str, u8); 5] =
    [("_medium_light", 3), ("_medium_dark", 5), ("_light", 2), ("_medium", 4), ("_dark", 6)];

/// A post or a reply.
#[derive(Serialize, Deserialize)]
pub(super) struct BulkPost {
    /// The index of its room.
    pub(super) room: usize,
    /// The index of its file.
    pub(super) source: usize,
    pub(super) line: u64,
    /// Its place in that line.
    index: usize,
    pub(super) by: String,
    pub(super) at_ms: u64,
    pub(super) text: String,
    /// The author and the time of its root.
    pub(super) root: Option<(String, u64)>,
    pub(super) has_replies: bool,
    pub(super) is_pinned: bool,
    pub(super) reactions: Vec<(Emoji, Vec<String>)>,
    /// Its attachments.
    pub(super) paths: Vec<String>,
}

impl BulkPost {
    /// A reply never comes before its root.
    pub(super) fn sort_ms(&self) -> u64 {
        self.root.as_ref().map_or(self.at_ms, |(_, at_ms)| self.at_ms.max(*at_ms))
    }

    /// A line that sorts by room, time and place in the export.
    pub(super) fn sortable(&self) -> io::Result<String> {
        let (Self { room, source, line, index, .. }, at_ms) = (self, self.sort_ms());
        Ok(format!(
            "{room:08x}{at_ms:011x}{source:05x}{line:010x}{index:08x} {}",
            serde_json::to_string(self)?
        ))
    }

    pub(super) fn of_sortable(line: &str) -> io::Result<Self> {
        Ok(serde_json::from_str(line.split_once(' ').unwrap_or_default().1)?)
    }
}

/// The messages of a post, the root first. Those that are left out are counted.
pub(super) fn read_thread(
    post: &Value,
    room: usize,
    directory: &mut BulkDirectory,
    remarks: &mut Remarks,
) -> Result<Vec<BulkPost>, String> {
    let (replies, line, mut posts) = (items(post, "replies")?, directory.line, Vec::<BulkPost>::new());
    for (index, entry) in [post].into_iter().chain(replies).enumerate() {
        let at_ms = number(entry, "create_at").filter(|at_ms| PLAUSIBLE_MS.contains(at_ms));
        let at_ms =
            at_ms.ok_or("`create_at` must be a time in milliseconds since 1970, such as 1700000000000")?;
        let paths =
            items(entry, "attachments")?.iter().map(|file| Ok(required(file, "path")?.replace('\\', "/")));
        let (paths, mut text) = (paths.collect::<Result<Vec<String>, String>>()?, text_of(entry)?);
        let has_replies = !items(entry, "replies")?.is_empty();
        if has_replies && index > 0 {
            return Err("a reply cannot have `replies`; list them in the post".to_owned());
        }
        let is_notice = string(entry, "type").is_some_and(|kind| kind.starts_with("system_"));
        let is_empty = text.trim().is_empty() && paths.is_empty();
        // A root holds its thread together, whatever it is.
        if (is_notice || is_empty) && !has_replies {
            remarks.leave_out(if is_notice { LeftOut::Notice } else { LeftOut::Empty });
            continue;
        }
        if is_empty {
            text = "(no text)".to_owned();
        } else if text.len() > TEXT_BYTES_MAX {
            text.truncate(text.floor_char_boundary(TEXT_BYTES_MAX));
            remarks.doubt(format!("line {line}: a message is cut after {} KiB", TEXT_BYTES_MAX >> 10));
        }
        // The `user` of a webhook's post has only created the webhook.
        let by = match entry.get("props").filter(|props| is_true(props, "from_webhook")) {
            Some(props) => directory.webhook(string(props, "override_username").unwrap_or("webhook")),
            None => directory.user(required(entry, "user")?),
        };
        let root = posts.first().map(|root| (root.by.clone(), root.at_ms));
        let reactions = reactions(items(entry, "reactions")?, directory, remarks);
        let (source, is_pinned) = (directory.source, is_true(entry, "is_pinned"));
        posts.push(BulkPost {
            room,
            source,
            is_pinned,
            line,
            index,
            by,
            at_ms,
            text,
            root,
            has_replies,
            reactions,
            paths,
        });
    }
    Ok(posts)
}

/// The message, and the cards that programs attach in Slack's form.
fn text_of(entry: &Value) -> Result<String, String> {
    let message = match entry.get("message") {
        None | Some(Value::Null) => String::new(),
        Some(Value::String(message)) => with_emojis(message),
        Some(_) => return Err("`message` must be a string".to_owned()),
    };
    let cards = entry.pointer("/props/attachments").map(|cards| slack_text(&json!({ "attachments": cards })));
    Ok([message].into_iter().chain(cards).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n"))
}

/// Replaces each word such as `:tada:`, except in code.
fn with_emojis(message: &str) -> String {
    let (mut text, mut is_code) = (String::with_capacity(message.len()), false);
    for word in message.split_inclusive(char::is_whitespace) {
        let name = word.strip_prefix(':').and_then(|rest| rest.split_once(':'));
        let name = name.filter(|(_, rest)| !is_code && !rest.starts_with(char::is_alphanumeric));
        match name.and_then(|(name, rest)| Some(emoji(name)? + rest)) {
            Some(replaced) => text.push_str(&replaced),
            None => text.push_str(word),
        }
        word.matches('`').for_each(|_| is_code = !is_code);
    }
    text
}

fn emoji(name: &str) -> Option<String> {
    let Some(toned) = name.strip_suffix("_skin_tone") else { return emoji_of(name) };
    TONES.iter().find_map(|(end, tone)| emoji_of(&format!("{}::skin-tone-{tone}", toned.strip_suffix(end)?)))
}

/// A custom emoji stays its name, as `:name:`.
fn reactions(
    entries: &[Value],
    directory: &mut BulkDirectory,
    remarks: &mut Remarks,
) -> Vec<(Emoji, Vec<String>)> {
    let mut reactions = Vec::<(Emoji, Vec<String>)>::new();
    for entry in entries.iter().take(REACTIONS_MAX) {
        let Some((name, user)) = string(entry, "emoji_name").zip(string(entry, "user")) else { continue };
        let text = emoji(name).or_else(|| emojis::get(name).map(ToString::to_string));
        let Ok(emoji) = Emoji::parse(&text.unwrap_or_else(|| format!(":{name}:"))) else { continue };
        if let Some((_, users)) = reactions.iter_mut().find(|(known, _)| *known == emoji) {
            users.push(directory.user(user));
        } else if reactions.len() < REACTION_KINDS_MAX {
            reactions.push((emoji, vec![directory.user(user)]));
        }
    }
    remarks.lost_reactions +=
        (entries.len() - reactions.iter().map(|(_, users)| users.len()).sum::<usize>()) as u64;
    reactions
}
