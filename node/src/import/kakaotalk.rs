//! A chat that somebody saved with KakaoTalk: text files of phones and Windows, CSV files of macOS.
//!
//! No form has ids or time zones. People are known by the names that the exporter sees, and a message by its time,
//! its author and its text; of equal ones the first is the first.
//!
//! `lines` and `table` read a file into the entries of `chat`, `merge` makes one chat of several files, and `members`
//! follows its notices. Every line becomes a message or a part of one, is a heading or a day, or is counted as left out.

mod chat;
mod earlier;
mod heading;
mod lines;
mod members;
mod merge;
mod notice;
mod stamp;
mod table;
mod typed;

#[cfg(test)]
mod chat_tests;
#[cfg(test)]
mod lines_tests;

use std::collections::{HashMap, HashSet};
use std::path::Path;

use jiff::SignedDuration;
use jiff::tz::TimeZone;
use madang_model::id::{Cid, RoomId};
use madang_model::row::{RoomKind, RoomLife};
use madang_service::service::VouchedIdentity;

use super::files::NamedText;
use super::memory::{check_memory, memory_max};
use super::names::{self, one_line};
use super::remarks::Remarks;
use super::{
    ExportedMessage, ExportedPerson, ExportedRoom, ImportError, MemberList, PersonKind, ReadOptions,
};
use chat::{ChatEntry, LineOfFile, PROGRAM_NAMES, UNKNOWN_NAMES, excerpt};
use heading::is_date_saved;
use members::ChatPeople;
use merge::MergedChat;
use table::ChatTable;

const PROGRAM: &str = "kakaotalk";
/// Keeps the ids of messages apart from other hashes.
const MESSAGE: &[u8] = b"madang imported message 1";
/// Messages that are handed out at once.
const PART: usize = 5_000;
/// The memory that a line may take beside its text: as an entry, as a message, and with its hash.
const LINE_BYTES: u64 = 550;
/// How often a text is in memory at the same time, at most.
const TEXT_COPIES: u64 = 3;

/// What the files of phones call the person who saved them.
pub const EXPORTER_NAMES: [&str; 5] = ["회원님", "나", "You", "you", "Me"];

/// One chat.
pub struct KakaoTalkExport {
    /// Only one.
    room: [ExportedRoom; 1],
    messages: Vec<ExportedMessage>,
    remarks: Remarks,
    pub(super) shifted_ids: Vec<RoomId>,
}

impl KakaoTalkExport {
    /// Reads the files of one chat, in any order. `path` is named in errors.
    pub(super) fn read(
        path: &Path,
        files: Vec<NamedText>,
        options: &ReadOptions,
    ) -> Result<Self, ImportError> {
        check_memory(files.iter().map(memory_of).sum(), memory_max(options.unpacked_bytes_max))
            .map_err(|why| ImportError::BadLine { place: path.display().to_string(), why })?;
        let (mut chats, mut of_lines) = (Vec::new(), Remarks::default());
        for NamedText { name, text } in &files {
            match ChatTable::find(text) {
                Some(table) => chats.push(table.read(name, &mut of_lines)?),
                None => chats.append(&mut lines::read(name, text, &mut of_lines)?),
            }
        }
        // Each file may have been imported by itself.
        chats.sort_by_key(|chat| chat.earlier_first.as_ref().map(|first| first.at));
        let firsts = chats.iter().flat_map(|chat| {
            [chat.entries.iter().find(|entry| entry.why_left_out().is_none()), chat.earlier_first.as_ref()]
        });
        let mut earlier_ids: Vec<RoomId> =
            firsts.flatten().filter_map(|first| cid(&hash(first), 0)).map(|first| room_id(&first)).collect();

        // What is said about the whole chat comes first, since only so many doubts are kept.
        let mut remarks = Remarks::default();
        let MergedChat { entries, title, .. } = MergedChat::new(chats, &mut remarks)?;
        let ChatPeople { members, gone } = ChatPeople::follow(&entries, &mut remarks);
        let shifted_ids =
            entries.iter().find(|entry| entry.why_left_out().is_none()).map(shifted_ids).unwrap_or_default();
        let zone = options.time_zone.as_ref();
        let messages = messages(entries, zone.unwrap_or(&TimeZone::UTC), &mut remarks);
        add_remarks(&mut remarks, &of_lines);
        let id = room_id(&messages.first().ok_or_else(|| no_message(path, &files))?.cid);
        zone.ok_or(ImportError::NoTimeZone)?;

        let mut known = HashSet::from([id]);
        earlier_ids.retain(|id| known.insert(*id));
        let title = options.title.clone().or(title).unwrap_or_else(|| untitled(&files, &members));
        let room = ExportedRoom {
            id,
            earlier_ids,
            title: one_line(&title, 128),
            topic: String::new(),
            kind: RoomKind::Group,
            life: RoomLife::Live,
            created_ms: None,
            creator: None,
            members,
            member_list: MemberList::Partial { gone },
            parts: messages.len().div_ceil(PART),
            keyed: None,
            admins: Vec::new(),
            outsiders: Vec::new().into(),
        };
        Ok(Self { room: [room], messages, remarks, shifted_ids })
    }

    pub(super) fn rooms(&self) -> &[ExportedRoom] {
        &self.room
    }

    /// With the first part come all remarks.
    pub(super) fn messages(&self, part: usize, remarks: &mut Remarks) -> Vec<ExportedMessage> {
        if part == 0 {
            add_remarks(remarks, &self.remarks);
        }
        self.messages.chunks(PART).nth(part).map(<[_]>::to_vec).unwrap_or_default()
    }

    pub(super) fn person(&self, name: &str) -> ExportedPerson {
        let shown = one_line(name, 64);
        let display_name = if shown.is_empty() { "KakaoTalk".to_owned() } else { shown };
        // These names stand for other people in every chat.
        let [room] = &self.room;
        let identity = match EXPORTER_NAMES.contains(&name) || UNKNOWN_NAMES.contains(&name) {
            true => VouchedIdentity::id_of(PROGRAM, &format!("{name} {}", room.id)),
            false => VouchedIdentity::id_of(PROGRAM, name),
        };
        ExportedPerson {
            identity,
            user_name: name.to_owned(),
            display_name,
            kind: if PROGRAM_NAMES.contains(&name) { PersonKind::Program } else { PersonKind::Ordinary },
            subject: None,
            program: "KakaoTalk",
            login: super::ExportedLogin::default(),
        }
    }

    /// The members, then the other authors.
    pub(super) fn people(&self) -> Vec<String> {
        let ([room], mut known) = (&self.room, HashSet::new());
        let all = room.members.iter().chain(self.messages.iter().map(|message| &message.by));
        all.filter(|name| known.insert(*name)).cloned().collect()
    }
}

/// A high estimate of the bytes that a file takes while the whole chat is in memory.
fn memory_of(file: &NamedText) -> u64 {
    TEXT_COPIES * file.text.len() as u64 + LINE_BYTES * file.text.lines().count() as u64
}

/// The entries that are imported. The others are counted.
fn messages(entries: Vec<ChatEntry<'_>>, zone: &TimeZone, remarks: &mut Remarks) -> Vec<ExportedMessage> {
    let mut seen: HashMap<[u8; 32], u32> = HashMap::new();
    let (mut messages, mut last) = (Vec::with_capacity(entries.len()), None);
    for entry in entries {
        if let Some(why) = entry.why_left_out() {
            remarks.leave_out(why);
            continue;
        }
        if let Some((place, _)) = last.replace((entry.place, entry.at)).filter(|(_, at)| entry.at < *at) {
            remarks.doubt(format!(
                "{place}: after this message time runs backwards; it or the next may have been pasted into another"
            ));
        }
        let hash = hash(&entry);
        let before = seen.entry(hash).and_modify(|before| *before += 1).or_default();
        let at = zone.to_ambiguous_timestamp(entry.at).compatible().unwrap_or_default();
        let at_ms = u64::try_from(at.as_millisecond()).unwrap_or_default();
        if let (Some(by), Some(cid)) = (entry.name, cid(&hash, *before)) {
            let (text, reactions) = (entry.text, Vec::new());
            messages.push(ExportedMessage {
                by,
                cid,
                at_ms,
                text,
                root: None,
                is_in_room: true,
                reactions,
                root_by: None,
                file: None,
                is_pinned: false,
            });
        }
    }
    messages
}

fn hash(message: &ChatEntry<'_>) -> [u8; 32] {
    let name = message.name.as_deref().unwrap_or_default();
    names::hash(MESSAGE, PROGRAM, &[&message.at.to_string(), name, &message.text])
}

/// The cid of the message with this hash, after `before` equal ones.
fn cid(hash: &[u8; 32], before: u32) -> Option<Cid> {
    let hex: String = hash.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    names::cid(PROGRAM, &if before == 0 { hex } else { format!("{hex}-{before}") })
}

/// The id of the room that begins with this message.
fn room_id(first: &Cid) -> RoomId {
    names::room_id(PROGRAM, &[first.as_str()])
}

/// The ids of rooms that begin with this message a minute earlier or later, or without the seconds that macOS writes.
fn shifted_ids(first: &ChatEntry<'_>) -> Vec<RoomId> {
    let shifts =
        [-60, 0, 60].map(|seconds| SignedDuration::from_secs(seconds - i64::from(first.at.second())));
    let times = shifts.into_iter().map(|shift| first.at.saturating_add(shift)).filter(|at| *at != first.at);
    times.filter_map(|at| Some(room_id(&cid(&hash(&ChatEntry { at, ..first.clone() }), 0)?))).collect()
}

/// The title of a chat whose files name none: the name that somebody gave the file, or else who is in it.
fn untitled(files: &[NamedText], members: &[String]) -> String {
    let file = files.iter().map(|file| file.name.as_str()).min().unwrap_or_default();
    let others: Vec<&str> =
        members.iter().map(String::as_str).filter(|name| !EXPORTER_NAMES.contains(name)).collect();
    match file.starts_with("Talk_") && !others.is_empty() {
        true => others.join(", "),
        false => Path::new(file).file_stem().unwrap_or_default().to_string_lossy().into_owned(),
    }
}

/// Shows the first line below the heading.
fn no_message(path: &Path, files: &[NamedText]) -> ImportError {
    let first = files.iter().filter(|file| ChatTable::find(&file.text).is_none()).find_map(|file| {
        let heading = file.text.lines().take(2).position(is_date_saved).map_or(0, |index| index + 1);
        let mut lines = file.text.lines().zip(1..).skip(heading);
        let (text, line) = lines.find(|(text, _)| !text.trim().is_empty() && !lines::is_understood(text))?;
        Some((LineOfFile { file: &file.name, line }.to_string(), excerpt(text)))
    });
    match first {
        Some((place, value)) => ImportError::NoMessage { place, value },
        None => ImportError::Unknown {
            file: path.to_owned(),
            why: "no line of it is a message with a day and words",
        },
    }
}

fn add_remarks(to: &mut Remarks, more: &Remarks) {
    for (why, count) in &more.left_out {
        *to.left_out.entry(*why).or_default() += count;
    }
    more.doubts.iter().for_each(|what| to.doubt(what.clone()));
    to.more_doubts += more.more_doubts;
}
