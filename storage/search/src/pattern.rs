//! What a query asks for in the text of a message.
//!
//! Each word, and each phrase in quotes, is a pattern. A word with signs inside, such as `docker-compose` or
//! `3시`, is one pattern: its parts stand side by side. Outside of quotes a word also has other spellings: without
//! its separators, without its particle, and with its last syllable finished.

use crate::error::SearchError;
use crate::fold::fold;
use crate::korean::{completions, is_syllable, with_particles, without_particle};
use crate::query::{MENTIONED_MAX, QUERY_BYTES_MAX, QUERY_TERMS_MAX, WordReading};
use crate::spelling::{Spelling, SpellingEnd, is_one_word};
use crate::terms::behind_joint;
use crate::trigrams::Trigrams;

/// Quotes as keyboards, phones and languages write them.
const QUOTES: [char; 7] = ['"', '“', '”', '„', '‟', '«', '»'];

/// A word or phrase that must occur: in one of its spellings, or in the name of somebody who is mentioned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Pattern {
    /// The first is what was typed.
    pub(crate) spellings: Vec<Spelling>,
    /// So many of the first find no message that the others do not: 회의를 beside 회의.
    pub(crate) only_for_marks: usize,
    /// The users in whose name it is.
    pub(crate) users: Vec<String>,
}

/// A folded word or phrase of a query.
struct TypedWord {
    folded: String,
    end: SpellingEnd,
}

/// Reads what somebody typed.
pub(crate) fn parse(words: &str, reading: &WordReading) -> Result<Vec<Pattern>, SearchError> {
    if words.len() > QUERY_BYTES_MAX {
        return Err(SearchError::QueryTooLong { limit_bytes: QUERY_BYTES_MAX });
    }
    let words = split(words);
    let mut patterns = Vec::new();
    // 010 1234 5678 are three words, and also one number.
    let is_one_number = |a: &TypedWord, b: &TypedWord| {
        [a.end, b.end] == [SpellingEnd::Open; 2]
            && behind_joint(&a.folded, &format!(" {}", b.folded)).is_some()
    };
    let mut left = words.len();
    for group in words.chunk_by(is_one_number) {
        let together = group.iter().map(|word| word.folded.as_str()).collect::<Vec<_>>().join(" ");
        for word in group {
            left -= 1;
            let mut pattern = Pattern::new(word);
            if group.len() > 1 {
                pattern.add(&without_joints(&together), SpellingEnd::Open);
            }
            if reading.is_unfinished && left == 0 {
                word.completions().iter().for_each(|(text, to)| pattern.add(text, SpellingEnd::UpTo(*to)));
            }
            if !patterns.contains(&pattern) {
                patterns.push(pattern);
            }
        }
    }
    let typed = patterns.iter().filter_map(|pattern| pattern.spellings.first());
    if typed.map(|spelling| spelling.counted_terms).sum::<usize>() > QUERY_TERMS_MAX {
        return Err(SearchError::TooManyTerms { limit: QUERY_TERMS_MAX });
    }
    for (user, name) in reading.names.iter().take(MENTIONED_MAX) {
        let name = fold(name);
        let in_name = patterns.iter_mut().filter(|pattern| pattern.is_in(&name));
        in_name.for_each(|pattern| pattern.users.push(user.clone()));
    }
    Ok(patterns)
}

/// Whether [`WordReading::is_unfinished`] finds more for these words.
pub fn may_be_unfinished(words: &str) -> bool {
    split(words).last().is_some_and(|word| !word.completions().is_empty())
}

fn split(words: &str) -> Vec<TypedWord> {
    let mut typed = Vec::new();
    let mut add = |text: &str, end| typed.push(TypedWord { folded: fold(text), end });
    let mut rest = words;
    while let Some((before, behind)) = rest.split_once(QUOTES) {
        // A quote without its partner is a sign like any other.
        let Some((quoted, after)) = behind.split_once(QUOTES) else { break };
        before.split_whitespace().for_each(|word| add(word, SpellingEnd::Open));
        add(quoted, SpellingEnd::Whole);
        rest = after;
    }
    rest.split_whitespace().for_each(|word| add(word, SpellingEnd::Open));
    typed.retain(|word| !word.folded.is_empty());
    typed
}

fn without_joints(folded: &str) -> String {
    let mut joined = String::with_capacity(folded.len());
    for (at, c) in folded.char_indices() {
        if folded.split_at_checked(at).is_none_or(|(before, behind)| behind_joint(before, behind).is_none()) {
            joined.push(c);
        }
    }
    joined
}

impl TypedWord {
    fn completions(&self) -> Vec<(String, char)> {
        if self.end == SpellingEnd::Open { completions(&self.folded) } else { Vec::new() }
    }
}

impl Pattern {
    fn new(word: &TypedWord) -> Self {
        let mut pattern = Self { spellings: Vec::new(), only_for_marks: 0, users: Vec::new() };
        if word.end == SpellingEnd::Whole {
            pattern.add(&word.folded, word.end);
            return pattern;
        }
        let stem = without_particle(&word.folded);
        if let Some(single) = stem.and_then(|stem| stem.parse().ok()).filter(|c| is_syllable(*c)) {
            // Alone it is a part of too many words.
            pattern.add(&word.folded, SpellingEnd::Whole);
            with_particles(single).for_each(|word| pattern.add(&word, SpellingEnd::Whole));
            return pattern;
        }
        pattern.add(&word.folded, word.end);
        pattern.add(&without_joints(&word.folded), word.end);
        if let Some(stem) = stem {
            // In api를 the word api has ended.
            let end = if stem.ends_with(is_syllable) { SpellingEnd::Open } else { SpellingEnd::Whole };
            if end == SpellingEnd::Open && !is_one_word(stem, end) {
                pattern.only_for_marks = pattern.spellings.len();
            }
            pattern.add(stem, end);
            pattern.add(&without_joints(stem), end);
        }
        pattern
    }

    fn add(&mut self, folded: &str, end: SpellingEnd) {
        for spelling in Spelling::all(folded, end) {
            if !self.spellings.contains(&spelling) {
                self.spellings.push(spelling);
            }
        }
    }

    /// Whether one of the spellings may occur in a text with these trigrams.
    pub(crate) fn may_be_in(&self, trigrams: &Trigrams) -> bool {
        self.spellings.iter().any(|spelling| trigrams.may_hold(&spelling.trigrams))
    }

    /// Whether one of the spellings occurs.
    pub(crate) fn is_in(&self, folded: &str) -> bool {
        self.spellings.iter().any(|spelling| !spelling.places(folded).is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spelling::{TermChoice, TermSlot};

    fn parse(words: &str) -> Result<Vec<Pattern>, SearchError> {
        super::parse(words, &WordReading::default())
    }

    /// Terms as `text@offset`, with `*` for an open end and `~` for a pair that may have a space. Spellings are
    /// separated by `/`, patterns by `|`.
    #[track_caller]
    fn check(words: &str, expected: &str) {
        let slot = |slot: &TermSlot| match slot.choices.as_slice() {
            [TermChoice::Exact(text)] => format!("{text}@{}", slot.offset),
            [TermChoice::Exact(text), _] => format!("{text}~@{}", slot.offset),
            [TermChoice::Between(range)] => format!("{}*@{}", range.start, slot.offset),
            other => panic!("{other:?}"),
        };
        let spelling = |spelling: &Spelling| spelling.slots.iter().map(slot).collect::<Vec<_>>().join(" ");
        let pattern =
            |pattern: &Pattern| pattern.spellings.iter().map(spelling).collect::<Vec<_>>().join(" / ");
        let patterns: Vec<_> = parse(words).unwrap().iter().map(pattern).collect();
        assert_eq!(patterns.join(" | "), expected, "{words}");
    }

    #[test]
    fn words_and_phrases_become_terms() {
        check("", "");
        check(" :) -- ( \" ", "");
        check("Hello world hello", "hello*@0 | world*@0");
        check("\"Hello world\" x", "hello@0 world@5 | x*@0");
        check("“Hello” „world” «x", "hello@0 | world@0 | x*@0");
        check("5\" disk", "5*@0 | disk*@0");
        check("docker-compose", "docker@0 compose*@6 / dockercompose*@0");
        check("1 250", "1*@0 / 1250*@0 | 250*@0 / 1250*@0");
        check("C++ ctrl+c", "c++*@0 | ctrl@0 c*@4");
        check("집", "집*@0");
        check("점심 이사 \"회의\"", "점심@0 / 점@0 심*@1 | 이사@0 | 회의@0");
        check("점심밥", "점심~@0 심밥@1 / 점심~@0 심@1 밥*@2");
        check("이사를", "이사~@0 사를@1 / 이사~@0 사@1 를*@2 / 이사@0");
        check("東京駅", "東京@0 京駅@1");
        check("점심3", "점심~@0 심@1 3*@2");
        check("3시", "3@0 시*@1");
        check("시3", "시@0 3*@1");
        check("\"우리 집\"", "우리~@0 리집@1 / 우리~@0 리@1 집*@2");
        check("👍", "👍@0");
    }

    #[test]
    fn limits_are_named() {
        let long = "a".repeat(QUERY_BYTES_MAX + 1);
        assert_eq!(parse(&long), Err(SearchError::QueryTooLong { limit_bytes: QUERY_BYTES_MAX }));
        let many: Vec<_> = (0..=QUERY_TERMS_MAX).map(|n| n.to_string()).collect();
        assert_eq!(parse(&many.join(" ")), Err(SearchError::TooManyTerms { limit: QUERY_TERMS_MAX }));
    }
}
