//! A file in madang's own format. Its lines may stand in any order, so they are sorted on disk, room by room. Memory grows only
//! with the number of users.
//!
//! [`OwnFile::open`] checks each line by itself, and `consistency` checks that they fit together. Both happen before anything
//! is imported.

mod consistency;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::PathBuf;

use madang_model::id::{IdentityId, RoomId};
use madang_protocol::transfer::{HeaderLine, RoomLine, SourceId, TransferLine, UserLine};

use super::error::ImportError;
use super::export::{ExportedFile, ExportedLogin, ExportedPerson, PersonKind};
use super::names::{self, one_line};
use super::sorter::LineSorter;
use super::source::BulkSource;
pub use consistency::{ClusterLimits, OwnSummary};

const PROGRAM: &str = "madang";
/// What the lines of `madang export` are called until they are complete.
pub const UNFINISHED_EXPORT: &str = "madang.unfinished";
/// Bytes of lines that are sorted in memory at once.
const RUN_BYTES: usize = 4 << 20;
/// The longest line. A message with the longest text and the most reactions is shorter.
const LINE_BYTES_MAX: usize = 8 << 20;
/// The rank of the entries by which an id is found that two messages have. Without a room they are for the keys and the users
/// of rooms.
const RANK_OF_IDS: &str = "5";

/// A file whose lines are each right.
pub struct OwnFile {
    /// Its first line.
    pub header: HeaderLine,
    /// The users by their ids, each with the number of its line.
    pub users: BTreeMap<String, (u64, UserLine)>,
    source: BulkSource,
    /// All other lines, each as room, rank, order, number and text, with tabs between them.
    sorter: LineSorter,
}

/// One entry of the sorter.
enum SortedEntry<'a> {
    Line(u64, TransferLine),
    UniqueId { room: &'a str, id: &'a str, number: u64, meaning: &'a str },
}

impl OwnFile {
    /// `None`: the files are in another format.
    ///
    /// # Errors
    /// The file cannot be read, or a line is wrong.
    pub fn open(paths: &[PathBuf], bytes_max: u64) -> Result<Option<Self>, ImportError> {
        let mut sources = Vec::new();
        // A pipe can be read only once.
        for path in paths.iter().filter(|path| path.is_file() || path.is_dir()) {
            if path.join(UNFINISHED_EXPORT).exists() {
                let why = "the export is not finished; run its command again".to_owned();
                return Err(ImportError::BadLine { place: path.display().to_string(), why });
            }
            sources.extend(BulkSource::find(path, bytes_max)?);
        }
        let Some(mut source) = sources.drain(..sources.len().min(1)).next() else { return Ok(None) };
        if !begins_with_header(&mut source) {
            return Ok(None);
        }
        if paths.len() > 1 || !sources.is_empty() {
            let why = "a file in madang's format is imported by itself: name only this one".to_owned();
            return Err(ImportError::BadLine { place: source.name(), why });
        }
        Self::read(source).map(Some)
    }

    pub(super) fn read(mut source: BulkSource) -> Result<Self, ImportError> {
        let (mut header, mut users, mut sorter) =
            (None::<HeaderLine>, BTreeMap::<String, (u64, UserLine)>::new(), LineSorter::new(RUN_BYTES)?);
        let mut lines = source.lines()?;
        while let Some(text) = lines.read()? {
            if text.len() > LINE_BYTES_MAX {
                return Err(lines.refusal(format!("it has more than {} MiB", LINE_BYTES_MAX >> 20)));
            }
            let text = madang_text::trim(&text);
            match (TransferLine::read(text).map_err(|why| lines.refusal(why))?, &header) {
                (TransferLine::Madang(first), None) => header = Some(first),
                (TransferLine::Madang(again), Some(first)) if again == *first => {}
                (TransferLine::Madang(_), Some(_)) => {
                    return Err(lines.refusal("it differs from the first line".to_owned()));
                }
                (_, None) => {
                    return Err(lines.refusal("the first line must have the `type` madang".to_owned()));
                }
                (TransferLine::User(user), _) => {
                    let user = match users.get(&user.id.0) {
                        Some((_, earlier)) => updated_user(earlier, &user),
                        None => *user,
                    };
                    users.insert(user.id.0.clone(), (lines.number, user));
                }
                (line, Some(header)) => add_sorted(&mut sorter, header, lines.number, &line, text)?,
            }
        }
        let header = header.ok_or_else(|| lines.refusal("the file is empty".to_owned()))?;
        drop(lines);
        Ok(Self { header, users, source, sorter })
    }

    /// Hands out the blocks, and then each room with its members, its bans and its messages, in this order.
    ///
    /// # Errors
    /// Those of `each`, and of the temporary file.
    pub fn for_each<E: From<io::Error>>(
        &mut self,
        mut each: impl FnMut(TransferLine) -> Result<(), E>,
    ) -> Result<(), E> {
        self.sorter.for_each(|entry| match SortedEntry::read(entry)? {
            SortedEntry::Line(_, line) => each(line),
            SortedEntry::UniqueId { .. } => Ok(()),
        })
    }

    /// The users as people who need accounts, by their ids.
    pub fn people(&self) -> BTreeMap<String, ExportedPerson> {
        let person = |user: &UserLine| {
            let user_name = user.user_name.clone().unwrap_or_else(|| user.id.0.clone());
            ExportedPerson {
                identity: IdentityId(names::hash(
                    b"madang imported user 1",
                    PROGRAM,
                    &[&self.header.source.0, &user.id.0],
                )),
                display_name: user.stored_name().unwrap_or_else(|| shown_name(&user_name)),
                user_name,
                kind: PersonKind::Ordinary,
                subject: user.subject.as_ref().map(|subject| subject.0.clone()),
                program: PROGRAM,
                login: ExportedLogin::default(),
            }
        };
        self.users.iter().map(|(id, (_, user))| (id.clone(), person(user))).collect()
    }

    /// The id here of a room without a key. The id of a room of madang stays, so that links to it still work.
    pub fn room_id(source: &SourceId, id: &SourceId) -> RoomId {
        let own = RoomId::parse(&id.0).ok().filter(|room| room.to_string() == id.0);
        own.unwrap_or_else(|| names::room_id(PROGRAM, &[&source.0, &id.0]))
    }

    /// Opens an attached file.
    ///
    /// # Errors
    /// It is not there any more.
    pub fn file(&mut self, file: &ExportedFile) -> io::Result<Box<dyn Read + '_>> {
        self.source.attachment(&file.path)
    }
}

impl<'a> SortedEntry<'a> {
    fn read(entry: &'a str) -> io::Result<Self> {
        let damaged = || io::Error::other("a temporary file is damaged");
        let parts: Vec<&str> = entry.splitn(5, '\t').collect();
        let [room, rank, order, number, text] = *parts.as_slice() else { return Err(damaged()) };
        let number = number.parse().map_err(|_| damaged())?;
        if rank == RANK_OF_IDS {
            return Ok(Self::UniqueId { room, id: order, number, meaning: text });
        }
        Ok(Self::Line(number, TransferLine::read(text).map_err(|_| damaged())?))
    }
}

/// A first line that is wrong in other ways still counts, so that its error is one of this format.
fn begins_with_header(source: &mut BulkSource) -> bool {
    let Ok(Some(text)) = source.lines().and_then(|mut lines| lines.read()) else { return false };
    let first = serde_json::from_str::<serde_json::Value>(madang_text::trim(&text));
    first.is_ok_and(|first| first.get("type").is_some_and(|kind| kind == PROGRAM))
}

/// A second line of a user does what it would do in a later file: what it leaves out stays.
fn updated_user(earlier: &UserLine, later: &UserLine) -> UserLine {
    let has_way_in = later.subject.is_some() || later.openid_subject.is_some() || later.mail.is_some();
    let way_in = if has_way_in { later } else { earlier };
    let suspension = if later.suspended || later.suspended_until_ms.is_some() { later } else { earlier };
    UserLine {
        id: later.id.clone(),
        user_name: later.user_name.as_ref().or(earlier.user_name.as_ref()).cloned(),
        display_name: later.display_name.as_ref().or(earlier.display_name.as_ref()).cloned(),
        subject: way_in.subject.clone(),
        openid_subject: way_in.openid_subject.clone(),
        mail: way_in.mail.clone(),
        password_hash: later.password_hash.as_ref().or(earlier.password_hash.as_ref()).cloned(),
        custom: later.custom.as_ref().or(earlier.custom.as_ref()).cloned(),
        may: later.may.as_ref().or(earlier.may.as_ref()).cloned(),
        hides_reading: later.hides_reading || earlier.hides_reading,
        hides_from_search: later.hides_from_search || earlier.hides_from_search,
        suspended: suspension.suspended,
        suspended_until_ms: suspension.suspended_until_ms,
        suspended_reason: suspension.suspended_reason.clone(),
        deleted: later.deleted || earlier.deleted,
    }
}

/// An id has no control characters, so a tab ends it.
fn add_sorted(
    sorter: &mut LineSorter,
    header: &HeaderLine,
    number: u64,
    line: &TransferLine,
    text: &str,
) -> io::Result<()> {
    let (room, rank, order) = match line {
        TransferLine::Madang(_) | TransferLine::User(_) | TransferLine::Block(_) => ("", 0, 0),
        TransferLine::Room(room) => {
            if let Some(name) = name_here(room) {
                sorter.add(format!("\t{RANK_OF_IDS}\t{name}\t{number:012}\t{}", room.id))?;
            }
            (room.id.0.as_str(), 1, 0)
        }
        TransferLine::Member(member) => (member.room.0.as_str(), 2, 0),
        TransferLine::Ban(ban) => (ban.room.0.as_str(), 3, 0),
        TransferLine::Message(message) => {
            let (room, id) = (message.room.0.as_str(), &message.id.0);
            // The line of a deletion need not know what it deletes.
            if !message.deleted {
                let author = message.user.as_ref().map_or("", |user| &user.0);
                sorter
                    .add(format!("{room}\t{RANK_OF_IDS}\t{id}\t{number:012}\t{} {author}.", message.at_ms))?;
            }
            (room, 4, if header.ordered { 0 } else { message.at_ms })
        }
    };
    sorter.add(format!("{room}\t{rank}\t{order:015}\t{number:012}\t{text}"))
}

/// What leads to a room here instead of its id.
fn name_here(room: &RoomLine) -> Option<String> {
    if let Some(key) = &room.key {
        return Some(format!("the key {key}"));
    }
    Some(format!("the users {} and {}", room.users.iter().min()?, room.users.iter().max()?))
}

fn shown_name(user_name: &str) -> String {
    Some(one_line(user_name, 64)).filter(|name| !name.is_empty()).unwrap_or_else(|| "user".to_owned())
}
