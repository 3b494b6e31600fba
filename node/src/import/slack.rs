//! The ZIP file that a workspace owner downloads from Slack: lists of users and channels, and for each channel a folder
//! with a file for each day.
//!
//! `archive` finds and unpacks files, `message` reads one message. A reply stands in its own day's file, after its root.

mod archive;
mod message;

use std::collections::HashMap;
use std::io::{Read, Seek};
use std::path::Path;

use madang_model::id::Cid;
use madang_model::row::{RoomKind, RoomLife};
use madang_service::service::VouchedIdentity;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::names::{self, one_line};
use super::{ExportedMessage, ExportedPerson, ExportedRoom, ImportError};
use archive::SlackArchive;
use message::{SlackMessage, SlackNames};

const PROGRAM: &str = "slack";
/// Who vouches for people that log in with Slack. So they get the accounts that an import has made for them.
const ISSUER: &str = "https://slack.com";
/// The lists of rooms, and whether everybody may join them.
const LISTS: [(&str, RoomKind); 4] = [
    ("channels.json", RoomKind::Open),
    ("groups.json", RoomKind::Group),
    ("mpims.json", RoomKind::Group),
    ("dms.json", RoomKind::Group),
];

/// An export of a workspace.
pub struct SlackExport<R> {
    archive: SlackArchive<R>,
    rooms: Vec<ExportedRoom>,
    /// The folders with the days of each room.
    folders: Vec<String>,
    names: SlackNames,
    /// Who wrote the roots of threads in the room that is read, by their `ts`.
    roots: HashMap<String, String>,
}

/// A channel in one of the lists.
#[derive(Debug, Deserialize)]
struct SlackChannel {
    id: String,
    #[serde(default)]
    name: String,
    #[serde(default)]
    created: u64,
    #[serde(default)]
    creator: Option<String>,
    #[serde(default)]
    is_archived: bool,
    #[serde(default)]
    members: Vec<String>,
    #[serde(default)]
    topic: SlackText,
    #[serde(default)]
    purpose: SlackText,
}

#[derive(Debug, Default, Deserialize)]
struct SlackText {
    #[serde(default)]
    value: String,
}

impl<R: Read + Seek> SlackExport<R> {
    /// Reads the lists of people and rooms. `path` is named in errors.
    pub(super) fn open(file: R, path: &Path, unpacked_bytes_max: u64) -> Result<Self, ImportError> {
        let mut archive = SlackArchive::open(file, path, unpacked_bytes_max)?;
        let mut names = SlackNames::default();
        let users = archive.read("users.json")?.unwrap_or_default();
        for user in parse::<Vec<Value>>("users.json", &users)? {
            names.add_user(&user);
        }
        let (mut rooms, mut folders) = (Vec::new(), Vec::new());
        for (list, kind) in LISTS {
            let Some(text) = archive.read(list)? else { continue };
            for channel in parse::<Vec<SlackChannel>>(list, &text)? {
                names.add_channel(&channel.id, &channel.name);
                let folder = if channel.name.is_empty() { &channel.id } else { &channel.name };
                folders.push(folder.clone());
                rooms.push(room(channel, kind, &names));
            }
        }
        for (room, folder) in rooms.iter_mut().zip(&folders) {
            room.parts = archive.days(folder);
        }
        Ok(Self { archive, rooms, folders, names, roots: HashMap::new() })
    }

    pub(super) fn rooms(&self) -> &[ExportedRoom] {
        &self.rooms
    }

    pub(super) fn person(&self, key: &str) -> ExportedPerson {
        let (user_name, display_name) = self.names.of_user(key);
        let shown = one_line(&display_name, 64);
        let display_name = if shown.is_empty() { "Slack".to_owned() } else { shown };
        ExportedPerson { identity: VouchedIdentity::id_of(ISSUER, key), user_name, display_name }
    }

    pub(super) fn has_person(&self, name: &str) -> bool {
        self.names.has_user(name)
    }

    /// The messages of one day.
    pub(super) fn messages(
        &mut self,
        index: usize,
        part: usize,
    ) -> Result<Vec<ExportedMessage>, ImportError> {
        if part == 0 {
            self.roots.clear();
        }
        let Some(folder) = self.folders.get(index) else { return Ok(Vec::new()) };
        let (name, text) = self.archive.day(folder, part)?;
        let mut messages = Vec::new();
        // One after the other, since as a tree a day takes many times the memory of its text.
        for raw in parse::<Vec<&RawValue>>(&name, &text)? {
            let message: Value = parse(&name, raw.get())?;
            self.names.add_author(&message);
            messages.extend(SlackMessage::read(&message, &self.names));
        }
        messages.sort_by(|one, other| one.ts.cmp(&other.ts));
        Ok(messages.into_iter().filter_map(|message| self.exported(message)).collect())
    }

    fn exported(&mut self, message: SlackMessage) -> Option<ExportedMessage> {
        let SlackMessage { ts, by, text, thread, is_in_room } = message;
        let (at_ms, cid) = (at_ms(&ts)?, cid(&ts)?);
        let root = match thread {
            Some(root) if root == ts => {
                self.roots.insert(ts, by.clone());
                None
            }
            Some(root) => self.roots.get(&root).cloned().zip(self::cid(&root)),
            None => None,
        };
        Some(ExportedMessage { by, cid, at_ms, text, root, is_in_room })
    }
}

fn parse<'a, T: Deserialize<'a>>(file: &str, text: &'a str) -> Result<T, ImportError> {
    serde_json::from_str(text)
        .map_err(|error| ImportError::Malformed { file: file.to_owned(), why: error.to_string() })
}

fn room(channel: SlackChannel, kind: RoomKind, names: &SlackNames) -> ExportedRoom {
    let SlackChannel { id, name, created, creator, is_archived, mut members, topic, purpose } = channel;
    // Conversations without a name of their own are called after their people.
    let is_unnamed = name.is_empty() || name.starts_with("mpdm-");
    let title = if is_unnamed {
        members.iter().map(|key| names.of_user(key).1).collect::<Vec<_>>().join(", ")
    } else {
        name
    };
    let topic = if topic.value.trim().is_empty() { purpose.value } else { topic.value };
    members.sort_by_key(|member| creator.as_ref() != Some(member));
    ExportedRoom {
        id: names::room_id(PROGRAM, &[&id]),
        title: one_line(&title, 128),
        topic: message::plain_text(&topic, names).chars().take(512).collect(),
        kind,
        life: if is_archived { RoomLife::Archived } else { RoomLife::Live },
        created_ms: (created > 0).then(|| created.saturating_mul(1_000)),
        creator: creator.filter(|creator| !creator.is_empty()),
        members,
        parts: 0,
    }
}

/// Seconds with a fraction that only makes them unique in their channel.
fn at_ms(ts: &str) -> Option<u64> {
    let (seconds, fraction) = ts.split_once('.').unwrap_or((ts, "0"));
    let fraction: String = fraction.chars().chain("000".chars()).take(3).collect();
    seconds.parse::<u64>().ok()?.checked_mul(1_000)?.checked_add(fraction.parse().ok()?)
}

fn cid(ts: &str) -> Option<Cid> {
    names::cid(PROGRAM, ts)
}

#[cfg(test)]
mod tests;
