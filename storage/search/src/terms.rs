//! Cuts a folded text into the terms of the index.
//!
//! A word is a term. In scripts whose words are found by any part, each character makes a term with the one
//! behind it, and the last one alone: 점심밥 is 점심, 심밥 and 밥. A single character is the beginning of all
//! terms that start with it, so single characters need no terms of their own.
//!
//! Positions tell what stands side by side: a term is 2 behind its neighbour, and 3 if there is a gap between
//! them. So a phrase of terms is found exactly where the folded text contains the phrase.

use tantivy::tokenizer::{Token, TokenStream, Tokenizer};

use crate::fold::{CharKind, JOINER};

/// Longer words are several terms, since a term has a limited length.
const WORD_CHARS_MAX: usize = 64;
/// Begins the second and each further term of a long word, so that no word begins like them.
const CONTINUED: char = '\u{1}';

/// A term of a folded text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FoldedTerm<'a> {
    /// What stands in the text.
    pub(crate) text: &'a str,
    /// What kind of character it begins with.
    pub(crate) kind: CharKind,
    /// Whether it is the further part of a long word.
    pub(crate) is_continued: bool,
    /// Where it stands.
    pub(crate) position: u32,
}

impl FoldedTerm<'_> {
    /// Writes the term as it is in the index.
    pub(crate) fn write_to(&self, term: &mut String) {
        term.clear();
        if self.is_continued {
            term.push(CONTINUED);
        }
        term.push_str(self.text);
    }
}

/// The terms of a folded text, in their order.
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

    fn next(&mut self) -> Option<Self::Item> {
        if let Some(rest) = self.rest.strip_prefix(' ') {
            (self.rest, self.is_in_word) = (rest, false);
            self.position = self.position.saturating_add(1);
        }
        let first = self.rest.chars().next()?;
        let kind = CharKind::of(first);
        let (term_bytes, step_bytes) = match kind {
            CharKind::Part => (pair_bytes(self.rest), first.len_utf8()),
            CharKind::Emoji => same(emoji_bytes(self.rest)),
            CharKind::Letter | CharKind::Gap => same(word_bytes(self.rest)),
        };
        let term = FoldedTerm {
            text: self.rest.get(..term_bytes)?,
            kind,
            is_continued: self.is_in_word && kind == CharKind::Letter,
            position: self.position,
        };
        self.rest = self.rest.get(step_bytes..)?;
        self.position = self.position.saturating_add(2);
        self.is_in_word = kind == CharKind::Letter;
        Some(term)
    }
}

fn same(bytes: usize) -> (usize, usize) {
    (bytes, bytes)
}

fn pair_bytes(text: &str) -> usize {
    let is_part = |c: &char| CharKind::of(*c) == CharKind::Part;
    text.chars().take(2).take_while(is_part).map(char::len_utf8).sum()
}

fn word_bytes(text: &str) -> usize {
    // Most words are ASCII up to a space.
    let ascii = text.bytes().take(WORD_CHARS_MAX).take_while(u8::is_ascii_graphic).count();
    if ascii > 0 && text.as_bytes().get(ascii) == Some(&b' ') {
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

/// Gives the terms of a text that is folded already to the index.
#[derive(Clone, Default)]
pub(crate) struct FoldedTokenizer {
    token: Token,
}

impl Tokenizer for FoldedTokenizer {
    type TokenStream<'a> = FoldedTokens<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> FoldedTokens<'a> {
        FoldedTokens { terms: FoldedTerms::new(text), token: &mut self.token }
    }
}

pub(crate) struct FoldedTokens<'a> {
    terms: FoldedTerms<'a>,
    token: &'a mut Token,
}

impl TokenStream for FoldedTokens<'_> {
    fn advance(&mut self) -> bool {
        let Some(term) = self.terms.next() else { return false };
        term.write_to(&mut self.token.text);
        self.token.position = term.position as usize;
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn terms(folded: &str) -> Vec<(String, u32)> {
        let written = |term: FoldedTerm<'_>| {
            let mut text = String::new();
            term.write_to(&mut text);
            (text, term.position)
        };
        FoldedTerms::new(folded).map(written).collect()
    }

    #[test]
    fn words_pairs_and_emojis_are_terms_with_gaps_between_them() {
        let expected =
            [("3", 0), ("시에", 2), ("에", 4), ("lunch", 7), ("👍", 10), ("🇰\u{200d}🇷", 12), ("집", 15)];
        assert_eq!(terms("3시에 lunch 👍🇰\u{200d}🇷 집"), expected.map(|(text, at)| (text.to_owned(), at)));
    }

    #[test]
    fn a_long_word_is_several_terms() {
        let word = "a".repeat(64);
        let expected =
            [(word.clone(), 0), (format!("\u{1}{word}"), 2), ("\u{1}b".to_owned(), 4), ("c".to_owned(), 7)];
        assert_eq!(terms(&format!("{word}{word}b c")), expected);
        assert_eq!(terms(&format!("{word} c")), [(word, 0), ("c".to_owned(), 3)]);
    }
}
