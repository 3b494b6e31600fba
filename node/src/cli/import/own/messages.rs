//! Turns the line of a message into an item.

use std::collections::BTreeSet;

use madang_model::id::{Emoji, LinkId, UserId};
use madang_model::row::{AutomaticAuthor, Content, Everybody, Mentions};
use madang_protocol::transfer::{MessageLine, SourceId};
use madang_rules::command::{ImportKey, MergedMessage};

use super::accounts::FileAccounts;
use crate::import::{ExportedFile, one_line};

pub(super) fn key_of(id: &SourceId) -> ImportKey {
    ImportKey::Id(id.0.clone())
}

/// `None`: its author is forgotten. A deletion counts even then, without the author, since the message may be here.
pub(super) fn merged(line: &MessageLine, accounts: &FileAccounts) -> Option<MergedMessage> {
    let user = match (&line.user, &line.webhook) {
        (Some(id), _) if line.deleted => accounts.author(id).unwrap_or_else(UserId::of_server),
        (Some(id), _) => accounts.author(id)?,
        (None, Some(_)) => UserId::of_webhooks(),
        (None, None) => UserId::of_server(),
    };
    let mut message = MergedMessage::plain(key_of(&line.id), user.clone(), line.at_ms, String::new());
    message.thread = line.thread.as_ref().map(key_of);
    message.reply = line.reply.as_ref().map(key_of);
    message.is_deleted = line.deleted;
    if line.never_unread {
        message.automatic = Some(AutomaticAuthor::Import);
    } else if let Some(name) = line.webhook.clone() {
        message.automatic = Some(AutomaticAuthor::Webhook { id: LinkId([0; 16]), name });
    }
    if line.deleted {
        return Some(message);
    }

    message.text.clone_from(&line.text);
    message.content = line.content().map_or(Content::Text, Into::into);
    message.tally = line.tally();
    message.custom = line.custom.clone().map(Into::into);
    message.edited_ms = line.edited_ms;
    message.mentions = mentions(line, accounts);
    message.reactions = reactions(line, accounts);
    if let Some(original) = &line.forward {
        let author = original.user.as_ref().and_then(|id| accounts.user(id));
        message.forward = Some((author.unwrap_or_else(UserId::of_server), original.at_ms));
    }
    if let Some(pinned_ms) = line.pinned_ms {
        let pinned_by = line.pinned_by.as_ref().and_then(|id| accounts.user(id));
        message.pin = Some((pinned_by.unwrap_or(user), pinned_ms));
    }
    Some(message)
}

/// The file that is to be uploaded for the message.
pub(super) fn file_of(line: &MessageLine) -> Option<ExportedFile> {
    let attachment = line.attachment.as_ref().filter(|_| !line.deleted)?;
    let path = attachment.path.clone()?;
    let mut name = attachment.name.clone();
    if name.is_empty() {
        name = one_line(path.rsplit('/').next().unwrap_or_default(), 255);
    }
    Some(ExportedFile { source: 0, path, name, bytes: attachment.bytes.unwrap_or_default() })
}

/// A mention of somebody whom the file does not describe is only text.
fn mentions(line: &MessageLine, accounts: &FileAccounts) -> Mentions {
    let users: BTreeSet<UserId> = line.mentions.iter().filter_map(|id| accounts.user(id)).collect();
    let everybody = if line.mentions_room { Everybody::Yes } else { Everybody::No };
    Mentions { users: users.into_iter().collect(), everybody }
}

fn reactions(line: &MessageLine, accounts: &FileAccounts) -> Vec<(Emoji, UserId)> {
    let mut all = Vec::new();
    for reaction in &line.reactions {
        let Ok(emoji) = Emoji::parse(&reaction.emoji) else { continue };
        let users = reaction.users.iter().filter_map(|id| accounts.author(id));
        all.extend(users.map(|user| (emoji.clone(), user)));
    }
    all
}
