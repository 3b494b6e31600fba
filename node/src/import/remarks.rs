//! What of an export is not imported, and what was guessed. Nothing is left out that is not counted here.

use std::collections::BTreeMap;

/// Doubts that are kept; the others are counted.
const DOUBTS_MAX: usize = 200;
/// Names in one sentence.
const NAMES_MAX: usize = 20;

/// Why an entry of an export is not imported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LeftOut {
    /// The program wrote it: somebody joined, changed the topic, edited a message.
    Notice,
    /// It stands for a message that was deleted.
    Deleted,
    /// It has no words.
    Empty,
    /// It names no author.
    NoAuthor,
    /// It has no time that can be read.
    NoTime,
    /// The export has it twice.
    Repeated,
    /// It is a comment on a canvas, which is in no channel.
    CanvasComment,
    /// Its `type` is not known.
    UnknownLine,
    /// Its author is a user of the product whose account was deleted here.
    Forgotten,
}

impl LeftOut {
    /// The words before their number.
    pub fn words(self) -> &'static str {
        match self {
            Self::Notice => "notices, such as of who joined or left",
            Self::Deleted => "messages that were deleted",
            Self::Empty => "messages without words",
            Self::NoAuthor => "messages without an author",
            Self::NoTime => "messages without a time",
            Self::Repeated => "repeats of messages that the export has twice",
            Self::CanvasComment => "comments on canvases",
            Self::UnknownLine => "lines of unknown types",
            Self::Forgotten => "messages of the product's users whose accounts were deleted here",
        }
    }
}

/// A folder with messages of which no room can be made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreadFolder {
    /// Its name in the export.
    pub name: String,
    /// Its entries.
    pub entries: u64,
    /// Why it is not read.
    pub why: &'static str,
}

/// What a reader has to say beside the messages.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct Remarks {
    /// How many entries are left out, and why.
    pub left_out: BTreeMap<LeftOut, u64>,
    /// How often something other than a message is dropped, by the words for it.
    pub details: BTreeMap<String, u64>,
    /// How often a field with a value is not read, by its record and name, such as `user.position`.
    pub fields: BTreeMap<String, u64>,
    /// Reactions whose person the export does not name, or for which a message has no place.
    pub lost_reactions: u64,
    /// Files of messages that stay at Slack: the messages have their names and addresses.
    pub linked_files: u64,
    /// Files of messages for which the export has no address.
    pub lost_files: u64,
    /// Files of messages that a bulk export names, but does not contain.
    pub missing_files: u64,
    /// Whether an export of Slack lists no people.
    pub lacks_user_list: bool,
    /// Folders that are left out whole.
    pub folders: Vec<UnreadFolder>,
    /// Files that hold no messages, such as pictures.
    pub other_files: Vec<String>,
    /// What was guessed, one sentence each.
    pub doubts: Vec<String>,
    /// How many more there were.
    pub more_doubts: u64,
}

impl Remarks {
    /// Counts one entry that is not imported.
    pub fn leave_out(&mut self, why: LeftOut) {
        *self.left_out.entry(why).or_default() += 1;
    }

    /// Counts what is dropped, other than messages.
    pub fn drop_details(&mut self, what: &str, count: u64) {
        if count > 0 {
            *self.details.entry(what.to_owned()).or_default() += count;
        }
    }

    /// Notes a choice that is made for the whole import. It is shown first, however many doubts there are.
    pub fn warn(&mut self, what: String) {
        self.doubts.insert(0, what);
    }

    /// Notes something that the operator should look at.
    pub fn doubt(&mut self, what: String) {
        if self.doubts.len() < DOUBTS_MAX {
            self.doubts.push(what);
        } else {
            self.more_doubts += 1;
        }
    }
}

/// The first of these names with commas, and how many more there are.
pub fn some_of(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let mut names = names.into_iter();
    let first: Vec<String> = names.by_ref().take(NAMES_MAX).map(|name| name.as_ref().to_owned()).collect();
    match names.count() {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}
