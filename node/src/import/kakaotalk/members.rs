//! Who is in a chat at its end, and who owns it.
//!
//! No file has a list of members. A member is who has written, and has not left since. An entry that is not sure may be
//! somebody's text, so it can take a right away but gives none.

use std::collections::HashMap;

use jiff::civil::DateTime;

use super::EXPORTER_NAMES;
use super::chat::{ChatEntry, PROGRAM_NAMES, UNKNOWN_NAMES, excerpt};
use super::notice::{ChatNotice, NoticeKind};
use crate::import::remarks::{Remarks, some_of};

/// The people of a chat.
pub(super) struct ChatPeople {
    /// The owner first.
    pub(super) members: Vec<String>,
    /// Those whose last notice says that they have left or were removed.
    pub(super) gone: Vec<String>,
}

/// What the entries so far say about somebody.
#[derive(Default)]
struct PersonInChat<'a> {
    /// The number of the first entry with that name.
    named_in: usize,
    /// The number of the first message that is sure.
    wrote_in: Option<usize>,
    /// The text of the last message.
    last_words: Option<&'a str>,
    left_at: Option<DateTime>,
    /// A line that is not sure says that the person has come back.
    may_be_back: bool,
    /// Some messages were written while the person was not there.
    has_missed: bool,
}

#[derive(Default)]
struct PeopleSoFar<'a> {
    people: HashMap<&'a str, PersonInChat<'a>>,
    host: Option<&'a str>,
    /// Who may have become the host since, and where that is said.
    claimed_host: Option<(&'a str, String)>,
    has_begun: bool,
}

impl ChatPeople {
    /// Follows the messages and notices of a whole chat.
    pub(super) fn follow(entries: &[ChatEntry<'_>], remarks: &mut Remarks) -> Self {
        let mut so_far = PeopleSoFar::default();
        let mut unknown = entries.iter().enumerate().filter(|(number, entry)| !so_far.hear(*number, entry));
        if let Some((_, first)) = unknown.next() {
            let (place, words, more) = (first.place, excerpt(&first.text), unknown.count());
            remarks.doubt(format!(
                "{place}: the notice `{words}` is not understood, nor are {more} more; who has left by them is still a \
                 member"
            ));
        }
        so_far.finish(remarks)
    }
}

impl<'a> PeopleSoFar<'a> {
    fn person(&mut self, name: &'a str, number: usize) -> &mut PersonInChat<'a> {
        self.people
            .entry(name)
            .or_insert_with(|| PersonInChat { named_in: number, ..PersonInChat::default() })
    }

    /// Returns whether the entry is understood.
    fn hear(&mut self, number: usize, entry: &'a ChatEntry<'_>) -> bool {
        if let Some(name) = &entry.name {
            self.has_begun = true;
            self.person(name, number).writes(number, entry);
            return true;
        }
        let Some(notice) = entry.text.lines().next().and_then(ChatNotice::read) else { return false };
        let has_begun = self.has_begun;
        for name in notice.names() {
            match notice.kind {
                NoticeKind::Joined | NoticeKind::Invited => {
                    let person = self.person(name, number);
                    person.has_missed |= has_begun;
                    person.left_at = person.left_at.filter(|left_at| !entry.is_sure || entry.at < *left_at);
                    person.may_be_back = person.left_at.is_some();
                }
                NoticeKind::Left | NoticeKind::Removed => {
                    let person = self.person(name, number);
                    (person.left_at, person.may_be_back) = (Some(entry.at), false);
                    self.host = self.host.filter(|host| *host != name);
                }
                NoticeKind::Host => {
                    self.person(name, number);
                    match entry.is_sure {
                        true => (self.host, self.claimed_host) = (Some(name), None),
                        false => self.claimed_host = Some((name, entry.place.to_string())),
                    }
                }
                NoticeKind::Deleted | NoticeKind::Other => {}
            }
        }
        true
    }

    fn finish(self, remarks: &mut Remarks) -> ChatPeople {
        let mut people: Vec<(&str, PersonInChat<'_>)> = self.people.into_iter().collect();
        people.retain(|(name, _)| !name.is_empty() && !UNKNOWN_NAMES.contains(name));
        people.retain(|(name, _)| !PROGRAM_NAMES.contains(name));
        people.sort_by_key(|(name, person)| {
            let first = person.wrote_in.unwrap_or(person.named_in);
            (Some(*name) != self.host, !EXPORTER_NAMES.contains(name), first, *name)
        });
        let those = |is_meant: fn(&PersonInChat<'_>) -> bool| -> Vec<String> {
            people.iter().filter(|(_, person)| is_meant(person)).map(|(name, _)| (*name).to_owned()).collect()
        };
        let members = those(|person| person.is_member());
        let gone = those(|person| person.left_at.is_some() && !person.may_be_back);
        if let Some((name, place)) =
            self.claimed_host.filter(|(name, _)| members.first().is_none_or(|owner| owner != name))
        {
            remarks.doubt(format!(
                "{place}: `{}` may have become the host, or somebody has typed that; `--owner` names the owner",
                excerpt(name)
            ));
        }
        let late = those(|person| person.is_member() && person.has_missed);
        let silent = those(|person| person.left_at.is_none() && person.last_words.is_none());
        let unsure = those(|person| {
            person.may_be_back
                || (person.left_at.is_none() && person.last_words.is_some() && !person.is_member())
        });
        for (what, names) in [
            ("these joined later, and will read messages that they could not read in KakaoTalk", &late),
            ("these are no members, since they are only in notices and never wrote", &silent),
            ("these are no members, since somebody may have typed or pasted the lines that say so", &unsure),
            ("these are no members, since a notice says that they left or were removed", &gone),
        ] {
            if !names.is_empty() {
                remarks.doubt(format!("{what}: {}", some_of(names.iter().map(|name| excerpt(name)))));
            }
        }
        ChatPeople { members, gone }
    }
}

impl<'a> PersonInChat<'a> {
    fn is_member(&self) -> bool {
        self.wrote_in.is_some() && self.left_at.is_none()
    }

    fn writes(&mut self, number: usize, entry: &'a ChatEntry<'_>) {
        // On a phone `Jun : Seoul` is read as `Jun`, whose messages and notices begin with `Seoul`.
        let before = self.last_words.replace(&entry.text).and_then(|words| words.split_once(" : "));
        let notice = before
            .and_then(|(rest, _)| ChatNotice::read(&entry.text).filter(|notice| notice.subject == rest));
        if notice.is_some_and(|notice| matches!(notice.kind, NoticeKind::Left | NoticeKind::Removed)) {
            (self.left_at, self.may_be_back) = (Some(entry.at), false);
        } else if entry.is_sure && self.left_at.is_none_or(|left_at| left_at <= entry.at) {
            self.has_missed |= self.left_at.take().is_some();
            (self.wrote_in, self.may_be_back) = (self.wrote_in.or(Some(number)), false);
        } else {
            self.may_be_back = self.left_at.is_some();
        }
    }
}
