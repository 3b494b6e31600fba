//! What a query asks for in the text of a message.
//!
//! Each word, and each phrase in quotes, is a pattern. A word with signs inside, such as `docker-compose` or
//! `3시`, is one pattern: its parts stand side by side. Outside of quotes a word also has other spellings: without
//! its separators, without its particle, in the singular, and with its last syllable finished. None of them needs other
//! terms in the index.

use crate::english::{contraction, singulars};
use crate::error::SearchError;
use crate::fold::{CharKind, fold};
use crate::korean::{completions, is_syllable, verb_forms, with_particles, without_particle};
use crate::query::{MENTIONED_MAX, QUERY_BYTES_MAX, QUERY_TERMS_MAX, WordReading};
use crate::spelling::{Spelling, SpellingEnd, is_one_word};
use crate::terms::behind_joint;
use crate::trigrams::Trigrams;

/// Quotes as keyboards, phones and languages write them.
const QUOTES: [char; 7] = ['"', '“', '”', '„', '‟', '«', '»'];
const APOSTROPHES: [char; 3] = ['\'', '’', '‘'];
/// A longer word is not looked for with a space in it.
const SPLIT_CHARS_MAX: usize = 24;
/// Of so many words, the first ones of a query, a loose reading tries other spaces and endings.
const LOOSE_WORDS_MAX: usize = 8;

/// What a part of a query is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TypedPart {
    Word,
    /// It stands in quotes.
    Phrase,
}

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
    /// If it has apostrophes: the same without them.
    joined: Option<String>,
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
            let index = words.len() - left;
            left -= 1;
            let mut pattern = Pattern::new(word);
            if group.len() > 1 {
                pattern.add(&without_joints(&together), SpellingEnd::Open);
            }
            if reading.is_unfinished && left == 0 {
                word.completions().iter().for_each(|(text, to)| pattern.add(text, SpellingEnd::UpTo(*to)));
            }
            if reading.is_loose && index < LOOSE_WORDS_MAX && word.end == SpellingEnd::Open {
                let before = index.checked_sub(1).and_then(|before| words.get(before));
                pattern.loosen(before, word, words.get(index + 1));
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

/// The words and phrases of a query, as they were typed.
pub(crate) fn typed_parts(words: &str) -> Vec<(&str, TypedPart)> {
    let (mut parts, mut rest) = (Vec::new(), words);
    while let Some((before, behind)) = rest.split_once(QUOTES) {
        // A quote without its partner is a sign like any other.
        let Some((quoted, after)) = behind.split_once(QUOTES) else { break };
        parts.extend(before.split_whitespace().map(|word| (word, TypedPart::Word)));
        parts.push((quoted, TypedPart::Phrase));
        rest = after;
    }
    parts.extend(rest.split_whitespace().map(|word| (word, TypedPart::Word)));
    parts
}

/// A folded word with a space at each place that has two letters behind it.
pub(crate) fn splits(folded: &str) -> Vec<String> {
    let chars = folded.chars().count();
    if !is_letters(folded) || !(4..=SPLIT_CHARS_MAX).contains(&chars) {
        return Vec::new();
    }
    let parts =
        folded.char_indices().take(chars - 1).skip(1).filter_map(|(at, _)| folded.split_at_checked(at));
    parts.map(|(before, behind)| format!("{before} {behind}")).collect()
}

fn is_letters(folded: &str) -> bool {
    folded.chars().all(|c| CharKind::of(c) == CharKind::Letter && !c.is_numeric())
}

fn split(words: &str) -> Vec<TypedWord> {
    let typed = typed_parts(words).into_iter().map(|(text, part)| TypedWord {
        folded: fold(text),
        joined: text.contains(APOSTROPHES).then(|| fold(&text.replace(APOSTROPHES, ""))),
        end: if part == TypedPart::Word { SpellingEnd::Open } else { SpellingEnd::Whole },
    });
    typed.filter(|word| !word.folded.is_empty()).collect()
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
        let joined = word.joined.clone().filter(|joined| !joined.is_empty());
        for other in singulars(&word.folded).into_iter().chain(contraction(&word.folded)).chain(joined) {
            pattern.add(&other, SpellingEnd::Whole);
        }
        pattern
    }

    /// Adds the word with a space in it, joined with a neighbour, and with other endings of a verb.
    fn loosen(&mut self, before: Option<&TypedWord>, word: &TypedWord, behind: Option<&TypedWord>) {
        let can_join = |word: &&TypedWord| word.end == SpellingEnd::Open && is_letters(&word.folded);
        for (first, second) in [(before, Some(word)), (Some(word), behind)] {
            if let Some((first, second)) = first.filter(can_join).zip(second.filter(can_join)) {
                self.add(&format!("{}{}", first.folded, second.folded), SpellingEnd::Open);
            }
        }
        splits(&word.folded).iter().for_each(|split| self.add(split, SpellingEnd::Open));
        verb_forms(&word.folded).iter().for_each(|(text, to)| self.add(text, SpellingEnd::UpTo(*to)));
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
