//! One entry of a day: a message, or why it is none.

use madang_model::id::{Cid, Emoji};
use madang_rules::room::REACTION_KINDS_MAX;
use serde_json::{Value, json};

use super::PROGRAM;
use super::people::{SLACKBOT, SlackNames, author};
use super::value::{digits, list, number, string};
use crate::import::export::{REACTIONS_MAX, TEXT_BYTES_MAX};
use crate::import::{ExportedMessage, LeftOut, Remarks, names};
use crate::webhooks::{emoji_of, slack_text};

/// Kinds of entries that tell what happened to the channel or to a message; nobody said them.
const NOTICES: [&str; 9] = [
    "channel_",
    "group_",
    "bot_add",
    "bot_remove",
    "bot_enable",
    "bot_disable",
    "pinned_item",
    "unpinned_item",
    "sh_room_",
];

/// Reads a message.
///
/// # Errors
/// Why the entry is none.
pub(super) fn read(
    entry: &Value,
    names: &SlackNames,
    remarks: &mut Remarks,
) -> Result<ExportedMessage, LeftOut> {
    let subtype = string(entry, "subtype").unwrap_or_default();
    // A root holds its thread together, whatever it is.
    let is_root = number(entry, "reply_count").is_some_and(|replies| replies > 0);
    match subtype {
        "tombstone" if !is_root => return Err(LeftOut::Deleted),
        "message_deleted" => return Err(LeftOut::Deleted),
        _ if subtype.starts_with("message_") => return Err(LeftOut::Notice),
        _ if !is_root && NOTICES.iter().any(|notice| subtype.starts_with(notice)) => {
            return Err(LeftOut::Notice);
        }
        _ => {}
    }
    let ts = digits(entry, "ts").ok_or(LeftOut::NoTime)?;
    let (at_ms, own) = at_ms(&ts).zip(cid(&ts)).ok_or(LeftOut::NoTime)?;
    let mut text = text(entry, subtype, names, remarks);
    if text.trim().is_empty() {
        return Err(LeftOut::Empty);
    }
    let by = author(entry).or_else(|| is_root.then(|| SLACKBOT.to_owned())).ok_or(LeftOut::NoAuthor)?;
    if text.len() > TEXT_BYTES_MAX {
        text.truncate(text.floor_char_boundary(TEXT_BYTES_MAX));
        remarks.doubt(format!("the message {own} is cut after {} KiB", TEXT_BYTES_MAX >> 10));
    }
    let root = digits(entry, "thread_ts").and_then(|root| cid(&root)).filter(|root| *root != own);
    let is_in_room = matches!(subtype, "thread_broadcast" | "reply_broadcast");
    Ok(ExportedMessage {
        by,
        cid: own,
        at_ms,
        text,
        root,
        is_in_room,
        reactions: reactions(entry, remarks),
        root_by: None,
        file: None,
        is_pinned: !list(entry, "pinned_to").is_empty(),
    })
}

/// What a message says, with a line for each of its files.
fn text(entry: &Value, subtype: &str, names: &SlackNames, remarks: &mut Remarks) -> String {
    let comment = entry.get("comment").and_then(|comment| string(comment, "comment"));
    let words = match (subtype, comment) {
        ("file_comment", Some(comment)) => plain_text(comment, names),
        _ => names.insert(&slack_text(&said(entry))),
    };
    let words = if subtype == "huddle_thread" && words.trim().is_empty() {
        "A huddle started.".to_owned()
    } else {
        words
    };
    // Old messages about one file have its address in their words, and comments on it only beside them.
    let commented =
        entry.get("file").filter(|file| file.is_object() && (comment.is_some() || words.is_empty()));
    let files = list(entry, "files").iter().chain(commented).map(|file| file_line(file, remarks));
    let lines = std::iter::once(words).filter(|words| !words.is_empty()).chain(files);
    lines.collect::<Vec<_>>().join("\n")
}

/// An emoji of the workspace's own stays its name, as `:name:`.
fn reactions(entry: &Value, remarks: &mut Remarks) -> Vec<(Emoji, Vec<String>)> {
    let (mut reactions, mut kept) = (Vec::new(), 0);
    for reaction in list(entry, "reactions") {
        let name = string(reaction, "name").unwrap_or_default();
        let emoji = Emoji::parse(&emoji_of(name).unwrap_or_else(|| format!(":{name}:")));
        let users = list(reaction, "users").iter().filter_map(Value::as_str).filter(|user| !user.is_empty());
        let count = number(reaction, "count").unwrap_or_default().max(users.clone().count() as u64);
        let users: Vec<String> = users.take(REACTIONS_MAX - kept).map(str::to_owned).collect();
        let mut lost = count;
        if let Ok(emoji) = emoji
            && !users.is_empty()
            && reactions.len() < REACTION_KINDS_MAX
        {
            lost -= users.len() as u64;
            kept += users.len();
            reactions.push((emoji, users));
        }
        remarks.lost_reactions = remarks.lost_reactions.saturating_add(lost);
    }
    reactions
}

/// Seconds with a fraction that only makes them unique in their channel.
fn at_ms(ts: &str) -> Option<u64> {
    let (seconds, fraction) = ts.split_once('.').unwrap_or((ts, "0"));
    let fraction: String = fraction.chars().chain("000".chars()).take(3).collect();
    seconds.parse::<u64>().ok()?.checked_mul(1_000)?.checked_add(fraction.parse().ok()?)
}

pub(super) fn cid(ts: &str) -> Option<Cid> {
    names::cid(PROGRAM, ts)
}

/// How many attachments of a message are left out as previews.
pub(super) fn previews(message: &Value) -> usize {
    list(message, "attachments").iter().filter(|it| is_preview(it) && !is_of_program(message)).count()
}

/// What Slack adds to links is not said by anybody, except for quoted messages.
fn is_preview(attachment: &Value) -> bool {
    attachment.get("from_url").is_some() && attachment.get("is_msg_unfurl") != Some(&Value::Bool(true))
}

fn is_of_program(message: &Value) -> bool {
    message.get("bot_id").is_some_and(|bot| !bot.is_null())
}

/// The parts of a message that its author wrote.
fn said(message: &Value) -> Value {
    let of = |name: &str| message.get(name).cloned().unwrap_or_default();
    if is_of_program(message) {
        return json!({ "text": of("text"), "blocks": of("blocks"), "attachments": of("attachments") });
    }
    let mut attachments: Vec<Value> =
        list(message, "attachments").iter().filter(|it| !is_preview(it)).cloned().collect();
    let has_text = string(message, "text").is_some_and(|text| !text.trim().is_empty());
    // A person's blocks repeat the text, but for these.
    let is_more = |block: &&Value| matches!(string(block, "type"), Some("table" | "image" | "video"));
    let more: Vec<&Value> = list(message, "blocks").iter().filter(is_more).collect();
    if has_text && !more.is_empty() {
        attachments.push(json!({ "blocks": more }));
    }
    let blocks = if has_text { Value::Null } else { of("blocks") };
    json!({ "text": of("text"), "blocks": blocks, "attachments": attachments })
}

/// The name of a file and where it is. Addresses in exports may hold a key to all files of the workspace, which does not
/// belong into a room.
fn file_line(file: &Value, remarks: &mut Remarks) -> String {
    let name = string(file, "name").or_else(|| string(file, "title")).unwrap_or("file");
    let address = string(file, "permalink").or_else(|| string(file, "url_private"));
    match address.and_then(|address| address.split(['?', '#']).next()) {
        Some(address) => {
            remarks.linked_files += 1;
            format!("{name} ({address})")
        }
        None => {
            remarks.lost_files += 1;
            format!("{name} (not in the export)")
        }
    }
}

/// A topic or purpose, as people read it.
pub(super) fn plain_text(text: &str, names: &SlackNames) -> String {
    names.insert(&slack_text(&json!({ "text": text })))
}
