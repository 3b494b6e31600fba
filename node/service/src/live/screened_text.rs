//! The text of one live message: joins parts by their offsets, and decides how much of it listeners may see. Pure.
//!
//! Invariant: the shown text would pass the filter as a message of its own. Only the last words are checked for each part, so
//! the time is linear in the whole text.

use madang_rules::command::Refusal;

use super::wire::{LiveFailure, SentPart};
use super::{LiveChecks, LiveFilter};

/// Last words of so many bytes are checked for every part.
const WINDOW_BYTES: usize = 1_024;
/// Longer ones, as in scripts without spaces, are checked once they have grown by this share.
const GROWTH_SHARE: usize = 16;

/// A growing text. All positions are bytes, between characters.
#[derive(Debug)]
pub(super) struct ScreenedText {
    text: String,
    /// Listeners have seen it up to here.
    shown: usize,
    /// Its length at the last check.
    checked: usize,
    /// Nothing before this can be part of a forbidden word that is still to come.
    window: usize,
}

impl ScreenedText {
    /// Begins with the logged text, which has passed the filter.
    pub(super) fn new(opening: &str, checks: LiveChecks) -> Self {
        let mut text = Self { text: opening.to_owned(), shown: 0, checked: opening.len(), window: 0 };
        text.show(opening.len(), checks);
        text
    }

    /// Bytes that are held, shown or not.
    pub(super) fn len(&self) -> usize {
        self.text.len()
    }

    /// The text that is held, shown or not.
    pub(super) fn whole(&self) -> &str {
        &self.text
    }

    pub(super) fn shown(&self) -> &str {
        self.text.get(..self.shown).unwrap_or_default()
    }

    /// Adds what is new in a part. If the filter refuses it, all that is not shown goes.
    pub(super) fn append(&mut self, part: &SentPart, filter: &dyn LiveFilter) -> Result<(), LiveFailure> {
        let new = self.new_in(part)?;
        if new.is_empty() {
            return Ok(());
        }
        self.text.push_str(new);
        let checks = filter.checks();
        let through = match checks {
            LiveChecks::None => Ok(self.len()),
            LiveChecks::AtEnd => Ok(self.shown),
            LiveChecks::Rules { .. } => self.screen(filter),
        };
        match through {
            Ok(through) => self.show(through, checks),
            Err(why) => {
                self.text.truncate(self.shown);
                self.checked = self.shown;
                return Err(LiveFailure::Content(why.to_owned()));
            }
        }
        Ok(())
    }

    /// The whole text if it ends with this part.
    pub(super) fn ending_with(&self, part: &SentPart) -> Result<String, LiveFailure> {
        let new = self.new_in(part)?;
        if part.offset + (part.text.len() as u64) < self.len() as u64 {
            return Err(self.wrong_offset());
        }
        Ok([self.text.as_str(), new].concat())
    }

    /// What a part has beyond the held text.
    fn new_in<'a>(&self, part: &'a SentPart) -> Result<&'a str, LiveFailure> {
        let held = usize::try_from(part.offset).ok().and_then(|offset| self.text.get(offset..));
        let new =
            held.and_then(|held| part.text.strip_prefix(held).or(held.starts_with(&part.text).then_some("")));
        let new = new.ok_or_else(|| self.wrong_offset())?;
        if self.len() + new.len() > part.bytes_max {
            return Err(LiveFailure::TooLarge(part.bytes_max as u64));
        }
        Ok(new)
    }

    fn wrong_offset(&self) -> LiveFailure {
        Refusal::WrongOffset { length: self.len() as u64 }.into()
    }

    /// How far the text may be shown. A last word that is forbidden waits, if more letters can make it another word or
    /// another host.
    fn screen(&mut self, filter: &dyn LiveFilter) -> Result<usize, &'static str> {
        let (words, length) = (self.text.get(self.window..).unwrap_or_default(), self.text.len());
        if words.len() > WINDOW_BYTES + GROWTH_SHARE * (length - self.checked) {
            return Ok(self.shown);
        }
        self.checked = length;
        if filter.check(words).is_ok() {
            return Ok(length);
        }
        let before = words.trim_end_matches(|c: char| !c.is_whitespace());
        let last = words.get(before.len()..).unwrap_or_default();
        if last.contains("://") || last.to_ascii_lowercase().contains("www.") {
            filter.check(before)?;
        } else {
            filter.check(&format!("{words}x"))?;
        }
        Ok(self.shown.max(self.window + before.len()))
    }

    fn show(&mut self, through: usize, checks: LiveChecks) {
        let has_grown = through > self.shown;
        self.shown = through;
        if has_grown && let LiveChecks::Rules { spaces } = checks {
            let words = self.text.get(self.window..through).unwrap_or_default();
            self.window += words.rmatch_indices(char::is_whitespace).nth(spaces).map_or(0, |(at, _)| at);
        }
    }
}
