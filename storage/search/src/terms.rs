//! Cuts a folded text into the terms of the index.
//!
//! A word is a term. In scripts whose words are found by any part, each character makes a term with the one
//! behind it, and the last one alone: 점심밥 is 점심, 심밥 and 밥. A single character is the beginning of all
//! terms that start with it, so single characters need no terms of their own.
//!
//! Some words have further terms: `c++` beside `c`, `wifi` beside `wi` and `fi`, `2` beside `v2`.
//!
//! The position of a term is the number of characters before it, without gaps. So it is the same however the
//! words are divided: 찌개 is at 2 in 된장찌개 and in 된장 찌개.

use std::collections::VecDeque;

use crate::fold::{CharKind, END_SIGNS, JOINER};

/// Longer words are several terms, since a term has a limited length.
const WORD_CHARS_MAX: usize = 64;
/// Begins the second and each further term of a long word, so that no word begins like them.
const CONTINUED: char = '\u{1}';
/// Words are joined as long as they have so many bytes with their gaps. The number of a card has 19.
const JOINED_BYTES_MAX: usize = 32;

/// A term of a folded text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FoldedTerm<'a> {
    /// What stands in the text.
    pub(crate) text: &'a str,
    /// The text from the term's beginning on.
    rest: &'a str,
    /// What kind of character it begins with.
    pub(crate) kind: CharKind,
    form: TermForm,
    /// Where it stands.
    pub(crate) position: u32,
}

/// How a term is written in the index.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TermForm {
    /// As in the text.
    Plain,
    /// As the further part of a long word.
    Continued,
    /// Without its gaps.
    Joined,
}

impl<'a> FoldedTerm<'a> {
    /// Writes the term as it is in the index.
    pub(crate) fn write_to(&self, term: &mut String) {
        term.clear();
        match self.form {
            TermForm::Plain => term.push_str(self.text),
            TermForm::Continued => term.extend([CONTINUED].into_iter().chain(self.text.chars())),
            TermForm::Joined => term.extend(self.text.split([' ', '-'])),
        }
    }

    /// A text that begins with the term as it is in the index, and the term's length. Few terms need the buffer.
    #[inline]
    pub(crate) fn written<'b>(&'b self, buffer: &'b mut String) -> (&'b str, usize) {
        if self.form == TermForm::Plain {
            return (self.rest, self.text.len());
        }
        self.write_to(buffer);
        (buffer.as_str(), buffer.len())
    }

    /// The text behind the term.
    pub(crate) fn behind(&self) -> &'a str {
        self.rest.get(self.text.len()..).unwrap_or_default()
    }

    /// The word with the signs at its end, if it has any.
    pub(crate) fn with_end_signs(&self) -> Option<Self> {
        let behind = self.behind().trim_start_matches(END_SIGNS);
        let text = self.rest.get(..self.rest.len() - behind.len())?;
        (text.len() > self.text.len()).then_some(Self { text, ..*self })
    }

    /// The word with those that belong to it, if there are any.
    fn joined(&self) -> Option<Self> {
        let mut joined = Self { form: TermForm::Joined, ..*self };
        while let Some(next) = behind_joint(joined.text, joined.behind()) {
            let bytes = joined.text.len() + 1 + word_bytes(next);
            if bytes > JOINED_BYTES_MAX {
                break;
            }
            joined.text = self.rest.get(..bytes)?;
        }
        (joined.text.len() > self.text.len()).then_some(joined)
    }

    /// The number at the end of a word such as `v2`.
    fn end_number(&self) -> Option<Self> {
        let letters = self.text.trim_end_matches(|c: char| c.is_ascii_digit());
        let (text, rest) = (self.text.get(letters.len()..)?, self.rest.get(letters.len()..)?);
        let position = || self.position.saturating_add(chars(letters));
        (!letters.is_empty() && !text.is_empty()).then(|| Self {
            text,
            rest,
            kind: self.kind,
            form: TermForm::Plain,
            position: position(),
        })
    }
}

/// If `behind` begins with a gap that people also leave out: the text behind that gap. These are a hyphen in a
/// word, and the separators of long numbers; not those of `1.5`, `10:30` and `3-4`.
pub(crate) fn behind_joint<'a>(before: &str, behind: &'a str) -> Option<&'a str> {
    let (gap, next) = behind.split_at_checked(1)?;
    let digits = match before.ends_with(|c: char| c.is_ascii_digit()) {
        true => next.bytes().take(3).take_while(u8::is_ascii_digit).count(),
        false => 0,
    };
    matches!((gap, digits), ("-", 0 | 2) | ("-" | " ", 3)).then_some(next)
}

/// The words, pairs and emojis of a folded text, in their order.
#[derive(Clone)]
pub(crate) struct FoldedTerms<'a> {
    rest: &'a str,
    position: u32,
    is_in_word: bool,
}

impl<'a> FoldedTerms<'a> {
    pub(crate) fn new(folded: &'a str) -> Self {
        Self { rest: folded, position: 0, is_in_word: false }
    }
}

impl<'a> Iterator for FoldedTerms<'a> {
    type Item = FoldedTerm<'a>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let (first, kind) = loop {
            let first = self.rest.chars().next()?;
            match CharKind::of(first) {
                CharKind::Gap => (self.rest, self.is_in_word) = (self.rest.get(1..)?, false),
                kind => break (first, kind),
            }
        };
        let (term_bytes, step_bytes) = match kind {
            CharKind::Part => (pair_bytes(self.rest), first.len_utf8()),
            CharKind::Emoji => same(emoji_bytes(self.rest)),
            CharKind::Letter | CharKind::Gap => same(word_bytes(self.rest)),
        };
        let is_continued = self.is_in_word && kind == CharKind::Letter;
        let term = FoldedTerm {
            text: self.rest.get(..term_bytes)?,
            rest: self.rest,
            kind,
            form: if is_continued { TermForm::Continued } else { TermForm::Plain },
            position: self.position,
        };
        self.rest = self.rest.get(step_bytes..)?;
        self.position =
            self.position.saturating_add(if kind == CharKind::Part { 1 } else { chars(term.text) });
        self.is_in_word = kind == CharKind::Letter;
        Some(term)
    }
}

/// All terms that the index has of a folded text, by position.
pub(crate) struct IndexTerms<'a> {
    terms: FoldedTerms<'a>,
    /// Further terms of the last word.
    further: VecDeque<FoldedTerm<'a>>,
}

impl<'a> IndexTerms<'a> {
    pub(crate) fn new(folded: &'a str) -> Self {
        Self { terms: FoldedTerms::new(folded), further: VecDeque::new() }
    }
}

impl<'a> Iterator for IndexTerms<'a> {
    type Item = FoldedTerm<'a>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        if let Some(further) = self.further.pop_front() {
            return Some(further);
        }
        let term = self.terms.next()?;
        // Most words end in a letter before a space.
        let is_plain =
            || term.behind().starts_with(' ') && !term.text.ends_with(|c: char| c.is_ascii_digit());
        if term.kind == CharKind::Letter && !is_plain() {
            let number = term.end_number();
            let further = [term.with_end_signs(), term.joined(), number, number.and_then(|n| n.joined())];
            self.further.extend(further.into_iter().flatten());
        }
        Some(term)
    }
}

fn chars(text: &str) -> u32 {
    let chars = if text.is_ascii() { text.len() } else { text.chars().count() };
    u32::try_from(chars).unwrap_or(u32::MAX)
}

fn same(bytes: usize) -> (usize, usize) {
    (bytes, bytes)
}

fn pair_bytes(text: &str) -> usize {
    let is_part = |c: &char| CharKind::of(*c) == CharKind::Part;
    text.chars().take(2).take_while(is_part).map(char::len_utf8).sum()
}

fn word_bytes(text: &str) -> usize {
    // Most words are ASCII up to their end.
    let ascii = text.bytes().take(WORD_CHARS_MAX).take_while(u8::is_ascii_alphanumeric).count();
    if ascii > 0 && text.as_bytes().get(ascii).is_none_or(u8::is_ascii) {
        return ascii;
    }
    let mut chars = text.char_indices().enumerate().skip(1);
    let end = chars.find(|(n, (_, c))| *n == WORD_CHARS_MAX || CharKind::of(*c) != CharKind::Letter);
    end.map_or(text.len(), |(_, (at, _))| at)
}

fn emoji_bytes(text: &str) -> usize {
    let mut before = JOINER;
    for (at, c) in text.char_indices() {
        if before != JOINER && c != JOINER {
            return at;
        }
        before = c;
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Terms as `text@position`.
    #[track_caller]
    fn check(folded: &str, expected: &str) {
        let written = |term: FoldedTerm<'_>| {
            let mut text = String::new();
            term.write_to(&mut text);
            format!("{text}@{}", term.position)
        };
        assert_eq!(IndexTerms::new(folded).map(written).collect::<Vec<_>>().join(","), expected);
    }

    #[test]
    fn words_pairs_and_emojis_are_terms_and_gaps_take_no_place() {
        check("3시에 café 👍🇰\u{200d}🇷 집", "3@0,시에@1,에@2,café@3,👍@7,🇰\u{200d}🇷@8,집@11");
        check("된장 찌개 東 京", "된장@0,장@1,찌개@2,개@3,東@4,京@5");
    }

    #[test]
    fn words_with_signs_and_numbers_have_further_terms() {
        check("c++ wi-fi", "c@0,c++@0,wi@1,wifi@1,fi@3");
        check("v2 7 1", "v2@0,2@1,7@2,1@3");
        check("no1 250 000", "no1@0,no1250000@0,1@2,1250000@2,250@3,250000@3,000@6");
        check("3-4 10 30", "3@0,4@1,10@2,30@4");
        let word = "a".repeat(30);
        check(&format!("{word}-b-c"), &format!("{word}@0,{word}b@0,b@30,bc@30,c@31"));
    }

    #[test]
    fn a_long_word_is_several_terms() {
        let word = "a".repeat(64);
        check(&format!("{word}{word}b c"), &format!("{word}@0,\u{1}{word}@64,\u{1}b@128,c@129"));
        check(&format!("{word} c"), &format!("{word}@0,c@64"));
    }
}
