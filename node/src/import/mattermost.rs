//! Mattermost's bulk export: one JSON object a line, and the attached files below `data/`.
//!
//! `directory` keeps teams, channels and people, and `post` reads messages.
//! Mattermost writes posts in the order of their random ids, each with its replies, so they are sorted on disk. All
//! of that happens before anything is imported.
//!
//! The format has no ids. A message is known by its author and its time, which an edit does not change.

mod directory;
mod post;
#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::fs::File;
use std::io::{self, BufRead, BufWriter, Write};
use std::ops::Range;

use madang_model::id::Cid;
use madang_service::service::import::MESSAGES_AT_ONCE_MAX;
use serde_json::Value;

use super::memory::{check_memory, memory_of};
use super::names::{self, one_line};
use super::slack::value::{number, string};
use super::sorter::{LineSorter, read_range};
use super::source::BulkSource;
use super::{ExportedFile, ExportedMessage, ImportError, LeftOut, Remarks, fields};
use crate::webhooks::payload::mended;
use directory::BulkDirectory;
use post::BulkPost;

const PROGRAM: &str = "mattermost";
const FIRST_LINES: &str = concat!(
    r#"a bulk export of Mattermost begins with {"type":"version","version":1}, "#,
    r#"and a file in madang's format with {"type":"madang","version":1,"source":"NAME"}"#
);
/// The fields with names and paths. Names are copied for each reply, file and membership.
const NAME_FIELDS: [&str; 7] = ["name", "username", "user", "team", "channel", "override_username", "path"];
/// Up to this length, `memory_of` covers those copies.
const USUAL_NAME_BYTES: u64 = 1_024;
/// Bytes of messages that are sorted in memory at once …
const RUN_BYTES: usize = 4 << 20;
/// … and that are handed out at once.
const PART_BYTES: u64 = 1 << 20;

/// An export that was checked and sorted.
pub struct MattermostExport {
    pub(super) sources: Vec<BulkSource>,
    pub(super) directory: BulkDirectory,
    /// The people whose messages and reactions are left out.
    pub(super) forgotten: HashSet<String>,
    /// A temporary file with the messages by room and time, one a line.
    sorted: File,
    /// For each room, where its parts are in that file, and how many messages each has.
    parts: Vec<Vec<(Range<u64>, usize)>>,
}

/// Tells apart the messages that one author has in one millisecond, as where a product has stored only seconds.
#[derive(Default)]
struct PostNumbers {
    /// The room and the time of the last message.
    instant: (usize, u64),
    /// The numbers of that instant's messages, by author and by the hash of their content.
    of_instant: HashMap<String, HashMap<[u8; 32], usize>>,
    /// The numbers other than 0 of the room's roots, by file and line.
    of_roots: HashMap<(usize, u64), usize>,
}

impl MattermostExport {
    pub(super) fn read(mut sources: Vec<BulkSource>, remarks: &mut Remarks) -> Result<Self, ImportError> {
        let (mut directory, mut sorter) = (BulkDirectory::default(), LineSorter::new(RUN_BYTES)?);
        let count = sources.len();
        for (index, source) in sources.iter_mut().enumerate() {
            let mut lines = source.lines()?;
            directory.begin_file(index);
            while let Some(text) = lines.read()? {
                directory.line = lines.number;
                let posts = read_line(madang_text::trim(&text), lines.memory_max, &mut directory, remarks);
                for post in posts.map_err(|why| lines.refusal(why))? {
                    sorter.add(post.sortable()?)?;
                }
            }
            if directory.rooms.is_empty() && index + 1 == count {
                return Err(lines.refusal("the file ends without any channel".to_owned()));
            }
        }
        directory.finish(remarks);
        let parts = vec![Vec::new(); directory.rooms.len()];
        let mut export =
            Self { sources, directory, forgotten: HashSet::new(), sorted: tempfile::tempfile()?, parts };
        export.store(sorter, remarks)?;
        Ok(export)
    }

    pub(super) fn messages(&self, index: usize, part: usize) -> io::Result<Vec<ExportedMessage>> {
        let part = self.parts.get(index).and_then(|parts| parts.get(part));
        let lines = read_range(&self.sorted, part.map_or(0..0, |(range, _)| range.clone())).lines();
        lines.map(|line| Ok(serde_json::from_str(&line?)?)).collect()
    }

    pub(super) fn without_forgotten(
        &self,
        messages: Vec<ExportedMessage>,
        remarks: &mut Remarks,
    ) -> Vec<ExportedMessage> {
        let (gone, mut kept): (Vec<_>, Vec<_>) =
            messages.into_iter().partition(|message| self.forgotten.contains(&message.by));
        gone.iter().for_each(|_| remarks.leave_out(LeftOut::Forgotten));
        for (_, users) in kept.iter_mut().flat_map(|message| &mut message.reactions) {
            users.retain(|user| !self.forgotten.contains(user));
        }
        kept
    }

    fn store(&mut self, mut sorter: LineSorter, remarks: &mut Remarks) -> Result<(), ImportError> {
        let (mut writer, mut numbers, mut end) = (BufWriter::new(&self.sorted), PostNumbers::default(), 0);
        sorter.for_each(|line| -> Result<(), ImportError> {
            let post = BulkPost::of_sortable(line)?;
            let Some((cids, parts)) = numbers.cids(&post).zip(self.parts.get_mut(post.room)) else {
                remarks.leave_out(LeftOut::Repeated);
                return Ok(());
            };
            let Some(source) = self.sources.get_mut(post.source) else { return Ok(()) };
            for message in with_files(post, cids, source, remarks)? {
                let (line, start) = (serde_json::to_string(&message).map_err(io::Error::from)?, end);
                writeln!(writer, "{line}")?;
                end += line.len() as u64 + 1;
                match parts.last_mut() {
                    Some((range, count))
                        if *count < MESSAGES_AT_ONCE_MAX && end - range.start <= PART_BYTES =>
                    {
                        (range.end, *count) = (end, *count + 1);
                    }
                    _ => parts.push((start..end, 1)),
                }
            }
            Ok(())
        })?;
        self.directory.rooms.iter_mut().zip(&self.parts).for_each(|(room, parts)| room.parts = parts.len());
        Ok(writer.flush()?)
    }
}

impl PostNumbers {
    /// The cids of the next message and of its root. `None`: it repeats one before it.
    fn cids(&mut self, post: &BulkPost) -> Option<(Cid, Option<Cid>)> {
        let (room, at_ms) = std::mem::replace(&mut self.instant, (post.room, post.sort_ms()));
        if (room, at_ms) != self.instant {
            self.of_instant.clear();
        }
        if room != post.room {
            self.of_roots.clear();
        }
        let cid = |at_ms: u64, number: usize| names::cid(PROGRAM, &format!("{at_ms}-{number}"));
        let (root_by, root) = match &post.root {
            Some((by, at_ms)) => (
                by.as_str(),
                cid(*at_ms, self.of_roots.get(&(post.source, post.line)).copied().unwrap_or_default()),
            ),
            None => ("", None),
        };
        let content =
            [post.text.as_str(), &post.paths.join("\n"), root_by, root.as_ref().map_or("", Cid::as_str)];
        let known = self.of_instant.entry(post.by.clone()).or_default();
        let next = known.len();
        let number = *known.entry(names::hash(b"", PROGRAM, &content)).or_insert(next);
        if post.has_replies && number > 0 {
            self.of_roots.insert((post.source, post.line), number);
        }
        (number == next).then_some((cid(post.sort_ms(), number)?, root))
    }
}

/// Answers the messages of a line, or what is wrong with it.
fn read_line(
    text: &str,
    memory_max: u64,
    directory: &mut BulkDirectory,
    remarks: &mut Remarks,
) -> Result<Vec<BulkPost>, String> {
    let parsed = serde_json::from_str::<Value>(text)
        .or_else(|error| serde_json::from_str(&mended(text)).map_err(|_| error));
    let line = parsed.map_err(|error| match error.is_eof() {
        true => "it is cut off; each line must be one whole JSON object".to_owned(),
        false => format!(
            "it is cut off or damaged at column {}; each line must be one whole JSON object",
            error.column()
        ),
    })?;
    let (objects, longest) = objects_and_longest_name(&line);
    if longest > USUAL_NAME_BYTES {
        // Three for each object, and those in the plan of the import.
        let copies = 3 * objects + 30;
        check_memory(longest.saturating_mul(copies).saturating_add(memory_of(text)), memory_max)?;
    }
    let kind = required(&line, "type")?;
    if kind == "version" || !directory.has_version {
        directory.has_version = true;
        return match (kind, number(&line, "version")) {
            ("version", Some(1)) => Ok(Vec::new()),
            _ => Err(FIRST_LINES.to_owned()),
        };
    }
    let body = || {
        line.get(kind)
            .filter(|body| body.is_object())
            .ok_or_else(|| format!("the object `{kind}` is missing"))
    };
    remarks.count_unread(fields::MATTERMOST, kind, line.get(kind).unwrap_or(&Value::Null));
    match kind {
        "team" => directory.add_team(body()?)?,
        "channel" => directory.add_channel(body()?, text, remarks)?,
        "user" | "bot" => directory.add_user(body()?, kind, remarks)?,
        "direct_channel" => directory.add_direct(body()?, remarks)?,
        "post" | "direct_post" => {
            let room = directory.room_of_post(body()?, kind)?;
            return post::read_thread(body()?, room, directory, remarks);
        }
        "role" | "scheme" | "emoji" => remarks.drop_details(&format!("lines of the type `{kind}`"), 1),
        _ if line.get(kind).is_none() => {
            return Err(format!(
                "the type {:?} is not known, and names no object of the line",
                kind.chars().take(64).collect::<String>()
            ));
        }
        _ => {
            remarks.leave_out(LeftOut::UnknownLine);
            remarks.doubt(format!("line {}: the type `{}` is not known", directory.line, one_line(kind, 64)));
        }
    }
    Ok(Vec::new())
}

/// A message has one file here, so each further one becomes a message of its own.
fn with_files(
    post: BulkPost,
    (cid, root): (Cid, Option<Cid>),
    source: &mut BulkSource,
    remarks: &mut Remarks,
) -> Result<Vec<ExportedMessage>, ImportError> {
    let BulkPost { by, at_ms, text, reactions, paths, line, root: root_by, is_pinned, source: index, .. } =
        post;
    let root_by = root_by.map(|(by, _)| by);
    let bare = ExportedMessage {
        by,
        cid,
        at_ms,
        text: String::new(),
        root,
        is_in_room: false,
        reactions: Vec::new(),
        root_by,
        file: None,
        is_pinned: false,
    };
    let mut messages = vec![ExportedMessage { text, reactions, is_pinned, ..bare.clone() }];
    let further = (1..paths.len()).filter_map(|number| Cid::parse(&format!("{}-{number}", bare.cid)).ok());
    messages.extend(further.map(|cid| ExportedMessage { cid, ..bare.clone() }));
    for (message, path) in messages.iter_mut().zip(paths) {
        let name = one_line(path.rsplit('/').next().unwrap_or_default(), 255);
        if let Some(bytes) = source.size_of(&path)? {
            message.file = Some(ExportedFile { source: index, path, name, bytes });
            continue;
        }
        remarks.missing_files += 1;
        remarks.doubt(format!("line {line}: `{}` is not in the export", one_line(&path, 200)));
        let gap = if message.text.is_empty() { "" } else { "\n" };
        message.text = format!("{}{gap}{name} (not in the export)", message.text);
    }
    Ok(messages)
}

fn required<'a>(of: &'a Value, name: &str) -> Result<&'a str, String> {
    string(of, name).ok_or_else(|| format!("`{name}` must be a string that is not empty"))
}

/// The parser has limited how deep a value is.
fn objects_and_longest_name(value: &Value) -> (u64, u64) {
    let both = |one: (u64, u64), other: (u64, u64)| (one.0 + other.0, one.1.max(other.1));
    match value {
        Value::Array(all) => all.iter().map(objects_and_longest_name).fold((0, 0), both),
        Value::Object(all) => {
            let longest = NAME_FIELDS.iter().filter_map(|name| string(value, name)).map(str::len).max();
            all.values().map(objects_and_longest_name).fold((1, longest.unwrap_or_default() as u64), both)
        }
        _ => (0, 0),
    }
}

/// A list, which may be absent or `null`.
fn items<'a>(of: &'a Value, name: &str) -> Result<&'a [Value], String> {
    match of.get(name) {
        None | Some(Value::Null) => Ok(&[]),
        Some(Value::Array(items)) => Ok(items),
        Some(_) => Err(format!("`{name}` must be a list")),
    }
}
