//! Makes one chat of several files: the parts of an iPhone, or exports of different times, which may overlap.
//!
//! Everybody in the room will read all of it, so files that seem to be of different chats are refused.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use jiff::civil::DateTime;

use super::EXPORTER_NAMES;
use super::chat::{ChatEntry, SavedChat, UNKNOWN_NAMES, excerpt};
use super::heading::ChatHeading;
use crate::import::remarks::{LeftOut, Remarks};
use crate::import::{ImportError, TimedMessage, shifted_pairs};
use crate::plural::counted;

/// A time without its seconds, which only macOS writes.
type WallMinute = u64;

/// The files up to some time.
#[derive(Default)]
pub(super) struct MergedChat<'a> {
    /// Oldest first.
    pub(super) entries: Vec<ChatEntry<'a>>,
    /// The title of the last file that has one.
    pub(super) title: Option<String>,
    /// That title's key, and the file.
    key: Option<(String, &'a str)>,
    /// Which part of what the last file is.
    part: Option<(String, u32)>,
    authors: HashSet<String>,
}

/// The entries of one of two files, from the time at which the later one begins.
struct OverlapSide<'e, 'a> {
    entries: &'e [ChatEntry<'a>],
    /// For each whether the other file lacks it.
    is_own: Vec<bool>,
}

impl<'a> MergedChat<'a> {
    /// Takes the files in any order.
    ///
    /// # Errors
    /// They are not of one chat.
    pub(super) fn new(mut chats: Vec<SavedChat<'a>>, remarks: &mut Remarks) -> Result<Self, ImportError> {
        chats.sort_by_cached_key(|chat| {
            let first = span(&chat.entries).map(|(first, _)| first);
            // Of two that begin in one minute, one may lack its first messages.
            let at_once = chat.entries.iter().filter(|entry| Some(minute(entry.at)) == first).count();
            let first = first.or_else(|| chat.entries.last().map(|entry| minute(entry.at)));
            (first, chat.heading.part.as_ref().map(|(_, number)| *number), Reverse(at_once))
        });
        let mut merged = Self::default();
        for chat in chats {
            merged.add(chat, remarks)?;
        }
        Ok(merged)
    }

    fn add(&mut self, chat: SavedChat<'a>, remarks: &mut Remarks) -> Result<(), ImportError> {
        let SavedChat { heading: ChatHeading { title, key, part }, mut entries, .. } = chat;
        let Some(file) = entries.first().map(|entry| entry.place.file) else { return Ok(()) };
        if let (Some(key), Some((known, other))) = (&key, &self.key)
            && key != known
        {
            let why = format!(
                "it has the title `{}`, and {} has `{}`",
                excerpt(key),
                excerpt(other),
                excerpt(known)
            );
            return Err(other_chat(file, why));
        }
        let parts_before = self.part.as_ref().zip(part.as_ref()).filter(|(last, this)| last.0 == this.0);
        let parts_before = parts_before.map(|(last, _)| last.1);
        let number = part.as_ref().map(|(_, number)| *number);
        let is_next_part = parts_before.is_some() && parts_before < number;
        if let Some(before) = number.and_then(|number| number.checked_sub(1))
            && before > parts_before.unwrap_or_default()
        {
            remarks.doubt(format!("{}: part {before} of the chat is not among the files", excerpt(file)));
        }
        let authors: HashSet<String> = entries.iter().filter_map(|entry| entry.name.clone()).collect();
        let begins = span(&entries).map(|(first, _)| first);
        let ends = self.entries.last().map(|entry| minute(entry.at));
        // Parts never overlap, though one may end with the words with which the next begins.
        if self.authors.is_empty() || begins.is_none() || (is_next_part && ends <= begins) {
            self.entries.append(&mut entries);
        } else if self.add_new(file, entries, &authors, remarks)? == 0
            && !is_next_part
            && (key.is_none() || self.key.is_none())
        {
            let is_named = |name: &String| {
                !EXPORTER_NAMES.contains(&name.as_str()) && !UNKNOWN_NAMES.contains(&name.as_str())
            };
            if authors != self.authors && !authors.intersection(&self.authors).any(is_named) {
                return Err(other_chat(
                    file,
                    "none of its people has written in the files before it".to_owned(),
                ));
            }
            remarks.doubt(format!(
                "{}: neither a title nor a message shows that it is of the same chat as the files before it",
                excerpt(file)
            ));
        }
        self.authors.extend(authors);
        self.key = key.map(|key| (key, file)).or(self.key.take());
        (self.title, self.part) = (title.or(self.title.take()), part);
        Ok(())
    }

    /// Adds what the chat lacks of a file that begins no earlier than any before it. Returns how many entries both have.
    fn add_new(
        &mut self,
        file: &str,
        entries: Vec<ChatEntry<'a>>,
        authors: &HashSet<String>,
        remarks: &mut Remarks,
    ) -> Result<usize, ImportError> {
        let (known, added) = (span(&self.entries), span(&entries));
        let begins = entries.iter().map(|entry| minute(entry.at)).min();
        let from = self.entries.iter().position(|entry| Some(minute(entry.at) + 1) >= begins);
        let before = self.entries.split_off(from.unwrap_or(self.entries.len()));
        let mut new = OverlapSide { entries: &entries, is_own: lacking(entries.iter(), &before) };
        let mut old = OverlapSide { entries: &before, is_own: lacking(before.iter().rev(), &entries) };
        old.is_own.reverse();
        for (one, other) in shifted_pairs(&new.timed(), &old.timed()) {
            new.is_own
                .get_mut(one)
                .into_iter()
                .chain(old.is_own.get_mut(other))
                .for_each(|is_own| *is_own = false);
        }
        let shared = new.is_own.iter().filter(|is_own| !**is_own).count();

        // While both files went on, each should have what the other has, unless somebody has deleted it since.
        let forks = new.own_messages().any(|(_, is_later)| is_later)
            && old.own_messages().any(|(_, is_later)| is_later);
        let mut missed = Vec::new();
        for (side, other_span, other_authors) in [(&new, known, &self.authors), (&old, added, authors)] {
            let Some((first, last)) = other_span else { continue };
            for (message, is_later) in side.own_messages() {
                let at = minute(message.at);
                if (first < at && at < last) || (forks && is_later && at <= last) {
                    missed.push((
                        message.place,
                        message.name.as_ref().is_some_and(|name| !other_authors.contains(name)),
                    ));
                }
            }
        }
        if let Some((place, is_stranger)) =
            missed.iter().find(|(_, is_stranger)| *is_stranger).or(missed.first())
        {
            let what = format!("the message in {place} is not in another file of that time");
            if *is_stranger || missed.len() > shared {
                return Err(other_chat(file, format!("{what}, or has another name there")));
            }
            let such = counted(missed.len(), "such message is", "such messages are");
            remarks.doubt(format!("{what}; {such} imported, deleted or not"));
        }

        (0..shared).for_each(|_| remarks.leave_out(LeftOut::Repeated));
        let is_new = new.is_own;
        let mut new =
            entries.into_iter().zip(is_new).filter_map(|(entry, is_new)| is_new.then_some(entry)).peekable();
        for entry in before {
            self.entries.extend(std::iter::from_fn(|| new.next_if(|new| minute(new.at) < minute(entry.at))));
            self.entries.push(entry);
        }
        self.entries.extend(new);
        Ok(shared)
    }
}

/// For each entry whether the others lack it. Of equal ones the last are lacking.
fn lacking<'e, 'a: 'e>(
    entries: impl Iterator<Item = &'e ChatEntry<'a>>,
    others: &'e [ChatEntry<'a>],
) -> Vec<bool> {
    let key = |entry: &'e ChatEntry<'a>| (minute(entry.at), entry.name.as_deref(), entry.text.trim_end());
    let mut counts: HashMap<_, isize> = HashMap::new();
    others.iter().for_each(|other| *counts.entry(key(other)).or_default() += 1);
    let lacking = entries.map(|entry| {
        let count = counts.entry(key(entry)).or_default();
        *count -= 1;
        *count < 0
    });
    lacking.collect()
}

impl<'a> OverlapSide<'_, 'a> {
    fn timed(&self) -> Vec<TimedMessage<'_>> {
        let timed = self.entries.iter().zip(&self.is_own).map(|(entry, is_own)| TimedMessage {
            minute: minute(entry.at),
            said: (entry.name.as_deref(), Some(entry.text.trim_end())),
            is_own: *is_own,
        });
        timed.collect()
    }

    /// The messages that the other side lacks, and whether each is behind an entry that both have.
    fn own_messages(&self) -> impl Iterator<Item = (&ChatEntry<'a>, bool)> {
        let mut is_later = false;
        self.entries.iter().zip(&self.is_own).filter_map(move |(entry, is_own)| {
            is_later |= !is_own;
            (*is_own && entry.why_left_out().is_none()).then_some((entry, is_later))
        })
    }
}

fn other_chat(file: &str, why: String) -> ImportError {
    ImportError::OtherChat { file: excerpt(file), why }
}

/// The minutes of the first and the last message.
fn span(entries: &[ChatEntry<'_>]) -> Option<(WallMinute, WallMinute)> {
    let minutes = || entries.iter().filter(|entry| entry.name.is_some()).map(|entry| minute(entry.at));
    minutes().next().zip(minutes().next_back())
}

fn minute(at: DateTime) -> WallMinute {
    at.duration_since(DateTime::MIN).as_mins().unsigned_abs()
}
